"""Number the states of any Python code, as graphs of objects.

Two values get one number only if they have the same classes, contents, order of dicts, sharing and
cycles. The order of a set and the identity of an immutable object are left out. Immutable objects
are hash-consed; the others are listed in breadth-first order.

**Source** R. Iosif, "Exploiting Heap Symmetries in Explicit-State Model Checking of Software"
(ASE 2001).
"""

from __future__ import annotations

import keyword
import re
from collections import deque
from collections.abc import Hashable, Mapping, Sequence
from functools import cache
from types import FunctionType, NoneType
from typing import Any, NamedTuple

from ...spec.lang.nodes.shapes import Instance, Leaf, NotUnderstood, Shape, Unique, rank, shape_of
from ...spec.lang.stored_types import adopt_record_class
from ...spec.lang.values import Map, Set, Sort
from .values import Values, build_record, frozen_twin, is_immutable_record, record_field_names

__all__ = ["ObjectGraphs"]

_OWN_FORM = frozenset({NoneType, int, str, bytes})
"""No object of another class equals one of these, once it is in hashable form."""
_MISSING = object()


class _Atom:
    """The hashable form of an immutable or global object. There is one for each value."""

    __slots__ = ("value",)

    def __init__(self, value: Any) -> None:
        self.value = value


class _Reference:
    """The place of an object in its graph. There is one for each index."""

    __slots__ = ("index",)

    def __init__(self, index: int) -> None:
        self.index = index


_reference = cache(_Reference)
_NODE = _reference(-1)
_ABSENT_NODE = Unique()
"""What a field that is copied by itself has in place of its node."""


class _Object(NamedTuple):
    shape: Shape
    layout: Any
    parts: tuple[Any, ...]


class _Graph:
    """Some roots, and the objects with an identity that they reach. There is one for each value."""

    __slots__ = ("objects", "roots")

    def __init__(self, roots: tuple[Any, ...], objects: tuple[_Object, ...]) -> None:
        self.roots, self.objects = roots, objects


class _SharedField(NamedTuple):
    """One of several fields that reach a common object, and are the roots of one graph."""

    graph: _Graph
    names: tuple[str, ...]
    place: int


_LINKS = frozenset({_Reference, _Object})


