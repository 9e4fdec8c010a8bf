"""Ints at the edge of a word, and the bounds that a model sets, in machine code."""

import random
from dataclasses import replace

import pytest

from ballotproof.model_check.checking.check import SimulationSettings, check, simulate
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.lower import layout
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.spec.lang.errors import SpecError, Unsupported

from .random_specs import from_seed
from .settings import quickly
from .test_constructs import text_of
from .test_native import CHECKED, agree
from .two_engines import loaded

MOST = 2**62 - 1
THIRD = MOST // 3


@pytest.mark.critical
@pytest.mark.parametrize(
    "code", [InterpretedProgram, pytest.param(CHECKED, marks=pytest.mark.slow)]
)
@pytest.mark.parametrize(("value", "fits"), [
    (f"(self.n + 1) * {THIRD}", True),
    (f"(self.n + 1) * {THIRD + 1}", False),
    (f"(self.n - self.n % 3 % 4 + 2) % 2 * 1024 // 1000 * (self.n - self.n + 1) * {-MOST}", True),
    (f"self.n * {2**32} * {2**32}", False),  # 0 in a word
    (f"{2 - MOST} - self.n", True),
    (f"{1 - MOST} - self.n", False),
    (f"sum({THIRD} for i in range(self.n + 1))", True),
    (f"sum({2**61} for i in range(8 * self.n))", False),  # likewise
    (f"1 if {-2**64} < self.n < {2**64} else 0", True),
    (f"self.n + {2**64}", False),
])  # fmt: skip
def test_an_int_is_exact_or_refused_where_it_arises(value, fits, code):
    text = text_of(f"self.pair = (({value}) % 1009, True)")
    line = 1 + text[: text.index("1009")].count("\n")
    with loaded(text) as (model,):
        if fits:
            agree(model, Limits(), code, checked=True)
        else:
            with pytest.raises(Unsupported, match=rf":{line}:\d+: an int reaches 2\*\*62"):
                agree(model, Limits(), code, checked=True)


def test_an_int_that_only_a_sample_meets_is_no_reason_to_refuse():
    with loaded(text_of("self.pair = (1000 * self.pair[0] + 1, True)")) as (model,):
        agree(model, Limits(states=5), InterpretedProgram)


def test_the_largest_ints_are_stored():
    both = f"x = {MOST} if self.up[a] else {-MOST}; self.pair = (x, True); self.logs |= {{(x,)}}"
    with loaded(text_of(both + "; self.log = (x,)")) as (model,):
        agree(model, Limits(states=60), InterpretedProgram, checked=True)


@pytest.mark.parametrize("seeds", [2, pytest.param(300, marks=pytest.mark.slow)])
@pytest.mark.nightly
def test_bounds_of_random_models(seeds):
    for seed in range(seeds):
        print("seed", seed)
        pick = random.Random(seed).randrange
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            bounded = replace(model, integers=(-pick(3), 1 + pick(4)), lengths=1 + pick(3))
            agree(bounded, Limits(states=60), InterpretedProgram, ())


def test_a_field_of_any_name_is_bounded_in_searches_and_walks():
    text = text_of("self.n = 0").replace("self.n", "self.restarts").replace(" n:", " restarts:")
    with loaded(text.replace("after.n", "after.restarts")) as (model,):
        bounded = replace(model, integers=(-1, 1))
        with pytest.raises(SpecError, match="BP511"):
            check(bounded, engine=Engine.INTERPRET)
        with pytest.raises(SpecError, match="BP511"):
            simulate(bounded, SimulationSettings(seed=1, number=20, steps=20), engine=Engine.NATIVE)


def test_quorums_of_a_sort_whose_sets_are_lists(monkeypatch):
    monkeypatch.setattr(layout, "LARGEST_SET_BITS", 2)
    text = text_of("self.group = frozenset(b for b in self.q if b != a and a in self.q)")
    text = text.replace("init(self) -> None:", "init(self, q: Quorum) -> None:\n        self.q = q")
    text = text.replace("    limit =", "    q: Quorum\n    limit =").replace("Node: 2", "Node: 3")
    with loaded(text) as (model,):
        agree(model, Limits(), InterpretedProgram, checked=True)
