"""A wide level, searched by all threads for as long as nothing is amiss.

Each computes the steps of a batch, waits for its TURN to add the new states and be dealt the next
batch, and then computes what is claimed of those states. A batch with anything for the evaluator (a
deadlock, a doubtful step, a limit) changes nothing: the level is HALTED, and :mod:`.states` takes
what each thread has LEFT and what was not DEALT. A state that may break an invariant halts the
level too, and sets DOUBT.
"""

from __future__ import annotations

from . import layout as at
from .columns import having
from .control import computed
from .layout import COLUMN, FALSE, LANES, STEP_HEAD, TRUE
from .states import acted, buffered, by_parents, linked, seat, set_level, stored
from .threads import await_turn, chief, pass_turn, place_of
from .values import alike, ask, copy, fill, grow, hashed
from .words import div, ld, ld32, popcount, prefetch, sto, sto32


def batches(count: int) -> int:
    return div(count + LANES - 1, LANES)


def true_of_all(m: int, claim: int, lanes: int, count: int, free: int) -> int:
    found = computed(m, ld(m, claim), lanes, count, free, free + COLUMN)
    return having(found, TRUE, lanes, count, free + COLUMN) == count


def of_states(m: int, claim: int, first: int, count: int) -> int:
    """The column of a claim for some states of the store."""
    every = ld(m, at.EVERY)
    set_level(m, 1)
    seat(m, 0, stored(m, first), 1, every, every, count)
    return computed(m, ld(m, claim), every, count, ld(m, at.STACK), ld(m, at.STACK) + COLUMN)


# --------------------------------------------------------------------------- before the turn
def moving_steps(m: int, count: int) -> int:
    """TALLY the steps out of so many states, and list those that change something in ORDER. How
    many they are; -1 for a deadlock."""
    tally = ld(m, at.TALLY)
    order = ld(m, at.ORDER)
    rows = buffered(m, 0)
    parents = ld(m, at.PARENTS)
    record = ld(m, at.RECORD)
    width = ld(m, at.WIDTH)
    edges = ld(m, at.EDGES)
    fill(tally, 0, 2 * at.TALLIED * ld(m, at.ACTIONS))
    if edges:
        by_parents(m, count, ld(m, at.STACK))
    moving = 0
    for i in range(ld(m, at.STEPS_USED)):
        step = ld32(order, i) if edges else i
        row = rows + 4 * (record + STEP_HEAD) * step
        lane = ld32(row, -2)
        own = tally + 8 * at.TALLIED * ld32(row, -1)
        sto(own, 0, ld(own, 0) + 1)
        sto(own, 1 + (lane & 15), ld(own, 1 + (lane & 15)) | 1 << (lane >> 4))
        sto32(order, moving, step)
        moving += 1 - alike(row, parents + 4 * (record + 1) * lane, width)
    for word in range(1, at.TALLIED):
        some = 0
        for action in range(ld(m, at.ACTIONS)):
            some |= ld(tally, at.TALLIED * action + word)
        count -= popcount(some)
    return -1 if count and ld(m, at.DEADLOCK) else moving


def allowed_steps(m: int, moving: int) -> int:
    """Keep those in ORDER that are allowed. How many they are; -1 if a claim is in doubt."""
    every = ld(m, at.EVERY)
    lanes = ld(m, at.STACK)
    free = lanes + COLUMN
    kept = 0
    for part in range(batches(moving)):
        steps = ld(m, at.ORDER) + 4 * LANES * part
        count = min(moving - LANES * part, LANES)
        for i in range(count):
            sto32(lanes, i, ld32(buffered(m, ld32(steps, i)), -2))
        set_level(m, 0)
        seat(m, 0, ld(m, at.PARENTS), 1, lanes, every, count)
        seat(m, 1, buffered(m, 0), STEP_HEAD, steps, every, count)
        if not true_of_all(m, at.STEP_HOLDS, every, count, free):
            return -1
        allowed = computed(m, ld(m, at.ALLOWED), every, count, free, free + COLUMN)
        yes = having(allowed, TRUE, every, count, lanes)
        if yes < count:
            cut = free + COLUMN
            no = having(allowed, FALSE, every, count, cut)
            set_level(m, 1)
            seat(m, 0, buffered(m, 0), STEP_HEAD, steps, cut, no)
            if yes + no < count or not true_of_all(m, at.HOLDS, cut, no, cut + COLUMN):
                return -1
            sto(chief(m), at.CUT, 1)
        for i in range(yes):
            sto32(ld(m, at.ORDER), kept + i, ld32(steps, ld32(lanes, i)))
        kept += yes
    return kept


