"""Merge the bisimilar local states of completed tables, and classify their messages.

The memories are those of :mod:`.local_steps`. ``classes`` has a half word for each local state: the
first member of its class. A node may always ignore its input, so an edge that sends nothing and
stays in its class is left out.

**Source** E. F. Moore, "Gedanken-experiments on Sequential Machines" (1956).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import local_steps_layout as at
    from .generated import Memory
    from .interned_sets import intern
    from .intrinsics import ctz, ld, ld32, sto, sto32
    from .local_steps import append_steps, describe_local, sort_edges


def list_merged_edges(
    r: Memory, g: Memory, s: Memory, t: Memory, classes: Memory, local: int
) -> int:
    """Write the edges from a local state to classes to ``t[ROW:]``, sorted. Return their end."""
    record = local * ld(r, at.RECORD)
    end = ld(r, at.ROW)
    is_outside = ld(r, ld(s, record + at.DESCRIPTION) + at.IS_OUTSIDE)
    segment = 0 if is_outside else ld(s, record + at.SEGMENTS)
    while segment:
        for i in range(ld(g, segment + 1)):
            edge = ld(g, segment + 2 + i)
            edge = edge & ~at.TARGET_MASK | ld32(classes, edge & at.TARGET_MASK)
            sto(t, end, edge)
            end += edge & (1 << at.COLUMN_SHIFT) - 1 != ld32(classes, local)
        sto(r, at.COST, ld(r, at.COST) + ld(g, segment + 1))
        segment = ld(g, segment)
    return sort_edges(t, ld(r, at.ROW), end)


def refine(
    r: Memory, g: Memory, s: Memory, t: Memory, q: Memory, old: Memory, new: Memory, is_first: int
) -> int:
    """Split the classes once, from the ``r[LISTED]``-th local state on. The heap ``q`` gets a block
    for each class. The first round compares the descriptions of all images, so that each
    permutation maps classes to classes."""
    size = ld(r, at.RECORD)
    row = ld(r, at.ROW)
    for i in range(ld(r, at.LISTED), ld(r, at.REACHED)):
        local = ld(s, i * size + at.IN_ORDER)
        end = row + ld(r, at.TURNS)
        if is_first:
            for turn in range(ld(r, at.TURNS)):
                image = ld(s, local * size + at.IMAGES + turn) - 1
                sto(t, row + turn, ld(r, ld(s, image * size + at.DESCRIPTION)))
        else:
            end = list_merged_edges(r, g, s, t, old, local)
        sto(t, end, ld32(old, local))
        block = intern(q, t, row, end + 1 - row)
        if block == 0:
            sto(r, at.LISTED, i)
            return 0
        if ld(q, block + 1) == 0:
            sto(q, block + 1, local + 1)
        sto32(new, local, ld(q, block + 1) - 1)
    return 1


def group_columns(r: Memory, t: Memory, q: Memory, end: int, groups: Memory, place: int) -> int:
    """Give each column in ``groups[place:]`` the first one with the same edges in
    ``t[ROW:end]``."""
    i = ld(r, at.ROW)
    while i < end:
        first = i
        column = ld(t, i) >> at.COLUMN_SHIFT
        while i < end and ld(t, i) >> at.COLUMN_SHIFT == column:
            sto(t, i, ld(t, i) & (1 << at.COLUMN_SHIFT) - 1)
            i += 1
        if column:
            block = intern(q, t, first, i - first)
            if block == 0:
                return 0
            if ld(q, block + 1) < place:
                sto(q, block + 1, place + column)
            sto32(groups, place + column, ld(q, block + 1) - place)
    return 1


def group_messages(
    r: Memory,
    g: Memory,
    s: Memory,
    t: Memory,
    q: Memory,
    classes: Memory,
    groups: Memory,
    width: int,
) -> int:
    """Group the messages of each class within the bounds by their immediate effect. A class has a
    place in ``groups``, with a half word for each column."""
    place = 1
    for i in range(ld(r, at.REACHED)):
        local = ld(s, i * ld(r, at.RECORD) + at.IN_ORDER)
        record = local * ld(r, at.RECORD)
        sto(s, record + at.PLACE, 0)
        is_outside = ld(r, ld(s, record + at.DESCRIPTION) + at.IS_OUTSIDE)
        if ld32(classes, local) == local and is_outside == 0:
            sto(s, record + at.PLACE, place)
            sto(s, record + at.SPLIT_AT, 1)
            sto(s, record + at.READ_AT, 0)
            if i >= ld(r, at.LISTED):
                sto(r, at.LISTED, i)
                end = list_merged_edges(r, g, s, t, classes, local)
                if group_columns(r, t, q, end, groups, place) == 0:
                    return 0
            place += width
    return 1


def split_groups(t: Memory, links: int, groups: Memory, own: int, other: int, width: int) -> int:
    """Split the groups at ``own`` by those at ``other``, and tell whether any was split.
    ``t[links:]`` chains the first columns of the parts of each group."""
    changed = 0
    for column in range(width):
        sto(t, links + column, 0)
        first = ld32(groups, own + column)
        while ld32(groups, other + first) != ld32(groups, other + column):
            if ld(t, links + first) == 0:
                sto(t, links + first, column)
            first = ld(t, links + first)
            sto32(groups, own + column, first)
            changed = 1
    return changed


def spread_groups(
    r: Memory, g: Memory, s: Memory, t: Memory, classes: Memory, groups: Memory, sweep: int
) -> int:
    """Split the groups of each class by those of its successors, and tell whether any was split.

    The time of a visit is its number over all sweeps. A successor counts only if it has changed
    since the previous visit, and only once, although many messages may lead to it."""
    size = ld(r, at.RECORD)
    reached = ld(r, at.REACHED)
    changed = 0
    for i in range(reached):
        record = ld(s, (reached - 1 - i) * size + at.IN_ORDER) * size
        own = ld(s, record + at.PLACE)
        width = ld(s, record + at.COLUMNS)
        now = (sweep - 1) * reached + i + 1
        segment = ld(s, record + at.SEGMENTS) if own else 0
        while segment:
            for k in range(ld(g, segment + 1)):
                target = ld32(classes, ld(g, segment + 2 + k) & at.TARGET_MASK) * size
                other = ld(s, target + at.PLACE)
                if other and other != own and ld(s, target + at.SPLIT_AT) > now - reached:
                    if ld(s, target + at.READ_AT) != now:
                        sto(s, target + at.READ_AT, now)
                        sto(r, at.COST, ld(r, at.COST) + (width >> 3))
                        if split_groups(t, ld(r, at.ROW), groups, own, other, width):
                            sto(s, record + at.SPLIT_AT, now)
                            changed = 1
            sto(r, at.COST, ld(r, at.COST) + ld(g, segment + 1))
            segment = ld(g, segment)
    return changed


def list_edges(
    r: Memory, g: Memory, s: Memory, t: Memory, wanted: Memory, rows: Memory, classes: Memory
) -> int:
    """List edges for the decoupled search, as the rows that its ``add_edges`` takes.

    ``wanted`` has where it ends, the words of a mask, whether ``classes`` applies, the room in
    ``rows``, and then for each local state its number here, its number there, and a mask.
    ``r[LISTED]`` is the size of all rows, even if they did not fit.
    """
    row = ld(r, at.ROW)
    listed = 0
    lacks = 0
    entry = 4
    while entry < ld(wanted, 0):
        local = ld(wanted, entry)
        if describe_local(r, g, s, t, local) == 0:
            return 0
        end = list_merged_edges(r, g, s, t, classes, local) if ld(wanted, 2) else row
        i = row
        for k in range(ld(wanted, 1)):
            bits = ld(wanted, entry + 2 + k)
            while bits:
                column = 63 * k + ctz(bits)
                bits &= bits - 1
                if ld(wanted, 2) == 0:
                    i = row
                    end = append_steps(r, g, s, t, local, column, row)
                    lacks |= end == 0
                while i < end and ld(t, i) >> at.COLUMN_SHIFT <= column:
                    edge = ld(t, i)
                    i += 1
                    if edge >> at.COLUMN_SHIFT == column:
                        description = describe_local(r, g, s, t, edge & at.TARGET_MASK)
                        lacks |= description == 0
                        if description and listed + 4 <= ld(wanted, 3):
                            batch = edge >> at.TARGET_BITS & at.MOST_BATCHES - 1
                            is_lost = ld(r, description + at.IS_OUTSIDE)  # nobody gets them
                            sto(rows, listed, ld(wanted, entry + 1))
                            sto(rows, listed + 1, column + k)
                            sto(rows, listed + 2, edge & at.TARGET_MASK)
                            sto(rows, listed + 3, 0 if is_lost else batch)
                        listed += 4
        entry += 2 + ld(wanted, 1)
    sto(r, at.LISTED, listed)
    return lacks == 0
