"""The heap keeps one copy of each value while its table grows, and while functions borrow."""

from ctypes import memset
from random import Random
from unittest.mock import patch

import pytest

from ballotproof.model_check.native.kernels.intrinsics import ld, sto
from ballotproof.model_check.native.tla import heap as heap_module
from ballotproof.model_check.native.tla.heap import Heap
from ballotproof.model_check.native.tla.kernel import layout as at
from ballotproof.model_check.native.tla.kernel import values
from ballotproof.model_check.tla.evaluate.values import make_canonical_function

from .test_garbage_collector import collecting
from .test_native import checked, outcome, put
from .test_native_values import in_lanes, kernel

__all__ = ["kernel"]

BAGS = r"""EXTENDS Naturals, FiniteSets, Bags, TLC
CONSTANTS P
VARIABLES net, n
Message(p, i) == [from |-> p, id |-> i]
Init == net = [m \in {Message(p, i) : p \in P, i \in 1..3} |-> 0] /\ n = 0
Send(m) == net' = IF m \in DOMAIN net THEN [net EXCEPT ![m] = @ + 1] ELSE net @@ (m :> 1)
Receive(m) == net[m] > 0 /\ net' = [net EXCEPT ![m] = @ - 1]
Drop(m) == net[m] > 0 /\ net' = [k \in DOMAIN net \ {m} |-> net[k]]
Next == n < 3 /\ n' = n + 1 /\ \/ \E p \in P, i \in 3..5 : Send(Message(p, i))
                               \/ \E m \in DOMAIN net : Receive(m) \/ Drop(m)
Few == BagCardinality(net) <= n /\ Cardinality({net[m] : m \in DOMAIN net}) <= 3
All == Permutations(P)"""


@pytest.mark.parametrize("seed", range(30))
def test_no_entry_is_lost_when_the_table_grows(seed):
    """The hashes crowd at the start, at the end or nowhere. The kernel runs as Python here."""
    random, heap = Random(seed), Heap(1 << 26)
    table, places = heap.words[at.VALUES], random.randint(8, 200)
    heap.words[at.VALUE_PLACES] = places
    low, high = random.choice([(0, 1 << 31), (0, 1 << 29), (3 << 29, 1 << 31)])
    entries = [random.randrange(low, high) << 32 | 2 * v + 2 for v in range(places * 3 // 4)]
    for entry in entries:
        place = values.home_table_index(entry >> 32, places)
        while ld(table, place):
            place += 1
        sto(table, place, entry)
    places += random.choice([1, places // 3, 3 * places])
    values.rehash_value_table(heap.m, places)
    found = [ld(table, place) for place in range(2 * places)]
    assert sorted(filter(None, found)) == sorted(entries)
    assert not any(found[values.end_of_value_table(heap.m) :])
    for entry in entries:
        home, place = values.home_table_index(entry >> 32, places), found.index(entry)
        assert home <= place
        assert all(found[home:place])


def test_values_keep_their_numbers_in_a_large_table(kernel):
    count = at.SMALL_TABLE // at.LANES

    def numbers():
        return [in_lanes(kernel, "product", [((frozenset([i]), wide),)]) for i in range(count)]

    wide = frozenset(range(at.LANES))
    first, used = numbers(), kernel.words[at.VALUES_USED]
    assert kernel.words[at.VALUE_PLACES] > at.SMALL_TABLE
    assert (numbers(), kernel.words[at.VALUES_USED]) == (first, used)


def test_a_function_borrows_only_equal_values():
    heap = Heap(1 << 26)
    heap.enable_item_sharing()
    owner, other, borrower = (
        make_canonical_function({(key, i): i // step for i in range(9)})
        for key, step in ((1, 2), (2, 3), (3, 2))
    )
    heap.encode(owner)
    number = heap.encode(borrower)
    assert heap.halves[number + 1] == ~heap.encode(owner)
    memset(heap.words[at.OWNERS], 0, 8 << at.OWNER_BITS)
    assert (heap.encode(borrower), heap.decode(number)) == (number, borrower)

    items = [*map(heap.encode, other.values())]
    heap.drafted[0], heap.drafted[1] = heap.encode(frozenset(other)), len(items)
    for i, item in enumerate(items):
        heap.drafted[2 + i] = item
    h = values.hash_draft(heap.draft)
    colliding = (h ^ values.hash_draft_shape(heap.draft)) << 32 | heap.encode(owner)
    sto(values.item_sharing_table_entry(heap.m, heap.draft, h), 0, colliding)
    assert heap.decode(heap.encode(other)) == other


@pytest.mark.parametrize("fewest", [1, 99])
def test_functions_are_merged_as_by_the_evaluator(fewest, kernel):
    random, lanes, expected = Random(0), [], []
    kernel.words[at.FEWEST_BORROWED] = fewest
    for _ in range(400):
        keys = random.choice([range(1, 5), range(40), [(i,) for i in range(40)]])
        sizes = random.randint(0, len(keys)), random.choice([0, 1, 1, 1, 2, 4])
        a, b = ({k: random.randrange(2) for k in random.sample(keys, n)} for n in sizes)
        lanes.append((make_canonical_function(a), make_canonical_function(b)))
        expected.append(make_canonical_function(b | a))
    undefined = [(3, (1,)), ((1,), frozenset([1])), ((1,), make_canonical_function({"a": 1}))]
    found = in_lanes(kernel, "merge", lanes + undefined)
    assert found == [*map(kernel.heap.encode, expected), *[at.BAD] * len(undefined)]


@pytest.mark.parametrize("more", ["", "SYMMETRY All"])
def test_bags_of_messages_take_less_memory_and_give_the_same_answer(more, tmp_path):
    given = f"CONSTANTS P = {{a, b, c}} INIT Init NEXT Next CHECK_DEADLOCK FALSE {more}"
    path = put(tmp_path, BAGS, f"{given} INVARIANT Few")
    expected = outcome(path, "interpret", states=not more)
    assert outcome(path, "native", states=not more) == expected
    with collecting():
        assert outcome(path, "native", states=not more, threads=3) == expected
    borrowing = checked(path, "native", threads=1)[1]
    with patch.object(heap_module, "FEWEST_BORROWED", 99):
        plain = checked(path, "native", threads=1)[1]
    assert borrowing.fallback.calls == 0
    assert borrowing.kernel.words[at.HEAP_USED] < plain.kernel.words[at.HEAP_USED] - 500
