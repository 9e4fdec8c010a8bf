"""Solve the queries of ``Proof(triggers="positions")``, one conjunct of the goal at a time.

Most conjuncts say that an old message or row keeps its property, and need no other lemma. The
others are solved quickly in some variation or not at all, so several get a small limit first.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ...backends.fol.hoisting import hoist_closed_quantifiers
from ...backends.fol.signature import EncodingOptions
from ...backends.fol.solver import SolverAnswer, SolverResult, solve_with_z3
from .queries import Query, QueryEncoder
from .strategies import BY_POSITIONS

__all__ = ["BARE", "Variation", "solve_from", "solve_in_parts"]

BARE = replace(BY_POSITIONS, laws=False)
OWN_RESOURCES, LEAST_RESOURCES = 100_000, 400_000

Encoders = Callable[[EncodingOptions], QueryEncoder]


class Variation(NamedTuple):
    style: EncodingOptions
    resources: int
    seed: int = 0


def _list_variations(most: int) -> Iterator[Variation]:
    """Yield the variations for one conjunct, with rising limits."""
    limit, seed = LEAST_RESOURCES, 0
    while True:
        limit = min(limit, most)
        yield Variation(BARE, limit, seed)
        yield Variation(BY_POSITIONS, min(limit, 2 * LEAST_RESOURCES), seed)
        yield Variation(replace(BARE, shallow=True), limit, seed + 1)
        yield Variation(replace(BARE, integers="all"), limit, seed + 2)
        if limit == most:
            yield Variation(BY_POSITIONS, limit, seed + 2)
            return
        limit, seed = 4 * limit, seed + 3


def solve_from(encoders: Encoders, query: Query, variation: Variation) -> SolverResult:
    """Run one variation of a query."""
    encoder = encoders(variation.style)
    if not variation.style.laws:
        query = replace(query, facts=tuple(x for x in query.facts if x not in encoder.assumptions))
    problem = hoist_closed_quantifiers(encoder.query_to_named_assertions(query))
    return solve_with_z3(
        encoder.signature, problem, resources=variation.resources, seed=variation.seed
    )


def solve_in_parts(
    encoders: Encoders, queries: Sequence[Query], own: str, most: int, seed: int
) -> SolverResult:
    """Prove each conjunct of each query. ``own`` names the invariant that is to be preserved."""
    used: dict[str, None] = {}
    work = 0
    for part in (x for query in queries for x in query.split_goal(1)):
        alone = replace(part, hypotheses={k: x for k, x in part.hypotheses.items() if k == own})
        attempts = [(alone, Variation(BARE, min(most, OWN_RESOURCES)))]
        attempts += [(part, x._replace(seed=x.seed + seed)) for x in _list_variations(most)]
        reply = SolverResult(SolverAnswer.UNKNOWN)
        for attempt in attempts:
            reply = solve_from(encoders, *attempt)
            work += reply.work
            if reply.answer is SolverAnswer.UNSATISFIABLE:
                used |= dict.fromkeys(reply.used)
                break
        else:
            return replace(reply, work=work)
    return SolverResult(SolverAnswer.UNSATISFIABLE, used=tuple(used), work=work)
