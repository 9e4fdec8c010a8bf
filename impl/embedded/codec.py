"""An exact encoding of plain Python values in MessagePack.

A replica that restores a snapshot must get the same object as one that applied every command. So
the encoding preserves what a command can observe: types (a tuple stays a tuple), the order of
dictionaries, and which mutable objects are shared. Other types are refused by name. Decoding
imports nothing, and creates only built-in types and the classes that the codec was given.

A scalar is encoded as itself, and anything else as an array that begins with a tag. Sets are sorted
by the encodings of their elements, and fields and enumeration members are stored by name. So equal
states have equal bytes in every process, and in every version of the class (see :class:`Format`).
"""

from __future__ import annotations

import cmath
import dataclasses
import math
from collections import (
    ChainMap,
    Counter,
    OrderedDict,
    UserDict,
    UserList,
    UserString,
    defaultdict,
    deque,
)
from collections.abc import Callable, Iterable
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, Flag
from fractions import Fraction
from functools import cache, partial
from typing import Any, cast
from uuid import UUID
from zoneinfo import ZoneInfo

from msgspec import NODEFAULT, Struct, msgpack, structs

from .errors import EncodingError, IncompatibleClass

__all__ = [
    "FULL",
    "SCALARS",
    "Codec",
    "EncodedAttribute",
    "Format",
    "ValueEncoder",
    "encode_scalar_tuple",
    "find_unencodable_base_class",
    "is_record_or_enum_class",
    "list_fields",
    "read_instance_attributes",
]

SCALARS = frozenset({type(None), bool, int, float, str, bytes})
MAX_DEPTH = 64
"""Deeper values are refused, so that decoding never depends on a replica's recursion limit."""

_SEQUENCES: dict[type, str] = {list: "list", tuple: "tuple", deque: "deque"}
_SETS: dict[type, str] = {set: "set", frozenset: "frozenset"}
_MAPPINGS: dict[type, str] = {
    dict: "dict",
    OrderedDict: "OrderedDict",
    Counter: "Counter",
    defaultdict: "defaultdict",
}
_CONTAINERS = {tag: kind for kind, tag in (_SEQUENCES | _SETS | _MAPPINGS).items()}
_FACTORIES = {x.__name__: x for x in (int, float, str, bytes, bool, *_CONTAINERS.values())}
_WRAPPERS: dict[type, str] = {
    ChainMap: "maps",
    UserDict: "data",
    UserList: "data",
    UserString: "data",
}
"""The containers that keep their contents in one attribute."""
_WRAPPER_TAGS = {kind.__name__: kind for kind in _WRAPPERS}
_MUTABLE = frozenset({list, deque, set, bytearray, *_MAPPINGS, *_WRAPPERS}) - {UserString}


def _encode_time(x: datetime | time) -> list[Any]:
    zone: list[Any] = [None]
    if isinstance(x.tzinfo, timezone):
        offset, name = x.tzinfo.utcoffset(None), x.tzinfo.tzname(None)
        zone = [offset.total_seconds(), *([] if name == timezone(offset).tzname(None) else [name])]
    elif isinstance(x.tzinfo, ZoneInfo) and x.tzinfo.key:
        zone = [x.tzinfo.key]
    elif x.tzinfo is not None:
        raise EncodingError(f"the time zone {x.tzinfo!r} cannot be encoded; use zoneinfo")
    return [x.replace(tzinfo=None).isoformat(), x.fold, *zone]


def _decode_time(
    kind: type[datetime | time], text: str, fold: int, zone: str | float | None, *name: str
) -> datetime | time:
    naive = kind.fromisoformat(text).replace(fold=fold)
    if isinstance(zone, str):
        return naive.replace(tzinfo=ZoneInfo(zone))
    return naive if zone is None else naive.replace(tzinfo=timezone(timedelta(seconds=zone), *name))


