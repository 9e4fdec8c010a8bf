"""Convert a behaviour to the player's JSON data, with all values as text.

Nodes are indices into ``nodes``; ``null`` stands for an actor that is not a node. Every step has
the whole state as pairs of a name and a value, so the player does not depend on the language.
"""

from __future__ import annotations

import inspect
import linecache
import os
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from pathlib import Path
from typing import Any, NotRequired, TypedDict

from ....spec.lang.errors import Span
from ....spec.lang.network import Network
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.protocol import Protocol, methods_of
from ....spec.lang.source import span_of
from ....spec.lang.values import Bag, Map, Set, Sort
from ...explore.system import Notation
from ..counterexample import PYTHON_NOTATION, Behaviour, Counterexample, ViolatedProperty
from ..node_steps import (
    find_handler,
    format_cluster_element,
    is_cluster_state,
    is_map_of_nodes,
    list_nodes,
    omit_backups,
)
from ..node_values import format_value, is_sequence, list_fields
from ..sequence_chart import NOBODY, Event, Message, SequenceChart
from ..value_formatting import (
    element_multiplicities,
    is_record,
    record_fields,
    render,
    render_elements,
    render_map_key,
    sort_values,
)
from .dispatch import find_message_handler

__all__ = ["TraceData", "build_trace_data", "format_file"]


class MessageData(TypedDict):
    """A message: its sender, its receiver, its class, its full text, and its fields by name."""

    source: int | None
    dest: int | None
    name: str
    text: str
    fields: str


class StepData(TypedDict):
    """A step: its action, the node that takes it, and the messages received and sent."""

    call: str
    action: str
    node: int | None
    received: list[MessageData]
    sent: list[MessageData]
    lost: bool


class StateData(TypedDict):
    """A state."""

    state: list[tuple[str, str | list[str]]]
    """Names and their values; a collection is a list of its elements."""
    own: list[list[tuple[str, str | list[str]]]]
    """For each node, its entry in every map keyed by nodes; a sequence is a list of its items."""


class StateWithIncomingStep(StepData, StateData):
    """A state, and the step that led to it; the initial state has an empty one."""

    caption: NotRequired[str]
    """What happens in this step. It takes the place of the summary of the action."""
    rule: NotRequired[str]
    """The key in ``rules`` of the code that acts in this step, if that is not the action's name."""
    ran: NotRequired[list[int]]
    """The lines of that code that ran, counted from 0, if they are known."""


class ActionSource(TypedDict):
    """The source text of an action, and its location."""

    place: str
    text: str
    summary: str
    """The first paragraph of its docstring; the player shows it as the explanation of a step."""


class ProtocolData(TypedDict):
    """The nodes and actions of a protocol."""

    title: str
    nodes: list[str]
    hub: bool
    """Whether the first node is not a server, but stands for all other actors."""
    rules: dict[str, ActionSource]


class CauseData(TypedDict):
    """The step in which a variant's change is decisive, and what happens there."""

    step: int
    text: str


class TraceData(ProtocolData):
    """Everything that the player shows of one behaviour."""

    moments: list[StateWithIncomingStep]
    end: list[str]
    good: bool
    """Whether the behaviour ends in a desired state."""
    cause: NotRequired[CauseData]
    explore: NotRequired[str]
    """The command that explores the same instance."""


def build_trace_data(
    title: str,
    behaviour: Behaviour,
    protocol: type[Protocol] | None,
    claim: ViolatedProperty | None = None,
) -> TraceData:
    """Convert a behaviour, and the property that it violates, for the player."""
    chart = SequenceChart.from_behaviour(behaviour)
    nodes = () if chart is None else chart.nodes
    events = [None] * len(behaviour.steps) if chart is None else list(chart.events)
    steps: list[tuple[str, str, Event | None, Mapping[str, Any]]]
    steps = [("initial state", "", None, behaviour.initial)]
    steps += [
        (s.call(), s.action, e, s.state) for s, e in zip(behaviour.steps, events, strict=True)
    ]
    moments: list[StateWithIncomingStep] = [
        {
            **build_step_data(call, action, event, nodes),
            **build_state_data(state, nodes, behaviour.notation),  # type: ignore[typeddict-item]  # no caption
        }
        for call, action, event, state in steps
    ]
    rules = dict(action_sources(protocol, {step.action for step in behaviour.steps}))
    for moment, event in zip(moments[1:], events, strict=True):
        if protocol is not None and event is not None and moment["action"] in rules:
            found = _find_handler_source(protocol, event, rules[moment["action"]])
            if found is not None:
                moment["rule"], rules[found[0]] = found
    end = [behaviour.for_ever()] if behaviour.loop is not None else []
    if claim is not None:
        violated, *_ = Counterexample(claim, behaviour).describe_violated_property_lines()
        said = [f"The property says: {claim.doc}"] if claim.doc else []
        end = [violated, *said, *claim.because, *end]
    return {
        "title": title,
        "nodes": node_labels(nodes),
        "hub": None in nodes,
        "moments": moments,
        "rules": rules
        | {s.action: tla_action_source(s.place) for s in behaviour.steps if s.place is not None},
        "end": end,
        "good": False,
    }


