"""A state store for successors that another program generates; see :mod:`..search.batch`.

A state is stored as a *row* of HASH words. Its first KEY_WORDS words are the key, which alone is
hashed and compared; the rest is carried along. Every new state is first a candidate, as in
:mod:`.disk`: the successor generator checks many of them at once, and ``admit_checked`` then counts
them in the order in which they were found.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .generated import (
        BEFORE,
        COUNT,
        DEEPER,
        DUPLICATE,
        FRESH,
        HASH,
        INSIDE,
        IS_DEPTH,
        IS_EDGE,
        IS_FAILED,
        IS_STATES,
        KEY,
        KEY_WORDS,
        LIMIT,
        NA,
        SETTLED,
        SIZE,
        SOURCE,
        STRIDE,
        VERDICT_INSIDE,
        VERDICT_UNDECIDED,
        Memory,
        R,
        hash_record,
        stored_key_equals,
    )
    from .hash_table import find_state, home_bucket
    from .hashing import hash_key, mix_bits
    from .insertion import receive_records
    from .intrinsics import equal, ld, ld8, ld32, prefetch, st8, sto, sto32, transfer


def mix_key_words(q: Memory, j: int, h: int) -> int:
    """Mix the key of the row at ``q[j:]`` into a hash."""
    k = 0
    while k < KEY_WORDS:
        h = mix_bits(h ^ ld(q, j + k))
        k = k + 1
    return h


def fetch_key(keys: Memory, b: int, q: Memory, j: int) -> int:
    """Copy the row at byte ``b`` of the store to ``q[j:]``."""
    return transfer(keys, b >> 3, q, j, HASH)


def put_key(q: Memory, j: int, keys: Memory, b: int) -> int:
    """Copy the row at ``q[j:]`` to byte ``b`` of the store."""
    return transfer(q, j, keys, b >> 3, HASH)


def key_equals(keys: Memory, b: int, q: Memory, j: int) -> int:
    """Test whether the row at byte ``b`` of the store has the key of the row at ``q[j:]``."""
    return equal(keys, b >> 3, q, j, KEY_WORDS)


def state_has_key(
    keys: Memory, parents: Memory, extra: Memory, n: int, records: Memory, k: int
) -> int:
    """Test whether state ``n`` has the key of a record. This store compresses no states."""
    return stored_key_equals(keys, n, records, k)


def hash_records(records: Memory, total: int, tmp: Memory) -> int:
    """Fill in the hash of each record. Several threads may do that at once."""
    k = 0
    while k < total * R:
        sto(records, k + HASH, hash_record(records, k, tmp))
        k = k + R
    return 0


def insert_batch(
    keys: Memory,
    parents: Memory,
    actions: Memory,
    table: Memory,
    meta: Memory,
    counts: Memory,
    records: Memory,
    total: int,
    extra: Memory,
    tmp: Memory,
) -> int:
    """Store the new states among some records as candidates."""
    return receive_records(
        keys, parents, actions, table, meta, counts, records, 0, total, extra, tmp
    )


def add_step_counts(counts: Memory, batch_counts: Memory, total: int) -> int:
    """Add, for each of ``total`` actions, the steps and the enabling states of a batch."""
    a = 0
    while a < total:
        sto(counts, a, ld(counts, a) + ld(batch_counts, 3 * a))
        sto(counts, NA + a, ld(counts, NA + a) + ld(batch_counts, 3 * a + 1))
        a = a + 1
    return 0


def locate_records(
    keys: Memory,
    parents: Memory,
    table: Memory,
    meta: Memory,
    records: Memory,
    total: int,
    extra: Memory,
) -> int:
    """Replace the hash of each record by the number of its state in memory, or by -1."""
    size = ld(meta, SIZE)
    k = 0
    while k < total * R:
        ahead = min(k + 16 * R, total * R - R)
        prefetch(table, 8 * home_bucket(ld(records, ahead + HASH), size))
        h = ld(records, k + HASH)
        sto(records, k + HASH, find_state(keys, parents, extra, table, size, records, k, h))
        k = k + R
    return 0


def admit_checked(
    parents: Memory, actions: Memory, meta: Memory, counts: Memory, verdicts: Memory, total: int
) -> int:
    """Count the next ``total`` candidates, each of which has one byte in ``verdicts``, and return
    a status. Stop before a candidate that exceeds a limit, or (FAILED) that is undecided."""
    shift = ld(meta, BEFORE) - ld(meta, FRESH)
    first = ld(meta, SETTLED)
    inside = ld(meta, INSIDE)
    limit = ld(meta, LIMIT) if ld(meta, DEEPER) else 0
    status = IS_EDGE
    n = first
    while n < first + total:
        verdict = ld8(verdicts, n - first)
        if verdict == VERDICT_UNDECIDED:
            status = IS_FAILED
            break
        if verdict == VERDICT_INSIDE:
            if inside >= limit:
                status = IS_STATES if ld(meta, DEEPER) else IS_DEPTH
                sto(meta, SOURCE, ld32(parents, n))
                break
            inside = inside + 1
            a = 2 * NA + ld8(actions, n + shift)
            sto(counts, a, ld(counts, a) + 1)
        else:
            sto32(parents, n, ld32(parents, n) - 2147483648)
        n = n + 1
    sto(meta, SETTLED, n)
    sto(meta, INSIDE, inside)
    return status


def drop_duplicates(keys: Memory, parents: Memory, actions: Memory, meta: Memory) -> int:
    """Remove the candidates that were found on disk, and close the gaps."""
    shift = ld(meta, BEFORE) - ld(meta, FRESH)
    x = ld(meta, SETTLED)
    n = x
    while x < ld(meta, COUNT):
        if ld32(parents, x) != DUPLICATE:
            if n < x:
                transfer(keys, x * HASH, keys, n * HASH, HASH)
                sto32(parents, n, ld32(parents, x))
                st8(actions, n + shift, ld8(actions, x + shift))
            n = n + 1
        x = x + 1
    return sto(meta, COUNT, n)


def match_rows(
    rows: Memory,
    total: int,
    first: int,
    found: Memory,
    keys: Memory,
    parents: Memory,
    table: Memory,
    meta: Memory,
    extra: Memory,
    tmp: Memory,
) -> int:
    """Look up the rows of the states from number ``first`` on in a small store of wanted keys. For
    each wanted key that is among them, write the number of that state into ``found``."""
    i = 0
    while i < total:
        fetch_key(rows, i * STRIDE, tmp, KEY)
        h = hash_key(tmp, KEY)
        n = find_state(keys, parents, extra, table, ld(meta, SIZE), tmp, KEY, h)
        if n >= 0:
            sto(found, n, first + i)
        i = i + 1
    return 0
