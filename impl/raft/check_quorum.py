"""Leader stickiness and CheckQuorum (thesis, 4.2.3 and 6.2).

A server that hears from a leader is *loyal*: it helps to elect no other. A leader that does not
hear from a quorum steps down.

Each rule is harmful without the other. Stickiness alone keeps a leader in office that cannot reach
a quorum. Stepping down alone lets a partitioned server depose a leader that all others still hear.

**Book** ``docs/book/07_stable_leaders.md``. **Proof** ``proofs/impl/raft.py``, above all
``answerers_loyal``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import NodeId, SetTimer
from .progress import Progress
from .server import (
    Effects,
    Role,
    Server,
    Timer,
    election_timer,
    progress_at,
    with_progress,
)

__all__ = ["contact", "heard", "loyal", "quorum_timeout", "quorum_timer"]


# ------------------------------------------------------------------------------- followers
def contact(s: Server, leader: NodeId) -> tuple[Server, Effects]:
    """Handle contact from the term's leader: follow it, and reset the election timer (5.2)."""
    recent = s.config.check_quorum
    if s.role is not Role.FOLLOWER or s.leader != leader or s.recent != recent or s.vetoes > 0:
        votes = frozenset[NodeId]() if s.role is Role.PRE_CANDIDATE else s.votes  # the poll is over
        s = replace(s, role=Role.FOLLOWER, leader=leader, recent=recent, votes=votes, vetoes=0)
    return s, (election_timer(s),)


def loyal(s: Server) -> bool:
    """Whether this server leads, or heard a leader within the minimum election timeout (4.2.3).

    A higher term in a request does not override this, because any partitioned server has one. Nor
    does having learned of a higher term since, because the old leader may still serve reads under
    its lease (6.4.1).
    """
    return s.config.check_quorum and (s.recent or s.role is Role.LEADER)


# --------------------------------------------------------------------------------- leaders
def quorum_timer(s: Server) -> Effects:
    """Set the timer for the next quorum check, one election timeout from now (6.2)."""
    if not s.config.check_quorum:
        return ()
    ticks = s.config.election_ticks
    return (SetTimer(Timer.QUORUM, ticks, ticks),)


def quorum_timeout(s: Server) -> tuple[Server, Effects]:
    """Step down unless a quorum has been heard since the last check (6.2)."""
    if s.role is not Role.LEADER:
        return s, ()  # an old timer
    active = frozenset(n for n, p in s.progress if (p.active and p.counts) or n == s.me)
    if not s.configuration.quorum(active):
        return replace(s, role=Role.FOLLOWER, leader=None), ()
    progress = tuple((n, replace(p, active=False)) for n, p in s.progress)
    return replace(s, progress=progress), quorum_timer(s)


def heard(s: Server, node: NodeId, round_: int, counts: bool) -> Server | None:
    """Record that a member replied to a message of this round in the leader's term. Return None if
    the reply must be ignored: it is from a non-member, or predates the loss of a disk."""
    p = progress_at(s, node)
    if p is None or (counts and not p.counts):
        return None
    if p.counts and not counts:
        p = Progress(next=s.log.last_index + 1, counts=False)  # it has lost its log
    elif round_ <= p.round and (p.active or not s.config.check_quorum):
        return s
    new = replace(p, active=s.config.check_quorum, round=max(round_, p.round))
    return with_progress(s, node, new)
