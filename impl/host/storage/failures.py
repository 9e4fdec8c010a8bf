"""What can be wrong with stable storage. After either of these a host stops."""

from __future__ import annotations

__all__ = ["Damaged", "DiskFull", "StorageFailure", "StoreMissing"]


class StorageFailure(Exception):
    """Storing did not succeed, and nobody knows what is on the disk now: a disk is full, or an
    operation failed. The store takes nothing more. The remedy is to mend the disk and to start
    again.

    Above all, a failed ``fsync`` is not tried again: the system may have marked the pages that it
    could not write as clean, and the second call then succeeds without having stored anything. For
    the same reason who starts again does not rely on what is read then: it may be in memory alone,
    and is written anew (:mod:`.file_systems` has what each file system does, and the sources).
    """


class DiskFull(StorageFailure):
    """There is no space left."""


class Damaged(Exception):
    """What was stored once is not there any more, or not as it was. ``file`` and ``offset`` say
    where. A server must not go on without it: it may have promised something. The remedy is to
    take the server out of the cluster and to let it join again as a new one."""

    def __init__(self, file: str, offset: int, what: str) -> None:
        super().__init__(f"{file}:{offset}: {what}")
        self.file, self.offset, self.what = file, offset, what


class StoreMissing(Damaged):
    """There is none in this directory, or it has lost the file that says whose it is."""

    def __init__(self, place: str) -> None:
        super().__init__("identity", 0, "it is missing")
        self.args = (
            f"there is no store in {place}, or not the whole of it. A server that has never run is "
            "started with --new; one that has lost its disk must join as another server",
        )
