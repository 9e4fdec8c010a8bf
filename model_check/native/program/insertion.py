"""What a program does with successors: keep those that are new, and judge them.

A successor travels as a *record*: its key, its hash, and one word with the state it comes from and
the action that leads to it. How a state is kept and known is said by a few functions: those
of ``WHOLE`` with :mod:`.frozen`, or those of :mod:`..lower.marks`. The memory ``more`` is theirs.

Records pass through short loops, each of which asks for the memory that the next one needs.
``doubtful`` drops most duplicates, ``entered`` stores the new states, and ``passed`` judges these
action by action. The first and the last only save time, and are left out of code that is not TUNED.

Of the actions that lead to a state from the level before, the first in the specification is said
to have discovered it. So that no figure depends on the order within a level. Which action that is
so far is kept for the states of the level being reached.
"""

from __future__ import annotations

from collections.abc import Callable

__all__ = ["INSERTION", "JUDGING", "WHOLE", "constants"]

ACCEPTED = 256
"""Records of other shards that are inserted at once."""


def constants(scratch: Callable[[int], int], records: int, record: int) -> dict[str, int]:
    """For so many records at once, of so many words."""
    most = max(records, ACCEPTED) + 1
    return {
        "ACCEPTED": ACCEPTED,
        "TAKEN": scratch(ACCEPTED * record),
        "DOUBTFUL": scratch(most),
        "TURNS": scratch(most),
        "AGAIN": scratch(2 * most),
    }


WHOLE = """\
def hash_record(q, j, tmp):
    return hashed(q, j)

def hash_stored(st, n, tmp):
    fetch(st, n * STRIDE, tmp, KEY)
    return hashed(tmp, KEY)

def frozen_states(more):
    return ld(more, 0)

def stored_as(st, n, rec, k):
    return agree(st, n * STRIDE, rec, k)

def store(rec, k, st, n, more, fresh):
    return put(rec, k, st, n * STRIDE)

def adopt(p, states, st, tmp):
    \"\"\"Store so many states, given as words; 0, or why one has no room.\"\"\"
    n = 0
    while n < states:
        canonical(p, n * W, tmp)
        r = kept(p, n * W)
        if r != 0:
            return r
        pack(p, n * W, tmp, KEY)
        put(tmp, KEY, st, n * STRIDE)
        n = n + 1
    return 0

def carry(st, n, to, m, tmp):
    fetch(st, n * STRIDE, tmp, KEY)
    return put(tmp, KEY, to, m * STRIDE)
"""

JUDGING = '''\
def admitted(meta, inside, tmp):
    """Whether the new state lies within the constraint: 1 or 0; 2 and a status to stop."""
    counted = 1
    if CONSTRAINED:
        counted = within(tmp, NEW, tmp)
        if counted < 0:
            sto(meta, CODE, counted)
            return 2 + IS_FAILED
    if counted:
        if ld(meta, DEEPER) == 0:
            return 2 + IS_DEPTH
        if inside >= ld(meta, LIMIT):
            return 2 + IS_STATES
    return counted

def judged(meta, number, a, tmp):
    """A status: whether the new state, which got this number, breaks an invariant."""
    r = check(tmp, NEW, a, tmp)
    left = ld(meta, PENDING)
    if left > 0 and r >= 0:
        v = reached(tmp, NEW, left, tmp)
        if v < 0:
            r = v
        elif v != left:
            sto(meta, PENDING, v)
            sto(meta, WITNESS + ld(meta, SEEN), number)
            sto(meta, SEEN, ld(meta, SEEN) + 1)
    if r == 1:
        return IS_EDGE
    sto(meta, CODE, r)
    if r < 0:
        return IS_FAILED
    return IS_BROKEN

'''