_ATOMS: dict[type, tuple[Callable[[Any], list[Any]], Callable[..., object]]] = {
    int: (lambda x: [hex(x)], lambda text: int(text, 16)),  # beyond MessagePack's 64 bits
    bytearray: (lambda x: [bytes(x)], bytearray),
    Decimal: (lambda x: [str(x)], Decimal),
    Fraction: (
        lambda x: [hex(x.numerator), hex(x.denominator)],
        lambda a, b: Fraction(int(a, 16), int(b, 16)),
    ),
    UUID: (lambda x: [str(x)], UUID),
    date: (lambda x: [x.toordinal()], date.fromordinal),
    timedelta: (lambda x: [x.days, x.seconds, x.microseconds], timedelta),
    datetime: (_encode_time, partial(_decode_time, datetime)),
    time: (_encode_time, partial(_decode_time, time)),
    complex: (lambda x: [x.real, x.imag], complex),
}
"""For each type without parts: the functions to and from a list of scalars."""
_ATOM_READERS = {kind.__name__: read for kind, (_, read) in _ATOMS.items()}

_pack, _unpack = msgpack.Encoder().encode, msgpack.Decoder().decode

_ENCODED_NANS = (
    *map(_pack, (math.nan, -math.nan)),
    *(_pack(["Decimal", text]) for text in ("NaN", "-NaN")),
)


class Format(Struct, frozen=True):
    """How to encode values so that every member of a cluster can decode them.

    ``omitted`` maps a record class's name to the fields that some member lacks, and "" to such
    attributes. They are left out while they have their default values.
    """

    omitted: dict[str, frozenset[str]] = {}


FULL = Format()


class EncodedAttribute(Struct, frozen=True, array_like=True):
    """An attribute of the state. ``layout`` is unused, but stored snapshots have it.

    Containers find a NaN only by identity. An attribute with one is therefore restored from
    ``exact``, which says which NaNs are one object. Digests ignore it.
    """

    data: bytes
    layout: str
    exact: bytes = b""


def is_record_or_enum_class(kind: object) -> bool:
    """Return whether this is a dataclass, a msgspec Struct, a named tuple or an enumeration."""
    return isinstance(kind, type) and (
        dataclasses.is_dataclass(kind)
        or issubclass(kind, Struct | Enum)
        or (issubclass(kind, tuple) and hasattr(kind, "_fields"))
    )


@cache
def find_unencodable_base_class(kind: Any) -> type | None:
    """Return a base class such as dict, whose instances hold data outside their attributes."""
    is_native = 1 << 8  # Py_TPFLAGS_IMMUTABLETYPE, which no class statement sets
    for base in kind.__mro__:
        if base.__flags__ & is_native and base.__basicsize__ > object.__basicsize__:
            return cast("type", base)
    return None


@cache
def _list_slots(kind: type) -> tuple[str, ...]:
    return tuple(
        name
        for base in reversed(kind.__mro__)
        for name, member in vars(base).items()
        if type(member).__name__ == "member_descriptor" and not name.startswith("__")
    )


def read_instance_attributes(x: object) -> dict[str, Any]:
    """Return the attributes of an instance, from its slots and its ``__dict__``."""
    slots = {name: getattr(x, name) for name in _list_slots(type(x)) if hasattr(x, name)}  # type: ignore[arg-type]  # classes are hashable
    return slots | getattr(x, "__dict__", {})


def list_fields(kind: Any) -> list[tuple[str, object, object]]:
    """List the name, default and default factory of each field, with NODEFAULT for none."""
    rows: list[tuple[str, object, object]]
    if issubclass(kind, tuple):
        defaults: dict[str, object] = getattr(kind, "_field_defaults")  # noqa: B009  # untyped
        rows = [(n, defaults.get(n, NODEFAULT), NODEFAULT) for n in getattr(kind, "_fields")]  # noqa: B009
    elif issubclass(kind, Struct):
        names, given = kind.__struct_fields__, kind.__struct_defaults__
        rows = [
            (n, NODEFAULT, cast("Any", x).factory)
            if type(x).__name__ == "Factory"
            else (n, x, NODEFAULT)
            for n, x in zip(names, (NODEFAULT,) * (len(names) - len(given)) + given, strict=True)
        ]
    else:
        rows = [(f.name, f.default, f.default_factory) for f in dataclasses.fields(kind)]
    return [
        (n, NODEFAULT if x is dataclasses.MISSING else x, make if callable(make) else NODEFAULT)
        for n, x, make in rows
    ]


@cache
def _map_fields_to_default_factories(kind: Any) -> dict[str, Callable[[], object] | None]:
    """Map each field of a record class to the function that gives its default, or to None."""

    def make_default(value: object, factory: Any) -> Callable[[], object] | None:
        if value is not NODEFAULT:
            return lambda: value
        return factory if callable(factory) else None

    return {name: make_default(value, factory) for name, value, factory in list_fields(kind)}


