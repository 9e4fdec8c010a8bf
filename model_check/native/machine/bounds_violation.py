"""The internal error raised when a checked program fails one of its bounds checks."""

from __future__ import annotations

from enum import IntEnum

from ....spec.lang.errors import InternalError, Span

__all__ = ["BoundsCheckKind", "BoundsViolation"]


class BoundsCheckKind(IntEnum):
    """The kind of bounds check that failed."""

    INDEX = 0
    VALUE = 1
    SHIFT = 2


class BoundsViolation(InternalError):
    """A checked program has met an index, a value or a shift that is out of bounds.

    ``line`` counts the lines of the program from 1. ``number`` is what was out of bounds, and
    ``limit`` is the number of elements or the largest value. ``span`` is the part of the
    specification from which the line was generated, or None for a line of the search kernels.
    """

    def __init__(
        self,
        source: str,
        line: int,
        breach: BoundsCheckKind,
        number: int,
        limit: int,
        span: Span | None = None,
    ) -> None:
        self.source, self.line, self.breach = source, line, breach
        self.number, self.limit, self.span = number, limit, span
        super().__init__(self._format_message())

    def with_span(self, span: Span | None) -> BoundsViolation:
        """Return the same error with the source span of its line."""
        return BoundsViolation(self.source, self.line, self.breach, self.number, self.limit, span)

    def _format_message(self) -> str:
        lines = self.source.splitlines()
        before = (x for x in reversed(lines[: self.line]) if x.startswith("def "))
        function = next(before, "def ?(")[4:].split("(")[0]
        what = {
            BoundsCheckKind.INDEX: f"index {self.number:,} into {max(0, self.limit):,} elements",
            BoundsCheckKind.VALUE: f"the value {self.number:,} where the maximum is {self.limit:,}",
            BoundsCheckKind.SHIFT: f"a shift by {self.number:,} bits of a 64-bit word",
        }[self.breach]
        made_of = "the search itself" if self.span is None else str(self.span)
        return (
            f"a bounds check failed in the generated program: {what}\n"
            f"  line {self.line}, in {function}:  {lines[self.line - 1].strip()}\n"
            f"  generated from {made_of}"
        )
