"""Steps that are remembered are those that are computed."""

from contextlib import suppress

import pytest

from ballotproof.model_check.backends import steps
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ...agree.random_specs import from_seed
from ...agree.two_engines import loaded


@pytest.mark.parametrize("seed", range(12))
def test_of_random_specifications(seed, monkeypatch):
    for name, small in (("BEGINNING", 0), ("TRIAL", 16), ("MOST", 32)):
        monkeypatch.setattr(steps, name, small)
    with loaded(from_seed(seed).text) as (model,), suppress(SpecError):
        system = Interpreter(read(model.protocol, model), model)
        states = list(system.initial())
        for _, state in zip(range(100), states, strict=False):
            computed = system.successors(state)
            assert system.triples(state) == computed
            states += {x.target for x in computed}.difference(states)
