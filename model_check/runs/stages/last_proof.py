"""The stage that checks the proof which the theorem of logs gave before the latest edit."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...answers.verdict import ExitCode
from ...induction.replicated_log.last_proof import LastProofCache
from ...induction.solving.prover import (
    TooManyOpenError,
)
from ..plans.stage import (
    NotApplicable,
    Open,
    Outcome,
    Turn,
)
from ..proving.inference_result import MISREADINGS, LogReport
from ..proving.proof_subject import ProofSubject
from ..proving.refutation import RefutedError, Refuter


def run(subject: ProofSubject, _: Turn) -> Outcome:
    """Give up as soon as a part of it fails."""
    if not (subject.is_node_code and subject.has_no_lemmas_of_user):
        return NotApplicable("only the theorem of logs keeps its proof")
    if (
        last := LastProofCache(subject.start.proof.of, enabled=subject.effort.cache).read()
    ) is None:
        return NotApplicable("no earlier proof is cached")

    def look_for_bug(_: Sequence[str]) -> bool:
        if violation := subject.refuter.continue_swarm_search(Refuter.FIRST_TURNS):
            raise RefutedError(violation)
        return False

    settings = replace(subject.log_prover_settings, most_open=0)
    try:
        source = last.to_source(subject.start)
        result = subject.prove(source, settings, is_refuted=look_for_bug)
    except RefutedError as refuted:
        return subject.refute(*refuted.args)
    except (TooManyOpenError, *MISREADINGS):
        return Open("the last proof no longer holds")
    if result.code is not ExitCode.HOLDS:
        subject.last = None
        return Open("the last proof no longer holds")
    log = LogReport(last.meaning, last.lemmas, is_from_last_proof=True)
    return subject.conclude(replace(subject.build_inference_result(source, result), log=log))
