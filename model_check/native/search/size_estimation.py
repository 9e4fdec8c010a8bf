"""Estimate the size of a breadth-first search from the sizes of its latest levels."""

from __future__ import annotations

__all__ = ["estimate_remaining_states"]


def estimate_remaining_states(first: int, second: int, third: int, levels: int = 100) -> float:
    """Estimate the states in the third of three consecutive levels and in those after it.

    Level sizes usually form a bell curve, so the ratio of each level to the previous one is assumed
    to keep falling at its current rate.

    >>> round(estimate_remaining_states(400, 400, 200))
    257
    """
    ratio = third / max(1, second)
    fall = min(1.0, ratio * first / max(1, second)) if first else 1.0
    total = size = float(third)
    for _ in range(levels):
        ratio *= fall
        size *= ratio
        total += size
    return total
