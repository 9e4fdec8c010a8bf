"""Extract a message sequence chart from a behaviour: its nodes, events and messages.

A *node* is an element of the sort that keys most maps of the state, or of another role that the
messages name, such as the proposers. Whatever belongs to no node has a column of its own.

A *message* is a record that is added to a network, set or bag. Its sender is
the node that it names as its source, or else the node that takes the step. It is *received* by a
step that takes it as an argument.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...spec.lang.classes import dataclass
from ...spec.lang.network import Network
from ...spec.lang.values import Bag, Map, Set, Sort, SubsetOf, TotalOrder
from .counterexample import Behaviour, Step
from .node_steps import is_cluster_state, list_messages, list_nodes
from .value_formatting import (
    element_multiplicities,
    is_record,
    record_fields,
    render,
    render_call,
    sort_values,
)

__all__ = ["NOBODY", "Event", "Message", "SequenceChart"]

NOBODY = "elsewhere"
"""The name of the column for events at no node, such as a clock that ticks, or a leader that is not
part of the state."""

SOURCES = ("source", "sender", "src")
DESTINATIONS = ("dest", "destination", "receiver", "dst", "to")
NODES = ("acceptor", "server", "node", "replica", "voter", "candidate", "leader", "proposer")
"""The field names by which a record refers to a node; the first that is found counts."""

MESSAGE_FIELDS = ("sent", "messages", "network", "net")
FAULTS = ("lose", "duplicate")
"""The actions that the network model adds. No node takes them."""


@dataclass(frozen=True, slots=True)
class Message:
    source: Sort | None
    dest: Sort | None
    record: Any

    @property
    def name(self) -> str:
        """The class of a record, and any other message itself."""
        return type(self.record).__name__ if is_record(self.record) else render(self.record)

    def label(self) -> str:
        """Return the label of the message's arrow, without the sender and the receiver."""
        if not is_record(self.record):
            return render(self.record)
        said = {SOURCES: self.source, DESTINATIONS: self.dest}
        rest = [
            value
            for name, value in record_fields(self.record)
            if not any(name in names and value is end for names, end in said.items())
        ]
        name = type(self.record).__name__
        return render_call(name, rest) if rest else name


@dataclass(frozen=True, slots=True)
class Event:
    """A step with the node that takes it, and the messages that it receives and sends."""

    step: Step
    node: Sort | None
    received: tuple[Message, ...]
    sent: tuple[Message, ...]

    def messages(self) -> tuple[Message, ...]:
        return (*self.received, *self.sent)


@dataclass(frozen=True, slots=True)
class SequenceChart:
    nodes: tuple[Sort | None, ...]  # None is the column for events at no node
    events: tuple[Event, ...]
    for_ever: str  # how a lasso continues; empty for a finite behaviour

    @classmethod
    def from_behaviour(cls, behaviour: Behaviour) -> SequenceChart | None:
        if is_cluster_state(behaviour.initial):
            ids = tuple(list_nodes(behaviour.initial))
            return cls(ids, tuple(_extract_events_of_cluster(behaviour)), behaviour.for_ever())
        sort = detect_node_sort(behaviour)
        if sort is None:
            return None
        fields = find_message_fields(behaviour)
        reader = EventExtractor(
            tuple(dict.fromkeys([sort, *_find_roles(behaviour, fields)])), fields
        )
        events = list(reader.extract_events(behaviour))
        nodes: list[Sort | None] = list(reader.find_all_nodes(behaviour, events))
        ends = [m.source for e in events for m in (*e.sent, *e.received)]
        if None in [*(e.node for e in events if e.step.action not in FAULTS), *ends]:
            nodes.insert(0, None)
        return cls(tuple(nodes), tuple(events), behaviour.for_ever())


def _extract_events_of_cluster(behaviour: Behaviour) -> Iterator[Event]:
    """Node code needs no guessing: its actions name the node, and its messages both ends."""
    for before, step in zip(behaviour.states(), behaviour.steps, strict=False):
        given, ids = list(step.arguments.values()), list_nodes(before)
        node = next((x for x in given if isinstance(x, Sort) and x in ids), None)
        taken = [(given[1], node, given[2])] if step.action == "receive" and given[2:] else []
        old, new = list_messages(before), list_messages(step.state)
        added = sort_values(x for x, copies in new.items() if copies > old.get(x, 0))
        if step.action in FAULTS and given:
            node, added = getattr(given[0], "dest", None), []
        yield Event(
            step, node, tuple(Message(*x) for x in taken), tuple(Message(*x) for x in added)
        )


def detect_node_sort(behaviour: Behaviour) -> type[Sort] | None:
    """Return the sort of the nodes: the one that keys most maps, not counting ordered sorts.

    Ties go to the first. Without maps, it is the sort of record fields such as ``source`` and
    ``acceptor``.
    """
    votes: Counter[type[Sort]] = Counter()
    for value in behaviour.initial.values():
        if isinstance(value, Map):
            key = next((k for k, _ in value.items()), None)
            first = key[0] if isinstance(key, tuple) else key
            if isinstance(first, Sort) and not isinstance(first, SubsetOf | TotalOrder):
                votes[type(first)] += 1
    if not votes:
        for step in behaviour.steps:
            for record in (*step.arguments.values(), *_elements_of_state_collections(step.state)):
                for name, value in record_fields(record) if is_record(record) else ():
                    if name in (*SOURCES, *DESTINATIONS, *NODES) and isinstance(value, Sort):
                        votes[type(value)] += 1
    return max(votes, key=lambda s: votes[s], default=None)


