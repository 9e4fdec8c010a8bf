"""The trace of one server, for ``ballotproof conform``. A Lamport clock orders the lines of all
servers.

**Crash safety** If a step were stored but not logged, or logged but not stored, the server's later
steps could not be validated. So the lines of a step that stores something are part of its record
(:class:`TimestampedTraceLines`). They are written to the file after the record is stored, and
before any message of the step is sent. On restart the file is repaired from the store: a partial
line is removed, and the missing lines of the last stored step are added. A step that stored nothing
and is not in the file had no visible effect.

The file is not synced. After a power failure it may lack lines from before the last step. It is
then rejected (:class:`IncompleteTraceError`), because it no longer shows what happened.
"""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Protocol

import msgspec
from msgspec import Struct

from ..observed import Observed

__all__ = ["IncompleteTraceError", "TimestampedTraceLines", "TraceFileWriter", "TraceFormat"]

Line = Mapping[str, Any]


class TraceFormat(Protocol):
    """Turns a server's steps into trace lines; for Raft, see
    :mod:`ballotproof.impl.refine.raft.live_server_log`."""

    @property
    def head(self) -> Line: ...

    def lines_of(self, x: Observed) -> Sequence[dict[str, Any]]: ...


class IncompleteTraceError(Exception):
    """The trace lacks lines of this server and cannot be repaired. Continue without a trace, or
    start a new one with a server whose disk is empty."""


class TimestampedTraceLines(Struct, frozen=True):
    """The trace lines of a stored step. ``at`` is the clock after them. ``before`` is the clock
    after the preceding line, which the file must contain."""

    at: int = 0
    before: int = 0
    lines: tuple[str, ...] = ()


def is_compatible_trace_header(found: Line, head: Line) -> bool:
    """Whether a file with the header ``found`` can be continued. An earlier version may have left
    more actions unseen."""
    unseen = found.get("unseen")
    if isinstance(unseen, list) and all(name in unseen for name in head.get("unseen", ())):
        return {**found, "unseen": None} == {**head, "unseen": None}
    return found == head


class TraceFileWriter:
    """Writes the trace of a server; it is opened with the last stored step. ``clock`` is the time
    of the last line or the last received message, whichever is later.

    Without a file the clock still advances, and nothing is written.
    """

    def __init__(
        self, path: Path | None, lines: TraceFormat | None, stored: TimestampedTraceLines
    ) -> None:
        """**Errors** IncompleteTraceError; OSError."""
        if (path is None) != (lines is None):
            raise ValueError("a file needs lines, and lines need a file")
        self.path, self.lines = path, lines
        self.clock = self.last = stored.at
        self.file = -1
        if path is not None and lines is not None:
            there = path.exists()
            self.file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o644)
            try:
                self.repair_trace_after_crash(path, lines.head, stored)
            except BaseException:
                os.close(self.file)
                if not there:
                    path.unlink()
                raise

    def repair_trace_after_crash(
        self, path: Path, head: Line, stored: TimestampedTraceLines
    ) -> None:
        content, first = path.read_bytes(), msgspec.json.encode(head)
        whole = content[: content.rfind(b"\n") + 1]
        found = [self.parse_line(path, i, text) for i, text in enumerate(whole.splitlines(), 1)]
        if not (is_compatible_trace_header(found[0], head) if found else first.startswith(content)):
            raise IncompleteTraceError(f"{path}:1: this is a log of something else")
        last = max((line.get("at", 0) for line in found), default=0)
        if last < stored.before:
            raise IncompleteTraceError(
                f"{path}: it ends at {last}, and lacks what this server did up to {stored.before}"
            )
        os.ftruncate(self.file, len(whole))  # only now is it known to be this server's log
        if not found:
            self.append_lines([first.decode()])
        missing = [x for x in stored.lines if msgspec.json.decode(x)["at"] > last]
        self.append_lines(missing)
        self.clock = self.last = max(last, stored.at)

    def parse_line(self, path: Path, number: int, text: bytes) -> dict[str, Any]:
        try:
            return msgspec.json.decode(text, type=dict[str, Any])
        except msgspec.DecodeError as error:
            raise IncompleteTraceError(
                f"{path}:{number}: this is not a valid log line: {error}"
            ) from None

    # ------------------------------------------------------------------------------- a step
    def advance_lamport_clock(self, at: int) -> None:
        """Advance the clock to a message's send time, so that its effects get later timestamps."""
        self.clock = max(self.clock, at)

    def timestamp_step_lines(self, x: Observed) -> TimestampedTraceLines:
        """Give the lines of a step the next timestamps. The caller must then call :meth:`write`."""
        before = self.last
        if self.lines is None:
            self.clock += 1
            self.last = self.clock
            return TimestampedTraceLines(self.clock, self.clock)
        texts = []
        for line in self.lines.lines_of(x):
            self.clock += 1
            self.last = self.clock
            texts.append(msgspec.json.encode({**line, "at": self.clock}).decode())
        return TimestampedTraceLines(self.last, before, tuple(texts))

    def write(self, stamp: TimestampedTraceLines) -> None:
        """Append the lines of a step. **Errors** OSError; the server must then stop."""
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
