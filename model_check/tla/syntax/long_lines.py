"""Wrap very long lines before they are parsed.

The grammar asks tree-sitter for the column of most tokens, which it finds by reading their line
again. The time is therefore quadratic in the length of a line.

Columns matter only in comparison with the bullet of a junction list. A token is moved only if it
lies to the right of every bullet, and it is indented so that it still does.
"""

from __future__ import annotations

import re
from bisect import bisect_right

from ....spec.lang.errors import Span
from .spellings import RESERVED_WORDS

__all__ = ["LineWrapping"]

LONGEST = 1_000
"""Lines of up to this many characters are left alone. So are all that people write."""
WIDTH = 120
"""About this many characters of a longer line are kept together."""
NEAR = 30
"""What precedes a junction is looked for within this many characters."""

OPAQUE = re.compile(r'"[^"\\\n]*(?:\\.[^"\\\n]*)*"|\\\*.*|\(\*[^*]*\*\)|----+ *MODULE')
"""What must not be split: strings, comments whose text is blanked, and the start of a module."""
GAP = re.compile(r"(?<=,)|(?<=[^ ])(?= )|(?<=\w)(?=[+*=/\\-])")
"""Some of the boundaries between tokens."""
JUNCTION = re.compile(r"/\\|\\/|[∧∨]")
OPERAND = re.compile(r"(?:[}']|(?<![+\-./X])\)|>>|(?<!\[)\]|(?<![\w\\>])(\w+)) *$")
"""After this a junction is an infix operator, unless the word is reserved."""


class LineWrapping:
    """The breaks for one text, in which comments are blanked and tabs are replaced."""

    def __init__(self, bare: str) -> None:
        self._breaks: list[int] = []
        self._rows: list[int] = []  # that the breaks begin in the wrapped text, counted from 0
        self._origins: list[tuple[int, int]] = []  # the row and column of each break
        self._indent = 0
        if max(map(len, bare.split("\n"))) > LONGEST:
            self._find_breaks(OPAQUE.sub(_mask, bare))

    def __bool__(self) -> bool:
        return bool(self._breaks)

    def _find_breaks(self, text: str) -> None:
        self._indent = 1 + 2 * _find_last_bullet_column(text)  # an emoji takes two columns
        width = max(WIDTH, self._indent // 8)  # or indentation would be most of the text
        start = 0
        for row, line in enumerate(text.split("\n")):
            column = self._indent if len(line) > LONGEST else len(line)
            while column + width < len(line) and (gap := GAP.search(line, column + width)):
                column = gap.start()
                self._breaks.append(start + column)
                self._rows.append(row + len(self._breaks))
                self._origins.append((row, column))
            start += len(line) + 1

    def wrap(self, text: str) -> str:
        """Wrap that text, or another with the same offsets."""
        pieces = zip((0, *self._breaks), (*self._breaks, len(text)), strict=True)
        return f"\n{' ' * self._indent}".join(text[start:end] for start, end in pieces)

    def locate(self, row: int, column: int) -> tuple[int, int]:
        """Return where a place of the wrapped text was. Rows count from 0."""
        before = bisect_right(self._rows, row)
        if before and self._rows[before - 1] == row:
            row, start = self._origins[before - 1]
            return row, start + max(0, column - self._indent)
        return row - before, column

    def restore(self, at: Span) -> Span:
        """Return where a span of the wrapped text was."""
        row, column = self.locate(at.line - 1, at.column)
        end_row, end_column = self.locate(at.end_line - 1, at.end_column)
        return Span(at.file, row + 1, column, end_row + 1, end_column)


def _mask(found: re.Match[str]) -> str:
    """Make a string look like an operand, and the rest like no token at all."""
    mark = "'" if found[0][0] == '"' else "`"
    return "\n".join([mark * len(line) for line in found[0].split("\n")])


def _find_last_bullet_column(text: str) -> int:
    """Return an upper bound for the columns of all bullets."""
    last = 0
    for line in text.split("\n"):
        for found in JUNCTION.finditer(line, last):
            at = found.start()
            before = OPERAND.search(line, max(0, at - NEAR), at)
            if before is None or before[1] in RESERVED_WORDS:
                last = at
    return last
