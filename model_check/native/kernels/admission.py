"""Decide whether one new state counts towards the search, and check its invariants.

The state is in scratch memory at NEW. Breadth-first search and random walks share these functions.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .generated import (
        CODE,
        CONSTRAINED,
        DEEPER,
        IS_BROKEN,
        IS_DEPTH,
        IS_EDGE,
        IS_FAILED,
        IS_STATES,
        LIMIT,
        NEW,
        PENDING,
        SEEN,
        WITNESS,
        Memory,
        check_invariants,
        update_pending,
        within_constraint,
    )
    from .intrinsics import ld, sto


def check_constraint_and_limits(meta: Memory, inside: int, tmp: Memory) -> int:
    """Return 1 if the new state is within the constraint and 0 if it is not. Return 2 plus a status
    if a limit or an error stops the search."""
    counted = 1
    if CONSTRAINED:
        counted = within_constraint(tmp, NEW, tmp)
        if counted < 0:
            sto(meta, CODE, counted)
            return 2 + IS_FAILED
    if counted:
        if ld(meta, DEEPER) == 0:
            return 2 + IS_DEPTH
        if inside >= ld(meta, LIMIT):
            return 2 + IS_STATES
    return counted


def check_new_state_invariants(meta: Memory, number: int, a: int, tmp: Memory) -> int:
    """Check the invariants that action ``a`` can break in the new state, and return a status. The
    state's ``number`` is recorded as a witness if it satisfies a pending reachability property or
    premise."""
    r = check_invariants(tmp, NEW, a, tmp)
    left = ld(meta, PENDING)
    if left > 0 and r >= 0:
        v = update_pending(tmp, NEW, left, tmp)
        if v < 0:
            r = v
        elif v != left:
            sto(meta, PENDING, v)
            sto(meta, WITNESS + ld(meta, SEEN), number)
            sto(meta, SEEN, ld(meta, SEEN) + 1)
    if r == 1:
        return IS_EDGE
    sto(meta, CODE, r)
    if r < 0:
        return IS_FAILED
    return IS_BROKEN