@cache
def _sort_fields(kind: Any) -> tuple[str, ...]:
    return tuple(sorted(_map_fields_to_default_factories(kind)))


@cache
def _has_slots_besides_fields(kind: Any) -> bool:
    return not set(_list_slots(kind)) <= set(_sort_fields(kind))


def _split_flag(x: Flag) -> tuple[list[str], int]:
    """Return the names of the members that make up a flag, and the bits that have no name."""
    names, rest = list[str](), x.value
    for name, member in sorted(
        type(x).__members__.items(), key=lambda m: (m[1].value.bit_count(), m[0])
    ):
        if member.name == name and member.value & rest and member in x:
            names.append(name)
            rest &= ~member.value
    return sorted(names), rest


@cache
def _is_mutable_record(kind: Any) -> bool:
    if issubclass(kind, Struct):
        return not kind.__struct_config__.frozen
    return hasattr(kind, "__dataclass_params__") and not kind.__dataclass_params__.frozen


def encode_scalar_tuple(items: tuple[Any, ...]) -> bytes | None:
    """Encode the usual arguments of a call, or return None if they need a :class:`Codec`."""
    for item in items:
        if type(item) not in SCALARS:
            return None
    try:
        return _pack(("tuple", items, None))
    except (OverflowError, UnicodeEncodeError):
        return None


class Codec:
    """Encodes built-in values and instances of the given record classes, which are stored by name.

    >>> codec = Codec([])
    >>> codec.decode(codec.encode({(1, 2): {2**70}}))
    {(1, 2): {1180591620717411303424}}
    """

    def __init__(self, classes: Iterable[type]) -> None:
        self.classes: dict[str, type] = {}
        for kind in classes:
            self.classes.setdefault(kind.__name__, kind)
        self.validates = any(
            issubclass(x, Struct) and hasattr(x, "__post_init__") for x in self.classes.values()
        )
        """Whether decoding may run the user's validation, and so refuse what was encoded."""
        self.gained_fields: set[tuple[str, str]] = set()
        """The fields that some decoded record lacked, and whose defaults were found to be fixed."""

    def encode(self, value: object, form: Format = FULL) -> bytes:
        """Encode a value. **Errors** EncodingError."""
        try:
            try:
                if type(value) is tuple and (data := encode_scalar_tuple(value)):
                    return data
                return _pack(
                    value
                    if type(value) in SCALARS
                    else ValueEncoder(self, form).encode_value(value, 0)
                )
            except OverflowError:
                return _pack(ValueEncoder(self, form, fast=False).encode_value(value, 0))
        except UnicodeEncodeError:
            raise EncodingError("a string with a lone surrogate cannot be encoded") from None
        except EncodingError:
            raise
        except Exception as error:  # a field of a record may run the user's code
            raise EncodingError(f"encoding raised {type(error).__name__}: {error}") from None

    def decode(self, data: bytes) -> Any:
        """Decode a value. **Errors** IncompatibleClass if a record class has changed."""
        tree = _unpack(data)
        if type(tree) is not list:
            return tree
        if tree[0] == "tuple":
            for item in tree[1]:
                if type(item) is list:
                    break
            else:
                return tuple(tree[1])
        return _ValueDecoder(self).decode_value(tree)

    def encode_attributes(
        self, attributes: dict[str, Any], form: Format = FULL
    ) -> dict[str, EncodedAttribute]:
        """Encode each attribute of an object, sorted by name. **Errors** EncodingError."""
        try:
            found = ValueEncoder(self, form).encode_state_attributes(attributes)
        except OverflowError:
            found = ValueEncoder(self, form, fast=False).encode_state_attributes(attributes)
        if any(nan in x.data for x in found.values() for nan in _ENCODED_NANS):
            for name, x in _NanEncoder(self, form).encode_state_attributes(attributes).items():
                if x.data != found[name].data:
                    found[name] = structs.replace(found[name], exact=x.data)
        return found

    def decode_attributes(self, encoded: dict[str, EncodedAttribute]) -> dict[str, Any]:
        """Invert :meth:`encode_attributes`. **Errors** IncompatibleClass."""
        reader, found = _ValueDecoder(self), dict[str, Any]()
        for name, attribute in encoded.items():
            reader.current = reader.shared[name] = []
            found[name] = reader.decode_value(_unpack(attribute.exact or attribute.data))
        return found


