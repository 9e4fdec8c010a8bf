"""Call the real handlers of a node class, and remember what they do.

A call sees a node whose fields are copied when they are first read. Its effects depend on nothing
but its input and those fields, so they are stored in a decision tree over them. A handler is then
called once for all local states that agree on what it reads.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from ...spec.lang.errors import BallotproofError, SpecError
from ...spec.lang.mistakes import explained, innermost_span
from ...spec.lang.mutable_values import current_host
from ...spec.lang.node import node_types
from ...spec.lang.nodes.roles import takes
from ...spec.lang.protocol import Disabled
from ...spec.lang.values import Sort
from .determinism import DeterminismChecks
from .effects import Effects, Fields, Input
from .values import Packed, Values

__all__ = ["NO_EFFECT", "Handlers", "LazyNodes", "as_spec_error"]


def as_spec_error(error: Exception | SystemExit) -> SpecError:
    """Convert an exception of the user's code to a diagnostic at the line that raised it."""
    if isinstance(error, SpecError):
        error.span = error.span or innermost_span(error)
        return error
    if isinstance(error, BallotproofError | MemoryError):
        raise error
    return explained(error)


class _LazyField:
    """Copies a field into a node when it is first read, unless it has been assigned."""

    def __init__(self, name: str, slot: int, values: Values, reads: list[int]) -> None:
        self.name, self.slot, self.values, self.reads = name, slot, values, reads

    def __get__(self, node: Any, owner: type | None = None) -> Any:
        if node is None:
            return self
        self.reads.append(self.slot)
        value = node.__dict__[self.name] = self.values.copy(node._numbers_of_fields[self.slot])
        return value


class LazyNodes:
    """Makes nodes that list the fields which are read of them in ``reads``.

    With ``eager``, all fields count as read, for code that may look at ``vars(node)``.
    """

    def __init__(self, classes: Sequence[type[Any]], values: Values, *, eager: bool) -> None:
        own = {cls: [x.name for x in dataclasses.fields(cls)] for cls in classes}
        self.names = tuple(dict.fromkeys(x for names in own.values() for x in names))
        """The fields of all roles. A node has None in those of the others."""
        self.slots = {cls: {x: self.names.index(x) for x in names} for cls, names in own.items()}
        self.classes = {values.number(me): x for x in classes for me in node_types(x).id}
        """The class of each node, by the number of its ``me``."""
        self.reads: list[int] = []
        self._eager = eager
        self._lazy = {cls: self._make_lazy_class(cls, values) for cls in classes}

    def _make_lazy_class(self, cls: type[Any], values: Values) -> Any:
        members = {"__slots__": ("_numbers_of_fields",), "__module__": cls.__module__}
        lazy = type(cls.__name__, (cls,), members)
        for generated in {"__init__", "__repr__", "__eq__", "__hash__"} & vars(lazy).keys():
            delattr(lazy, generated)
        for name, slot in self.slots[cls].items():
            setattr(lazy, name, _LazyField(name, slot, values, self.reads))
        return lazy

    def make(self, fields: Fields) -> Any:
        node = object.__new__(self._lazy[cls := self.classes[fields[0]]])
        node._numbers_of_fields = fields
        for name in self.slots[cls] if self._eager else ():
            getattr(node, name)
        return node

    def build(self, fields: Fields, decode: Callable[[int], Any]) -> Any:
        """Return a node of the user's own class."""
        node = object.__new__(cls := self.classes[fields[0]])
        vars(node).update({name: decode(fields[slot]) for name, slot in self.slots[cls].items()})
        return node


class _RecordingHost:
    """The host of one call (:class:`~...spec.lang.node.Host`)."""

    is_model = True  # loggers are silent

    def __init__(self, values: Values, ids: Mapping[Sort, int], *, has_outputs: bool) -> None:
        self.values, self.ids, self.has_outputs = values, ids, has_outputs
        self.sends: list[tuple[int, int, int]] = []
        self.timers: dict[int, bool] = {}
        self.delays: dict[int, int] = {}
        self.outputs: list[int] = []
        self.mutable: list[tuple[Any, int]] = []
        self.replied = -1
        self.drawn: list[int] = []
        self.counts: list[int] = []

    def draw_below(self, count: int) -> int:
        """Return the next of the given random numbers, or 0 after them."""
        self.counts.append(count)
        if len(self.drawn) < len(self.counts):
            self.drawn.append(0)
        return self.drawn[len(self.counts) - 1]

    def _number(self, value: Any) -> int:
        number = self.values.number(value)
        if type(self.values.packed[number]) is Packed:
            self.mutable.append((value, number))
        return number

    def send(self, node: Any, to: Any, message: Any) -> None:
        if not isinstance(to, Sort) or to not in self.ids:
            raise TypeError(f"the recipient {to!r} is not a node")
        self.sends.append((self.ids[node], self.ids[to], self._number(message)))

    def broadcast(self, node: Any, message: Any) -> None:
        number = self._number(message)
        self.sends += [(self.ids[node], to, number) for to in range(len(self.ids))]

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        self.timers[number := self._number(timer)] = True
        self.delays[number] = delay_ms

    def cancel_timer(self, node: Any, timer: Any) -> None:
        self.timers[number := self._number(timer)] = False
        self.delays.pop(number, None)

    def reply(self, node: Any, result: Any) -> None:
        if self.replied < 0:  # a later one answers nothing
            self.replied = self._number(result)

    def output(self, node: Any, value: Any) -> None:
        if self.has_outputs:
            self.outputs.append(self._number(value))


