"""Search one model after another, for ``check``, ``bound`` and ``simulate``."""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Literal

from ...spec.lang.errors import BallotproofError, SpecError, Unsupported
from ...spec.lang.graded_model import GradedModel
from ...spec.lang.model import Model, NoFailure, NoViolationFound
from ...spec.lang.model import Violated as ExpectViolated
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.reflection_cache import caching_reflection
from ..answers.evidence import Evidence, software_versions
from ..answers.expectation import outcome_of
from ..answers.instance_bounds import InstanceBounds, liveness_property_names
from ..answers.phrases import pluralise
from ..answers.stages import Detail
from ..answers.text_report import ModelResult
from ..answers.verdict import (
    NOT_AWAITED,
    ExitCode,
    Holds,
    ImportTimeoutError,
    Unknown,
    Verdict,
    Violated,
    exit_code_of_verdict,
    violations_of,
)
from ..checking.check import SearchOrder, check, raise_if_interrupted, simulate
from ..discovery.system_loading import Engine
from ..discovery.tla_model import AnyModel, DiscoveredTlaModel
from ..explore.cpu_limit import CpuLimit
from ..explore.search import Limits, Report, StopReason
from ..explore.system import Gap, LargerQuorums, Note, Remark, UnreachedLine
from ..support.supervision import tell_supervisor
from ..support.time_limit import Deadline, poll_deadline
from . import budgets
from .options import Options
from .settings import (
    apply_options_to_model,
    effort_from_options,
    search_limits_from_options,
    search_resources_from_options,
    simulation_settings_from_options,
)
from .silent_passes import list_silent_gaps

if TYPE_CHECKING:
    from ..discovery.discover import FoundModel
    from .auxiliary import GuaranteeStatus
    from .variant_checks.subject import Subject

__all__ = ["Method", "ModelRun", "is_shipped_model", "options_of_search"]

Method = Literal["check", "bound", "simulate"]

AFTER_FAILURE_S = 3.0
"""After a sampled violation, each written model gets this much CPU time to find a shorter one."""

GIVEN_UP = StopReason.TIME, StopReason.MEMORY, StopReason.INTERRUPTED
"""After these, the report says how to accept a partial search."""

GUARANTEES_S = 12.0
"""The time for the second search of a model whose auxiliary property is violated."""


def is_shipped_model(model: AnyModel) -> bool:
    return isinstance(model, Model) and model.protocol.__module__.startswith("ballotproof.spec.")


def options_of_search(model: AnyModel, options: Options) -> Options:
    """Without ``--engine``, a Ray cluster only samples node code."""
    if not (isinstance(model, Model) and is_cluster(model.protocol)):
        return options
    has_stages = not is_shipped_model(model) or effort_from_options(options) > 1
    chosen = options.sizes or options.constants or options.quorums or options.network
    is_grown = has_stages and options.grow and not chosen and options.restarts is None
    if options.cluster and options.engine == "auto" and is_grown:
        return replace(options, cluster=None, workers=None)
    return options


