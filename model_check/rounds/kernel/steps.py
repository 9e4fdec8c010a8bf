"""Take single steps. :func:`attempt` runs a handler, and then :func:`commit` makes that a step of
the run, or :func:`undo` takes it back. So the schedule can look at a step before it decides."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.step import layout as at
from ...native.step.heap import are_equal, copy, mix
from ...native.step.layout import M
from . import memory as mem
from .choices import random_bits
from .containers import append_once, is_unseen, prefetch_seen
from .features import action_of, add_features_of_step, describe_input
from .records import Items, Part
from .state import (
    columns_of,
    describe_all_nodes,
    describe_node,
    parts_of,
    row_of,
    stored_columns_of,
)

if TYPE_CHECKING:
    from ...native.step.generated import admit_step, take_step

SENDS, CHANGES = 1, 2
"""The bits of the result of an attempt. An error counts as a change."""
MOST_SENT_IN_RUN = at.MOST_SENT // 2
"""A run ends here, which leaves room for the messages of any one step."""


def make_event(action: int, node: int, payload: int) -> int:
    return payload << at.PAYLOAD_SHIFT | action << at.ACTION_SHIFT | node


def copy_changeable(event: int, source: int, target: int) -> int:
    """Copy what a step may change between the state and the other one, which are given as offsets.
    A step invariant reads all of the other state."""
    if action_of(event) == at.TICK or M[at.CHECKS_STEPS] or M[mem.CHANGES_ALL]:
        return copy(at.STATE + source, at.STATE + target, M[at.STATE_SIZE])
    row = row_of(event & at.NODE_MASK)
    copy(at.STATE + source, at.STATE + target, M[at.ROWS] - at.STATE)
    return copy(row + source, row + target, M[at.ROW_WIDTH])


def is_unchanged(first: int, words: int) -> int:
    return are_equal(first, first + at.OTHER, words)


def undo(event: int) -> int:
    if M[at.STATUS] in (at.DISABLED, at.ERROR):
        M[at.STATUS] = 0
    if not M[at.STATUS]:
        copy_changeable(event, at.OTHER, 0)
    return 0


def attempt_with(event: int, draw: int) -> int:
    """Run the handler of an event, and return its effects. Without any, nothing is left to undo."""
    if M[at.STATUS] or M[mem.STEPS] == mem.MOST_STEPS or M[at.SENT_COUNT] > MOST_SENT_IN_RUN:
        return 0
    M[mem.WORK] += 1
    M[mem.FIRST_SENT] = M[at.SENT_COUNT]
    M[at.DRAW] = draw
    M[at.PATH] = 0
    copy_changeable(event, 0, at.OTHER)
    take_step(event)
    if M[at.STATUS]:
        return CHANGES if M[at.STATUS] == at.ERROR else undo(event)
    effects = SENDS if M[at.SENT_COUNT] > M[mem.FIRST_SENT] else 0
    if action_of(event) == at.TICK:
        return CHANGES
    if M[mem.CHANGES_ALL]:
        words = at.STATE + M[at.STATE_SIZE] - at.ANNOUNCED
        return effects if is_unchanged(at.ANNOUNCED, words) else effects | CHANGES
    if is_unchanged(row_of(event & at.NODE_MASK), M[at.ROW_WIDTH]):
        if is_unchanged(at.ANNOUNCED, M[at.ROWS] - at.ANNOUNCED):
            return effects
    return effects | CHANGES


def attempt(event: int) -> int:
    return attempt_with(event, random_bits())


def effects_of(event: int) -> int:
    """Return the effects that an event would have."""
    effects = attempt(event)
    if effects:
        undo(event)
    return effects


def describe_step(node: int) -> int:
    """Describe a node after its step, and keep the description before it in ``OLD_PARTS``. Return
    whether the node now stores other data."""
    copy(parts_of(node), mem.OLD_PARTS, M[columns_of(node)])
    describe_node(node)
    stored = stored_columns_of(node)
    for i in range(Items(stored).size):
        part = M[parts_of(node) + Items(stored)[i]]
        if part != M[mem.OLD_PARTS + Items(stored)[i]] and Part(part).kind == mem.IS_DATA:
            return 1
    return 0


def undo_described(event: int) -> int:
    """Take back a step after :func:`describe_step`."""
    node = event & at.NODE_MASK
    copy(mem.OLD_PARTS, parts_of(node), M[columns_of(node)])
    return undo(event)


def hash_step(event: int) -> int:
    """Hash an event with the fields of its node before and after it. Features are counted only for
    a new such step, so that a count says in how many ways a feature can occur."""
    row = row_of(event & at.NODE_MASK)
    code = mix(event, M[at.ANNOUNCED + at.OTHER] != 0)
    for field in range(row + 2, row + M[at.ROW_WIDTH]):
        code = mix(code, mix(0, M[field + at.OTHER]) ^ M[field] & at.HASH_MASK)
    return code


def commit(event: int, sends: int) -> int:
    """Make an attempt a step of the run, unless an assumption forbids it, and append its messages
    to the list ``sends``. Return whether it was taken."""
    if M[at.CHECKS_STEPS] and not M[at.STATUS]:
        admit_step(event)
        if M[at.STATUS] == at.DISABLED:
            return undo(event)
    M[mem.TRAIL + 2 * M[mem.STEPS]] = event
    M[mem.TRAIL + 2 * M[mem.STEPS] + 1] = M[at.DRAW]
    M[mem.STEPS] += 1
    M[mem.STEPS_TAKEN] += 1
    if M[at.STATUS]:
        return 0
    step = hash_step(event)
    prefetch_seen(step)
    for i in range(M[mem.FIRST_SENT], M[at.SENT_COUNT]):
        append_once(sends, M[at.SENT + i])
    if action_of(event) in (at.TICK, at.OWN):
        describe_all_nodes()
        return 1
    M[mem.STORED_NEW_DATA] = describe_step(event & at.NODE_MASK)
    if is_unseen(step):
        add_features_of_step(event)
        M[mem.HAS_NEW_PATH] |= is_unseen(mix(describe_input(event), M[at.PATH]))
    if M[mem.CHANGES_ALL]:
        describe_all_nodes()
    return 1


def deliver(message: int, sends: int) -> int:
    M[mem.DELIVERIES] += 1
    return attempt(message) and commit(message, sends)


def replay_step(event: int, draw: int) -> int:
    """For Python: take a step of a trail again, and return the status."""
    M[at.STATUS] = 0
    M[at.DRAW] = draw
    copy(at.STATE, at.STATE + at.OTHER, M[at.STATE_SIZE])
    take_step(event)
    return M[at.STATUS]


def replay_admitted_step(event: int, draw: int) -> int:
    """For Python: the same, with the constraints and step invariants. A step that cannot be taken
    leaves the state as it was."""
    if not replay_step(event, draw):
        admit_step(event)
    if M[at.STATUS] in (at.DISABLED, at.BEYOND):
        copy(at.STATE + at.OTHER, at.STATE, M[at.STATE_SIZE])
    return M[at.STATUS]
