"""The proof of the Raft core is about the code that runs, and fails for its mutants."""

import importlib
import inspect
import json
import random

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec.structs import replace

from ballotproof.impl.raft import (
    membership,
    placed,
    reads,
    replication,
    requests,
    restart,
    step,
    timeout,
    transfer,
)
from ballotproof.impl.raft.config import Config
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.impl.raft.records import Durable
from ballotproof.impl.raft.server import Role
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.records.files import read_own_record
from ballotproof.model_check.induction.records.format import Parts
from ballotproof.model_check.induction.records.replaying_prover import ReplayingProver
from ballotproof.model_check.induction.solving.prover import ProofStatus, ProverSettings
from ballotproof.model_check.induction.validation.contracts import run_contract_tests
from ballotproof.model_check.runs.proving.core_failures import find_handler
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.impl import raft as proof
from ballotproof.proofs.impl.raft_core import instance, stages
from ballotproof.proofs.impl.raft_core.contract_tests import CONTRACT_TESTS
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instantiation import instantiate

from ..impl.mutants import MUTANTS, SUBTLE, changed, raft
from ..model_check.induction.records.forgery import mutate_queries
from .changed_files import edit, plant
from .counterexamples import find_violation
from .test_support import RECORDED, assert_fits


@pytest.mark.parametrize("check", [x for x in CONTRACT_TESTS if not hasattr(x, "seeds")])
@settings(max_examples=40, deadline=None, derandomize=True)
@given(chance=st.randoms(use_true_random=True))
def test_unread_code_keeps_its_contract(check, chance):
    check(chance)


@pytest.mark.critical
@pytest.mark.parametrize(
    ("module", "name", "wrong", "failing"),
    [
        (placed, "rebased", lambda _, first, end: (first,), "configuration_table"),
        (step, "step", step.handle_input, "same_steps"),
        (step, "deliver_committed", lambda *_: (), "same_steps"),
    ],
)
def test_a_broken_contract_stops_the_proof(monkeypatch, module, name, wrong, failing):
    monkeypatch.setattr(module, name, wrong)
    with pytest.raises(SpecError, match=f"contract test `{failing}` raises AssertionError"):
        run_contract_tests(proof.PROOFS[0])
    with pytest.raises(SpecError, match=rf"BP141.*{module.__name__}\.{name}"):
        prove(proof.PROOFS[0], ProverSettings())


def test_the_handlers_come_from_the_files_that_the_hosts_import():
    assert instance.core.handle_input.__code__ == step.handle_input.__code__
    assert inspect.getfile(instance.core.handle_input) == inspect.getfile(step)


@pytest.mark.slow
def test_the_core_is_proved_for_every_size():
    result = prove(proof.PROOFS[0], ProverSettings())
    assert not result.unproved
    assert result.witnesses.is_vacuity_ruled_out
    assert result.validated.states
    assert_fits(RECORDED["impl.raft/any-size"], result.conditions)
    assert find_handler(result.conditions, "confirm").span.file.endswith("reads.py")


def prover_for(mutants, monkeypatch, folder):
    """Load the proof again, with these changes in different files of the core."""
    for mutant in mutants:
        loader = changed(mutant)
        edit(importlib.import_module(loader.module), loader.text, folder, monkeypatch)
    classes = [x for x in proof.RaftCoreProof.__mro__ if ".proofs." in x.__module__]
    again = instantiate(instance, stages, *map(inspect.getmodule, reversed(classes)))[-1]
    return ReplayingProver(generate_obligations(again.PROOFS[0]), ProverSettings(thorough=False))


def forge_record(conditions, names, seed):
    """Return a mutant of the part of the shipped record that is about these obligations."""
    shipped = read_own_record(proof.PROOFS[0]).by_triggers
    own = {k: x for k, x in shipped.items() if k.startswith((*names,))}
    queries = json.loads(msgspec.json.encode(own))
    mutate_queries(queries, conditions.invariants_by_name, random.Random(seed))
    return msgspec.convert(queries, dict[str, Parts])


@pytest.mark.slow
def test_each_mutant_leaves_an_obligation_of_its_handler_open(monkeypatch, tmp_path):
    """That holds with the shipped record, which proves the two others, and with forged ones."""
    expected = {
        "raft-no-up-to-date-check": "on_request_vote/acknowledged_voted",
        "raft-figure-8": "on_append_reply/chosen_own",
        "raft-vote-not-durable": "finish_step/stored",
        "a snapshot takes the latest members": "compact/snapshots_true",
        "raft-single-change-without-commit": "change_membership/changes_anchored",
        "read-index-no-own-commit": "read/stale_blocked",
        "a restarted follower forgets the lease": "restart/answerers_loyal",
        "raft-half-majority": "any state/electors_meet",
    }
    mutants = [x for x in (*MUTANTS, *SUBTLE) if x.name in expected]
    assert "None" not in [find_violation(x.module, x.old, x.new) for x in mutants]
    prover = prover_for(mutants, monkeypatch, tmp_path)
    conditions = prover.conditions
    every = (
        *conditions.obligations,
        *map(conditions.implied_invariant_obligation, conditions.invariants),
    )
    names = [*expected.values(), "on_request_vote/one_vote", "compact/snapshots_held"]
    chosen = [x for x in every if x.name in names]
    shipped = read_own_record(proof.PROOFS[0]).by_triggers
    for record in ({}, shipped, *(forge_record(conditions, names, x) for x in range(3))):
        prover.record = record
        results = [
            prover.prove_obligation(x, None if x.action else conditions.proof.lemmas[x.name])
            for x in chosen
        ]
        assert {x.name for x in results if x.status is ProofStatus.UNKNOWN} == {*expected.values()}
        assert sum(x.status.holds for x in results) == 2
        if record is shipped:
            assert {x.strategy for x in results if x.status.holds} == {"from the record"}


