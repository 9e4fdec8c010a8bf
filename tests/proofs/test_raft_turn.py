"""The proof of the turn fails for each bug in its rules, and its contract test for bugs in the
host's use of them."""

import inspect
from itertools import product
from random import Random
from unittest.mock import MagicMock

import pytest
from msgspec.structs import astuple, replace

from ballotproof.impl.cluster import node, replica
from ballotproof.impl.raft import turn
from ballotproof.impl.raft.server import Role
from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import ProofStatus, Prover, ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.impl import raft
from ballotproof.proofs.impl.raft_core import instance
from ballotproof.proofs.impl.raft_core.cluster import RaftCore
from ballotproof.proofs.impl.raft_turn import host, lemmas
from ballotproof.spec.lang.instantiation import instantiate
from ballotproof.spec.lang.protocol import Disabled
from tests.agree.failing_runs import fails_in_a_run

from .changed_files import edit


def test_the_turn_is_proved_with_the_core():
    assert lemmas.TURN_PROOF in raft.PROOFS
    assert host.rules.may_send.__code__ == turn.may_send.__code__
    result = prove(lemmas.TURN_PROOF, ProverSettings(), cache=False)
    assert result.code is ExitCode.HOLDS
    assert result.validated.states


class Restarted(Exception):
    """Carries the disk from which the core's model recovers."""


def disk_after_restart(s, synced):
    """Return the log's terms on the disk after the core's ``restart``; None if it is disabled."""
    log = instance.Log(s.log.base, tuple(instance.Entry(x.term, None) for x in s.log.slots))
    model = MagicMock()
    model.running = None
    model.configs.__contains__.return_value = True
    model.servers = {1: MagicMock(log=log, term=s.term, commit=s.commit)}
    model.disks = {1: instance.core.Durable(s.term, None, log)}
    model.leads.return_value = s.role is Role.LEADER
    model.recover.side_effect = Restarted
    try:
        RaftCore.restart(model, 1, False, synced, astuple(instance.core.Config()))
    except Disabled:
        return None
    except Restarted:
        return tuple(x.term for x in model.disks[1].log.slots)
    raise AssertionError("the model has not recovered")


def test_both_models_allow_the_same_restarts():
    allowed = 0
    for terms, role, commit, synced in product(
        product((1, 2), repeat=3), (Role.LEADER, Role.FOLLOWER), range(4), range(4)
    ):
        slots = tuple(host.Entry(term, 0) for term in (0, *terms))
        s = host.Server(2, None, host.Log(0, slots), role=role, commit=commit)
        may = host.may_restart(s, replace(s, log=host.Log(0, slots[: synced + 1])))
        assert disk_after_restart(s, synced) == ((0, *terms[:synced]) if may else None)
        allowed += may and synced < 3
    assert allowed == 24


SEND, APPLY = "may_send/crash_is_a_restart", "may_apply/crash_is_a_restart"
SUMMARY = "write/unsynced_summarised"
BUGS = {
    "a sole voter announces an unsynced commit": (" and s.commit <= u.intact", "", SEND),
    "a follower acknowledges early": ("s.role is Role.LEADER and ", "", SEND),
    "a new term leaves early": ("        and record.term == before.term\n", "", SUMMARY),
    "a vote leaves early": ("        and record.voted_for == before.voted_for\n", "", SUMMARY),
    "a compaction is lost": ("return Unsynced(0, False)", "return u", SUMMARY),
    "a replaced entry counts as stored": ("min(u.intact, record.behind)", "u.intact", SUMMARY),
    "an append hides a vote": ("u.only_appends and appends", "appends", SUMMARY),
    "a sync covers later records": (
        "unsynced=t.waiting", "unsynced=Unsynced(s.log.last_index)", "end_sync/unsynced_summarised"
    ),
    "an undone commit is applied": ("or may_send(t, s)", "or s.role is Role.LEADER", APPLY),
    "an unsynced entry is applied": (
        "if index > t.unsynced.intact:", "if index > s.log.last_index:", "may_apply/applies_stored"
    ),
    "a hint's term is ignored": (
        "s.log.holds(hint.index, hint.term)", "hint.term <= s.term", "with_hint/applies_stored"
    ),
    "a name is used again": ("t.question + 1", "t.question", "with_question/replies_fresh"),
    "a read is answered early": ("<= applied", "<= applied + 1", "may_answer/reads_fresh"),
}  # fmt: skip
SYNCED = "write begin_sync end_sync"
LEAD_TO = {
    SEND: ["write"],
    SUMMARY: ["write", SYNCED],
    APPLY: [f"{SYNCED} write"],
    "end_sync/unsynced_summarised": ["begin_sync write"],
    "may_apply/applies_stored": ["write with_announcement"],
    "with_hint/applies_stored": [f"{SYNCED} {SYNCED}"],
    "with_question/replies_fresh": ["with_question tell with_announcement"],
    "may_answer/reads_fresh": ["with_announcement with_question tell"],
}
"""The actions before the step in which a bug shows."""


@pytest.mark.critical
@pytest.mark.parametrize(("old", "new", "obligation"), BUGS.values(), ids=BUGS)
def test_a_bug_in_the_rules_leaves_its_obligation_open(old, new, obligation, monkeypatch, tmp_path):
    text = inspect.getsource(turn)
    assert text.count(old) == 1
    edit(turn, text.replace(old, new), tmp_path, monkeypatch)
    proof = instantiate(host, lemmas)[-1].TURN_PROOF
    assert any(fails_in_a_run(proof.instances[0], obligation, x) for x in LEAD_TO[obligation])
    conditions = generate_obligations(proof)
    (cell,) = conditions.select_obligations([obligation])
    result = Prover(conditions, ProverSettings(thorough=False)).prove_obligation(cell)
    assert result.status is ProofStatus.UNKNOWN


EARLY = "isinstance(note, URGENT) and turn.may_send(self.turn, self.core)"
APPLIES = "turn.may_apply(self.turn, self.core, index)"
MISUSES = {
    "entries always leave early": (replica.Replica._is_early, EARLY, "isinstance(note, URGENT)"),
    "the rule gets the stable state": (replica.Replica._is_early, "self.core", "self.stable"),
    "a read index always leaves early": (
        replica.Replica._send_or_deliver_locally, "early=early", "early=True"
    ),
    "a record is not noted": (replica.Replica.step_core, "if effects and", "if False and"),
    "all that is committed is applied": (replica.Replica.apply_committed, APPLIES, "True"),
    "a read does not wait": (
        replica.Replica.apply_committed, "may_answer(index,", "may_answer(index - 1,"
    ),
    "any reply answers a question": (
        replica.Replica.receive,
        "if name in self.questions:",
        "if (name := max(self.questions, default=None)) is not None:",
    ),
    "the hint is of the current state": (
        node.Node.list_committed_positions,
        "replica.durable_commit_position",
        "LogPosition(replica.core.log.term_at(replica.core.commit), replica.core.commit)",
    ),
}  # fmt: skip


@pytest.mark.parametrize(("method", "old", "new"), MISUSES.values(), ids=MISUSES)
def test_a_host_that_misuses_the_rules_fails_the_contract_test(method, old, new, monkeypatch):
    text, made = inspect.getsource(method), {}
    assert text.count(old) == 1
    source = f"from __future__ import annotations\nif True:\n{text.replace(old, new)}"
    exec(source, method.__globals__, made)
    monkeypatch.setattr(method, "__code__", made[method.__name__].__code__)
    test = lemmas.hosts_follow_the_model
    with pytest.raises(AssertionError, match=r"undo|not on the disk|stale"):
        list(map(test, map(Random, range(test.seeds))))
