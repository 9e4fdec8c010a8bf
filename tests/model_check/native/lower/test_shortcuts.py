"""What lowering leaves out or does in a quicker way changes no answer of the interpreter's.

Method: all combinations of a few parts that the shortcut has to tell apart; a sample by default.
"""

from itertools import permutations, product

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.lower import (
    code_writer,
    equality_and_selection,
    scratch_areas,
    shapes,
)
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.search import bound_estimation

from ....agree.test_constructs import text_of
from ....agree.test_native import agree
from ....agree.two_engines import loaded

EVERY = pytest.mark.parametrize("every", [7, pytest.param(1, marks=pytest.mark.slow)])


@pytest.fixture(autouse=True)
def unsampled(monkeypatch):
    monkeypatch.setattr(bound_estimation, "WALKS", 0)
    monkeypatch.setattr(bound_estimation, "SAMPLE", 10)


def compare(text, states=60):
    print(text)
    with loaded(text) as (model,):
        agree(model, Limits(states=states), InterpretedProgram, checked=True)


@EVERY
def test_hoisted_guards_hide_no_mistake_and_make_none(every):
    guards = "self.n != 0", "6 // self.n > 0", "self.n != 0 or t < t", "t < t or 6 // self.n > 0"
    for some in list(permutations(guards, 2))[::every]:
        compare(text_of("; ".join([*(f"require({x})" for x in some), "self.n = 1"])))


@EVERY
def test_a_claim_is_asked_whenever_its_class_of_messages_changes(every):
    writes = "add(Pong())", "add(self.last)", "discard(Ping(t))", "discard(self.last)"
    claims = (
        "Pong() not in after.sent",
        "len(after.sent.of(Pong)) == 0",
        "len(after.sent.of(Ping)) >= len(self.sent.of(Ping))",
        "len(after.sent) < 3",
    )
    for change, claim in list(product(writes, claims))[::every]:
        text = text_of(f"self.sent.{change}")
        head = "@invariant\n    def it(after)"
        if "self" in claim:
            head = "@step_invariant\n    def it(self, after: Example)"
        compare(text.replace("@step_i", f"{head} -> bool: return {claim}\n    @step_i"))


@pytest.mark.parametrize("example", [
    "k = 5 * self.n + 11; self.long = self.long[k:] + self.long[:k]",
    "self.up[a] = self.logs <= {self.log, self.log[1:]} and self.log != (1,)",
    "self.up[a] = sum(1 for b in Node if self.up[b]) in frozenset({0, 2, 3})",
])  # fmt: skip
def test_long_sequences_long_lists_and_large_maps(example, monkeypatch):
    monkeypatch.setattr(shapes, "CODE_BITS", 20)
    monkeypatch.setattr(scratch_areas, "LONG", 0)
    monkeypatch.setattr(equality_and_selection, "FEW_ENTRIES", 0)
    monkeypatch.setattr(code_writer, "WRITTEN_OUT", 0)
    compare(text_of(example))
