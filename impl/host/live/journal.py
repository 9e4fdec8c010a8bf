"""The log of one server, for ``ballotproof conform``: what it did, line by line, ordered among all
servers by a logical clock.

**Killed at any time** A step may be stored and not be written into the log, or be written and not
be stored, unless care is taken; then what the server does next has no explanation. So the lines of
a step that stores something are part of what it stores (:class:`TimestampedLines`), and they are
written to
the file after that, and before any message of the step leaves. Who starts again completes the file
from the disk: a line that is cut off goes, and the lines of the last stored step that are missing
are written. A step that stores nothing, and is not in the file, was seen by nobody.

The file is not synced. When the machine loses power, lines may be missing that are not those of the
last step, and then the file is refused (:class:`IncompleteLog`): what it says is not what happened.
"""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Protocol

import msgspec
from msgspec import Struct

from ..simulator.simulator import Observed

__all__ = ["IncompleteLog", "Journal", "LogFormat", "TimestampedLines"]

Line = Mapping[str, Any]


class LogFormat(Protocol):
    """What a server writes of its steps: for Raft, :mod:`ballotproof.impl.refine.raft.live`."""

    @property
    def head(self) -> Line: ...

    def lines_of(self, x: Observed) -> Sequence[dict[str, Any]]: ...


class IncompleteLog(Exception):
    """The log lacks lines of this server. It cannot be completed; another file, of a server with an
    empty disk, or none."""


class TimestampedLines(Struct, frozen=True):
    """The lines of a stored step, the clock after them, and the clock after the line before them:
    the file must have got that far."""

    at: int = 0
    before: int = 0
    lines: tuple[str, ...] = ()


class Journal:
    """Opened with what was stored last. ``clock`` is at the last line, or the last message that was
    heard, whichever is later.

    Without a file, time goes on and nothing is written.
    """

    def __init__(
        self, path: Path | None, lines: LogFormat | None, stored: TimestampedLines
    ) -> None:
        """**Errors** IncompleteLog; OSError."""
        if (path is None) != (lines is None):
            raise ValueError("a file needs lines, and lines need a file")
        self.path, self.lines = path, lines
        self.clock = self.last = stored.at
        self.file = -1
        if path is not None and lines is not None:
            there = path.exists()
            self.file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o644)
            try:
                self.recover_file(path, lines.head, stored)
            except BaseException:
                os.close(self.file)
                if not there:
                    path.unlink()
                raise

    def recover_file(self, path: Path, head: Line, stored: TimestampedLines) -> None:
        content, first = path.read_bytes(), msgspec.json.encode(head)
        whole = content[: content.rfind(b"\n") + 1]
        found = [self.parse_line(path, i, text) for i, text in enumerate(whole.splitlines(), 1)]
        if found[0] != head if found else not first.startswith(content):
            raise IncompleteLog(f"{path}:1: this is a log of something else")
        last = max((line.get("at", 0) for line in found), default=0)
        if last < stored.before:
            raise IncompleteLog(
                f"{path}: it ends at {last}, and lacks what this server did up to {stored.before}"
            )
        os.ftruncate(self.file, len(whole))  # not before it is known to be a log of this server
        if not found:
            self.append_lines([first.decode()])
        missing = [x for x in stored.lines if msgspec.json.decode(x)["at"] > last]
        self.append_lines(missing)
        self.clock = self.last = max(last, stored.at)

    def parse_line(self, path: Path, number: int, text: bytes) -> dict[str, Any]:
        try:
            return msgspec.json.decode(text, type=dict[str, Any])
        except msgspec.DecodeError as error:
            raise IncompleteLog(f"{path}:{number}: this is no line of a log: {error}") from None

    # ------------------------------------------------------------------------------- a step
    def advance_clock(self, at: int) -> None:
        """A message was sent at this time: whatever comes of it comes later."""
        self.clock = max(self.clock, at)

    def timestamp_step(self, x: Observed) -> TimestampedLines:
        """The lines of a step, at the times that come next. ``write`` must follow."""
        before = self.last
        if self.lines is None:
            self.clock += 1
            self.last = self.clock
            return TimestampedLines(self.clock, self.clock)
        texts = []
        for line in self.lines.lines_of(x):
            self.clock += 1
            self.last = self.clock
            texts.append(msgspec.json.encode({**line, "at": self.clock}).decode())
        return TimestampedLines(self.last, before, tuple(texts))

    def write(self, stamp: TimestampedLines) -> None:
        """**Errors** OSError; then the server stops."""
        self.append_lines(stamp.lines)

    def append_lines(self, texts: Sequence[str]) -> None:
        data = "".join(f"{text}\n" for text in texts).encode()
        try:
            while data:  # write(2): a system may write less than it was given
                data = data[os.write(self.file, data) :]
        except OSError as error:
            raise OSError(f"{self.path}: {error.strerror}") from error

    def close(self) -> None:
        if self.file >= 0:
            os.close(self.file)
            self.file = -1
