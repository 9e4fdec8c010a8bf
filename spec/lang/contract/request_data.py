"""Find where an output repeats the data of a request, by the types and names of their fields.

For ``Put(key: Key, value: Value)`` and ``Done(index: int, key: Key, written: Value)``, the command
has two parts. The first has the same name in both records, and the second is the only one of its
type. A record that both have is one part. Data for which no place is found is listed, so that no
verdict passes over it in silence.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from types import NoneType
from typing import Any, NamedTuple

from ..nodes.life_cycle import field_hints, nested_hints
from ..stored_types import alternatives

__all__ = ["Part", "Path", "RequestData", "find_request_data", "list_parts", "type_at"]

Path = tuple[str, ...]
"""The attributes that lead from a record to a part of it."""


class Part(NamedTuple):
    """A part of a command, which is at ``source`` in the request and at ``target`` in the output.
    It ``is_guess`` if only its type says so, beside a part that is certain."""

    kind: Any
    source: Path
    target: Path
    is_guess: bool = False


class RequestData(NamedTuple):
    """Where an output has the data of a request."""

    parts: tuple[Part, ...]
    containers: tuple[Path, ...]  # of the output, which hold some other data in a tuple or the like
    contained: tuple[Path, ...]  # of the request, which are in those; only agreement reads them
    missing: tuple[Path, ...]  # of the request, with no place in the output
    excused: tuple[Path, ...]  # likewise, but the declaration leaves it out, or it names a node

    @property
    def compared(self) -> tuple[Path, ...]:
        """The parts of two outputs that agreement compares."""
        return *(x.target for x in self.parts), *self.containers


def find_request_data(
    request: Any,
    output: Any,
    index: Path | None,
    declared: str | Sequence[str] | None,
    node_sorts: Collection[Any],
) -> RequestData | None:
    """Return None if no data has a place, or a ``declared`` attribute has none of it. One name
    settles the place of its own type. A sequence of names is the whole command."""
    names = [declared] if isinstance(declared, str) else declared or ()
    named = [tuple(x.split(".")) if x else () for x in names]
    is_whole = not isinstance(declared, str | None)
    places = {path: kind for path, kind in list_parts(output) if path != index}
    if is_whole:
        places = {x: places[x] for x in named if x in places}
    parts: list[Part] = []

    def list_free(kind: Any) -> list[Path]:
        needed = {*alternatives(kind)}
        return [
            path
            for path, other in places.items()
            if needed <= {*alternatives(other)} and kind is not NoneType
            if not any(_overlap(path, x.target) for x in parts)
        ]

    level: list[tuple[Path, Any]] = [((), request)]
    unplaced: list[tuple[Path, Any]] = []
    seen: list[Any] = []
    while level:
        deeper: list[Any] = []
        for kind in dict.fromkeys(x for _, x in level):
            sources, free = [path for path, x in level if x == kind], list_free(kind)
            parts += _pair(kind, sources, free, named)
            for source in (x for x in sources if all(x != y.source for y in parts)):
                fields = {} if free or kind in seen else field_hints(kind)
                deeper += [((*source, name), x) for name, x in fields.items()]
                unplaced += [] if fields else [(source, kind)]
        seen += [x for _, x in level]
        level = deeper
    if all(x.is_guess for x in parts):
        certain = [x for x in parts if x.kind not in node_sorts] or parts
        parts = [x._replace(is_guess=x not in certain) for x in parts]
    # An output often names the node that gives it, and a request the one that waits for it.
    unplaced += [(x.source, x.kind) for x in parts if x.is_guess and x.kind in node_sorts]
    parts = [x for x in parts if not (x.is_guess and x.kind in node_sorts)]
    if not parts or not all(any(_overlap(x, y.target) for y in parts) for x in named):
        return None

    containers: list[Path] = []
    contained: list[Path] = []
    missing: list[Path] = []
    excused: list[Path] = []
    for source, kind in unplaced:
        holders = [
            path
            for path, other in places.items()
            if not field_hints(other) and kind in nested_hints(other)
            if not any(_overlap(path, x.target) for x in parts)
        ]
        if holders and not list_free(kind) and kind not in node_sorts:
            containers += holders
            contained.append(source)
        elif is_whole or (not holders and (named or kind in node_sorts)):
            excused.append(source)
        else:
            missing.append(source)
    containers = [*dict.fromkeys(containers)]
    return RequestData((*parts,), (*containers,), (*contained,), (*missing,), (*excused,))


def _pair(kind: Any, sources: list[Path], targets: list[Path], named: list[Path]) -> list[Part]:
    """Pair the fields of one type: by their names, and then in order if as many are left."""
    if len(chosen := [x for x in targets if x in named]) >= len(sources):
        targets = chosen
    found = [
        Part(kind, source, alike[0])
        for source in sources
        if len(alike := [x for x in targets if x[-1:] == source[-1:]]) == 1
    ]
    sources = [x for x in sources if all(x != y.source for y in found)]
    targets = [x for x in targets if all(x != y.target for y in found)]
    if len(sources) == len(targets):
        found += [Part(kind, x, y, y not in named) for x, y in zip(sources, targets, strict=True)]
    return found


def _overlap(one: Path, other: Path) -> bool:
    return one[: len(other)] == other[: len(one)]


def list_parts(kind: Any) -> Iterator[tuple[Path, Any]]:
    """Yield a type, and then those of its fields and of theirs, breadth first."""
    parts: list[tuple[Path, Any]] = [((), kind)]
    for path, outer in parts:  # the list grows during iteration
        yield path, outer
        parts += [((*path, k), x) for k, x in field_hints(outer).items() if x is not outer]


def type_at(record: Any, path: Path) -> Any:
    """Return the type of a part of a record."""
    for name in path:
        record = field_hints(record)[name]
    return record
