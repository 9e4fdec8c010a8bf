"""The JSON form of a node's messages, requests and fields, checked against their declared types.

It is the form of logs: a record is ``{"is": "Vote", "term": 3}``, an element or a member is its
name, and a tuple, list or set is an array. A dict is an object if its keys are texts, and otherwise
an array of pairs. Decoding creates only the classes that the type names.
"""

from __future__ import annotations

import ast
import copy
import dataclasses
import json
import reprlib
from collections import Counter, deque
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from enum import Enum
from functools import cache, partial
from types import GenericAlias, NoneType, UnionType
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints

from msgspec.structs import force_setattr

from ....spec.lang.callees import is_user_function
from ....spec.lang.nodes.extensions import NO_EXTENSIONS, Extensions, with_extensions
from ....spec.lang.padding import PaddedTuple
from ....spec.lang.stored_types import FrozenDict, is_struct
from ....spec.lang.values import Map, Set, Sort

__all__ = [
    "MAPPINGS",
    "SEQUENCES",
    "SETS",
    "TypedJson",
    "describe_type",
    "field_types",
    "split_type",
]

SCALARS = (NoneType, bool, int, str, bytes)
SETS, SEQUENCES, MAPPINGS = (set, frozenset, Set), (list, deque, tuple), (dict, Counter, Map)
POSITIONAL = "*"
"""The key for the positional arguments of a record that was typed as a call."""

MOST_SPLIT_TYPES = 4096
_SPLIT_TYPES: dict[int, tuple[Any, tuple[Any, tuple[Any, ...]]]] = {}
"""A cache by identity, because equal unions may list their members in different orders. It holds
each type, so that no other gets its address. Some types are made for one call, so it is bounded."""


def split_type(kind: Any) -> tuple[Any, tuple[Any, ...]]:
    """Return the class or the form of a type, and its arguments."""
    if type(kind) is type:
        return kind, ()
    if (known := _SPLIT_TYPES.get(id(kind))) is None:
        if len(_SPLIT_TYPES) >= MOST_SPLIT_TYPES:
            _SPLIT_TYPES.clear()
        known = _SPLIT_TYPES[id(kind)] = kind, _split_new_type(kind)
    return known[1]


def _split_new_type(kind: Any) -> tuple[Any, tuple[Any, ...]]:
    origin, parts = get_origin(kind) or kind, get_args(kind)
    if origin is Annotated:
        return split_type(parts[0])
    for alias in ("__supertype__", "__value__"):  # NewType, and `type X = ...`
        if hasattr(kind, alias):
            return split_type(getattr(kind, alias))
    if origin is Counter:
        return origin, (*parts, int)
    if origin is FrozenDict:
        return frozenset, (GenericAlias(tuple, parts),)
    return {None: NoneType, UnionType: Union}.get(origin, origin), parts


@cache
def field_types(kind: Any) -> dict[str, Any] | None:
    """Return the fields of a record type; None for any other type."""
    cls, arguments = split_type(kind)
    names = getattr(cls, "_fields", getattr(cls, "__struct_fields__", None))
    if dataclasses.is_dataclass(cls):
        names = [f.name for f in dataclasses.fields(cls)]
    if names is None:
        return None
    given = dict(zip(getattr(cls, "__parameters__", ()), arguments, strict=False))

    def substitute(x: Any) -> Any:
        free = getattr(x, "__parameters__", ()) if get_origin(x) else ()
        return x[tuple(given.get(p, p) for p in free)] if free else given.get(x, x)

    hints = get_type_hints(cls)
    return {name: substitute(hints.get(name, Any)) for name in names}


def _is_named(cls: Any) -> bool:
    return isinstance(cls, type) and issubclass(cls, Sort | Enum)


def describe_type(
    kind: Any,
    inside: tuple[Any, ...] = (),
    *,
    is_sorted: bool = False,
    extensions: Extensions = NO_EXTENSIONS,
) -> str:
    """Spell out a type with its fields and members, in their order or sorted.

    **Errors** ValueError without a JSON form.
    """
    cls, parts = split_type(kind)
    options = with_extensions(parts if cls is Union else [kind], extensions)
    each = (_describe_alternative(x, inside, extensions, is_sorted=is_sorted) for x in options)
    return " | ".join(sorted(each))


