"""The sorts (types) of the IR.

Sorts are structural and know nothing of Python classes; names are those of the specification.
A record sort is a subsort of every union that lists it, and needs no conversion to it.
"""

from __future__ import annotations

import dataclasses
from dataclasses import field
from enum import Enum
from typing import Any

from ...spec.lang.classes import dataclass

__all__ = [
    "is_made_of_scalars",
    "BOOL",
    "INT",
    "NEVER",
    "STRINGS",
    "TAGGED_FIELD",
    "sort_name_of_class",
    "BagSort",
    "BoolSort",
    "ElementSort",
    "EnumSort",
    "IntSort",
    "MapSort",
    "NeverSort",
    "OptionSort",
    "RecordSort",
    "SeqSort",
    "SetSort",
    "Sort",
    "SubsetSort",
    "Taggable",
    "TupleSort",
    "UnionSort",
    "common_sort",
    "enum_member_name_for_string",
    "format_enum_member",
    "is_ordered",
    "is_subsort",
    "record_alternatives",
    "string_for_enum_member",
    "tag_element_sort",
    "untag",
]


@dataclass(frozen=True, slots=True)
class BoolSort:
    def __str__(self) -> str:
        return "bool"


@dataclass(frozen=True, slots=True)
class IntSort:
    def __str__(self) -> str:
        return "int"


@dataclass(frozen=True, slots=True)
class ElementSort:
    """Elements of a ``Sort`` (interchangeable) or, if ``ordered``, of a ``TotalOrder``."""

    name: str
    ordered: bool = False

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True, slots=True)
class SubsetSort:
    """Elements of a ``SubsetOf`` or ``QuorumOf``: named subsets of another sort.

    ``intersecting`` says that any two have an element in common.
    """

    name: str
    of: ElementSort
    intersecting: bool

    def __str__(self) -> str:
        return self.name


@dataclass(frozen=True, slots=True)
class EnumSort:
    name: str
    members: tuple[str, ...]

    def __str__(self) -> str:
        return self.name


_EQUAL_RECORDS: dict[tuple[int, int], tuple[RecordSort, RecordSort]] = {}
"""Recent pairs of equal sorts by their ids, which the entry keeps valid. Comparing two translations
of node code compares the long sort of a server at almost every expression."""


@dataclass(frozen=True, slots=True)
class RecordSort:
    name: str
    fields: tuple[tuple[str, Sort], ...] = dataclasses.field(hash=False)  # they may nest deeply

    def __eq__(self, other: object) -> bool:
        if self is other:
            return True
        if not isinstance(other, RecordSort) or type(other) is not type(self):
            return NotImplemented
        if self.name != other.name:
            return False
        if (pair := (id(self), id(other))) not in _EQUAL_RECORDS:
            if self.fields != other.fields:
                return False
            if len(_EQUAL_RECORDS) >= 4096:
                _EQUAL_RECORDS.clear()
            _EQUAL_RECORDS[pair] = self, other
        return True

    def __hash__(self) -> int:
        return hash((self.name,))

    def __str__(self) -> str:
        return self.name

    def field(self, name: str) -> Sort | None:
        return dict(self.fields).get(name)


@dataclass(frozen=True, slots=True)
class UnionSort:
    """A union of record classes; ``records`` is in the order of the annotation."""

    records: tuple[RecordSort, ...]

    def __str__(self) -> str:
        return " | ".join(str(untag(x)) for x in self.records)


@dataclass(frozen=True, slots=True)
class OptionSort:
    """``T | None``. Never nested."""

    of: Sort

    def __str__(self) -> str:
        return f"{self.of} | None"


@dataclass(frozen=True, slots=True)
class TupleSort:
    items: tuple[Sort, ...]

    def __str__(self) -> str:
        return f"tuple[{', '.join(map(str, self.items))}]"


@dataclass(frozen=True, slots=True)
class SeqSort:
    of: Sort

    def __str__(self) -> str:
        return f"tuple[{self.of}, ...]"


@dataclass(frozen=True, slots=True)
class SetSort:
    """``is_dict`` says that the elements are the items of a dict, so no two have the same key."""

    of: Sort
    is_dict: bool = field(default=False, compare=False)

    def __str__(self) -> str:
        return f"frozenset[{self.of}]"


@dataclass(frozen=True, slots=True)
class BagSort:
    of: Sort

    def __str__(self) -> str:
        return f"Bag[{self.of}]"


@dataclass(frozen=True, slots=True)
class MapSort:
    """Total maps. ``key`` is an element, subset or enum sort, bool, or a tuple of them."""

    key: Sort
    value: Sort

    def __str__(self) -> str:
        return f"Map[{self.key}, {self.value}]"


Sort = (
    BoolSort
    | IntSort
    | ElementSort
    | SubsetSort
    | EnumSort
    | RecordSort
    | UnionSort
    | OptionSort
    | TupleSort
    | SeqSort
    | SetSort
    | BagSort
    | MapSort
)

BOOL = BoolSort()
INT = IntSort()

STRINGS = "str"
"""The name of the enumeration whose members stand for the strings of a specification."""


