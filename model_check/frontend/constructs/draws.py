"""Translate calls of ``random`` in node code; see :mod:`ballotproof.spec.lang.nodes.draws`."""

from __future__ import annotations

import ast
import random

from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.nodes.draws import DRAWS, count_options, delay_calls, is_draw
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import make_int_literal, make_let_expression, tuple_items
from ..coercion import join_sorts
from ..context import MethodContext
from ..dispatch import translate_expression
from ..python_sorts import mutable_part_sorts
from ..scope import Scope
from ..strict_evaluation import force_evaluation

__all__ = ["is_random_function", "translate_draw"]

ADVICE = (
    "call `random.choice`, `random.randint` or `random.randrange` by that name, in a statement of "
    "a handler and outside comprehensions and the test of a `while`"
)


def is_random_function(m: MethodContext, function: object) -> bool:
    """Return whether this is a function of ``random``, called in a cluster."""
    is_random = isinstance(getattr(function, "__self__", None), random.Random)
    return is_random and is_cluster(m.declared.protocol)


def translate_draw(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate a call to the option whose number its statement has drawn."""
    function, at = m.resolve_object(node.func, scope), m.span(node)
    name = next((name for name, x in DRAWS.items() if x is function), None)
    if name is None or not is_draw(node) or len(node.args) not in _ARGUMENTS[name]:
        raise m.unsupported_error(node, f"this call of {ast.unparse(node.func)}()", ADVICE)
    options = _translate_options(m, name, node, scope)
    if node in delay_calls(m.node):
        return _item(options, make_int_literal(0, at))
    if node not in m.drawn:
        raise m.unsupported_error(node, "a random choice in this place", ADVICE)

    def select(listed: n.Expr) -> n.Expr:
        size = n.Size(listed, span=at)
        last = n.Sub(size, make_int_literal(1, at), span=at)
        fits = n.Le(size, make_int_literal(count_options(node), at), span=at)
        index = n.If(fits, n.Min(m.drawn[node], last, ir.INT, span=at), size, ir.INT, span=at)
        return _item(listed, index)

    return force_evaluation(m.drawn[node], make_let_expression(scope, options, select))


_ARGUMENTS = {"choice": (1,), "randint": (2,), "randrange": (1, 2)}


def _item(options: n.Expr, index: n.Expr) -> n.Expr:
    assert isinstance(options.sort, ir.SeqSort)
    return n.SeqItem(options, index, options.sort.of, span=options.span)


def _translate_options(m: MethodContext, name: str, node: ast.Call, scope: Scope) -> n.Expr:
    """Return the sequence of the possible results."""
    at = m.span(node)
    if name != "choice":
        *low, high = (translate_expression(m, x, scope, ir.INT) for x in node.args)
        end = n.Add(high, make_int_literal(1, at), span=at) if name == "randint" else high
        return n.Range(low[0] if low else make_int_literal(0, at), end, ir.SeqSort(ir.INT), span=at)
    options = translate_expression(m, node.args[0], scope)
    if (items := tuple_items(options)) is not None:
        sort = items[0].sort
        for x in items:
            sort = join_sorts(sort, x.sort) or sort
        options = n.Seq(tuple(m.coerce(x, sort, node) for x in items), ir.SeqSort(sort), span=at)
    if not isinstance(options.sort, ir.SeqSort) or mutable_part_sorts(options.sort.of):
        advice = (
            "give it a list or tuple of immutable values; to choose a node, declare "
            "`class Id(TotalOrder)` and write `random.choice(sorted(...))`"
        )
        raise m.unsupported_error(node.args[0], f"a choice from {m.show_type(options)}", advice)
    return options
