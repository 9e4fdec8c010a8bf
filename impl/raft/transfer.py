"""Leadership transfer (thesis, 3.10).

**Book** ``docs/book/07_stable_leaders.md``. **Proof** ``proofs/impl/raft.py``, above all
``transfers_revoke``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import NodeId, Send, SetTimer
from .elections import campaign, may_stand
from .messages import TimeoutNow
from .reads import revoke_lease
from .requests import Reason, Transfer
from .server import Effects, Role, Server, Timer, progress_at, rejected
from .terms import adopt

__all__ = ["hand_over", "on_timeout_now", "transfer", "transfer_timeout"]


def transfer(s: Server, asked: Transfer) -> tuple[Server, Effects]:
    """Step 1: stop accepting commands, so that the successor catches up. If it has not taken over
    after an election timeout, the leader resumes."""
    if s.role is not Role.LEADER:
        return s, rejected(s, asked, Reason.NO_LEADER)
    if s.transfer is not None:
        return s, rejected(s, asked, Reason.TRANSFER)
    if asked.to == s.me or not s.configuration.votes(asked.to):
        return s, rejected(s, asked, Reason.INVALID)
    s = replace(s, transfer=asked.to, reads=revoke_lease(s.reads))
    ticks = s.config.election_ticks
    return s, (SetTimer(Timer.TRANSFER, ticks, ticks),)


def hand_over(before: Server, s: Server) -> Effects:
    """Steps 2 and 3: once the successor has the whole log, tell it to start an election."""
    to = s.transfer
    if to is None or not is_caught_up(s, to):
        return ()
    if before.transfer == to and is_caught_up(before, to):
        return ()  # it has already been told
    return (Send(to, TimeoutNow(s.term)),)


def is_caught_up(s: Server, node: NodeId) -> bool:
    p = progress_at(s, node)
    return p is not None and p.match == s.log.last_index


def transfer_timeout(s: Server) -> tuple[Server, Effects]:
    """Abort the transfer, and accept commands again."""
    return (s if s.transfer is None else replace(s, transfer=None)), ()


def on_timeout_now(s: Server, _: NodeId, m: TimeoutNow) -> tuple[Server, Effects]:
    """Start an election at once, as on a timeout, but without PreVote."""
    s = adopt(s, m.term)
    if m.term != s.term or s.role in (Role.LEADER, Role.CANDIDATE):
        return s, ()  # a stale message, or it is already campaigning
    if not may_stand(s):
        return s, ()
    return campaign(s, handed_over=True)
