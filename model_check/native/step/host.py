"""A kernel: the parts of the cluster model that a compiled step does not take from the IR.

The network is a list of events instead of the set ``sent``, so that a send costs one store.
"""

from __future__ import annotations

from ..kernels.intrinsics import ctz
from . import layout as at
from .heap import fail, insert, intern, pair, push, push_items, with_element
from .layout import M


def begin_call() -> int:
    """Prepare a call of the program."""
    M[at.ITERATIONS_LEFT] = at.MOST_ITERATIONS
    return 0


def send(sender: int, recipient: int, payload: int) -> int:
    sent = M[at.SENT_COUNT]
    if sent == at.MOST_SENT:
        return fail(at.BEYOND)
    M[at.SENT + sent] = payload << at.PAYLOAD_SHIFT | sender << at.SENDER_SHIFT | recipient
    M[at.SENT_COUNT] = sent + 1
    return 0


def note_timer(timer: int, delay_ms: int) -> int:
    changes = M[at.TIMER_CHANGE_COUNT]
    if changes < at.MOST_TIMER_CHANGES:
        M[at.TIMER_CHANGES + 2 * changes] = timer
        M[at.TIMER_CHANGES + 2 * changes + 1] = delay_ms
    M[at.TIMER_CHANGE_COUNT] = changes + 1
    return 0


def number_of_node(word: int) -> int:
    number = 0
    for node in range(M[at.NODE_COUNT]):
        if M[at.NODE_WORDS + node] == word:
            number = node
    return number


def announce(box: int) -> int:
    """Tell the search of an output or a reply."""
    M[at.ANNOUNCED] = with_element(M[at.ANNOUNCED], box, 0)
    return 0


def sent_as_set(offset: int, is_boxed: int) -> int:
    """Return the field ``sent`` of the state at this distance from ``STATE``."""
    known = M[at.SENT_SET + offset]
    if M[at.SENT_IN_SET + offset] == M[at.SENT_COUNT + offset]:
        return known
    base = M[at.TOP]
    push_items(known, 0, M[known])
    for i in range(M[at.SENT_IN_SET + offset], M[at.SENT_COUNT + offset]):
        event = M[at.SENT + i]
        payload = event >> at.PAYLOAD_SHIFT
        triple = M[at.TOP]
        push(M[at.NODE_WORDS + (event >> at.SENDER_SHIFT & at.NODE_MASK)])
        push(M[at.NODE_WORDS + (event & at.NODE_MASK)])
        push(M[payload + 2] if is_boxed else payload)
        insert(base, intern(triple), 0)
    M[at.SENT_SET + offset] = intern(base)
    M[at.SENT_IN_SET + offset] = M[at.SENT_COUNT + offset]
    return M[at.SENT_SET + offset]


def nodes_as_set(mask: int) -> int:
    """Return some nodes of a cluster with roles as a set."""
    base = M[at.TOP]
    while mask:
        insert(base, M[at.NODE_WORDS + ctz(mask)], 0)
        mask &= mask - 1
    return intern(base)


def rows_as_map(first_row: int, rows: int) -> int:
    """Return the field of a role's nodes as an interned map."""
    base = M[at.TOP]
    for i in range(rows):
        row = first_row + i * M[at.ROW_WIDTH]
        record = M[at.TOP]
        push_items(row, 0, M[row])
        push(intern(record))
    return intern(base)


def swap_states() -> int:
    """Exchange the states before and after a step, since a step invariant starts from the first."""
    for i in range(at.STATE, at.STATE + M[at.STATE_SIZE]):
        word = M[i]
        M[i] = M[i + at.OTHER]
        M[i + at.OTHER] = word
    return 0


def as_payloads(values: int, descriptor: int) -> int:
    """Put each of some values into a box, unless ``descriptor`` is 0."""
    if not descriptor:
        return values
    base = M[at.TOP]
    for i in range(M[values]):
        push(pair(descriptor, M[values + 1 + i]))
    return intern(base)


def list_due_timers(timers: int, waits: int, node: int) -> int:
    """Return the timers of a node that are set, and have no entry in ``waits``."""
    base = M[at.TOP]
    for i in range(M[timers]):
        timer = M[timers + 1 + i]
        is_due = M[timer + 1] == M[at.NODE_WORDS + node]
        for j in range(M[waits]):
            wait = M[waits + 1 + j]
            if M[wait + 1] == M[timer + 1] and M[wait + 2] == M[timer + 2]:
                is_due = False
        if is_due:
            push(M[timer + 2])
    return intern(base)


def list_countdowns(countdowns: int, node: int) -> int:
    """Return the ms in a node's entries of the field ``waits`` or ``deadlines``."""
    base = M[at.TOP]
    for i in range(M[countdowns]):
        countdown = M[countdowns + 1 + i]
        if M[countdown + 1] == M[at.NODE_WORDS + node]:
            push(M[countdown + 3])
    return intern(base)


def summarise_history(calls: int, returns: int, pending: int) -> int:
    """Answer the question ``HISTORY`` from the fields of these names."""
    waiting = 0
    for i in range(M[pending]):
        waiting += M[pending + 1 + i] != at.NONE
    return M[calls] | M[returns] << at.HISTORY_BITS | waiting << 2 * at.HISTORY_BITS
