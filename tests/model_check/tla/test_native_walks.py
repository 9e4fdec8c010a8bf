"""Random walks through a TLA+ model in native code check what the evaluator's walks check."""

import operator
from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import violations_of
from ballotproof.model_check.check import RuntimeErrorReport, SimulationSettings, check, simulate
from ballotproof.model_check.engine import Engine
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.models import TlaModel
from ballotproof.model_check.tla.native import operators, walks
from ballotproof.spec.lang.errors import InternalError

from .checking import traces_of
from .test_command import run
from .test_native import put
from .test_resources import model_with
from .test_threads import AMISS

MANY = SimulationSettings(seed=1, number=6000, steps=40)


def natively(model, plan=MANY, **options):
    return simulate(model, plan, engine=Engine.NATIVE, **options)


def coverage(evidence):
    return evidence.states, evidence.outside, [action.enabled_in for action in evidence.actions]


@pytest.mark.parametrize("more", ["", "CONSTRAINT Within", "ACTION_CONSTRAINT Allowed"])
def test_enough_walks_visit_exactly_the_reachable_states(more, tmp_path):
    model = model_with(tmp_path, f"{more} INVARIANT Safe")
    (tmp_path / "It.cfg").write_text((tmp_path / "It.cfg").read_text().replace(", p3", ""))
    verdict = natively(model)
    evidence = verdict.evidence
    assert coverage(evidence) == coverage(check(model, engine=Engine.INTERPRET).evidence)
    assert (verdict.why, evidence.engine, evidence.walks) == (StopReason.SAMPLED, "native", 6000)
    assert sum(a.discovered for a in evidence.actions) == evidence.states - evidence.initial
    assert evidence.cross_checked > 5
    assert more or evidence.transitions == 6000 * 40


def test_states_that_need_the_evaluator_are_walked_through(tmp_path):
    given = "SPECIFICATION Spec CONSTRAINT Within ACTION_CONSTRAINT Allowed INVARIANT Inv Start "
    model = TlaModel(put(tmp_path, AMISS, given + "PROPERTY Steps"))
    verdict = natively(model, SimulationSettings(seed=1, number=3000, steps=60), keep_going=True)
    whole = check(model, engine=Engine.INTERPRET, keep_going=True)
    assert set(traces_of(verdict)) == set(traces_of(whole)) == {"Inv", "Start", "Steps", "deadlock"}
    assert verdict.evidence.states == whole.evidence.states


RARE = r"""EXTENDS Naturals, FiniteSets
VARIABLE x
Init == x \in {{}, {<<0, "a">>}}
Next == \E e \in {<<i, s>> : i \in 1..9, s \in {"a", "b"}} \ x : x' = x \cup {e}
Inv == ~(Cardinality(x) = 4 /\ \A e \in x : e[1] < 3)"""


def test_the_walk_that_finds_a_violation_can_be_taken_alone(tmp_path):
    """Alone it numbers its values differently. The walks before it find nothing."""
    model = TlaModel(put(tmp_path, RARE, "INIT Init NEXT Next INVARIANT Inv"))
    found = natively(model, SimulationSettings(seed=5, number=9000, steps=6))
    number = found.evidence.found_by_walk
    assert number > 20
    alone = natively(model, SimulationSettings(seed=5, first=number, number=1, steps=6))
    assert traces_of(alone)["Inv"].states() == traces_of(found)["Inv"].states()
    assert not violations_of(natively(model, SimulationSettings(seed=5, number=number, steps=6)))


def test_each_step_is_equally_likely(tmp_path):
    module = r"""EXTENDS Naturals VARIABLE x
One == x' = 0
Three == x' \in 1..3
Init == x = 0
Next == One \/ Three"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next"))
    one, three = natively(
        model, SimulationSettings(seed=2, number=1000, steps=100)
    ).evidence.actions
    assert one.transitions + three.transitions == 100_000
    assert abs(one.transitions - 25_000) < 600


def test_an_error_comes_with_its_walk_and_levels_count_steps(tmp_path):
    module = r"""EXTENDS Naturals, TLC VARIABLE x
Init == x = 0
Next == x' = x + 0 \div (TLCGet("level") - 4)"""
    with pytest.raises(RuntimeErrorReport) as raised:
        natively(TlaModel(put(tmp_path, module, "INIT Init NEXT Next")))
    assert raised.value.behaviour.states() == [{"x": 0}] * 4


def test_a_kernel_with_too_many_values_is_replaced(tmp_path):
    model = TlaModel(put(tmp_path, RARE, "INIT Init NEXT Next"))
    plan = SimulationSettings(seed=1, number=3000, steps=9)
    with patch.object(walks, "MOST_VALUE_BYTES", 100_000):
        replaced = natively(model, plan).evidence
    assert (replaced.at_least, replaced.transitions) == (True, 27_000)
    assert 0 < replaced.states < natively(model, plan).evidence.states
    assert natively(model, plan, limits=Limits(states=99)).why is StopReason.STATES


def test_walks_are_validated(tmp_path):
    with (
        patch.dict(operators.DIRECT, {operator.add: "times"}),
        pytest.raises(InternalError, match="only the evaluator has a step of Tick"),
    ):
        natively(model_with(tmp_path, ""))


def test_the_command_runs_native_code(tmp_path):
    path = str(model_with(tmp_path, "INVARIANT Safe").path)
    found = run("simulate", path, "--engine", "native", "--seed", "1")
    assert (found.exit_code, "engine native" in found.output) == (14, True)
