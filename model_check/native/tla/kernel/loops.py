"""Loop nodes. The elements of all lanes become the lanes of the body.

So a few large sets use the lanes as well as many small ones. The first operand is iterated over,
and the second is the body. X is the slot of the element. Y lists the other slots that the body
reads, after their number. The low byte of Z says how the results are combined, and the bits above
it which kinds of value may be iterated over.

The loop of an action may have a third operand, a loop whose body is the guard of that action.
"""

from __future__ import annotations

from ...kernels.intrinsics import ld, ld32, sto, sto32
from . import layout as at
from .comparability import is_unsortable_set, prefetch_sets
from .control import evaluate_into_column, evaluate_node, evaluate_operand
from .lane_filters import lanes_equal_to, lanes_not_equal_to
from .layout import BAD, COLUMN, COUNT, FALSE, ITEMS, LANES, OPERANDS, TRUE, X, Y, Z
from .threads import thread_index
from .values import (
    copy,
    enqueue_draft,
    fill,
    function_shape_for_domain,
    intern_queued_drafts,
    item,
    items,
    kind,
    next_draft_address,
    reset_draft_queue,
    shape,
    size,
    sort_items_into_set,
    write_value_header,
)


def gather_lane_values(to: int, column: int, lanes: int, count: int) -> None:
    """List the values of a column in some lanes, four at a time."""
    i = 0
    while i + 4 <= count:
        sto32(to, i, ld32(column, ld32(lanes, i)))
        sto32(to, i + 1, ld32(column, ld32(lanes, i + 1)))
        sto32(to, i + 2, ld32(column, ld32(lanes, i + 2)))
        sto32(to, i + 3, ld32(column, ld32(lanes, i + 3)))
        i += 4
    for j in range(i, count):
        sto32(to, j, ld32(column, ld32(lanes, j)))


def evaluate_loop_bodies(m: int, n: int, elements: int, owners: int, total: int, out: int) -> None:
    """Evaluate the body for each element, with the bindings of the lane that owns it."""
    slots = ld(n, Y)
    saved = out + 4 * total + at.SLACK + 7 & -8
    columns = saved + 8 * ld(slots, 0)
    frame = ld(m, at.FRAME)
    before = ld(m, ld(n, X))
    sto(m, at.FRAME, 0)
    for j in range(ld(slots, 0)):
        sto(saved, j, ld(m, ld(slots, j + 1)))
    first = 0
    while first < total:
        count = min(total - first, LANES)
        free = columns
        for j in range(ld(slots, 0)):
            around = ld(saved, j)
            if ld32(owners, first) == ld32(owners, first + count - 1):
                fill(free, ld32(around, ld32(owners, first)), count)
            else:
                gather_lane_values(free, around, owners + 4 * first, count)
            sto(m, ld(slots, j + 1), free)
            free += COLUMN
        sto(m, ld(n, X), elements + 4 * first)
        evaluate_into_column(
            m, ld(n, OPERANDS + 1), ld(m, at.ALL_LANES), count, out + 4 * first, free
        )
        first += count
    for j in range(ld(slots, 0)):
        sto(m, ld(slots, j + 1), ld(saved, j))
    sto(m, ld(n, X), before)
    sto(m, at.FRAME, frame)
    sto(m, at.WORK, ld(m, at.WORK) + total * (2 + ld(slots, 0)))


def evaluate_loop_share_of_thread(
    m: int, n: int, elements: int, owners: int, total: int, out: int
) -> None:
    """Evaluate this thread's share of an action's choices, which all threads have listed alike."""
    least = ld(m, at.UNDIVIDED)
    mine = 0
    i = thread_index(m)
    while i < total:
        sto32(elements, mine, ld32(elements, i))
        sto32(owners, mine, ld32(owners, i))
        mine += 1
        i += ld(m, at.THREADS)
    sto(m, at.UNDIVIDED, 0)
    evaluate_loop_bodies(m, n, elements, owners, mine, out)
    sto(m, at.UNDIVIDED, least)


