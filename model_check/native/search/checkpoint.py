"""The files of a checkpoint, from which a search can be resumed.

The directory holds a *header*, ``search.json``, and for each shard a file of keys and one of
parents. States are only ever added, so a checkpoint appends the new ones to the files, and then
replaces the header atomically. Data that the header does not list is ignored, so the previous
checkpoint stays intact whenever the process is killed. The header has the SHA-256 of each chunk.

The actions that discovered the states of the unfinished level may still change. They are in a
separate file, which each checkpoint writes again.

A *generation* of files ends when the states are repartitioned among shards. An empty file marks
each generation as ours before its first file is made. No other file is deleted, whatever its name.
"""

from __future__ import annotations

import errno
import hashlib
import os
import re
from collections.abc import Sequence
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import Any, BinaryIO, Literal

import msgspec

from ....spec.lang.errors import CheckpointError, UsageError
from ...support.supervision import tell_supervisor
from ..machine.runtime import Code
from .store import Shard

__all__ = [
    "CheckpointFiles",
    "Header",
    "StateChunk",
    "delete_checkpoint",
    "has_checkpoint",
    "read_header",
    "read_value_table",
]

VERSION = 4
"""Version 2 has no ``home``, and 3 no parity in it. Both are read too."""
HEADER = "search.json"
STATE_FILE = re.compile(r"\d+-(\d+\.(keys|parents)|\d+-\d+\.tail|all\.values|header\.new)")
MARK = "ballotproof.mark"
CHUNK = 1 << 24


class StateChunk(msgspec.Struct, frozen=True):
    """States that were appended together: their number and their checksums."""

    states: int
    sum: int
    """The checksum of their keys, which native code computes again whenever it reads them."""
    keys: str
    parents: str


class ValueTableChunk(msgspec.Struct, frozen=True):
    """Bytes that were appended together to the file of values."""

    size: int
    sha256: str


class ShardHeader(msgspec.Struct, frozen=True, kw_only=True):
    """The progress of one shard, and its chunks."""

    next: int
    inside: int
    counts: list[int]
    pieces: list[StateChunk]
    tail: str
    """The SHA-256 of the actions of the unfinished level."""


class Header(msgspec.Struct, frozen=True, kw_only=True):
    """Everything that a search needs to resume, except the states."""

    format: str = "ballotproof checkpoint"
    version: int = VERSION
    program: str
    """The SHA-256 of the generated program, which depends on the specification and the bounds."""
    model: str = ""
    """The model and its checked properties: :func:`.checkpoint_matching.model_digest`."""
    written_by: str = ""
    """The hash of the source code of ballotproof."""
    actions: list[str] = []
    """In the order of their counts. Version 1 wrote no ``actions``, ``model`` or ``written_by``."""
    options: dict[str, Any]
    generation: int
    serial: int
    stride: int
    low: dict[str, int] = {}
    high: dict[str, int] = {}
    room: dict[str, int] = {}
    keys: list[tuple[str, str]] = []
    patterns: dict[str, list[Any]] = {}
    shards: list[ShardHeader]
    starts: list[list[int]]
    levels: list[int]
    initial: int
    inside: int
    """States within the constraint when the level began."""
    seconds: float
    witnesses: list[list[int]] = []
    """The words of the states that first satisfied a premise or a ``@reachable`` property."""
    deadlock: bool
    forgets: bool = False
    """Whether states outside the constraint were not stored."""
    home: str = "0"
    """The bits of a key that decide its shard, in hexadecimal (:mod:`.partition_bits`)."""
    values: list[ValueTableChunk] = []
    """The parts of the file of values, if the keys refer to a table of values, as those of TLA+."""
    generator: dict[str, Any] = {}
    """What else the TLA+ kernel needs to continue. Empty for a program generated from the IR."""


class ChecksummedHeader(msgspec.Struct, frozen=True):
    """A header with its SHA-256."""

    sha256: str
    header: msgspec.Raw


