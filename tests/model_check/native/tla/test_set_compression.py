"""Compressing sets changes no value, and no answer of a native TLA+ search."""

from array import array
from random import Random
from unittest.mock import patch

import pytest

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.native.tla.heap import Heap
from ballotproof.model_check.native.tla.kernel import layout as at
from ballotproof.model_check.native.tla.kernel import values
from ballotproof.model_check.native.tla.kernel_loader import native_function
from ballotproof.model_check.native.tla.search import set_compression
from ballotproof.model_check.native.tla.search.set_compression import SetCompressor

from .test_garbage_collector import collecting, compressing_sets
from .test_native import checked, outcome, put
from .test_resources import answer, in_several_runs, little_memory, model_with, natively

MESSAGES = r"""EXTENDS Integers, FiniteSets, TLC
CONSTANTS P
VARIABLES sent, seen, n
Message(p, i) == [from |-> p, id |-> i]
Start == {Message(p, i) : p \in P, i \in -4..0}
Init == sent = Start /\ seen = [m \in Start |-> m.id] /\ n = 0
Send(m) == sent' = sent \cup {m} /\ seen' = seen @@ (m :> 0)
Lose(p) == /\ sent' = sent \ {m \in sent : m.from = p /\ m.id > 0}
           /\ seen' = [m \in sent \cap DOMAIN seen |-> seen[m]]
Echo(m) == /\ sent' = UNION {sent, {Message(q, m.id + 2) : q \in P \ {m.from}}}
           /\ seen' = [seen EXCEPT ![m] = -@ - 1]
Next == n < 3 /\ n' = n + 1 /\ \/ \E p \in P : Lose(p) \/ \E i \in 1..3 : Send(Message(p, i))
                               \/ \E m \in sent : m.id > 0 /\ Echo(m)
Safe == /\ Start \subseteq sent /\ Cardinality(sent \cup Start) <= 15 + 2 * n
        /\ \A p \in P : Message(p, 9) \notin sent /\ Message(p, 0) \in DOMAIN seen
        /\ (CHOOSE i \in {m.id : m \in sent} : i < -3) = -4
Few == Cardinality(sent) < 20
All == Permutations(P)"""
GIVEN = "CONSTANTS P = {a, b, c} INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANT Safe"


def compressing_heap():
    heap = Heap(1 << 26)
    with compressing_sets():
        SetCompressor(heap).start_compressing_if_due()
    return heap


def is_compressed(heap, number):
    return heap.halves[number + 1] < 0


@pytest.mark.parametrize("universe", [9, 256, 257, 3000])
def test_sets_keep_their_elements_and_their_numbers(universe):
    """Python reads the codes by itself, and the kernel, run as Python here, reads a copy."""
    random, heap = Random(universe), compressing_heap()
    every = range(-4, universe - 4)
    sizes = [min(universe, size) for size in (1, 2, 6, 7, 8, 127, 128, 129, 300)]
    sets = [frozenset(every), *(frozenset(random.sample(every, n)) for n in sizes * 2)]
    numbers = [*map(heap.encode, sets)]
    assert len(set(numbers)) == len(set(sets))
    for _ in range(2):
        for elements, number in zip(sets, numbers, strict=True):
            assert is_compressed(heap, number)
            assert (heap.encode(elements), heap.decode_uncached(number)) == (number, elements)
            read = [values.item(heap.m, number, i) for i in range(values.size(heap.m, number))]
            assert read == sorted(2 * x + 1 for x in elements)
        native_function("drop_decompressed_copies")(heap.m)


@pytest.mark.parametrize("first", [0, 255])
def test_a_set_equals_no_other_draft(first):
    """Hashes may collide, so all elements are compared, and both bytes of their codes."""
    heap = compressing_heap()
    heap.encode(frozenset(range(1000)))
    elements = [2 * (first + i) + 1 for i in range(9)]
    number = heap.intern(at.SET, elements)
    others = [[*elements[:i], x + 512, *elements[i + 1 :]] for i, x in enumerate(elements)]
    for items in (elements, elements[:-1], [*elements, 999], *others):
        heap.drafted[: len(items) + 2] = array("i", [at.SET, len(items), *items])
        assert values.equals_draft(heap.m, number, heap.draft) == (items == elements)


def test_sets_stay_whole_without_codes_or_room():
    heap = compressing_heap()
    most, last = frozenset(range(at.MOST_CODES)), frozenset([0, at.MOST_CODES - 1])
    sets = [most, last, frozenset([-1, 0]), most | {-1}]
    numbers = [*map(heap.encode, sets)]
    heap.words[at.COPIES_ROOM] = 7
    sets += [frozenset([1, 2]), frozenset([1, 3])]
    numbers += map(heap.encode, sets[4:])
    assert [is_compressed(heap, v) for v in numbers] == [True, True, False, False, True, False]
    assert [*map(heap.decode, numbers)] == sets
    assert [*map(heap.encode, sets)] == numbers


@pytest.mark.parametrize("more", ["", "SYMMETRY All"])
def test_sets_of_messages_take_less_memory_and_give_the_same_answer(more, tmp_path):
    path = put(tmp_path, MESSAGES, f"{GIVEN} {more}")
    expected = outcome(path, "interpret", states=not more)
    assert expected[0] == {}
    for threads in (1, 3):
        with collecting():
            assert outcome(path, "native", states=not more, threads=threads) == expected
    plain = checked(path, "native", threads=1)[1]
    with compressing_sets():
        compressed = checked(path, "native", threads=1)[1]
    assert compressed.result.levels == plain.result.levels
    assert compressed.fallback.calls == plain.fallback.calls == 0
    assert not plain.kernel.words[at.ELEMENTS_USED]
    assert compressed.kernel.words[at.HEAP_USED] < plain.kernel.words[at.HEAP_USED] - 1000


@pytest.mark.parametrize("small_heap", [0, 4000])
def test_the_counterexample_is_the_evaluators(small_heap, tmp_path):
    model = TlaModel(put(tmp_path, MESSAGES, f"{GIVEN} Few"))
    with collecting(), patch.object(set_compression, "SMALL_HEAP", small_heap):
        found = answer(natively(model, threads=2))
    assert found == answer(check(model, engine=Engine.INTERPRET))


def test_checkpoints_fingerprints_and_the_disk(tmp_path):
    model = model_with(tmp_path, "SYMMETRY All INVARIANT Safe")
    expected = answer(natively(model))
    with compressing_sets():
        assert answer(in_several_runs(model, tmp_path / "saved")[0]) == expected
        model = TlaModel(put(tmp_path, MESSAGES, GIVEN))
        found = [answer(natively(model, fingerprint=1))]
        with little_memory():
            found.append(answer(natively(model, disk=tmp_path / "disk")))
    assert found == 2 * [answer(natively(model))]
