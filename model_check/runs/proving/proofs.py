"""The run on proofs: ``prove``, with or without inference.

The command line, ``ci``, pytest, the editor and the Python API all get their verdict, warnings and
exit code here.
"""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.nodes.description import is_cluster, roles_of
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import methods_of
from ....spec.lang.reflection_cache import caching_reflection
from ....spec.lang.restriction import contracts_of
from ...answers.progress import Progress
from ...answers.verdict import ExitCode, TimeLimitError
from ...discovery.discover import FoundProof
from ...frontend.diagnostics.mistakes import refuse_mistakes
from ...induction.bounded.smallest_cti import find_smallest_cti
from ...induction.candidate_model import CandidateModel, find_candidate_model
from ...induction.inference.concepts import authors_lemmas
from ...induction.inference.starting_proof import StartingProof
from ...induction.local.facts import find_machine, list_members_beside
from ...induction.obligations.proof_obligations import (
    generate_obligations,
    model_without_sort_sizes,
)
from ...induction.proof_reuse import put_lemma_base_class_first
from ...induction.solving.prover import RESOURCES, ProofStatus, Prover, ProverSettings
from ...support.interruption import safe_ctrl_c
from ...support.resources import count_processors
from ...support.supervision import seconds_supervised
from ...support.time_limit import Deadline, interrupt_after
from ...validation.disagreement import Disagreement
from ..inventory.ledger import ledger_of_proof
from ..options import Options
from ..plans.judge import judge
from ..plans.names import PROOF
from ..plans.prove import PROVE
from ..plans.runner import Runner
from ..plans.stage import PROOF_GRACE_S, CutShort
from ..settings import effort_from_options
from .certify import Certifier
from .core_failures import format_core_run
from .core_search import CoreSearch, is_shipped_core
from .early_answers import EarlyAnswers
from .infer import QUERY_RESOURCES, InferenceResult, UnresolvedCti, infer_lemmas_and_prove
from .open_obligations import find_cti_in_tiny_instance
from .proof_answer import ProofAnswer, Proving, has_core_search
from .proof_settings import needs_lemmas
from .prove import ProofResult, prove, stop_proof
from .refutation import refute_written_proof
from .stuck_report import tell_standing
from .tally import Tally

__all__ = ["ProofAnswer", "ProofRun", "with_lemmas_first"]

MOST_LOADING_SHARE = 0.2
"""Loading takes at most this share from a time limit, so that a short one leaves some time."""
CTI_SEARCH_S = 10.0
"""A failed proof waits at most this long for a counterexample to induction."""


def with_lemmas_first(found: FoundProof) -> FoundProof:
    """Return a proof as every command attempts it; see :func:`put_lemma_base_class_first`."""
    return replace(found, proof=put_lemma_base_class_first(found.proof))