def reduce_quantifier(
    m: int, flags: int, elements: int, owners: int, total: int, found: int, out: int
) -> None:
    """Give each lane the first of its results that is not the neutral one."""
    what = flags & 255
    usual = TRUE if what == at.ALL else FALSE
    unusual = found + 4 * total
    while total:
        count = min(total, LANES)
        total -= count
        count = lanes_not_equal_to(found + 4 * total, usual, ld(m, at.ALL_LANES), count, unusual)
        while count:
            count -= 1
            i = total + ld32(unusual, count)
            v = ld32(found, i)
            if flags & at.STRICT:
                v *= ld32(out, ld32(owners, i)) != BAD
            sto32(out, ld32(owners, i), ld32(elements, i) if what == at.CHOOSE and v else v)


def collect_loop_results(
    m: int, what: int, over: int, lanes: int, count: int, found: int, out: int, queue: int
) -> None:
    """Build each lane's value from the results for its elements."""
    waiting = reset_draft_queue(queue)
    for i in range(count):
        lane = ld32(lanes, i)
        s = ld32(over, lane)
        to = next_draft_address(queue, waiting)
        if what < at.IMAGE:
            kept = 0
            elements = items(m, s)
            for j in range(size(m, s)):
                v = ld32(found, j)
                sto32(to + ITEMS, kept, ld32(elements, j) * (v >> 3))
                kept += v != FALSE
            write_value_header(to, shape(m, s), kept)
        else:
            copy(to + ITEMS, found, size(m, s))
            if what == at.IMAGE:
                sort_items_into_set(m, to, size(m, s))
            else:
                write_value_header(to, function_shape_for_domain(m, s), size(m, s))
        found += 4 * size(m, s)
        waiting = enqueue_draft(m, queue, waiting, lane, out)
    intern_queued_drafts(m, queue, waiting, out)


def filter_elements_by_guard(
    m: int, guard: int, elements: int, owners: int, total: int, found: int
) -> int:
    """Drop the elements for which the body of the loop ``guard`` is false, and count the others.
    That needs fewer bindings than the action that it guards."""
    evaluate_loop_bodies(m, guard, elements, owners, total, found)
    kept = 0
    for part in range(total + LANES - 1 >> at.LANE_BITS):
        first = LANES * part
        chosen = found + 4 * total + at.SLACK
        count = min(total - first, LANES)
        count = lanes_not_equal_to(found + 4 * first, FALSE, ld(m, at.ALL_LANES), count, chosen)
        for j in range(count):
            i = first + ld32(chosen, j)
            sto32(elements, kept, ld32(elements, i))
            sto32(owners, kept, ld32(owners, i))
            kept += 1
            if ld32(found, i) == BAD:
                sto(m, at.FAILED, 1)
    return kept


def run_loop_on_element_range(
    m: int, n: int, over: int, lanes: int, count: int, low: int, high: int, out: int, free: int
) -> None:
    """Run the loop for the elements from ``low`` to ``high``, in as many lanes at a time as fit."""
    what = ld(n, Z) & 255
    while count:
        room = max(at.MOST_ELEMENTS, min(size(m, ld32(over, ld32(lanes, 0))), high) - low)
        owners = free + 4 * room + at.SLACK
        total = 0
        taken = 0
        while taken < count:
            s = ld32(over, ld32(lanes, taken))
            more = min(size(m, s), high) - low
            if total + more > room:
                break
            copy(free + 4 * total, items(m, s) + 4 * low, more)
            fill(owners + 4 * total, ld32(lanes, taken), more)
            total += more
            taken += 1
        found = owners + 4 * total + at.SLACK
        if ld(n, COUNT) > 2:
            total = filter_elements_by_guard(m, ld(n, OPERANDS + 2), free, owners, total, found)
        if what == at.EACH and 0 < ld(m, at.UNDIVIDED) <= total:
            evaluate_loop_share_of_thread(m, n, free, owners, total, found)
        else:
            evaluate_loop_bodies(m, n, free, owners, total, found)
        if what > at.CHOOSE:
            collect_loop_results(
                m, what, over, lanes, taken, found, out, found + 4 * total + at.SLACK
            )
        elif what != at.EACH:
            reduce_quantifier(m, ld(n, Z), free, owners, total, found, out)
        lanes += 4 * taken
        count -= taken


