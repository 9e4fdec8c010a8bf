"""A node that lives from step to step, as under a host, and is compared with the tables after each.

It is made by its constructor, and never copied or numbered. So it shows whatever the tables have
lost or merged: a change through a hidden reference, an order, a class, or a value outside the node.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ...spec.lang.errors import SpecError
from ...spec.lang.node import durable_fields, hosted_by, operation_types
from ...spec.lang.nodes.life_cycle import construct_node, field_hints, stored_copy
from ...spec.lang.nodes.objects import copy_graph, find_difference
from ...spec.lang.nodes.roles import takes
from ...spec.lang.nodes.shapes import Leaf, shape_of
from ...spec.lang.protocol import Disabled
from ..answers.value_formatting import render
from .effects import Choices, Effects, Input
from .handlers import as_spec_error
from .local_graph import Label, LocalGraph

__all__ = ["LiveNode"]

SHOWN_INPUTS = 8


class LiveNode:
    """One node and its host. ``local`` is its local state in the tables.

    **Errors** SpecError if the node departs from the tables.
    """

    is_model = True  # loggers are silent

    def __init__(self, graph: LocalGraph, place: int) -> None:
        self._graph, self.place, self.local = graph, place, graph.initial[place]
        self._me, self._types = graph.ids[place], graph.description.types
        self._node = graph.make_initial_cluster().nodes[self._me]
        self._history: list[Label] = []
        self._drawn: Iterator[int] = iter(())
        self.may_draw = True
        self._sent: list[tuple[Any, Any]] = []
        self._replies: list[Any] = []
        self._outputs: list[Any] = []
        self._timers: set[Any] = set()
        self._delays: dict[Any, int] = {}
        self._compare_fields(self.local)

    # -------------------------------------------------------------------------------- the host
    def _copy(self, value: Any, kind: Any) -> Any:
        return stored_copy(copy_graph(value), kind or Any, is_sent=True)

    def send(self, node: Any, to: Any, message: Any) -> None:
        self._sent.append((to, self._copy(message, self._types.message)))

    def broadcast(self, node: Any, message: Any) -> None:
        copied = self._copy(message, self._types.message)
        self._sent += [(to, copied) for to in self._graph.ids]

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        self._timers.add(timer)
        self._delays[timer] = delay_ms

    def cancel_timer(self, node: Any, timer: Any) -> None:
        self._timers.discard(timer)
        self._delays.pop(timer, None)

    def reply(self, node: Any, result: Any) -> None:
        _, kind = operation_types(type(self._node)) or (None, None)
        self._replies = self._replies or [self._copy(result, kind)]

    def output(self, node: Any, value: Any) -> None:
        if type(self._node) in self._graph.handlers.with_outputs:
            self._outputs.append(self._copy(value, self._types.output))

    def draw_below(self, count: int) -> int:
        return next(self._drawn, 0) % count

    def read_clock_ms(self) -> int | None:
        return self._graph.handlers.read_clock_ms(self._node, self._graph.states[self.local])

    # ----------------------------------------------------------------------------------- steps
    def pass_time(self, target: int) -> None:
        graph, self.local = self._graph, target
        if (clock := graph.nodes.slots[type(self._node)].get("now")) is not None:
            self._node.now = graph.values.copy(graph.states[target][clock])

    def take(self, label: Label, effects: Effects, target: int) -> None:
        """Take a step with the choices of one of its outcomes, and require that outcome."""
        graph, copy = self._graph, self._graph.values.copy
        try:
            self.run(label, effects.choices)
        except Disabled:
            raise self._departure("whether it takes the last input") from None
        except SpecError as error:
            raise self._departure(f"an error ({error.message})") from None
        self._compare_fields(target)
        state = graph.states[target]
        sends = [(graph.ids[to], copy(x)) for _, to, x in effects.sends]
        self._compare("the messages that it sends", self._sent, sends)
        self._compare("its reply", self._replies, [copy(x) for x in [effects.reply] if x >= 0])
        if self._outputs or effects.outputs:
            self._compare("its outputs", self._outputs, map(copy, effects.outputs))
            earlier = map(copy, graph.members(graph.states[self.local][graph.outputs]))
            every = map(copy, graph.members(state[graph.outputs]))
            self._compare("its outputs", [*earlier, *self._outputs], every)
        if self._timers != {*map(copy, graph.members(state[graph.timers]))}:
            raise self._departure("its timers")
        if graph.timing and self._delays != {copy(x): ms for x, ms in effects.delays}:
            raise self._departure("the delays of its timers")
        self.local = target

    def require_rejection(self, label: Label) -> None:
        """Require a ``require`` to fail on an input. Nothing undoes the step, so it is the last."""
        try:
            self.run(label, Choices())
        except Disabled:
            return
        raise self._departure("whether it takes the last input")

    def run(self, label: Label, choices: Choices) -> None:
        """**Errors** Disabled; SpecError if the handler raises an exception."""
        graph, checks = self._graph, self._graph.checks
        self._history.append(label)
        self._sent, self._replies, self._outputs, self._delays = [], [], [], {}
        checks.node_class = type(self._node)
        try:
            with hosted_by(self):
                if label.action == "restart":
                    self._restart()
                self._drawn, checks.orders.turn = iter(choices.drawn), choices.turn
                if (given := graph.input_of(label)) is not None:
                    checks.invoke(self, self._call, given)
        finally:
            checks.orders.turn = 0

    def _call(self, given: Input) -> None:
        graph = self._graph
        arguments = [] if given.value < 0 else [graph.values.copy(given.value)]
        if given.handler == "on_timeout":
            self._timers.discard(*arguments)
        elif not graph.checks.is_translated:
            arguments = [*map(_renew, arguments)]
        if given.sender >= 0:
            arguments.insert(0, graph.ids[given.sender])
        if not takes(type(self._node), graph.classes, given.handler, *arguments):
            raise Disabled
        try:
            getattr(self._node, given.handler)(*arguments)
        except Disabled:
            raise
        except (Exception, SystemExit) as error:
            raise as_spec_error(error) from error

    def _restart(self) -> None:
        checks, old = self._graph.checks, self._node
        self._node = new = object.__new__(type(old))
        stored = {
            name: stored_copy(
                copy_graph(vars(old)[name], checks.values.constants, {id(old): new}), x
            )
            for name, x in durable_fields(type(old)).items()
        }
        self._timers, self._drawn = set(), iter(())
        checks.invoke(self, construct_node, new, self._me, stored)

    # ----------------------------------------------------------------------------- comparisons
    def _compare_fields(self, local: int) -> None:
        graph, node = self._graph, self._node
        expected = graph.nodes.copy(graph.states[local])
        if graph.checks.is_translated:  # its fields are values, which a host keeps apart too
            for name, kind in field_hints(type(node)).items():
                if getattr(node, name) != getattr(expected, name):
                    raise self._departure(f"`self.{name}`")
                setattr(node, name, stored_copy(getattr(node, name), kind))
            return
        for name in graph.nodes.slots[type(node)]:
            for fields in (x for x in (vars(node), vars(expected)) if name in x):
                fields[name] = fields.pop(name)  # the same order in both
        if (path := find_difference(node, expected)) is not None:
            raise self._departure(f"`self{path}`")

    def _compare(self, what: str, live: Sequence[Any], tabulated: Iterable[Any]) -> None:
        def is_same(one: Any, other: Any) -> bool:
            if self._graph.checks.is_translated:
                return bool(one == other)
            return find_difference(one, other) is None

        matches = [[is_same(x, y) for x in live] for y in tabulated]
        is_covered = all(any(row[i] for row in matches) for i in range(len(live)))
        if not (is_covered and all(map(any, matches))):
            raise self._departure(what)

    def _departure(self, what: str) -> SpecError:
        self._graph.checks.check_outside_state()
        steps = "; ".join(map(self._describe, self._history[-SHOWN_INPUTS:])) or "none"
        self._graph.checks.node_class = type(self._node)
        return self._graph.checks.error(
            f"does not behave as its model does, so there is no verdict: a live {self._me} "
            f"differs in {what}",
            f"its last inputs were: {steps}. It depends on something that a copy of its fields "
            "lacks, such as a cache, the identity of a value or the order of a set",
            None,
        )

    def _describe(self, label: Label) -> str:
        values, given = self._graph.values, self._graph.input_of(label)
        if given is None or given.value < 0:
            return label.action
        sender = f" from {self._graph.ids[given.sender]}" if given.sender >= 0 else ""
        return f"{label.action} {render(values.shown(values.packed[given.value]))}{sender}"


def _renew(value: Any) -> Any:
    """Return an equal value that is another object, as one that has crossed a network is."""
    if type(value) is str:
        return "".join([*value])
    shape = shape_of(type(value))
    if shape is None or shape.has_identity or isinstance(shape, Leaf):
        return value
    layout, parts = shape.split(value)
    return shape.make(layout, [*map(_renew, parts)])
