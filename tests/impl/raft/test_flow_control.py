"""A leader sends data again only when a reply has shown that it was lost."""

import pytest

from ballotproof.impl.raft.config import Config
from ballotproof.impl.raft.messages import AppendEntries, InstallSnapshot
from ballotproof.impl.raft.requests import Compact, Read
from ballotproof.impl.raft.server import Timer

from .cluster import Cluster

IMAGE = bytes(range(250)) * 40


def begin_transfer():
    """The first four of ten chunks are on their way to server 2."""
    c = Cluster(config=Config(keep_entries=0, chunk_bytes=1000, window=4))
    c.cut = {2}
    c.elect(0)
    c.give(0, Compact(1, IMAGE))
    c.cut = set()
    c.propose(0, b"x")
    assert list_chunks(c) == [(at, 1000) for at in (0, 1000, 2000, 3000)]
    return c


def list_chunks(c):
    return [(m.offset, len(m.data)) for *_, m in c.packets if isinstance(m, InstallSnapshot)]


def test_commits_and_reads_repeat_nothing_and_a_heartbeat_a_few_bytes():
    c = begin_transfer()
    window = list_chunks(c)
    for name in range(20):
        c.propose(0, b"x")
        c.give(0, Read(name, 0))
        for _ in range(2):
            c.deliver(lambda packet: packet[1] != 2)
    assert c.servers[0].commit == 22
    assert list_chunks(c) == window
    c.expire(0, Timer.HEARTBEAT)
    assert list_chunks(c) == [*window, (0, 32)]


@pytest.mark.parametrize("lost", [{0}, {1000}, {1000, 2000}, {0, 2000}, {0, 1000, 2000, 3000}])
def test_only_lost_chunks_are_sent_again(lost):
    c, arrived = begin_transfer(), 0
    c.packets = [x for x in c.packets if getattr(x[2], "offset", None) not in lost]
    for _ in range(30):
        arrived += sum(size for _, size in list_chunks(c))
        if not c.deliver():
            c.expire(0, Timer.HEARTBEAT)
    assert c.servers[2].snapshot.data == IMAGE
    assert arrived <= len(IMAGE) + 32 * len(lost)


def lose_first_of_a_window():
    c = Cluster(voters=2, config=Config(most_entries=1))
    c.elect(0)
    c.propose(0, *[b"x"] * 200)
    assert len(c.packets) == 16
    del c.packets[0]
    c.deliver()
    c.deliver()
    return c


def test_the_rejections_of_a_whole_window_cause_one_probe():
    ((_, _, probe),) = lose_first_of_a_window().packets
    assert (type(probe), probe.prev_index) == (AppendEntries, 1)


def test_a_loss_halves_a_full_window_and_replies_restore_it():
    c, sizes = lose_first_of_a_window(), []
    while c.deliver():
        sizes.append(len(c.servers[0].progress_of(1).inflight))
    assert (sizes[1], max(sizes), c.servers[1].commit) == (8, 16, 201)
