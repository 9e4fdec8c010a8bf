"""Simplify a round by the constant distances between its numbers (copy and constant propagation).

A round that calls ``commit(self.done + 1)`` runs ``for i in range(self.done, index)``, and then
sets ``self.done = max(self.done, index)``. That is a single statement, and a counter.
"""

from __future__ import annotations

from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import INT
from .loop_variables import ONE, Block, Variables, linear_form, list_targets, reads

__all__ = ["fold_distances"]

Known = dict[n.Var, n.Expr]
"""The locals that have the present value of a sum of variables."""


def fold_distances(s: n.Loop, _: Variables) -> Block | None:
    """Return the loop with a simpler body, or None if there is nothing to simplify."""
    body = _fold_block(s.body, {})
    return None if body == s.body else (replace(s, body=body),)


def _fold_block(body: Block, known: Known) -> Block:
    result: list[n.Stmt] = []
    for s in body:
        changed = list_targets((s,))
        kept = {x: e for x, e in known.items() if changed.isdisjoint(reads(x) | reads(e))}
        match s:
            case n.Branch(_, then, orelse):
                a, b = (_fold_block(x, known) for x in (then, orelse))
                result.append(replace(s, then=a, orelse=b))
            case n.Loop(name, _, n.Range(low, high), inner) if _distance(low, high, known) == 1:
                result += (n.Let(name, low), *inner)
            case n.Let() | n.Assign():
                result.append(walk.map_statement_expressions(lambda e: _fold(e, known), s))  # noqa: B023  # called at once
            case _:
                result.append(s)
        if isinstance(s, n.Let) and s.value.sort == INT and _is_sum(s.value):
            if changed.isdisjoint(reads(value := _resolve(s.value, known))):
                kept[n.Var(s.name, INT)] = value
        known = kept
    return tuple(result)


def _fold(e: n.Expr, known: Known) -> n.Expr:
    if isinstance(e, n.Max | n.Min) and e.sort == INT:
        if (distance := _distance(e.left, e.right, known)) is not None:
            return _resolve(e.right if (distance > 0) == isinstance(e, n.Max) else e.left, known)
    return e


def _is_sum(e: n.Expr) -> bool:
    if isinstance(e, n.Add | n.Sub):
        return _is_sum(e.left) and _is_sum(e.right)
    return isinstance(e, n.Var | n.Field | n.Literal)


def _resolve(e: n.Expr, known: Known) -> n.Expr:
    for local, value in known.items():
        e = substitute(e, local, value)
    return e


def _distance(low: n.Expr, high: n.Expr, known: Known) -> int | None:
    if not (_is_sum(low) and _is_sum(high)):
        return None
    gap = linear_form(_resolve(n.Sub(high, low), known))
    return gap.get(ONE, 0) if gap.keys() <= {ONE} else None
