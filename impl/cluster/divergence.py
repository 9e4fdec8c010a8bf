"""Detect that two servers have committed different entries at one log index.

Raft rules this out, unless a disk goes back: an older copy of a data directory and a server that
lagged can form a majority that lacks acknowledged writes. Once their logs have grown again, the
lengths that :mod:`.stale_disk_detection` compares show nothing. So a server that knows of the lost
entries compares terms, in two ways:

- It checks what a leader sends against its own committed entries, before the Raft core sees it.
- Servers exchange the index at which each term starts, as in Kafka's leader epoch cache (KIP-101).
  That outlasts compaction, so a snapshot does not hide the difference. A checksum tells two leaders
  of one term apart, which a forgotten vote makes possible.
"""

from __future__ import annotations

import zlib
from bisect import bisect_left

from msgspec import Struct

from ..address import format_server_name
from ..core import NodeId, ProtocolError
from ..raft.log import Log
from ..raft.messages import AppendEntries, InstallSnapshot
from .durable_state import LogPosition

__all__ = [
    "CommittedLogSummary",
    "LogsDiverged",
    "TermStart",
    "extend_term_starts",
    "find_conflict_with_leader_log",
    "find_first_divergent_index",
]

MOST_TERMS = 64


class TermStart(Struct, frozen=True, array_like=True):
    """The first entry of a term, which is committed. It is a no-op, so ``checksum`` is that of the
    term's second entry, or 0 unless that is a command. That entry need not be committed, because
    index and term identify it (5.3)."""

    term: int
    index: int
    checksum: int = 0


class CommittedLogSummary(Struct, frozen=True, array_like=True):
    """A summary of a replica's committed entries. ``starts`` may have gaps."""

    starts: list[TermStart]
    commit: LogPosition
    has_leader: bool

    @property
    def rank_for_surviving_divergence(self) -> tuple[bool, int, int]:
        return self.has_leader, self.commit.term, self.commit.index


class LogsDiverged(ProtocolError):
    """This server has committed entries that a peer contradicts, and must stop."""

    def __init__(self, me: NodeId, peer: NodeId, group: int, first: int, last: int) -> None:
        last = max(first, last)
        super().__init__(
            f"{format_server_name(me)} has committed entries {first} to {last} of group {group}, "
            f"and {format_server_name(peer)} has others in their place: the logs have diverged. "
            "The writes in these entries, and maybe earlier ones, are missing there, because a "
            "server was started from an older copy of its data or its disk lost writes"
        )
        self.peer, self.group = peer, group


def extend_term_starts(starts: list[TermStart], log: Log, commit: int) -> list[TermStart]:
    """Add the terms that start in the log, up to the commit index."""
    last, found = starts[-1] if starts else TermStart(0, 0), list[TermStart]()
    while commit > log.base and (term := log.term_at(commit)) > log.base_term:
        if term < last.term or (term == last.term and last.checksum):
            break
        first = bisect_left(range(commit), term, lo=log.base + 1, key=log.term_at)
        second = log.at(first + 1).payload if log.holds(first + 1, term) else None
        found.append(TermStart(term, first, zlib.crc32(second) if isinstance(second, bytes) else 0))
        commit = first - 1
    if not found:
        return starts
    return [*(x for x in starts if x.term < found[-1].term), *reversed(found)][-MOST_TERMS:]


def find_first_divergent_index(
    ours: CommittedLogSummary, theirs: CommittedLogSummary
) -> int | None:
    """Return the first index at which two histories are known to differ, or None."""
    shared = set(ours.starts) & set(theirs.starts)
    here, there = ([x for x in h.starts if x not in shared] for h in (ours, theirs))
    conflicts = [
        min(a.index, b.index)
        for a in _list_known_log_positions(here, ours.commit)
        for b in _list_known_log_positions(there, theirs.commit)
        if (a.term < b.term and a.index >= b.index) or (a.term > b.term and a.index <= b.index)
    ]
    for a in here:
        for b in there:
            if a.term == b.term and a.index != b.index:
                conflicts.append(min(a.index, b.index))
            elif a.term == b.term and a.checksum and b.checksum:
                conflicts.append(a.index + 1)
    return min(conflicts, default=None)


def _list_known_log_positions(starts: list[TermStart], commit: LogPosition) -> list[LogPosition]:
    return [*(LogPosition(x.term, x.index) for x in starts), commit]


def find_conflict_with_leader_log(
    log: Log, commit: int, m: AppendEntries | InstallSnapshot
) -> int | None:
    """Return the first index up to ``commit`` at which a message contradicts the log, or None. The
    sender's term must not be stale, because only then must it have all committed entries (5.4)."""

    def differs(index: int, term: int) -> bool:
        if index < log.base:
            return term > log.base_term
        return index <= commit and term != log.term_at(index)

    if isinstance(m, InstallSnapshot):
        is_older = m.last_index > commit and m.last_term < log.term_at(commit)
        return min(m.last_index, commit) if is_older or differs(m.last_index, m.last_term) else None
    if differs(m.prev_index, m.prev_term):
        return m.prev_index
    for index, entry in zip(range(m.prev_index + 1, commit + 1), m.entries, strict=False):
        if differs(index, entry.term) or (index > log.base and entry != log.at(index)):
            return index
    return None
