"""Hash-consed values: their creation, inspection and order.

``to`` is where a draft is written; all memory above it is free as well. Threads look values up
without a lock, and hold INTERN_LOCK to add some.
"""

from __future__ import annotations

from . import layout as at
from .layout import BAD, DRAFT, FALSE, FUNCTION, HEAP, ITEMS, SET, TUPLE
from .threads import acquire, main_thread, release
from .words import (
    below16,
    copy8,
    ctz,
    differ8,
    digest8,
    div,
    fill8,
    find16,
    invoke,
    ld,
    ld32,
    load_acquire,
    lshr,
    popcount,
    prefetch,
    sto,
    sto32,
    store_release,
    wmul,
)


def shape(m: int, v: int) -> int:
    return at.INTEGER if v & 1 else ld32(main_thread(m) + HEAP, v)


def kind(m: int, v: int) -> int:
    return min(shape(m, v), FUNCTION)


def category(m: int, v: int) -> int:
    """Return what is equal for values that can be compared; 0 if ``v`` can be with all."""
    of = kind(m, v)
    if of == at.MODEL:
        return item(m, v, 1) if size(m, v) > 1 else 0
    return min(of, TUPLE)


def has_parts(of: int) -> int:
    """Whether a category is that of sets or of functions."""
    return (of == SET) | (of == TUPLE)


def size(m: int, v: int) -> int:
    return ld32(main_thread(m) + HEAP, v + 1)


def items(m: int, v: int) -> int:
    return main_thread(m) + HEAP + ITEMS + 4 * v


def item(m: int, v: int, i: int) -> int:
    return ld32(items(m, 0), v + i)


def encode_integer(i: int) -> int:
    return 2 * i + 1 if -at.LARGEST <= i <= at.LARGEST else BAD


def encode_boolean(holds: int) -> int:
    return FALSE + FALSE * (holds != 0)


def call_host(m: int, what: int, of: int) -> int:
    return invoke(ld(m, at.HOST_CALLBACK), what, of)


# ----------------------------------------------------------------------- lists of half words
def copy(to: int, p: int, count: int) -> int:
    """Copy half words, and return the end of the copy. Up to eight more may be overwritten."""
    i = 0
    while True:
        copy8(to + 4 * i, p + 4 * i)
        i += 8
        if i >= count:
            return to + 4 * count


def fill(to: int, x: int, count: int) -> None:
    """Fill half words with ``x``. Like ``copy``, it may overwrite up to eight more."""
    i = 0
    while True:
        fill8(to + 4 * i, x)
        i += 8
        if i >= count:
            return


def items_equal(p: int, q: int, count: int) -> int:
    differs = 0
    while count > 8:
        differs |= differ8(p, q)
        p += 32
        q += 32
        count -= 8
    return (differs | differ8(p, q) & ((1 << count) - 1)) == 0


def mix_hash(h: int, v: int) -> int:
    return wmul(h + v, at.MIX)


def hash_items(p: int, count: int) -> int:
    """Return the 31 bits of a hash that tables store."""
    h = 0
    while count > 0:
        h = mix_hash(h, digest8(p, count))
        p += 32
        count -= 8
    return lshr(wmul(h ^ lshr(h, 29), at.MIX), 33)


# ------------------------------------------------------------------------------------ making
def grow_values(m: int, more: int) -> None:
    """Make the table of values at most half full with ``more`` further entries, or three quarters
    if it is large. Other threads may go on reading the old table."""
    old = ld(main_thread(m), at.VALUES) >> 6
    bits = ld(main_thread(m), at.VALUES) & 63
    needed = div((8 if bits > 18 else 12) * (ld(main_thread(m), at.VALUES_USED) + more), 6)
    if needed <= 1 << bits or ld(m, at.FULL):
        return
    wider = bits + (2 if bits < 18 else 1)
    while needed > 1 << wider:
        wider += 1
    new = call_host(m, at.ALLOCATE, 1 << wider) if wider < 32 else 0
    if not new:
        sto(m, at.FULL, 1)
        return
    for block in range(1 << bits - 5):
        part = old + 256 * block
        empty = 0
        for i in range(4):
            empty |= find16(part + 64 * i, 0) << 16 * i
        used = ~(empty & empty >> 1) & 0x5555555555555555
        while used:
            entry = ld(part, ctz(used) >> 1)
            to = entry >> (63 - wider)
            while ld(new, to):
                to = (to + 1) & ((1 << wider) - 1)
            sto(new, to, entry)
            used &= used - 1
    store_release(main_thread(m), at.VALUES, new << 6 | wider)
    call_host(m, at.RETIRE, old)


