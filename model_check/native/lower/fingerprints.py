"""Fingerprints of 64 or 128 bits, which a program stores instead of keys on request.

A fingerprint (a *mark* in some names) consists of the upper 32 bits of four sums modulo 2**64. Each
sum is a factor plus, for every 32 bits of the key, another factor times those bits. All factors are
drawn at random from a seed. For any two different keys, one draw in 2**128 gives them the same
fingerprint, so the probability of an omission depends on the draw and not on the specification. A
64-bit fingerprint uses the first two sums, and collides in one draw in 2**64.

**Source** the family MULTILINEAR of D. Lemire and O. Kaser, "Strongly universal string hashing is
fast" (The Computer Journal 57, 2014), after J. L. Carter and M. N. Wegman, "Universal classes of
hash functions" (JCSS 18, 1979).
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator

from ..kernels import join_kernel_sources
from .packing import Packing

__all__ = [
    "BITS",
    "LEAST",
    "MARK",
    "Fingerprinter",
    "count_hash_multipliers",
    "generate_fingerprint_functions",
]

MARK = 16
"""The maximum size of a fingerprint in bytes."""
LEAST = MARK
"""Keys longer than this, or than their fingerprints, are fingerprinted. Tests lower it."""
BITS = 128
"""How many bits of a fingerprint are used. Tests lower it to provoke an omission."""
SUMS = 4
HALF = (1 << 32) - 1
ALL = (1 << 64) - 1


def count_key_half_words(packing: Packing) -> int:
    """Return the number of 32-bit pieces of a key. The last may be partial."""
    return -(-packing.size // 4)


def count_hash_multipliers(packing: Packing) -> int:
    """Return the number of random factors."""
    return SUMS * (1 + count_key_half_words(packing))


def fingerprint_word_masks(size: int) -> tuple[int, int]:
    """Return the bits that are used in the two words of a fingerprint."""
    used = (1 << min(BITS, 8 * size)) - 1
    return used & ALL, used >> 64


class Fingerprinter:
    """Computes in Python the fingerprints for one seed."""

    def __init__(self, packing: Packing, seed: int, mark: int = MARK) -> None:
        self.size = mark
        self.bits = min(BITS, 8 * mark)
        self.seed = seed
        size = 8 * count_hash_multipliers(packing)
        drawn = hashlib.shake_128(seed.to_bytes(16, "little")).digest(size)
        self.factors = [int.from_bytes(drawn[i : i + 8], "little") for i in range(0, size, 8)]
        self._halves = count_key_half_words(packing)

    def signed_hash_multipliers(self) -> Iterator[int]:
        """Yield the factors as signed 64-bit words."""
        return (x - (1 << 64) if x >> 63 else x for x in self.factors)

    def fingerprint(self, key: bytes) -> bytes:
        """Return the fingerprint of a key."""
        parts = [int.from_bytes(key[i : i + 4], "little") for i in range(0, len(key), 4)]
        made = 0
        for i in range(SUMS):
            first, *rest = self.factors[i * (1 + self._halves) : (i + 1) * (1 + self._halves)]
            whole = first + sum(a * x for a, x in zip(rest, parts, strict=True))
            made |= (whole >> 32 & HALF) << 32 * i
        return (made & (1 << self.bits) - 1).to_bytes(self.size, "little")


def generate_fingerprint_functions(packing: Packing | None, mark: int = MARK) -> str:
    """Return the functions of a program that stores fingerprints. In a record, the fingerprint
    follows the hash and the word after it. The hash is computed from the fingerprint, so that it
    can be recomputed without the key. Without a packing, a key has ``KEY_WORDS`` whole words."""
    sums = _sum_in_loop() if packing is None else _sum_unrolled(packing)
    lines = ["def hash_record(q, j, tmp):", *sums]
    for i, mask in enumerate(fingerprint_word_masks(mark)):
        whole = f"lshr(s{2 * i}, 32) | wmul(lshr(s{2 * i + 1}, 32), {1 << 32})"
        whole = whole if mask == ALL else f"({whole}) & {mask}"
        lines += [f"    m{i} = {whole}", f"    sto(q, j + HASH + {2 + i}, m{i})"]
    lines += ["    return hash_fingerprint(m0, m1)", f"\nFINGERPRINT_BYTES = {mark}"]
    return "\n".join([*lines, join_kernel_sources("fingerprints")])


def _sum_unrolled(packing: Packing) -> Iterator[str]:
    count = count_key_half_words(packing)
    for k in range(packing.words):
        yield f"    w{2 * k} = ld(q, j + {k}) & {HALF}"
        if 2 * k + 1 < count:
            yield f"    w{2 * k + 1} = lshr(ld(q, j + {k}), 32)"
    for i in range(SUMS):
        start = i * (1 + count)
        yield f"    s{i} = ld(tmp, FACTORS + {start})"
        for k in range(count):
            yield f"    s{i} = s{i} + wmul(ld(tmp, FACTORS + {start + 1 + k}), w{k})"


def _sum_in_loop() -> Iterator[str]:
    for i in range(SUMS):
        yield f"    f{i} = FACTORS + {i} * (1 + 2 * KEY_WORDS)"
        yield f"    s{i} = ld(tmp, f{i})"
    yield "    for k in range(KEY_WORDS):"
    yield f"        low = ld(q, j + k) & {HALF}"
    yield "        high = lshr(ld(q, j + k), 32)"
    for i in range(SUMS):
        yield f"        s{i} = s{i} + wmul(ld(tmp, f{i} + 2 * k + 1), low)"
        yield f"        s{i} = s{i} + wmul(ld(tmp, f{i} + 2 * k + 2), high)"
