"""The operations of a ``dict`` in the IR, where it is a set of pairs with distinct keys.

A field that always has every key is a map instead. It is read through a *view*, the set of its
pairs, which these operations recognise and bypass.
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang.errors import Span
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import map_children, map_statement
from .builders import bind, boolean, box, fresh_variable, make_tuple, over, unbox
from .context import MethodContext, ProtocolContext
from .python_sorts import DictSort
from .scope import Scope

__all__ = [
    "has_key", "look_up", "looked_up", "map_to_pairs", "viewed_map", "with_entry",
    "with_map_operations", "without_key",
]  # fmt: skip


def map_to_pairs(m: MethodContext, e: n.Expr, sort: DictSort, scope: Scope) -> n.Expr:
    """Convert a map to the set of its pairs. For a field or constant, that is a view."""
    at = replace(e.span)
    parts = sort.key.items if isinstance(sort.key, ir.TupleSort) else (sort.key,)
    names = e.names if isinstance(e, n.MapOf) else [scope.names.fresh("key") for _ in parts]
    keys = [n.Var(name, x, span=at) for name, x in zip(names, parts, strict=True)]
    key = make_tuple(*keys) if isinstance(sort.key, ir.TupleSort) else keys[0]
    generators = tuple(over(x, n.All(x.sort, ir.SetSort(x.sort), span=at)) for x in keys)

    def pairs_with(value: n.Expr) -> n.Expr:
        return n.Fold(
            n.Op.SET, n.Tuple((key, value), sort.pair, span=at), generators, sort, span=at
        )

    if isinstance(e, n.MapOf):
        return pairs_with(e.value)
    if isinstance(e, n.Fill):
        return bind(scope, e.value, pairs_with)
    m.declared.views[id(at)] = at
    return pairs_with(n.Get(e, key, sort.value, span=at))


def viewed_map(d: ProtocolContext, e: n.Expr) -> n.Expr | None:
    """Return the map that an expression is, or of which it is a view; otherwise None."""
    match e:
        case n.Fold(body=n.Tuple(items=[_, n.Get(of=of)])) if id(e.span) in d.views:
            return of
        case _:
            return e if isinstance(e.sort, ir.MapSort) else None


def _pair_variable(entries: n.Expr, scope: Scope, at: Span) -> tuple[n.Var, n.Expr, n.Expr]:
    """Return a new variable for a pair of a dict, and its key and value."""
    sort = entries.sort
    assert isinstance(sort, DictSort)
    pair = fresh_variable(scope, "entry", sort.pair, at)
    return pair, n.Item(pair, 0, sort.key, span=at), n.Item(pair, 1, sort.value, span=at)


def has_key(m: MethodContext, entries: n.Expr, key: n.Expr, scope: Scope, at: Span) -> n.Expr:
    """Build ``key in entries``."""
    if viewed_map(m.declared, entries) is not None:
        return bind(scope, key, lambda _: boolean(True, at))
    pair, its, _ = _pair_variable(entries, scope, at)
    each = (over(pair, entries),)
    return bind(
        scope, key, lambda k: n.Fold(n.Op.ANY, n.Eq(its, k, span=at), each, ir.BOOL, span=at)
    )


def look_up(m: MethodContext, entries: n.Expr, key: n.Expr, scope: Scope, at: Span) -> n.Expr:
    """Build ``entries[key]``. A missing key is a run-time error."""
    sort = entries.sort
    assert isinstance(sort, DictSort | ir.MapSort)
    if (total := viewed_map(m.declared, entries)) is not None:
        return n.Get(total, key, sort.value, span=at)
    given, wanted = n.Var("entries", sort, span=at), n.Var("key", sort.key, span=at)
    pair, its, value = _pair_variable(given, Scope({}, type(scope.names)()), at)
    is_it = n.Eq(its, wanted, span=at)
    body: tuple[n.Stmt, ...]
    if ir.is_ordered(sort.value):  # a maximum has a first-order form, and a loop has none
        only = n.Fold(n.Op.MAX, value, (over(pair, given, is_it),), sort.value, span=at)
        body = (n.Return(only, span=at),)
    else:
        found = n.Var("found", box(value).sort, span=at)
        step = n.Branch(is_it, (n.Let(found.name, box(value), span=at),), (), span=at)
        body = (
            n.Let(found.name, n.Literal(None, found.sort, span=at), span=at),
            n.Loop(pair.name, pair.sort, given, (step,), span=at),
            n.Return(unbox(found, sort.value), span=at),
        )
    d, parameters = m.declared, ((given.name, sort), (wanted.name, sort.key))
    name = d.lookups.setdefault((at, sort), f"dict.entry.{len(d.lookups)}")
    d.functions[name] = n.Function(name, parameters, body, sort.value, (), (), span=at)
    return n.Call(name, (entries, key), sort.value, span=at)


def looked_up(d: ProtocolContext, e: n.Expr) -> tuple[n.Expr, ...] | None:
    """Return the dict and the key if :func:`look_up` has built ``e`` for a set of pairs."""
    return e.args if isinstance(e, n.Call) and e.function in d.lookups.values() else None


def with_map_operations(d: ProtocolContext, loop: n.Loop) -> tuple[n.Stmt, ...]:
    """Write a loop body as if its dicts were maps, for :mod:`.loop_dependence`; it cannot be run.
    A key of the dict that is iterated over stands for its pair, which it identifies."""

    def rewrite(e: n.Expr) -> n.Expr:
        match e:
            case n.With(n.Fold(generators=[g]), n.Tuple(items=[key, value]), DictSort() as sort):
                total = ir.MapSort(sort.key, sort.value)
                return n.Put(rewrite(g.domain), rewrite(key), rewrite(value), total, span=e.span)
            case n.Call() if given := looked_up(d, e):
                return n.Get(rewrite(given[0]), rewrite(given[1]), e.sort, span=e.span)
            case n.Item(n.Var(name=loop.name), i) if isinstance(loop.domain.sort, DictSort):
                opaque = n.Unwrap(e, e.sort, span=e.span)  # the value is no part of the key
                return opaque if i else n.Var(loop.name, e.sort, span=e.span)
            case n.Field() if e.name not in d.network_of:  # a send shares its reads on purpose
                return replace(e)  # the analysis tells reads apart by identity
            case _:
                return map_children(rewrite, e)

    return tuple(map_statement(rewrite, s) for s in loop.body)


def without_key(entries: n.Expr, key: n.Expr, scope: Scope, at: Span) -> n.Expr:
    """Build the set of pairs without the one for this key, which need not be there."""
    pair, its, _ = _pair_variable(entries, scope, at)
    others = over(pair, entries, n.Not(n.Eq(its, key, span=at), span=at))
    return n.Fold(n.Op.SET, pair, (others,), entries.sort, span=at)


def with_entry(entries: n.Expr, key: n.Expr, value: n.Expr, scope: Scope, at: Span) -> n.Expr:
    """Build the map, or the set of pairs, in which this key has this value."""
    if isinstance(sort := entries.sort, ir.MapSort):
        return n.Put(entries, key, value, sort, span=at)
    assert isinstance(sort, DictSort)
    pair = n.Tuple((key, value), sort.pair, span=at)
    return n.With(without_key(entries, key, scope, at), pair, sort, span=at)
