"""A kernel: the operations on interned values, whose representation :mod:`.layout` gives.

A value is built by pushing its items on the stack, and calling :func:`intern` with the address at
which they begin.

**Source** hash-consing: E. Goto, "Monocopy and Associative Algorithms in an Extended Lisp" (1974).
"""

from __future__ import annotations

from ..kernels.intrinsics import ctz, div
from . import layout as at
from .layout import M

GOLDEN_RATIO = 0x9E3779B97F4A7C15
ADDRESS_BITS = 32
"""A slot of the table has an address in its low bits, and the high bits of the hash above them."""
ADDRESS_MASK = (1 << ADDRESS_BITS) - 1
SMALL_FACTOR = 1 << 30
"""The product of two ints below this cannot be too large."""


def fail(status: int) -> int:
    """Record why the computation is void, unless an earlier reason is known."""
    if not M[at.STATUS]:
        M[at.STATUS] = status
    return 0


def mix(code: int, word: int) -> int:
    """Add a word to a hash, whose high bits are the good ones."""
    return ((code ^ code >> 29) + word + 1) * GOLDEN_RATIO & at.HASH_MASK


def allocate(words: int) -> int:
    """Return the address of new words that are 0; or 0 if the heap is full."""
    first = M[at.FREE]
    if first + words > M[at.HEAP_END]:
        return fail(at.FULL)
    M[at.FREE] = first + words
    return first


def copy(source: int, target: int, words: int) -> int:
    for i in range(words):
        M[target + i] = M[source + i]
    return 0


def are_equal(first: int, second: int, words: int) -> int:
    difference = 0
    for i in range(words):
        difference |= M[first + i] ^ M[second + i]
    return difference == 0


def push(word: int) -> int:
    top = M[at.TOP]
    if top == at.STACK_END:
        return fail(at.BEYOND)
    M[top] = word
    M[at.TOP] = top + 1
    return 0


def push_items(value: int, low: int, high: int) -> int:
    for i in range(low, high):
        push(M[value + 1 + i])
    return 0


def insert(base: int, word: int, may_repeat: int) -> int:
    """Put a word into the sorted words from ``base`` to the top of the stack."""
    top = M[at.TOP]
    place = top
    while place > base and M[place - 1] > word:
        place -= 1
    if place > base and M[place - 1] == word and not may_repeat:
        return 0
    if top == at.STACK_END:
        return fail(at.BEYOND)
    M[at.TOP] = top + 1
    while top > place:
        M[top] = M[top - 1]
        top -= 1
    M[place] = word
    return 0


def double_interned() -> int:
    """Move the values to a table of twice the size, which lies behind the present one. A table for
    the most values would give each its own line of the processor's cache."""
    old = M[at.INTERNED]
    table = old + (1 << M[at.INTERNED_BITS])
    bits = M[at.INTERNED_BITS] + 1
    for place in range(old, table):
        if M[place]:
            slot = M[place] >> 63 - bits
            while M[table + slot]:
                slot = slot + 1 & (1 << bits) - 1
            M[table + slot] = M[place]
    M[at.INTERNED] = table
    M[at.INTERNED_BITS] = bits
    return 0


def intern(base: int) -> int:
    """Pop the words from ``base`` on, and return the one value that has them as its items."""
    size = M[at.TOP] - base
    M[at.TOP] = base
    if size == 0 or M[at.STATUS]:  # after a failure, items may be missing
        return 0
    code = size
    for i in range(size):
        code = mix(code, M[base + i])
    table = M[at.INTERNED]
    slot = code >> 63 - M[at.INTERNED_BITS]
    check = code >> ADDRESS_BITS
    while M[table + slot]:
        value = M[table + slot] & ADDRESS_MASK
        if M[table + slot] >> ADDRESS_BITS == check and M[value] == size:
            if are_equal(value + 1, base, size):
                return value
        slot = slot + 1 & (1 << M[at.INTERNED_BITS]) - 1
    value = allocate(size + 1)
    if not value or not M[at.INTERNED_ROOM]:
        return fail(at.FULL)
    M[at.INTERNED_ROOM] -= 1
    M[at.INTERNED_COUNT] += 1
    M[table + slot] = check << ADDRESS_BITS | value
    M[value] = size
    copy(base, value + 1, size)
    is_half_full = M[at.INTERNED_COUNT] >> M[at.INTERNED_BITS] - 1
    if is_half_full and M[at.INTERNED_BITS] < M[at.MOST_INTERNED_BITS]:
        double_interned()
    return value