def _describe_alternative(
    kind: Any, inside: tuple[Any, ...], extensions: Extensions, *, is_sorted: bool
) -> str:
    cls, parts = split_type(kind)
    describe = partial(describe_type, is_sorted=is_sorted, extensions=extensions)
    arrange: Callable[[Iterable[str]], list[str]] = sorted if is_sorted else list
    if (fields := field_types(kind)) is not None and kind not in inside:
        shown = (f"{name}: {describe(x, (*inside, kind))}" for name, x in fields.items())
        return f"{cls.__name__}({', '.join(arrange(shown))})"
    if cls is Literal:
        return " | ".join(sorted(map(repr, parts)))
    if cls is Union:
        return describe(kind, inside)
    if cls in (*SETS, *SEQUENCES, *MAPPINGS) and parts:
        shown = ("..." if x is ... else describe(x, inside) for x in parts)
        return f"{cls.__name__}[{', '.join(shown)}]"
    if _is_named(cls) and issubclass(cls, Enum):
        return f"{cls.__name__}({' | '.join(arrange(cls.__members__))})"
    if cls in SCALARS or _is_named(cls) or kind in inside:
        return "None" if cls is NoneType else str(cls.__name__)
    raise ValueError(f"the type {getattr(kind, '__name__', kind)} cannot be stored or sent")


@cache
def _has_plain_constructor(cls: Any) -> bool:
    fields = dataclasses.fields(cls) if dataclasses.is_dataclass(cls) else ()
    is_generated = not is_user_function(cls.__init__) and all(x.init for x in fields)
    return is_generated and not hasattr(cls, "__post_init__")


def _construct(cls: Any, values: dict[str, Any], *, restores: bool) -> Any:
    if _has_plain_constructor(cls) or issubclass(cls, tuple):
        return cls(**values)
    declared = getattr(cls, "__dataclass_fields__", {})
    given = {k: x for k, x in values.items() if k not in declared or declared[k].init}
    try:
        made = cls(**copy.deepcopy(given))
    except Exception as error:
        # Only a frozen record must still satisfy what its constructor has checked.
        is_frozen = is_struct(cls) or cls.__dataclass_params__.frozen
        is_invalid = is_frozen and not isinstance(error, TypeError)
        if is_invalid or not restores or values.keys() != (field_types(cls) or {}).keys():
            raise
        made = object.__new__(cls)
    for name, value in values.items():
        if restores or name not in given:
            (force_setattr if is_struct(cls) else object.__setattr__)(made, name, value)
    return made


def _mismatch(value: object, kind: Any) -> ValueError:
    return ValueError(f"{reprlib.repr(value)} is not of the type {describe_type(kind)}")


def _item_types(kind: Any, items: Any) -> tuple[Any, ...]:
    cls, parts = split_type(kind)
    kinds = parts if cls is tuple and parts[-1] is not ... else parts[:1] * len(items)
    if len(kinds) != len(items):
        raise _mismatch(items, kind)
    return kinds


