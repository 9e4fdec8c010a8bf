"""Decide a model of progress on tables of the real handlers, without translating it.

Such a model adds only constraints and liveness properties to a cluster that the front end has
accepted. Its recoveries take each step of a node many times, so looking it up costs far less than
interpreting it. A stall or an error is left to an ordinary check, which explains it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple, cast

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.fault_assumptions import Kind
from ...spec.lang.model import Model, evaluate_assumptions
from ...spec.lang.nodes.description import is_cluster, roles_of
from ..explore.environment import Environment
from ..explore.property_checks import PropertyChecker
from ..explore.search import RuntimeErrorFound, SearchContext, StopReason
from ..explore.system import State
from ..nodes.compiled_calls import use_compiled_handlers
from ..nodes.effects import NativeCodeDisagrees
from ..nodes.loading import tabulate, why_not_tabulated
from ..nodes.packed_search import PackedSearch
from ..nodes.system import ClusterState, TabulatedSystem
from ..nodes.validation import validate_tables
from ..support.collector import pausing_collector
from .languages.python_liveness import PythonLiveness

__all__ = ["NoStall", "look_for_stall_on_tables"]


class NoStall(NamedTuple):
    """Every property holds in the states that were examined: all, unless a limit has ``stopped``
    the search."""

    stopped: StopReason | None = None


class _PastGraph(TabulatedSystem):
    """Remembers the states of the faulty past, since the search for dead ends follows them again.
    It asks only for their targets, and only within that past."""

    past: Mapping[ClusterState, Sequence[ClusterState]] = {}

    def list_targets(self, state: State) -> Sequence[State]:
        return self.past[cast("ClusterState", state)]


@pausing_collector()
def look_for_stall_on_tables(
    model: Model, context: SearchContext, compiled: Model | None = None
) -> NoStall | None:
    """Check a model with ``random_timing``, whose node classes the front end has accepted. Return
    None if it needs an ordinary check. ``compiled`` is a model whose program has been loaded."""
    if not is_cluster(model.protocol) or why_not_tabulated(model):
        return None
    try:
        with model.universe() as universe:
            if not Environment(model).has(Kind.RANDOM_TIMING):
                return None
            if not all(evaluate_assumptions(model.protocol, universe).values()):
                return None
            graph = tabulate(model, universe, is_translated=True).graph
            if compiled is not None and roles_of(compiled.protocol) == roles_of(model.protocol):
                use_compiled_handlers(graph, model, universe, compiled)
            return _search(model, _PastGraph(graph, universe), context)
    except (SpecError, Unsupported, RuntimeErrorFound, NativeCodeDisagrees):
        return None


def _search(model: Model, tables: _PastGraph, context: SearchContext) -> NoStall | None:
    claims = PropertyChecker(tables, model.properties, deadlock=model.deadlock)
    if claims.of_steps or claims.deadlock:
        return None
    search = PackedSearch(tables, claims, context)
    past = search.run().raise_if_interrupted()
    if past.findings or not past.states:
        return None
    tables.past = search.map_successors()
    found = replace(past, stopped=None, expanded=[*tables.past])
    PythonLiveness(model, tables.universe, tables, claims.liveness).check(found, context)
    stopped = found.raise_if_interrupted().stopped or past.stopped
    if found.findings or stopped not in (None, StopReason.STATES, StopReason.TIME):
        return None
    validate_tables(tables.graph)
    return NoStall(stopped)
