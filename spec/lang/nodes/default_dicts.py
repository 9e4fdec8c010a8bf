"""Find the fields of a node that are a ``defaultdict``. A state stores them as plain dicts."""

from __future__ import annotations

import dataclasses
from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress
from typing import Any

from .description import is_node_class

__all__ = ["default_dicts_of", "list_default_dicts", "write_empty_value"]

EMPTY = {
    bool: "False", dict: "{}", frozenset: "frozenset()", int: "0", list: "[]", set: "set()",
    tuple: "()",
}  # fmt: skip
"""The built-in factories, and the text of what each makes."""


def write_empty_value(factory: Any) -> str | None:
    """Return the text of what a factory makes, if it is one of those or a dataclass."""
    if not isinstance(factory, type):
        return None
    return f"{factory.__name__}()" if dataclasses.is_dataclass(factory) else EMPTY.get(factory)


def default_dicts_of(cls: Any) -> dict[str, type]:
    """Return the factory of each field of a node class that starts as an empty defaultdict."""
    found: dict[str, Any] = {}
    for f in dataclasses.fields(cls) if is_node_class(cls) else ():
        with suppress(Exception):  # of the user's factory, which is reported when a node starts
            first = f.default_factory() if callable(f.default_factory) and _may_make(f) else None
            if (
                type(first) is defaultdict
                and not first
                and write_empty_value(first.default_factory)
            ):
                found[f.name] = first.default_factory
    return found


def _may_make(f: dataclasses.Field[Any]) -> bool:
    """Only a factory that has a defaultdict, or names that class, is worth a call."""
    names = getattr(getattr(f.default_factory, "__code__", None), "co_names", ())
    return "defaultdict" in names or type(getattr(f.default_factory, "value", None)) is defaultdict


def list_default_dicts(classes: Iterable[Any]) -> dict[str, type]:
    """Return those of :func:`default_dicts_of` that some classes all share."""
    first, *others = [*map(default_dicts_of, classes)] or [{}]
    return {name: x for name, x in first.items() if all(y.get(name) is x for y in others)}
