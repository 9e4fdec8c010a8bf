"""A search put down in a directory, so that it can be taken up again.

The directory holds a *header*, ``search.json``, and for each shard a file of keys and one of
parents. States are only ever added, so a checkpoint appends those that are new to the files, and
then puts a new header in the place of the old one, at once. What the header does not speak of does
not count: whenever the process is killed, the checkpoint before it is whole. Each piece that was
appended has its SHA-256 in the header.

The actions that have discovered the states of the level being reached may still change; they are
in a file of their own, which each checkpoint writes anew.

A *generation* of files ends when the states are divided anew among shards.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, BinaryIO, Literal

import msgspec

from ....spec.lang.errors import CheckpointError, UsageError
from ..machine.runtime import Code
from .store import Shard

__all__ = [
    "CheckpointFiles",
    "Header",
    "StateChunk",
    "discard",
    "has_checkpoint",
    "read_header",
    "read_values",
]

VERSION = 4
"""Version 2 has no ``home``, and 3 no parity in it. Both are read too."""
HEADER = "search.json"
CHUNK = 1 << 24


class StateChunk(msgspec.Struct, frozen=True):
    """So many states that were appended at once."""

    states: int
    sum: int
    """Of their keys, as the program computes it whenever it reads them."""
    keys: str
    parents: str


class ValueChunk(msgspec.Struct, frozen=True):
    """Bytes that were appended at once to the file of values."""

    size: int
    sha256: str


class ShardHeader(msgspec.Struct, frozen=True, kw_only=True):
    """One shard: how far it is, and its pieces."""

    next: int
    inside: int
    counts: list[int]
    pieces: list[StateChunk]
    tail: str
    """The SHA-256 of the actions of the level being reached."""


class Header(msgspec.Struct, frozen=True, kw_only=True):
    """All that a search has to know to go on, but the states."""

    format: str = "ballotproof checkpoint"
    version: int = VERSION
    program: str
    """The SHA-256 of the generated program, which is made of the specification and the bounds."""
    model: str = ""
    """What was searched for what, whatever program is made of it:
    :func:`.checkpoint_matching.model_digest`."""
    written_by: str = ""
    """The text of ballotproof, by its hash."""
    actions: list[str] = []
    """In the order of their counts. Version 1 wrote neither these, nor the model, nor who wrote."""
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
    """The words of states in which something was seen for the first time."""
    deadlock: bool
    forgets: bool = False
    """Whether states beyond the constraint are missing."""
    home: str = "0"
    """The bits of a key that decide its shard, in hexadecimal (:mod:`.partition_bits`)."""
    values: list[ValueChunk] = []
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
    """**Errors** UsageError when there is no checkpoint; CheckpointError when it is damaged."""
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
            f"version {VERSION}; start the search anew in another directory"
        )
    return header


def damaged_file_error(path: Path) -> CheckpointError:
    return CheckpointError(
        f"{path} is damaged: it is not what was written; start the search anew in another directory"
    )


class CheckpointFiles:
    """The files of one search. **Errors** of all that writes: OSError, with the checkpoint before
    still whole."""

    def __init__(self, folder: Path, code: Code, stride: int, *, passing: bool = False) -> None:
        self.folder = folder
        self.code = code
        self.stride = stride
        self.passing = passing  # of no use to another process: nothing is left behind
        self.generation = 0
        self.serial = 0
        self.pieces: list[list[StateChunk]] = []
        self.files: list[tuple[BinaryIO, BinaryIO]] = []
        self.segments: list[ValueChunk] = []

    # ---------------------------------------------------------------------------- writing
    def begin_generation(self, shards: int) -> None:
        """A new generation, with no state in it."""
        self.close()
        self.folder.mkdir(parents=True, exist_ok=True)
        taken = [int(path.name.split("-")[0]) for path in _list_state_files(self.folder)]
        self.generation = max([0, self.generation, *taken]) + 1
        self.pieces, self.segments = [[] for _ in range(shards)], []
        self.files = [self._open(i, "x+b") for i in range(shards)]
        if self.passing and os.name == "posix":  # gone as soon as they are closed
            self._remove_directory()

    def _open(self, shard: int, mode: Literal["x+b", "r+b"]) -> tuple[BinaryIO, BinaryIO]:
        made: list[BinaryIO] = []
        try:
            for path in self._paths(shard):
                made.append(open(path, mode, buffering=0))  # noqa: SIM115, PERF401  # kept open
        except OSError:
            for file in made:
                file.close()
            raise
        keys, parents = made
        return keys, parents

    def _paths(self, shard: int) -> tuple[Path, Path]:
        name = f"{self.generation}-{shard}"
        return self.folder / f"{name}.keys", self.folder / f"{name}.parents"

    def _tail_path(self, shard: int, serial: int) -> Path:
        return self.folder / f"{self.generation}-{shard}-{serial}.tail"

    def count_written(self, shard: int) -> int:
        return sum(p.states for p in self.pieces[shard])

    def append(self, shard: Shard) -> None:
        """Write the states that are not yet written."""
        at = shard.number
        first = self.count_written(at)
        states = shard.count - first
        if states <= 0:
            return
        keys, parents = self.files[at]
        # What a checkpoint that failed has left behind is overwritten.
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
            os.fsync(keys.fileno())
            os.fsync(parents.fileno())
        total = shard.checksum_keys(first, first + states)
        self.pieces[at].append(
            StateChunk(states, total, of_keys.hexdigest(), of_parents.hexdigest())
        )

    def append_values(self, table: memoryview) -> list[ValueChunk]:
        """Write what an append-only table of values has gained, and return all its segments."""
        written = sum(segment.size for segment in self.segments)
        path, new = _values_path(self.folder, self.generation), table[written:]
        with open(path, "r+b" if written else "wb", buffering=0) as file:
            file.seek(written)
            _write_all(file, new)
            os.fsync(file.fileno())
        if len(new):
            self.segments.append(ValueChunk(len(new), hashlib.sha256(new).hexdigest()))
        return self.segments

    def read_keys(self, shard: int, first: int, view: memoryview) -> None:
        """The keys of states from number ``first`` on. **Errors** CheckpointError, OSError."""
        self._read(shard, 0, first * self.stride, view)

    def read_parents(self, shard: int, first: int, view: memoryview) -> None:
        self._read(shard, 1, first * 4, view)

    def _read(self, shard: int, which: int, start: int, view: memoryview) -> None:
        file = self.files[shard][which]
        file.seek(start)
        at = 0
        while at < len(view):
            got = file.readinto(view[at:])  # type: ignore[attr-defined]  # it is not buffered
            if not got:
                raise damaged_file_error(self._paths(shard)[which])
            at += got

    def drop_stored_candidates(self, shard: Shard) -> None:
        """Strike out the candidates of a shard that are on disk; all that is there is read.
        **Errors** CheckpointError, OSError."""
        shard.mark_candidates()
        at = 0
        reached = shard.first + shard.size
        for piece in self.pieces[shard.number]:
            total, end = 0, at + piece.states
            while at < end:
                stop = min(at + shard.window, end)
                if at < reached < stop:
                    stop = reached
                total ^= shard.drop_stored_candidates(at, stop)
                at = stop
            if total != piece.sum:
                raise damaged_file_error(self._paths(shard.number)[0])

    @property
    def size_bytes(self) -> int:
        """What the files of states hold."""
        return sum(p.states for row in self.pieces for p in row) * (self.stride + 4)

    def write_new_states(
        self, shards: Sequence[Shard], fresh: Sequence[int], done: Sequence[tuple[int, list[int]]]
    ) -> list[ShardHeader]:
        """Write what is new of all shards; what the header is to say of them. The states found last
        begin at ``fresh``. How many of the level before are ``done``, with the steps of each action
        and the states that had one, is known as of the last edge."""
        for shard in shards:
            self.append(shard)
        tails = self._write_tails(shards, fresh)
        return [
            ShardHeader(
                next=at,
                inside=shard.inside_count,
                counts=counts + [shard.counts[len(counts) + i] for i in range(len(counts) // 2)],
                pieces=self.pieces[shard.number],
                tail=tail,
            )
            for shard, (at, counts), tail in zip(shards, done, tails, strict=True)
        ]

    def _write_tails(self, shards: Sequence[Shard], fresh: Sequence[int]) -> list[str]:
        """The actions of the states that were found last, from number ``fresh`` on."""
        self.serial += 1
        digests = []
        for shard, first in zip(shards, fresh, strict=True):
            states = shard.count - first
            with self.code.view(shard.acts, 0, states * shard.ACTION_BYTES) as data:
                actions = bytes(data)
            path = self._tail_path(shard.number, self.serial)
            with open(path, "wb", buffering=0) as file:
                _write_all(file, memoryview(actions))
                digests.append(hashlib.sha256(actions).hexdigest())
                os.fsync(file.fileno())
        return digests

    def commit(self, header: Header) -> None:
        """Put a header in the place of the one before, and remove what it no longer needs."""
        raw = msgspec.json.encode(header)
        signed = ChecksummedHeader(hashlib.sha256(raw).hexdigest(), msgspec.Raw(raw))
        beside = self.folder / f"{HEADER}.new"
        with open(beside, "wb", buffering=0) as file:
            _write_all(file, memoryview(msgspec.json.encode(signed)))
            os.fsync(file.fileno())
        os.replace(beside, self.folder / HEADER)
        _sync_folder(self.folder)
        needed = {p for i in range(len(header.shards)) for p in self._paths(i)}
        needed |= {self._tail_path(i, self.serial) for i in range(len(header.shards))}
        _remove_unneeded_files(self.folder, {*needed, _values_path(self.folder, self.generation)})

    def finish(self) -> None:
        """The search is over: there is nothing to take up."""
        self.close()
        discard(self.folder)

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
        """The states of a checkpoint into shards that are empty, or only those that they are on
        disk, and go on with its files. **Errors** CheckpointError."""
        self.close()
        self.generation, self.serial = header.generation, header.serial
        self.pieces, self.segments = [list(s.pieces) for s in header.shards], list(header.values)
        for shard, kept, fresh in zip(shards, header.shards, header.starts[-1], strict=True):
            if into_memory:
                shard.make_room(self.count_written(shard.number))
            paths = self._paths(shard.number)
            try:
                keys, parents = self._open(shard.number, "r+b")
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
                shard.release_to_disk(self)
            tail = self._tail_path(shard.number, self.serial)
            try:
                actions = tail.read_bytes()
            except OSError:
                raise damaged_file_error(tail) from None
            if hashlib.sha256(actions).hexdigest() != kept.tail:
                raise damaged_file_error(tail)
            shard.begin_level(header.starts[-2][shard.number], fresh, kept.next)
            with self.code.view(shard.acts, 0, (at - fresh) * shard.ACTION_BYTES) as view:
                view[:] = actions


def read_values(folder: Path, header: Header, table: memoryview) -> None:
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


def discard(folder: Path) -> None:
    """Remove a checkpoint, its header first."""
    (folder / HEADER).unlink(missing_ok=True)
    _sync_folder(folder)
    _remove_unneeded_files(folder, set())
    (folder / f"{HEADER}.new").unlink(missing_ok=True)


def _remove_unneeded_files(folder: Path, needed: set[Path]) -> None:
    for path in _list_state_files(folder):
        if path not in needed:
            path.unlink(missing_ok=True)


def _list_state_files(folder: Path) -> list[Path]:
    """The files of all generations: a process that is killed while it removes them may have
    left any."""
    endings = "keys", "parents", "tail", "values"
    return [path for ending in endings for path in folder.glob(f"*-*.{ending}")]


def _sync_folder(folder: Path) -> None:
    if os.name != "posix":
        return
    handle = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def _write_all(file: Any, data: memoryview) -> None:
    """All of it, though a write may be short."""
    at = 0
    while at < len(data):
        written = file.write(data[at : at + CHUNK])
        if not written:
            raise OSError("nothing more can be written")
        at += written


def _hash_next_bytes(file: Any, size: int) -> str | None:
    """The SHA-256 of the next so many bytes."""
    digest = hashlib.sha256()
    while size:
        data = file.read(min(size, CHUNK))
        if not data:
            return None
        digest.update(data)
        size -= len(data)
    return digest.hexdigest()


def _read_and_hash(file: Any, view: memoryview) -> str | None:
    """Fill a view; the SHA-256 of what was read, or None if there was too little."""
    digest = hashlib.sha256()
    at = 0
    while at < len(view):
        got = file.readinto(view[at : at + CHUNK])
        if not got:
            return None
        digest.update(view[at : at + got])
        at += got
    return digest.hexdigest()
