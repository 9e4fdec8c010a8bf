"""The runs on models: ``check``, ``bound`` and ``simulate``.

The command line, ``ci``, pytest, the editor and the Python API all get their verdict, warnings and
exit code here.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Literal

from ...spec.lang.errors import BallotproofError, SpecError, Unsupported
from ...spec.lang.graded_model import GradedModel
from ...spec.lang.model import Model
from ...spec.lang.model import Violated as ExpectViolated
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.reflection_cache import caching_reflection
from ..answers.evidence import Evidence, software_versions
from ..answers.expectation import outcome_of
from ..answers.instance_bounds import InstanceBounds
from ..answers.text_report import ModelResult, format_warning
from ..answers.verdict import Holds, ImportTimeoutError, Unknown, Verdict, Violated
from ..checking.check import SearchOrder, check, simulate
from ..discovery.system_loading import Engine
from ..discovery.tla_model import AnyModel, DiscoveredTlaModel
from ..explore.cpu_limit import CpuLimit
from ..explore.search import Report, StopReason
from ..explore.system import UnusedCodeWarning
from ..support.cut_short import note_search_cut_short
from ..support.time_limit import Deadline
from .options import Options
from .settings import (
    apply_options_to_model,
    search_limits_from_options,
    search_resources_from_options,
    simulation_settings_from_options,
)
from .variant_checks.unaltered_variants import group_by_variant

if TYPE_CHECKING:
    from ..discovery.discover import FoundModel
    from ..rounds.campaign import Campaign
    from .auxiliary import GuaranteeStatus

__all__ = ["Method", "ModelRun", "check_one_model", "is_shipped_model", "options_of_search"]

Method = Literal["check", "bound", "simulate"]

UNFINISHED = UnusedCodeWarning(
    "the time limit ended the checks beyond the models", advice="raise --time"
)

GUARANTEES_S = 12.0
"""The time for the second search of a model whose auxiliary property is violated."""


def check_one_model(
    found: FoundModel | DiscoveredTlaModel, options: Options, report: Report | None = None
) -> ModelResult:
    """Check a model on its own, with all warnings. The first model of a variant's file stands for
    its larger instances too. **Errors** those of the specification."""
    run = ModelRun("check", options)
    run._stands_for_file = True
    result = run.check_model(found, report)
    result = next(iter(run.check_variants(with_listed_models=True)), result)
    if result.error is not None:
        raise result.error
    return result


def is_shipped_model(model: AnyModel) -> bool:
    return isinstance(model, Model) and model.protocol.__module__.startswith("ballotproof.spec.")


def options_of_search(model: AnyModel, options: Options) -> Options:
    """Without ``--engine``, a Ray cluster only calls the handlers of node code and samples it."""
    if not (isinstance(model, Model) and is_cluster(model.protocol)):
        return options
    is_own = not is_shipped_model(model)
    chosen = options.sizes or options.constants or options.quorums or options.network
    is_grown = is_own and options.grow and not chosen and options.restarts is None
    if options.cluster and options.engine == "auto" and (is_grown or not options.full):
        return replace(options, cluster=None, workers=None)
    return options


class ModelRun:
    """Applies one method to ``count`` models within one time limit, which starts now.

    Call :meth:`check_model` for each model, and then :meth:`check_variants`.
    """

    def __init__(self, method: Method, options: Options, count: int = 1) -> None:
        self.method, self.options, self.count = method, options, count
        self.deadline = Deadline(options.time_s)
        self.results: list[ModelResult] = []
        self.variant_remarks: list[str] = []  # for the summary of several models
        self._unsafe: dict[type, GuaranteeStatus] = {}
        self._stands_for_file = False
        self._campaigns: list[Campaign] = []
        self._walks = simulation_settings_from_options(options)

    def check_model(
        self, found: FoundModel | DiscoveredTlaModel, report: Report | None = None
    ) -> ModelResult:
        """Check one model. An error in its specification is its result, and the others go on."""
        self.results.append(self._check_model(found, self._allot_time(), report))
        return self.results[-1]

    @caching_reflection()
    def check_variants(self, *, with_listed_models: bool = False) -> list[ModelResult]:
        """Test the change of each variant in larger instances. Return the results of those that
        fail, which are added to ``results``. The first result of a variant gets the remarks."""
        failures: list[ModelResult] = []
        if self.method != "check" or self.options.run is not None:
            return failures
        searched = [x for x in self.results if not isinstance(x.found.model, GradedModel)]
        for results, classes in group_by_variant(searched):
            if any(
                isinstance(m := x.found.model, Model) and m.protocol in self._unsafe
                for x in results
            ):
                continue
            from .variant_checks.variants import VariantCheck  # noqa: PLC0415  # only for a variant

            variant = VariantCheck(
                results,
                self.options,
                self.deadline,
                stands_for_file=with_listed_models,
                campaigns=self._campaigns,
            )
            try:
                with self.deadline.enforce():
                    failures += filter(None, [variant.run(classes) or variant.check_progress()])
            except TimeoutError:
                variant.skipped.append(UNFINISHED)
                note_search_cut_short()
            self._annotate(results[0], variant.lines, variant.warning, variant.skipped)
        self.results += failures
        return failures

    def _annotate(
        self,
        result: ModelResult,
        lines: Sequence[str],
        untested: UnusedCodeWarning | None,
        skipped: Sequence[UnusedCodeWarning],
    ) -> None:
        assert result.outcome is not None
        verdict = result.outcome.verdict
        remarks = replace(verdict.evidence.remarks, notes=(*verdict.evidence.remarks.notes, *lines))
        self.variant_remarks += lines
        if untested is not None:
            remarks = replace(remarks, caveat="the change is untested")
        for warning in filter(None, (untested, *skipped)):
            verdict = _add_warnings(verdict, [warning])
            result.outcome = outcome_of(verdict, result.outcome.expect, strict=self.options.strict)
            self.variant_remarks += format_warning(warning)
        verdict = verdict.with_evidence(replace(verdict.evidence, remarks=remarks))
        result.outcome = replace(result.outcome, verdict=verdict)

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
            status = self._unsafe.get(model.protocol) or auxiliary.check_guarantees(model, limits)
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
        self, found: FoundModel | DiscoveredTlaModel, deadline: Deadline, report: Report | None
    ) -> ModelResult:
        options, start_s = self.options, time.monotonic()
        is_module = isinstance(found, DiscoveredTlaModel)
        try:
            if self.method == "check" and isinstance(found.model, GradedModel):
                from .grading import grade_within  # noqa: PLC0415  # only for the lab

                verdict = grade_within(found.model, options, deadline)
                return ModelResult(found, outcome_of(verdict, None))
            target = found.identity
            name, found = found.model.name, apply_options_to_model(found, options)
            if self.method == "bound" and isinstance(found, DiscoveredTlaModel):
                from .tla_import import import_model_ignoring_deadlock, import_within_time  # noqa: PLC0415  # loads both front ends

                found = import_within_time(import_model_ignoring_deadlock, found, deadline.left_s)
            is_overridden = found.model.name != name
            known = self._find_verdict_of_same_instance(found) if is_overridden else None
            with self._using_cluster(target, found.model):
                if known or is_overridden or isinstance(found, DiscoveredTlaModel):
                    same_as, verdict = known or (None, self._search(found.model, deadline, report))
                elif isinstance(
                    got := self._search_or_sample(found, deadline, report), ModelResult
                ):
                    return got
                else:
                    same_as, verdict = None, got
        except ImportTimeoutError:
            same_as = None
            verdict = verdict_of_import_timeout(found.model.name, options.steps, start_s)
        except BallotproofError as error:
            if not isinstance(error, SpecError | Unsupported) and not is_module:
                raise  # a module is only read here, so even a missing file is its own result
            return ModelResult(found, None, error)
        if not isinstance(found, DiscoveredTlaModel):
            verdict = _add_warnings(verdict, [*map(UnusedCodeWarning, found.module_warnings)])
            is_own = not (is_module or is_shipped_model(found.model))
            is_own &= verdict.evidence.remarks.is_translated
            if is_own and same_as is None and isinstance(verdict, Holds):
                from .vacuity import warn_of_vacuous_model  # noqa: PLC0415  # for Python only

                warnings = warn_of_vacuous_model(found.model, verdict.evidence, deadline)
                verdict = _add_warnings(verdict, warnings)
            elif is_own and same_as is None and isinstance(verdict, Violated):
                verdict = self._judge_auxiliary(found.model, verdict, deadline)
        expect = found.model.expect
        if self.method == "bound":
            from ..checking.bound import expected_verdict_within_bound  # noqa: PLC0415  # brings Z3

            expect = expected_verdict_within_bound(expect, options.steps, verdict)
        shortest = self.method != "simulate" and options.search == "bfs"
        outcome = outcome_of(verdict, expect, shortest=shortest, strict=options.strict)
        result = ModelResult(found, outcome)
        result.same_as = same_as
        return result

    def _search_or_sample(
        self, found: FoundModel, deadline: Deadline, report: Report | None
    ) -> Verdict | ModelResult:
        """Return the verdict of a written model. If it is the user's node code and its search is
        long, a sampled run that fails is returned instead."""
        model, options = found.model, self.options
        is_own = not model.protocol.__module__.startswith("ballotproof.")
        if not (self.method == "check" and is_own and is_cluster(model.protocol)):
            return self._search(model, deadline, report)
        from .variant_checks import long_searches as long  # noqa: PLC0415  # only for node code

        listed = long.list_models_of_class(found)
        quick = [x for x in listed if not x.model.slow] or listed
        is_whole = found in quick and (self._stands_for_file or self.count >= len(quick))
        if not (is_whole and long.may_sample_first(model, options, deadline)):
            return self._search(model, deadline, report)
        limit = CpuLimit(long.LONG_S, report)
        verdict = self._search(model, deadline, limit)
        if not limit.is_reached or isinstance(verdict, Violated):
            return verdict
        from ..sweep.sampled_runs import is_translated  # noqa: PLC0415  # likewise
        from .variant_checks.node_growth import NodeGrowth  # noqa: PLC0415  # likewise

        growth = NodeGrowth(
            listed, (), options, is_translated=is_translated(model), campaigns=self._campaigns
        )
        with suppress(TimeoutError), deadline.enforce():
            if failure := growth.sample():
                return failure
        return self._search(model, deadline, report)

    def _using_cluster(self, target: str, model: AnyModel) -> AbstractContextManager[None]:
        if options_of_search(model, self.options).cluster == self.options.cluster:
            return nullcontext()
        from .calls_on_ray import calling_handlers_on_ray  # noqa: PLC0415  # only on request

        return calling_handlers_on_ray(target, self.options)

    def _search(self, model: AnyModel, deadline: Deadline, report: Report | None) -> Verdict:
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


def _add_warnings(verdict: Verdict, warnings: Sequence[UnusedCodeWarning]) -> Verdict:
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
