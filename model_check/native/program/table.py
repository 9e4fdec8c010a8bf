"""The table that finds the number of a state by its hash.

A *bucket* is one line of the processor's cache, 64 bytes, for twelve states: eight bits of the hash
of each, how many there are, and their numbers of 32 bits. One vector instruction compares all
twelve. A hash that agrees is verified by the key, so no state is ever taken for another. What finds
its bucket full goes to the next one.

The bucket follows from the upper half of the hash, the eight bits are its lowest, and the shard to
which a state belongs is told by those between, or by a part of the key (:mod:`..search.home`).
"""

from __future__ import annotations

__all__ = ["TABLE"]

TABLE = '''\
def place(h, size):
    """In which of so many buckets to look first."""
    return lshr(lshr(h, 32) * size, 32)

def alike(tab, b, h):
    """A bit for each state of a bucket that may have this hash."""
    return matches(tab, 64 * b, h & 255) & (1 << ld8(tab, 64 * b + 12)) - 1

def find(st, par, more, tab, size, rec, k, h):
    """The number of the state with this key and hash; -1 if it is not there."""
    b = place(h, size)
    while 1:
        m = alike(tab, b, h)
        while m:
            n = ld32(tab, 16 * b + 4 + ctz(m))
            if known(st, par, more, n, rec, k):
                return n
            m = m & m - 1
        if ld8(tab, 64 * b + 12) < BUCKET:
            break
        b = b + 1 if b + 1 < size else 0
    return -1

def enter(tab, size, h, n):
    """Put the number of a state that is not there."""
    b = place(h, size)
    while ld8(tab, 64 * b + 12) == BUCKET:
        b = b + 1 if b + 1 < size else 0
    i = ld8(tab, 64 * b + 12)
    st8(tab, 64 * b + i, h)
    st8(tab, 64 * b + 12, i + 1)
    sto32(tab, 16 * b + 4 + i, n)
    return 0

def empty(tab, size):
    b = 0
    while b < size:
        st8(tab, 64 * b + 12, 0)
        b = b + 1
    return 0

def rehash(st, tab, first, end, shift, size, tmp):
    """Put the states from first to end into the table; their numbers are so much higher."""
    x = first
    while x < end + AHEAD:
        at = HASHES + (x & AHEAD - 1)
        if x - AHEAD >= first:
            enter(tab, size, ld(tmp, at), x - AHEAD + shift)
        if x < end:
            h = hash_stored(st, x, tmp)
            sto(tmp, at, h)
            prefetch(tab, 8 * place(h, size))
        x = x + 1
    return 0

'''
