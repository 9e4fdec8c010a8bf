"""Decide a model of progress on tables of the real handlers, without translating it.

Such a model adds only constraints and liveness properties to a cluster that the front end has
accepted. Its recoveries take each step of a node many times, so looking it up costs far less than
interpreting it. A stall or an error is left to an ordinary check, which explains it.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.fault_assumptions import Kind
from ...spec.lang.model import Model, evaluate_assumptions
from ...spec.lang.nodes.description import is_cluster, roles_of
from ..explore.environment import Environment, Events
from ..explore.liveness import record_liveness_findings
from ..explore.property_checks import PropertyChecker, PropertyKind
from ..explore.recovery import STATES_ASIDE, Facts, Recovery
from ..explore.search import Finding, RuntimeErrorFound, SearchContext, StopReason
from ..explore.system import LivenessInstance, State
from ..nodes.compiled_calls import use_compiled_handlers
from ..nodes.effects import NativeCodeDisagrees
from ..nodes.loading import tabulate, why_not_tabulated
from ..nodes.packed_recovery import PackedRecoverySteps, PastSearch, memoise_by_locals
from ..nodes.recovery_steps import TabulatedRecoverySteps
from ..nodes.system import TabulatedSystem
from ..nodes.validation import validate_tables
from ..support.collector import pausing_collector
from .languages.python_liveness import Poll, PythonLiveness

__all__ = ["NoStall", "look_for_stall_on_tables"]


class NoStall(NamedTuple):
    """Every property holds in the states that were examined: all, unless a limit has ``stopped``
    the search."""

    stopped: StopReason | None = None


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
            tables = tabulate(model, universe, is_translated=True)
            if compiled is not None and roles_of(compiled.protocol) == roles_of(model.protocol):
                use_compiled_handlers(tables.graph, model, universe, compiled)
            return _search(model, tables, context)
    except (SpecError, Unsupported, RuntimeErrorFound, NativeCodeDisagrees):
        return None


def _search(model: Model, tables: TabulatedSystem, context: SearchContext) -> NoStall | None:
    claims = PropertyChecker(tables, model.properties, deadlock=model.deadlock)
    events = PythonLiveness(model, tables.universe, tables, claims.liveness).events
    if claims.of_steps or claims.deadlock or events.system is not tables:  # it may lose outputs
        return None
    if not TabulatedRecoverySteps.fits(tables, events.environment):
        return None
    search = PastSearch(tables, claims, context)
    past = search.run().raise_if_interrupted()
    if past.findings or not past.states:
        return None

    def check_property(name: str, poll: Poll) -> Finding | None:
        instances = tables.liveness_instances(name)
        if any(_may_stall(search, events, x, poll) for x in instances):
            return Finding(PropertyKind.LIVENESS, name, None)
        return None

    found = replace(past, stopped=None)
    record_liveness_findings(check_property, claims.liveness, found, context, is_cut=False)
    stopped = found.raise_if_interrupted().stopped or past.stopped
    is_decided = stopped in (None, StopReason.STATES, StopReason.TIME)
    if found.findings or tables.reads_network or not is_decided:
        return None
    validate_tables(tables.graph)
    return NoStall(stopped)


def _may_stall(past: PastSearch, events: Events, claim: LivenessInstance, poll: Poll) -> bool:
    """Whether a recovery from some past finds a dead end, as in ``DeadEndSearch``."""
    tables, packed, environment = past.system, past.packed, events.environment
    within = environment.given(Kind.RANDOM_TIMING).methods
    evaluate = partial(tables.evaluate_premise_and_conclusion, claim)
    facts = Facts(
        memoise_by_locals(packed, lambda x: evaluate(x)[1]),
        memoise_by_locals(packed, lambda x: all([tables.satisfies(x, y) for y in within])),  # noqa: C419  # faster than a generator
        lambda state: state,  # a past is given without messages
    )
    truths = {x: evaluate(packed.unpack(x)) for x in past.successors}
    pending = _list_pending(truths, past.successors)
    readers = [tables.predicates[claim.name], *map(tables.constraint_named, within)]
    choices = events.all_choices_of_down()
    for down in choices:
        views = None
        while views != (views := [x.version for x in readers]):  # a reader may see further fields
            steps = PackedRecoverySteps(packed, environment, down)
            recovery = Recovery(events, down, steps, facts)
            starts: list[State] = [*steps.merge_down_nodes(pending, readers)]
            if any(recovery.find_dead_end(x, poll) for x in starts):
                return True
            budget = STATES_ASIDE // len(choices)
            if recovery.find_later_dead_end(starts, budget, lambda _: False, poll):
                return True
    return False


def _list_pending(
    truths: Mapping[int, tuple[bool, bool]], successors: Mapping[int, set[int]]
) -> list[int]:
    """Return the pasts in which the goal may be awaited, given the premise and the goal in each."""
    pending = [x for x, (premise, goal) in truths.items() if premise and not goal]
    unknown = {x for x, (premise, goal) in truths.items() if not (premise or goal)}
    for state in pending:  # grows while it is read
        reached = successors[state] & unknown
        unknown -= reached
        pending += sorted(reached)
    return pending
