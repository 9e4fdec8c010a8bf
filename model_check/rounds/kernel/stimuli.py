"""What happens to a node besides its messages: timeouts, requests, restarts and the passing of
time."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.kernels.intrinsics import div
from ...native.step import layout as at
from ...native.step.heap import count
from ...native.step.layout import M
from . import memory as mem
from .choices import below, chance, pick, random_bits
from .containers import append, append_once
from .extent import count_request
from .features import class_of
from .records import Items, Part
from .state import clock_of, columns_of, parts_of, row_of
from .steps import SENDS, attempt, attempt_with, commit, is_unchanged, make_event, undo

if TYPE_CHECKING:
    from ...native.step.generated import query

FEW_CHOICES, BY_CLASS_IF_FEW, BY_CLASS_IF_MANY = 4, 80, 40
"""How often the class of a request or timer is chosen first, in percent. A class with one value,
such as ``Read``, then gets a fair share beside one with many."""
UNTIL_DUE = 70
"""In percent, how often time passes until something is due on a clock, and not for a duration."""
LONGEST_TICK_MS = 1 << 44


def hold(messages: int) -> int:
    """Empty a list of messages. They may arrive together in any later round."""
    for i in range(min(Items(messages).size, at.MOST_SENT - M[mem.HELD_COUNT])):
        M[mem.HELD + M[mem.HELD_COUNT]] = Items(messages)[i] << 1 | (i == 0)
        M[mem.HELD_COUNT] += 1
    Items(messages).size = 0
    return 0


def choose_payload(action: int, payloads: int) -> int:
    by_class = BY_CLASS_IF_FEW if Items(payloads).size < FEW_CHOICES else BY_CLASS_IF_MANY
    if Items(payloads).size == 1 or not chance(by_class):
        return pick(payloads)
    Items(mem.OPTIONS).size = 0
    for i in range(Items(payloads).size):
        append_once(mem.OPTIONS, class_of(action, Items(payloads)[i]))
    chosen = pick(mem.OPTIONS)
    Items(mem.OPTIONS).size = 0
    for i in range(Items(payloads).size):
        if class_of(action, Items(payloads)[i]) == chosen:
            append(mem.OPTIONS, Items(payloads)[i])
    if action == at.REQUEST and Items(mem.OPTIONS).size == 2:  # a conflict needs different values
        M[mem.HAS_ASKED] = True
        return Items(mem.OPTIONS)[M[mem.TURN]]
    return pick(mem.OPTIONS)


def act(node: int, action: int, sends: int) -> int:
    """Give a node a stimulus of one kind, and return whether that had an effect."""
    payload = 0
    if action in (at.TIMEOUT, at.REQUEST) and not M[at.STATUS]:
        payloads = query(action, node)
        if not payloads or M[at.STATUS]:
            return 0
        payload = choose_payload(action, payloads)
    event = make_event(action, node, payload)
    effects = attempt(event)
    if effects and action == at.REQUEST and M[mem.COUNTS_CALLS] and not effects & SENDS:
        fields = row_of(node) + 2
        if is_unchanged(fields, M[at.ROW_WIDTH] - 2) and is_unchanged(at.ANNOUNCED, 1):
            if not M[at.STATUS]:  # the node has ignored the call, and calls are scarce
                return undo(event)
    is_taken = effects and commit(event, sends)
    if is_taken and action == at.REQUEST:
        count_request(payload)
    return is_taken


def stimulate(node: int, sends: int) -> int:
    """Give a node a request, a timeout or its start, and return whether one had an effect."""
    first = at.REQUEST if chance(M[mem.REQUESTS]) else at.TIMEOUT
    second = at.REQUEST + at.TIMEOUT - first
    if act(node, first, sends):
        M[mem.WAS_REQUEST] = first == at.REQUEST
    elif act(node, second, sends):
        M[mem.WAS_REQUEST] = second == at.REQUEST
    elif act(node, at.START, sends):
        M[mem.WAS_REQUEST] = False
    else:
        return 0
    return 1


# --------------------------------------------------------------------------------------------- time
def list_due_times(node: int) -> int:
    """List in ``OPTIONS`` the ms until a node's timers can expire, and until the times in its
    fields."""
    Items(mem.OPTIONS).size = 0
    waits = query(at.WAITS, node)
    for i in range(Items(waits).size):
        append(mem.OPTIONS, Items(waits)[i])
    now = clock_of(node)
    if now == at.NONE:
        return 0
    for i in range(M[columns_of(node)]):
        numbers = Part(M[parts_of(node) + i]).numbers
        for j in range(Items(numbers).size):
            time = Items(numbers)[j] >> mem.NUMBER_SHIFT
            if time > now and 2 * time >= Items(M[mem.DURATIONS])[0]:
                append(mem.OPTIONS, time - now)
    return 0


def choose_fast_clocks() -> int:
    """Return a random set of nodes, or all but one."""
    everyone = (1 << M[at.NODE_COUNT]) - 1
    if below(2):
        return (random_bits() << 31 | random_bits()) & everyone
    return everyone ^ 1 << below(M[at.NODE_COUNT])


def pass_time() -> int:
    """Let time pass until something is due on one node's clock, or for a duration of the protocol.
    Bugs of leases lie at such a boundary, so the tick may also just miss or pass it, or reach it on
    fast clocks alone."""
    node = below(M[at.NODE_COUNT])
    list_due_times(node)
    ms = pick(mem.OPTIONS if Items(mem.OPTIONS).size and chance(UNTIL_DUE) else M[mem.DURATIONS])
    ms = min(ms, LONGEST_TICK_MS)
    fast = 0
    way = below(7)  # two ways reach the boundary exactly
    if way == 2:
        ms += 1
    elif way == 3:
        ms >>= 1
    elif way == 4:
        ms -= 1
        fast = choose_fast_clocks()
    elif way > 4:  # the shortest tick in which a fast clock counts that long
        ms = -div(-ms * 100, 100 + M[mem.DRIFT_PERCENT])
        fast = choose_fast_clocks() | 1 << node
    for other in range(M[at.NODE_COUNT]):
        deadlines = query(at.DEADLINES, other)
        for i in range(Items(deadlines).size):
            ms = min(ms, Items(deadlines)[i])
    M[mem.WORK] += M[at.NODE_COUNT]
    event = make_event(at.TICK, 0, ms)
    if ms > 0 and (attempt_with(event, fast) or (fast and attempt_with(event, 0))):
        commit(event, mem.DELAYED)
    for other in range(M[at.NODE_COUNT]):
        if not M[at.STATUS] and count(query(at.DEADLINES, other), 0):  # or time could not go on
            act(other, at.TIMEOUT, mem.DELAYED)
            hold(mem.DELAYED)
    return 0
