"""Lists, vectors, a priority queue (a binary heap), a hash map and a Bloom filter."""

from __future__ import annotations

from ...native.kernels.intrinsics import prefetch
from ...native.step import layout as at
from ...native.step.heap import allocate, copy, count, fail, mix
from ...native.step.layout import M
from . import memory as mem
from .records import Items, Vector

PRIORITY_SHIFT = 32
"""An entry of a queue is ``priority << PRIORITY_SHIFT | address``."""
MOST_PRIORITY = (1 << 30) - 1
SIGN_BIT = -(1 << 63)


def append(items: int, word: int) -> int:
    """A full list drops the word. Lists only steer the search, so that loses nothing else."""
    if Items(items).size < mem.MOST_LISTED:
        Items(items).size += 1
        Items(items)[Items(items).size - 1] = word
    return 0


def append_once(items: int, word: int) -> int:
    if not count(items, word):
        append(items, word)
    return 0


def reverse(items: int) -> int:
    size = Items(items).size
    for i in range(size >> 1):
        word = Items(items)[i]
        Items(items)[i] = Items(items)[size - 1 - i]
        Items(items)[size - 1 - i] = word
    return 0


def extend_vector(vector: int, word: int) -> int:
    """Add a word to a vector, and return whether there was room."""
    size = Vector(vector).size
    if size == Vector(vector).capacity:
        larger = allocate(2 * size + 4)
        if not larger:
            return 0
        copy(Vector(vector).first, larger, size)
        Vector(vector).capacity = 2 * size + 4
        Vector(vector).first = larger
    M[Vector(vector).first + size] = word
    Vector(vector).size = size + 1
    return 1


def enqueue(queue: int, priority: int, address: int) -> int:
    entry = min(priority, MOST_PRIORITY) << PRIORITY_SHIFT | address
    place = Vector(queue).size
    if extend_vector(queue, entry):
        entries = Vector(queue).first
        while place and M[entries + (place - 1 >> 1)] > entry:
            M[entries + place] = M[entries + (place - 1 >> 1)]
            place = place - 1 >> 1
        M[entries + place] = entry
    return 0


def least_priority(queue: int) -> int:
    return M[Vector(queue).first] >> PRIORITY_SHIFT


def dequeue(queue: int) -> int:
    """Remove the entry with the least priority, and return its address."""
    entries = Vector(queue).first
    first = M[entries]
    Vector(queue).size -= 1
    last = M[entries + Vector(queue).size]
    place = 0
    while 2 * place + 1 < Vector(queue).size:
        child = 2 * place + 1
        if child + 1 < Vector(queue).size and M[entries + child + 1] < M[entries + child]:
            child += 1
        if M[entries + child] >= last:
            break
        M[entries + place] = M[entries + child]
        place = child
    M[entries + place] = last
    return first & (1 << PRIORITY_SHIFT) - 1


def double_map() -> int:
    """Move the keys to a table of twice the size, which lies behind the present one."""
    old = M[mem.MAP]
    slots = 1 << M[mem.MAP_BITS]
    table = old + 2 * slots
    M[mem.MAP] = table
    M[mem.MAP_BITS] += 1
    for i in range(slots):
        if M[old + 2 * i]:
            slot = mix(0, M[old + 2 * i]) >> 63 - M[mem.MAP_BITS]
            while M[table + 2 * slot]:
                slot = slot + 1 & 2 * slots - 1
            copy(old + 2 * i, table + 2 * slot, 2)
    return 0


def make_key(kind: int, code: int) -> int:
    return (code & (1 << 60) - 1) << 3 | kind


def prefetch_slot(kind: int, code: int) -> int:
    """Prepare :func:`find_slot`, so that the processor waits for several keys at once."""
    return prefetch(M, M[mem.MAP] + 2 * (mix(0, make_key(kind, code)) >> 63 - M[mem.MAP_BITS]))


def find_slot(kind: int, code: int, adds: int) -> int:
    """Return the address of the value for a key, which is 0 until it is set. Only the low 60 bits
    of the code count. If the key is unknown and is not to be added, the slot is a spare one. The
    address is valid until the next call."""
    if M[mem.MAP_COUNT] >> M[mem.MAP_BITS] - 1 and M[mem.MAP_BITS] < M[mem.MOST_MAP_BITS]:
        double_map()
    key = make_key(kind, code)
    slot = mix(0, key) >> 63 - M[mem.MAP_BITS]
    while M[M[mem.MAP] + 2 * slot]:
        if M[M[mem.MAP] + 2 * slot] == key:
            return M[mem.MAP] + 2 * slot + 1
        slot = slot + 1 & (1 << M[mem.MAP_BITS]) - 1
    if adds and M[mem.MAP_ROOM]:
        M[mem.MAP_ROOM] -= 1
        M[mem.MAP_COUNT] += 1
        M[M[mem.MAP] + 2 * slot] = key
        return M[mem.MAP] + 2 * slot + 1
    if adds:
        fail(at.FULL)
    M[mem.SPARE_SLOT] = 0
    return mem.SPARE_SLOT


def prefetch_seen(code: int) -> int:
    """Prepare :func:`is_unseen`."""
    return prefetch(M, mem.SEEN + (code >> 63 - mem.SEEN_BITS >> 6))


def is_unseen(code: int) -> int:
    """Whether a hash is given for the first time. A few new ones are taken for old."""
    bit = code >> 63 - mem.SEEN_BITS
    word = M[mem.SEEN + (bit >> 6)]
    if word >> (bit & 63) & 1:
        return False
    M[mem.SEEN + (bit >> 6)] = word | (SIGN_BIT if bit & 63 == 63 else 1 << (bit & 63))
    return True
