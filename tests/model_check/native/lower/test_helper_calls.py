"""Helpers as functions, long lists in memory and brief programs, against the interpreter."""

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.lower import code_writer, helper_calls, scratch_areas
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.search import bound_estimation
from ballotproof.model_check.passes import inline

from ....agree.random_specs import from_seed
from ....agree.test_native import CHECKED, agree
from ....agree.two_engines import loaded
from ..program.test_builder import TWO_PHASE

DOUBLING = """
from ballotproof.spec.lang import Model, Protocol, action, invariant, recursive, require

class Paths(Protocol):
    open: frozenset[int]
    seen: frozenset[tuple[int, ...]]

    def init(self) -> None:
        self.open = frozenset()
        self.seen = frozenset()

    @recursive(depth=30)
    def ways(self, n: int) -> int:
        if n <= 0:
            return sum(x for x in self.open)
        return (self.ways(n - 1) + 2 * self.ways(n - 1) + 1) % 7

    @action
    def add(self, x: int) -> None:
        require(x in range(4))
        require(self.ways(24 + x) != 3)
        self.open = self.open | {x}
        self.seen = frozenset(tuple(k for k in (a, b)) for a in self.open for b in self.open)

    @invariant
    def square(self) -> bool:
        return len(self.seen) == len(self.open) * len(self.open)

MODELS = [Model(name="paths", protocol=Paths)]
"""


def programs_of(model, code=InterpretedProgram, states=300):
    made = []
    agree(model, Limits(states=states), lambda x: made.append(x) or code(x), checked=True)
    return made


def test_a_billion_calls_are_thirty_functions():
    """Neither written out nor all made: each function remembers its answers."""
    with loaded(DOUBLING) as (model,):
        text = programs_of(model, CHECKED)[-1]
    assert 25 < text.count("def helper_") < 130
    assert "area_inserted_1(" in text


@pytest.mark.parametrize("seed", range(5))
def test_all_helpers_are_functions_and_all_lists_in_memory(seed, monkeypatch):
    with loaded(from_seed(seed).text) as (model,):
        premises = Interpreter(read(model.protocol, model), model).invariants_with_premise()
    for module, name in (
        (inline, "LARGE_BODY_NODES"),
        (inline, "SMALL_HELPER_NODES"),
        (scratch_areas, "LONG"),
    ):
        monkeypatch.setattr(module, name, 0)
    monkeypatch.setattr(helper_calls, "TABLE_WORDS", 8)
    monkeypatch.setattr(bound_estimation, "WALKS", 0)
    with loaded(from_seed(seed).text) as (model,):
        assert Interpreter(read(model.protocol, model), model).invariants_with_premise() == premises
        programs_of(model, states=50)


def test_a_search_that_lasts_gets_a_program_that_is_written_out(monkeypatch):
    monkeypatch.setattr(code_writer, "AT_FIRST", 0)
    monkeypatch.setattr(bound_estimation, "LONG", 10)
    assert ["end = o + " in text for text in programs_of(TWO_PHASE)] == [True, False]
