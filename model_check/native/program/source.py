"""The text of a model's generated program, and the facts about it that the search needs."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, ClassVar

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ..lower.adaptive_bounds import Bounds
from ..lower.interned.layout import InternedLayout
from ..lower.layout import Layout
from ..lower.packing import Packing

if TYPE_CHECKING:
    from ..machine.runtime import Code

__all__ = ["Source"]


@dataclass(frozen=True)
class Source:
    """A generated program with its state layout, bounds and buffer sizes."""

    MOST_PENDING: ClassVar[int] = 60

    text: str
    layout: Layout
    packing: Packing
    bounds: Bounds
    words: int
    action_count: int
    states_per_batch: int
    max_successors: int
    record_words: int
    scratch_words: int
    saved: int
    pending: tuple[str, ...]
    spans: Mapping[str, tuple[Span | None, ...]]
    """For each function generated from the specification, the source span of each line."""
    hash_multiplier_offset: int | None = None
    """Where the fingerprint's random factors are in scratch memory; None if whole keys are
    stored."""
    mark: int = 0
    """Bytes of a fingerprint, if fingerprints are stored."""
    counted: tuple[int, ...] = ()
    """The bits of each word that make up a state's rank (:mod:`.sweep_line`), if it has one."""
    branch_flags: int = 0
    """The number of branch flags (:mod:`..lower.branch_flags`) at the start of scratch memory."""
    remembered: int = 0
    """The bits of a key by which properties are memoised (:mod:`.property_memo`)."""

    @property
    def stride(self) -> int:
        """The number of bytes stored for each state."""
        return self.packing.size if self.hash_multiplier_offset is None else self.mark

    @property
    def slowdown(self) -> int:
        """How many times less work fits between two checks of the clock, if Python takes part."""
        return 32 if isinstance(self.layout, InternedLayout) else 1

    @property
    def interned_bytes(self) -> int:
        """The memory of the interned values and their memo table."""
        return self.layout.table.used_bytes if isinstance(self.layout, InternedLayout) else 0

    def compile(self, code: Callable[[str], Code], before: str = "", after: str = "") -> Code:
        """Compile the program, with further text around it."""
        text, layout = before + self.text + after, self.layout
        return layout.table.link(code, text) if isinstance(layout, InternedLayout) else code(text)

    def span_of_line(self, line: int) -> Span | None:
        """Return the source span from which a line of the program was generated. Lines count from
        1."""
        above = self.text.splitlines()[:line]
        start = next((i for i in range(line - 1, -1, -1) if above[i].startswith("def ")), None)
        if start is None:
            return None
        spans = self.spans.get(above[start][4:].split("(")[0], ())
        at = line - 1 - start
        return spans[at] if at < len(spans) else None
