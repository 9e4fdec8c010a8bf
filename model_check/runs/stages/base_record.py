"""The stage that proves a variant with its base's lemmas, starting from the base's record."""

from __future__ import annotations

from dataclasses import replace

from ...answers.verdict import ExitCode
from ...induction.inference.proof_source import ProofSource
from ...induction.records.files import read_own_record
from ...induction.solving.prover import TooManyOpenError
from ..plans.stage import NotApplicable, Open, Outcome, Turn
from ..proving.proof_subject import ProofSubject

TOO_DIFFERENT = Open("the base's lemmas do not suffice at once")


def run(subject: ProofSubject, _: Turn) -> Outcome:
    """Only the queries that do not replay are searched, and briefly. The stage gives up at the
    first that fails, since the later stages may find other lemmas, and explain a failure."""
    start = subject.start
    if not (subject.is_variant_of_log and start.proof.instances and subject.effort.locks):
        return NotApplicable("the protocol is no variant of a replicated log")
    record = start.inherited and read_own_record(start.inherited)
    if subject.effort.least or not (record and record.queries):
        return NotApplicable("its base has no record")
    start = replace(start, proof=replace(start.proof, triggers="automatic"))
    source = ProofSource(start, dropped=tuple(subject.given.unused))
    settings = replace(subject.log_prover_settings, thorough=False, most_open=0)
    try:
        result = subject.attempt(source, settings)
    except TooManyOpenError:
        return TOO_DIFFERENT
    if result.code is not ExitCode.HOLDS:
        return TOO_DIFFERENT
    return subject.conclude(subject.build_inference_result(source, result))
