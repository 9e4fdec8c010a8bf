"""Print a long run of node code as a paper would: rounds, each with a table of the nodes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from enum import Enum
from typing import Any, Protocol

from ...spec.lang.node import durable_fields
from .ansi_colours import Colouriser
from .node_steps import list_nodes, render_named
from .value_formatting import record_fields, render, sort_values

__all__ = ["format_rounds"]

TABLE_WIDTH = 92
"""A table has as many of the changing fields as fit, durable ones and enumerations first."""


class _Step(Protocol):
    @property
    def arguments(self) -> Mapping[str, Any]: ...
    def call(self) -> str: ...


def format_rounds(
    states: Sequence[Mapping[str, Any]],
    all_steps: Sequence[_Step],
    rounds: Sequence[tuple[Any, int]],
    paint: Colouriser,
) -> list[str]:
    """``rounds`` has the node that acts in each, and its number of steps."""
    lines, done, width = list[str](), 0, len(str(len(all_steps)))
    indent, ends = " " * (width + 4), [0]
    for _, count in rounds:
        ends.append(ends[-1] + count)
    tables = _format_tables([list_nodes(states[x]) for x in ends])
    for number, (actor, count) in enumerate(rounds, start=1):
        steps = all_steps[done : done + count]
        others = {x.arguments["node"] for x in steps if "sender" in x.arguments} - {actor}
        company = f", with {', '.join(map(render, sort_values(others)))}" if others else ""
        lines += ["", paint("action", f"round {number}: {render(actor)}{company}")]
        for step in steps:
            lines.append(f"  {done + 1:>{width}}  {step.call()}")
            lines += [
                indent + paint("added", x) for x in _list_results(states[done], states[done + 1])
            ]
            done += 1
        lines += [f"{indent}| {x}" for x in tables[number]]
    return lines[1:]


def _list_results(before: Mapping[str, Any], after: Mapping[str, Any]) -> Iterator[str]:
    for name, verb in (("outputs", "outputs"), ("returns", "replies")):
        for x in sort_values(set(after.get(name, ())) - set(before.get(name, ()))):
            yield f"  {verb} {render_named(x[-1])}"


def _format_tables(panels: Sequence[Mapping[Any, Any]]) -> list[list[str]]:
    """Return a table for the nodes of each panel. All have the same columns for one role."""
    tables: list[list[str]] = [[] for _ in panels]
    for role in dict.fromkeys(map(type, panels[0].values())):
        nodes = [[x for x in panel.values() if type(x) is role] for panel in panels]
        rows = [[{k: render(v) for k, v in record_fields(x)} for x in each] for each in nodes]
        first, durable = nodes[0][0], durable_fields(role)
        names = [k for k in rows[0][0] if len({tuple(x[k] for x in each) for each in rows}) > 1]
        names.sort(key=lambda x: not (x in durable or isinstance(getattr(first, x), Enum)))
        widths: dict[str, int] = {}
        for name in ("me", *names):
            wanted = 2 + max(len(name), *(len(x[name]) for each in rows for x in each))
            if sum(widths.values()) + wanted <= TABLE_WIDTH:
                widths[name] = wanted
        heading = {x: x for x in widths} | {"me": ""}
        for table, each in zip(tables, rows, strict=True):
            if len(widths) > 1:
                table += [
                    "".join(x[k].ljust(n) for k, n in widths.items()).rstrip()
                    for x in (heading, *each)
                ]
    return tables
