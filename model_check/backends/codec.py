"""Convert between the interpreter's values and the specification's Python objects.

========================================  ==================================================
sort                                      value
========================================  ==================================================
bool, int                                 the same
element, subset, member of an enumeration its number, from 0
record                                    ``(tag, f1, ..., fn)``; the tag numbers the classes
``T | None``                              None, or the value
tuple, sequence                           tuple
frozenset, Set                            frozenset
Bag                                       frozenset of ``(element, copies)``
Map                                       tuple in key order; the last part of a key runs fastest
========================================  ==================================================

The numbering preserves total orders, and the representation is canonical, so comparison and hashing
do not depend on the sort.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping
from enum import Enum
from functools import cached_property
from typing import Any, assert_never, get_args, get_origin

from ...spec.lang.callees import named_objects, reachable_functions
from ...spec.lang.errors import InternalError
from ...spec.lang.execute import Snapshot, freeze
from ...spec.lang.model import Model, constants_of
from ...spec.lang.mutable_values import freeze_field, has_mutable_fields
from ...spec.lang.network import Network as NetworkField
from ...spec.lang.protocol import Protocol, fields_of, persistence
from ...spec.lang.reflection_cache import cached_during_run
from ...spec.lang.source import hints_of
from ...spec.lang.values import Bag, Map, Set, Universe
from ..ir import nodes as n
from ..ir.sorts import (
    STRINGS,
    BagSort,
    BoolSort,
    ElementSort,
    EnumSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    Taggable,
    TupleSort,
    UnionSort,
    enum_member_name_for_string,
    sort_name_of_class,
    string_for_enum_member,
    untag,
)

__all__ = ["Codec", "State", "Value", "all_record_sorts", "referenced_record_and_enum_classes"]

Value = Any
"""A value of the interpreter; see the table above."""

State = tuple[Value, ...]
"""The values of the fields, in order of declaration."""


def all_record_sorts(spec: n.Spec) -> tuple[RecordSort, ...]:
    """Return the record classes of a specification and then those of what it refines, each once."""
    found = dict.fromkeys(spec.records)
    for r in spec.refinements:
        found.update(dict.fromkeys(all_record_sorts(r.abstract)))
    return tuple(found)


class Codec:
    """Encodes and decodes the values of one specification in one universe.

    ``records`` gives the tags: all classes of the specification, in the order of ``Spec.records``.
    An abstract specification shares the tags of the one that refines it, and the universe.
    """

    def __init__(
        self,
        spec: n.Spec,
        model: Model,
        *,
        protocol: type[Protocol] | None = None,
        universe: Universe | None = None,
        records: tuple[RecordSort, ...] | None = None,
    ) -> None:
        self.spec = spec
        self.model = model
        self.protocol = model.protocol if protocol is None else protocol
        self.universe = model.universe() if universe is None else universe
        self.records = all_record_sorts(spec) if records is None else records
        self.tags = {record: tag for tag, record in enumerate(self.records)}
        self._elements = {s.__name__: pool for s, pool in self.universe.elements.items()}

    @cached_property
    def _classes_by_name(self) -> dict[str, type[Any]]:
        return {sort_name_of_class(c): c for c in referenced_record_and_enum_classes(self.protocol)}

    @cached_property
    def _enums_by_name(self) -> dict[str, type[Enum]]:
        return {name: c for name, c in self._classes_by_name.items() if issubclass(c, Enum)}

    # ---------------------------------------------------------------------------- universe
    def sort_size(self, sort: Sort) -> int:
        """Return the number of values of a finite sort."""
        return len(self.all_values(sort))

    def all_values(self, sort: Sort) -> tuple[Value, ...]:
        """Return all values of a finite sort, in order."""
        match sort:
            case BoolSort():
                return (False, True)
            case ElementSort() | SubsetSort():
                return tuple(range(len(self.sort_elements_as_objects(sort))))
            case EnumSort():
                return tuple(range(len(sort.members)))
            case OptionSort():
                return (None, *self.all_values(sort.of))
            case TupleSort():
                return tuple(itertools.product(*map(self.all_values, sort.items)))
            case _:
                raise InternalError(f"the sort {sort} is not enumerable")

    def sort_elements_as_objects(self, sort: ElementSort | SubsetSort) -> tuple[Any, ...]:
        """Return the elements of a sort in this universe, as Python objects."""
        if sort.name not in self._elements:
            raise InternalError(f"the model {self.model.name} gives no size to {sort}")
        return self._elements[sort.name]

    def member_indices_of_all_subsets(self, sort: SubsetSort) -> tuple[tuple[int, ...], ...]:
        """Return the indices of the members of each element of a subset sort."""
        return tuple(
            tuple(x.index for x in subset) for subset in self.sort_elements_as_objects(sort)
        )

    def encoded_constant_value(self, name: str, sort: Sort) -> Value:
        """Return the value of a constant in this universe."""
        return self.encode(sort, self.universe.constants[name])

    def key_index(self, sort: Sort, key: Value) -> int:
        """Return the index of a key in the tuple that represents a map."""
        if isinstance(sort, TupleSort):
            number = 0
            for part, x in zip(sort.items, key, strict=True):
                number = number * self.sort_size(part) + int(x)
            return number
        return int(key)

    # ------------------------------------------------------------------------------ values
    def encode(self, sort: Sort, x: Any) -> Value:
        """Encode a Python object as a value."""
        match sort:
            case BoolSort() | IntSort():
                return x
            case ElementSort() | SubsetSort():
                return x.index
            case EnumSort():
                return sort.members.index(
                    enum_member_name_for_string(x) if sort.name == STRINGS else x.name
                )
            case RecordSort() if untag(sort) is not sort:
                return (self.tags[sort], self.encode(untag(sort), x))
            case RecordSort():
                parts = (self.encode(s, getattr(x, name)) for name, s in sort.fields)
                return (self.tags[sort], *parts)
            case UnionSort():
                return self.encode(self._union_alternative_for_object(sort, x), x)
            case OptionSort():
                return None if x is None else self.encode(sort.of, x)
            case TupleSort():
                return tuple(map(self.encode, sort.items, x))
            case SeqSort():
                return tuple(self.encode(sort.of, y) for y in x)
            case SetSort():
                return frozenset(self.encode(sort.of, y) for y in x)
            case BagSort():
                pairs = ((y, x.count(y)) for y in x) if isinstance(x, Bag) else x
                return frozenset((self.encode(sort.of, y), copies) for y, copies in pairs)
            case MapSort():
                values = (
                    [v for _, v in self._entries_in_key_order(sort, x)] if isinstance(x, Map) else x
                )
                return tuple(self.encode(sort.value, v) for v in values)
            case _:
                assert_never(sort)

    def decode(self, sort: Sort, v: Value) -> Any:
        """Decode a value to the Python object that a specification sees inside other values: sets
        are frozensets, bags frozensets of pairs, maps tuples of values in key order."""
        match sort:
            case BoolSort():
                return bool(v)
            case IntSort():
                return int(v)
            case ElementSort() | SubsetSort():
                return self.sort_elements_as_objects(sort)[v]
            case EnumSort() if sort.name == STRINGS:
                return string_for_enum_member(sort.members[v])
            case EnumSort():
                return list(self.enum_class(sort))[v]
            case RecordSort() | UnionSort():
                record = self.records[v[0]]
                if isinstance(element := untag(record), Taggable):
                    return self.decode(element, v[1])
                parts = zip(record.fields, v[1:], strict=True)
                return self.record_class(record)(
                    **{name: self.decode(s, x) for (name, s), x in parts}
                )
            case OptionSort():
                return None if v is None else self.decode(sort.of, v)
            case TupleSort():
                return tuple(map(self.decode, sort.items, v))
            case SeqSort():
                return tuple(self.decode(sort.of, x) for x in v)
            case SetSort():
                return frozenset(self.decode(sort.of, x) for x in v)
            case BagSort():
                return frozenset((self.decode(sort.of, x), copies) for x, copies in v)
            case MapSort():
                return tuple(self.decode(sort.value, x) for x in v)
            case _:
                assert_never(sort)

    def enum_class(self, sort: EnumSort) -> type[Enum]:
        """Return the Python enumeration of a sort."""
        if sort.name not in self._enums_by_name:
            raise InternalError(f"no enumeration {sort} is known")
        return self._enums_by_name[sort.name]

    def record_class(self, sort: RecordSort) -> type[Any]:
        """Return the Python record class of a sort."""
        if sort.name not in self._classes_by_name:
            raise InternalError(f"no record class {sort} is known")
        return self._classes_by_name[sort.name]

    def _union_alternative_for_object(self, sort: UnionSort, x: Any) -> RecordSort:
        name = STRINGS if type(x) is bytes else sort_name_of_class(type(x))
        return next(r for r in sort.records if str(untag(r)) == name)

    def _entries_in_key_order(self, sort: MapSort, x: Map[Any, Any]) -> Iterator[tuple[Any, Any]]:
        entries = dict(x.items())
        return ((k, entries[k]) for k in self.map_keys_as_objects(sort))

    def map_keys_as_objects(self, sort: MapSort) -> list[Any]:
        """Return the keys of a map as Python objects, in order."""
        return [self.decode(sort.key, k) for k in self.all_values(sort.key)]

    # ------------------------------------------------------------------------------ states
    def encode_state(self, snapshot: Snapshot) -> State:
        """Encode a snapshot of plain Python as a state."""
        return tuple(
            self.encode_field(f, x) for f, x in zip(self.spec.fields, snapshot, strict=True)
        )

    def encode_field(self, f: n.FieldDecl, x: Any) -> Value:
        """Encode one field of a snapshot."""
        match f.network:
            case None:
                return self.encode(f.sort, x)
            case n.Network.SET:
                return self.encode(f.sort, (m for m, _ in x[0]))
            case n.Network.BAG:
                return self.encode(f.sort, x[0])
            case n.Network.FIFO:
                assert isinstance(f.sort, MapSort)
                queues = dict(x[1])
                waiting = (queues.get(k, ()) for k in self.map_keys_as_objects(f.sort))
                return tuple(self.encode(f.sort.value, q) for q in waiting)

    def decode_state(self, state: State) -> Snapshot:
        """Decode a state to a snapshot of plain Python."""
        return tuple(self.decode_field(f, v) for f, v in zip(self.spec.fields, state, strict=True))

    def decode_field(self, f: n.FieldDecl, v: Value) -> Any:
        """Decode one field to its form in a snapshot."""
        x = self.decode(f.sort, v)
        match f.network:
            case None:
                return x
            case n.Network.SET:
                return (frozenset((m, 1) for m in x), frozenset())
            case n.Network.BAG:
                return (x, frozenset())
            case n.Network.FIFO:
                assert isinstance(f.sort, MapSort)
                queues = zip(self.map_keys_as_objects(f.sort), x, strict=True)
                return (frozenset(), frozenset((k, q) for k, q in queues if q))

    def decode_for_display(self, state: State) -> Mapping[str, Any]:
        """Decode a state to the objects that a protocol's fields hold: Map, Set, Bag, Network."""
        with self.universe:
            fields_ = zip(self.spec.fields, state, strict=True)
            return {f.name: self._decode_field_object(f, v) for f, v in fields_}

    def drop_duplicate_dict_keys(self, state: State) -> State:
        """Return a state that Python can hold. A dict is a set of pairs here, so a state that is
        not reachable may have two values for one key."""
        if not has_mutable_fields(self.protocol):
            return state
        shown = self.decode_for_display(state)
        with self.universe:
            stored = (freeze(freeze_field(self.protocol, name, x)) for name, x in shown.items())
            return self.encode_state(tuple(stored))

    def _decode_field_object(self, f: n.FieldDecl, v: Value) -> Any:
        if f.network is not None:
            network: NetworkField[Any] = NetworkField()
            bag, queues = self.decode_field(f, v)
            network._bag, network._queues = dict(bag), dict(queues)
            return network
        x = self.decode(f.sort, v)
        match f.sort:
            case MapSort():
                return Map(dict(zip(self.map_keys_as_objects(f.sort), x, strict=True)))
            case SetSort() if self._annotated_container_type(f.name) is Set:
                return Set(x)
            case BagSort():
                return Bag(y for y, copies in x for _ in range(copies))
            case _:
                return x

    def _annotated_container_type(self, field: str) -> Any:
        """Return the generic type in a field's annotation: Set or frozenset, which are one sort."""
        annotation, _ = persistence(fields_of(self.protocol).get(field))
        return get_origin(annotation)


