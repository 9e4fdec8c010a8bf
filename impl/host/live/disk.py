"""What a Raft server that runs keeps on its disk: what the core must not forget, and the lines of
its log that were to be written with it."""

from __future__ import annotations

from pathlib import Path

from msgspec import Struct

from ...raft import records
from ..storage.files import RealFiles
from ..storage.kept import Format, Kept
from ..storage.owner import Owner
from .journal import TimestampedLines

__all__ = ["Disk", "StepRecord", "StoredState", "open_disk"]


class StoredState(Struct, frozen=True):
    """All that was stored. ``stamp`` is of the last step."""

    durable: records.Durable = records.Durable()
    stamp: TimestampedLines = TimestampedLines()


class StepRecord(Struct, frozen=True):
    """What one step stores."""

    record: records.Record
    stamp: TimestampedLines


def apply_record(stored: StoredState, step: StepRecord) -> StoredState:
    return StoredState(records.written(stored.durable, step.record), step.stamp)


FORM = Format(StoredState(), StepRecord, apply_record)

Disk = Kept[StoredState, StepRecord]


def open_disk(directory: Path, identity: str, *, new: bool, owner: Owner | None = None) -> Disk:
    """The disk of this server; ``new``: it has none yet, and never had one.

    **Errors** StorageFailure, Damaged; also if a server that is not new has no store, or if the
    store is another server's, or of another cluster.
    """
    files = RealFiles(directory)
    start = Kept.create if new else Kept.open
    try:
        return start(FORM, files, identity.encode(), owner=owner)
    except BaseException:
        files.close()
        raise
