W = 1
NA = 6
MOST = 384
AHEAD = 32
STRIDE = 2
WIDTH = 2
COLUMNS = 1
HEAD = 4
FULL_COLUMN = 72057594037927935
LAST_COLUMN = 65535
R = 3
HASH = 1
NUMBER = 4294967295
BUCKET = 12
APART = 16
NEVER = 4611686018427387903
STRUCK = -1
SAVED = 8194
OLD = 8195
NEW = 8196
KEY = 8197
HOME = 8198
HASHES = 8200
NUMBERS = 8232
GROUP = 64
THIN = 1000
CROWD = 384
ONE_OF_W = 4294967296
ONE_OF_R = 1431655766
ACCEPTED = 256
TAKEN = 8264
DOUBTFUL = 9032
TURNS = 9417
AGAIN = 9802
OLDS = 10572
PLACES = 10636
STEPS = 10700
THOROUGH = 10765
BEGINS = 10829
ENABLED = 11214
TALLY = 11215
ABREAST = 0
OLD_COLUMNS = 11218
NEW_COLUMNS = 11282
MOVES = 12066
ORDER = 12450
MADE = 12834
AWAY = 13986
OWNERS = 15138
LEAVING = 15522
OUT = 15523
NEXT = 0
END = 1
FROM = 2
COUNT = 3
INSIDE = 4
SIZE = 5
ROOM = 6
LIMIT = 7
DEEPER = 8
FRESH = 9
PENDING = 10
SOURCE = 11
CODE = 12
BUDGET = 13
DEADLOCK = 14
TARGET = 15
DONE = 16
SHARDS = 17
SHARD = 18
BOX = 19
SEEN = 20
SETTLED = 21
BEFORE = 22
STRUCKS = 23
ROW = 24
HOMED = 25
RANK = 26
COMING = 27
FULLEST = 28
HALVED = 29
ONWARD = 30
BEGUN = 31
FORGETS = 32
WITNESS = 33
TRAIL = 97
IS_EDGE = 0
IS_GROW = 1
IS_STATES = 2
IS_DEPTH = 3
IS_BROKEN = 4
IS_BROKEN_STEP = 5
IS_STUCK = 6
IS_FAILED = 7


def act_0(st, s, out, o, tmp):
    w0 = ld(st, s)
    if w0 & 3 == 0:
        sto(out, o, (w0 & 0x7ffffffffffffffc) | 0x101)
        o = o + 1
    if w0 & 12 == 0:
        sto(out, o, (w0 & 0x7ffffffffffffff3) | 0x204)
        o = o + 1
    return o

def act_1(st, s, out, o, tmp):
    w0 = ld(st, s)
    if w0 & 3 == 0:
        sto(out, o, (w0 & 0x7ffffffffffffffc) | 3)
        o = o + 1
    if w0 & 12 == 0:
        sto(out, o, (w0 & 0x7ffffffffffffff3) | 12)
        o = o + 1
    return o

def act_2(st, s, out, o, tmp):
    w0 = ld(st, s)
    if not ((w0 >> 4) & 1):
        if w0 & 0x100 != 0:
            sto(out, o, w0 | 64)
            o = o + 1
        if w0 & 0x200 != 0:
            sto(out, o, w0 | 0x80)
            o = o + 1
    return o

def act_3(st, s, out, o, tmp):
    w0 = ld(st, s)
    if not ((w0 >> 4) & 1):
        if w0 & 0xc0 == 0xc0:
            sto(out, o, (w0 & 0x7fffffffffffffcf) | 0x410)
            o = o + 1
    return o

def act_4(st, s, out, o, tmp):
    w0 = ld(st, s)
    if not ((w0 >> 4) & 1):
        sto(out, o, (w0 & 0x7fffffffffffffcf) | 0x830)
        o = o + 1
    return o

