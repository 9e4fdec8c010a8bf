"""Read server logs: one JSON object per line, a header followed by the events.

    {"spec": "raft.replication", "sizes": {"Server": 3, "Term": 9, "Value": 2}, "restarts": 5,
     "constants": {"max_log": 99}, "unseen": ["become_leader", "advance_commit"]}
    {"step": "timeout", "with": {"s": "s1", "t": "t1"}}
    {"step": "request_vote", "with": {"s": "s1", "r": "s2"}, "state": {"role": {"s1": "CANDIDATE"}}}

``step`` is an action, or a list of possible actions; without it the line only describes a state.
``with`` gives some of the action's arguments, and ``state`` part of the state after it. ``unseen``
lists the actions that may happen without a line; the default is none. Lines from several logs (one
per server) are ordered by ``at``, a logical clock; a line without it has the time of the previous
line in its file, and it must not decrease there. ``note`` is a free comment and is ignored. Any
other key, such as a timestamp, is ignored with a note, unless it looks like a misspelt one.

A killed server may leave an incomplete last line. That line is skipped and reported: no other
server can have seen the effect of the step yet.
"""

from __future__ import annotations

from collections.abc import Sequence
from difflib import get_close_matches
from functools import lru_cache
from pathlib import Path
from typing import Any

import msgspec

from ....spec.lang.errors import UsageError
from ...support.spelling_suggestions import did_you_mean_hint
from ...support.text_files import refuse_oversized_trace_files
from ..json_objects import JsonObjectReader

__all__ = ["LogHeader", "LogLine", "MergedLogs", "read_logs"]


HEADER_KEYS = ("spec", "sizes", "constants", "quorums", "network", "restarts", "unseen", "note")
LINE_KEYS = ("step", "with", "state", "at", "note")
MOST_NAMED = 20
MISSPELT = 0.85
"""The similarity of `sate` to `state` is above this, and that of `stage` or `status` below."""


class LogHeader(msgspec.Struct):
    """The specification and instance that a log belongs to. ``place`` is its file and line."""

    spec: str = ""
    sizes: dict[str, int] = {}
    constants: dict[str, Any] = {}
    network: str = ""
    restarts: int | None = None
    unseen: list[str] | None = None
    place: str = ""
    quorums: dict[str, str] = {}


class LogLine(msgspec.Struct, rename={"arguments": "with"}):
    """One logged step or state. ``place`` is its file and line number."""

    step: str | list[str] | None = None
    arguments: dict[str, Any] = {}
    state: dict[str, Any] = {}
    at: int = 0
    place: str = ""

    @property
    def alternative_action_names(self) -> tuple[str, ...]:
        if self.step is None:
            return ()
        return (self.step,) if isinstance(self.step, str) else tuple(self.step)


class MergedLogs(msgspec.Struct):
    """The header and the lines of all files, in order. ``cut`` has the locations of truncated
    lines, which are skipped. ``notes`` say how the files were converted. ``ignored`` has the first
    few of the keys that mean nothing in a log, and ``disorder`` the first location in each file
    where the clock decreases."""

    head: LogHeader
    lines: list[LogLine]
    cut: list[str]
    notes: list[str] = []
    ignored: list[str] = []
    disorder: list[str] = []


def read_logs(paths: Sequence[Path]) -> MergedLogs:
    """Read and merge logs. The header must be the same in all files that have one, except
    that an action may be unseen if any of them lists it.

    **Errors** UsageError, with file and line.
    """
    refuse_oversized_trace_files(paths)
    heads: list[LogHeader] = []
    lines: list[LogLine] = []
    cut: list[str] = []
    disorder: dict[Path, str] = {}
    ignored: set[str] = set()
    for path in paths:
        found = JsonObjectReader(
            path, dict[str, Any], used_keys={*HEADER_KEYS, *LINE_KEYS} - {"note"}
        )
        clock, first = 0, len(lines)
        for number, raw in found:
            place = f"{path}:{number}"
            is_header = _is_header(raw)
            known = HEADER_KEYS if is_header else LINE_KEYS
            for key in raw.keys() - known:
                _reject_misspelt_key(
                    key, known, "the header line" if is_header else "a line", place
                )
                ignored.add(key)
            used = {key: x for key, x in raw.items() if key in known}
            if is_header:
                heads.append(_parse_header(used, place))
            else:
                lines.append(_parse_line({"at": clock, **used}, place))
                if lines[-1].at < clock and len(lines) > first + 1:
                    disorder.setdefault(path, place)
                clock = lines[-1].at
        if found.cut is not None:
            cut.append(f"{path}:{found.cut}")
    if not heads:
        raise UsageError(
            f"{paths[0]}: the log has no header line; begin it with one such as "
            '{"spec": "mine.py", "sizes": {"Server": 3}}'
        )
    for head in heads[1:]:
        if head.unseen is not None and heads[0].unseen is not None:
            head.unseen = heads[0].unseen = list(dict.fromkeys(heads[0].unseen + head.unseen))
        if msgspec.structs.replace(head, place=heads[0].place) != heads[0]:
            raise UsageError(f"{head.place}: this header differs from the one at {heads[0].place}")
    lines.sort(key=lambda line: line.at)
    named = sorted(ignored)[:MOST_NAMED]
    return MergedLogs(heads[0], lines, cut, ignored=named, disorder=[*disorder.values()])


def _is_header(raw: dict[str, Any]) -> bool:
    """A step may have a further key with the name of one of the header's, such as ``network``."""
    is_event = "step" in raw or "state" in raw
    return not (is_event or raw.keys().isdisjoint(HEADER_KEYS[:-1]))


def _parse_header(raw: dict[str, Any], place: str) -> LogHeader:
    head: LogHeader = _convert_to_struct(LogHeader, raw, place)
    head.place = place
    return head


def _parse_line(raw: dict[str, Any], place: str) -> LogLine:
    stepless = raw.get("step") in (None, [])
    if stepless and "state" not in raw and ("step" not in raw or "with" not in raw):
        raise UsageError(f"{place}: this line has neither a step nor a state")
    if stepless and "with" in raw:
        raise UsageError(f"{place}: `with` are arguments of a step, and this line has no `step`")
    line: LogLine = _convert_to_struct(LogLine, raw, place)
    line.place = place
    return line


def _reject_misspelt_key(key: str, known: tuple[str, ...], of: str, place: str) -> None:
    """To ignore `sate` would leave the state unchecked."""
    if _is_misspelt(key.lower(), known):
        raise UsageError(f"{place}: {of} has no key `{key}`; {did_you_mean_hint(key, known)}")


@lru_cache(256)
def _is_misspelt(key: str, known: tuple[str, ...]) -> bool:
    used = [x for x in known if x != "note"]
    return sorted(key) in map(sorted, used) or bool(get_close_matches(key, used, 1, MISSPELT))


def _convert_to_struct(kind: type[Any], raw: dict[str, Any], place: str) -> Any:
    try:
        return msgspec.convert(_floats_to_integers(raw), kind)
    except msgspec.ValidationError as error:
        raise UsageError(f"{place}: {error}") from None


def _floats_to_integers(said: Any) -> Any:
    """Convert ``3.0`` to ``3`` throughout. JSON has one number type, and some programs write
    integers that way."""
    match said:
        case dict():
            return {name: _floats_to_integers(x) for name, x in said.items()}
        case list():
            return [_floats_to_integers(x) for x in said]
        case float() if said.is_integer():
            return int(said)
        case _:
            return said
