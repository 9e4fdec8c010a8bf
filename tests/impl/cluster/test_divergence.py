"""An older copy and a lagging server form a majority, and then the old leader returns."""

import pytest

from ballotproof.impl.cluster.divergence import LogsDiverged
from ballotproof.impl.cluster.health import ProblemKind
from ballotproof.impl.cluster.node import Node
from ballotproof.impl.cluster.settings import Tuning

from .test_node import content, started
from .test_operations import health


def lose_a_write(*, reuses_term=False, later_writes=0):
    """Return the cluster, the stopped server that has the write, and the index of its entry."""
    world = started(tuning=Tuning(snapshot_entries=20, keep_entries=0))
    old = world.wait_for_leader()
    copied, lagging = (old + 1) % 3, (old + 2) % 3
    world.call(old, "kv/put", key=b"k", value=b"old")
    world.run(1000)
    copy = world.disks[copied]
    world.crash(lagging)
    if reuses_term:
        world.crash(old)
        world.start(old)
        world.wait_for_leader()
    world.call(old, "kv/put", key=b"k", value=b"acked")
    index = world.up[old].node.first.core.commit
    world.crash(old)
    world.crash(copied)
    world.disks[copied] = copy
    del world.hints[copied], world.term_starts[copied]
    world.start(copied)
    world.start(lagging)
    world.wait_for_leader()
    assert content(world, lagging) == {b"k": b"old"}
    assert (world.disks[old].groups[0].term == world.disks[lagging].groups[0].term) == reuses_term
    for _ in range(later_writes):
        world.call(lagging, "kv/put", key=b"other")
    return world, old, index


@pytest.mark.parametrize("reuses_term", [False, True])
@pytest.mark.parametrize("later_writes", [0, 60])
def test_the_old_leader_stops_with_its_log_intact(reuses_term, later_writes):
    world, old, index = lose_a_write(reuses_term=reuses_term, later_writes=later_writes)
    for n in list(world.up):  # the term starts outlast a restart
        world.crash(n)
        world.start(n)
    leader, before = world.wait_for_leader(), world.disks[old]
    assert (world.disks[leader].groups[0].log.base > index) == bool(later_writes)
    world.start(old)
    node, other = world.up[old].node, world.up[leader].node
    other.inbox.append(
        (old, [(0, node.make_divergence_check_heartbeat())])
    )  # as on a new connection
    node.inbox.append((leader, [(0, other.make_divergence_check_heartbeat())]))
    first = index - 1 if reuses_term else index  # the new session precedes the write
    with pytest.raises(LogsDiverged, match=f"entries {first} to {index} of group 0"):
        world.run(1000)
    world.crash(old)
    assert world.disks[old] == before
    world.run(1000)
    assert health(world, leader) == (200, [ProblemKind.PEER_DIVERGED])
    world.call(leader, "cluster/member/remove", ID=old + 1)
    world.run(2000)
    assert health(world, leader) == (200, [])


@pytest.mark.parametrize("reuses_term", [False, True])
def test_the_entries_of_a_leader_that_sends_no_history_are_checked(monkeypatch, reuses_term):
    monkeypatch.setattr(Node, "_update_log_summaries", lambda _: {})
    world, old, index = lose_a_write(reuses_term=reuses_term)
    log = world.disks[old].groups[0].log
    world.start(old)
    with pytest.raises(LogsDiverged, match=f" to {index} of group 0"):
        world.run(3000)
    assert world.disks[old].groups[0].log == log
