"""Print the values, steps and state changes of a trace in the syntax of TLA+."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from .evaluate.sets import LazySet
from .evaluate.values import Function, LazyFunction, Value, show, sort_values, values_equal

__all__ = ["TLA_NOTATION", "describe_changes", "force_if_lazy"]

WHOLE = 40
"""A record of at most this many characters is printed whole, and not field by field."""


class TlaNotation:
    """Implements :class:`~..explore.system.Notation`."""

    def format_action_call(self, action: str, arguments: Iterable[Value]) -> str:
        shown = [show(argument) for argument in arguments]
        return f"{action}({', '.join(shown)})" if shown else action

    def format_whole_state(self, state: Mapping[str, Value]) -> list[str]:
        return [f"{name} = {show(value)}" for name, value in state.items()]

    def differences(self, before: Mapping[str, Value], after: Mapping[str, Value]) -> list[str]:
        lines: list[str] = []
        for name, value in after.items():
            if name in before:
                lines += describe_changes(name, before[name], value)
            else:  # an ALIAS has other fields here
                lines.append(f"{name} = {show(value)}")
        return lines


TLA_NOTATION = TlaNotation()


def describe_changes(place: str, old: Value, new: Value) -> Iterator[str]:
    """Yield the changes at one place, down to the argument or element that differs."""
    old, new = force_if_lazy(old), force_if_lazy(new)
    if values_equal(old, new):
        return
    match old, new:
        case frozenset(), frozenset():
            yield from (f"{place}: - {show(x)}" for x in sort_values(old - new))
            yield from (f"{place}: + {show(x)}" for x in sort_values(new - old))
        case Function(), Function() if set(old) == set(new) and not are_short_records(old, new):
            for key in new:
                yield from describe_changes(f"{place}{format_selector(key)}", old[key], new[key])
        case tuple(), tuple() if not are_short_records(old, new) or len(old) != len(new):
            yield from diff_sequences(place, old, new)
        case _:
            yield f"{place}: {show(old)} -> {show(new)}"


def force_if_lazy(value: Value) -> Value:
    is_finite_set = isinstance(value, LazySet) and value.finite
    return value.force() if is_finite_set or isinstance(value, LazyFunction) else value


def are_short_records(old: Value, new: Value) -> bool:
    """Whether two records are short enough to be printed whole."""
    record = isinstance(new, Function) and all(isinstance(k, str) for k in new)
    return record and max(len(show(old)), len(show(new))) <= WHOLE


def format_selector(key: Value) -> str:
    if isinstance(key, str) and key.isidentifier():
        return f".{key}"
    shown = ", ".join(map(show, key)) if isinstance(key, tuple) and key else show(key)
    return f"[{shown}]"


def diff_sequences(place: str, old: tuple[Value, ...], new: tuple[Value, ...]) -> Iterator[str]:
    if old and old[1:] == new:
        yield f"{place}: - [1] {show(old[0])}"
        return
    for i, (was, becomes) in enumerate(zip(old, new, strict=False), start=1):
        yield from describe_changes(f"{place}[{i}]", was, becomes)
    yield from (f"{place}: - [{i + 1}] {show(old[i])}" for i in range(len(new), len(old)))
    yield from (f"{place}: + [{i + 1}] {show(new[i])}" for i in range(len(old), len(new)))
