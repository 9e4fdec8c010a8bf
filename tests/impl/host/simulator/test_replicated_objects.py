"""A replicated object in the simulator: its guarantees under faults, and users' errors."""

from __future__ import annotations

import itertools
import threading
from contextlib import suppress
from functools import partial
from typing import Any

import pytest

from ballotproof.impl.embedded import state_machine
from ballotproof.impl.embedded.replicated_class import ReplicatedClass
from ballotproof.impl.embedded.service import validate_and_encode_call
from ballotproof.impl.embedded.state_machine import ObjectStateMachine
from ballotproof.impl.host.simulator.replicated_objects import SimulatedObjectCluster
from ballotproof.raft import (
    CommandFailed,
    Diverged,
    EncodingError,
    InvalidClass,
    InvalidSettings,
    OutcomeUnknown,
    SimulatedCall,
    Simulation,
    Stopped,
    Unavailable,
    command,
)
from tests.impl.embedded.objects import Item, Ledger, Overdrawn
from tests.levels.rotation import rotate


def run_with_faults(seed: int) -> tuple[list[Any], list[str]]:
    """Check that commands run exactly once and calls are linearizable. The ledger's final contents
    are the order of the commands, so each result says where its call took effect."""
    with Simulation(Ledger, seed=seed, replicas=(3, 3, 5, 1)[seed % 4], timeout=3) as cluster:
        cluster.inject_faults()
        writes, reads = list[SimulatedCall[int]](), list[SimulatedCall[list[Item]]]()
        for n in range(100):
            writes.append(
                cluster.submit(cluster.random.choice(cluster.names), Ledger.append, Item(n))
            )
            reads.append(cluster.submit(cluster.random.choice(cluster.names), Ledger.read))
            cluster.run(cluster.random.choice((0.002, 0.03, 0.25)))
        cluster.settle()
        final = cluster.call("s1", Ledger.read)
        assert len(set(final)) == len(final)
        for n, call in enumerate(writes):
            if call.succeeded:
                assert final[call.result() - 1] == Item(n)
            elif not call.is_in_doubt:
                assert Item(n) not in final
        points: list[tuple[SimulatedCall[Any], float]] = [
            (x, x.result()) for x in writes if x.succeeded
        ]
        for read in (x for x in reads if x.succeeded):
            assert read.result() == final[: len(read.result())]
            points.append((read, len(read.result()) + 0.5))
        for a, before in points:
            assert a.finished is not None
            assert all(before <= after for b, after in points if a.finished < b.started)
        return [(x.finished, repr(x.error)) for x in (*writes, *reads)] + final, cluster.events


@pytest.mark.parametrize("seed", range(4))
def test_calls_are_linearizable_under_faults(seed: int) -> None:
    assert run_with_faults(seed)[1]


@pytest.mark.nightly
@pytest.mark.slow
def test_calls_are_linearizable_under_faults_in_many_runs() -> None:
    assert all(run_with_faults(seed)[1] for seed in rotate(range(4, 200)))


def test_a_seed_replays() -> None:
    assert run_with_faults(4) == run_with_faults(4)


def test_without_a_quorum_errors_say_whether_a_command_may_have_run() -> None:
    with Simulation(Ledger, seed=1, timeout=2) as cluster:
        cluster.call(leader := cluster.leader(), Ledger.append, Item(0))
        cluster.partition(leader)
        with pytest.raises(OutcomeUnknown, match="hears from 1 of 3 voters"):
            cluster.call(leader, Ledger.append, Item(1))
        with pytest.raises(Unavailable, match="had no effect"):
            cluster.call(leader, Ledger.append, Item(2))
        with pytest.raises(Unavailable):
            cluster.call(leader, Ledger.read)
        cluster.crash(leader)
        with pytest.raises(Stopped):
            cluster.call(leader, Ledger.read)
        cluster.settle()
        assert cluster.call(leader, Ledger.read) == [Item(0)]


def test_a_result_survives_when_its_entry_is_skipped_by_a_snapshot() -> None:
    with Simulation(Ledger, seed=1, timeout=60) as cluster:
        leader = cluster.leader()
        follower = next(x for x in cluster.names if x != leader)
        cluster.call(follower, Ledger.append, Item(0))
        cluster._cluster.cuts |= {(n, int(follower[1]) - 1) for n in range(3)}  # it can only send
        waiting = cluster.submit(follower, Ledger.append, Item(1))
        failing = cluster.submit(follower, Ledger.append_and_fail, Item(2))
        for n in range(20):
            cluster.run(0.2)
            cluster.call(leader, Ledger.append, Item(3 + n))
        cluster.settle()
        assert waiting.result() == 2
        with pytest.raises(CommandFailed, match="raised KeyError: 2"):
            failing.result()
        assert len(cluster.call(follower, Ledger.read)) == 23


