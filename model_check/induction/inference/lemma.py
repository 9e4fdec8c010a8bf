"""A lemma as the search sees it: a conjunction of literals that no reachable state satisfies."""

from __future__ import annotations

import operator
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from ...ir.sorts import IntSort
from .predicates import Predicate
from .whole_values import VariableSort

__all__ = ["RELATIONS", "Claim", "Lemma", "Literal", "VariableComparison"]

RELATIONS: Mapping[str, Callable[[int, int], bool]] = {
    "<": operator.lt,
    "<=": operator.le,
    "!=": operator.ne,
}


class Literal(NamedTuple):
    """Says that a predicate has this value for the variables with these numbers."""

    predicate: Predicate
    variables: tuple[int, ...]
    value: bool


class VariableComparison(NamedTuple):
    """Compares two variables by one of :data:`RELATIONS`."""

    left: int
    relation: str
    right: int


@dataclass(frozen=True)
class Lemma:
    """Says that no values of variables of these sorts satisfy all literals and constraints."""

    sorts: tuple[VariableSort, ...]
    literals: tuple[Literal, ...]
    constraints: tuple[VariableComparison, ...]

    def __hash__(self) -> int:
        return self._hash

    @cached_property
    def _hash(self) -> int:
        return hash((self.literals, self.constraints))

    @staticmethod
    def never(p: Predicate) -> Lemma:
        """Return the lemma that a predicate is false for all arguments."""
        return Lemma(p.sorts, (Literal(p, tuple(range(len(p.sorts))), True),), ())

    @property
    def ranged(self) -> list[int]:
        """The int variables that no premise binds. They start at the least literal of their
        kind."""
        bound = {xs[i] for p, xs, value in self.literals if value for i in p.bound}
        return [i for i, x in enumerate(self.sorts) if isinstance(x, IntSort) and i not in bound]

    @property
    def complexity(self) -> int:
        """A measure of how hard the lemma is to read."""
        return sum(x.predicate.cost for x in self.literals) + len(self.sorts)


Claim = Lemma | str
"""An inferred lemma, or the name of a property that the proof already has."""
