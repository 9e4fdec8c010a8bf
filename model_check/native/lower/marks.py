"""Fingerprints of 64 or 128 bits, which a program keeps in the place of keys if asked to.

A *mark* is made of four sums modulo 2**64, of each the upper 32 bits: of a factor and, for each 32
bits of the key, another factor times these. All factors are drawn at random, from a seed. For two
keys that differ, whichever they are, one draw in 2**128 gives them the same mark, so that the
probability of an omission is a matter of the draw and not of the specification. A mark of 64 bits
is the first two sums, and shared in one draw in 2**64.

**Source** the family MULTILINEAR of D. Lemire and O. Kaser, "Strongly universal string hashing is
fast" (The Computer Journal 57, 2014), after J. L. Carter and M. N. Wegman, "Universal classes of
hash functions" (JCSS 18, 1979).
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator

from ..kernels import kernel_text
from .packing import Packing

__all__ = ["BITS", "LEAST", "MARK", "Marks", "factors_of", "marking"]

MARK = 16
"""Bytes of a mark at most."""
LEAST = MARK
"""Longer keys are marked, and those longer than their marks. Less is for tests."""
BITS = 128
"""How many bits of a mark are used. Fewer are for tests, which have to see an omission."""
SUMS = 4
HALF = (1 << 32) - 1
ALL = (1 << 64) - 1


def halves(packing: Packing) -> int:
    """How often a key has 32 bits, the last of which it may not fill."""
    return -(-packing.size // 4)


def factors_of(packing: Packing) -> int:
    """How many factors there are."""
    return SUMS * (1 + halves(packing))


def masks(size: int) -> tuple[int, int]:
    """The bits of the two words of a mark that are used."""
    used = (1 << min(BITS, 8 * size)) - 1
    return used & ALL, used >> 64


class Marks:
    """The marks of one draw, in Python."""

    def __init__(self, packing: Packing, seed: int, mark: int = MARK) -> None:
        self.size = mark
        self.bits = min(BITS, 8 * mark)
        self.seed = seed
        size = 8 * factors_of(packing)
        drawn = hashlib.shake_128(seed.to_bytes(16, "little")).digest(size)
        self.factors = [int.from_bytes(drawn[i : i + 8], "little") for i in range(0, size, 8)]
        self._halves = halves(packing)

    def signed(self) -> Iterator[int]:
        """The factors as words of a program."""
        return (x - (1 << 64) if x >> 63 else x for x in self.factors)

    def of(self, key: bytes) -> bytes:
        """The mark of a key."""
        parts = [int.from_bytes(key[i : i + 4], "little") for i in range(0, len(key), 4)]
        made = 0
        for i in range(SUMS):
            first, *rest = self.factors[i * (1 + self._halves) : (i + 1) * (1 + self._halves)]
            whole = first + sum(a * x for a, x in zip(rest, parts, strict=True))
            made |= (whole >> 32 & HALF) << 32 * i
        return (made & (1 << self.bits) - 1).to_bytes(self.size, "little")


def marking(packing: Packing, mark: int = MARK) -> str:
    """The functions of a program that keeps marks. In a record, the mark follows the hash and the
    word after it; the hash is one of the mark, so that it can be made again."""
    count = halves(packing)
    lines = ["def hash_record(q, j, tmp):"]
    for k in range(packing.words):
        lines.append(f"    w{2 * k} = ld(q, j + {k}) & {HALF}")
        if 2 * k + 1 < count:
            lines.append(f"    w{2 * k + 1} = lshr(ld(q, j + {k}), 32)")
    for i in range(SUMS):
        start = i * (1 + count)
        terms = [f"wmul(ld(tmp, FACTORS + {start + 1 + k}), w{k})" for k in range(count)]
        lines.append(f"    s{i} = ld(tmp, FACTORS + {start})")
        lines += [f"    s{i} = s{i} + {term}" for term in terms]
    for i, mask in enumerate(masks(mark)):
        whole = f"lshr(s{2 * i}, 32) | wmul(lshr(s{2 * i + 1}, 32), {1 << 32})"
        whole = whole if mask == ALL else f"({whole}) & {mask}"
        lines += [f"    m{i} = {whole}", f"    sto(q, j + HASH + {2 + i}, m{i})"]
    lines += ["    return hash_fingerprint(m0, m1)", f"\nFINGERPRINT_BYTES = {mark}"]
    return "\n".join([*lines, kernel_text("fingerprints")])
