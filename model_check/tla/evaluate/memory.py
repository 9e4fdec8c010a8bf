"""Memoisation wrappers for the functions that the evaluator generates."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache

from .. import syntax as s
from ..errors import EvaluationError
from .haste import long_work, work
from .levels import bound_names, children
from .values import Value, same_kinds

__all__ = ["costly", "counted", "kept", "postponed", "remembered"]

MOST = 10_000

Of = Callable[[tuple[Value, ...]], Value]


def remembered(function: Of) -> Of:
    """Cache a state function's values for the last two states, because a step needs both."""
    first: object = None
    second: object = None
    in_first: Value = None
    in_second: Value = None

    def of(state: tuple[Value, ...]) -> Value:
        nonlocal first, second, in_first, in_second
        if state is first:
            return in_first
        if state is second:
            return in_second
        value = function(state)
        first, second, in_first, in_second = state, first, value, in_first
        return value

    return of


def kept(function: Callable[..., Value]) -> Callable[..., Value]:
    """Cache the results of a constant operator, up to a limit."""
    known: dict[tuple[Value, ...], tuple[tuple[Value, ...], Value]] = {}

    def of(*args: Value) -> Value:
        try:
            asked, value = known[args]
            if same_kinds(asked, args):
                return value
        except KeyError:
            pass
        except EvaluationError:  # an argument without a value, which may not be needed
            return function(*args)
        value = function(*args)
        if len(known) < MOST:
            known[args] = args, value
        return value

    return of


def counted(function: Callable[..., Value]) -> Callable[..., Value]:
    """Count each call of a recursive function as work."""

    def of(*args: Value) -> Value:
        work(1)
        return function(*args)

    return of


def postponed(function: Callable[[], Value]) -> Callable[[], Value]:
    """Defer an expensive constant until it is needed and the work budget allows it."""

    @cache
    def value() -> Value:
        long_work()
        return function()

    return value


def costly(e: s.Expr) -> bool:
    """Whether an expression iterates over a set or constructs a lazy set."""
    described = isinstance(e, s.FunctionSet | s.RecordSet)
    powerset = isinstance(e, s.Apply) and e.name == "SUBSET"
    if described or powerset or bound_names(e):
        return True
    return any(costly(child) for child, _ in children(e))
