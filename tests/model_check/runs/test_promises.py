"""The test on a clock finds bugs that need five servers, a learner, load or a long history."""

from pathlib import Path

import pytest

from ballotproof.impl.refine.recovery import variants
from ballotproof.impl.refine.recovery.variant_cluster import VariantCluster
from ballotproof.model_check.answers.result import Result
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.runs.options import Options
from ballotproof.model_check.runs.plans.stage import Passed, Refuted, Turn
from ballotproof.model_check.runs.stages import recovery
from ballotproof.model_check.runs.variant_checks import recovery as on_a_clock
from ballotproof.model_check.runs.variant_checks.subject import Subject
from ballotproof.model_check.support.time_limit import Deadline
from ballotproof.spec import broken
from ballotproof.spec.lang.reflection_cache import caching_reflection

HEAD = """import dataclasses
from ballotproof import record, require
from ballotproof.spec.nodes.features import *
from ballotproof.spec.nodes.features import AnyRequest, ReadAt, TransferTo
from ballotproof.spec.nodes.raft import *
from ballotproof.spec.nodes.raft_members import AddServer, Configuration, RaftMembers, RemoveServer
from ballotproof.spec.nodes.raft_members_snapshots import RaftMembersSnapshots

"""


@pytest.fixture
def try_on_a_clock(tmp_path, monkeypatch):
    """Run the stage on a text without compiling it, and return its outcome and what it says."""
    monkeypatch.setattr(Subject, "is_compiled", False)
    monkeypatch.setattr(on_a_clock, "_replay", lambda *_: None)
    monkeypatch.setattr(variants, "FURTHER_RECOVERIES", 0)

    def run(text, *, effort=1.0, shortens=False, seed=0):
        if not shortens:
            monkeypatch.setattr(variants, "MOST_ATTEMPTS", 0)
        (file := tmp_path / f"{tmp_path.name}_{len(text)}.py").write_text(text, "utf-8")
        turn = Turn(Deadline(None), {})
        options = Options(effort=effort, seed=seed)
        with caching_reflection():
            outcome = recovery.run(Subject(find_models(str(file)), options), turn)
        if not isinstance(outcome, Refuted):
            return type(outcome), "\n".join([*turn.covered, *(x.message for x in turn.warnings)])
        result = outcome.value()
        report = Result(result.found.model, result.outcome.verdict).report()
        return Refuted, " ".join(report.split())

    return run


@pytest.mark.parametrize(
    ("bug", "said"),
    [
        ("async_apply_idle_leader", "Every server applies a committed entry"),
        ("joint_consensus_lost_learner", "Left behind: "),
        ("read_index_first_read_dropped", "does not answer a Read"),
        ("transfer_no_op_overtakes", "while other requests went on"),
    ],
)
def test_a_bug_that_a_shipped_class_had_is_found(bug, said, try_on_a_clock):
    text = (Path(broken.__file__).with_name("features") / f"{bug}.py").read_text("utf-8")
    outcome, report = try_on_a_clock(text)
    assert (outcome, said in report) == (Refuted, True), report


TWO_OF_FIVE = """class Mine(CheckQuorum):
    def hears_quorum(self) -> bool:
        return len(self.heard) >= 2
"""
TWO_SUPPORTERS = """class Mine(PreVote):
    def count_support(self) -> None:
        if len(self.supporters) >= 2:
            self.campaign()
"""
STOP_AND_WAIT = """class Mine(Pipelining):
    def window_size(self) -> int:
        return 1
"""


@pytest.mark.critical
@pytest.mark.parametrize(
    ("text", "said"),
    [
        (TWO_OF_FIVE, "still leads"),
        (TWO_SUPPORTERS, "lost the lead"),
        (STOP_AND_WAIT, "no second entry"),
    ],
    ids=["two of five", "two supporters", "stop and wait"],
)
def test_a_promise_is_judged_by_the_base_and_on_more_servers(text, said, try_on_a_clock):
    outcome, report = try_on_a_clock(HEAD + text, effort=0.3)
    assert (outcome, said in report) == (Refuted, True), report


ALL_COMMIT = """
    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return len(servers) == len(Id)
"""
HALF_COMMIT = ALL_COMMIT.replace("len(servers) == len(Id)", "2 * len(servers) >= len(Id)")
HEARS_MAJORITY = """class Mine(CheckQuorum):
    def hears_quorum(self) -> bool:
        return 2 * len(self.heard) > len(Id)
"""
NEVER_POLLS = """class Mine(PreVote):
    def start_election(self) -> None:
        self.campaign()
"""


