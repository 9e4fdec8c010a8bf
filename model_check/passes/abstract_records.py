"""Abstract records whose fields are never inspected to elements of an uninterpreted sort.

We call this *sealing* a record. ``Entry(command: Command | None)`` has two shapes, so each relation
of messages with an entry becomes two relations, and a formula about two messages becomes four. If
entries are only constructed, passed on and compared, a proof does not depend on their structure.
Hand-written relational models use one uninterpreted sort ``value`` there.

**In** declarations after :func:`.inline.inline`. **Out** the record sort is an element sort, and
its constructor is a lookup in an uninterpreted constant map. **Keeps** every behaviour: the
original is the instance in which the elements are the records and the maps construct them. So what
is proved of all instances holds of it. The converse fails, because a map need not be injective.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import fields, replace
from operator import is_
from typing import Any, TypeVar

from ..ir import nodes as n
from ..ir.sorts import ElementSort, MapSort, OptionSort, RecordSort, Sort, TupleSort, UnionSort

__all__ = ["RecordAbstraction", "find_abstractable_records"]

N = TypeVar("N", bound=n.Node)


def find_abstractable_records(
    records: Iterable[RecordSort], texts: Iterable[n.Node]
) -> frozenset[RecordSort]:
    """Return the records that can be sealed: their fields are elements, at least one is optional,
    and ``texts`` never read a field or test the class."""
    found = {r for r in records if _has_optional_element_fields(r)}
    work: list[Any] = list(texts)
    seen: set[int] = set()
    while work and found:
        x = work.pop()
        if id(x) in seen:
            continue
        seen.add(id(x))
        if isinstance(x, UnionSort):
            found.difference_update(x.records)
        elif isinstance(x, n.Attr | n.IsRecord):
            found.difference_update([x.of.sort])
        elif isinstance(x, n.Cast):
            found.difference_update([x.of.sort, x.sort])
        elif isinstance(x, n.ClassFilter):
            found.difference_update([x.record, getattr(x.collection.sort, "of", None)])
        work += x if isinstance(x, tuple) else [getattr(x, name) for name in _attribute_names(x)]
    return frozenset(found)


def _has_optional_element_fields(record: RecordSort) -> bool:
    sorts = [sort for _, sort in record.fields]
    inner = [sort.of if isinstance(sort, OptionSort) else sort for sort in sorts]
    return inner != sorts and all(isinstance(sort, ElementSort) for sort in inner)


_NAMES: dict[type, tuple[str, ...]] = {}


def _attribute_names(x: Any) -> tuple[str, ...]:
    """Return the attribute names of a node or sort; for any other object, none."""
    if type(x) not in _NAMES:
        every = fields(x) if isinstance(x, n.Node | Sort) else ()
        _NAMES[type(x)] = tuple(f.name for f in every if f.name != "span")
    return _NAMES[type(x)]


class RecordAbstraction:
    """Seals ``records`` (see :func:`find_abstractable_records`) in IR nodes, rewriting each node
    once."""

    def __init__(self, records: frozenset[RecordSort]) -> None:
        self.records = records
        self._made: dict[int, tuple[Any, Any]] = {}

    def __call__(self, node: N) -> N:
        result: N = self._rewrite(node) if self.records else node
        return result

    def _rewrite(self, x: Any) -> Any:
        if id(x) in self._made:
            return self._made[id(x)][1]
        result: Any
        if isinstance(x, RecordSort) and x in self.records:
            result = ElementSort(f"{x.name}/whole")
        elif isinstance(x, n.Record) and x.sort in self.records:
            result = _make_uninterpreted_constructor_call(
                f"{x.sort.name}/", self._rewrite(x.sort), (), self._rewrite(x.args)
            )
        else:
            old = x if isinstance(x, tuple) else [getattr(x, name) for name in _attribute_names(x)]
            result = tuple(map(self._rewrite, old))
            if all(map(is_, result, old)):
                result = x
            elif not isinstance(x, tuple):
                result = replace(x, **dict(zip(_attribute_names(x), result, strict=True)))
        self._made[id(x)] = x, result
        return result


def _make_uninterpreted_constructor_call(
    name: str, sort: Sort, keys: tuple[n.Expr, ...], rest: Sequence[n.Expr]
) -> n.Expr:
    """Build the element for a record's fields, with one map for each set of non-None fields."""
    if not rest:
        if not keys:
            return n.Constant(name, sort)
        key = n.Tuple(keys, TupleSort(tuple(k.sort for k in keys)))
        return n.MapGet(n.Constant(name, MapSort(key.sort, sort)), key, sort)
    part, *others = rest
    if not isinstance(part.sort, OptionSort):
        return _make_uninterpreted_constructor_call(f"{name}+", sort, (*keys, part), others)
    absent = _make_uninterpreted_constructor_call(f"{name}-", sort, keys, others)
    present = _make_uninterpreted_constructor_call(
        f"{name}+", sort, (*keys, n.Unwrap(part, part.sort.of)), others
    )
    return n.If(n.IsNone(part), absent, present, sort)
