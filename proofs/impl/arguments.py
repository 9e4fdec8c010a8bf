"""Draw whole arguments for contract tests from their types, also those that no run reaches."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from enum import Enum
from functools import cache
from random import Random
from types import NoneType, UnionType
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

from msgspec import UNSET, Struct, UnsetType

Rules = Mapping[Any, Callable[[], Any]]

_fields_of = cache(get_type_hints)


def draw(chance: Random, kind: Any, rules: Rules) -> Any:
    """Return a value of this type. ``rules`` draws those of the types that have invariants."""
    origin, parts = get_origin(kind), get_args(kind)
    if kind in rules:
        return rules[kind]()
    if origin is Literal:
        return chance.choice(parts)
    if origin in (Union, UnionType):
        return draw(chance, chance.choice(parts), rules)
    if origin is tuple and ... not in parts:
        return tuple(draw(chance, x, rules) for x in parts)
    if origin is not None:
        item = tuple.__class_getitem__(parts) if origin is dict else parts[0]
        return origin(draw(chance, item, rules) for _ in range(chance.choice((0, 1, 2, 5))))
    if issubclass(kind, Struct):
        fields = _fields_of(kind)
        return kind(**{x: draw(chance, fields[x], rules) for x in kind.__struct_fields__})
    return chance.choice(list(kind) if issubclass(kind, Enum) else SCALARS[kind])


SCALARS: dict[type, list[Any]] = {
    NoneType: [None],
    UnsetType: [UNSET],
    bool: [False, True],
    int: [0, 0, 1, 1, 2, 3, 4, 5, 8, 64, 1025, 1 << 33, (1 << 62) + 1],
    bytes: [b"", b"\0", b"a", b"ab", b"\xff" * 300],
    str: ["", "a", " A\n", "é" * 300],
}
