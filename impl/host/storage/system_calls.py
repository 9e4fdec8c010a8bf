"""The system calls that the store needs, and what the operating system guarantees about them.

Each assumption is stated here with its source, so that a port of the store has one file to review.
"""

from __future__ import annotations

import errno
import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from importlib.util import find_spec
from pathlib import Path
from typing import TYPE_CHECKING

from .failures import StorageFailure

UNIX = find_spec("fcntl") is not None and hasattr(os, "pwrite")
"""https://docs.python.org/3/library/fcntl.html and os.html#os.pwrite: "Availability: Unix"."""

if TYPE_CHECKING or UNIX:
    import fcntl

__all__ = [
    "create_directories_durably",
    "explain_unsupported_platform",
    "hold_shared_lock",
    "lock_file",
    "sync_directory",
    "sync_to_disk",
]

NOT_KNOWN = {errno.ENOTSUP, errno.EOPNOTSUPP, errno.ENOTTY, errno.EINVAL}
"""How a volume answers a command that it does not know. Volumes behind SMB say ENOTSUP to
F_FULLFSYNC (https://github.com/golang/go/issues/64215), some external drives ENOTTY
(https://github.com/bitcoin/bitcoin/pull/26534)."""


def explain_unsupported_platform() -> str | None:
    """Return why the store cannot run on this platform, or None if it can."""
    if not UNIX:
        return (
            "servers store their data with system calls that only Unix has (fcntl, "
            "pwrite). They run on Linux and macOS; on Windows, start them in WSL or a container"
        )
    return None


@contextmanager
def hold_shared_lock(path: Path) -> Iterator[None]:
    """Keep the users of :func:`lock_file` out, without creating or changing the file.

    **Errors** StorageFailure if one of them holds it; OSError.
    """
    with ExitStack() as stack:
        if path.exists() and explain_unsupported_platform() is None:
            try:
                fcntl.flock(stack.enter_context(path.open("rb")), fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError as error:
                raise StorageFailure(f"{path.parent}: another process is using it") from error
        yield


def lock_file(path: Path) -> tuple[int, bool]:
    """Lock a file, creating it if necessary. Return a descriptor that holds the lock until it is
    closed, and whether the file was created.

    flock(2) gives EWOULDBLOCK if the file is locked. Any other error is a failure, such as ENOLCK
    on NFS without a lock manager. The previous holder may have removed the file since we opened it.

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
            raise StorageFailure(f"{path.parent}: another process is using it") from error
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
    """Sync a file, and return whether the drive was also told to flush its cache.

    On Linux fsync(2) "includes writing through or flushing a disk cache if present". On macOS it
    does not; fcntl(2) has F_FULLFSYNC for that, and fsync is the fallback on volumes that lack it.
    Any other error is a storage failure, after which a second call proves nothing.

    Without ``times`` this uses fdatasync(2), which stores the file's size but omits metadata that
    is not needed to read the data.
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
    """Make a directory's entries durable, and return whether the file system supports that.

    fsync(2): "an explicit fsync() on a file descriptor for the directory is also needed". A file
    system without support gives EINVAL and has no alternative (PostgreSQL also continues:
    ``fsync_fname_ext``).
    """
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


def create_directories_durably(path: Path) -> list[Path]:
    """Create a directory and its missing ancestors, and return those created, outermost first.

    Each entry is synced before anything is put into the new directory. After an interrupted attempt
    the deepest existing directory may be unsynced, so its entry is synced too. An unreadable parent
    (open(2), EACCES) is not an error.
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
            continue  # another process created it at the same time
        made.append(directory)
        try:
            sync_directory(directory.parent)
        except PermissionError:
            os.sync()  # sync(2): on Linux it waits until all is written, wherever that is
    return made
