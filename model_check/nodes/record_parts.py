"""Learn which parts of a large record a handler reads, so that one call stands for many records.

A core keeps its whole state in one frozen ``msgspec.Struct``, which every handler reads. So the
handler gets a *hollow* record instead, with a hole for each part. An attribute looks through its
hole and notes the read, and ``replace`` copies holes without one. Any other use of a hole abandons
the call, which is then made on the whole record.

A part that nearly every call of a short trial reads gets no hole, since holes are slow to read. A
*flat* local state has the number of the hollow record in the field's slot, and a further slot for
each hole.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, nullcontext
from functools import cache
from random import Random
from types import MemberDescriptorType, ModuleType
from typing import Any, NamedTuple, NoReturn

from msgspec import Meta, Struct, field
from msgspec.structs import astuple, replace

from ...spec.lang.nodes.shapes import SHAPES, Parts, Shape, shape_of
from .any_python import PythonChecks
from .effects import RECOVER, Effects, Fields, Input
from .handlers import UNKNOWN, Handlers, RecordingHost
from .local_graph import Label, LocalGraph
from .object_graphs import ObjectGraphs
from .predicates import Constraint
from .values import is_immutable_record

__all__ = ["PartialHandlers", "splitting_records"]

LEAST_PARTS = 6
"""A smaller record is mostly read or compared as a whole."""
TRIAL_STEPS, OFTEN = 120, 0.8
WHOLE_METHODS = (
    "__eq__", "__ne__", "__lt__", "__le__", "__gt__", "__ge__", "__reduce__", "__rich_repr__",
)  # fmt: skip
"""The methods of a struct that could hand a hole to other code."""
HARMLESS = (*Struct.__mro__, type(Struct), Meta, field, replace)
HARMLESS_NAMES = frozenset({"Struct", "Meta", "field", "structs", "replace"})
"""Code that reaches any other part of msgspec, or ``gc``, may read a struct without its
attributes."""
WHOLE: list[Effects] = []
"""This very list stands in a tree for a call that was abandoned."""


class _Abandoned(BaseException):
    """A call needs more of a hollow record than its attributes."""


class _Hole:
    __slots__ = ("handlers", "slot")

    def __init__(self, handlers: PartialHandlers, slot: int) -> None:
        self.handlers, self.slot = handlers, slot

    def abandon_call(self, *_: object) -> NoReturn:
        self.handlers.is_abandoned = True  # even if the handler catches this
        raise _Abandoned

    __hash__ = __repr__ = __reduce_ex__ = __bool__ = abandon_call


class _HoleShape(Shape):
    """Keeps a hole out of messages, and out of other fields."""

    def split(self, value: _Hole) -> Parts:
        value.abandon_call()


SHAPES[_Hole] = _HoleShape(_Hole)


class _Split(NamedTuple):
    """A field whose records of one class are split."""

    name: str
    cls: Any
    slots: range
    holes: list[_Hole | None]
    """For each part, its hole if it has one."""


class PartialHandlers(Handlers):
    """Handlers whose trees are over flat states. ``whole`` makes the calls that are abandoned.

    ``classes`` has the class to split in some slots, and ``names`` the parts of each that get
    holes.
    """

    values: ObjectGraphs
    call_weight = 3

    def __init__(
        self,
        whole: Handlers,
        classes: Mapping[int, Any],
        names: Mapping[Any, Sequence[str]],
        length: int,
    ) -> None:
        vars(self).update(vars(whole))
        self._whole, self._length, self._trees = whole, length, {}
        self._none = self.values.number(None)
        self._splits: dict[int, _Split] = {}
        for slot, cls in classes.items():
            slots = range(length, length := length + len(names[cls]))
            holes = {name: _Hole(self, x) for name, x in zip(names[cls], slots, strict=True)}
            each = [*map(holes.get, cls.__struct_fields__)]
            self._splits[slot] = _Split(self.nodes.names[slot], cls, slots, each)
        self._hollows: dict[int, Fields] = {}
        """The numbers of the parts of each hollow record, with -1 for a hole."""
        self.number_hollow = cache(self._add_hollow)
        self._take_apart, self._join = cache(self._find_parts), cache(self._find_record)
        self._flat: Fields = ()
        self.is_abandoned = self.is_open = False

    # ----------------------------------------------------------------------------- flat states
    def _find_parts(self, slot: int, number: int) -> tuple[int, Fields]:
        split, values = self._splits[slot], self.values
        if values.is_immutable(number) and type(record := values.copy(number)) is split.cls:
            parts = tuple(map(values.number, astuple(record)))
            if all(map(values.is_immutable, parts)):
                pairs = [*zip(parts, split.holes, strict=True)]
                kept = tuple([x if hole is None else -1 for x, hole in pairs])
                taken = tuple([x for x, hole in pairs if hole is not None])
                return self.number_hollow(slot, kept), taken
        return number, (self._none,) * len(split.slots)

    def _add_hollow(self, slot: int, kept: Fields) -> int:
        split, copy = self._splits[slot], self.values.copy
        parts = [hole if x < 0 else copy(x) for x, hole in zip(kept, split.holes, strict=True)]
        self._hollows[number := self.values.number_opaque(_make_record(split.cls, parts))] = kept
        return number

    def _find_record(self, slot: int, hollow: int, taken: Fields) -> int:
        rest = iter(taken)
        parts = [self.values.copy(next(rest) if x < 0 else x) for x in self._hollows[hollow]]
        return self.values.number(_make_record(self._splits[slot].cls, parts))

    def flatten(self, fields: Fields) -> Fields:
        flat = list(fields)
        for slot in self._splits:
            flat[slot], parts = self._take_apart(slot, fields[slot])
            flat += parts
        return tuple(flat)

    def unflatten(self, flat: Fields) -> Fields:
        fields = list(flat[: self._length])
        for slot, split in self._splits.items():
            if flat[slot] in self._hollows:
                fields[slot] = self._join(
                    slot, flat[slot], flat[split.slots.start : split.slots.stop]
                )
        return tuple(fields)

    def expand(self, slots: Iterable[int]) -> list[int]:
        found = list(slots)
        return found + [y for x in found if x in self._splits for y in self._splits[x].slots]

    def _flatten_writes(self, writes: Iterable[tuple[int, int]]) -> Iterator[tuple[int, int]]:
        for slot, number in writes:
            if slot in self._splits:
                own, parts = self._take_apart(slot, number)
                yield from ((slot, own), *zip(self._splits[slot].slots, parts, strict=True))
            else:
                yield slot, number

    # --------------------------------------------------------------------------------- effects
    def _look_up(self, flat: Fields, given: Input) -> tuple[list[Effects], list[int]]:
        if given is RECOVER:
            return WHOLE, []
        if (found := self._follow_tree(flat, given))[0] is not UNKNOWN:
            return found
        if self.is_frozen or not self.is_open:
            return WHOLE, []
        self._flat, self.is_abandoned = flat, False
        try:
            return self._learn(flat, given), [*dict.fromkeys(self.nodes.reads)]
        except _Abandoned:
            self._checks.orders.turn = 0
            self._add_to_tree(flat, given, WHOLE)
            return WHOLE, []

    def _call_on_whole(self, fields: Fields, given: Input) -> tuple[list[Effects], list[int]]:
        whole = self._whole
        whole.is_frozen, whole.calls = self.is_frozen, self.calls
        found = whole.flat_effects(fields, given)
        self.calls = whole.calls
        return found

    def flat_effects(self, fields: Fields, given: Input) -> tuple[list[Effects], list[int]]:
        if (found := self._look_up(self.flatten(fields), given))[0] is not WHOLE:
            return found
        outcomes, reads = self._call_on_whole(fields, given)
        flat = [x._replace(writes=(*self._flatten_writes(x.writes),)) for x in outcomes]
        return flat, self.expand(reads)

    def effects(self, fields: Fields, given: Input) -> list[Effects]:
        if (outcomes := self._look_up(flat := self.flatten(fields), given)[0]) is WHOLE:
            return self._call_on_whole(fields, given)[0]
        return [self._join_writes(x, fields, flat) for x in outcomes]

    def _join_writes(self, effects: Effects, fields: Fields, flat: Fields) -> Effects:
        changed = list(flat)
        for slot, number in effects.writes:
            changed[slot] = number
        after = enumerate(self.unflatten(tuple(changed)))
        return effects._replace(writes=tuple([(i, x) for i, x in after if x != fields[i]]))

    # ----------------------------------------------------------------------------------- calls
    def _call_once(self, fields: Fields, given: Input, host: RecordingHost) -> Effects | None:
        effects = super()._call_once(fields, given, host)
        if self.is_abandoned:
            raise _Abandoned
        return effects

    def list_prints(self, fields: Fields, given: Input, choices: Any) -> list[str]:
        return self._whole.list_prints(fields, given, choices)

    def _list_writes(self, host: RecordingHost, handler: str) -> list[tuple[int, int]]:
        writes, assigned = list[tuple[int, int]](), vars(host.node)
        for slot, (name, cls, _, _) in self._splits.items():
            if type(assigned.get(name)) is cls and name in self.nodes.slots[host.cls]:
                writes += self._list_parts(slot, assigned.pop(name), host.fields[slot])
        writes += self._flatten_writes(super()._list_writes(host, handler))
        return writes

    def _list_parts(self, slot: int, record: Any, before: int) -> list[tuple[int, int]]:
        """Return the slots and values of a record that has replaced the value ``before``."""
        values, holes, writes = self.values, self._splits[slot].holes, list[tuple[int, int]]()
        old: Sequence[object] = [self] * len(holes)  # which no part is
        if before in self._hollows:
            if record is (hollow := values.copy(before)):
                return [(slot, before)]
            old = astuple(hollow)
        kept = list(self._hollows.get(before) or [-1] * len(holes))
        for i, part in enumerate(astuple(record)):
            if part is not old[i]:
                if (number := values.number_if_immutable(part)) is None:
                    raise _Abandoned
                if (hole := holes[i]) is None:
                    kept[i] = number
                else:
                    writes.append((hole.slot, number))
        return [*writes, (slot, self.number_hollow(slot, tuple(kept)))]

    def make_attribute(self, member: Any) -> property:
        """Return an attribute that looks through a hole."""
        read, note, copy = member.__get__, self.nodes.reads.append, cache(self.values.copy)

        def read_part(record: Any) -> Any:
            if type(part := read(record)) is not _Hole:
                return part
            note(part.slot)
            return copy(self._flat[part.slot])

        return property(read_part, member.__set__)


def _make_record(cls: Any, parts: Iterable[Any]) -> Any:
    shape = shape_of(cls)
    assert shape is not None
    return shape.make(cls.__struct_fields__, list(parts))


def _refusing_holes(method: Callable[..., Any]) -> Callable[..., Any]:
    def call(*given: Any) -> Any:
        for part in (y for x in given if isinstance(x, Struct) for y in astuple(x)):
            if type(part) is _Hole:
                part.abandon_call()
        return method(*given)

    return call


def _reads_only_attributes(checks: PythonChecks) -> bool:
    for value in checks.shared.reached:
        if isinstance(value, ModuleType):
            home, is_harmless = (
                value.__name__,
                checks.shared.names & {*vars(value)} <= HARMLESS_NAMES,
            )
        else:
            home = getattr(value if callable(value) else type(value), "__module__", "")
            is_harmless = any(value is x for x in HARMLESS)
        if not is_harmless and str(home).partition(".")[0] in ("msgspec", "gc"):
            return False
    return True


def _can_split(cls: Any) -> bool:
    if not (issubclass(cls, Struct) and is_immutable_record(cls)) or cls.__dictoffset__:
        return False
    members = [vars(cls).get(x) for x in cls.__struct_fields__]
    is_plain = all(isinstance(x, MemberDescriptorType) for x in members)
    return is_plain and len(members) >= LEAST_PARTS


def _find_shapes_of_subclasses(cls: type) -> None:
    """A shape lists the slots of all bases, so it must be cached before those are replaced."""
    subclasses: list[type] = type.__subclasses__(cls)
    for subclass in subclasses:
        shape_of(subclass)
        _find_shapes_of_subclasses(subclass)


def _find_large_records(graph: LocalGraph, values: ObjectGraphs) -> dict[int, Any]:
    """Return the class of each field that holds such a record, at first or after one step."""
    found: dict[int, Any] = {}
    for local in [*graph.initial, *(y[0] for x in graph.initial for _, y in graph.spontaneous(x))]:
        for slot, number in enumerate(graph.states[local][: len(graph.nodes.names)]):
            if _can_split(cls := type(values.copy(number))) and values.is_immutable(number):
                found.setdefault(slot, cls)
    return found


@contextmanager
def _using_holes(
    graph: LocalGraph,
    checks: PythonChecks,
    classes: Mapping[int, Any],
    names: Mapping[Any, Sequence[str]],
) -> Iterator[None]:
    handlers = graph.handlers = PartialHandlers(
        graph.handlers, classes, names, len(graph.states[0])
    )
    with ExitStack() as stack:
        for cls, own in names.items():
            _find_shapes_of_subclasses(cls)
            members: dict[str, object] = {
                x: _refusing_holes(getattr(cls, x)) for x in WHOLE_METHODS
            }
            members |= {x: handlers.make_attribute(vars(cls)[x]) for x in own}
            stack.enter_context(checks.shared.replacing_members(cls, members))
        stack.callback(setattr, handlers, "is_open", False)
        handlers.is_open = True
        yield


def _count_reads(graph: LocalGraph) -> Counter[int]:
    """Count for each slot how many messages of a random run read it. The run stays within the
    constraints, as far as single nodes show."""
    rng, locals_, sent, reads = Random(0), list(graph.initial), list[int](), Counter[int]()
    constraint = Constraint(graph)
    for _ in range(TRIAL_STEPS):
        if sent and rng.random() < 0.9:
            message = rng.choice(sent)
            local, given = (
                locals_[graph.messages[message].to],
                graph.input_of(Label("receive", message)),
            )
            if (edges := graph.receive(local, message)) and given is not None:
                reads.update(graph.handlers.flat_effects(graph.states[local], given)[1])
        else:
            edges = [x for _, x in graph.spontaneous(rng.choice(locals_))]
        for target, batch in rng.sample(edges, min(1, len(edges))):
            if graph.error_of(target) is None and not constraint.excludes(target):
                locals_[graph.node_of[target]] = target
                sent += [x for x in graph.batches[batch] if x not in sent]
    return reads


@contextmanager
def splitting_records(graph: LocalGraph) -> Iterator[None]:
    """Inside the block, a graph's handlers get hollow records where that is possible. What they
    have learnt stays in use afterwards, so that it is validated on the unchanged classes."""
    checks, whole = graph.checks, graph.handlers
    assert isinstance(checks, PythonChecks)
    classes = _find_large_records(graph, checks.values)
    names = {cls: cls.__struct_fields__ for cls in classes.values()}
    if not (classes and type(whole) is Handlers and _reads_only_attributes(checks)):
        yield
        return
    with _using_holes(graph, checks, classes, names):
        reads = _count_reads(graph)
    for slot, cls in classes.items():
        parts = zip(cls.__struct_fields__, graph.handlers.expand([slot])[1:], strict=True)
        names[cls] = [name for name, x in parts if reads[x] <= OFTEN * reads[slot]]
    graph.handlers, names = whole, {cls: own for cls, own in names.items() if own}
    classes = {slot: cls for slot, cls in classes.items() if cls in names}
    with _using_holes(graph, checks, classes, names) if classes else nullcontext():
        yield
