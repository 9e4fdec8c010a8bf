"""Finish a bug that a run has prepared: let each node in turn take over, and give a new output.

A random run seldom elects just the node that has missed something, with just the voters that have
too. A *takeover* drives one node without faults, and lets its peers join one by one, which finds a
bare quorum without knowing its size.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.step import layout as at
from ...native.step.heap import copy
from ...native.step.layout import M
from . import memory as mem
from .choices import below
from .containers import append
from .groups import rank_nodes
from .instant_replies import count_replies, try_instant_replies
from .records import Items
from .steps import deliver
from .stimuli import act, hold, pass_time

if TYPE_CHECKING:
    from ...native.step.generated import judge_state

MOST_TURNS = 5
"""An election or two, a request, and a repair of the followers."""
ATTEMPTS = 3
"""A request or a timeout may change a node without sending anything, so each is repeated."""


def settle_among_fewest(allowed: int, announced: int) -> int:
    """Deliver ``FLYING`` and the answers, among ever more nodes, until there is a new output."""
    waiting = mem.PROBED
    M[mem.GROUP] = 1 << M[mem.ACTOR]
    for rank in range(Items(mem.RANKED).size):
        joining = 1 << Items(mem.RANKED)[rank] & allowed & ~M[mem.GROUP]
        if joining and M[at.ANNOUNCED] == announced:
            M[mem.GROUP] |= joining
            Items(waiting).size = 0
            i = 0
            while i < Items(mem.FLYING).size:  # grows while it is read
                message = Items(mem.FLYING)[i]
                i += 1
                if M[mem.GROUP] >> (message & at.NODE_MASK) & 1 and M[at.ANNOUNCED] == announced:
                    deliver(message, mem.FLYING)
                else:
                    append(waiting, message)
            copy(waiting, mem.FLYING, 1 + Items(waiting).size)
    return hold(mem.FLYING)


def take_over(node: int, allowed: int) -> int:
    """Stimulate one node until there is a new output or reply. Return whether there is."""
    announced = M[at.ANNOUNCED]
    replies = count_replies()
    if node != M[mem.ACTOR]:
        M[mem.RIVAL] = M[mem.ACTOR]
    M[mem.ACTOR] = node
    rank_nodes()
    for _ in range(MOST_TURNS):
        for attempt in range(2 * ATTEMPTS):
            if not Items(mem.FLYING).size and M[at.ANNOUNCED] == announced:
                act(node, at.REQUEST if attempt < ATTEMPTS else at.TIMEOUT, mem.FLYING)
        if not Items(mem.FLYING).size and M[at.ANNOUNCED] == announced:
            if not M[mem.DURATIONS] or M[at.STATUS]:
                break
            pass_time()
        settle_among_fewest(allowed, announced)
        if M[at.STATUS] or M[at.ANNOUNCED] != announced or count_replies() > replies:
            break
    M[mem.TURN] ^= 1
    if not M[at.STATUS]:
        judge_state()
    if not M[at.STATUS] and count_replies() > replies:
        try_instant_replies()
    return M[at.ANNOUNCED] != announced or count_replies() > replies


def prepare_takeover(node: int) -> int:
    """Perhaps give the last actor a request that nobody hears, and restart some nodes. Return a bit
    for each node that may take part, which that actor mostly may not."""
    last = max(M[mem.ACTOR], 0)
    allowed = (1 << M[at.NODE_COUNT]) - 1 ^ 1 << last
    if below(2):
        act(last, at.REQUEST, mem.DELAYED)
        hold(mem.DELAYED)
        allowed |= below(2) << last
    if M[mem.DURATIONS] and below(2):  # a restart may end a promise early
        for other in range(M[at.NODE_COUNT]):
            if other != node and other != last:  # noqa: PLR1714  # `not in` is not compiled
                act(other, at.RESTART, mem.FLYING)
    elif M[mem.RESTARTS]:
        act(below(M[at.NODE_COUNT]), at.RESTART, mem.FLYING)
    return allowed
