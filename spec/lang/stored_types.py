"""The immutable types in which a state stores Python's mutable ones between steps.

A ``list`` is stored as a tuple, a ``set`` as a frozenset and a ``dict`` as a frozenset of pairs.
Only the specification's own code sees the mutable forms (:mod:`.mutable_values`); traces, reports
and the engines work with the stored ones.
"""

from __future__ import annotations

import dataclasses
import inspect
from collections import Counter, defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
from functools import reduce
from operator import or_
from types import GenericAlias, UnionType
from typing import Annotated, Any, Generic, Literal, TypeVar, Union, get_args, get_origin

__all__ = [
    "alternatives",
    "union_of",
    "FrozenDict",
    "adopt_record_class",
    "is_named_tuple",
    "is_string_type",
    "is_struct",
    "make_record_hashable",
    "nested_types",
    "stored_type",
]

_VALUES = f"{__package__}.values"  # which imports this module

K = TypeVar("K")
V = TypeVar("V")


class FrozenDict(Generic[K, V]):
    """The type of a dict that stays in its stored form, so that a struct can hold it. It is read
    with ``dict()``. In the proof of a core, it stands for a sorted tuple of pairs.

    >>> dict(FrozenDict({1: "a"}))
    {1: 'a'}
    """

    def __new__(cls, entries: dict[K, V], /) -> Any:
        return frozenset(entries.items())


def is_string_type(annotation: Any) -> bool:
    """Return whether a type is ``str`` or a ``Literal`` of strings."""
    if get_origin(annotation) is Literal:
        return all(type(x) is str for x in get_args(annotation))
    return annotation is str


def stored_type(annotation: Any, *, whole: bool = False) -> Any:
    """Return the type in which values of this type are stored. The ``Map`` or ``Set`` of a
    ``whole`` field stays one.

    >>> stored_type(dict[int, list[bool]])
    frozenset[tuple[int, tuple[bool, ...]]]
    """
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is None or origin is Literal:
        return str if is_string_type(annotation) else annotation
    if origin is Annotated:
        inner = stored_type(arguments[0], whole=whole)
        return annotation if inner is arguments[0] else Annotated[inner, *arguments[1:]]
    parts = tuple(map(stored_type, arguments))
    nested = origin.__name__ if origin.__module__ == _VALUES and not whole else None
    if origin in (list, deque) and len(parts) == 1:
        return GenericAlias(tuple, (*parts, ...))
    if origin is set or nested == "Set":
        return GenericAlias(frozenset, parts)
    if origin is Counter:
        return GenericAlias(frozenset, GenericAlias(tuple, (*parts, int)))
    if origin in (dict, defaultdict, FrozenDict) or nested == "Map":
        return GenericAlias(frozenset, GenericAlias(tuple, parts))
    if parts == arguments:
        return annotation
    generic: Any = Union if origin is UnionType else origin
    return generic[parts if parts[1:] else parts[0]]


def alternatives(kind: Any) -> tuple[Any, ...]:
    """Return the members of a union, or else the type itself."""
    return get_args(kind) if get_origin(kind) in (Union, UnionType) else (kind,)


def union_of(kinds: Iterable[Any]) -> Any:
    """Return the union of those types that are not None; None if there is none."""
    parts = dict.fromkeys(x for kind in kinds if kind is not None for x in alternatives(kind))
    return reduce(or_, parts) if parts else None


def nested_types(annotation: Any) -> Iterator[Any]:
    """Yield a type and all its arguments, at any depth."""
    yield annotation
    for part in get_args(annotation):
        yield from nested_types(part)


def is_named_tuple(cls: object) -> bool:
    """Return whether this is a class written as ``class C(NamedTuple)``."""
    return (
        isinstance(cls, type)
        and cls.__bases__ == (tuple,)
        and "_fields" in vars(cls)
        and tuple(inspect.get_annotations(cls)) == vars(cls)["_fields"]
    )


def is_struct(cls: Any) -> bool:
    """Return whether this is a class written as ``class C(msgspec.Struct, frozen=True)``."""
    return type(cls).__module__ == "msgspec._core" and isinstance(cls, type) and _is_frozen(cls)


def _is_frozen(struct: Any) -> bool:
    return bool(struct.__struct_config__.frozen)


def adopt_record_class(cls: Any) -> bool:
    """Mark a dataclass, named tuple or struct as a record; return whether ``cls`` is a record."""
    if not isinstance(cls, type):
        return False
    marked: Any = cls
    if (
        "__record__" in vars(cls)
        or issubclass(cls, Enum)
        or hasattr(cls, "init")
        or f"{cls.__module__}".startswith(f"{__package__}.")  # it need not be a string
    ):
        return hasattr(cls, "__record__")
    if is_named_tuple(cls):
        twin: Any = dataclasses.make_dataclass(cls.__name__, marked._fields)
        marked.__dataclass_fields__ = twin.__dataclass_fields__  # for `dataclasses.fields`
    elif is_struct(cls):
        parameters = inspect.signature(cls).parameters.values()
        declared = [
            (p.name, Any, dataclasses.field(kw_only=p.kind is p.KEYWORD_ONLY)) for p in parameters
        ]
        twin = dataclasses.make_dataclass(cls.__name__, declared, frozen=True)
        marked.__dataclass_fields__ = twin.__dataclass_fields__
        marked.__dataclass_params__ = twin.__dataclass_params__
    elif "__dataclass_fields__" in vars(cls):
        marked.__generated__ = {name: x for name, x in vars(cls).items() if _is_generated(name, x)}
    else:
        return hasattr(cls, "__record__")
    marked.__record__ = True
    return True


def _is_generated(name: str, value: object) -> bool:
    """Return whether ``@dataclass`` has put this member into its class."""
    if inspect.isfunction(value):
        return value.__code__.co_filename == "<string>" or value.__module__ == "dataclasses"
    return name == "__hash__" and value is None


def make_record_hashable(cls: Any, hints: Mapping[str, Any]) -> None:
    """Give a record that is mutable, or has mutable fields, a hash of its contents."""
    generated = vars(cls).get("__generated__", {})
    if "__hash__" in generated and generated["__hash__"] is vars(cls).get("__hash__"):
        if cls.__hash__ is None or any(stored_type(x) is not x for x in hints.values()):
            cls.__hash__ = generated["__hash__"] = _hash_record


def _hash_record(record: Any) -> int:
    return hash(tuple(_hashable(getattr(record, f.name)) for f in dataclasses.fields(record)))


def _hashable(value: Any) -> Any:
    if isinstance(value, list | tuple | deque):
        return tuple(map(_hashable, value))
    if hasattr(type(value), "items") and not hasattr(value, "__record__"):
        return frozenset((key, _hashable(x)) for key, x in value.items())
    return frozenset(value) if type(value).__hash__ is None else value