def keyed(m: int, moving: int) -> int:
    """Give the steps in ORDER their keys, and list their HASHES; whether all have one."""
    every = ld(m, at.EVERY)
    order = ld(m, at.ORDER)
    set_level(m, 1)
    for part in range(batches(moving) if ld(m, at.KEYS) else 0):
        count = min(moving - LANES * part, LANES)
        sto(m, at.TARGET, order + 4 * LANES * part)
        seat(m, 0, buffered(m, 0), STEP_HEAD, ld(m, at.TARGET), every, count)
        if not true_of_all(m, at.KEYS, every, count, ld(m, at.STACK)):
            return 0
    keys = buffered(m, 0) + 4 * ld(m, at.KEY)
    step = 4 * (ld(m, at.RECORD) + STEP_HEAD)
    width = ld(m, at.KEY_WIDTH)
    hashes = ld(m, at.HASHES)
    for i in range(moving):
        sto32(hashes, i, hashed(keys + step * ld32(order, i), width))
    fill(hashes + 4 * moving, 0, 32)
    return 1


def located(m: int, step: int) -> int:
    """The number of the state that has the key of a step in the buffer; -1 if there is none."""
    sto32(ld(m, at.ORDER), 0, step)
    if not keyed(m, 1):
        return at.NO_KEY
    table = ld(m, at.KNOWN) >> 6
    shift = 31 - (ld(m, at.KNOWN) & 63)
    key = 4 * ld(m, at.KEY)
    place = ld32(ld(m, at.HASHES), 0) >> shift
    while ld(table, place):
        number = (ld(table, place) & 0xFFFFFFFF) - 1
        if alike(stored(m, number) + key, buffered(m, step) + key, ld(m, at.KEY_WIDTH)):
            return number
        place = (place + 1) & (0x7FFFFFFF >> shift)
    return -1


def prepared(m: int, first: int, count: int) -> int:
    """How many steps out of some states lead on; -1 if something is amiss."""
    if ld(m, at.DOUBT) or not acted(m, ld(m, at.NEXT), first, count):
        return -1
    sto(m, at.WORK, ld(m, at.WORK) + 20 * ld(m, at.STEPS_USED))
    moving = moving_steps(m, count)
    if moving > 0 and ld(m, at.STEP_HOLDS):
        moving = allowed_steps(m, moving)
    return moving if moving >= 0 and keyed(m, moving) else -1


# ------------------------------------------------------------------------------- in the turn
def entered(m: int, first: int, moving: int) -> int:
    """Replace the HASHES by the numbers of states. The new ones follow the others in the store, and
    have these PLACES in the table; how many they are."""
    table = ld(chief(m), at.KNOWN) >> 6
    shift = 31 - (ld(chief(m), at.KNOWN) & 63)
    record = ld(m, at.RECORD)
    width = ld(m, at.KEY_WIDTH)
    key = 4 * ld(m, at.KEY)
    keys = buffered(m, 0) + key
    known = stored(m, -1) + key
    order = ld(m, at.ORDER)
    hashes = ld(m, at.HASHES)
    before = ld(chief(m), at.STATES)
    new = 0
    for i in range(moving):
        prefetch(table, ld32(hashes, i + 31) >> shift)
        h = ld32(hashes, i + 12)
        entry = ld(table, h >> shift)
        soon = known + 4 * (record + 1) * (entry & 0xFFFFFFFF) * (entry >> 32 == h)
        prefetch(soon, 0)
        prefetch(soon + 28, 0)
        mine = keys + 4 * (record + STEP_HEAD) * ld32(order, i)
        h = ld32(hashes, i)
        place = h >> shift
        while True:
            entry = ld(table, place)
            number = entry & 0xFFFFFFFF
            if not entry:
                sto32(ld(m, at.PLACES), new, place)
                new += 1
                number = before + new
                to = known - key + 4 * (record + 1) * number
                sto32(to, -1, first + ld32(mine - key, -2))
                copy(to, mine - key, record)
                sto(table, place, h << 32 | number)
                break
            if entry >> 32 == h and alike(known + 4 * (record + 1) * number, mine, width):
                break
            place = (place + 1) & (0x7FFFFFFF >> shift)
        sto32(hashes, i, number - 1)
    return new


