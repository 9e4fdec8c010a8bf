"""Deliver messages of earlier rounds. The answers go to the list ``FLYING``."""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import count, mix
from ...native.step.layout import M
from . import memory as mem
from .choices import below, chance, pick_digit, shuffle
from .containers import append, reverse
from .features import sender_of
from .records import Items
from .steps import CHANGES, attempt, commit, deliver, describe_step, undo, undo_described
from .stimuli import hold

MOST_TO_CATCH_UP, MOST_FLOODED, MOST_RECALLED, MOST_TRIED = 5, 24, 64, 12
"""How far each kind of delivery looks back. Older messages are mostly ignored by their
recipient."""
HELD_HOP, TO_THE_ACTOR = 50, 80
"""Where each way of recalling messages ends, among 100. The rest go to any node."""
RECALLED_AT_ONCE = 0x1124
EVEN_IF_UNCHANGED = 20
"""In percent, how often a node gets an old message that it only answers."""
END_OF_FLOOD = 20
"""In percent, how often the flood of a node that is not the actor ends after a message."""
FILTER_SHIFT = 58
"""Leaves five bits of a hash."""


def list_inbox(node: int, most: int, inbox: int) -> int:
    """List the latest different messages to a node, the latest first."""
    M[inbox] = 0
    listed = 0  # a Bloom filter, which saves most searches of the list
    i = M[at.SENT_COUNT]
    while i and M[inbox] < most:
        i -= 1
        message = M[at.SENT + i]
        if message & at.NODE_MASK == node:
            bit = 1 << (mix(0, message) >> FILTER_SHIFT)
            if not (listed & bit and count(inbox, message)):
                listed |= bit
                append(inbox, message)
    return 0


def catch_up(node: int) -> int:
    """Give a node the latest message that changes it, but none of its stored data. An old leader
    then learns of the new term, and keeps the log that makes it dangerous."""
    list_inbox(node, MOST_TO_CATCH_UP, mem.INBOX)
    for i in range(Items(mem.INBOX).size):
        message = Items(mem.INBOX)[i]
        effects = attempt(message)
        if effects:
            stores_new_data = describe_step(node)
            undo_described(message)
            if effects & CHANGES and not stores_new_data:
                deliver(message, mem.DELAYED)
                return hold(mem.DELAYED)
    return 0


def deliver_if(message: int, wanted_effects: int) -> int:
    """Deliver a message if it has one of some effects, and return whether it was delivered."""
    M[mem.DELIVERIES] += 1
    effects = attempt(message)
    if effects & wanted_effects:
        return commit(message, mem.FLYING)
    return effects and undo(message)


def flood(node: int) -> int:
    """Give a node its old messages that change it. It may get only a stretch of them, since the
    later ones tend to repair what the earlier ones do."""
    list_inbox(node, MOST_FLOODED, mem.INBOX)
    reverse(mem.INBOX)
    first = 0
    end = Items(mem.INBOX).size
    if below(2):
        one = below(end + 1)
        other = below(end + 1)
        first = min(one, other)
        end = min(max(one, other) + 1, end)
    for i in range(first, end):
        if deliver_if(Items(mem.INBOX)[i], CHANGES) and node != M[mem.ACTOR]:
            if chance(END_OF_FLOOD):
                break
    return 0


def release_held_hop() -> int:
    """Send a hop that was held back on its way again, more likely a recent one."""
    held = M[mem.HELD_COUNT]
    i = held - 1 - min(below(held), below(held))
    message = M[mem.HELD + i] >> 1
    M[mem.GROUP] |= 1 << (message & at.NODE_MASK) | 1 << sender_of(message)
    while not M[mem.HELD + i] & 1:
        i -= 1
    append(mem.FLYING, M[mem.HELD + i] >> 1)
    while i + 1 < held and not M[mem.HELD + i + 1] & 1:
        i += 1
        append(mem.FLYING, M[mem.HELD + i] >> 1)
    return 0


def recall() -> int:
    """Begin a round with old messages: a hop that was held back, or a few to one node."""
    way = below(100)
    if way < HELD_HOP and M[mem.HELD_COUNT]:
        return release_held_hop()
    node = M[mem.ACTOR]
    if way >= TO_THE_ACTOR:
        node = M[at.SENT + below(M[at.SENT_COUNT])] & at.NODE_MASK
    list_inbox(node, MOST_RECALLED, mem.INBOX)
    shuffle(mem.INBOX)
    wanted = pick_digit(RECALLED_AT_ONCE, 4)
    for i in range(min(Items(mem.INBOX).size, MOST_TRIED)):
        wanted -= deliver_if(Items(mem.INBOX)[i], -1 if chance(EVEN_IF_UNCHANGED) else CHANGES)
        if not wanted:
            break
    return 0
