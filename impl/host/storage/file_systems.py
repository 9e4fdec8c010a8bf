"""What families of file systems do when a sync fails, or was never asked for.

A failed ``fsync`` says that what was written may not be on the disk. It does not say what is read
afterwards, nor what the next ``fsync`` will write. That is what families differ in:

======  =====================  ==================  =======================  =================
family  what is read then      the next sync       on the disk              names, unsynced
======  =====================  ==================  =======================  =================
ext4    what was written       writes none of it   each sector, old or new  the first changes
XFS     what was written       writes none of it   each sector, old or new  the first changes
Btrfs   what was there before  has nothing to do   what was there before    any of them
ZFS     what was written       writes it, later    each sector, old or new  the first changes
APFS    either                 writes it, if read  each sector, old or new  any of them
======  =====================  ==================  =======================  =================

**When the sync of a directory fails**, a file system cannot write its own records. Each of them
takes no change then until it is mounted again: ext4 and Btrfs can still be read, XFS cannot, and a
pool of ZFS waits to be cleared.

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

__all__ = ["Family", "PagesAfterFailedSync"]


class PagesAfterFailedSync(Enum):
    """What becomes of the pages that a sync could not write."""

    CLEAN = "they keep what was written, and pass for stored"
    DROPPED = "what was there before is read again"
    DIRTY = "they keep what was written, and are written with the next sync"


class Family(Enum):
    """``POSIX`` is none of them: it keeps what it must, and loses whatever any of them may."""

    POSIX = "POSIX"
    EXT4 = "ext4"
    XFS = "XFS"
    BTRFS = "Btrfs"
    ZFS = "ZFS"
    APFS = "APFS"

    @property
    def preserves_directory_order(self) -> bool:
        """Whether of changes of names that were not synced the first ones survive."""
        return self in (Family.EXT4, Family.XFS, Family.ZFS)

    @property
    def is_readable_after_abort(self) -> bool:
        """Whether it can be read after it could not write its own records."""
        return self not in (Family.XFS, Family.ZFS)

    def pages_after_failed_sync(self, gone: bool) -> PagesAfterFailedSync:
        """What a failed sync leaves; ``gone``: the device did not answer at all."""
        match self:
            case Family.POSIX | Family.EXT4 | Family.XFS:
                return PagesAfterFailedSync.CLEAN
            case Family.BTRFS:
                return PagesAfterFailedSync.DROPPED
            case Family.ZFS:
                return PagesAfterFailedSync.DIRTY
            case Family.APFS:
                return PagesAfterFailedSync.DROPPED if gone else PagesAfterFailedSync.DIRTY
