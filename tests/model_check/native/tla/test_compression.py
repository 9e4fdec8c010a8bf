"""A native TLA+ search whose states are compressed gives the answers of the evaluator.

Method: thresholds are lowered until every full block of 64 states is compressed after each round.
"""

from contextlib import contextmanager
from ctypes import string_at
from unittest.mock import patch

import pytest

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.kernels.intrinsics import ld
from ballotproof.model_check.native.search import batch_shard, compressed_states
from ballotproof.model_check.native.search.compressed_states import CompressedStates
from ballotproof.model_check.native.tla.heap import NotCompilable
from ballotproof.model_check.native.tla.packed.store import PackedStore
from ballotproof.model_check.native.tla.search import packing

from .test_native import checked, outcome, put
from .test_packing import packing_at_once
from .test_resources import answer, in_several_runs, model_with, natively
from .test_threads import eager

WIDE = r"""EXTENDS Naturals
VARIABLES x, y, hidden
Init == x \in 0..19 /\ y \in {5 * i : i \in 0..19} /\ hidden = 0
Up == x' = x /\ y' = (y + 1) % 100 /\ hidden' = hidden
Jump == x' = (7 * x + 3) % 20 /\ y' = (y + 1) % 100 /\ hidden' = HIDDEN
Next == Up \/ Jump
Within == (x + y) % 7 # 3
Inv == x # 11 \/ y # 43
Reads == hidden + x < 99
Tests == hidden = 1 \/ x >= 0
View == <<x, y>>"""
"""It has 400 states in a level, many of which are found by Jump first and by Up later."""


@contextmanager
def compressing():
    """Yield a list that gets the number of compressed states after each round."""
    compress = CompressedStates.compress

    def count(self, keys, parents, end):
        compress(self, keys, parents, end)
        counts.append(self.count)

    counts = []
    with (
        eager(7),
        patch.multiple(batch_shard, RECENT=0, ROUND_CANDIDATES=20),
        patch.multiple(compressed_states, FROM_BYTES=0, FROM_STATES=0, AT_ONCE=64),
        patch.object(CompressedStates, "compress", count),
    ):
        yield counts


def wide(folder, more, hidden="0"):
    return put(folder, WIDE.replace("HIDDEN", hidden), f"INIT Init NEXT Next {more}")


@pytest.mark.parametrize("reduction", ["SYMMETRY All", "VIEW View CONSTRAINT Within"])
def test_counts_and_counterexamples(reduction, tmp_path):
    for checks in ("INVARIANT Safe", "PROPERTY Slow"):
        model = model_with(tmp_path, f"{reduction} {checks}")
        expected = answer(check(model, engine=Engine.INTERPRET))
        with compressing() as counts:
            resumed, _ = in_several_runs(model, tmp_path / checks)
            assert answer(natively(model, threads=3)) == answer(resumed) == expected
        assert max(counts) >= 64


@pytest.mark.parametrize("threads", [1, 3])
@pytest.mark.parametrize("more", ["CONSTRAINT Within", "INVARIANT Inv"])
def test_levels_are_compressed_before_they_are_expanded(more, threads, tmp_path):
    model = TlaModel(wide(tmp_path, more))
    for limits in (Limits(), Limits(states=1000)):
        plain = natively(model, limits, threads=1)
        with compressing() as counts:
            compressed = natively(model, limits, threads=threads)
        assert answer(compressed) == answer(plain)
        if plain.evidence.complete:  # otherwise the credit for states depends on the batches
            assert compressed.evidence.actions == plain.evidence.actions
        assert max(counts) > compressed.evidence.states - 130


def test_compression_does_not_change_where_batches_end(tmp_path):
    """That would change the numbers of values, and with them the state that a VIEW keeps."""
    path, ends = wide(tmp_path, "CONSTRAINT Within"), []
    commit = batch_shard.BatchShard.insert_batch_and_count_steps
    for recent in (0, 100, 1 << 20):
        with (
            compressing(),
            patch.multiple(batch_shard, RECENT=recent, ROUND_CANDIDATES=100, THIN=0),
            patch.object(
                batch_shard.BatchShard,
                "insert_batch_and_count_steps",
                autospec=True,
                side_effect=commit,
            ) as commits,
        ):
            checked(path, "native", threads=1)
        ends.append([call.args[1].end for call in commits.call_args_list])
    assert ends[0] == ends[1] == ends[2]
    assert len(ends[0]) > 100


@pytest.mark.parametrize("invariant", ["Reads", "Tests"])
def test_rivals_are_found_in_a_compressed_store(invariant, tmp_path):
    for hidden, rivals in (("0", []), ("1", [2])):
        with compressing() as counts:
            _, search = checked(
                wide(tmp_path, f"VIEW View INVARIANT {invariant}", hidden), "native"
            )
        assert ([*search.kernel.formulas.rival_variables], max(counts) > 1000) == (rivals, True)


def test_the_rows_that_are_searched_for_rivals_are_the_stored_ones(tmp_path):
    fetch, compressed = batch_shard.BatchStore.copy_stored_rows_for_batch, set()

    def compare(shard, inserted, first):
        rows, source = fetch(shard, inserted, first), shard.source
        for i in range(inserted.size):
            number = ld(inserted.records, i * source.record_words + source.packing.words)
            if number >= first:
                assert string_at(rows + i * source.stride, source.stride) == shard.key(number)
                compressed.add(number < shard.freezer.count)
        return rows

    with (
        compressing(),
        patch.object(batch_shard.BatchStore, "copy_stored_rows_for_batch", compare),
    ):
        checked(wide(tmp_path, "VIEW View INVARIANT Reads"), "native")
    assert compressed == {False, True}


@pytest.mark.parametrize("recent", [0, 100])
def test_the_store_has_no_table_while_states_are_packed(recent, tmp_path):
    """Its states are found all the same, in compressed rows and in plain ones."""
    with (
        packing_at_once(),
        patch.object(packing, "FEWEST_PACKED", 600),
        compressing(),
        patch.object(batch_shard, "RECENT", recent),
    ):
        shard = checked(wide(tmp_path, "CONSTRAINT Within"), "native")[1].shard
        assert shard.table is None
        assert 500 < shard.freezer.count < shard.count
        rows = [*map(shard.key, range(shard.count)), bytes(shard.source.stride)]
        assert shard.find_state_numbers(rows) == [*range(shard.count), -1]


def test_the_table_is_rebuilt_when_packing_fails(tmp_path):
    path, expand = wide(tmp_path, "CONSTRAINT Within"), PackedStore.expand_level

    def fail_late(store, level, most_states):
        had_table.append(store.shard.table is not None)
        is_done = expand(store, level, most_states)
        if len(had_table) == 3:
            raise NotCompilable("such states")
        return is_done

    had_table = []
    with (
        packing_at_once(),
        patch.multiple(packing, FEWEST_PACKED=600, PAUSE=1000),
        patch.object(PackedStore, "expand_level", fail_late),
        compressing(),
    ):
        found = outcome(path, "native", threads=2)
    assert (found, had_table) == (outcome(path, "interpret"), [False] * 3)


def test_compressed_states_are_packed(tmp_path):
    path = wide(tmp_path, "CONSTRAINT Within")
    with (
        packing_at_once() as levels,
        patch.object(packing, "FEWEST_PACKED", 600),
        compressing() as counts,
    ):
        found = outcome(path, "native", threads=2)
    assert (found, levels.called, max(counts) > 600) == (outcome(path, "interpret"), True, True)
