"""The width of the terminal, lists wrapped to it, and the characters that its encoding supports."""

from __future__ import annotations

import os
import re
import textwrap
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, TextIO

if TYPE_CHECKING:
    from .space_time import Marks

__all__ = [
    "can_encode",
    "chart_characters_for",
    "width",
    "wrap_comma_separated",
    "wrap_note",
    "wrap_words",
    "fit_to_terminal",
]

_BEFORE_UNIT = re.compile(r"(?<=\d) (?=(?:ms|s|min|h)\b)")
_COLOUR = re.compile(r"\x1b\[[\d;]*m")
_TO_COPY = re.compile(r"(^|:) +ballotproof |  # ")


def width() -> int:
    """Return the width of the terminal, or 100 if there is none."""
    if "COLUMNS" not in os.environ and not os.isatty(1):
        return 100
    import shutil  # noqa: PLC0415  # brings three compressors

    return max(40, shutil.get_terminal_size((100, 24)).columns)


def chart_characters_for(stream: TextIO) -> Marks:
    """Return the diagram characters that a stream can encode."""
    from .space_time import ASCII, UNICODE  # noqa: PLC0415  # only for a diagram

    needed = UNICODE.life + UNICODE.event + UNICODE.right + UNICODE.dashes
    return UNICODE if can_encode(stream, needed) else ASCII


def can_encode(stream: TextIO, text: str) -> bool:
    try:
        text.encode(stream.encoding or "ascii")
    except (UnicodeEncodeError, LookupError):
        return False
    return True


def wrap_words(text: str, first: str, rest: str, room: int) -> list[str]:
    """Wrap a text at its spaces, with one indent for the first line and another for the rest. A
    duration keeps its unit."""
    lines = textwrap.wrap(
        text if "\0" in text else _BEFORE_UNIT.sub("\0", text),
        max(room, len(rest) + 20),
        initial_indent=first,
        subsequent_indent=rest,
        break_long_words=False,
        break_on_hyphens=False,
    )
    return lines if "\0" in text else [x.replace("\0", " ") for x in lines]


def wrap_note(text: str, indent: str, room: int) -> list[str]:
    """Wrap a line between its words, and indent the further parts. A line that is meant to be
    copied stays whole: a command of ballotproof, or code with a comment."""
    if len(indent + _COLOUR.sub("", text)) <= room or _TO_COPY.search(text):
        return [indent + text]
    first = indent + " " * (len(text) - len(text.lstrip()))
    return wrap_words(text.lstrip(), first, first + "    ", room)


def fit_to_terminal(text: str, stream: TextIO) -> str:
    """Wrap the long lines that a terminal would break inside a word. A program gets them whole, and
    a line of source stays above its carets."""
    if not stream.isatty():
        return text
    lines, room = text.split("\n"), width()
    is_marker = [not x.strip(" ^") and "^" in x for x in (*lines, "")]
    return "\n".join(
        part
        for i, line in enumerate(lines)
        for part in ([line] if any(is_marker[i : i + 2]) else wrap_note(line, "", room))
    )


def wrap_comma_separated(indent: str, words: Sequence[str]) -> Iterator[str]:
    """Join words with commas, wrapped to the terminal's width."""
    line = ""
    for word in words:
        more = f"{line}, {word}" if line else word
        if len(indent) + len(more) > width() - 2 and line:
            yield f"{indent}{line},"
            line = word
        else:
            line = more
    if line:
        yield f"{indent}{line}"
