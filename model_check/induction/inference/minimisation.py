"""Make sets of lemmas minimal, which spares the reader lemmas and the prover instantiations."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from itertools import product

from .consecution import ConsecutionChecker
from .lemma import Claim, Lemma
from .predicates import Role

__all__ = [
    "drop_redundant_lemmas",
    "ease_of_use",
    "fewest_hypotheses",
    "without_needless_hypotheses",
]


def _complex_first(claim: Claim) -> float:
    return -claim.complexity if isinstance(claim, Lemma) else -math.inf


def drop_redundant_lemmas(
    checkers: Collection[ConsecutionChecker],
    goals: Sequence[Claim],
    claims: dict[Claim, int],
    work: int,
) -> dict[Claim, int]:
    """Return inductive claims without the inferred lemmas that the goals do not need, as far as
    some work allows."""
    meter = next(iter(checkers)).instance.meter
    until = meter.spent + work
    for lemma in sorted((x for x in claims if isinstance(x, Lemma)), key=_complex_first):
        if lemma in claims and meter.spent < until:
            others = {x: tier for x, tier in claims.items() if x != lemma}
            if (rest := _largest_inductive_subset(checkers, goals, others)) is not None:
                claims = rest
    for checker, claim in product(checkers, [*goals, *claims]):
        checker.find_counterexample(claim, claims)  # renews the unsat cores
    return claims


def _largest_inductive_subset(
    checkers: Collection[ConsecutionChecker], goals: Sequence[Claim], claims: Mapping[Claim, int]
) -> dict[Claim, int] | None:
    """Return the largest inductive subset of some claims (Houdini), if it has the goals."""
    rest = dict(claims)
    while True:
        pairs = product(checkers, [*goals, *rest])
        lost = next((x for checker, x in pairs if checker.find_counterexample(x, rest)), None)
        if lost is None or lost in goals:
            return rest if lost is None else None
        del rest[lost]


def fewest_hypotheses(
    checkers: Collection[ConsecutionChecker], claim: Claim, action: str, usable: Sequence[Claim]
) -> list[Claim]:
    """Return few hypotheses under which an action preserves a claim. Each
    counterexample adds the first of the ``usable`` ones that excludes it."""
    kept: list[Claim] = [claim] if claim in usable else []
    first = next(iter(checkers))
    for checker in checkers:
        while (found := checker.violated_hypotheses(claim, action, kept, usable)) is not None:
            if (needed := next(found, None)) is None:  # the solver gave up on it before
                return list(usable)
            kept.append(needed)
        if checker is first:
            kept = without_needless_hypotheses([first], claim, action, kept)
    return kept


def without_needless_hypotheses(
    checkers: Collection[ConsecutionChecker], claim: Claim, action: str, used: Sequence[Claim]
) -> list[Claim]:
    """Drop each hypothesis without which an action still preserves a claim in all instances."""
    kept = list(used)
    for x in (x for x in reversed(used) if x != claim):
        rest = [y for y in kept if y != x]
        if all(c.violated_hypotheses(claim, action, rest, ()) is None for c in checkers):
            kept = rest
    return kept


def ease_of_use(claim: Claim) -> tuple[bool, int]:
    """Order hypotheses by what they cost the prover. One that says that something exists gives the
    solver new terms, and with them more instances."""
    if not isinstance(claim, Lemma):
        return False, 0
    creates = any(not x.value and x.predicate.role is Role.CONCLUSION for x in claim.literals)
    return creates, claim.complexity
