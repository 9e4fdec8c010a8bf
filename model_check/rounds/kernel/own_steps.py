"""Take steps of the actions that a user has added to the cluster, such as a fault or a lie.

The search does not know what they mean, and goes by what they do. A node that such a step changes
or speaks for is *marked*, and then belongs to most groups, since a faulty node does harm by taking
part in two quorums. A step that only sends a message is a *lie*.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.step import layout as at
from ...native.step.heap import count, insert, intern
from ...native.step.layout import M
from . import memory as mem
from .choices import below, chance, pick
from .containers import append_once
from .features import sender_of
from .records import Items
from .state import row_of
from .steps import CHANGES, SENDS, attempt, commit, effects_of, is_unchanged, make_event, undo

if TYPE_CHECKING:
    from ...native.step.generated import query

MOST_TRIED_STEPS = 24
"""Most lies are ignored by their recipient, so this many are drawn until one is answered."""
STEPS_IN_UNIT = 6
"""To look through 2 ** this many listed steps is one unit of work."""
AT_THE_START = 80
"""In percent, how often a run begins with a step of each action. Some only prepare later ones."""


def list_own(number: int) -> int:
    steps = 0 if M[at.STATUS] else query(at.OWN, number)
    M[mem.WORK] += M[steps] >> STEPS_IN_UNIT
    return steps


def was_sent_before(message: int, end: int) -> int:
    found = False
    for i in range(end):
        found |= M[at.SENT + i] == message
    return found


def message_of_lie(event: int) -> int:
    """Return the one message of a step that does nothing else; 0 for any other step."""
    effects = attempt(event)
    is_lie = effects == SENDS and M[at.SENT_COUNT] == M[mem.FIRST_SENT] + 1
    message = M[at.SENT + M[mem.FIRST_SENT]] if is_lie else 0
    if effects:
        undo(event)
    return message


def tell_lie(event: int, message: int) -> int:
    M[mem.MARKED] |= 1 << sender_of(message)
    if was_sent_before(message, M[at.SENT_COUNT]):
        return append_once(mem.FLYING, message)
    return attempt(event) and commit(event, mem.FLYING)


def has_any(step: int, words: int) -> int:
    found = 0
    for i in range(Items(words).size):
        found |= count(step, Items(words)[i])
    return found


def echo_messages() -> int:
    """Tell each node of the group what it is about to hear from others, in the liars' names. The
    liars then complete any quorum that the group is short of."""
    base = M[at.TOP]
    for i in range(Items(mem.FLYING).size):
        insert(base, Items(mem.FLYING)[i] >> at.PAYLOAD_SHIFT, 0)
    payloads = intern(base)
    for number in range(M[mem.OWN_ACTIONS]):
        steps = list_own(number) if payloads else 0
        for i in range(Items(steps).size):
            step = Items(steps)[i]
            if has_any(step, payloads):
                event = make_event(at.OWN, 0, step)
                message = message_of_lie(event)
                if message and M[mem.GROUP] >> (message & at.NODE_MASK) & 1:
                    tell_lie(event, message)
    return 0


def take_own_action(number: int) -> int:
    """Take a random step of one action. Its messages go to ``FLYING``."""
    steps = list_own(number)
    for _ in range(min(2 * M[steps], MOST_TRIED_STEPS)):
        event = make_event(at.OWN, 0, pick(steps))
        message = message_of_lie(event)
        if message:
            if effects_of(message) & SENDS:
                return tell_lie(event, message)
        elif attempt(event):
            for node in range(M[at.NODE_COUNT]):
                if not is_unchanged(row_of(node), M[at.ROW_WIDTH]):
                    M[mem.MARKED] |= 1 << node
            if commit(event, mem.FLYING) or M[at.STATUS]:
                return CHANGES
    return 0


def prepare_own_actions() -> int:
    for number in range(M[mem.OWN_ACTIONS]):
        if chance(AT_THE_START):
            take_own_action(number)
    return 0


def perhaps_take_own_step() -> int:
    """Return whether a step was taken that sends something, which makes its sender the actor."""
    if not M[mem.OWN_ACTIONS] or not chance(M[mem.OWN_STEPS]):
        return 0
    first = below(M[mem.OWN_ACTIONS])
    for i in range(first, first + M[mem.OWN_ACTIONS]):
        if take_own_action(i if i < M[mem.OWN_ACTIONS] else i - M[mem.OWN_ACTIONS]):
            break
    if Items(mem.FLYING).size:
        M[mem.ACTOR] = sender_of(Items(mem.FLYING)[0])
        M[mem.WAS_REQUEST] = True
    return Items(mem.FLYING).size > 0
