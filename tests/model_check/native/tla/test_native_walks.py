"""Random walks through a TLA+ model in native code check what the evaluator's walks check."""

import operator
from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import violations_of
from ballotproof.model_check.checking.check import (
    RuntimeErrorWithTrace,
    SimulationSettings,
    check,
    simulate,
)
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.native.tla.compile import operators
from ballotproof.model_check.native.tla.search import walk_batch, walk_liveness, walks
from ballotproof.spec.lang.errors import InternalError

from ...tla.checking import traces_of
from ...tla.drawn import of_behaviours, of_processes
from ...tla.test_command import run
from .test_native import put
from .test_resources import model_with
from .test_threads import AMISS, eager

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


def test_each_enabled_branch_and_element_is_about_equally_likely(tmp_path):
    """Of the steps of Some, a third lead to 7, where Seven is one of three enabled branches. The
    order of branches is only pairwise independent."""
    module = r"""EXTENDS Naturals VARIABLE x
Never(i) == x = 100 + i /\ x' = 0
One == x' = 0
Some == \E i \in 1..(200 + x) : i \in {7, 8, 150} /\ x' = i
Seven == x = 7 /\ x' = 0
Init == x = 0
Next == One \/ Some \/ Seven \/ \E i \in 1..9 : Never(i)"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next"))
    actions = natively(model, SimulationSettings(seed=2, number=36_000, steps=2)).evidence.actions
    steps = {action.name: action.transitions for action in actions}
    assert sum(steps.values()) == 72_000
    assert abs(steps["Seven"] - 2000) < 300
    assert abs(steps["One"] - steps["Some"]) < 900


def test_threads_take_the_same_walks(tmp_path):
    model = model_with(tmp_path, "CONSTRAINT Within ACTION_CONSTRAINT Allowed INVARIANT Safe")
    found = []
    for threads in (1, 3):
        with eager(), patch.object(walks, "count_processors", lambda threads=threads: threads):
            evidence = natively(model, SimulationSettings(seed=3, number=5000, steps=8)).evidence
        found.append((evidence.states, evidence.outside, evidence.actions))
    assert found[0] == found[1]


@pytest.mark.parametrize("seed", range(6))
def test_walks_reach_the_second_level_of_random_modules(seed, tmp_path):
    """Every step of the evaluator can be drawn, and no other."""
    module, given = of_processes(seed)
    module = module.replace("Init == /\\ w \\in P", "Init == /\\ w = (CHOOSE p \\in P : TRUE)")
    model = TlaModel(put(tmp_path, module, given.replace("SYMMETRY All", "")))
    options = {"keep_going": True}
    levels = check(
        model, engine=Engine.INTERPRET, limits=Limits(depth=2), **options
    ).evidence.levels
    assert natively(
        model, SimulationSettings(seed=1, number=12_000, steps=1), **options
    ).evidence.states == sum(levels)


def test_an_error_comes_with_its_walk_and_levels_count_steps(tmp_path):
    module = r"""EXTENDS Naturals, TLC VARIABLE x
Init == x = 0
Next == x' = x + 0 \div (TLCGet("level") - 4)"""
    with pytest.raises(RuntimeErrorWithTrace) as raised:
        natively(TlaModel(put(tmp_path, module, "INIT Init NEXT Next")))
    assert raised.value.behaviour.states() == [{"x": 0}] * 4


def test_a_kernel_with_too_many_values_is_replaced(tmp_path):
    model = TlaModel(put(tmp_path, RARE, "INIT Init NEXT Next"))
    plan = SimulationSettings(seed=1, number=5000, steps=9)
    with patch.object(walks, "MOST_VALUE_BYTES", 100_000):
        replaced = natively(model, plan).evidence
    assert (replaced.at_least, replaced.transitions) == (True, 45_000)
    assert 0 < replaced.states < natively(model, plan).evidence.states
    assert natively(model, plan, limits=Limits(states=99)).why is StopReason.STATES


def test_walks_are_validated(tmp_path):
    with (
        patch.dict(operators.DIRECT, {operator.add: "times"}),
        pytest.raises(InternalError, match="only the evaluator has a step of Tick"),
    ):
        natively(model_with(tmp_path, ""))


def test_a_step_that_is_drawn_wrongly_is_noticed(tmp_path):
    """Only the nodes that draw are wrong: they ignore a guard."""
    compile_step = walk_batch.compile_random_step

    def without_guard(program, action):
        actions = (x.args[0] for x in action.args if x.op == "action")
        tick = next(x for x in actions if x.op == "and" and x.args[0].op == "less")
        return compile_step(program, program.t.conjunction(*tick.args[1:]))

    with (
        patch.object(walk_batch, "compile_random_step", without_guard),
        pytest.raises(InternalError, match="only native code draws a step of Tick"),
    ):
        natively(model_with(tmp_path, ""))


def test_the_command_runs_native_code(tmp_path):
    path = str(model_with(tmp_path, "INVARIANT Safe").path)
    found = run("simulate", path, "--engine", "native", "--seed", "1")
    assert (found.exit_code, "engine native" in found.output) == (14, True)


