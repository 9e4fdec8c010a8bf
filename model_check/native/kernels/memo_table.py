"""The memo table of :mod:`..lower.interned`: open addressing with double hashing.

The words at MEMO are the address of the table, the callbacks that evaluate a site and allocate a
table, a lock for writers, and the table that was allocated last. A table has its mask and its
count, and then two words for each entry: the operands, and the site plus 1 above the result.
Entries never change, so readers take no lock.

Most sites have one operand. For the first DIRECT_ROWS identifiers, the array DIRECT has a row with
the result of each such site plus 1.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .address_intrinsics import (
        call_function_pointer,
        compare_and_swap,
        load_acquire,
        store_release,
    )
    from .generated import DIRECT, DIRECT_ROWS, MEMO, SITES
    from .intrinsics import ld, ld32, lshr, sto, sto32, wmul


def look_up_one(site: int, a: int) -> int:
    if a < DIRECT_ROWS:
        known = ld32(DIRECT, a * SITES + site)
        if known:
            return known - 1
    return fill_direct_entry(site, a)


def fill_direct_entry(site: int, a: int) -> int:
    if a >= DIRECT_ROWS:
        return look_up(site, a, 0)
    result = ask_python(site, a)
    sto32(DIRECT, a * SITES + site, result + 1)
    return result


def ask_python(site: int, operands: int) -> int:
    """Return a site's result, or -1. The callback must echo a tag, because one that a signal
    interrupts returns an arbitrary word, perhaps that of the call before."""
    tag = hash_lookup(site, operands & 0xFFFFFFFF, operands >> 32) << 32 | 1 << 62
    result = call_function_pointer(ld(MEMO, 1), tag | site, operands) ^ tag
    return -1 if lshr(result, 32) else result


def hash_lookup(site: int, a: int, b: int) -> int:
    mixed = wmul(a, -7046029254386353131) ^ wmul(b, -4417276706812531889)
    return lshr(mixed ^ wmul(site, 1609587929392839161), 34)


def look_up(site: int, a: int, b: int) -> int:
    """Return the result of a site for two identifiers, or -1 if it raises an error."""
    table = load_acquire(MEMO, 0)
    operands = a | b << 32
    h = hash_lookup(site, a, b)
    i = h
    while 1:
        at = 2 + 2 * (i & ld(table, 0))
        entry = load_acquire(table, at + 1)
        if entry >> 32 == site + 1 and ld(table, at) == operands:
            return entry & 0xFFFFFFFF
        if entry == 0:
            break
        i += h >> 9 | 1
    return evaluate_site(site, operands)


def add_memo_entry(table: int, operands: int, entry: int) -> int:
    h = hash_lookup((entry >> 32) - 1, operands & 0xFFFFFFFF, operands >> 32)
    i = h
    while ld(table, 3 + 2 * (i & ld(table, 0))):
        i += h >> 9 | 1
    sto(table, 2 + 2 * (i & ld(table, 0)), operands)
    store_release(table, 3 + 2 * (i & ld(table, 0)), entry)
    return sto(table, 1, ld(table, 1) + 1)


def grow_memo_table(old: int) -> int:
    """Move the entries to a table of twice the size, and return that, or 0."""
    call_function_pointer(ld(MEMO, 2), 2 * ld(old, 0) + 2, 0)
    table = ld(MEMO, 4)
    if table == old:
        return 0
    for i in range(ld(old, 0) + 1):
        if ld(old, 3 + 2 * i):
            add_memo_entry(table, ld(old, 2 + 2 * i), ld(old, 3 + 2 * i))
    store_release(MEMO, 0, table)
    return table


def evaluate_site(site: int, operands: int) -> int:
    """Ask Python for a result, and store it unless another thread is writing."""
    result = ask_python(site, operands)
    if result < 0:
        return -1
    if compare_and_swap(MEMO + 24, 0, 1):
        table = ld(MEMO, 0)
        if 4 * ld(table, 1) > ld(table, 0):
            table = grow_memo_table(table)
        if table:
            add_memo_entry(table, operands, site + 1 << 32 | result)
        store_release(MEMO, 3, 0)
    return result