def constrained(m: int, new: int) -> int:
    """Complement the PLACES of the new states that are outside. How many; -1 if it is not known."""
    before = ld(chief(m), at.STATES)
    lanes = ld(m, at.STACK) + COLUMN
    outside = 0
    for part in range(batches(new) if ld(m, at.WITHIN) != at.ALWAYS else 0):
        count = min(new - LANES * part, LANES)
        within = of_states(m, at.WITHIN, before + LANES * part, count)
        if having(within, at.BAD, ld(m, at.EVERY), count, lanes):
            return -1
        places = ld(m, at.PLACES) + 4 * LANES * part
        for i in range(having(within, FALSE, ld(m, at.EVERY), count, lanes)):
            sto32(places, ld32(lanes, i), ~ld32(places, ld32(lanes, i)))
            outside += 1
    return outside


def set_apart(m: int, new: int, moving: int) -> None:
    """Move those to the end of the store, and close the gaps."""
    table = ld(chief(m), at.KNOWN) >> 6
    places = ld(m, at.PLACES)
    before = ld(chief(m), at.STATES)
    low = before
    high = ld(m, at.STORE_ROOM) - ld(chief(m), at.OUTSIDE)
    rows = ld(m, at.STORE)
    step = ld(m, at.RECORD) + 1
    for i in range(new):
        out = ld32(places, i) >> 63
        place = ld32(places, i) ^ out
        high += out
        number = high if out else low
        low += 1 + out
        for j in range(step):
            sto32(rows, number * step + j, ld32(rows, (before + i) * step + j))
        sto(table, place, ld(table, place) >> 32 << 32 | number + 1)
        sto32(places, i, number)
    reached = ld(m, at.HASHES)
    for i in range(moving):
        to = ld32(reached, i)
        moved = before <= to < before + new
        final = ld32(places, (to - before) * moved)
        sto32(reached, i, final if moved else to)


def added(m: int, first: int, moving: int) -> int:
    """Add the states to which the steps in ORDER lead; whether that could be done."""
    c = chief(m)
    most = ld(c, at.STATES) + moving
    if most > min(ld(m, at.MOST_STATES), ld(m, at.STORE_ROOM) - ld(c, at.OUTSIDE) - moving - 8):
        return 0
    grow(m, at.KNOWN, moving)
    if ld(m, at.FULL):
        return 0
    new = entered(m, first, moving)
    outside = constrained(m, new)
    if outside < 0:  # no other entry has come after them, so they can be taken back
        for i in range(new):
            place = ld32(ld(m, at.PLACES), i)
            sto(ld(c, at.KNOWN) >> 6, max(place, ~place), 0)
        return 0
    if outside:
        set_apart(m, new, moving)
    sto(c, at.KNOWN + at.USED, ld(c, at.KNOWN + at.USED) + new)
    sto(c, at.STATES, ld(c, at.STATES) + new - outside)
    sto(c, at.OUTSIDE, ld(c, at.OUTSIDE) + outside)
    return 1