class ProofRun:
    """Proves one proof after another within one time limit, which starts now."""

    def __init__(self, options: Options, progress: Progress | None = None) -> None:
        self.options = options
        self.progress = progress or Progress(sys.stderr, quiet=True)
        # The supervisor also counts the loading of the prover, and would end the report.
        loading_s = min(seconds_supervised(), MOST_LOADING_SHARE * (options.time_s or 0))
        self.deadline = Deadline(options.time_s and options.time_s - loading_s)
        self.certifier: Certifier | None = None
        self.settings = ProverSettings(
            resources=options.resources or RESOURCES,
            deadline_s=self.deadline.at_s,
            jobs=options.jobs or count_processors(),
            solver=options.solver,
            seeds=options.seeds,
            lock=bool(options.lock),
            certifies=options.certify is not None,
        )
        self.keep_draft: Callable[[ProofAnswer], None] = lambda _: None
        """Gets an answer before its warnings and certificate, which may outlast a limit."""
        self.show_obstacle: Callable[[ProofAnswer], None] = lambda _: None
        """Called once in a long search for lemmas, with the obligation that is open by then."""
        self.reports_ctrl_c = False
        """Whether Ctrl-C ends a written proof as the time limit does, with what is proved by then.
        The caller must then stop at an answer with the code INTERRUPTED."""
        self._last: tuple[Proof, Tally] | None = None
        """The written proof that is being attempted."""
        self._earlier: list[ProofResult] = []

    @caching_reflection()  # the proof, its scope and its warnings share one translation
    def prove(
        self, found: FoundProof, start: StartingProof | None = None, smtlib: Path | None = None
    ) -> ProofAnswer:
        """Prove a proof as it is written, or infer its lemmas from ``start``. The queries are
        written to the folder ``smtlib``. **Errors** as :func:`.prove.prove`."""
        refuse_mistakes(model_without_sort_sizes(found.proof, found.proof.of), of_aliases=False)
        is_whole = not (self.options.selected_properties or self.options.cells)
        ledger = ledger_of_proof(found, is_whole=is_whole)
        self._last = None
        subject = Proving(self, partial(self._attempt_until_ctrl_c, found, start, smtlib))
        runner = Runner(PROVE, subject, self.deadline)
        with safe_ctrl_c():
            runner.run()
        self.progress.clear()
        try:
            runner.raise_error()
        except Disagreement as error:
            if not is_cluster(found.proof.of):
                raise
            raise error.as_refusal(roles_of(found.proof.of)[0]) from error
        proof = runner.outcomes[PROOF]
        if (answer := subject.answer) is None and not runner.is_interrupted:
            raise TimeLimitError(f"no answer for the proof `{found.proof.name}`; raise --time")
        if answer is None or (
            runner.is_interrupted and not (self.reports_ctrl_c or isinstance(proof, CutShort))
        ):
            raise KeyboardInterrupt
        if self.certifier and found.identity not in self.certifier.answers:
            self.certifier.record_certification_failure(found.identity, "the proof was stopped")
        code, _, warnings, _ = judge(runner.records, strict=self.options.strict, ledger=ledger)
        stages = (*(answer.inference.stages if answer.inference else ()), *runner.records)
        return replace(answer, code=code, warnings=warnings, stages=stages)

    def _attempt_until_ctrl_c(
        self, found: FoundProof, start: StartingProof | None, smtlib: Path | None
    ) -> ProofAnswer:
        try:
            return self._attempt(found, start, smtlib)
        except KeyboardInterrupt:
            if not self.reports_ctrl_c or self._last is None or self._last[1].conditions is None:
                raise
            self.deadline.at_s = time.monotonic()
            return ProofAnswer(
                found, stop_proof(self._last[1], self._last[0]), ExitCode.INTERRUPTED
            )

    def _attempt(
        self, found: FoundProof, start: StartingProof | None, smtlib: Path | None
    ) -> ProofAnswer:
        settings = replace(self.settings, smtlib=smtlib)
        start = start or self._start_by_machine(found.proof)
        inference = None if start is None else self._infer(found, start, settings)
        search = cti = None
        if inference is not None:
            result, cti = inference.result, inference.obstacle
        elif found.proof.is_argument:
            result = self._prove_as_written(found.proof, settings)
        elif has_core_search(found.proof):
            search = CoreSearch(found.proof, self.deadline, settings.jobs)
            result = self._prove_core(search, settings)
        else:
            result, cti = self._prove_or_find_cti(found.proof, settings)
            if result.unproved and not (self.options.cells or result.witnesses.broken):
                goals, effort = result.conditions.goals, effort_from_options(self.options)
                if broken := refute_written_proof(found.proof, goals, effort, self.deadline):
                    witnesses = replace(result.witnesses, broken=broken)
                    result, cti = replace(result, witnesses=witnesses), None
        self._earlier.append(result)
        code = (inference or result).code
        is_late = self.deadline.left_s == 0 or (inference is not None and inference.timed_out)
        timed_out = code is ExitCode.INCONCLUSIVE and is_late
        searched = () if search is None else tuple(search.tried)
        return ProofAnswer(found, result, code, (), inference, cti, timed_out, searched)

    def _start_by_machine(self, proof: Proof) -> StartingProof | None:
        """A proof without a class of lemmas is a local one, if its protocol has a machine."""
        has_more = proof.is_argument or proof.rankings or proof.refinements or self.options.cells
        if proof.protocol is not proof.of or has_more or methods_of(proof.of, "lemma"):
            return None
        if (machine := find_machine(proof.of, list_members_beside(proof))) is None:
            return None
        start = StartingProof(proof, (proof.of,), models=proof.instances, is_declared=True)
        start = replace(start, machine=machine, faults=(proof.network, proof.restarts))
        return start.with_lemmas_of_base() if needs_lemmas(self.options) else start

    def _prove_core(self, search: CoreSearch, settings: ProverSettings) -> ProofResult:
        """If the proof of a core fails in any way, look for a run of its code that shows why."""
        proof = search.proof
        try:
            result = self._prove_as_written(proof, settings, search.search_briefly)
        except SpecError as error:
            if not _is_failure_at_run_time(error):
                raise
            result = self._explain_error(error, search, settings)
        broken = result.witnesses.broken
        failing = [r.name for r in result.unproved] or (broken and broken.claims)
        if failing and self.deadline.left_s != 0:
            with self.progress.during("looking for a run of the code"):
                search.search(failing)
        rule_run = search.rule_run if failing and search.run is None else None
        return replace(result, run=search.run, rule_run=rule_run)

    def _explain_error(
        self, error: SpecError, search: CoreSearch, settings: ProverSettings
    ) -> ProofResult:
        """Raise the error again, with a run if one is found. A proof without random runs is small,
        so if its obligations fail too, return that result, which says more."""
        if not search.has_random_runs:
            result = self._prove_as_written(replace(search.proof, contract_tests=()), settings)
            if (result.unproved and self.deadline.left_s != 0) or result.witnesses.broken:
                return result
            raise error
        with self.progress.during("looking for a run of the code"):
            search.search([error.message])
        if search.run is not None:
            lines = format_core_run(search.run, (), details=self.options.details)
            error.each[-1].advice += "".join(f"\n{x}" for x in lines)
        raise error

    def find_candidate_model(self, result: ProofResult) -> CandidateModel | None:
        prover = Prover(result.conditions, replace(self.settings, thorough=True))
        names = [r.name for r in result.unproved if r.status is ProofStatus.UNKNOWN]
        cells = [c for c in result.conditions.obligations if c.name in names[:3]]
        with suppress(TimeoutError), interrupt_after(self.deadline.cap(CTI_SEARCH_S) or 0.001):
            return next(filter(None, (find_candidate_model(prover, c) for c in cells)), None)
        return None

    def _infer(
        self, found: FoundProof, start: StartingProof, settings: ProverSettings
    ) -> InferenceResult:
        def to_answer(made: InferenceResult) -> ProofAnswer:
            return ProofAnswer(found, made.result, made.code, (), made, made.obstacle)

        def show(made: InferenceResult) -> None:
            self.progress.clear()
            self.show_obstacle(to_answer(made))

        return infer_lemmas_and_prove(
            replace(start, may_drop_lemmas=True),
            replace(settings, resources=self.options.resources or QUERY_RESOURCES),
            seconds=self.deadline.left_s,
            cache=self.options.cache,
            least=self.options.minimise,
            locks=self.options.lock is not False,
            report=lambda text: self.progress.report_lazy_text_if_due(lambda: text),
            show=show,
            keep=lambda made: self.keep_draft(to_answer(made)),
        )

    def _prove_or_find_cti(
        self, proof: Proof, settings: ProverSettings
    ) -> tuple[ProofResult, UnresolvedCti | None]:
        """The solver is slow to fail on sequences. So if a user's proof about them does not succeed
        quickly, a tiny instance is searched for a counterexample before the long attempts."""
        is_plain = not (
            proof.rankings or proof.refinements or self.options.cells or contracts_of(proof.of)
        )
        if (
            is_plain
            and authors_lemmas(conditions := generate_obligations(proof))
            and conditions.uses_sequences
        ):
            result = self._prove_as_written(proof, replace(settings, thorough=False))
            if not result.unproved or self.deadline.left_s == 0:
                return result, None
            if seconds := self.deadline.cap(CTI_SEARCH_S):
                with suppress(TimeoutError, Unsupported), interrupt_after(seconds):
                    if cti := find_cti_in_tiny_instance(result):
                        return result, cti
        return self._prove_as_written(proof, settings), None

    def _prove_as_written(
        self,
        proof: Proof,
        settings: ProverSettings,
        is_refuted: Callable[[Sequence[str]], bool] | None = None,
    ) -> ProofResult:
        options = self.options
        if self._last is None or self._last[0] is not proof:
            self._last = proof, Tally(tell_standing)
        tally = self._last[1]
        try:
            if self.deadline.left_s == 0:
                raise TimeoutError
            with self.deadline.enforce(PROOF_GRACE_S):
                result = prove(
                    proof,
                    settings,
                    selection=options.cells,
                    cache=options.cache,
                    least=options.minimise,
                    report=self._report_progress,
                    earlier=self._earlier,
                    is_refuted=is_refuted,
                    tally=tally,
                    locks=options.lock is not False,
                    announce=EarlyAnswers(self.progress.print_notes).add,
                )
        except TimeoutError:
            if tally.conditions is None and is_shipped_core(proof):  # listing them takes seconds
                message = f"stopped at the time limit before the proof `{proof.name}` was read"
                raise TimeLimitError(f"{message}; raise --time") from None
            return stop_proof(tally, proof, options.cells)
        if options.selected_properties and (failing := _find_failing_lemmas(result)):
            # An invariant that was not selected is only a lemma: try again without it.
            without = replace(proof, candidates=(*proof.candidates, *failing))
            return self._prove_as_written(without, settings)
        return result

    def find_cti(self, result: ProofResult) -> UnresolvedCti | None:
        if result.conditions.is_argument:  # its prover has looked in each failing query
            return None
        if result.unproved and (seconds := self.deadline.cap(CTI_SEARCH_S)):
            with suppress(TimeoutError), interrupt_after(seconds):
                if found := find_smallest_cti(result.conditions, result.unproved):
                    model, cti = found
                    return UnresolvedCti(
                        cti.cell.property_label, cti.cell.name, model, cti.behaviour
                    )
        return None

    def certify(self, found: FoundProof, result: ProofResult) -> bool:
        """Return False if a certificate was requested, and there is none."""
        if (certifier := self.certifier) is None:
            return True
        try:
            with self.deadline.enforce(PROOF_GRACE_S):
                certifier.certify(found.identity, result, self.settings, self._report_progress)
        except TimeoutError:
            certifier.record_certification_failure(found.identity, "the time limit was reached")
        return certifier.answers[found.identity].verified

    def _report_progress(self, done: int, of: int, name: str) -> None:
        self.progress.report_lazy_text_if_due(lambda: f"{done} of {of}: {name}")


def _is_failure_at_run_time(error: SpecError) -> bool:
    """Whether a contract test or a run of an instance has failed, and not the translation."""
    return error.code.startswith("BP5") or "contract test" in error.message


def _find_failing_lemmas(result: ProofResult) -> list[str]:
    """Return the invariants that are false or open, unless a goal is."""
    if result.is_stopped:
        return []
    conditions, broken = result.conditions, result.witnesses.broken
    unproved = {r.name for r in result.unproved}
    failing = {c.property_name for c in conditions.obligations if c.name in unproved}
    failing |= set(broken.claims if broken else ())
    return (
        []
        if failing & set(conditions.goals)
        else sorted(failing & conditions.invariants_by_name.keys())
    )