def test_failing_calls_leave_the_replicas_equal() -> None:
    with Simulation(Ledger, seed=1) as cluster:
        with pytest.raises(KeyError):
            cluster.call("s1", Ledger.append_and_fail, Item(1))
        with pytest.raises(CommandFailed, match=r"Ledger\.leave raised SystemExit: 3"):
            cluster.call("s1", Ledger.leave)
        with pytest.raises(EncodingError, match="took effect, but its result is lost"):
            cluster.call("s1", Ledger.return_lock)
        for argument in (threading.Lock(), bytes(3 << 20)):
            with pytest.raises(EncodingError, match=r"Ledger\.append was not called"):
                cluster.call("s1", Ledger.append, argument)  # type: ignore[arg-type]
        with pytest.raises(TypeError, match="missing a required argument: 'item'"):
            cluster.call("s1", Ledger.append)  # type: ignore[call-arg]
        cluster.call("s1", Ledger.read).clear()  # a copy
        assert [cluster.call(x, Ledger.read) for x in cluster.names] == [[Item(1), Item(-1)]] * 3


@pytest.mark.parametrize(
    ("call", "error", "message"),
    [
        ((Ledger.draw_ticket,), Diverged, "draw_ticket, is not deterministic: attribute notes"),
        ((Ledger.store_lock, True), EncodingError, "attribute notes: a value of type lock"),
        ((Ledger.look_up, "x"), InvalidClass, "is a query, but changed attribute notes"),
    ],
)
def test_bugs_fail_the_run_even_if_the_call_is_ignored(call: Any, error: Any, message: str) -> None:
    with pytest.raises(error, match=message) as caught, Simulation(Ledger, seed=7) as cluster:
        cluster.submit("s1", *call)
    assert "seed=7" in caught.value.__notes__[0]


def test_all_members_are_replaced() -> None:
    with Simulation(Ledger, seed=2) as cluster:
        for n in range(3):
            cluster.call(cluster.names[0], Ledger.append, Item(n))
            cluster.add_member()
            cluster.run(3)
            cluster.remove_member(cluster.names[0])
        assert cluster.names == ["s4", "s5", "s6"]
        assert cluster.call("s6", Ledger.read) == [Item(0), Item(1), Item(2)]
        cluster.crash("s4")
        cluster.run(3)
        with pytest.raises(InvalidSettings, match=r"started members; s4 at .*: no answer$"):
            cluster.remove_member("s5")
        cluster.restart("s4")
        cluster.remove_member("s5")


@pytest.mark.parametrize("raises", [False, True])
def test_a_result_that_is_not_deterministic_is_named(raises: bool) -> None:
    tickets = itertools.count()

    class Tickets:
        @command
        def draw(self) -> int:
            return 1 // next(tickets) if raises else next(tickets)

    with pytest.raises(Diverged, match=r"Tickets\.draw, is not deterministic: its result differs"):
        Simulation(Tickets, seed=1).call("s1", Tickets.draw)


def test_a_run_settles_after_a_removal_whose_outcome_was_unknown() -> None:
    with Simulation(Ledger, seed=1, replicas=5, timeout=1) as cluster:
        cluster.call("s1", Ledger.append, Item(0))
        cluster.run(2)
        cluster._cluster.schedule_after(60, partial(cluster.crash, "s1"))
        with pytest.raises(OutcomeUnknown):
            cluster.remove_member("s5")
    assert cluster.names == ["s1", "s2", "s3", "s4"]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(20))
def test_members_change_under_faults(seed: int) -> None:
    with Simulation(Ledger, seed=seed, timeout=3) as cluster:
        cluster.inject_faults()
        calls = list[SimulatedCall[int]]()
        for n in range(60):
            name = cluster.random.choice(cluster.names)
            calls.append(cluster.submit(name, Ledger.append, Item(n)))
            cluster.run(cluster.random.choice((0.002, 0.03, 0.25)))
            with suppress(Unavailable, OutcomeUnknown, Stopped, InvalidSettings):
                if n % 10 == 9 and len(cluster.names) > 3:
                    cluster.remove_member(name)
                elif n % 10 == 9:
                    cluster.add_member()
        cluster.settle()
        final = cluster.call(cluster.names[0], Ledger.read)
        for n, call in enumerate(calls):
            assert final.count(Item(n)) in ((0, 1) if call.is_in_doubt else (call.succeeded,))


# ---------------------------------------------- what a real replica does, without the reference
def start_unobserved() -> SimulatedObjectCluster:
    return SimulatedObjectCluster(3, 1, partial(ObjectStateMachine, ReplicatedClass(Ledger), None))


