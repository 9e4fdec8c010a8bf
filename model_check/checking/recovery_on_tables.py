"""Decide a model of progress on tables of the real handlers, without translating it.

Such a model adds only constraints and liveness properties to a cluster that the front end has
accepted. Its recoveries take each step of a node many times, so looking it up costs far less than
interpreting it. A stall or an error is left to an ordinary check, which explains it.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any, NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.fault_assumptions import Kind
from ...spec.lang.model import Model, evaluate_assumptions
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.values import Universe
from ..explore.breadth_first import breadth_first
from ..explore.environment import Environment
from ..explore.property_checks import PropertyChecker
from ..explore.search import RuntimeErrorFound, SearchContext, StopReason
from ..explore.system import State
from ..nodes.loading import tabulate, why_not_tabulated
from ..nodes.local_graph import LocalGraph
from ..nodes.system import TabulatedSystem
from ..nodes.validation import validate_tables
from .languages.python_liveness import PythonLiveness

__all__ = ["NoStall", "look_for_stall_on_tables"]


class NoStall(NamedTuple):
    """Every property holds in the states that were examined: all, unless a limit has ``stopped``
    the search."""

    stopped: StopReason | None = None


class _PastGraph(TabulatedSystem):
    """Keeps one step to each successor of a state, since the faulty past is searched twice."""

    def __init__(self, graph: LocalGraph, universe: Universe) -> None:
        super().__init__(graph, universe)
        self._steps: dict[State, list[tuple[str, Any, State]]] = {}
        self._states: dict[State, State] = {}

    def successor_tuples(self, state: State) -> list[tuple[str, Any, State]]:
        if (steps := self._steps.get(state)) is None:
            distinct = {x[2]: x for x in super().successor_tuples(state)}.values()
            share = self._states.setdefault
            steps = self._steps[state] = [(name, given, share(x, x)) for name, given, x in distinct]
        return steps


def look_for_stall_on_tables(model: Model, context: SearchContext) -> NoStall | None:
    """Check a model with ``random_timing``, whose node classes the front end has accepted. Return
    None if it needs an ordinary check."""
    if not is_cluster(model.protocol) or why_not_tabulated(model):
        return None
    try:
        with model.universe() as universe:
            if not Environment(model).has(Kind.RANDOM_TIMING):
                return None
            if not all(evaluate_assumptions(model.protocol, universe).values()):
                return None
            graph = tabulate(model, universe, is_translated=True).graph
            return _search(model, _PastGraph(graph, universe), context)
    except (SpecError, Unsupported, RuntimeErrorFound):
        return None


def _search(model: Model, tables: TabulatedSystem, context: SearchContext) -> NoStall | None:
    claims = PropertyChecker(tables, model.properties, deadlock=model.deadlock)
    past = breadth_first(tables, claims, context).raise_if_interrupted()
    if past.findings or not past.states:
        return None
    found = replace(past, stopped=None)
    PythonLiveness(model, tables.universe, tables, claims.liveness).check(found, context)
    stopped = found.raise_if_interrupted().stopped or past.stopped
    if found.findings or stopped not in (None, StopReason.STATES, StopReason.TIME):
        return None
    validate_tables(tables.graph)
    return NoStall(stopped)
