"""Explain a stall: which node is stuck, what it waits for, and which step has caused that."""

from __future__ import annotations

import linecache
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from textwrap import shorten
from types import FrameType
from typing import Any, NamedTuple

from ....model_check.answers.node_steps import format_node_step
from ....model_check.answers.value_formatting import render
from ....model_check.rounds.scripts import PlainStep
from ....model_check.support.user_code import is_users_file
from ....spec.lang.errors import shown_path
from ....spec.lang.execute import parameter_names
from .node_code import detach, list_atoms
from .variant_cluster import VariantCluster

__all__ = ["ObservedCluster", "Stall", "describe_stall"]

OBSERVED_TIMEOUTS = 5
"""The number of further timeouts that the report of a stall describes."""
MOST_IGNORED, MOST_CHARACTERS, LONGEST_VALUE = 3, 24, 200
"""So many ignored inputs are named. A collection is shown if it is this short, and any other value
up to this length."""
TO_EXEMPT = "write `contract = dataclasses.replace(BASE.contract, stores_log=lambda node: ...)`"
MOST_CHANGES = 6
"""The most requests that name a node which a report lists."""


class Stall(NamedTuple):
    """A faulty past, and lines that say what does not happen after it. One may be the ``cause``."""

    past: list[PlainStep]
    lines: list[str]
    cause: str = ""


class Ignored(NamedTuple):
    """An input that has changed no field and sent nothing. ``condition`` is the file and the line
    of the last ``if`` that its handler has evaluated in the user's code."""

    node: int
    given: str
    is_request: bool
    condition: tuple[str, int] | None


class ObservedCluster(VariantCluster):
    """It notes the last step that has changed each field, and on request the ignored inputs."""

    def __init__(self, *given: Any) -> None:
        self.last_change: dict[tuple[int, str], int] = {}
        self.ignored: dict[Ignored, None] | None = None
        super().__init__(*given)

    def call(self, n: int, handler: Callable[..., None], *given: Any) -> tuple[Any, tuple[()]]:
        node = self.servers[n]
        before, sent = detach(vars(node)), self.sent
        conditions: list[tuple[str, int]] = []

        def trace(frame: FrameType, event: str, _: object) -> Any:
            place = frame.f_code.co_filename, frame.f_lineno
            if event == "line" and linecache.getline(*place).lstrip().startswith(("if ", "elif ")):
                conditions.append(place)
            return trace if frame.f_locals.get("self") is node and is_users_file(place[0]) else None

        outer = sys.gettrace()
        sys.settrace(outer if self.ignored is None else trace)
        try:
            result = super().call(n, handler, *given)
        finally:
            sys.settrace(outer)
        fields = vars(node).items()
        changed = [name for name, x in fields if name != "now" and x != before.get(name)]
        self.last_change |= {(n, name): len(self.steps) for name in changed}
        if self.ignored is not None and self.steps and not changed and self.sent == sent:
            step, condition = self.steps[-1], conditions[-1] if conditions else None
            self.ignored[Ignored(n, _name_input(step), step.action == "request", condition)] = None
        return result


def _name_input(step: tuple[str, Sequence[Any]]) -> str:
    action, (_, *rest) = step
    if action == "receive":
        return f"{type(rest[1]).__name__} from {rest[0]}"
    return f"timer {render(rest[0])}" if action == "timeout" else type(rest[0]).__name__


def describe_stall(
    cluster: VariantCluster, missed: str, past: list[PlainStep], *, is_critical: bool = False
) -> Stall:
    """Return the report, whose second line says who misses which goal. The steps of the ``past``
    came before the faults ended. The last of them ``is_critical`` if the cluster recovers
    without it. Only an :class:`ObservedCluster` knows what the nodes ignore."""
    ids, healthy = cluster.code.ids, sorted(cluster.healthy)
    states = [f"  {ids[n]}: {_describe_fields(cluster.servers[n])}" for n in healthy]
    changes = [*_describe_changes(cluster, cluster.steps[len(past) :])]
    if cluster.broken is not None:
        claim, happened = cluster.broken.args
        first_line = "The cluster recovers from its faults, and then breaks a guarantee."
        said = [first_line, f"{happened}.", *changes, f"The guarantee: {claim}"]
        return Stall(past, [*said, "The nodes end so:", *states])
    behind = cluster.list_laggards()
    ignored = _observe(cluster, behind or healthy)
    first = len(cluster.steps)
    cluster.run(OBSERVED_TIMEOUTS * cluster.timeout)

    def name(nodes: Sequence[int]) -> str:
        return ", ".join(str(ids[n]) for n in nodes)

    down = name([n for n in cluster.nodes if n not in cluster.healthy])
    fate = "stays down" if cluster.up == cluster.healthy else "keeps only one-way links"
    lines = [
        "Then the faults end, and the messages in flight are lost."
        + f" {down} {fate}." * bool(down),
        f"{name(healthy)} {missed}." + f" Left behind: {name(behind)}." * bool(behind),
        *changes,
        *_describe_waiting(cluster, cluster.steps[first:], behind or healthy),
        *(_describe_ignored(cluster, x) for x in ignored),
    ]
    cause = next(filter(None, (_find_cause(cluster, x, len(past)) for x in ignored)), None)
    blame = f"Without step {len(past)}, the cluster recovers." * is_critical
    lines += filter(None, [cause or blame])
    logs = {n: getattr(cluster.servers[n], "log", None) for n in healthy}
    if (empty := [n for n in cluster.list_keepers() if logs[n] == ()]) and any(logs.values()):
        lines.append(f"If {name(sorted(empty))} is meant to store no log, {TO_EXEMPT}.")
    return Stall(past, [*lines, "The nodes wait in these states:", *states], "" if cause else blame)


