"""The width of the terminal, lists wrapped to it, and the characters that its encoding supports."""

from __future__ import annotations

import os
import re
import textwrap
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, TextIO

if TYPE_CHECKING:
    from .space_time import Marks

__all__ = ["can_encode", "chart_characters_for", "width", "wrap_comma_separated", "wrap_note"]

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


def wrap_note(text: str, indent: str, room: int) -> list[str]:
    """Wrap a line between its words, and indent the further parts. A line that is meant to be
    copied stays whole: a command of ballotproof, or code with a comment."""
    if len(indent + text) <= room or _TO_COPY.search(text):
        return [indent + text]
    first = indent + " " * (len(text) - len(text.lstrip()))
    return textwrap.wrap(
        text.lstrip(),
        max(room, len(first) + 20),
        initial_indent=first,
        subsequent_indent=first + "  ",
        break_long_words=False,
        break_on_hyphens=False,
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
