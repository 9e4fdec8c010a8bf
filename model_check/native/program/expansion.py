"""What a program does with the frontier: find the successors of a *group* of states.

One action is taken in all states of the group before the next one is. So the processor foresees
which code comes next, and has it at hand. New successors are then put in the order of their states,
so within a shard the size of a group changes speed alone. A group in which something goes wrong, or
which has too many successors, is tried again at half its size, down to one state.

Scratch memory has, for each state of the group, its words (OLDS), its place in the level (PLACES),
a count of its records (STEPS), and a bit that says whether it has a step (ENABLED). The columns are
for :mod:`..machine.abreast`.
"""

from __future__ import annotations

from collections.abc import Callable

from . import insertion

__all__ = ["EXPANSION", "constants", "in_columns"]

GROUP = 64
"""States in a group at most: each has a bit of a word."""
MOST_COLUMNS = 24
"""States of more words are never taken abreast."""
THIN = 1_000
"""A level of more states is begun by Python."""
CROWD = 1 << 10
"""A group has room for so many successors, or for those of one state."""


def constants(
    scratch: Callable[[int], int], words: int, record: int, successors: int, most: int
) -> dict[str, int]:
    """For states with so many successors at most, when ``most`` can be inserted at once."""
    crowd = min(most, max(CROWD, successors))
    return {
        "GROUP": GROUP,
        "THIN": THIN,
        "CROWD": crowd,
        "ONE_OF_W": -(-(1 << 32) // words),
        "ONE_OF_R": -(-(1 << 32) // record),
        **insertion.constants(scratch, crowd, record),
        "OLDS": scratch(GROUP * words),
        "PLACES": scratch(GROUP),
        "STEPS": scratch(GROUP + 1),
        "THOROUGH": scratch(GROUP),
        "BEGINS": scratch(crowd + 1),
        "ENABLED": scratch(1),
        "TALLY": scratch(3),
        "ABREAST": 0,
        "OLD_COLUMNS": scratch(GROUP * words),
        "NEW_COLUMNS": scratch((crowd + 8) * (words + 1)) if words <= MOST_COLUMNS else 0,
        "MOVES": scratch(crowd),
        "ORDER": scratch(crowd),
        "MADE": scratch(crowd * record),
        "AWAY": scratch(crowd * record),
        "OWNERS": scratch(crowd),
        "LEAVING": scratch(1),
        "OUT": scratch((crowd + successors) * words),
    }


def in_columns(words: int) -> str:
    stores = [f"    sto(p, j + {k} * GROUP, ld(p, i + {k}))" for k in range(words)]
    return "\n".join(["def in_columns(p, i, j):", *stores[:MOST_COLUMNS], "    return 0"])


EXPANSION = '''
def group_end(src_par, start, i, end, group):
    """The position after so many more states that lie within the constraint."""
    while CONSTRAINED and group and i < end:
        group = group - (ld32(src_par, start + i) >= 0)
        i = i + 1
    return min(i + group, end)

def grouped(src, src_par, meta, i, stop, tmp):
    """Unpack the states at these positions that lie within the constraint; how many."""
    start = ld(meta, FROM)
    n = 0
    while i < stop:
        prefetch(src, (start + i + 2 * GROUP) * WIDTH >> 3)
        if CONSTRAINED:
            prefetch(src_par, start + i + 4 * GROUP >> 1)
        fetch(src, (start + i) * WIDTH, tmp, KEY)
        unpack(tmp, KEY, tmp, OLDS + n * W)
        if ABREAST:
            in_columns(tmp, OLDS + n * W, OLD_COLUMNS + n)
        sto(tmp, PLACES + n, i * ld(meta, SHARDS) + ld(meta, SHARD))
        if STILL:
            sto(tmp, THOROUGH + n, still(tmp, OLDS + n * W, tmp) != 1)
        n = n + (ld32(src_par, start + i) >= 0 if CONSTRAINED else 1)
        i = i + 1
    return n

def taken(a, n, cnt, tmp):
    """Take an action in all n states; how many steps there are, more than CROWD if too many, or
    why it could not go on. BEGINS names each state at its first step, and is 0 at the others."""
    o = OUT
    x = 0
    enabled = 0
    j = 0
    while j < n:
        sto(tmp, BEGINS + x, j)
        e = perform(a, tmp, OLDS + j * W, tmp, o, tmp)
        if e < 0 or e > OUT + CROWD * W:
            while x >= 0:
                sto(tmp, BEGINS + x, 0)
                x = x - 1
            return min(e, CROWD + 1)
        enabled = enabled | (e > o) << j
        o = e
        x = (o - OUT) * ONE_OF_W >> 32
        j = j + 1
    sto(tmp, BEGINS + x, 0)
    count_steps(a, x, wmul(enabled, 1), cnt, tmp)
    return x

def count_steps(a, x, enabled, cnt, tmp):
    sto(cnt, a, ld(cnt, a) + x)
    sto(cnt, NA + a, ld(cnt, NA + a) + popcount(enabled))
    return sto(tmp, ENABLED, ld(tmp, ENABLED) | enabled)

def listed(a, n, cnt, tmp):
    """The same, but the answer is how many of the steps are listed in MOVES."""
    e = taken(a, n, cnt, tmp)
    return e if e < 0 or e > CROWD else moving(e, tmp)

def moving(end, tmp):
    """List those of so many steps that change their state, each with that state; how many."""
    moves = 0
    j = 0
    x = 0
    while x < end:
        j = max(j, ld(tmp, BEGINS + x))
        sto(tmp, BEGINS + x, 0)
        sto32(tmp, 2 * (MOVES + moves), OUT + x * W)
        sto32(tmp, 2 * (MOVES + moves) + 1, j)
        differs = 1 - equal(tmp, OUT + x * W, tmp, OLDS + j * W, W)
        moves = moves + (differs | ld(tmp, THOROUGH + j) if STILL else differs)
        x = x + 1
    return moves

def stopped(meta, status, code, target):
    sto(meta, CODE, code)
    sto(meta, TARGET, target)
    sto(meta, COMING, IS_FAILED if code < 0 else status)
    return 0

def presort(moves, tmp):
    """Where there are vectors, they find most representatives here."""
    return 0

def represented(t, y, tmp):
    return canonical(tmp, t, tmp)

def forgotten(t, a, meta, tmp):
    """Whether a successor lies beyond the constraint, and nothing is to be said of it."""
    if within(tmp, t, tmp) != 0 or kept(tmp, t) != 0 or check(tmp, t, a, tmp) != 1:
        return 0
    left = ld(meta, PENDING)
    return left <= 0 or reached(tmp, t, left, tmp) == left

def recorded(a, moves, m, tab, meta, tmp):
    """Judge the steps that are listed, and make records of them from number m on; their end.
    Those of other shards go to AWAY, and never touch the table of this one."""
    size = ld(meta, SIZE)
    wanted = ld(meta, RANK)
    shards = ld(meta, SHARDS)
    if SYMMETRIC:
        presort(moves, tmp)
    y = 0
    while y < moves:
        t = ld32(tmp, 2 * (MOVES + y))
        j = ld32(tmp, 2 * (MOVES + y) + 1)
        if STEPPING:
            if STILL and ld(tmp, THOROUGH + j):
                r = all_steps(tmp, OLDS + j * W, tmp, t, tmp)
            else:
                r = steps(tmp, OLDS + j * W, tmp, t, a, tmp)
            if r != 1:
                copy(tmp, t, tmp, SAVED)
                stopped(meta, IS_BROKEN_STEP, r, 1)
                break
        if CONSTRAINED and ld(meta, FORGETS) and forgotten(t, a, meta, tmp):
            y = y + 1
            continue
        if SYMMETRIC:
            represented(t, y, tmp)
        if NARROWED:
            r = kept(tmp, t)
            if r != 0:
                stopped(meta, IS_FAILED, r, 0)
                break
        if RANKED and wanted and rank(tmp, t) != wanted:
            sto(meta, RANK, -1)
        k = MADE + m * R
        pack(tmp, t, tmp, k)
        h = hash_record(tmp, k, tmp)
        sto(tmp, k + HASH, h)
        sto(tmp, k + HASH + 1, ld(tmp, PLACES + j) | a << 32)
        y = y + 1
        if shards > 1:
            owner = owner_of(tmp, k, h, shards, meta, tmp)
            if owner != ld(meta, SHARD):
                x = ld(tmp, LEAVING)
                send(tmp, k, tmp, AWAY + x * R)
                sto(tmp, OWNERS + x, owner)
                sto(tmp, LEAVING, x + 1)
                continue
        prefetch(tab, 8 * place(h, size))
        sto(tmp, ORDER + m, j)
        m = m + 1
    return m

def expanded(n, tab, meta, cnt, tmp):
    """Make the records of a group; how many. COMING says what has stopped it."""
    sto(meta, COMING, IS_EDGE)
    sto(tmp, ENABLED, 0)
    sto(tmp, LEAVING, 0)
    m = 0
    a = 0
    while a < NA:
        moves = listed(a, n, cnt, tmp)
        if moves < 0 or m + ld(tmp, LEAVING) + moves > CROWD:
            return stopped(meta, IS_GROW, moves, 0)
        if moves and ld(meta, COMING) == IS_EDGE:
            m = recorded(a, moves, m, tab, meta, tmp)
        a = a + 1
    j = 0
    while ld(meta, DEADLOCK) and j < n and popcount(ld(tmp, ENABLED)) < n:
        if ld(tmp, ENABLED) >> j & 1 == 0:
            r = terminal(tmp, OLDS + j * W, tmp)
            if r != 1:
                return stopped(meta, IS_STUCK, r, 0)
        j = j + 1
    return m

def ordered(n, left, tmp):
    """List in TURNS the doubtful records of n states, in the order of these."""
    j = 0
    while j < n:
        sto(tmp, STEPS + j, 0)
        j = j + 1
    x = 0
    while x < left:
        j = STEPS + ld(tmp, ORDER + ((ld(tmp, DOUBTFUL + x) - MADE) * ONE_OF_R >> 32))
        sto(tmp, AGAIN + x, j | ld(tmp, j) << 32)
        sto(tmp, j, ld(tmp, j) + 1)
        x = x + 1
    at = TURNS
    j = 0
    while j < n:
        records = ld(tmp, STEPS + j)
        sto(tmp, STEPS + j, at)
        at = at + records
        j = j + 1
    x = 0
    while x < left:
        j = ld(tmp, AGAIN + x)
        sto(tmp, ld(tmp, j & NUMBER) + (j >> 32), ld(tmp, DOUBTFUL + x))
        x = x + 1
    return 0

def routed(box, sent, meta, tmp):
    """Move the records that belong to other shards into their boxes."""
    shards = ld(meta, SHARDS)
    row = ld(meta, ROW)
    fullest = ld(meta, FULLEST)
    x = 0
    while x < ld(tmp, LEAVING):
        owner = ld(tmp, OWNERS + x)
        n = ld(sent, row * (shards + APART) + owner)
        k = ((row * shards + owner) * ld(meta, BOX) + n) * R
        prefetch(box, k + 128)
        send(tmp, AWAY + x * R, box, k)
        sto(sent, row * (shards + APART) + owner, n + 1)
        fullest = max(fullest, n + 1)
        x = x + 1
    return sto(meta, FULLEST, fullest)

def copy_counts(cnt, first, to):
    a = 0
    while a < 2 * NA:
        sto(cnt, to + a, ld(cnt, first + a))
        a = a + 1
    return 0

def onward(meta):
    """Begin the next level, if that is allowed and it is thin; whether that was so."""
    begun = ld(meta, BEGUN)
    at = TRAIL + 2 * begun
    size = ld(meta, COUNT) - ld(meta, FRESH)
    if begun >= ld(meta, ONWARD) or size > THIN or ld(meta, INSIDE) == ld(meta, at):
        return 0
    sto(meta, BEGUN, begun + 1)
    sto(meta, at + 1, ld(meta, COUNT))
    sto(meta, at + 2, ld(meta, INSIDE))
    sto(meta, FROM, ld(meta, FRESH))
    sto(meta, FRESH, ld(meta, COUNT))
    sto(meta, END, size)
    sto(meta, NEXT, 0)
    return 1

def run(src, src_par, st, par, act, tab, meta, cnt, box, sent, more, tmp):
    """Expand states of src until something is to be done in Python; a number of Status. What is
    new goes to st, which may be the same."""
    sto(meta, FULLEST, 0)
    i = ld(meta, NEXT)
    end = min(ld(meta, END), i + ld(meta, BUDGET))
    group = GROUP
    status = IS_EDGE
    while i < end and status == IS_EDGE:
        if ld(meta, COUNT) + CROWD > ld(meta, ROOM) or ld(meta, FULLEST) + CROWD > ld(meta, BOX):
            return IS_GROW
        copy_counts(cnt, 0, 3 * NA)
        stop = group_end(src_par, ld(meta, FROM), i, end, group)
        n = grouped(src, src_par, meta, i, stop, tmp)
        m = expanded(n, tab, meta, cnt, tmp)
        if ld(meta, RANK) < 0:
            copy_counts(cnt, 3 * NA, 0)
            return IS_GROW
        status = ld(meta, COMING)
        if status != IS_EDGE and n > 1:
            copy_counts(cnt, 3 * NA, 0)
            group = n >> 1
            status = IS_EDGE
            continue
        sto(meta, SOURCE, ld(tmp, PLACES))
        if status == IS_EDGE:
            routed(box, sent, meta, tmp)
        left = doubtful(st, par, act, tab, meta, tmp, MADE, m, more, tmp)
        ordered(n, left, tmp)
        r = insert(st, par, act, tab, meta, cnt, tmp, left, more, tmp)
        if r != IS_EDGE:
            return r
        i = stop
        sto(meta, NEXT, i)
        if i == ld(meta, END) and status == IS_EDGE and onward(meta):
            i = 0
            end = ld(meta, END)
    return status

def recount(st, par, meta, cnt, tmp, end):
    """Count the steps from NEXT up to this position again."""
    i = ld(meta, NEXT)
    while i < end:
        n = grouped(st, par, meta, i, i + 1, tmp)
        a = 0
        while a < NA and listed(a, n, cnt, tmp) >= 0:
            a = a + 1
        i = i + 1
    return 0
'''
