"""Decide a model of progress on tables of the real handlers, without translating it.

Such a model adds only constraints and liveness properties to a cluster that the front end has
accepted. Its recoveries take each step of a node many times, so looking it up costs far less than
interpreting it. Only "holds" is decided here; an ordinary check finds and explains anything else.
"""

from __future__ import annotations

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.fault_assumptions import Kind
from ...spec.lang.model import Model, evaluate_assumptions
from ...spec.lang.nodes.description import is_cluster
from ..explore.breadth_first import breadth_first
from ..explore.environment import Environment
from ..explore.property_checks import PropertyChecker
from ..explore.search import RuntimeErrorFound, SearchContext
from ..nodes.loading import tabulate, why_not_tabulated
from ..nodes.system import TabulatedSystem
from ..nodes.validation import validate_tables
from .languages.python_liveness import PythonLiveness

__all__ = ["holds_on_tables"]


def holds_on_tables(model: Model, context: SearchContext) -> bool:
    """Return True if every property of a model with ``random_timing`` holds. The front end must
    have accepted its node classes."""
    if not is_cluster(model.protocol) or why_not_tabulated(model):
        return False
    try:
        with model.universe() as universe:
            if not Environment(model).has(Kind.RANDOM_TIMING):
                return False
            if not all(evaluate_assumptions(model.protocol, universe).values()):
                return False
            return _search(model, tabulate(model, universe, is_translated=True), context)
    except (SpecError, Unsupported, RuntimeErrorFound):
        return False


def _search(model: Model, tables: TabulatedSystem, context: SearchContext) -> bool:
    claims = PropertyChecker(tables, model.properties, deadlock=model.deadlock)
    found = breadth_first(tables, claims, context).raise_if_interrupted()
    if not (found.complete and found.states) or found.findings:
        return False
    PythonLiveness(model, tables.universe, tables, claims.liveness).check(found, context)
    if found.raise_if_interrupted().stopped is not None or found.findings:
        return False
    validate_tables(tables.graph)
    return True
