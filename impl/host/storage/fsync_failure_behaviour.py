"""How file systems behave after a failed or missing ``fsync``.

A failed ``fsync`` means that written data may not be on the disk. File systems differ in what is
read afterwards, and in what the next ``fsync`` writes:

======  =====================  ==================  =======================  =================
family  what is read then      the next sync       on the disk              names, unsynced
======  =====================  ==================  =======================  =================
ext4    what was written       writes none of it   each sector, old or new  the first changes
XFS     what was written       writes none of it   each sector, old or new  the first changes
Btrfs   what was there before  has nothing to do   what was there before    any of them
ZFS     what was written       writes it, later    each sector, old or new  the first changes
APFS    either                 writes it, if read  each sector, old or new  any of them
======  =====================  ==================  =======================  =================

**When the sync of a directory fails**, the file system cannot write its own metadata, and accepts
no change until it is remounted. ext4 and Btrfs can still be read, XFS cannot, and a ZFS pool is
suspended until it is cleared.

**Sources** ext4, XFS, Btrfs: A. Rebello and others, "Can Applications Recover from fsync
Failures?", USENIX ATC 2020, and the model that its authors published
(https://github.com/WiscADSL/cuttlefs, ``fsyncs.py``). ZFS: zpoolprops(7), ``failmode``, and
https://github.com/openzfs/zfs/pull/17398. APFS is not published; this is what XNU does with the
pages of any file system (``cluster_ioerror`` in ``bsd/vfs/vfs_cluster.c``): they stay as they were,
to be written again, or are dropped if the device is gone. Names: the journals of ext4 and XFS, and
the transaction groups of ZFS, keep the order of changes; Btrfs does not (T. S. Pillai and others,
"All File Systems Are Not Created Equal", OSDI 2014); of APFS nothing is known. Of data that was
written and not synced any sectors may be left, with all of them: that is more than most lose.
"""

from __future__ import annotations

from enum import Enum

__all__ = ["FileSystemKind", "PagesAfterFailedSync"]


class PagesAfterFailedSync(Enum):
    """What happens to the cached pages that a sync could not write."""

    CLEAN = "they keep what was written, and pass for stored"
    DROPPED = "what was there before is read again"
    DIRTY = "they keep what was written, and are written with the next sync"


class FileSystemKind(Enum):
    """A file system. ``POSIX`` is the worst case: it loses whatever any of the others may lose."""

    POSIX = "POSIX"
    EXT4 = "ext4"
    XFS = "XFS"
    BTRFS = "Btrfs"
    ZFS = "ZFS"
    APFS = "APFS"

    @property
    def preserves_directory_order(self) -> bool:
        """Whether the unsynced directory changes that survive a crash are always a prefix."""
        return self in (FileSystemKind.EXT4, FileSystemKind.XFS, FileSystemKind.ZFS)

    @property
    def is_readable_after_metadata_failure(self) -> bool:
        """Whether it can still be read after it failed to write its own metadata."""
        return self not in (FileSystemKind.XFS, FileSystemKind.ZFS)

    def pages_after_failed_sync(self, gone: bool) -> PagesAfterFailedSync:
        """Return the fate of unwritten pages; ``gone`` means that the device did not respond."""
        match self:
            case FileSystemKind.POSIX | FileSystemKind.EXT4 | FileSystemKind.XFS:
                return PagesAfterFailedSync.CLEAN
            case FileSystemKind.BTRFS:
                return PagesAfterFailedSync.DROPPED
            case FileSystemKind.ZFS:
                return PagesAfterFailedSync.DIRTY
            case FileSystemKind.APFS:
                return PagesAfterFailedSync.DROPPED if gone else PagesAfterFailedSync.DIRTY
