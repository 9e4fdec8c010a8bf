"""TLA+ comments: hide them from the parser, and extract the prose that documents a definition."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

__all__ = [
    "ALGORITHM",
    "blank_comments",
    "comment_above",
    "find_end_of_comment",
    "lacks_translation",
    "strip_comment_marks",
]

MODULE_START = re.compile(r"-{4,} *MODULE\b")
LANDMARK = re.compile(
    r'"[^"\\\n]*(?:\\.[^"\\\n]*)*"(?P<string>)|\\\*.*(?P<line>)|\(\*(?P<block>)|====+(?P<end>)'
    r"|----+ *MODULE\b(?P<start>)"
)
"""Each alternative begins with a literal, which lets ``re`` skip quickly to the next candidate."""
ALGORITHM = re.compile(r"--(?:fair\s+)?algorithm\b")
"""The start of a PlusCal algorithm, which is written in a comment."""
COMMENT_MARK = re.compile(r"\(\*|\*\)")
BLANKS = {code: " " for code in range(128) if code != ord("\n")}
"""A table for ``str.translate``. Other characters stay, because they take several bytes."""


def blank_comments(text: str) -> str:
    """Replace with spaces what is inside comments, and what is outside all modules.

    The grammar would read PlusCal there, which TLC never does. Offsets and columns are preserved.
    """
    parts, position = list[str](), 0
    for start, end in find_ignored_text(text):
        parts += text[position:start], text[start:end].translate(BLANKS)
        position = end
    return "".join([*parts, text[position:]])


def find_ignored_text(text: str) -> Iterator[tuple[int, int]]:
    """Yield the offsets of each piece of text that has no meaning, as SANY's lexer finds them."""
    position = depth = 0
    while found := (LANDMARK if depth else MODULE_START).search(text, position):
        if not depth:
            yield position, found.start()
        position = found.end()
        depth += (found.lastgroup in ("start", None)) - (found.lastgroup == "end")
        if found.lastgroup == "line":
            yield found.start() + 2, position
        elif found.lastgroup == "block":
            if (end := find_end_of_comment(text, found.start())) is None:
                return
            yield position, end - 2
            position = end
    if position and not depth:
        yield position, len(text)


def find_end_of_comment(text: str, start: int) -> int | None:
    """Return the offset after the comment that opens at ``start``; None if it is never closed."""
    depth = 0
    for mark in COMMENT_MARK.finditer(text, start):
        depth += 1 if mark[0] == "(*" else -1
        if not depth:
            return mark.end()
    return None


def lacks_translation(text: str) -> bool:
    """Return whether a file has an algorithm, and not the variables that its translation adds."""
    return bool(ALGORITHM.search(text)) and not re.search(r"\bVARIABLES?\b", text)


def comment_above(rows: Sequence[str], row: int) -> str:
    """Return the text of the comments directly above line ``row``."""
    found: list[str] = []
    while row > 0:
        first = end = row - 1
        line = rows[end].strip()
        if line.endswith("*)"):
            while first > 0 and "(*" not in rows[first]:
                first -= 1
        if not rows[first].strip().startswith(("\\*", "(*")):
            break
        found.append("\n".join(rows[first : end + 1]))
        row = first
    return "\n".join(filter(None, map(strip_comment_marks, reversed(found))))


def strip_comment_marks(text: str) -> str:
    """Strip a comment's delimiters and ruled lines. A PlusCal algorithm gives an empty string."""
    if "--algorithm" in text or "--fair" in text:
        return ""
    lines = []
    for line in text.split("\n"):
        words = line.strip().removeprefix("\\*").removeprefix("(*").removesuffix("*)")
        words = words.strip("*").strip()
        lines.append("" if set(words) <= set("-=*(). ") else words)
    return "\n".join(lines).strip()
