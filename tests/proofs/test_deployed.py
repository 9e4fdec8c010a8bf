"""The Raft that ``serve`` runs is proved, and its checks can fail.

Each bug of ``spec/broken/deployed`` must have a counterexample that refutes a proof obligation.
``make zoo-deployed`` shows that for all of them.
"""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.discover import find_models, find_protocol, shipped_modules
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.obligations.refinement import add_refinement_obligations
from ballotproof.model_check.induction.proof_scope import compute_proof_scope
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.raft import abstract, deployed, membership_single, replication
from ballotproof.spec.broken import deployed as broken
from ballotproof.spec.broken.deployed.staged import Staged, staged
from ballotproof.spec.lang import Proof, Violated
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.raft.abstract import MODELS as ABSTRACT_MODELS
from ballotproof.spec.raft.abstract import AbstractRaft
from ballotproof.spec.raft.check_quorum import CheckQuorum
from ballotproof.spec.raft.deployed import Deployed
from ballotproof.spec.raft.election import Server, Term
from ballotproof.spec.raft.replication import Log, Value
from benchmarks.checking import zoo_deployed

FIGURE_3 = {
    "election_safety",
    "leader_append_only",
    "log_matching",
    "leader_completeness",
    "state_machine_safety",
}

RULES = {
    "raft_up_to_date_length_only": "request_vote/up_to_date_has",
    "raft_up_to_date_term_only": "request_vote/up_to_date_has",
    "raft_single_change_without_commit": "client_request/changes_in_logs",
    "raft_pipelined_changes": "client_request/changes_in_logs",
    "raft_two_servers_at_once": "client_request/covering_prefixes_adjacent",
    "raft_read_unconfirmed": "grant/grants_fresh",
}
"""Six safety rules, by the bug that removes one, and the first obligation that is then false."""


def test_the_proof_is_of_the_specification_that_traces_are_validated_against() -> None:
    (proof,) = deployed.PROOFS
    assert issubclass(proof.of, Deployed)
    assert set(proof.goals or ()) >= {*FIGURE_3, "fresh_read", "lease_exclusive"}
    # The memory of the properties is ghost state too: it changes no action of Deployed.
    assert generate_obligations(replace(proof, of=Deployed, goals=["log_matching"])).goals


@pytest.mark.slow
@pytest.mark.parametrize(
    ("proof", "assumed"),
    [
        (abstract.PROOFS[0], ""),
        (membership_single.PROOFS[0], "; refines AbstractRaft"),
        (
            deployed.PROOFS[0],
            " and clocks_suffice; refines AbstractRaft "
            "and ReadIndexLayer (both on the set network)",
        ),
    ],
    ids=["abstract", "membership", "deployed"],
)
def test_proved_for_every_size(proof: Proof, assumed: str) -> None:
    result = prove(proof, ProverSettings())
    assert result.code is ExitCode.HOLDS
    assert str(result.scope) == f"every size if majorities of adjacent sets intersect{assumed}"


