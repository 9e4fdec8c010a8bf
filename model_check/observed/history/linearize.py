"""Check linearizability: whether each operation can have taken effect at one instant between its
call and its response.

**Method** Keys are checked separately if the object allows it, each with its own share of the
budget. A register to which each value is written once is checked by sorting (:mod:`.zones`), and
everything else by a search (:mod:`.search`).

**Cost** Exponential at worst in the number of overlapping operations; the problem is NP-complete
(Gibbons and Korach 1997). When the budget runs out, the result is :class:`Undecided`.

**Source** J. Wing and C. Gong, "Testing and Verifying Concurrent Objects" (JPDC 17, 1993); G. Lowe,
"Testing for Linearizability" (CCPE 29(4), 2017); M. Herlihy and J. Wing, "Linearizability: A
Correctness Condition for Concurrent Objects" (TOPLAS 12(3), 1990).
"""

from __future__ import annotations

import sys
import time
from bisect import bisect_left
from collections.abc import Callable, Hashable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from .exhaustive import search_all_linearizations
from .objects import SharedObject, apply_register_operation
from .operation import History, Operation, Value
from .search import LinearizationSearch
from .translate_to_built_in import SearchViaBuiltInObject
from .values import PLAIN, equality_key
from .zones import UniqueWriteRegisterChecker

__all__ = ["Budget", "BudgetExhausted", "Linearizable", "NotLinearizable", "Undecided", "linearize"]


@dataclass(frozen=True, slots=True)
class Linearizable:
    """The history is linearizable. ``order`` is a linearization, key after key, which omits the
    pending operations that it does not need."""

    order: tuple[Operation, ...]


@dataclass(frozen=True, slots=True)
class NotLinearizable:
    """The operations on ``key`` have no linearization.

    ``history`` is their shortest prefix without one: it is linearizable without its last response.
    ``longest`` is an order that explains as many operations as possible, and ``states`` has the
    object's state after each of them; None for all but the last ``MAX_SHOWN_OPERATIONS``.
    """

    key: Value
    history: History
    longest: tuple[Operation, ...]
    states: tuple[Any, ...]

    @property
    def last(self) -> Operation:
        """The operation whose response cannot be explained."""
        return max(
            (op for op in self.history if op.returned is not None),
            key=lambda op: op.returned or 0,
        )


@dataclass(frozen=True, slots=True)
class Undecided:
    """The budget ran out at ``key``, after trying this many ``configurations``."""

    key: Value
    configurations: int


Verdict = Linearizable | NotLinearizable | Undecided


@dataclass(slots=True)
class Budget:
    """The limits of a search: the total number of ``configurations``, and the time in
    ``seconds``."""

    configurations: int = 10_000_000
    seconds: float | None = None
    used: int = 0
    until: float | None = None

    def start(self) -> None:
        if self.seconds is not None and self.until is None:
            self.until = time.monotonic() + self.seconds

    def spend(self) -> None:
        """Count one configuration. **Errors** BudgetExhausted when a limit is reached."""
        self.used += 1
        if self.used > self.configurations:
            raise BudgetExhausted
        if self.until is not None and self.used % 256 == 0 and time.monotonic() > self.until:
            raise BudgetExhausted


class BudgetExhausted(Exception):
    """The budget is used up."""


FIRST_ROUND_CONFIGURATIONS = 1_000
"""Each key gets this many configurations in the first round, and four times as many in each later
one. An easy violation on one key is thus found before a hard linearization on another."""

MAX_SHOWN_OPERATIONS = 1_000
"""A violation is shown with the end of the longest valid order, up to this length."""

MAX_EXHAUSTIVE_OPERATIONS = 300
"""For a prefix of up to this many operations, the longest valid order is sought exhaustively."""


