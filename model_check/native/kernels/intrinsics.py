"""What a generated program may call without defining it, in Python.

Machine code has instructions for these. Here every index and every bound is tested, so that a
program that is run by CPython is a checked one. The file stands on its own: it is also the head of
the program that ``ballotproof show --native`` prints.
"""

from __future__ import annotations

import struct
from array import array
from functools import lru_cache

__all__ = [
    "ctz", "div", "equal", "fit", "gather", "ld", "ld8", "ld32", "ldu", "lshr", "matches", "mod",
    "popcount", "prefetch", "scatter", "st8", "sto", "sto32", "stu", "transfer", "wmul",
]  # fmt: skip

Memory = array  # of signed 64-bit words, or of signed 32-bit half words
WORD = struct.Struct("<q")
HALF = struct.Struct("<i")
MASK = (1 << 64) - 1


def ld(p: Memory[int], i: int) -> int:
    """The word number i."""
    if i < 0:  # Python would count it from the end
        raise IndexError(f"index {i:,}")
    return p[i]


def sto(p: Memory[int], i: int, x: int) -> int:
    """Store a word."""
    if i < 0:
        raise IndexError(f"index {i:,}")
    p[i] = x
    return 0


def ld32(p: Memory[int], i: int) -> int:
    """The half word number i."""
    found: int = HALF.unpack_from(p, 4 * placed(i))[0]
    return found


def sto32(p: Memory[int], i: int, x: int) -> int:
    """Store a half word."""
    HALF.pack_into(p, 4 * placed(i), x)
    return 0


def ldu(p: Memory[int], b: int) -> int:
    """The eight bytes from byte number b on."""
    found: int = WORD.unpack_from(p, placed(b))[0]
    return found


def stu(p: Memory[int], b: int, x: int) -> int:
    """Store eight bytes."""
    WORD.pack_into(p, placed(b), x)
    return 0


def ld8(p: Memory[int], b: int) -> int:
    """The byte number b, from 0 to 255."""
    return memoryview(p).cast("B")[placed(b)]


def st8(p: Memory[int], b: int, x: int) -> int:
    """Store a byte."""
    memoryview(p).cast("B")[placed(b)] = x & 255
    return 0


def matches(p: Memory[int], b: int, x: int) -> int:
    """A bit for each of the 16 bytes from byte number b on that has the value x."""
    row: bytes = struct.unpack_from("16s", p, placed(b))[0]
    return sum(1 << i for i, y in enumerate(row) if y == x) if x in row else 0


def equal(p: Memory[int], i: int, q: Memory[int], j: int, n: int) -> int:
    """Whether n words from number i on are those from number j on."""
    return p[span(p, i, n)] == q[span(q, j, n)]


def transfer(p: Memory[int], i: int, q: Memory[int], j: int, n: int) -> int:
    """Store n words from number i on as those from number j on."""
    q[span(q, j, n)] = p[span(p, i, n)]
    return 0


def span(p: Memory[int], i: int, n: int) -> slice:
    if not 0 <= i <= len(p) - n:
        raise IndexError(f"index {i:,}")
    return slice(i, i + n)


def ctz(x: int) -> int:
    """The number of the lowest bit that is set."""
    return (x & -x).bit_length() - 1


def div(x: int, y: int) -> int:
    """The quotient, rounded down; 0 if the divisor is."""
    return x // y if y else 0


def mod(x: int, y: int) -> int:
    """What the quotient leaves, with the sign of the divisor; 0 if the divisor is."""
    return x % y if y else 0


def popcount(x: int) -> int:
    """How many bits are set."""
    return (x & MASK).bit_count()


def lshr(x: int, n: int) -> int:
    """Shift right of an unsigned number."""
    return (x & MASK) >> n


def wmul(x: int, y: int) -> int:
    """The product modulo 2**64."""
    z = x * y & MASK
    return z - (1 << 64) if z >> 63 else z


def prefetch(p: Memory[int], i: int) -> int:
    """Nothing here; the machine begins to load word number i."""
    return 0


def fit(x: int, most: int) -> int:
    """Test that a number has room where it is packed."""
    if not 0 <= x <= most:
        raise OverflowError(f"the value {x:,} where there is room up to {most:,}")
    return 0


def gather(word: int, mask: int) -> int:
    """The bits of a word that are in a mask, side by side."""
    made = 0
    for run, gaps in runs_of(mask):
        made |= (word & run) >> gaps
    return made


def scatter(bits: int, mask: int) -> int:
    """The word of which these are the bits in the mask."""
    made = 0
    for run, gaps in runs_of(mask):
        made |= bits << gaps & run
    return made


@lru_cache(maxsize=1024)
def runs_of(mask: int) -> list[tuple[int, int]]:
    """Each run of ones in a mask, with the number of zeros below it."""
    found, ones = [], 0
    while mask:
        run = mask & ~(mask + (mask & -mask))
        found.append((run, ctz(run) - ones))
        mask ^= run
        ones += run.bit_count()
    return found


def placed(i: int) -> int:
    """An index; what is below 0 is none, though Python would count it from the end."""
    if i < 0:
        raise IndexError(f"index {i:,}")
    return i