def has_checkpoint(folder: Path) -> bool:
    return (folder / HEADER).is_file()


def read_header(folder: Path) -> Header:
    """Read the header. **Errors** UsageError without a checkpoint; CheckpointError if damaged."""
    try:
        text = (folder / HEADER).read_bytes()
    except FileNotFoundError:
        raise UsageError(
            f"{folder} holds no checkpoint; `check --checkpoint DIR` writes one"
        ) from None
    except OSError as error:
        raise UsageError(f"{folder}: {error.strerror}") from None
    try:
        signed = msgspec.json.decode(text, type=ChecksummedHeader)
        if hashlib.sha256(bytes(signed.header)).hexdigest() != signed.sha256:
            raise damaged_file_error(folder / HEADER)
        header = msgspec.json.decode(signed.header, type=Header)
    except msgspec.MsgspecError:
        raise damaged_file_error(folder / HEADER) from None
    if header.version not in (2, 3, VERSION):
        raise CheckpointError(
            f"{folder}: the checkpoint is of version {header.version}, and this is a program for "
            f"version {VERSION}; start the search again in another directory"
        )
    return header


def damaged_file_error(path: Path) -> CheckpointError:
    return CheckpointError(
        f"{path} is damaged: it is not what was written; "
        "start the search again in another directory"
    )


