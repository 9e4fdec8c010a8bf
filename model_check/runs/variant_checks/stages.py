"""The stages of ``check`` for a user's protocol, and the one record of how each has ended.

The two random stages come first, because the search of a written model may never end. A failure of
theirs is reported only if no written model fails, since those have the shortest counterexamples.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from typing import TYPE_CHECKING

from ....spec.lang.errors import BallotproofError
from ...answers.expectation import outcome_of
from ...answers.stages import StageRecord, StageStatus, format_stages
from ...answers.text_report import ModelResult, format_warning
from ...answers.verdict import Unknown, violations_of
from ...explore.system import UnusedCodeWarning
from ...support.cut_short import note_search_cut_short
from ...support.stage_status import report_stage
from ...support.time_limit import Deadline, poll_deadline, polling
from ..auxiliary import violates_only_auxiliary
from .progress import ProgressCheck
from .subject import Findings, Subject
from .variants import LargerInstances

if TYPE_CHECKING:
    from .node_growth import NodeGrowth

__all__ = ["STAGES", "StagedCheck"]

STAGES = SAMPLING, RECOVERY, WRITTEN, LARGER, PROGRESS = (
    "sampling", "recovery", "written models", "larger searches", "progress",
)  # fmt: skip

LEAST_SHARED_S = 10.0
"""A shorter time limit goes to the written models first. Of a longer one, sampling may take half
before them, and continues after them."""
UNFINISHED = UnusedCodeWarning(
    "the time limit ended the checks beyond the models", advice="raise --time"
)


class StagedCheck:
    """Call :meth:`begin`, check the written models, and call :meth:`finish` with their results.

    ``on_end`` gets the lines of each stage when it has ended.
    """

    def __init__(self, subject: Subject, on_end: Callable[[Sequence[str]], object]) -> None:
        self.subject, self._on_end = subject, on_end
        self._findings: dict[str, Findings] = {}

    @cached_property
    def _growth(self) -> NodeGrowth:
        from .node_growth import NodeGrowth  # noqa: PLC0415  # only for node code

        return NodeGrowth(self.subject)

    @property
    def has_sampled_failure(self) -> bool:
        """Whether a stage before the written models has failed."""
        return (
            self._has_unsafe_sample or self._findings.get(RECOVERY, Findings()).failure is not None
        )

    @property
    def _has_unsafe_sample(self) -> bool:
        return SAMPLING in self._findings and self._growth.has_failed

    @property
    def records(self) -> tuple[StageRecord, ...]:
        """Those of the stages that have ended, in the order of ``STAGES``."""
        return tuple(self._record(x) for x in STAGES if x in self._findings)

    def _record(self, name: str) -> StageRecord:
        x = self._findings[name]
        status = x.status if x.failure is None else StageStatus.FAILED
        return StageRecord(name, status, x.reason, tuple(x.covered))

    def begin(self) -> None:
        """Run the random stages of node code, unless the options or an error rule that out."""
        subject, left_s = self.subject, self.subject.deadline.left_s
        if not subject.is_node_code or subject.why_not_grown or subject.options.resume:
            return
        if left_s is not None and left_s < LEAST_SHARED_S:
            return
        half = Deadline(left_s and left_s / 2)
        with suppress(BallotproofError):  # the written models report it better
            for name, stage in (
                (SAMPLING, self._sample_without_shrinking),
                (RECOVERY, self._recover),
            ):
                self._run(name, stage, half)
                if self._findings[name].status is StageStatus.CUT_SHORT:  # it goes on later
                    del self._findings[name]
                    return
                self._announce(name)
                if self._has_unsafe_sample:
                    return

    def finish(self, results: Sequence[ModelResult]) -> ModelResult | None:
        """Run the remaining stages, and add the record to the first of the results. Return the
        result of a later stage that fails, if there is one."""
        subject = self.subject
        subject.results = [*results]
        self._findings[WRITTEN] = written = self._judge_written_models()
        stages = {
            SAMPLING: self._sample,
            RECOVERY: self._recover,
            LARGER: self._search_larger,
            PROGRESS: self._test_progress,
        }
        failure, reason = None, self._why_not_continued(written)
        try:
            if self._has_unsafe_sample:
                self._findings[SAMPLING].status = StageStatus.FAILED
            if self.has_sampled_failure and written.status is not StageStatus.FAILED:
                is_unsafe = self._has_unsafe_sample
                stall = self._findings.get(RECOVERY, Findings()).failure
                failure = self._growth.report_failure() if is_unsafe else stall
            for name, stage in stages.items():
                if name in self._findings:
                    continue
                if failure is not None or reason:
                    reason = "an earlier stage has failed" if failure else reason
                    self._findings[name] = Findings(StageStatus.NOT_RUN, reason)
                    continue
                self._run(name, stage, subject.deadline)
                self._announce(name)
                failure = self._findings[name].failure
        finally:
            for name in STAGES:
                self._findings.setdefault(name, Findings(StageStatus.NOT_RUN, "it was interrupted"))
            self._annotate(results[0], failure)
        return failure

    # ------------------------------------------------------------------------------------- stages
    def _judge_written_models(self) -> Findings:
        subject = self.subject
        if any(x.error for x in subject.results) or any(
            violations_of(x) for _, x in subject.unsafe
        ):
            return Findings(StageStatus.FAILED)
        if any(isinstance(x, Unknown) for x in subject.verdicts):
            return Findings(StageStatus.CUT_SHORT, "a search did not end")
        is_failed = subject.unsafe or any(x.needs_attention for x in subject.results)
        return Findings(StageStatus.FAILED if subject.unsafe and is_failed else StageStatus.PASSED)

    def _why_not_continued(self, written: Findings) -> str:
        """A variant that breaks only auxiliary properties is still searched for its guarantees."""
        subject = self.subject
        if written.status is StageStatus.CUT_SHORT:
            return "the search of a written model did not end"
        is_auxiliary = all(violates_only_auxiliary(*x) for x in subject.unsafe)
        if not is_auxiliary or any(x.error for x in subject.results):
            return "an earlier stage has failed"
        return subject.why_not_grown if subject.is_left_to_first else ""

    def _sample(self, found: Findings) -> None:
        subject = self.subject
        if not subject.is_node_code:
            found.skip("only node code is sampled by rounds")
        elif subject.why_not_grown or subject.unsafe:
            found.skip(subject.why_not_grown or "an earlier stage has failed")
        else:
            self._sample_without_shrinking(found)
            if self._growth.has_failed:
                found.failure = self._growth.report_failure()

    def _sample_without_shrinking(self, found: Findings) -> None:
        self._growth.sample(found)
        self.subject.is_compiled = self._growth.is_compiled

    def _search_larger(self, found: Findings) -> None:
        subject, instances = self.subject, LargerInstances(self.subject, found)
        if subject.is_node_code and not (subject.why_not_grown or subject.unsafe):
            self._growth.search_completely(found)
            if found.failure is None and self._growth.has_sampled:
                instances.search_declared()
            if found.failure is not None or self._growth.has_sampled:
                return
        elif subject.why_not_grown:
            found.skip(subject.why_not_grown)
        instances.search_for_change()

    def _recover(self, found: Findings) -> None:
        ProgressCheck(self.subject, found).run_on_a_clock()

    def _test_progress(self, found: Findings) -> None:
        ProgressCheck(self.subject, found).run()

    def _run(self, name: str, stage: Callable[[Findings], None], deadline: Deadline) -> None:
        found = Findings()
        report_stage(name, 0)
        try:
            with deadline.enforce(), polling(deadline):
                poll_deadline()
                stage(found)
        except TimeoutError:
            found.cut_short("the time limit was reached")
            found.warnings.append(UNFINISHED)
        except KeyboardInterrupt:
            found.cut_short("it was interrupted")
            self._findings[name] = found
            self._announce(name)
            raise
        self._findings[name] = found

    # ------------------------------------------------------------------------------------- report
    def _announce(self, name: str) -> None:
        """Print a stage's lines, except that the stages which did not run share one at the end."""
        if (record := self._record(name)).status is not StageStatus.NOT_RUN:
            self._on_end([*format_stages([record])])

    def _list_unannounced(self) -> list[StageRecord]:
        """A report says what did not run only for node code that has passed so far."""
        if (
            not self.subject.is_node_code
            or self._findings[WRITTEN].status is not StageStatus.PASSED
        ):
            return []
        is_failed = any(x.status is StageStatus.FAILED for x in self.records)
        return [x for x in self.records if x.status is StageStatus.NOT_RUN and not is_failed]

    def _annotate(self, first: ModelResult, failure: ModelResult | None) -> None:
        findings, not_run = [self._findings[x] for x in STAGES], self._list_unannounced()
        warnings = [*dict.fromkeys(x for found in findings for x in found.warnings)]
        if UNFINISHED in warnings:
            note_search_cut_short()
        self._on_end([*format_stages(not_run), *(y for x in warnings for y in format_warning(x))])
        if failure is not None and failure.outcome is not None:
            verdict = failure.outcome.verdict
            verdict = verdict.with_evidence(replace(verdict.evidence, stages=self.records))
            failure.outcome = replace(failure.outcome, verdict=verdict)
        if first.outcome is None:
            return
        verdict, expect = first.outcome.verdict, first.outcome.expect
        ran = [x for x in self.records if x.status is not StageStatus.NOT_RUN and x.name != WRITTEN]
        lines = [] if violations_of(verdict) and not warnings else format_stages([*ran, *not_run])
        remarks = replace(verdict.evidence.remarks, notes=(*verdict.evidence.remarks.notes, *lines))
        if any(x.is_untested for x in findings):
            remarks = replace(remarks, caveat="the change is untested")
        all_warnings = (*verdict.evidence.warnings, *warnings)
        evidence = replace(verdict.evidence, remarks=remarks, warnings=all_warnings)
        verdict = verdict.with_evidence(replace(evidence, stages=self.records))
        if warnings:
            first.outcome = outcome_of(verdict, expect, strict=self.subject.options.strict)
        first.outcome = replace(first.outcome, verdict=verdict)
