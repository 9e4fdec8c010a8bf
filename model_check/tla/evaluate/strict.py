"""Type-checked operators, for the cases in which Python accepts more than TLA+ does.

In Python ``True`` equals 1, every value has a truth value, and a tuple can be iterated like a set.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any

from ..errors import EvaluationError
from .comparability import equal, has_mixed_kinds, is_element, is_subset, require_one_kind
from .sets import Filtered, LazySet
from .values import DeferredArgumentError, Value, contains, show, type_error
from .work_budget import charge_work, check_budget_before_long_work

__all__ = [
    "cap",
    "charge_loop_work",
    "cup",
    "eager_exists",
    "eager_or",
    "equal",
    "expect_boolean",
    "expect_number",
    "expect_set",
    "expect_string",
    "expect_value",
    "member",
    "member_of_literal",
    "set_difference",
    "set_of",
    "subset",
    "unchanged",
]


class BooleanIntegerClash(EvaluationError):
    """A set would have two elements that differ only as TRUE does from 1."""

    def __init__(self, x: Value) -> None:
        super().__init__(
            f"a set has {show(x)}, and the same with a truth value for a number or the reverse",
            "write a model value for anything that is not a number",
        )


def expect_value(value: Value) -> Value:
    if value.__class__ is DeferredArgumentError:
        raise value.error
    return value


def expect_boolean(value: Value) -> bool:
    if isinstance(value, bool):
        return value
    raise type_error(value, "truth value")


def expect_number(value: Value) -> Value:
    if value.__class__ is int or isinstance(value, float):
        return value
    raise type_error(value, "number")


def expect_string(value: Value) -> str:
    if isinstance(value, str):
        return value
    raise type_error(value, "string")


def expect_set(value: Value) -> Any:
    if isinstance(value, (frozenset, LazySet)):
        return value
    raise type_error(value, "set")


def charge_loop_work(s: Value) -> Any:
    """Charge the work of iterating over a set, and return it. A lazy set charges for itself."""
    if isinstance(s, (frozenset, range)):
        charge_work(len(s) + 1)
        return s
    return expect_set(s)


def unchanged(a: Value, b: Value) -> bool:
    return equal(b, a)


def eager_or(*disjuncts: bool) -> bool:
    """Evaluate a disjunction of which every part must have a value."""
    return any(disjuncts)


def eager_exists(results: Iterable[bool]) -> bool:
    r"""Evaluate an ``\E`` whose body must have a value for every element."""
    return any(list(results))


def set_of(items: Collection[Value]) -> frozenset[Value]:
    require_one_kind(items)
    made = frozenset(items)
    if len(made) < len(items):
        require_no_true_one_collision(made, items)
    return made


def require_no_true_one_collision(s: frozenset[Value], items: Collection[Value]) -> None:
    """Check that a set has not merged two items that differ only as TRUE does from 1.

    **Errors** EvaluationError, or BudgetExceeded in a speculative evaluation.
    """
    for x in items:
        if not contains(s, x):
            check_budget_before_long_work()
            raise BooleanIntegerClash(x)


def cup(a: Value, b: Value) -> Any:
    made = expect_set(a) | expect_set(b)
    if isinstance(made, frozenset):
        require_one_kind(made)
        if len(made) < len(a) + len(b):
            require_no_true_one_collision(made, b if isinstance(b, frozenset) else [*a, *b])
    return made


def cap(a: Value, b: Value) -> Any:
    if isinstance(expect_set(a), LazySet) and (
        isinstance(expect_set(b), frozenset) or not a.finite
    ):
        a, b = b, a
    expect_set(b)
    if isinstance(a, LazySet) and not a.finite:
        return Filtered(a, lambda x: x in b)
    return frozenset([x for x in a if is_element(x, b)])


def set_difference(a: Value, b: Value) -> Any:
    expect_set(b)
    if isinstance(expect_set(a), LazySet):
        return a - b
    return frozenset([x for x in a if not is_element(x, b)])


def subset(a: Value, b: Value) -> bool:
    expect_set(b)
    if isinstance(expect_set(a), LazySet):
        return bool(a <= b)
    return is_subset(charge_loop_work(a), b)


def member(x: Value, s: Value) -> bool:
    return is_element(x, expect_set(s))


def member_of_literal(x: Value, *items: Value) -> bool:
    r"""Evaluate ``x \in {a, b}``. TLC searches the items from the left without sorting them, so
    they may be of different kinds."""
    if has_mixed_kinds(items):
        return any(equal(x, item) for item in items)
    return is_element(x, set_of(items))
