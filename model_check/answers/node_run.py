"""What a reader needs of a run of node code: its rounds, its remarkable steps, and a few fields.

The text report, the HTML page and the figure for a paper are all made from a :class:`NodeRun`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import nullcontext
from dataclasses import replace
from enum import Enum
from typing import Any, NamedTuple

from ...spec.lang.errors import BallotproofError
from ...spec.lang.graded_model import GradedModel
from ...spec.lang.model import Model
from ...spec.lang.node import durable_fields
from ...spec.lang.values import Universe
from .counterexample import Behaviour
from .handler_replay import Departure, replay_step
from .node_steps import HANDLERS, list_messages, list_nodes
from .node_values import declared_type, format_value, is_sequence, list_fields
from .value_formatting import render, sort_values
from .variant_change import VariantChange, change_of

__all__ = ["Cell", "NodeRun", "Round"]

SHORTEST_ROUND = 4
"""Fewer steps do not deserve a table of their own, and join the next round."""


class Round(NamedTuple):
    """The steps ``first`` to ``last``, counted from 1, which ``actor`` causes. ``others`` are the
    nodes that receive a message in them."""

    actor: Any
    others: list[Any]
    first: int
    last: int

    def describe(self) -> str:
        company = f", with {', '.join(map(render, self.others))}" if self.others else ""
        return "the environment" if self.actor is None else render(self.actor) + company


class Cell(NamedTuple):
    """The value of one field of one node, and its text."""

    value: Any
    text: str


def _universe_of(model: Model | None, behaviour: Behaviour) -> Universe | None:
    """Return the universe of a model, with as many nodes as a behaviour has."""
    if model is None:
        return None
    sorts = [type(x) for x in list_nodes(behaviour.initial)]
    try:
        return replace(
            model, sizes={**model.sizes, **{x: sorts.count(x) for x in sorts}}
        ).universe()
    except BallotproofError:  # its quorums or constants are for another size
        return None


class NodeRun:
    """A behaviour of a cluster. All lists are indexed by the number of a step or its state.

    Without a model, no handler is run again, and so a variant's steps are not marked. ``read`` has
    the names that the violated property reads.
    """

    def __init__(
        self, behaviour: Behaviour, model: Model | None = None, read: Iterable[str] = ()
    ) -> None:
        self.behaviour, self.states = behaviour, behaviour.states()
        self.nodes = [list_nodes(x) for x in self.states]
        self.cells = [{me: _list_cells(x) for me, x in each.items()} for each in self.nodes]
        self.departures: list[list[Departure]] = [[] for _ in self.states]
        self.sent: list[list[tuple[Any, Any, str]]] = [[] for _ in self.states]
        """The sender, recipient and text of each message that a step sends."""
        self.causes: dict[int, int] = {}
        """For each step that receives a message, the step that sent it."""
        self.universe = universe = _universe_of(model, behaviour)
        self._is_lab = isinstance(model, GradedModel)  # whose later stages are no variants
        with universe or nullcontext():
            for number in range(1, len(self.states)):
                self._trace_step(number, replays=universe is not None)
        self.rounds = self._divide()
        self.read_by_property = {*read}
        self.read = {
            *self.read_by_property,
            *(x for each in self.departures for y in each for x in y.names),
        }

    # -------------------------------------------------------------------------------- messages
    def _trace_step(self, number: int, *, replays: bool) -> None:
        step = self.behaviour.steps[number - 1]
        if (received := self.received_in(number)) is not None:
            earlier = (x for x in reversed(range(number)) if received in self.sent[x])
            self.causes[number] = next(earlier, 0)
        old, new = (list_messages(x) for x in self.states[number - 1 : number + 1])
        sent = [
            (a, b, format_value(m)) for (a, b, m), n in new.items() if n > old.get((a, b, m), 0)
        ]
        if replays and (me := self.node_of(number)) is not None:
            nodes = self.nodes[number - 1], self.nodes[number][me]
            if replayed := replay_step(step.action, step.arguments, *nodes):
                sent += [(me, to, text) for to, text in replayed.sent]
                self.departures[number] = [] if self._is_lab else replayed.departures
        self.sent[number] = list(dict.fromkeys(sent))

    def node_of(self, number: int) -> Any:
        """Return the node whose handler runs in a step, or None."""
        step = self.behaviour.steps[number - 1]
        return step.arguments.get("node") if step.action in HANDLERS else None

    def received_in(self, number: int) -> tuple[Any, Any, str] | None:
        """Return the sender, recipient and text of the message that a step delivers."""
        step = self.behaviour.steps[number - 1]
        if step.action != "receive" or not {"sender", "node", "message"} <= step.arguments.keys():
            return None
        given = step.arguments
        return given["sender"], given["node"], format_value(given["message"])

    def describe_arrival(self, number: int) -> str:
        """Mark a message that arrives again, or late: in a later round, after a restart of either
        node, or after one that was sent later on the same link."""
        if not (cause := self.causes.get(number)) or not (received := self.received_in(number)):
            return ""
        between = range(cause + 1, number)
        if any(self.received_in(x) == received for x in between):
            return f"again, sent in step {cause}"
        is_late = any(cause < x.first <= number for x in self.rounds)
        for other in between:
            if (overtaking := self.received_in(other)) is not None:
                is_late |= overtaking[:2] == received[:2] and self.causes[other] > cause
            elif self.behaviour.steps[other - 1].action in ("restart", "roll_back"):
                is_late |= self.behaviour.steps[other - 1].arguments.get("node") in received[:2]
        return f"late, sent in step {cause}" if is_late else ""

    def count_undelivered(self) -> int:
        """Count the messages that are sent and never arrive."""
        return len({x for each in self.sent for x in each} - {*map(self.received_in, self.causes)})

    def list_results(self, number: int) -> Iterator[tuple[Any, str, Any]]:
        """Yield the node, ``outputs`` or ``replies``, and the value of each result of a step."""
        before, after = self.states[number - 1 : number + 1]
        for name, verb in (("outputs", "outputs"), ("returns", "replies")):
            for x in sort_values(set(after.get(name, ())) - set(before.get(name, ()))):
                yield x[0] if name == "outputs" else self.node_of(number), verb, x[-1]

    def format_result(self, me: Any, verb: str, value: Any) -> str:
        hint = declared_type(self.nodes[0][me], "output") if me in self.nodes[0] else Any
        return f"{render(me)} {verb} {format_value(value, hint, named=True)}"

    def summarise_step(self, number: int) -> str:
        """Say in a few sentences what is remarkable about a step, and what it changes."""
        said = [f"The message arrives {x}" for x in [self.describe_arrival(number)] if x]
        said += [x.text for x in self.departures[number]]
        said += [self.format_result(*x) for x in self.list_results(number)]
        for me, cells in self.cells[number].items():
            if names := [k for k, x in cells.items() if x.text != self.text_of(number - 1, me, k)]:
                said.append(f"{render(me)} changes {', '.join(names)}")
        return " ".join(f"{x}." for x in said) or "No field of a node changes."

    # ---------------------------------------------------------------------------------- rounds
    def _divide(self) -> list[Round]:
        """A cycle begins a round of its own."""
        ends, total = dict[int, Any](), 0
        for actor, count in self.behaviour.rounds:
            ends[total := total + count] = actor
        ends = ends or self._find_ends()
        if loop := self.behaviour.loop:
            ends.setdefault(loop, next(x for end, x in ends.items() if end >= loop))
        rounds, first = list[Round](), 1
        for last, actor in sorted(ends.items()):
            receivers = {self.node_of(x) for x in self.causes if first <= x <= last}
            rounds.append(Round(actor, sort_values(receivers - {actor}), first, last))
            first = last + 1
        return rounds

    def _find_ends(self) -> dict[int, Any]:
        """Return the last step and the actor of each round.

        Each step goes back to a stimulus, such as a timeout or a request. A round ends when a
        message arrives that goes back to another node, or after an output to another stimulus. The
        steps since the previous arrival go with that message.
        """
        ends, stimuli = dict[int, Any](), dict[int, int]()
        actor, arrival = None, 0
        for number in range(1, len(self.states)):
            stimulus = stimuli[number] = stimuli.get(self.causes.get(number, 0), number)
            if number not in self.causes:
                continue
            if arrival - max(ends, default=0) >= SHORTEST_ROUND:
                is_done = any(self.list_results(arrival)) and stimulus > arrival
                if is_done or self.node_of(stimulus) != actor:
                    ends[arrival] = actor
            actor, arrival = self.node_of(stimulus), number
        if stimuli:
            actors = (actor, *map(self.node_of, reversed(stimuli)))
            ends[len(stimuli)] = next((x for x in actors if x is not None), None)
        return ends

    # ---------------------------------------------------------------------------------- fields
    def list_roles(self) -> list[list[Any]]:
        """Return the nodes of each class."""
        classes = dict.fromkeys(map(type, self.nodes[0].values()))
        return [[me for me, x in self.nodes[0].items() if type(x) is cls] for cls in classes]

    def list_leaders(self, number: int) -> list[Any]:
        return [
            me
            for me, cells in self.cells[number].items()
            if any(isinstance(x.value, Enum) and x.value.name == "LEADER" for x in cells.values())
        ]

    def list_changing_fields(self, role: list[Any]) -> list[str]:
        """Return the fields of these nodes that some step changes. If ``on_start`` creates an
        object, such as a library's server, the first values of its fields are no change."""
        names = dict.fromkeys(x for each in self.cells for me in role for x in each[me])
        steps = enumerate(self.behaviour.steps, 1)
        starts = {self.node_of(number): number for number, x in steps if x.action == "start"}

        def changes(me: Any, name: str) -> bool:
            is_known = name in self.cells[0][me] or name.rpartition(".")[2] in self.read
            first = 0 if is_known else starts.get(me, 0)
            return len({self.text_of(x, me, name) for x in range(first, len(self.cells))}) > 1

        return [name for name in names if any(changes(me, name) for me in role)]

    def text_of(self, number: int, me: Any, name: str) -> str:
        cell = self.cells[number][me].get(name)
        return "" if cell is None else cell.text

    def list_values(self, role: list[Any], name: str) -> list[Any]:
        return [x[me][name].value for x in self.cells for me in role if name in x[me]]

    def is_log(self, role: list[Any], name: str) -> bool:
        return any(map(is_sequence, self.list_values(role, name)))

    def list_overwritten_logs(self, number: int) -> Iterator[tuple[Any, str]]:
        """Yield the node and the name of each durable sequence that loses entries in a step."""
        for me, node in self.nodes[number].items():
            for name in durable_fields(type(node)):
                old, new = getattr(self.nodes[number - 1][me], name), getattr(node, name)
                if is_sequence(old) and is_sequence(new) and [*new][: len(old)] != [*old]:
                    yield me, name

    def change_of(self, role: list[Any]) -> VariantChange | None:
        """Return what these nodes change in their bases."""
        return None if self._is_lab else change_of(type(self.nodes[0][role[0]]))

    def is_added(self, role: list[Any], name: str) -> bool:
        """Whether a field is a variant's own."""
        change = self.change_of(role)
        return change is not None and name.partition(".")[0] not in change.base_fields

    def is_essential(self, role: list[Any], name: str) -> bool:
        """Whether a field is durable, a role or a log, is read by the property or a marked method,
        or is one that a variant adds."""
        cls = type(self.nodes[0][role[0]])
        return (
            name in durable_fields(cls)
            or self.is_added(role, name)
            or name.rpartition(".")[2] in self.read
            or self.is_log(role, name)
            or any(isinstance(x, Enum) for x in self.list_values(role, name))
        )


def _list_cells(node: Any) -> Mapping[str, Cell]:
    return {name: Cell(x, format_value(x, hint)) for name, x, hint in list_fields(node)}
