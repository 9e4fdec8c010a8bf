"""The compiled step agrees with Python's handlers, and gives way to them where it cannot."""

from contextlib import closing
from dataclasses import replace

import pytest

from ballotproof import Cluster, Durable, Model, Node, Sort, invariant
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.native.step import expressions
from ballotproof.model_check.native.step.compiled_node import compile_steps
from ballotproof.model_check.rounds import search as search_module
from ballotproof.model_check.rounds.campaign import search_by_rounds
from ballotproof.model_check.rounds.instances import Growth
from ballotproof.model_check.rounds.search import RoundSearch
from ballotproof.model_check.rounds.simulator import Reading, simulating
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.model import constants_of
from ballotproof.spec.nodes import raft

from ..nodes.generated_nodes import LAYERED, load_generated

RAFT = Growth(raft.MODELS[1]).for_sampling(3)


def searched(model, work, **options):
    with (
        simulating(model, Reading(True)) as simulator,
        closing(RoundSearch(simulator, 1, compile_steps(model), **options)) as search,
    ):
        return search, search.run(work)


@pytest.mark.parametrize("first", [0, LAYERED])
def test_generated_node_classes_agree(first, tmp_path, sample):
    """Every search repeats its rarest runs in Python, and falls back if a step differs."""
    validated = 0
    for seed in range(first, first + (3 if sample else 30)):
        module = load_generated(seed, tmp_path)
        sizes = {module.Id: 3} | ({module.Guest: 2} if hasattr(module, "Guest") else {})
        timing = {"ticks_ms": {1, 2}, "max_time_ms": 20}
        constants = {k: x for k, x in timing.items() if k in constants_of(module.Whole)}
        model = Model(name="", protocol=module.Whole, sizes=sizes, constants=constants)
        try:
            search, _ = searched(replace(model, properties=["observed"]), 12_000, is_native=False)
        except SpecError:  # the front end does not read it
            continue
        assert search.fallback == "", seed
        validated += search.validated
    assert validated > 30


def test_machine_code_and_python_run_the_kernel_alike():
    compiled, _ = searched(RAFT, 3_000 / search_module.COMPILED_GAIN, is_native=True)
    interpreted, _ = searched(RAFT, 3_000 / search_module.INTERPRETED_SHARE, is_native=False)
    assert compiled.steps > 200
    assert (compiled.runs, compiled.steps) == (interpreted.runs, interpreted.steps)


def test_a_wrong_lowering_is_noticed_and_python_takes_over(monkeypatch):
    monkeypatch.setitem(expressions.COMPARISONS, n.Lt, "<=")
    search, found = searched(RAFT, 3_000)
    assert found is None
    assert "Python" in search.fallback


def test_a_full_heap_starts_a_new_search(monkeypatch):
    small = search_module.Capacity(values=1 << 11, keys=1 << 11, heap_words=1 << 16)
    monkeypatch.setattr(search_module, "_capacity_for", lambda _: small)
    starts, start = [], RoundSearch._start
    monkeypatch.setattr(RoundSearch, "_start", lambda *given: starts.append(1) or start(*given))
    search, found = searched(RAFT, 20_000)
    assert (found, search.fallback, len(starts) > 1) == (None, "", True)


class Id(Sort): ...


class Squarer(Node[Id, bool]):
    number: Durable[int] = 2

    def on_request(self, request: bool) -> None:
        self.number *= self.number


class Squares(Cluster[Squarer]):
    @invariant
    def is_small(self) -> bool:
        return all(self.nodes[x].number // 1_000_000_000_000 // 1_000_000_000_000 == 0 for x in Id)


def test_ints_beyond_a_word_are_left_to_python():
    model = Model(name="", protocol=Squares, sizes={Id: 1})
    sampling = search_by_rounds(model, is_translated=True, effort=0.1)
    assert len(sampling.failure.behaviour.steps) == 7
    assert "compiled code" in sampling.fallback
