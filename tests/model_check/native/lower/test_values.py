"""Tables of known values."""

from itertools import permutations
from math import prod

from ballotproof.model_check.ir.sorts import INT
from ballotproof.model_check.native.lower.terms import Name
from ballotproof.model_check.native.lower.values import (
    LoopIndexOverConstants,
    StaticValue,
    all_loop_positions,
)


def test_a_table_for_more_loops_has_the_value_at_each_place():
    scans = [LoopIndexOverConstants(Name("i"), tuple(range(size))) for size in (1, 2, 3, 4)]
    for own in (x for number in range(4) for x in permutations(scans, number)):
        value = StaticValue(INT, tuple(range(prod(len(s.domain) for s in own))), own)
        for every in (own, *permutations(scans)):
            assert list(value.value_table_for_loops(every)) == [
                value.value_at(x) for x in all_loop_positions(every)
            ]
