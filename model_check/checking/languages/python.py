"""A model written in Python during a check: its assumptions, validation and warnings."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from contextlib import nullcontext, redirect_stdout, suppress
from dataclasses import replace
from io import StringIO
from itertools import takewhile
from typing import TYPE_CHECKING, cast

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.model import Model, evaluate_assumptions
from ....spec.lang.network import BagNetwork
from ....spec.lang.protocol import methods_of
from ....spec.lang.source import class_span, span_of
from ...answers.counterexample import Counterexample, behaviour_from_path
from ...answers.evidence import DeadAction, Evidence, ReportOnlyDetails, software_versions
from ...answers.instance_bounds import instance_bounds_of, liveness_property_names
from ...answers.phrases import pluralise
from ...answers.stages import Detail
from ...answers.verdict import Verdict, Violation
from ...answers.violation_explanation import describe_violated_property, docstring_summary
from ...discovery.system_loading import (
    Engine,
    build_transition_system,
    build_universe_reporting_all_errors,
)
from ...explore.property_checks import PropertyChecker, PropertyKind
from ...explore.search import (
    Exploration,
    Finding,
    LimitReached,
    Limits,
    RuntimeErrorFound,
    SearchContext,
    SearchProgress,
    StopReason,
)
from ...explore.system import Gap, Note, PythonSystem, Remark, State, SystemWithPrints
from ...frontend.diagnostics.unused_code_warnings import warn_of_unused_code
from ...support.time_limit import Deadline, stop_long_evaluation
from ..forging_actions import find_forging_actions, require_reducible_search
from ..search_plan import Plan, refuse_fingerprints_for_liveness
from .base import ABORTED, run_within_deadline
from .python_search import SearchableProtocolModel

if TYPE_CHECKING:
    from ....spec.lang.execute import Snapshot
    from ..coverage import LineCoverage
    from ..forged_messages import ForgedMessages

__all__ = ["LoadedProtocol"]

STATES_FOR_GUARDS = 20_000
STATES_FOR_GUARDS_IN_HASTE = 2_000
"""The guards of a dead action are counted over at most this many states, evenly spread. The smaller
number applies when a limit has ended the search."""

LOOK_S = 3.0
"""After this many seconds, a search looks for variables that grow without bound."""

LOOK_DEPTH = 20
"""So does a search that a limit has ended, if it has reached this depth."""

STATES_OF_WALKS, CYCLES_IN_WALKS_S = 10_000, 3.0
"""Fair cycles are sought among about this many states of random walks, and for about this long."""

LAW_OF_QUORUMS = "Any two quorums have a node in common."


class LoadedProtocol(SearchableProtocolModel):
    """A model of a :class:`Protocol`. **Errors** SpecError, UsageError, Unsupported."""

    def __init__(self, model: Model, plan: Plan) -> None:
        engine = Engine.INTERPRET if plan.engine is Engine.AUTO else plan.engine
        super().__init__(plan, engine.value)
        _refuse_unsupported_liveness(model, plan)
        self.model = model
        self.universe = build_universe_reporting_all_errors(model)
        laws = evaluate_assumptions(model.protocol, self.universe)
        self._false_assumptions = [name for name, true in laws.items() if not true]
        ignored = () if model.assume else self._false_assumptions
        self._bounds = instance_bounds_of(model, self.universe, ignored)
        self._deadline = plan.deadline or Deadline(plan.limits.seconds)
        self._cross_checked = 0
        self._forged: ForgedMessages | None = None
        self.remarks = ReportOnlyDetails()
        """What the report says about how the model was searched."""
        self._coverage: LineCoverage | None = None
        self._growing: tuple[str, ...] | None = None  # not computed yet
        if plan.report is not None and plan.walks is None:
            self.report = self._report_progress_and_growth

    def check_assumptions(self) -> Verdict | None:
        if not (self._false_assumptions and self.model.assume):
            return None
        name = self._false_assumptions[0]
        method = methods_of(self.model.protocol, "assumption").get(name)
        doc = LAW_OF_QUORUMS if method is None else docstring_summary(method)
        return self.false_assumption_verdict(name, doc)

    def compile(self) -> None:
        self.system = build_transition_system(self.model, self.plan.engine)
        self.claims = PropertyChecker(
            self.system, self.model.properties, deadlock=self.model.deadlock
        )

    # ---------------------------------------------------------------------------------- search
    def search(self) -> Exploration:
        if self.claims.liveness:
            _ = self.liveness  # which refuses assumptions that do not fit
        if actions := find_forging_actions(self.model):
            self._send_forged_messages(actions)
        return super().search()

    def _send_forged_messages(self, actions: tuple[str, ...]) -> None:
        """Apply the Byzantine reduction, or note why it does not apply."""
        from ...backends.interpret import Interpreter  # noqa: PLC0415  # only on request
        from ..forged_messages import ForgedMessages, WorkOfProof  # noqa: PLC0415  # likewise

        try:
            require_reducible_search(self.model, self.plan, actions)
            assert isinstance(self.system, Interpreter)
            with self._deadline.enforce():
                forged = ForgedMessages(self.system, self.claims, actions, WorkOfProof(self.plan))
        except TimeoutError:
            raise LimitReached(StopReason.TIME) from None
        except (Unsupported, SpecError) as reason:
            note = Detail(f"forged messages are sent one by one: {reason}")
            self.remarks = ReportOnlyDetails(notes=(note,))
            return
        if forged.count:
            self._forged, self.system.start_states = forged, list(forged.origins)
            sent = f"{pluralise(forged.count, 'forged message')} sent at the start"
            self.search_name += f", {sent}"
            note = Detail(f"Byzantine reduction: {sent} (monotonicity checked)")
            self.remarks = ReportOnlyDetails(qualifier="Byzantine reduction", notes=(note,))

    def walk_natively(self) -> Exploration:
        from ...backends.interpret import Interpreter  # noqa: PLC0415  # only on request
        from ...native.search.simulation import simulate_by_swarm  # noqa: PLC0415  # loads the compiler

        plan, walks = self.plan, self.plan.walks
        assert walks is not None
        assert isinstance(self.system, Interpreter)
        found = simulate_by_swarm(
            self.system, self.claims, walks, self.context, cache=plan.cache, checked=plan.checked
        )
        self.engine = Engine.NATIVE.value
        return found

    def _report_progress_and_growth(self, so_far: SearchProgress) -> None:
        """Report progress, and after some seconds also what seems to grow without bound."""
        assert self.plan.report is not None
        if self._growing is None and so_far.seconds >= LOOK_S:
            self._growing = self._look_for_growth_during_search()
        so_far.growing = self._growing or ()
        self.plan.report(so_far)

    def _look_for_growth_during_search(self) -> tuple[str, ...]:
        from ...explore.unbounded_growth import describe_unbounded_growth  # noqa: PLC0415  # seldom needed

        return describe_unbounded_growth(self.system)

    # -------------------------------------------------------------------------------- validate
    def cross_check_search(self, found: Exploration) -> None:
        self.cross_check(self.system, self.claims, found)

    def cross_check(
        self, system: PythonSystem, claims: PropertyChecker, found: Exploration
    ) -> None:
        """Compare states of the run with plain Python, unless that was the engine.

        **Errors** InternalError when they disagree.
        """
        if self.plan.engine is Engine.PYTHON:
            return
        from ...backends.interpret import Interpreter  # noqa: PLC0415  # only on request
        from ...validation.search import validate_search  # noqa: PLC0415  # likewise

        assert isinstance(system, Interpreter)
        coverage = self.measure_coverage(system, found)
        witnesses = {} if coverage is None else coverage.witnesses
        symmetry = None if self.permutations is None else system.symmetry()
        self._cross_checked = validate_search(system, claims, found, witnesses, symmetry)

    def measure_coverage(self, system: PythonSystem, found: Exploration) -> LineCoverage | None:
        """Return the lines that the run reaches; None if the instrumented text nests too deeply."""
        from ..coverage import measure_coverage_of_run  # noqa: PLC0415  # loads the interpreter

        if self._coverage is None:
            whole = self.plan.coverage and _has_seen_all_states(found)
            try:
                with self._deadline.enforce() if whole else nullcontext():
                    self._coverage = measure_coverage_of_run(
                        self.model, system, found, search=whole
                    )
            except TimeoutError:  # the report then says that only a sample was examined
                self._coverage = measure_coverage_of_run(self.model, system, found)
        return self._coverage

    # ---------------------------------------------------------------------------------- report
    def restore_error_path(self, error: RuntimeErrorFound) -> RuntimeErrorFound:
        return error if self._forged is None else self._forged.restore_error(error)

    def build_violation(self, finding: Finding) -> Violation:
        if self._forged is not None:
            finding = self._forged.restore_finding(finding)
        system = self.system
        behaviour = (
            None
            if finding.path is None
            else behaviour_from_path(system, finding.path, finding.loop)
        )
        # This evaluates the property again, and untranslated code may print.
        with redirect_stdout(StringIO()) if isinstance(system, SystemWithPrints) else nullcontext():
            claim = describe_violated_property(
                self.model, self.universe, finding.kind, finding.name, behaviour
            )
        if finding.claim is not None:
            from .python_lasso import explain_lasso  # noqa: PLC0415  # only for liveness

            claim = explain_lasso(self.liveness, finding, claim)
        if finding.kind is PropertyKind.REFINEMENT and finding.path is not None:
            images = [
                system.abstract_state(finding.name, state) for state in finding.path.states()[-2:]
            ]
            claim = claim.with_abstract_states_as_reason(*images)
        return Violation(finding.kind, finding.name, Counterexample(claim, behaviour))

    def build_evidence_before_search(self) -> Evidence:
        protocol, walks = self.model.protocol, self.plan.walks
        return Evidence(
            model=self.model.name,
            protocol=f"{protocol.__module__}.{protocol.__qualname__}",
            bounds=self._bounds,
            engine=self.engine,
            engine_note=self.engine_note,
            search=self.search_name + self._describe_symmetry_reduction(),
            permutations=self.permutations,
            seed=None if walks is None else walks.seed,
            versions=software_versions(),
            remarks=self.remarks,
        )

    def _describe_symmetry_reduction(self) -> str:
        if self.permutations is None:
            return ""
        digits = int(math.log10(self.permutations))
        many = f"{self.permutations:,}" if digits < 24 else f"over 10^{digits}"
        return f", one state of each orbit of {many} permutations"

    def build_search_evidence(self, found: Exploration) -> Evidence:
        not_seen, unreached_lines = self._find_unreached_lines(found)
        dead = () if found.halted else _find_dead_actions(self.system, found)
        if self._forged is not None:
            dead = tuple(a for a in dead if a.name not in self._forged.taken)
        written = methods_of(self.model.protocol, "action")
        dead_faults = [a for a in dead if found.complete and a.name not in written]
        of_liveness = list(self.report_on_liveness(found))
        return replace(
            super().build_search_evidence(found),
            cross_checked=self._cross_checked,
            dead=tuple(a for a in dead if a.name in written),
            not_seen=not_seen,
            warnings=(
                *self._warn_of_unused_code(found),
                *of_liveness,
                *unreached_lines,
                *self.warn_of_blocking_constraints(found),
                *self._warn_of_unchecked_behaviour(found),
                *map(self._warn_of_fault_never_taken, dead_faults),
            ),
            cut_off=any(self.warn_of_blocking_constraints(found)),
            growing=self._find_unbounded_growth(found),
        )

    def _warn_of_unused_code(self, found: Exploration) -> list[Remark]:
        """These warnings may translate the protocol again. Only "unknown" may go without them."""
        if found.stopped is not StopReason.TIME or found.findings:
            return list(warn_of_unused_code(self.model))
        with suppress(LimitReached):
            return run_within_deadline(self.plan, lambda: list(warn_of_unused_code(self.model)))
        return []

    def report_on_liveness(self, found: Exploration) -> Iterator[Remark]:
        """Add the notes of the liveness check to the remarks, and yield its warnings."""
        if not self.claims.liveness or found.findings:
            return
        notes = self.liveness.notes
        if found.stopped is StopReason.RECOVERY:
            notes = [
                "bound the way to the goal with a wider @constraint: `random_timing(within=...)`"
            ]
        self.remarks = replace(self.remarks, notes=(*self.remarks.notes, *notes))
        if found.long_run and found.complete:
            yield from self.liveness.warn_of_reliable_network()
            yield from self.liveness.warn_of_steps_without_node()
            yield from self.liveness.warn_of_lost_outputs()
            yield from self.liveness.warn_of_unsatisfiable_fairness()
            yield from self.liveness.warn_of_goals_never_awaited(found)

    def check_after_walks(self, found: Exploration) -> Exploration:
        """Look for fair cycles among the states of the first walks."""
        walks = self.plan.walks
        if not self.claims.liveness or found.findings or found.stopped in ABORTED:
            return found
        from ...explore.random_walk import generate_walk  # noqa: PLC0415  # only on request

        assert walks is not None
        context = SearchContext(Limits(seconds=max(CYCLES_IN_WALKS_S, found.seconds / 4)))
        states: dict[State, None] = {}
        for number in range(walks.first, walks.first + min(walks.number, found.walks)):
            if len(states) > STATES_OF_WALKS or context.deadline.left_s == 0:
                break
            path = generate_walk(self.system, seed=walks.seed, number=number, steps=walks.steps)
            inside = takewhile(self.system.is_within_constraints, path.states() if path else ())
            states.update(dict.fromkeys(inside))
        context.keep_going = self.plan.keep_going
        self.liveness.check(part := Exploration(expanded=[*states]), context)
        found.findings, found.long_run = part.findings, part.long_run
        return found

    def _find_unbounded_growth(self, found: Exploration) -> tuple[str, ...]:
        """Say what seems to grow without bound, if a limit has ended a deep search."""
        if found.stopped in (None, StopReason.SAMPLED) or 0 < found.depth < LOOK_DEPTH:
            return ()
        if self.plan.walks is not None or not found.states:  # no store of states that could fill
            return ()
        from ...explore.unbounded_growth import describe_unbounded_growth  # noqa: PLC0415  # seldom needed

        if self._growing is None:
            with suppress(TimeoutError), stop_long_evaluation(0, TimeoutError):
                return describe_unbounded_growth(self.system)
        return self._growing or ()

    def warn_of_blocking_constraints(self, found: Exploration) -> Iterator[Remark]:
        """Warn of constraints that exclude every successor of the initial states."""
        if found.complete and found.outside and found.states == found.initial:
            for name, method in methods_of(self.model.protocol, "constraint").items():
                message = f"{name} cuts off every step: only initial states were explored"
                yield Gap(message, span_of(method), "widen it, or no step is checked", entry=name)

    def _warn_of_unchecked_behaviour(self, found: Exploration) -> list[Remark]:
        """Warn where "holds" covers less than it seems to. This is a part of coverage."""
        if not self.plan.coverage or not found.complete or found.findings or not found.states:
            return []
        from ...backends.interpret import Interpreter  # noqa: PLC0415  # only on request
        from ..blind_spots import warn_of_unchecked_behaviour  # noqa: PLC0415  # likewise

        system = self.system
        if not isinstance(system, Interpreter):  # plain Python, whose states are snapshots
            system = build_transition_system(self.model, Engine.INTERPRET)
            assert isinstance(system, Interpreter)
            states = cast("Sequence[Snapshot]", found.expanded)
            found = replace(found, expanded=[system.encode(state) for state in states])
        return list(warn_of_unchecked_behaviour(system, self.claims, found, self._deadline))

    def _warn_of_fault_never_taken(self, fault: DeadAction) -> Remark:
        """Warn of a fault that the model allows and that never happens."""
        network, at = self.model.network, self.model.at("network")
        small = isinstance(network, BagNetwork) and network.capacity == 1
        if small and fault.name.startswith("duplicate"):
            message = "no message is repeated: the network holds 1 at most"
            return Note(message, at, "let it hold 2")
        return Note(f"{fault.name} never happens", at)

    def _find_unreached_lines(self, found: Exploration) -> tuple[int, list[Remark]]:
        """Return a warning for each block that is never reached. If only a sample of the states was
        examined, return the number of blocks that it did not reach, and no warnings."""
        if not self.plan.coverage or not _has_seen_all_states(found):
            return 0, []
        from ..coverage import uncovered_locations_in_protocol_file, unreached_line_warnings  # noqa: PLC0415  # loads the interpreter

        coverage = self.measure_coverage(self.system, found)
        if coverage is None:
            message = "the text nests too deeply to tell which lines are reached"
            return 0, [Note(message, class_span(self.model.protocol))]
        if coverage.whole and self._forged is None:
            return 0, unreached_line_warnings(
                self.model, coverage, seconds=self._deadline.cap(1.0), transitions=found.transitions
            )
        return len(uncovered_locations_in_protocol_file(self.model, coverage)), []


def _has_seen_all_states(found: Exploration) -> bool:
    is_undecided = found.stopped in (StopReason.CONSTRAINT, StopReason.RECOVERY)
    return found.states > 0 and (found.complete or is_undecided)


def _refuse_unsupported_liveness(model: Model, plan: Plan) -> None:
    liveness = liveness_property_names(model)
    if liveness and model.symmetry and plan.checks_liveness and plan.walks is None:
        raise Diagnostic.LIVENESS_SYMMETRY.error(model.at("symmetry"), name=liveness[0])
    refuse_fingerprints_for_liveness(plan, liveness)


def _find_dead_actions(system: PythonSystem, found: Exploration) -> tuple[DeadAction, ...]:
    """Return the actions that were enabled in no expanded state, with counts for their guards."""
    if found.stopped in (StopReason.TIME, *ABORTED) and not found.transitions:
        return ()  # no action has been tried
    if found.stopped in ABORTED:
        return tuple(DeadAction(n, 0, ()) for n, c in found.actions.items() if not c.enabled_in)
    most = STATES_FOR_GUARDS if found.complete else STATES_FOR_GUARDS_IN_HASTE
    states = _sample_states_evenly(found.expanded, most)
    return tuple(
        DeadAction(name, len(states), tuple(system.guard_statistics_of_action(name, states)))
        for name, count in found.actions.items()
        if not count.enabled_in
    )


def _sample_states_evenly(states: Sequence[State], most: int) -> Sequence[State]:
    """Return at most ``most`` states, evenly spread over the order in which they were found.

    >>> list(_sample_states_evenly(range(10), 4))
    [0, 3, 6, 9]
    """
    return states[:: max(1, -(-len(states) // most))]
