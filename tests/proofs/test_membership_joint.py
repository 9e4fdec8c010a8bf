"""Joint consensus is proved, and each known bug in its quorums or its steps breaks the proof."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.answers.expectation import outcome_of
from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.proof_reuse import combine_proof_with_variant
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.raft.membership_joint import PROOFS, JointConsensusProof
from ballotproof.spec.broken import (
    raft_early_joint_exit,
    raft_joint_new_majority,
    raft_joint_union_majority,
)
from ballotproof.spec.lang import Model, Proof, Violated
from ballotproof.spec.raft.membership_joint import JointConsensus, JointConsensusWithHistory

from .test_deployed import FIGURE_3

(PROOF,) = PROOFS

BUGS = [
    (raft_joint_new_majority.MODELS[0], "advance_commit", "decisions_stored", 7),
    (raft_joint_union_majority.MODELS[0], "advance_commit", "decisions_stored", 13),
    (raft_early_joint_exit.MODELS[0], "client_request", "changes_in_logs", 7),
]
"""A bug's model, the action that breaks a lemma, that lemma, and the steps to where it is false."""


def is_proved(proof: Proof, name: str) -> bool:
    conditions = generate_obligations(proof)
    (obligation,) = conditions.select_obligations([name])
    prover = Prover(conditions, ProverSettings(thorough=False))
    return prover.prove_obligation(obligation).status.holds


def test_the_proof_is_of_the_specification_that_the_core_refines() -> None:
    assert set(PROOF.goals or ()) >= {*FIGURE_3, "joint_before_simple", "joint_needs_both"}
    assert PROOF.restarts
    assert not PROOF.quorums_intersect
    # The memory of the properties is ghost state too: it changes no action of JointConsensus.
    assert generate_obligations(replace(PROOF, of=JointConsensus, goals=["log_matching"])).goals


@pytest.mark.nightly
@pytest.mark.slow
def test_proved_for_every_size() -> None:
    result = prove(PROOF, ProverSettings())
    assert result.code is ExitCode.HOLDS
    assert str(result.scope) == "every size if majorities of adjacent sets intersect"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "action", "lemma", "steps"), BUGS, ids=[m.protocol.__name__ for m, *_ in BUGS]
)
def test_a_known_bug_breaks_the_proof(model: Model, action: str, lemma: str, steps: int) -> None:
    """The obligation stays open, and no solver could prove it: the lemma is false in a run."""
    variant = model.protocol
    protocol = combine_proof_with_variant(JointConsensusProof, JointConsensusWithHistory, variant)
    broken = replace(PROOF, protocol=protocol, of=variant, instances=())
    assert is_proved(PROOF, f"{action}/{lemma}")
    assert not is_proved(broken, f"{action}/{lemma}")
    run = check(replace(model, protocol=protocol, properties=[lemma]))
    assert outcome_of(run, Violated(lemma, steps=steps)).differences == ()
