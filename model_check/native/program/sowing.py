"""Initial states in bulk, for a model that has very many."""

from __future__ import annotations

__all__ = ["MANY", "SOWING"]

MANY = 5_000
"""From so many on, it pays to compile this."""

SOWING = '''
def sow(p, n, end, left, st, inside, tmp):
    """Make keys of states that are given as words, and note which lie within the constraint.
    It stops at the first of which anything else is to be said; the number of that."""
    while n < end:
        r = within(p, n * W, tmp)
        if r < 0 or invariants(p, n * W, tmp) != 1 or reached(p, n * W, left, tmp) != left:
            break
        canonical(p, n * W, tmp)
        if kept(p, n * W) != 0:
            break
        pack(p, n * W, tmp, KEY)
        put(tmp, KEY, st, n * WIDTH)
        st8(inside, n, r)
        n = n + 1
    return n
'''
