"""``simulate`` checks what TLC's simulator checks, with either engine.

Method: every walk of these models has the same outcome. The expected answers are those of
``tlc2.TLC -simulate num=3 -depth 4 -workers 1``, except in ``DIFFERENT``, which has TLC's too.
"""

import pytest

from ballotproof.model_check.answers.verdict import verdict_json_keyword, violations_of
from ballotproof.model_check.checking.check import SimulationSettings, simulate
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.tla import postconditions
from ballotproof.spec.lang.errors import SpecError

from ..native.tla.test_native import put
from .test_command import run

MODULE = r"""EXTENDS Naturals, TLC
VARIABLE x
Count == x = 0 /\ [][x' = x + 1]_x
FairCount == Count /\ WF_x(x' = x + 1)
Cycle == x = 0 /\ [][x' = 1 - x]_x /\ WF_x(x' = 1 - x)
Stop == x = 0 /\ [][x < 2 /\ x' = x + 1]_x
Fan == x = 0 /\ [][x' \in 1..99]_x
Starts == x \in 0..99 /\ [][x' = x]_x
Small == x < 2
Slow == x' < 2
P == """
FINE = "unknown"

# A specification and more of the configuration, the definition of P, and the answer.
SAME = [
    ("Count", "0 ASSUME 1 = 2", "assumption false"),
    ("Count SYMMETRY P", "{1}", "error"),
    ("Count SYMMETRY P", 'Permutations({"a", "b"})', "error"),
    ("Count INVARIANT P", "x < 4", "P"),
    ("Count INVARIANT P", "x < 5", FINE),
    ("Starts INVARIANT P CONSTRAINT Small", "x # 77", "P"),
    ("Fan INVARIANT P", "x # 77", "P"),
    ("Fan INVARIANT P CONSTRAINT Small", "x # 77", "P"),
    ("Fan INVARIANT P ACTION_CONSTRAINT Slow", "x # 77", "P"),
    ("Count INVARIANT P CONSTRAINT Small CHECK_DEADLOCK FALSE", "x < 3", FINE),
    ("Count INVARIANT P ACTION_CONSTRAINT Slow CHECK_DEADLOCK FALSE", "x < 3", FINE),
    ("Count PROPERTY P", "[](x < 4)", "P"),
    ("Fan PROPERTY P CONSTRAINT Small", "[][x' # 77]_x", "P"),
    ("Stop", "0", "deadlock"),
    ("Stop CHECK_DEADLOCK FALSE", "0", FINE),
    ("Cycle PROPERTY P", "<>(x = 2)", "P"),
    ("Cycle PROPERTY P", "[]<>(x = 0)", FINE),
    ("Count PROPERTY P", "x = 4 ~> x = 9", "P"),
    ("FairCount PROPERTY P", "<>(x = 9)", FINE),
    ("Count POSTCONDITION P", 'TLCGet("stats").traces = 3 /\\ TLCGet("duration") < 999', FINE),
    ("Count POSTCONDITION P", 'TLCGet("stats").traces = 4', "P"),
    ("Count POSTCONDITION P", 'TLCGet("config").mode = "bfs" => TLCGet("distinct") = 1', FINE),
    ("Count POSTCONDITION P", 'TLCGet("distinct") > 0', "error"),
    ("Count POSTCONDITION P", 'TLCGet("stats").diameter > 0', "error"),
    ("Count POSTCONDITION P", "TLCGet(1) = 8 ASSUME TLCSet(1, 7)", "P"),
    ("Count _POSSIBLE P", "x = 4", FINE),
    ("Count _POSSIBLE P", "x = 5", "P"),
    ("Count _POSSIBLE P", "2 \\div (2 - x) = x'", "error"),
    ("Count _POSSIBLE P", "x = 3 /\\ x' = 4", FINE),
    ("Count _POSSIBLE P", "x' = x", "P"),
    ("Fan _POSSIBLE P", "x = 77", FINE),
    ("Starts _POSSIBLE P", "x = 77", FINE),
    ("Fan _POSSIBLE P CONSTRAINT Small", "x = 77", "P"),
    ("Starts _POSSIBLE P CONSTRAINT Small", "x = 77", "P"),
    ("Fan _POSSIBLE P ACTION_CONSTRAINT Slow", "x' = 77", "P"),
]
# The same, then TLC's answer. Its exhaustive search gives ours for the first three.
DIFFERENT = [
    ("Count CONSTRAINT Small", "0", FINE, "deadlock"),
    ("Count PROPERTY P", "x = 1", "P", FINE),
    ("Cycle PROPERTY P", "<>[](x = 0)", "P", FINE),
    ("Count CONSTRAINT P", "x > 0", FINE, "error"),
]
WALKS = SimulationSettings(seed=1, number=3, steps=4)
ENGINES = pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])


