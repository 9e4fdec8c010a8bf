"""Say where the values come from that are worth trying for a quantified integer.

If a formula reads ``log[x + 1]``, and a model has a value for ``log[k]``, then ``k - 1`` is worth
trying for ``x``. So is the last value that a comparison allows, such as ``n - 1`` for ``x < n``.

**Source** Y. Ge and L. de Moura, "Complete Instantiation for Quantified Formulas in Satisfiability
Modulo Theories" (CAV 2009), sections 3 and 4.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple, TypeAlias

from ...backends.fol import terms as t
from ...backends.fol.read_triggers import branches_of
from ...backends.fol.terms import Function, Term

__all__ = ["SAME", "ZERO", "Linear", "Literal", "Read", "list_sources"]

ZERO = t.int_literal(0)

Literal: TypeAlias = tuple[Term, bool]
"""A formula, and the truth value that it is to have."""

GAPS = {("=", True): 0, ("<=", True): 0, ("<=", False): 1, ("<", True): -1, ("<", False): 0}
"""The least difference between the left and the right side that gives a comparison this value."""


class Linear(NamedTuple):
    """The expression ``sign * x + rest`` of a variable ``x``."""

    sign: int
    rest: Term

    def solve(self, target: Term) -> Term:
        """Return the ``x`` for which the expression equals ``target``."""
        return t.add(target, self.rest, -1) if self.sign == 1 else t.add(self.rest, target, -1)


SAME = Linear(1, ZERO)


class Read(NamedTuple):
    """The argument at ``position`` of a function is ``linear`` in the variable. The ``others`` are
    the arguments that have a value before the variable gets one, with their positions."""

    function: Function
    position: int
    linear: Linear
    others: tuple[tuple[int, Term], ...]


def list_sources(
    x: Term, literals: Sequence[Literal], unbound: Sequence[Term]
) -> tuple[list[Read], list[Term]]:
    """Return the reads and the bounds of a variable that need none of the ``unbound`` ones."""
    if x.sort != t.INT:
        return [], []
    bound = frozenset[Term]().union(*(f.free for f, _ in literals)).difference(unbound)
    reads, limits = dict[Read, None](), dict[Term, None]()
    for f, sign in (y for literal in literals for y in _list_occurrences(x, *literal)):
        if f.function is None:
            limits |= {y: None for y in _list_bounds(f, x, sign) if y.free <= bound}
            continue
        others = tuple((i, y) for i, y in enumerate(f.args) if y.free <= bound)
        for position, argument in enumerate(f.args):
            for linear in (_as_linear(y, x) for y in branches_of(argument)):
                if linear is not None and linear.rest.free <= bound:
                    reads[Read(f.function, position, linear, others)] = None
    return [*reads], [*limits]


def _list_bounds(comparison: Term, x: Term, sign: bool | None) -> Iterator[Term]:
    left, right = comparison.args
    for own, other, side in ((left, right, 1), (right, left, -1)):
        if x not in other.free and (linear := _as_linear(own, x)) is not None:
            for value in (True, False) if sign is None else (sign,):
                if (gap := GAPS.get((comparison.op, value))) is not None:
                    yield linear.solve(t.add(other, t.int_literal(side * gap)))


@cache
def _as_linear(e: Term, x: Term) -> Linear | None:
    if e is x:
        return SAME
    if e.op not in ("+", "-") or (x in e.args[0].free) == (x in e.args[1].free):
        return None
    (left, right), sign = e.args, 1 if e.op == "+" else -1
    if (inner := _as_linear(left if x in left.free else right, x)) is None:
        return None
    if x in left.free:
        return Linear(inner.sign, t.add(inner.rest, right, sign))
    return Linear(sign * inner.sign, t.add(left, inner.rest, sign))


@cache
def _list_occurrences(x: Term, f: Term, sign: bool | None) -> tuple[tuple[Term, bool | None], ...]:
    """Return the applications and comparisons of integers that mention ``x``, with polarities."""
    if x not in f.free:
        return ()
    signs = [sign] if f.binders else t.argument_polarities(f, sign)
    inner = (y for part in zip(f.args, signs, strict=True) for y in _list_occurrences(x, *part))
    is_own = f.op == "app" or (f.op in ("=", "<=", "<") and f.args[0].sort == t.INT)
    return (*dict.fromkeys((*([(f, sign)] if is_own else []), *inner)),)
