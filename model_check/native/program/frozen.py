"""States that have been expanded, compressed without loss, each still to be read by itself.

A state that is expanded is only looked at again when a successor may be the same. So it is
*frozen*, in a *block* of 64. States that were found one after the other are close relatives, and
agree in most of their bits: a block keeps these once, and of each state only the others.

A key is cut into *columns* of seven bytes, and its parent is one more. A block begins with two
words for each column: the bits that vary, and the values of the rest. A *row* for each state
follows, with its varying bits side by side. So a state is read from two places, both known at once.

The memory ``more`` has: how many states are frozen; where the blocks end; the blocks. Where each
block begins, and where the last one ends, is kept in the place of the first parents. The 64 rows of
a block take as many words as one has bits.
"""

from __future__ import annotations

import re

__all__ = ["BLOCK", "FIRST_BLOCK", "block_words", "constants", "text"]

BLOCK = 64
FIRST_BLOCK = 2


def constants(size: int) -> dict[str, int]:
    """For keys of so many bytes."""
    columns = -(-size // 7)
    return {
        "COLUMNS": columns,
        "HEAD": 2 * columns + 2,
        "FULL_COLUMN": (1 << 56) - 1,
        "LAST_COLUMN": (1 << 8 * (size - 7 * (columns - 1))) - 1,
    }


def block_words(size: int) -> int:
    """What a block takes at most."""
    return (constants(size)["COLUMNS"] + 1) * (2 + 56)


def text(size: int) -> str:
    """The functions for keys of so many bytes. Lines that begin with ``@`` stand once for each
    column, so that what is known of it stays in a register."""
    last = constants(size)["COLUMNS"] - 1
    columns = [
        {
            "value": f"ldu(st, i * STRIDE + {7 * c})",
            "bits": "FULL_COLUMN" if c < last else "LAST_COLUMN",
            "put": f"stu(to, (n - first) * STRIDE + {7 * c}, x)",
        }
        for c in range(last + 1)
    ]
    put = "sto32(to_par, n - first, (x ^ 2147483648) - 2147483648)"
    columns.append({"value": "ld32(par, i)", "bits": "NUMBER", "put": put})

    def each(found: re.Match[str]) -> str:
        lines = found[0].replace("@", " ")
        return "".join(lines.format(c=c, **column) for c, column in enumerate(columns))

    return re.sub(r"(?m)(^@.*\n)+", each, FROZEN)


FROZEN = '''
def freeze(st, par, more, end):
    """Freeze the blocks before this state."""
    n = ld(more, 0)
    at = ld(more, 1)
    while n < end:
        i = n
@       some{c} = {value}
@       varying{c} = 0
        while i < n + 64:
@           varying{c} = varying{c} | {value} ^ some{c}
            i = i + 1
@       varying{c} = varying{c} & {bits}
@       width{c} = popcount(varying{c})
@       sto(more, at + 2 * {c}, varying{c})
@       sto(more, at + 2 * {c} + 1, some{c} & {bits} & ~varying{c})
        to = 8 * (at + HEAD)
        waiting = 0
        held = 0
        i = n
        while i < n + 64:
@           waiting = waiting | gather({value}, varying{c}) << held
@           stu(more, to, waiting)
@           held = held + width{c}
@           to = to + (held >> 3)
@           waiting = waiting >> (held & 56)
@           held = held & 7
            i = i + 1
        stu(par, n >> 3, at)
        at = to >> 3
        n = n + 64
        stu(par, n >> 3, at)
    sto(more, 0, n)
    sto(more, 1, at)
    return 0

def block_of(par, n):
    return ldu(par, n >> 6 << 3)

def row_of(par, n):
    """The bit at which the row of a state begins."""
    rows = block_of(par, n) + HEAD
    return 64 * rows + (n & 63) * (block_of(par, n + 64) - rows)

def cell(more, at, bit):
    """What a row has from this bit on for the column whose two words are here."""
    return scatter(ldu(more, bit >> 3) >> (bit & 7), ld(more, at)) | ld(more, at + 1)

def thaw(par, more, first, end, to, to_par):
    """The keys and parents of some frozen states, as they were."""
    n = first
    while n < end:
        at = block_of(par, n)
        bit = row_of(par, n)
        stop = min(end, (n | 63) + 1)
        while n < stop:
@           x = cell(more, at + 2 * {c}, bit)
@           bit = bit + popcount(ld(more, at + 2 * {c}))
@           {put}
            n = n + 1
    return 0

def frozen_as(par, more, n, rec, k):
    at = block_of(par, n)
    bit = row_of(par, n)
    differs = 0
    c = 0
    while c < COLUMNS:
        bits = LAST_COLUMN if c == COLUMNS - 1 else FULL_COLUMN
        differs = differs | cell(more, at + 2 * c, bit) ^ ldu(rec, 8 * k + 7 * c) & bits
        bit = bit + popcount(ld(more, at + 2 * c))
        c = c + 1
    return differs == 0

def known(st, par, more, n, rec, k):
    """Whether the state with this number has the key of a record."""
    if n >= ld(more, 0):
        return agree(st, n * STRIDE, rec, k)
    return frozen_as(par, more, n, rec, k)

def recognise(par, more, cold, rec, first, tmp):
    """Compare the records that TURNS lists with the frozen states that DOUBTFUL names for them;
    it then has -2 where they agree, else -1."""
    y = 0
    while y < cold:
        n = ld(tmp, DOUBTFUL + ld(tmp, TURNS + y))
        prefetch(more, block_of(par, n))
        prefetch(more, block_of(par, n) + HEAD - 3)
        prefetch(more, row_of(par, n) >> 6)
        prefetch(more, (row_of(par, n) >> 6) + 2)
        y = y + 1
    y = 0
    while y < cold:
        x = ld(tmp, TURNS + y)
        same = frozen_as(par, more, ld(tmp, DOUBTFUL + x), rec, first + x * R)
        sto(tmp, DOUBTFUL + x, -1 - same)
        y = y + 1
    return 0

'''
