"""Split a set of addressed messages into one set for each address."""

from __future__ import annotations

from dataclasses import replace
from itertools import count, takewhile

from ..ir import nodes as n
from ..ir import sorts as s
from ..ir import walk

__all__ = ["partition_sets"]


def partition_sets(spec: n.Spec) -> n.Spec:
    """Turn a field such as ``Set[tuple[Id, Id, Message]]`` into a map from the leading one or two
    elements to the set of the tuples that begin with them.

    **In** a specification after ``inline``, without refinements. **Out** the same with these maps,
    whose keys are tuples. **Keeps** the meaning, if such a map stands for the union of its values.
    """
    maps = {f.name: n.Field(f.name, x) for f in spec.fields if (x := _partitioned_sort(f.sort))}
    names = (f"part!{i}" for i in count())

    def key_sort(field: str) -> s.TupleSort:
        sort = maps[field].sort
        assert isinstance(sort, s.MapSort)
        assert isinstance(sort.key, s.TupleSort)
        return sort.key

    def key_of(field: str, x: n.Expr) -> n.Expr:
        sort = key_sort(field)
        if isinstance(x, n.Tuple):
            return n.Tuple(x.items[: len(sort.items)], sort)
        return n.Tuple(tuple(n.TupleItem(x, i, of) for i, of in enumerate(sort.items)), sort)

    def all_keys(field: str) -> tuple[list[n.Generator], n.Expr]:
        sort = key_sort(field)
        loops = [
            n.Generator(next(names), x, n.WholeSort(x, s.SetSort(x)), None) for x in sort.items
        ]
        return loops, n.Tuple(tuple(n.Var(g.name, g.sort) for g in loops), sort)

    def split_generator(g: n.Generator) -> list[n.Generator]:
        g, whole = replace(g, where=g.where and rewrite(g.where)), g.domain
        if not isinstance(whole, n.Field | n.NextField) or whole.name not in maps:
            return [replace(g, domain=rewrite(whole))]
        loops, key = all_keys(whole.name)
        part = n.MapGet(replace(whole, sort=maps[whole.name].sort), key, whole.sort)
        return [*loops, replace(g, domain=part)]

    def rewrite(e: n.Expr) -> n.Expr:
        match e:
            case n.Field(name) | n.NextField(name) if name in maps:
                assert isinstance(e.sort, s.SetSort)
                x = n.Var(next(names), e.sort.of)
                each = n.Generator(x.name, x.sort, e, None)
                return n.Fold(n.FoldOp.SET, x, tuple(split_generator(each)), e.sort, span=e.span)
            case n.Fold(op=n.FoldOp.ALL | n.FoldOp.ANY | n.FoldOp.SUM | n.FoldOp.SET):
                generators = tuple(x for g in e.generators for x in split_generator(g))
                return replace(e, body=rewrite(e.body), generators=generators)
            case _:
                return walk.map_children(rewrite, e)

    def rewrite_assignment(field: str, value: n.Expr) -> n.Expr:
        whole, sort = maps[field], spec.field(field).sort
        assert isinstance(sort, s.SetSort)
        if isinstance(value, n.WithElement) and value.collection == n.Field(field, sort):
            element = rewrite(value.element)
            key = key_of(field, element)
            added = replace(value, collection=n.MapGet(whole, key, sort), element=element)
            return n.MapPut(whole, key, added, whole.sort)
        new, x = n.Var(next(names), sort), n.Var(next(names), sort.of)
        loops, key = all_keys(field)
        each = n.Generator(x.name, x.sort, new, n.Eq(key_of(field, x), key))
        part = n.Fold(n.FoldOp.SET, x, (each,), sort)
        parts = n.MapComprehension(tuple(g.name for g in loops), part, whole.sort)
        return n.LetIn(new.name, rewrite(value), parts, whole.sort)

    def rewrite_statement(x: n.Stmt) -> n.Stmt:
        match x:
            case n.Assign() if x.field in maps:
                return replace(x, value=rewrite_assignment(x.field, x.value))
            case n.Branch():
                return replace(x, test=rewrite(x.test))
            case n.Loop():
                return replace(x, domain=rewrite(x.domain))
            case _:
                return walk.map_statement_expressions(rewrite, x)

    init, *actions = (
        replace(a, body=walk.rewrite_statements(rewrite_statement, a.body))
        for a in (spec.init, *spec.actions)
    )
    return replace(
        walk.map_spec_expressions(rewrite, replace(spec, actions=())),
        init=init,
        actions=tuple(actions),
        fields=tuple(replace(f, sort=maps.get(f.name, f).sort) for f in spec.fields),
    )


def _partitioned_sort(sort: s.Sort) -> s.MapSort | None:
    match sort:
        case s.SetSort(s.TupleSort((*address, s.RecordSort() | s.UnionSort()))):
            key = tuple(takewhile(lambda x: isinstance(x, s.ElementSort), address[:2]))
            return s.MapSort(s.TupleSort(key), sort) if key else None
        case _:
            return None
