"""Machine code judges the long run as the interpreter does, which confirms each counterexample."""

import random
from dataclasses import replace

import pytest

from ballotproof.model_check.answers.instance_bounds import liveness_property_names
from ballotproof.model_check.checking import check as checking
from ballotproof.model_check.checking.languages import python_search
from ballotproof.model_check.discovery.discover import shipped_models
from ballotproof.model_check.explore import engine_takeover
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.environment import Environment
from ballotproof.model_check.explore.fairness import fairness_assumptions
from ballotproof.model_check.explore.liveness import check_liveness
from ballotproof.model_check.explore.predicate_liveness import PredicateLivenessProperties
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, RuntimeErrorFound, SearchContext
from ballotproof.model_check.native.lower.adaptive_bounds import Bounds
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.program import liveness
from ballotproof.model_check.native.search import fair_cycles
from ballotproof.model_check.native.search.bound_estimation import estimate_bounds
from ballotproof.model_check.native.search.liveness import NativeCycleSearch
from ballotproof.spec.lang import (
    Const,
    Model,
    Protocol,
    TotalOrder,
    action,
    always_eventually,
    constraint,
    eventually,
    eventually_always,
    leads_to,
    require,
    strongly_fair,
    weakly_fair,
)  # fmt: skip

from ....agree import assorted
from ....agree.random_specs import from_seed
from ....agree.settings import quickly
from ....agree.test_long_run import with_fairness, with_other_marks
from ....agree.test_native import CHECKED
from ....agree.two_engines import loaded
from .test_breadth_first_search import interpreter


def agree(model, code=InterpretedProgram, most=150):
    """What both find; None if the states cannot be listed."""
    system, bounds, demands = interpreter(model), Bounds(), fairness_assumptions(model)
    claims = PropertyChecker(system, system.liveness)
    try:
        found = breadth_first(system, claims, Limits(states=most))
    except RuntimeErrorFound:
        return None
    if not found.complete or not found.states:
        return None
    estimate_bounds(system, bounds)

    def judged(sift):
        mine = replace(found, findings=[])
        try:
            check_liveness(
                PredicateLivenessProperties(system, demands),
                claims.liveness,
                mine,
                SearchContext(Limits(), keep_going=True),
                sift=sift,
            )
        except RuntimeErrorFound:
            return "a mistake"
        return tuple(f.name for f in mine.findings), mine.vacuous, mine.stopped

    plain = judged(None)
    assert judged(NativeCycleSearch(system, bounds, found, claims.liveness, code)) == plain
    return plain


class Colour(TotalOrder): ...


class Drawn(Protocol):
    """Any graph with coloured edges, each written as three digits."""

    edges = Const[frozenset[int]]()
    good = Const[frozenset[int]]()
    at: int

    def init(self) -> None:
        self.at = 0

    def go(self, colour: int, to: int) -> None:
        require(100 * self.at + 10 * colour + to in self.edges)
        self.at = to

    @action
    def weak(self, c: bool, to: int) -> None:
        require(to in range(8))
        self.go(0 if c else 1, to)

    @action
    def strong(self, twin: Colour, c: bool, to: int) -> None:
        require(to in range(8))
        self.go(2 if c else 3, to)

    @action
    def unfair(self, to: int) -> None:
        require(to in range(8))
        self.go(4, to)

    @constraint
    def inside(self) -> bool:
        return self.at < 7

    @eventually
    def once(self) -> bool:
        return self.at in self.good

    @leads_to
    def then(self, odd: bool) -> tuple[bool, bool]:
        return self.at == (3 if odd else 2), self.at in self.good

    @always_eventually
    def again(self) -> bool:
        return self.at in self.good

    @eventually_always
    def stays(self) -> bool:
        return self.at in self.good


@pytest.mark.parametrize("seeds", [8, pytest.param(500, marks=pytest.mark.slow)])
@pytest.mark.nightly
def test_random_graphs(seeds, monkeypatch):
    """Every 50th has more concerns than a word has bits, and too little room for labels."""
    monkeypatch.setattr(liveness, "LABELS", 8)
    fairness = [weakly_fair("weak", each="c"), strongly_fair("strong", each=("twin", "c"))]
    seen = set()
    for seed in range(seeds):
        print("seed", seed)
        pick = random.Random(seed).randrange
        edges = frozenset(100 * (v % 7) + 10 * pick(5) + pick(8) for v in range(12 + pick(12)))
        constants = {"edges": edges, "good": frozenset(1 + pick(6) for _ in range(2))}
        sizes = {Colour: 70 if seed % 50 == 49 else 1}
        seen.add(
            agree(
                Model(name="m", protocol=Drawn, sizes=sizes, constants=constants, fairness=fairness)
            )
        )
    assert len(seen) > 3


@pytest.mark.slow
@pytest.mark.nightly
def test_random_specifications():
    seen = set()
    for seed in range(400):
        print("seed", seed)
        chance = random.Random(seed)
        with loaded(with_other_marks(from_seed(seed).text, chance)) as (model,), quickly(seed):
            seen.add(agree(with_fairness(model, chance)))
    assert len(seen) > 5


@pytest.mark.slow
def test_shipped_models_by_machine_code():
    models = [
        f.model for f in shipped_models() if liveness_property_names(f.model) and not f.model.slow
    ]
    plain = [model for model in models if Environment(model).is_plain]
    assert sum(bool(agree(model, CHECKED, 10_000)) for model in plain) > 5


def test_a_large_graph_is_searched_on_another_thread(monkeypatch):
    fairness = [weakly_fair("enter", "ask", each="a")]
    model = assorted.model(assorted.Queue, {assorted.Node: 2}, fairness=fairness)
    found = agree(model)
    monkeypatch.setattr(fair_cycles, "LONG", 0)
    assert found[0]
    assert agree(model) == found


def test_the_default_engine_does_not_list_the_states_again(monkeypatch):
    monkeypatch.setattr(python_search, "WORTH_SIFTING", 0)
    monkeypatch.setattr(engine_takeover, "WORTH_INITIAL", 0)
    monkeypatch.delattr(python_search, "_repeat_search_in_interpreter")
    fairness = [weakly_fair("enter", "ask", each="a")]
    model = assorted.model(assorted.Queue, {assorted.Node: 2}, fairness=fairness)
    verdict = checking.check(model)
    assert verdict.evidence.engine == "interpret, then native"
    lasso = verdict.violations[0].counterexample
    assert (lasso.steps, lasso.cycle) == (3, 0)
