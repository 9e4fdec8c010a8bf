"""The settings of a TLA+ model reach what is loaded."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from ballotproof.model_check.discovery.tla_model import TlaModel, run_with_large_stack_if_tla
from ballotproof.model_check.tla import large_stack
from ballotproof.spec.consensus import MODELS

pytestmark = pytest.mark.critical


@pytest.mark.parametrize(("symmetry", "left"), [(None, ["Server"]), (False, [])])
def test_symmetry_can_be_turned_off(symmetry, left):
    model = TlaModel(Path("M.tla"), symmetry=symmetry, parsed=Mock(symmetry=["Server"]))
    assert model.load().symmetry == left


def test_only_a_tla_model_runs_on_a_large_stack(monkeypatch):
    monkeypatch.setattr(large_stack, "run_on_large_stack", lambda _: "large")
    models = MODELS[0], TlaModel(Path("M.tla"))
    assert [run_with_large_stack_if_tla(x, lambda: "own") for x in models] == ["own", "large"]
