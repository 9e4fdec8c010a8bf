"""Read the IR of a method as formulas, with the definitions of its locals in their place."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import islice

from ...ir import nodes as n
from ...ir import walk

__all__ = ["conjuncts", "expand_locals", "expanded_expressions"]

MAX_DEFINITION = 120
"""A definition with more nodes keeps its name, so that expansion cannot blow up."""


def conjuncts(e: n.Expr | None) -> list[n.Expr]:
    """Return the parts of a conjunction."""
    if isinstance(e, n.And):
        return [x for part in e.parts for x in conjuncts(part)]
    return [] if e is None else [e]


def expanded_expressions(body: Sequence[n.Stmt]) -> Iterator[tuple[n.Stmt, n.Expr]]:
    """Yield the expressions of each statement, with short definitions in place of locals."""
    names: Mapping[str, n.Expr] = {}
    for statement in walk.statements_in(body):
        for e in walk.direct_expressions(statement):
            yield statement, (made := expand_locals(e, names))
            if isinstance(statement, n.Let):
                names = _define(statement.name, made, names)


def expand_locals(e: n.Expr, known: Mapping[str, n.Expr]) -> n.Expr:
    """Replace the locals of an expression, and the items of tuples that are built only to be
    compared."""
    if isinstance(e, n.LetIn):
        return expand_locals(e.body, _define(e.name, expand_locals(e.value, known), known))
    if isinstance(e, n.Var):
        return known.get(e.name, e)
    e = walk.map_children(lambda x: expand_locals(x, known), e)
    return e.of.items[e.index] if isinstance(e, n.TupleItem) and isinstance(e.of, n.Tuple) else e


def _define(name: str, value: n.Expr, known: Mapping[str, n.Expr]) -> Mapping[str, n.Expr]:
    is_long = any(True for _ in islice(walk.subexpressions(value), MAX_DEFINITION, None))
    return known if is_long else {**known, name: value}