def finish_draft(to: int, of: int, count: int) -> int:
    """Write the shape and size of a draft."""
    sto32(to, 0, of)
    sto32(to, 1, count)
    return DRAFT


def find_value(m: int, values: int, draft: int, h: int) -> int:
    """Return the value that equals a draft, or the complement of its free slot in the table."""
    count = ld32(draft, 1)
    bits = values & 63
    place = h >> (31 - bits)
    while True:
        entry = load_acquire(values >> 6, place)
        if not entry:
            return ~place
        if entry >> 32 == h:
            v = entry & 0xFFFFFFFF
            if size(m, v) == count and items_equal(items(m, v) - ITEMS, draft, count + 2):
                return v
        place = (place + 1) & ((1 << bits) - 1)


def is_mixed(m: int, p: int, count: int) -> int:
    """Whether some values are of different kinds, so that they make no set."""
    seen = 0
    for i in range(count):
        own = category(m, ld32(p, i))
        if own and seen and own != seen:
            return 1
        seen |= own
    return 0


def block_words(count: int) -> int:
    """Return the words that a value with this many items takes in the heap."""
    return count + 3 >> 1


def store_draft(c: int, draft: int, words: int) -> int:
    """Copy a draft into a free block of its size or to the end of the heap, and return where."""
    lists = ld(c, at.FREE_LISTS)
    v = ld32(lists, words) if lists else 0
    if v:
        following = shape(c, v)
        sto32(lists, words, following)
        prefetch(items(c, following), -1)
        for i in range(2 * words):
            sto32(items(c, v) - ITEMS, i, ld32(draft, i))
        return v
    v = ld(c, at.HEAP_USED)
    copy(items(c, v) - ITEMS, draft, 2 * words)
    sto(c, at.HEAP_USED, v + 2 * words)
    return v


def intern_draft(m: int, draft: int, h: int) -> int:
    """Return the value of a draft with this hash, and add it if it is new. The table has room."""
    c = main_thread(m)
    found = find_value(m, ld(c, at.VALUES), draft, h)
    if found > 0:
        return found
    count = ld32(draft, 1)
    if ld(c, at.HEAP_USED) + count + at.SLACK > ld(m, at.HEAP_ROOM):
        sto(m, at.FULL, 1)
    if count > at.LONGEST or ld(m, at.FULL):
        return BAD
    for i in range(count + 15 >> 4):
        if ctz(find16(draft + ITEMS + 64 * i, BAD)) < min(count - 16 * i, 16):
            return BAD
    if ld32(draft, 0) == SET and is_mixed(m, draft + ITEMS, count):
        return BAD
    v = store_draft(c, draft, block_words(count))
    store_release(ld(c, at.VALUES) >> 6, ~found, h << 32 | v)
    sto(c, at.VALUES_USED, ld(c, at.VALUES_USED) + 1)
    return v


def intern_if_draft(m: int, v: int, draft: int) -> int:
    """Return ``v``, or the value of the draft if ``v`` is DRAFT."""
    if v != DRAFT:
        return v
    sto(m, at.WORK, ld(m, at.WORK) + 30)
    h = hash_items(draft, ld32(draft, 1) + 2)
    v = find_value(m, load_acquire(main_thread(m), at.VALUES), draft, h)
    if v < 0:
        acquire(m, ld(m, at.INTERN_LOCK))
        grow_values(m, 1)
        v = intern_draft(m, draft, h)
        release(m, ld(m, at.INTERN_LOCK))
    return v