def model_of(folder, given, definition):
    return TlaModel(put(folder, MODULE + definition, f"SPECIFICATION {given}"))


def answer(model, engine):
    try:
        verdict = simulate(model, WALKS, engine=engine)
    except SpecError:
        return "error"
    word = verdict_json_keyword(verdict)
    return violations_of(verdict)[0].name if word == "violated" else word


@ENGINES
@pytest.mark.parametrize("case", [*SAME, *DIFFERENT], ids=lambda case: " ".join(case[:2]))
def test_the_answer(case, engine, tmp_path):
    assert answer(model_of(tmp_path, *case[:2]), engine) == case[2]


@pytest.mark.parametrize(("definition", "named"), [
    ('TLCGet("stats").generated > 0', "generated"),
    ('TLCGet("diameter") > 0', "diameter"),
    ("TLCGet(1) = 13", "TLCGet of a register in P"),
])  # fmt: skip
def test_what_depends_on_tlcs_own_walks_is_refused(definition, named, tmp_path):
    counting = " ASSUME TLCSet(1, 0) Counted == TLCSet(1, TLCGet(1) + 1)"
    model = model_of(tmp_path, "Count INVARIANT Counted POSTCONDITION P", definition + counting)
    with pytest.raises(SpecError, match=f"{named}.* is not supported"):
        simulate(model, WALKS)


@ENGINES
def test_taken_steps_are_witnesses_in_any_number_of_states(engine, tmp_path, monkeypatch):
    monkeypatch.setattr(postconditions, "MOST_EXPANDED", 0)
    assert answer(model_of(tmp_path, "Count _POSSIBLE P", "x = 3 /\\ x' = 4"), engine) == FINE


@ENGINES
def test_an_excluded_stuttering_step_is_no_witness(engine, tmp_path):
    text = "x' = x\nMoves == x' # x\nLazy == x = 0 /\\ [][x' \\in {0, 1}]_x"
    assert answer(model_of(tmp_path, "Lazy _POSSIBLE P", text), engine) == FINE
    assert (
        answer(model_of(tmp_path, "Lazy _POSSIBLE P ACTION_CONSTRAINT Moves", text), engine) == "P"
    )


@pytest.mark.parametrize(
    "text", ["TLCGet(1) = 0\nJ == TLCSet(1, x)", "TLCSet(1, x)\nJ == TLCGet(1) = 0"]
)
def test_possible_shares_no_register_with_the_walks(text, tmp_path):
    model = model_of(tmp_path, "Count _POSSIBLE P INVARIANT J", text + "\nASSUME TLCSet(1, 0)")
    with pytest.raises(SpecError, match="a register in _POSSIBLE"):
        simulate(model, WALKS)


def test_a_postcondition_is_listed_only_if_it_was_checked(tmp_path):
    model = model_of(tmp_path, "Count POSTCONDITION P", "1 = 1")
    whole, cut = simulate(model, WALKS), simulate(model, WALKS, limits=Limits(states=2))
    assert [claim.name for claim in whole.evidence.properties] == ["P", "no deadlock"]
    assert (cut.why, len(cut.evidence.properties)) == (StopReason.STATES, 1)


def test_the_command_reports_a_false_postcondition(tmp_path):
    model = model_of(tmp_path, "Count POSTCONDITION P", "1 = 2")
    found = run("simulate", str(model.path), "--walks", "2")
    assert (found.exit_code, "these random walks alone" in found.output) == (12, True)


def test_the_report_of_a_deadlock_does_not_deny_it(tmp_path):
    found = run("simulate", str(model_of(tmp_path, "Stop", "0").path), "--walks", "2")
    assert "deadlock in 2 steps" in found.output
    assert ("deadlock: checked" in found.output, "no deadlock" in found.output) == (True, False)


def test_only_a_stored_state_cannot_hold_an_infinite_set(tmp_path):
    """As in TLC, whose simulator takes no fingerprints."""
    module = str(put(tmp_path, MODULE + r"x = {} /\ [][x' = Nat]_x", "SPECIFICATION P"))
    assert "x holds Nat" in run("check", module).output
    assert "nothing violated" in run("simulate", module, "--walks", "3").output
