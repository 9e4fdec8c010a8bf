"""Extract the prose of TLA+ comments, which documents a module, a definition or a variable."""

from __future__ import annotations

from collections.abc import Sequence

__all__ = ["comment_above", "comment_text"]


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
        found.insert(0, "\n".join(rows[first : end + 1]))
        row = first
    return "\n".join(filter(None, map(comment_text, found)))


def comment_text(text: str) -> str:
    """Strip a comment's delimiters and ruled lines. A PlusCal algorithm gives an empty string."""
    if "--algorithm" in text or "--fair" in text:
        return ""
    lines = []
    for line in text.split("\n"):
        words = line.strip().removeprefix("\\*").removeprefix("(*").removesuffix("*)")
        words = words.strip("*").strip()
        lines.append("" if set(words) <= set("-=*(). ") else words)
    return "\n".join(lines).strip()