def index_values(m: int, end: int) -> int:
    """Enter the values of a heap that was loaded from a checkpoint into the empty table. Return
    whether each has got its old number."""
    v = at.FIRST_VALUE
    while v < end:
        if intern_if_draft(m, DRAFT, items(m, v) - ITEMS) != v:
            return 0
        v = ld(m, at.HEAP_USED)
    return v == end


def intern_queue(m: int, queue: int, count: int, out: int) -> None:
    """Intern many drafts, prefetching the memory for all of them first.

    A queue is two columns, with each draft's offset and its lane, followed by the drafts.
    """
    values = load_acquire(main_thread(m), at.VALUES)
    table = values >> 6
    shift = 31 - (values & 63)
    lanes = queue + at.COLUMN
    for i in range(count):
        draft = queue + ld32(queue, i)
        h = hash_items(draft, ld32(draft, 1) + 2)
        sto32(out, ld32(lanes, i), h)
        prefetch(table, h >> shift)
    if shift < 16:
        for i in range(count):
            v = load_acquire(table, ld32(out, ld32(lanes, i)) >> shift) & 0xFFFFFFFF
            prefetch(items(m, v), -1)
            prefetch(items(m, v), ld32(queue + ld32(queue, i), 1) >> 1)
    new = 0
    for i in range(count):
        lane = ld32(lanes, i)
        v = find_value(m, values, queue + ld32(queue, i), ld32(out, lane))
        if v > 0:
            sto32(out, lane, v)
        else:
            sto32(queue, new, ld32(queue, i))
            sto32(lanes, new, lane)
            new += 1
    if new:
        acquire(m, ld(m, at.INTERN_LOCK))
        grow_values(m, new)
        for i in range(new):
            lane = ld32(lanes, i)
            sto32(out, lane, intern_draft(m, queue + ld32(queue, i), ld32(out, lane)))
        release(m, ld(m, at.INTERN_LOCK))
    clear_queue(queue)
    sto(m, at.WORK, ld(m, at.WORK) + 20 * count)


def next_draft(queue: int, count: int) -> int:
    return queue + ld32(queue, count)


def enqueue_draft(m: int, queue: int, count: int, lane: int, out: int) -> int:
    """Add the next draft to a queue of ``count``, and return how many are then waiting."""
    end = ld32(queue, count) + ITEMS + 4 * ld32(next_draft(queue, count), 1)
    sto32(queue + at.COLUMN, count, lane)
    sto32(queue, count + 1, end)
    if end < 4 * at.COLUMN:
        return count + 1
    intern_queue(m, queue, count + 1, out)
    return 0


def clear_queue(queue: int) -> int:
    sto32(queue, 0, 2 * at.COLUMN)
    return 0


def sort(m: int, p: int, count: int, free: int) -> None:
    """Shellsort by number or, if it is given ``free`` memory, in the order of CHOOSE."""
    if count > 1 << 8 and not free:
        sort_many(p, count)
        return
    gap = count
    while gap > 1:
        gap = (gap * 7 >> 4) | 1 if gap > 12 else 1
        for i in range(gap, count):
            v = ld32(p, i)
            j = i - gap
            while (
                j >= 0 and (compare_values(m, ld32(p, j), v, free) if free else ld32(p, j) - v) > 0
            ):
                sto32(p, j + gap, ld32(p, j))
                j -= gap
            sto32(p, j + gap, v)