def is_new(base: int) -> int:
    """Intern the words from ``base`` on, and return whether that was the first time."""
    free = M[at.FREE]
    return intern(base) >= free


def pair(first: int, second: int) -> int:
    base = M[at.TOP]
    push(first)
    push(second)
    return intern(base)


def intern_row(record: int) -> int:
    """Return the interned form of a record, which may be a row of the state."""
    base = M[at.TOP]
    push_items(record, 0, M[record])
    return intern(base)


# --------------------------------------------------------------------------------------------- ints
def checked(number: int) -> int:
    """Return the sum or difference of two ints, unless it is too large."""
    if number > at.LARGEST or number < -at.LARGEST:
        return fail(at.BEYOND)
    return number


def multiply(left: int, right: int) -> int:
    a = max(left, -left)
    b = max(right, -right)
    if max(a, b) >= SMALL_FACTOR and a and b > div(at.LARGEST, a):
        return fail(at.BEYOND)
    return left * right


def end_of_range(low: int, high: int) -> int:
    """Return where a loop over a range ends. After a failure it ends at once."""
    if high > low:
        if high - low > M[at.ITERATIONS_LEFT]:
            fail(at.BEYOND)
        else:
            M[at.ITERATIONS_LEFT] -= high - low
    return low if M[at.STATUS] else high


# ---------------------------------------------------------------------------------------- sequences
def item(sequence: int, index: int) -> int:
    if index < 0 or index >= M[sequence]:
        return fail(at.ERROR)
    return M[sequence + 1 + index]


def with_item(sequence: int, index: int, word: int) -> int:
    """Replace an item of a sequence, or a value of a map."""
    if index >= M[sequence] or M[sequence + 1 + index] == word:
        return sequence
    base = M[at.TOP]
    push_items(sequence, 0, index)
    push(word)
    push_items(sequence, index + 1, M[sequence])
    return intern(base)


def cut(sequence: int, low: int, high: int) -> int:
    if low < 0 or high < 0:
        return fail(at.ERROR)
    base = M[at.TOP]
    push_items(sequence, low, min(high, M[sequence]))
    return intern(base)


def concatenate(first: int, second: int) -> int:
    base = M[at.TOP]
    push_items(first, 0, M[first])
    push_items(second, 0, M[second])
    return intern(base)


def repeat(word: int, times: int) -> int:
    base = M[at.TOP]
    for _ in range(times):
        push(word)
    return intern(base)


def count(collection: int, word: int) -> int:
    found = 0
    for i in range(M[collection]):
        found += M[collection + 1 + i] == word
    return found


# ------------------------------------------------------------------------------------ sets and bags
def with_element(collection: int, word: int, is_bag: int) -> int:
    if not is_bag and count(collection, word):
        return collection
    base = M[at.TOP]
    push_items(collection, 0, M[collection])
    insert(base, word, 1)
    return intern(base)


def without_element(collection: int, word: int, is_bag: int) -> int:
    """Remove one copy. A bag must have one."""
    for i in range(M[collection]):
        if M[collection + 1 + i] == word:
            base = M[at.TOP]
            push_items(collection, 0, i)
            push_items(collection, i + 1, M[collection])
            return intern(base)
    return fail(at.ERROR) if is_bag else collection


def union(first: int, second: int) -> int:
    base = M[at.TOP]
    push_items(first, 0, M[first])
    for i in range(M[second]):
        insert(base, M[second + 1 + i], 0)
    return intern(base)


def select(first: int, second: int, copies: int) -> int:
    """Return the intersection of two sets if ``copies`` is 1, and their difference if it is 0."""
    base = M[at.TOP]
    for i in range(M[first]):
        if count(second, M[first + 1 + i]) == copies:
            push(M[first + 1 + i])
    return intern(base)


def members_of(mask: int) -> int:
    """Return the members of a mask as a sequence."""
    base = M[at.TOP]
    while mask:
        push(ctz(mask))
        mask &= mask - 1
    return intern(base)