def sort_name_of_class(cls: type[object]) -> str:
    """Return the name of the sort of a class, which for an enumeration is never ``STRINGS``."""
    return cls.__name__ + "_" * (issubclass(cls, Enum) and cls.__name__.rstrip("_") == STRINGS)


def enum_member_name_for_string(text: str | bytes) -> str:
    """Return the name of the member that stands for a string. It is always an identifier."""
    if isinstance(text, bytes):
        return f"_x{text.hex()}"
    is_plain = text.isascii() and text.isidentifier() and not text.startswith("_")
    return text if is_plain else f"_{text.encode(errors='surrogatepass').hex()}"


def string_for_enum_member(name: str) -> str | bytes:
    """Return the string for which a member stands."""
    if name.startswith("_x"):
        return bytes.fromhex(name[2:])
    return bytes.fromhex(name[1:]).decode(errors="surrogatepass") if name[0] == "_" else name


def format_enum_member(sort: EnumSort, index: int) -> str:
    """Return the text of a member in an export: a string as it is written, if it needs no escapes.

    >>> format_enum_member(EnumSort(STRINGS, (enum_member_name_for_string("pre-vote"),)), 0)
    'pre-vote'
    """
    name = sort.members[index]
    text = string_for_enum_member(name) if sort.name == STRINGS else name
    if isinstance(text, bytes):
        return name
    is_plain = text.isascii() and text.isprintable() and not {*text} & {*'"\\'}
    return text if is_plain and not text.startswith("_") else name


def record_alternatives(sort: Sort) -> tuple[RecordSort, ...]:
    """Return the record sorts that a value of this sort can have."""
    match sort:
        case RecordSort():
            return (sort,)
        case UnionSort():
            return sort.records
        case _:
            return ()


TAGGED_FIELD = "element_"
Taggable = ElementSort | EnumSort | IntSort
"""The sorts besides records that a union can list."""


def tag_element_sort(sort: Taggable) -> RecordSort:
    """Return the record that stands for an element, a member or a number in a union, as in
    ``Client | Server``."""
    return RecordSort(f"{sort}_", ((TAGGED_FIELD, sort),))


def untag(sort: Sort) -> Sort:
    """Return the sort for which a record of a union stands, or else the sort itself."""
    match sort:
        case RecordSort(name, ((field_name, of),)) if field_name == TAGGED_FIELD:
            return of if isinstance(of, Taggable) and name == f"{of}_" else sort
        case _:
            return sort


def common_sort(a: Sort, b: Sort) -> Sort | None:
    """Return the least common supersort by :func:`is_subsort`, or None if there is none."""
    match a, b:
        case _ if a == b or b is NEVER:
            return a
        case _ if a is NEVER:
            return b
        case RecordSort() | UnionSort(), RecordSort() | UnionSort():
            return UnionSort(
                tuple(dict.fromkeys((*record_alternatives(a), *record_alternatives(b))))
            )
        case TupleSort(left), TupleSort(right) if len(left) == len(right):
            items = tuple(x for x in map(common_sort, left, right) if x is not None)
            return TupleSort(items) if len(items) == len(left) else None
        case MapSort(), MapSort() if a.key == b.key:
            value = common_sort(a.value, b.value)
            return None if value is None else MapSort(a.key, value)
        case _:
            pass
    for kind in (OptionSort, SeqSort, SetSort, BagSort):
        if isinstance(a, kind) and isinstance(b, kind):
            of = common_sort(a.of, b.of)
            return None if of is None else kind(of)
    return None


@dataclass(frozen=True, slots=True)
class NeverSort:
    """The bottom sort: the element sort of ``None``, ``()`` and ``frozenset()`` until inferred."""

    def __str__(self) -> str:
        return "?"


NEVER: Any = NeverSort()
"""It remains in finished IR where nothing gives a sort, as in ``(frozenset(), 0)[0]``."""


def is_subsort(a: Sort, b: Sort) -> bool:
    """Return whether every value of sort ``a`` is, unchanged, a value of sort ``b``.

    A record belongs to each union that lists it; options, tuples, sequences, sets, bags and maps
    are covariant in their elements.
    """
    if a is NEVER or a == b:
        return True
    match a, b:
        case RecordSort(), UnionSort():
            return a in b.records
        case UnionSort(), UnionSort():
            return all(r in b.records for r in a.records)
        case TupleSort(), TupleSort():
            return len(a.items) == len(b.items) and all(map(is_subsort, a.items, b.items))
        case MapSort(), MapSort():
            return a.key == b.key and is_subsort(a.value, b.value)
        case _:
            pass
    for kind in (OptionSort, SeqSort, SetSort, BagSort):
        if type(a) is kind and type(b) is kind:  # the front end's mutable sorts are invariant
            return is_subsort(a.of, b.of)
    return False


def is_ordered(sort: Sort) -> bool:
    return isinstance(sort, IntSort) or (isinstance(sort, ElementSort) and sort.ordered)


def is_made_of_scalars(sort: Sort) -> bool:
    """Return whether a value has only bools, ints and elements, in options and tuples."""
    if type(sort) is OptionSort:
        return is_made_of_scalars(sort.of)
    if type(sort) is TupleSort:
        return all(map(is_made_of_scalars, sort.items))
    return type(sort) in (BoolSort, IntSort, ElementSort, EnumSort)
