"""The errors of stable storage. A host stops after any of them."""

from __future__ import annotations

__all__ = ["Damaged", "DiskFull", "StorageFailure", "StoreMissing"]


class StorageFailure(Exception):
    """A write failed, for example on a full disk, and the contents of the disk are unknown. The
    store accepts nothing more. Repair the disk and restart the server.

    In particular, a failed ``fsync`` is never retried. The kernel may have marked the unwritten
    pages as clean, so a second call would succeed without storing anything. For the same reason,
    recovery rewrites what it reads, which may exist only in the page cache
    (:mod:`.fsync_failure_behaviour` lists the behaviour of each file system, with sources).
    """


class DiskFull(StorageFailure):
    """There is no space left."""


class Damaged(Exception):
    """Stored data is missing or corrupt; ``file`` and ``offset`` say where. The server must not
    continue, because it may have lost a promise. Remove it from the cluster and add it as a new
    member."""

    def __init__(self, file: str, offset: int, what: str) -> None:
        super().__init__(f"{file}:{offset}: {what}")
        self.file, self.offset, self.what = file, offset, what


class StoreMissing(Damaged):
    """The directory has no store, or the store has lost its identity file."""

    def __init__(self, place: str) -> None:
        super().__init__("identity", 0, "it is missing")
        self.args = (
            f"there is no store in {place}, or not the whole of it. A server that has never run is "
            "started with --new; one that has lost its disk must join as another server",
        )
