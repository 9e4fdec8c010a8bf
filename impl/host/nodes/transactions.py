"""Run each handler as a transaction on its node's fields, at a cost that follows what it changes.

Between steps, the mutable objects of a node form a tree of :mod:`.tracked` containers and records.
The write log of a step serves to undo it, or to compute its :mod:`.patches`. What the step has put
into the tree is then copied, so that no two places share an object, as in the cluster model.
"""

from __future__ import annotations

import copy
import json
from collections import deque
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from itertools import count, islice, permutations
from operator import is_not
from typing import Any, Union

from msgspec import Struct
from msgspec.structs import force_setattr

from ....model_check.observed.logs.typed_json import MAPPINGS, SETS, field_types, split_type
from ....spec.lang.values import Map
from .patches import Differ, Edit, Path, alternative_of, keeps_order
from .schema import has_own_equality, reachable_types
from .tracked import ABSENT, TRACKED, Splice, WriteLog, items_between
from .tree_check import Departure, find_departures

__all__ = ["NodeFields", "defeats_patches"]


def _is_mutable(cls: Any) -> bool:
    if cls in TRACKED:
        return True
    options = getattr(cls, "__dataclass_params__", getattr(cls, "__struct_config__", None))
    return options is not None and not options.frozen


@cache
def _holds_mutable(kind: Any) -> bool:
    return any(_is_mutable(split_type(x)[0]) for x in reachable_types([kind]))


def defeats_patches(kind: Any) -> bool:
    """Return whether a key may be stored differently from an equal one, or the class of a mutable
    value may fit two members of a union."""
    cls, parts = split_type(kind)
    if cls in (*SETS, *MAPPINGS):
        return any(map(has_own_equality, reachable_types(parts[:1])))
    for one, other in permutations(parts if cls is Union else (), 2):
        own, base = split_type(one)[0], split_type(other)[0]
        family: Any = next((x for x in (SETS, MAPPINGS) if base in x), base)
        if _holds_mutable(one) and isinstance(own, type) and isinstance(family, type | tuple):
            if issubclass(own, family):
                return True
    return False


@dataclass(slots=True, eq=False)
class _Place:
    """An object of the tree, under ``key`` in its ``parent``. ``children`` has the ``id`` of each
    part that is in the tree too. ``ranks`` numbers the keys of a dict in their order."""

    value: Any
    kind: Any
    parent: _Place | None
    key: Any
    is_durable: bool
    depth: int
    children: set[int] = field(default_factory=set)
    ranks: dict[Any, int] = field(default_factory=dict)