FALSE_REPLIES = {
    "propose": (
        "replication", "rejected(s, asked, Reason.TRANSFER)",
        "(Deliver(Accepted(s.log.last_index, s.term)),)",
    ),
    "restart": (
        "restart", "        config,\n", "        Config() if disk.term == 0 else config,\n"
    ),
    "change_membership": (
        "membership", "transition is not Transition.EXPLICIT", "transition is Transition.JOINT"
    ),
    "transfer": (
        "transfer", "s, rejected(s, asked, Reason.TRANSFER)",
        "replace(s, transfer=asked.to), rejected(s, asked, Reason.TRANSFER)",
    ),
    "read": ("reads", "asked.may_use_lease and ", ""),
    "forget_leader": (
        "timeout", "leader=None,", "leader=None, config=replace(s.config, election_ticks=20),"
    ),
}  # fmt: skip


THREE, SETTINGS = Configuration((1, 2, 3)), Config(election_ticks=70)


def start():
    return restart.recovered(1, THREE, Durable(), SETTINGS)[0]


def handing_over():
    return replace(start(), role=Role.LEADER, transfer=2)


def is_rejected(s, given):
    after, effects = step.handle_input(s, given)
    return after == s and [type(x.value) for x in effects] == [requests.Rejected]


def waits_for_a_round():
    s = start()
    s = replace(s, role=Role.LEADER, reads=replace(s.reads, lease=0, round=1))
    s = replace(s, config=replace(s.config, lease_ticks=5))
    (pending,) = reads.read(s, requests.Read(1, may_use_lease=False))[0].reads.pending
    return pending.round > s.reads.confirmed


def leaves_joint_consensus():
    changes = [requests.AddVoter(x) for x in (4, 5)]
    return membership.changed(THREE, tuple(changes), requests.Transition.AUTOMATIC).automatic


DUTIES = {
    "propose": (replication.propose, lambda: is_rejected(handing_over(), requests.Propose(b""))),
    "restart": (restart.recovered, lambda: start().config == SETTINGS),
    "change_membership": (membership.changed, leaves_joint_consensus),
    "transfer": (transfer.transfer, lambda: is_rejected(handing_over(), requests.Transfer(3))),
    "read": (reads.read, waits_for_a_round),
    "forget_leader": (
        timeout.forget_leader,
        lambda: step.handle_input(start(), requests.ForgetLeader())[0].config == SETTINGS,
    ),
}
"""The function that each edit changes, and a call whose result it makes wrong."""


@pytest.mark.parametrize("name", FALSE_REPLIES)
def test_a_false_reply_or_a_changed_setting_shows_in_a_call(name, monkeypatch):
    function, is_kept = DUTIES[name]
    assert is_kept()
    plant(function, *FALSE_REPLIES[name][1:], monkeypatch)
    assert not is_kept()


@pytest.mark.slow
def test_a_false_reply_or_a_changed_setting_is_not_proved(monkeypatch, tmp_path):
    mutants = [raft(name, *change) for name, change in FALSE_REPLIES.items()]
    prover = prover_for(mutants, monkeypatch, tmp_path)
    cells = prover.conditions.select_obligations(
        [f"{x}/defined" for x in (*FALSE_REPLIES, "compact")]
    )
    results = list(map(prover.prove_obligation, cells))
    assert [x.name for x in results if x.status is not ProofStatus.UNKNOWN] == ["compact/defined"]


@pytest.mark.slow
def test_a_safe_optimisation_is_proved_and_a_longer_lease_is_not(monkeypatch, tmp_path):
    changes = [
        raft("acknowledge more", "replication", "True, match,", "True, max(match, s.commit),"),
        raft("a lease too long", "reads", "now - reads.lease < s", "now - reads.lease <= s"),
    ]
    prover = prover_for(changes, monkeypatch, tmp_path)
    results = prover.prove(
        prover.conditions.select_obligations(["on_append_entries", "read/stale_blocked"])
    )
    assert [x.name for x in results.values() if not x.status.holds] == ["read/stale_blocked"]
