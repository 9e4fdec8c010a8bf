"""Translate ``all``, ``any`` and search loops over ``combinations(xs, 2)`` of an unordered ``xs``.

Python gives each pair in one of its two orders, and which one is not defined. So the condition must
be symmetric in the two, and then it can be evaluated for both orders.
"""

from __future__ import annotations

import ast
import dataclasses
import itertools
from collections.abc import Mapping
from typing import Any

from ....spec.lang.diagnostics import Diagnostic
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import fresh_variable, make_generator, make_tuple
from ..context import MethodContext
from ..dispatch import TranslatedIterable, translate_condition
from ..scope import Scope
from .collections import (
    bind_target_names,
    make_comprehension_scope,
    translate_comprehension,
    translate_filters,
    translate_iteration_source,
)  # fmt: skip

__all__ = [
    "ignores_order_within_pair",
    "translate_pair_quantifier",
    "translate_unordered_combinations",
]

COMMUTATIVE = (n.And, n.Or, n.Eq, n.Add, n.Mul, n.Min, n.Max, n.UnionOf, n.Intersect, n.SetOf)


def _match_unordered_combinations(
    m: MethodContext, node: ast.expr, scope: Scope
) -> tuple[ast.expr, TranslatedIterable] | None:
    """Return ``xs`` and its translation if this is ``combinations(xs, 2)`` and has no order."""
    match node:
        case ast.Call(func, [source, ast.Constant(int(2))], []) if (
            m.resolve_object(func, scope) is itertools.combinations
        ):
            found = translate_iteration_source(m, source, scope)
        case _:
            return None
    if m.is_ordered(domain := found.domain):
        return None
    if isinstance(domain, n.WholeSort | n.SubsetMembers):
        domain = dataclasses.replace(domain, as_set=True)
    return source, found._replace(domain=domain)


def translate_unordered_combinations(
    m: MethodContext, node: ast.expr, scope: Scope
) -> TranslatedIterable | None:
    """Iterate over the pairs of a set, each in both orders; return None for any other iterable.
    The loop must pass :func:`ignores_order_within_pair`."""
    if (unordered := _match_unordered_combinations(m, node, scope)) is None:
        return None
    found, at = unordered[1], m.span(node)
    a, b = (fresh_variable(scope, x, found.sort, at) for x in "ab")
    both = (
        make_generator(a, found.domain),
        make_generator(b, found.domain, n.Not(n.Eq(a, b, span=at), span=at)),
    )
    pair = make_tuple(a, b)

    def element(x: n.Expr) -> n.Expr:
        return make_tuple(*(found.element(n.TupleItem(x, i, found.sort, span=at)) for i in (0, 1)))

    return TranslatedIterable(
        n.Fold(n.FoldOp.SET, pair, both, ir.SetSort(pair.sort), span=at), pair.sort, element
    )


def ignores_order_within_pair(search: n.Stmt | None) -> bool:
    """Return whether a loop over pairs has become a search that ignores the order within a pair."""
    if not isinstance(search, n.Branch) or not isinstance(test := search.test, n.Fold):
        return False
    pair = test.generators[0].name
    one, other = ({f"{pair}[{i}]": "$0", f"{pair}[{1 - i}]": "$1"} for i in (0, 1))
    return _canonical_expression_text(test.body, one) == _canonical_expression_text(
        test.body, other
    )


def translate_pair_quantifier(
    m: MethodContext, op: n.FoldOp, node: ast.GeneratorExp, scope: Scope
) -> n.Expr | None:
    """Translate a quantifier that begins with the pairs of a set; return None for any other."""
    first, *rest = node.generators
    if first.is_async or (unordered := _match_unordered_combinations(m, first.iter, scope)) is None:
        return None
    source, found = unordered
    domain = found.domain
    at = m.span(node)
    a, b = (fresh_variable(scope, x, found.sort, at) for x in "ab")
    pair = make_tuple(found.element(a), found.element(b))
    inner = make_comprehension_scope(scope, node.generators)
    inner = bind_target_names(m, first.target, pair, inner, Diagnostic.COMPREHENSION_TARGET)
    tests, inner = translate_filters(m, first.ifs, inner)
    if rest:
        others = ast.copy_location(ast.GeneratorExp(node.elt, rest), node)
        body: n.Expr = translate_comprehension(m, op, others, inner, node)
    else:
        body = translate_condition(m, node.elt, inner)
    where = n.And((n.Not(n.Eq(a, b, span=at), span=at), *tests), span=at)
    one, other = ({x.name: "$0", y.name: "$1"} for x, y in ((a, b), (b, a)))
    if _canonical_expression_text((where, body), one) != _canonical_expression_text(
        (where, body), other
    ):
        shown = ast.unparse(source)
        advice = f"write `for a in {shown} for b in {shown} if a != b`"
        raise m.make_error(
            Diagnostic.ORDER_DEPENDENT, first.iter, name="combinations", values=shown, advice=advice
        )
    return n.Fold(
        op, body, (make_generator(a, domain), make_generator(b, domain, where)), ir.BOOL, span=at
    )


def _canonical_expression_text(e: Any, names: Mapping[str, str]) -> str:
    """Print an expression with numbered variables, local definitions expanded, and commutative
    operands in sorted order."""
    match e:
        case tuple():
            return f"({', '.join(_canonical_expression_text(x, names) for x in e)})"
        case n.Var():
            return names.get(e.name, f"${e.name}")
        case n.TupleItem(n.Var(name), index) if f"{name}[{index}]" in names:
            return names[f"{name}[{index}]"]
        case n.LetIn():
            return _canonical_expression_text(
                e.body, {**names, e.name: _canonical_expression_text(e.value, names)}
            )
        case n.Fold():
            inner = {**names, **{g.name: f"${len(names) + i}" for i, g in enumerate(e.generators)}}
            generators = tuple((g.domain, g.where) for g in e.generators)
            return f"{e.op}{_canonical_expression_text((generators, e.body, e.default), inner)}"
        case n.Expr():
            node: Any = e
            values = [getattr(e, f.name) for f in dataclasses.fields(node) if f.compare]
            if not isinstance(e, COMMUTATIVE):
                return f"{type(e).__name__}{_canonical_expression_text(tuple(values), names)}"
            operands = (x for value in values for x in (value if type(value) is tuple else [value]))
            texts = sorted(_canonical_expression_text(x, names) for x in operands)
            return f"{type(e).__name__}{texts}"
        case _:
            return str(e)