def can_loop_over(m: int, flags: int, s: int, free: int) -> int:
    """Whether a loop takes a value. As in TLC, it must be possible to sort a set."""
    if not flags >> 8 + kind(m, s) & 1 or (flags & at.FEW and size(m, s) > at.MOST_STRICT):
        return 0
    return kind(m, s) != at.SET or not is_unsortable_set(m, s, free)


def evaluate_loop_node(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """Run a loop. One that may end early takes more and more elements at a time."""
    what = ld(n, Z) & 255
    over = evaluate_operand(m, n, 0, lanes, count, free)
    left = free + COLUMN
    usual = TRUE if what == at.ALL else at.DRAFT if what == at.CHOOSE else FALSE
    busy = 0
    s = BAD
    is_accepted = 0
    prefetch_sets(m, over, lanes, count)
    for i in range(count):
        lane = ld32(lanes, i)
        if ld32(over, lane) != s:
            s = ld32(over, lane)
            is_accepted = can_loop_over(m, ld(n, Z), s, left + COLUMN)
        if is_accepted:
            sto32(out, lane, usual)
            sto32(left, busy, lane)
            busy += (size(m, s) > 0) | (what > at.CHOOSE)
        else:
            sto32(out, lane, BAD)
            sto(m, at.FAILED, ld(m, at.FAILED) | (what == at.EACH))
    low = 0
    high = 32 if what == at.ALL else 4 if what in (at.ANY, at.CHOOSE) else at.LONGEST
    if ld(n, Z) & at.STRICT:
        high = at.LONGEST
    while busy:
        run_loop_on_element_range(m, n, over, left, busy, low, high, out, left + COLUMN)
        before = busy if high < at.LONGEST else 0
        busy = 0
        for i in range(before):
            lane = ld32(left, i)
            sto32(left, busy, lane)
            busy += (ld32(out, lane) == usual) & (size(m, ld32(over, lane)) > high)
        low = high
        high *= 4
    for i in range(count if what == at.CHOOSE else 0):
        if ld32(out, ld32(lanes, i)) == usual:
            sto32(out, ld32(lanes, i), BAD)


def evaluate_constant_loop_node(
    m: int, n: int, lanes: int, count: int, out: int, free: int
) -> None:
    """Run a quantifier or an action over a small constant set that is not empty, one element after
    the other. The lanes keep their numbers, so no bindings are copied."""
    what = ld(n, Z) & 255
    if what != at.EACH and count < at.FEWEST_SERIAL:
        evaluate_loop_node(m, n, lanes, count, out, free)
        return
    s = ld32(ld(m, ld(n, OPERANDS)), 0)
    before = ld(m, ld(n, X))
    sto(m, ld(n, X), free)
    left = free + COLUMN
    j = 0
    while count and j < size(m, s):
        first = ld32(lanes, 0)
        fill(free + 4 * first, item(m, s, j), ld32(lanes, count - 1) + 1 - first)
        if what == at.EACH:
            evaluate_node(m, ld(n, OPERANDS + 1), lanes, count, out, left)
        else:
            evaluate_into_column(m, ld(n, OPERANDS + 1), lanes, count, out, left + COLUMN)
            count = lanes_equal_to(out, TRUE if what == at.ALL else FALSE, lanes, count, left)
            lanes = left
        j += 1
    sto(m, ld(n, X), before)