def _find_roles(behaviour: Behaviour, fields: Sequence[str]) -> Iterator[type[Sort]]:
    """Yield the sorts that have state of their own, and that messages name as nodes."""
    names = (*SOURCES, *DESTINATIONS, *NODES, "client", "learner", "coordinator")
    messages = {
        x for s in behaviour.steps for n in fields for x in element_multiplicities(s.state[n])
    }
    named = {type(x) for m in messages if is_record(m) for n, x in record_fields(m) if n in names}
    for value in behaviour.initial.values():
        key = next((k for k, _ in value.items()), None) if isinstance(value, Map) else None
        if isinstance(key, Sort) and type(key) in named and not isinstance(key, SubsetOf):
            yield type(key)


def find_message_fields(behaviour: Behaviour) -> tuple[str, ...]:
    """Return the fields that hold messages. These are the networks; else the sets and bags that
    records are received from, or whose names say so; else every set and bag of records."""
    networks = [n for n, v in behaviour.initial.items() if isinstance(v, Network)]
    if networks:
        return tuple(networks)
    collections = [n for n, v in behaviour.initial.items() if isinstance(v, Set | Bag)]
    used = {n for n in collections if n in MESSAGE_FIELDS}
    before = behaviour.initial
    for step in behaviour.steps:
        for argument in step.arguments.values():
            if is_record(argument):
                used |= {n for n in collections if argument in before[n]}
        before = step.state
    return tuple(n for n in collections if not used or n in used)


def _elements_of_state_collections(state: Mapping[str, Any]) -> Iterator[Any]:
    for value in state.values():
        if isinstance(value, Set | Bag | Network):
            yield from element_multiplicities(value)


@dataclass(frozen=True, slots=True)
class EventExtractor:
    sorts: tuple[type[Sort], ...]
    fields: tuple[str, ...]

    def find_all_nodes(self, behaviour: Behaviour, events: Sequence[Event]) -> list[Sort]:
        """Return every node: the keys of the maps, and the nodes that steps name."""
        found: set[Sort] = set()
        for value in behaviour.initial.values():
            if isinstance(value, Map):
                for key in dict(value.items()):
                    parts = key if isinstance(key, tuple) else (key,)
                    found |= {part for part in parts if isinstance(part, self.sorts)}
        for event in events:
            ends = [event.node]
            ends += [end for m in (*event.received, *event.sent) for end in (m.source, m.dest)]
            found |= {end for end in ends if end is not None}
        return [x for sort in self.sorts for x in sort_values(x for x in found if type(x) is sort)]

    def extract_events(self, behaviour: Behaviour) -> Iterator[Event]:
        senders: dict[Any, Sort | None] = {}
        before = behaviour.initial
        for step in behaviour.steps:
            arguments = list(step.arguments.values())
            records = [
                x
                for x in arguments
                if is_record(x)
                and any(
                    x in before[n] or x in element_multiplicities(before[n]) for n in self.fields
                )
            ]
            node = next((x for x in arguments if isinstance(x, self.sorts)), None)
            if node is None:
                node = next((d for d in map(self.receiver_of, records) if d is not None), None)
            if node is None and len(self.sorts) > 1:
                node = self._only_changed_node(before, step.state)
            added = (
                []
                if step.action in FAULTS
                else list(self.messages_sent_in_step(before, step.state))
            )
            if node is None:
                node = next((s for s in map(self.sender_of, added) if s is not None), None)
            received = (
                ()
                if step.action in FAULTS
                else tuple(
                    Message(self.sender_of(m) or senders.get(m), self.receiver_of(m) or node, m)
                    for m in records
                )
            )
            sent = tuple(Message(self.sender_of(m) or node, self.receiver_of(m), m) for m in added)
            senders |= {m.record: m.source for m in sent}
            if step.action in FAULTS and records:
                node = self.receiver_of(records[0]) or senders.get(records[0])
            yield Event(step, node, received, sent)
            before = step.state

    def _only_changed_node(
        self, before: Mapping[str, Any], after: Mapping[str, Any]
    ) -> Sort | None:
        changed = {
            key
            for name, value in after.items()
            if isinstance(value, Map)
            for key, x in value.items()
            if isinstance(key, self.sorts) and x != before[name][key]
        }
        return changed.pop() if len(changed) == 1 else None

    def messages_sent_in_step(
        self, before: Mapping[str, Any], after: Mapping[str, Any]
    ) -> Iterator[Any]:
        for name in self.fields:
            if before[name] is not after[name]:
                old, new = element_multiplicities(before[name]), element_multiplicities(after[name])
                yield from sort_values(
                    x for x, n in new.items() if n > old.get(x, 0) and is_record(x)
                )

    def sender_of(self, record: Any) -> Sort | None:
        return self._node_in_fields(record, SOURCES)

    def receiver_of(self, record: Any) -> Sort | None:
        return self._node_in_fields(record, DESTINATIONS)

    def _node_in_fields(self, record: Any, names: Sequence[str]) -> Sort | None:
        ends = dict(record_fields(record))
        return next((ends[n] for n in names if isinstance(ends.get(n), self.sorts)), None)
