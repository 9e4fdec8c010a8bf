"""Mutation operators for the initial state: give one field another initial value.

A number is incremented, and an empty collection gains an element. Anything else becomes an
arbitrary value of its sort (an element, an enumeration member, or a record of such values), the
same for all keys of a map.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...ir import nodes as n
from ...ir.show import show_expr
from ...ir.sorts import (
    BagSort,
    BoolSort,
    ElementSort,
    EnumSort,
    IntSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    UnionSort,
)
from .mutant import MutationKind
from .operators import MutatedNode

__all__ = ["mutate_initial_state"]


def mutate_initial_state(init: n.Action) -> Iterator[MutatedNode[n.Action]]:
    """Yield every variant of ``init`` with one field's value altered."""
    for i, s in enumerate(init.body):
        if not isinstance(s, n.Assign):
            continue
        for value, parameters in _alternative_initial_values(s.value):
            body = (*init.body[:i], replace(s, value=value), *init.body[i + 1 :])
            made = replace(init, parameters=(*init.parameters, *parameters), body=body)
            what = f"{s.field}: {show_expr(s.value)} became {show_expr(value)}"
            yield MutatedNode(made, MutationKind.INITIAL, what, s.span)


ParameterisedValue = tuple[n.Expr, tuple[n.Parameter, ...]]
"""An expression, with the new parameters of ``init`` that it refers to."""


def _alternative_initial_values(e: n.Expr) -> Iterator[ParameterisedValue]:
    match e:
        case n.ConstantMap():
            yield from (
                (replace(e, value=v), chosen) for v, chosen in _alternative_initial_values(e.value)
            )
        case n.MapComprehension():
            yield from (
                (replace(e, value=v), chosen) for v, chosen in _alternative_initial_values(e.value)
            )
        case n.Literal(value=bool(value), sort=BoolSort()):
            yield replace(e, value=not value), ()
        case n.Literal(value=int(value), sort=IntSort()):
            yield replace(e, value=value + 1), ()
        case n.Literal(value=None, sort=OptionSort(of=of) as sort):
            yield from (
                (n.Some(v, sort, span=e.span), c)
                for v, c in _arbitrary_expressions_of_sort(of, "chosen")
            )
        case n.Literal(sort=EnumSort() as sort) | n.LeastElement(sort=sort):
            yield from _arbitrary_expressions_of_sort(sort, "chosen")
        case n.SetOf(items=(), sort=SetSort(of=of) | BagSort(of=of) as sort):
            yield from (
                (n.SetOf((v,), sort, span=e.span), c)
                for v, c in _arbitrary_expressions_of_sort(of, "chosen")
            )
        case n.Seq(items=(), sort=SeqSort(of=of) as sort):
            yield from (
                (n.Seq((v,), sort, span=e.span), c)
                for v, c in _arbitrary_expressions_of_sort(of, "chosen")
            )
        case _:
            pass


def _arbitrary_expressions_of_sort(sort: Sort, name: str) -> Iterator[ParameterisedValue]:
    """Yield an arbitrary value of a sort; for a union, one for each record type."""
    match sort:
        case BoolSort() | ElementSort() | EnumSort() | SubsetSort():
            yield n.Var(name, sort), (n.Parameter(name, sort),)
        case OptionSort(of=BoolSort() | ElementSort() | EnumSort() | SubsetSort()):
            yield n.Var(name, sort), (n.Parameter(name, sort),)
        case OptionSort(of=of):
            yield from ((n.Some(v, sort), c) for v, c in _arbitrary_expressions_of_sort(of, name))
        case IntSort():
            yield n.Literal(1, sort), ()
        case SetSort():
            yield n.SetOf((), sort), ()
        case SeqSort():
            yield n.Seq((), sort), ()
        case RecordSort(fields=fields):
            parts = [
                next(_arbitrary_expressions_of_sort(of, f"{name}_{x}"), None) for x, of in fields
            ]
            if None not in parts:
                made = [p for p in parts if p is not None]
                chosen = tuple(c for _, parameters in made for c in parameters)
                yield n.Record(sort, tuple(v for v, _ in made)), chosen
        case UnionSort(records=records):
            for record in records:
                yield from _arbitrary_expressions_of_sort(record, name)
        case _:
            pass
