"""A leader's view of a follower's progress, which controls what it may send (as in etcd).

**Book** ``docs/book/06_flow_control.md``. **Proof** ``proofs/impl/raft.py``, above all
``progress_true``.
"""

from __future__ import annotations

from bisect import bisect_right
from enum import Enum

from msgspec import Struct
from msgspec.structs import replace

from .log import Index
from .records import Snapshot

__all__ = ["Flow", "Progress", "Sending", "probing", "replicating", "succeeded"]


class Flow(Enum):
    """The flow control state of a follower."""

    PROBE = "probe"
    """It is unknown where its log diverges from the leader's: send one message, then wait."""
    REPLICATE = "replicate"
    """Entries before ``next`` are in flight: pipeline further ones, up to the window."""
    SNAPSHOT = "snapshot"
    """The entries that it lacks have been compacted: send a snapshot first."""


class Sending(Struct, frozen=True):
    """A snapshot transfer in progress. **Units** bytes: the acknowledged prefix, and those sent."""

    snapshot: Snapshot
    arrived: int = 0
    sent: int = 0


class Progress(Struct, frozen=True):
    """What a leader knows of a follower's log, and what is in flight to it."""

    next: Index = 1
    """The next index to send. It is a guess, and always above ``match``."""
    match: Index = 0
    """The follower has acknowledged the leader's log up to here. Only this counts for commits."""
    flow: Flow = Flow.PROBE
    paused: bool = False
    """Whether a probe or chunks are in flight, so that only a reply may have them sent again."""
    inflight: tuple[Index, ...] = ()
    """The last index of each unacknowledged message with entries, in order."""
    sending: Sending | None = None
    """The transfer of a snapshot, while ``flow`` is SNAPSHOT."""
    active: bool = False
    """Whether it has replied since the last quorum check."""
    round: int = 0
    """The latest round of leadership confirmation that it has acknowledged."""
    counts: bool = True
    """False if it has lost a disk, so that its replies count towards no quorum."""
    allowance: int = 0
    """Compaction keeps the entries that it needs while it is fewer than this many behind the last
    snapshot. It is 0 until the follower acknowledges a part of a snapshot."""
    furthest: tuple[Index, int] = (0, 0)
    """The index of a snapshot and an offset in it. Only a reply beyond them is progress."""
    backoff: int = 0
    """After a loss the window is smaller, until so many replies have acknowledged new entries."""


REPLIES_PER_SLOT = 16
"""How many replies widen the window by one message. Each loss wastes a window, so it is slow."""


def room_in(p: Progress, window: int) -> int:
    """Return how many more messages with entries may be in flight."""
    return max(1, window - p.backoff // REPLIES_PER_SLOT) - len(p.inflight)


def after_loss(p: Progress, window: int) -> Progress:
    """Halve a window that was full, as TCP does: it may be larger than the link's queue, and would
    then lose a part of every burst. Until it has recovered, each further loss halves what was in
    flight, since a few large messages can fill that queue too. Two are left as they are."""
    count = len(p.inflight)
    if count <= 2 or (p.backoff == 0 and room_in(p, window) > 0):
        return p
    return replace(p, backoff=REPLIES_PER_SLOT * (window - count // 2))


def probing(p: Progress, following: Index) -> Progress:
    """Switch to probing for the point where the logs diverge, starting at this index."""
    return replace(
        p,
        next=max(following, p.match + 1),
        flow=Flow.PROBE,
        paused=False,
        inflight=(),
        sending=None,
    )


def replicating(p: Progress) -> Progress:
    """Switch to pipelined replication, starting after the last matching index."""
    return replace(
        p, next=p.match + 1, flow=Flow.REPLICATE, paused=False, inflight=(), sending=None
    )


def succeeded(p: Progress, match: Index, base: Index) -> Progress:
    """Record that the follower's log matches up to ``match``. A snapshot transfer is finished once
    that reaches ``base``, where the leader's log begins."""
    if p.flow is Flow.REPLICATE:
        if p.backoff > 0 and match > p.match:
            p = replace(p, backoff=p.backoff - 1)
        match, inflight = max(match, p.match), p.inflight
        inflight = inflight[bisect_right(inflight, match) :]  # a contract stands for the search
        return replace(p, next=max(p.next, match + 1), match=match, inflight=inflight)
    if match > p.match:
        p = replace(p, next=max(p.next, match + 1), match=match)
    if p.flow is Flow.PROBE:
        return replicating(p)
    return replicating(p) if p.match >= base else p
