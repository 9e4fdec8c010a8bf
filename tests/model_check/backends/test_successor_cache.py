"""Steps that are remembered are those that are computed, and batches find what single states do."""

from contextlib import suppress
from dataclasses import fields

import pytest

from ballotproof.model_check.backends import successor_cache
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, RuntimeErrorFound, SearchContext
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ...agree.random_specs import from_seed
from ...agree.two_engines import loaded


@pytest.mark.parametrize("seed", range(8))
def test_of_random_specifications(seed, monkeypatch):
    for name, small in (("WARM_UP_STATES", 0), ("HIT_RATE_WINDOW", 16), ("MAX_ENTRIES", 32)):
        monkeypatch.setattr(successor_cache, name, small)
    with loaded(from_seed(seed).text) as (model,), suppress(SpecError):
        system = Interpreter(read(model.protocol, model), model)
        states = list(system.initial())
        for _, state in zip(range(100), states, strict=False):
            computed = system.successors(state)
            assert system.successor_tuples(state) == computed
            states += {x.target for x in computed}.difference(states)


@pytest.mark.parametrize(
    "seed", [pytest.param(x, marks=[pytest.mark.slow] * (x >= 8)) for x in range(300)]
)
def test_batches(seed, monkeypatch):
    def found(limits):
        claims = PropertyChecker(system, None if seed % 2 else (), deadlock=seed % 3 == 0)
        try:
            result = breadth_first.breadth_first(
                system, claims, SearchContext(limits, keep_going=seed % 4 == 1)
            )
        except RuntimeErrorFound as error:
            return {"stopped": None, "mistake": str(error), "path": error.path}
        return {f.name: getattr(result, f.name) for f in fields(result) if f.name != "seconds"}

    monkeypatch.setattr(breadth_first, "STATES_BEFORE_BATCHING", seed % 3)
    monkeypatch.setattr(breadth_first, "BATCH", 5)
    with loaded(from_seed(seed).text) as (model,):
        system = Interpreter(read(model.protocol, model), model)
        one_by_one = found(Limits(states=300))
        assert one_by_one["stopped"] or found(Limits()) == one_by_one
