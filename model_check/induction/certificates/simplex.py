"""Linear arithmetic for the ground prover: the general simplex method, with Farkas coefficients.

**Source** Dutertre and de Moura, "A Fast Linear-Arithmetic Solver for DPLL(T)", CAV 2006.
"""

from __future__ import annotations

from collections.abc import Mapping
from fractions import Fraction
from math import floor, lcm

from .checker import CONSTANT, Linear, TermTable

__all__ = ["Farkas", "Simplex"]

Number = int | Fraction
Farkas = list[tuple[int, int]]
"""Weights and facts whose sum is a contradiction."""

Bound = tuple[int, int, int]
"""A limit, then the weight and the fact that give it."""

UPPER, LOWER = 1, -1


class Simplex:
    """Bounds on linear combinations of integer terms, solved over the rationals.

    An unknown is the number of a term, or a negative number that stands for a combination.
    """

    def __init__(self, terms: TermTable) -> None:
        self.terms = terms
        self.values: dict[int, Number] = {}
        self._rows: dict[int, dict[int, Number]] = {}
        self._bounds: dict[tuple[int, int], Bound] = {}
        self._undo: list[tuple[tuple[int, int], Bound | None]] = []
        self._combinations: dict[tuple[tuple[int, int], ...], int] = {}
        self._constraints: dict[tuple[int, int], tuple[int, int, int]] = {}
        self._feasible = True

    def undo_log_position(self) -> int:
        return len(self._undo)

    def undo(self, mark: int) -> None:
        """Retract the facts that were assumed after the mark."""
        while len(self._undo) > mark:
            key, before = self._undo.pop()
            if before is None:
                del self._bounds[key]
            else:
                self._bounds[key] = before

    def evaluate_term(self, term: int) -> Number:
        """The value of an integer term in the current solution."""
        total: Linear = {}
        self.terms.add_to_linear_sum(total, 1, term)
        return total.pop(CONSTANT, 0) + sum(c * self.values.get(x, 0) for x, c in total.items())

    def assert_bound(self, weight: int, fact: int) -> Farkas | None:
        """Add an inequality, or with the weights 1 and -1 the two halves of an equation."""
        if (weight, fact) not in self._constraints:
            self._constraints[weight, fact] = self._fact_as_bound(weight, fact)
        x, side, limit = self._constraints[weight, fact]
        if x == CONSTANT:
            return [(weight, fact)] if limit < 0 else None
        before, opposite = self._bounds.get((x, side)), self._bounds.get((x, -side))
        if before is not None and side * before[0] <= side * limit:
            return None
        if opposite is not None and side * opposite[0] > side * limit:
            return [(weight, fact), opposite[1:]]
        self._undo.append(((x, side), before))
        self._bounds[x, side] = (limit, weight, fact)
        if side * self.values[x] > side * limit:
            self._feasible = False
            if x not in self._rows:
                self._update_nonbasic(x, limit - self.values[x])
        return None

    def check_feasibility(self) -> Farkas | None:
        """Find a solution, or the facts that exclude one. Bland's rule ensures termination."""
        while not self._feasible:
            violated = [
                key
                for key, (limit, _, _) in self._bounds.items()
                if key[1] * self.values[key[0]] > key[1] * limit
            ]
            if not violated:
                self._feasible = True
                break
            x, side = min(violated)
            blocking: list[tuple[Number, Bound]] = [(1, self._bounds[x, side])]
            for y, coefficient in sorted(self._rows[x].items()):
                bound = self._bounds.get((y, -side if coefficient > 0 else side))
                if bound is None or bound[0] != self.values[y]:
                    self._update_nonbasic(
                        y, _exact_quotient(self._bounds[x, side][0] - self.values[x], coefficient)
                    )
                    self._pivot(x, y)
                    break
                blocking.append((max(coefficient, -coefficient), bound))
            else:
                scale = lcm(*(c.denominator for c, _ in blocking))
                return [(int(c * scale) * weight, fact) for c, (_, weight, fact) in blocking]
        return None

    def branching_inequality(self, *, plain: bool) -> int | None:
        """An inequality such that both it and its negation exclude the solution, if that is not
        integral. Unless ``plain``, it bounds the unknown less the integral part of its row (the
        split behind Gomory's cut), which also ends where the unknown itself has no bounds."""
        x = next((x for x, v in self.values.items() if x > 0 and v.denominator != 1), None)
        if x is None:
            return None
        combinations = {slack: dict(parts) for parts, slack in self._combinations.items()}
        form: dict[int, Number] = {x: 1}
        for y, c in () if plain else self._rows[x].items():
            if round(c):
                _add_scaled_row(form, -round(c), combinations.get(y, {y: 1}))
        make = self.terms.make
        total = make("number", 0)
        for y, c in form.items():
            total = make("+", None, total, make("*", None, make("number", int(c)), y))
        return make("<=", None, total, make("number", floor(self.evaluate_term(total))))

    def _fact_as_bound(self, weight: int, fact: int) -> tuple[int, int, int]:
        """A fact as a bound: the unknown, the side and the limit."""
        total = self.terms.weighted_sum([(weight, fact)])
        limit = -total.pop(CONSTANT)
        parts = sorted((x, c) for x, c in total.items() if c)
        if not parts:
            return CONSTANT, UPPER, limit
        side = UPPER if parts[0][1] > 0 else LOWER
        return (
            self._variable_for_linear_combination(tuple((x, side * c) for x, c in parts)),
            side,
            side * limit,
        )

    def _variable_for_linear_combination(self, parts: tuple[tuple[int, int], ...]) -> int:
        for x, _ in parts:
            self.values.setdefault(x, 0)
        if len(parts) == 1 and parts[0][1] == 1:
            return parts[0][0]
        if parts not in self._combinations:
            slack = self._combinations[parts] = -1 - len(self._combinations)
            self.values[slack] = sum(c * self.values[x] for x, c in parts)
            row: dict[int, Number] = {}
            for x, c in parts:
                _add_scaled_row(row, c, self._rows.get(x, {x: 1}))
            self._rows[slack] = row
        return self._combinations[parts]

    def _update_nonbasic(self, y: int, change: Number) -> None:
        self.values[y] += change
        for x, row in self._rows.items():
            if y in row:
                self.values[x] += row[y] * change

    def _pivot(self, x: int, y: int) -> None:
        row = self._rows.pop(x)
        coefficient = row.pop(y)
        solved = {z: _exact_quotient(-c, coefficient) for z, c in row.items()}
        solved[x] = _exact_quotient(1, coefficient)
        for other in self._rows.values():
            if y in other:
                _add_scaled_row(other, other.pop(y), solved)
        self._rows[y] = solved


def _add_scaled_row(row: dict[int, Number], factor: Number, other: Mapping[int, Number]) -> None:
    for x, c in other.items():
        total = row.get(x, 0) + factor * c
        if total:
            row[x] = total
        else:
            del row[x]


def _exact_quotient(a: Number, b: Number) -> Number:
    """The quotient; an int where possible, which is much faster than a Fraction."""
    return a // b if a % b == 0 else Fraction(a) / b
