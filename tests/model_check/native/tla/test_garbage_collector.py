"""Freeing values changes no answer of a native TLA+ search.

Method: garbage is collected before every round, and rounds are a few states long. So a freed block
is soon reused, and a number that outlives its value gives another answer than the evaluator's.
Functions of every size borrow their values, and sets of every size are compressed.
"""

from contextlib import contextmanager
from itertools import count
from unittest.mock import patch

import pytest

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.kernels.address_intrinsics import PAIR_FACTORS
from ballotproof.model_check.native.search import batch_shard
from ballotproof.model_check.native.tla import heap
from ballotproof.model_check.native.tla.kernel import layout as at
from ballotproof.model_check.native.tla.search import garbage_collector, packing, set_compression
from ballotproof.model_check.native.tla.search.garbage_collector import GarbageCollector

from ...tla.drawn import of_behaviours, of_processes, of_values
from .test_compression import compressing
from .test_native import checked, outcome, put
from .test_packing import packing_at_once
from .test_resources import answer, in_several_runs, little_memory, model_with, natively
from .test_threads import eager

WASTEFUL = r"""EXTENDS Integers, Sequences, FiniteSets, TLC
CONSTANTS P, N
VARIABLES log, n
Init == log = [p \in P |-> <<>>] /\ n = 0
Entries(p) == {[by |-> p, at |-> i, is |-> <<log[p][i], n>>] : i \in DOMAIN log[p]}
Known(p) == UNION {Entries(q) : q \in P \ {p}}
Sum(p) == (CHOOSE s \in {<<n + Len(log[p]) + i, log[p]>> : i \in 0..1} : TRUE)[1]
Write(p) == \E v \in {-Sum(p), Cardinality({e.is : e \in Known(p)}) + 1} :
              log' = [log EXCEPT ![p] = Tail(<<{n}>> \o Append(@, v))]
Next == n < N /\ n' = n + 1 /\ \E p \in P : Write(p)
Small == \A p \in P : Cardinality(Known(p) \cup Entries(p)) = n
Named == \A p \in P : ToString(<<n, Len(log[p])>>) # ""
Spec == Init /\ [][Next]_<<log, n>> /\ WF_<<log, n>>(Next)
Short == \A p \in P : Cardinality(Entries(p)) < N
Ends == <>(Cardinality(UNION {Entries(p) : p \in P}) = N)
Spreads == <>(\A p \in P : Known(p) # {})
All == Permutations(P)
View == <<[p \in P |-> {<<p, n, i, log[p][i]>> : i \in DOMAIN log[p]}], {n}>>"""
"""Its steps and invariants make values that no state has, and only keys have those of the view."""


def compressing_sets():
    """Compress all new sets from the first round on, and drop their copies after each."""
    return patch.multiple(set_compression, SMALL_HEAP=0, FEWEST_ELEMENTS=1, KEPT_COPIES=0)


@contextmanager
def collecting():
    """Yield a list that gets the number of values that each collection frees."""
    collect, freed = GarbageCollector.collect_if_due, []

    def count_freed(self):
        before = self._heap.words[at.VALUES_USED]
        collect(self)
        freed.append(before - self._heap.words[at.VALUES_USED])

    with (
        eager(7),
        compressing_sets(),
        patch.object(heap, "FEWEST_BORROWED", 1),
        patch.object(garbage_collector, "CACHED_ROWS", 7),
        patch.multiple(batch_shard, THIN=0, ROUND_CANDIDATES=10),
        patch.multiple(garbage_collector, FEWEST_VALUES=0, GROWTH=0, GROWTH_IF_FUTILE=0),
        patch.object(GarbageCollector, "collect_if_due", count_freed),
    ):
        yield freed


def wasteful(folder, more="", steps=3):
    given = f"CONSTANTS P = {{p1, p2, p3}} N = {steps} SPECIFICATION Spec CHECK_DEADLOCK FALSE"
    return put(folder, WASTEFUL, f"{given} INVARIANT Small Named {more}")


@pytest.mark.parametrize("more", ["", "VIEW View", "SYMMETRY All", "SYMMETRY All VIEW View"])
def test_states_and_counts_are_the_evaluators(more, tmp_path):
    path, states = wasteful(tmp_path, more), "SYMMETRY" not in more
    expected = outcome(path, "interpret", states=states)
    assert expected[0] == {}
    for threads in (1, 3):
        with collecting() as freed:
            assert outcome(path, "native", states=states, threads=threads) == expected
        assert sum(freed) > 20


def test_freed_blocks_are_reused(tmp_path):
    """The evaluator would hide a stale number that makes the kernel give up on a state."""
    path = wasteful(tmp_path, "SYMMETRY All VIEW View", steps=4)
    _, plain = checked(path, "native", threads=1)
    with collecting():
        _, collected = checked(path, "native", threads=1)
    assert collected.result.levels == plain.result.levels
    assert collected.fallback.calls == plain.fallback.calls == 0
    assert collected.kernel.words[at.HEAP_USED] < 0.7 * plain.kernel.words[at.HEAP_USED]


