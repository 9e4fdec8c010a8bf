"""The areas of scratch memory that the expansion and insertion kernels use, and their sizes."""

from __future__ import annotations

from collections.abc import Callable

__all__ = ["allocate_expansion_areas", "allocate_insertion_areas"]

GROUP = 64
"""The most states in a group: each has one bit of a word."""
THIN = 1_000
"""A level with more states is started by Python, not by the kernel."""
GROUP_STEPS = 1 << 10
"""A group has room for this many successors, or for those of one state if they are more."""
RECEIVE_BATCH = 256
"""How many records from other shards are inserted at once."""


def allocate_expansion_areas(
    allocate: Callable[[int], int], words: int, record: int, successors: int, batch_steps: int
) -> dict[str, int]:
    """Allocate the areas of :mod:`..kernels.expansion` and :mod:`..kernels.insertion`.

    A state has ``words`` words and at most ``successors`` successors, a record has ``record``
    words, and ``batch_steps`` records can be inserted at once.
    """
    steps = min(batch_steps, max(GROUP_STEPS, successors))
    return {
        "GROUP": GROUP,
        "THIN": THIN,
        "GROUP_STEPS": steps,
        "INVERSE_W": -(-(1 << 32) // words),
        "INVERSE_R": -(-(1 << 32) // record),
        **allocate_insertion_areas(allocate, steps, record),
        "GROUP_STATES": allocate(GROUP * words),
        "GROUP_PLACES": allocate(GROUP),
        "RECORD_COUNTS": allocate(GROUP + 1),
        "CHECK_FULLY": allocate(GROUP),
        "STEP_SOURCES": allocate(steps + 1),
        "ENABLED": allocate(1),
        "MOVES": allocate(steps),
        "RECORD_SOURCES": allocate(steps),
        "RECORDS": allocate(steps * record),
        "OUTGOING": allocate(steps * record),
        "OWNERS": allocate(steps),
        "OUTGOING_COUNT": allocate(1),
        "OUT": allocate((steps + successors) * words),
    }


def allocate_insertion_areas(
    allocate: Callable[[int], int], records: int, record: int
) -> dict[str, int]:
    """Allocate the areas for inserting ``records`` records of ``record`` words at once."""
    most = max(records, RECEIVE_BATCH) + 1
    return {
        "RECEIVE_BATCH": RECEIVE_BATCH,
        "RECEIVED": allocate(RECEIVE_BATCH * record),
        "MAYBE_NEW": allocate(most),
        "QUEUE": allocate(most),
        "REDISCOVERED": allocate(2 * most),
    }
