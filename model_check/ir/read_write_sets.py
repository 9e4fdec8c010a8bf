"""The read sets of properties and the write sets of actions.

A property is checked again only after a step that writes something it reads.
"""

from __future__ import annotations

from . import nodes as n
from . import walk
from .sorts import BagSort, RecordSort, SetSort, Sort, UnionSort

__all__ = [
    "Component",
    "components_read",
    "components_written",
    "is_identity_mapping",
    "split_field_by_record_class",
]

Component = tuple[str, str | None]
"""A field, or the elements of one record class in it: the unit of read and write sets."""


def is_identity_mapping(r: n.Refinement) -> bool:
    """Test whether a refinement maps every field to itself."""
    return all(e == n.Field(f, r.abstract.field(f).sort) for f, e in r.mapping)


def split_field_by_record_class(name: str, sort: Sort) -> tuple[Component, ...]:
    match sort:
        case SetSort(UnionSort(records)) | BagSort(UnionSort(records)):
            return tuple((name, r.name) for r in records)
        case _:
            return ((name, None),)


def components_read(e: n.Expr, *, after: bool = False) -> set[Component]:
    """Return the components that an expression reads, before the step or ``after`` it."""
    wanted = n.NextField if after else n.Field
    found: set[Component] = set()
    work: list[n.Expr] = [e]
    while work:
        x = work.pop()
        match x:
            case n.ClassFilter(collection=n.Field() | n.NextField() as f, record=record):
                if isinstance(f, wanted) and len(split_field_by_record_class(f.name, f.sort)) > 1:
                    found.add((f.name, record.name))
                    continue
            case n.In(of=of, collection=n.Field() | n.NextField() as f) if isinstance(
                of.sort, RecordSort
            ):
                if isinstance(f, wanted) and len(split_field_by_record_class(f.name, f.sort)) > 1:
                    found.add((f.name, of.sort.name))
                    work.append(of)
                    continue
            case n.Field() | n.NextField():
                if isinstance(x, wanted):
                    found.update(split_field_by_record_class(x.name, x.sort))
                continue
            case _:
                pass
        work.extend(walk.children(x))
    return found


def components_written(spec: n.Spec, action: n.Action) -> set[Component]:
    """Return the components that an action may change. They are those of the declared fields: an
    assigned value may have a narrower sort, with fewer record classes."""
    found: set[Component] = set()
    for s in walk.statements_in(action.body):
        if not isinstance(s, n.Assign):
            continue
        value = s.value
        records = []
        while isinstance(value, n.WithElement | n.WithoutElement) and isinstance(
            value.element.sort, RecordSort
        ):
            records.append(value.element.sort.name)
            value = value.collection
        all_of = split_field_by_record_class(s.field, spec.field(s.field).sort)
        if isinstance(value, n.Field) and value.name == s.field and records and len(all_of) > 1:
            found.update((s.field, r) for r in records)
        else:
            found.update(all_of)
    return found