class ObjectGraphs(Values):
    """A table of values of any classes that have a shape. **Errors** NotUnderstood."""

    def __init__(self) -> None:
        super().__init__()
        self._known: dict[int, Any] = {}
        """The forms of the immutable objects in ``_kept``, by ``id``."""
        self._known_numbers: dict[int, int] = {}
        self._ranks: dict[int, str] = {}
        self._kept: list[object] = []
        self._atoms: dict[Hashable, Any] = {}
        self._graphs: dict[Hashable, _Graph] = {}
        self._objects: dict[_Object, _Object] = {}
        self._shown: dict[Any, Any] = {}
        # The graph that is being packed:
        self._node: object = _MISSING
        self._places: dict[int, _Reference] = {}
        self._queue: list[Any] = []

    # --------------------------------------------------------------------------------- packing
    def number(self, value: Any) -> int:
        if (number := self._known_numbers.get(id(value))) is None:
            number = self.number_of_packed(self.pack(value))
            if id(value) in self._known:
                self._known_numbers[id(value)] = number
        return number

    def is_immutable(self, number: int) -> bool:
        return type(self.packed[number]) not in (_Graph, _SharedField)

    def number_if_immutable(self, value: Any) -> int | None:
        try:
            number = self.number(value)
        except (NotUnderstood, RecursionError):
            return None
        return number if self.is_immutable(number) else None

    def number_opaque(self, value: Any) -> int:
        """Return a new number whose copies are this very object, which is not looked into."""
        return self.number_of_packed(_Atom(value))

    def pack(self, value: Any, node: object = _MISSING) -> Any:
        """Return the hashable form of a field of a node, or else of a value that leaves one."""
        if (form := self._known.get(id(value), _MISSING)) is not _MISSING:
            return form
        self._node, self._places, self._queue = node, {}, []
        form = self._pack_part(value)
        return self._complete_graph((form,)) if type(form) in _LINKS else form

    def number_fields(self, node: Any) -> dict[str, int]:
        numbers, fields = dict[str, int](), vars(node)
        groups: list[tuple[set[str], dict[int, object]]] = []
        for name, value in fields.items():
            if (number := self._known_numbers.get(id(value))) is not None:
                numbers[name] = number
                continue
            number = numbers[name] = self.number_of_packed(form := self.pack(value, node))
            if id(value) in self._known:
                self._known_numbers[id(value)] = number
            elif type(form) is _Graph:
                names, reached = {name}, dict(zip(self._places, self._queue, strict=True))
                for other, objects in groups:
                    if not reached.keys().isdisjoint(objects):
                        names |= other
                        reached |= objects
                groups = [*(x for x in groups if names.isdisjoint(x[0])), (names, reached)]
        for names, _ in groups:
            if len(shared := tuple(sorted(names))) > 1:
                self._node, self._places, self._queue = node, {}, []
                graph = self._complete_graph(self._pack_parts([fields[x] for x in shared]))
                for place, name in enumerate(shared):
                    numbers[name] = self.number_of_packed(_SharedField(graph, shared, place))
        return numbers

    def _pack_parts(self, parts: Sequence[Any]) -> tuple[Any, ...]:
        known = self._known
        return tuple([known[at] if (at := id(x)) in known else self._pack_part(x) for x in parts])

    def _pack_part(self, value: Any) -> Any:
        cls: Any = type(value)
        if cls in _OWN_FORM:
            return value
        shape = shape_of(cls)
        if shape is None or shape.has_identity:
            return self._places.get(id(value)) or self._refer_to(value, shape)
        layout, parts = shape.split(value)
        if shape.is_unordered and len(parts) > 1:
            parts = sorted(parts, key=self.rank)
        forms = self._pack_parts(parts)
        if (atom := self._atoms.get((shape, layout, forms))) is not None:
            return atom
        if not _LINKS.isdisjoint(map(type, forms)):
            return _Object(shape, layout, forms)
        atom = value if isinstance(value, Sort) else _Atom(value)
        self._atoms[shape, layout, forms] = self._known[id(value)] = atom
        self._remember(parts, forms)
        return atom

    def rank(self, value: Any) -> str:
        """Return the key of a set's member. That of a known immutable one is computed once."""
        if (key := self._ranks.get(id(value))) is None:
            key = rank(value)
            if id(value) in self._known:
                self._ranks[id(value)] = key
        return key

    def _remember(self, parts: Sequence[Any], forms: Sequence[Any]) -> None:
        """Let later values find the forms of these parts at once, since they often share them."""
        for part, form in zip(parts, forms, strict=True):
            if id(part) not in self._known and type(form) not in _LINKS:
                if id(part) not in self.constants:
                    self._known[id(part)] = form
                    self._kept.append(part)

    def _refer_to(self, value: Any, shape: Shape | None) -> Any:
        if value is self._node:
            return _NODE
        cls: Any = type(value)
        is_function, is_field = cls is FunctionType, self._node is not _MISSING
        is_global = id(value) in self.constants and (is_field or cls.__eq__ is object.__eq__)
        if is_global or (is_function and "<locals>" not in value.__code__.co_qualname):
            return self._atoms.setdefault(id(value), _Atom(value))
        if shape is None:
            raise NotUnderstood(value)
        if hasattr(type(value), "_numbers_of_fields"):
            raise NotUnderstood(value, "a whole node")
        self._places[id(value)] = place = _reference(len(self._queue))
        self._queue.append(value)
        return place

    def _complete_graph(self, roots: tuple[Any, ...]) -> _Graph:
        objects, with_attributes = [], []
        for value in self._queue:  # the list grows during iteration
            shape = shape_of(type(value))
            assert shape is not None
            layout, parts = shape.split(value)
            if shape.is_unordered:
                parts = [*parts[: len(layout)], *sorted(parts[len(layout) :], key=self.rank)]
            made = _Object(shape, layout, self._pack_parts(parts))
            objects.append(first := self._objects.setdefault(made, made))
            if first is made:
                self._remember(parts, made.parts)
            if isinstance(shape, Instance) and shape.has_dict:
                with_attributes.append(value)
        for value in with_attributes:
            if id(vars(value)) in self._places or id(vars(value)) in self.constants:
                raise NotUnderstood(value, "an object that shares its __dict__")
        key = roots, tuple(map(id, objects))
        if (graph := self._graphs.get(key)) is None:
            graph = self._graphs[key] = _Graph(roots, tuple(objects))
        return graph

    # ------------------------------------------------------------------------------- unpacking
    def copy(self, number: int) -> Any:
        return self.unpack(self.packed[number])

    def unpack(self, packed: Any, node: object = None) -> Any:
        cls = type(packed)
        if cls is _Atom:
            return packed.value
        if cls is _Graph:
            return _Builder(packed, node).build()[0]
        if cls is _SharedField:
            return _Builder(packed.graph, node).build()[packed.place]
        return packed

    def load_field(
        self, node: Any, name: str, numbers: Sequence[int], slots: Mapping[str, int]
    ) -> Sequence[int]:
        packed, fields = self.packed[numbers[slots[name]]], node.__dict__
        if type(packed) is not _SharedField:
            fields[name] = packed.value if type(packed) is _Atom else self.unpack(packed, node)
            return (slots[name],)
        read = [name, *(x for x in packed.names if x != name and x not in fields)]
        for place, root in enumerate(_Builder(packed.graph, node).build()):
            other = packed.names[place]
            if self.packed[numbers[slots[other]]] == packed._replace(place=place):
                fields.setdefault(other, root)
        return [slots[x] for x in read]

    # --------------------------------------------------------------------------------- showing
    def shown(self, packed: Any) -> Any:
        cls: Any = type(packed)
        if cls is tuple or cls is frozenset:
            return cls(map(self.shown, packed))
        if packed not in self._shown:
            self._shown[packed] = _show(self.unpack(packed), set())
        return self._shown[packed]