def sort_many(p: int, count: int) -> None:
    """Radix sort by number, with the memory above the list as the buffer."""
    to = p + 4 * count
    places = to + 4 * count
    for byte in range(4):
        fill(places, 0, 257)
        for i in range(count):
            place = 1 + (ld32(p, i) + (1 << 31) >> 8 * byte & 255)
            sto32(places, place, ld32(places, place) + 1)
        for i in range(256):
            sto32(places, i + 1, ld32(places, i + 1) + ld32(places, i))
        for i in range(count):
            place = ld32(p, i) + (1 << 31) >> 8 * byte & 255
            sto32(to, ld32(places, place), ld32(p, i))
            sto32(places, place, ld32(places, place) + 1)
        other = p
        p = to
        to = other


def sort_by_rank(p: int, count: int) -> int:
    """Sort a short list without jumps, and return its length without duplicates. The place of an
    item is the number of smaller ones, so duplicates leave gaps, which are then closed."""
    gap = -1 << 31
    ranked = p + 4 * count + at.SLACK
    fill(p + 4 * count, (1 << 31) - 1, 16)
    fill(ranked, gap, count)
    for i in range(count):
        v = ld32(p, i)
        rank = 0
        for j in range(count + 15 >> 4):
            rank += popcount(below16(p + 64 * j, v))
        sto32(ranked, rank, v)
    kept = 0
    for i in range(count):
        sto32(p, kept, ld32(ranked, i))
        kept += ld32(ranked, i) != gap
    return kept


def finish_set_draft(m: int, to: int, count: int) -> int:
    """Sort and deduplicate the items of a draft, and make it a set."""
    p = to + ITEMS
    if 2 < count <= at.MOST_RANKED:
        sto(m, at.WORK, ld(m, at.WORK) + 3 * count)
        return finish_draft(to, SET, sort_by_rank(p, count))
    sort(m, p, count, 0)
    kept = min(count, 1)
    for i in range(1, count):
        v = ld32(p, i)
        new = v != ld32(p, kept - 1)
        sto32(p, kept, v)
        kept += new
    sto(m, at.WORK, ld(m, at.WORK) + 6 * count)
    return finish_draft(to, SET, kept)


def shape_for(m: int, domain: int) -> int:
    """Return the shape of the functions on a set. They are tuples if the set is 1..n."""
    for i in range(size(m, domain)):
        if item(m, domain, i) != 2 * i + 3:
            return domain
    return TUPLE


# ----------------------------------------------------------------------------------- looking
def element_index(m: int, s: int, v: int) -> int:
    """Return the index of a value in a set, or -1."""
    low = 0
    count = size(m, s)
    while count > 32:
        half = count >> 1
        low += half & ((item(m, s, low + half) - v - 1) >> 63)
        count -= half
    p = items(m, s) + 4 * low
    i = ctz(find16(p, v) | find16(p + 64 * (count > 16), v) << 16)
    return low + i | (count - 1 - i) >> 63


def argument_index(m: int, f: int, v: int) -> int:
    """Return the index of an argument in a function: -1 outside its domain, -2 if undefined."""
    of = shape(m, f)
    if of > FUNCTION and v != BAD:
        return element_index(m, of, v)
    if of == TUPLE and v != BAD:
        count = size(m, f)
        return (v >> 1) - 1 if v & 1 and 0 < v >> 1 <= count else -1
    return -2


def draft_interval(low: int, high: int, to: int) -> int:
    count = max(high - low + 1, 0)
    if count > at.LONGEST:
        return BAD
    for i in range(count):
        sto32(to + ITEMS, i, 2 * (low + i) + 1)
    return finish_draft(to, SET, count)


def domain_of(m: int, f: int, to: int) -> int:
    of = shape(m, f)
    if of == TUPLE:
        return draft_interval(1, size(m, f), to)
    return of if of > FUNCTION else BAD


# ------------------------------------------------------------------------- order and symmetry
def derived_entry(m: int, key: int) -> int:
    """Return the place of a key in the cache DERIVED. An entry is a key and a result."""
    return ld(m, at.DERIVED) + 16 * lshr(wmul(key, at.MIX), 64 - at.DERIVED_BITS)


