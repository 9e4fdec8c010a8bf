"""Containers that log their changes: a write barrier, as in a generational garbage collector.

Each is a subclass without state of its own. A change is logged only while a :class:`WriteLog` is
active, and only for an object that the log watches.
"""

from __future__ import annotations

import dis
import operator
from collections import Counter, deque
from collections.abc import Callable, Container, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from itertools import islice, pairwise
from types import CodeType, MethodDescriptorType
from typing import Any, NamedTuple

from ....spec.lang.callees import named_objects, names_in, reachable_functions
from ....spec.lang.values import Map, Set

__all__ = ["ABSENT", "TRACKED", "Splice", "WriteLog", "items_between", "may_bypass_barrier"]

ABSENT: Any = object()
"""The earlier value of a key that was not there."""


class Splice(NamedTuple):
    """One change of a sequence: from ``start`` on, the ``removed`` items gave way to ``added``."""

    start: int
    removed: list[Any]
    added: list[Any]


class WriteLog:
    """The changes of one step, by the ``id`` of the changed object.

    ``splices`` has those of sequences, in order. ``earlier`` has the value before the step of each
    written key of a mapping or field of a record; for an element of a set it is True or ABSENT.
    ``returned`` has the keys that were written while they were absent, after an earlier write.
    """

    def __init__(self, watched: Container[int]) -> None:
        self.watched = watched
        self.splices: dict[int, list[Splice]] = {}
        self.earlier: dict[int, dict[Any, Any]] = {}
        self.returned: dict[int, set[Any]] = {}

    @contextmanager
    def recording(self, record_classes: Iterable[type[Any]]) -> Iterator[None]:
        """Log the changes inside the block, including assignments to records of these classes."""
        own = {cls: vars(cls).get("__setattr__") for cls in record_classes}
        for cls, assign in [(cls, cls.__setattr__) for cls in own]:
            cls.__setattr__ = _logging_keys(assign, _first_argument, _read_field)
        token = _active.set(self)
        try:
            yield
        finally:
            _active.reset(token)
            for cls, original in own.items():
                if original is None:
                    del cls.__setattr__
                else:
                    cls.__setattr__ = original


_active: ContextVar[WriteLog | None] = ContextVar("write log", default=None)


def _log_of(changed: object) -> WriteLog | None:
    log = _active.get()
    return log if log is not None and id(changed) in log.watched else None


# --------------------------------------------------------------------------------- sequences
def items_between(items: Any, start: int, stop: int) -> list[Any]:
    """Slice a list, tuple or deque. A deque is read from its nearer end."""
    if not isinstance(items, deque):
        return list(items[start:stop])
    if start < len(items) - stop:
        return list(islice(items, start, stop))
    return list(islice(reversed(items), len(items) - stop, len(items) - start))[::-1]


def _everything(items: Any, *_: Any) -> tuple[int, int]:
    return 0, len(items)


def _end(items: Any, *_: Any) -> tuple[int, int]:
    return len(items), len(items)


def _front(*_: Any) -> tuple[int, int]:
    return 0, 0


def _indexed(items: Any, index: Any = -1, *_: Any) -> tuple[int, int]:
    if not isinstance(index, slice):
        at = range(len(items))[index]
        return at, at + 1
    start, stop, step = index.indices(len(items))
    return (start, max(start, stop)) if step == 1 else _everything(items)


WINDOWS: dict[str, Callable[..., tuple[int, int]]] = {
    **dict.fromkeys(("append", "extend", "__iadd__"), _end),
    **dict.fromkeys(("appendleft", "extendleft"), _front),
    **dict.fromkeys(("pop", "__setitem__", "__delitem__"), _indexed),
    **dict.fromkeys(("clear", "sort", "reverse", "rotate", "__imul__"), _everything),
    "popleft": lambda items: _indexed(items, 0),
    "remove": lambda items, x: _indexed(items, items.index(x)),
    "insert": lambda items, at, _: _indexed(items, slice(at, at)),
}
"""For each method of a list or deque, the items that a call replaces."""


def _logging_splice(method: Any, window: Callable[..., tuple[int, int]]) -> Any:
    def mutate(items: Any, *arguments: Any, **keywords: Any) -> Any:
        if (log := _log_of(items)) is None:
            return method(items, *arguments, **keywords)
        try:
            start, stop = window(items, *arguments)
        except (IndexError, TypeError, ValueError):  # the method raises its own error
            start, stop = _everything(items)
        removed, after = items_between(items, start, stop), len(items) - stop
        try:
            return method(items, *arguments, **keywords)
        finally:
            added = items_between(items, start, len(items) - after)
            log.splices.setdefault(id(items), []).append(Splice(start, removed, added))

    return mutate


def _tracked_sequence(base: type[Any]) -> type[Any]:
    methods = {
        name: _logging_splice(getattr(base, name), window)
        for name, window in WINDOWS.items()
        if hasattr(base, name)
    }
    return type(base.__name__, (base,), {"__slots__": (), **methods})


