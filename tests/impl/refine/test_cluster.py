"""Random runs of the simulated cluster are right, and the judges notice when they are not."""

from collections import Counter
from random import Random

import pytest
from msgspec import msgpack
from msgspec.structs import replace

from ballotproof.impl.cluster.commands import Install
from ballotproof.impl.cluster.coroutine_tasks import suspend
from ballotproof.impl.cluster.messages import Forward, TellIndex
from ballotproof.impl.cluster.node import Node
from ballotproof.impl.cluster.replica import Replica
from ballotproof.impl.cluster.settings import Tuning
from ballotproof.impl.cluster.state_machine import StateMachine
from ballotproof.impl.cluster.watches import Watch
from ballotproof.impl.detector import Detector
from ballotproof.impl.host.simulator.cluster import SimulatedCluster
from ballotproof.impl.raft import check_quorum, reads, sessions, step
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.impl.refine.cluster.checked_workload import ConsistencyViolation
from ballotproof.impl.refine.cluster.local_read_workload import LocalReadWorkload
from ballotproof.impl.refine.cluster.soak import SoakRun
from ballotproof.impl.refine.cluster.trace_validation import (
    ConformanceError,
    convert_traces_to_spec_logs,
    validate_logs_against_specs,
)
from ballotproof.model_check.observed.logs import shared_sequences
from ballotproof.model_check.observed.logs.shared_collections import MultisetOverlay
from ballotproof.spec.raft.membership import Reconfigurable


def test_random_runs(sample: bool):
    """Run 31 takes all these actions; 78 ends with one server, and a write without an answer."""
    runs = (SoakRun(seed, traced=seed == 31) for seed in (*range(2 if sample else 10), 31, 78, 90))
    counts = sum((run.run_and_check() for run in runs), Counter())
    happened = {"crashes", "outages", "pauses", "cuts", "jumps", "joins", "removals", "moves"}
    assert happened | {"handle_part", "handle_install_snapshot", "adopt", "drop"} <= counts.keys()
    assert {"take", "take_by_lease", "answer", "execute", "skip", "restore"} <= counts.keys()


async def at_once(_):
    pass


def forgetting(self, command, hand_over=StateMachine._apply_range_move_step):
    hand_over(
        self, replace(command, kvs=command.kvs[:-1]) if isinstance(command, Install) else command
    )


@pytest.mark.parametrize(
    ("where", "name", "mistake", "said"),
    [
        (Replica, "read_barrier", at_once, "linearizable"),
        (
            sessions,
            "mark_used_and_drop_acknowledged",
            lambda s, *_: replace(s, responses=()),
            "done twice",
        ),
        (StateMachine, "_apply_range_move_step", forgetting, "are lost"),
        (
            Watch,
            "_encode_events",
            lambda w, m, c, x, encode=Watch._encode_events: encode(w, m, c, x[:1]),
            "a watch was",
        ),
    ],
    ids=["reads ask nobody", "sessions forget", "a move forgets a key", "a watch skips"],
)
def test_clients_see_a_mistake(monkeypatch, where, name, mistake, said):
    monkeypatch.setattr(where, name, mistake)
    for seed in range(30):
        try:
            SoakRun(seed, traced=False).run_and_check()
        except ConsistencyViolation as wrong:
            if said in str(wrong):
                return
    pytest.fail("nobody notices")


def short_run():
    """A move; a write during whose sync all lose power; a leader that is cut off."""
    world = SimulatedCluster(traced=True)
    world.call(0, "kv/put", key=b"a")
    world.call(0, "ranges/move", group=1)
    world.sync = (50, 50)
    world.ask(world.wait_for_leader(1), "kv/put", {"key": b"a"})
    world.run(20)
    for n in range(3):
        world.up[n].storing = None
        world.crash(n)
        world.start(n)
    world.call(0, "kv/put", key=b"a")
    world.cuts = {(a, b) for a in range(3) for b in range(3)}
    world.run(2200)
    return validate_logs_against_specs(convert_traces_to_spec_logs(list(world.pages.values())))


