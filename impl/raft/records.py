"""A server's durable state, and the records that update it.

**Book** ``docs/book/08_recovery.md``. **Proof** ``proofs/impl/raft.py``, above all ``stored``.
"""

from __future__ import annotations

from msgspec import Struct

from ..core import NodeId
from .configuration import Configuration
from .log import Data, Entry, Index, Log, Term

__all__ = ["Durable", "Record", "Snapshot", "written"]

EMPTY = Log()


class Snapshot(Struct, frozen=True):
    """The state machine's opaque state after the entry at ``index``, with the term and the
    configuration at that entry."""

    index: Index
    term: Term
    configuration: Configuration
    data: Data


class Durable(Struct, frozen=True):
    """The state on a server's disk, by default empty. ``counts`` is permanently False if an earlier
    disk was lost (:mod:`.restart`)."""

    term: Term = 0
    voted_for: NodeId | None = None
    log: Log = EMPTY
    snapshot: Snapshot | None = None
    counts: bool = True


class Record(Struct, frozen=True):
    """The atomic change that one step makes to the disk.

    Term, vote and ``counts`` are always present. If there is a snapshot, it is applied next, and
    the log then begins at ``base``. Finally ``entries`` replace the log after index ``behind``; if
    that is None, the log is unchanged. A snapshot's data may be written elsewhere beforehand, as
    long as it takes effect only with this record.
    """

    term: Term
    voted_for: NodeId | None
    behind: Index | None = None
    entries: tuple[Entry, ...] = ()
    snapshot: Snapshot | None = None
    base: Index = 0
    counts: bool = True


def written(disk: Durable, record: Record) -> Durable:
    """Return the state of the disk after a record is written. To recover, start from ``Durable()``
    and replay all records in order."""
    log, snapshot = disk.log, disk.snapshot
    if record.snapshot is not None:
        snapshot = record.snapshot
        log = compact_log(log, snapshot, record.base)
    if record.behind is not None:
        log = log.with_entries(record.behind, record.entries)
    return Durable(record.term, record.voted_for, log, snapshot, record.counts)


def compact_log(log: Log, snapshot: Snapshot, base: Index) -> Log:
    """Compact a log up to ``base``, which is at most the snapshot's index. If the log lacks the
    snapshot's last entry, it has diverged, and is emptied."""
    if not log.holds(snapshot.index, snapshot.term):
        return log.compacted(snapshot.index, snapshot.term)
    return log.compacted(base, log.term_at(base)) if base > log.base else log
