"""Leader election (5.2, 5.4.1).

**Book** ``docs/book/03_elections.md``. **Proof** ``proofs/impl/raft.py``, above all ``one_vote``
and ``counted_votes``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import NodeId, Send
from .check_quorum import loyal, quorum_timer
from .log import Entry, Index, Term
from .messages import RequestVote, VoteReply
from .progress import Progress
from .replication import replicate
from .server import (
    Effects,
    Reads,
    Role,
    Server,
    append_own,
    election_timer,
    heartbeat_timer,
    members,
)
from .terms import adopt

__all__ = ["campaign", "may_stand", "on_request_vote", "on_vote_reply", "up_to_date", "voters"]


def campaign(s: Server, handed_over: bool = False) -> tuple[Server, Effects]:
    """Start an election in the next term, and vote for this server (5.2)."""
    s = replace(
        s,
        term=s.term + 1,
        voted_for=s.me,
        role=Role.CANDIDATE,
        leader=None,
        recent=False,
        votes=frozenset({s.me}),
    )
    s, effects = become_leader_if_elected(s)
    if s.role is Role.LEADER:
        return s, effects
    ask = RequestVote(s.term, s.log.last_index, s.log.last_term, handed_over)
    return s, (election_timer(s), *[Send(to, ask) for to in voters(s)])


def may_stand(s: Server) -> bool:
    """Whether this server may be a candidate: it is a voter, or was one before a configuration that
    is not known to be committed. In that case its log may be the only one that can win, although it
    does not count its own vote (thesis, 4.2.2). In the proof, a contract stands for it."""
    if not s.counts:
        return False
    for placed in reversed(s.configurations):
        if placed.configuration.votes(s.me):
            return True
        if placed.index <= s.commit:
            break
    return False


def voters(s: Server) -> tuple[NodeId, ...]:
    """Return the other voters, which a candidate asks for votes."""
    return tuple(n for n in s.others if s.configuration.votes(n))


def on_request_vote(s: Server, sender: NodeId, m: RequestVote) -> tuple[Server, Effects]:
    """RequestVote RPC: grant one vote per term, and only for a log that is at least as up to date.

    It does not matter whether the two servers consider each other members (thesis, 4.1): a voter
    that has not heard of its promotion may be needed. The candidate knows whose votes count.

    A leadership transfer overrides stickiness only towards leaders of earlier terms. In the
    candidate's own term another server may already have won, and hold a lease (6.4.1).
    """
    if m.term >= s.term and loyal(s) and not (m.handed_over and m.term > s.term):
        return s, ()
    s = adopt(s, m.term)
    granted = (
        m.term == s.term
        and s.voted_for in (None, sender)
        and up_to_date(s, m.last_index, m.last_term)
        and s.counts
    )
    reply = Send(sender, VoteReply(s.term, granted))
    if not granted:
        return s, (reply,)
    s = replace(s, voted_for=sender, recent=s.recent and not m.handed_over)
    return s, (election_timer(s), reply)


def up_to_date(s: Server, last_index: Index, last_term: Term) -> bool:
    """Whether a log with this last entry is at least as up to date as this server's (5.4.1)."""
    return (last_term, last_index) >= (s.log.last_term, s.log.last_index)


def on_vote_reply(s: Server, sender: NodeId, m: VoteReply) -> tuple[Server, Effects]:
    s = adopt(s, m.term)
    if not m.granted or m.term != s.term or s.role is not Role.CANDIDATE:
        return s, ()
    return become_leader_if_elected(replace(s, votes=s.votes | {sender}))


def become_leader_if_elected(s: Server) -> tuple[Server, Effects]:
    """Become the leader if a quorum has voted.

    The followers' logs are still unknown, so probing starts at the end of this log, with no match
    assumed. A no-op of the new term comes first, because earlier entries can only be committed
    through it (5.4.2, 8).
    """
    if not s.configuration.quorum(s.votes):
        return s, ()
    begin = Progress(next=s.log.last_index + 1)
    s = replace(
        s,
        role=Role.LEADER,
        leader=s.me,
        recent=False,
        transfer=None,
        vetoes=0,
        progress=tuple((n, begin) for n in members(s)),
        reads=Reads(first=s.log.last_index + 1),
    )
    s, sent = replicate(append_own(s, Entry(s.term, None)))
    return s, (heartbeat_timer(s), *quorum_timer(s), *sent)
