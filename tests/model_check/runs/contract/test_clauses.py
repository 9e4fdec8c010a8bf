"""Each clause of the contract: the monitors, the proof and the text agree on who keeps it."""

from dataclasses import replace

import pytest

from ballotproof import Proof, check
from ballotproof.impl.refine.recovery.costs import measure_costs
from ballotproof.impl.refine.recovery.stability import describe_needless_elections
from ballotproof.impl.refine.recovery.variants import find_stall, instance_for_recovery
from ballotproof.model_check.checking.clause_plan import (
    SHARE_OF_EFFORT,
    monitor_model,
    plan_clauses,
)
from ballotproof.model_check.discovery.discover import own_or_inherited_models
from ballotproof.model_check.rounds.campaign import search_by_rounds
from ballotproof.model_check.runs.proving.clause_proofs import state_clause
from ballotproof.spec.lang.contract.binding import find_declaration
from ballotproof.spec.lang.nodes.variants import cluster_for
from ballotproof.spec.lang.recovery_goal import RecoveryGoal
from ballotproof.spec.lang.restriction import restrictions_of
from ballotproof.spec.nodes import (
    multi_paxos,
    paxos,
    progress,
    raft,
    raft_members,
    raft_members_snapshots,
    raft_progress,
    raft_snapshots,
)

from . import variants as v
from .induction import is_inductive

ORDER = ("order",)


def model_of(node, number=0):
    return own_or_inherited_models(cluster_for(node), "")[number].model


def is_proved(model, clause):
    proof = Proof(name="any", protocol=model.protocol, of=model.protocol, instances=[model])
    return is_inductive(proof, clause)


def is_order_proved(model):
    return is_proved(model, "order")


def sample_order(model):
    monitored = monitor_model(model, ORDER)
    return search_by_rounds(monitored, is_translated=True, effort=SHARE_OF_EFFORT).failure


@pytest.mark.critical
@pytest.mark.parametrize("node", [v.Skips, v.Repeats, v.Backwards, v.AnyOrder, v.GoesBack])
def test_a_wrong_order_is_refuted_and_not_proved(node):
    assert sample_order(model_of(node)).violation.name == "applies_in_order"
    assert not is_order_proved(model_of(node))


@pytest.mark.parametrize("base", [raft, multi_paxos, raft_members_snapshots])
def test_the_bases_have_order_and_validity_for_every_size(base):
    assert plan_clauses(base.MODELS[0]) == (("validity",), ORDER, {})
    assert is_order_proved(base.MODELS[0])
    assert is_proved(base.MODELS[0], "validity")


@pytest.mark.parametrize(("node", "expected"), [(v.Resumes, True), (v.OwnSnapshots, False)])
def test_a_state_machine_may_resume_or_be_transferred(node, expected):
    assert sample_order(model_of(node)) is None
    assert is_order_proved(model_of(node)) is expected


def test_the_monitor_changes_no_step_of_a_correct_protocol():
    model = raft.MODELS[0]
    assert (
        check(replace(monitor_model(model, ORDER), expect=model.expect)).verdict.evidence.states
        == 651
    )


@pytest.mark.critical
def test_code_that_can_make_a_command_gets_a_monitor():
    assert plan_clauses(paxos.MODELS[0]) == (("validity",), (), {})
    assert plan_clauses(model_of(v.Invents)).monitored == ("order", "validity")
    assert plan_clauses(model_of(v.HasFavourite)).monitored == ("validity",)
    assert plan_clauses(model_of(v.SwapsOne)).monitored == ("validity",)
    assert plan_clauses(model_of(v.ShunsOne)).evident == ("validity",)  # it only compares


@pytest.mark.critical
@pytest.mark.parametrize(
    ("node", "constants"),
    [(v.HasFavourite, {"favourite": 1}), (v.Invents, {})],
    ids=["HasFavourite", "Invents"],
)
def test_induction_proves_no_validity_for_a_command_that_nobody_submitted(node, constants):
    model = model_of(node)
    model = replace(model, constants={**model.constants, **constants})
    monitored = monitor_model(model, ("validity",))
    failure = search_by_rounds(monitored, is_translated=True, effort=SHARE_OF_EFFORT).failure
    assert failure.violation.name == "applies_only_submitted"
    assert not is_proved(model, "validity")


def test_the_monitor_of_validity_agrees_with_the_text():
    broken = replace(model_of(v.HasFavourite), constants={"max_ballots": 1, "favourite": 1})
    correct = replace(paxos.MODELS[0], constants={"max_ballots": 1})
    a, b = (monitor_model(replace(x, symmetry=False), ("validity",)) for x in (broken, correct))
    assert "applies_only_submitted violated" in check(a).headline
    assert check(b)


@pytest.mark.critical
def test_a_lemma_with_the_name_of_a_clause_is_not_taken_for_it():
    model = replace(raft.MODELS[0], protocol=v.TakesName)
    proof = Proof(name="any", protocol=v.TakesName, of=v.TakesName, instances=[model])
    first = next(state_clause(proof, "order", {"receive": ("counts_its_outputs",)}))
    assert (first.inherited, "counts_its_outputs" in first.goals) == ((), True)


def test_a_dropped_clause_is_not_checked_and_is_named():
    model = model_of(v.SkipsOnPurpose)
    assert plan_clauses(model) == (("validity",), (), {})
    assert restrictions_of(model.protocol)[1] == ("the contract drops order",)


def test_a_redirection_is_no_commit():
    mine, base = (measure_costs(x, effort=0) for x in (model_of(v.Redirects, 1), raft.MODELS[1]))
    assert (mine.stable, mine.most_down) == (base.stable, 1)


@pytest.mark.parametrize(
    ("node", "missed"),
    [(v.IgnoresReads, "reply to a retried Read"), (v.PromisesFollowerReads, "all reply to")],
)
def test_each_kind_of_call_needs_an_answer(node, missed):
    def search(model):
        return find_stall(instance_for_recovery(model), RecoveryGoal("reply"), None, 6, 0, id)

    assert search(raft.MODELS[3]) is None
    assert missed in search(model_of(node, 1)).lines[1]


@pytest.mark.parametrize("node", [v.ChangesOnce, v.WaitsForCommand])
def test_a_change_of_membership_needs_no_further_command(node):
    def search(model):
        goal = raft_progress.RECOVERY[raft_members.MembersCluster]
        return find_stall(instance_for_recovery(model), goal, raft.Submit, 60, 0, id)

    assert search(raft_members.MODELS[1]) is None
    assert "fail to carry out a retried" in search(model_of(node, 1)).lines[1]


@pytest.mark.parametrize(
    ("node", "base", "goals"),
    [
        (v.OneHeartbeat, raft, progress),
        (v.SilentSnapshots, raft_snapshots, raft_progress),
    ],
)
def test_elections_without_a_fault_are_found(node, base, goals):
    def describe(model):
        goal = goals.RECOVERY[base.MODELS[1].protocol]
        return describe_needless_elections(instance_for_recovery(model), goal, None, ())

    assert describe(base.MODELS[1]) is None
    assert "elections in 12 timeouts" in describe(model_of(node, 1))


@pytest.mark.critical
def test_order_is_not_claimed_if_an_output_can_bypass_the_monitor():
    assert [*plan_clauses(model_of(v.Bypasses)).left_out] == ["order"]


def test_the_contracts_of_two_features_are_merged():
    merged = find_declaration((v.StallsWithSnapshots,)).contract
    assert merged == v.RaftSnapshots.contract.without("progress")
