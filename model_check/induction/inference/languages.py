"""The languages of lemmas, and the order in which the search tries them.

A large language has endless lemmas that are true but irrelevant. So the first ones are narrow, and
have the forms that a proof by hand starts with: a fact or two of the state imply one more.
"""

from __future__ import annotations

from itertools import product
from typing import NamedTuple

from .predicates import Predicate, Role, Stage

__all__ = [
    "CLUSTER_TIERS",
    "NO_BUDGET",
    "QUORUM_TIERS",
    "TIERS",
    "UNIVERSAL_TIERS",
    "LemmaLanguage",
    "Tier",
]

NO_BUDGET = 1 << 20


class LemmaLanguage(NamedTuple):
    """The lemmas over the predicates up to a stage, with bounded literals, variables and cost."""

    stage: Stage
    literals: int
    variables: int
    budget: int = NO_BUDGET
    is_horn: bool = False
    """Whether each predicate keeps to its role, and at most one is a conclusion."""
    is_local: bool = False
    """Whether the lemmas must hold even if quorums do not intersect."""
    has_one_value: bool = False
    """Whether a lemma has at most one variable of each sort that is neither nodes nor ballots."""
    has_one_node: bool = False
    """Whether a lemma reads the state of at most one node, apart from counting."""
    needs_premise: bool = False
    """Whether a lemma must assume that a quorum is still possible."""
    is_about_messages: bool = False
    """Whether a lemma reads only collections that belong to no node, apart from counting."""

    def has_predicate(self, p: Predicate) -> bool:
        """Return whether a lemma may use a predicate."""
        if p.role is Role.PREMISE:
            return p.stage <= self.stage and not self.is_local
        if self.needs_premise and p.role is Role.CONCLUSION:  # the prover seldom gets through
            return False
        is_shared = (p.loops and p.sorts[1:] and not p.owners) or not p.formula.labels("field")
        return p.stage <= self.stage and bool(is_shared or not self.is_about_messages)

    @property
    def complexity_levels(self) -> list[tuple[int, int]]:
        """The pairs of literals and variables, from simple to complex."""
        pairs = product(range(2, self.literals + 1), range(self.variables + 1))
        return sorted(pairs, key=lambda x: ((4 if self.is_horn else 2) * x[0] + x[1], x[0]))


Tier = tuple[LemmaLanguage, ...]
"""Languages in order of preference. A lemma may rest only on its own tier and lower ones."""

PROVENANCE = LemmaLanguage(Stage.DERIVED, 3, 6, 10, is_horn=True, is_local=True)
LONG_PROVENANCE = PROVENANCE._replace(literals=5, variables=5, budget=15)
ORIGIN = PROVENANCE._replace(literals=4, budget=10, has_one_value=True)
"""Where a value came from. Lemmas about two values are often false, although no sample shows it."""

SHORT = PROVENANCE._replace(is_local=False)
LONG = LONG_PROVENANCE._replace(is_local=False)
CENTRAL = LONG._replace(literals=4, budget=16, needs_premise=True)
"""The lemma that carries the argument. It is long, so shorter ones would keep it waiting."""
CHOSEN = CENTRAL._replace(is_about_messages=True)

GENERAL = (
    LemmaLanguage(Stage.ALL, 3, 4),
    LemmaLanguage(Stage.BASIC, 4, 6),
    LemmaLanguage(Stage.ALL, 4, 6),
    LemmaLanguage(Stage.BASIC, 5, 7),
    LemmaLanguage(Stage.ALL, 5, 7),
    LemmaLanguage(Stage.BASIC, 6, 8),
)
SIMPLE = LemmaLanguage(Stage.BASIC, 3, 6)

TIERS: tuple[Tier, ...] = (
    (SIMPLE,),
    (CHOSEN, CENTRAL, SHORT, SIMPLE, LONG),
    *((SHORT, x) for x in GENERAL),
)

QUORUM_TIERS: tuple[Tier, ...] = (
    (ORIGIN, PROVENANCE),
    (ORIGIN, PROVENANCE, CHOSEN, CENTRAL, SHORT, LONG_PROVENANCE),
    (PROVENANCE, CHOSEN, CENTRAL, SHORT, SIMPLE, LONG),
    *((SHORT, x, LONG) for x in GENERAL),
)

UNIQUENESS = PROVENANCE._replace(literals=2, variables=4)
LONG_ORIGIN = ORIGIN._replace(literals=5, budget=12)

CLUSTER_TIERS: tuple[Tier, ...] = (
    *(
        tuple(x._replace(has_one_node=True) for x in tier)
        for tier in (
            (ORIGIN, UNIQUENESS),
            (ORIGIN, UNIQUENESS, CHOSEN, CENTRAL, LONG_ORIGIN, SHORT),
            (ORIGIN, CHOSEN, CENTRAL, SHORT, LONG),
        )
    ),
    *QUORUM_TIERS[2:],
)
"""What a node knows of another came in a message, so two lemmas about that message can say it."""

UNIVERSAL_TIERS: tuple[Tier, ...] = tuple(
    (LemmaLanguage(Stage.BASIC, k, k + 2),) for k in (4, 5, 6)
)
"""Lemmas without inner quantifiers, for which a failed proof has a finite counterexample."""
