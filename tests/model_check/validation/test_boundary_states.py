"""A wrong translation that shows only at one value of a counter is stopped by validation alone."""

import sys
from unittest.mock import patch

import pytest

from ballotproof.model_check.validation import boundary_states

from ...soundness.mutants import MUTANTS
from ...soundness.test_left_out import listed, proof, run

__all__ = ["run"]

RARE = """
class Rare(Spec):
    k: Map[Node, int]
    log: tuple[int, ...]
    ok: bool
    def init(self) -> None:
        super().init()
        self.k = fill(Node, 0)
        self.log = ()
        self.ok = True
    def fine(self, n: Node) -> bool:
        return self.k[n] != 3210 or {wrong}
    @action
    def tick(self, n: Node) -> None:
        require(self.k[n] < 5000)
        self.ok = {assigned}
        self.k[n] += 1
    @invariant
    def safe(self) -> bool:
        return self.ok and all({claimed} for n in Node)
"""
WRONG = {
    "or_of_sets": "(frozenset({self.k[n]}) or frozenset({0})) == (frozenset({1}) or frozenset())",
    "lost_index": "self.log[0] is not None",
}


def rare(wrong, assigned="True", claimed="True"):
    proofs = proof("Rare").replace("of=Spec", "of=Rare")
    text = RARE.format(wrong=wrong, assigned=assigned, claimed=claimed)
    return f"{text}{listed('Rare', nodes=1)}PROOFS = {proofs}"


@pytest.mark.parametrize("mutant", WRONG)
@pytest.mark.parametrize(("command", "place"), [
    ("check --engine interpret", "claimed"),
    ("check --engine native", "claimed"),
    ("prove --no-cache --jobs 1", "claimed"),
    ("prove --no-cache --jobs 1", "assigned"),
    ("bound --depth 2", "assigned"),
])  # fmt: skip
def test_a_fault_behind_a_threshold_is_stopped(run, mutant, command, place):
    text = rare(WRONG[mutant], **{place: "self.fine(n)"})
    with MUTANTS[mutant].reverted():
        with patch.object(boundary_states, "MOST_STATES", 0):
            code, said = run(text, *command.split())
            assert code == 0, said
        code, said = run(text, *command.split())
    assert code == 70
    assert "3210" in said


@pytest.mark.parametrize("wrong", ["False", "self.log[0] > 0", "1 // (self.k[n] - 3210) > 0"])
def test_a_failure_in_an_unreachable_boundary_state_is_no_verdict(run, wrong):
    text = rare(wrong, "self.fine(n)", "self.fine(n)").replace("< 5000", "< 2000")
    assert run(text, "check")[0] == 0


def test_a_number_that_bounds_loops_is_not_made_large(run):
    loops = "all(a + b + c >= 0 {})".format(" ".join(f"for {x} in range(self.k[n])" for x in "abc"))
    text = rare(loops, claimed="self.fine(n)").replace("< 5000", "< 2000")
    assert run(text, "check", "--engine", "interpret")[0] == 0


@pytest.mark.parametrize("command", ["check --engine interpret", "prove --no-cache --jobs 1"])
def test_an_unreachable_state_in_which_division_rounds_is_no_disagreement(run, command):
    """The proof stays open, since it does not show that such a state is unreachable."""
    large = "self.k[n] * 1000000 * 1000000 * 1000"
    text = rare(f"({large} + 1) / 2 > {large} // 2", "self.fine(n)").replace("< 5000", "< 2000")
    code, said = run(text, *command.split())
    expected = (14, True) if command.startswith("prove") else (0, False)
    assert (code, "may round a large number" in said) == expected, said


@pytest.mark.parametrize("bound", ["self.k[n] * self.k[n] * 50", "5000"])
def test_a_long_loop_in_an_unreachable_state_is_abandoned(run, bound):
    loops = " ".join(f"for {x} in range({bound})" for x in "abc")
    text = rare(f"all(a + b + c >= self.k[n] {loops})", claimed="self.fine(n)")
    tracer = sys.gettrace()
    assert run(text.replace("3210", "-9"), "check", "--engine", "interpret")[0] == 0
    assert sys.gettrace() is tracer