@pytest.mark.slow
@pytest.mark.parametrize("bug", RULES)
def test_a_removed_rule_has_a_counterexample_and_breaks_the_proof(
    bug: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert zoo_deployed.main([bug]) == 0
    assert f" {RULES[bug]} " in capsys.readouterr().out


def test_every_bug_of_raft_has_a_variant_or_a_reason() -> None:
    files = [m.removeprefix("broken.") for m in shipped_modules() if m.startswith("broken.")]
    of_raft = [name for name in files if name.startswith(("raft_", "kraft_", "churn_"))]
    applied = {model.name.partition(",")[0] for model in broken.MODELS}
    excused = [name for names in broken.NOT_APPLICABLE.values() for name in names]
    assert sorted([*applied, *excused]) == of_raft


@pytest.mark.slow
def test_an_invariant_of_the_bug_itself_is_no_part_of_the_proof() -> None:
    conditions = zoo_deployed.conditions_with_bug(broken.stale_configuration.NotRolledBack)
    assert list(conditions.invariant_order_indices) == list(
        generate_obligations(deployed.PROOFS[0]).invariant_order_indices
    )


def test_the_variants_are_loaded_only_on_request() -> None:
    assert not any("deployed" in name for name in shipped_modules() if name.startswith("broken."))
    assert [f.model for f in find_models("broken.deployed")] == broken.MODELS
    (found,) = find_models("broken.deployed/raft-figure-8")
    assert find_protocol(found.source) is found.model.protocol


@pytest.mark.slow
def test_the_guide_alone_breaks_nothing() -> None:
    """The counterexample is due to the bug: without it, the same instance holds."""
    (found,) = find_models("broken.deployed/raft-double-vote")
    assert check(replace(found.model, protocol=Staged, expect=None))


@pytest.mark.slow
def test_a_removed_rule_breaks_the_refinement() -> None:
    name = "client_request/abstract_raft_step"
    for variant, holds in ((Staged, True), (broken.membership.TwoAtOnce, False)):
        conditions = add_refinement_obligations(zoo_deployed.conditions_with_bug(variant))
        assert zoo_deployed.prove_obligation(conditions, name).holds is holds


class NobodyVouches(AbstractRaft):
    def vouches(self, r: Server, log: Log, u: Term) -> bool:
        return True


class AnyChange(AbstractRaft):
    def may_change(self, t: Term, v: Value) -> bool:
        return True


@pytest.mark.slow
@pytest.mark.parametrize("variant", [NobodyVouches, AnyChange])
def test_the_abstract_protocol_needs_its_guards(variant: type[AbstractRaft]) -> None:
    model = replace(
        ABSTRACT_MODELS[0],
        protocol=variant,
        sizes={Server: 3, Term: 2, Value: 1},
        constants={
            "max_log": 1,
            "founders": {1, 2, 3},
            "members": {(1, 1)} if variant is AnyChange else set(),
        },
        properties=["leader_completeness"],
        expect=None,
    )
    assert check(model).property == "leader_completeness"
    assert check(replace(model, protocol=AbstractRaft))


class OnlyWithoutQuorum(Staged):
    leaders_go_for_a_reason = CheckQuorum.leaders_go_for_a_reason


@pytest.mark.slow
@pytest.mark.parametrize(("last", "steps"), [("retire", 20), ("lose_tail", 14)])
def test_a_leader_also_goes_when_it_is_removed_or_crashes(last: str, steps: int) -> None:
    model = staged(
        last,
        OnlyWithoutQuorum,
        (2, 1, 2),
        Violated("leaders_go_for_a_reason", steps=steps),
        max_log=2,
        members={(2, 2)},
        loses_tail=last == "lose_tail",
        stands={(1, 1)},
        talks={(1, 2)},
    )
    verdict = check(model)
    assert verdict.steps == steps
    assert verdict.violations[0].counterexample.behaviour.steps[-1].action == last
    assert check(replace(model, protocol=Staged, expect=None))


def test_quorum_intersection_is_not_assumed() -> None:
    """Figure 2 needs it, so its proof fails without."""
    (proof,) = replication.PROOFS
    for assumed in (True, False):
        conditions = generate_obligations(replace(proof, quorums_intersect=assumed))
        obligation = conditions.implied_invariant_obligation(
            conditions.invariants_by_name["winners_first"]
        )
        prover = Prover(conditions, ProverSettings(thorough=False))
        result = prover.prove_obligation(
            obligation, conditions.lemmas_cited_in_docstring("winners_first")
        )
        assert result.status.holds == assumed


def test_a_property_that_is_left_out_is_neither_assumed_nor_claimed() -> None:
    (proof,) = membership_single.PROOFS
    conditions = generate_obligations(proof)
    assert "committed_at_quorum" not in conditions.invariants_by_name
    assert compute_proof_scope(conditions).left_out["committed_at_quorum"] == "invariant"
    assert (
        conditions.invariant_order_indices["commit_agrees"]
        > conditions.invariant_order_indices["leaders_complete"]
    )
    with pytest.raises(SpecError, match="BP811"):
        generate_obligations(replace(proof, goals=None))
    with pytest.raises(SpecError, match="BP810"):
        generate_obligations(replace(proof, last=["nothing"]))