def act_5(st, s, out, o, tmp):
    w0 = ld(st, s)
    if w0 & 0x400 != 0:
        sto(out, o, (w0 & 0x7ffffffffffffffc) | 2)
        o = o + 1
    if w0 & 0x800 != 0:
        sto(out, o, (w0 & 0x7ffffffffffffffc) | 3)
        o = o + 1
    if w0 & 0x400 != 0:
        sto(out, o, (w0 & 0x7ffffffffffffff3) | 8)
        o = o + 1
    if w0 & 0x800 != 0:
        sto(out, o, (w0 & 0x7ffffffffffffff3) | 12)
        o = o + 1
    return o

def inv_agreement_0(st, s, tmp):
    w0 = ld(st, s)
    return (not (w0 & 15 == 14)) and (not (w0 & 15 == 11))

def inv_commit_validity_0(st, s, tmp):
    w0 = ld(st, s)
    return (w0 & 0x400 == 0) or (w0 & 0x300 == 0x300)

def inv_one_decision_0(st, s, tmp):
    w0 = ld(st, s)
    return ((w0 & 0x400 == 0) or ((w0 & 32 == 0) and ((w0 >> 4) & 1))) and ((w0 & 0x800 == 0) or ((w0 & 32 != 0) and ((w0 >> 4) & 1)))

def see_0_all_committed(st, s, tmp):
    w0 = ld(st, s)
    return w0 & 15 == 10

def see_1_all_aborted(st, s, tmp):
    w0 = ld(st, s)
    return w0 & 15 == 15

def see_2_one_decision(st, s, tmp):
    w0 = ld(st, s)
    return not (w0 & 0xc00 == 0)

def step_irrevocability_0(st, s, out, t, tmp):
    w0 = ld(st, s)
    v0 = ld(out, t)
    return (not ((w0 >> 4) & 1)) or (((v0 >> 4) & 1) and (((v0 >> 5) & 1) == ((w0 >> 5) & 1)))

def step_irrevocability_1(st, s, out, t, tmp):
    w0 = ld(st, s)
    v0 = ld(out, t)
    return (((not (w0 & 3 == 2)) and (not (w0 & 3 == 3))) or ((v0 & 3) == (w0 & 3))) and (((not (w0 & 12 == 8)) and (not (w0 & 12 == 12))) or (((v0 >> 2) & 3) == ((w0 >> 2) & 3)))

def transaction_commit_arrives_0(st, s, out, t, tmp):
    w0 = ld(st, s)
    v0 = ld(out, t)
    if (v0 & 3 == 1) and ((w0 & 0x7ffffffffffffffc) == (v0 & 0x7ffffffffffffffc)):
        if w0 & 3 == 0:
            if ((w0 & 0x7ffffffffffffffc) | 1) == v0:
                return 1
    if (v0 & 12 == 4) and ((w0 & 0x7ffffffffffffff3) == (v0 & 0x7ffffffffffffff3)):
        if w0 & 12 == 0:
            if ((w0 & 0x7ffffffffffffff3) | 4) == v0:
                return 1
    return 0

def transaction_commit_arrives_1(st, s, out, t, tmp):
    w0 = ld(st, s)
    v0 = ld(out, t)
    if (v0 & 3 == 2) and ((w0 & 0x7ffffffffffffffc) == (v0 & 0x7ffffffffffffffc)):
        if w0 & 3 == 1:
            if ((w0 & 3 == 1) or (w0 & 3 == 2)) and ((w0 & 12 == 4) or (w0 & 12 == 8)):
                if ((w0 & 0x7ffffffffffffffc) | 2) == v0:
                    return 1
    if (v0 & 12 == 8) and ((w0 & 0x7ffffffffffffff3) == (v0 & 0x7ffffffffffffff3)):
        if w0 & 12 == 4:
            if ((w0 & 3 == 1) or (w0 & 3 == 2)) and ((w0 & 12 == 4) or (w0 & 12 == 8)):
                if ((w0 & 0x7ffffffffffffff3) | 8) == v0:
                    return 1
    return 0

