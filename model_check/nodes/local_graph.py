"""The steps of single nodes, as tables over numbered local states and messages.

A *local state* is all that the cluster model keeps of one node: its fields, its timers, whether it
has started, and what it has given as outputs. This module follows :mod:`...spec.lang.cluster_model`
step by step, and ``tests/model_check/nodes`` compares the two.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from operator import itemgetter
from typing import Any, NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.node import durable_fields, hosted_by, node_types, operation_types, overrides
from ...spec.lang.protocol import field_names
from ...spec.lang.values import Map, Set, Sort
from ..answers.value_formatting import sort_key
from .determinism import DeterminismChecks
from .effects import Effects, Input
from .handlers import NO_EFFECT, Handlers, LazyNodes, as_spec_error
from .history import HISTORY_FIELDS, History, is_in_order
from .values import Values

__all__ = ["LOCAL_FIELDS", "Edge", "Label", "LocalGraph", "Message", "NotLocal", "Permutation"]

Edge = tuple[int, int]
"""The local state after a step, and the number of the batch of messages that the step sends."""
Permutation = Mapping[Sort, Sort]
START = Input("on_start")
LOCAL_FIELDS = ("timers", "outputs", "started", *HISTORY_FIELDS)
"""The fields of a cluster of which each local state has its part."""


class NotLocal(Unsupported):
    """The model has something that tables of local steps cannot express."""


class Message(NamedTuple):
    """The indices of two nodes, and the number of a value."""

    source: int
    to: int
    value: int


class Label(NamedTuple):
    """An action of the cluster model, and the number of its message, timer or request, or -1."""

    action: str
    argument: int = -1


class LocalGraph:
    """The local states that are known so far. Use it inside the model's universe.

    ``states[i]`` has the number of a value for each field of the node, and for the slots
    ``timers``, ``outputs``, ``sent``, ``started``, ``crashes``, ``error`` and ``history``. A step
    whose handler raises an exception leads to a state with an error.

    **Errors** NotLocal, SpecError.
    """

    def __init__(
        self,
        cluster: type[Any],
        values: Values,
        checks: DeterminismChecks,
        *,
        eager: bool = False,
        permutations: Sequence[Permutation] = ({},),
    ) -> None:
        self.cluster, self.values, self.checks = cluster, values, checks
        self.permutations = permutations
        node_class = self.node_class = cluster.node_class
        types = node_types(node_class)
        self.ids: list[Sort] = list(types.id)
        self.nodes = LazyNodes(node_class, values, eager=eager)
        has_outputs = types.output is not None
        self.handlers = Handlers(self.nodes, values, self.ids, checks, has_outputs=has_outputs)
        count = len(self.nodes.names)
        self.timers, self.outputs, self.sent = range(count, count + 3)
        self.started, self.crashes, self.error, self.history = range(count + 3, count + 7)
        self.observed: tuple[type, ...] = ()
        """The classes of the messages that the slot ``sent`` remembers, each with its recipient."""
        self._observed_sends: dict[frozenset[tuple[int, int, int]], frozenset[Any]] = {}
        self.max_crashes: int | None = getattr(cluster, "max_crashes", None)
        self.max_calls: int | None = self.cluster.max_calls if operation_types(node_class) else None

        self.states: list[tuple[int, ...]] = []
        self.node_of: list[int] = []
        self.messages: list[Message] = []
        self.batches: list[tuple[int, ...]] = [()]
        self.errors: list[SpecError] = []
        self.enabled: set[str] = set()
        """The actions that some local state has enabled."""
        self.entries = 0
        """How many pairs of a local state and an input have been looked up."""
        self.requests: Callable[[int], Sequence[int]] = lambda _: ()
        """Returns the numbers of the requests that a node may get in a local state."""
        self._numbers: dict[tuple[int, ...], int] = {}
        self._message_numbers: dict[Message, int] = {}
        self._inputs: list[Input] = []
        self._batch_numbers: dict[frozenset[tuple[int, int, int]], int] = {frozenset(): 0}
        self._changed_sets: dict[tuple[int, frozenset[Any]], int] = {}
        self._members: dict[int, list[int]] = {}
        self._value_images: dict[int, tuple[int, ...]] = {}
        self._images: dict[int, tuple[int, ...]] = {}
        self._none, self._true = values.number(None), values.number(True)
        self._empty = values.number(frozenset())
        self._receives = getattr(cluster, "receive", None) is not None
        self._has_start = overrides(node_class, "on_start")
        kept = ("me", *durable_fields(node_class))
        self._defaults = [
            [(slot, x) for slot, x in enumerate(fields) if self.nodes.names[slot] not in kept]
            for fields in (self._number_fields(node_class(me)) for me in self.ids)
        ]
        self.initial = self._find_initial_states()

    # ---------------------------------------------------------------------------- local states
    def _number_fields(self, node: Any) -> list[int]:
        fields = {name: getattr(node, name) for name in self.nodes.names}
        return list(self.checks.number_fields(fields, "init").values())

    def _find_initial_states(self) -> list[int]:
        whole = object.__new__(self.cluster)
        try:
            with hosted_by(whole):
                whole.init()
        except Exception as error:
            raise as_spec_error(error) from error
        if any(getattr(whole, name, ()) for name in ("sent", "timers", "outputs")):
            raise NotLocal("init() sends a message, sets a timer or gives an output")
        number = self.values.number
        started = getattr(whole, "started", None) or Map(dict.fromkeys(self.ids, True))
        rest = self._empty, self._empty, self._empty
        return [
            self._number(
                (
                    *self._number_fields(whole.nodes[me]),
                    *rest,
                    number(started[me]),
                    number(0),
                    self._none,
                    self.values.number_of_packed(History()),
                ),
                me.index,
            )
            for me in self.ids
        ]

    def _number(self, state: tuple[int, ...], node: int) -> int:
        if (number := self._numbers.get(state)) is None:
            number = self._numbers[state] = len(self.states)
            self.states.append(state)
            self.node_of.append(node)
        return number

    def error_of(self, local: int) -> SpecError | None:
        """Return the error of the step that has led to a local state, if it had one."""
        index = self.values.packed[self.states[local][self.error]]
        return None if index is None else self.errors[index]

    def members(self, number: int) -> list[int]:
        """Return the numbers of the members of a set, in an order that is the same in every run."""
        if number not in self._members:
            packed = sorted(self.values.packed[number], key=self.order_of)
            self._members[number] = [*map(self.values.number_of_packed, packed)]
        return self._members[number]

    def order_of(self, packed: Any) -> tuple[Any, ...]:
        return sort_key(self.values.shown(packed))

    def whole_field(self, name: str, locals_: Sequence[int]) -> Any:
        """Return the cluster's part of one of the ``LOCAL_FIELDS`` for some nodes, or the observed
        part of ``sent``."""
        if name in HISTORY_FIELDS:
            return self._history_field(name, locals_)
        slot, copy = self.slot_of(name), self.values.copy
        parts = [(self.ids[self.node_of[x]], self.states[x][slot]) for x in locals_]
        if name == "started":
            return Map({me: copy(number) for me, number in parts})
        pairs = [(me, copy(x)) for me, number in parts for x in self.members(number)]
        return _ListedSet([(me, *x) for me, x in pairs] if name == "sent" else pairs)

    def slot_of(self, name: str) -> int:
        slot: int = getattr(self, "history" if name in HISTORY_FIELDS else name)
        return slot

    def _history_of(self, local: int) -> History:
        history: History = self.values.packed[self.states[local][self.history]]
        return history

    def _history_field(self, name: str, locals_: Sequence[int]) -> Any:
        parts = {self.ids[self.node_of[x]]: self._history_of(x) for x in locals_}
        if name == "pending":
            return Map({me: x.pending for me, x in parts.items()})
        if name == "call_count":
            return sum(len(x.calls) for x in parts.values())
        events = sorted((y for x in parts.values() for y in getattr(x, name)), key=itemgetter(0))
        return _ListedSet([(*x[:-1], self.values.unpack(x[-1])) for x in events])

    def build_cluster(self, locals_: Sequence[int], sent: Iterable[int] | None) -> Any:
        """Return an instance of the cluster with copies of some local states, and of some messages
        or else the observed ones."""
        copy, ids, nodes = self.values.copy, self.ids, dict[Sort, Any]()
        for me, local in zip(ids, locals_, strict=True):
            nodes[me] = object.__new__(self.node_class)
            vars(nodes[me]).update(
                zip(self.nodes.names, map(copy, self.states[local]), strict=False)
            )
        messages = (self.messages[x] for x in sorted(sent or ()))
        fields = {name: self.whole_field(name, locals_) for name in LOCAL_FIELDS} | {
            "nodes": Map(nodes),
            "sent": _ListedSet([(ids[a], ids[b], copy(x)) for a, b, x in messages]),
            "crashes": self.count_crashes(locals_),
        }
        if sent is None:
            fields["sent"] = self.whole_field("sent", locals_)
        whole = object.__new__(self.cluster)
        vars(whole).update({name: fields.get(name, 0) for name in field_names(self.cluster)})
        return whole

    def count_crashes(self, locals_: Sequence[int]) -> int:
        """Return the number of restarts so far, if the cluster limits it; otherwise 0."""
        return sum(self.values.packed[self.states[x][self.crashes]] for x in locals_)

    def admits(self, before: int, node: int, locals_: Sequence[int]) -> bool:
        """Whether a node's step from a local state to one of these is a step of the cluster, which
        counts all restarts and all calls."""
        if self.max_crashes is not None and self.count_crashes(locals_) > self.max_crashes:
            return False
        if self.max_calls is None:
            return True
        every = [*map(self._history_of, locals_)]
        return is_in_order(self._history_of(before), every[node], every)

    # ----------------------------------------------------------------------------------- steps
    def receive(self, local: int, message: int) -> list[Edge]:
        """Return the steps of a node on a message. There is none if a ``require`` fails."""
        state = self.states[local]
        if state[self.started] != self._true or not self._receives:
            return []
        self.enabled.add("receive")
        return self._run(local, state, self._inputs[message])

    def receive_each(self, local: int, messages: Sequence[int]) -> list[tuple[Edge, ...]]:
        """The same for several messages, where no step counts as a step without an effect."""
        state, stay = self.states[local], ((local, 0),)
        if state[self.started] != self._true or not self._receives or not messages:
            return [stay] * len(messages)
        self.enabled.add("receive")
        self.entries += len(messages)
        effects, inputs = self.handlers.effects, self._inputs
        found = [effects(state, inputs[x]) for x in messages]
        return [stay if x is NO_EFFECT else (*self._edges(local, state, x),) or stay for x in found]

    def spontaneous(self, local: int) -> Iterator[tuple[Label, Edge]]:
        """Yield the steps of a node that need no message."""
        state, cluster = self.states[local], self.cluster
        if state[self.started] != self._true:
            if getattr(cluster, "start", None) is not None:
                started = self._replaced(state, [(self.started, self._true)])
                yield from self._labelled(Label("start"), self._run(local, started, START))
            return
        for timer in self.members(state[self.timers]) if getattr(cluster, "timeout", None) else ():
            left = self._change_set(state[self.timers], frozenset({(timer, False)}))
            expired = self._replaced(state, [(self.timers, left)])
            edges = self._run(local, expired, Input("on_timeout", value=timer))
            yield from self._labelled(Label("timeout", timer), edges)
        for request in self.requests(local):
            for called in self._with_event(state, History.after_call, request):
                edges = self._run(local, called, Input("on_request", value=request))
                yield from self._labelled(Label("request", request), edges)
        if getattr(cluster, "restart", None) is not None:
            yield from self._labelled(Label("restart"), self._restart(local))

    def _restart(self, local: int) -> list[Edge]:
        state, node = self.states[local], self.node_of[local]
        lost = [*self._defaults[node], (self.timers, self._empty)]
        displaced = self._history_of(local)._replace(pending=None)
        lost.append((self.history, self.values.number_of_packed(displaced)))
        if self.max_crashes is not None:
            if (crashes := self.values.packed[state[self.crashes]]) >= self.max_crashes:
                return []
            lost.append((self.crashes, self.values.number(crashes + 1)))
        state = self._replaced(state, lost)
        return (
            self._run(local, state, START) if self._has_start else [(self._number(state, node), 0)]
        )

    def _with_event(
        self, state: tuple[int, ...], event: Callable[..., Iterator[History]], value: int
    ) -> list[tuple[int, ...]]:
        """Return a state with a call or a reply added, once for each guess of its number."""
        if self.max_calls is None:
            return [state]
        packed = self.values.packed
        histories = event(packed[state[self.history]], packed[value], self.max_calls)
        numbers = map(self.values.number_of_packed, histories)
        return [self._replaced(state, [(self.history, x)]) for x in numbers]

    def _labelled(self, label: Label, edges: list[Edge]) -> Iterator[tuple[Label, Edge]]:
        for edge in edges:
            self.enabled.add(label.action)
            yield label, edge

    @staticmethod
    def _replaced(state: tuple[int, ...], writes: Sequence[tuple[int, int]]) -> tuple[int, ...]:
        changed = list(state)
        for slot, number in writes:
            changed[slot] = number
        return tuple(changed)

    def _run(self, local: int, state: tuple[int, ...], given: Input) -> list[Edge]:
        self.entries += 1
        return self._edges(local, state, self.handlers.effects(state, given))

    def _edges(self, local: int, state: tuple[int, ...], outcomes: list[Effects]) -> list[Edge]:
        edges = []
        for effects in outcomes:
            writes, timers, outputs, sends, error, reply = effects
            after = state
            if writes or timers or outputs or error:
                after = self._apply(state, effects)
            if sends and self.observed:
                after = self._remember(after, sends)
            if (batch := self._batch_numbers.get(sends)) is None:
                batch = self._add_batch(sends)
            for each in (
                (after,) if reply < 0 else self._with_event(after, History.after_reply, reply)
            ):
                if (target := self._numbers.get(each)) is None:
                    target = self._number(each, self.node_of[local])
                edges.append((target, batch))
        return edges

    def _apply(self, state: tuple[int, ...], effects: Effects) -> tuple[int, ...]:
        changed = list(state)
        for slot, number in effects.writes:
            changed[slot] = number
        if effects.timers:
            changed[self.timers] = self._change_set(state[self.timers], effects.timers)
        if effects.outputs:
            added = frozenset((x, True) for x in effects.outputs)
            changed[self.outputs] = self._change_set(state[self.outputs], added)
        if effects.error is not None:
            if effects.error not in self.errors:
                self.errors.append(effects.error)
            changed[self.error] = self.values.number(self.errors.index(effects.error))
        return tuple(changed)

    def _remember(
        self, state: tuple[int, ...], sends: frozenset[tuple[int, int, int]]
    ) -> tuple[int, ...]:
        if sends not in self._observed_sends:
            values = self.values
            pairs = ((self.ids[to], values.copy(x)) for _, to, x in sends)
            kept = (values.number(x) for x in pairs if isinstance(x[1], self.observed))
            self._observed_sends[sends] = frozenset((x, True) for x in kept)
        sent = self._change_set(state[self.sent], self._observed_sends[sends])
        return self._replaced(state, [(self.sent, sent)])

    def _change_set(self, number: int, changes: frozenset[tuple[int, bool]]) -> int:
        """Add and remove members of a set."""
        if (changed := self._changed_sets.get((number, changes))) is None:
            packed = self.values.packed
            members = packed[number] - {packed[x] for x, _ in changes}
            members |= {packed[x] for x, is_added in changes if is_added}
            changed = self._changed_sets[number, changes] = self.values.number_of_packed(members)
        return changed

    def _add_batch(self, sends: frozenset[tuple[int, int, int]]) -> int:
        ordered = sorted(sends, key=lambda x: (x[1], self.order_of(self.values.packed[x[2]])))
        self.batches.append(tuple(self._number_message(Message(*x)) for x in ordered))
        self._batch_numbers[sends] = len(self.batches) - 1
        return len(self.batches) - 1

    def _number_message(self, message: Message) -> int:
        if (number := self._message_numbers.get(message)) is None:
            number = self._message_numbers[message] = len(self.messages)
            self.messages.append(message)
            self._inputs.append(Input("on_message", message.source, message.value))
        return number

    # -------------------------------------------------------------------------------- symmetry
    def node_image(self, node: int, turn: int) -> int:
        """Return the index of a node's image under a permutation."""
        return self.permutations[turn].get(self.ids[node], self.ids[node]).index

    def _images_of_value(self, number: int) -> tuple[int, ...]:
        if number not in self._value_images:
            values = self.values
            images = (values.permute(values.packed[number], x) for x in self.permutations)
            self._value_images[number] = tuple(map(values.number_of_packed, images))
        return self._value_images[number]

    def images(self, local: int) -> tuple[int, ...]:
        """Return the image of a local state under each permutation, the identity first."""
        if len(self.permutations) == 1:
            return (local,)
        if local not in self._images:
            states = zip(*map(self._images_of_value, self.states[local]), strict=True)
            node = self.node_of[local]
            numbers = (self._number(x, self.node_image(node, i)) for i, x in enumerate(states))
            self._images[local] = tuple(numbers)
        return self._images[local]

    def batch_image(self, batch: int, turn: int) -> int:
        images = (self.message_images(x)[turn] for x in self.batches[batch])
        sends = frozenset[tuple[int, int, int]](self.messages[x] for x in images)
        return (
            self._batch_numbers[sends] if sends in self._batch_numbers else self._add_batch(sends)
        )

    def message_images(self, message: int) -> list[int]:
        source, to, value = self.messages[message]
        return [
            self._number_message(Message(self.node_image(source, i), self.node_image(to, i), x))
            for i, x in enumerate(self._images_of_value(value))
        ]


class _ListedSet(Set[Any]):
    """A :class:`Set` for reading, whose distinct elements need not be hashable."""

    def __init__(self, elements: list[Any]) -> None:
        self._elements = elements  # type: ignore[assignment]  # only read as a collection
        self._by_class = {}

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Set) and len(self) == len(other) and all(x in other for x in self)

    __hash__ = None  # as in the base class
