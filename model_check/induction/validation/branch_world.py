"""Let the solver supply a state, and a step, that enters a branch. Nothing here is trusted."""

from __future__ import annotations

import math
from functools import cache
from itertools import combinations
from typing import Any

from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.smtlib import sorts_in
from ...backends.fol.solver import SolverAnswer
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir import sorts as ir
from ..argument.small_world import Bounds, SmallWorld
from ..solving.queries import Query, QueryEncoder

__all__ = ["BranchWorld", "describe_first_round"]

LARGEST_EXPANSION, DIVISION_SIZE = 4_000, 50
"""In ground terms. A division of bit vectors takes the time of that many others."""

LONGEST = 3
"""A loop over pairs of neighbours has two rounds only with this many items."""


def describe_first_round(encoder: QueryEncoder, case: SymbolicActionResult) -> Term:
    """Say that each loop with an invariant is in its first round. Its formula allows any state that
    meets the invariant, and only this one is sure to occur."""
    loops, parts = [*case.loops], list[Term]()
    for loop in loops:  # the list grows during iteration
        loops += loop.inner
        for x in loop.cut.arbitrary:
            is_first = n.Eq(x.variable, x.first, ir.BOOL)
            parts.append(v.as_term(encoder.evaluator.evaluate(is_first, loop.entry.env)))
    return t.conjunction(parts)


def _mention_counts_and_numbers(encoder: QueryEncoder, formulas: list[Term]) -> Term:
    """Build a formula that is easy to satisfy, and that has the thresholds, sizes and numbers of
    others. A world needs those from its start, and the formulas themselves may be very large."""

    def free(sort: str, name: str = "some") -> Term:
        return t.apply_function(t.Function(f"%{name} {sort}", (), sort))

    terms = {x for f in formulas for x in t.subterms(f)}
    sorts = sorted({x for f in formulas for x in sorts_in(f)} & encoder.thresholds.found.keys())
    numbers = sorted((x for x in terms if x.op == "number"), key=lambda x: x.value)
    sizes = [x for x in encoder.thresholds.sizes if x in terms]
    parts = [t.equal(free(x), free(x, "other")) for x in sorts]
    parts += [t.equal(free(t.INT), x) for x in (*numbers[:1], *numbers[-1:], *sizes)]
    return t.disjunction((free(t.BOOL), *parts))


class BranchWorld(SmallWorld):
    """A small world in which some ``facts`` hold, and which is asked about one of the ``goals``
    after another. Call :meth:`solve` first."""

    longest = LONGEST

    def __init__(
        self, encoder: QueryEncoder, facts: Term, goals: list[Term], bounds: Bounds
    ) -> None:
        self._texts: dict[tuple[str, ...], Any] = {}
        mentioned = _mention_counts_and_numbers(encoder, goals)
        query = Query("", {}, (*encoder.assumptions, facts), t.negate(mentioned))
        super().__init__(encoder, encoder.query_to_named_assertions(query), bounds)
        for sort in encoder.conditions.spec.sorts:
            if isinstance(sort, ir.SubsetSort):
                self._assert_distinct(sort)
        self._parsed: dict[Term, Any] = {}
        self._is_easy = cache(self._has_small_expansion)

    def _assert_distinct(self, sort: ir.SubsetSort) -> None:
        """In Python, two quorums with the same members are one."""
        name, member = self._signature.sort_name, self._signature.encode_quorum_membership
        voters = self.elements(name(sort.of))
        for a, b in combinations(self.elements(name(sort)), 2):
            same = (t.equal(member(sort, x, a), member(sort, x, b)) for x in voters)
            self._assert(t.negate(t.conjunction(same)))

    def _parse(self, *formulas: str) -> Any:
        """Each model is read through the same terms."""
        if self._lines:
            return super()._parse(*formulas)
        if formulas not in self._texts:
            self._texts[formulas] = super()._parse(*formulas)
        return self._texts[formulas]

    def keep_easy(self, formula: Term) -> Term:
        """Return the conjuncts of a formula that are small enough to expand. The solver's limit
        does not cover the time for that."""
        return t.conjunction(filter(self._is_easy, t.conjuncts(formula)))

    def _has_small_expansion(self, f: Term) -> bool:
        size = 0
        for x in t.subterms(f):
            copies = math.prod(len(self.elements(y.sort)) for y in x.free)
            size += copies * (DIVISION_SIZE if x.op in ("div", "mod") else 1)
            if size > LARGEST_EXPANSION:
                return False
        return True

    def find_model(self, resources: int, *formulas: Term) -> SolverAnswer:
        """Look for a model in which these formulas hold too."""
        for f in (x for x in formulas if x not in self._parsed):
            *bounds, self._parsed[f] = self._parse(self._text(f))
            self._solver.add(bounds)
        return self._check(resources, *(self._parsed[x] for x in formulas))
