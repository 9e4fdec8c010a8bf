"""The table is a dictionary, however badly keys are hashed."""

import random

import pytest

from ballotproof.model_check.native.kernels import join_kernel_sources
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram

SOURCE = f"""BUCKET = 12
LOOKAHEAD = 4
HASHES = 0
def state_has_key(st, par, more, n, rec, k):
    return ld(st, n) == k
def hash_stored_state(st, n, tmp):
    return ld(st, n)
{join_kernel_sources("hash_table")}"""


@pytest.mark.parametrize("compiled", [False, True])
@pytest.mark.parametrize("mask", [-1, -256, 0xFF00, 0xFFFF], ids=hex)
def test_with_buckets_that_overflow_past_the_end_and_tags_that_agree(mask, compiled):
    names = ("find_state", "insert_state_number", "rehash")
    code = (
        CompiledProgram(SOURCE, checked=True, exported=names)
        if compiled
        else InterpretedProgram(SOURCE)
    )
    find, enter, rehash = map(code.function, names)
    chance, numbers = random.Random(mask), {}
    keys, table, again = code.allocate(83), code.allocate(8 * 7), code.allocate(8 * 7)
    while len(numbers) < 83:
        key = ~(chance.randrange(-(2**63), 2**63) & mask)
        assert find(keys, 0, 0, table, 7, 0, key, key) == numbers.get(key, -1)
        if key not in numbers:
            keys[numbers.setdefault(key, len(numbers))] = key
            enter(table, 7, key, numbers[key])
    for first, end in ((0, 2), (2, 2), (2, 83)):
        rehash(keys, again, first, end, 0, 7, code.allocate(4))
    for one in (table, again):
        assert {key: find(keys, 0, 0, one, 7, 0, key, key) for key in numbers} == numbers
