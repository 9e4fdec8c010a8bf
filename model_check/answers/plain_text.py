"""Keep a user's text from acting as commands, on a terminal and in the log of a GitHub job.

**Source** ``ActionCommand.cs`` of actions/runner: a line is a command if it begins with ``::``
after any white space, or has ``##[`` anywhere.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Callable, Generator
from contextlib import contextmanager
from typing import Any

from ..support.supervision import note_writer
from .ansi_colours import CODES

__all__ = ["escape_commands", "escape_controls", "escaping_writes", "is_on_github"]

ERASE_LINE = "\r\x1b[K"
"""A line of progress begins with this."""
COLOURS = "|".join(map(re.escape, (*CODES.values(), "\x1b[0m")))
CONTROL = re.compile(f"({COLOURS}|\r\n)|[\0-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff]")


def is_on_github() -> bool:
    return os.environ.get("GITHUB_ACTIONS") == "true"


def escape_controls(text: str) -> str:
    r"""Spell out the control characters, except tabs, line ends and our colours.

    >>> print(escape_controls("\x1b]0;a title\x07"))
    \x1b]0;a title\x07
    """
    return CONTROL.sub(lambda x: x[1] or ascii(x[0])[1:-1], text)


def escape_commands(text: str) -> str:
    """Escape control characters and, on GitHub, what its runner would take for a command."""
    text = escape_controls(text)
    if not is_on_github():
        return text
    return re.sub(r"(?m)^([^\S\n]*):(?=:)", r"\1:\\", text).replace("##[", r"##\[")


@contextmanager
def escaping_writes(stream: Any, escape: Callable[[str], str]) -> Generator[None]:
    """Inside the block, escape all text that is written to a stream, also by a user's ``print``.
    Bytes, which programs read, are written as they are."""
    members: dict[str, Any] = getattr(stream, "__dict__", {})
    outer = members.pop("write", None)
    write = stream.write

    def write_escaped(text: Any) -> Any:
        if not (isinstance(text, str) and text):
            return write(text)
        note_writer(sys._getframe(1).f_globals.get("__name__", ""))
        start = ERASE_LINE * (text.startswith(ERASE_LINE) and stream.isatty())
        write(start + escape(text.removeprefix(start)))
        return len(text)

    members["write"] = write_escaped
    try:
        yield
    finally:
        del members["write"]
        if outer is not None:
            members["write"] = outer
