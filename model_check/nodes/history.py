"""The history of calls and replies (``linearizable_as``), split among the local states.

The cluster model numbers calls in the order in which they begin, which no single node knows. So a
local step *guesses* the number, and :func:`is_in_order` admits only the guess that is right for the
whole cluster. The search treats each change of a history as a loud step.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

__all__ = ["HISTORY_FIELDS", "History", "is_in_order"]

HISTORY_FIELDS = ("call_count", "calls", "returns", "pending")


class History(NamedTuple):
    """One node's part of the cluster's fields of these names. Values are in hashable form."""

    calls: frozenset[tuple[int, Any]] = frozenset()
    returns: frozenset[tuple[int, int, Any]] = frozenset()
    pending: int | None = None

    @property
    def least_count(self) -> int:
        """How many calls this node knows to have begun."""
        counts = [*(x[0] + 1 for x in self.calls), *(x[1] for x in self.returns)]
        return max(counts, default=0)

    def after_call(self, request: Any, max_calls: int) -> Iterator[History]:
        for number in range(self.least_count, max_calls):
            yield History(self.calls | {(number, request)}, self.returns, number)

    def after_reply(self, result: Any, max_calls: int) -> Iterator[History]:
        if self.pending is None:
            yield self
            return
        for count in range(self.least_count, max_calls + 1):
            yield History(self.calls, self.returns | {(self.pending, count, result)}, None)


def is_in_order(before: History, after: History, every: Sequence[History]) -> bool:
    """Whether a step has guessed right. ``every`` has the history of each node after it."""
    count = sum(len(x.calls) for x in every)
    return all(x[0] + 1 == count for x in after.calls - before.calls) and all(
        x[1] == count for x in after.returns - before.returns
    )
