"""The safety properties of Figure 3 of the Raft paper, on the cores' own values."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..raft.log import Entry, Log

__all__ = ["agree", "are_distinct", "histories_agree", "is_same", "logs_match", "term_of"]


def term_of(entry: Entry | int) -> int:
    return entry.term if isinstance(entry, Entry) else entry


def is_same(one: Any, other: Any) -> bool:
    """Compare two applied values. Of an entry in a Raft snapshot, only the term is known."""
    return bool(one == other if type(one) is type(other) else term_of(one) == term_of(other))


def agree(a: Log, b: Log, n: int) -> bool:
    """Whether two logs have the same entries up to index n, where neither is compacted."""
    first = max(a.base, b.base) + 1
    return n <= min(a.last_index, b.last_index) and all(
        a.at(i) == b.at(i) for i in range(first, n + 1)
    )


def are_distinct(terms: Sequence[int]) -> bool:
    """Election Safety, given the term of each leader."""
    return len(terms) == len(set(terms))


def logs_match(logs: Sequence[Log]) -> bool:
    """Log Matching: two logs with the same term at an index have the same entries up to there."""
    return all(
        agree(a, b, i)
        for k, a in enumerate(logs)
        for b in logs[:k]
        for i in range(max(a.base, b.base), a.last_index + 1)
        if b.holds(i, a.term_at(i))
    )


def histories_agree(histories: Sequence[Sequence[Any]]) -> bool:
    """State Machine Safety, given what each server has applied."""
    return all(all(map(is_same, a, b)) for a in histories for b in histories)
