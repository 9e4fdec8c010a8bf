"""Hoist guards, so that each is evaluated once and not for every choice that it ignores.

A guard stays where it is if moving it could hide an error.
"""

from __future__ import annotations

from ...ir import nodes as n
from ...ir import walk

__all__ = ["Block", "hoist_guards"]

Block = tuple[n.Stmt, ...]


def hoist_guards(body: Block, names: set[str]) -> tuple[Block, Block]:
    """Return the guards and locals that can precede the binding of these names, and the rest.

    A guard overtakes a statement only if neither can raise an error, so the same errors are found.
    """
    first: list[n.Stmt] = []
    passed: list[n.Stmt] = []
    for s in body:
        if not isinstance(s, n.Require | n.Let | n.Choose):
            break
        free = names.isdisjoint(walk.variable_names((s,)))
        if isinstance(s, n.Require):
            moves = not passed or _cannot_fail(s)
        else:
            moves = isinstance(s, n.Let) and not passed and s.name not in names
        if free and moves:
            first.append(s)
        elif _cannot_fail(s):
            passed.append(s)
            names = names if isinstance(s, n.Require) else names | {s.name}
        else:
            break
    return tuple(first), (*passed, *body[len(first) + len(passed) :])


def _cannot_fail(s: n.Stmt) -> bool:
    (e,) = walk.direct_expressions(s)
    return not walk.may_raise_error(e)