class _Builder:
    """Makes the objects of one graph. A key is hashed only after its attributes are there."""

    def __init__(self, graph: _Graph, node: object) -> None:
        self._graph = graph
        self._made: dict[int, Any] = {_NODE.index: _ABSENT_NODE if node is None else node}
        self._unfilled: list[tuple[Instance, Any, Any, list[Any]]] = []

    def build(self) -> list[Any]:
        roots = self._build_parts(self._graph.roots)
        for shape, value, layout, parts in self._unfilled:
            shape.fill(value, layout, parts)
        return roots

    def _build_parts(self, forms: Sequence[Any]) -> list[Any]:
        return [
            x.value if type(x) is _Atom else self._follow(x) if type(x) in _LINKS else x
            for x in forms
        ]

    def _follow(self, link: _Reference | _Object) -> Any:
        if isinstance(link, _Object):
            return link.shape.make(link.layout, self._build_parts(link.parts))
        if link.index in self._made:
            return self._made[link.index]
        shape, layout, forms = self._graph.objects[link.index]
        if not isinstance(shape, Instance):  # on a cycle, one of its parts makes it first
            return self._made.setdefault(link.index, shape.make(layout, self._build_parts(forms)))
        value = self._made[link.index] = shape.allocate()
        parts = self._build_parts(forms)
        if _LINKS.isdisjoint(map(type, shape.keys_among(layout, forms))):
            shape.fill(value, layout, parts)
        else:
            self._unfilled.append((shape, value, layout, parts))
        return value


def _show(value: Any, around: set[int]) -> Any:
    """Return a value in the immutable form of reports. Code and cycles are shown as text."""
    cls: Any = type(value)
    shape = shape_of(cls)
    if value is _ABSENT_NODE:
        return "<self>"
    if isinstance(shape, Leaf):
        return value
    if shape is None or id(value) in around or (callable(value) and type(shape) is not Instance):
        return f"<{getattr(value, '__name__', cls.__name__)}>"
    inside = around | {id(value)}
    if isinstance(value, dict | Map):
        return frozenset((_show(k, inside), _show(x, inside)) for k, x in value.items())
    if isinstance(value, set | frozenset | Set):
        return frozenset(_show(x, inside) for x in value)
    names = record_field_names(cls)
    if names is not None and is_immutable_record(cls):
        adopt_record_class(cls)
        return build_record(cls, [_show(getattr(value, x), inside) for x in names])
    layout, parts = shape.split(value)
    if isinstance(value, list | tuple | deque | bytearray):
        return tuple(_show(x, inside) for x in value)
    if not isinstance(shape, Instance):
        return tuple(_show(x, inside) for x in parts) or layout
    fields = {_field_name(x): _show(y, inside) for x, y in zip(layout, parts, strict=False)}
    return frozen_twin(cls.__name__, tuple(fields))(*fields.values())


def _field_name(attribute: str) -> str:
    name = re.sub(r"\W|^(?=\d)|^__", "_", attribute)
    return f"{name}_" if keyword.iskeyword(name) else name
