"""Results that are found directly: the bits that a group reads are their index.

All threads share them. Of a claim, DIRECT is a bitmap of where it is true; it needs no lock, since
a bit that is lost is only computed again. Of an action, DIRECT has for each 64 indices the place of
a block in the LISTS of its COMMON books, or 0. There half a word has the place of the steps above
their number. A group is CROWDED once there was a result that could not be kept in this way.
"""

from __future__ import annotations

from . import layout as at
from .codes import gathered, scratch
from .layout import TAG
from .threads import acquire, release
from .values import alike, copy, fill, hashed
from .words import (
    copy8,
    ctz,
    fill8,
    find16,
    ld,
    ld32,
    lshr,
    popcount,
    prefetch,
    publish,
    published,
    sto,
    sto32,
)


def is_direct(group: int) -> int:
    """For the states at hand it stays so: they have none of the bits that masks get later."""
    bits = 0
    for j in range(at.MOST_WORDS):
        bits += popcount(ld(group, j))
    return bits <= ld(group, at.DIRECT_BITS)


def index_of(m: int, group: int, lane: int) -> int:
    return gathered(ld(m, at.SHOWN) + 8 * ld(m, at.WORDS) * lane, group, ld(m, at.WORDS))


def every_lane(m: int) -> int:
    copy(scratch(m, at.SIFTED), ld(m, at.EVERY), ld(m, at.SHOWN_COUNT))
    return ld(m, at.SHOWN_COUNT)


# ------------------------------------------------------------------------------------ claims
def unconfirmed_of(m: int, group: int, w: int) -> int:
    bitmap = ld(group, at.DIRECT)
    states = ld(m, at.SHOWN)
    lanes = scratch(m, at.SIFTED)
    count = 0
    for lane in range(ld(m, at.SHOWN_COUNT)):
        bit = gathered(states + 8 * w * lane, group, w)
        if not published(bitmap, bit >> 6) >> (bit & 63) & 1:
            sto32(lanes, count, lane)
            count += 1
    return count


def unconfirmed(m: int, group: int) -> int:
    """List the lanes in which a claim is not known to be true as SIFTED, and count them."""
    if not is_direct(group):
        return every_lane(m)
    w = ld(m, at.WORDS)
    return unconfirmed_of(m, group, 1) if w == 1 else unconfirmed_of(m, group, w)


def confirm(m: int, group: int, lane: int) -> None:
    bit = index_of(m, group, lane)
    word = ld(group, at.DIRECT) + 8 * (bit >> 6)
    publish(word, 0, published(word, 0) | 1 << (bit & 63))


# ----------------------------------------------------------------------------------- actions
def replay(m: int, lists: int, lanes: int, enabled: int) -> None:
    """Note the steps of some lanes, whose RESULTS are listed."""
    span = ld(m, at.SPAN)
    results = scratch(m, at.RESULTS)
    origins = scratch(m, at.ORIGINS)
    steps = ld(m, at.FLIPS)
    used = ld(m, at.STEPS_USED)
    for i in range(enabled):
        prefetch(lists, ld(results, i + 8) >> 32)
        count = ld(results, i) & 0xFFFFFFFF
        some = lists + 8 * (ld(results, i) >> 32)
        if used + count <= at.MOST_STEPS:
            to = steps + 8 * span * used
            copy8(to, some)
            copy8(to + 32, some + 32)
            fill8(origins + 4 * used, ld32(lanes, i))
            if span * count > 8:
                copy(to + 64, some + 64, 2 * span * count - 16)
                fill(origins + 4 * used + 32, ld32(lanes, i), count - 8)
        used += count
    sto(m, at.STEPS_USED, used)


