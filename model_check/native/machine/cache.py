"""The on-disk, content-addressed cache of generated programs and their native code.

The key of an entry is a hash of all its inputs and nothing else. For native code, these are the
text of the generated program, the translator, LLVM and the processor. For a program, they are what
the front end has just read: see :mod:`..program.program_cache`. So any edit that changes what is
searched, in a helper, a base class or a constant, changes the key, and an edit that changes nothing
finds the entry again. Time stamps play no part. The file's name also has ballotproof's version, so
no release reads the entries of another.

An entry holds a digest and the content. A damaged entry is ignored and rebuilt. A writer creates a
temporary file and renames it, so readers in any process see a whole entry or none. Only files of
the current user are read, because what is loaded is executed.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import stat
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path

from .... import __version__
from ....spec.lang.classes import dataclass

__all__ = ["MOST_BYTES", "PROGRAM", "VARIABLE", "Cache", "find_cache_folder", "hash_key_parts"]

VARIABLE = "BALLOTPROOF_CACHE"
"""The environment variable that names the cache folder; ``off`` disables the cache."""

MOST_BYTES = 256 << 20
"""Above this size of the cache with its subfolders, the least recently used entries are removed."""

LOOKS = 200
"""About how often the folder is listed while MOST_BYTES are written. Listing thousands of entries
takes longer than compiling one."""

ABANDONED_S = 3600.0
"""A temporary file this old belongs to a writer that was killed."""

TEMPORARY = "tmp-ballotproof-"
"""The prefix of our temporary files: the folder may also hold those of other programs."""

DIGEST = 32
OBJECT, PROGRAM = ".o", ".program"
"""The file suffixes of the two kinds of entries."""
ENTRY = r"(.*\.ballotproof-.*|[0-9a-f]{64})\.(o|program)"
"""The file name of an entry of any version. Up to 0.5.0 it was the hash alone."""


def hash_key_parts(parts: Iterable[str]) -> str:
    """Return a hash of these parts that also depends on where each one ends.

    >>> hash_key_parts(["ab", "c"]) == hash_key_parts(["a", "bc"])
    False
    """
    digest = hashlib.sha256()
    for part in parts:
        data = part.encode(errors="surrogatepass")
        digest.update(len(data).to_bytes(8, "little"))
        digest.update(data)
    return digest.hexdigest()


def find_cache_folder() -> Path | None:
    """Return the cache folder, or None if caching is off or there is no place for it.

    It is ``BALLOTPROOF_CACHE`` if that is set, else a folder in the platform's cache directory.
    """
    given = os.environ.get(VARIABLE)
    if given:
        return None if given.lower() == "off" else Path(given)
    try:
        if sys.platform == "win32":
            base = Path(os.environ.get("LOCALAPPDATA") or Path.home() / "AppData" / "Local")
        elif sys.platform == "darwin":
            base = Path.home() / "Library" / "Caches"
        else:
            base = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    except RuntimeError:  # the user has no home folder, as in some containers
        return None
    return base / "ballotproof" / "native"


@dataclass(frozen=True, slots=True)
class Cache:
    """The cache entries in one folder. With None as the folder, nothing is cached.

    No method fails: an unreadable cache is empty, and an unwritable one stays as it is.
    """

    folder: Path | None
    most_bytes: int = MOST_BYTES
    kind: str = OBJECT

    def get(self, name: str) -> bytes | None:
        """Return an entry if it exists, is undamaged, and belongs to the current user."""
        if self.folder is None:
            return None
        path = self.folder / self._file_name(name)
        try:
            with path.open("rb") as file:
                if not _is_owned_by_user(os.fstat(file.fileno())):
                    return None
                kept = file.read()
        except OSError:
            return None
        digest, code = kept[:DIGEST], kept[DIGEST:]
        if hashlib.sha256(code).digest() != digest:
            return None
        with contextlib.suppress(OSError):
            os.utime(path)  # used just now
        return code

    def get_or_make(self, name: str, make: Callable[[], bytes]) -> bytes:
        """Return an entry, which is made and stored if it is missing."""
        if (code := self.get(name)) is None:
            self.put(name, code := make())
        return code

    def put(self, name: str, code: bytes) -> None:
        """Store an entry atomically, and occasionally evict old ones."""
        if self.folder is None or len(code) + DIGEST > self.most_bytes:
            return
        try:
            import tempfile  # noqa: PLC0415  # only when something is new

            self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
            handle, temporary = tempfile.mkstemp(prefix=TEMPORARY, dir=self.folder)
        except OSError:
            return
        digest = hashlib.sha256(code).digest()
        try:
            with os.fdopen(handle, "wb") as file:
                file.write(digest + code)
            os.replace(temporary, self.folder / self._file_name(name))
        except OSError:
            with contextlib.suppress(OSError):
                os.unlink(temporary)
            return
        limits = {self.folder: self.most_bytes}
        if self.folder.parent == find_cache_folder():
            limits[self.folder.parent] = MOST_BYTES
        for folder, most_bytes in limits.items():
            if int.from_bytes(digest) % most_bytes < LOOKS * len(code):
                _evict_old_entries(folder, most_bytes)

    def _file_name(self, name: str) -> str:
        return f"{name}.ballotproof-{__version__}{self.kind}"


def _evict_old_entries(folder: Path, most_bytes: int) -> None:
    """Remove the least recently used entries of a folder and its direct subfolders, and temporary
    files left by killed writers."""
    entries: list[tuple[float, int, str]] = []
    long_ago_s = time.time() - ABANDONED_S
    files = _list_folder(folder)
    files += [y for x in files if x.is_dir(follow_symlinks=False) for y in _list_folder(x.path)]
    for file in files:
        with contextlib.suppress(OSError):
            at = file.stat(follow_symlinks=False)
            if re.fullmatch(ENTRY, file.name):
                entries.append((at.st_mtime, at.st_size, file.path))
            elif file.name.startswith(TEMPORARY) and at.st_mtime < long_ago_s:
                os.unlink(file.path)
    total = sum(size for _, size, _ in entries)
    for _, size, path in sorted(entries):
        if total <= most_bytes:
            return
        with contextlib.suppress(OSError):  # another process may have been first
            os.unlink(path)
        total -= size


def _list_folder(folder: Path | str) -> list[os.DirEntry[str]]:
    try:
        return list(os.scandir(folder))
    except OSError:
        return []


def _is_owned_by_user(at: os.stat_result) -> bool:
    """Test that a file belongs to the current user and that nobody else may write it."""
    if sys.platform == "win32":
        return True
    return at.st_uid == os.geteuid() and not at.st_mode & (stat.S_IWGRP | stat.S_IWOTH)
