"""Memoising nodes.

The node's first operand is a function of the others, its keys. X is the offset of its bookkeeping
in THREAD_LOCAL. The TABLE has MASK + 1 entries, each a result and its keys; a later entry replaces
an earlier one. A table that saves less work than it costs is suspended for a while.

A larger table helps only with keys that were replaced, not with new ones. To tell them apart, a
sample of the missed keys leaves its hashes in MISSED_KEYS, which remembers further back than any
table (set sampling with shadow tags).
"""

from __future__ import annotations

from ...kernels.address_intrinsics import load_acquire, prefetch_l2, store_release
from ...kernels.intrinsics import div, ld, ld32, lshr, sto, sto32
from . import layout as at
from .control import evaluate_into_column, evaluate_operands
from .lane_filters import lanes_equal_to
from .layout import BAD, COUNT, OPERANDS, X
from .threads import main_thread_registers
from .values import copy, mix_hash


def look_up_single_key(header: int, key: int, lanes: int, count: int, out: int, to: int) -> int:
    """Like ``look_up_memoised_results``, for one key. An entry is one word, so other threads may
    read it."""
    mask = load_acquire(header, at.MASK)
    table = load_acquire(header, at.TABLE)
    for i in range(count if mask >= at.PREFETCHED_RESULTS else 0):
        prefetch_l2(table + 8 * (lshr(mix_hash(0, ld32(key, ld32(lanes, i))), 40) & mask))
    missed = 0
    for i in range(count):
        lane = ld32(lanes, i)
        a = ld32(key, lane)
        entry = load_acquire(table, lshr(mix_hash(0, a), 40) & mask) ^ a << 32
        entry &= lshr(entry, 32) - 1 >> 63  # a comparison would become a jump
        sto32(out, lane, entry)
        missed |= entry - 1
    return lanes_equal_to(out, BAD, lanes, count, to) if missed < 0 else 0


def look_up_in_other_threads(m: int, n: int, key: int, lanes: int, count: int, out: int) -> int:
    """Take results from the tables of other threads, and return how many lanes remain."""
    for i in range(ld(m, at.THREADS)):
        other = main_thread_registers(m) + i * at.THREAD
        header = ld(other, at.THREAD_LOCAL) + ld(n, X)
        if other != m and load_acquire(header, at.MASK):
            count = look_up_single_key(header, key, lanes, count, out, lanes)
    return count


def look_up_memoised_results(
    header: int, width: int, keys: int, lanes: int, count: int, out: int, to: int
) -> int:
    """List and count the lanes whose results are not known. Specialised for widths 3 to 5.

    The entries are prefetched, then compared, and then the lanes are listed: so no address waits
    for a table entry.
    """
    table = ld(header, at.TABLE)
    mask = ld(header, at.MASK)
    first = ld(keys, 1)
    second = ld(keys, 2)
    third = ld(keys, 3)
    fourth = ld(keys, 4)
    for i in range(count):
        lane = ld32(lanes, i)
        h = mix_hash(mix_hash(0, ld32(first, lane)), ld32(second, lane))
        h = mix_hash(h, ld32(third, lane)) if width > 3 else h
        h = mix_hash(h, ld32(fourth, lane)) if width > 4 else h
        if width > 5:  # unlike the empty loop, this test is removed from specialised code
            for j in range(5, width):
                h = mix_hash(h, ld32(ld(keys, j), lane))
        place = width * (lshr(h, 40) & mask)
        sto32(to, i, place)
        prefetch_l2(table + 4 * place)
    missed = 0
    for i in range(count):
        lane = ld32(lanes, i)
        entry = table + 4 * ld32(to, i)
        differs = ld32(entry, 1) ^ ld32(first, lane)
        differs |= ld32(entry, 2) ^ ld32(second, lane)
        differs |= ld32(entry, 3) ^ ld32(third, lane) if width > 3 else 0
        differs |= ld32(entry, 4) ^ ld32(fourth, lane) if width > 4 else 0
        if width > 5:
            for j in range(5, width):
                differs |= ld32(entry, j) ^ ld32(ld(keys, j), lane)
        v = ld32(entry, 0) & (differs & 0xFFFFFFFF) - 1 >> 63
        sto32(out, lane, v)
        missed |= (v & 0xFFFFFFFF) - 1
    return lanes_equal_to(out, BAD, lanes, count, to) if missed < 0 else 0


