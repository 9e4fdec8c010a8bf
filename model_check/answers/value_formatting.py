"""Print the values of a specification in Python deterministically.

Python prints a frozenset in an arbitrary order. Here elements are ordered by :func:`sort_key`, so
that two runs print the same counterexample, byte for byte.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any

from ...spec.lang.network import Network
from ...spec.lang.values import Bag, Map, Set, Sort, SubsetOf

__all__ = [
    "element_multiplicities",
    "is_record",
    "messages_in_flight",
    "record_fields",
    "render",
    "render_call",
    "render_elements",
    "render_map_key",
    "sort_key",
    "sort_values",
]  # fmt: skip


def is_record(value: object) -> bool:
    """Whether the value is an instance of a ``@record`` class, such as a message or a log entry."""
    return is_dataclass(value) and not isinstance(value, type)


def record_fields(record: Any) -> list[tuple[str, Any]]:
    """Return the fields of a record with their values, in the order of their declaration."""
    return [(f.name, getattr(record, f.name)) for f in fields(record)]


def sort_key(value: Any) -> tuple[Any, ...]:
    """Return a key that orders all values totally: by kind, and then by content.

    None comes first, then bools, ints, members of enumerations, elements of sorts (by number),
    subsets, records (by class name, then field by field), tuples and sets (by length first).
    """
    match value:
        case None:
            return (0,)
        case bool():
            return (1, value)
        case int():
            return (2, value)
        case Enum():
            return (3, type(value).__name__, list(type(value)).index(value))
        case SubsetOf():
            return (5, type(value).__name__, tuple(map(sort_key, value)))
        case Sort():
            return (4, type(value).__name__, value.index)
        case tuple() if not is_record(value):
            return (7, len(value), tuple(map(sort_key, value)))
        case frozenset():
            return (8, len(value), tuple(sorted(map(sort_key, value))))
        case _ if is_record(value):
            return (6, type(value).__name__, tuple(sort_key(v) for _, v in record_fields(value)))
        case _:
            return (9, type(value).__name__, repr(value))


def sort_values(values: Iterable[Any]) -> list[Any]:
    """Return the values sorted by :func:`sort_key`."""
    return sorted(values, key=sort_key)


def messages_in_flight(network: Network[Any]) -> Iterator[tuple[Any, int]]:
    """Yield every message in a network with its number of copies, including queued ones."""
    counts: dict[Any, int] = dict(network._bag)
    for queue in network._queues.values():
        for message in queue:
            counts[message] = counts.get(message, 0) + 1
    for message in sort_values(counts):
        yield message, counts[message]


def element_multiplicities(collection: Any) -> dict[Any, int]:
    """Count each element of a set, bag or network."""
    match collection:
        case Network():
            return dict(messages_in_flight(collection))
        case Bag():
            return {x: collection.count(x) for x in collection}
        case _:
            return dict.fromkeys(collection, 1)


def render(value: Any) -> str:
    """Format a value as a specification would write it: ``Promise(a1, b0, None)``."""
    match value:
        case None | bool() | int():
            return str(value)
        case Enum():
            return value.name
        case SubsetOf():
            return "{" + ", ".join(map(render, value)) + "}"
        case tuple() if not is_record(value):
            return "(" + ", ".join(map(render, value)) + (",)" if len(value) == 1 else ")")
        case Network() if value._queues:
            queues = sorted(value._queues.items(), key=lambda item: sort_key(item[0]))
            shown = (f"{render(s)}->{render(d)}: {render(queue)}" for (s, d), queue in queues)
            return "{" + ", ".join(shown) + "}"
        case frozenset() | Set() | Bag() | Network():
            return "{" + ", ".join(render_elements(value)) + "}"
        case Map():
            return (
                "{" + ", ".join(f"{render_map_key(k)}: {render(v)}" for k, v in value.items()) + "}"
            )
        case _ if is_record(value):
            return render_call(type(value).__name__, (v for _, v in record_fields(value)))
        case _:
            return repr(value)


def render_map_key(key: Any) -> str:
    """Format a key as it appears between the brackets of ``log[s1, 2]``."""
    return ", ".join(map(render, key)) if type(key) is tuple else render(key)


def render_call(name: str, arguments: Iterable[Any]) -> str:
    """Format an action with its arguments, or a record with its fields."""
    return f"{name}({', '.join(map(render, arguments))})"


def render_elements(collection: Any) -> list[str]:
    """Format the elements of a set, bag or network in order, with their counts if above one."""
    counts = element_multiplicities(collection)
    return [render(x) + f" x{counts[x]}" * (counts[x] != 1) for x in sort_values(counts)]
