"""Find groups of ints that flow into each other, so that their bounds can be widened together.

This is only a heuristic: bounds are checked wherever a value is stored. A good guess saves
regenerating the program with wider bounds.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import (
    BagSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    UnionSort,
)

__all__ = ["IntFlowGroups", "find_int_flow_groups"]


class IntFlowGroups:
    """A union-find structure over the places of ints and of sequence lengths."""

    def __init__(self) -> None:
        self._parent: dict[str, str] = {}

    def join(self, a: str, b: str) -> None:
        self._parent[self._find_root(a)] = self._find_root(b)

    def group_of(self, place: str) -> list[str]:
        """Return the places in the same group, including this one."""
        root = self._find_root(place)
        return [x for x in self._parent if self._find_root(x) == root]

    def _find_root(self, place: str) -> str:
        self._parent.setdefault(place, place)
        while self._parent[place] != place:
            place = self._parent[place]
        return place


def find_int_flow_groups(spec: n.Spec) -> IntFlowGroups:
    """Group the ints of a specification whose helpers are inlined."""
    kinds = IntFlowGroups()
    for action in (spec.init, *spec.actions):
        meaning: dict[str, n.Expr] = {}
        for s in walk.statements_in(action.body):
            if isinstance(s, n.Let):
                meaning.setdefault(s.name, s.value)
            elif isinstance(s, n.Choose):
                meaning.setdefault(s.name, s.domain)
        for e in walk.subexpressions(action.body):
            if isinstance(e, n.LetIn):
                meaning.setdefault(e.name, e.value)
        for s in walk.statements_in(action.body):
            if isinstance(s, n.Assign):
                for place, value in _int_expressions_stored_by_assignment(s.field, s.value):
                    for other in _find_int_source_places(value, meaning):
                        kinds.join(place, other)
    return kinds


def _int_expressions_stored_by_assignment(
    place: str, value: n.Expr
) -> Iterator[tuple[str, n.Expr]]:
    """Yield the ints that an assignment stores, each with its place."""
    for e in walk.subexpressions(value):
        if isinstance(e, n.Record):
            for (name, sort), x in zip(e.sort.fields, e.args, strict=True):
                if sort == IntSort():
                    yield f"{e.sort.name}.{name}", x
    if _holds_ints(value.sort):
        match value:
            case n.MapPut() | n.ConstantMap() | n.MapComprehension():
                yield place, value.value
            case _:
                yield place, value


def _holds_ints(sort: Sort) -> bool:
    while isinstance(sort, MapSort):
        sort = sort.value
    return sort == IntSort() or (isinstance(sort, OptionSort) and sort.of == IntSort())


def _find_int_source_places(e: n.Expr, meaning: dict[str, n.Expr], depth: int = 0) -> Iterator[str]:
    """Yield the places from which an int is computed."""
    match e:
        case n.Attr():
            for record in _record_sorts_in(e.of.sort):
                if record.field(e.name) == IntSort():
                    yield f"{record.name}.{e.name}"
        case n.Field() if _holds_ints(e.sort):
            yield e.name
        case n.MapGet() if _holds_ints(e.sort):
            yield from _find_int_source_places(e.of, meaning, depth)
        case n.Size():
            for x in walk.subexpressions(_resolve_variable(e.of, meaning)):
                if isinstance(x, n.Field) and isinstance(
                    _innermost_map_value_sort(x.sort), SeqSort
                ):
                    yield f"len {x.name}"
        case n.Var() if e.name in meaning and depth < 8:
            yield from _find_int_source_places(meaning[e.name], meaning, depth + 1)
        case n.If():
            yield from _find_int_source_places(e.then, meaning, depth)
            yield from _find_int_source_places(e.orelse, meaning, depth)
        case (
            n.Add() | n.Sub() | n.Mul() | n.Div() | n.Min() | n.Max() | n.MapPut() | n.LetIn()
            | n.Range()
        ):  # fmt: skip
            for x in walk.children(e):
                yield from _find_int_source_places(x, meaning, depth)
        case n.Fold(op=n.FoldOp.MIN | n.FoldOp.MAX | n.FoldOp.SUM):
            for g in e.generators:
                yield from _find_int_source_places(g.domain, meaning, depth)
        case _:
            pass


def _resolve_variable(e: n.Expr, meaning: dict[str, n.Expr]) -> n.Expr:
    for _ in range(8):
        if not isinstance(e, n.Var) or e.name not in meaning:
            break
        e = meaning[e.name]
    return e


def _innermost_map_value_sort(sort: Sort) -> Sort:
    while isinstance(sort, MapSort):
        sort = sort.value
    return sort


def _record_sorts_in(sort: Sort) -> tuple[RecordSort, ...]:
    match sort:
        case RecordSort():
            return (sort,)
        case UnionSort():
            return sort.records
        case SetSort() | BagSort() | OptionSort():
            return _record_sorts_in(sort.of)
        case _:
            return ()
