"""The election timeout: what a server does when it has heard no leader for too long (5.2).

**Book** ``docs/book/03_elections.md``. **Proof** ``proofs/impl/raft.py``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import SetTimer
from .elections import may_stand
from .pre_vote import _MOST_VETOES, poll
from .requests import ForgetLeader
from .server import Effects, Role, Server, Timer

__all__ = ["election_timeout", "forget_leader"]


def election_timeout(s: Server) -> tuple[Server, Effects]:
    """Start an election or a PreVote poll. The random part of the timeout must have passed as well
    as the minimum, and the server must be eligible."""
    if s.role is Role.LEADER:
        return s, ()  # an old timer
    if s.recent:
        return replace(s, recent=False), (SetTimer(Timer.ELECTION, 0, s.config.election_ticks),)
    if not may_stand(s) and s.vetoes < _MOST_VETOES:
        return s, ()
    return poll(s, skip=not s.config.pre_vote)


def forget_leader(s: Server, _: ForgetLeader) -> tuple[Server, Effects]:
    if s.role is not Role.FOLLOWER or s.config.lease_ticks:
        return s, ()
    return replace(s, leader=None, recent=False), ()
