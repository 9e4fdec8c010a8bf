"""Merge the bisimilar local states of completed tables, and classify their messages.

The memories are those of :mod:`.local_steps`. ``classes`` has a half word for each local state: the
first member of its class. A node may always ignore its input, so an edge that sends nothing and
stays in its class is left out.

A *grouping* of messages is a block in the heap ``groups``: the number of columns, and a half word
for each, which is the first column of its group. Many classes have the same grouping, so the result
of splitting one by another is memoised.

**Source** E. F. Moore, "Gedanken-experiments on Sequential Machines" (1956).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import local_steps_layout as at
    from .generated import Memory
    from .interned_sets import intern
    from .intrinsics import ld, ld32, sto, sto32
    from .local_steps import sort_edges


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


def store_grouping(t: Memory, groups: Memory, first: int) -> int:
    """Return the place of the half words of the grouping in ``t[first:]``."""
    block = intern(groups, t, first, 1 + (ld(t, first) + 1 >> 1))
    return 2 * (block + 3) if block else 0


def group_columns(r: Memory, t: Memory, q: Memory, end: int, grouping: int, stamp: int) -> int:
    """Give each column of the grouping in ``t[grouping:]`` the first one with the same edges in
    ``t[ROW:end]``. The stamps of two calls differ by at least the number of columns."""
    for k in range(ld(t, grouping) + 1 >> 1):
        sto(t, grouping + 1 + k, 0)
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
            if ld(q, block + 1) < stamp:
                sto(q, block + 1, stamp + column)
            sto32(t, 2 * (grouping + 1) + column, ld(q, block + 1) - stamp)
    return 1


def group_messages(
    r: Memory, g: Memory, s: Memory, t: Memory, q: Memory, classes: Memory, groups: Memory
) -> int:
    """Group the messages of each class within the bounds by their immediate effect, from the
    ``r[LISTED]``-th local state on."""
    for i in range(ld(r, at.LISTED), ld(r, at.REACHED)):
        sto(r, at.LISTED, i)
        local = ld(s, i * ld(r, at.RECORD) + at.IN_ORDER)
        record = local * ld(r, at.RECORD)
        sto(s, record + at.PLACE, 0)
        is_outside = ld(r, ld(s, record + at.DESCRIPTION) + at.IS_OUTSIDE)
        if ld32(classes, local) == local and is_outside == 0:
            end = list_merged_edges(r, g, s, t, classes, local)
            sto(t, end, ld(s, record + at.COLUMNS))
            if group_columns(r, t, q, end, end, 1 + i * at.MOST_COLUMNS) == 0:
                return 0
            sto(s, record + at.PLACE, store_grouping(t, groups, end))
            if ld(s, record + at.PLACE) == 0:
                return 0
            sto(s, record + at.SPLIT_AT, 1)
            sto(s, record + at.READ_AT, 0)
    return 1


def split_groups(t: Memory, links: int, groups: Memory, own: int, other: int, width: int) -> int:
    """Return the place of the grouping at ``own``, split by that at ``other``. ``t[links:]`` chains
    the first columns of the parts of each group."""
    sto(t, links, -1 - (own << 31 | other))
    memo = intern(groups, t, links, 1)
    if memo and ld(groups, memo + 1) == 0:
        split = links + width
        sto(t, split + (width + 1 >> 1), 0)
        sto(t, split, width)
        for column in range(width):
            sto(t, links + column, 0)
            first = ld32(groups, own + column)
            while ld32(groups, other + first) != ld32(groups, other + column):
                if ld(t, links + first) == 0:
                    sto(t, links + first, column)
                first = ld(t, links + first)
            sto32(t, 2 * (split + 1) + column, first)
        sto(groups, memo + 1, store_grouping(t, groups, split))
    return ld(groups, memo + 1) if memo else 0


def spread_groups(
    r: Memory, g: Memory, s: Memory, t: Memory, groups: Memory, classes: Memory, sweep: int
) -> int:
    """Split the groups of each class by those of its successors, from the ``r[LISTED]``-th visit
    on. Set ``r[HAS_SPLIT]`` if any was split.

    The time of a visit is its number over all sweeps. A successor counts only if it has changed
    since the previous visit, and only once, although many messages may lead to it."""
    size = ld(r, at.RECORD)
    reached = ld(r, at.REACHED)
    for i in range(ld(r, at.LISTED), reached):
        record = ld(s, (reached - 1 - i) * size + at.IN_ORDER) * size
        own = ld(s, record + at.PLACE)
        width = ld(s, record + at.COLUMNS)
        now = (sweep - 1) * reached + i + 1
        segment = ld(s, record + at.SEGMENTS) if own else 0
        while segment:
            for k in range(ld(g, segment + 1)):
                target = ld32(classes, ld(g, segment + 2 + k) & at.TARGET_MASK) * size
                other = ld(s, target + at.PLACE)
                if other and target != record and ld(s, target + at.SPLIT_AT) > now - reached:
                    if ld(s, target + at.READ_AT) != now:
                        split = split_groups(t, ld(r, at.ROW), groups, own, other, width)
                        if split == 0:
                            sto(r, at.LISTED, i)
                            return 0
                        sto(s, target + at.READ_AT, now)
                        sto(r, at.COST, ld(r, at.COST) + (width >> 3))
                        if split != own:
                            own = split
                            sto(s, record + at.PLACE, own)
                            sto(s, record + at.SPLIT_AT, now)
                            sto(r, at.HAS_SPLIT, 1)
            sto(r, at.COST, ld(r, at.COST) + ld(g, segment + 1))
            segment = ld(g, segment)
    return 1