def build_step_data(
    call: str, action: str, event: Event | None, nodes: Sequence[Sort | None]
) -> StepData:
    """Convert a step for the player."""

    def node_index(node: Sort | None) -> int | None:
        return nodes.index(node) if node in nodes else None

    def build_message_data(message: Message) -> MessageData:
        record = message.record
        fields = record_fields(record) if is_record(record) else []
        return {
            "source": node_index(message.source),
            "dest": None if message.dest is None else node_index(message.dest),
            "name": message.name,
            "text": render(record),
            "fields": ", ".join(f"{name}={render(x)}" for name, x in fields),
        }

    return {
        "call": call,
        "action": action,
        "node": None if event is None else node_index(event.node),
        "received": [] if event is None else [build_message_data(m) for m in event.received],
        "sent": [] if event is None else [build_message_data(m) for m in event.sent],
        "lost": action == "lose",
    }


def build_state_data(
    state: Mapping[str, Any], nodes: Sequence[Sort | None], notation: Notation
) -> StateData:
    """Convert a state for the player."""
    if is_cluster_state(state):
        return _build_cluster_state_data(state, nodes)
    format_field = (
        _format_field_lines if notation is PYTHON_NOTATION else _format_tla_variable_lines
    )
    return {
        "state": [line for name, value in state.items() for line in format_field(name, value)],
        "own": [
            [] if node is None else list(_map_entries_keyed_by_node(state, node)) for node in nodes
        ],
    }


def _build_cluster_state_data(state: Mapping[str, Any], nodes: Sequence[Sort | None]) -> StateData:
    lines: list[tuple[str, str | list[str]]] = []
    own = {
        me: {name: _format_node_field(x, hint) for name, x, hint in list_fields(node)}
        for me, node in list_nodes(state).items()
    }
    for name in dict.fromkeys(x for fields in own.values() for x in fields):
        lines += [(f"{name}[{render(me)}]", x[name]) for me, x in own.items() if name in x]
    for name, value in omit_backups(state).items():
        if is_map_of_nodes(value):
            continue
        if isinstance(value, Set | Network):
            elements = sort_values(element_multiplicities(value))
            lines.append((name, [format_cluster_element(name, x) for x in elements]))
        else:
            lines += _format_field_lines(name, value)
    return {"state": lines, "own": [[] if x is None else [*own[x].items()] for x in nodes]}


def _format_node_field(value: Any, hint: Any) -> str | list[str]:
    if is_sequence(value):
        return [*map(_abbreviate_sequence_item, value)]
    return format_value(value, hint)


def _format_entry(entry: Any) -> str | list[str]:
    return [*map(_abbreviate_sequence_item, entry)] if type(entry) is tuple else render(entry)


def node_labels(nodes: Sequence[Sort | None]) -> list[str]:
    """The labels of the nodes' circles."""
    return [NOBODY if node is None else render(node) for node in nodes]


def _format_field_lines(name: str, value: Any) -> Iterator[tuple[str, str | list[str]]]:
    """Format a field; a map gets one line per entry."""
    match value:
        case Map():
            for key, entry in value.items():
                yield f"{name}[{render_map_key(key)}]", render(entry)
        case Set() | frozenset() | Bag() | Network():
            yield name, render_elements(value)
        case _:
            yield name, render(value)


def _format_tla_variable_lines(name: str, value: Any) -> Iterator[tuple[str, str | list[str]]]:
    """Format a TLA+ variable; a function or record gets one line per entry."""
    from ...tla.evaluate.values import Function, show, sort_values  # noqa: PLC0415  # only for TLA+
    from ...tla.notation import format_selector  # noqa: PLC0415  # likewise

    if isinstance(value, Function):
        yield from ((name + format_selector(key), show(value[key])) for key in sort_values(value))
    elif isinstance(value, frozenset):
        yield name, [show(element) for element in sort_values(value)]
    else:
        yield name, show(value)