# ------------------------------------------------------------------------------- Python classes
@cached_during_run
def referenced_record_and_enum_classes(protocol: type[Protocol]) -> list[type[Any]]:
    """Return the record classes and enumerations that a protocol mentions anywhere."""
    found: dict[type[Any], None] = {}

    def visit(annotation: Any) -> None:
        annotation, _ = persistence(annotation)
        for part in get_args(annotation):
            visit(part)
        if type(annotation) in (tuple, frozenset):  # a constant of the module
            for part in annotation:
                visit(part)
        if isinstance(annotation, Enum):
            found.setdefault(type(annotation))
        if not isinstance(annotation, type) or get_origin(annotation) is not None:
            return
        if issubclass(annotation, Enum):
            found.setdefault(annotation)
        elif getattr(annotation, "__record__", False) and annotation not in found:
            found.setdefault(annotation)
            hints = hints_of(annotation)
            for part in hints.values():
                visit(part)

    for annotation in fields_of(protocol).values():
        visit(annotation)
    for const in constants_of(protocol).values():
        visit(const.annotation())
    for method in reachable_functions(protocol):
        for value in (*hints_of(method).values(), *named_objects(method)):
            visit(value)
        abstract = getattr(method, "__abstract__", None)
        if abstract is not None:
            found.update(dict.fromkeys(referenced_record_and_enum_classes(abstract)))
    return list(found)
