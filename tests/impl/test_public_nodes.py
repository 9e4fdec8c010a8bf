"""The edges of ``ballotproof.raft.Node`` and ``ballotproof.paxos.Node``."""

import pytest

from ballotproof import paxos, raft


def settle(nodes, first, effects):
    work = [(first, e) for e in effects]
    for n, e in work:
        if isinstance(e, raft.Send) and e.to in nodes:
            work += [(e.to, x) for x in nodes[e.to].receive(n, e.message)]  # a queue
    return [e.value for _, e in work if isinstance(e, raft.Deliver)]


def elect(api, **options):
    nodes = {n: api.Node(n, voters=(1, 2), **options) for n in (1, 2)}
    for n in (1, 2, 1):
        settle(nodes, n, nodes[n].timeout(api.Timer.ELECTION))
    settle(nodes, 1, nodes[1].timeout(api.Timer.HEARTBEAT))
    assert [(x.leads, x.leader) for x in nodes.values()] == [(True, 1), (False, 1)]
    return nodes


@pytest.mark.parametrize("api", [raft, paxos])
def test_a_callers_buffer_is_copied(api):
    nodes, buffer = elect(api), bytearray(b"old")
    for _ in range(2):
        settle(nodes, 1, nodes[1].propose(buffer))
    nodes[1].give(api.Compact(1, buffer))
    before = repr(nodes[1].state)
    buffer[:] = b"new"
    assert repr(nodes[1].state) == before
    assert before.count("old") >= 2
    with pytest.raises(TypeError, match="Propose takes bytes, not str"):
        nodes[1].propose("text")


@pytest.mark.critical
def test_a_read_without_a_clock_uses_no_lease():
    nodes = elect(raft, config=raft.Config(lease_ticks=50))
    assert settle({}, 1, nodes[1].give(raft.Read(1, now=5))) == [raft.ReadReady(1, 1)]
    effects = nodes[1].give(raft.Read(2))
    assert settle({}, 1, effects) == []
    assert settle(nodes, 1, effects) == [raft.ReadReady(2, 1)]


def test_paxos_refuses_what_only_raft_allows():
    with pytest.raises(ValueError, match="pass the founders"):
        paxos.Node(4, voters=())
    with pytest.raises(ValueError, match="under a new number"):
        paxos.Node(1, voters=(1, 2, 3), lost=True)


@pytest.mark.parametrize(("keeps_entries", "base"), [(True, 0), (False, 1)])
def test_compaction_may_discard_all_entries(keeps_entries, base):
    node = elect(raft)[1]
    node.give(raft.Compact(1, bytearray(b"image"), keeps_entries))
    assert node.state.log.base == base


@pytest.mark.parametrize(
    ("api", "limits"), [(raft, {"most_uncommitted": 2}), (paxos, {"window": 1, "most_waiting": 1})]
)
def test_other_writers_can_starve_a_client(api, limits):
    """This is why the theorems of progress assume that no other client writes."""
    nodes = elect(api, config=api.Config(**limits))
    for _ in range(10):
        effects = [e for x in (b"other", b"other", b"mine") for e in nodes[1].propose(x)]
        told = settle(nodes, 1, effects)
        assert [type(x) for x in told if "mine" in repr(x)] == [api.Rejected]
        assert sum("other" in repr(x) for x in told) == 4


@pytest.mark.parametrize("others_write", [False, True])
def test_other_writers_can_starve_a_follower_without_any_backlog(others_write):
    """So an unbounded backlog does not free Raft's theorem of that assumption. Each round delivers
    every message, and each write permits a compaction that restarts the transfer."""
    config = raft.Config(chunk_bytes=1, window=1, most_uncommitted=0)
    nodes = {n: raft.Node(n, voters=(1, 2, 3), config=config) for n in (1, 2, 3)}
    leader, early = nodes[1], {n: nodes[n] for n in (1, 2)}
    for n in (2, 1, 1):
        settle(early, n, nodes[n].timeout(raft.Timer.ELECTION))
    settle(early, 1, leader.propose(b"mine"))
    mine, flying = leader.state.commit, []
    for _ in range(200):
        effects = [*leader.give(raft.Compact(leader.state.commit, bytes(20), False))]
        effects += leader.timeout(raft.Timer.HEARTBEAT)
        effects += leader.propose(b"other") if others_write else ()
        arriving, flying = flying, [(1, e) for e in effects]
        for sender, e in arriving:
            if isinstance(e, raft.Send):
                flying += [(e.to, x) for x in nodes[e.to].receive(sender, e.message)]
    assert mine == 2
    assert (nodes[3].state.commit < mine) == others_write
