"""Nodes that draw one random step of an action, without computing those of other actions.

As in TLC's simulator, the branches of a disjunction are tried in a random order until one has a
step; so are the elements of ``\\E``. The value of such a node is the number of that step in the
buffer as an integer, FALSE if there is none, or BAD. The choices of each lane are tried in *bands*
of growing size, so that the lanes that try the same branch do that together.

A walk must depend only on its seed and its number. The numbers of values depend on all that was
computed before, so elements are ordered by a *digest* of their contents.

Branches are therefore equally likely, but steps are not. A uniform choice among the steps would
have to compute all of them.
"""

from __future__ import annotations

from ...kernels.intrinsics import ld, ld32, lshr, mod, sto, sto32
from . import layout as at
from .control import evaluate_into_column, evaluate_node, evaluate_operand
from .layout import BAD, COLUMN, COUNT, FALSE, LANES, OPERANDS, SLOTS, WIDTH, Y, Z
from .loops import evaluate_loop_bodies
from .steps import evaluate_step_node, step_address
from .values import derived_cache_entry, item, items_equal, mix_hash, shape, size


def scramble_hash(h: int, x: int) -> int:
    h = mix_hash(h, x)
    h = mix_hash(0, h ^ lshr(h, 32))
    return h ^ lshr(h, 29)


def digest_value(m: int, v: int) -> int:
    """Return a hash of the contents of a value. Recent ones are cached in DERIVED."""
    if v & 1 or v < at.FIRST_VALUE:
        return v
    key = v << 32 | at.DIGEST_KEY
    entry = derived_cache_entry(m, key)
    if ld(entry, 0) != key:
        sto(entry, 1, digest_value_uncached(m, v))
        sto(entry, 0, key)
    return ld(entry, 1)


def digest_value_uncached(m: int, v: int) -> int:
    """The order within a set or a function follows the numbers of values, so it is ignored."""
    of = shape(m, v)
    total = min(of, at.FUNCTION)
    for i in range(size(m, v)):
        place = 0 if of == at.SET else i + 1
        if of > at.FUNCTION:
            place = digest_value(m, item(m, of, i))
        total += scramble_hash(scramble_hash(1, place), digest_value(m, item(m, v, i)))
    return scramble_hash(2, total)


def digest_rows(m: int, rows: int, count: int, digests: int) -> None:
    """Write a digest of each of some rows."""
    for i in range(count):
        h = 0
        for j in range(ld(m, WIDTH)):
            h = scramble_hash(h, digest_value(m, ld32(rows + ld(m, at.ROW_BYTES) * i, j)))
        sto(digests, i, h)


def random_word_for_lane(m: int, n: int, lane: int) -> int:
    """Return the random word of a lane's walk for this step, and the node with the number Z."""
    walk = ld32(ld(m, SLOTS + 2 * ld(m, WIDTH)), lane)
    return scramble_hash(ld(ld(m, at.STACK) + at.SALTS, walk), ld(n, Z))


