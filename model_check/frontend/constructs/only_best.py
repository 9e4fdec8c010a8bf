"""Translate a node's choice of one value from a set or dict, where a tie is an error.

The choices are ``max`` and ``min`` by a key, ``next(iter(values))``, ``values[0]`` and
``most_common``. Plain Python refuses the same ties (``spec/lang/ties``).
"""

from __future__ import annotations

import ast

from ....spec.lang.choice_loops import are_pure, list_called_methods
from ....spec.lang.syntax_trees import template
from ....spec.lang.ties import (
    is_keyed_call,
    is_keyed_choice,
    is_values_or_set,
    match_first_of_set,
    match_most_common,
    match_most_common_value,
    part_used_of_best,
    source_of_first_item,
    source_of_matches,
    source_of_values,
)
from ...ir import nodes as n
from ...ir import sorts as ir
from ..analysis.unordered_sources import is_unordered_in_node
from ..builders import (
    fresh_variable,
    make_generator,
    make_let_expression,
)
from ..coercion import has_unknown_element_sort, join_sorts, unwrap_with_none_check
from ..context import MethodContext
from ..dispatch import (
    BUILTINS,
    PRELUDES,
    STATEMENTS,
    register_expression,
    translate_expression,
    translate_immutable_value,
)
from ..python_sorts import CounterSort, MutableSetSort, UnorderedListSort, is_hashable
from ..scope import LocalBinding, Scope
from .collections import translate_subscript, translate_to_generators_and_element
from .names import translate_attribute
from .ordering import split_key_function
from .set_functions import translate_unique_element

__all__ = [
    "only_value_of",
    "calls_only_pure_methods",
    "is_over_collection_of_node",
    "make_only_value",
    "translate_first_of_set",
    "translate_only_best",
]


class _NotNone(ast.expr):
    """An expression that the source does not have: ``value``, and an error if that is None."""

    _fields = ("value",)

    def __init__(self, value: ast.expr) -> None:
        super().__init__()
        self.value = value


