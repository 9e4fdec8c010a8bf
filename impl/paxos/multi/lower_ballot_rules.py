"""The effect of a promise on lower ballots: refuse those of others, and give up one's own.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``votes_covered``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...core import NodeId, Send
from ..ballot import Ballot
from .leaders import step_down
from .messages import Refused
from .server import Effects, Server

__all__ = ["abandon_own_lower_ballot", "refuse_lower_ballot"]


def refuse_lower_ballot(s: Server, sender: NodeId, ballot: Ballot) -> Effects:
    """Return the refusal for a ballot below the promise, and no effects for any other."""
    promised = s.durable.promised
    if promised is None or ballot >= promised:
        return ()
    return (Send(sender, Refused(ballot, promised)),)


def abandon_own_lower_ballot(s: Server, ballot: Ballot) -> tuple[Server, Effects]:
    """Give up this server's own ballot if it is lower than the given one, and any poll."""
    if s.me in s.backers and ballot.leader != s.me:
        s = replace(s, backers=frozenset[NodeId]())
    if s.leading is None or s.leading.ballot >= ballot:
        return s, ()
    return step_down(replace(s, seen=max(s.seen, ballot.round)))
