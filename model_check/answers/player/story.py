"""What the player is told of a behaviour: plain JSON, with all values as text.

Positions of nodes are numbers in ``nodes``; ``null`` is whoever is no node. Each step has the whole
state as lines of a place and its value, so that the player need not know the language.
"""

from __future__ import annotations

import inspect
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, TypedDict

from ....spec.lang.network import Network
from ....spec.lang.protocol import Protocol, methods_of
from ....spec.lang.source import span_of
from ....spec.lang.values import Bag, Map, Set, Sort
from ..chart import NOBODY, Chart, Event, Message
from ..counterexample import Behaviour, Claim
from ..rendering import (
    is_record,
    parts_of,
    render,
    render_elements,
    render_key,
)

__all__ = ["Story", "story_of"]


class Sending(TypedDict):
    """A message: from whom, to whom, its class, all of it, and its fields by name."""

    source: int | None
    dest: int | None
    name: str
    text: str
    fields: str


class Happening(TypedDict):
    """A step: what was done, at whom, and which messages came and went."""

    call: str
    action: str
    node: int | None
    received: list[Sending]
    sent: list[Sending]
    lost: bool


class Scene(TypedDict):
    """A state."""

    state: list[tuple[str, str | list[str]]]
    """Places and their values; of a collection, its elements."""
    own: list[list[tuple[str, str | list[str]]]]
    """Of each node, its entry in each map that has one for every node; of a sequence, its items."""


class Moment(Happening, Scene):
    """A state, and the step that led to it; the initial state has an empty one."""


class Rule(TypedDict):
    """The text of an action, and where it stands."""

    place: str
    text: str


class Cast(TypedDict):
    """Who takes part, and by which rules."""

    title: str
    nodes: list[str]
    hub: bool
    """Whether the first node is no server, but stands for whoever else takes steps."""
    rules: dict[str, Rule]


class Story(Cast):
    """All that the player shows."""

    moments: list[Moment]
    end: list[str]
    good: bool
    """Whether the end is one that was wished for."""


def story_of(
    title: str, behaviour: Behaviour, protocol: type[Protocol] | None, claim: Claim | None = None
) -> Story:
    """The story of a behaviour, and of the claim that it breaks."""
    chart = Chart.of(behaviour)
    nodes = () if chart is None else chart.nodes
    events = [None] * len(behaviour.steps) if chart is None else list(chart.events)
    steps: list[tuple[str, str, Event | None, Mapping[str, Any]]]
    steps = [("initial state", "", None, behaviour.initial)]
    steps += [
        (s.call(), s.action, e, s.state) for s, e in zip(behaviour.steps, events, strict=True)
    ]
    moments: list[Moment] = [
        {**happening(call, action, event, nodes), **scene(state, nodes)}
        for call, action, event, state in steps
    ]
    end = [behaviour.for_ever()] if behaviour.loop is not None else []
    if claim is not None:
        end += [claim.doc] if claim.doc else [f"{claim.name} is false"]
        end += claim.because
    return {
        "title": title,
        "nodes": names_of(nodes),
        "hub": None in nodes,
        "moments": moments,
        "rules": dict(rules_of(protocol, {step.action for step in behaviour.steps})),
        "end": end,
        "good": False,
    }


def happening(
    call: str, action: str, event: Event | None, nodes: Sequence[Sort | None]
) -> Happening:
    """A step as the player is told of it."""

    def number(node: Sort | None) -> int | None:
        return nodes.index(node) if node in nodes else None

    def sending(message: Message) -> Sending:
        record = message.record
        return {
            "source": number(message.source),
            "dest": None if message.dest is None else number(message.dest),
            "name": type(record).__name__,
            "text": render(record),
            "fields": ", ".join(f"{name}={render(x)}" for name, x in parts_of(record)),
        }

    return {
        "call": call,
        "action": action,
        "node": None if event is None else number(event.node),
        "received": [] if event is None else [sending(m) for m in event.received],
        "sent": [] if event is None else [sending(m) for m in event.sent],
        "lost": action == "lose",
    }


def scene(state: Mapping[str, Any], nodes: Sequence[Sort | None]) -> Scene:
    """A state as the player is told of it."""
    return {
        "state": [line for name, value in state.items() for line in _lines(name, value)],
        "own": [[] if node is None else list(_own(state, node)) for node in nodes],
    }


def names_of(nodes: Sequence[Sort | None]) -> list[str]:
    """What stands in the circles."""
    return [NOBODY if node is None else render(node) for node in nodes]


def _lines(name: str, value: Any) -> Iterator[tuple[str, str | list[str]]]:
    """A field; of a map, each entry by itself."""
    match value:
        case Map():
            for key, entry in value.items():
                yield f"{name}[{render_key(key)}]", render(entry)
        case Set() | frozenset() | Bag() | Network():
            yield name, render_elements(value)
        case _:
            yield name, render(value)


def _own(state: Mapping[str, Any], node: Sort) -> Iterator[tuple[str, str | list[str]]]:
    for name, value in state.items():
        for key, entry in value.items() if isinstance(value, Map) else ():
            first, *rest = key if type(key) is tuple else (key,)
            if first == node and not any(type(x) is type(node) for x in rest):
                place = name + "".join(f"[{render(x)}]" for x in rest)
                yield place, [*map(_cell, entry)] if type(entry) is tuple else render(entry)


def _cell(item: Any) -> str:
    """An item of a sequence in few letters: ``Entry(t1, v1)`` is ``t1 v1``."""
    return " ".join(render(x) for _, x in parts_of(item)) if is_record(item) else render(item)


def rules_of(protocol: type[Protocol] | None, actions: set[str]) -> Iterator[tuple[str, Rule]]:
    """The text of the actions that were taken; those of the network have none."""
    if protocol is None:
        return
    for name, method in methods_of(protocol, "action").items():
        if name in actions:
            try:
                text = _rule(protocol, name)
            except (OSError, TypeError):  # typed in, not read from a file
                continue
            yield name, {"place": str(span_of(method)), "text": text}


def _rule(protocol: type[Protocol], action: str) -> str:
    """An action, then the helpers of it that a variant overrides: there it differs."""
    text = _method(protocol, action)
    called = dict.fromkeys(re.findall(r"\bself\.(\w+)\(", text))
    changed = [name for name in called if name in vars(protocol) and _versions(protocol, name)[1:]]
    return "\n\n".join([text, *(_method(protocol, name) for name in changed)])


def _method(protocol: type[Protocol], name: str) -> str:
    """A method, then those that it reaches through ``super()``."""
    texts = []
    for method in _versions(protocol, name):
        texts.append(textwrap.dedent(inspect.getsource(method)).rstrip())
        if f"super().{name}(" not in texts[-1]:
            break
    return "\n\n# super():\n".join(texts)


def _versions(protocol: type[Protocol], name: str) -> list[Any]:
    return [vars(cls)[name] for cls in protocol.__mro__ if name in vars(cls)]
