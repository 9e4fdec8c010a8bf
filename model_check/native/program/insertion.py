"""What a program does with successors: keep those that are new, and judge them.

A successor travels as a *record*: its key, its hash, and one word with the state it comes from and
the action that leads to it. How a state is kept and known is said by a few functions: those
of ``WHOLE`` with :mod:`.frozen`, or those of :mod:`..lower.marks`. The memory ``more`` is theirs.

Of the actions that lead to a state from the level before, the first in the specification is said
to have discovered it. So that no figure depends on the order within a level. Which action that is
so far is kept for the states of the level being reached.
"""

from __future__ import annotations

__all__ = ["INSERTION", "WHOLE"]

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

def adopt(p, states, st, first, tmp):
    \"\"\"Store so many states, given as words, from a number on; 0, or why one has no room.\"\"\"
    n = 0
    while n < states:
        canonical(p, n * W, tmp)
        r = kept(p, n * W)
        if r != 0:
            return r
        pack(p, n * W, tmp, KEY)
        put(tmp, KEY, st, (first + n) * STRIDE)
        n = n + 1
    return 0

def carry(st, n, to, m, tmp):
    fetch(st, n * STRIDE, tmp, KEY)
    return put(tmp, KEY, to, m * STRIDE)
"""

INSERTION = '''\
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

def doubtful(st, par, act, tab, meta, rec, first, end, more, tmp):
    """List the records that may tell something new; how many. Most are of the first state that the
    table names for them, which is found out without a jump, and after all memory is asked for."""
    size = ld(meta, SIZE)
    fresh = ld(meta, FRESH)
    before = ld(meta, BEFORE)
    warm = frozen_states(more)
    x = 0
    while x < end - first:
        h = ld(rec, (first + x) * R + HASH)
        b = place(h, size)
        m = alike(tab, b, h)
        n = ld32(tab, 16 * b + 4 + ctz(m | 2048)) | -(m == 0)
        sto(tmp, DOUBTFUL + x, n)
        prefetch(st, max(n, warm) * STRIDE >> 3)
        prefetch(act, max(n - fresh, 0) + before >> 3)
        if n & NUMBER < warm:
            prefetch(more, ldu(par, n >> 6 << 3))
        prefetch(tab, 8 * (b + (ld8(tab, 64 * b + 12) == BUCKET)))
        x = x + 1
    left = 0
    x = 0
    while x < end - first:
        k = (first + x) * R
        n = ld(tmp, DOUBTFUL + x)
        later = ld8(act, max(n - fresh, 0) + before) <= ld(rec, k + HASH + 1) >> 32
        met = (n >= warm) & stored_as(st, max(n, warm), rec, k) & ((n < fresh) | later)
        sto(tmp, DOUBTFUL + left, k)
        left = left + 1 - met
        x = x + 1
    return left

def insert(st, par, act, tab, meta, cnt, rec, first, end, more, tmp):
    """Keep and judge what is new among some records; a status."""
    size = ld(meta, SIZE)
    count = ld(meta, COUNT)
    inside = ld(meta, INSIDE)
    fresh = ld(meta, FRESH)
    shift = ld(meta, BEFORE) - fresh
    settled = ld(meta, SETTLED)
    status = IS_EDGE
    left = doubtful(st, par, act, tab, meta, rec, first, end, more, tmp)
    x = 0
    while x < left:
        k = ld(tmp, DOUBTFUL + x)
        h = ld(rec, k + HASH)
        n = find(st, par, more, tab, size, rec, k, h)
        w = ld(rec, k + HASH + 1)
        a = w >> 32
        w = w & NUMBER
        if n >= fresh:
            o = ld8(act, n + shift)
            a = min(a, o)
            st8(act, n + shift, a)
            if n < settled and (CONSTRAINED == 0 or ld32(par, n) >= 0):
                sto(cnt, 2 * NA + o, ld(cnt, 2 * NA + o) - 1)
                sto(cnt, 2 * NA + a, ld(cnt, 2 * NA + a) + 1)
        elif n >= 0:
            pass
        elif settled < NEVER:
            store(rec, k, st, count, more, fresh)
            st8(act, count + shift, a)
            sto32(par, count, w)
            count = count + 1
            enter(tab, size, h, count - 1)
        else:
            prefetch(st, (count * STRIDE >> 3) + 64)
            prefetch(par, (count >> 1) + 16)
            unpack(rec, k, tmp, NEW)
            counted = admitted(meta, inside, tmp)
            if counted > 1:
                status = counted - 2
            else:
                store(rec, k, st, count, more, fresh)
                st8(act, count + shift, a)
                sto32(par, count, w if counted else w - 2147483648)
                count = count + 1
                enter(tab, size, h, count - 1)
                if counted:
                    inside = inside + 1
                    sto(cnt, 2 * NA + a, ld(cnt, 2 * NA + a) + 1)
                status = judged(meta, count - 1, a, tmp)
            if status != IS_EDGE:
                sto(meta, TARGET, 1)
                sto(meta, SOURCE, w)
                copy(tmp, NEW, tmp, SAVED)
                break
        x = x + 1
    sto(meta, COUNT, count)
    sto(meta, INSIDE, inside)
    return status

def accept(st, par, act, tab, meta, cnt, rec, first, end, more, tmp):
    """Insert what another shard has sent."""
    size = ld(meta, SIZE)
    while first < end:
        stop = min(first + 4 * AHEAD, end)
        x = first
        while x < stop:
            prefetch(tab, 8 * place(ld(rec, x * R + HASH), size))
            x = x + 1
        status = insert(st, par, act, tab, meta, cnt, rec, first, stop, more, tmp)
        if status != IS_EDGE:
            return status
        first = stop
    return IS_EDGE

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

def deal(st, par, act, first, end, start, peer, peers, was, now, to, to_par, to_act, meta, tmp):
    """Give a shard those of another's states, from first to end, that belong to it under another
    division. start is the first number of their level; was and now say for each place in the
    level before and in this one which place it has after that."""
    of = ld(meta, SHARDS)
    me = ld(meta, SHARD)
    count = ld(meta, COUNT)
    inside = ld(meta, INSIDE)
    while first < end:
        if owner_of(tmp, KEY, hash_stored(st, first, tmp), of, meta, tmp) == me:
            carry(st, first, to, count, tmp)
            st8(to_act, count - ld(meta, FROM), ld8(act, first - start))
            w = ld32(par, first)
            if w < 0:
                sto32(to_par, count, ld32(was, w + 2147483648) - 2147483648)
            else:
                sto32(to_par, count, ld32(was, w))
                inside = inside + 1
            sto32(now, (first - start) * peers + peer, (count - ld(meta, FROM)) * of + me)
            count = count + 1
        first = first + 1
    sto(meta, COUNT, count)
    sto(meta, INSIDE, inside)
    return 0
'''