class ModelRun:
    """Applies one method to ``count`` models within one time limit, which starts now."""

    def __init__(self, method: Method, options: Options, count: int = 1) -> None:
        self.method, self.options, self.count = method, options, count
        self.deadline = Deadline(options.time_s)
        self.results: list[ModelResult] = []
        self._unsafe: dict[type, GuaranteeStatus] = {}
        self._walks = simulation_settings_from_options(options)
        self._early: list[tuple[Model, Verdict]] = []
        """The searches that have ended within their short turn."""

    def check_model(
        self,
        found: FoundModel | DiscoveredTlaModel,
        report: Report | None = None,
        subject: Subject | None = None,
        *,
        is_refuted: bool = False,
    ) -> ModelResult:
        """Check one model, perhaps of a user's ``subject`` that an earlier stage has refuted. An
        error in its specification is its result, and the others go on."""
        self.results.append(self._check_model(found, report, subject, is_refuted))
        return self.results[-1]

    def give_short_turn(self, subject: Subject, deadline: Deadline) -> Verdict | None:
        """Search the written models until one outgrows a small budget, and return the first
        unexpected violation of a guarantee. :meth:`check_model` reuses the searches that end, and
        reports any error."""
        from .auxiliary import violates_only_auxiliary  # noqa: PLC0415  # for Python only

        if self._chooses_search:
            return None
        for model in (apply_options_to_model(x, self.options).model for x in subject.written):
            if liveness_property_names(model) or not isinstance(model.expect, NoFailure):
                continue
            try:
                verdict = self._search(model, deadline, None, budgets.SHORT_TURN)
            except (SpecError, Unsupported):
                return None
            if isinstance(raise_if_interrupted(verdict), Unknown):
                poll_deadline()
                return None
            self._early.append((model, verdict))
            has_run = any(x.counterexample.behaviour for x in violations_of(verdict))
            if has_run and exit_code_of_verdict(verdict) is ExitCode.SAFETY:
                if not violates_only_auxiliary(model, verdict):
                    return verdict
        return None

    def _judge_unreached_lines(
        self, found: FoundModel, verdict: Verdict, subject: Subject | None, deadline: Deadline
    ) -> Verdict:
        if not any(isinstance(x, UnreachedLine) for x in verdict.evidence.warnings):
            return verdict
        from .variant_checks.subject import Subject  # noqa: PLC0415  # only after such a warning
        from .variant_checks.unreached_lines import excuse_lines_reached_elsewhere  # noqa: PLC0415  # likewise

        subject = subject or Subject([found], Options(grow=False))
        return excuse_lines_reached_elsewhere(verdict, found.model, subject, deadline)

    def _judge_auxiliary(self, model: Model, verdict: Verdict, deadline: Deadline) -> Verdict:
        """If only auxiliary properties are violated, say so, and whether the guarantees hold."""
        from . import auxiliary  # noqa: PLC0415  # for Python only

        if isinstance(model.expect, ExpectViolated):
            return verdict
        if not auxiliary.violates_only_auxiliary(model, verdict):
            return verdict
        flags = " ".join(f"--property {name}" for name in auxiliary.guarantee_names(model))
        advice = f"`{flags or 'ballotproof check'}` checks the guarantees"
        status = auxiliary.GuaranteeStatus.undecided(advice)
        if self.method == "check" and not verdict.evidence.remarks.interrupted:
            seconds = deadline.cap(GUARANTEES_S / min(self.count, 4) + verdict.evidence.seconds)
            limits = replace(search_limits_from_options(self.options), seconds=seconds)
            tell_supervisor(failures=[(exit_code_of_verdict(verdict), str(verdict))])
            try:
                status = self._unsafe.get(model.protocol) or auxiliary.check_guarantees(
                    model, limits
                )
            except KeyboardInterrupt:
                print(verdict, file=sys.stderr)  # it gets no report
                raise
        if status.is_violated:
            self._unsafe[model.protocol] = status
        return auxiliary.mark_as_auxiliary(model, verdict, status)

    def _allot_time(self) -> Deadline:
        """Return the deadline of the next model. Walks never end, so they get equal shares."""
        if self.deadline.left_s == 0:
            return self.deadline
        waiting = max(1, self.count - len(self.results))
        if self.method == "simulate" and (left_s := self.deadline.left_s) is not None:
            return Deadline(left_s / waiting)
        return self.deadline.allot(waiting)

    @caching_reflection()
    def _check_model(
        self,
        found: FoundModel | DiscoveredTlaModel,
        report: Report | None,
        subject: Subject | None,
        is_refuted: bool,
    ) -> ModelResult:
        options, start_s, deadline = self.options, time.monotonic(), self._allot_time()
        search = partial(self._search_written, subject=subject, is_refuted=is_refuted)
        may_be_safe = False
        is_module = isinstance(found, DiscoveredTlaModel)
        try:
            if self.method == "check" and isinstance(found.model, GradedModel):
                from .grading import grade_within  # noqa: PLC0415  # only for the lab

                verdict = grade_within(found.model, options, deadline)
                return ModelResult(found, outcome_of(verdict, None))
            is_of_file = ".py" in found.module or not is_shipped_model(found.model)
            if isinstance(found.model, Model) and is_of_file:
                from ..frontend.diagnostics.mistakes import refuse_mistakes  # noqa: PLC0415  # for Python only

                refuse_mistakes(apply_options_to_model(found, options).model)
            name, found = found.model.name, apply_options_to_model(found, options)
            if self.method == "bound" and isinstance(found, DiscoveredTlaModel):
                from .tla_import import import_model_ignoring_deadlock, import_within_time  # noqa: PLC0415  # loads both front ends

                found = import_within_time(import_model_ignoring_deadlock, found, deadline.left_s)
            is_overridden = found.model.name != name
            known = self._find_verdict_of_same_instance(found) if is_overridden else None
            early = next(((None, x) for model, x in self._early if model == found.model), None)
            if early is not None:
                same_as, verdict = known or early
            elif subject is not None and self._may_shrink(found, subject) and not is_refuted:
                assert not isinstance(found, DiscoveredTlaModel)
                model, verdict = self._search_chosen(found.model, deadline, report)
                subject.has_smaller_model |= model is not found.model
                same_as, found = None, replace(found, model=model)
            else:
                same_as, verdict = known or (None, search(found.model, deadline, report))
        except ImportTimeoutError:
            same_as = None
            verdict = verdict_of_import_timeout(found.model.name, options.steps, start_s)
        except BallotproofError as error:
            if not isinstance(error, SpecError | Unsupported) and not is_module:
                raise  # a module is only read here, so even a missing file is its own result
            return ModelResult(found, None, error)
        if not isinstance(found, DiscoveredTlaModel):
            verdict = _add_warnings(verdict, found.module_warnings)
            is_own = not (is_module or is_shipped_model(found.model))
            is_own &= verdict.evidence.remarks.is_translated
            if is_own and same_as is None and isinstance(verdict, Holds):
                from .vacuity import warn_of_vacuous_model  # noqa: PLC0415  # for Python only

                warnings = warn_of_vacuous_model(found.model, verdict.evidence, deadline)
                verdict = _add_warnings(verdict, warnings)
                verdict = self._judge_unreached_lines(found, verdict, subject, deadline)
            elif is_own and same_as is None and isinstance(verdict, Violated):
                marked = self._judge_auxiliary(found.model, verdict, deadline)
                may_be_safe = marked is not verdict and found.model.protocol not in self._unsafe
                verdict = marked
        if same_as is None:
            found, verdict = self._settle_gaps(found, verdict, deadline)
        expect = found.model.expect
        if self.method == "bound":
            from ..checking.bound import expected_verdict_within_bound  # noqa: PLC0415  # brings Z3

            expect = expected_verdict_within_bound(expect, options.steps, verdict)
        shortest = self.method != "simulate" and options.search == "bfs"
        outcome = outcome_of(verdict, expect, shortest=shortest, strict=options.strict)
        result = ModelResult(found, outcome)
        result.same_as, result.may_be_safe = same_as, may_be_safe
        return result

    def _settle_gaps(
        self, found: FoundModel | DiscoveredTlaModel, verdict: Verdict, deadline: Deadline
    ) -> tuple[FoundModel | DiscoveredTlaModel, Verdict]:
        """Close the gaps that a further search can close, add those of a complete search, and apply
        the waivers. If that search finds a violation, return its model in place of this one."""
        model, remarks = found.model, [*verdict.evidence.warnings]

        def search(other: Model) -> Verdict:
            return self._search(other, deadline, None, budgets.budget_of(other, self.options))

        for gap in [x for x in remarks if isinstance(x, LargerQuorums)]:
            assert not isinstance(found, DiscoveredTlaModel)
            if is_shipped_model(model) or not isinstance(model.expect, NoFailure):
                remarks[remarks.index(gap)] = Note(gap.message, gap.place, gap.advice)
                continue
            larger = apply_options_to_model(found, Options(quorums=gap.quorums))
            again = search(larger.model)
            if any(x.counterexample.behaviour for x in violations_of(again)):
                return larger, again
            if isinstance(again, Holds):
                remarks.remove(gap)
                verdict = _add_notes(verdict, ["it also holds with larger quorums"])
        if self.method == "check" and not is_shipped_model(model):
            gaps = [*list_silent_gaps(model, verdict, search)]
            places = {x.place for x in gaps} - {None}  # a gap replaces the note on its method
            remarks = [*gaps, *(x for x in remarks if x.place not in places)]
        if any(isinstance(x, Gap) for x in remarks):
            from .inventory.waivers import waivers_of  # noqa: PLC0415  # only for a gap

            remarks = waivers_of(model).apply(remarks)
        return found, verdict.with_evidence(replace(verdict.evidence, warnings=tuple(remarks)))

    @property
    def _chooses_search(self) -> bool:
        x = self.options
        return budgets.chooses_extent(x) or x.keep_going or (x.engine, x.search) != ("auto", "bfs")

    def _may_shrink(self, found: FoundModel | DiscoveredTlaModel, subject: Subject) -> bool:
        """An option that chooses the instance or the way of its search asks for just that."""
        x = self.options
        of_instance = x.sizes, x.constants, x.quorums, x.network, x.restarts is not None, not x.grow
        is_asked = any(of_instance) or self._chooses_search or found.model.expect is not None
        is_chosen = not isinstance(found, DiscoveredTlaModel) and found.is_chosen
        return is_chosen and subject.is_node_code and not is_asked

    def _search_chosen(
        self, model: Model, deadline: Deadline, report: Report | None
    ) -> tuple[Model, Verdict]:
        from .variant_checks.chosen_models import search_largest_fit  # noqa: PLC0415  # only for node code

        return search_largest_fit(model, lambda x, most: self._search(x, deadline, report, most))

    def _search_written(
        self,
        model: AnyModel,
        deadline: Deadline,
        report: Report | None,
        *,
        subject: Subject | None,
        is_refuted: bool,
    ) -> Verdict:
        """Search a model to its end, unless it accepts a budget or an earlier stage has failed."""
        options = self.options
        if self.method != "check" or not isinstance(model, Model):
            return self._search(model, deadline, report)
        is_lasting = options.checkpoint or options.disk or options.keep_going or options.full
        if is_refuted and is_cluster(model.protocol) and not is_lasting:
            return self._search_after_failure(model, deadline, report)
        if budgets.chooses_extent(options):
            return self._search(model, deadline, report)
        if isinstance(model.expect, NoViolationFound):
            return self._search_within_budget(model, deadline, report, subject)
        if is_shipped_model(model) or not budgets.may_be_accepted(model):
            return self._search(model, deadline, report)
        if report is not None:
            from .variant_checks.long_searches import LongSearchNotice  # noqa: PLC0415  # only for a user's model

            known = subject.describe_stages() if subject else ()
            report = LongSearchNotice(model, report, budgets.budget_of(model, options), known)
        verdict = self._search(model, deadline, report)
        is_stopped = isinstance(verdict, Unknown) and verdict.why in GIVEN_UP
        is_begun = bool(verdict.evidence.properties)
        return _add_notes(verdict, budgets.TO_ACCEPT) if is_stopped and is_begun else verdict

    def _search_within_budget(
        self, model: Model, deadline: Deadline, report: Report | None, subject: Subject | None
    ) -> Verdict:
        """Only the budget's own end counts as expected. A limit of time or memory does not."""
        verdict = self._search(model, deadline, report, budgets.budget_of(model, self.options))
        if not budgets.is_too_large(verdict):
            return verdict
        if not verdict.evidence.properties:
            return verdict  # nothing could have been found
        if subject is None or not subject.has_sampled:
            walks = budgets.walks_of(model, self.options)
            limits = Limits(seconds=deadline.left_s)
            sampled = simulate(
                model, walks, limits=limits, deadline=deadline, cache=self.options.cache
            )
            if not (isinstance(sampled, Unknown) and sampled.why is StopReason.SAMPLED):
                return sampled
            runs = f"{pluralise(sampled.evidence.walks, 'random walk')}"
            verdict = _add_notes(verdict, [Detail(f"sampled: {runs} (seed {walks.seed})", runs)])
        return Unknown(verdict.evidence, StopReason.BUDGET)

    def _search_after_failure(
        self, model: Model, deadline: Deadline, report: Report | None
    ) -> Verdict:
        """A violation is known already, so a long search is not waited for."""
        verdict = self._search(model, deadline, limit := CpuLimit(AFTER_FAILURE_S, report))
        if not (limit.is_reached and isinstance(verdict, Unknown)):
            return verdict
        remarks = replace(verdict.evidence.remarks, qualifier=NOT_AWAITED)
        return verdict.with_evidence(replace(verdict.evidence, remarks=remarks))

    def _search(
        self,
        model: AnyModel,
        deadline: Deadline,
        report: Report | None,
        budget: budgets.Budget | None = None,
    ) -> Verdict:
        options = options_of_search(model, self.options)
        if options.run is not None:
            from .variant_checks.node_growth import replay_run  # noqa: PLC0415  # only on request

            return replay_run(model, options.run)
        if self.method == "bound":
            from ..checking.bound import check_bounded  # noqa: PLC0415  # brings Z3

            assert isinstance(model, Model), "a TLA+ module has been imported"
            requested = () if options.strict else options.selected_properties  # --strict has a code
            is_for_solver = (
                options.solver != "z3" or options.resources or options.any_counterexample
            )
            if is_cluster(model.protocol) and not is_for_solver:
                from ..checking.bound_nodes import check_bounded_cluster  # noqa: PLC0415  # likewise

                return check_bounded_cluster(
                    model,
                    options.steps,
                    deadline,
                    memory_bytes=options.memory_bytes,
                    report=report,
                    requested=requested,
                )
            return check_bounded(
                model,
                options.steps,
                solver=options.solver,
                first=options.any_counterexample,
                resources=options.resources,
                seconds=deadline.left_s,
                deadline=deadline,
                memory_bytes=options.memory_bytes,
                report=report,
                requested=requested,
            )
        limits = replace(search_limits_from_options(options), seconds=deadline.left_s)
        if budget is not None:
            limits = replace(limits, states=budget.states)
        if self.method == "simulate":
            return simulate(
                model,
                self._walks,
                engine=Engine(options.engine),
                limits=limits,
                deadline=deadline,
                keep_going=options.keep_going,
                cache=options.cache,
                checked=options.checked,
                report=report,
            )
        return check(
            model,
            reduces=budget is not None and options.engine == "auto",
            work_limit=None if budget is None else budget.work,
            engine=Engine(options.engine),
            order=SearchOrder.BREADTH_FIRST if options.search == "bfs" else SearchOrder.DEPTH_FIRST,
            limits=limits,
            deadline=deadline,
            cache=options.cache,
            checked=options.checked,
            resources=search_resources_from_options(options),
            keep_going=options.keep_going,
            report=report,
            coverage=self.count == 1 or options.strict or not is_shipped_model(model),
        )

    def _find_verdict_of_same_instance(
        self, found: FoundModel | DiscoveredTlaModel
    ) -> tuple[FoundModel, Verdict] | None:
        """Return an earlier model with the same instance, and its verdict renamed for this one."""
        model = found.model
        for earlier in self.results:
            if isinstance(earlier.found, DiscoveredTlaModel):
                continue
            renamed = replace(earlier.found.model, name=model.name, slow=model.slow)
            if earlier.outcome is not None and renamed == model:
                verdict = earlier.outcome.verdict
                evidence = replace(verdict.evidence, model=model.name, seconds=0.0)
                return earlier.found, verdict.with_evidence(evidence)
        return None


def _add_notes(verdict: Verdict, notes: Sequence[str]) -> Verdict:
    evidence = verdict.evidence
    remarks = replace(evidence.remarks, notes=(*evidence.remarks.notes, *notes))
    return verdict.with_evidence(replace(evidence, remarks=remarks))


def _add_warnings(verdict: Verdict, warnings: Sequence[Remark]) -> Verdict:
    evidence = verdict.evidence
    return verdict.with_evidence(replace(evidence, warnings=(*evidence.warnings, *warnings)))


def verdict_of_import_timeout(name: str, steps: int, start_s: float) -> Verdict:
    """Return the verdict of a ``bound`` whose time ran out before the module was imported."""
    evidence = Evidence(
        model=name,
        protocol=name,
        bounds=InstanceBounds(sizes=(), steps=steps),
        engine="interpret",
        engine_note="the import and its validation did not finish, so nothing was checked",
        search="bounded",
        seconds=time.monotonic() - start_s,
        versions=software_versions(),
    )
    return Unknown(evidence, StopReason.TIME)
