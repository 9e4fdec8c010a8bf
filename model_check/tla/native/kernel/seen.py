"""The packed states that are SEEN: a table to which all threads add without a lock.

It has LINES of eight words, each filled from its start; a full one goes on in the next. An entry is
a whole key, the least image of a state. Its tag is the least **stamp** of the steps that have led
there. Stamps rise with the level and the action, so CREDITS, the number of entries with each stamp,
does not depend on the order of steps.
"""

from __future__ import annotations

from . import layout as at
from .codes import imaged, scratch
from .layout import BUSY, PRESENT, TAG
from .threads import place_of
from .values import mixed
from .words import (
    ctz,
    div,
    ld,
    ld32,
    lshr,
    near8,
    open8,
    prefetch,
    publish,
    published,
    replaced,
    sto,
    sto32,
    summon,
)


def line_of(first: int, key: int, lines: int, w: int) -> int:
    h = mixed(0, first >> at.TAG_BITS)
    if w > 1:
        for j in range(1, w):
            h = mixed(h ^ lshr(h, 32), ld(key, j))
    return lshr(mixed(0, h ^ lshr(h, 32)), 32) * lines >> 32


def rest_differs(entry: int, key: int, w: int) -> int:
    differs = 0
    if w > 1:
        for j in range(1, w):
            differs |= ld(entry, j) ^ ld(key, j)
    return differs


def write_key(key: int, images: int, step: int, stamp: int, w: int, span: int) -> int:
    """That of the state after a step; its first word."""
    first = ld(images, 0) ^ ld(step, 0) | TAG
    best = 0
    if span > w:
        k = w
        while k < span:
            other = ld(images, k) ^ ld(step, k) | TAG
            if w > 1:
                a = other
                b = first
                j = 1
                while a == b and j < w:
                    a = ld(images, k + j) ^ ld(step, k + j)
                    b = ld(images, best + j) ^ ld(step, best + j)
                    j += 1
                best = k if a < b else best
            first = min(first, other)
            k += w
    if w > 1:
        for j in range(1, w):
            sto(key, j, ld(images, best + j) ^ ld(step, best + j))
    first = first ^ TAG | PRESENT | stamp
    sto(key, 0, first)
    return first


def is_new(m: int, key: int, line: int, w: int) -> int:
    """Add a key, or lower its stamp. An entry of several words is BUSY while it is written."""
    first = ld(key, 0)
    counts = scratch(m, at.CREDITS)
    table = ld(m, at.SEEN)
    end = table + 64 * ld(m, at.LINES)
    entry = table + 64 * line
    if w == 1:
        places = open8(entry, first, TAG)
        while not places:
            entry = table if entry + 64 == end else entry + 64
            places = open8(entry, first, TAG)
        entry += 8 * ctz(places)
    while True:
        entry = table if entry == end else entry
        old = published(entry, 0)
        if not old:
            if replaced(entry, 0, BUSY if w > 1 else first):
                if w > 1:
                    for j in range(1, w):
                        sto(entry, j, ld(key, j))
                    publish(entry, 0, first)
                break
        elif (old ^ first) & ~TAG or rest_differs(entry, key, w):
            entry += 8 * w * (old != BUSY)
        elif old <= first:
            return 0
        elif replaced(entry, old, first):
            sto(counts, old & TAG, ld(counts, old & TAG) - 1)
            break
    sto(counts, first & TAG, ld(counts, first & TAG) + 1)
    return not old


def news_of(m: int, count: int, w: int) -> int:
    table = ld(m, at.SEEN)
    keys = scratch(m, at.SOUGHT)
    lines = scratch(m, at.HOMES)
    news = scratch(m, at.NEWS)
    starts = div(255, (1 << w) - 1)
    new = 0
    for part in range(count + 127 >> 7):
        unsure = new
        for i in range(128 * part, min(128 * part + 128, count)):
            summon(table + 64 * ld32(lines, i + at.AHEAD))
            line = table + 64 * ld32(lines, i)
            first = ld(keys, w * i)
            found = near8(line, first & ~TAG, first & TAG)
            if w > 1:
                found &= starts
                found *= not rest_differs(line + 8 * (ctz(found) & 7), keys + 8 * w * i, w)
            sto32(news, unsure, i)
            unsure += not found
        for k in range(new, unsure):
            line = table + 64 * ld32(lines, ld32(news, k))
            prefetch(line, 8 * (ld(line, 8 - w) != 0))
        for k in range(new, unsure):
            i = ld32(news, k)
            sto32(news, new, i)
            new += is_new(m, keys + 8 * w * i, ld32(lines, i), w)
    return new


def sighted(m: int, count: int) -> int:
    """Add the keys that are SOUGHT, whose lines are the HOMES. List the NEWS, and count them."""
    w = ld(m, at.WORDS)
    return news_of(m, count, 1) if w == 1 else news_of(m, count, w)


def file_away(m: int) -> None:
    """Let all lanes be seen, and count for no action."""
    w = ld(m, at.WORDS)
    span = ld(m, at.SPAN)
    images = imaged(m)
    for i in range(ld(m, at.SHOWN_COUNT)):
        key = scratch(m, at.SOUGHT) + 8 * w * i
        first = write_key(key, images + 8 * span * i, scratch(m, at.NO_FLIPS), 0, w, span)
        sto32(scratch(m, at.HOMES), i, line_of(first, key, ld(m, at.LINES), w))
    sighted(m, ld(m, at.SHOWN_COUNT))


def unstamp(m: int) -> None:
    """The same for the whole table."""
    table = ld(m, at.SEEN)
    w = ld(m, at.WORDS)
    for i in range(div(8 * ld(m, at.LINES), w)):
        sto(table, w * i, ld(table, w * i) & ~TAG)


def border(m: int, thread: int) -> int:
    """Where a thread's part of the FORMER table begins: after a line that is not full. So no two
    threads write to one line of a table that is some times as large."""
    lines = ld(m, at.FORMER_LINES)
    line = div(lines * thread, ld(m, at.THREADS))
    while ld(ld(m, at.FORMER) + 64 * (line - 1 & lines - 1), 8 - ld(m, at.WORDS)):
        line += 1
    return line


def move(m: int, _: int) -> None:
    """The task of copying the FORMER table."""
    w = ld(m, at.WORDS)
    table = ld(m, at.SEEN)
    lines = ld(m, at.LINES)
    last = ld(m, at.FORMER_LINES) - 1
    filled = scratch(m, at.HOMES)  # the next place in some recent lines
    for i in range(256):
        sto(filled, i, -1)
    for old in range(border(m, place_of(m)), border(m, place_of(m) + 1)):
        key = ld(m, at.FORMER) + 64 * (old & last)
        end = key + 64
        while key < end and ld(key, 0):
            line = line_of(ld(key, 0), key, lines, w)
            hint = ld(filled, line & 255)
            place = hint if hint >> 3 == line else 8 * line
            while ld(table, place):
                place = place + w & 8 * lines - 1
            sto(filled, line & 255, place + w)
            for j in range(w):
                sto(table, place + j, ld(key, j))
            key += 8 * w


def touch(m: int, _: int) -> None:
    """The task of getting the pages of a new table: one that is read first is faulted in twice."""
    pages = div(ld(m, at.LINES) >> 6, ld(m, at.THREADS))
    for page in range(pages * place_of(m), pages * (place_of(m) + 1)):
        sto(ld(m, at.SEEN), 512 * page, 0)
