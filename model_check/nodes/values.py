"""Number the values of code that the front end has accepted, and give out fresh copies of them.

Such code cannot observe sharing, the order of a dict, or the class of two equal values, so a value
is a tree that is compared by ``==``. :mod:`.object_graphs` numbers the values of any other code.
"""

from __future__ import annotations

import copy
import dataclasses
from collections.abc import Hashable, Mapping, Sequence
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from functools import cache
from types import BuiltinFunctionType, FunctionType, NoneType
from typing import Any, NamedTuple

from ...spec.lang.stored_types import adopt_record_class, is_struct
from ...spec.lang.values import Sort, SubsetOf

__all__ = [
    "Packed",
    "Values",
    "build_record",
    "frozen_twin",
    "is_immutable_record",
    "record_field_names",
]

ATOMS = (
    NoneType, int, float, str, bytes, range, Enum, Sort, type, FunctionType, BuiltinFunctionType,
    Decimal, Fraction,
)  # fmt: skip
_PLAIN = frozenset({NoneType, bool, int, str, bytes})


class Packed(NamedTuple):
    """The hashable form of a value that is mutable, or has a mutable part.

    ``kind`` is a built-in container, a record class, or ``object`` for what ``__reduce_ex__`` has
    taken apart. A value without mutable parts is its own hashable form.
    """

    kind: Any
    parts: Any


@cache
def _is_atom(cls: type) -> bool:
    return issubclass(cls, ATOMS)


@cache
def record_field_names(cls: Any) -> tuple[str, ...] | None:
    """Return the fields of a class whose instances are nothing but those; None for any other."""
    if is_struct(cls):
        return tuple(cls.__struct_fields__)
    if issubclass(cls, tuple):
        return getattr(cls, "_fields", None)
    return tuple(x.name for x in dataclasses.fields(cls)) if dataclasses.is_dataclass(cls) else None


@cache
def is_immutable_record(cls: Any) -> bool:
    """Whether instances cannot change, and are equal exactly if all their fields are."""
    equality = getattr(cls.__eq__, "__code__", None)
    if cls.__hash__ is None or (equality is not None and equality.co_filename != "<string>"):
        return False
    if is_struct(cls) or issubclass(cls, tuple):
        return True
    options = cls.__dataclass_params__
    return bool(options.frozen and options.eq) and all(x.compare for x in dataclasses.fields(cls))


def build_record(cls: Any, parts: Any) -> Any:
    """Make a record without its ``__init__``, which has run already."""
    names = record_field_names(cls) or ()
    if issubclass(cls, tuple):
        return tuple.__new__(cls, parts)
    if is_struct(cls):
        return cls(**dict(zip(names, parts, strict=True)))
    made = object.__new__(cls)
    for name, part in zip(names, parts, strict=True):
        object.__setattr__(made, name, part)
    return made


