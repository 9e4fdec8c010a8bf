"""Translate dict displays and comprehensions, and the operations that read a dict."""

from __future__ import annotations

import ast

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.ties import source_of_entries
from ...ir import nodes as n
from ...ir import sorts as ir
from ..analysis.unordered_sources import is_unordered_in_node
from ..builders import (
    fresh_variable,
    make_assertion,
    make_generator,
    make_int_literal,
    make_let_expression,
    tuple_items,
)
from ..coercion import (
    cast_with_type_test,
    has_unknown_element_sort,
    join_sorts,
    strip_optional,
)
from ..context import MethodContext
from ..diagnostics.advice import suggest_initial_value
from ..dict_encoding import (
    is_dict_of_values,
    make_dict_lookup,
    make_dict_with_entry,
    make_has_key_test,
)
from ..dispatch import (
    ITERATORS,
    register_builtin,
    register_expression,
    translate_expression,
    translate_immutable_value,
)
from ..python_sorts import (
    DictSort,
    FrozenDictSort,
    ListSort,
    MutableSetSort,
    UnorderedListSort,
    reinterpret_as_sort,
)
from ..scope import Scope
from ..strict_evaluation import force_evaluation
from .collections import translate_generators, translate_iteration_source

__all__ = [
    "expected_dict_sort",
    "make_dict_or_set_copy",
    "translate_dict_fromkeys",
    "translate_dict_get",
    "translate_frozen_dict",
    "translate_key_membership",
    "write_dict_of_pairs",
]


def expected_dict_sort(m: MethodContext, node: ast.expr, expect: ir.Sort | None) -> DictSort | None:
    sort = expect and strip_optional(expect)
    if isinstance(sort, ir.MapSort) or (isinstance(sort, DictSort) and sort.is_map):
        error = m.make_error(Diagnostic.DICT_DISPLAY, node)
        if isinstance(node, ast.Dict) and isinstance(sort, ir.MapSort):
            error.advised(f"write `{suggest_initial_value(sort, None)}`")
        raise error
    return sort if type(sort) is DictSort else None


def _infer_dict_sort(m: MethodContext, node: ast.expr, key: n.Expr, value: n.Expr) -> DictSort:
    sort = DictSort(m.require_hashable(key.sort, node), value.sort)
    if has_unknown_element_sort(sort):
        example = f"name: dict[..., ...] = {ast.unparse(node)}"
        raise m.make_error(Diagnostic.EMPTY_COLLECTION_TYPE, node, example=example)
    return m.declared.annotations.note_python_sort_used(sort)


