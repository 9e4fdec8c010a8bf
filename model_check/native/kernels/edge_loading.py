"""Copy the edges that the decoupled search misses from the table of local steps.

The search (:mod:`.decoupled`) has the memories ``h``, ``c``, ``d`` and ``t``, and its own dense
numbers for local states. The table (:mod:`.local_steps`) has ``r``, ``g``, ``s`` and the scratch
memory ``u``. On a quotient, ``classes`` and ``groups`` are those of :mod:`.bisimulation`.

A search misses only a few edges at a time, and the table has most of them, so the two call each
other here. A function returns 0 if it needs the driver, and can then be called again.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import decoupled_layout as at
    from . import local_steps_layout as of
    from .bisimulation import list_merged_edges
    from .decoupled import add_edges, explore
    from .generated import Memory
    from .interned_sets import intern
    from .intrinsics import ctz, div, ld, ld32, mod, sto
    from .local_steps import append_steps, describe_local, describe_orbit


def find_entry(h: Memory, t: Memory, kind: int, number: int) -> int:
    """Return the block whose value is what the search has for a number of the table."""
    sto(t, ld(h, at.KEY), number << 4 | kind)
    return intern(h, t, ld(h, at.KEY), 1)


def find_image(h: Memory, s: Memory, t: Memory, classes: Memory, place: int) -> int:
    """Return the entry of the image at ``s[place]``, or of the first member of its class."""
    image = ld(s, place) - 1
    return find_entry(h, t, at.A_LOCAL, ld32(classes, image) if ld(h, at.MERGES) else image)


def store_message_classes(h: Memory, t: Memory, groups: Memory, place: int, columns: int) -> int:
    """Return the record of the groups of messages at ``groups[place:]`` (see ``CLASSES``)."""
    entry = find_entry(h, t, at.A_GROUPING, place)
    if entry == 0 or ld(h, entry + 1):
        return ld(h, entry + 1) if entry else 0
    width = ld(h, at.WIDTH)
    mask_of = ld(h, at.MASKS)  # for the first column of each group, where its mask is
    first = mask_of + columns
    end = first + 2 + width
    for k in range(end - mask_of):
        sto(t, mask_of + k, 0)
    sto(t, mask_of, first + 2)
    for column in range(columns):
        head = ld32(groups, place + column)
        if head != column and ld(t, mask_of + head) == 0:
            for k in range(width):
                sto(t, end + k, 0)
            sto(t, end + div(head, 63), 1 << mod(head, 63))
            sto(t, mask_of + head, end)
            end += width
        if ld(t, mask_of + head):
            word = ld(t, mask_of + head) + div(column, 63)
            sto(t, word, ld(t, word) | 1 << mod(column, 63))
    sto(t, first, at.A_PARTITION)
    sto(t, first + 1, div(end - first - 2, width) - 1)
    block = intern(h, t, first, end - first)
    sto(h, entry + 1, block + 1 if block else 0)
    return ld(h, entry + 1)


def record_locals(
    h: Memory,
    d: Memory,
    t: Memory,
    r: Memory,
    g: Memory,
    s: Memory,
    u: Memory,
    classes: Memory,
    groups: Memory,
) -> int:
    """Fill in the records of the local states that have only a number so far."""
    while ld(h, at.RECORDED) < ld(h, at.NUMBERED):
        record = ld(h, at.RECORDED) * ld(h, at.STRIDE)
        local = ld(d, record + at.IN_TABLE)
        images = describe_orbit(r, g, s, u, local)
        if images == 0:
            return 0
        own = local * ld(r, of.RECORD)
        description = ld(s, own + of.DESCRIPTION)
        sto(d, record + at.ZONE, ld(r, description + of.ITS_ZONE))
        if ld(h, at.MERGES) and ld(s, own + of.PLACE):
            place = ld(s, own + of.PLACE)
            found = store_message_classes(h, t, groups, place, ld(s, own + of.COLUMNS))
            if found == 0:
                return 0
            sto(d, record + at.CLASSES, found)
        views = record + at.FILLED + ld(h, at.WIDTH)
        for k in range(ld(h, at.VIEWS)):
            sto(d, views + k, ld(r, description + of.ITS_VIEWS + k))
            if ld(d, views + k) >= ld(h, at.LOCALS_ROOM):
                sto(h, at.LACKS_ROOM, 1)
                return 0
        for turn in range(ld(h, at.GROUP)):
            image = find_image(h, s, t, classes, images + turn)
            if image == 0:
                return 0
            sto(d, views + ld(h, at.VIEWS) + turn, ld(h, image + 1) - 1)
        sto(h, at.RECORDED, ld(h, at.RECORDED) + 1)
    return 1


def number_local(
    h: Memory,
    d: Memory,
    t: Memory,
    r: Memory,
    g: Memory,
    s: Memory,
    u: Memory,
    classes: Memory,
    groups: Memory,
    local: int,
) -> int:
    """Return one more than the search's number of a local state. A new one gets it together with
    its images."""
    entry = find_entry(h, t, at.A_LOCAL, local)
    if entry == 0:
        return 0
    if ld(h, entry + 1) == 0:
        images = describe_orbit(r, g, s, u, local)
        if images == 0:
            return 0
        if ld(h, at.NUMBERED) + ld(h, at.GROUP) > ld(h, at.LOCALS_ROOM):
            sto(h, at.LACKS_ROOM, 1)
            return 0
        found = ld(h, at.WORK)  # all entries exist before the first gets its number
        for turn in range(ld(h, at.GROUP)):
            sto(t, found + turn, find_image(h, s, t, classes, images + turn))
            if ld(t, found + turn) == 0:
                return 0
        for turn in range(ld(h, at.GROUP)):
            image = ld(t, found + turn)
            if ld(h, image + 1) == 0:
                number = ld(h, at.NUMBERED)
                sto(d, number * ld(h, at.STRIDE) + at.IN_TABLE, ld(h, image + 2) >> 4)
                sto(h, image + 1, number + 1)
                sto(h, at.NUMBERED, number + 1)
    return ld(h, entry + 1) if record_locals(h, d, t, r, g, s, u, classes, groups) else 0


def list_missing_edges(
    h: Memory,
    d: Memory,
    t: Memory,
    r: Memory,
    g: Memory,
    s: Memory,
    u: Memory,
    classes: Memory,
    rows: Memory,
) -> int:
    """Write the missing edges to ``rows`` as :func:`add_edges` takes them, but with the table's
    numbers for targets and batches. ``h[ROWS]`` is their count, even if they did not fit."""
    width = ld(h, at.WIDTH)
    row = ld(r, of.ROW)
    listed = 0
    lacks = 0
    for number in range(ld(h, at.MISSED)):
        miss = ld(h, at.MISSES) + number * (width + 1)
        local = ld(d, ld(t, miss) * ld(h, at.STRIDE) + at.IN_TABLE)
        if describe_local(r, g, s, u, local) == 0:
            return 0
        end = list_merged_edges(r, g, s, u, classes, local) if ld(h, at.MERGES) else row
        i = row
        for k in range(width):
            bits = ld(t, miss + 1 + k)
            while bits:
                column = 63 * k + ctz(bits)
                bits &= bits - 1
                if ld(h, at.MERGES) == 0:
                    i = row
                    end = append_steps(r, g, s, u, local, column, row)
                    lacks |= end == 0
                while i < end and ld(u, i) >> of.COLUMN_SHIFT <= column:
                    edge = ld(u, i)
                    i += 1
                    if edge >> of.COLUMN_SHIFT == column:
                        description = describe_local(r, g, s, u, edge & of.TARGET_MASK)
                        lacks |= description == 0
                        if description and listed < ld(h, at.ROWS_ROOM):
                            batch = edge >> of.TARGET_BITS & of.MOST_BATCHES - 1
                            is_lost = ld(r, description + of.IS_OUTSIDE)  # nobody gets them
                            sto(rows, 4 * listed, ld(t, miss))
                            sto(rows, 4 * listed + 1, column + k)
                            sto(rows, 4 * listed + 2, edge & of.TARGET_MASK)
                            sto(rows, 4 * listed + 3, 0 if is_lost else batch)
                        listed += 1
    sto(h, at.ROWS, listed)
    return lacks == 0 and listed <= ld(h, at.ROWS_ROOM)


def load_missing_edges(
    h: Memory,
    d: Memory,
    t: Memory,
    r: Memory,
    g: Memory,
    s: Memory,
    u: Memory,
    classes: Memory,
    groups: Memory,
    rows: Memory,
) -> int:
    """Give the search the edges that it has missed. ``h[NEXT_ROW]`` is where this goes on."""
    if ld(h, at.NEXT_ROW) < 0:
        if list_missing_edges(h, d, t, r, g, s, u, classes, rows) == 0:
            return 0
        sto(h, at.NEXT_ROW, 0)
    for i in range(ld(h, at.NEXT_ROW), ld(h, at.ROWS)):
        sto(h, at.NEXT_ROW, i)
        target = number_local(h, d, t, r, g, s, u, classes, groups, ld(rows, 4 * i + 2))
        batch = find_entry(h, t, at.A_BATCH, ld(rows, 4 * i + 3)) if target else 0
        if batch == 0 or ld(h, batch + 1) == 0:
            sto(h, at.UNBATCHED, batch)
            return 0
        sto(rows, 4 * i + 2, target - 1)
        sto(rows, 4 * i + 3, ld(h, batch + 1))
    sto(h, at.NEXT_ROW, ld(h, at.ROWS))
    if add_edges(h, d, t, rows, ld(h, at.ROWS)) == 0:
        return 0
    sto(h, at.LOADED, ld(h, at.LOADED) + ld(h, at.ROWS))
    sto(h, at.NEXT_ROW, -1)
    return 1


def weigh_work(h: Memory, r: Memory) -> int:
    """Return the work of the search and the table so far, at the driver's prices."""
    own = ld(h, at.EFFORT) * ld(h, at.EFFORT_PRICE) + ld(h, at.LOADED) * ld(h, at.EDGE_PRICE)
    return own + ld(h, at.RESUMED) * ld(h, at.RUN_PRICE) + ld(r, of.COST) * ld(h, at.COST_PRICE)


def explore_and_load(
    h: Memory,
    c: Memory,
    d: Memory,
    t: Memory,
    r: Memory,
    g: Memory,
    s: Memory,
    u: Memory,
    classes: Memory,
    groups: Memory,
    rows: Memory,
    effort: int,
    work: int,
) -> int:
    """Run :func:`explore` for this effort, and again after each load, within this much work."""
    until = weigh_work(h, r) + work - ld(h, at.RUN_PRICE)
    while explore(h, c, d, t, ld(h, at.EFFORT) + effort) == 0:
        asks = ld(h, at.UNZONED) | ld(h, at.CROWDED) | ld(h, at.WANTED) | ld(c, at.WANTED)
        if asks or ld(h, at.MISSED) == 0:
            return 0
        if load_missing_edges(h, d, t, r, g, s, u, classes, groups, rows) == 0:
            return 0
        if ld(h, at.UNCHECKED) or weigh_work(h, r) >= until:
            break
        sto(h, at.RESUMED, ld(h, at.RESUMED) + 1)
    return 1
