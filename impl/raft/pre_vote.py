"""PreVote (thesis, 9.6): poll the voters before starting an election.

Otherwise a partitioned server would return with a higher term, and depose a leader that all others
still hear. A reply promises nothing, and no term changes.

**Book** ``docs/book/07_stable_leaders.md``. **Proof** ``proofs/impl/raft.py``, above all
``counted_votes``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import NodeId, Send
from .check_quorum import loyal
from .elections import campaign, up_to_date, voters
from .messages import PreVote, PreVoteReply
from .server import Effects, Role, Server, election_timer
from .terms import adopt

__all__ = ["on_pre_vote", "on_pre_vote_reply", "poll"]

_MOST_VETOES = 4
"""After so many polls, a voter that could win would most likely have done so."""


def poll(s: Server, skip: bool = False) -> tuple[Server, Effects]:
    """Ask who would vote for this server in the next term. With ``skip``, or if its own vote is
    a quorum, start the election at once."""
    if skip or s.configuration.quorum(frozenset({s.me})):
        return campaign(s)
    s = replace(s, role=Role.PRE_CANDIDATE, leader=None, votes=frozenset({s.me}))
    ask = PreVote(s.term + 1, s.log.last_index, s.log.last_term)
    return s, (election_timer(s), *[Send(to, ask) for to in voters(s)])


def on_pre_vote(s: Server, sender: NodeId, m: PreVote) -> tuple[Server, Effects]:
    if m.term > s.term and loyal(s):
        return s, ()
    granted = m.term > s.term and up_to_date(s, m.last_index, m.last_term) and s.counts
    s, waits = _count_veto(s, m)
    return s, (*waits, Send(sender, PreVoteReply(m.term if granted else s.term, granted)))


def _count_veto(s: Server, m: PreVote) -> tuple[Server, Effects]:
    """Let a non-voter stand if its log keeps blocking a candidate that counts it as a voter.

    The candidate has an uncommitted promotion, which a later leader lacked. If only this server has
    that leader's entries, nobody else can win. It leads until it has committed them (4.2.2).
    """
    diverges = m.last_term < s.log.last_term and m.last_index > s.commit
    if not (diverges and s.counts) or s.configuration.votes(s.me) or s.vetoes >= _MOST_VETOES:
        return s, ()
    return replace(s, vetoes=s.vetoes + 1), (election_timer(s),)


def on_pre_vote_reply(s: Server, sender: NodeId, m: PreVoteReply) -> tuple[Server, Effects]:
    """Count a reply. A grant counts if it is for the next term, whatever the voter's own term. A
    refusal may reveal a higher term."""
    if not m.granted:
        s = replace(s, removed_by=max(s.removed_by, m.removed_by))
        return adopt(s, m.term), ()
    if s.role is not Role.PRE_CANDIDATE or m.term != s.term + 1:
        return s, ()
    s = replace(s, votes=s.votes | {sender})
    return campaign(s) if s.configuration.quorum(s.votes) else (s, ())
