"""Look for stale reads: after a call has returned, try the calls that a node answers at once.

Such a node, as a leader with a lease, is dangerous only for a moment. A random round would seldom
ask just that node before time passes or a message corrects it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.step import layout as at
from ...native.step.layout import M
from . import memory as mem
from .records import Items
from .steps import attempt, commit, make_event, undo

if TYPE_CHECKING:
    from ...native.step.generated import judge_state, query

MOST_ASKED = 6
"""The number of different requests that are tried at each node."""


def summarise_calls() -> int:
    """Return the answer to the question ``HISTORY`` for the whole cluster."""
    history = 0
    if M[mem.COUNTS_CALLS]:
        for node in range(M[at.NODE_COUNT]):
            history += query(at.HISTORY, node)
    return history


def count_replies() -> int:
    return summarise_calls() >> at.HISTORY_BITS & (1 << at.HISTORY_BITS) - 1


def try_instant_replies() -> int:
    """Only a call that makes the run fail becomes a step of it."""
    replies = count_replies()
    for node in range(M[at.NODE_COUNT]):
        payloads = 0 if M[at.STATUS] else query(at.REQUEST, node)
        for i in range(min(Items(payloads).size, MOST_ASKED)):
            event = make_event(at.REQUEST, node, Items(payloads)[i])
            if attempt(event):
                if not M[at.STATUS] and not M[at.CHECKS_STEPS] and count_replies() > replies:
                    judge_state()
                if M[at.STATUS]:
                    return commit(event, mem.DELAYED)
                undo(event)
    return 0