def unlisted_of(m: int, group: int, w: int) -> int:
    blocks = ld(group, at.DIRECT)
    lists = ld(ld(group, at.COMMON), at.LISTS)
    states = ld(m, at.SHOWN)
    c = ld(m, at.SCRATCH)
    for lane in range(ld(m, at.SHOWN_COUNT)):
        i = gathered(states + 8 * w * lane, group, w)
        place = ld32(blocks, i >> 6) + (i & 63)
        prefetch(lists + 4 * place, 0)
        sto32(c + at.VERDICTS, lane, place)
    for lane in range(ld(m, at.SHOWN_COUNT)):
        sto32(c + at.VERDICTS, lane, ld32(lists, ld32(c + at.VERDICTS, lane)))
    unknown = 0
    enabled = 0
    for part in range(ld(m, at.SHOWN_COUNT) + 63 >> 6):
        entries = c + at.VERDICTS + 256 * part
        idle = find16(entries, at.PRESENT) | find16(entries + 64, at.PRESENT) << 16
        idle |= find16(entries + 128, at.PRESENT) << 32 | find16(entries + 192, at.PRESENT) << 48
        busy = ~idle & lshr(-1, max(64 * part + 64 - ld(m, at.SHOWN_COUNT), 0))
        while busy:
            entry = ld32(entries, ctz(busy))
            if entry:
                sto(c + at.RESULTS, enabled, entry >> at.TAG_BITS << 32 | entry & TAG)
                sto32(c + at.UNKNOWN, enabled, 64 * part + ctz(busy))
                enabled += 1
            else:
                sto32(c + at.SIFTED, unknown, 64 * part + ctz(busy))
                unknown += 1
            busy &= busy - 1
    replay(m, lists, c + at.UNKNOWN, enabled)
    return unknown


def unlisted(m: int, group: int) -> int:
    """Note the steps that are known. List the other lanes as SIFTED, and count them."""
    if not is_direct(group):
        return every_lane(m)
    w = ld(m, at.WORDS)
    return unlisted_of(m, group, 1) if w == 1 else unlisted_of(m, group, w)


def kept_once(books: int, source: int, result: int, span: int) -> int:
    """A result in some lists, as one among those that are LISTED in the books. Most occur again and
    again; so after an empty block, and before the FIRST_LIST, there are some by their hashes."""
    lists = ld(books, at.LISTS)
    count = result & 0xFFFFFFFF
    if not count:
        return 1 << 32
    steps = source + 8 * (result >> 32)
    hint = max(hashed(steps, 2 * span * count) & at.FIRST_LIST - 1, 32)
    place = ld(lists, hint) >> 32
    fits = ld(lists, hint) & 0xFFFFFFFF == count and place + span * count <= ld(books, at.LISTED)
    if not fits or not alike(lists + 8 * place, steps, 2 * span * count):
        place = ld(books, at.LISTED)
        for j in range(span * count):
            sto(lists, place + j, ld(steps, j))
        sto(lists, hint, place << 32 | count)
        sto(books, at.LISTED, place + span * count)
    return ld(lists, hint)


def publish_half(p: int, i: int, x: int) -> None:
    publish(p, i >> 1, ld(p, i >> 1) | x << 32 * (i & 1))


def note_steps(m: int, group: int, source: int, new: int) -> None:
    """Share the RESULTS of so many lanes that were UNKNOWN."""
    if not is_direct(group) or ld(group, at.CROWDED):
        return
    books = ld(group, at.COMMON)
    blocks = ld(group, at.DIRECT)
    acquire(m, ld(m, at.MAKING))
    for k in range(new):
        lane = ld32(scratch(m, at.UNKNOWN), k)
        result = ld(ld(scratch(m, at.RESULTS), lane), 0)
        count = result & 0xFFFFFFFF
        needed = ld(books, at.LISTED) + count * ld(m, at.SPAN) + at.SLACK
        if count > TAG or needed > ld(books, at.LISTS_ROOM):
            sto(group, at.CROWDED, 1)
            break
        i = index_of(m, group, lane)
        if not ld32(blocks, i >> 6):
            publish_half(blocks, i >> 6, 2 * ld(books, at.LISTED))
            sto(books, at.LISTED, ld(books, at.LISTED) + 32)
        entry = ld32(blocks, i >> 6) + (i & 63)
        if not ld32(ld(books, at.LISTS), entry):
            place = kept_once(books, source, result, ld(m, at.SPAN)) >> 32
            publish_half(ld(books, at.LISTS), entry, place << at.TAG_BITS | count)
    release(m, ld(m, at.MAKING))