@pytest.mark.parametrize(
    ("text", "said"),
    [
        pytest.param(HEARS_MAJORITY + ALL_COMMIT, "still leads", id="larger quorums"),
        pytest.param(HEARS_MAJORITY + HALF_COMMIT, "which is a quorum", id="smaller quorums"),
        pytest.param(NEVER_POLLS + ALL_COMMIT, "lost the lead", id="needed minority"),
    ],
)
def test_own_quorums_do_not_excuse_a_broken_promise(text, said, try_on_a_clock):
    outcome, report = try_on_a_clock(HEAD + text, effort=0.3)
    assert (outcome, said in report) == (Refuted, True), report


@pytest.mark.parametrize("quorums", [ALL_COMMIT, HALF_COMMIT], ids=["all", "half"])
def test_a_correct_variant_keeps_its_promises_with_its_own_quorums(quorums, try_on_a_clock):
    text = f"{HEAD}class Mine(PreVote, CheckQuorum, Transfer):{quorums}"
    outcome, said = try_on_a_clock(text, effort=0.1)
    assert (outcome, said.count("guarantee kept on"), "not tried" in said) == (Passed, 3, False), (
        said
    )


NO_SINGLE_VOTER = """class Mine(JointConsensus):
    def may_reconfigure(self, voters: frozenset[Id]) -> bool:
        return super().may_reconfigure(voters) and len(voters) > 1
"""


def test_a_change_that_only_the_variant_refuses_is_reported_as_not_tried(try_on_a_clock):
    outcome, said = try_on_a_clock(HEAD + NO_SINGLE_VOTER, effort=0.1)
    gap = "this guarantee was not tried with a change that `may_reconfigure` refuses"
    assert (outcome, said.count(gap)) == (Passed, 1), said
    outcome, said = try_on_a_clock(f"{HEAD}class Mine(JointConsensus): ...\n", effort=0.1)
    assert (outcome, said.count(gap)) == (Passed, 0), said


def test_a_pass_names_each_promise_with_its_sizes(try_on_a_clock):
    outcome, said = try_on_a_clock(f"{HEAD}class Mine(ReadIndex): ...\n", effort=0.1)
    assert outcome is Passed
    assert "guarantee kept on 3, 4 and 5 nodes: Every server answers a read" in said
    assert "linearizable in a timed simulation with faults, in 1 run of up to 200 calls" in said


THREE_BITS = """class Mine(ReadIndex):
    def number_read(self) -> None:
        self.reserved = self.reserved % 8 + 1
        self.number = self.reserved

    def on_ask_index(self, reader: Id, number: int) -> None:
        if reader in self.rounds and self.rounds[reader].number > number:
            del self.rounds[reader]
        super().on_ask_index(reader, number)
"""
LEASE_AFTER_TRANSFER = """class Mine(LeaseReads, Transfer):
    def end_transfer(self) -> None:
        super().end_transfer()
        self.has_handed_over = False
"""


@pytest.mark.critical
@pytest.mark.parametrize("text", [THREE_BITS, LEASE_AFTER_TRANSFER], ids=["three bits", "lease"])
def test_a_stale_read_in_a_long_history_is_found(text, try_on_a_clock):
    outcome, report = try_on_a_clock(HEAD + text, effort=0.4, shortens=True)
    assert (outcome, "No order explains the history" in report) == (Refuted, True), report


def test_a_require_does_not_hide_a_stale_read_in_a_long_history(try_on_a_clock):
    guard = "        require(self.role == Role.LEADER)\n        if reader in"
    text = THREE_BITS.replace("        if reader in", guard)
    outcome, report = try_on_a_clock(HEAD + text, effort=0.4)
    assert (outcome, "No order explains the history" in report) == (Refuted, True), report


REFUSED_REPLY = """class Mine(ReadIndex):
    def read(self) -> None:
        if self.role == Role.CANDIDATE:
            self.reply(None)
        require(self.role != Role.CANDIDATE)
        super().read()

    def on_read_at(self, m: ReadAt) -> None:
        if m.number != self.number:
            self.reply(None)
        require(m.number == self.number)
        super().on_read_at(m)
"""