@pytest.mark.parametrize("seed", range(8))
def test_walks_find_the_liveness_violations_of_small_models(seed, tmp_path):
    """Long walks cover these graphs. Native code shows the evaluator only walks that violate."""
    model = TlaModel(put(tmp_path, *of_behaviours(seed)))
    expected = set(traces_of(check(model, engine=Engine.INTERPRET, keep_going=True)))
    plan, confirm = (
        SimulationSettings(seed=1, number=60, steps=80),
        walk_liveness.find_liveness_violations_in_states,
    )
    with patch.object(
        walk_liveness, "find_liveness_violations_in_states", side_effect=confirm
    ) as confirmed:
        assert set(traces_of(natively(model, plan, keep_going=True))) == expected
    assert confirmed.call_count == len(expected)
    assert (
        set(traces_of(simulate(model, plan, engine=Engine.INTERPRET, keep_going=True))) == expected
    )


CYCLE = r"""EXTENDS Naturals VARIABLE x
Next == \/ x < 9 /\ x' \in {x + 1, 99}
        \/ x = 9 /\ x' = 7
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Ends == <>(x - 90 = 9)
Leaves == <>(x - 1 > 0)"""


def test_the_walk_that_finds_a_cycle_can_be_taken_alone(tmp_path):
    model = TlaModel(put(tmp_path, CYCLE, "SPECIFICATION Spec PROPERTY Ends CHECK_DEADLOCK FALSE"))
    number = natively(model).evidence.found_by_walk
    alone = natively(model, SimulationSettings(seed=1, first=number, number=1, steps=40))
    assert [state["x"] for state in traces_of(alone)["Ends"].states()] == [*range(10), 7]


def test_the_liveness_check_of_walks_is_validated(tmp_path):
    model = TlaModel(
        put(tmp_path, CYCLE, "SPECIFICATION Spec PROPERTY Leaves CHECK_DEADLOCK FALSE")
    )
    verdict = natively(model)
    assert (verdict.why, verdict.evidence.unjudged) == (StopReason.SAMPLED, ())
    with (
        patch.dict(operators.DIRECT, {operator.sub: "plus"}),
        pytest.raises(InternalError, match="a part of a temporal formula"),
    ):
        natively(model)


CHOICES = r"""EXTENDS Naturals VARIABLE x
Init == x = 0
Inv == x # 77
Steps == [][x' # 77]_x
Set(i) == x' = i
"""
WITHIN_AN_ACTION = [
    r"x' \in 1..900",
    r"\E i \in 1..(900 + x) : Set(i)",
    r"\E i \in {0, 1} : x = 0 /\ \E j \in 1..900 : Set(j)",
]


@pytest.mark.parametrize("engine", [Engine.NATIVE, Engine.INTERPRET])
@pytest.mark.parametrize("claim", ["INVARIANT Inv", "PROPERTY Steps"])
@pytest.mark.parametrize("action", WITHIN_AN_ACTION)
def test_all_steps_of_the_chosen_action_are_checked(action, claim, engine, tmp_path):
    """As in TLC's simulator, one step of one walk suffices."""
    model = TlaModel(put(tmp_path, f"{CHOICES}Next == {action}", f"INIT Init NEXT Next {claim}"))
    found = simulate(model, SimulationSettings(seed=1, number=1, steps=1), engine=engine)
    assert traces_of(found)[claim.split()[1]].states() == [{"x": 0}, {"x": 77}]


def test_an_error_in_a_step_that_is_not_taken_is_found(tmp_path):
    action = r"IF x = 0 THEN x' \in 1..50 ELSE \E i \in 1..900 : x' = 1 + 0 \div (i + x - 2)"
    model = TlaModel(put(tmp_path, f"{CHOICES}Next == {action}", "INIT Init NEXT Next"))
    with pytest.raises(RuntimeErrorWithTrace) as raised:
        natively(model, SimulationSettings(seed=1, number=500, steps=2))
    assert raised.value.behaviour.states() == [{"x": 0}, {"x": 1}]


def test_other_actions_are_not_computed(tmp_path):
    """A choice among constants is one among actions, as in TLC."""
    module = CHOICES + r"Next == \E i \in 1..900 : Set(i)"
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next INVARIANT Inv"))
    found = natively(model, SimulationSettings(seed=1, number=9000, steps=1))
    assert found.evidence.found_by_walk > 0


def test_the_evaluator_takes_over_where_a_recursive_action_is_deep(tmp_path):
    module = r"""EXTENDS Naturals VARIABLE x
RECURSIVE Add(_, _)
Add(n, sum) == IF n = 0 THEN x' = sum % 11 ELSE Add(n - 1, sum + 1)
Init == x = 0
Next == Add(x, x + 1) \/ (x = 0 /\ Add(2, 0))
Inv == x # 9"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next INVARIANT Inv"))
    whole = check(model, engine=Engine.INTERPRET, keep_going=True)
    walks = SimulationSettings(seed=1, number=20, steps=12)
    for found in (
        check(model, engine=Engine.NATIVE, keep_going=True),
        natively(model, walks, keep_going=True),
    ):
        assert (found.evidence.engine, found.evidence.states) == ("native", whole.evidence.states)
        assert traces_of(found)["Inv"].states()[-1] == {"x": 9}