def tla_action_source(place: Span) -> ActionSource:
    """Quote a TLA+ definition: its first line, and the indented or bulleted lines that follow."""
    first, *rest = linecache.getlines(place.file)[place.line - 1 :] or [""]
    body = takewhile(lambda line: line.startswith((" ", "\t", "\n", "/\\", "\\/")), rest)
    return {"place": str(place), "text": "".join([first, *body]).rstrip(), "summary": ""}


def _map_entries_keyed_by_node(
    state: Mapping[str, Any], node: Sort
) -> Iterator[tuple[str, str | list[str]]]:
    for name, value in state.items():
        for key, entry in value.items() if isinstance(value, Map) else ():
            first, *rest = key if type(key) is tuple else (key,)
            if first == node and not any(type(x) is type(node) for x in rest):
                place = name + "".join(f"[{render(x)}]" for x in rest)
                yield place, _format_entry(entry)


def _abbreviate_sequence_item(item: Any) -> str:
    """Abbreviate an item of a sequence: ``Entry(t1, v1)`` becomes ``t1 v1``."""
    return " ".join(render(x) for _, x in record_fields(item)) if is_record(item) else render(item)


def action_sources(
    protocol: type[Protocol] | None, actions: set[str]
) -> Iterator[tuple[str, ActionSource]]:
    """Yield the source text of these actions; those that the network adds have none."""
    if protocol is None:
        return
    for name, action in methods_of(protocol, "action").items():
        if name in actions:
            handler = find_handler(protocol, name)
            owner, method = (
                (protocol, action) if handler is None else (roles_of(protocol)[0], handler)
            )
            try:
                text = _action_source_with_overridden_helpers(
                    owner, getattr(handler, "__name__", name)
                )
            except (OSError, TypeError):  # typed in, not read from a file
                continue
            doc = inspect.getdoc(action) if method.__doc__ is None else inspect.getdoc(method)
            summary = " ".join((doc or "").partition("\n\n")[0].split())
            yield name, {"place": _format_place(method), "text": text, "summary": summary}


def _find_handler_source(
    protocol: type[Protocol], event: Event, action: ActionSource
) -> tuple[str, ActionSource] | None:
    """Return a key and the source for a step in which ``on_message`` hands its message to a method.

    ``on_message`` follows that method in the text, because it may act first, or drop the message.
    """
    if (
        event.step.action != "receive"
        or not event.received
        or not find_handler(protocol, "receive")
    ):
        return None
    (node,) = roles_of(protocol)
    try:
        dispatchers = _definitions_in_mro(node, "on_message")
        name = find_message_handler(dispatchers, type(event.received[0].record))
        if name is None or not inspect.isfunction(method := getattr(node, name, None)):
            return None
        text = _action_source_with_overridden_helpers(node, name)
    except (OSError, TypeError, SyntaxError):  # its text cannot be read, or not on its own
        return None
    text += f"\n\n# called by:\n{action['text']}"
    return f"{event.step.action}/{name}", {**action, "place": _format_place(method), "text": text}


def _format_place(method: Any) -> str:
    return format_file(str(span_of(method)))


def format_file(file: str) -> str:
    """Name a shipped file as the repository does, since a page is read on other machines."""
    return file.removeprefix(f"{Path(__file__).resolve().parents[3]}{os.sep}")


def _action_source_with_overridden_helpers(protocol: type[Any], action: str) -> str:
    """The source of an action, followed by that of its helpers that a variant overrides."""
    text = _method_source_with_super_calls(protocol, action)
    called = dict.fromkeys(re.findall(r"\bself\.(\w+)\(", text))
    changed = [
        name
        for name in called
        if name in vars(protocol) and _definitions_in_mro(protocol, name)[1:]
    ]
    return "\n\n".join(
        [text, *(_method_source_with_super_calls(protocol, name) for name in changed)]
    )


def _method_source_with_super_calls(protocol: type[Any], name: str) -> str:
    """The source of a method, followed by the definitions that it calls through ``super()``."""
    texts = []
    for method in _definitions_in_mro(protocol, name):
        texts.append(textwrap.dedent(inspect.getsource(method)).rstrip())
        if f"super().{name}(" not in texts[-1]:
            break
    return "\n\n# super():\n".join(texts)


def _definitions_in_mro(protocol: type[Any], name: str) -> list[Any]:
    return [vars(cls)[name] for cls in protocol.__mro__ if name in vars(cls)]