def test_the_reply_of_a_refused_step_is_not_in_the_history(try_on_a_clock):
    outcome, said = try_on_a_clock(HEAD + REFUSED_REPLY, effort=0.1)
    assert (outcome, "in 1 run of up to 200 calls" in said) == (Passed, True), said


WITNESS = """class Mine(Raft):
    def is_witness(self) -> bool:
        return self.me.index == 0

    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return all(s in servers or s.index == 0 for s in Id)

    def start_election(self) -> None:
        if not self.is_witness():
            super().start_election()

    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        if not self.is_witness():
            super().on_append_entries(sender, m)
"""
EXEMPT = """
    contract = dataclasses.replace(Raft.contract, stores_log=lambda node: not node.is_witness())
"""
NO_REPAIR = """
    def on_append_reply(self, sender: Id, m: AppendReply) -> None:
        if m.success:
            super().on_append_reply(sender, m)
"""


def test_a_witness_need_not_catch_up_but_the_others_must(try_on_a_clock):
    outcome, report = try_on_a_clock(HEAD + WITNESS, effort=0.2)
    assert (outcome, "If s1 is meant to store no log" in report) == (Refuted, True), report
    assert try_on_a_clock(HEAD + WITNESS + EXEMPT, effort=0.2)[0] is Passed
    assert try_on_a_clock(HEAD + WITNESS + EXEMPT + NO_REPAIR, effort=0.2)[0] is Refuted


OWN_COMMAND = """@record
class Barrier: ...

class Mine(Transfer):
    def on_request(self, request: AnyRequest | TransferTo | Barrier) -> None:
        if not isinstance(request, Barrier):
            super().on_request(request)
        elif self.role == Role.LEADER:
            self.append(None)
"""
REMOVAL_IN_TRANSFER = """class Mine(Transfer, RaftMembers):
    def on_request(self, request: AnyRequest | TransferTo | AddServer | RemoveServer) -> None:
        if not isinstance(request, RemoveServer):
            super().on_request(request)
        elif self.role == Role.LEADER and self.may_remove(request.server):
            self.change_voters(self.voters() - {request.server})
"""
LEASE_NEVER_RETURNS = """class Mine(LeaseReads, Transfer):
    def enter_term(self, term: int) -> None:
        had = self.has_handed_over
        super().enter_term(term)
        self.has_handed_over = had
"""
JOINT_TIMER_LOST = """class Mine(JointConsensus, Transfer):
    def on_timeout(self, timer: str) -> None:
        if timer != "joint" or self.successor is None:
            super().on_timeout(timer)
"""
NO_SNAPSHOT_FOR_LEARNER = """class Mine(RaftMembersSnapshots):
    def send_append_entries(self, peer: Id) -> None:
        if peer in self.voters() or self.next_index[peer] > self.snapshot.index:
            super().send_append_entries(peer)
"""
READ_REPLICA = """class Mine(RaftMembers):
    def may_add(self, server: Id) -> bool:
        return False
"""
NEVER_REFUSES = """
    def refuse_old_leader(self, leader: Id, term: int) -> None:
        pass
"""
IGNORES_REMOVED = """
    def on_append_reply(self, sender: Id, m: AppendReply) -> None:
        if sender in self.voters():
            super().on_append_reply(sender, m)
"""
NO_READ_IN_TRANSFER = """class Mine(ReadIndex, Transfer):
    def on_ask_index(self, reader: Id, number: int) -> None:
        if self.successor is None:
            super().on_ask_index(reader, number)
"""
CHANGE_DROPS_READS = """class Mine(ReadIndex, RaftMembers):
    def append_configuration(self, configuration: Configuration) -> None:
        self.rounds = {}
        super().append_configuration(configuration)
"""
NO_READ_IN_CHANGE = """class Mine(ReadIndex, RaftMembers):
    def on_ask_index(self, reader: Id, number: int) -> None:
        if not (self.may_serve_read() and self.is_change_pending()):
            super().on_ask_index(reader, number)
"""
NO_TRANSFER_TO_LAGGARD = """class Mine(Transfer):
    def may_succeed(self, server: Id) -> bool:
        return super().may_succeed(server) and self.match_index[server] + 1 >= len(self.log)
"""


