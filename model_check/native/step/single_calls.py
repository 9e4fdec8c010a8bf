"""A kernel: call one handler of one node, and say what it has read and done.

The step is that of the cluster model, in a state without messages, timers or outputs. So whatever
that state has afterwards is an effect of the call.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..kernels.intrinsics import ctz, popcount
from . import layout as at
from .heap import copy, intern, push
from .layout import M

if TYPE_CHECKING:
    from .generated import take_step


def intern_words(first: int, count: int) -> int:
    base = M[at.TOP]
    for i in range(count):
        push(M[first + i])
    return intern(base)


def list_writes(row: int) -> int:
    """Return the index of each field that was assigned, followed by its word. A field that was
    read, and has the same word again, is left out."""
    base = M[at.TOP]
    written = M[at.WRITTEN]
    for i in range(popcount(M[at.TOUCHED])):
        field = M[at.TOUCHES + i]
        if field >= 0 and M[row + 2 + field] == M[row + 2 + field + at.OTHER]:
            written &= ~(1 << field)
    while written:
        push(ctz(written))
        push(M[row + 2 + ctz(written)])
        written &= written - 1
    return intern(base)


def call_handler(event: int, arguments: int) -> int:
    """Take a step of the node whose row the caller has written. ``arguments`` lists the words of
    the state before the rows, and the addresses of the fields ``outputs`` and ``returns``, or 0.

    Return the parts of :class:`~.compiled_node.Answer` as one value, so that equal answers are one
    word; or 0 after an error or at a limit. ``STATUS`` stays set only if the heap is full.
    """
    if M[at.STATUS]:
        return 0
    blank = M[arguments + 1]
    row = M[at.ROWS] + (event & at.NODE_MASK) * M[at.ROW_WIDTH]
    copy(row, row + at.OTHER, M[at.ROW_WIDTH])
    M[at.TOP] = at.STACK
    M[at.PATH] = 0
    M[at.TOUCHED] = 0
    M[at.WRITTEN] = 0
    M[at.TIMER_CHANGE_COUNT] = 0
    copy(blank + 1, at.STATE, M[blank])
    take_step(event)
    status = M[at.STATUS]
    if status == at.FULL:
        return 0
    M[at.STATUS] = 0
    if status > at.DISABLED or M[at.TIMER_CHANGE_COUNT] > at.MOST_TIMER_CHANGES:
        return 0
    expired = event >> at.ACTION_SHIFT & at.ACTION_MASK == at.TIMEOUT and not status
    base = M[at.TOP]
    push(status)
    push(M[at.PATH])
    push(intern_words(at.TOUCHES, popcount(M[at.TOUCHED])))
    push(list_writes(row))
    push(intern_words(at.SENT, M[at.SENT_COUNT]))
    # The first change of a timer may be that the cluster model cancels the one that expires.
    push(intern_words(at.TIMER_CHANGES + 2 * expired, 2 * (M[at.TIMER_CHANGE_COUNT] - expired)))
    push(M[M[arguments + 2]])
    push(M[M[arguments + 3]])
    return intern(base)
