"""The layers of Raft form one chain of refinements, and a wrong layer breaks it."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.frontend.read import refinement_targets
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.obligations.refinement import add_refinement_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.raft import deployed, layers
from ballotproof.spec.raft.abstract import AbstractRaft
from ballotproof.spec.raft.deployed import Deployed
from ballotproof.spec.raft.layers import PreVoteLayer
from ballotproof.spec.raft.replication import Log, RequestVote


def test_the_chain_leads_from_the_abstract_raft_to_the_deployed_one() -> None:
    previous: type = AbstractRaft
    for proof in (*layers.PROOFS, *deployed.PROOFS):
        refined = refinement_targets(proof.protocol)
        assert previous in [refined[name] for name in proof.refinements]
        previous = proof.of
    assert issubclass(previous, Deployed)


class AnyLogWins(PreVoteLayer):
    """Without the rule that a voter compares logs."""

    def up_to_date(self, m: RequestVote, log: Log) -> bool:
        return True


class AnyLogWinsProof(AnyLogWins, layers.PreVoteLayerProof):
    pass


@pytest.mark.critical
def test_a_layer_without_one_rule_does_not_refine_the_one_before() -> None:
    wrong = replace(layers.PRE_VOTE, protocol=AnyLogWinsProof, of=AnyLogWins, instances=())
    for proof, holds in ((layers.PRE_VOTE, True), (wrong, False)):
        conditions = add_refinement_obligations(generate_obligations(proof))
        (cell,) = conditions.select_obligations(["handle_request_vote/log_layer_step"])
        prover = Prover(conditions, ProverSettings(thorough=False))
        assert prover.prove_obligation(cell).status.holds is holds


@pytest.mark.nightly
@pytest.mark.slow
def test_every_layer_is_proved_for_every_size() -> None:
    """The last proof holds only if all before it do."""
    result = prove(layers.READ_INDEX, ProverSettings())
    assert result.code is ExitCode.HOLDS
    assert str(result.scope) == (
        "every size if majorities of adjacent sets intersect; "
        "refines TransferLayer (both on the set network)"
    )
    assert {"log_matching", "committed_agree"} <= set(result.conditions.inherited)
