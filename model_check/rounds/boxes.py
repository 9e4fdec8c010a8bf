"""Show the guides any Python value, as a *box*: the value ``(descriptor, word)`` in the kernel's
heap.

The guides read a compiled value by the descriptor of its sort. A Python value has no declared sort,
so it and each of its parts carry their own. Nothing is ever read back from a box, so it may leave
out what the guides do not need.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Mapping
from enum import Enum
from typing import Any
from zlib import crc32

from ...spec.lang.values import Sort, SubsetOf, TotalOrder
from ..native.step import layout as at
from ..native.step.linking import Machine
from ..nodes.local_graph import LocalGraph
from ..nodes.values import record_field_names
from .kernel import memory as mem

__all__ = ["Boxes", "fields_of"]

MOST_DEPTH, MOST_ITEMS = 6, 256
"""Deeper parts of an object are ignored, and further items of a collection."""

Tree = tuple[int, int, tuple["Tree", ...]]
"""The kind of a descriptor, a number, and the parts. Trees can be sorted, and so give the members
of a set an order that is the same in every process."""
NOTHING: Tree = (mem.AS_NOTHING, 0, ())


def fields_of(value: Any) -> list[tuple[str, Any]] | None:
    """Return the attributes of a record or any other object; None if it has none."""
    if isinstance(value, Sort | Enum) or callable(value):
        return None
    cls: Any = type(value)
    if (names := record_field_names(cls)) is not None:
        return [(x, getattr(value, x, None)) for x in names]
    attributes = sorted([*getattr(value, "__dict__", ()), *getattr(cls, "__slots__", ())])
    return [(x, getattr(value, x, None)) for x in attributes] or None


def _hash_text(text: str) -> int:
    return crc32(text.encode(errors="surrogatepass"))


class Boxes:
    """The boxes for the numbered values of one instance."""

    def __init__(self, machine: Machine, graph: LocalGraph) -> None:
        self._machine, self._values = machine, graph.values
        self._roles = {type(x) for x in graph.ids}
        self._of_number: dict[tuple[int, str], int] = {}
        self._of_payload: dict[int, int] = {-1: 0}
        self._of_tree: dict[Tree, int] = {}
        self._open: list[int] = []

    def of_number(self, number: int, attribute: str = "") -> int:
        """Return the box of a value, or of one of its attributes."""
        if (box := self._of_number.get((number, attribute))) is None:
            value = self._values.copy(number)
            parts = dict(fields_of(value) or ()) if attribute else {"": value}
            for name, part in ({attribute: None} | parts).items():
                self._of_number[number, name] = self._store(self._describe(part))
            box = self._of_number[number, attribute]
        return box

    def of_payload(self, number: int) -> int:
        """Two values may look alike to the guides, so the box of an input has its number too."""
        if (payload := self._of_payload.get(number)) is None:
            items = self._machine.items(self.of_number(number))
            payload = self._of_payload[number] = self._machine.intern([*items, number])
        return payload

    def _describe(self, value: Any) -> Tree:
        cls = type(value)
        if cls is int or (cls is float and math.isfinite(value)):
            return mem.AS_NUMBER, max(-at.LARGEST, min(int(value), at.LARGEST)), ()
        if value is None:
            return mem.AS_OPTION, at.NONE, ()
        if isinstance(value, bool | Enum | str | bytes):
            return (
                mem.AS_MODE,
                _hash_text(repr(value.name if isinstance(value, Enum) else value)),
                (),
            )
        if cls in self._roles:
            return mem.AS_NODE, value.index, ((mem.AS_NOTHING, isinstance(value, TotalOrder), ()),)
        if isinstance(value, TotalOrder):
            return mem.AS_NUMBER, value.index, ()
        if isinstance(value, Sort) and not isinstance(value, SubsetOf):
            return mem.AS_ELEMENT, value.index, ((mem.AS_NOTHING, _hash_text(cls.__name__), ()),)
        if isinstance(value, Sort) or id(value) in self._open or len(self._open) > MOST_DEPTH:
            return NOTHING
        self._open.append(id(value))
        try:
            return self._describe_compound(value)
        finally:
            self._open.pop()

    def _describe_compound(self, value: Any) -> Tree:
        describe = self._describe
        if isinstance(value, Mapping):
            pairs = [(mem.AS_TUPLE, 0, (describe(k), describe(x))) for k, x in value.items()]
            return mem.AS_SET, 0, tuple(sorted(pairs)[:MOST_ITEMS])
        if isinstance(value, set | frozenset):
            return mem.AS_SET, 0, tuple(sorted(map(describe, value))[:MOST_ITEMS])
        if type(value) in (tuple, list, deque):
            return mem.AS_SEQUENCE, 0, tuple(map(describe, value))[:MOST_ITEMS]
        fields = tuple([describe(x) for _, x in fields_of(value) or ()])
        return mem.AS_RECORD, _hash_text(type(value).__name__), fields[:MOST_ITEMS]

    def _store(self, tree: Tree) -> int:
        if (box := self._of_tree.get(tree)) is None:
            intern, (kind, word, parts) = self._machine.intern, tree
            of_boxes = [self._machine.words[mem.BOX_SORT]]
            if kind in (mem.AS_NODE, mem.AS_ELEMENT):
                descriptor = intern([kind, parts[0][1]])
            elif kind in (mem.AS_SET, mem.AS_SEQUENCE, mem.AS_TUPLE):
                descriptor = intern([kind, *of_boxes * (2 if kind == mem.AS_TUPLE else 1)])
                word = intern([*map(self._store, parts)])
            elif kind == mem.AS_RECORD:
                descriptor, word = intern([kind]), intern([word, *map(self._store, parts)])
            else:
                descriptor = intern([kind])
            box = self._of_tree[tree] = intern([descriptor, word])
        return box
