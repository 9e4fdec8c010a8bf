"""The scenarios of the book's experiments: an opening of fixed steps, and what may follow it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from book_hosts import (
    FailingWrite,
    Limits,
    MultiPaxosServers,
    PaxosServers,
    RaftServers,
    Restart,
    SessionServers,
)
from msgspec.structs import replace

from ballotproof.impl.core import TimerExpired
from ballotproof.impl.paxos import single_decree
from ballotproof.impl.paxos.multi import server as multi
from ballotproof.impl.raft.config import FIGURE_2
from ballotproof.impl.raft.requests import (
    ChangeMembership,
    Compact,
    Propose,
    Read,
    Remove,
    Transfer,
)
from ballotproof.impl.raft.server import Timer
from ballotproof.impl.raft.sessions import Open, Perform, encode

Move = tuple[int, Any] | tuple[int, int, str]
"""A server and its input; or a sender, a recipient and the class of the latest such message."""


@dataclass(frozen=True)
class Scenario:
    """``limits`` has an item for each server. Messages that the opening leaves over are lost."""

    summary: str
    limits: tuple[Limits, ...]
    opening: tuple[Move, ...] = ()
    settings: Any = FIGURE_2
    cluster: type[Any] = RaftServers

    def may_reach(self, function: str) -> bool:
        """Return False only if no run calls the function with this path below ``impl``."""
        inputs = [*(x[1] for x in self.opening), *(x for each in self.limits for x in each.inputs)]
        if function in NEEDED_REQUESTS:
            return any(isinstance(x, NEEDED_REQUESTS[function]) for x in inputs)
        clusters = (x for start, x in CLUSTERS.items() if function.startswith(start))
        return issubclass(self.cluster, next(clusters))


CLUSTERS: dict[str, type[Any]] = {
    "raft.sessions.": SessionServers,
    "raft.": RaftServers,
    "paxos.single_decree.": PaxosServers,
    "paxos.multi.": MultiPaxosServers,
}
NEEDED_REQUESTS: dict[str, type[Any]] = {
    "raft.membership.change_membership": ChangeMembership,
    "raft.membership.changed": ChangeMembership,
    "raft.reads.is_ready": Read,
    "raft.reads.read": Read,
    "raft.snapshots.on_install_snapshot": Compact,
    "raft.transfer.transfer": Transfer,
}
"""Functions that are called only after such a request."""

ELECTION, HEARTBEAT = TimerExpired(Timer.ELECTION), TimerExpired(Timer.HEARTBEAT)
RESTART = Restart()
A = Propose(b"a")
FIRST, SECOND = Propose(encode(Perform(2, 1, 1, b"a"))), Propose(encode(Perform(2, 2, 2, b"b")))
PIPELINED = replace(FIGURE_2, window=2, backtrack=True)
LEASES = replace(FIGURE_2, check_quorum=True, lease_ticks=80)


def votes(candidate: int, *voters: int) -> tuple[Move, ...]:
    asked = (((candidate, x, "RequestVote"), (x, candidate, "VoteReply")) for x in voters)
    return tuple(move for pair in asked for move in pair)


def elect(candidate: int, *voters: int) -> tuple[Move, ...]:
    return ((candidate, ELECTION), *votes(candidate, *voters))


def copy(leader: int, follower: int) -> tuple[Move, ...]:
    return ((leader, follower, "AppendEntries"), (follower, leader, "AppendReply"))


def removal(*servers: int) -> ChangeMembership:
    return ChangeMembership(tuple(map(Remove, servers)))


def stands(*terms: int, also: tuple[Any, ...] = (), entries: int = 1) -> Limits:
    return Limits((ELECTION, *also), terms, entries)


def ballot(leader: int, acceptor: int) -> tuple[Move, ...]:
    """Phase 1 of Paxos, in which the leader's own promise comes first."""
    asked = (((leader, x, "Prepare"), (x, leader, "Promise")) for x in (leader, acceptor))
    return tuple(move for pair in asked for move in pair)


def choose(leader: int, acceptor: int) -> tuple[Move, ...]:
    asked = (((leader, x, "Accept"), (x, leader, "Accepted")) for x in (leader, acceptor))
    return tuple(move for pair in asked for move in pair)


MULTI = multi.Options(window=1, most_entries=1, most_waiting=1)
MULTI_ELECTION = TimerExpired(multi.Timer.ELECTION)

