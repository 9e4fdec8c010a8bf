"""Translation validation alone keeps a faulty kernel from giving a green result.

Method: one operator of the kernel is replaced by another, in models that hold with that fault.
"""

import json
import operator
from contextlib import nullcontext
from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds, Unknown
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.tla import model_kernel
from ballotproof.model_check.native.tla.compile import operators
from ballotproof.model_check.native.tla.search.cross_check import SearchCrossCheck
from ballotproof.model_check.native.tla.search.probes import PackedStepProbe
from ballotproof.spec.lang.errors import InternalError

from ...tla.test_command import run
from .test_native import GOSSIP, checked, put
from .test_packing import packing_at_once
from .test_threads import eager

GRID = r"""EXTENDS Naturals
VARIABLES x, y
vars == <<x, y>>
Init == x = 0 /\ y = 0
Right == x < 40 /\ x' = x + 1 /\ y' = y
Up == y < 40 /\ y' = y + 1 /\ x' = x
Next == Right \/ Up
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
\* The tests name the lines below.
Jump == x = 23 /\ y = 11 /\ x' = x - y /\ y' = y
Jumping == Next \/ Jump
Deep == x - y = 0 => x < 40 \/ y < 0
Near == x - y < 60
Gap == x - y < 45
Shrinks == [][x' - x # 1 \/ x < 9]_vars
Ends == <>(x - y = 80)
Many == x \in 0..500 /\ y = 1 /\ x - y < 499"""
STEPS = "INIT Init NEXT Next CHECK_DEADLOCK FALSE "


def fault(function, op):
    return patch.dict(operators.DIRECT, {function: op})


@pytest.mark.critical
@pytest.mark.parametrize(("configuration", "op", "says"), [
    ("INIT Init NEXT Jumping CHECK_DEADLOCK FALSE", "quotient", r"It.tla:11.*step of Jump"),
    (STEPS + "INVARIANT Deep", "plus", r"It.tla:13.*Deep false\nin the state x = 40 /\\ y = 40"),
    (STEPS + "CONSTRAINT Near", "plus", r"It.tla:14.*(left out|constraint false)"),
    (STEPS + "ACTION_CONSTRAINT Gap", "plus", r"It.tla:15.*left out"),
    (STEPS + "PROPERTY Shrinks", "plus", r"It.tla:16.*Shrinks false of the step"),
    ("SPECIFICATION Spec CHECK_DEADLOCK FALSE PROPERTY Ends", "plus", r"It.tla:17.*temporal"),
    ("INIT Many NEXT Next CHECK_DEADLOCK FALSE", "plus", r"left out x = 49[89] /\\ y = 1"),
])  # fmt: skip
def test_a_wrong_subtraction_is_found(configuration, op, says, tmp_path):
    module = GRID if "Many" not in configuration else GRID.replace("Right \\/ Up", "FALSE")
    path = put(tmp_path, module, configuration)
    with fault(operator.sub, op):
        with patch.object(SearchCrossCheck, "run"):
            assert isinstance(checked(path, "native")[0], Holds)
        with pytest.raises(InternalError, match=says):
            checked(path, "native")


@pytest.mark.parametrize("mode", [nullcontext, eager, packing_at_once])
def test_wrong_steps_are_found_with_threads_and_packed_states(mode, tmp_path):
    path = put(tmp_path, GRID, STEPS)
    with mode():
        answer, done = checked(path, "native", threads=2)
        assert (answer.evidence.states, done.result.cross_checked) == (1681, 50)
        assert isinstance(done.make_step_probe(), PackedStepProbe) == (mode is packing_at_once)
        with fault(operator.lt, "at_most"), pytest.raises(InternalError, match="only native code"):
            checked(path, "native", threads=2)


@pytest.mark.parametrize("more", ["SYMMETRY All", "VIEW View", "SYMMETRY All VIEW View"])
def test_a_key_that_merges_too_much_is_found(more, tmp_path):
    path = put(tmp_path, GOSSIP, f"CONSTANT P = {{a, b, c}} INIT Init NEXT Next {more}")
    assert checked(path, "native")[0].evidence.cross_checked > 5
    key_of = model_kernel.least_permuted_key_term

    def forgetful(t, parts, *args):
        return key_of(t, [t.true, *parts[1:]], *args)

    with (
        patch.object(model_kernel, "least_permuted_key_term", forgetful),
        pytest.raises(InternalError, match="same st"),
    ):
        checked(path, "native")


@pytest.mark.parametrize("limits", [Limits(states=700), Limits(depth=30)])
def test_a_search_that_stops_early_is_validated(limits, tmp_path):
    path = put(tmp_path, GRID, STEPS)
    verdict = checked(path, "native", limits=limits)[0]
    assert isinstance(verdict, Unknown)
    assert verdict.evidence.cross_checked == 50


def test_the_sample_is_repeatable_and_has_both_ends(tmp_path):
    path = put(tmp_path, GRID, STEPS)
    first, second = (checked(path, "native")[1].cross_check.checked for _ in range(2))
    assert first == second
    assert {0, 1680} <= set(first)


def test_a_formula_that_is_too_slow_for_the_evaluator_is_named(tmp_path):
    slow = "\nSlow == \\A i \\in 0..300000 : i + x >= 0"
    path = put(tmp_path, GRID.replace("40", "9") + slow, STEPS + "INVARIANT Slow")
    found = run("check", str(path), "--engine", "native")
    assert "cross-checked against the evaluator, which is too slow for Slow" in found.output
    found = run("check", str(path), "--engine", "native", "--json")
    assert json.loads(found.stdout)["models"][0]["not_cross_checked"] == ["Slow"]


def test_the_verdict_says_how_many_states_were_cross_checked(tmp_path):
    path = str(put(tmp_path, GRID, STEPS))
    assert (
        "\n  50 states cross-checked against the evaluator\n"
        in run("check", path, "--details").output
    )
    for engine, states in (("native", 50), ("interpret", 0)):
        document = json.loads(run("check", path, "--json", "--engine", engine).stdout)
        assert document["models"][0]["cross_checked"] == states
    with fault(operator.lt, "at_most"):
        assert run("check", path).exit_code == 70


RARE = r"""EXTENDS Naturals
VARIABLES x, y, alarm
Init == x = 0 /\ y = 0 /\ alarm = [level |-> 0]
Move == \/ x < 40 /\ x' = x + 1 /\ y' = y
        \/ y < 40 /\ y' = y + 1 /\ x' = x
Next == Move /\ alarm' = [level |-> IF x = 23 /\ y = 11 THEN 1 ELSE 0]
Calm == alarm.level < 1
Stays == [][alarm'.level < 1]_alarm"""


@pytest.mark.parametrize("claim", ["INVARIANT Calm", "PROPERTY Stays"])
def test_a_property_that_is_too_weak_is_found_in_perturbed_states(claim, tmp_path):
    """The fault changes the property only in two of 1,683 states, which are not in the sample."""
    module = RARE.replace("x < 40", "40 > x").replace("y < 40", "40 > y")
    path = put(tmp_path, module, STEPS + claim)
    assert not isinstance(checked(path, "native")[0], Holds)
    with fault(operator.lt, "at_most"):
        with patch.object(SearchCrossCheck, "compare_on_perturbed_states"):
            assert isinstance(checked(path, "native")[0], Holds)
        with pytest.raises(
            InternalError, match=f"finds {claim.split()[1]} false.*not be reachable"
        ):
            checked(path, "native")
