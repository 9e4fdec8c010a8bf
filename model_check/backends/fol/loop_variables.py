"""The variables of a loop, which are fields or locals, and linear expressions over them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import INT

__all__ = [
    "ONE",
    "Block",
    "Variable",
    "assign",
    "carried_variables",
    "linear_form",
    "number",
    "reads",
    "substitute_in_block",
    "target_of",
]

Block = tuple[n.Stmt, ...]
Variable = n.Field | n.Var

ONE = n.Literal(1, INT)


def number(value: int) -> n.Expr:
    return n.Literal(value, INT)


def target_of(s: n.Stmt) -> str | None:
    """Return the name of the field or local that a statement assigns. A local's starts with `$`."""
    return s.field if isinstance(s, n.Assign) else f"${s.name}" if isinstance(s, n.Let) else None


def reads(root: n.Expr | Iterable[n.Stmt]) -> set[str]:
    """Return the fields and locals that are read, named as by :func:`target_of`."""
    return walk.fields_read(root) | {f"${x}" for x in walk.variable_names(root)}


def assign(variable: Variable, value: n.Expr) -> n.Stmt:
    return (n.Assign if isinstance(variable, n.Field) else n.Let)(
        variable.name, value, span=value.span
    )


def carried_variables(loop: n.Loop, outer: Collection[str]) -> dict[str, Variable]:
    """Return the fields that a loop assigns, and those of the ``outer`` locals."""
    found: dict[str, Variable] = {}
    for s in walk.statements_in(loop.body):
        if isinstance(s, n.Assign):
            found[s.field] = n.Field(s.field, s.value.sort)
        elif isinstance(s, n.Let) and s.name in outer:
            found[f"${s.name}"] = n.Var(s.name, s.value.sort)
    for e in walk.subexpressions(loop.body):  # a read has the declared sort
        if isinstance(e, n.Field | n.Var):
            found |= dict.fromkeys(reads(e) & found.keys(), e)
    return found


def substitute_in_block(body: Iterable[n.Stmt], old: n.Expr, new: n.Expr) -> Block:
    return tuple(walk.map_statement_expressions(lambda e: substitute(e, old, new), s) for s in body)


def linear_form(e: n.Expr) -> dict[n.Expr, int]:
    """Return the coefficient of each term of a sum, without zeros. Numbers count under ONE."""
    found: Counter[n.Expr] = Counter()
    work = [(e, 1)]
    for x, sign in work:  # the list grows during iteration
        if isinstance(x, n.Add | n.Sub):
            work += ((x.left, sign), (x.right, sign if isinstance(x, n.Add) else -sign))
        elif isinstance(x, n.Mul) and isinstance(x.left, n.Literal):
            work.append((x.right, sign * int(x.left.value or 0)))
        elif isinstance(x, n.Literal) and x.sort == INT:
            found[ONE] += sign * int(x.value or 0)
        else:
            found[x] += sign
    return {x: factor for x, factor in found.items() if factor}
