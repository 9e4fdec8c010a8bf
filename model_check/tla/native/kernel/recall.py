"""Results that are remembered.

The first operand of the node is a function of the others, its keys. X is a table of Y + 1 entries,
each a result and its keys; a later one takes the place of an earlier one. Z is where the node keeps
its books: a table that saves less work than it costs is left alone for a while.
"""

from __future__ import annotations

from . import layout as at
from .control import into, operands
from .layout import BAD, COUNT, OPERANDS, X, Y, Z
from .values import mixed
from .words import div, ld, ld32, lshr, sto, sto32


def looked_up(n: int, width: int, keys: int, lanes: int, count: int, out: int, to: int) -> int:
    """List the lanes whose results are not known, and count them. The compiler writes it out for
    each ``width`` up to 5."""
    table = ld(n, X)
    mask = ld(n, Y)
    first = ld(keys, 1)
    second = ld(keys, 2)
    third = ld(keys, 3)
    fourth = ld(keys, 4)
    missed = 0
    for i in range(count):
        lane = ld32(lanes, i)
        a = ld32(first, lane)
        b = ld32(second, lane) if width > 2 else 0
        c = ld32(third, lane) if width > 3 else 0
        d = ld32(fourth, lane) if width > 4 else 0
        h = mixed(0, a)
        h = mixed(h, b) if width > 2 else h
        h = mixed(h, c) if width > 3 else h
        h = mixed(h, d) if width > 4 else h
        for j in range(5, width):
            h = mixed(h, ld32(ld(keys, j), lane))
        entry = table + 4 * width * (lshr(h, 40) & mask)
        differs = ld32(entry, 1) ^ a
        differs |= ld32(entry, 2) ^ b if width > 2 else 0
        differs |= ld32(entry, 3) ^ c if width > 3 else 0
        differs |= ld32(entry, 4) ^ d if width > 4 else 0
        for j in range(5, width):
            differs |= ld32(entry, j) ^ ld32(ld(keys, j), lane)
        v = ld32(entry, 0)
        sto32(out, lane, v)
        sto32(to, missed, lane)
        missed += (differs != 0) | (v == BAD)
    return missed


def do_recall(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    books = ld(n, Z)
    if ld(books, at.ASLEEP) > 0:
        sto(books, at.ASLEEP, ld(books, at.ASLEEP) - count)
        into(m, ld(n, OPERANDS), lanes, count, out, free)
        return
    width = ld(n, COUNT)
    work = ld(m, at.WORK)
    to = operands(m, n, 1, lanes, count, free)
    if width == 2:
        missed = looked_up(n, 2, free, lanes, count, out, to)
    elif width == 3:
        missed = looked_up(n, 3, free, lanes, count, out, to)
    elif width == 4:
        missed = looked_up(n, 4, free, lanes, count, out, to)
    else:
        missed = looked_up(n, max(width, 5), free, lanes, count, out, to)
    sto(m, at.WORK, ld(m, at.WORK) + count * (width + (ld(n, Y) > 1 << 15)) + missed * (8 + width))
    sto(books, at.LOOKUP, ld(books, at.LOOKUP) + ld(m, at.WORK) - work)
    sto(books, at.ASKED, ld(books, at.ASKED) + count)
    if missed:
        learn(m, n, free, to, missed, out)


def learn(m: int, n: int, keys: int, lanes: int, count: int, out: int) -> None:
    """Compute what was not known: once for all lanes with the same keys, which TWINS finds."""
    width = ld(n, COUNT)
    firsts = lanes + 4 * count
    hashes = firsts + 4 * count
    twins = hashes + 4 * count
    new = 0
    for i in range(count):
        lane = ld32(lanes, i)
        h = 0
        for j in range(1, width):
            h = mixed(h, ld32(ld(keys, j), lane))
        h = lshr(h, 40)
        sto32(firsts, new, lane)
        sto32(hashes, new, h)
        place = h & (4 * at.LANES - 1)
        k = min(ld32(ld(m, at.TWINS), place), new)
        differs = 0
        for j in range(1, width):
            differs |= ld32(ld(keys, j), lane) ^ ld32(ld(keys, j), ld32(firsts, k))
        k += (new - k) * (differs != 0)
        sto32(ld(m, at.TWINS), place, k)
        sto32(twins, i, ld32(firsts, k))
        new += k == new
    work = ld(m, at.WORK)
    into(m, ld(n, OPERANDS), firsts, new, out, lanes + 16 * count)
    books = ld(n, Z)
    sto(books, at.SPENT, ld(books, at.SPENT) + ld(m, at.WORK) - work)
    sto(books, at.MISSED, ld(books, at.MISSED) + new)
    if 4 * ld(books, at.MISSED) > ld(n, Y):
        review(m, n, books)
    for i in range(new):
        entry = ld(n, X) + 4 * width * (ld32(hashes, i) & ld(n, Y))
        sto32(entry, 0, ld32(out, ld32(firsts, i)))
        for j in range(1, width):
            sto32(entry, j, ld32(ld(keys, j), ld32(firsts, i)))
    for i in range(count):
        sto32(out, ld32(lanes, i), ld32(out, ld32(twins, i)))


def review(m: int, n: int, books: int) -> None:
    """The dearer a miss, the larger the table may become."""
    each = div(ld(books, at.SPENT), ld(books, at.MISSED))
    saved = each * (ld(books, at.ASKED) - ld(books, at.MISSED))
    if ld(n, Y) + 1 < at.FEW_RESULTS:
        enlarge(m, n)
    elif saved < ld(books, at.LOOKUP):
        sto(books, at.NAP, min(2 * ld(books, at.NAP) + 2, 64))
        sto(books, at.ASLEEP, ld(books, at.NAP) * ld(books, at.ASKED))
    elif ld(n, Y) + 1 < min(at.MOST_RESULTS, each << 9):
        if ld(books, at.SPENT) > ld(books, at.LOOKUP):
            enlarge(m, n)
    sto(books, at.ASKED, 0)
    sto(books, at.MISSED, 0)
    sto(books, at.SPENT, 0)
    sto(books, at.LOOKUP, 0)


def enlarge(m: int, n: int) -> None:
    """Four times as many entries, while there is room."""
    old = ld(n, X)
    count = ld(n, Y) + 1
    width = ld(n, COUNT)
    new = ld(m, at.ARENA)
    if new + 16 * width * count <= ld(m, at.ARENA_END):
        sto(n, X, new)
        sto(n, Y, 4 * count - 1)
        sto(m, at.ARENA, new + 16 * width * count)
        for i in range(count):
            if ld32(old, i * width):
                h = 0
                for j in range(1, width):
                    h = mixed(h, ld32(old, i * width + j))
                for j in range(width):
                    sto32(new, width * (lshr(h, 40) & ld(n, Y)) + j, ld32(old, i * width + j))
