"""Breadth-first search. Claims are computed for many steps at once, and then judged in the order
of the steps, as the evaluator does.

States within the constraints fill the store from its start, in the order in which they are met; the
others fill it from its end. A state is told from others by its key, which is compared whole: the
state itself, what the VIEW sees, or the least of all that SYMMETRY makes of that.
"""

from __future__ import annotations

from . import layout as at
from .columns import having
from .control import computed, into, operand, operands
from .layout import BAD, COLUMN, FALSE, LANES, SLOTS, STEP_HEAD, TRUE, WIDTH
from .threads import chief
from .values import alike, ask, copy, fill, grow, hashed
from .words import invoke_node, ld, ld32, prefetch, sto, sto32


def stored(m: int, number: int) -> int:
    return ld(m, at.STORE) + 4 * (number * (ld(m, at.RECORD) + 1) + 1)


def buffered(m: int, number: int) -> int:
    return ld(m, at.STEPS) + 4 * (number * (ld(m, at.RECORD) + STEP_HEAD) + STEP_HEAD)


def seat(m: int, primed: int, rows: int, head: int, numbers: int, lanes: int, count: int) -> None:
    """Make some rows of the store or the buffer the variables, or the primed ones."""
    width = ld(m, WIDTH)
    step = 4 * (ld(m, at.RECORD) + head)
    columns = ld(m, SLOTS + primed * width)
    for i in range(count):
        lane = ld32(lanes, i)
        row = rows + step * ld32(numbers, lane)
        for j in range(width):
            sto32(columns + j * COLUMN, lane, ld32(row, j))
    framed(m, lanes, count)


def framed(m: int, lanes: int, count: int) -> None:
    """Note that the variables have new values in some lanes."""
    sto(m, at.FRAMES, ld(m, at.FRAMES) + 1)
    sto(m, at.FRAME, ld(m, at.FRAMES))
    sto(m, at.FRAME_LANES, lanes)
    sto(m, at.FRAME_COUNT, count)
    sto(m, at.CALLS, 0)


def set_level(m: int, deeper: int) -> None:
    sto(m, SLOTS + 2 * ld(m, WIDTH) + 1, ld(m, at.LEVELS) + deeper * COLUMN)