INSERTION = '''\
def probed(st, act, tab, meta, rec, first, records, more, tmp):
    """For each record, the first state that the table names, or -1; its memory is asked for.
    TURNS lists the records for which that one is frozen; how many these are."""
    size = ld(meta, SIZE)
    fresh = ld(meta, FRESH)
    before = ld(meta, BEFORE)
    warm = frozen_states(more)
    cold = 0
    x = 0
    while x < records:
        h = ld(rec, first + x * R + HASH)
        b = place(h, size)
        m = alike(tab, b, h)
        n = ld32(tab, 16 * b + 4 + ctz(m | 2048)) | -(m == 0)
        sto(tmp, DOUBTFUL + x, n)
        prefetch(st, max(n, warm) * STRIDE >> 3)
        prefetch(act, max(n - fresh, 0) + before >> 3)
        prefetch(tab, 8 * (b + ((ld8(tab, 64 * b + 12) | m << 4) == BUCKET)))
        sto(tmp, TURNS + cold, x)
        cold = cold + (n & NUMBER < warm)
        x = x + 1
    return cold

def doubtful(st, par, act, tab, meta, rec, first, records, more, tmp):
    """List those of the records from a word on that may tell something new; how many. Most are of
    the first state that the table names for them, which is found out without a jump."""
    x = 0
    if not TUNED:
        while x < records:
            sto(tmp, DOUBTFUL + x, first + x * R)
            x = x + 1
        return records
    cold = probed(st, act, tab, meta, rec, first, records, more, tmp)
    if cold:
        recognise(par, more, cold, rec, first, tmp)
    fresh = ld(meta, FRESH)
    before = ld(meta, BEFORE)
    warm = frozen_states(more)
    left = 0
    while x < records:
        k = first + x * R
        n = ld(tmp, DOUBTFUL + x)
        later = ld8(act, max(n - fresh, 0) + before) <= ld(rec, k + HASH + 1) >> 32
        met = (n >= warm) & stored_as(st, max(n, warm), rec, k) & ((n < fresh) | later)
        sto(tmp, DOUBTFUL + left, k)
        left = left + 1 - (met | (n == -2))
        x = x + 1
    return left

def entered(st, par, act, tab, meta, rec, left, more, tmp):
    """Store the new states among the records in TURNS, which then lists only these; how many.
    The hash of a record gives way to 1 if it is new, else to 0. AGAIN gets two words for each state
    that may have another discoverer: its number with the action, and the count at that time."""
    size = ld(meta, SIZE)
    first = ld(meta, COUNT)
    fresh = ld(meta, FRESH)
    shift = ld(meta, BEFORE) - fresh
    count = first
    again = AGAIN
    x = 0
    while x < left:
        k = ld(tmp, TURNS + x)
        h = ld(rec, k + HASH)
        w = ld(rec, k + HASH + 1)
        n = find(st, par, more, tab, size, rec, k, h)
        sto(rec, k + HASH, n < 0)
        if n < 0:
            prefetch(st, (count * STRIDE >> 3) + 64)
            prefetch(par, (count >> 1) + 16)
            store(rec, k, st, count, more, fresh)
            st8(act, count + shift, w >> 32)
            sto32(par, count, w & NUMBER)
            enter(tab, size, h, count)
            sto(tmp, TURNS + count - first, k)
            count = count + 1
        else:
            sto(tmp, again, n | w & ~NUMBER)
            sto(tmp, again + 1, count)
            again = again + 2 * ((n >= fresh) & (w >> 32 < ld8(act, max(n, fresh) + shift)))
        x = x + 1
    sto(tmp, again + 1, NEVER)
    return count - first

def screened(rec, news, meta, tmp):
    """Whether nothing is to be said of the new states whose records DOUBTFUL lists, in the order of
    their actions. In the place of its hash each gets whether it lies within the constraint."""
    left = ld(meta, PENDING)
    x = 0
    while x < news:
        k = ld(tmp, DOUBTFUL + x)
        unpack(rec, k, tmp, NEW)
        if CONSTRAINED:
            r = within(tmp, NEW, tmp)
            if r < 0:
                return 0
            sto(rec, k + HASH, r)
        if check(tmp, NEW, ld(rec, k + HASH + 1) >> 32, tmp) != 1:
            return 0
        if left > 0 and reached(tmp, NEW, left, tmp) != left:
            return 0
        x = x + 1
    return 1

def passed(par, meta, cnt, rec, news, tmp):
    """Count all new states at once, if none of them stops the search; whether that was so."""
    inside = ld(meta, INSIDE)
    if ld(meta, DEEPER) == 0 or inside + news > ld(meta, LIMIT):
        return 0
    n = 0
    x = 0
    while n < news:
        k = ld(tmp, DOUBTFUL + x)
        sto(tmp, DOUBTFUL + n, k)
        n = n + ld(rec, k + HASH)
        x = x + 1
    if not screened(rec, news, meta, tmp):
        return 0
    first = ld(meta, COUNT)
    x = 0
    while x < news:
        inside = inside + tallied(par, cnt, first + x, rec, ld(tmp, TURNS + x))
        x = x + 1
    sto(meta, COUNT, first + news)
    sto(meta, INSIDE, inside)
    return 1

def tallied(par, cnt, n, rec, k):
    """Note whether a new state lies within the constraint, as its record says; 1 if it does."""
    w = ld(rec, k + HASH + 1)
    inside = 1
    if CONSTRAINED:
        inside = ld(rec, k + HASH)
        sto32(par, n, (w & NUMBER) + (inside - 1 << 31))
    sto(cnt, 2 * NA + (w >> 32), ld(cnt, 2 * NA + (w >> 32)) + inside)
    return inside

def one_by_one(par, meta, cnt, rec, news, tmp):
    """Judge and count the new states in turn; a status. After one that stops, none is counted."""
    x = 0
    while x < news:
        k = ld(tmp, TURNS + x)
        unpack(rec, k, tmp, NEW)
        r = admitted(meta, ld(meta, INSIDE), tmp)
        status = r - 2
        if r < 2:
            n = ld(meta, COUNT)
            sto(meta, COUNT, n + 1)
            sto(rec, k + HASH, r)
            sto(meta, INSIDE, ld(meta, INSIDE) + tallied(par, cnt, n, rec, k))
            status = judged(meta, n, ld(rec, k + HASH + 1) >> 32, tmp)
        if status != IS_EDGE:
            sto(meta, TARGET, 1)
            sto(meta, SOURCE, ld(rec, k + HASH + 1) & NUMBER)
            copy(tmp, NEW, tmp, SAVED)
            return status
        x = x + 1
    return IS_EDGE

def insert(st, par, act, tab, meta, cnt, rec, left, more, tmp):
    """Keep and judge what is new among the records that TURNS lists; a status. If it is not EDGE,
    the table may name states that are not counted. DOUBTFUL lists the same records in any order."""
    news = entered(st, par, act, tab, meta, rec, left, more, tmp)
    settled = ld(meta, SETTLED)
    status = IS_EDGE
    if settled < NEVER:
        sto(meta, COUNT, ld(meta, COUNT) + news)
    elif not (TUNED and passed(par, meta, cnt, rec, news, tmp)):
        status = one_by_one(par, meta, cnt, rec, news, tmp)
    shift = ld(meta, BEFORE) - ld(meta, FRESH)
    end = ld(meta, COUNT) - (status == IS_BROKEN)
    x = AGAIN
    while ld(tmp, x + 1) <= end:
        n = ld(tmp, x) & NUMBER
        o = ld8(act, n + shift)
        a = min(ld(tmp, x) >> 32, o)
        st8(act, n + shift, a)
        if n < settled and (CONSTRAINED == 0 or ld32(par, n) >= 0):
            sto(cnt, 2 * NA + o, ld(cnt, 2 * NA + o) - 1)
            sto(cnt, 2 * NA + a, ld(cnt, 2 * NA + a) + 1)
        x = x + 2
    return status

def accept(st, par, act, tab, meta, cnt, rec, first, end, more, tmp):
    """Insert what another shard has sent."""
    size = ld(meta, SIZE)
    status = IS_EDGE
    while first < end and status == IS_EDGE:
        records = min(ACCEPTED, end - first)
        x = first
        while x < first + records:
            prefetch(tab, 8 * place(ld(rec, x * R + HASH), size))
            prefetch(rec, (x + 32) * R)
            send(rec, x * R, tmp, TAKEN + (x - first) * R)
            x = x + 1
        left = doubtful(st, par, act, tab, meta, tmp, TAKEN, records, more, tmp)
        x = 0
        while x < left:
            sto(tmp, TURNS + x, ld(tmp, DOUBTFUL + x))
            x = x + 1
        status = insert(st, par, act, tab, meta, cnt, tmp, left, more, tmp)
        first = first + records
    return status

def collect(st, par, act, tab, meta, cnt, box, sent, more, tmp):
    """Insert what all others have left for this shard in the boxes that they share."""
    shards = ld(meta, SHARDS)
    status = IS_EDGE
    other = 0
    while other < shards and status == IS_EDGE:
        first = (other * shards + ld(meta, SHARD)) * ld(meta, BOX)
        end = first + ld(sent, other * (shards + APART) + ld(meta, SHARD))
        status = accept(st, par, act, tab, meta, cnt, box, first, end, more, tmp)
        other = other + 1
    return status

def deal(st, par, act, first, end, start, peer, peers, was, now, to, pars, acts, last, meta, tmp):
    """Give a shard those of another's states, from first to end, that belong to it under another
    division. start is the first number of their level; was and now say for each place in the
    level before and in this one which place it has after that. Actions are known of the last."""
    of = ld(meta, SHARDS)
    me = ld(meta, SHARD)
    count = ld(meta, COUNT)
    inside = ld(meta, INSIDE)
    while first < end:
        if owner_of(tmp, KEY, hash_stored(st, first, tmp), of, meta, tmp) == me:
            carry(st, first, to, count, tmp)
            position = count - ld(meta, FROM)
            if last:
                st8(acts, position, ld8(act, first - start))
            w = ld32(par, first)
            if peers * of > 1:
                w = ld32(was, w & 2147483647) | w & -2147483648
                sto32(now, (first - start) * peers + peer, position * of + me)
            sto32(pars, count, w)
            inside = inside + (w >= 0)
            count = count + 1
        first = first + 1
    sto(meta, COUNT, count)
    sto(meta, INSIDE, inside)
    return 0
'''
