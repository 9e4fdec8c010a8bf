"""Print the values of node code as they look in the user's Python.

A state stores a list as a tuple, and a dict as a set of pairs. The declared type tells them apart.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, get_args, get_origin

from ...spec.lang.errors import SpecError
from ...spec.lang.node import node_types
from ...spec.lang.nodes.life_cycle import field_hints
from ...spec.lang.stored_types import alternatives
from ...spec.lang.values import Map, Set, SubsetOf
from .value_formatting import is_record, record_fields, render, sort_key, sort_values

__all__ = ["declared_type", "format_fields", "format_value", "is_sequence", "list_fields"]

DEEPEST = 8
"""Parts below this depth are not shown, since a live object may refer to itself."""


def declared_type(node: Any, kind: str) -> Any:
    """Return the type of a node's ``message``, ``timer``, ``request`` or ``output``."""
    with suppress(SpecError):
        return getattr(node_types(type(node)), kind) or Any
    return Any


def is_sequence(value: Any) -> bool:
    """Whether a value is a list, a deque or a tuple that is no record."""
    return isinstance(value, tuple | list | deque) and not is_record(value)


def format_value(value: Any, hint: Any = Any, *, named: bool = False, depth: int = 0) -> str:
    """Format a value of a declared type. With ``named``, a record has the names of its fields.

    >>> format_value(frozenset({(2, (True,))}), dict[int, list[bool]] | None)
    '{2: [True]}'
    """
    if depth > DEEPEST:
        return "..."
    hint = _choose_alternative(value, hint)
    cls, arguments = get_origin(hint) or hint, get_args(hint)

    def show(part: Any, position: int = 0) -> str:
        inner = arguments[position] if position < len(arguments) else Any
        return format_value(part, inner, depth=depth + 1)

    if is_record(value):
        fields = format_fields(value, hint, depth=depth + 1)
        named = named or _is_object(value)
        parts = [f"{name}={x}" if named else x for name, x in fields.items()]
        return f"{type(value).__name__}({', '.join(parts)})"
    if (entries := _list_entries(value, cls)) is not None:
        entries.sort(key=lambda x: sort_key(x[0]))
        return "{" + ", ".join(f"{show(key)}: {show(x, 1)}" for key, x in entries) + "}"
    if isinstance(value, set | frozenset | Set) and not isinstance(value, SubsetOf):
        return "{" + ", ".join(map(show, sort_values(value))) + "}" if len(value) else "set()"
    if is_sequence(value):
        is_fixed = cls is tuple and ... not in arguments
        inside = ", ".join(show(x, i if is_fixed else 0) for i, x in enumerate(value))
        if cls in (list, deque) or not isinstance(value, tuple):
            return f"[{inside}]"
        return f"({inside},)" if len(value) == 1 else f"({inside})"
    return render(value)


def format_fields(record: Any, hint: Any = Any, *, depth: int = 1) -> dict[str, str]:
    """Format each field of a record."""
    hints = _hints_of(record, hint)
    return {k: format_value(x, hints.get(k, Any), depth=depth) for k, x in record_fields(record)}


def list_fields(node: Any, hint: Any = Any, prefix: str = "") -> Iterator[tuple[str, Any, Any]]:
    """Yield the name, value and type of each field of a node but ``me``. A mutable object in a
    field gives its own fields instead, such as ``library.term``. Its private ones are named as in
    its source: ``library.__term``, which Python stores as ``_Library__term``."""
    hints, mangling = _hints_of(node, hint), f"_{type(node).__name__.lstrip('_')}"
    for stored, value in record_fields(node)[0 if prefix else 1 :]:
        kind = _choose_alternative(value, hints.get(stored, Any))
        is_mangled = prefix and stored.startswith(f"{mangling}__")
        name = stored.removeprefix(mangling) if is_mangled else stored
        if _is_object(value) and record_fields(value) and prefix.count(".") < DEEPEST:
            yield from list_fields(value, kind, f"{prefix}{name}.")
        else:
            yield prefix + name, value, kind


def _is_object(value: Any) -> bool:
    """Whether this is a mutable dataclass, or the frozen copy that a search makes of an object."""
    if not is_record(value) or isinstance(value, tuple):
        return False
    is_copy = {*field_hints(type(value)).values()} == {object}
    return is_copy or not getattr(getattr(value, "__dataclass_params__", None), "frozen", True)


def _hints_of(record: Any, hint: Any) -> Mapping[str, Any]:
    """A frozen copy has the name of the declared class, but not its annotations."""
    return field_hints(_choose_alternative(record, hint)) or field_hints(type(record))


def _choose_alternative(value: Any, hint: Any) -> Any:
    """Return the member of a union to which a stored value belongs, or Any."""
    for kind in alternatives(hint):
        cls = get_origin(kind) or kind
        if not isinstance(cls, type):
            continue
        if is_record(value):
            fits = cls.__name__ == type(value).__name__
        elif is_sequence(value):
            fits = cls in (list, tuple, deque)
        else:
            is_collection = isinstance(value, set | frozenset | Set | dict | Map)
            fits = is_collection and issubclass(cls, set | frozenset | Set | Mapping | Map)
        if fits:
            return kind
    return type(value) if is_record(value) and not _is_object(value) else Any


def _list_entries(value: Any, cls: Any) -> list[tuple[Any, Any]] | None:
    """Return the entries of a dict. Without a declared type, pairs with names count as one."""
    if isinstance(value, dict | Map):
        return list(value.items())
    if not isinstance(value, frozenset) or not all(type(x) is tuple and len(x) == 2 for x in value):
        return None
    if cls is Any:
        names = {key for key, _ in value if type(key) is str}
        return list(value) if 0 < len(names) == len(value) else None
    return list(value) if issubclass(cls, Mapping | Map) else None