# ------------------------------------------------------------------ mappings, sets and records
def _first_argument(_: Any, *arguments: Any) -> Iterable[Any]:
    return arguments[:1]


def _own_keys(owner: Any, *_: Any) -> Iterable[Any]:
    return list(owner)


def _other_keys(_: Any, *others: Any) -> Iterable[Any]:
    return [key for other in others for key in other]


def _read_entry(mapping: Any, key: Any) -> Any:
    return (mapping._entries if isinstance(mapping, Map) else mapping).get(key, ABSENT)


def _read_element(elements: Any, x: Any) -> Any:
    return x in elements or ABSENT


def _read_field(record: Any, name: str) -> Any:
    return getattr(record, name, ABSENT)


def _logging_keys(method: Any, keys: Callable[..., Iterable[Any]], read: Any) -> Any:
    def mutate(owner: Any, *arguments: Any) -> Any:
        if (log := _log_of(owner)) is not None:
            earlier = log.earlier.setdefault(id(owner), {})
            for key in keys(owner, *arguments):
                if key not in earlier:
                    earlier[key] = read(owner, key)
                elif read(owner, key) is ABSENT:
                    log.returned.setdefault(id(owner), set()).add(key)
        return method(owner, *arguments)

    return mutate


def _keyed_methods(base: Any, read: Any, **names: str) -> dict[str, Any]:
    """Wrap the methods that write the ``first`` argument, the ``own`` keys, or those of others."""
    keys = {"first": _first_argument, "own": _own_keys, "others": _other_keys}
    return {"__slots__": ()} | {
        name: _logging_keys(getattr(base, name), keys[which], read)
        for which, listed in names.items()
        for name in listed.split()
    }


def _update_dict(entries: Any, /, *arguments: Any, **keywords: Any) -> None:
    for key, value in dict(*arguments, **keywords).items():
        _Dict.__setitem__(entries, key, value)


def _merge_dict(entries: Any, other: Any) -> Any:
    _update_dict(entries, other)
    return entries


def _pop_item(entries: Any) -> tuple[Any, Any]:
    if not entries:
        return dict.popitem(entries)
    key = next(reversed(entries))
    return key, entries.pop(key)


def _pop_element(elements: Any) -> Any:
    x = set.pop(elements)
    if (log := _log_of(elements)) is not None:
        log.earlier.setdefault(id(elements), {}).setdefault(x, True)
    return x


def _with_iterables(in_place: Callable[[Any, Any], Any]) -> Any:
    def mutate(elements: Any, *others: Iterable[Any]) -> None:
        for other in others:
            in_place(elements, set(other))

    return mutate


_Dict: Any = type(
    "dict",
    (dict,),
    _keyed_methods(dict, _read_entry, first="__setitem__ __delitem__ pop setdefault", own="clear")
    | {"update": _update_dict, "__ior__": _merge_dict, "popitem": _pop_item},
)
_SET_METHODS = _keyed_methods(
    set,
    _read_element,
    first="add discard remove",
    own="clear __iand__",
    others="__ior__ __isub__ __ixor__",
) | {
    "pop": _pop_element,
    "update": _with_iterables(operator.ior),
    "difference_update": _with_iterables(operator.isub),
    "intersection_update": _with_iterables(operator.iand),
    "symmetric_difference_update": _with_iterables(operator.ixor),
    "__repr__": lambda elements: repr(set(elements)),
}

TRACKED: dict[Any, Any] = {
    list: _tracked_sequence(list),
    deque: _tracked_sequence(deque),
    dict: _Dict,
    Counter: type("Counter", (Counter, _Dict), {}),  # it writes through `super()`
    set: type("set", (set,), _SET_METHODS),
    Map: type("Map", (Map,), _keyed_methods(Map, _read_entry, first="__setitem__")),
    Set: type("Set", (Set,), _keyed_methods(Set, _read_element, first="add discard")),
}
"""The subclass of each mutable container."""


def may_bypass_barrier(cls: type[Any]) -> bool:
    """Guess whether a class changes containers or records without calling their own methods."""
    mutators = {*WINDOWS, *vars(_Dict), *_SET_METHODS}
    for function in reachable_functions(cls):
        if {"heapq", "vars", "__dict__", "__setattr__"} & {*names_in(function.__code__)}:
            return True
        for x in named_objects(function):
            if getattr(x, "__module__", "") == "_heapq" or isinstance(x, MethodDescriptorType):
                return True
        codes = [function.__code__]
        for body in codes:  # the list grows during iteration
            codes += [x for x in body.co_consts if isinstance(x, CodeType)]
            for a, b in pairwise(x.argval for x in dis.get_instructions(body)):
                if a in ("list", "deque", "dict", "set") and isinstance(b, str) and b in mutators:
                    return True
    return False