@register_expression(ast.Dict)
def translate_dict_display(
    m: MethodContext, node: ast.Dict, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    sort, at = expected_dict_sort(m, node, expect), m.span(node)
    result: n.Expr = n.SetOf(
        (),
        sort or m.declared.annotations.note_python_sort_used(DictSort(ir.NEVER, ir.NEVER)),
        span=at,
    )
    for i, (key_node, value_node) in enumerate(zip(node.keys, node.values, strict=True)):
        if key_node is None and i == 0:
            result = _translate_dict_copy(m, value_node, value_node, scope)
            assert isinstance(result.sort, DictSort)
            if sort is None and has_unknown_element_sort(result.sort):
                raise m.unsupported_error(value_node, "`**` of an empty dict", "remove it")
            sort = sort or result.sort
            result = m.coerce(result, sort, value_node)
            continue
        if key_node is None:
            advice = f"assign the rest to `d`, and then write `d.update({ast.unparse(value_node)})`"
            raise m.unsupported_error(value_node, "`**` after the start of a dict", advice)
        key = translate_immutable_value(m, key_node, scope, sort and sort.key)
        value = translate_immutable_value(m, value_node, scope, sort and sort.value)
        sort = sort or _infer_dict_sort(m, node, key, value)
        if i == 0:
            result = n.SetOf((n.Tuple((key, value), sort.pair_sort, span=at),), sort, span=at)
        else:
            result = make_dict_with_entry(result, key, value, scope, at)
    return result


@register_expression(ast.DictComp)
def translate_dict_comprehension(
    m: MethodContext,
    node: ast.DictComp,
    scope: Scope,
    expect: ir.Sort | None,
    source: ast.expr | None = None,
) -> n.Expr:
    """Translate a dict comprehension. Without an order, its key must determine its variables, so
    that no two iterations give different values to one key. In a node, that may be an error
    instead; ``source`` is then as for ``spec/lang/ties``, if the comprehension is not written."""
    sort, at = expected_dict_sort(m, node, expect), m.span(node)
    generators, inner = translate_generators(m, node.generators, scope)
    key = translate_immutable_value(m, node.key, inner, sort and sort.key)
    value = translate_immutable_value(m, node.value, inner, sort and sort.value)
    sort = sort or _infer_dict_sort(m, node, key, value)
    written = source_of_entries(m.node, node) if node in ast.walk(m.node) else None
    parts = key.items if isinstance(key, n.Tuple) else (key,)
    for g in generators:
        x = n.Var(g.name, g.sort)
        items = (tuple_items(x) or (x,))[: 1 if isinstance(g.domain.sort, DictSort) else None]
        if x not in parts and key != x and not all(item in parts for item in items):
            if all(m.is_ordered(x.domain) for x in generators):
                pair = n.Tuple((key, value), sort.pair_sort, span=at)
                pairs = n.Fold(n.FoldOp.SEQ, pair, generators, ir.SeqSort(sort.pair_sort), span=at)
                return _dict_from_ordered_pairs(pairs, sort, scope)
            if is_unordered_in_node(m, source or written, scope):
                pair = n.Tuple((key, value), sort.pair_sort, span=at)
                pairs = n.Fold(n.FoldOp.SET, pair, generators, sort, span=at)
                if is_dict_of_values(sort):
                    return make_let_expression(scope, pairs, lambda x: _refuse_ties(x, scope))
            advice = "use the variables of the comprehension as its key, or fill the dict in a loop"
            raise m.unsupported_error(node.key, "a key that may occur twice", advice)
    return n.Fold(
        n.FoldOp.SET, n.Tuple((key, value), sort.pair_sort, span=at), generators, sort, span=at
    )


def _refuse_ties(pairs: n.Expr, scope: Scope) -> n.Expr:
    """Make it an error if two of some pairs have the same key."""
    assert isinstance(pairs.sort, DictSort)
    at, key = pairs.span, pairs.sort.key
    a, b = (fresh_variable(scope, "entry", pairs.sort.pair_sort, at) for _ in range(2))
    is_same = n.Eq(n.TupleItem(a, 0, key, span=at), n.TupleItem(b, 0, key, span=at), span=at)
    each = make_generator(a, pairs), make_generator(b, pairs, is_same)
    check = make_assertion(
        scope, n.Fold(n.FoldOp.ALL, n.Eq(a, b, span=at), each, ir.BOOL, span=at), at
    )
    return n.LetIn(check.name, check.value, make_dict_or_set_copy(pairs), pairs.sort, span=at)


def _dict_from_ordered_pairs(pairs: n.Expr, sort: DictSort, scope: Scope) -> n.Expr:
    """Build the dict of a sequence of pairs, in which the last value for a key counts."""
    at = pairs.span
    i, j = (fresh_variable(scope, name, ir.INT, at) for name in "ij")

    def last_of_each(items: n.Expr) -> n.Expr:
        indices = n.Range(
            make_int_literal(0, at), n.Size(items, span=at), ir.SeqSort(ir.INT), span=at
        )
        a, b = (n.SeqItem(items, x, sort.pair_sort, span=at) for x in (i, j))
        same = n.Eq(
            n.TupleItem(a, 0, sort.key, span=at), n.TupleItem(b, 0, sort.key, span=at), span=at
        )
        later = make_generator(j, indices, n.Lt(i, j, span=at))
        is_last = n.Not(n.Fold(n.FoldOp.ANY, same, (later,), ir.BOOL, span=at), span=at)
        return n.Fold(n.FoldOp.SET, a, (make_generator(i, indices, is_last),), sort, span=at)

    return make_let_expression(scope, pairs, last_of_each)


@register_builtin("dict")
def translate_dict_call(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if not node.args and not node.keywords:
        return translate_dict_display(m, ast.copy_location(ast.Dict([], []), node), scope, expect)
    (argument,) = m.expect_arguments(node, 1, "dict")
    if (written := write_dict_of_pairs(m, argument, node, scope)) is not None:
        source = source_of_entries(m.node, node)
        return translate_dict_comprehension(m, written, scope, expect, source)
    return _translate_dict_copy(m, argument, node, scope)


def write_dict_of_pairs(
    m: MethodContext, pairs: ast.expr, at: ast.expr, scope: Scope
) -> ast.DictComp | None:
    """Return ``{k: v for k, v in pairs}``, or None if ``dict`` would copy that argument."""
    if isinstance(pairs, ast.GeneratorExp):
        pairs = ast.copy_location(ast.ListComp(pairs.elt, pairs.generators), pairs)
    if not _has_pairs(m, pairs, scope):
        return None
    k, v = (ast.Name(x, ast.Load()) for x in "kv")
    each = ast.comprehension(ast.Tuple([k, v], ast.Store()), pairs, [], 0)
    return ast.fix_missing_locations(ast.copy_location(ast.DictComp(k, v, [each]), at))


def _has_pairs(m: MethodContext, node: ast.expr, scope: Scope) -> bool:
    """Return whether ``dict`` iterates over its argument, and does not copy it."""
    match node:
        case ast.Call(ast.Attribute(_, "items")):
            return True
        case ast.Call(f) if id(m.resolve_object(f, scope)) in ITERATORS:
            return True
        case _:
            sort = translate_expression(m, node, scope).sort
            is_plain = type(sort) in (ir.SeqSort, ir.SetSort, ListSort, MutableSetSort)
            return is_plain or isinstance(sort, UnorderedListSort)


def translate_frozen_dict(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``FrozenDict(entries)``."""
    (argument,) = m.expect_arguments(node, 1, "FrozenDict")
    wanted = DictSort(expect.key, expect.value) if isinstance(expect, FrozenDictSort) else None
    e = translate_immutable_value(m, argument, scope, wanted)
    sort = e.sort
    if not is_dict_of_values(sort):
        raise m.make_error(Diagnostic.EXPECTED, argument, expected="a dict of values", found=sort)
    return reinterpret_as_sort(make_dict_or_set_copy(e), FrozenDictSort(sort.key, sort.value))


def _translate_dict_copy(
    m: MethodContext, source: ast.expr, node: ast.expr, scope: Scope
) -> n.Expr:
    """Translate ``dict(source)`` or ``{**source}``."""
    e = translate_expression(m, source, scope)
    is_frozen = isinstance(e.sort, FrozenDictSort) and isinstance(node, ast.Call) and node != source
    if not is_frozen and (not isinstance(e.sort, DictSort) or e.sort.is_map):
        raise m.unsupported_error(node, "a dict made from this", "write `{k: v for k, v in ...}`")
    assert isinstance(e.sort, DictSort | FrozenDictSort)
    return reinterpret_as_sort(make_dict_or_set_copy(e), DictSort(e.sort.key, e.sort.value))


def make_dict_or_set_copy(e: n.Expr) -> n.Expr:
    """Build a new dict or set that is equal to this one."""
    return n.UnionOf(e, n.SetOf((), e.sort, span=e.span), e.sort, span=e.span)


def translate_dict_fromkeys(
    m: MethodContext, node: ast.Call, scope: Scope, wanted: ir.MapSort | DictSort | None
) -> n.Expr:
    """Translate ``dict.fromkeys(keys, value)``, also as the value of a field with every key."""
    keys_node, value_node = m.expect_arguments(node, 2, "fromkeys")
    keys, at = translate_iteration_source(m, keys_node, scope), m.span(node)
    value = translate_immutable_value(m, value_node, scope, wanted and wanted.value)
    m.refuse_repeated_mutable_object(value, value_node, "`{k: ... for k in ...}`")
    x = fresh_variable(scope, "key", keys.sort, at)
    is_every_key = isinstance(keys.domain, n.WholeSort) and keys.element(x) is x
    if isinstance(wanted, ir.MapSort) and is_every_key and keys.sort == wanted.key:
        return n.ConstantMap(value, wanted, span=at)
    sort, each = (
        _infer_dict_sort(m, node, keys.element(x), value),
        (make_generator(x, keys.domain),),
    )
    if isinstance(wanted, DictSort) and wanted.key == sort.key:
        sort = DictSort(wanted.key, wanted.value)
    return make_let_expression(
        scope,
        value,
        lambda v: n.Fold(
            n.FoldOp.SET,
            n.Tuple((keys.element(x), v), sort.pair_sort, span=at),
            each,
            sort,
            span=at,
        ),
    )


def translate_key_membership(
    m: MethodContext, entries: n.Expr, key: n.Expr, scope: Scope, node: ast.AST
) -> tuple[n.Expr, n.Expr]:
    """Translate ``key in entries``. Return that test, and the key as it is where the test holds."""
    sort = entries.sort
    assert isinstance(sort, DictSort)
    taken = None if has_unknown_element_sort(sort) else cast_with_type_test(key, sort.key)
    if taken is None or join_sorts(key.sort, sort.key) is None or sort.is_map:
        raise m.make_error(
            Diagnostic.NEVER_MEMBER, node, element=key.sort, collection=sort
        ).advised("remove the test: a Map has every key" if sort.is_map else None)
    m.refuse_unhashable_lookup(key.sort, node)
    fits, inside = taken
    test = make_has_key_test(m, entries, inside, scope, m.span(node))
    if fits is not None:
        test = force_evaluation(key, force_evaluation(entries, n.And((fits, test), span=test.span)))
    return test, inside


def translate_dict_get(m: MethodContext, entries: n.Expr, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``entries.get(key)`` or ``entries.get(key, default)``."""
    assert isinstance(entries.sort, DictSort)
    at, value = m.span(node), entries.sort.value
    given = m.expect_arguments(node, 2 if len(node.args) > 1 else 1, "get")
    key = translate_immutable_value(m, given[0], scope)
    test, key = translate_key_membership(m, entries, key, scope, node)
    other = given[1] if given[1:] else ast.copy_location(ast.Constant(None), node)
    default = translate_immutable_value(m, other, scope)
    if _is_empty_display(other) and _is_only_searched(m.node, node):  # then its class is immaterial
        if type(value) in (ListSort, MutableSetSort, ir.SeqSort, ir.SetSort):
            default = (n.Seq if isinstance(value, ir.SeqSort) else n.SetOf)((), value, span=at)
    sort = m.declared.annotations.join(value, default.sort) or value
    found = m.coerce(make_dict_lookup(m, entries, key, scope, at), sort, node)
    return make_let_expression(
        scope, m.coerce(default, sort, other), lambda x: n.If(test, found, x, sort, span=at)
    )


def _is_empty_display(node: ast.expr) -> bool:
    return isinstance(node, ast.Tuple | ast.List) and not node.elts


def _is_only_searched(method: ast.AST, node: ast.expr) -> bool:
    """Return whether a collection is the operand of ``len``, ``in`` or ``for``."""
    for parent in ast.walk(method):
        match parent:
            case (
                ast.Call(ast.Name("len"), [operand], [])
                | ast.Compare(_, [ast.In() | ast.NotIn()], [operand])
                | ast.For(_, operand)
                | ast.comprehension(_, operand)
            ) if operand is node:
                return True
            case _:
                pass
    return False
