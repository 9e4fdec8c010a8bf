"""The memo table of :mod:`..lower.interned`: open addressing with double hashing.

The words at MEMO are the address of the table, the callbacks that evaluate a site and allocate a
table, and a lock for writers. A table has its mask and its count, and then two words for each
entry: the operands, and the site above the result. Sites count from 1 there, so 0 is a free entry.
Entries never change, so readers take no lock.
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
    from .generated import MEMO, RETURNED
    from .intrinsics import ld, lshr, sto, wmul


def look_up(site: int, a: int, b: int) -> int:
    """Return the result of a site for two identifiers, or -1 if it raises an error. The sites of
    the same operands are neighbours in memory."""
    table = load_acquire(MEMO, 0)
    operands = a | b << 32
    h = lshr(wmul(operands + b, -7046029254386353131), 34)
    i = h + site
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
    h = lshr(wmul(operands + (operands >> 32), -7046029254386353131), 34)
    i = h + (entry >> 32) - 1
    while ld(table, 3 + 2 * (i & ld(table, 0))):
        i += h >> 9 | 1
    sto(table, 2 + 2 * (i & ld(table, 0)), operands)
    store_release(table, 3 + 2 * (i & ld(table, 0)), entry)
    return sto(table, 1, ld(table, 1) + 1)


def grow_memo_table(old: int) -> int:
    """Move the entries to a table of twice the size, and return that, or 0."""
    table = call_function_pointer(ld(MEMO, 2), 2 * ld(old, 0) + 2, 0) ^ RETURNED
    if lshr(table, 56):
        return 0
    for i in range(ld(old, 0) + 1):
        if ld(old, 3 + 2 * i):
            add_memo_entry(table, ld(old, 2 + 2 * i), ld(old, 3 + 2 * i))
    store_release(MEMO, 0, table)
    return table


def evaluate_site(site: int, operands: int) -> int:
    """Ask Python for a result, and store it unless another thread is writing."""
    result = call_function_pointer(ld(MEMO, 1), site, operands) ^ RETURNED
    if lshr(result, 32):
        return -1
    if compare_and_swap(MEMO + 24, 0, 1):
        table = ld(MEMO, 0)
        if 3 * ld(table, 1) > ld(table, 0):
            table = grow_memo_table(table)
        if table:
            add_memo_entry(table, operands, site + 1 << 32 | result)
        store_release(MEMO, 3, 0)
    return result