class NodeFields:
    """The fields of one node, whose types are ``kinds``.

    If ``distrusts_barrier``, the handlers may change a container without calling its methods, as
    ``heapq`` does. Each step then compares all containers with copies.
    """

    def __init__(
        self,
        node: Any,
        kinds: Mapping[str, Any],
        durable: Mapping[str, Any],
        differ: Differ,
        *,
        distrusts_barrier: bool,
    ) -> None:
        self.node, self.kinds, self.durable, self.differ = node, kinds, durable, differ
        self.distrusts_barrier = distrusts_barrier
        classes = {split_type(x)[0] for x in reachable_types(kinds.values())}
        self._record_classes = [x for x in classes if _is_mutable(x) and x not in TRACKED]
        self._stored_whole = {
            x for x in durable if any(map(defeats_patches, reachable_types([kinds[x]])))
        }
        """The durable fields that stay outside the tree. Each step works on a copy of them."""
        self._places: dict[int, _Place] = {}
        self._log, self._before = WriteLog(self._places), dict[str, Any]()
        self._ranks = count()
        self.last_field = ""
        """The field that :meth:`commit` has looked at last, for the message of an error."""
        for name in kinds:
            self._adopt_field(name)

    # ------------------------------------------------------------------------------- a step
    @contextmanager
    def step(self) -> Iterator[None]:
        """Log the changes inside the block. Afterwards call :meth:`commit` or :meth:`undo`."""
        self._log, self._before = WriteLog(self._places), dict(vars(self.node))
        for name in self._stored_whole:
            self._adopt_field(name)
        if not self.distrusts_barrier:
            with self._log.recording(self._record_classes):
                yield
            return
        copies = [(x, _contents(x)) for x in self._places.values() if _is_mutable(_class_at(x))]
        try:
            yield
        finally:
            for place, before in copies:
                self._log_difference(place, before, _contents(place))

    def _log_difference(self, place: _Place, before: Any, after: Any) -> None:
        if isinstance(before, list):
            if len(before) != len(after) or any(map(is_not, before, after)):
                self._log.splices[id(place.value)] = [Splice(0, before, after)]
        elif isinstance(place.value, dict) and not keeps_order(before, after):
            self._log.earlier[id(place.value)] = {k: before.get(k, ABSENT) for k in before | after}
            self._log.returned[id(place.value)] = set(after)
        elif keys := [
            k for k in before | after if before.get(k, ABSENT) is not after.get(k, ABSENT)
        ]:
            self._log.earlier[id(place.value)] = {k: before.get(k, ABSENT) for k in keys}

    def undo(self) -> None:
        """Restore the state before the step."""
        for at, splices in self._log.splices.items():
            for start, removed, added in reversed(splices):
                _replace_items(self._places[at].value, start, len(added), removed)
        for at, earlier in self._log.earlier.items():
            place = self._places[at]
            is_shuffled = bool(place.ranks) and any(
                old is not ABSENT
                and (key not in place.value or key in self._log.returned.get(at, ()))
                for key, old in earlier.items()
            )
            for key, old in earlier.items():
                _write(place, key, old)
            for key in sorted(place.value, key=place.ranks.__getitem__) if is_shuffled else ():
                place.value[key] = place.value.pop(key)
        vars(self.node).clear()
        vars(self.node).update(self._before)

    def find_departures(self) -> Departure:
        """Before a commit, say how the step's new values differ from the copies that it makes."""
        log, fields = self._log, vars(self.node)
        new = [
            (fields[x], kind) for x, kind in self.kinds.items() if fields[x] is not self._before[x]
        ]
        for at, splices in log.splices.items():
            kind = split_type(self._places[at].kind)[1][0]
            new += [(x, kind) for splice in splices for x in splice.added]
        for at, earlier in log.earlier.items():
            place = self._places[at]
            (cls, parts), declared = split_type(place.kind), field_types(place.kind)
            if declared is None:
                new += [(key, parts[0]) for key in earlier]
            elif not earlier.keys() <= declared.keys():
                return Departure.CLASS
            for key, old in () if cls in SETS else earlier.items():
                if (value := _read(place, key)) is not old and value is not ABSENT:
                    new.append((value, parts[1] if declared is None else declared[key]))
        return find_departures(new, self._places)

    def commit(self) -> list[Edit]:
        """Return the step's edits of the durable fields. **Errors** ValueError for a wrong type.

        Deeper objects come first, so each path means what it meant before the step.
        """
        log, before = self._log, self._before
        changed = sorted((self._places[at] for at in (*log.splices, *log.earlier)), key=_depth)
        assigned = [x for x in self.kinds if getattr(self.node, x) is not before[x]]
        edits = [x for place in reversed(changed) if place.is_durable for x in self._edits(place)]
        for name in assigned:
            if name in self.durable:
                self.last_field, new = name, getattr(self.node, name)
                kind, encode = self.kinds[name], self.differ.encode
                if name not in self._stored_whole:
                    edits += self.differ.between(before[name], new, kind, (name,))
                elif json.dumps(data := encode(new, kind)) != json.dumps(
                    encode(before[name], kind)
                ):
                    edits.append(((name,), "put", data))
        for name in assigned:
            self._release(before[name])
            self._adopt_field(name)
        for place in changed:
            if self._places.get(id(place.value)) is place:
                self._adopt_new_parts(place)
        return edits

    def _edits(self, place: _Place) -> Iterator[Edit]:
        path, value = self._path(place), place.value
        (cls, parts), earlier = split_type(place.kind), self._log.earlier.get(id(value), {})
        self.last_field = path[0]
        if cls in SETS:
            removed = [x for x, old in earlier.items() if old is True and x not in value]
            added = [x for x, old in earlier.items() if old is ABSENT and x in value]
            yield from self.differ.of_set(removed, added, parts[0], path)
        elif cls in MAPPINGS:
            last = self._list_inserted_keys(place)
            entries = [(k, x, ABSENT if k in last else _read(place, k)) for k, x in earlier.items()]
            entries += [(key, ABSENT, value[key]) for key in last]
            yield from self.differ.of_entries(entries, parts, path)
        elif (fields := field_types(place.kind)) is not None:
            for name in filter(fields.__contains__, earlier):
                new = getattr(value, name)
                yield from self.differ.between(earlier[name], new, fields[name], (*path, name))
        else:
            for splice in _merge_adjacent(self._log.splices[id(value)]):
                yield from self.differ.of_splice(*splice, parts[0], path)

    def _list_inserted_keys(self, place: _Place) -> dict[Any, None]:
        """Return the keys that the step has put at the end of a dict, in their order."""
        value, returned = place.value, self._log.returned.get(id(place.value), ())
        if not isinstance(value, dict):
            return {}
        earlier = self._log.earlier[id(value)].items()
        inserted = sum(k in value and (old is ABSENT or k in returned) for k, old in earlier)
        return dict.fromkeys([*islice(reversed(value), inserted)][::-1])

    def _path(self, place: _Place) -> Path:
        if place.parent is None:
            return (place.key,)
        cls, parts = split_type(place.parent.kind)
        step = [self.differ.encode(place.key, parts[0])] if cls in MAPPINGS else place.key
        return (*self._path(place.parent), step)

    # ----------------------------------------------------------------------------- the tree
    def _adopt_field(self, name: str) -> None:
        value = getattr(self.node, name)
        if name in self._stored_whole:
            setattr(self.node, name, copy.deepcopy(value))
        else:
            setattr(self.node, name, self._adopt(value, self.kinds[name], None, name))

    def _unshare(self, value: Any) -> Any:
        """Return a value for a place that is not watched. It must not be an object of the tree,
        which would be released when that place gets another value."""
        return copy.deepcopy(value) if id(value) in self._places else value

    def _adopt(self, value: Any, kind: Any, parent: _Place | None, key: Any) -> Any:
        """Return a copy of a value for a place in the tree, or the value itself if it is immutable.
        A field that is not durable may hold a value of any other class, which is not watched."""
        kind = alternative_of(value, kind)
        cls, parts = split_type(kind)
        if cls is frozenset and isinstance(value, set):
            return frozenset(value)
        if not _holds_mutable(kind) or cls is frozenset:
            return self._unshare(value)
        is_durable = key in self.durable if parent is None else parent.is_durable
        family = next((x for x in (SETS, MAPPINGS) if cls in x), cls)
        is_exact = type(value) in (cls, TRACKED.get(cls))
        if not (is_exact or (is_durable and isinstance(family, type | tuple))):
            return self._unshare(value)
        depth = 0 if parent is None else parent.depth + 1
        place = _Place(None, kind, parent, key, is_durable, depth)
        if (fields := field_types(kind)) is not None:
            inside = {x: self._adopt(getattr(value, x), y, place, x) for x, y in fields.items()}
            place.value = _copy_record(value, inside)
        elif not parts:
            return self._unshare(value)
        elif cls in MAPPINGS:
            entries = dict(value.items())
            if _holds_mutable(parts[1]):
                entries = {k: self._adopt(x, parts[1], place, k) for k, x in entries.items()}
            place.value = TRACKED[cls](entries)
            place.ranks = {} if cls is Map else dict(zip(entries, self._ranks, strict=False))
        elif cls is tuple or (cls not in SETS and _holds_mutable(parts[0])):
            is_fixed = cls is tuple and parts[-1] is not ...
            items = [self._adopt(x, parts[i * is_fixed], place, i) for i, x in enumerate(value)]
            place.value = TRACKED.get(cls, tuple)(items)
        else:
            place.value = TRACKED[cls](value)
        if place.children or _is_mutable(cls):
            self._places[id(place.value)] = place
            if parent is not None:
                parent.children.add(id(place.value))
        return place.value

    def _release(self, value: Any) -> None:
        """Stop watching a value that has left the tree, and its parts."""
        if (place := self._places.pop(id(value), None)) is not None:
            if place.parent is not None:
                place.parent.children.discard(id(value))
            for child in list(place.children):
                self._release(self._places[child].value)

    def _adopt_new_parts(self, place: _Place) -> None:
        (cls, parts), fields = split_type(place.kind), field_types(place.kind)
        if cls in SETS:
            return
        if cls not in MAPPINGS and fields is None:
            if _holds_mutable(parts[0]):
                self._adopt_new_items(place, parts[0])
            return
        place.ranks.update(zip(self._list_inserted_keys(place), self._ranks, strict=False))
        for key, old in self._log.earlier[id(place.value)].items():
            if place.ranks and key not in place.value:
                place.ranks.pop(key, None)
            if (new := _read(place, key)) is not old:
                self._release(old)
                if new is not ABSENT:
                    kind = parts[1] if fields is None else fields.get(key, Any)
                    _write(place, key, self._adopt(new, kind, place, key))

    def _adopt_new_items(self, place: _Place, kind: Any) -> None:
        """Copy the items that a sequence has gained, and renumber those that have moved."""
        items, splices = place.value, self._log.splices[id(place.value)]
        start = min(x.start for x in splices)
        is_shifted = any(len(x.removed) != len(x.added) for x in splices)
        stop = len(items) if is_shifted else max(x.start + len(x.added) for x in splices)
        moved = {id(x): x for splice in splices for x in (*splice.removed, *splice.added)}
        for at in moved.keys() & place.children:
            if start <= self._places[at].key and (is_shifted or self._places[at].key < stop):
                self._release(moved[at])
        for i, x in enumerate(items_between(items, start, stop), start):
            if id(x) in moved:
                items[i] = self._adopt(x, kind, place, i)
            elif id(x) in place.children:
                self._places[id(x)].key = i