@pytest.mark.critical
def test_a_leader_that_loses_what_it_has_sent_conforms():
    assert short_run()["lose_tail"] == 1


@pytest.mark.parametrize(
    ("where", "name", "mistake", "said"),
    [
        (StateMachine, "_apply_range_move_step", forgetting, "moves-1:.*adopt"),
        (
            Configuration,
            "reached_by_quorum",
            lambda c, by: max(by[n] for n in c.voters),
            "group-0:.*advance_commit",
        ),
        (step, "quorum_timeout", lambda s: (s, check_quorum.quorum_timer(s)), "check_quorum"),
    ],
    ids=["a move forgets a key", "one copy commits", "a leader stays without a quorum"],
)
def test_a_trace_shows_a_mistake(monkeypatch, where, name, mistake, said):
    monkeypatch.setattr(where, name, mistake)
    with pytest.raises(ConformanceError, match=said):
        short_run()


def reading_run(leases):
    """A write that reaches the leader twice, with a snapshot and a restart in between; reads that
    overlap; and one at a leader whose lease is over. No client could tell a mistake from it."""
    tuning = Tuning(heartbeat_ms=1000, election_ms=3000, lease_reads=leases)
    world, frames = SimulatedCluster(2, tuning=tuning, traced=True), []
    leader = world.wait_for_leader()
    other = 1 - leader
    world.call(other, "kv/range", key=b"a")
    world.run_until(lambda: len(world.up[other].node.directory.voters()) == 2)
    world.run(1000)
    world.tap = lambda _, __, letters: frames.extend(letters)
    world.call(other, "kv/put", key=b"b")
    world.up[other].node.first.compact()
    world.run(1000)
    world.crash(other)
    world.start(other)
    world.up[leader].node.inbox.append((other, [x for x in frames if isinstance(x[1], Forward)]))
    world.run(1100)
    for _ in range(2):
        world.ask(other, "kv/range", {"key": b"a"})
        world.run(1)
    world.run(10)
    world.cuts = {(leader, other)}
    world.run(2500)
    world.ask(leader, "kv/range", {"key": b"a"})
    world.run(10)
    return validate_logs_against_specs(convert_traces_to_spec_logs(list(world.pages.values())))


@pytest.mark.parametrize("leases", [False, True])
def test_reads_and_a_repeated_command_conform(monkeypatch, leases):
    monkeypatch.setattr(
        MultisetOverlay, "__iter__", lambda _: pytest.fail("a line costs by all that was sent")
    )
    taken = reading_run(leases)
    assert (taken["answer"], taken["skip"], taken["take_by_lease"] > 0) == (3, 2, leases)


def joining(self):
    return suspend(next((x.tasks for x in self.questions.values()), self.readers).append)


def impatient(self, sender, note, receive=Replica.receive):
    receive(self, sender, replace(note, index=0) if isinstance(note, TellIndex) else note)


def under_way(s, new, keep=reads.add_pending_read):
    return keep(s, replace(new, round=s.reads.confirmed + 1))


def without_sessions(self):
    table = sessions.Sessions(open=tuple(replace(x, responses=()) for x in self.state.table.open))
    return msgpack.encode((replace(self.state, table=table), self.keys.to_snapshot()))


def twice(self, run, results, data, batch=StateMachine._apply_batch):
    batch(self, run, [], data)
    return batch(self, run, results, data)


MISTAKES = {
    "reads ask nobody": (Replica, "read_barrier", at_once, "answer"),
    "a read joins a question under way": (Replica, "read_barrier", joining, "answer"),
    "a follower does not wait for the index": (Replica, "receive", impatient, "answer"),
    "a round under way confirms": (reads, "add_pending_read", under_way, "confirmed.s. >= p.round"),
    "the leader asks nobody": (reads, "has_valid_lease", lambda *_: True, "grant|has_lease"),
    "a lease never ends": (
        reads,
        "has_valid_lease",
        lambda s, _: s.reads.lease is not None,
        "has_lease",
    ),
    "sessions forget": (
        sessions,
        "mark_used_and_drop_acknowledged",
        lambda s, *_: replace(s, responses=()),
        "effective",
    ),
    "a snapshot forgets what sessions did": (
        StateMachine,
        "snapshot",
        without_sessions,
        "effective",
    ),
    "commands run twice": (StateMachine, "_apply_batch", twice, "sessions-0:.*execute"),
}