@pytest.mark.parametrize(
    ("text", "said"),
    [
        pytest.param(OWN_COMMAND, "while other requests went on", id="own command"),
        pytest.param(REMOVAL_IN_TRANSFER, "while other requests went on", id="removal"),
        pytest.param(LEASE_NEVER_RETURNS, "never answered a Read at once", id="lease"),
        pytest.param(JOINT_TIMER_LOST, "after a lost transfer", id="joint"),
        pytest.param(NO_SNAPSHOT_FOR_LEARNER, "Left behind: ", id="learner"),
        pytest.param(READ_REPLICA + NEVER_REFUSES, "Left behind: ", id="read replica"),
        pytest.param(NO_READ_IN_TRANSFER, "does not answer a Read", id="read in a transfer"),
        pytest.param(CHANGE_DROPS_READS, "does not answer a Read", id="change in a read"),
        pytest.param(NO_READ_IN_CHANGE, "does not answer a Read", id="read in a change"),
        pytest.param(NO_TRANSFER_TO_LAGGARD, "was behind and never led", id="lagging successor"),
    ],
)
def test_a_variant_does_not_escape_by_its_own_requests_or_state(text, said, try_on_a_clock):
    outcome, report = try_on_a_clock(HEAD + text)
    assert (outcome, said in report) == (Refuted, True), report


OWN_REQUEST_ENDS_TRANSFER = """@record
class Cancel: ...

class Mine(Transfer):
    def on_request(self, request: AnyRequest | TransferTo | Cancel) -> None:
        if isinstance(request, Cancel):
            self.end_transfer()
        else:
            super().on_request(request)
"""
RARE_TASK = """class Mine(Raft):
    def on_start(self) -> None:
        super().on_start()
        self.set_timer("metrics", 10000)

    def on_timeout(self, timer: str) -> None:
        if timer == "metrics":
            self.set_timer("metrics", 10000)
        else:
            super().on_timeout(timer)

"""
ONLY_VOTERS = """class Mine(CheckQuorum, RaftMembers):
    def has_caught_up(self, server: Id) -> bool:
        return True

    def send_append_entries(self, peer: Id) -> None:
        if peer in self.voters() or self.is_change_pending():
            super().send_append_entries(peer)
"""
FORGETS_REMOVED = """class Mine(RaftMembers):
    peers: frozenset[Id] = frozenset()

    def become_leader(self) -> None:
        self.peers = self.voters() | self.voters_at(self.commit_index)
        super().become_leader()

    def on_request(self, request: Submit | AddServer | RemoveServer) -> None:
        if isinstance(request, AddServer):
            self.peers |= {request.server}
        super().on_request(request)

    def send_append_entries(self, peer: Id) -> None:
        if peer in self.peers or peer in self.voters():
            super().send_append_entries(peer)
"""
LEASE_FORGETS_REMOVED = FORGETS_REMOVED.replace("(Raft", "(LeaseReads, Raft").replace(
    "Submit |", "Submit | Read |"
)


@pytest.mark.parametrize(
    ("text", "effort", "seed"),
    [
        pytest.param(OWN_REQUEST_ENDS_TRANSFER, 0.3, 0, id="cancel"),
        pytest.param(RARE_TASK, 0.2, 0, id="rare task"),
        pytest.param(ONLY_VOTERS, 1, 2, id="disruptive server"),
        pytest.param(FORGETS_REMOVED, 0.3, 0, id="no learners"),
        pytest.param(FORGETS_REMOVED.replace("(Raft", "(AsyncApply, Raft"), 0.5, 0, id="applied"),
        pytest.param(LEASE_FORGETS_REMOVED, 0.3, 0, id="renewals"),
        pytest.param(READ_REPLICA, 0.3, 0, id="read replica"),
        pytest.param(READ_REPLICA + IGNORES_REMOVED, 0.3, 0, id="removed for good"),
    ],
)
def test_a_correct_variant_gets_no_false_alarm(text, effort, seed, try_on_a_clock):
    outcome, report = try_on_a_clock(HEAD + text, effort=effort, seed=seed)
    assert outcome is Passed, report


PAXOS = """from ballotproof.spec.nodes.paxos import Id, Paxos

class Mine(Paxos):
    def is_phase_1_quorum(self, nodes: frozenset[Id]) -> bool:
        return 2 * len(nodes) > len(Id)
"""


def test_a_proposer_may_retry_until_it_has_overtaken_the_past(try_on_a_clock, monkeypatch):
    assert try_on_a_clock(PAXOS)[0] is Passed
    monkeypatch.setattr(VariantCluster, "deserves_retry", lambda *_: False)
    assert try_on_a_clock(PAXOS)[0] is Refuted
