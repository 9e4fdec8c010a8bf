"""Actions whose common terms are computed first agree with the interpreter.

Method: every function counts as long, and every term is shared. CPython runs the programs, and
would raise an error for a shift that is computed too early.
"""

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.lower import code_writer, common_terms
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from benchmarks.checking.models.shipped import MODELS

from .test_native import agree, from_seed, loaded


@pytest.fixture(autouse=True)
def share_everything(monkeypatch):
    monkeypatch.setattr(code_writer, "BRIEF", "no such bound")
    always = property(lambda _: True, lambda *_: None)
    monkeypatch.setattr(code_writer.ProgramWriter, "is_long_function", always)
    monkeypatch.setattr(common_terms, "FEWEST_USES", 1)
    monkeypatch.setattr(common_terms, "LEAST_SIZE", 1)


def agreeing_program(model, states):
    texts = []

    def load(text):
        texts.append(text)
        return InterpretedProgram(text)

    agree(model, Limits(states=states), load, (), checked=True)
    return texts[-1]


def test_raft_shares_the_entries_of_its_logs():
    lines = agreeing_program(MODELS["raft-2x3"], 2_000).splitlines()
    assert any(x.startswith("    common_") and x.endswith("& 63)") for x in lines)


def test_random_specifications():
    sharing = 0
    for seed in range(25):
        with loaded(from_seed(seed).text) as (model,):
            sharing += "common_0 = " in agreeing_program(model, 100)
    assert sharing >= 5
