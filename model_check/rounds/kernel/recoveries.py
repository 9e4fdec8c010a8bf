"""Look for stalls: from a rare state, let a bare majority run without faults.

A group that gives no new output is only a *suspect*. The kernel has no clock and does not know the
protocol's quorums, so the test on a clock decides.
"""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import copy, mix
from ...native.step.layout import M
from . import memory as mem
from .choices import below
from .containers import append, is_unseen
from .exploration import choose_start, go_back_to
from .outlines import outline_state
from .records import Items, Role
from .schedule import resume
from .steps import deliver
from .stimuli import act, hold

MOST_HOPS = 16
TRIES, TURNS = 4, 16
"""A suspect fails this often, since a random request may end its quorum, in so many turns each."""
ALL_UP = 4
"""In one of this many recoveries, no node stays down."""


def settle() -> int:
    """Deliver ``FLYING`` and all answers within the group."""
    for _ in range(MOST_HOPS):
        Items(mem.ANSWERS).size = 0
        for i in range(Items(mem.FLYING).size):
            message = Items(mem.FLYING)[i]
            if M[mem.GROUP] >> (message & at.NODE_MASK) & 1:
                deliver(message, mem.ANSWERS)
        copy(mem.ANSWERS, mem.FLYING, 1 + Items(mem.ANSWERS).size)
    return hold(mem.FLYING)


def choose_survivors() -> int:
    """Return a bit for each node of a bare majority of each role."""
    group = (1 << M[at.NODE_COUNT]) - 1
    for i in range(Items(M[mem.ROLES]).size if below(ALL_UP) else 0):
        role = Items(M[mem.ROLES])[i]
        down = Role(role).node_count - 1 >> 1
        while down:
            node = Role(role).first_node + below(Role(role).node_count)
            down -= group >> node & 1
            group &= ~(1 << node)
    return group


def recovers(snapshot: int, group: int) -> int:
    """In each turn, one timer expires, and each node gets a request."""
    resume(snapshot)
    announced = M[at.ANNOUNCED]
    Items(mem.INBOX).size = 0
    for node in range(M[at.NODE_COUNT]):
        if group >> node & 1:
            append(mem.INBOX, node)
    M[mem.GROUP] = group
    for _ in range(TURNS):
        act(Items(mem.INBOX)[below(Items(mem.INBOX).size)], at.TIMEOUT, mem.FLYING)
        settle()
        for i in range(Items(mem.INBOX).size):
            act(Items(mem.INBOX)[i], at.START, mem.FLYING)
            act(Items(mem.INBOX)[i], at.REQUEST, mem.FLYING)
            settle()
        if M[at.STATUS] or M[at.ANNOUNCED] != announced:
            return 1
    return 0


def find_suspect() -> int:
    """For Python: try one recovery. If it fails in a new kind of state, make the run to that state
    the current one, and return the group."""
    M[mem.RUNS] += 1
    snapshot = choose_start()
    group = choose_survivors()
    for _ in range(TRIES):
        if recovers(snapshot, group):
            return 0
    go_back_to(snapshot)
    outline_state(mem.DETAILS - 1)
    return group if is_unseen(mix(M[mem.OUTLINES + mem.DETAILS - 1], group)) else 0
