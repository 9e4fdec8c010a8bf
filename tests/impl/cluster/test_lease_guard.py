"""Lease reads stay fresh while the servers' election timeouts differ."""

import pytest

from ballotproof.impl.cluster.lease_guard import LeaseGuard
from ballotproof.impl.cluster.settings import Tuning
from ballotproof.impl.host.simulator.cluster import SimulatedCluster

LONG, SHORT = (Tuning(election_ms=x, lease_reads=True) for x in (5000, 500))


def restart_followers(world, leader, tuning):
    world.tuning = tuning
    for n in {0, 1, 2} - {leader}:
        world.crash(n)
        world.start(n)


def isolate(world, n):
    world.cuts = {x for other in range(3) for x in ((n, other), (other, n))}


@pytest.mark.parametrize("is_guarded", [True, False])
@pytest.mark.parametrize("pause_ms", [0, 12_000], ids=["during the restart", "after it"])
def test_a_leader_with_a_longer_timeout_gives_no_stale_read(pause_ms, is_guarded, monkeypatch):
    if not is_guarded:
        skipped = "record_acknowledgement" if pause_ms else "keep_earlier_promise"
        monkeypatch.setattr(LeaseGuard, skipped, lambda *_: None)
    world = SimulatedCluster(seed=1, tuning=LONG)
    leader = world.wait_for_leader()
    world.call(leader, "kv/put", key=b"k", value=b"old")
    restart_followers(world, leader, SHORT)
    if pause_ms:
        world.run(pause_ms)
    isolate(world, leader)
    other = (leader + 1) % 3
    assert "header" in world.call(other, "kv/put", key=b"k", value=b"new")
    answer = world.call(leader, "kv/range", key=b"k")
    assert ("kvs" in answer) is not is_guarded


def test_leases_return_when_the_change_is_complete():
    world = SimulatedCluster(seed=1, tuning=SHORT)
    leader = world.wait_for_leader()
    world.call(leader, "kv/put", key=b"k", value=b"v")
    restart_followers(world, leader, LONG)
    world.run(2000)
    isolate(world, leader)
    assert "kvs" in world.call(leader, "kv/range", key=b"k")