def permute_or_order(m: int, v: int, by: int, to: int) -> int:
    """Return a value with its model values permuted by the function ``by``.

    If ``by`` is 0, return the elements of a set as a tuple in the order of CHOOSE.
    """
    if v & 1:
        return v
    key = v << 32 | by
    entry = derived_entry(m, key)
    if ld(entry, 0) != key:
        if to > ld(m, at.STACK) + at.STACK_FULL:
            sto(m, at.FULL, 1)
            return BAD
        sto(
            entry,
            1,
            intern_if_draft(
                m, apply_permutation(m, v, by, to) if by else draft_in_choose_order(m, v, to), to
            ),
        )
        sto(entry, 0, key)
    return ld(entry, 1)


def draft_in_choose_order(m: int, s: int, to: int) -> int:
    sort(m, to + ITEMS, size(m, s), copy(to + ITEMS, items(m, s), size(m, s)))
    return finish_draft(to, TUPLE, size(m, s))


def word_rank(m: int, v: int) -> int:
    """Return the rank of a string or a model value in TLC's order. Recent ones are in DERIVED."""
    key = v << 32 | at.RANK_KEY
    entry = derived_entry(m, key)
    if ld(entry, 0) != key:
        sto(entry, 1, call_host(m, at.RANK, v))
        sto(entry, 0, key)
    return ld(entry, 1)


def ordered_key(m: int, f: int, i: int, to: int) -> int:
    """Return the element of a function's domain that has this position in the order of CHOOSE."""
    if shape(m, f) == TUPLE:
        return 2 * i + 3
    return item(m, permute_or_order(m, shape(m, f), 0, to), i)


def compare_values(m: int, a: int, b: int, to: int) -> int:
    """Compare two values in the order of CHOOSE, as the evaluator does; below 0 if ``a`` is
    first."""
    of = min(kind(m, a), TUPLE) * (kind(m, a) != at.MODEL)
    other = min(kind(m, b), TUPLE) * (kind(m, b) != at.MODEL)
    if of != other:
        return of - other
    if a == b or of in (at.BOOLEAN, at.INTEGER):
        return a - b
    if of < SET and word_rank(m, a) != word_rank(m, b):
        return word_rank(m, a) - word_rank(m, b)
    if of >= SET and size(m, a) != size(m, b):
        return size(m, a) - size(m, b)
    if of == SET:
        return compare_values(m, permute_or_order(m, a, 0, to), permute_or_order(m, b, 0, to), to)
    for i in range(size(m, a) if shape(m, a) != shape(m, b) else 0):
        if ordered_key(m, a, i, to) != ordered_key(m, b, i, to):
            return compare_values(m, ordered_key(m, a, i, to), ordered_key(m, b, i, to), to)
    keys = permute_or_order(m, shape(m, a), 0, to) if shape(m, a) > FUNCTION else BAD
    for i in range(min(size(m, a), size(m, b))):
        j = element_index(m, shape(m, a), item(m, keys, i)) if keys else i
        if item(m, a, j) != item(m, b, j):
            return compare_values(m, item(m, a, j), item(m, b, j), to)
    return size(m, a) - size(m, b)


def apply_permutation(m: int, v: int, by: int, to: int) -> int:
    of = shape(m, v)
    if of < SET or not size(m, by):
        return v
    if of == at.MODEL:
        i = element_index(m, shape(m, by), v)
        return v if i < 0 else item(m, by, i)
    new = permute_or_order(m, of, by, to) if of > FUNCTION else of
    free = to + ITEMS + 4 * size(m, v)
    for i in range(size(m, v)):
        j = (
            element_index(m, new, permute_or_order(m, item(m, of, i), by, free))
            if of > FUNCTION
            else i
        )
        sto32(to + ITEMS, max(j, 0), permute_or_order(m, item(m, v, i), by, free))
    sto(m, at.WORK, ld(m, at.WORK) + 8 * size(m, v))
    return finish_set_draft(m, to, size(m, v)) if of == SET else finish_draft(to, new, size(m, v))
