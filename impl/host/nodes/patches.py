"""Patches of a node's durable fields, in their JSON form: computing them, and replaying them.

A patch is a list of edits ``[path, verb, *operands]``. A step of a path is the name of a field, an
index, or ``[key]`` for the entry of a mapping.

| verb | operands | the path leads to |
|---|---|---|
| ``put`` | a value | the place to set |
| ``drop`` | | the entry to remove |
| ``splice`` | an index, a number of items to remove there, items to insert | a sequence |
| ``update`` | elements to remove, elements to add | a set |
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from itertools import compress, count, groupby
from operator import eq, is_not
from typing import Any, Union

from ....model_check.observed.logs.typed_json import (
    MAPPINGS,
    SEQUENCES,
    SETS,
    TypedJson,
    field_types,
    split_type,
)
from .tracked import ABSENT

__all__ = ["Differ", "Edit", "Path", "alternative_of", "keeps_order", "replay_patches"]

Path = tuple[Any, ...]
Edit = tuple[Any, ...]

BLOCK = 4096
"""Sequences are compared in blocks of this many items, at the speed of ``==`` on lists."""


def alternative_of(value: Any, kind: Any) -> Any:
    """Return the member of a union that a container or record belongs to; otherwise ``kind``."""
    cls, options = split_type(kind)
    if cls is not Union:
        return kind
    fitting = []
    for option in options:
        own = split_type(option)[0]
        family = next((x for x in (SETS, MAPPINGS) if own in x), own)
        if own is not Any and isinstance(family, type | tuple) and isinstance(value, family):
            fitting.append(option)
    return fitting[0] if len(fitting) == 1 else kind


def keeps_order(old: Any, new: Any) -> bool:
    """Return whether the keys that two mappings share come first in the new one, in their order."""
    keys = dict.fromkeys(new.keys())
    return all(map(eq, filter(keys.__contains__, old.keys()), keys))


class Differ:
    """Computes edits. Unless ``trusts_equality``, only identical items count as unchanged, since
    some record has its own ``==``.

    **Errors** ValueError for a new value that is not of its type.
    """

    def __init__(self, values: TypedJson, *, trusts_equality: bool) -> None:
        self.encode, self.trusts_equality = values.encode, trusts_equality
        self.is_padded = values.is_padded

    def between(self, old: Any, new: Any, kind: Any, path: Path) -> Iterator[Edit]:
        """Yield the edits that turn one value into another."""
        if old is new:
            return
        if new is ABSENT:
            yield path, "drop"
            return
        own = alternative_of(new, kind)
        cls, parts = split_type(own)
        fields = field_types(own)
        if old is ABSENT or alternative_of(old, kind) is not own:
            yield path, "put", self.encode(new, kind)
        elif fields is not None and type(old) is type(new) is cls:
            for name, part in fields.items():
                yield from self.between(getattr(old, name), getattr(new, name), part, (*path, name))
        elif cls is tuple and (self.is_padded(old, own) or self.is_padded(new, own)):
            if type(old) is type(new) and old.padding == new.padding and old.filler is new.filler:
                yield from self.between(old.rest, new.rest, own, (*path, "rest"))
            else:
                yield path, "put", self.encode(new, kind)
        elif cls in SEQUENCES and isinstance(new, cls) and (cls is not tuple or parts[-1] is ...):
            yield from self.of_splice(0, _sliceable(old), _sliceable(new), parts[0], path)
        elif cls is tuple and isinstance(new, tuple) and len(new) == len(parts):
            for i, part in enumerate(parts):
                yield from self.between(old[i], new[i], part, (*path, i))
        elif cls in SETS and isinstance(new, SETS):
            before, after = frozenset(old), frozenset(new)
            yield from self.of_set(before - after, after - before, parts[0], path)
        elif cls in MAPPINGS and isinstance(new, MAPPINGS) and keeps_order(old, new):
            earlier = dict(old.items())
            changed = [(k, y, x) for k, x in new.items() if (y := earlier.pop(k, ABSENT)) is not x]
            changed += [(key, x, ABSENT) for key, x in earlier.items()]
            yield from self.of_entries(changed, parts, path)
        elif cls in MAPPINGS:
            yield path, "put", self.encode(new, kind)
        elif (data := self.encode(new, kind)) != self.encode(old, kind) or type(old) is not type(
            new
        ):
            yield path, "put", data

    def of_entries(
        self, changed: Iterable[tuple[Any, Any, Any]], types: Sequence[Any], path: Path
    ) -> Iterator[Edit]:
        """Yield the edits of a mapping, given each key with its old and its new value."""
        for key, old, new in changed:
            if old is not new:
                yield from self.between(old, new, types[1], (*path, [self.encode(key, types[0])]))

    def of_set(
        self, removed: Iterable[Any], added: Iterable[Any], kind: Any, path: Path
    ) -> Iterator[Edit]:
        operands = [[self.encode(x, kind) for x in some] for some in (removed, added)]
        if any(operands):
            yield path, "update", *operands

    def of_splice(self, start: int, old: Any, new: Any, kind: Any, path: Path) -> Iterator[Edit]:
        """Yield the edits that replace the items ``old`` at ``start``. The items that stay at
        either end are left out, also if the first ones were dropped, as by compacting a log."""
        same = self._count_common(old, new)
        if not same and old and new:
            dropped = next((i for i, x in enumerate(old) if x is new[0]), 0)
            if dropped:
                yield path, "splice", start, dropped, []
                old = old[dropped:]
                same = self._count_common(old, new)
        old, new = old[same:], new[same:]
        tail = self._count_common(old[::-1], new[::-1])
        if len(old) > tail or len(new) > tail:
            added = self._encode_items(new[: len(new) - tail], kind)
            yield path, "splice", start + same, len(old) - tail, added

    def _encode_items(self, items: Sequence[Any], kind: Any) -> list[Any]:
        """Encode each item. A run of one object, such as the placeholders of a compacted log, is
        encoded only once."""
        encoded: list[Any] = []
        for _, group in groupby(items, id):
            run = list(group)
            encoded += [self.encode(run[0], kind)] * len(run)
        return encoded

    def _count_common(self, a: Any, b: Any) -> int:
        """Return a number of leading items that are the same in both."""
        at, end = 0, min(len(a), len(b))
        while self.trusts_equality and at < end and a[at : at + BLOCK] == b[at : at + BLOCK]:
            at += BLOCK
        differences = compress(count(at), map(is_not, a[at:end], b[at:end]))
        return next(differences, end)


def _sliceable(items: Any) -> Any:
    return items if isinstance(items, list | tuple) else list(items)


class _Keyed:
    """A set or mapping during a replay. ``items`` has its elements, or its ``[key, value]`` pairs,
    by the JSON text of the element or key."""

    def __init__(self, data: Any, *, is_set: bool) -> None:
        listed = map(list, data.items()) if isinstance(data, dict) else data
        self.items: dict[str, Any] = {json.dumps(x if is_set else x[0]): x for x in listed}


def replay_patches(text: str, patches: Iterable[str]) -> str:
    """Apply patches to a JSON text. It needs no types, so it also serves a class that has changed.

    **Errors** ValueError, LookupError or TypeError if a patch does not fit.
    """
    root = [json.loads(text)]
    for patch in patches:
        for path, verb, *operands in json.loads(patch):
            _apply(root, path, verb, operands)
    return json.dumps(root[0], default=lambda x: list(x.items.values()))


def _apply(root: list[Any], path: list[Any], verb: str, operands: list[Any]) -> None:
    owner: Any = root
    slot: Any = 0

    def keyed(*, is_set: bool) -> dict[str, Any]:
        if not isinstance(owner[slot], _Keyed):
            owner[slot] = _Keyed(owner[slot], is_set=is_set)
        items: dict[str, Any] = owner[slot].items
        return items

    for depth, step in enumerate(path, 1):
        if not isinstance(step, list):
            owner, slot = owner[slot], step
        elif verb == "drop" and depth == len(path):
            del keyed(is_set=False)[json.dumps(step[0])]
        else:
            owner, slot = keyed(is_set=False).setdefault(json.dumps(step[0]), [step[0], None]), 1
    if verb == "put":
        owner[slot] = operands[0]
    elif verb == "splice":
        start, removed, added = operands
        owner[slot][start : start + removed] = added
    elif verb == "update":
        elements = keyed(is_set=True)
        for x in operands[0]:
            del elements[json.dumps(x)]
        elements.update((json.dumps(x), x) for x in operands[1])
    elif verb != "drop":
        raise ValueError(f"there is no edit {verb!r}")
