"""The steps of a record replace the solver's, and no record changes what the comparison finds."""

import json
import random
import re
from unittest.mock import patch

import msgspec
import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.records.format import (
    BranchStep,
    Record,
    format_lock,
    parse_lock,
)
from ballotproof.model_check.induction.validation import branches
from ballotproof.model_check.validation.disagreement import Disagreement

from .test_branches import DATA, FAULTS, compare, loaded

pytestmark = pytest.mark.critical


@pytest.fixture(scope="module")
def paxos():
    """A model, its coverage, and its steps as a lock file gives them back."""
    model, steps = find_models("nodes.paxos")[0].model, {}
    coverage = compare(model, keep=steps.update)
    return model, coverage, parse_lock(format_lock({"p": Record({}, steps)}).encode())["p"].branches


def test_recorded_steps_enter_the_same_branches_without_the_solver(paxos, monkeypatch):
    model, coverage, steps = paxos
    monkeypatch.setattr(branches._BranchSearch, "_read", None)
    assert compare(model, recorded=steps) == coverage
    assert coverage.compared > 10


@pytest.mark.parametrize("seed", range(4))
def test_damaged_steps_are_searched_for_again(paxos, seed):
    (model, coverage, steps), rng = paxos, random.Random(seed)
    others = ["0", "1", "2", "-1", "null", "true", "[]", '"Prepare"', "9" * 18]

    def damage(step):
        data = msgspec.to_builtins(step)
        for part in ("state", "arguments"):
            text = re.sub(
                r"-?\d+|null|false|\[\]",
                lambda x: rng.choice(others) if rng.random() < 0.03 else x[0],
                json.dumps(data[part]),
            )
            data[part] = json.loads(text)
        return BranchStep(**data)

    damaged = {name: damage(x) for name, x in steps.items()}
    assert damaged != steps
    assert compare(model, recorded=damaged) == coverage


@pytest.mark.parametrize("name", FAULTS)
def test_a_wrong_rewrite_is_caught_with_the_steps_that_it_has_recorded(name):
    text, steps = (DATA / f"{name}.py").read_text("utf-8"), {}
    with patch.object(*FAULTS[name][0]), loaded(text) as (model,):
        with patch.object(branches._Instance, "compare", return_value=True):
            compare(model, keep=steps.update)
        assert steps
        with pytest.raises(Disagreement):
            compare(model, recorded=steps)