class Values:
    """A table of values. Equal ones have one number."""

    def __init__(self) -> None:
        self.constants: Mapping[int, object] = {}
        """The objects outside all nodes, by ``id``. A field refers to them, and has no copy."""
        self.packed: list[Any] = []
        """The hashable form of each value."""
        self._numbers: dict[tuple[type, Hashable], int] = {}
        self._immutable: dict[tuple[type, Hashable], int] = {}

    def number(self, value: Any) -> int:
        """Return the number of a value. **Errors** TypeError if it cannot be copied."""
        try:
            return self._immutable[type(value), value]
        except (KeyError, TypeError):
            return self.number_of_packed(self.pack(value))

    def number_of_packed(self, packed: Hashable) -> int:
        key = type(packed), packed  # or True would be 1
        if (number := self._numbers.get(key)) is None:
            number = self._numbers[key] = len(self.packed)
            self.packed.append(packed)
            if type(packed) is not Packed:
                self._immutable[key] = number
        return number

    def copy(self, number: int) -> Any:
        """Return a value whose mutable parts are new."""
        packed = self.packed[number]
        return self.unpack(packed) if type(packed) is Packed else packed

    def number_fields(self, node: Any) -> dict[str, int]:
        """Return the numbers of the fields that a node has loaded or assigned."""
        return {name: self.number(value) for name, value in vars(node).items()}

    def load_field(
        self, node: Any, name: str, numbers: Sequence[int], slots: Mapping[str, int]
    ) -> Sequence[int]:
        """Copy a field into a node, with those that share a part with it. Return the slots read."""
        node.__dict__[name] = self.copy(numbers[slot := slots[name]])
        return (slot,)

    def pack(self, value: Any) -> Any:
        cls: Any = type(value)
        if cls in _PLAIN or _is_atom(cls):
            return value
        if cls is tuple or cls is frozenset:
            parts = [x if type(x) in _PLAIN else self.pack(x) for x in value]
            return Packed(cls, cls(parts)) if Packed in map(type, parts) else value
        names = record_field_names(cls)
        if names is not None and len(getattr(value, "__dict__", ())) <= len(names):
            parts = [getattr(value, x) for x in names]
            parts = [x if type(x) in _PLAIN else self.pack(x) for x in parts]
            if is_immutable_record(cls) and Packed not in map(type, parts):
                return value
            return Packed(cls, tuple(parts))
        if cls is list:
            return Packed(list, tuple(map(self.pack, value)))
        if cls is set:
            return Packed(set, frozenset(map(self.pack, value)))
        if cls is dict:
            pairs = [(self.pack(key), self.pack(x)) for key, x in value.items()]
            return Packed(dict, frozenset(pairs))
        return self._pack_object(value)

    def _pack_object(self, value: Any) -> Packed:
        """Take an object apart as the module ``copy`` does."""
        make, arguments, state, items, entries = (*value.__reduce_ex__(4), None, None, None)[:5]
        if type(state) is dict:
            state = tuple(sorted(state.items()))
            state = Packed(dict, tuple((name, self.pack(x)) for name, x in state))
        else:
            state = self.pack(state)
        entries = self.pack(None if entries is None else dict(entries))
        items = None if items is None else self.pack(tuple(items))
        return Packed(object, (make, self.pack(arguments), state, items, entries))

    def unpack(self, packed: Any, node: object = None) -> Any:
        if type(packed) is not Packed:
            return packed
        kind, parts = packed
        if kind is dict:
            return {self.unpack(key): self.unpack(x) for key, x in parts}
        parts = [self.unpack(x) if type(x) is Packed else x for x in parts]
        if kind is list:
            return parts
        if kind in (set, tuple, frozenset):
            return kind(parts)
        if kind is not object:
            return build_record(kind, parts)
        make, arguments, state, items, entries = parts
        reduced = make, arguments, state, items, None if entries is None else entries.items()
        return copy.copy(_Reduced(reduced))

    def permute(self, packed: Any, images: Mapping[Sort, Sort]) -> Any:
        """Return the hashable form of a value in which elements are replaced by their images."""
        cls: Any = type(packed)
        if cls in _PLAIN:
            return packed
        if isinstance(packed, Sort):
            return images.get(packed, packed)
        if cls is Packed:
            return Packed(packed.kind, self.permute(packed.parts, images))
        if cls is tuple or cls is frozenset:
            return cls([self.permute(x, images) for x in packed])
        if (names := record_field_names(cls)) is None:
            return packed
        return build_record(cls, [self.permute(getattr(packed, x), images) for x in names])

    def show(self, value: Any) -> Any:
        return self.shown(self.pack(value))

    def shown(self, packed: Any) -> Any:
        """Return a value in the immutable form that reports and traces have (``stored_types``)."""
        cls: Any = type(packed)
        if cls is Packed:
            return self._show_packed(*packed)
        if cls is tuple or cls is frozenset:
            return cls(map(self.shown, packed))
        if not isinstance(packed, SubsetOf) and (names := record_field_names(cls)) is not None:
            adopt_record_class(cls)
            for name in names:
                self.shown(getattr(packed, name))  # adopts the classes of its parts
        return packed

    def _show_packed(self, kind: Any, parts: Any) -> Any:
        if kind in (list, tuple):
            return tuple(map(self.shown, parts))
        if kind in (set, frozenset, dict):
            return frozenset(map(self.shown, parts))
        if kind is not object:
            names = record_field_names(kind) or ()
            shown = [self.shown(x) for x in parts]
            adopt_record_class(kind)
            if is_immutable_record(kind):
                return build_record(kind, shown)
            return frozen_twin(kind.__name__, names)(*shown)
        make, arguments, state, items, entries = parts
        if items is not None or entries is not None:
            return self.shown(entries if items is None else items)
        if type(state) is not Packed or state.kind is not dict:
            return self.shown(arguments if state is None else state)
        name = type(self.unpack(Packed(object, (make, arguments, state, None, None)))).__name__
        fields = dict(state.parts)
        return frozen_twin(name, tuple(fields))(*map(self.shown, fields.values()))


class _Reduced:
    """An object whose copy is the object that a result of ``__reduce_ex__`` describes."""

    def __init__(self, reduced: tuple[Any, ...]) -> None:
        self.reduced = reduced

    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        return self.reduced


@cache
def frozen_twin(name: str, fields: tuple[str, ...]) -> Any:
    return dataclasses.make_dataclass(name, [(x, object) for x in fields], frozen=True)
