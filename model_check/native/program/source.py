"""The program for one model, and what Python has to know of it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ..lower.bounds import Bounds
from ..lower.layout import Layout
from ..lower.packing import Packing

__all__ = ["Source"]


@dataclass(frozen=True)
class Source:
    """The program for one model, and what Python has to know of it."""

    MOST_PENDING: ClassVar[int] = 60

    text: str
    layout: Layout
    packing: Packing
    bounds: Bounds
    words: int
    actions: int
    batch: int
    successors: int
    record: int
    scratch: int
    saved: int
    pending: tuple[str, ...]
    spans: Mapping[str, tuple[Span | None, ...]]
    """For each function that is made of the specification, what its lines are made of."""
    factors: int | None = None
    """Where in scratch memory those of the marks are, if marks are kept in the place of keys."""
    mark: int = 0
    """Bytes of each, then."""
    counted: tuple[int, ...] = ()
    """The bits of each word that make the rank of a state (:mod:`.rank`), if it has one."""
    remembered: int = 0
    """The bits of a key by which claims are remembered (:mod:`.memo`)."""

    @property
    def stride(self) -> int:
        """Bytes that are kept of each state."""
        return self.packing.size if self.factors is None else self.mark

    def origin(self, line: int) -> Span | None:
        """What a line of the program is made of; lines count from 1."""
        above = self.text.splitlines()[:line]
        start = next((i for i in range(line - 1, -1, -1) if above[i].startswith("def ")), None)
        if start is None:
            return None
        spans = self.spans.get(above[start][4:].split("(")[0], ())
        at = line - 1 - start
        return spans[at] if at < len(spans) else None
