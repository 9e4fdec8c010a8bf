"""Sessions are proved, and a table that forgets too much breaks the proof."""

from __future__ import annotations

from dataclasses import replace

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.raft.pipelined_sessions import PROOFS, PipelinedSessionsProof
from ballotproof.spec.raft.pipelined_sessions import PipelinedSessions, Session
from ballotproof.spec.raft.sessions import Client

(PROOF,) = PROOFS


class ForgottenIsNew(PipelinedSessions):
    """A number that has left the table counts as new."""

    def is_new(self, c: Client, n: int) -> bool:
        return self.session[c] == Session.OPEN and n not in self.done[c]


class ForgottenIsNewProof(PipelinedSessionsProof, ForgottenIsNew):
    """The same lemmas, for the bug."""


def test_proved_for_every_size() -> None:
    result = prove(PROOF, ProverSettings(), cache=False)
    assert result.code is ExitCode.HOLDS
    assert result.conditions.goals == ("at_most_once", "none_shut_out")


def test_executing_a_forgotten_number_breaks_the_proof() -> None:
    instances = [replace(model, protocol=ForgottenIsNewProof) for model in PROOF.instances]
    broken = replace(PROOF, protocol=ForgottenIsNewProof, of=ForgottenIsNew, instances=instances)
    result = prove(broken, ProverSettings(thorough=False), cache=False)
    assert result.code is ExitCode.SAFETY
