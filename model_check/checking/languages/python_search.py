"""Choose the engine and the symmetry reduction for a model in Python, and run the search."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import cached_property, partial
from typing import TYPE_CHECKING

from ....spec.lang.errors import InternalError, Unsupported, UsageError
from ....spec.lang.model import Holds as ExpectHolds
from ....spec.lang.model import Model, NoFailure
from ....spec.lang.model import Violated as ExpectViolated
from ....spec.lang.values import Universe
from ...answers.instance_bounds import liveness_property_names
from ...discovery.system_loading import Engine
from ...explore.breadth_first import breadth_first
from ...explore.engine_takeover import search_switching_to_faster_engine
from ...explore.property_checks import PropertyChecker
from ...explore.search import Exploration, Finding, SearchContext, StopReason
from ...explore.system import PythonSystem, State, System
from ...support.resources import Resources
from ...support.time_limit import polling
from ..early_cycles import CycleFinder
from ..search_plan import SearchOrder
from .base import LoadedModel, search_interpreted

if TYPE_CHECKING:
    from ...backends.symmetry import SymmetryGroup
    from .python_liveness import PythonLiveness

__all__ = ["SearchableProtocolModel", "search_natively", "uses_symmetry"]

WORTH_SIFTING = 10_000
"""From this many transitions on, native code checks liveness too, if it did the search."""

MOST_REPEATED = 500_000
"""Up to this many states, the interpreter finds out which steps leave the constraints."""

MOST_EXCHANGED = 200
"""With more elements in a sort, AUTO uses no symmetry reduction: sorting them costs too much."""


class SearchableProtocolModel(LoadedModel[PythonSystem]):
    """The search stage of :class:`.python.LoadedProtocol`."""

    model: Model
    universe: Universe
    permutations: int | None = None
    """The order of the symmetry group, if the search explores one state of each orbit."""
    is_known_to_be_small = False
    """Native code then does not take over. The interpreter would list the states again for the
    coverage, and that costs as much as its search."""

    def search(self) -> Exploration:
        return _search_protocol(self)

    def check_liveness_after_search(self, found: Exploration) -> Exploration:
        return _check_liveness(self, found) if self.claims.liveness else found

    @cached_property
    def liveness(self) -> PythonLiveness:
        from .python_liveness import PythonLiveness  # noqa: PLC0415  # only for liveness

        return PythonLiveness(self.model, self.universe, self.system, self.claims.liveness)

    def load_cycle_finder(self) -> CycleFinder | None:
        def find(states: Sequence[State], context: SearchContext) -> list[Finding]:
            self.liveness.check(part := Exploration(expanded=states), context)
            return part.findings

        return self.system, find

    @property
    def may_stop_at_early_cycle(self) -> bool:
        return not expects_lasso_of_given_length(self.model)


def _search_protocol(loaded: SearchableProtocolModel) -> Exploration:
    """Check the safety properties in every reachable state. **Errors** RuntimeErrorFound."""
    model, plan, system = loaded.model, loaded.plan, loaded.system
    symmetry = get_symmetry_group(system) if uses_symmetry(model, plan.engine, plan.order) else None
    if symmetry is not None and (model.symmetry or symmetry.order > 1):
        loaded.permutations = symmetry.order
    if plan.engine is Engine.NATIVE:
        from ...native.search.interpreter_checks import AbstractOrderUnsupported  # noqa: PLC0415  # loads the compiler

        try:
            return search_natively(
                system,
                loaded.claims,
                loaded.context,
                cache=plan.cache,
                checked=plan.checked,
                symmetry=symmetry,
                resources=plan.resources,
            )
        except AbstractOrderUnsupported as reason:
            loaded.engine = Engine.INTERPRET.value
            loaded.engine_note = f"native cannot run it: {reason}"
    if (
        plan.engine is Engine.AUTO
        and plan.is_breadth_first
        and not loaded.is_known_to_be_small
        and not expects_lasso_of_given_length(model)
    ):
        return _interpret_until_native_takes_over(loaded, symmetry)
    orbit = None if symmetry is None else symmetry.orbit
    return search_interpreted(system, loaded.claims, loaded.context, plan.order, orbit)


def _interpret_until_native_takes_over(
    loaded: SearchableProtocolModel, symmetry: SymmetryGroup | None
) -> Exploration:
    """Search with the interpreter until the engine native takes over."""
    expect, expected = loaded.model.expect, None
    if isinstance(expect, ExpectHolds):
        expected = expect.states if symmetry is None else expect.orbits or expect.states
    outcome = search_switching_to_faster_engine(
        loaded.system,
        loaded.claims,
        partial(_restart_natively, loaded, symmetry),
        loaded.context,
        expected_states=expected,
        to_the_end=isinstance(expect, NoFailure),
        orbit=None if symmetry is None else symmetry.orbit,
    )
    if outcome.taken_over:
        loaded.engine = "interpret, then native"
    elif outcome.refused is not None:
        loaded.engine_note = f"native cannot run it: {outcome.refused}"
    if symmetry is None and not outcome.taken_over:  # the interpreter has counted states
        loaded.permutations = None
    return outcome.result


def _restart_natively(
    loaded: SearchableProtocolModel, symmetry: SymmetryGroup | None, context: SearchContext
) -> Exploration:
    """Search again in native code. If no exact count is needed, symmetry reduction may be added."""
    model, plan = loaded.model, loaded.plan

    def search(symmetry: SymmetryGroup | None, context: SearchContext) -> Exploration:
        return search_natively(
            loaded.system,
            loaded.claims.fresh_copy(),
            context,
            cache=plan.cache,
            symmetry=symmetry,
            resources=plan.resources,
        )

    wanted = model.expect if isinstance(model.expect, ExpectHolds) else ExpectHolds()
    exact = (wanted.states, wanted.depth, plan.limits.states) != (None, None, None)
    if exact or model.symmetry is not None or loaded.claims.liveness:
        return search(symmetry, context)
    from ...explore.adaptive_symmetry import search_with_symmetry_if_large  # noqa: PLC0415  # only after a takeover

    orbits = get_symmetry_group(loaded.system)
    found, reduced = search_with_symmetry_if_large(
        partial(search, None),
        partial(search, orbits),
        lambda: orbits.largest_sort_size <= MOST_EXCHANGED and orbits.order > 1,
        context,
    )
    loaded.permutations = orbits.order if reduced else None
    return found


def _check_liveness(loaded: SearchableProtocolModel, found: Exploration) -> Exploration:
    """Check the liveness properties after a complete search. **Errors** RuntimeErrorFound."""
    plan, names, context = loaded.plan, loaded.claims.liveness, loaded.context
    if found.sifter:
        from ...native.search.memory_budget import add_memory_check_to_progress_callback  # noqa: PLC0415  # loaded by now

        context = context.with_report(
            add_memory_check_to_progress_callback(
                plan.resources.memory_bytes, context.report, found
            )
        )
    liveness = loaded.liveness
    find_order_errors = _make_set_order_error_check(loaded)
    is_worth_sifting = found.transitions >= WORTH_SIFTING and find_order_errors is None
    is_worth_sifting &= liveness.environment.is_plain
    if found.sifter and is_worth_sifting and not expects_lasso_of_given_length(loaded.model):
        checked = replace(found, findings=list(found.findings))
        try:
            with polling(context.deadline):
                liveness.check(checked, context, found.sifter(found, names))
        except Unsupported as reason:
            loaded.engine_note = f"native cannot check liveness: {reason}"
        else:
            if checked.stopped is StopReason.CONSTRAINT and checked.states <= MOST_REPEATED:
                again = _repeat_search_in_interpreter(loaded.system, found, context)
                if again.stopped is None:
                    checked.expanded = again.expanded
                    liveness.decide_within_constraints(checked, context)
            return replace(checked, memory_bytes=max(checked.memory_bytes, found.memory_bytes))
    if found.sifter or plan.engine is Engine.NATIVE:
        again = _repeat_search_in_interpreter(loaded.system, found, context)
        if again.stopped is not None:  # liveness cannot be checked on a part of the graph
            return replace(found, stopped=again.stopped, stopped_by=again.stopped_by)
        found.expanded = again.expanded
    liveness.check(found, context)
    if found.stopped is StopReason.CONSTRAINT:
        liveness.decide_within_constraints(found, context)
    if find_order_errors is not None and found.long_run and not found.findings:
        find_order_errors(found.expanded)
    return found


def _make_set_order_error_check(
    loaded: SearchableProtocolModel,
) -> Callable[[Iterable[State]], None] | None:
    """Return what looks for an error that a liveness property raises in only some orders of a set;
    None if there can be none."""
    if loaded.plan.engine is Engine.PYTHON:
        return None
    from ...backends.interpret import Interpreter  # noqa: PLC0415  # not for the engine python
    from ...validation.iteration_orders import make_liveness_order_check  # noqa: PLC0415  # likewise

    assert isinstance(loaded.system, Interpreter)
    return make_liveness_order_check(loaded.system, loaded.claims.liveness)


def _repeat_search_in_interpreter(
    system: System, found: Exploration, context: SearchContext
) -> Exploration:
    """Repeat a native search with the interpreter, since native code returns only a sample of its
    states. **Errors** InternalError if the counts differ."""
    again = breadth_first(system, PropertyChecker(system, ()), context)
    if again.stopped is None and again.states != found.states:
        raise InternalError(
            f"engines disagree: {found.states:,} states in native code, and {again.states:,} in "
            "the interpreter"
        )
    return again


def expects_lasso_of_given_length(model: Model) -> bool:
    """Whether the model expects a liveness counterexample of a given length.

    That is not the least possible length, but the one that the interpreter finds among all states.
    """
    match model.expect:
        case ExpectViolated(name, steps, cycle):
            return (steps, cycle) != (None, None) and name in liveness_property_names(model)
        case _:
            return False


def uses_symmetry(model: Model, engine: Engine, order: SearchOrder) -> bool:
    """Whether the search uses symmetry reduction.

    If the model leaves it open, the engine native does, unless the model has liveness properties or
    expects only a number of states, which could then not be compared.
    """
    if model.symmetry is not None:
        return model.symmetry
    if engine is not Engine.NATIVE or order is not SearchOrder.BREADTH_FIRST:
        return False
    if liveness_property_names(model):
        return False
    expect = model.expect
    return not isinstance(expect, ExpectHolds) or expect.states is None or expect.orbits is not None


def search_natively(
    system: System,
    claims: PropertyChecker,
    context: SearchContext,
    *,
    cache: bool,
    checked: bool = False,
    symmetry: SymmetryGroup | None,
    resources: Resources,
) -> Exploration:
    """Search breadth first in native code. **Errors** Unsupported if it cannot run the model."""
    from ...backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for
    from ...native.machine.cache import PROGRAM, Cache, find_cache_folder  # noqa: PLC0415  # likewise
    from ...native.machine.runtime import CompiledProgram  # noqa: PLC0415  # likewise
    from ...native.search.breadth_first_search import explore_natively  # noqa: PLC0415  # likewise

    assert isinstance(system, Interpreter)
    # The optimiser needs memory too: under a limit it runs before the rest is given to states.
    quick = resources.memory_bytes is None
    code = partial(CompiledProgram, cache=cache, checked=checked, quick=quick)
    make = None
    if resources.cluster is not None:
        from ...native.search.distributed import ClusterOptions, DistributedSearch  # noqa: PLC0415  # only when it is asked for

        spread = ClusterOptions(
            resources.workers, resources.cluster, every_s=resources.every_s, cache=cache
        )
        make = partial(DistributedSearch, spread=spread)
    return explore_natively(
        system,
        claims,
        context,
        code=code,
        symmetry=symmetry,
        resources=resources,
        checked=checked,
        make=make,
        kept=Cache(find_cache_folder() if cache else None, kind=PROGRAM),
    )


def get_symmetry_group(system: System) -> SymmetryGroup:
    """Return the symmetry of a model. **Errors** UsageError for an engine without symmetry."""
    from ...backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for

    if not isinstance(system, Interpreter):
        raise UsageError("symmetry is for the engine interpret; leave out --engine python")
    return system.symmetry()
