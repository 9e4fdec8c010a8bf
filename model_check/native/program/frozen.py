"""States that have been expanded, compressed without loss, each still to be read by itself.

A state that is expanded is only looked at again when a successor may be the same. So it is
*frozen*, in a *block* of 64. States that were found one after the other are close relatives, and
agree in most of their bits: a block keeps these once, and of each state only the others.

A key is cut into *columns* of seven bytes, and its parent is one more. A column of a block is: a
word with the bits that vary, a word with the values of the rest, and the varying bits of all
states side by side, which take as many words as they are.

The memory ``more`` has: how many states are frozen; where the blocks end; the blocks. Where each
block begins is kept in the place of the first parents.
"""

from __future__ import annotations

__all__ = ["BLOCK", "FIRST_BLOCK", "FROZEN", "block_words", "constants"]

BLOCK = 64
FIRST_BLOCK = 2


def constants(size: int) -> dict[str, int]:
    """For keys of so many bytes."""
    columns = -(-size // 7)
    return {
        "COLUMNS": columns,
        "FULL_COLUMN": (1 << 56) - 1,
        "LAST_COLUMN": (1 << 8 * (size - 7 * (columns - 1))) - 1,
    }


def block_words(size: int) -> int:
    """What a block takes at most."""
    return (constants(size)["COLUMNS"] + 1) * (2 + 56)


FROZEN = '''
def bits_of(c):
    return LAST_COLUMN if c == COLUMNS - 1 else FULL_COLUMN

def squeezed(p, first, step, bits, more, at):
    """Write a column from a word on; where it ends. Its values begin at a byte of p, a step apart,
    and have these bits."""
    end = first + 64 * step
    some = ldu(p, first)
    varying = 0
    b = first
    while b < end:
        varying = varying | ldu(p, b) ^ some | ldu(p, b + step) ^ some
        b = b + 2 * step
    varying = varying & bits
    width = popcount(varying)
    sto(more, at, varying)
    sto(more, at + 1, some & bits & ~varying)
    to = 8 * (at + 2)
    waiting = 0
    held = 0
    b = first if width else end
    while b < end:
        waiting = waiting | gather(ldu(p, b), varying) << held
        stu(more, to, waiting)
        held = held + width
        to = to + (held >> 3)
        waiting = waiting >> (held & 56)
        held = held & 7
        b = b + step
    return at + 2 + width

def freeze(st, par, more, end):
    """Freeze the blocks before this state. A word can be read at the last parent."""
    n = ld(more, 0)
    at = ld(more, 1)
    while n < end:
        start = at
        c = 0
        while c < COLUMNS:
            at = squeezed(st, n * STRIDE + 7 * c, STRIDE, bits_of(c), more, at)
            c = c + 1
        at = squeezed(par, 4 * n, 4, NUMBER, more, at)
        stu(par, n >> 3, start)
        n = n + 64
    sto(more, 0, n)
    sto(more, 1, at)
    return 0

def cell(more, at, i):
    """What the column that begins at this word has for one state of its block."""
    varying = ld(more, at)
    bit = i * popcount(varying)
    return scatter(ldu(more, 8 * (at + 2) + (bit >> 3)) >> (bit & 7), varying) | ld(more, at + 1)

def thaw(par, more, first, end, to, to_par):
    """The keys and parents of some frozen states, as they were."""
    n = first
    while n < end:
        at = ldu(par, n >> 6 << 3)
        c = 0
        while c < COLUMNS:
            stu(to, (n - first) * STRIDE + 7 * c, cell(more, at, n & 63))
            at = at + 2 + popcount(ld(more, at))
            c = c + 1
        sto32(to_par, n - first, (cell(more, at, n & 63) ^ 2147483648) - 2147483648)
        n = n + 1
    return 0

def known(st, par, more, n, rec, k):
    """Whether the state with this number has the key of a record."""
    if n >= ld(more, 0):
        return agree(st, n * STRIDE, rec, k)
    at = ldu(par, n >> 6 << 3)
    c = 0
    while c < COLUMNS:
        if cell(more, at, n & 63) != ldu(rec, 8 * k + 7 * c) & bits_of(c):
            return 0
        at = at + 2 + popcount(ld(more, at))
        c = c + 1
    return 1

'''