def transaction_commit_arrives_2(st, s, out, t, tmp):
    w0 = ld(st, s)
    v0 = ld(out, t)
    if (v0 & 3 == 3) and ((w0 & 0x7ffffffffffffffc) == (v0 & 0x7ffffffffffffffc)):
        if (w0 & 3 == 0) or (w0 & 3 == 1):
            if (not (w0 & 3 == 2)) and (not (w0 & 12 == 8)):
                if ((w0 & 0x7ffffffffffffffc) | 3) == v0:
                    return 1
    if (v0 & 12 == 12) and ((w0 & 0x7ffffffffffffff3) == (v0 & 0x7ffffffffffffff3)):
        if (w0 & 12 == 0) or (w0 & 12 == 4):
            if (not (w0 & 3 == 2)) and (not (w0 & 12 == 8)):
                if ((w0 & 0x7ffffffffffffff3) | 12) == v0:
                    return 1
    return 0

def refine_transaction_commit(st, s, out, t, tmp):
    w0 = ld(st, s)
    x1 = (w0 & 3) | (((w0 >> 2) & 3) << 2)
    v0 = ld(out, t)
    x2 = (v0 & 3) | (((v0 >> 2) & 3) << 2)
    if x1 == x2:
        return 1
    sto(tmp, 4096, x1)
    sto(tmp, 4097, x2)
    r = transaction_commit_arrives_0(tmp, 4096, tmp, 4097, tmp)
    if r != 0:
        return r
    r = transaction_commit_arrives_1(tmp, 4096, tmp, 4097, tmp)
    if r != 0:
        return r
    r = transaction_commit_arrives_2(tmp, 4096, tmp, 4097, tmp)
    if r != 0:
        return r
    return 0

def perform(a, st, s, out, o, tmp):
    if a == 0:
        return act_0(st, s, out, o, tmp)
    if a == 1:
        return act_1(st, s, out, o, tmp)
    if a == 2:
        return act_2(st, s, out, o, tmp)
    if a == 3:
        return act_3(st, s, out, o, tmp)
    if a == 4:
        return act_4(st, s, out, o, tmp)
    if a == 5:
        return act_5(st, s, out, o, tmp)
    return o
def check(st, s, a, tmp):
    if a == 0:
        r = inv_agreement_0(st, s, tmp)
        if r != 1:
            return r
        r = inv_commit_validity_0(st, s, tmp)
        if r != 1:
            return r
        return 1
    if a == 1 or a == 5:
        r = inv_agreement_0(st, s, tmp)
        if r != 1:
            return r
        return 1
    if a == 3 or a == 4:
        k0 = ~(gather(ld(st, s), 0xf30) << 0)
        p = 0 + 1 * lshr(wmul(0 ^ k0, -7046029254386353131), 52)
        if ld(tmp, p + 0) ^ k0:
            r = inv_commit_validity_0(st, s, tmp)
            if r != 1:
                return r
            r = inv_one_decision_0(st, s, tmp)
            if r != 1:
                return r
            sto(tmp, p + 0, k0)
        return 1
    return 1
def within(st, s, tmp):
    return 1
def terminal(st, s, tmp):
    return 0
