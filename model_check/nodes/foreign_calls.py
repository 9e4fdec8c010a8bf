"""Say what a function that is not recompiled may do with a set that it is given.

The lists name the functions that cannot observe the order of a set. Any other may.
"""

from __future__ import annotations

import sys
from collections import deque
from enum import Enum, auto
from functools import cache, partial
from types import BuiltinFunctionType, FunctionType, MethodDescriptorType, MethodType
from typing import Any

__all__ = ["Use", "use_of_sets"]


class Use(Enum):
    NONE = auto()
    """It only stores or compares sets, or it is recompiled."""
    ITERATES = auto()
    ITERATES_FIRST = auto()
    """It iterates over its first argument, and may return or store the others."""
    FLATTENS = auto()
    """It also iterates over the elements of its first argument."""
    APPLIES = auto()
    """It iterates, and calls a function among its arguments with the elements."""
    FOLDS = auto()
    """Likewise, but its third argument is a first result, which the function may change."""
    CHOOSES = auto()
    """It iterates only if it has a single argument."""
    SHOWS = auto()
    """It turns its arguments into text or bytes, with the sets at any depth."""


BLIND_MODULES = frozenset({
    "bisect", "contextlib", "copy", "dataclasses", "enum", "logging", "operator", "queue", "types",
    "typing", "warnings", "weakref",
})  # fmt: skip
BLIND_NAMES = frozenset({
    "all", "any", "bool", "callable", "dir", "eval", "exec", "frozenset", "getattr", "hasattr",
    "hash", "id", "isinstance", "len", "next", "partial", "print", "range", "replace", "set",
    "setattr", "super", "type", "vars", "force_setattr", "namedtuple", "repeat",
    "append", "appendleft", "count", "get", "index", "insert", "move_to_end", "pop", "remove",
    "setdefault", "heappush", "heappushpop", "heapreplace", "_replace", "__setattr__",
    "__setitem__", "__contains__",
})  # fmt: skip
USES = {
    **dict.fromkeys(("from_iterable", "dict", "OrderedDict"), Use.FLATTENS),
    **dict.fromkeys(("map", "starmap", "accumulate"), Use.APPLIES),
    **dict.fromkeys(("fromkeys", "sum"), Use.ITERATES_FIRST),
    "reduce": Use.FOLDS,
    **dict.fromkeys(("min", "max"), Use.CHOOSES),
    **dict.fromkeys(("str", "repr", "ascii", "format", "format_map", "pformat"), Use.SHOWS),
    **dict.fromkeys(("saferepr", "substitute", "safe_substitute", "to_builtins"), Use.SHOWS),
    **dict.fromkeys(("dumps", "dump", "encode", "packb"), Use.SHOWS),
}


def use_of_sets(function: Any) -> Use:
    kind: type = type(function)
    if kind is MethodType:
        return use_of_sets(function.__func__)
    if kind is FunctionType:
        return _look_up(function.__module__ or "", function.__name__, is_python=True)
    if kind is BuiltinFunctionType or kind is MethodDescriptorType:
        owner = function.__self__ if kind is BuiltinFunctionType else function.__objclass__
        if isinstance(owner, set | frozenset) or owner is set or owner is frozenset:
            return Use.NONE
        module = getattr(function, "__module__", None) or "builtins"
        return _look_up(module, function.__name__, is_python=False)
    if isinstance(function, type):
        is_container = issubclass(function, list | tuple | dict | deque)
        use = _look_up(function.__module__, function.__name__, is_python=True)
        inherits = use is Use.NONE and is_container and not hasattr(function, "_fields")
        return Use.ITERATES if inherits else use
    return use_of_sets(function.func) if kind is partial else Use.NONE


@cache
def _look_up(module: str, name: str, *, is_python: bool) -> Use:
    package = module.partition(".")[0]
    if is_python and package not in sys.stdlib_module_names:
        return Use.NONE
    if package.lstrip("_") in BLIND_MODULES or name in BLIND_NAMES:
        return Use.NONE
    return USES.get(name, Use.ITERATES)
