"""Choose the steps of many random walks at once.

A walk must depend only on its seed and its number. The numbers of values depend on all that was
computed before, so a step is drawn by a *digest* of its contents: the walk takes the step whose
digest, mixed with the walk's own random number, is least.

``w`` is the address of the words that describe the walks: see WALKS in the layout.
"""

from __future__ import annotations

from . import layout as at
from .layout import WIDTH
from .threads import main_thread
from .values import copy, item, mix_hash, shape, size
from .words import ld, ld8, ld32, lshr, st8, sto, sto32


def scramble(h: int, x: int) -> int:
    h = mix_hash(h, x)
    h = mix_hash(0, h ^ lshr(h, 32))
    return h ^ lshr(h, 29)


def digest_of(w: int, v: int) -> int:
    return v if v & 1 or v < at.FIRST_VALUE else ld(ld(w, at.DIGESTS), v >> 1)


def digest_new_values(m: int, w: int) -> None:
    """Compute the digests of the values made since the last call. The parts of a value are older
    than the value. The order within a set or a function follows their numbers, so it is ignored."""
    v = max(ld(w, at.DIGESTED), at.FIRST_VALUE)
    while v < ld(main_thread(m), at.HEAP_USED):
        of = shape(m, v)
        total = min(of, at.FUNCTION)
        for i in range(size(m, v)):
            place = 0 if of == at.SET else i + 1
            if of > at.FUNCTION:
                place = digest_of(w, item(m, of, i))
            total += scramble(scramble(1, place), digest_of(w, item(m, v, i)))
        sto(ld(w, at.DIGESTS), v >> 1, scramble(2, total))
        v = v + size(m, v) + 3 & -2
    sto(w, at.DIGESTED, v)


def digest_records(m: int, w: int) -> None:
    """Write the digest of each record's state and action in the place of its hash."""
    digest_new_values(m, w)
    for i in range(ld(m, at.RECORDS_USED)):
        record = ld(m, at.RECORDS) + ld(m, at.RECORD_BYTES) * i
        tail = record + ld(m, at.ROW_BYTES)
        h = ld32(tail, 3)
        for j in range(ld(m, WIDTH)):
            h = scramble(h, digest_of(w, ld32(record, j)))
        sto(tail, 0, h)


def draw_steps(m: int, w: int, step: int) -> int:
    """For each walk that is WAITING, copy the record to DRAWN that has the least priority above the
    one that it drew last. Records are sorted by walk. Return how many are drawn."""
    record_bytes = ld(m, at.RECORD_BYTES)
    tails = ld(m, at.RECORDS) + ld(m, at.ROW_BYTES)
    drawn = 0
    i = 0
    while i < ld(m, at.RECORDS_USED):
        walk = ld32(tails + record_bytes * i, 2)
        salt = scramble(ld(ld(w, at.SEEDS), walk), step)
        floor = ld(ld(w, at.FLOORS), walk)
        best = -1
        least = 1 << 62
        while i < ld(m, at.RECORDS_USED) and ld32(tails + record_bytes * i, 2) == walk:
            priority = lshr(scramble(salt, ld(tails + record_bytes * i, 0)), 3) + 1
            if floor < priority < least:
                best = i
                least = priority
            i += 1
        if best >= 0 and ld8(ld(w, at.WAITING), walk):
            sto(ld(w, at.FLOORS), walk, least)
            record = ld(m, at.RECORDS) + record_bytes * best
            copy(ld(w, at.DRAWN) + record_bytes * drawn, record, record_bytes >> 2)
            drawn += 1
    return drawn


def take_drawn(m: int, w: int, count: int, rows: int, alive: int) -> int:
    """Count the DRAWN steps, and move each walk whose VERDICT is inside the constraints to its new
    row. Those records stay in DRAWN, and the others go to REJECTED. Return how many stay."""
    record_bytes = ld(m, at.RECORD_BYTES)
    row_bytes = ld(m, at.ROW_BYTES)
    taken = 0
    for i in range(count):
        record = ld(w, at.DRAWN) + record_bytes * i
        walk = ld32(record + row_bytes, 2)
        action = ld32(record + row_bytes, 3)
        sto(ld(w, at.STEP_COUNTS), action, ld(ld(w, at.STEP_COUNTS), action) + 1)
        to = ld(w, at.REJECTED) + record_bytes * (i - taken)
        if ld8(ld(w, at.DRAWN_VERDICTS), i) == at.IS_INSIDE:
            to = ld(w, at.DRAWN) + record_bytes * taken
            taken += 1
            st8(ld(w, at.WAITING), walk, 0)
            sto32(alive, walk, 0)
            for j in range(row_bytes >> 3):
                sto(rows + row_bytes * walk, j, ld(record, j))
        for j in range(record_bytes >> 3):
            sto(to, j, ld(record, j))
    return taken


def note_first_visits(m: int, w: int, count: int) -> None:
    """The hashes of the DRAWN records have been replaced by the numbers of their states. Give a
    walk the weight 1 if it is the first to expand its state, and note that it is EXPANDED."""
    for i in range(count):
        tail = ld(w, at.DRAWN) + ld(m, at.RECORD_BYTES) * i + ld(m, at.ROW_BYTES)
        st8(ld(m, at.WEIGHTS), ld32(tail, 2), 1 - ld8(ld(w, at.EXPANDED), ld(tail, 0)))
        st8(ld(w, at.EXPANDED), ld(tail, 0), 1)