def evaluate_draw_step_node(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """Record a step as ``evaluate_step_node`` does, unless the walk has rejected its target
    already. Rejected steps are linked through the place of their parent, with their numbers plus
    1."""
    first = ld(m, at.STEPS_USED)
    width = ld(m, WIDTH)
    sto(m, at.FAILED, 0)
    evaluate_step_node(m, n, lanes, count, out, free)
    for i in range(count):
        v = BAD
        if first + i < ld(m, at.STEPS_USED):
            row = step_address(m, first + i)
            v = 2 * (first + i) + 1
            rejected = ld32(ld(m, at.STACK) + at.REJECTED, ld32(row, -2))
            while rejected:
                v = FALSE if items_equal(row, step_address(m, rejected - 1), width) else v
                rejected = ld32(step_address(m, rejected - 1), -2)
            for j in range(width * ld(m, at.FAILED)):
                v = v if ld32(row, j) else BAD
        sto32(out, ld32(lanes, i), v)


def list_all_steps_of_action(m: int, action: int, lanes: int, count: int, free: int) -> int:
    """Append all steps of an action to the buffer, and their numbers to ORDER. Return whether they
    could be computed."""
    first = ld(m, at.STEPS_USED)
    sto(m, at.FAILED, 0)
    evaluate_node(m, action, lanes, count, free, free + COLUMN)
    if ld(m, at.FAILED):
        sto(m, at.STEPS_USED, first)
        return 0
    listed = ld(ld(m, at.STACK) + at.UNTAKEN, 0)
    for step in range(first, ld(m, at.STEPS_USED)):
        sto32(ld(m, at.ORDER), listed + step - first, step)
    sto(ld(m, at.STACK) + at.UNTAKEN, 0, listed + ld(m, at.STEPS_USED) - first)
    return 1


def evaluate_draw_action_node(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """The step that the first operand draws. Where there is one, the second lists all steps of the
    same action, to be checked."""
    evaluate_into_column(m, ld(n, OPERANDS), lanes, count, out, free)
    enabled = 0
    for i in range(count):
        sto32(free, enabled, ld32(lanes, i))
        enabled += ld32(out, ld32(lanes, i)) & 1
    if not list_all_steps_of_action(m, ld(n, OPERANDS + 1), free, enabled, free + COLUMN):
        for i in range(enabled):
            if not list_all_steps_of_action(m, ld(n, OPERANDS + 1), free + 4 * i, 1, free + COLUMN):
                sto32(out, ld32(free, i), BAD)


def list_branches_by_random_rank(
    m: int, n: int, lanes: int, count: int, low: int, high: int, ends: int
) -> None:
    """Append each lane, below the rank, to the lists of the branches whose ranks are in a band.
    The ranks of a lane are a random affine permutation modulo the prime Y."""
    prime = ld(n, Y)
    for i in range(count):
        lane = ld32(lanes, i)
        h = random_word_for_lane(m, n, lane)
        stride = 1 + (lshr(h, 32) * (prime - 1) >> 32)
        branch = (h & 0xFFFFFFFF) * prime >> 32
        if low:
            branch = mod(branch + low * stride, prime)
        for rank in range(low, min(high, prime)):
            if branch < ld(n, COUNT):
                sto32(ld(ends, branch), 0, rank * LANES + lane)
                sto(ends, branch, ld(ends, branch) + 4)
            branch += stride
            branch -= prime * (branch >= prime)


def evaluate_draw_branch_node(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """The value of the first operand that is not FALSE, in a random order for each lane."""
    left = free
    best = left + COLUMN
    chosen = best + COLUMN
    ranks = chosen + COLUMN
    ends = ranks + COLUMN
    lists = ends + 8 * ld(n, COUNT)
    after = lists + ld(n, COUNT) * COLUMN
    for i in range(count):
        sto32(left, i, ld32(lanes, i))
        sto32(out, ld32(lanes, i), FALSE)
        sto32(best, ld32(lanes, i), ld(n, Y))
    low = 0
    while count and low < ld(n, Y):
        for j in range(ld(n, COUNT)):
            sto(ends, j, lists + j * COLUMN)
        list_branches_by_random_rank(m, n, left, count, low, 3 * low + 1, ends)
        for j in range(ld(n, COUNT)):
            tried = 0
            for i in range(ld(ends, j) - lists - j * COLUMN >> 2):
                entry = ld32(lists + j * COLUMN, i)
                sto32(chosen, tried, entry & LANES - 1)
                sto32(ranks, tried, entry >> at.LANE_BITS)
                tried += entry >> at.LANE_BITS < ld32(best, entry & LANES - 1)
            found = evaluate_node(m, ld(n, OPERANDS + j), chosen, tried, after, after + COLUMN)
            for i in range(tried):
                lane = ld32(chosen, i)
                if ld32(found, lane) != FALSE:
                    sto32(out, lane, ld32(found, lane))
                    sto32(best, lane, ld32(ranks, i))
        before = count
        count = 0
        for i in range(before):
            sto32(left, count, ld32(left, i))
            count += ld32(out, ld32(left, i)) == FALSE
        low = 3 * low + 1


def try_elements_by_random_rank(
    m: int, n: int, over: int, lanes: int, count: int, low: int, out: int, free: int
) -> None:
    """Try the elements whose priorities are in the band that begins at the rank ``low``, for as
    many lanes at a time as fit. Each lane keeps the result with the least priority."""
    best = free
    elements = best + COLUMN
    done = 0
    while done < count:
        room = max(at.MOST_ELEMENTS, size(m, ld32(over, ld32(lanes, done))))
        owners = elements + 4 * room + at.SLACK
        priorities = owners + 4 * room + at.SLACK
        found = priorities + 4 * room + at.SLACK
        total = 0
        while done < count and total + size(m, ld32(over, ld32(lanes, done))) <= room:
            lane = ld32(lanes, done)
            s = ld32(over, lane)
            salt = random_word_for_lane(m, n, lane)
            for j in range(size(m, s)):
                priority = lshr(scramble_hash(salt, digest_value(m, item(m, s, j))), 33)
                rank = priority * size(m, s) >> 31
                sto32(elements, total, item(m, s, j))
                sto32(owners, total, lane)
                sto32(priorities, total, priority)
                total += (rank >= low) & (rank <= 3 * low)
            done += 1
        evaluate_loop_bodies(m, n, elements, owners, total, found)
        for i in range(total):
            lane = ld32(owners, i)
            is_first = (ld32(out, lane) == FALSE) | (ld32(priorities, i) < ld32(best, lane))
            if is_first & (ld32(found, i) != FALSE):
                sto32(out, lane, ld32(found, i))
                sto32(best, lane, ld32(priorities, i))


def evaluate_draw_element_node(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """The first value of the body that is not FALSE, in a random order of the elements for each
    lane. The operands, X and Y are those of a loop."""
    over = evaluate_operand(m, n, 0, lanes, count, free)
    left = free + COLUMN
    busy = 0
    for i in range(count):
        lane = ld32(lanes, i)
        is_set = shape(m, ld32(over, lane)) == at.SET
        sto32(out, lane, FALSE * is_set)
        sto32(left, busy, lane)
        busy += is_set and size(m, ld32(over, lane)) > 0
    low = 0
    while busy:
        try_elements_by_random_rank(m, n, over, left, busy, low, out, left + COLUMN)
        low = 3 * low + 1
        before = busy
        busy = 0
        for i in range(before):
            lane = ld32(left, i)
            sto32(left, busy, lane)
            busy += (ld32(out, lane) == FALSE) & (size(m, ld32(over, lane)) > low)
