"""A level put in the order of the bits that guards test most.

States that agree in these bits take the same ways through the code, ask claims the same questions,
and have successors in common. Expanded together, they find what they need in the processor's
caches. Any bits are correct. Sorting gives states other numbers, so the table has to be told,
unless the level has left it (:mod:`.rank`).
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable

from ..lower.packing import Packing
from ..machine.interface import SORTED_BITS
from .memo import Read

__all__ = ["SHORT_KEY", "most_tested", "sorting"]

SHORT_KEY = 16
"""Keys of more bytes are not sorted while they are in the table."""

GUARD = re.compile(r"^ +if .*", re.MULTILINE)
TESTED = re.compile(r"\bw(\d+)(?: >> (\d+)\))? & (\d\w*)")


def most_tested(actions: Iterable[str], remembered: Read, packing: Packing) -> int:
    """Bits of a key, by the texts of the actions; first those by which claims are remembered."""
    weights: Counter[tuple[int, int]] = Counter()
    tests = Counter(TESTED.findall("\n".join(GUARD.findall("\n".join(actions)))))
    for (word, by, mask), times in tests.items():
        bits = int(mask, 0) << int(by or 0) & packing.masks[int(word)]
        read = remembered.get(f"ld(st, s + {word})".replace(" + 0", ""), 0)
        for i in range(bits.bit_length()):
            if bits >> i & 1:
                weights[int(word), i] += times * (640 if read >> i & 1 else 64) // bits.bit_count()
    words = [0] * len(packing.masks)
    for (word, i), _ in weights.most_common(SORTED_BITS):
        words[word] |= 1 << i
    return int.from_bytes(packing.pack(words), "little")


def sorting(bits: int) -> str:
    """The functions that sort by these bits of a key."""
    terms = [
        f"gather(ldu(st, n * STRIDE + {at // 8}), {mask:#x}) << {(bits % (1 << at)).bit_count()}"
        for at in range(0, bits.bit_length(), 56)
        if (mask := bits >> at & (1 << 56) - 1)
    ]
    head = f"\nDIGITS = {1 << bits.bit_count()}\n\ndef digit(st, n):\n"
    return f"{head}    return {' | '.join(terms) or 0}\n{SORTING}"


SORTING = '''
def brought_back(p, first, end):
    """Replace these bytes by those that follow them."""
    b = first
    while b < end:
        stu(p, b, ldu(p, b + end - first))
        b = b + 8
    return 0

def renumbered(st, numbers, first, end, tab, size, tmp):
    x = first
    while x < end + AHEAD:
        at = HASHES + (x & AHEAD - 1)
        if x - AHEAD >= first:
            renumber(tab, size, ld(tmp, at), x - AHEAD, ld32(numbers, x - AHEAD))
        if x < end:
            sto(tmp, at, hash_stored(st, x, tmp))
            prefetch(tab, 8 * place(ld(tmp, at), size))
        x = x + 1
    return 0

def renumber(tab, size, h, old, new):
    """It may come upon a state with the same eight bits that has just got the old number. The two
    then change places, and both are still found: all buckets between them are full."""
    b = place(h, size)
    while 1:
        m = alike(tab, b, h)
        while m:
            if ld32(tab, 16 * b + 4 + ctz(m)) == old:
                return sto32(tab, 16 * b + 4 + ctz(m), new)
            m = m & m - 1
        b = b + 1 if b + 1 < size else 0
    return 0

def sort(st, par, first, end, bins, tab, size, tmp):
    """Sort the last states, by way of the room behind them. bins has a 0 for each digit. The size
    of the table is given as 0 if they are not in it."""
    n = first
    while n < end:
        d = digit(st, n)
        sto32(bins, d, ld32(bins, d) + 1)
        n = n + 1
    at = 0
    d = 0
    while d < DIGITS:
        n = ld32(bins, d)
        sto32(bins, d, at)
        at = at + n
        d = d + 1
    n = first
    while n < end:
        d = digit(st, n)
        at = ld32(bins, d)
        sto32(bins, d, at + 1)
        if STRIDE < 8:
            fetch(st, n * STRIDE, tmp, KEY)
            move(tmp, KEY, st, (end + at) * STRIDE)
        else:
            b = 0
            while b < STRIDE - 8:
                stu(st, (end + at) * STRIDE + b, ldu(st, n * STRIDE + b))
                b = b + 8
            stu(st, (end + at + 1) * STRIDE - 8, ldu(st, (n + 1) * STRIDE - 8))
        sto32(par, end + at, ld32(par, n))
        sto32(par, n, first + at)
        n = n + 1
    if size:
        renumbered(st, par, first, end, tab, size, tmp)
    brought_back(st, first * STRIDE, end * STRIDE)
    return brought_back(par, 4 * first, 4 * end)
'''
