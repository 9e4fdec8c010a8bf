"""What the figure of a counterexample says in words: its steps, its calls and its leases."""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterator
from enum import Enum
from itertools import groupby
from typing import Any

from ...spec.lang.callees import names_in
from .handler_replay import holds_at_node
from .node_run import NodeRun
from .node_values import format_value, is_sequence
from .value_formatting import is_record, record_fields, render, sort_values

__all__ = ["CALL", "LEADER", "abridge", "describe", "describe_step", "list_spans", "spell_out"]

LEADER, CALL = "is leader", "serves a call"


def spell_out(name: str) -> str:
    """``RequestVote`` and ``request_vote`` become ``request vote``."""
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|_+", " ", name).strip().lower()


def abridge(value: Any) -> str:
    """``Proposal(Ballot(1, n0), c1)`` becomes ``1.n0 c1``."""
    if is_record(value):
        parts = [x for _, x in record_fields(value)]
        is_ballot = "__lt__" in vars(type(value)) and len(parts) == 2
        return ("." if is_ballot else " ").join(map(abridge, parts)) or describe(value)
    if type(value) is tuple and len(value) == 2 and type(value[0]) is int and is_record(value[1]):
        return f"{value[0]}: {abridge(value[1])}"  # a state stores a dict as such pairs
    if is_sequence(value) or isinstance(value, frozenset):
        parts = [*value] if is_sequence(value) else sort_values(value)
        return ", ".join(map(abridge, parts)) or "none"
    if value is None or isinstance(value, bool):
        return {None: "none", True: "yes", False: "no"}[value]
    return spell_out(value.name) if isinstance(value, Enum) else format_value(value)


def describe(value: Any) -> str:
    """Name a record, with its data. Of its numbers only the first appears, usually a term."""
    if not is_record(value):
        return abridge(value)
    fields = [(spell_out(k), x) for k, x in record_fields(value) if x is not None]
    numbers = [k for k, x in fields if type(x) is int]
    said = ", ".join(
        (k if x else f"no {k}") if type(x) is bool else f"{k} {abridge(x)}"
        for k, x in fields
        if k not in numbers[1:]
    )
    return spell_out(type(value).__name__) + f" ({said})" * bool(said)


def describe_step(run: NodeRun, number: int) -> str:
    """The arrow of a message shows its sender and its recipient."""
    step = run.behaviour.steps[number - 1]
    given, me = step.arguments, render(run.node_of(number))
    match step.action:
        case "receive" if run.received_in(number) and given["sender"] == given["node"]:
            return f"{me} to itself: {describe(given['message'])}"
        case "receive" if run.received_in(number):
            arrival = run.describe_arrival(number).partition(",")[0]
            return describe(given["message"]) + f", {arrival}" * bool(arrival)
        case "request":
            return f"a client asks {me}: {describe(given['request'])}"
        case "timeout":
            name = spell_out(describe(given["timer"]).strip("'")).removesuffix("timer")
            return " ".join(f"the {name} timer of {me} expires".split())
        case "restart":
            return f"{me} crashes and restarts"
        case "tick" if {*given} == {"ms", "fast"}:
            gain = f"; clocks gain at {abridge(given['fast'])}" if given["fast"] else ""
            return f"{given['ms']} ms pass{gain}"
        case _:
            said = ", ".join(f"{spell_out(k)} {describe(x)}" for k, x in given.items())
            return spell_out(step.action) + f": {said}" * bool(said)


def list_spans(run: NodeRun) -> Iterator[tuple[str, Any, int, int]]:
    """Yield what lasts: its label, its node, and the steps that begin and end it."""
    for me, node in run.nodes[0].items():
        holds = {LEADER: [me in run.list_leaders(x) for x in range(len(run.states))]}
        for name in _list_leases(type(node)):
            holds[spell_out(name)] = [holds_at_node(x[me], name, run.universe) for x in run.nodes]
        for label, truths in holds.items():
            for is_true, states in groupby(range(len(truths)), truths.__getitem__):
                if is_true and (numbers := [*states]):
                    yield label, me, numbers[0], numbers[-1] + 1
        asked = 0
        for number, step in enumerate(run.behaviour.steps, 1):
            asked = number if (step.action, run.node_of(number)) == ("request", me) else asked
            if any(x[:2] == (me, "replies") for x in run.list_results(number)):
                yield CALL, me, asked, number


def _list_leases(cls: type[Any]) -> Iterator[str]:
    """A lease is a test without arguments that reads the clock, and not through another test."""
    methods = [x for c in cls.__mro__ for x in vars(c).values() if inspect.isfunction(x)]
    tests = {
        x.__name__
        for x in methods
        if x.__code__.co_argcount == 1 and x.__annotations__.get("return") in (bool, "bool")
    }
    for test in sorted(tests):
        names = [test]
        for name in names:  # the list grows during iteration
            used = {y for x in methods if x.__name__ == name for y in names_in(x.__code__)}
            names += used - tests - {*names}
        if "now" in names:
            yield test
