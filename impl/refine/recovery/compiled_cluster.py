"""A model's cluster in the recovery test, whose handlers run in native code.

Nodes and messages stay words, since a conversion costs more than a Python handler does. A goal gets
a *view* of a node, which converts a field when it is read. Python runs a handler where native code
does not: at a start, for a handler that draws, and after an error.
"""

from __future__ import annotations

from functools import cache, partial
from random import Random
from typing import Any, NamedTuple

from ....model_check.native.step.compiled_node import CompiledNode, Converter
from ....model_check.rounds.scripts import PlainStep
from ....spec.lang.errors import Unsupported
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of
from ....spec.lang.recovery_goal import RecoveryGoal
from ...core import Receive, TimerExpired
from .variant_cluster import VariantCluster, sort_sends

__all__ = ["CompiledCluster", "CompiledHandlers"]

Row = tuple[int, ...]
"""The word of each field of a node."""


class _Transition(NamedTuple):
    """The effects of a call, in the form in which the cluster applies them."""

    row: Row
    timers: list[tuple[Any, int | None]]
    outputs: list[Any]
    replies: list[Any]
    sends: list[tuple[int, int]]


@cache
def _message_class(tag: int) -> type[int]:
    """The network may lose all messages of one class, so their words have a class of their own."""
    return type(f"Message{tag}", (int,), {})


class CompiledHandlers:
    """What all clusters of one instance share. Use it inside the universe."""

    def __init__(self, node: CompiledNode, model: Model) -> None:
        self._node, description = node, description_of(model.protocol)
        self._classes = [cls for cls in description.roles for _ in node_types(cls).id]
        self._decode = cache(Converter.decode)  # nothing changes the objects that it returns
        self._encode_input = cache(Converter.encode)  # a cluster keeps timers and requests in sets
        self._views = [*map(self._make_view_class, self._classes, node.fields)]
        self.clocks = [
            [*fields].index("now") if description.timing and "now" in fields else None
            for fields in node.fields
        ]
        self._transitions: dict[tuple[Row, str, int, int], _Transition | None] = {}

    def _make_view_class(self, cls: type[Any], fields: dict[str, Converter]) -> type[Any]:
        def read(i: int, converter: Converter, view: Any) -> Any:
            return self._decode(converter, view.row_of_words[i])

        view = type(cls.__name__, (cls,), {"__module__": cls.__module__})
        for i, (name, converter) in enumerate(fields.items()):
            setattr(view, name, property(partial(read, i, converter)))
        return view

    def make_view(self, n: int, row: Row) -> Any:
        view = object.__new__(self._views[n])
        vars(view)["row_of_words"] = row
        return view

    def encode_node(self, n: int, node: Any) -> Any:
        """Return the view of a live node. **Errors** Unsupported."""
        fields = self._node.fields[n].items()
        return self.make_view(n, tuple([x.encode(getattr(node, name)) for name, x in fields]))

    def decode_node(self, n: int, view: Any) -> Any:
        """Return a live node with the fields of a view."""
        node, fields = object.__new__(self._classes[n]), self._node.fields[n].items()
        pairs = zip(fields, view.row_of_words, strict=True)
        vars(node).update({name: x.decode(word) for (name, x), word in pairs})
        return node

    def encode_message(self, message: Any) -> int:
        return self._classify(self._node.message.encode(message))

    def decode_message(self, word: int) -> Any:
        return self._node.message.decode(int(word))

    def _classify(self, word: int) -> int:
        return _message_class(self._node.tag_of_message(word))(word)

    def call(self, n: int, row: Row, given: Any) -> _Transition | None:
        """Return None for a call that Python has to make. **Errors** Unsupported."""
        if type(given) is Receive:
            handler, sender, value = "on_message", given.sender, given.message
        elif type(given) is TimerExpired:
            handler, sender, value = "on_timeout", 0, given.timer
        else:
            handler, sender, value = "on_request", 0, given
        if (converter := self._node.inputs.get(handler)) is None:
            return None
        word = value if handler == "on_message" else self._encode_input(converter, value)
        key = row, handler, n << 8 | sender, word
        if (found := self._transitions.get(key)) is None:
            event = self._node.make_event(handler, sender, word)
            found = self._transitions[key] = self._make_transition(n, row, event)
        return found

    def _make_transition(self, n: int, row: Row, event: int) -> _Transition | None:
        node, decode = self._node, self._decode
        answer = node.call(n, row, event)
        if answer is None and node.is_full:
            raise Unsupported("its values do not fit the heap")
        if answer is None or not answer.is_taken:
            return None
        changed = [*row]
        for i, word in answer.writes:
            changed[i] = word
        sends = sort_sends(answer.sends, partial(decode, node.message))
        return _Transition(
            tuple(changed),
            [(decode(node.timer, x), delay_ms) for x, delay_ms in answer.timers],
            [decode(node.output, x) for x in answer.outputs],
            [decode(node.reply, x) for x in answer.replies],
            [(to, self._classify(x)) for to, x in sends],
        )


class CompiledCluster(VariantCluster):
    """It takes the same steps as its base class. ``servers`` has views. **Errors** Unsupported."""

    def __init__(
        self,
        handlers: CompiledHandlers,
        model: Model,
        goal: RecoveryGoal,
        client_request: Any,
        base_roles: tuple[type, ...],
        rng: Random,
    ) -> None:
        self.handlers = handlers
        super().__init__(model, goal, client_request, base_roles, rng)

    def copy_node(self, node: Any) -> Any:
        return node  # a step makes a new view

    def send(self, node: Any, to: Any, message: Any) -> None:
        self.outbox.append((self.code.places[to], self.handlers.encode_message(message)))

    def recover(self, n: int, lost: bool) -> tuple[Any, tuple[()]]:
        if n in self.servers:
            self.servers[n] = self.handlers.decode_node(n, self.servers[n])
        node, _ = super().recover(n, lost)
        return self.handlers.encode_node(n, node), ()

    def run_handler(self, n: int, given: Any) -> tuple[Any, tuple[()]]:
        handlers, me, row = self.handlers, self.code.ids[n], self.servers[n].row_of_words
        if (clock := handlers.clocks[n]) is not None:
            row = (*row[:clock], self.now - self.started[n], *row[clock + 1 :])
        if (transition := handlers.call(n, row, given)) is None:
            return self._run_in_python(n, given), ()
        for timer, delay_ms in transition.timers:
            if delay_ms is None:
                self.cancel_timer(me, timer)
            else:
                self.set_timer(me, timer, delay_ms)
        for value in transition.outputs:
            self.output(me, value)
        for value in transition.replies:
            self.reply(me, value)
        for to, message in transition.sends:
            self.transmit(n, to, message)
        return handlers.make_view(n, transition.row), ()

    def _run_in_python(self, n: int, given: Any) -> Any:
        self.servers[n] = self.handlers.decode_node(n, self.servers[n])
        if type(given) is Receive:
            given = Receive(given.sender, self.handlers.decode_message(given.message), self.now)
        node, _ = super().run_handler(n, given)
        return self.handlers.encode_node(n, node)

    def is_same_run(self, live: VariantCluster) -> bool:
        """Whether a cluster of live nodes has taken the same steps to the same states."""
        encode_message, encode_node = self.handlers.encode_message, self.handlers.encode_node
        steps = [
            PlainStep(x.action, (*x.arguments[:2], encode_message(x.arguments[2])))
            if x.action == "receive"
            else x
            for x in live.steps
        ]
        return steps == self.steps and all(
            encode_node(n, x).row_of_words == self.servers[n].row_of_words
            for n, x in live.servers.items()
        )
