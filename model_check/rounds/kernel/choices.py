"""Random choices, from the high bits of a linear congruential generator.

**Source** the constants are those of Knuth's MMIX.
"""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.layout import M
from . import memory as mem
from .records import Items

MULTIPLIER, INCREMENT = 6364136223846793005, 1442695040888963407
RANDOM_BITS = 31


def random_bits() -> int:
    M[mem.RANDOM] = M[mem.RANDOM] * MULTIPLIER + INCREMENT & at.HASH_MASK
    return M[mem.RANDOM] >> 63 - RANDOM_BITS


def below(limit: int) -> int:
    return random_bits() * limit >> RANDOM_BITS


def chance(percent: int) -> int:
    return percent and below(100) < percent


def pick(items: int) -> int:
    """Return an item of a list or sequence that is not empty."""
    return Items(items)[below(Items(items).size)]


def pick_digit(digits: int, how_many: int) -> int:
    """Return one of the hexadecimal digits of a number, which thus serves as a small table."""
    return digits >> 4 * below(how_many) & 15


def shuffle(items: int) -> int:
    for i in range(1, Items(items).size):
        other = items + 1 + below(i + 1)
        word = M[other]
        M[other] = Items(items)[i]
        Items(items)[i] = word
    return 0
