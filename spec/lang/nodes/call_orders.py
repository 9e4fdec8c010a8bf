"""Decide whether a history of calls is linearizable, by a depth-first search with memoisation.

**Source** J. Wing and C. Gong, "Testing and Verifying Concurrent Objects" (JPDC 1993), with the
memo of G. Lowe, "Testing for Linearizability" (2017).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from copy import deepcopy
from dataclasses import fields
from functools import cache
from typing import Any

__all__ = ["has_linearization"]


def has_linearization(
    calls: Iterable[tuple[int, Any]],
    returns: Iterable[tuple[int, int, Any]],
    initial: Any,
    definition: Callable[[], bool],
) -> bool:
    """Return whether some order of the calls respects real time and gives their results.

    The front end translates ``definition`` instead, a lambda that tries every order, because
    formulas and machine code have no memo. Translation validation compares the two.
    """
    requests = {call: request for call, request in calls}  # noqa: C416  # a Set is no mapping
    results = {call: result for call, _, result in returns}
    plain = deepcopy(initial)  # the order in which the calls began is the likeliest
    given = ((call, plain.apply(requests[call])) for call in sorted(requests))
    if all(call not in results or result == results[call] for call, result in given):
        return True
    ends = sorted((later, call) for call, later, _ in returns)
    objects, contents = [initial], [_contents_of(initial)]

    @cache
    def apply(call: int, before: int) -> int | None:
        """Return the number of the object after a call, or None if the result is wrong."""
        after = deepcopy(objects[before])
        result = after.apply(requests[call])
        if call in results and result != results[call]:
            return None
        if (content := _contents_of(after)) not in contents:
            objects.append(after)
            contents.append(content)
        return contents.index(content)

    # A partial order is its object, the returned calls that it lacks, and the others that it lacks.
    # Those can come last, so of two orders that are otherwise alike, one that lacks more is better.
    stack = [(0, frozenset(results), frozenset(requests.keys() - results.keys()))]
    seen = {stack[0][:2]: [stack[0][2]]}
    while stack:
        before, due, spare = stack.pop()
        if not due:
            return True
        end = next(later for later, call in ends if call in due)
        for call in (*spare, *(call for _, call in reversed(ends) if call in due)):
            if call < end and (after := apply(call, before)) is not None:
                longer = after, due - {call}, spare - {call}
                alike = seen.setdefault(longer[:2], [])
                if not any(longer[2] <= other for other in alike):
                    alike.append(longer[2])
                    stack.append(longer)
    return False


def _contents_of(sequential: Any) -> object:
    """The class's own ``==`` may ignore a field, or compare by identity."""
    declared = [getattr(sequential, x.name, None) for x in fields(sequential)]
    return declared, getattr(sequential, "__dict__", None)
