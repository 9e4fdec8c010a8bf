"""Copy, compare and restore graphs of live objects, by their :mod:`.shapes`."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from operator import is_
from types import FunctionType
from typing import Any

from .shapes import Instance, Leaf, NotUnderstood, rank, shape_of

__all__ = ["Saved", "copy_graph", "find_difference", "find_path", "reachable_objects"]


def _split(value: Any) -> tuple[Any, Sequence[Any]]:
    """Take an object apart. One that is not understood has no parts."""
    try:
        return (None, ()) if (shape := shape_of(type(value))) is None else shape.split(value)
    except NotUnderstood:
        return NotUnderstood, ()


def reachable_objects(roots: Iterable[Any]) -> Iterator[Any]:
    """Yield each object that these reach once, except for leaves."""
    queue, seen = list(roots), set[int]()
    for value in queue:  # the list grows during iteration
        if not isinstance(shape_of(type(value)), Leaf) and id(value) not in seen:
            seen.add(id(value))
            yield value
            queue += _split(value)[1]


def find_path(roots: Mapping[str, Any], wanted: object) -> str | None:
    """Return a shortest expression for an object that some named ones reach.

    >>> find_path({"self.peers": {"a": [0, part := set()]}}, part)
    "self.peers['a'][1]"
    """
    queue, seen = list(roots.items()), set[int]()
    for path, value in queue:  # the list grows during iteration
        if value is wanted:
            return path
        if id(value) not in seen and (shape := shape_of(type(value))) is not None:
            seen.add(id(value))
            queue += [(path + shape.label(value, i), x) for i, x in enumerate(_split(value)[1])]
    return None


def copy_graph(
    root: Any, kept: Container[int] = (), replaced: Mapping[int, Any] | None = None
) -> Any:
    """Return a deep copy in which closures and bound methods refer to the copied objects.

    ``kept`` and ``replaced`` name objects by ``id``. One that is not understood is kept too.
    """
    made, alive = dict(replaced or {}), list[Any]()
    unfilled: list[tuple[Instance, Any, Any, list[Any]]] = []

    def copy(value: Any) -> Any:
        shape = shape_of(cls := type(value))
        if shape is None or isinstance(shape, Leaf) or id(value) in made or id(value) in kept:
            return made.get(id(value), value)
        if cls is object or (cls is FunctionType and "<locals>" not in value.__code__.co_qualname):
            return value
        alive.append(value)
        layout, parts = _split(value)
        if layout is NotUnderstood:
            return value
        if not (isinstance(shape, Instance) and shape.has_identity):
            copies = [*map(copy, parts)]
            is_same = not shape.has_identity and all(map(is_, parts, copies))
            return made.setdefault(id(value), value if is_same else shape.make(layout, copies))
        new = made[id(value)] = shape.allocate()
        copies = [*map(copy, parts)]
        if all(map(is_, shape.keys_among(layout, parts), shape.keys_among(layout, copies))):
            shape.fill(new, layout, copies)
        else:  # a key may lack the attributes of its hash so far
            unfilled.append((shape, new, layout, copies))
        return new

    result = copy(root)
    for shape, *given in unfilled:
        shape.fill(*given)
    return result


def find_difference(one: Any, other: Any) -> str | None:
    """Return a path at which two graphs differ in class, contents, order or sharing, or None.

    >>> find_difference({"a": [1]}, {"a": [True]}), find_difference([x := [], x], [[], []])
    ("['a'][0]", '[1]')
    """
    images, sources = dict[int, int](), dict[int, int]()
    queue: list[tuple[Any, Any, Any, int]] = [(one, other, None, 0)]
    for entry in queue:  # the list grows during iteration
        a, b, _, _ = entry
        if (shape := shape_of(type(a))) is None or type(a) is not type(b):
            return _describe_place(entry)
        if shape.has_identity and (id(a) in images or id(b) in sources):
            if images.get(id(a)) != id(b):
                return _describe_place(entry)
            continue
        images[id(a)], sources[id(b)] = id(b), id(a)
        try:
            (layout, mine), (other_layout, theirs) = shape.split(a), shape.split(b)
        except NotUnderstood:
            return _describe_place(entry)
        if layout != other_layout or len(mine) != len(theirs):
            return _describe_place(entry)
        if shape.is_unordered:
            mine, theirs = sorted(mine, key=rank), sorted(theirs, key=rank)
        pairs = enumerate(zip(mine, theirs, strict=True))
        queue += [(x, y, entry, i) for i, (x, y) in pairs if x is not y]
    return None


def _describe_place(entry: Any) -> str:
    path = ""
    while (parent := entry[2]) is not None:
        shape = shape_of(type(parent[0]))
        assert shape is not None
        path, entry = shape.label(parent[0], entry[3]) + path, parent
    return path


class Saved:
    """What one object holds now, so that a change can be noticed and undone."""

    def __init__(self, value: Any) -> None:
        self.value, self._shape = value, shape_of(type(value))
        self._layout, self.parts = _split(value)

    def has_changed(self) -> bool:
        layout, parts = _split(self.value)
        if layout != self._layout or len(parts) != len(self.parts):
            return True
        return not all(map(is_, parts, self.parts)) and not self._has_equal(parts)

    def _has_equal(self, parts: Sequence[Any]) -> bool:
        if self._shape is not None and self._shape.is_unordered:
            return {*map(id, parts)} == {*map(id, self.parts)}
        return find_difference(tuple(parts), tuple(self.parts)) is None

    def restore(self, parts: Sequence[Any] | None = None) -> bool:
        """Put back the parts, or others in their places. Return whether the object allows that."""
        if not isinstance(self._shape, Instance) or self._layout is NotUnderstood:
            return not self.has_changed()
        self._shape.fill(self.value, self._layout, self.parts if parts is None else parts)
        return True
