"""The compiled step agrees with the interpreter on random specifications."""

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.native.step import expressions
from ballotproof.spec.lang.errors import Unsupported

from .random_specs import from_seed
from .step_engine import compare_steps
from .two_engines import Disagreement, loaded


def count_agreeing_steps(seed, is_native=False):
    with loaded(from_seed(seed).text) as (model,):
        spec = read(model.protocol, model)
        try:
            return compare_steps(spec, Interpreter(spec, model), 8, is_native=is_native)
        except Unsupported:  # a parameter that is chosen after an effect
            return 0


def test_random_specifications_agree(sample):
    seeds = range(15 if sample else 150)
    assert sum(count_agreeing_steps(x, is_native=x % 15 == 0) for x in seeds) > 10 * len(seeds)


def test_a_wrong_lowering_is_noticed(monkeypatch):
    monkeypatch.setitem(expressions.COMPARISONS, n.Eq, "!=")
    with pytest.raises(Disagreement):
        sum(map(count_agreeing_steps, range(15)))
