"""Raft's messages: each RPC is a request message and a reply. The host supplies the sender.

**Book** ``docs/book/01_state.md``. **Proof** ``proofs/impl/raft.py``.
"""

from __future__ import annotations

from msgspec import Struct

from .configuration import Configuration
from .log import Data, Entry, Index, Term

__all__ = [
    "AppendEntries",
    "AppendReply",
    "InstallSnapshot",
    "Message",
    "PreVote",
    "PreVoteReply",
    "Refused",
    "RequestVote",
    "SnapshotReply",
    "TimeoutNow",
    "VoteReply",
]


# ------------------------------------------------------------------------------- elections
class RequestVote(Struct, frozen=True, tag=True):
    """A candidate asks for a vote, and reports where its log ends. ``handed_over`` marks a
    leadership transfer, which overrides leader stickiness (thesis, 4.2.3)."""

    term: Term
    last_index: Index
    last_term: Term
    handed_over: bool = False


class VoteReply(Struct, frozen=True, tag=True):
    term: Term
    granted: bool


class PreVote(Struct, frozen=True, tag=True):
    """Asks whether the receiver would vote in this term, the sender's next one (thesis, 9.6)."""

    term: Term
    last_index: Index
    last_term: Term


class PreVoteReply(Struct, frozen=True, tag=True, omit_defaults=True):
    """A grant carries the term that was asked about, and a refusal the replier's own term.

    A refusal in term 0 with ``removed_by`` only says that the receiver is no member at that
    committed index. A server that does not know this field ignores such a reply.
    """

    term: Term
    granted: bool
    removed_by: Index = 0


class TimeoutNow(Struct, frozen=True, tag=True):
    """A leader asks its successor to start an election at once (thesis, 3.10)."""

    term: Term


# ----------------------------------------------------------------------------- replication
class AppendEntries(Struct, frozen=True, tag=True):
    """A leader sends the entries after ``prev_index``, or none as a heartbeat.

    ``round`` counts the rounds in which the leader has asked to confirm its leadership.
    """

    term: Term
    prev_index: Index
    prev_term: Term
    entries: tuple[Entry, ...]
    commit: Index
    round: int = 0


class Refused(Struct, frozen=True):
    """The details of a rejected append: the entry at ``prev_index`` did not match. The logs can
    agree at most up to ``hint_index``, where the follower's entry has ``hint_term``."""

    prev_index: Index
    hint_index: Index
    hint_term: Term


class AppendReply(Struct, frozen=True, tag=True):
    """The reply to an append.

    On success, the follower's log is known to match the leader's up to ``match``. ``round`` is
    copied from the request. ``counts`` is False if the follower has lost a disk, and so may have
    made promises that it does not remember.
    """

    term: Term
    success: bool
    match: Index
    refused: Refused | None = None
    round: int = 0
    counts: bool = True


class InstallSnapshot(Struct, frozen=True, tag=True):
    """A chunk of a snapshot: the bytes from ``offset`` on, out of ``size`` in total (7)."""

    term: Term
    last_index: Index
    last_term: Term
    configuration: Configuration
    size: int
    offset: int
    data: Data
    round: int = 0


class SnapshotReply(Struct, frozen=True, tag=True):
    """Reports the length of the received prefix of the snapshot that ends at ``last_index``. A
    complete snapshot is acknowledged with an :class:`AppendReply` instead."""

    term: Term
    last_index: Index
    received: int
    round: int = 0
    counts: bool = True


Message = (
    RequestVote
    | VoteReply
    | PreVote
    | PreVoteReply
    | TimeoutNow
    | AppendEntries
    | AppendReply
    | InstallSnapshot
    | SnapshotReply
)
"""What one server sends to another."""