def test_compressed_states_keep_their_values(tmp_path):
    path = wasteful(tmp_path)
    with (
        collecting() as freed,
        compressing() as compressed,
        patch.object(garbage_collector, "FEWEST_VALUES", 500),
    ):
        found = outcome(path, "native", threads=1)
    assert found == outcome(path, "interpret")
    assert min(max(freed), max(compressed)) > 100


def test_states_are_packed_after_a_collection(tmp_path):
    path = wasteful(tmp_path)
    with (
        packing_at_once() as levels,
        patch.object(packing, "FEWEST_PACKED", 20),
        collecting() as freed,
    ):
        found = outcome(path, "native", threads=2)
    assert (found, levels.called, sum(freed) > 0) == (outcome(path, "interpret"), True, True)


@pytest.mark.parametrize("checks", ["Short", "PROPERTY Ends Spreads"])
def test_counterexamples_and_liveness(checks, tmp_path):
    model = TlaModel(wasteful(tmp_path, checks))
    with collecting() as freed:
        found = answer(natively(model, threads=2))
    assert (found, sum(freed) > 0) == (answer(check(model, engine=Engine.INTERPRET)), True)


def test_nothing_is_freed_that_only_the_disk_or_a_fingerprint_has(tmp_path):
    model = model_with(tmp_path, "SYMMETRY All INVARIANT Safe")
    expected = answer(natively(model))
    with collecting() as freed:
        assert answer(in_several_runs(model, tmp_path / "saved")[0]) == expected
        assert answer(natively(model, fingerprint=1)) == expected
        assert not freed
        with little_memory():
            assert answer(natively(model, disk=tmp_path / "disk")) == expected
        assert 0 < len(freed) < 20


def test_the_time_does_not_decide_which_blocks_are_reused(tmp_path):
    """That would change the order of steps, and with it the state that a VIEW keeps."""
    rows = []
    for tick in (0, 1):
        with (
            collecting(),
            patch.object(batch_shard, "ROUND_CANDIDATES", 100),
            patch.object(batch_shard, "time", monotonic=count(0, tick).__next__),
        ):
            _, search = checked(wasteful(tmp_path, "VIEW View"), "native", threads=1)
        rows.append([*map(search.stored.row, range(search.stored.count))])
    assert rows[0] == rows[1]


def colliding_integers(a, b):
    """Return i and j such that ``a :> i @@ b :> j`` has the hash of ``a :> j @@ b :> i``."""

    def pair_hash(key, item):
        h = (key * PAIR_FACTORS[0] + item) * PAIR_FACTORS[1] & 0xFFFFFFFF
        h = (h ^ h >> 15) * PAIR_FACTORS[2] & 0xFFFFFFFF
        return h ^ h >> 16

    seen = {}
    for j in count():
        i = seen.setdefault(pair_hash(a, 2 * j + 1) - pair_hash(b, 2 * j + 1) & 0xFFFFFFFF, j)
        if i != j:
            return i, j
    raise AssertionError


def test_images_with_one_hash_keep_their_numbers(tmp_path):
    """SYMMETRY ranks those by number. If one were freed, an orbit could get a second key."""
    module = r"""EXTENDS Naturals, TLC
CONSTANTS P, I, J
VARIABLES f, n
Init == f = [p \in P |-> 0] /\ n = 0
Set(p) == f' = [q \in P |-> IF q = p THEN I + n - n ELSE J] /\ n' = 0
Next == (\E p \in P : Set(p)) \/ (n < 5 /\ n' = n + 1 /\ f' = [p \in P |-> n])
All == Permutations(P)"""

    def search_with(i, j):
        given = f"CONSTANTS P = {{a, b}} I = {i} J = {j} INIT Init NEXT Next SYMMETRY All"
        with collecting():
            return checked(put(tmp_path, module, given), "native", threads=1)[1]

    plain = search_with(8, 9)
    i, j = colliding_integers(*plain.kernel.heap.models)
    search = search_with(i, j)
    values = search.kernel.heap
    pinned = [values.items(v) for v in values.pinned if v > at.FIRST_VALUE and not v & 1]
    assert [2 * i + 1, 2 * j + 1] in pinned
    assert [2 * j + 1, 2 * i + 1] in pinned
    assert search.result.states == plain.result.states


def agree_on_random_models(seed, folder):
    """Return the number of values that were freed."""
    total = 0
    for draw, depth in ((of_values, 3), (of_behaviours, None), (of_processes, 5)):
        path = put(folder, *draw(seed))
        settings = {"limits": Limits(depth=depth), "states": draw is not of_processes}
        plain = outcome(path, "native", threads=1, **settings)
        with collecting() as freed:
            found = outcome(path, "native", threads=1 + seed % 3, **settings)
        assert plain is None or found is None or found == plain, (seed, draw)
        total += sum(freed)
    return total


@pytest.mark.slow
def test_random_models(tmp_path):
    assert sum(agree_on_random_models(seed, tmp_path) for seed in range(8)) > 100
