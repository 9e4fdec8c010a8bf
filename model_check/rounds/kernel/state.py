"""The nodes of the current run as the guides see them, and snapshots of the run.

A snapshot is the structure ``parent, the words of RUN, the state``, followed by what the run has
added to ``TRAIL``, ``SENT`` and ``HELD`` since the parent. So a long run costs no more than a short
one.
"""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import allocate, copy
from ...native.step.layout import M
from . import memory as mem
from .parts import part_of
from .records import Box, Column, Items, Part, Role, Snapshot

SNAPSHOT_RUN, SNAPSHOT_STATE = Snapshot.offsets["steps"], Snapshot.offsets["sent_count"]
assert SNAPSHOT_STATE == SNAPSHOT_RUN + mem.RUN_WORDS


def row_of(node: int) -> int:
    return M[at.ROWS] + node * M[at.ROW_WIDTH]


def columns_of(node: int) -> int:
    return Role(M[mem.ROLE_OF + node]).columns


def stored_columns_of(node: int) -> int:
    return Role(M[mem.ROLE_OF + node]).stored


def parts_of(node: int) -> int:
    """Return the address of the descriptions of a node's columns."""
    return mem.PARTS + node * mem.MOST_COLUMNS


def clock_of(node: int) -> int:
    """Return the node's field ``now``, or NONE if it has none."""
    offset = Role(M[mem.ROLE_OF + node]).clock
    if not offset:
        return at.NONE
    word = M[row_of(node) + offset]
    return word if M[mem.RECORD_SORTS] else Box(word).word  # the tables keep each field in a box


def describe_node(node: int) -> int:
    """Bring the parts of a node up to date with its row."""
    row = row_of(node)
    columns = columns_of(node)
    parts = parts_of(node)
    for i in range(Items(columns).size):
        column = Items(columns)[i]
        word = M[row + Column(column).offset]
        if Column(column).item:
            word = M[word + Column(column).item]
        if not M[parts + i] or Part(M[parts + i]).word != word:
            M[parts + i] = part_of(column, word)
    return 0


def describe_all_nodes() -> int:
    for node in range(M[at.NODE_COUNT]):
        describe_node(node)
    return 0


def steps_of(snapshot: int) -> int:
    return Snapshot(snapshot).steps


def save() -> int:
    """Return a snapshot of the run; 0 if the heap is full."""
    parent = M[mem.ORIGIN]
    if parent and steps_of(parent) == M[mem.STEPS]:
        return parent
    trail = 2 * (M[mem.STEPS] - steps_of(parent))
    sent = M[at.SENT_COUNT] - Snapshot(parent).sent_count
    held = M[mem.HELD_COUNT] - Snapshot(parent).held_count
    snapshot = allocate(SNAPSHOT_STATE + M[at.STATE_SIZE] + trail + sent + held)
    if snapshot:
        Snapshot(snapshot).parent = parent
        copy(mem.RUN, snapshot + SNAPSHOT_RUN, mem.RUN_WORDS)
        copy(at.STATE, snapshot + SNAPSHOT_STATE, M[at.STATE_SIZE])
        logs = snapshot + SNAPSHOT_STATE + M[at.STATE_SIZE]
        copy(at.SENT + M[at.SENT_COUNT] - sent, logs, sent)
        copy(mem.HELD + M[mem.HELD_COUNT] - held, logs + sent, held)
        copy(mem.TRAIL + 2 * M[mem.STEPS] - trail, logs + sent + held, trail)
        M[mem.ORIGIN] = snapshot
    return snapshot


def restore_logs(snapshot: int, has_trail: int) -> int:
    """Write the logs of a snapshot back. Only Python reads ``TRAIL``, so a search leaves it out."""
    while snapshot:
        parent = Snapshot(snapshot).parent
        logs = snapshot + SNAPSHOT_STATE + M[at.STATE_SIZE]
        sent = Snapshot(snapshot).sent_count - Snapshot(parent).sent_count
        held = Snapshot(snapshot).held_count - Snapshot(parent).held_count
        copy(logs, at.SENT + Snapshot(parent).sent_count, sent)
        copy(logs + sent, mem.HELD + Snapshot(parent).held_count, held)
        if has_trail:
            trail = 2 * (steps_of(snapshot) - steps_of(parent))
            copy(logs + sent + held, mem.TRAIL + 2 * steps_of(parent), trail)
        snapshot = parent
    return 0


def restore(snapshot: int) -> int:
    if M[mem.ORIGIN] != snapshot:  # otherwise the logs have only grown since
        restore_logs(snapshot, 0)
    copy(snapshot + SNAPSHOT_RUN, mem.RUN, mem.RUN_WORDS)
    copy(snapshot + SNAPSHOT_STATE, at.STATE, M[at.STATE_SIZE])
    M[mem.ORIGIN] = snapshot
    return describe_all_nodes()
