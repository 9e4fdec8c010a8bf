"""A cluster of node code during a check: when it is searched on tables, and what the report says.

The front end's refusal of a handler does not end a check, since the tables need only plain Python.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, nullcontext
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any, TypeVar, cast

from ....spec.lang.cluster import check_requests
from ....spec.lang.errors import InternalError, SpecError, Unsupported
from ....spec.lang.execute import Execution
from ....spec.lang.model import Holds as ExpectHolds
from ....spec.lang.model import Model
from ....spec.lang.model import Violated as ExpectViolated
from ....spec.lang.nodes.description import description_of
from ...answers.evidence import DeadAction, Evidence
from ...answers.phrases import pluralise
from ...answers.stages import Detail
from ...backends.interpret import Interpreter
from ...discovery.system_loading import Engine
from ...explore.engine_takeover import search_within_budget
from ...explore.property_checks import PropertyChecker
from ...explore.search import (
    Exploration,
    Finding,
    LimitReached,
    Limits,
    Path,
    RuntimeErrorFound,
    StopReason,
)
from ...explore.system import OUT_OF_TIME, Remark, System, Transition
from ...frontend.diagnostics.unused_code_warnings import warn_of_unused_code
from ...nodes.effects import NativeCodeDisagrees
from ...nodes.loading import list_permutations, tabulate, why_not_tabulated
from ...nodes.local_graph import NotLocal
from ...nodes.packed_search import PackedSearch
from ...nodes.replay import replay_in_cluster_model, replay_on_live_nodes, take_snapshot
from ...nodes.system import ClusterState, TabulatedSystem
from ...nodes.validation import validate_tables
from ...passes.strict_quantifiers import order_dependent_spans
from ...support.resources import NO_RESOURCES, count_processors
from ..emptiness import warn_of_empty_runs
from ..plain_python import LONG_HISTORY, PreferPython, find_shared_object
from ..search_plan import Plan
from .base import LoadedModel, run_within_deadline, search_interpreted
from .python import LoadedProtocol

if TYPE_CHECKING:
    from ...nodes.search import ReducedSearch

__all__ = ["LoadedCluster"]

T = TypeVar("T")

SMALL_STATES, SMALL_STEPS = 50_000, 400_000
"""A search within both numbers is not reduced, so it has exact counts and shortest counterexamples.
"""

GROWTH_S = 5.0
"""A reduced search waits at most so long, or half of its time, to hear what grows without bound."""


MOST_TRANSLATED_CALLS = 5
"""Six calls have 46,656 sequences."""


class LoadedCluster(LoadedProtocol):
    """A model of a :class:`Cluster`."""

    def __init__(self, model: Model, plan: Plan) -> None:
        super().__init__(model, plan)
        self._refusal: SpecError | None = None
        self._tables: TabulatedSystem | None = None
        self._reduced: ReducedSearch | None = None
        self._contexts = ExitStack()
        self._vacuous: list[str] = []
        self._compiles_handlers = True

    def run(self, stages: Callable[[], T]) -> T:
        with self._contexts:
            return stages()

    # ------------------------------------------------------------------------------------ load
    def _has_choice_of_engine(self) -> bool:
        plan = self.plan
        others = replace(plan.resources, threads=None, memory_bytes=None)
        is_plain = replace(others, **NO_RESOURCES.search_options(), every_s=NO_RESOURCES.every_s)
        is_open = plan.engine is Engine.AUTO or plan.is_engine_implied or plan.reduces
        return is_open and is_plain == NO_RESOURCES

    @property
    def _may_run_plain_python(self) -> bool:
        return self._has_choice_of_engine() and not why_not_tabulated(self.model)

    def compile(self) -> None:
        if (error := self.plan.error_of_translation) is not None:
            if not (self._may_run_plain_python and self._load_plain_python(error)):
                raise error
            return
        try:
            super().compile()
        except SpecError as refusal:
            if not self._may_run_plain_python:
                raise
            from .untranslated import raise_mistakes  # noqa: PLC0415  # only for such code

            raise_mistakes(self.model, refusal)
            check_requests(self.model.protocol)
            if not self._load_plain_python(refusal):
                raise
        else:
            may_share = self._may_run_plain_python and not self.plan.copies_shared_objects
            shared = find_shared_object(self.model) if may_share else None
            if shared is None or not self._load_plain_python(shared):
                self._run_long_histories_in_python()

    def _load_plain_python(self, reason: SpecError) -> bool:
        """Return whether tables of the untranslated handlers can express the model."""
        try:
            self.system = self._tabulate(is_translated=False)
        except NotLocal:
            return False
        self._refusal, self.engine = reason, "tables"
        self.claims = PropertyChecker(
            self.system, self.model.properties, deadlock=self.model.deadlock
        )
        return True

    def _run_long_histories_in_python(self) -> None:
        """The translation of `linearizable` tries every order, where plain Python searches."""
        if not description_of(self.model.protocol).has_history:
            return
        is_long = self.universe.constants["max_calls"] > MOST_TRANSLATED_CALLS
        if is_long and self._may_run_plain_python:
            self._load_plain_python(LONG_HISTORY)

    def _tabulate(self, *, is_translated: bool) -> TabulatedSystem:
        permutations = None
        if is_translated and self.model.symmetry is not False:
            permutations = list_permutations(self._interpreter.symmetry(), self.universe)
        self._contexts.enter_context(self.universe)
        self._tables = tabulate(
            self.model,
            self.universe,
            is_translated=is_translated,
            order_dependent=order_dependent_spans(self._interpreter.inlined_spec)
            if is_translated
            else (),
            permutations=permutations,
        )
        self._contexts.enter_context(self._tables.graph.checks.applying())
        self._use_compiled_handlers(self._tables)
        return self._tables

    def _use_compiled_handlers(self, tables: TabulatedSystem) -> None:
        """A search with a limit on its work follows the sampling, which has compiled them."""
        if self._compiles_handlers and tables.graph.checks.is_translated:
            from ...nodes.compiled_calls import use_compiled_handlers  # noqa: PLC0415  # only then

            compiled = None if self.plan.most_work is None else self.model
            use_compiled_handlers(tables.graph, self.model, self.universe, compiled)

    @property
    def _interpreter(self) -> Interpreter:
        return cast("Interpreter", self.system)

    # ---------------------------------------------------------------------------------- search
    def _wants_exact_search(self) -> bool:
        """Whether the user asks for something that only the search of all states gives."""
        plan, expect = self.plan, self.model.expect
        counts = (
            (expect.states, expect.depth, expect.orbits) if isinstance(expect, ExpectHolds) else ()
        )
        counts = (*counts, expect.steps if isinstance(expect, ExpectViolated) else None)
        return (
            plan.resources.full
            or not (plan.is_breadth_first and self._has_choice_of_engine())
            or (plan.limits != Limits(seconds=plan.limits.seconds) and not plan.reduces)
            or any(x is not None for x in counts)
        )

    def _why_not_reduced(self) -> str | None:
        claims = self.claims
        if claims.liveness:
            return f"{claims.liveness[0]} is a liveness property"
        if claims.step_invariants:
            return f"{claims.step_invariants[0]} is a step invariant; --property selects the others"
        return "deadlock is checked" if claims.deadlock else why_not_tabulated(self.model)

    def search(self) -> Exploration:
        """An untranslated handler may loop for ever, so a signal enforces the time limit."""
        deadline = self.context.deadline
        try:
            with deadline.enforce() if self._refusal else nullcontext():
                found = self._choose_and_run_search()
        except TimeoutError:
            raise LimitReached(StopReason.TIME) from None
        except NativeCodeDisagrees:
            self._contexts.close()
            self._tables, self._reduced = None, None
            self._compiles_handlers = False
            self.compile()
            note = "searched again in Python, since a compiled handler behaves differently"
            self.remarks = replace(self.remarks, notes=(*self.remarks.notes, note))
            return self.search()
        if found.stopped is StopReason.INTERRUPTED and deadline.left_s == 0:
            found.stopped = StopReason.TIME
        steps = (step for x in found.findings if x.path for step in x.path.steps)
        notes = [*self._describe_time()]
        if not notes and any(step.action == "timeout" for step in steps):
            notes = [Detail("delays are ignored, unless the node class sets `max_drift_percent`")]
        self.remarks = replace(self.remarks, notes=(*self.remarks.notes, *notes))
        return found

    def _describe_time(self) -> Iterator[str]:
        cluster: Any = self.model.protocol
        if timing := description_of(cluster).timing:
            ticks = sorted(self.universe.constants["ticks_ms"])
            fast = [x + x * timing.drift_percent // 100 for x in ticks]
            slow, quick = (" or ".join(map(str, x)) for x in (ticks, fast))
            drift = f"{quick} ms on a fast clock" if fast != ticks else "no clock drifts in one"
            yield f"time passes in ticks of {slow} ms; {drift}"

    def _search_briefly(self) -> Exploration:
        if self._why_not_reduced() is None:
            return self._search_reduced()
        if (found := self._search_within_budget(self.system, self.claims)) is None:
            raise LimitReached(StopReason.STATES)
        return found

    def _choose_and_run_search(self) -> Exploration:
        if self.plan.most_work is not None:
            return self._search_briefly()
        if self._wants_exact_search():
            return self._search_all_states()
        if (small := self._search_if_small()) is not None:
            return small
        reason = self._why_not_reduced()
        if reason is None:
            try:
                return self._search_reduced()
            except NotLocal as error:
                self._reduced, reason = None, str(error)
        self.remarks = replace(
            self.remarks, notes=(Detail(f"the search is not reduced: {reason}"),)
        )
        return self._search_all_states()

    def _search_within_budget(self, system: System, claims: PropertyChecker) -> Exploration | None:
        return search_within_budget(
            system, claims, self.context, most_states=SMALL_STATES, most_steps=SMALL_STEPS
        )

    def _search_if_small(self) -> Exploration | None:
        """Search all states of a small model; None for a large one. The tables tell the two apart
        several times sooner than the interpreter."""
        is_as_planned = self.plan.engine is Engine.AUTO and not self.model.symmetry
        if self._refusal is None and self._why_not_reduced() is None:
            try:
                probe = self._probe_on_tables()
            except (SpecError, NotLocal, RuntimeErrorFound):
                pass  # the interpreter reports it
            else:
                if probe is None:
                    return None
                if probe.stopped is not None and not probe.findings:
                    return replace(probe, expanded=(), actions={}, samples=Exploration().samples)
                if probe.stopped is None and not is_as_planned:
                    self.is_known_to_be_small = probe.complete
                    return self._search_all_states()
        claims = self.claims.fresh_copy()
        if (small := self._search_within_budget(self.system, claims)) is None:
            return None
        if (is_as_planned or self._refusal or small.stopped) and not self.claims.liveness:
            self.claims = claims
            return small
        return self._search_all_states()

    def _probe_on_tables(self) -> Exploration | None:
        """These tables are its own, since the course of a reduced search depends on its entries."""
        places = order_dependent_spans(self._interpreter.inlined_spec)
        with self.universe:
            tables = tabulate(self.model, self.universe, is_translated=True, order_dependent=places)
            self._use_compiled_handlers(tables)
            with tables.graph.checks.applying():
                claims = PropertyChecker(tables, self.model.properties)
                search = PackedSearch(tables, claims, self.context)
                return search.run_within(SMALL_STATES, SMALL_STEPS)

    def _search_all_states(self) -> Exploration:
        if self._refusal is None:
            return super().search()
        return search_interpreted(self.system, self.claims, self.context, self.plan.order)

    def _search_reduced(self) -> Exploration:
        from ...nodes.brief_search import BriefSearch  # noqa: PLC0415  # likewise
        from ...nodes.kernel import load_kernel  # noqa: PLC0415  # only for a large model

        tables = self._tables or self._tabulate(is_translated=True)
        claims = PropertyChecker(tables, self.model.properties)
        search = self._reduced = BriefSearch(
            tables, claims, self.context, load_kernel(cached=self.plan.cache)
        )
        search.memory_bytes = self.plan.resources.memory_bytes
        search.most_work = self.plan.work_limit or self.plan.most_work
        search.threads = self.plan.resources.threads or count_processors()
        if self._refusal is None:
            self._vacuous = list(self.claims.invariants_with_unmet_premise)
            search.on_combination = partial(
                self._look_for_premise, tables, Execution(self.model, self.universe)
            )
        try:
            found = search.run()
        except RuntimeErrorFound as error:
            raise self._replay_error(search, error) from None
        found.vacuous = tuple(self._vacuous)
        found.findings = [self._replay_finding(tables, x) for x in found.findings]
        found.actions = {}
        self.engine, self.search_name = "tables", "decoupled"
        return found

    def _look_for_growth_during_search(self) -> tuple[str, ...]:
        """A walk adds to the tables, and the clock decides when it starts. So beside a reduced
        search on those tables it runs in another process, and the search takes the same course."""
        look = super()._look_for_growth_during_search
        if self._reduced is None or self._reduced.system is not self.system:
            return look()
        from ...support.worker_pool import run_in_copy_of_process  # noqa: PLC0415  # seldom needed

        return run_in_copy_of_process(look, self.context.deadline.cap(2 * GROWTH_S) / 2) or ()

    def _look_for_premise(
        self, tables: TabulatedSystem, execution: Execution, name: str, locals_: Sequence[int]
    ) -> None:
        if name in self._vacuous:
            snapshot = take_snapshot(execution, tables.graph.build_cluster(locals_, None))
            if self.system.invariants_with_true_premise(self._interpreter.encode(snapshot), [name]):
                self._vacuous.remove(name)

    def walk_natively(self) -> Exploration:
        if self._refusal is not None:
            raise Unsupported("the front end does not translate this code")
        return super().walk_natively()

    def check_liveness_after_search(self, found: Exploration) -> Exploration:
        if self._refusal is not None:  # plain Python, which has no orders of sets to explore
            self.plan = replace(self.plan, engine=Engine.PYTHON)
        return super().check_liveness_after_search(found)

    # -------------------------------------------------------------------------------- validate
    def _replay(self, tables: TabulatedSystem, path: Path) -> tuple[Path, Path]:
        """Return a path of the tables in plain Python, and in the interpreter."""
        plain = replay_in_cluster_model(tables, Execution(self.model, self.universe), path)
        encode = self._interpreter.encode
        encoded = Path(encode(plain.initial))  # type: ignore[arg-type]  # a snapshot
        for step in plain.steps:
            target = encode(step.target)  # type: ignore[arg-type]  # likewise
            steps = [x for x in self.system.successors(encoded.last) if x.target == target]
            same = [x for x in steps if self._is_same_step(x, step)] or steps
            if not same:
                raise InternalError("the interpreter cannot take a step that plain Python takes")
            encoded = encoded.extended_by(same[0])
        return plain, encoded

    def _is_same_step(self, step: Transition, plain: Transition) -> bool:
        given = tuple(self.system.arguments_by_name(step).values())
        return (step.action, given) == (plain.action, plain.arguments)

    def _replay_finding(self, tables: TabulatedSystem, finding: Finding) -> Finding:
        if finding.path is None or self._refusal is not None:
            return finding
        try:
            plain, path = self._replay(tables, finding.path)
        except SpecError as error:  # of another step, which the search would have come to
            raise RuntimeErrorFound(error, None) from error
        if Execution(self.model, self.universe).holds(finding.name, plain.last):  # type: ignore[arg-type]  # a snapshot
            raise InternalError(f"{finding.name} is true at the end of its counterexample")
        return replace(finding, path=path)

    def _replay_error(self, search: ReducedSearch, found: RuntimeErrorFound) -> RuntimeErrorFound:
        """Return an error as plain Python reports it at the end of its path."""
        tables, path, error = search.system, found.path, found.error
        if path is None:
            return found
        try:
            if self._refusal is not None:
                move = search.failing_move
                last = (
                    None
                    if move is None
                    else tables.transition(move, cast("ClusterState", path.last))
                )
                replay_on_live_nodes(tables, path, last)
            else:
                found.path = None
                plain, found.path = self._replay(tables, path)
                if search.failing_move is not None:
                    execution = Execution(self.model, self.universe)
                    list(execution.steps_of(search.failing_move.label.action, plain.last))  # type: ignore[arg-type]  # a snapshot
        except SpecError as exact:
            error = exact if exact.span == error.span or self._refusal is None else error
        return RuntimeErrorFound(error, found.path)

    def restore_error_path(self, error: RuntimeErrorFound) -> RuntimeErrorFound:
        if self._refusal is not None:
            from .untranslated import blame_type_error  # noqa: PLC0415  # only for such code

            blame_type_error(self.model, error.error, self._refusal)
        return super().restore_error_path(error)

    def describe_failing_step(self, path: Path, error: SpecError) -> str | None:
        from .failing_step import find_in_model, find_in_tables  # noqa: PLC0415  # only after an error

        if isinstance(self.system, TabulatedSystem):
            return find_in_tables(self.system, cast("ClusterState", path.last), error)
        if not isinstance(self.system, Interpreter):
            return None
        state = self.system.decode(path.last)
        return find_in_model(Execution(self.model, self.universe), state, error)

    def cross_check_search(self, found: Exploration) -> None:
        if self._refusal is None and found.expanded:
            super().cross_check_search(found)
        # A brief search that gives up claims nothing. Plain Python may still show a mistake.
        gave_up = self.plan.most_work is not None and found.stopped and self._refusal is None
        if self._tables is not None and not (found.findings or gave_up):
            found.cross_checked = validate_tables(self._tables.graph)

    def has_result_to_validate(self, found: Exploration) -> bool:
        return self._tables is not None or super().has_result_to_validate(found)

    # ---------------------------------------------------------------------------------- report
    def build_search_evidence(self, found: Exploration) -> Evidence:
        evidence = self._build_evidence_of_engine(found)
        if not found.findings:
            restrictions = (*evidence.bounds.restrictions, *self._describe_idealisations(found))
            evidence = replace(evidence, bounds=replace(evidence.bounds, restrictions=restrictions))
        if not found.complete or found.findings or self.plan.most_work is not None:
            return evidence
        local_states = None if self._reduced is None else self._reduced.system.show_local_states
        empty = warn_of_empty_runs(
            self.model.protocol, self.universe, self.system, found, local_states
        )
        try:
            warnings = run_within_deadline(self.plan, lambda: list(empty))
        except LimitReached:
            warnings = [OUT_OF_TIME]
        return replace(evidence, warnings=(*evidence.warnings, *warnings))

    def _describe_idealisations(self, found: Exploration) -> Iterator[str]:
        """Yield what this search has assumed of a host, and a real one does not promise."""
        if self._tables is not None and self._refusal is not None:
            from .untranslated import describe_clocks  # noqa: PLC0415  # only for such code

            yield from describe_clocks(self._tables.graph)
        protocol = self.model.protocol
        if found.long_run and self.claims.liveness and getattr(protocol, "restart", None):
            if not getattr(protocol, "loses_outputs", True):
                yield "no crash loses an output"

    def _build_evidence_of_engine(self, found: Exploration) -> Evidence:
        if self._tables is None or (self._reduced is None and self._refusal is None):
            return super().build_search_evidence(found)
        warnings: list[Remark] = list(self.report_on_liveness(found))
        graph, notes = self._tables.graph, list(self.remarks.notes)
        remarks = self.remarks
        if self._refusal is None:
            warnings += warn_of_unused_code(self.model)
        else:
            graph.checks.check_outside_state()
            for finding in found.findings:
                if finding.path is not None:
                    replay_on_live_nodes(self._tables, finding.path)
            from .untranslated import review_search  # noqa: PLC0415  # only for such code

            review = review_search(self.model, graph, self.claims.invariants, found)
            found.vacuous = review.vacuous
            warnings += review.warnings
            notes += review.notes
            first = self._refusal.each[0]
            notes += [
                first.message
                if isinstance(first, PreferPython)
                else f"run as plain Python; `prove` and `bound` stop at {first.span} ({first.code})"
            ]
            remarks = replace(remarks, is_translated=False)
        if self._reduced is not None:
            notes += map(Detail, self._describe_reduction(self._reduced, found))
            remarks = replace(remarks, qualifier="reduced", steps_cut=found.cut)
        dead = [DeadAction(x, 0, ()) for x in self._tables.actions if x not in graph.enabled]
        return replace(
            LoadedModel.build_search_evidence(self, found),
            dead=() if found.halted else tuple(dead),
            warnings=(*warnings, *self.warn_of_blocking_constraints(found)),
            remarks=replace(remarks, notes=tuple(notes)),
        )

    def _describe_reduction(self, search: ReducedSearch, found: Exploration) -> list[str]:
        calls = pluralise(search.calls, "call")
        notes = [f"reduced search: a state has sets of local states, from {calls} of handlers"]
        if any(x.path is not None for x in found.findings):
            notes.append("the counterexample was shortened, but may not be the shortest")
        return notes