def evaluate_memo_node(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    header = ld(m, at.THREAD_LOCAL) + ld(n, X)
    if ld(header, at.SUSPENDED_LANES) > 0:
        sto(header, at.SUSPENDED_LANES, ld(header, at.SUSPENDED_LANES) - count)
        evaluate_into_column(m, ld(n, OPERANDS), lanes, count, out, free)
        return
    if not ld(header, at.TABLE):
        sto(header, at.TABLE, header + 8 * at.MEMO_HEADER)
        store_release(header, at.MASK, at.FIRST_RESULTS - 1)
    width = ld(n, COUNT)
    work = ld(m, at.WORK)
    to = evaluate_operands(m, n, 1, lanes, count, free)
    if width == 2:
        missed = look_up_single_key(header, ld(free, 1), lanes, count, out, to)
    elif width == 3:
        missed = look_up_memoised_results(header, 3, free, lanes, count, out, to)
    elif width == 4:
        missed = look_up_memoised_results(header, 4, free, lanes, count, out, to)
    else:
        missed = look_up_memoised_results(header, max(width, 5), free, lanes, count, out, to)
    sto(
        m,
        at.WORK,
        ld(m, at.WORK) + count * (width + (ld(header, at.MASK) > 1 << 15)) + missed * (8 + width),
    )
    sto(header, at.LOOKUP, ld(header, at.LOOKUP) + ld(m, at.WORK) - work)
    sto(header, at.ASKED, ld(header, at.ASKED) + count)
    if missed:
        compute_and_memoise(m, n, free, to, missed, out)


def compute_and_memoise(m: int, n: int, keys: int, lanes: int, count: int, out: int) -> None:
    """Compute the missing results, once for all lanes with equal keys, which LANE_BY_KEY finds."""
    width = ld(n, COUNT)
    firsts = lanes + 4 * count
    hashes = firsts + 4 * count
    equal_lanes = hashes + 4 * count
    new = 0
    for i in range(count):
        lane = ld32(lanes, i)
        h = 0
        for j in range(1, width):
            h = mix_hash(h, ld32(ld(keys, j), lane))
        sto32(firsts, new, lane)
        sto32(hashes, new, lshr(h, 32))
        place = lshr(h, 40) & (4 * at.LANES - 1)
        k = min(ld32(ld(m, at.LANE_BY_KEY), place), new)
        differs = 0
        for j in range(1, width):
            differs |= ld32(ld(keys, j), lane) ^ ld32(ld(keys, j), ld32(firsts, k))
        k += (new - k) * (differs != 0)
        sto32(ld(m, at.LANE_BY_KEY), place, k)
        sto32(equal_lanes, i, ld32(firsts, k))
        new += k == new
    work = ld(m, at.WORK)
    header = ld(m, at.THREAD_LOCAL) + ld(n, X)
    unknown = lanes + 16 * count
    copy(unknown, firsts, new)
    left = look_up_in_other_threads(m, n, ld(keys, 1), unknown, new, out) if width == 2 else new
    evaluate_into_column(m, ld(n, OPERANDS), unknown, left, out, unknown + at.COLUMN)
    sto(header, at.SPENT, ld(header, at.SPENT) + ld(m, at.WORK) - work)
    sto(header, at.MISSED, ld(header, at.MISSED) + new)
    sto(header, at.REPEATED, ld(header, at.REPEATED) + estimate_repeated_misses(m, n, hashes, new))
    if 4 * ld(header, at.MISSED) > ld(header, at.MASK):
        enlarge_or_suspend_table(m, n, header)
    for i in range(new):
        entry = ld(header, at.TABLE) + 4 * width * (ld32(hashes, i) >> 8 & ld(header, at.MASK))
        lane = ld32(firsts, i)
        if width == 2:
            store_release(entry, 0, ld32(ld(keys, 1), lane) << 32 | ld32(out, lane) & 0xFFFFFFFF)
        else:
            sto32(entry, 0, ld32(out, lane))
            for j in range(1, width):
                sto32(entry, j, ld32(ld(keys, j), lane))
    for i in range(count if new < count else 0):
        sto32(out, ld32(lanes, i), ld32(out, ld32(equal_lanes, i)))


def estimate_repeated_misses(m: int, n: int, hashes: int, count: int) -> int:
    """Estimate how many of some missed keys the node has missed before."""
    repeated = 0
    for i in range(count):
        if not ld32(hashes, i) & at.MISS_SAMPLING - 1:
            h = mix_hash(ld(n, X) << 32, ld32(hashes, i))
            place = lshr(h, 64 - at.MISSED_KEY_BITS)
            repeated += ld32(ld(m, at.MISSED_KEYS), place) == ld32(hashes, i)
            sto32(ld(m, at.MISSED_KEYS), place, ld32(hashes, i))
    return repeated * at.MISS_SAMPLING


def enlarge_or_suspend_table(m: int, n: int, header: int) -> None:
    """Enlarge or suspend the table. The more a miss costs, the larger it may become."""
    each = div(ld(header, at.SPENT), ld(header, at.MISSED))
    saved = each * (ld(header, at.ASKED) - ld(header, at.MISSED))
    is_too_small = 4 * ld(header, at.REPEATED) > ld(header, at.MISSED)
    if ld(header, at.MASK) + 1 < (at.FEW_RESULTS if is_too_small else at.FEWEST_RESULTS):
        enlarge_table(m, n, header)
    elif saved < ld(header, at.LOOKUP):
        if ld(header, at.ASKED) < at.SHORTEST_TRIAL:
            return
        sto(header, at.SUSPENSION_FACTOR, min(2 * ld(header, at.SUSPENSION_FACTOR) + 2, 64))
        sto(header, at.SUSPENDED_LANES, ld(header, at.SUSPENSION_FACTOR) * ld(header, at.ASKED))
    elif ld(header, at.MASK) + 1 < min(at.MOST_RESULTS, each << 9):
        is_useful = is_too_small and ld(header, at.SPENT) > ld(header, at.LOOKUP)
        if is_useful and can_afford_table_bytes(m, 16 * ld(n, COUNT) * ld(header, at.MASK)):
            enlarge_table(m, n, header)
    sto(header, at.ASKED, 0)
    sto(header, at.MISSED, 0)
    sto(header, at.REPEATED, 0)
    sto(header, at.SPENT, 0)
    sto(header, at.LOOKUP, 0)


def can_afford_table_bytes(m: int, size: int) -> int:
    """Whether the work so far justifies this many more bytes of tables."""
    used = ld(m, at.ARENA) - ld(m, at.THREAD_LOCAL) - at.MOST_OWNED
    return used + size <= at.FIRST_ARENA + div(ld(m, at.WORK), at.WORK_PER_BYTE)


def enlarge_table(m: int, n: int, header: int) -> None:
    """Quadruple the number of entries, if there is room."""
    old = ld(header, at.TABLE)
    count = ld(header, at.MASK) + 1
    width = ld(n, COUNT)
    new = ld(m, at.ARENA)
    if new + 16 * width * count <= ld(m, at.ARENA_END):
        sto(m, at.ARENA, new + 16 * width * count)
        for i in range(count):
            if ld32(old, i * width):
                h = 0
                for j in range(1, width):
                    h = mix_hash(h, ld32(old, i * width + j))
                for j in range(width):
                    sto32(new, width * (lshr(h, 40) & 4 * count - 1) + j, ld32(old, i * width + j))
        store_release(header, at.TABLE, new)
        store_release(header, at.MASK, 4 * count - 1)