class TypedJson:
    """Converts values. ``names`` has the name of every element of every sort. ``aliases`` are
    other names that are read too, unless one of them names another element of the same sort.

    **Errors** ValueError for a value that is not of the type.
    """

    def __init__(
        self,
        names: Mapping[Any, str],
        aliases: Mapping[Any, str] | None = None,
        extensions: Extensions = NO_EXTENSIONS,
    ) -> None:
        self.names, self.aliases, self.extensions = names, aliases or {}, extensions
        self._elements: dict[type, dict[str, Any]] = {}
        self._restores = True
        self._may_pad: Callable[[Any], bool] = lambda _: False

    def keeping_padding(self, may_pad: Callable[[Any], bool]) -> TypedJson:
        """Return a codec for a store. If ``may_pad`` accepts the item type of a
        :class:`PaddedTuple`, that is written as an object with its three attributes."""
        other = copy.copy(self)
        other._may_pad = may_pad
        return other

    def is_padded(self, value: Any, kind: Any) -> bool:
        """Whether a value is written with its padding."""
        return isinstance(value, PaddedTuple) and self._allows_padding(kind)

    def _allows_padding(self, kind: Any) -> bool:
        parts = split_type(kind)[1]
        return parts[1:] == (...,) and self._may_pad(parts[0])

    def constructing(self) -> TypedJson:
        """Return a codec for what people write: a record is what its constructor makes of it.
        Otherwise it gets exactly the given fields, since its constructor has run before."""
        other = copy.copy(self)
        other._restores = False
        return other

    def _elements_by_name(self, cls: type) -> dict[str, Any]:
        if cls not in self._elements:
            own = {name: x for x, name in self.names.items() if type(x) is cls}
            other = {name: x for x, name in self.aliases.items() if type(x) is cls}
            is_clear = all(own.get(name, x) == x for name, x in other.items())
            self._elements[cls] = own | other if is_clear else own
        return self._elements[cls]

    def encode(self, value: Any, kind: Any = Any) -> Any:
        """Return the JSON form. For the type ``Any``, the value's own classes decide."""
        if type(value) is kind:  # the most frequent cases, which need no analysis of the type
            if kind is int or kind is str:
                return value
            if isinstance(value, Sort) and value in self.names:
                return self.names[value]
        if kind is Any or isinstance(kind, TypeVar):
            kind = next((x for x in (list, deque, set, dict) if isinstance(value, x)), type(value))
            if kind in (*SETS, *SEQUENCES, *MAPPINGS):
                kind = dict[Any, Any] if kind in MAPPINGS else GenericAlias(kind, (Any,))
                kind = tuple[Any, ...] if isinstance(value, tuple) else kind
        cls, parts = split_type(kind)
        if cls is Union:
            return self._encode_alternative(value, kind)
        if cls is Literal and value in parts:
            return self.encode(value)
        if cls in MAPPINGS and isinstance(value, MAPPINGS):
            pairs = [[self.encode(k, parts[0]), self.encode(x, parts[1])] for k, x in value.items()]
            return dict(pairs) if all(isinstance(k, str) for k, _ in pairs) else pairs
        if cls is tuple and self.is_padded(value, kind):
            return self._encode_padded(value, kind, parts[0])
        if cls in (*SETS, *SEQUENCES) and isinstance(value, SETS if cls in SETS else cls):
            items = [*map(self.encode, value, _item_types(kind, value))]
            return sorted(items, key=json.dumps) if cls in SETS else items
        if cls is int and isinstance(value, int):
            return int(value)
        if type(value) is not cls:
            if type(value) in self.extensions.get(cls, ()):
                return self._encode_instance(value, type(value))
            raise _mismatch(value, kind)
        return self._encode_instance(value, kind)

    def _encode_instance(self, value: Any, kind: Any) -> Any:
        if (fields := field_types(kind)) is not None:
            inside = {name: self.encode(getattr(value, name), x) for name, x in fields.items()}
            if len(getattr(value, "__dict__", ())) > len(fields):
                self._require_same_attributes(value, self._decode_record(inside, kind))
            return {"is": type(value).__name__, **inside}
        match value:
            case Enum() if value.name in type(value).__members__:
                return value.name
            case Sort() if value in self.names:
                return self.names[value]
            case bytes():
                return value.decode(errors="surrogateescape")
            case None | bool() | str():
                return value
            case _:
                raise _mismatch(value, kind)

    def _require_same_attributes(self, value: Any, decoded: Any) -> None:
        for name, x in vars(value).items():
            if getattr(decoded, name, decoded) != x:
                raise ValueError(
                    f"{type(value).__name__}.{name} would be lost; declare it as a field"
                )

    def _encode_padded(self, value: Any, kind: Any, item_kind: Any) -> dict[str, Any]:
        filler, rest = self.encode(value.filler, item_kind), self.encode(value.rest, kind)
        return {"filler": filler, "padding": value.padding, "rest": rest}

    def _encode_alternative(self, value: Any, kind: Any) -> Any:
        options = split_type(kind)[1]
        own: Any = type(value)
        if own in options and (value is None or field_types(own) is not None):
            return self._encode_instance(value, own)
        for option in sorted(options, key=lambda x: x is not type(value)):
            try:
                data = self.encode(value, option)
            except ValueError:
                continue
            if self.decode(data, kind) != value:
                raise ValueError(f"{data!r} is ambiguous as {describe_type(kind)}; use records")
            return data
        raise _mismatch(value, kind)

    def decode(self, data: Any, kind: Any) -> Any:
        if type(data) is kind and (kind is int or kind is str):
            return data
        if type(data) is str and isinstance(kind, type) and data in self._elements.get(kind, ()):
            if not issubclass(kind, Enum):
                return self._elements[kind][data]
        cls, parts = split_type(kind)
        if data is None and cls is Union and NoneType in parts:
            return None
        if cls is Union or cls is Literal:
            return self._decode_alternative(data, kind)
        if field_types(kind) is not None:
            return self._decode_record(data, kind)
        if cls in MAPPINGS and isinstance(data, dict | list):
            pairs = map(list, data.items()) if isinstance(data, dict) else data
            pair = tuple.__class_getitem__(parts)
            return cls(dict(self.decode(x, pair) for x in pairs))
        if cls is tuple and isinstance(data, dict) and self._allows_padding(kind):
            if data.keys() != {"filler", "padding", "rest"}:
                raise _mismatch(data, kind)
            filler, rest = self.decode(data["filler"], parts[0]), self.decode(data["rest"], kind)
            return PaddedTuple(filler, self.decode(data["padding"], int), rest)
        if cls in SETS and isinstance(data, dict):  # a model stores a dict as a set of pairs
            data = [*map(list, data.items())]
        if cls in (*SETS, *SEQUENCES) and isinstance(data, list):
            return cls([*map(self.decode, data, _item_types(kind, data))])
        if _is_named(cls) and isinstance(data, str):
            elements = self._elements_by_name(cls)  # pyright: ignore[reportArgumentType]  # it is a class
            known = getattr(cls, "__members__", {}).get(data, elements.get(data))
            if known is not None:
                return known
        if cls is bytes and isinstance(data, str):
            return data.encode(errors="surrogateescape")
        if cls in SCALARS and type(data) is cls:
            return data
        names = [name for x, name in self.names.items() if type(x) is cls]
        hint = f" ({names[0]} to {names[-1]})" if names else ""
        raise ValueError(f"{_mismatch(data, kind)}{hint}")

    def _decode_alternative(self, data: Any, kind: Any) -> Any:
        cls, options = split_type(kind)
        if self.extensions and cls is Union:
            options = tuple(with_extensions(options, self.extensions))
        for option in options:
            if cls is Literal:
                if json.dumps(self.encode(option)) == json.dumps(data):
                    return option
            elif field_types(option) is None:
                with suppress(ValueError):
                    return self.decode(data, option)
            elif split_type(option)[0].__name__ == (
                data.get("is") if isinstance(data, dict) else data
            ):
                return self._decode_record(data, option)
        raise _mismatch(data, kind)

    def _decode_record(self, data: Any, kind: Any) -> Any:
        cls, fields = split_type(kind)[0], field_types(kind) or {}
        given = dict(data) if isinstance(data, dict) else {"is": data}
        name, listed = given.pop("is", cls.__name__), given.pop(POSITIONAL, [])
        for subclass in self.extensions.get(cls, ()):
            if subclass.__name__ == name != cls.__name__:
                return self._decode_record(data, subclass)
        if name != cls.__name__ or not isinstance(listed, list) or len(listed) > len(fields):
            raise _mismatch(data, kind)
        if not given.keys() <= (set([*fields][len(listed) :]) if listed else fields.keys()):
            raise _mismatch(data, kind)
        if listed:
            given.update(zip(fields, listed, strict=False))
        values = {x: self.decode(value, fields[x]) for x, value in given.items()}
        try:
            return _construct(cls, values, restores=self._restores)
        except Exception as error:  # a missing field, or the record's own validation
            raise ValueError(f"{_mismatch(data, kind)}: {error}") from None

    def example(self, kind: Any) -> str:
        """Return some value of a type, as it is typed."""
        cls, parts = split_type(kind)
        if (fields := field_types(kind)) is not None:
            inside = ", ".join(f"{name}={self.example(x)}" for name, x in fields.items())
            return f"{cls.__name__}({inside})"
        if cls is Union:
            return "None" if NoneType in parts else self.example(parts[0])
        if cls is Literal:
            return repr(self.encode(parts[0]))
        if cls is tuple and parts[-1] is not ...:
            return f"[{', '.join(map(self.example, parts))}]"
        names = [name for x, name in self.names.items() if type(x) is cls]
        plain = {NoneType: "None", bool: "True", int: "1", str: "text", bytes: "text"}
        return str([*names, *getattr(cls, "__members__", ()), plain.get(cls, "[]")][0])

    def parse(self, text: str, kind: Any) -> Any:
        """Read a value as it is typed: plain text, JSON, or like ``Put(key="a", to=s2)``."""
        data: Any = text
        if split_type(kind)[0] not in (str, bytes):
            try:
                data = json.loads(text)
            except ValueError:
                with suppress(SyntaxError, ValueError, TypeError, MemoryError):
                    data = _expression_to_json(ast.parse(text.strip(), mode="eval").body)
        try:
            return self.decode(data, kind)
        except ValueError:
            with suppress(ValueError):
                return self.decode(text, kind)
            raise


def _expression_to_json(e: ast.expr) -> Any:
    match e:
        case ast.Name(name) | ast.Attribute(ast.Name(), name):
            return name
        case ast.Call(ast.Name(name), arguments, keywords):
            listed = {POSITIONAL: [*map(_expression_to_json, arguments)]} if arguments else {}
            return {
                "is": name,
                **listed,
                **{str(x.arg): _expression_to_json(x.value) for x in keywords},
            }
        case ast.List(items) | ast.Tuple(items) | ast.Set(items):
            return [*map(_expression_to_json, items)]
        case ast.Dict(keys, values):
            pairs = zip(keys, values, strict=True)
            return [[k and _expression_to_json(k), _expression_to_json(x)] for k, x in pairs]
        case ast.Constant(bytes() as data):
            return data.decode(errors="surrogateescape")
        case _:
            return json.loads(json.dumps(ast.literal_eval(e)))