class CheckpointFiles:
    """The state files of one search.

    **Errors** OSError from every method that writes; the previous checkpoint is then still intact.
    """

    def __init__(self, folder: Path, code: Code, stride: int, *, passing: bool = False) -> None:
        self.folder = folder
        self.code = code
        self.stride = stride
        self.passing = passing  # temporary files, which are removed on closing
        self.generation = 0
        self.serial = 0
        self.pieces: list[list[StateChunk]] = []
        self.files: list[tuple[BinaryIO, BinaryIO]] = []
        self.segments: list[ValueTableChunk] = []
        if passing:
            tell_supervisor(folders=[str(folder)])
        else:
            tell_supervisor(has_checkpoint=True)

    # ---------------------------------------------------------------------------- writing
    def create_new_file_generation(self, shards: int) -> None:
        """Start a new, empty generation of files."""
        self.close()
        self.folder.mkdir(parents=True, exist_ok=True)
        starts = (path.name.partition("-")[0] for path in self.folder.glob("*-*"))
        taken = [int(x) for x in starts if re.fullmatch(r"[0-9]{1,9}", x)]
        self.generation = max([0, self.generation, *taken]) + 1
        self._mark_generation()
        self.pieces, self.segments = [[] for _ in range(shards)], []
        self.files = [self._open_shard_files(i, "x+b") for i in range(shards)]
        if self.passing and os.name == "posix":  # open files outlive their names
            self._remove_directory()

    def _mark_generation(self) -> None:
        (self.folder / f"{self.generation}-{MARK}").touch()

    def _open_shard_files(
        self, shard: int, mode: Literal["x+b", "r+b"]
    ) -> tuple[BinaryIO, BinaryIO]:
        made: list[BinaryIO] = []
        try:
            for path in self._key_and_parent_paths(shard):
                made.append(open(path, mode, buffering=0))  # noqa: SIM115, PERF401  # kept open
        except OSError:
            for file in made:
                file.close()
            raise
        keys, parents = made
        return keys, parents

    def _key_and_parent_paths(self, shard: int) -> tuple[Path, Path]:
        name = f"{self.generation}-{shard}"
        return self.folder / f"{name}.keys", self.folder / f"{name}.parents"

    def _action_file_path(self, shard: int, serial: int) -> Path:
        return self.folder / f"{self.generation}-{shard}-{serial}.tail"

    def count_written_states(self, shard: int) -> int:
        return sum(p.states for p in self.pieces[shard])

    def append(self, shard: Shard) -> None:
        """Append the shard's unwritten states to its files."""
        at = shard.number
        first = self.count_written_states(at)
        states = shard.count - first
        if states <= 0:
            return
        keys, parents = self.files[at]
        # This overwrites whatever a failed checkpoint has left behind.
        keys.seek(first * self.stride)
        parents.seek(first * 4)
        view = self.code.view
        of_keys, of_parents = hashlib.sha256(), hashlib.sha256()
        for its_keys, its_parents, start, end in shard.read_chunks(first, first + states):
            with view(its_keys, start * self.stride, (end - start) * self.stride) as data:
                _write_all(keys, data)
                of_keys.update(data)
            with view(its_parents, start * 4, (end - start) * 4) as data:
                _write_all(parents, data)
                of_parents.update(data)
        if not self.passing:
            _sync_to_disk(keys.fileno())
            _sync_to_disk(parents.fileno())
        total = shard.checksum_keys(first, first + states)
        self.pieces[at].append(
            StateChunk(states, total, of_keys.hexdigest(), of_parents.hexdigest())
        )

    def append_value_table(self, table: memoryview) -> list[ValueTableChunk]:
        """Write the new part of an append-only table of values, and return all its chunks."""
        written = sum(segment.size for segment in self.segments)
        path, new = _values_path(self.folder, self.generation), table[written:]
        with open(path, "r+b" if written else "wb", buffering=0) as file:
            file.seek(written)
            _write_all(file, new)
            _sync_to_disk(file.fileno())
        if len(new):
            self.segments.append(ValueTableChunk(len(new), hashlib.sha256(new).hexdigest()))
        return self.segments

    def read_keys(self, shard: int, first: int, view: memoryview) -> None:
        """Read the keys of states from number ``first`` on. **Errors** CheckpointError, OSError."""
        self._read_exact_bytes(shard, 0, first * self.stride, view)

    def read_parents(self, shard: int, first: int, view: memoryview) -> None:
        self._read_exact_bytes(shard, 1, first * 4, view)

    def _read_exact_bytes(self, shard: int, which: int, start: int, view: memoryview) -> None:
        file = self.files[shard][which]
        file.seek(start)
        at = 0
        while at < len(view):
            got = file.readinto(view[at:])  # type: ignore[attr-defined]  # it is not buffered
            if not got:
                raise damaged_file_error(self._key_and_parent_paths(shard)[which])
            at += got

    def drop_candidates_already_on_disk(self, shard: Shard) -> None:
        """Scan the shard's file, and drop the candidate states that are in it.

        **Errors** CheckpointError, OSError.
        """
        shard.add_candidates_to_bloom_filter()
        at = 0
        reached = shard.first + shard.size
        for piece in self.pieces[shard.number]:
            total, end = 0, at + piece.states
            while at < end:
                stop = min(at + shard.window, end)
                if at < reached < stop:
                    stop = reached
                total ^= shard.drop_candidates_already_on_disk(at, stop)
                at = stop
            if total != piece.sum:
                raise damaged_file_error(self._key_and_parent_paths(shard.number)[0])

    @property
    def size_bytes(self) -> int:
        """The total size of the files of keys and parents."""
        return sum(p.states for row in self.pieces for p in row) * (self.stride + 4)

    def write_shards_and_build_headers(
        self, shards: Sequence[Shard], fresh: Sequence[int], done: Sequence[tuple[int, list[int]]]
    ) -> list[ShardHeader]:
        """Write the new states of all shards, and return the shards' entries for the header.

        The unfinished level begins at ``fresh``. For each shard, ``done`` has the number of
        expanded states of the level before, and the counts of actions, as of the last batch
        boundary.
        """
        for shard in shards:
            self.append(shard)
        tails = self._write_discovering_actions(shards, fresh)
        return [
            ShardHeader(
                next=at,
                inside=shard.within_constraint_count,
                counts=counts + [shard.counts[len(counts) + i] for i in range(len(counts) // 2)],
                pieces=self.pieces[shard.number],
                tail=tail,
            )
            for shard, (at, counts), tail in zip(shards, done, tails, strict=True)
        ]

    def _write_discovering_actions(
        self, shards: Sequence[Shard], fresh: Sequence[int]
    ) -> list[str]:
        """Write the actions that discovered the states from ``fresh`` on; return their digests."""
        self.serial += 1
        digests = []
        for shard, first in zip(shards, fresh, strict=True):
            states = shard.count - first
            with self.code.view(shard.acts, 0, states * shard.ACTION_BYTES) as data:
                actions = bytes(data)
            path = self._action_file_path(shard.number, self.serial)
            with open(path, "wb", buffering=0) as file:
                _write_all(file, memoryview(actions))
                digests.append(hashlib.sha256(actions).hexdigest())
                _sync_to_disk(file.fileno())
        return digests

    def commit(self, header: Header) -> None:
        """Replace the header atomically, and remove the files that it no longer needs."""
        raw = msgspec.json.encode(header)
        signed = ChecksummedHeader(hashlib.sha256(raw).hexdigest(), msgspec.Raw(raw))
        beside = self.folder / f"{self.generation}-header.new"
        with open(beside, "wb", buffering=0) as file:
            _write_all(file, memoryview(msgspec.json.encode(signed)))
            _sync_to_disk(file.fileno())
        os.replace(beside, self.folder / HEADER)
        _sync_folder(self.folder)
        needed = {p for i in range(len(header.shards)) for p in self._key_and_parent_paths(i)}
        needed |= {self._action_file_path(i, self.serial) for i in range(len(header.shards))}
        _remove_unneeded_files(self.folder, {*needed, _values_path(self.folder, self.generation)})

    def close_and_delete_checkpoint(self) -> None:
        """Delete the checkpoint, because the search has ended."""
        self.close()
        delete_checkpoint(self.folder)

    def close(self) -> None:
        for pair in self.files:
            for file in pair:
                file.close()
        self.files = []
        if self.passing:
            self._remove_directory()

    def _remove_directory(self) -> None:
        """Remove the files, and the directory that was made for them."""
        _remove_unneeded_files(self.folder, set())
        with suppress(OSError):
            self.folder.rmdir()

    # ---------------------------------------------------------------------------- reading
    def load(self, header: Header, shards: Sequence[Shard], *, into_memory: bool) -> None:
        """Load a checkpoint into empty shards, and continue to use its files.

        Unless ``into_memory``, the states stay on disk. **Errors** CheckpointError.
        """
        self.close()
        self.generation, self.serial = header.generation, header.serial
        self._mark_generation()  # earlier releases marked none
        self.pieces, self.segments = [list(s.pieces) for s in header.shards], list(header.values)
        for shard, kept, fresh in zip(shards, header.shards, header.starts[-1], strict=True):
            if into_memory:
                shard.set_count_and_reserve(self.count_written_states(shard.number))
            paths = self._key_and_parent_paths(shard.number)
            try:
                keys, parents = self._open_shard_files(shard.number, "r+b")
            except FileNotFoundError as error:
                raise damaged_file_error(Path(error.filename)) from None
            self.files.append((keys, parents))
            at = 0
            for piece in kept.pieces:
                start, size = at * self.stride, piece.states * self.stride
                if into_memory:
                    with self.code.view(shard.keys, start, size) as view:
                        found_keys = _read_and_hash(keys, view)
                    with self.code.view(shard.parents, at * 4, piece.states * 4) as view:
                        found_parents = _read_and_hash(parents, view)
                else:
                    found_keys = _hash_next_bytes(keys, size)
                    found_parents = _hash_next_bytes(parents, piece.states * 4)
                if found_keys != piece.keys:
                    raise damaged_file_error(paths[0])
                if found_parents != piece.parents:
                    raise damaged_file_error(paths[1])
                at += piece.states
            if not into_memory:
                shard.base = at
                shard.free_states_written_to_disk(self)
            tail = self._action_file_path(shard.number, self.serial)
            try:
                actions = tail.read_bytes()
            except OSError:
                raise damaged_file_error(tail) from None
            if hashlib.sha256(actions).hexdigest() != kept.tail:
                raise damaged_file_error(tail)
            shard.begin_level(header.starts[-2][shard.number], fresh, kept.next)
            with self.code.view(shard.acts, 0, (at - fresh) * shard.ACTION_BYTES) as view:
                view[:] = actions


def read_value_table(folder: Path, header: Header, table: memoryview) -> None:
    """Read the table of values of a checkpoint. **Errors** CheckpointError."""
    path, start = _values_path(folder, header.generation), 0
    try:
        with open(path, "rb", buffering=0) as file:
            for segment in header.values:
                if _read_and_hash(file, table[start : start + segment.size]) != segment.sha256:
                    raise damaged_file_error(path)
                start += segment.size
    except OSError:
        raise damaged_file_error(path) from None


def _values_path(folder: Path, generation: int) -> Path:
    return folder / f"{generation}-all.values"


def delete_checkpoint(folder: Path) -> None:
    """Remove a checkpoint, its header first."""
    if not folder.is_dir():  # the search ended before its first checkpoint
        return
    (folder / HEADER).unlink(missing_ok=True)
    _sync_folder(folder)
    _remove_unneeded_files(folder, set())


def _remove_unneeded_files(folder: Path, needed: set[Path]) -> None:
    """Go through all our generations; a process killed during clean-up may have left any."""
    for mark in [x for x in folder.glob(f"*-{MARK}") if not x.stat().st_size]:
        named = folder.glob(mark.name.replace(MARK, "*"))
        files = {path for path in named if STATE_FILE.fullmatch(path.name)}
        for path in files - needed:
            path.unlink(missing_ok=True)
        if files.isdisjoint(needed):
            mark.unlink(missing_ok=True)


def _sync_to_disk(handle: int) -> None:
    """On macOS fsync(2) leaves the data in the drive's cache, and F_FULLFSYNC does not. Some
    volumes lack that command."""
    try:
        fcntl: Any = import_module("fcntl")
    except ImportError:  # on Windows
        fcntl = None
    if hasattr(fcntl, "F_FULLFSYNC"):
        try:
            fcntl.fcntl(handle, fcntl.F_FULLFSYNC)
            return
        except OSError as error:
            if error.errno not in (errno.ENOTSUP, errno.EOPNOTSUPP, errno.ENOTTY, errno.EINVAL):
                raise
    os.fsync(handle)


def _sync_folder(folder: Path) -> None:
    if os.name != "posix":
        return
    handle = os.open(folder, os.O_RDONLY)
    try:
        _sync_to_disk(handle)
    finally:
        os.close(handle)


def _write_all(file: Any, data: memoryview) -> None:
    """Write all the data, even if a single write is short."""
    at = 0
    while at < len(data):
        written = file.write(data[at : at + CHUNK])
        if not written:
            raise OSError("nothing more can be written")
        at += written


def _hash_next_bytes(file: Any, size: int) -> str | None:
    """Return the SHA-256 of the next ``size`` bytes, or None if the file is shorter."""
    digest = hashlib.sha256()
    while size:
        data = file.read(min(size, CHUNK))
        if not data:
            return None
        digest.update(data)
        size -= len(data)
    return digest.hexdigest()


def _read_and_hash(file: Any, view: memoryview) -> str | None:
    """Fill a view from a file, and return its SHA-256, or None if the file is shorter."""
    digest = hashlib.sha256()
    at = 0
    while at < len(view):
        got = file.readinto(view[at : at + CHUNK])
        if not got:
            return None
        digest.update(view[at : at + got])
        at += got
    return digest.hexdigest()
