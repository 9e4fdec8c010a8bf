"""What a class declares about its data, beyond names: types, and the order of records and members.

Decoding ignores annotations, so an edit of a type would leave old values in place unnoticed.
Only types that have changed are checked: an annotation that was always wrong does no harm.
"""

from __future__ import annotations

import ast
import re
import typing
from collections import deque
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from enum import Enum
from types import SimpleNamespace, UnionType
from typing import Any

from msgspec import Struct

from .codec import is_record_or_enum_class, list_fields, read_instance_attributes
from .replicated_class import ReplicatedClass
from .source_analysis import parse_reachable_functions

__all__ = ["describe_order", "find_retyped_value", "list_types", "may_order_values", "show_type"]

COLLECTIONS = (list, tuple, deque, set, frozenset)
ORDERING = re.compile(r"sorted|sort|min|max|n(small|larg)est|heap\w+|bisect\w*|insort\w*")


def list_types(definition: ReplicatedClass[Any]) -> dict[str, Any]:
    """Return the type of each ``Record.field``, and of each ``.attribute`` of the class itself. An
    attribute without an annotation has the class of its initial value."""
    kind, initial = definition.kind, read_instance_attributes(definition.create_instance())
    own: dict[str, Any] = {
        name: (float if type(x) in (int, bool) else type(x)) | None
        for name, x in initial.items()
        if x is not None and type(x) is not type
    }
    for function, tree in parse_reachable_functions(kind, ["__init__"]).items():
        for x in ast.walk(tree):
            match x:
                case ast.AnnAssign(ast.Attribute(ast.Name("self"), name), annotation) if (
                    function.__qualname__.rpartition(".")[0]
                    in {c.__qualname__ for c in kind.__mro__}
                ):
                    written = SimpleNamespace(__annotations__={name: ast.unparse(annotation)})
                    own |= _read_hints(written, function.__globals__)
                case _:
                    pass
    found = {f".{name}": x for name, x in (own | _read_hints(kind)).items() if name in initial}
    for name, record in definition.codec.classes.items():
        if not issubclass(record, Enum):
            found |= {f"{name}.{field}": x for field, x in _read_hints(record).items()}
    return found


def _read_hints(owner: Any, names: dict[str, Any] | None = None) -> dict[str, Any]:
    with suppress(Exception):  # names that exist only for a type checker
        return typing.get_type_hints(owner, names)
    return {}


def show_type(hint: Any) -> str:
    text = hint.__name__ if isinstance(hint, type) else repr(hint)
    return re.sub(r"[\w<>]+\.(?=[\w<])| at 0x\w+", "", text)


def _conforms(value: Any, hint: Any) -> bool:
    cls, parts = typing.get_origin(hint) or hint, typing.get_args(hint)
    if cls in (typing.Union, UnionType):
        return any(_conforms(value, x) for x in parts)
    try:
        accepted: Any = (int, float) if cls is float else cls
        if not isinstance(value, accepted):
            return False
    except TypeError:  # such as Any, a type variable or a protocol
        return True
    if isinstance(value, Mapping):
        return all(all(map(_conforms, pair, parts)) for pair in value.items())
    if cls is tuple and parts and parts[-1] is not ...:
        return len(value) == len(parts) and all(map(_conforms, value, parts))
    return not (parts and type(value) in COLLECTIONS) or all(_conforms(x, parts[0]) for x in value)


def _list_places(instance: object) -> Iterator[tuple[str, Any]]:
    """Yield the attributes of an instance, and the fields of all records in them."""
    waiting: list[tuple[str, Any]] = [
        (f".{name}", x) for name, x in read_instance_attributes(instance).items()
    ]
    seen: set[int] = set()
    while waiting:
        place, x = waiting.pop()
        yield place, x
        if id(x) in seen or isinstance(x, Enum):
            continue
        seen.add(id(x))
        if is_record_or_enum_class(kind := type(x)):
            names = [name for name, _, _ in list_fields(kind)]
            waiting += [(f"{kind.__name__}.{name}", getattr(x, name, None)) for name in names]
        elif isinstance(x, Mapping):
            waiting += [("", part) for part in (*x, *x.values())]
        elif isinstance(x, COLLECTIONS):
            waiting += [("", part) for part in x]


def find_retyped_value(instance: object, changed: Mapping[str, Any]) -> tuple[str, Any] | None:
    """Return a place among ``changed`` whose value is not of its new type, and that value."""
    places = _list_places(instance) if changed else ()
    return next((x for x in places if x[0] in changed and not _conforms(x[1], changed[x[0]])), None)


def describe_order(kind: Any) -> list[str]:
    """List the fields that ``<`` compares, or the members from least to greatest; empty for a class
    without an order."""
    if issubclass(kind, Enum):
        with suppress(Exception):  # the user's `<` may raise anything
            return [x.name for x in sorted(typing.cast("Any", kind))]
        return []
    if issubclass(kind, Struct):
        is_ordered = kind.__struct_config__.order
    else:
        is_ordered = issubclass(kind, tuple) or kind.__dataclass_params__.order
    return [name for name, _, _ in list_fields(kind)] if is_ordered else []


def may_order_values(kind: type, command: str, records: Collection[type]) -> bool:
    """Guess from its source text whether a command sorts or compares records or members."""
    for tree in parse_reachable_functions(kind, [command], records).values():
        for x in ast.walk(tree):
            if isinstance(x, ast.Call):
                if ORDERING.fullmatch(ast.unparse(x.func).rpartition(".")[2]):
                    return True
            elif isinstance(x, ast.Compare):
                if any(isinstance(op, ast.Lt | ast.LtE | ast.Gt | ast.GtE) for op in x.ops):
                    if not any(isinstance(y, ast.Constant) for y in (x.left, *x.comparators)):
                        return True
    return False
