"""Behaviours of TLA+ models as text, in the words of the module; and as ITF."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span, SpecError, shown_path
from ..answers.paint import PLAIN, Paint
from .evaluate.machine import Machine, State
from .evaluate.registers import REGISTERS
from .evaluate.sets import LazySet
from .evaluate.values import Function, LazyFunction, Value, in_order, same, show

__all__ = ["Step", "Trace", "changes", "itf", "trace_of"]

MOST_NUMBER = 2**53
WHOLE = 40
"""A value that is shown in so many characters is shown whole: its parts say less."""


@dataclass(frozen=True, slots=True)
class Step:
    """A step as it is called, where its action is defined, and the state that it leads to."""

    call: str
    at: Span | None
    state: Mapping[str, Value]


@dataclass(frozen=True, slots=True)
class Trace:
    """A behaviour. With ``loop``, the last step leads to the state with this number, and all comes
    again from there; if that is the last state by itself, nothing happens any more. ``states`` have
    the variables, whatever an ALIAS shows of them."""

    initial: Mapping[str, Value]
    steps: tuple[Step, ...]
    loop: int | None
    states: tuple[Mapping[str, Value], ...]

    def text(self, paint: Paint = PLAIN) -> list[str]:
        """Numbered steps, each with what it changed; the initial state whole."""
        width = len(str(len(self.steps)))
        indent = " " * (width + 4)
        lines = [f"  {0:>{width}}  {paint('action', 'initial state')}"]
        lines += [f"{indent}{name} = {show(value)}" for name, value in self.initial.items()]
        before = self.initial
        for number, step in enumerate(self.steps, start=1):
            where = "" if step.at is None else f"  \\* {shown_path(step.at.file)}:{step.at.line}"
            lines.append(f"  {number:>{width}}  {paint('action', step.call)}{where}")
            changed = [
                line for name in before for line in changes(name, before[name], step.state[name])
            ]
            lines += [indent + line for line in changed or ["(nothing changes)"]]
            before = step.state
        if self.loop is not None:
            stops = self.loop == len(self.steps)
            again = f"back to step {self.loop + 1}, and so on for ever"
            lines.append(indent + paint("action", "nothing happens any more" if stops else again))
        return lines


def trace_of(machine: Machine, path: Sequence[State], loop: int | None = None) -> Trace:
    """A path of states with the names of its steps."""
    steps: list[Step] = []
    shown = [named(machine, *pair) for pair in enumerate(itertools.pairwise([*path, path[-1]]), 1)]
    for (state, target), after in zip(itertools.pairwise(path), shown[1:], strict=True):
        REGISTERS["level"] = len(steps) + 1
        found = next((s for s in machine.detailed(state) if same(s[2], target)), None)
        if found is None:
            steps.append(Step("(a step of the same states under SYMMETRY or VIEW)", None, after))
            continue
        at = machine.labels[found[0]].at
        place = None if at.file.startswith("<") else at
        steps.append(Step(machine.call(found), place, after))
    states = tuple(dict(zip(machine.names, state, strict=True)) for state in path)
    return Trace(shown[0], tuple(steps), loop, states)


def named(machine: Machine, level: int, states: tuple[State, State]) -> dict[str, Value]:
    """What is shown of the first state: its variables, or what the ALIAS makes of it."""
    alias = machine.alias()
    if alias is not None:
        REGISTERS["level"] = level
        try:
            found = alias(*states)
        except (SpecError, ArithmeticError, LookupError, TypeError, AttributeError):
            found = None  # it need have no value in each state: then the variables are shown
        if isinstance(found, Function) and all(isinstance(k, str) for k in found):
            return dict(found)
    return dict(zip(machine.names, states[0], strict=True))


# ----------------------------------------------------------------------------------- changes
def changes(place: str, old: Value, new: Value) -> Iterator[str]:
    """What changed at one place, down to the argument or element that differs."""
    old, new = forced(old), forced(new)
    if same(old, new):
        return
    match old, new:
        case frozenset(), frozenset():
            yield from (f"{place}: - {show(x)}" for x in in_order(old - new))
            yield from (f"{place}: + {show(x)}" for x in in_order(new - old))
        case Function(), Function() if set(old) == set(new) and not short(old, new):
            for key in new:
                yield from changes(f"{place}{selected(key)}", old[key], new[key])
        case tuple(), tuple() if not short(old, new) or len(old) != len(new):
            yield from sequence(place, old, new)
        case _:
            yield f"{place}: {show(old)} -> {show(new)}"


def forced(value: Value) -> Value:
    return value.force() if isinstance(value, LazySet | LazyFunction) else value


def short(old: Value, new: Value) -> bool:
    """Whether two records are said as quickly as what differs in them."""
    record = isinstance(new, Function) and all(isinstance(k, str) for k in new)
    return record and max(len(show(old)), len(show(new))) <= WHOLE


def selected(key: Value) -> str:
    if isinstance(key, str) and key.isidentifier():
        return f".{key}"
    shown = ", ".join(map(show, key)) if isinstance(key, tuple) and key else show(key)
    return f"[{shown}]"


def sequence(place: str, old: tuple[Value, ...], new: tuple[Value, ...]) -> Iterator[str]:
    if old and old[1:] == new:
        yield f"{place}: - [1] {show(old[0])}"
        return
    for i, (was, becomes) in enumerate(zip(old, new, strict=False), start=1):
        yield from changes(f"{place}[{i}]", was, becomes)
    yield from (f"{place}: - [{i + 1}] {show(old[i])}" for i in range(len(new), len(old)))
    yield from (f"{place}: + [{i + 1}] {show(new[i])}" for i in range(len(old), len(new)))


# --------------------------------------------------------------------------------------- ITF
def itf(trace: Trace, source: str) -> dict[str, Any]:
    """The behaviour in the Informal Trace Format.

    **Source** Apalache ADR-015, https://apalache-mc.org/docs/adr/015adr-trace.html
    """
    calls = ["", *(step.call for step in trace.steps)]
    document: dict[str, Any] = {
        "#meta": {"format": "ITF", "source": source},
        "vars": list(trace.states[0]),
        "states": [
            {
                "#meta": {"index": i, **({"action": call} if call else {})},
                **{name: encoded(value) for name, value in state.items()},
            }
            for i, (state, call) in enumerate(zip(trace.states, calls, strict=True))
        ],
    }
    if trace.loop is not None:
        document["loop"] = trace.loop
    return document


def encoded(value: Value) -> Any:
    value = forced(value)
    match value:
        case bool() | str():
            return value
        case int():
            return value if abs(value) < MOST_NUMBER else {"#bigint": str(value)}
        case tuple():
            return [encoded(x) for x in value]
        case frozenset():
            return {"#set": [encoded(x) for x in in_order(value)]}
        case Function() if all(isinstance(k, str) for k in value):
            return {k: encoded(v) for k, v in value.items()}
        case Function():
            return {"#map": [[encoded(k), encoded(value[k])] for k in in_order(value)]}
        case _:
            return str(value)
