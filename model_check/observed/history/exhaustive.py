"""The reference linearizability checker: Wing and Gong's backtracking search with memoisation.

It suits histories of a few hundred operations. :mod:`.search` is faster, and tests compare the two.
This one also finds the order that explains the most operations.

**Source** J. Wing and C. Gong, "Testing and Verifying Concurrent Objects" (JPDC 17, 1993); G. Lowe,
"Testing for Linearizability" (CCPE 29(4), 2017).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from .objects import SharedObject
from .operation import History, Operation
from .values import equality_key

__all__ = ["LinearizationSearchResult", "search_all_linearizations"]


@dataclass(frozen=True, slots=True)
class LinearizationSearchResult:
    """Whether every completed operation is explained, and the longest order that was found."""

    complete: bool
    order: Sequence[Operation]


@dataclass(slots=True)
class _EventNode:
    """A call or a response, as a node of a doubly linked list."""

    number: int
    answer: _EventNode | None = None
    before: _EventNode | None = None
    after: _EventNode | None = None
    is_call: bool = True


def _build_linked_event_list(ops: Sequence[Operation]) -> _EventNode:
    """Link the events in order behind a sentinel, and return the sentinel.

    A pending operation has only a call, since it may take effect before any later event.
    """
    placed: list[tuple[int, _EventNode]] = []
    for i, op in enumerate(ops):
        call = _EventNode(i)
        placed.append((op.called, call))
        if op.returned is not None:
            call.answer = _EventNode(i, is_call=False)
            placed.append((op.returned, call.answer))
    last = begin = _EventNode(-1)
    for _, event in sorted(placed, key=lambda p: p[0]):
        last.after, event.before = event, last
        last = event
    return begin


def _unlink_operation(event: _EventNode) -> None:
    for e in (event, event.answer):
        if e is not None:
            assert e.before is not None
            e.before.after = e.after
            if e.after is not None:
                e.after.before = e.before


def _relink_operation(event: _EventNode) -> None:
    for e in (event.answer, event):
        if e is not None:
            assert e.before is not None
            e.before.after = e
            if e.after is not None:
                e.after.before = e


def search_all_linearizations(
    history: History, shared: SharedObject, spend: Callable[[], None]
) -> LinearizationSearchResult:
    """Try all orders. ``spend`` is called for each configuration, and may raise to stop."""
    shared = shared.for_operations(history)
    ops = [op for op in history if not shared.is_pending_read(op)]
    begin = _build_linked_event_list(ops)
    missing = sum(not op.pending for op in ops)  # responses still to explain
    step = shared.step
    state = shared.initial
    taken = 0  # a bit for each operation
    seen = {(taken, equality_key(state))}
    path: list[tuple[_EventNode, Any, bool]] = []  # event, prior state, whether read-only
    longest: list[Operation] = []
    event = begin.after
    while missing:
        if event is not None and event.is_call:
            op = ops[event.number]
            new = step(state, op)
            now = taken | 1 << event.number
            if new is not None and (now, equality_key(new)) not in seen:
                spend()
                seen.add((now, equality_key(new)))
                free = not op.pending and shared.passive(op)
                path.append((event, state, free))
                _unlink_operation(event)
                taken, state = now, new
                missing -= not op.pending
                if len(path) > len(longest):
                    longest = [ops[e.number] for e, _, _ in path]
                event = begin.after
                continue
            event = event.after
            continue
        # The next event is the response of an operation that has not taken effect: backtrack.
        while path:
            event, state, free = path.pop()
            _relink_operation(event)
            taken &= ~(1 << event.number)
            missing += not ops[event.number].pending
            if not free:
                break
        else:
            return LinearizationSearchResult(complete=False, order=longest)
        event = event.after
    return LinearizationSearchResult(complete=True, order=[ops[e.number] for e, _, _ in path])