def _depth(place: _Place) -> int:
    return place.depth


def _class_at(place: _Place) -> Any:
    return split_type(place.kind)[0]


def _contents(place: _Place) -> Any:
    """Return a list of a sequence's items, or else a dict like those of the write log."""
    cls, value = _class_at(place), place.value
    if (fields := field_types(place.kind)) is not None:
        return {name: getattr(value, name) for name in fields}
    if cls in SETS:
        return dict.fromkeys(value, True)
    return dict(value.items()) if cls in MAPPINGS else list(value)


def _read(place: _Place, key: Any) -> Any:
    if isinstance(place.value, dict):
        return place.value.get(key, ABSENT)
    return place.value[key] if isinstance(place.value, Map) else getattr(place.value, key, ABSENT)


def _write(place: _Place, key: Any, new: Any) -> None:
    cls, value = _class_at(place), place.value
    if cls in SETS:
        (value.discard if new is ABSENT else value.add)(key)
    elif cls not in MAPPINGS:
        delattr(value, key) if new is ABSENT else setattr(value, key, new)
    elif new is not ABSENT:
        value[key] = new
    elif cls is not Map:
        value.pop(key, None)


def _replace_items(items: Any, start: int, length: int, new: list[Any]) -> None:
    if isinstance(items, deque):
        items.rotate(-start)
        for _ in range(length):
            items.popleft()
        items.extendleft(reversed(new))
        items.rotate(start)
    else:
        items[start : start + length] = new


def _merge_adjacent(splices: list[Splice]) -> list[Splice]:
    """Join the splices of which each starts where the last one ended, as in a loop of appends."""
    merged: list[Splice] = []
    for start, removed, added in splices:
        if not merged or start != merged[-1].start + len(merged[-1].added):
            merged.append(Splice(start, [], []))
        merged[-1].removed.extend(removed)
        merged[-1].added.extend(added)
    return merged


def _copy_record(record: Any, fields: dict[str, Any]) -> Any:
    """Copy a record with other fields. Its constructor is not called again."""
    if isinstance(record, tuple):
        return tuple.__new__(type(record), fields.values())
    made = copy.copy(record)
    assign = force_setattr if isinstance(record, Struct) else object.__setattr__
    for name, value in fields.items():
        assign(made, name, value)
    return made