def _describe_changes(cluster: VariantCluster, steps: Sequence[PlainStep]) -> Iterator[str]:
    """The run ends with the faults, but a stall may need a later change of members or of leader.
    Such a request names a node."""
    requests = (x.arguments[1] for x in steps if x.action == "request")
    sorts = {*map(type, cluster.code.ids)}
    named = (x for x in requests if any(type(y) in sorts for y in list_atoms(x)))
    if said := [*dict.fromkeys(map(render, named))]:
        more = ", and more" * (len(said) > MOST_CHANGES)
        yield f"After the faults, clients ask for {', then '.join(said[:MOST_CHANGES])}{more}."


def _observe(cluster: VariantCluster, stuck: Sequence[int]) -> list[Ignored]:
    """Return inputs that the stuck nodes ignore by a condition on their fields, one for each.
    Ignored requests explain most."""
    if not isinstance(cluster, ObservedCluster):
        return []
    cluster.ignored = {}
    if cluster.asked:
        cluster.retry()
    cluster.run(OBSERVED_TIMEOUTS * cluster.timeout)
    found, cluster.ignored = cluster.ignored, None
    distinct: dict[object, Ignored] = {}
    for x in found:
        if x.node in stuck and _list_fields_read(cluster, x):
            distinct.setdefault(x.condition, x)
    requests = [x for x in distinct.values() if x.is_request]
    return (requests or [*distinct.values()])[:MOST_IGNORED]


def _list_fields_read(cluster: VariantCluster, ignored: Ignored) -> list[str]:
    text = linecache.getline(*ignored.condition) if ignored.condition else ""
    fields = vars(cluster.servers[ignored.node]).keys() - {"me"}
    return [x for x in re.findall(r"self\.(\w+)", text) if x in fields]


def _describe_waiting(
    cluster: VariantCluster, steps: Sequence[Any], stuck: Sequence[int]
) -> Iterator[str]:
    """Say what each node gets again and again, and whose answer a stuck one waits for."""
    if not steps:
        yield "No timer is set, so nothing happens any more."
        return
    yield "Only these steps repeat:"
    receipts = [x.arguments for x in steps if x.action == "receive"]
    for me in (cluster.code.ids[n] for n in sorted(cluster.healthy)):
        inputs = dict.fromkeys(_name_input(x) for x in steps if x.arguments[0] == me)
        heard = {sender for to, sender, _ in receipts if to == me}
        unanswered = (
            f"{to} to {type(message).__name__}"
            for to, sender, message in receipts
            if sender == me and to not in heard and cluster.code.places[me] in stuck
        )
        waits = ", ".join(dict.fromkeys(unanswered))
        yield f"  {me} gets {', '.join(inputs) or 'nothing'}" + (
            f", and no answer from {waits}" if waits else ""
        )


def _describe_ignored(cluster: VariantCluster, ignored: Ignored) -> str:
    assert ignored.condition is not None
    file, line = ignored.condition
    text = linecache.getline(file, line).strip()
    node = cluster.code.ids[ignored.node]
    return f"{node} does nothing on {ignored.given}, after {shown_path(file)}:{line}: `{text}`"


def _find_cause(cluster: VariantCluster, ignored: Ignored, past: int) -> str | None:
    """Name the last step that has changed a field which the condition reads."""
    assert isinstance(cluster, ObservedCluster)
    read = _list_fields_read(cluster, ignored)
    changes = [(cluster.last_change.get((ignored.node, x), 0), x) for x in read]
    number = max((x for x, _ in changes), default=0)
    if not number:
        return None
    node, (action, arguments) = cluster.servers[ignored.node], cluster.steps[number - 1]
    fields = dict.fromkeys(f"{x}={render(getattr(node, x))}" for at, x in changes if at == number)
    names = parameter_names(getattr(cluster.model.protocol, action))
    step = format_node_step(action, dict(zip(names, arguments, strict=False)))
    when = f"step {number}" if number <= past else "a step after the faults"
    return f"It has {', '.join(fields)} since {when}: {step}"


def _describe_fields(node: Any) -> str:
    """Show short values, and of a long collection its size."""
    shown = []
    for name, value in vars(node).items():
        text = render(value)
        if len(text) > MOST_CHARACTERS and isinstance(value, tuple | list | dict | set | frozenset):
            shown.append(f"len({name})={len(value)}")
        elif name != "me" and text not in ("{}", "set()"):
            shown.append(f"{name}={shorten(text, LONGEST_VALUE, placeholder=' ...')}")
    return ", ".join(shown)