def booked(m: int, first: int, count: int, moving: int) -> None:
    """Count the steps of a batch, give ``credit`` for them, and keep its edges."""
    actions = ld(m, at.ACTIONS)
    for action in range(actions):
        counts = ld(m, at.COUNTS) + 32 * action
        own = ld(m, at.TALLY) + 8 * at.TALLIED * action
        sto(counts, 0, ld(counts, 0) + ld(own, 0))
        for word in range(1, at.TALLIED):
            sto(counts, 1, ld(counts, 1) + popcount(ld(own, word)))
    c = chief(m)
    rows = ld(m, at.STEPS)
    step = ld(m, at.RECORD) + STEP_HEAD
    order = ld(m, at.ORDER)
    reached = ld(m, at.HASHES)
    finders = ld(m, at.FINDERS)
    low = ld(m, at.LEVEL_END)
    high = ld(c, at.STATES)
    for i in range(moving):
        to = ld32(reached, i)
        new = (low - 1 - to & to - high) >> 63
        action = ld32(rows, step * ld32(order, i) + 1) - actions & new
        to = to - low & new | i & 7 & ~new
        sto32(finders, to, min(ld32(finders, to), action))
    if ld(m, at.EDGES):
        for i in range(moving):
            if ld32(reached, i) < high:
                linked(c, first + ld32(rows, step * ld32(order, i)), ld32(reached, i))
        linked(c, first + count - 1, first + count - 1)


# ---------------------------------------------------------------------------- after the turn
def audit(m: int, first: int, end: int, asking: int) -> None:
    """Compute the invariants of some states. The evaluator judges those in doubt, if ``asking``."""
    while first < end:
        count = min(end - first, LANES)
        holds = of_states(m, at.HOLDS, first, count)
        if having(holds, TRUE, ld(m, at.EVERY), count, ld(m, at.STACK) + COLUMN) < count:
            sto(m, at.DOUBT, 1)
            for i in range(count * asking):
                sto(m, at.TARGET, stored(m, first + i))
                if ld32(holds, i) != TRUE and not ask(m, at.HOLDS, ld32(ld(m, at.TARGET), -1)):
                    return
        first += count


def rush(m: int, _: int) -> None:
    """The task of taking the steps out of the states from FIRST to END. Batches become smaller at
    the end, so that all threads finish together."""
    c = chief(m)
    first = ld(m, at.FIRST) + place_of(m) * ld(m, at.BATCH)
    count = min(ld(m, at.END) - first, ld(m, at.BATCH))
    while count > 0:
        moving = prepared(m, first, count)
        await_turn(m)
        inside = ld(c, at.STATES)
        outside_end = ld(m, at.STORE_ROOM) - ld(c, at.OUTSIDE)
        if ld(c, at.HALTED) or moving < 0 or not added(m, first, moving):
            sto(c, at.HALTED, 1)
            pass_turn(m)
            break
        booked(m, first, count, moving)
        inside_end = ld(c, at.STATES)
        outside = ld(m, at.STORE_ROOM) - ld(c, at.OUTSIDE)
        first = ld(c, at.DEALT)
        rest = ld(m, at.END) - first
        share = min(div(rest, ld(m, at.THREADS)) + (LANES >> 3), rest)
        count = min(share, ld(m, at.BATCH))
        sto(c, at.DEALT, first + count)
        pass_turn(m)
        audit(m, inside, inside_end, 0)
        audit(m, outside, outside_end, 0)
    sto(m, at.LEFT, first)
    sto(m, at.LEFT_END, first + count)


def start(m: int, _: int) -> None:
    """The task of listing initial states. The first loop of BATCH rounds or more is divided; what
    lies outside of such loops is listed by every thread, which does no harm."""
    sto(m, at.UNDIVIDED, ld(m, at.BATCH))
    sto(m, at.DOUBT, not acted(m, ld(m, at.INIT), 0, 1))
    sto(m, at.UNDIVIDED, 0)


def begun(m: int) -> int:
    """Add the initial states in the buffer; whether that could be done."""
    count = ld(m, at.STEPS_USED)
    sto(m, at.WORK, ld(m, at.WORK) + 20 * count)
    for i in range(count):
        sto32(ld(m, at.ORDER), i, i)
    return keyed(m, count) and added(m, -1, count)


def survey(m: int, _: int) -> None:
    """The task of computing the invariants of the states from FIRST to END."""
    first = ld(m, at.FIRST) + place_of(m) * ld(m, at.BATCH)
    while first < ld(m, at.END) and not ld(m, at.DOUBT):
        audit(m, first, min(first + ld(m, at.BATCH), ld(m, at.END)), 0)
        first += ld(m, at.THREADS) * ld(m, at.BATCH)
