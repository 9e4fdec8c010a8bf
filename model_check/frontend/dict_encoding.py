"""The operations of a ``dict`` in the IR, where it is a set of pairs with distinct keys.

A field that always has every key is a map instead. It is read through a *view*, the set of its
pairs, which these operations recognise and bypass.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TypeGuard

from ...spec.lang.errors import Span
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.object_fields import substitute
from ..ir.walk import map_children, map_statement_expressions, variable_names
from .builders import (
    fresh_variable,
    make_bool_literal,
    make_generator,
    make_let_expression,
    make_tuple,
    unwrap_from_option,
    wrap_in_option,
)
from .coercion import has_unknown_element_sort
from .context import MethodContext, ProtocolContext
from .python_sorts import DictSort, mutable_part_sorts
from .scope import Scope

__all__ = [
    "is_dict_of_values",
    "make_dict_lookup",
    "make_dict_union",
    "make_dict_with_entry",
    "make_dict_without_key",
    "make_has_key_test",
    "map_to_pairs",
    "match_dict_lookup",
    "rewrite_dicts_as_maps",
    "underlying_map",
]  # fmt: skip


def map_to_pairs(m: MethodContext, e: n.Expr, sort: DictSort, scope: Scope) -> n.Expr:
    """Convert a map to the set of its pairs. For a field or constant, that is a view."""
    m.declared.annotations.note_python_sort_used(sort)
    at = replace(e.span)
    parts = sort.key.items if isinstance(sort.key, ir.TupleSort) else (sort.key,)
    names = (
        e.names if isinstance(e, n.MapComprehension) else [scope.names.fresh("key") for _ in parts]
    )
    keys = [n.Var(name, x, span=at) for name, x in zip(names, parts, strict=True)]
    key = make_tuple(*keys) if isinstance(sort.key, ir.TupleSort) else keys[0]
    generators = tuple(
        make_generator(x, n.WholeSort(x.sort, ir.SetSort(x.sort), span=at)) for x in keys
    )

    def pairs_with(value: n.Expr) -> n.Expr:
        return n.Fold(
            n.FoldOp.SET, n.Tuple((key, value), sort.pair_sort, span=at), generators, sort, span=at
        )

    if isinstance(e, n.MapComprehension):
        return pairs_with(e.value)
    if isinstance(e, n.ConstantMap):
        return make_let_expression(scope, e.value, pairs_with)
    m.declared.views[id(at)] = at
    return pairs_with(n.MapGet(e, key, sort.value, span=at))


def underlying_map(d: ProtocolContext, e: n.Expr) -> n.Expr | None:
    """Return the map that an expression is, or of which it is a view; otherwise None."""
    match e:
        case n.Fold(body=n.Tuple(items=[_, n.MapGet(of=of)])) if id(e.span) in d.views:
            return of
        case _:
            return e if isinstance(e.sort, ir.MapSort) else None


def _fresh_key_value_variable(
    entries: n.Expr, scope: Scope, at: Span
) -> tuple[n.Var, n.Expr, n.Expr]:
    """Return a new variable for a pair of a dict, and its key and value."""
    sort = entries.sort
    assert isinstance(sort, DictSort)
    pair = fresh_variable(scope, "entry", sort.pair_sort, at)
    return pair, n.TupleItem(pair, 0, sort.key, span=at), n.TupleItem(pair, 1, sort.value, span=at)


def make_has_key_test(
    m: MethodContext, entries: n.Expr, key: n.Expr, scope: Scope, at: Span
) -> n.Expr:
    """Build ``key in entries``."""
    if underlying_map(m.declared, entries) is not None:
        return make_let_expression(scope, key, lambda _: make_bool_literal(True, at))
    pair, its, _ = _fresh_key_value_variable(entries, scope, at)
    each = (make_generator(pair, entries),)
    return make_let_expression(
        scope, key, lambda k: n.Fold(n.FoldOp.ANY, n.Eq(its, k, span=at), each, ir.BOOL, span=at)
    )


def make_dict_lookup(
    m: MethodContext, entries: n.Expr, key: n.Expr, scope: Scope, at: Span
) -> n.Expr:
    """Build ``entries[key]``. A missing key is a run-time error."""
    sort = entries.sort
    assert isinstance(sort, DictSort | ir.MapSort)
    if (total := underlying_map(m.declared, entries)) is not None:
        return n.MapGet(total, key, sort.value, span=at)
    given, wanted = n.Var("entries", sort, span=at), n.Var("key", sort.key, span=at)
    pair, its, value = _fresh_key_value_variable(given, Scope({}, type(scope.names)()), at)
    is_it = n.Eq(its, wanted, span=at)
    body: tuple[n.Stmt, ...]
    if ir.is_ordered(sort.value):  # a maximum has a first-order form, and a loop has none
        only = n.Fold(
            n.FoldOp.MAX, value, (make_generator(pair, given, is_it),), sort.value, span=at
        )
        body = (n.Return(only, span=at),)
    else:
        found = n.Var("found", wrap_in_option(value).sort, span=at)
        step = n.Branch(is_it, (n.Let(found.name, wrap_in_option(value), span=at),), (), span=at)
        body = (
            n.Let(found.name, n.Literal(None, found.sort, span=at), span=at),
            n.Loop(pair.name, pair.sort, given, (step,), span=at),
            n.Return(unwrap_from_option(found, sort.value), span=at),
        )
    d, parameters = m.declared, ((given.name, sort), (wanted.name, sort.key))
    name = d.lookups.setdefault((at, sort), f"dict.entry.{len(d.lookups)}")
    d.functions[name] = n.Function(name, parameters, body, sort.value, (), (), span=at)
    return n.Call(name, (entries, key), sort.value, span=at)


def match_dict_lookup(d: ProtocolContext, e: n.Expr) -> tuple[n.Expr, ...] | None:
    """Return the dict and the key if :func:`make_dict_lookup` built ``e`` for a set of pairs."""
    return e.args if isinstance(e, n.Call) and e.function in d.lookups.values() else None


def rewrite_dicts_as_maps(d: ProtocolContext, loop: n.Loop) -> tuple[n.Stmt, ...]:
    """Write a loop body as if its dicts were maps, for :mod:`.analysis.loop_dependence`; it cannot
    be run. A key of the dict that is iterated over stands for its pair, which it identifies."""

    def rewrite(e: n.Expr) -> n.Expr:
        match e:
            case n.WithElement(
                n.Fold(generators=[g]), n.Tuple(items=[key, value]), DictSort() as sort
            ):
                total = ir.MapSort(sort.key, sort.value)
                return n.MapPut(rewrite(g.domain), rewrite(key), rewrite(value), total, span=e.span)
            case n.Fold(
                n.FoldOp.SET,
                n.Var(pair),
                [n.Generator(_, _, of, n.Not(n.Eq(its, key)))],
                DictSort() as sort,
            ) if (
                its == n.TupleItem(e.body, 0, sort.key)
                and pair == e.generators[0].name
                and pair not in variable_names(key)
            ):  # `del d[key]`
                gone, total = n.Literal(None, ir.NEVER), ir.MapSort(sort.key, sort.value)
                return n.MapPut(rewrite(of), rewrite(key), gone, total, span=e.span)
            case n.Call() if given := match_dict_lookup(d, e):
                return n.MapGet(rewrite(given[0]), rewrite(given[1]), e.sort, span=e.span)
            case n.LetIn(name, n.TupleItem(n.Var(name=loop.name)) as key, body):
                return rewrite(substitute(body, n.Var(name, key.sort), key))
            case n.Fold(n.FoldOp.ANY, n.Eq(n.TupleItem(n.Var(pair), 0), key), [g]) if (
                isinstance(g.domain.sort, DictSort)
                and (g.name, g.where) == (pair, None)
                and pair not in variable_names(key)
            ):  # `key in d` reads one entry
                return n.MapGet(rewrite(g.domain), rewrite(key), e.sort, span=e.span)
            case n.TupleItem(n.Var(name=loop.name), i) if isinstance(loop.domain.sort, DictSort):
                opaque = n.Unwrap(e, e.sort, span=e.span)  # the value is no part of the key
                return opaque if i else n.Var(loop.name, e.sort, span=e.span)
            case n.Field() if e.name not in d.network_of:  # a send shares its reads on purpose
                return replace(e)  # the analysis tells reads apart by identity
            case _:
                return map_children(rewrite, e)

    return tuple(map_statement_expressions(rewrite, s) for s in loop.body)


def make_dict_without_key(entries: n.Expr, key: n.Expr, scope: Scope, at: Span) -> n.Expr:
    """Build the set of pairs without the one for this key, which need not be there."""
    pair, its, _ = _fresh_key_value_variable(entries, scope, at)
    others = make_generator(pair, entries, n.Not(n.Eq(its, key, span=at), span=at))
    return n.Fold(n.FoldOp.SET, pair, (others,), entries.sort, span=at)


def is_dict_of_values(sort: ir.Sort) -> TypeGuard[DictSort]:
    """Return whether this is a plain dict of a known type, whose copy shares nothing mutable."""
    if type(sort) is not DictSort or sort.is_map or has_unknown_element_sort(sort):
        return False
    return not mutable_part_sorts(sort.pair_sort)


def make_dict_union(m: MethodContext, old: n.Expr, new: n.Expr, scope: Scope, at: Span) -> n.Expr:
    """Build ``old | new``, in which the values of ``new`` win."""
    pair, its, _ = _fresh_key_value_variable(old, scope, at)

    def unite(added: n.Expr) -> n.Expr:
        kept = make_generator(
            pair, old, n.Not(make_has_key_test(m, added, its, scope, at), span=at)
        )
        rest = n.Fold(n.FoldOp.SET, pair, (kept,), old.sort, span=at)
        return n.UnionOf(rest, added, old.sort, span=at)

    return make_let_expression(scope, new, unite)


def make_dict_with_entry(
    entries: n.Expr, key: n.Expr, value: n.Expr, scope: Scope, at: Span
) -> n.Expr:
    """Build the map, or the set of pairs, in which this key has this value."""
    if isinstance(sort := entries.sort, ir.MapSort):
        return n.MapPut(entries, key, value, sort, span=at)
    assert isinstance(sort, DictSort)
    pair = n.Tuple((key, value), sort.pair_sort, span=at)
    return n.WithElement(make_dict_without_key(entries, key, scope, at), pair, sort, span=at)