SCENARIOS = {
    "even-cluster": Scenario(
        "s1 and s2 may stand in term 1, among four servers",
        (stands(1), stands(1), Limits(entries=0), Limits(entries=0)),
    ),
    "two-candidates": Scenario("s1 and s2 may stand in term 1", (stands(1), stands(1), Limits())),
    "failing-write": Scenario(
        "s1 and s2 may stand in term 1, and s3 may crash in a write",
        (stands(1), stands(1), Limits((FailingWrite(),))),
    ),
    "pre-vote": Scenario(
        "s1 and s2 may poll and stand in term 1",
        (stands(1), stands(1), Limits()),
        settings=replace(FIGURE_2, pre_vote=True),
    ),
    "diverged-logs": Scenario(
        "s1 and s2 have each led alone; s2 may stand in term 3",
        (Limits(terms=(1,), entries=2), stands(3, entries=2), Limits(entries=2)),
        (*elect(1, 2), *elect(2, 3), (2, RESTART)),
    ),
    "stale-candidate": Scenario(
        "s1 may stand in term 1, and s3 in term 2",
        (Limits((ELECTION,), (1,), last_term=1), Limits(), stands(2)),
    ),
    "figure-8": Scenario(
        "s1 and s3 have each led alone; s1 may stand in term 3, and s3 in term 4",
        (Limits((ELECTION,), (3,), 2, last_term=3), Limits(entries=2), stands(4, entries=2)),
        (
            *elect(1, 2),
            (3, ELECTION),
            *elect(3, 2),
            (3, RESTART),
            (3, 1, "RequestVote"),
        ),
    ),
    "pipeline": Scenario(
        "s1 leads term 1 and may get two commands; s2 may stand in term 2",
        (Limits((A,), (1,), 3, last_term=1), stands(2, entries=3), Limits(entries=0)),
        (*elect(1, 2), *copy(1, 2)),
        PIPELINED,
    ),
    "restart": Scenario(
        "s1 has led term 1 alone and may restart; s2 may stand in term 2",
        (Limits((RESTART,), (1,)), stands(2), Limits()),
        elect(1, 2),
    ),
    "late-snapshot": Scenario(
        "s1 has compacted its log while s3 was away, and may get a command",
        (Limits((A, HEARTBEAT), (1,), 2), Limits(), Limits(entries=2)),
        (*elect(1, 2), *copy(1, 2), (1, Compact(1, b"\x01"))),
    ),
    "two-at-once": Scenario(
        "s1 leads term 1 and may remove both others; s2 may stand in term 2",
        (Limits((removal(2, 3),), (1,), 3), stands(2, entries=2), Limits()),
        (*elect(1, 2), *copy(1, 2)),
    ),
    "early-change": Scenario(
        "s1 has begun to remove s4; s2 leads term 2 and may remove s1; s1 may stand in term 3",
        (
            stands(3, entries=3),
            Limits((removal(1),), (2,), 3),
            Limits(),
            Limits(entries=3),
        ),
        (
            *elect(1, 2, 3),
            (1, 4, "AppendEntries"),
            *copy(1, 2),
            *copy(1, 3),
            (1, removal(4)),
            *elect(2, 3, 4),
            (2, 1, "RequestVote"),
        ),
    ),
    "deposed-leader": Scenario(
        "s2 has replaced s1 unnoticed and applied two entries; s1 may get a read",
        (Limits((Read(2),), (1,), 2, rounds=1), Limits(terms=(2,), entries=2), Limits(entries=2)),
        (*elect(1, 2), *copy(1, 2), *elect(2, 3), *copy(2, 3), *copy(2, 3), *copy(2, 3)),
    ),
    "new-leader": Scenario(
        "s1 has applied its first entry; s2 leads term 2 and may get a read",
        (Limits(terms=(1,)), Limits((Read(1),), (2,), 2, rounds=1), Limits(entries=2)),
        (*elect(1, 2), *copy(1, 2), *elect(2, 3)),
    ),
    "lease-and-transfer": Scenario(
        "s1 had a lease, and s2 has taken over and applied two entries; s1 may get a read",
        (Limits((Read(2),), (1,), 2, rounds=2), Limits(terms=(2,), entries=2), Limits(entries=2)),
        (
            (2, ELECTION),
            (1, ELECTION),
            *elect(1, 2),
            (1, HEARTBEAT),
            (1, 3, "AppendEntries"),
            *copy(1, 2),
            (1, Transfer(2)),
            (1, 2, "TimeoutNow"),
            *votes(2, 3),
            *copy(2, 3),
        ),
        LEASES,
    ),
    "late-retry": Scenario(
        "a client has sent two commands, and each may arrive again",
        (Limits((FIRST, SECOND), (1,), 6),),
        ((1, ELECTION), (1, Propose(encode(Open()))), (1, FIRST), (1, SECOND)),
        cluster=SessionServers,
    ),
    "second-proposer": Scenario(
        "s1 has learned a; s3 may propose b",
        (Limits(terms=(1,)), Limits(), Limits((single_decree.Propose(b"b"),), (1,))),
        ((1, single_decree.Propose(b"a")), *ballot(1, 2), *choose(1, 2)),
        cluster=PaxosServers,
    ),
    "second-leader": Scenario(
        "s1 has executed a in slot 1; s3 may start a ballot and get b",
        (Limits(terms=(1,)), Limits(), Limits((MULTI_ELECTION, multi.Propose(b"b")), (1,))),
        ((1, MULTI_ELECTION), *ballot(1, 2), (1, multi.Propose(b"a")), *choose(1, 2)),
        MULTI,
        MultiPaxosServers,
    ),
    "outdated-vote": Scenario(
        "only s1 has voted for a; s3 leads a higher ballot and may get b",
        (Limits(terms=(1,)), Limits(), Limits((multi.Propose(b"b"),), (1,))),
        (
            (1, MULTI_ELECTION),
            *ballot(1, 2),
            (1, multi.Propose(b"a")),
            (1, 1, "Accept"),
            (3, MULTI_ELECTION),
            *ballot(3, 2),
        ),
        MULTI,
        MultiPaxosServers,
    ),
}

WITHOUT_A_CHAPTER = {
    "contested-transfer": Scenario(
        "s1 leads term 1 and may hand over to s2; s3 may stand in term 2",
        (Limits((Transfer(2),), (1,)), Limits(terms=(2,), entries=2), stands(2, entries=2)),
        (*elect(1, 2), (1, 3, "AppendEntries"), *copy(1, 2)),
    ),
    "two-leaders": Scenario(
        "s1 and then s3 have each won a ballot, and may each get a command",
        (Limits((multi.Propose(b"a"),), (1,)), Limits(), Limits((multi.Propose(b"b"),), (1,))),
        ((1, MULTI_ELECTION), *ballot(1, 2), (3, MULTI_ELECTION), *ballot(3, 2)),
        MULTI,
        MultiPaxosServers,
    ),
}
"""Races that random runs seldom complete."""
SCENARIOS |= WITHOUT_A_CHAPTER