class ValueEncoder:
    """Converts values to trees of lists and scalars. If it is ``fast``, containers of scalars are
    passed on without a walk, and MessagePack raises OverflowError for a large integer in them."""

    def __init__(self, codec: Codec, form: Format = FULL, *, fast: bool = True) -> None:
        self.codec, self.classes, self.form, self.fast = codec, codec.classes, form, fast
        self.attribute, self.count, self.in_set = "", 0, False
        self.shared: dict[int, list[Any] | None] = {}
        """The reference to each mutable object, by identity; None while it is being written."""
        self.used: set[tuple[str, tuple[str, ...] | None]] = set()
        """Each class that was written, with the fields or members; None for the class itself."""

    def encode_state_attributes(self, attributes: dict[str, Any]) -> dict[str, EncodedAttribute]:
        found: dict[str, EncodedAttribute] = {}
        for name in sorted(attributes):
            self.attribute, self.count, self.used = name, 0, set()
            try:
                data = _pack(self.encode_value(attributes[name], 0))
            except Exception as error:  # a field of a record may run the user's code
                if self.fast and isinstance(error, OverflowError):
                    raise
                raise EncodingError(f"attribute {name}: {error}") from None
            found[name] = EncodedAttribute(data, "")
        return found

    def encode_value(self, x: Any, depth: int) -> Any:
        kind = type(x)
        if kind in SCALARS and (kind is not int or -(1 << 63) <= x < 1 << 64):
            return x
        if depth > MAX_DEPTH:
            raise EncodingError(f"a value nested more than {MAX_DEPTH} deep cannot be encoded")
        if kind not in _MUTABLE and (kind is tuple or not _is_mutable_record(x.__class__)):
            return self._encode_non_scalar(x, kind, depth + 1)
        if self.in_set:
            raise EncodingError(f"a set of mutable {kind.__name__} objects cannot be encoded")
        if id(x) in self.shared:
            if (reference := self.shared[id(x)]) is None:
                raise EncodingError(f"a {kind.__name__} that contains itself cannot be encoded")
            return reference
        self.shared[id(x)] = None
        tree = self._encode_non_scalar(x, kind, depth + 1)
        if tree[0] == "record":
            tree[0] = "object"
        self.shared[id(x)] = ["shared", self.attribute, self.count]
        self.count += 1
        return tree

    def _encode_non_scalar(self, x: Any, kind: type, depth: int) -> list[Any]:
        if kind in _SEQUENCES:
            return [_SEQUENCES[kind], self._encode_items(x, depth), getattr(x, "maxlen", None)]
        if kind in _MAPPINGS:
            factory = self._encode_default_factory(getattr(x, "default_factory", None))
            keys = self._encode_items(x, depth)
            return [_MAPPINGS[kind], keys, self._encode_items(x.values(), depth), factory]
        if kind in _SETS:
            outer, self.in_set = self.in_set, True
            elements = sorted(map(_pack, self._encode_items(x, depth)))
            self.in_set = outer
            return [_SETS[kind], elements]
        if kind in _ATOMS:
            return [kind.__name__, *_ATOMS[kind][0](x)]
        if kind in _WRAPPERS:
            return [kind.__name__, self.encode_value(getattr(x, _WRAPPERS[kind]), depth)]
        name = self._require_registered_class_name(kind)
        if isinstance(x, Enum):
            return self._encode_member(x, name, depth)
        return self._encode_record(x, kind, name, depth)

    def _encode_member(self, x: Enum, name: str, depth: int) -> list[Any]:
        members, rest = _split_flag(x) if isinstance(x, Flag) else ([x._name_], 0)
        is_named = isinstance(x, Flag) or type(x).__members__.get(x._name_) is x
        self.used.add((name, tuple(members) if is_named else ()))
        if not is_named:  # _missing_ may create members
            return ["enum", name, self.encode_value(x.value, depth)]
        return (
            ["flag", name, members, hex(rest)]
            if isinstance(x, Flag)
            else ["member", name, *members]
        )

    def _has_default(self, x: Any, field: str) -> bool:
        default, encode = _map_fields_to_default_factories(x.__class__)[field], self.codec.encode
        return default is not None and encode(getattr(x, field)) == encode(default())

    def _encode_record(self, x: Any, kind: Any, name: str, depth: int) -> list[Any]:
        if not isinstance(x, tuple) and (base := find_unencodable_base_class(kind)):
            raise EncodingError(f"{name} cannot be encoded, because it extends {base.__name__}")
        declared = _map_fields_to_default_factories(kind)
        fields = _sort_fields(kind)
        if omitted := self.form.omitted.get(name):
            fields = tuple(n for n in fields if n not in omitted or not self._has_default(x, n))
        self.used.add((name, fields))
        try:
            values = {n: self.encode_value(getattr(x, n), depth) for n in fields}
        except AttributeError as error:
            raise EncodingError(f"a {name} without field {error.name} cannot be encoded") from None
        has_slots = _has_slots_besides_fields(kind)
        present = read_instance_attributes(x) if has_slots else getattr(x, "__dict__", {})
        others = sorted(present.keys() - declared.keys())
        return [
            "record",
            name,
            values,
            {n: self.encode_value(present[n], depth) for n in others},
        ]

    def _encode_items(self, items: Iterable[Any], depth: int) -> list[Any]:
        if self.fast and SCALARS.issuperset(map(type, items)):
            return list(items)
        return [self.encode_value(x, depth) for x in items]

    def _encode_default_factory(self, factory: Any) -> str | None:
        if factory is None:
            return None
        if factory in _FACTORIES.values():
            return str(factory.__name__)
        if not isinstance(factory, type):
            raise EncodingError(
                "a defaultdict can be encoded only if its factory is a class, such as list or int"
            )
        self.used.add((factory.__name__, None))
        return self._require_registered_class_name(factory)

    def _require_registered_class_name(self, kind: type) -> str:
        name = kind.__name__
        if self.classes.get(name) is kind:
            return name
        if not is_record_or_enum_class(kind):
            raise EncodingError(
                f"a value of type {name} cannot be encoded; use numbers, strings, bytes, built-in "
                "containers, dataclasses, named tuples or enumerations"
            )
        if name in self.classes:
            raise EncodingError(f"two classes are named {name}; rename one")
        raise EncodingError(
            f"class {name} is unknown; name it in a type annotation of the replicated class"
        )