def linearize(history: History, shared: SharedObject, budget: Budget | None = None) -> Verdict:
    """Check whether a history of a shared object is linearizable.

    **Errors** UnknownOperation for an operation that the object does not have.
    """
    budget = budget or Budget()
    budget.start()
    for op in history:
        shared.check(op)
    parts = _partition_by_key(history, shared)
    orders: dict[Hashable, Sequence[Operation]] = {}
    waiting: dict[Hashable, LinearizationSearch] = {}
    for known, (key, ops) in sorted(parts.items(), key=lambda x: len(x[1][1])):
        is_register = shared.step is apply_register_operation and shared.initial == (None,)
        zones = UniqueWriteRegisterChecker(ops) if is_register else None
        if zones is None or not zones.apply:
            waiting[known] = LinearizationSearch(ops, shared)
            continue
        order = zones.find_linearization()
        if order is None:
            return _shortest_violating_prefix(key, ops, shared, zones.is_prefix_linearizable)
        orders[known] = order
    analogies = (
        {}
        if shared.is_built_in
        else {x: SearchViaBuiltInObject(parts[x][1], shared) for x in waiting}
    )
    share = FIRST_ROUND_CONFIGURATIONS
    while waiting:
        for known, search in [*waiting.items()]:
            key, ops = parts[known]
            try:
                if known in analogies and (order := analogies[known].run(share, budget.spend)):
                    orders[known] = order
                    del waiting[known]
                    continue
                found = search.run(share, budget.spend)
            except BudgetExhausted:
                return Undecided(key, budget.used)
            if found is False:
                return _failed_search_to_violating_prefix(
                    key, ops, search.first_unexplained_response, shared, budget
                )
            if found:
                orders[known] = [search.ops[i] for i in search.order]
                del waiting[known]
        share *= 4
    return Linearizable(tuple(op for known in parts for op in orders[known]))


def _partition_by_key(
    history: History, shared: SharedObject
) -> dict[Hashable, tuple[Value, list[Operation]]]:
    """Split a history into independently checkable parts with their keys, in order of first use."""
    if not shared.by_key:
        return {None: (None, list(history))}
    parts: dict[Hashable, tuple[Value, list[Operation]]] = {}
    for op in history:
        key = op.key
        known = key if type(key) in PLAIN else equality_key(key)
        if known not in parts:
            parts[known] = (key, [])
        parts[known][1].append(op)
    return parts


def _failed_search_to_violating_prefix(
    key: Value, ops: Sequence[Operation], stuck: int, shared: SharedObject, budget: Budget
) -> NotLinearizable:
    """Explain a search that got ``stuck`` at a response, with knowledge of all later events.

    Usually that is the first response that cannot be explained. It can be a later one, because the
    effect of a call may be undetermined until its response.
    """
    whole = History(tuple(ops))

    def is_prefix_linearizable(end: int) -> bool:
        return (
            LinearizationSearch(whole.until(end).operations, shared).run(sys.maxsize, budget.spend)
            is True
        )

    return _shortest_violating_prefix(key, ops, shared, is_prefix_linearizable, stuck)


def _shortest_violating_prefix(
    key: Value,
    ops: Sequence[Operation],
    shared: SharedObject,
    possible: Callable[[int], bool],
    first: int = 0,
) -> NotLinearizable:
    """Find by bisection the shortest prefix that is not linearizable; no longer one is, either.

    The prefix extends at least to ``first``, and usually ends there. If the budget runs out, the
    shortest known one is returned.
    """
    whole = History(tuple(ops))
    ends = whole.returns
    low = middle = bisect_left(ends, first)
    high = len(ends) - 1  # this prefix is known not to be linearizable
    try:
        while low < high:
            if possible(ends[middle]):
                low = middle + 1
            else:
                high = middle
            middle = (low + high) // 2
    except BudgetExhausted:
        pass
    shortest = whole.until(ends[high])
    longest = _longest_valid_order(shortest, shared)
    states, state = [], shared.initial
    for n, op in enumerate(longest):
        state = shared.step(state, op)
        states.append(state if len(longest) - n <= MAX_SHOWN_OPERATIONS else None)
    return NotLinearizable(key, shortest, tuple(longest), tuple(states))


def _longest_valid_order(history: History, shared: SharedObject) -> Sequence[Operation]:
    """Return a longest valid order of operations; for a long history, a nearly longest one."""
    if len(history) <= MAX_EXHAUSTIVE_OPERATIONS:
        with suppress(BudgetExhausted):
            return search_all_linearizations(
                history, shared, Budget(10 * FIRST_ROUND_CONFIGURATIONS).spend
            ).order
    last = max(history, key=lambda op: op.returned or 0)
    search = LinearizationSearch([op for op in history if op is not last], shared)
    with suppress(BudgetExhausted):
        search.run(sys.maxsize, Budget(1000 * FIRST_ROUND_CONFIGURATIONS).spend)
    return [search.ops[i] for i in search.order]
