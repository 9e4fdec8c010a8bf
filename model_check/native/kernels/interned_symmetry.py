"""Symmetry reduction for :mod:`..lower.interned`. An identifier never changes, so the image with
the least identifiers can represent an orbit.

For each permutation and slot, SLOT_MOVES has the site that permutes a value above the slot from
which the value comes.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .copying import copy_state
    from .generated import PERMUTATIONS, SLOT_MOVES, SLOTS, UNPERMUTED, Memory
    from .intrinsics import ld32, sto32
    from .memo_table import look_up_one


def canonical(st: Memory, s: int, tmp: Memory) -> int:
    """Replace a state by the representative of its orbit."""
    copy_state(st, s, tmp, UNPERMUTED)
    for p in range(PERMUTATIONS):
        is_less = 0
        for i in range(SLOTS):
            move = SLOT_MOVES[p * SLOTS + i]
            x = look_up_one(move >> 32, ld32(tmp, 2 * UNPERMUTED + (move & 0xFFFFFFFF)))
            if x < 0:  # Python is about to stop the search
                return copy_state(tmp, UNPERMUTED, st, s)
            if is_less == 0 and x > ld32(st, 2 * s + i):
                break
            is_less |= x < ld32(st, 2 * s + i)
            sto32(st, 2 * s + i, x)
    return 0
