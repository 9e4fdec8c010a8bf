"""Read Jepsen's text form of a history: ``history.txt``, or the operations in ``jepsen.log``.

A line has the process, the type, the operation and its value in EDN, and perhaps an error. Tabs or
spaces separate them. In a log, the line begins with the logger's name, and other lines are skipped.

**Source** github.com/jepsen-io/jepsen, jepsen/src/jepsen/util.clj (``op->str``).
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from .edn import CLOSING, TOKEN, EdnMapReader, EdnSyntaxError
from .values import Symbol, Value

__all__ = ["JepsenTextReader", "is_jepsen_text_format"]

KIND = r"\s+:(invoke|ok|fail|info)(?:\s+|$)"
LOGGER = r".*?\bjepsen\.(?:util|print)(?:\s+-|:)?(?:\s+\[[^\]]*\])?"  # perhaps with a time stamp
EVENT = re.compile(rf"\s*(-?\d+|:[\w-]+){KIND}(\S*)\s*(.*)")
LOGGED = re.compile(rf"{LOGGER}(?=\s+\S+{KIND})")
LOG_START = re.compile(r"(?:[\d:,. T-]+(?:\{\w+\})?\s*)?(?:INFO|WARN|DEBUG)\b")


def is_jepsen_text_format(first_line: str) -> bool:
    return bool(EVENT.match(first_line) or LOG_START.match(first_line))


class JepsenTextReader:
    """Iterates like :class:`.edn.EdnMapReader`, over a map for each event."""

    def __init__(self, lines: Iterable[str]) -> None:
        self.lines = lines
        self.cut: int | None = None

    def __iter__(self) -> Iterator[tuple[int, list[Value]]]:
        is_log = None
        for number, line in enumerate(self.lines, 1):
            if not (text := line.strip()):
                continue
            if is_log is None:
                is_log = not EVENT.match(text)
            if is_log:
                if not (prefix := LOGGED.match(text)):
                    continue
                text = text[prefix.end() :]
            try:
                fields = _parse_event(text)
            except EdnSyntaxError as error:
                if line.endswith("\n"):
                    raise EdnSyntaxError(number, str(error)) from None
                self.cut = number
            else:
                yield number, fields


def _parse_event(text: str) -> list[Value]:
    found = EVENT.match(text)
    if found is None or not found[3]:
        raise EdnSyntaxError(1, "a line must have a process, a type, an operation and a value")
    process, kind, name, rest = found.groups()
    who = Symbol(process) if process[0] == ":" else int(process)
    fields: list[Value] = ["process", who, "type", kind, "f", name.lstrip(":").strip('"')]
    if kind in ("fail", "info"):  # the value is not used, and may be any text
        return fields
    tokens, depth = list[str](), 0
    for token in TOKEN.findall(rest):
        tokens.append(token)
        depth += (token in CLOSING) - (token in ("]", ")", "}"))
        if depth <= 0 and (token[0] != "#" or token[:2] == "##"):
            break
    if not tokens:
        return fields
    ((_, value),) = EdnMapReader([f"{{:value {' '.join(tokens)}}}\n"])
    return fields + value
