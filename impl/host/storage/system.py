"""What the store asks of the operating system, and what the system says about it.

Each assumption stands here with its source, so that whoever ports the store finds them together.
"""

from __future__ import annotations

import errno
import os
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING

from .failures import StorageFailure

UNIX = find_spec("fcntl") is not None and hasattr(os, "pwrite")
"""https://docs.python.org/3/library/fcntl.html and os.html#os.pwrite: "Availability: Unix"."""

if TYPE_CHECKING or UNIX:
    import fcntl

__all__ = [
    "explain_unsupported_platform",
    "lock_file",
    "make_directory",
    "sync_directory",
    "sync_to_disk",
]

NOT_KNOWN = {errno.ENOTSUP, errno.EOPNOTSUPP, errno.ENOTTY, errno.EINVAL}
"""How a volume answers a command that it does not know. Volumes behind SMB say ENOTSUP to
F_FULLFSYNC (https://github.com/golang/go/issues/64215), some external drives ENOTTY
(https://github.com/bitcoin/bitcoin/pull/26534)."""


def explain_unsupported_platform() -> str | None:
    """Why nothing can be stored on this system, if that is so: to be told before anything else."""
    if not UNIX:
        return (
            "servers store what they must not lose with system calls that only Unix has (fcntl, "
            "pwrite). They run on Linux and macOS; on Windows, start them in WSL or a container"
        )
    return None


def lock_file(path: Path) -> tuple[int, bool]:
    """Lock this file, which is made if need be; a descriptor that holds the lock until it is
    closed, and whether the file was made.

    flock(2): who finds it locked gets EWOULDBLOCK; any other error is one, as ENOLCK on NFS without
    a lock manager. Who had the lock before may have removed the file since it was opened here.

    **Errors** StorageFailure.
    """
    while True:
        try:
            file, made = os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o600), True
        except FileExistsError:
            try:
                file, made = os.open(path, os.O_RDWR), False
            except FileNotFoundError:
                continue
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            there = os.stat(path)
            if os.path.samestat(os.fstat(file), there):
                return file, made
        except FileNotFoundError:
            pass
        except BlockingIOError as error:
            os.close(file)
            raise StorageFailure(f"{path.parent}: another process works with it") from error
        except OSError as error:
            if made:
                path.unlink()
            os.close(file)
            raise StorageFailure(
                f"{path}: this file cannot be locked: {error.strerror}. Without a lock nothing "
                "keeps a second process from the same store; take a local disk, or see to it that "
                "locks work here (for NFS: its lock manager, or the mount option local_lock=flock)"
            ) from error
        os.close(file)


def sync_to_disk(file: int, *, times: bool = True) -> bool:
    """Sync a file; whether the drive was told to empty its own cache, too.

    On Linux fsync(2) "includes writing through or flushing a disk cache if present". On macOS it
    does not, and fcntl(2) has F_FULLFSYNC for that. Where a volume does not know that, fsync is all
    there is. Any other error is a failure to store, after which a second call says nothing.

    Without ``times`` it is fdatasync(2), which stores the size of the file, too, and leaves out
    only what is not needed to read the data.
    """
    full: int | None = getattr(fcntl, "F_FULLFSYNC", None)
    if full is not None:
        try:
            fcntl.fcntl(file, full)
        except OSError as error:
            if error.errno not in NOT_KNOWN:
                raise
        else:
            return True
    (os.fsync if times or full is not None else getattr(os, "fdatasync", os.fsync))(file)
    return full is None


def sync_directory(path: Path) -> bool:
    """Make the names in a directory durable: fsync(2), "an explicit fsync() on a file descriptor
    for the directory is also needed". Whether the file system can do that; one that cannot says
    EINVAL, and has nothing better to offer (PostgreSQL goes on then, too: ``fsync_fname_ext``)."""
    directory = os.open(path, os.O_RDONLY)
    try:
        sync_to_disk(directory)
    except OSError as error:
        if error.errno not in NOT_KNOWN:
            raise
        return False
    finally:
        os.close(directory)
    return True


def make_directory(path: Path) -> list[Path]:
    """Make a directory, with those above it that are missing; which were made, the first one first.

    Each has its own name synced before there is anything in it. So if this is cut short, the last
    directory that is there may lack that; therefore its name is synced as well, if it can be: its
    parent may be one that others may not read (open(2), EACCES), and stops nobody.
    """
    missing = []
    there = path.absolute()
    while not there.exists():
        missing.append(there)
        there = there.parent
    with suppress(PermissionError):
        sync_directory(there.parent)
    made = []
    for directory in reversed(missing):
        try:
            directory.mkdir()
        except FileExistsError:
            continue  # somebody else makes it, too
        made.append(directory)
        try:
            sync_directory(directory.parent)
        except PermissionError:
            os.sync()  # sync(2): on Linux it waits until all is written, wherever that is
    return made
