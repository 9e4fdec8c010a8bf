"""A search that is widened on the way ends as one that has had room from the start."""

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.native.lower import layout
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.search import (
    bound_estimation,
    breadth_first_search,
    compressed_states,
    program_search,
    store,
    widening_transfer,
)
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.support.resources import Resources

from ....agree.random_specs import from_seed
from ....agree.settings import quickly
from ....agree.test_native import agree
from ....agree.two_engines import loaded
from .test_breadth_first_search import Broken, counting, interpreter
from .test_checkpoint import figures


@pytest.fixture
def rewritten(monkeypatch):
    """Nothing is sampled, and nothing is too little to go on from; the states of each time."""
    states, give = [], widening_transfer.SearchSnapshotForWidening.transfer_states
    monkeypatch.setattr(breadth_first_search, "estimate_bounds", lambda system, bounds: None)
    monkeypatch.setattr(bound_estimation, "WALKS", 0)
    monkeypatch.setattr(widening_transfer, "WORTH", 1)
    monkeypatch.setattr(widening_transfer, "WINDOW", 50)
    monkeypatch.setattr(
        widening_transfer.SearchSnapshotForWidening,
        "transfer_states",
        lambda *x: states.append(sum(x[0].ends)) or give(*x),
    )
    monkeypatch.setattr(program_search, "STATES_TO_DIVIDE", 30)
    monkeypatch.setattr(compressed_states, "FROM_STATES", 0)
    monkeypatch.setattr(compressed_states, "FROM_BYTES", 0)
    return states


@pytest.mark.parametrize(("threads", "symmetric"), [(1, False), (3, True)])
def test_through_a_checkpoint(threads, symmetric, request, tmp_path):
    system = interpreter(counting(3, nodes=2 + symmetric))
    symmetry = system.symmetry() if symmetric else None

    def searched(most=None, **more):
        options = {"symmetry": symmetry, "resources": Resources(threads=threads, **more)}
        return explore_natively(
            system, PropertyChecker(system), Limits(states=most), code=InterpretedProgram, **options
        )

    whole = searched()
    rewritten = request.getfixturevalue("rewritten")
    assert searched(150, checkpoint=tmp_path).states == 150
    assert figures(searched(checkpoint=tmp_path, resume=True)) == figures(whole)
    assert max(rewritten) > 10


@pytest.mark.parametrize(("threads", "short_of"), [(1, "numbers"), (2, "numbers"), (2, "bytes")])
def test_it_starts_once_on_disk_and_in_many_sittings(
    threads, short_of, request, monkeypatch, tmp_path
):
    system = interpreter(counting(2, nodes=2))

    def searched(most=None, **more):
        resources = Resources(threads=threads, **more)
        return explore_natively(
            system,
            PropertyChecker(system),
            Limits(states=most),
            code=InterpretedProgram,
            resources=resources,
        )

    whole = figures(searched())
    request.getfixturevalue("rewritten")
    given, give = [], widening_transfer.SearchSnapshotForWidening.transfer_states
    monkeypatch.setattr(
        widening_transfer.SearchSnapshotForWidening,
        "transfer_states",
        lambda r, *x: give(r, *x) or given.append(r.stored.shards[0].base),
    )
    if short_of == "numbers":
        monkeypatch.setattr(store, "MOST_HELD", 3)
    else:
        monkeypatch.setattr(store.Shard, "needed_bytes", lambda *_: 1 << 60)
    assert figures(searched(disk=tmp_path)) == whole
    assert any(given)
    searched(2, checkpoint=tmp_path)
    monkeypatch.delattr(program_search.GeneratedProgramSearch, "_store_initial_states")
    for most in (5, 12, 30):
        assert searched(most, checkpoint=tmp_path, resume=True).states == most
    assert figures(searched(checkpoint=tmp_path, resume=True)) == whole
    assert not list(tmp_path.iterdir())


def test_a_counterexample_leads_through_rewritten_states(rewritten):
    agree(counting(2, protocol=Broken), Limits(), InterpretedProgram, ("no_second_message",))
    assert rewritten


def test_the_time_before_a_widening_counts(rewritten, monkeypatch):
    start = program_search.GeneratedProgramSearch._store_initial_states

    def long_ago(self):
        self._start_s -= 1_000
        start(self)

    monkeypatch.setattr(program_search.GeneratedProgramSearch, "_store_initial_states", long_ago)
    system = interpreter(counting(2, nodes=1))
    assert (
        explore_natively(system, PropertyChecker(system), code=InterpretedProgram).seconds > 1_000
    )
    assert rewritten


def test_the_time_limit_holds_when_a_small_search_starts_anew(monkeypatch):
    def took_long(self):
        start_s, limits = self.start_time_and_limits
        self.start_time_and_limits = start_s - 1_000, limits

    monkeypatch.setattr(breadth_first_search, "estimate_bounds", lambda system, bounds: None)
    monkeypatch.setattr(bound_estimation, "WALKS", 0)
    monkeypatch.setattr(program_search.GeneratedProgramSearch, "widen_for_last_states", took_long)
    system = interpreter(counting(2, nodes=1))
    found = explore_natively(
        system, PropertyChecker(system), Limits(seconds=500), code=InterpretedProgram
    )
    assert (found.stopped, found.seconds > 1_000) == (StopReason.TIME, True)


@pytest.mark.slow
@pytest.mark.parametrize("bits", [100, 384])
def test_sets_of_messages_that_become_lists(bits, rewritten, monkeypatch):
    monkeypatch.setattr(layout, "LARGEST_SET_BITS", bits)
    (found,) = find_models("raft.replication/2-servers-2-terms-log-2")
    agree(found.model, Limits(states=3_000), CompiledProgram, (), Resources(threads=1))
    assert max(rewritten) > 200


@pytest.mark.parametrize("seeds", [5, pytest.param(150, marks=pytest.mark.slow)])
@pytest.mark.nightly
def test_random_specifications(seeds, rewritten):
    for seed in range(seeds):
        print("seed", seed)
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            agree(
                model, Limits(states=100), InterpretedProgram, (), Resources(threads=1 + seed % 2)
            )
    assert rewritten