Tree = tuple[int, dict[int, "Tree"]] | list[Effects]
"""A field to read, with a subtree for each of its values; or the possible effects of a call."""


NO_EFFECT = [Effects()]
"""This very list stands for every call that does nothing, as most do."""


class Handlers:
    """The handlers of a node class as a function on numbers. Use it inside the model's universe."""

    def __init__(
        self,
        nodes: LazyNodes,
        values: Values,
        ids: Sequence[Sort],
        checks: DeterminismChecks,
        *,
        is_timed: bool,
    ) -> None:
        self._nodes, self._values, self._ids, self._checks = nodes, values, ids, checks
        self._classes = tuple(nodes.slots)
        self._is_timed, self._places = is_timed, {me: i for i, me in enumerate(ids)}
        self._with_outputs = {x for x in nodes.slots if node_types(x).output is not None}
        self._roots = {me: [*nodes.slots].index(cls) for me, cls in nodes.classes.items()}
        """Each role has its own tree for an input."""
        self._trees: dict[Input, dict[int, Tree]] = {}
        self.calls = 0
        self.errors: dict[tuple[object, ...], SpecError] = {}
        self.validate: Callable[[type[Any], Effects], SpecError | None] | None = None
        """Finds the errors of a call that plain Python does not raise, such as a misplaced None."""

    def effects(self, fields: Fields, given: Input) -> list[Effects]:
        """Return what a handler can do: nothing if a ``require`` fails, and several things if it
        makes a choice. **Errors** SpecError if it is not a function of its node and its input."""
        try:
            tree = self._trees[given][self._roots[fields[0]]]
            while type(tree) is tuple:
                tree = tree[1][fields[tree[0]]]
        except KeyError:
            return self._learn(fields, given)
        return tree  # type: ignore[return-value]  # a list, after the loop

    def _learn(self, fields: Fields, given: Input) -> list[Effects]:
        self.calls += 1
        self._nodes.reads.clear()
        self._checks.node_class = self._nodes.classes[fields[0]]
        found = self._checks.run_handler(partial(self.call, fields, given), given.handler, fields)
        if self.validate is not None:
            cls = self._nodes.classes[fields[0]]
            found = [Effects(error=e) if (e := self.validate(cls, x)) else x for x in found]
        found = NO_EFFECT if found == NO_EFFECT else found
        branches, key = self._trees.setdefault(given, {}), self._roots[fields[0]]
        for slot in dict.fromkeys(self._nodes.reads):
            tree = branches.setdefault(key, (slot, {}))
            if isinstance(tree, list) or tree[0] != slot:
                raise self._checks.changing_result_error(given.handler)
            branches, key = tree[1], fields[slot]
        if branches.setdefault(key, found) is not found:
            raise self._checks.changing_result_error(given.handler)
        return found

    def call(self, fields: Fields, given: Input) -> list[Effects]:
        """Call a handler, once for each outcome of its random choices."""
        found: list[Effects] = []
        drawn: list[int] = []
        has_outputs = self._nodes.classes[fields[0]] in self._with_outputs
        while True:
            host = _RecordingHost(self._values, self._places, has_outputs=has_outputs)
            host.drawn = drawn
            if (effects := self._call_once(fields, given, host)) and effects not in found:
                found.append(effects)
            while drawn and drawn[-1] + 1 == host.counts[len(drawn) - 1]:
                drawn.pop()
            if not drawn:
                return found
            drawn[-1] += 1

    def _first_like(self, error: Exception | SystemExit) -> SpecError:
        """Return the diagnostic of the first exception of this type from the same line. Most are
        raised in states that turn out to be unreachable, and a diagnostic is costly."""
        place: list[object] = [type(error)]
        trace = error.__traceback__
        while trace is not None:
            place += trace.tb_frame.f_code, trace.tb_lasti
            trace = trace.tb_next
        if (key := tuple(place)) not in self.errors:
            self.errors[key] = as_spec_error(error)
        return self.errors[key]

    def _call_once(self, fields: Fields, given: Input, host: _RecordingHost) -> Effects | None:
        """Return None if a ``require`` fails."""
        values, node = self._values, self._nodes.make(fields)
        handler, sender, value = given
        arguments = [] if value < 0 else [values.copy(value)]
        cls = self._nodes.classes[fields[0]]
        if sender >= 0:
            arguments.insert(0, self._ids[sender])
        if not takes(cls, self._classes, handler, *arguments):
            return None
        token = current_host.set(host)
        try:
            getattr(node, handler)(*arguments)
        except Disabled:
            return None
        except (Exception, SystemExit) as error:
            return Effects(error=self._first_like(error))
        finally:
            current_host.reset(token)
        reads, writes = self._nodes.reads, []
        try:
            numbers = self._checks.number_fields(vars(node), handler)
        except SpecError as error:
            return Effects(error=error)
        for name, number in numbers.items():
            if (slot := self._nodes.slots[cls].get(name)) is None:
                return Effects(error=self._checks.undeclared_field_error(handler, name))
            if number != fields[slot] or slot not in reads:
                writes.append((slot, number))
        if any(values.number(x) != number for x, number in host.mutable):
            return Effects(error=self._checks.changed_message_error(handler))
        return Effects(
            tuple(sorted(writes)),
            frozenset(host.timers.items()),
            frozenset(host.outputs),
            frozenset(host.sends),
            reply=host.replied,
            delays=frozenset(host.delays.items() if self._is_timed else ()),
        )
