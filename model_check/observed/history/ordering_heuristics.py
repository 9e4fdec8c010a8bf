"""Heuristics for the order of concurrent operations, based on what was observed later.

A heuristic only decides what the search tries first. It gives each operation a rank, and lower
ranks go first.
"""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Hashable, Sequence

from .operation import Operation
from .values import equality_key

__all__ = ["rank_queue_operations", "rank_register_operations"]

OFFSET_BITS = 24
"""The low bits of a rank hold an offset in a string; the high bits hold a position in the
history."""


def rank_register_operations(ops: Sequence[Operation], events: Sequence[int]) -> list[int]:
    """Rank each write by the last call that sees its value, so that the one read last goes last.

    ``events`` has an operation's index for its call, and the complement for its response.
    """
    rank = [-1] * len(ops)
    last: dict[Hashable, int] = {}
    for place in range(len(events) - 1, -1, -1):
        event = events[place]
        op = ops[event if event >= 0 else ~event]
        left = seen = None
        match op.name, op.argument:
            case "cas", (expected, new):
                left = None if op.result is False else (equality_key(new),)
                seen = (equality_key(expected),) if op.result is True else None
            case "read", _:
                seen = (equality_key(op.result),)
            case _, value:
                left = (equality_key(value),)
        if event < 0 and left is not None:
            rank[~event] = last.get(left, -1)
        elif event >= 0:
            if left is not None:
                last.pop(left, None)
            if seen is not None:
                last.setdefault(seen, place)
    return _rank_appends(ops, events) if any(op.name == "append" for op in ops) else rank


def _rank_appends(ops: Sequence[Operation], events: Sequence[int]) -> list[int]:
    """Rank appended strings by their position in the first read that contains them.

    A string that was appended before a read but is missing from it was overwritten, so it is ranked
    before the start of that value.
    """
    rank = [sys.maxsize] * len(ops)
    waiting: dict[int, int] = {}  # operations called but not yet seen, with their responses
    called: dict[int, int] = {}
    known, start = "", 0  # the last string read, and when its prefix was first read
    for place, event in enumerate(events):
        if event >= 0:
            called[event] = place
            if ops[event].name in ("append", "write"):
                waiting[event] = len(events)
            continue
        read = ops[~event]
        if ~event in waiting:
            waiting[~event] = place
        if read.name != "read" or not isinstance(read.result, str):
            continue
        begin = len(known)
        if not known or not read.result.startswith(known):
            begin, start = 0, place << OFFSET_BITS
        known = read.result
        for one, answered in [*waiting.items()]:
            at = known.find(str(ops[one].argument), begin)
            if at >= 0 or answered < called[~event]:
                rank[one] = start - 1 if at < 0 else (place << OFFSET_BITS) + at - begin
                del waiting[one]
    return rank


def rank_queue_operations(ops: Sequence[Operation], events: Sequence[int]) -> list[int]:
    """Rank enqueues in the order of their dequeues; values that are never dequeued go last."""
    rank = [sys.maxsize] * len(ops)
    left: dict[Hashable, list[int]] = defaultdict(list)
    for place, event in enumerate(events):
        if event < 0 and ops[~event].name == "dequeue":
            rank[~event] = place
            left[equality_key(ops[~event].result)].append(place)
    for places in left.values():
        places.reverse()
    for event in events:
        if event >= 0 and ops[event].name == "enqueue":
            places = left[equality_key(ops[event].argument)]
            if places:
                rank[event] = places.pop()
    return rank
