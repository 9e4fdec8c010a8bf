"""Translate calls of ``random`` in node code; see :mod:`ballotproof.spec.lang.nodes.draws`."""

from __future__ import annotations

import ast
import random

from ....spec.lang.errors import SpecError
from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.nodes.draws import DRAWS, count_options, delay_calls, is_draw, source_of_choice
from ....spec.lang.source import method_ast
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import (
    fresh_variable,
    make_generator,
    make_int_literal,
    make_let_expression,
    tuple_items,
)
from ..coercion import join_sorts
from ..context import MethodContext
from ..dispatch import translate_expression
from ..python_sorts import DictSort, UnorderedListSort, mutable_part_sorts
from ..scope import Scope
from ..strict_evaluation import force_evaluation
from .collections import translate_iteration_source
from .lists import translate_iterable_to_list
from .ordering import build_insertion_sort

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
    options = _translate_list(m, node, scope)
    if (items := tuple_items(options)) is not None:
        sort = items[0].sort
        for x in items:
            sort = join_sorts(sort, x.sort) or sort
        options = n.Seq(tuple(m.coerce(x, sort, node) for x in items), ir.SeqSort(sort), span=at)
    if not isinstance(options.sort, ir.SeqSort) or mutable_part_sorts(options.sort.of):
        advice = (
            "give it a list or tuple of immutable values; from a set or dict of nodes or ints, "
            "make it in the call, as in `random.choice(list(...))`; sort any other"
        )
        raise m.unsupported_error(node.args[0], f"a choice from {m.show_type(options)}", advice)
    return options


def _translate_list(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate the argument of ``choice``. A list without an order gets that of its keys, if
    plain Python gives it that too."""
    given, at = node.args[0], m.span(node)
    try:
        rows = translate_expression(m, given, scope)
    except SpecError:
        if not (isinstance(given, ast.Call) and m.resolve_object(given.func, scope) is tuple):
            raise
        (source,) = m.expect_arguments(given, 1, "tuple")
        rows = translate_iterable_to_list(m, source, scope, None)
    if not isinstance(sort := rows.sort, UnorderedListSort):
        return rows
    if (key := _sort_of_keys(m, node, scope)) is None:
        return rows

    def key_of(row: n.Expr) -> n.Expr:
        return key_of(items[0]) if (items := tuple_items(row)) else row

    def list_rows(rows: n.Expr) -> n.Expr:
        k, row, other = (fresh_variable(scope, "key", x, at) for x in (key, sort.row, sort.row))
        keys: n.Expr = n.WholeSort(key, ir.SetSort(key), span=at)
        if key == ir.INT:
            each = (make_generator(other, rows),)
            keys = n.Fold(n.FoldOp.SET, key_of(other), each, ir.SetSort(key), span=at)
            plain = ast.copy_location(ast.Call(node.func, [], []), node)
            keys = build_insertion_sort(m, m.wrap_ir_in_ast_node(keys, node), plain, scope)
        value = row if sort.row == sort.of else (tuple_items(row) or (row,))[-1]
        both = make_generator(k, keys), make_generator(row, rows, n.Eq(key_of(row), k, span=at))
        return n.Fold(n.FoldOp.SEQ, value, both, ir.SeqSort(sort.of), span=at)

    is_keyed = key_of(n.Var("row", sort.row)).sort == key
    return make_let_expression(scope, rows, list_rows) if is_keyed else rows


def _sort_of_keys(m: MethodContext, node: ast.Call, scope: Scope) -> ir.Sort | None:
    """Return the sort by which plain Python orders the options, if they have no order before."""
    written = method_ast(m.method)
    calls = (x for x in ast.walk(written) if isinstance(x, ast.Call) and is_draw(x))
    own = next((x for x in calls if m.span(x) == m.span(node)), None)
    source = source_of_choice(node, m.node)
    if source is None or own is None or source_of_choice(own, written) is None:
        return None
    found = translate_iteration_source(m, source, scope)
    sort = found.domain.sort
    if m.is_ordered(found.domain) or isinstance(sort, UnorderedListSort):
        return None
    key = sort.key if isinstance(sort, DictSort) else found.sort
    return key if key == ir.INT or isinstance(key, ir.ElementSort) else None
