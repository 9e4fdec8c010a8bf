"""Export the state graph in Graphviz's DOT language.

An initial state is written in full. Any other state shows what changed in the step that first
reached it; that edge is solid and the other incoming edges are dashed. The tooltip has the whole
state.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...spec.lang.errors import UsageError
from ...spec.lang.model import Model
from ..answers.difference import differences, initial_lines
from ..answers.rendering import render_call
from ..engine import Engine, system_of
from ..explore.claims import Claims
from ..explore.reachable import ReachableStates, Visit
from ..explore.system import State

__all__ = ["MOST_STATES", "dot"]

MOST_STATES = 2_000
"""Graphviz takes minutes to lay out more states, and the result is unreadable."""


def dot(model: Model, *, steps: int | None = None, most: int = MOST_STATES) -> str:
    """Draw the states within ``steps`` steps. Violations are red, and unexpanded states are dotted.

    **Errors** UsageError for more than ``most`` states; SpecError.
    """
    system = system_of(model, Engine.INTERPRET)
    claims = Claims(system, None if model.properties is None else set(model.properties))
    lines = [
        f"digraph {_quoted([model.protocol.__name__], '')} {{",
        f"  label={_quoted([model.name])}; labelloc=t;",
        '  node [shape=box, fontname="monospace", fontsize=10];',
        '  edge [fontname="monospace", fontsize=10];',
    ]

    def is_expanded(state: State) -> bool:
        return system.within(state) and states.visit_of(state).depth != steps

    states: ReachableStates = ReachableStates(
        system.initial(), system.successors, within=is_expanded
    )
    declared = 0

    def declare(visit: Visit, label: list[str]) -> None:
        nonlocal declared
        if declared == most:
            raise UsageError(
                f"{model.name} has more than {most:,} states; draw its beginning with --steps "
                f"{max(0, visit.depth - 1)}, take a smaller --size, or raise --max-states"
            )
        declared += 1
        broken = [f"breaks {b.name}" for b in claims.state(visit.state)]
        look = ", color=red" * bool(broken) + ", peripheries=2" * (not visit.depth)
        look += ", style=dotted" * (not is_expanded(visit.state))
        whole = _quoted(initial_lines(system.show(visit.state)), r"\n")
        lines.append(f"  {visit.number} [label={_quoted(label + broken)}, tooltip={whole}{look}];")

    for visit in states.visits:
        declare(visit, initial_lines(system.show(visit.state)))
    for source in states:
        calls: dict[Visit, list[str]] = {}
        for step in states.expand(source):
            call = render_call(step.action, system.show_arguments(step).values())
            calls.setdefault(states.visit_of(step.target), []).append(call)
        for target, label in calls.items():
            broken = [f"breaks {b.name}" for b in claims.step(source.state, target.state)]
            look = ", color=red" * bool(broken) + ", style=dashed" * (target.number < declared)
            if target.number == declared:
                declare(target, differences(system.show(source.state), system.show(target.state)))
            if target is not source or broken:
                edge = f"{source.number} -> {target.number}"
                lines.append(f"  {edge} [label={_quoted(label + broken)}{look}];")
    return "\n".join([*lines, "}", ""])


def _quoted(lines: Iterable[str], end: str = r"\l") -> str:
    """Quote lines as a DOT string, in which backslashes and HTML entities are special."""
    escapes = {ord("\\"): r"\\", ord('"'): r"\"", ord("&"): "&amp;", ord("\n"): " "}
    return '"' + "".join(line.translate(escapes) + end for line in lines) + '"'
