"""A structural diff of two states, down to the entry, element or index that differs.

Every change is one line: ``place: old -> new`` for a replaced value, and ``place: + x`` or ``place:
- x`` for an element that was added to or removed from a collection.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

from ...spec.lang.network import Network
from ...spec.lang.values import Bag, Map, Set
from .node_steps import (
    format_cluster_element,
    is_cluster_state,
    is_map_of_nodes,
    omit_backups,
    render_named,
)
from .value_formatting import (
    element_multiplicities,
    is_record,
    record_fields,
    render,
    render_map_key,
    sort_values,
)

__all__ = ["diff_values", "differences", "format_whole_state"]

COLLECTIONS = (Set, frozenset, Bag, Network)
WHOLE = 32
"""A ``@record`` of at most this many characters is printed whole. Longer ones, and dataclasses, are
printed field by field."""


def differences(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[str]:
    """Return the changes from one state to another, field by field in order of declaration."""
    lines: list[str] = []
    for name, new in omit_backups(after).items():
        old = before.get(name)
        if is_cluster_state(after) and isinstance(new, COLLECTIONS) and old is not None:
            counts = element_multiplicities(old), element_multiplicities(new)
            lines += _diff_collections(name, *counts, partial(format_cluster_element, name))
        else:
            lines += diff_values(name, old, new)
    return lines


def diff_values(place: str, old: Any, new: Any) -> Iterator[str]:
    """Yield the changes at one place; nothing if the values are equal."""
    if type(old) is type(new) and old == new:
        return
    match old, new:
        case Map(), Map():
            entries = dict(old.items())
            for key, value in new.items():
                yield from diff_values(f"{place}[{render_map_key(key)}]", entries.get(key), value)
        case _ if (had := _as_dict_of_dataclasses(old)) and (
            had.keys() == (has := _as_dict_of_dataclasses(new)).keys()
        ):
            for key in sort_values(has):
                yield from diff_values(f"{place}[{render_map_key(key)}]", had[key], has[key])
        case _ if isinstance(old, COLLECTIONS) and isinstance(new, COLLECTIONS):
            yield from _diff_collections(
                place, element_multiplicities(old), element_multiplicities(new)
            )
        case tuple(), tuple() if not is_record(new):
            yield from _diff_sequences(place, old, new)
        case _ if is_record(new) and type(old) is type(new) and not _are_short_records(old, new):
            for (name, was), (_, becomes) in zip(
                record_fields(old), record_fields(new), strict=True
            ):
                yield from diff_values(f"{place}.{name}", was, becomes)
        case _:
            yield f"{place}: {render(old)} -> {render(new)}"


def _is_plain_dataclass(value: Any) -> bool:
    """Whether this is a dataclass or the like, and not a ``@record``, which has our own repr."""
    return is_record(value) and getattr(type(value).__repr__, "__module__", "") != Map.__module__


def _as_dict_of_dataclasses(pairs: Any) -> dict[Any, Any]:
    """Return the dict that is stored as this set of pairs; empty if it is any other value."""
    is_dict = isinstance(pairs, frozenset) and all(
        type(x) is tuple and len(x) == 2 and _is_plain_dataclass(x[1]) for x in pairs
    )
    return dict(pairs) if is_dict and len(dict(pairs)) == len(pairs) else {}


def _are_short_records(old: Any, new: Any) -> bool:
    return not _is_plain_dataclass(new) and max(len(render(old)), len(render(new))) <= WHOLE


def _diff_collections(
    place: str, old: Mapping[Any, int], new: Mapping[Any, int], show: Callable[[Any], str] = render
) -> Iterator[str]:
    for x in sort_values(old):
        if new.get(x, 0) < old[x]:
            yield f"{place}: - {show(x)}{_copies_suffix(old[x] - new.get(x, 0), new.get(x, 0))}"
    for x in sort_values(new):
        if old.get(x, 0) < new[x]:
            yield f"{place}: + {show(x)}{_copies_suffix(new[x] - old.get(x, 0), new[x])}"


def _copies_suffix(moved: int, now: int) -> str:
    """Say how many copies were added or removed and how many there are now, where it is not one."""
    times = f" x{moved}" if moved > 1 else ""
    return f"{times} (now {now})" if now > 1 else times


def _diff_sequences(place: str, old: tuple[Any, ...], new: tuple[Any, ...]) -> Iterator[str]:
    """Yield the elements that were replaced, and then those removed or appended at the end.

    Removing the head of a queue is one line, and not a shift of every element.
    """
    if old and old[1:] == new:
        yield f"{place}: - [0] {render(old[0])}"
        return
    for i, (was, becomes) in enumerate(zip(old, new, strict=False)):
        yield from diff_values(f"{place}[{i}]", was, becomes)
    for i in range(len(new), len(old)):
        yield f"{place}: - [{i}] {render(old[i])}"
    for i in range(len(old), len(new)):
        yield f"{place}: + [{i}] {render(new[i])}"


def format_whole_state(state: Mapping[str, Any]) -> list[str]:
    """Return a whole state, one line for each field. A constant map shows its value once."""
    state = omit_backups(state)
    lines = [f"{name} = {_render_collapsing_constant_map(value)}" for name, value in state.items()]
    for at, (name, value) in reversed([*enumerate(state.items())]):
        if is_map_of_nodes(value) and is_cluster_state(state):
            lines[at : at + 1] = [f"{name}[{k}] = {render_named(x)}" for k, x in value.items()]
    return lines


def _render_collapsing_constant_map(value: Any) -> str:
    if isinstance(value, Map):
        values = [v for _, v in value.items()]
        if len(values) > 1 and all(type(v) is type(values[0]) and v == values[0] for v in values):
            return f"{{every key: {render(values[0])}}}"
    return render(value)
