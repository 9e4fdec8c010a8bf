"""Read server logs: one JSON object per line, a header followed by the events.

    {"spec": "raft.replication", "sizes": {"Server": 3, "Term": 9, "Value": 2}, "restarts": 5,
     "constants": {"max_log": 99}, "unseen": ["become_leader", "advance_commit"]}
    {"step": "timeout", "with": {"s": "s1", "t": "t1"}}
    {"step": "request_vote", "with": {"s": "s1", "r": "s2"}, "state": {"role": {"s1": "CANDIDATE"}}}

``step`` is an action, or several that it may have been; without it the line tells a state only.
``with`` are some of its arguments, ``state`` is something of the state after it. ``unseen`` are the
actions that may happen without a line; all, if it is left out. Of several logs (one of each
server), lines are ordered by ``at``, a logical clock; a line without one has the time of the line
before it in its file. ``note`` is for whoever writes the log, and not read; there are no other
keys.

A server that is killed may leave the beginning of a line. :class:`..entries.Objects` leaves it out,
and it is said to be: whatever the server was going to say, others were not told yet.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import msgspec

from ....spec.lang.errors import UsageError
from ...answers.nearest import instead
from ...files import refuse_large_trace
from ..entries import Objects

__all__ = ["Head", "Line", "Logs", "read_logs"]


OF_HEADS = ("spec", "sizes", "constants", "network", "restarts", "unseen", "note")
OF_LINES = ("step", "with", "state", "at", "note")


class Head(msgspec.Struct):
    """The specification and instance that a log belongs to. ``place`` is its file and line."""

    spec: str = ""
    sizes: dict[str, int] = {}
    constants: dict[str, Any] = {}
    network: str = ""
    restarts: int | None = None
    unseen: list[str] | None = None
    place: str = ""


class Line(msgspec.Struct, rename={"arguments": "with"}):
    """One logged step or state. ``place`` is its file and line number."""

    step: str | list[str] | None = None
    arguments: dict[str, Any] = {}
    state: dict[str, Any] = {}
    at: int = 0
    place: str = ""

    @property
    def steps(self) -> tuple[str, ...]:
        if self.step is None:
            return ()
        return (self.step,) if isinstance(self.step, str) else tuple(self.step)


class Logs(msgspec.Struct):
    """The header and the lines of all files, in order. ``cut`` has the locations of truncated
    lines, which are skipped."""

    head: Head
    lines: list[Line]
    cut: list[str]


def read_logs(paths: Sequence[Path]) -> Logs:
    """Read and merge logs. The header must be the same in all files that have one.

    **Errors** UsageError, with file and line.
    """
    refuse_large_trace(paths)
    heads: list[Head] = []
    lines: list[Line] = []
    cut: list[str] = []
    for path in paths:
        found = Objects(path, dict[str, Any])
        clock = 0
        for number, raw in found:
            place = f"{path}:{number}"
            if not set(raw).isdisjoint(OF_HEADS[:-1]):
                heads.append(_head(raw, place))
            else:
                lines.append(_line({"at": clock, **raw}, place))
                clock = lines[-1].at
        if found.cut is not None:
            cut.append(f"{path}:{found.cut}")
    if not heads:
        raise UsageError(f"{paths[0]}: the log has no header line (with spec and sizes)")
    for head in heads[1:]:
        if msgspec.structs.replace(head, place=heads[0].place) != heads[0]:
            raise UsageError(f"{head.place}: this header differs from the one at {heads[0].place}")
    lines.sort(key=lambda line: line.at)
    return Logs(heads[0], lines, cut)


def _head(raw: dict[str, Any], place: str) -> Head:
    _known(raw, OF_HEADS, "the header line", place)
    head: Head = _as(Head, raw, place)
    head.place = place
    return head


def _line(raw: dict[str, Any], place: str) -> Line:
    _known(raw, OF_LINES, "a line", place)
    stepless = raw.get("step") in (None, [])
    if stepless and "state" not in raw and ("step" not in raw or "with" not in raw):
        raise UsageError(f"{place}: this line has neither a step nor a state")
    if stepless and "with" in raw:
        raise UsageError(f"{place}: `with` are arguments of a step, and this line has no `step`")
    line: Line = _as(Line, raw, place)
    line.place = place
    return line


def _known(raw: dict[str, Any], known: Sequence[str], of: str, place: str) -> None:
    for key in raw:
        if key not in known:
            raise UsageError(f"{place}: {of} has no key `{key}`; {instead(key, known)}")


def _as(kind: type[Any], raw: dict[str, Any], place: str) -> Any:
    try:
        return msgspec.convert(_whole(raw), kind)
    except msgspec.ValidationError as error:
        raise UsageError(f"{place}: {error}") from None


def _whole(said: Any) -> Any:
    """Convert ``3.0`` to ``3`` throughout. JSON has one number type, and some programs write
    integers that way."""
    match said:
        case dict():
            return {name: _whole(x) for name, x in said.items()}
        case list():
            return [_whole(x) for x in said]
        case float() if said.is_integer():
            return int(said)
        case _:
            return said
