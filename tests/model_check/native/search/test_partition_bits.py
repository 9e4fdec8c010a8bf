"""Whichever bits decide the shard of a state, the search is the same."""

import random
from collections import Counter

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.machine.runtime import CompiledProgram
from ballotproof.model_check.native.search import partition_bits, program_search, rounds, store
from ballotproof.model_check.native.search.checkpoint import read_header
from ballotproof.model_check.support.resources import Resources

from ....agree.test_native import agree
from ..kept import native, system_of
from .test_checkpoint import FIVE, figures


@pytest.fixture(autouse=True)
def early(monkeypatch):
    monkeypatch.setattr(program_search, "STATES_TO_DIVIDE", 500)
    monkeypatch.setattr(program_search, "count_processors", lambda: 2)
    monkeypatch.setattr(partition_bits, "UNEVEN", 0.1)


def searched(most=None, **resources):
    system = system_of(FIVE)
    return native(
        system, PropertyChecker(system), Limits(states=most), resources=Resources(**resources)
    )


@pytest.mark.parametrize(("before", "after"), [(None, None), (3, 2), (2, 1), (2, 3)])
def test_a_checkpoint_keeps_them(before, after, tmp_path):
    searched(4_000, threads=before, checkpoint=tmp_path)
    assert read_header(tmp_path).home != "0"
    resumed = searched(threads=after, checkpoint=tmp_path, resume=True)
    assert figures(resumed) == figures(searched(threads=1))


@pytest.mark.parametrize(("share", "parities", "threads"), [(0.02, 0, 3), (0.5, 1, 2), (1, 1, 4)])
def test_any_bits_will_do(share, parities, threads, monkeypatch):
    def drawn(keys, *_):
        bits, chance = range(max(keys).bit_length()), random.Random(0)
        some = 1 + int(share * (len(bits) - 1))
        return [sum(1 << i for i in chance.sample(bits, some)) for _ in range(1 + parities)]

    monkeypatch.setattr(partition_bits, "choose_hash_and_parity_masks", drawn)
    assert figures(searched(threads=threads)) == figures(searched(threads=1))
    (broken,) = find_models("broken.paxos_own_value/3-acceptors-2-ballots")
    agree(broken.model, Limits(), CompiledProgram, None, Resources(threads=2))


def test_boxes_grow_between_two_rounds(monkeypatch):
    sizes, share = [], store.Shard.attach_outboxes
    monkeypatch.setattr(store.Shard, "attach_outboxes", lambda *x: sizes.append(x[2]) or share(*x))
    monkeypatch.setattr(store, "STATES", 64)
    monkeypatch.setattr(rounds, "FULL", 0.02)
    monkeypatch.setattr(rounds, "used_bytes", lambda _: 1 << 23)
    monkeypatch.setattr(program_search, "BOX", 1)
    monkeypatch.setattr(program_search, "SHARED_BUDGET", 200)
    assert figures(searched(threads=2)) == figures(searched(threads=1))
    assert sizes


def test_all_decide_where_every_step_changes_everything():
    assert partition_bits.choose_hash_and_parity_masks(range(256), [255] * 256, 2) == [0]
    assert partition_bits.choose_hash_and_parity_masks([], [], 2) == [0]


def test_a_parity_cuts_evenly_and_by_the_preferred_bits():
    chance = random.Random(0)
    keys = [chance.getrandbits(40) & chance.getrandbits(40) for _ in range(5_000)]
    changes = [1 << i % 40 for i in range(1_000)]
    hashed, *masks = partition_bits.choose_hash_and_parity_masks(
        keys[:1_000], changes, 2, first=(1 << 20) - 1
    )
    assert hashed == 0
    assert max(masks) < 1 << 20
    shards = Counter(tuple((key & m).bit_count() % 2 for m in masks) for key in keys[1_000:])
    assert max(shards.values()) < 2_150


def test_the_sampled_steps_are_those_of_the_interpreter(monkeypatch):
    def compared(states, _, keys):
        def state(key):
            return states.decode_words(states.source.packing.unpack(key))

        for source, target in list(partition_bits._sample_steps(states, keys))[::10]:
            reached = [t.target for t in system.successors(state(keys[source]))]
            real.append(state(target.to_bytes(states.source.stride, "little")) in reached)
        return 0

    real, system = [], system_of(FIVE)
    monkeypatch.setattr(program_search, "choose_partition_mask", compared)
    searched(2_000)
    assert set(real) == {True}
