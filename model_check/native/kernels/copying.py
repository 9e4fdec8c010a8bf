"""Copy states and successor records between memories."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .generated import Memory, R, W
    from .intrinsics import copy_words


def copy_state(p: Memory, i: int, q: Memory, j: int) -> int:
    """Copy the W words of a state from ``p[i:]`` to ``q[j:]``."""
    return copy_words(p, i, q, j, W)


def copy_record(p: Memory, i: int, q: Memory, j: int) -> int:
    """Copy the R words of a successor record from ``p[i:]`` to ``q[j:]``."""
    return copy_words(p, i, q, j, R)
