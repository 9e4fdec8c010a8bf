"""A mutant: a proof with one thing dropped or altered."""

from __future__ import annotations

import linecache
from enum import Enum

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span, shown_path
from ....spec.lang.values import SubsetOf
from ..conditions import Cell, Conditions

__all__ = ["Kind", "Mutant"]


class Kind(Enum):
    """The kind of a mutation. The values appear in JSON output."""

    INITIAL = "initial value altered"
    GUARD = "guard dropped"
    CONDITION = "condition dropped"
    COMPARISON = "comparison altered"
    UPDATE = "update dropped"
    SEND = "send dropped"
    INVARIANT = "invariant dropped"
    CONJUNCT = "conjunct dropped"
    LAW = "law dropped"

    @property
    def of_action(self) -> bool:
        """Whether the mutation changes the protocol's steps, not its properties or assumptions."""
        return self not in (Kind.INVARIANT, Kind.CONJUNCT, Kind.LAW)


@dataclass(frozen=True)
class Mutant:
    """A proof with one mutation applied.

    ``place`` names the action, invariant or assumption, and ``what`` describes the change.
    ``actions`` and ``claims`` name the actions and properties that differ; a mutated helper can
    affect several. ``loose`` are the subset sorts about which nothing is assumed any more.
    """

    kind: Kind
    place: str
    what: str
    span: Span
    conditions: Conditions
    actions: frozenset[str] = frozenset()
    claims: frozenset[str] = frozenset()
    loose: tuple[type[SubsetOf], ...] = ()  # type: ignore[type-arg]  # of any sort

    @property
    def where(self) -> str:
        """The location of the mutation, as ``file:line``."""
        return f"{shown_path(self.span.file)}:{self.span.line}"

    @property
    def source(self) -> str:
        """The mutated source line without its indentation; empty if there is none."""
        return linecache.getline(self.span.file, self.span.line).strip()

    @property
    def cells(self) -> tuple[Cell, ...]:
        """The obligations that differ from those of the original proof."""
        every = self.conditions.cells
        if self.claims or not self.kind.of_action:
            return every
        return tuple(c for c in every if c.method in self.actions)