@pytest.mark.parametrize("what", MISTAKES)
def test_a_trace_shows_a_mistake_of_reads_or_sessions(monkeypatch, what):
    *mistake, said = MISTAKES[what]
    monkeypatch.setattr(*mistake)
    with pytest.raises(ConformanceError, match=said):
        reading_run(leases="lease" in what)


def test_a_trace_shows_a_promise_that_is_broken(monkeypatch):
    """A follower that stands after a third of the time could be elected while the lease lasts."""
    monkeypatch.setattr(
        Node, "choose_timeout", lambda node, _, timer: timer.least // 3 + 10 * node.me
    )
    world = SimulatedCluster(tuning=Tuning(heartbeat_ms=300, lease_reads=True), traced=True)
    world.call(0, "kv/put", key=b"a")
    world.crash(world.wait_for_leader())
    world.wait_for_leader()
    with pytest.raises(ConformanceError, match=r"timeout.*self\.promised"):
        validate_logs_against_specs(convert_traces_to_spec_logs(list(world.pages.values())))


def test_an_old_read_is_wrong_only_at_rest_or_behind_a_newer_one():
    def judged(reads, at_rest):
        nearby = LocalReadWorkload(None)
        calls = [(-1, "write", 1), *((-2, "read", x) for x in reads)]
        for process, f, value in calls:
            event = {"process": process, "f": f, "key": "h", "value": value}
            nearby.events += [event | {"type": "invoke", "value": 1 if f == "write" else None}]
            nearby.events += [event | {"type": "ok"}]
        return nearby.check([at_rest], moved=False)

    written = {"kvs": [{"key": "aA==", "value": "MQ=="}]}
    assert judged([None], written)["runs with old reads"] == 1
    with pytest.raises(ConsistencyViolation, match="eventual consistency is violated"):
        judged([None], {})
    with pytest.raises(ConsistencyViolation, match="reads consistency is violated"):
        judged([1, None], written)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_safety_does_not_depend_on_the_failure_detector(monkeypatch, seed):
    chance = Random(seed)
    monkeypatch.setattr(Detector, "suspects", lambda *_: chance.random() < 0.5)
    assert SoakRun(seed, traced=True).run_and_check()["answers"] > 0


def test_each_entry_is_looked_at_once_after_members_have_changed(monkeypatch):
    """Counts the entries that are asked whether they are a configuration, or are copied."""
    work = Counter()

    def asked(state, v, real=Reconfigurable.is_configuration):
        work["asked"] += 1
        return real(state, v)

    def copied(row, real=shared_sequences.SharedSequence.__iter__):
        work["copied"] += len(row)
        return real(row)

    monkeypatch.setattr(shared_sequences, "SHORT", 0)
    monkeypatch.setattr(shared_sequences.SharedSequence, "__iter__", copied)
    monkeypatch.setattr(Reconfigurable, "is_configuration", asked)
    world, totals = SimulatedCluster(traced=True), []
    leader = world.wait_for_leader()
    world.run_until(lambda: len(world.up[leader].node.directory.voters()) == 3)
    world.call(leader, "cluster/member/remove", ID=(leader + 1) % 3 + 1)
    for writes in (3, 27):
        for _ in range(writes):
            world.call(leader, "kv/put", key=b"a")
        logs = convert_traces_to_spec_logs(list(world.pages.values()))
        assert logs["group-0"][0]["constants"]["members"]
        work.clear()
        work["entries"] = validate_logs_against_specs({"group": logs["group-0"]})["client_request"]
        totals.append(work.copy())
    more = totals[1] - totals[0]
    assert more["entries"] >= 27
    assert (more["asked"], more["copied"]) == (2 * more["entries"], 0)  # appended, then folded
