"""Rewrite a loop that does nothing until it acts once and breaks: it acts on the first match."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import BOOL, INT, SeqSort
from .lists import by_position
from .loop_variables import ONE, linear_form, number, sum_of

__all__ = ["rewrite_search_loop"]

TRUE, FALSE = n.Literal(True, BOOL), n.Literal(False, BOOL)


def rewrite_search_loop(
    s: n.Loop, outer: Collection[str], *, any_exits: bool = False
) -> n.Branch | None:
    """Return a branch with the effect of such a loop over a sequence; None for any other loop.
    ``outer`` are the locals in scope. The front end has made a flag of the ``break``. With
    ``any_exits``, the loop may break in several places."""
    match s.body:
        case (n.Branch(n.Var() as running, body, ()),) if isinstance(s.domain.sort, SeqSort):
            test = _condition_of_break(body, running.name, outer, any_exits)
        case _:
            return None
    if test is None:
        return None
    each = n.Generator(s.name, s.sort, s.domain, test, span=s.span)
    some = by_position(n.Fold(n.FoldOp.ANY, TRUE, (each,), BOOL, span=s.span))
    if isinstance(s.domain, n.Range) and (least := _solve_for_round(test, s.name)) is not None:
        start = n.If(n.Le(s.domain.low, least), least, s.domain.low, INT)
        found = n.LetIn(f"errors of {s.name}", some, n.Lt(start, s.domain.high), BOOL)
        return n.Branch(n.And((running, found)), (n.Let(s.name, start), *body), (), span=s.span)
    index = replace(some, op=n.FoldOp.MIN, body=n.Var(some.generators[0].name, INT), sort=INT)
    first = index if isinstance(s.domain, n.Range) else n.SeqItem(s.domain, index, s.sort)
    return n.Branch(n.And((running, some)), (n.Let(s.name, first), *body), (), span=s.span)


def _condition_of_break(
    body: Sequence[n.Stmt], running: str, outer: Collection[str], any_exits: bool
) -> n.Expr | None:
    """Return when a block breaks, provided that it has no effect otherwise."""

    def of(block: Sequence[n.Stmt], names: Collection[str] = outer) -> n.Expr | None:
        return _condition_of_break(block, running, names, any_exits)

    if body and body[-1] == n.Let(running, FALSE):
        return TRUE
    match body:
        case (n.Let(name, value), *rest) if name not in outer:
            inner = of(rest)
            return inner and n.LetIn(name, value, inner, BOOL)
        case (n.Branch(test, then, orelse),) if not (then and orelse):
            inner = of(then or orelse)
            return inner and n.And((test if then else n.Not(test), inner))
        case (n.Branch(test, then, orelse), *rest) if any_exits:
            # The rest may read a local of this round, which the branch then must not assign.
            read = {*outer, *walk.variable_names(rest)}
            a, b, c = of(then, read), of(orelse, read), of(rest)
            return a and b and c and n.Or((n.If(test, a, b, BOOL), c))
        case () if any_exits:
            return FALSE
        case _:
            return None


def _solve_for_round(test: n.Expr, name: str) -> n.Expr | None:
    """Return the least round that passes a test such as ``2 * (i + 1) > len(Id)``. The item of a
    sorted list in that round is then an order statistic."""
    own = walk.bound_names(test)
    match test := _without_locals(test):
        case n.Lt(left, right) | n.Le(left, right) if left.sort == INT:
            gap = linear_form(n.Add(n.Sub(right, left), number(isinstance(test, n.Le))))
        case _:
            return None
    slope, rest = gap.pop(n.Var(name, INT), 0), sum_of({x: -k for x, k in gap.items()})
    if slope <= 0 or not walk.variable_names(rest).isdisjoint({name, *own}):
        return None
    return n.Add(rest if slope == 1 else n.Div(rest, number(slope)), ONE)


def _without_locals(test: n.Expr) -> n.Expr:
    """Substitute the innermost first, since a round may assign a local twice."""
    match test:
        case n.And((only, n.Literal(True))):
            return _without_locals(only)
        case n.LetIn(local, value, body):
            return substitute(_without_locals(body), n.Var(local, value.sort), value)
        case _:
            return test
