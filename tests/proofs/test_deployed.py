"""The Raft that ``serve`` runs is proved, and its checks can fail.

Each safety rule of :mod:`.broken_deployed` is taken out alone. A proof obligation that is proved
with the rule must stay open without it, and a model must give a counterexample.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.answers.expectation import outcome_of
from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.check import check
from ballotproof.model_check.induction.conditions import conditions_of
from ballotproof.model_check.induction.proof_reuse import combine_proof_with_variant
from ballotproof.model_check.induction.prover import Prover, ProverSettings
from ballotproof.model_check.induction.scope import scope_of
from ballotproof.model_check.prove import prove
from ballotproof.proofs.raft import deployed, membership_single, replication
from ballotproof.spec.lang import Model, Proof
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.raft.deployed import Deployed, DeployedWithHistory

from . import broken_deployed as broken

FIGURE_3 = {
    "election_safety",
    "leader_append_only",
    "log_matching",
    "leader_completeness",
    "state_machine_safety",
}

RULES = [
    (broken.LengthOnly, "request_vote/up_to_date_has"),
    (broken.TermOnly, "request_vote/up_to_date_has"),
    (broken.WithoutCommit, "client_request/changes_in_logs"),
    (broken.PipelinedChanges, "client_request/changes_in_logs"),
    (broken.TwoAtOnce, "client_request/changes_adjacent"),
    (broken.Unconfirmed, "grant/grants_fresh"),
]
"""A variant, and the proof obligation that needs the rule that it takes out."""


def is_proved(variant: type[broken.Staged], name: str) -> bool:
    protocol = combine_proof_with_variant(deployed.DeployedProof, DeployedWithHistory, variant)
    proof = replace(deployed.PROOFS[0], protocol=protocol, of=variant, instances=())
    conditions = conditions_of(proof)
    (obligation,) = conditions.select_obligations([name])
    prover = Prover(conditions, ProverSettings(thorough=False))
    return prover.prove_obligation(obligation).status.holds


def test_the_proof_is_of_the_specification_that_traces_are_validated_against() -> None:
    (proof,) = deployed.PROOFS
    assert issubclass(proof.of, Deployed)
    assert set(proof.goals or ()) >= {*FIGURE_3, "fresh_read", "lease_exclusive"}
    # The memory of the properties is ghost state too: it changes no action of Deployed.
    assert conditions_of(replace(proof, of=Deployed, goals=["log_matching"])).goals


@pytest.mark.slow
@pytest.mark.parametrize(
    ("proof", "assumed"),
    [(membership_single.PROOFS[0], ""), (deployed.PROOFS[0], " and clocks_suffice")],
    ids=["membership", "deployed"],
)
def test_proved_for_every_size(proof: Proof, assumed: str) -> None:
    result = prove(proof, ProverSettings(), cache=False)
    assert result.code is ExitCode.HOLDS
    assert str(result.scope) == f"every size if majorities of adjacent sets intersect{assumed}"


@pytest.mark.slow
@pytest.mark.parametrize(("variant", "name"), RULES, ids=[x.__name__ for x, _ in RULES])
def test_a_removed_rule_breaks_the_proof(variant: type[broken.Staged], name: str) -> None:
    assert is_proved(broken.Staged, name)
    assert not is_proved(variant, name)


@pytest.mark.slow
@pytest.mark.parametrize("model", broken.MODELS, ids=lambda model: model.name)
def test_a_removed_rule_has_a_counterexample(model: Model) -> None:
    assert outcome_of(check(model), model.expect).differences == ()


def test_quorum_intersection_is_not_assumed() -> None:
    """Figure 2 needs it, so its proof fails without."""
    (proof,) = replication.PROOFS
    for assumed in (True, False):
        conditions = conditions_of(replace(proof, quorums_intersect=assumed))
        obligation = conditions.implication(conditions.invariants_by_name["winners_first"])
        prover = Prover(conditions, ProverSettings(thorough=False))
        result = prover.prove_obligation(obligation, conditions.cited_lemmas("winners_first"))
        assert result.status.holds == assumed


def test_a_property_that_is_left_out_is_neither_assumed_nor_claimed() -> None:
    (proof,) = membership_single.PROOFS
    conditions = conditions_of(proof)
    assert "committed_at_quorum" not in conditions.invariants_by_name
    assert scope_of(conditions).left_out["committed_at_quorum"] == "invariant"
    assert conditions.proof_order["commit_agrees"] > conditions.proof_order["leaders_complete"]
    with pytest.raises(SpecError, match="BP811"):
        conditions_of(replace(proof, goals=None))
    with pytest.raises(SpecError, match="BP810"):
        conditions_of(replace(proof, last=["nothing"]))