class _NanEncoder(ValueEncoder):
    """Also numbers each NaN by its identity. Number 0 is ``math.nan``."""

    def __init__(self, codec: Codec, form: Format) -> None:
        super().__init__(codec, form, fast=False)
        self.nans = {id(math.nan): 0}

    def encode_value(self, x: Any, depth: int) -> Any:
        tree, kind = super().encode_value(x, depth), type(x)
        if (kind in (float, complex) and cmath.isnan(x)) or (kind is Decimal and x.is_nan()):
            return ["nan", self.nans.setdefault(id(x), len(self.nans)), tree]
        return tree


class _ValueDecoder:
    """Converts trees back to values. It numbers mutable objects in the writer's order."""

    def __init__(self, codec: Codec) -> None:
        self.codec, self.classes = codec, codec.classes
        self.current: list[object] = []
        self.shared = {"": self.current}
        self.nans: dict[int, object] = {0: math.nan}

    def decode_value(self, tree: Any) -> Any:
        if type(tree) is not list:
            return tree
        if tree[0] == "shared":
            return self.shared[tree[1]][tree[2]]
        try:
            value = self._decode_tagged_value(*tree)
        except (IncompatibleClass, MemoryError):
            raise
        except Exception as error:  # validation and hashing run the user's code
            what = tree[1] if tree[0] in ("record", "object", "member", "flag") else tree[0]
            raise IncompatibleClass(
                f"a stored {what} cannot be restored: {type(error).__name__}: {error}"
            ) from None
        if type(value) in _MUTABLE or tree[0] == "object":
            self.current.append(value)
        return value

    def _decode_tagged_value(self, tag: str, *parts: Any) -> Any:
        kind = _CONTAINERS.get(tag)
        if kind is deque:
            return deque(self._decode_items(parts[0]), parts[1])
        if kind in _SEQUENCES:
            return kind(self._decode_items(parts[0]))
        if kind in _SETS:
            elements = kind(self._decode_items(list(map(_unpack, parts[0]))))
            if len(elements) < len(parts[0]):
                raise IncompatibleClass("distinct elements of a stored set are now equal")
            return elements
        if kind in _MAPPINGS:
            items = dict(
                zip(self._decode_items(parts[0]), self._decode_items(parts[1]), strict=True)
            )
            if len(items) < len(parts[0]):
                raise IncompatibleClass("distinct keys of a stored dictionary are now equal")
            if parts[2] is not None:
                return defaultdict(
                    _FACTORIES.get(parts[2]) or self._find_registered_class(parts[2]), items
                )
            return defaultdict(None, items) if kind is defaultdict else kind(items)
        if tag in _ATOM_READERS:
            return _ATOM_READERS[tag](*parts)
        if tag in _WRAPPER_TAGS:
            wrapper: object = object.__new__(_WRAPPER_TAGS[tag])
            setattr(wrapper, _WRAPPERS[type(wrapper)], self.decode_value(parts[0]))
            return wrapper
        if tag == "nan":
            return self.nans.setdefault(parts[0], self.decode_value(parts[1]))
        if tag == "member":
            return self._find_member(*parts)
        if tag == "flag":
            return self._decode_flag(*parts)
        if tag == "enum":
            value = self.decode_value(parts[1])
            try:
                return self._find_registered_class(parts[0])(value)
            except ValueError:
                raise IncompatibleClass(f"{parts[0]} has no member with value {value!r}") from None
        return self._decode_record(*parts)

    def _find_member(self, name: str, member: str) -> Any:
        found = self._find_registered_class(name).__members__.get(member)
        if found is None or found._name_ != member:
            now = "no longer defined" if found is None else f"is now an alias of {found._name_}"
            raise IncompatibleClass(f"member {name}.{member} is stored, but {now}")
        return found

    def _decode_flag(self, name: str, members: list[str], unnamed: str) -> Any:
        bits = int(unnamed, 16)
        for member in members:
            bits |= self._find_member(name, member).value
        flag = self._find_registered_class(name)(bits)
        if _split_flag(flag) != (members, int(unnamed, 16)):
            raise IncompatibleClass(f"a stored {name} would gain members, and become {flag!r}")
        return flag

    def _note_gained_field(self, name: str, field: str, default: Callable[[], object]) -> None:
        if (name, field) not in self.codec.gained_fields:
            if self.codec.encode(default()) != self.codec.encode(default()):
                raise IncompatibleClass(
                    f"field {name}.{field} is not stored, and its default differs each time"
                )
            self.codec.gained_fields.add((name, field))

    def _decode_items(self, trees: list[Any]) -> list[Any]:
        return [self.decode_value(x) for x in trees] if list in map(type, trees) else trees

    def _find_registered_class(self, name: str) -> Any:
        if name not in self.classes:
            raise IncompatibleClass(f"class {name} is stored, but no longer defined")
        return self.classes[name]

    def _decode_record(self, name: str, stored: dict[str, Any], others: dict[str, Any]) -> Any:
        kind = self._find_registered_class(name)
        fields, values = (
            _map_fields_to_default_factories(kind),
            {n: self.decode_value(x) for n, x in stored.items()},
        )
        if removed := values.keys() - fields.keys():
            raise IncompatibleClass(f"field {name}.{min(removed)} is stored, but no longer defined")
        for field, default in fields.items():
            if field not in values:
                if default is None:
                    raise IncompatibleClass(
                        f"field {name}.{field} is not stored, and has no default"
                    )
                self._note_gained_field(name, field, default)
                values[field] = default()
        if issubclass(kind, tuple):
            record: Any = tuple.__new__(kind, [values[n] for n in fields])
        elif issubclass(kind, Struct):
            record = kind(**values)
            for field, value in values.items():  # undoes whatever __post_init__ changed
                structs.force_setattr(record, field, value)
        else:
            record = object.__new__(kind)
            for field, value in values.items():
                object.__setattr__(record, field, value)
        for field, tree in others.items():
            if field in _list_slots(record.__class__):
                object.__setattr__(record, field, self.decode_value(tree))
            else:
                vars(record)[field] = self.decode_value(tree)
        return record
