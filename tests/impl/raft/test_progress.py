"""Scripted runs in which a leader must stay, must go, or must bring a slow follower up to date."""

import pytest

from ballotproof.impl.core import Receive, SetTimer
from ballotproof.impl.raft.config import Config
from ballotproof.impl.raft.messages import AppendEntries, AppendReply, Refused
from ballotproof.impl.raft.records import Durable
from ballotproof.impl.raft.requests import (
    AddLearner,
    AddVoter,
    ChangeMembership,
    Compact,
    Propose,
    Restored,
)
from ballotproof.impl.raft.server import Role, Timer

from .cluster import Cluster


def test_a_server_without_its_disk_keeps_no_leader_in_office():
    c = Cluster()
    c.elect(0)
    c.expire(0, Timer.QUORUM)
    c.down.add(2)
    c.disks[1] = Durable()
    c.start(1, lost=True)
    c.beat(0)
    c.expire(0, Timer.QUORUM)
    assert c.role(0) is Role.FOLLOWER


def test_a_new_voter_has_a_whole_timeout_to_reply():
    """etcd 7830."""
    c = Cluster(1, spares=1)
    c.elect(0)
    assert SetTimer(Timer.QUORUM, 100, 100) in c.give(0, ChangeMembership((AddVoter(1),)))


def test_a_repeated_rejection_causes_no_further_probe():
    c = Cluster()
    c.down.add(2)
    c.elect(0)
    c.propose(0, b"a", b"b")
    c.settle()
    c.start(0)
    term = c.elect(0).term
    c.give(0, Receive(2, AppendReply(term, False, 0, Refused(3, 2, 1))))
    rejection = Receive(2, AppendReply(term, False, 0, Refused(2, 1, 1)))
    assert len(c.give(0, rejection)) == 1
    assert c.give(0, rejection) == ()


def keep_compacting(c, rounds, delay):
    """The leader compacts in each round. Server 2's link delivers once in ``delay`` rounds."""
    for i in range(rounds):
        c.give(0, Propose(b"a"))
        for _ in range(4):
            c.deliver(lambda p: 2 not in p[:2])
        c.give(0, Compact(c.servers[0].commit, bytes(12)))
        if i % delay == 0:
            c.deliver()


def with_lagging_follower(chunk_bytes):
    c = Cluster(config=Config(keep_entries=0, chunk_bytes=chunk_bytes, window=1))
    c.down.add(2)
    c.elect(0)
    keep_compacting(c, 3, 1)
    c.down.clear()
    return c


@pytest.mark.parametrize("delay", [1, 4])
@pytest.mark.parametrize("chunk_bytes", [1, 100])
def test_a_slow_transfer_ends_while_the_leader_compacts(chunk_bytes, delay):
    """Consul 9609. The follower must then go on with entries, and not with further snapshots."""
    c = with_lagging_follower(chunk_bytes)
    keep_compacting(c, 60 * delay, delay)
    c.told[2].clear()
    keep_compacting(c, 20 * delay, delay)
    assert c.applied(2)[-1] >= c.servers[0].commit - 4 * delay
    assert not any(isinstance(x, Restored) for x in c.told[2])


def test_the_log_is_not_kept_for_a_follower_that_fails_during_a_transfer():
    c = with_lagging_follower(1)
    keep_compacting(c, 12, 1)
    assert c.servers[0].log.base < c.servers[0].commit
    c.down.add(2)
    for _ in range(100):
        keep_compacting(c, 1, 1)
        assert len(c.servers[0].log.entries) <= 2 * 12


def test_a_learner_stands_if_its_log_blocks_every_voter():
    """Server 1 alone has the promotion of 3, which alone has an entry of the next leader."""
    c = Cluster(spares=1)
    c.elect(1)
    c.change(1, ChangeMembership((AddLearner(3),)))
    c.settle()
    c.change(1, ChangeMembership((AddVoter(3),)))
    c.drop()
    c.start(1)
    c.lose_touch([0, 2])
    c.time_out(0)
    for _ in range(5):
        c.deliver(lambda p: p[1] != 1 and (p[1] == 3 or not isinstance(p[2], AppendEntries)))
    c.drop()
    c.down.add(0)
    c.lose_touch([1, 2, 3])
    for n in (1, 2, 3) * 6:
        c.time_out(n)
        c.settle()
    assert c.leader() in (1, 2)
    assert c.members(1).learners == (3,)
