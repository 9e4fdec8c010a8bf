"""Interned blocks and sets of numbers for :mod:`.decoupled`, laid out by :mod:`.decoupled_layout`.

A set is a block with a word for each nonempty chunk of 32 numbers, in order: the chunk's number in
the upper half, and its members in the lower half. To build one, its members are marked in a bit set
with a summary. A function that allocates returns 0 if its heap is full.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import decoupled_layout as at
    from .generated import Memory
    from .intrinsics import ctz, ld, lshr, sto, wmul


def reserve(m: Memory, words: int) -> int:
    """Allocate zeroed words in a heap."""
    top = ld(m, at.TOP)
    if top + words > ld(m, at.END):
        sto(m, at.WANTED, words)
        return 0
    sto(m, at.TOP, top + words)
    return top


def double_table(m: Memory) -> int:
    """Double the hash table of a heap. An entry is 30 bits of a hash, and the offset of a block."""
    old = ld(m, at.TABLE)
    slots = ld(m, at.SLOTS)
    size = 2 * slots if slots else 1024
    table = reserve(m, size)
    if table == 0:
        return 0
    for i in range(slots):
        entry = ld(m, old + i)
        if entry:
            slot = entry >> 33 & size - 1
            while ld(m, table + slot):
                slot = slot + 1 & size - 1
            sto(m, table + slot, entry)
    sto(m, at.TABLE, table)
    sto(m, at.SLOTS, size)
    return table


def hash_block(t: Memory, first: int, length: int) -> int:
    x = length
    for i in range(length):
        x = wmul(x ^ ld(t, first + i), 0x2545F4914F6CDD1D)
        x ^= lshr(x, 29)
    return lshr(wmul(x, 0x2545F4914F6CDD1D), 34)


def find_word(m: Memory, t: Memory, word: int) -> int:
    """Return the block of one word, or 0, in a heap that has some block. It changes ``t[0]``."""
    sto(t, 0, word)
    tag = hash_block(t, 0, 1)
    slot = tag
    entry = 1
    while entry:
        entry = ld(m, ld(m, at.TABLE) + (slot & ld(m, at.SLOTS) - 1))
        block = entry & 0x1FFFFFFFF
        if entry >> 33 == tag and ld(m, block) == 1 and ld(m, block + 2) == word:
            return block
        slot += 1
    return 0


def intern(m: Memory, t: Memory, first: int, length: int) -> int:
    """Return the block of the words at ``t[first:]``."""
    if 2 * ld(m, at.USED) >= ld(m, at.SLOTS) and double_table(m) == 0:
        return 0
    tag = hash_block(t, first, length)
    table = ld(m, at.TABLE)
    last = ld(m, at.SLOTS) - 1
    slot = tag & last
    entry = ld(m, table + slot)
    while entry:
        block = entry & 0x1FFFFFFFF
        if entry >> 33 == tag and ld(m, block) == length:
            i = 0
            while i < length and ld(m, block + 2 + i) == ld(t, first + i):
                i += 1
            if i == length:
                return block
        slot = slot + 1 & last
        entry = ld(m, table + slot)
    block = reserve(m, length + 2)
    if block:
        sto(m, block, length)
        for i in range(length):
            sto(m, block + 2 + i, ld(t, first + i))
        sto(m, table + slot, tag << 33 | block)
        sto(m, at.USED, ld(m, at.USED) + 1)
    return block


def is_marked(h: Memory, t: Memory, x: int) -> int:
    return ld(t, ld(h, at.CHUNKS) + (x >> 5)) >> (x & 31) & 1


def mark(h: Memory, t: Memory, x: int) -> int:
    place = ld(h, at.CHUNKS) + (x >> 5)
    sto(t, place, ld(t, place) | 1 << (x & 31))
    place = ld(h, at.SUMMARY) + (x >> 10)
    sto(t, place, ld(t, place) | 1 << (x >> 5 & 31))
    return 0


def collect(h: Memory, t: Memory) -> int:
    """Return the set of the marked numbers, and clear the marks."""
    key = ld(h, at.KEY)
    summary = ld(h, at.SUMMARY)
    chunks = ld(h, at.CHUNKS)
    sto(t, key, at.A_SET)
    length = 1
    for i in range(ld(h, at.SUMMARY_WORDS)):
        bits = ld(t, summary + i)
        sto(t, summary + i, 0)
        while bits:
            chunk = 32 * i + ctz(bits)
            sto(t, key + length, chunk << 32 | ld(t, chunks + chunk))
            sto(t, chunks + chunk, 0)
            length += 1
            bits &= bits - 1
    return intern(h, t, key, length)


def list_members(h: Memory, t: Memory, members: int) -> int:
    """Write the members of a set to ``t[WORK:]``, and return their number."""
    work = ld(h, at.WORK)
    count = 0
    for i in range(ld(h, members) - 1):
        word = ld(h, members + at.ITEMS + i)
        bits = word & 0xFFFFFFFF
        while bits:
            sto(t, work + count, 32 * (word >> 32) + ctz(bits))
            count += 1
            bits &= bits - 1
    return count


def first_member(h: Memory, members: int) -> int:
    word = ld(h, members + at.ITEMS)
    return 32 * (word >> 32) + ctz(word)


def member_after(h: Memory, members: int, x: int) -> int:
    """Return the least member above ``x``, or -1."""
    for i in range(ld(h, members) - 1):
        word = ld(h, members + at.ITEMS + i)
        bits = word & 0xFFFFFFFF
        if word >> 32 == x >> 5:
            bits &= -2 << (x & 31)
        if bits and word >> 32 >= x >> 5:
            return 32 * (word >> 32) + ctz(bits)
    return -1


def is_subset(h: Memory, part: int, whole: int) -> int:
    j = whole + at.ITEMS
    end = whole + 2 + ld(h, whole)
    for i in range(ld(h, part) - 1):
        word = ld(h, part + at.ITEMS + i)
        while j < end and ld(h, j) >> 32 < word >> 32:
            j += 1
        if j == end or ld(h, j) >> 32 != word >> 32 or word & ~ld(h, j):
            return 0
    return 1


def map_members(h: Memory, d: Memory, t: Memory, members: int, column: int) -> int:
    """Return the set of the values that some local states have in a column of their records."""
    for i in range(list_members(h, t, members)):
        mark(h, t, ld(d, ld(t, ld(h, at.WORK) + i) * ld(h, at.STRIDE) + column))
    return collect(h, t)