def reached(st, s, left, tmp):
    if left & 1:
        r = see_0_all_committed(st, s, tmp)
        if r < 0:
            return r
        if r == 1:
            left = left - 1
    if left & 2:
        r = see_1_all_aborted(st, s, tmp)
        if r < 0:
            return r
        if r == 1:
            left = left - 2
    if left & 4:
        r = see_2_one_decision(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 4
    return left
def steps(st, s, out, t, a, tmp):
    if a == 0 or a == 1 or a == 5:
        k0 = ~(gather(ld(out, t), 0xf) << 0 | gather(ld(st, s), 0xf) << 4)
        p = 4098 + 1 * lshr(wmul(0 ^ k0, -7046029254386353131), 52)
        if ld(tmp, p + 0) ^ k0:
            r = step_irrevocability_1(st, s, out, t, tmp)
            if r != 1:
                return r
            r = refine_transaction_commit(st, s, out, t, tmp)
            if r != 1:
                return r
            sto(tmp, p + 0, k0)
        return 1
    if a == 3 or a == 4:
        r = step_irrevocability_0(st, s, out, t, tmp)
        if r != 1:
            return r
        return 1
    return 1
def still(st, s, tmp):
    return 1
def all_steps(st, s, out, t, tmp):
    r = step_irrevocability_0(st, s, out, t, tmp)
    if r != 1:
        return r
    r = step_irrevocability_1(st, s, out, t, tmp)
    if r != 1:
        return r
    r = refine_transaction_commit(st, s, out, t, tmp)
    if r != 1:
        return r
    return 1
def canonical(st, s, tmp):
    return 0

DIGITS = 2048

def digit(st, n):
    return gather(ldu(st, n * STRIDE + 0), 0xfdf) << 0

def brought_back(p, first, end):
    """Replace these bytes by those that follow them."""
    b = first
    while b < end:
        stu(p, b, ldu(p, b + end - first))
        b = b + 8
    return 0

def renumbered(st, numbers, first, end, tab, size, tmp):
    x = first
    while x < end + AHEAD:
        at = HASHES + (x & AHEAD - 1)
        if x - AHEAD >= first:
            renumber(tab, size, ld(tmp, at), x - AHEAD, ld32(numbers, x - AHEAD))
        if x < end:
            sto(tmp, at, hash_stored(st, x, tmp))
            prefetch(tab, 8 * place(ld(tmp, at), size))
        x = x + 1
    return 0

def renumber(tab, size, h, old, new):
    """It may come upon a state with the same eight bits that has just got the old number. The two
    then change places, and both are still found: all buckets between them are full."""
    b = place(h, size)
    while 1:
        m = alike(tab, b, h)
        while m:
            if ld32(tab, 16 * b + 4 + ctz(m)) == old:
                return sto32(tab, 16 * b + 4 + ctz(m), new)
            m = m & m - 1
        b = b + 1 if b + 1 < size else 0
    return 0

def sort(st, par, first, end, bins, tab, size, tmp):
    """Sort the last states, by way of the room behind them. bins has a 0 for each digit. The size
    of the table is given as 0 if they are not in it."""
    n = first
    while n < end:
        d = digit(st, n)
        sto32(bins, d, ld32(bins, d) + 1)
        n = n + 1
    at = 0
    d = 0
    while d < DIGITS:
        n = ld32(bins, d)
        sto32(bins, d, at)
        at = at + n
        d = d + 1
    n = first
    while n < end:
        d = digit(st, n)
        at = ld32(bins, d)
        sto32(bins, d, at + 1)
        if STRIDE < 8:
            fetch(st, n * STRIDE, tmp, KEY)
            move(tmp, KEY, st, (end + at) * STRIDE)
        else:
            b = 0
            while b < STRIDE - 8:
                stu(st, (end + at) * STRIDE + b, ldu(st, n * STRIDE + b))
                b = b + 8
            stu(st, (end + at + 1) * STRIDE - 8, ldu(st, (n + 1) * STRIDE - 8))
        sto32(par, end + at, ld32(par, n))
        sto32(par, n, first + at)
        n = n + 1
    if size:
        renumbered(st, par, first, end, tab, size, tmp)
    brought_back(st, first * STRIDE, end * STRIDE)
    return brought_back(par, 4 * first, 4 * end)

def in_columns(p, i, j):
    sto(p, j + 0 * GROUP, ld(p, i + 0))
    return 0
NARROWED = 0

def kept(p, i):
    return 0

def pack(p, i, q, j):
    w0 = ld(p, i + 0)
    sto(q, j + 0, w0)
    return 0

def unpack(q, j, p, i):
    sto(p, i + 0, (ld(q, j + 0)) & 4095)
    return 0

def put(q, j, st, b):
    stu(st, b + 0, ld(q, j + 0))
    return 0

def move(q, j, st, b):
    stu(st, b + 0, ld(q, j + 0) | ldu(st, b + 0) & -65536)
    return 0

def fetch(st, b, q, j):
    sto(q, j + 0, ldu(st, b + 0) & 65535)
    return 0

def agree(st, b, q, j):
    d = 0
    d = d | ldu(st, b + 0) & 65535 ^ ld(q, j + 0)
    return d == 0
RANKED = 0

def rank(p, i):
    return 0

TUNED = 1
STEPPING = 1
STILL = 0
CONSTRAINED = 0
SYMMETRIC = 0

def copy(p, i, q, j):
    return transfer(p, i, q, j, W)

def send(p, i, q, j):
    return transfer(p, i, q, j, R)

def owner_of(q, j, h, shards, meta, tmp):
    """The shard of a key with this hash: by the hash, unless only some bits decide."""
    if ld(meta, HALVED):
        return popcount(ld(q, j + 0) & ld(tmp, HOME + HASH + 0)) & 1
    if ld(meta, HOMED):
        h = 0
        h = mixed(h ^ ld(q, j + 0) & ld(tmp, HOME + 0))
        h = lshr(mixed(h), 32)
    return (lshr(h, 8) & 16777215) * shards >> 24

def home(tmp, k, bits):
    """Say which bits of a word of a key decide."""
    return sto(tmp, HOME + k, bits)

def mixed(h):
    h = wmul(h, -6962139563870052059)
    return h ^ lshr(h, 35)

def hashed(q, j):
    """The murmur finalizer over all words of a key."""
    h = -7046029254386353131
    h = mixed(h ^ ld(q, j + 0))
    h = wmul(h ^ lshr(h, 32), -2961627143540010093)
    h = wmul(h ^ lshr(h, 32), -2961627143540010093)
    return h ^ lshr(h, 32)

def place(h, size):
    """In which of so many buckets to look first."""
    return lshr(lshr(h, 32) * size, 32)

def alike(tab, b, h):
    """A bit for each state of a bucket that may have this hash."""
    return matches(tab, 64 * b, h & 255) & (1 << ld8(tab, 64 * b + 12)) - 1

def find(st, par, more, tab, size, rec, k, h):
    """The number of the state with this key and hash; -1 if it is not there."""
    b = place(h, size)
    while 1:
        m = alike(tab, b, h)
        while m:
            n = ld32(tab, 16 * b + 4 + ctz(m))
            if known(st, par, more, n, rec, k):
                return n
            m = m & m - 1
        if ld8(tab, 64 * b + 12) < BUCKET:
            break
        b = b + 1 if b + 1 < size else 0
    return -1

def enter(tab, size, h, n):
    """Put the number of a state that is not there."""
    b = place(h, size)
    while ld8(tab, 64 * b + 12) == BUCKET:
        b = b + 1 if b + 1 < size else 0
    i = ld8(tab, 64 * b + 12)
    st8(tab, 64 * b + i, h)
    st8(tab, 64 * b + 12, i + 1)
    sto32(tab, 16 * b + 4 + i, n)
    return 0

def empty(tab, size):
    b = 0
    while b < size:
        st8(tab, 64 * b + 12, 0)
        b = b + 1
    return 0

def rehash(st, tab, first, end, shift, size, tmp):
    """Put the states from first to end into the table; their numbers are so much higher."""
    x = first
    while x < end + AHEAD:
        at = HASHES + (x & AHEAD - 1)
        if x - AHEAD >= first:
            enter(tab, size, ld(tmp, at), x - AHEAD + shift)
        if x < end:
            h = hash_stored(st, x, tmp)
            sto(tmp, at, h)
            prefetch(tab, 8 * place(h, size))
        x = x + 1
    return 0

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
    """Store so many states, given as words; 0, or why one has no room."""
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

def freeze(st, par, more, end):
    """Freeze the blocks before this state."""
    n = ld(more, 0)
    at = ld(more, 1)
    while n < end:
        i = n
        some0 = ldu(st, i * STRIDE + 0)
        varying0 = 0
        some1 = ld32(par, i)
        varying1 = 0
        while i < n + 64:
            varying0 = varying0 | ldu(st, i * STRIDE + 0) ^ some0
            varying1 = varying1 | ld32(par, i) ^ some1
            i = i + 1
        varying0 = varying0 & LAST_COLUMN
        width0 = popcount(varying0)
        sto(more, at + 2 * 0, varying0)
        sto(more, at + 2 * 0 + 1, some0 & LAST_COLUMN & ~varying0)
        varying1 = varying1 & NUMBER
        width1 = popcount(varying1)
        sto(more, at + 2 * 1, varying1)
        sto(more, at + 2 * 1 + 1, some1 & NUMBER & ~varying1)
        to = 8 * (at + HEAD)
        waiting = 0
        held = 0
        i = n
        while i < n + 64:
            waiting = waiting | gather(ldu(st, i * STRIDE + 0), varying0) << held
            stu(more, to, waiting)
            held = held + width0
            to = to + (held >> 3)
            waiting = waiting >> (held & 56)
            held = held & 7
            waiting = waiting | gather(ld32(par, i), varying1) << held
            stu(more, to, waiting)
            held = held + width1
            to = to + (held >> 3)
            waiting = waiting >> (held & 56)
            held = held & 7
            i = i + 1
        stu(par, n >> 3, at)
        at = to >> 3
        n = n + 64
        stu(par, n >> 3, at)
    sto(more, 0, n)
    sto(more, 1, at)
    return 0

def block_of(par, n):
    return ldu(par, n >> 6 << 3)

def row_of(par, n):
    """The bit at which the row of a state begins."""
    rows = block_of(par, n) + HEAD
    return 64 * rows + (n & 63) * (block_of(par, n + 64) - rows)

def cell(more, at, bit):
    """What a row has from this bit on for the column whose two words are here."""
    return scatter(ldu(more, bit >> 3) >> (bit & 7), ld(more, at)) | ld(more, at + 1)

def thaw(par, more, first, end, to, to_par):
    """The keys and parents of some frozen states, as they were."""
    n = first
    while n < end:
        at = block_of(par, n)
        bit = row_of(par, n)
        stop = min(end, (n | 63) + 1)
        while n < stop:
            x = cell(more, at + 2 * 0, bit)
            bit = bit + popcount(ld(more, at + 2 * 0))
            stu(to, (n - first) * STRIDE + 0, x)
            x = cell(more, at + 2 * 1, bit)
            bit = bit + popcount(ld(more, at + 2 * 1))
            sto32(to_par, n - first, (x ^ 2147483648) - 2147483648)
            n = n + 1
    return 0

def frozen_as(par, more, n, rec, k):
    at = block_of(par, n)
    bit = row_of(par, n)
    differs = 0
    c = 0
    while c < COLUMNS:
        bits = LAST_COLUMN if c == COLUMNS - 1 else FULL_COLUMN
        differs = differs | cell(more, at + 2 * c, bit) ^ ldu(rec, 8 * k + 7 * c) & bits
        bit = bit + popcount(ld(more, at + 2 * c))
        c = c + 1
    return differs == 0

def known(st, par, more, n, rec, k):
    """Whether the state with this number has the key of a record."""
    if n >= ld(more, 0):
        return agree(st, n * STRIDE, rec, k)
    return frozen_as(par, more, n, rec, k)

def recognise(par, more, cold, rec, first, tmp):
    """Compare the records that TURNS lists with the frozen states that DOUBTFUL names for them;
    it then has -2 where they agree, else -1."""
    y = 0
    while y < cold:
        n = ld(tmp, DOUBTFUL + ld(tmp, TURNS + y))
        prefetch(more, block_of(par, n))
        prefetch(more, block_of(par, n) + HEAD - 3)
        prefetch(more, row_of(par, n) >> 6)
        prefetch(more, (row_of(par, n) >> 6) + 2)
        y = y + 1
    y = 0
    while y < cold:
        x = ld(tmp, TURNS + y)
        same = frozen_as(par, more, ld(tmp, DOUBTFUL + x), rec, first + x * R)
        sto(tmp, DOUBTFUL + x, -1 - same)
        y = y + 1
    return 0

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

def mark(st, bits, of, meta, tmp):
    """Set, among so many bits, one for each candidate."""
    n = ld(meta, SETTLED)
    while n < ld(meta, COUNT):
        fetch(st, n * STRIDE, tmp, KEY)
        b = place(hashed(tmp, KEY), of)
        st8(bits, b >> 3, ld8(bits, b >> 3) | 1 << (b & 7))
        n = n + 1
    return 0

def sift(src, src_par, place_of, end, st, par, act, tab, bits, of, meta, cnt, more, tmp):
    """Strike out the candidates that are among so many states. place_of the first one is its place
    among the states of the level being reached, or negative for those of others. A state whose bit
    is not set is no candidate. The sum of what was read, to compare with that of what was written.
    """
    size = ld(meta, SIZE)
    settled = ld(meta, SETTLED)
    shift = ld(meta, BEFORE) - ld(meta, FRESH)
    total = 0
    i = 0
    while i < end:
        stop = min(i + AHEAD, end)
        m = 0
        while i < stop:
            fetch(src, i * STRIDE, tmp, KEY)
            h = hashed(tmp, KEY)
            total = total ^ h
            b = place(h, of)
            if ld8(bits, b >> 3) >> (b & 7) & 1:
                sto(tmp, HASHES + m, h)
                sto(tmp, NUMBERS + m, i)
                prefetch(tab, 8 * place(h, size))
                m = m + 1
            i = i + 1
        x = 0
        while x < m:
            h = ld(tmp, HASHES + x)
            j = ld(tmp, NUMBERS + x)
            fetch(src, j * STRIDE, tmp, KEY)
            n = find(st, par, more, tab, size, tmp, KEY, h)
            if n >= settled:
                if place_of >= 0:
                    a = ld8(act, n + shift)
                    o = ld8(act, place_of + j)
                    if a < o:
                        st8(act, place_of + j, a)
                        if ld32(src_par, j) >= 0:
                            sto(cnt, 2 * NA + o, ld(cnt, 2 * NA + o) - 1)
                            sto(cnt, 2 * NA + a, ld(cnt, 2 * NA + a) + 1)
                sto32(par, n, STRUCK)
                sto(meta, STRUCKS, ld(meta, STRUCKS) + 1)
            x = x + 1
    return total

def settle(st, par, act, meta, cnt, tmp):
    """Judge the candidates that are left; a status. Those that come after one at which it stopped
    are forgotten."""
    shift = ld(meta, BEFORE) - ld(meta, FRESH)
    inside = ld(meta, INSIDE)
    end = ld(meta, COUNT)
    x = ld(meta, SETTLED)
    n = x
    status = IS_EDGE
    while x < end and status == IS_EDGE:
        w = ld32(par, x)
        if w != STRUCK:
            fetch(st, x * STRIDE, tmp, KEY)
            unpack(tmp, KEY, tmp, NEW)
            a = ld8(act, x + shift)
            counted = admitted(meta, inside, tmp)
            if counted > 1:
                status = counted - 2
            else:
                if n < x:
                    move(tmp, KEY, st, n * STRIDE)
                    st8(act, n + shift, a)
                sto32(par, n, w if counted else w - 2147483648)
                if counted:
                    inside = inside + 1
                    sto(cnt, 2 * NA + a, ld(cnt, 2 * NA + a) + 1)
                n = n + 1
                status = judged(meta, n - 1, a, tmp)
            if status != IS_EDGE:
                sto(meta, TARGET, 1)
                sto(meta, SOURCE, w)
                copy(tmp, NEW, tmp, SAVED)
        x = x + 1
    sto(meta, COUNT, n)
    sto(meta, SETTLED, n)
    sto(meta, INSIDE, inside)
    return status

def summed(st, first, end, tmp):
    """The sum of the keys of some states."""
    total = 0
    while first < end:
        fetch(st, first * STRIDE, tmp, KEY)
        total = total ^ hashed(tmp, KEY)
        first = first + 1
    return total