def do_step(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """Note a step of the action X. The first operand says which of the PARENTS it leaves; the
    others are for the variables that Y lists."""
    if ld(m, at.FLIPPING):
        invoke_node(ld(m, at.FLIPPING), m, n, lanes, count, out, free)
        return
    used = ld(m, at.STEPS_USED)
    if used + count > ld(m, at.STEPS_ROOM):
        sto(m, at.FAILED if ld(m, at.FRAME_COUNT) > 1 or m != chief(m) else at.FULL, 1)
        return
    sto(m, at.STEPS_USED, used + count)
    origins = operand(m, n, 0, lanes, count, free)
    rows = buffered(m, used)
    parents = ld(m, at.PARENTS)
    record = ld(m, at.RECORD)
    width = ld(m, WIDTH)
    for i in range(count):
        row = rows + 4 * (record + STEP_HEAD) * i
        origin = ld32(origins, ld32(lanes, i))
        sto32(row, -2, origin)
        sto32(row, -1, ld(n, at.X))
        copy(row, parents + 4 * (record + 1) * origin, width)
    for j in range(1, ld(n, at.COUNT)):
        values = operand(m, n, j, lanes, count, free)
        to = rows + 4 * ld(ld(n, at.Y), j - 1)
        for i in range(count):
            v = ld32(values, ld32(lanes, i))
            sto32(to, (record + STEP_HEAD) * i, v)
            if v == BAD:
                sto(m, at.FAILED, 1)


def do_key(m: int, n: int, lanes: int, count: int, out: int, free: int) -> None:
    """Give the steps that TARGET lists their keys; true if all parts have values."""
    operands(m, n, 0, lanes, count, free)
    for i in range(count):
        lane = ld32(lanes, i)
        key = buffered(m, ld32(ld(m, at.TARGET), lane)) + 4 * ld(m, at.KEY)
        sto32(out, lane, TRUE)
        for j in range(ld(n, at.COUNT)):
            sto32(key, j, ld32(ld(free, j), lane))
            if ld32(key, j) == BAD:
                sto32(out, lane, BAD)


def acted(m: int, action: int, first: int, count: int) -> int:
    """Fill the buffer with the steps out of some states; whether all could be computed."""
    every = ld(m, at.EVERY)
    sto(m, at.PARENTS, stored(m, first))
    sto(m, at.STEPS_USED, 0)
    sto(m, at.FAILED, 0)
    set_level(m, 0)
    seat(m, 0, stored(m, first), 1, every, every, count)
    computed(m, action, every, count, ld(m, at.STACK), ld(m, at.STACK) + COLUMN)
    return not ld(m, at.FAILED) | ld(m, at.FULL)


def constant(m: int, x: int) -> int:
    """The value of an operand that reads no variable."""
    sto(m, at.CALLS, 0)
    return ld32(computed(m, x, ld(m, at.EVERY), 1, ld(m, at.STACK), ld(m, at.STACK) + COLUMN), 0)


# ------------------------------------------------------------------- the steps of one batch
# Here a lane is a step. ``steps`` has its number in the buffer; ``c`` is the address of columns.
def screened(m: int, steps: int, count: int, first: int, c: int) -> int:
    """Compute what is claimed of steps, and their keys. Those that lead on are listed as MOVING,
    and counted."""
    lanes = c + at.MOVING
    free = c + at.BATCH_END
    moving = 0
    every = first < 0 or ld(m, at.STUTTERS)
    for i in range(count):
        row = buffered(m, ld32(steps, i))
        parent = first + ld32(row, -2)
        sto32(c + at.PARENT, i, parent)
        sto32(c + at.REACHED, i, parent)
        sto32(lanes, moving, i)
        moving += 1 if every else 1 - alike(row, stored(m, parent), ld(m, WIDTH))
    fill(c + at.IS_SOUND, TRUE, count)
    fill(c + at.IS_ALLOWED, TRUE, count)
    fill(c + at.HAS_KEY, TRUE, count)
    if first >= 0 and ld(m, at.STEP_HOLDS):
        set_level(m, 0)
        seat(m, 0, stored(m, 0), 1, c + at.PARENT, lanes, moving)
        seat(m, 1, buffered(m, 0), STEP_HEAD, steps, lanes, moving)
        into(m, ld(m, at.STEP_HOLDS), lanes, moving, c + at.IS_SOUND, free)
        into(m, ld(m, at.ALLOWED), lanes, moving, c + at.IS_ALLOWED, free)
        for i in range(having(c + at.IS_ALLOWED, BAD, lanes, moving, free)):
            lane = ld32(free, i)
            sto32(c + at.IS_ALLOWED, lane, asked(m, at.ALLOWED, steps, lane, c))
        moving = having(c + at.IS_ALLOWED, TRUE, lanes, moving, lanes)
    set_level(m, 1)
    if ld(m, at.KEYS):
        seat(m, 0, buffered(m, 0), STEP_HEAD, steps, lanes, moving)
        sto(m, at.TARGET, steps)
        into(m, ld(m, at.KEYS), lanes, moving, c + at.HAS_KEY, free)
        moving = having(c + at.HAS_KEY, TRUE, lanes, moving, lanes)
    return moving


def asked(m: int, what: int, steps: int, lane: int, c: int) -> int:
    """What the evaluator says of a step; 0 to stop."""
    sto(m, at.TARGET, buffered(m, ld32(steps, lane)))
    return ask(m, what, ld32(c + at.PARENT, lane))


def look_up(m: int, steps: int, moving: int, c: int) -> None:
    """Note which state each step has REACHED. A new one gets the next number for now, and the
    step the PLACE of its entry in the table."""
    table = ld(m, at.KNOWN) >> 6
    bits = ld(m, at.KNOWN) & 63
    record = ld(m, at.RECORD)
    width = ld(m, at.KEY_WIDTH)
    key = 4 * ld(m, at.KEY)
    keys = buffered(m, 0) + key
    known = stored(m, -1) + key
    hashes = c + at.BATCH_END
    new = ld(m, at.STATES)
    for i in range(moving):
        h = hashed(keys + 4 * (record + STEP_HEAD) * ld32(steps, ld32(c + at.MOVING, i)), width)
        sto32(hashes, i, h)
        prefetch(table, h >> (31 - bits))
    fill(hashes + 4 * moving, 0, 16)
    for i in range(moving):
        prefetch(table, ld32(hashes, i + 15) >> (31 - bits))
        h = ld32(hashes, i + 7)
        entry = ld(table, h >> (31 - bits))
        prefetch(known + 4 * (record + 1) * (entry & 0xFFFFFFFF) * (entry >> 32 == h), 0)
        lane = ld32(c + at.MOVING, i)
        mine = keys + 4 * (record + STEP_HEAD) * ld32(steps, lane)
        h = ld32(hashes, i)
        place = h >> (31 - bits)
        while True:
            entry = ld(table, place)
            number = entry & 0xFFFFFFFF
            if not entry:
                new += 1
                number = new
                copy(known - key + 4 * (record + 1) * number, mine - key, record)
                sto(table, place, h << 32 | number)
                sto32(c + at.PLACE, lane, place)
                break
            if entry >> 32 == h and alike(known + 4 * (record + 1) * number, mine, width):
                break
            place = (place + 1) & ((1 << bits) - 1)
        sto32(c + at.REACHED, lane, number - 1)
    sto(m, at.KNOWN + at.USED, ld(m, at.KNOWN + at.USED) + new - ld(m, at.STATES))


def credit(m: int, number: int, action: int) -> None:
    """A state of the next level counts for the first action that leads there, which does not depend
    on the order of steps. FINDERS has that for each, less the number of ACTIONS."""
    finder = ld(m, at.FINDERS) + 4 * (number - ld(m, at.LEVEL_END))
    sto32(finder, 0, min(ld32(finder, 0), action - ld(m, at.ACTIONS)))


def credited(m: int) -> None:
    """Count the new states of each action, at the end of a level."""
    finders = ld(m, at.FINDERS)
    counts = ld(m, at.COUNTS) + 32 * ld(m, at.ACTIONS) + 16
    for i in range(ld(m, at.STATES) - ld(m, at.LEVEL_END)):
        sto(counts, 4 * ld32(finders, i), ld(counts, 4 * ld32(finders, i)) + 1)
        sto32(finders, i, 0)


def admitted(m: int, steps: int, lane: int, c: int, before: int) -> int:
    """Give a new state its place for good; 0, or why to stop."""
    inside = ld32(c + at.IS_WITHIN, lane)
    if inside == BAD:
        inside = asked(m, at.WITHIN, steps, lane, c)
    number = ld(m, at.STATES)
    row = buffered(m, ld32(steps, lane))
    if inside == BAD:
        return at.STOPPED
    if inside == FALSE:
        sto(m, at.OUTSIDE, ld(m, at.OUTSIDE) + 1)
        number = ld(m, at.STORE_ROOM) - ld(m, at.OUTSIDE)
    elif number >= ld(m, at.MOST_STATES):
        return at.TOO_MANY
    else:
        sto(m, at.STATES, number + 1)
        if ld32(c + at.PARENT, lane) >= 0:
            credit(m, number, ld32(row, -1))
    to = stored(m, number)
    sto32(to, -1, ld32(c + at.PARENT, lane))
    sto32(c + at.FINAL, ld32(c + at.REACHED, lane) - before, number)
    if number != ld32(c + at.REACHED, lane):
        for i in range(ld(m, at.RECORD)):
            sto32(to, i, ld32(row, i))
        entry = (ld(m, at.KNOWN) >> 6) + 8 * ld32(c + at.PLACE, lane)
        sto(entry, 0, ld(entry, 0) >> 32 << 32 | number + 1)
    return 0


def judged(m: int, steps: int, lane: int, c: int, before: int) -> int:
    """What is not plainly true of a step or its state is the evaluator's; 0, or why to stop."""
    if ld32(c + at.IS_SOUND, lane) != TRUE and not asked(m, at.STEP_HOLDS, steps, lane, c):
        return at.STOPPED
    if ld32(c + at.HAS_KEY, lane) != TRUE:
        asked(m, at.KEYS, steps, lane, c)
        return at.STOPPED
    if ld32(c + at.IS_ALLOWED, lane) != TRUE:
        sto(m, at.CUT, 1)
    elif ld32(c + at.PLACE, lane) < 0:
        return 0
    else:
        why = admitted(m, steps, lane, c, before)
        if why:
            return why
    if ld32(c + at.IS_SAFE, lane) != TRUE and not asked(m, at.HOLDS, steps, lane, c):
        return at.STOPPED
    return 0


def linked(m: int, parent: int, to: int) -> None:
    """Keep an edge, once. The first of each state leads to itself."""
    edges = ld(m, at.EDGES)
    used = ld(m, at.EDGES_USED)
    if used + LANES >= ld(m, at.EDGES_ROOM):
        sto(m, at.FULL, 1)
        return
    for v in range(ld(m, at.LINKED), parent + 1):
        sto32(edges, used, v)
        used += 1
        sto(ld(m, at.FIRST_EDGE), v + 1, used)
    sto(m, at.LINKED, parent + 1)
    sto32(edges, used, to)
    new = to != parent
    for e in range(max(ld(ld(m, at.FIRST_EDGE), parent), used - 64), used):
        new &= ld32(edges, e) != to
    sto(m, at.EDGES_USED, used + new)
    sto(ld(m, at.FIRST_EDGE), parent + 1, used + new)


def taken(m: int, steps: int, count: int, first: int) -> int:
    """Take some steps, whose parents are counted from the state ``first``; 0, or why to stop.

    Each action has four counts: steps, states that enable it, states that it discovers, and the
    last state that enabled it."""
    c = ld(m, at.STACK) + COLUMN
    lanes = c + at.MOVING
    before = ld(m, at.STATES)
    sto(m, at.WORK, ld(m, at.WORK) + 30 * count)
    moving = screened(m, steps, count, first, c)
    grow(m, at.KNOWN, moving)
    if ld(m, at.FULL) or before + ld(m, at.OUTSIDE) + 2 * moving + 8 > ld(m, at.STORE_ROOM):
        return at.NO_ROOM
    fill(c + at.PLACE, -1, count)
    look_up(m, steps, moving, c)
    notable = 0
    for i in range(count):
        plain = ld32(c + at.IS_SOUND, i) & ld32(c + at.IS_ALLOWED, i) & ld32(c + at.HAS_KEY, i)
        sto32(lanes, notable, i)
        notable += plain & ld32(c + at.PLACE, i) >> 63 != TRUE
    seat(m, 0, buffered(m, 0), STEP_HEAD, steps, lanes, notable)
    into(m, ld(m, at.WITHIN), lanes, notable, c + at.IS_WITHIN, c + at.BATCH_END)
    into(m, ld(m, at.HOLDS), lanes, notable, c + at.IS_SAFE, c + at.BATCH_END)
    why = 0
    for i in range(notable):
        why = judged(m, steps, ld32(lanes, i), c, before)
        if why:
            count = ld32(lanes, i) + 1
            break
    for i in range(count if first >= 0 else 0):
        parent = ld32(c + at.PARENT, i)
        counts = ld(m, at.COUNTS) + 32 * ld32(buffered(m, ld32(steps, i)), -1)
        sto(counts, 0, ld(counts, 0) + 1)
        sto(counts, 1, ld(counts, 1) + (ld(counts, 3) != parent + 1))
        sto(counts, 3, parent + 1)
        if not why:
            to = ld32(c + at.REACHED, i)
            if before <= to < before + moving:
                to = ld32(c + at.FINAL, to - before)
            if ld(m, at.LEVEL_END) <= to < ld(m, at.STATES):
                credit(m, to, ld32(buffered(m, ld32(steps, i)), -1))
            if ld(m, at.EDGES):
                linked(m, parent, to if to < ld(m, at.STATES) else parent)
    return why


def all_taken(m: int, start: int, end: int, first: int) -> int:
    """The same for a part of the ORDER."""
    why = 0
    while start < end and not why:
        why = taken(m, ld(m, at.ORDER) + 4 * start, min(end - start, LANES), first)
        start += LANES
    return why


def by_parents(m: int, count: int, ends: int) -> None:
    """Put the steps in the buffer in ORDER, and list where those of each parent end."""
    origins = ld(m, at.STEPS)
    step = ld(m, at.RECORD) + STEP_HEAD
    order = ld(m, at.ORDER)
    fill(ends, 0, count + 1)
    for i in range(ld(m, at.STEPS_USED)):
        lane = ld32(origins, i * step) + 1
        sto32(ends, lane, ld32(ends, lane) + 1)
    for lane in range(count):
        sto32(ends, lane + 1, ld32(ends, lane + 1) + ld32(ends, lane))
    for i in range(ld(m, at.STEPS_USED)):
        lane = ld32(origins, i * step)
        place = ld32(ends, lane)
        sto32(order, place, i)
        sto32(ends, lane, place + 1)


def emptied(m: int, first: int, count: int) -> int:
    """Take the steps in the buffer, parent by parent; ``first`` is -1 for initial states."""
    ends = ld(m, at.STACK)
    by_parents(m, count, ends)
    done = 0
    end = 0
    for lane in range(count):
        if ld32(ends, lane) == end and ld(m, at.DEADLOCK) and first >= 0:
            why = all_taken(m, done, end, first)
            if why or not ask(m, at.DEADLOCK, first + lane):
                return min(why, at.STOPPED)
            done = end
        end = ld32(ends, lane)
    return all_taken(m, done, end, first)


def expand(m: int, first: int, end: int) -> int:
    """Take the steps out of some states; 0, or why to stop. Where that fails, fewer states are
    tried at a time, down to the one that the evaluator must see."""
    count = LANES
    while first < end:
        count = min(count, end - first)
        whole = acted(m, ld(m, at.NEXT), first, count)
        if whole or count == 1:
            if not whole and not ask(m, at.NEXT, first):
                return at.STOPPED
            why = emptied(m, first, count)
            if why:
                return why
            first += count
            if ld(m, at.EDGES):
                linked(m, first - 1, first - 1)
            count = min(count << whole, LANES)
        else:
            count = max(count >> 3, 1)
    return 0
