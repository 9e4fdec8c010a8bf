"""Keep calls of native code short, since limits and Ctrl-C are noticed only between them."""

from __future__ import annotations

__all__ = ["FEWEST", "pace"]

CALL_S = 0.4
"""After a call that takes longer, calls shrink."""
FEWEST = 1 << 10
"""They do not shrink below this many states or steps, so a busy machine still makes progress."""


def pace(most: int, done: int, took_s: float) -> int:
    """Return how much the next call may do, after one that could do ``most`` has done so much.

    >>> pace(10_000, 10_000, 0.1), pace(10_000, 30, 0.1), pace(10_000, 10_000, 0.8)
    (20000, 10000, 5000)
    """
    if took_s > CALL_S:
        return max(FEWEST, int(done * CALL_S / took_s))
    return 2 * most if 2 * took_s < CALL_S and 2 * done >= most else most
