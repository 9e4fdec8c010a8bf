"""Advise a durable field, but only after trying that it would have prevented the run."""

from __future__ import annotations

from collections.abc import Iterator

from ...spec.lang.node import durable_fields
from ...spec.lang.nodes.life_cycle import is_users
from ...spec.lang.source import annotated_names
from .handler_replay import Trial, retake_steps
from .node_run import NodeRun
from .value_formatting import render

__all__ = ["advise_on_lost_field"]


def advise_on_lost_field(run: NodeRun) -> list[str]:
    """Return the sentences about the first such field that a restart resets; none otherwise."""
    for number, step in enumerate(run.behaviour.steps, 1):
        if step.action == "restart" and run.universe is not None:
            for name in _list_lost_fields(run, number):
                with run.universe:
                    result = _try_keeping(run, number, name)
                if result:
                    return [
                        f"The restart in step {number} resets {name}; a field survives only if its "
                        f"type is `Durable[...]`. If it had survived, {result}."
                    ]
    return []


def _list_lost_fields(run: NodeRun, number: int) -> Iterator[str]:
    """Of a variant, only the fields that it declares itself count."""
    me = run.node_of(number)
    old, new = run.nodes[number - 1][me], run.nodes[number][me]
    change, durable = run.change_of([me]), durable_fields(type(old))
    classes = filter(is_users, type(old).__mro__ if change is None else change.own)
    for name in dict.fromkeys(x for cls in classes for x in annotated_names(cls)):
        if name not in durable and getattr(old, name, None) != getattr(new, name, None):
            yield name


def _try_keeping(run: NodeRun, restart: int, name: str) -> str:
    """Give the node the same inputs with the field kept. Name the first thing that the violation
    needs and that then does not happen: a message that arrives, a result, or a final value."""
    me = run.node_of(restart)
    numbers = [x for x in range(restart, len(run.states)) if run.node_of(x) == me]
    steps, before = [run.behaviour.steps[x - 1] for x in numbers], run.nodes[restart - 1]
    plain, kept = retake_steps(steps, before), retake_steps(steps, before, name)
    if not (plain and kept):
        return ""
    for number, was, would_be in zip(numbers, plain, kept, strict=True):
        for effect in _list_needed_effects(run, number, was, would_be):
            return f"{render(me)} would not {effect} in step {number}"
    last, other = plain[-1].fields, kept[-1].fields
    for field in (x for x in last if x in run.read_by_property and last[x] != other[x]):
        return f"{render(me)} would end with {field}={other[field]}"
    return ""


def _list_needed_effects(run: NodeRun, number: int, was: Trial, would_be: Trial) -> Iterator[str]:
    arrivals = map(run.received_in, range(number + 1, len(run.states)))
    arrived = {x[1:] for x in arrivals if x is not None and x[0] == run.node_of(number)}
    for to, text in was.sent:
        if (to, text) in arrived and (to, text) not in would_be.sent:
            yield f"send {text} to {render(to)}"
    results = (x for x in was.effects if x.startswith(("output ", "reply ")))
    yield from (x for x in results if x not in would_be.effects)