@register_expression(_NotNone)
def translate_not_none(
    m: MethodContext, node: _NotNone, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    return unwrap_with_none_check(translate_expression(m, node.value, scope))


class _OnlyValue(ast.expr):
    """An expression that the source does not have: the one value of the generator ``values``."""

    _fields = ("values",)
    values: ast.expr


def only_value_of(values: ast.expr) -> ast.expr:
    make: type = _OnlyValue
    result: ast.expr = ast.copy_location(make(values), values)
    return result


@register_expression(_OnlyValue)
def translate_only_value(
    m: MethodContext, node: _OnlyValue, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    call = ast.Call(ast.Name("the", ast.Load()), [node.values], [])
    return translate_unique_element(m, ast.copy_location(call, node), scope)


def calls_only_pure_methods(m: MethodContext, code: ast.AST) -> bool:
    """Return whether plain Python may evaluate some code of a node once more, to look for a tie."""
    cls = m.callee.receiver and m.declared.annotations.python_class_of_sort(m.callee.receiver)
    return are_pure(cls or dict, tuple(list_called_methods(code) or ()))


def is_over_collection_of_node(m: MethodContext, node: ast.Call, scope: Scope) -> bool:
    """Return whether plain Python refuses a tie in this call; see ``only_best`` in
    ``spec/lang/ties``."""
    source = source_of_values(m.node, node.args[0]) if is_keyed_choice(node) else None
    return is_unordered_in_node(m, source, scope)


def translate_only_best(
    m: MethodContext, name: str, node: ast.Call, scope: Scope, part: str | None = None
) -> n.Expr:
    """Translate ``max(values, key=f)`` as ``the(x for x in values if f(x) == top)``, where ``top``
    is the best key. With ``part``, take that field of each ``x``."""
    given = {k.arg: k.value for k in node.keywords}
    variable, key = split_key_function(m, given["key"])
    key = ast.copy_location(_NotNone(key), key)  # plain Python compares each key with itself too
    at = m.span(node)
    used: ast.expr = ast.Name(variable, ast.Load())
    if part is not None:
        used = ast.Attribute(used, part, ast.Load())

    values = node.args[0]
    if isinstance(values, ast.GeneratorExp):  # it is read twice
        values = ast.copy_location(ast.ListComp(values.elt, values.generators), values)

    def over_values(function: ast.expr, element: ast.expr, *tests: ast.expr) -> ast.Call:
        each = ast.comprehension(ast.Name(variable, ast.Store()), values, [*tests], 0)
        call = ast.Call(function, [ast.GeneratorExp(element, [each])], [])
        return ast.fix_missing_locations(ast.copy_location(call, node))

    def with_key(top: n.Expr) -> n.Expr:
        is_best = ast.Compare(key, [ast.Eq()], [m.wrap_ir_in_ast_node(top, node)])
        return translate_unique_element(m, over_values(node.func, used, is_best), scope)

    best = make_let_expression(
        scope, BUILTINS[name](m, over_values(node.func, key), scope, None), with_key
    )
    if "default" not in given:
        return best
    rounds = translate_to_generators_and_element(m, node.args[0], scope)[0]
    some = n.Fold(n.FoldOp.ANY, n.Literal(True, ir.BOOL, span=at), rounds, ir.BOOL, span=at)
    default = translate_immutable_value(m, given["default"], scope)
    sort = join_sorts(best.sort, default.sort) or best.sort

    def or_else(other: n.Expr) -> n.Expr:
        return n.If(some, m.coerce(best, sort, node), other, sort, span=at)

    return make_let_expression(scope, m.coerce(default, sort, given["default"]), or_else)


@register_expression(ast.Attribute)
def translate_part_of_best(
    m: MethodContext, node: ast.Attribute, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``max(values, key=f).part``, and hand on any other attribute."""
    call = node.value
    if isinstance(call, ast.Call) and is_keyed_call(call) and call not in m.evaluated:
        function = m.resolve_object(call.func, scope)
        if function is max or function is min:
            if is_over_collection_of_node(m, call, scope) and part_used_of_best(m.node, call):
                return translate_only_best(m, function.__name__, call, scope, node.attr)
    return translate_attribute(m, node, scope, expect)


def make_only_value(m: MethodContext, values: n.Expr, node: ast.expr, scope: Scope) -> n.Expr:
    """Build the value that all elements have. It is an error if they differ, or there is none."""
    if m.fixes_order:
        inner = scope.fork_with_binding("xs", values)
        return translate_expression(m, template("[*xs][0]", node), inner)
    call = ast.Call(ast.Name("the", ast.Load()), [m.wrap_ir_in_ast_node(values, node)], [])
    return translate_unique_element(m, ast.copy_location(call, node), scope)


def translate_first_of_set(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr | None:
    """Translate a node's ``next`` of values without an order; return None for any other call."""
    if is_unordered_in_node(m, source_of_matches(m.node, node), scope):
        return _translate_first_match(m, node, scope)
    inner = match_first_of_set(node)
    if inner is None or not m.refuses_ties or m.resolve_object(inner.func, scope) is not iter:
        return None
    if m.fixes_order:
        return translate_expression(m, template("[*xs][0]", node, xs=inner.args[0]), scope)
    if m.resolve_class(inner.args[0], scope) is not None:
        return None
    if is_values_or_set(inner.args[0]):
        each = template("(value for value in xs)", node, xs=inner.args[0])
        return translate_expression(m, only_value_of(each), scope)
    values = unwrap_with_none_check(translate_expression(m, inner.args[0], scope))
    if type(values.sort) not in (ir.SetSort, MutableSetSort):
        return None
    return make_only_value(m, values, node, scope)


def _translate_first_match(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr | None:
    values, *default = node.args
    assert isinstance(values, ast.GeneratorExp)
    if default[1:] or not calls_only_pure_methods(m, values):
        return None
    only = only_value_of(values)
    if not default:
        return translate_expression(m, only, scope)
    some = template("{x for x in ()}", node)
    assert isinstance(some, ast.SetComp)
    some.elt, some.generators = template("0", node), values.generators
    other = translate_immutable_value(m, default[0], scope)

    def or_else(x: n.Expr) -> n.Expr:
        either = ast.IfExp(some, only, m.wrap_ir_in_ast_node(x, default[0]))
        return translate_expression(m, ast.copy_location(either, node), scope)

    return (
        or_else(other)
        if isinstance(other, n.Literal)
        else make_let_expression(scope, other, or_else)
    )


@register_expression(ast.Subscript)
def translate_first_item(
    m: MethodContext, node: ast.Subscript, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``values[0]`` of a list without an order, and ``counts.most_common(1)[0][1]``.
    Hand on any other subscript."""
    if is_unordered_in_node(m, source_of_first_item(m.node, node), scope):
        values = translate_expression(m, node.value, scope)
        if isinstance(values.sort, UnorderedListSort) and is_hashable(values.sort.of):
            return make_only_value(m, values, node, scope)
    if (method := match_most_common_value(node)) and m.refuses_ties:
        counts = translate_expression(m, method.value, scope)
        if isinstance(counts.sort, CounterSort) and not has_unknown_element_sort(counts.sort):
            best = make_let_expression(scope, counts, lambda x: _make_most_common_keys(x, scope))
            return make_only_value(m, best, node, scope)
    match node:
        case ast.Subscript(
            ast.Subscript(
                ast.Call(ast.Attribute(of, "most_common"), [] | [ast.Constant(1)], []),
                ast.Constant(0),
            ),
            ast.Constant(1),
        ) if isinstance((counts := translate_expression(m, of, scope)).sort, CounterSort):
            return _make_highest_count(counts, scope)
        case _:
            return translate_subscript(m, node, scope, expect)


def _make_most_common_keys(counts: n.Expr, scope: Scope) -> n.Expr:
    top = _make_highest_count(counts, scope)
    return make_let_expression(scope, top, lambda x: _make_keys_with_count(counts, x, scope))


def _make_keys_with_count(counts: n.Expr, count: n.Expr, scope: Scope) -> n.Expr:
    assert isinstance(counts.sort, CounterSort)
    pair = fresh_variable(scope, "entry", counts.sort.pair_sort, at := counts.span)
    key, its_count = (
        n.TupleItem(pair, i, x, span=at) for i, x in enumerate(counts.sort.pair_sort.items)
    )
    each = make_generator(pair, counts, n.Eq(its_count, count, span=at))
    return n.Fold(n.FoldOp.SET, key, (each,), ir.SetSort(key.sort), span=at)


def _make_highest_count(counts: n.Expr, scope: Scope) -> n.Expr:
    assert isinstance(counts.sort, CounterSort)
    pair = fresh_variable(scope, "entry", counts.sort.pair_sort, counts.span)
    count = n.TupleItem(pair, 1, ir.INT, span=counts.span)
    return n.Fold(n.FoldOp.MAX, count, (make_generator(pair, counts),), ir.INT, span=counts.span)


def translate_most_common(
    m: MethodContext, node: ast.stmt, scope: Scope
) -> tuple[list[n.Stmt], bool]:
    """Translate a node's ``value, count = counts.most_common(1)[0]``. The count is always defined,
    and a tie is an error only where ``value`` is read."""
    found = match_most_common(m.node, node)
    if found is None or not m.refuses_ties:
        return [], False
    value, count, call = found
    assert isinstance(call.func, ast.Attribute)
    given, at = translate_expression(m, call.func.value, scope), m.span(call)
    if not isinstance(given.sort, CounterSort) or has_unknown_element_sort(given.sort):
        return [], False
    counts = fresh_variable(scope, "counts", given.sort, at)
    top = fresh_variable(scope, "top", ir.INT, at)
    best = fresh_variable(scope, "best", ir.SetSort(given.sort.key), at)
    keys = _make_keys_with_count(counts, top, scope)
    statements: list[n.Stmt] = [
        n.Let(counts.name, given, span=at),
        n.Let(top.name, _make_highest_count(counts, scope), span=at),
        n.Let(best.name, keys, span=at),
    ]
    scope.rebind(value.id, LocalBinding(make_only_value(m, best, call, scope)))
    assign = ast.copy_location(ast.Assign([count], m.wrap_ir_in_ast_node(top, call)), node)
    return statements + STATEMENTS[ast.Assign](m, assign, scope), True


PRELUDES.append(translate_most_common)