def call_on(cluster: SimulatedObjectCluster, n: int, method: Any, *arguments: object) -> Any:
    request = validate_and_encode_call(
        cluster.services[n].machine.definition, method, arguments, {}
    )
    answers: list[Any] = []

    def finish(value: object, error: object) -> None:
        answers.append(error or value)

    cluster.call_service_and_wake_server(
        n, lambda x: x.submit(request, finish, cluster.now + 10_000)
    )
    cluster.run_until(lambda: answers)
    return answers[0]


def test_a_diverged_replica_stops_and_a_restart_repairs_it() -> None:
    cluster = start_unobserved()
    call_on(cluster, 0, Ledger.append, Item(0))
    cluster.run(2000)
    cluster.services[2].machine.instance.items.append(Item(99))
    call_on(cluster, 0, Ledger.append, Item(1))
    with pytest.raises(
        Diverged, match="attribute items of Ledger differs between s3 and s1 and s2"
    ):
        cluster.run(2000)
    cluster.crash(2)
    cluster.start(2)
    cluster.run(3000)
    assert call_on(cluster, 2, Ledger.read) == [Item(0), Item(1)]
    assert [x.is_state_snapshotted for x in cluster.services.values()] == [True] * 3


def test_a_state_that_cannot_be_saved_keeps_the_log(caplog: pytest.LogCaptureFixture) -> None:
    cluster = start_unobserved()
    call_on(cluster, 0, Ledger.store_lock, True)
    call_on(cluster, 0, Ledger.append, Item(1))
    cluster.run(3000)
    status = cluster.services[1].build_status()
    assert (status.commands, status.snapshot_commands) == (2, 0)
    assert "attribute notes: a value of type lock" in str(status.problem)
    assert len(caplog.records) == 3
    call_on(cluster, 0, Ledger.store_lock, False)
    cluster.run(4000)
    status = cluster.services[1].build_status()
    assert (status.snapshot_commands, status.problem) == (3, None)


@pytest.mark.parametrize("size", [1, 200])
def test_a_change_by_a_query_is_undone(size: int) -> None:
    cluster = start_unobserved()
    call_on(cluster, 0, Ledger.append, Item(0, frozenset(f"tag {n}" for n in range(size))))
    cluster.run(2000)
    for n in range(1, 5):
        assert call_on(cluster, 0, Ledger.append, Item(n)) == n + 1
        assert isinstance(call_on(cluster, 0, Ledger.look_up, "x"), InvalidClass)
    cluster.run(3000)
    assert [x.build_status().snapshot_commands for x in cluster.services.values()] == [5] * 3


def test_no_result_or_exception_stops_a_replica() -> None:
    cluster = start_unobserved()
    assert call_on(cluster, 0, Ledger.withdraw, 10**20) == Overdrawn(10**20)
    assert call_on(cluster, 0, Ledger.divide, 10_000).denominator == 3**10_000
    for keep in (True, False):
        assert "took effect" in str(call_on(cluster, 0, Ledger.return_unreadable, keep))
        assert call_on(cluster, 0, Ledger.read) == []


def test_a_leader_announces_an_audit_before_it_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = start_unobserved()
    leader, told, announced = cluster.wait_for_leader(), dict[int, int](), list[bool]()
    start_audit = ObjectStateMachine._snapshot_and_hash_for_audit

    def record_commits(sender: int, to: int, letters: Any) -> None:
        for _, message in letters if sender == leader else ():
            told[to] = max(told.get(to, 0), getattr(message, "commit", 0))

    def record_audit(self: ObjectStateMachine, *given: Any) -> None:
        if self is cluster.services[leader].machine:
            announced.append(min(told.values()) >= self.index)
        start_audit(self, *given)

    cluster.tap, cluster.delay, cluster.sync = record_commits, (1, 1), (1, 1)
    monkeypatch.setattr(ObjectStateMachine, "_snapshot_and_hash_for_audit", record_audit)
    for n in range(3):
        call_on(cluster, leader, Ledger.append, Item(n))
        cluster.run(2000)
    assert announced == [True] * 3


def test_a_query_does_not_encode_a_large_state(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = start_unobserved()
    call_on(cluster, 0, Ledger.append, Item(0, frozenset({"x" * state_machine.LARGE_BYTES})))
    monkeypatch.delattr(ObjectStateMachine, "_try_encode_state")
    assert len(call_on(cluster, 0, Ledger.read)) == 1
    cluster.run(2000)
    assert len(call_on(cluster, 0, Ledger.read)) == 1


def test_a_call_without_a_replica_name_shows_the_right_form() -> None:
    with Simulation(Ledger, seed=1) as cluster, pytest.raises(InvalidSettings, match="as in call"):
        cluster.call(Ledger.append, Item(0))
