"""A test that enough nodes satisfy a condition, in the two parts that the search recombines."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from ...ir import sorts as s
from .predicates import Predicate, Role, Stage
from .terms import HOLE, Term
from .whole_values import VariableSort

__all__ = ["QuorumTest"]


class QuorumTest(NamedTuple):
    """The ``frame`` says how many of the ``nodes`` are enough, and has a hole for the ``condition``
    on one member. Both may use the arguments, whose sorts are ``sorts``."""

    sorts: tuple[VariableSort, ...]
    nodes: s.Sort
    frame: Term
    condition: Term
    word: str
    stage: Stage = Stage.DERIVED
    needs_recipient: str = ""

    def to_predicate(self, stage: Stage = Stage.DERIVED) -> Predicate:
        """Return the test as the conclusion of a lemma."""
        formula = self.frame.substitute({HOLE: self.condition})
        cost = 7 if stage is Stage.ALL else 5
        made = Predicate(
            self.sorts, formula, f"quorum_{self.word}", cost, (), stage, Role.CONCLUSION
        )
        return replace(made, needs_recipient=self.needs_recipient)
