"""An error counts even if the result does not depend on the expression that has it, as in TLC.

Method: each formula has an error only where x is 3, which TLC reports. Validation is turned off.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import (
    RuntimeErrorWithTrace,
    SimulationSettings,
    simulate,
)
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.native.tla.search.breadth_first import TlaSearch
from ballotproof.model_check.native.tla.search.walk_batch import WalkBatch
from ballotproof.model_check.tla.evaluate.work_budget import DeadlineReached

from ..native.tla.test_native import checked, put
from .checking import traces_of

MODULE = r"""EXTENDS Integers, Sequences, TLC, FiniteSetsExt, SequencesExt, Functions, Bags, BagsExt
VARIABLES x, y
Log == <<[time |-> 2000000000], [time |-> 2000000001], [time |-> 2]>>
Bad == 10 \div (3 - x)
Few == 1..(2 - x)
Odd == IF x = 3 THEN "a" ELSE 2
Message(a) == x > 9 \/ Assert(TRUE, a)
Base(a) == x > 9 \/ FoldSet(LAMBDA e, sum : e, a, {1}) = 1
Lists(a) == x > 9 \/ <<>> \in Seq(a)
Stored(a) == x > 9 \/ \A i \in {1} : <<a, i>>[2] = 1
Inner(a) == x > 9 \/ \A j \in a, i \in Few : i > 0
Maps(a) == x > 9 \/ \A f \in [Few -> a] : Len(f) >= 0
Apply(Op(_), a) == x > 9 \/ Op(a)
RECURSIVE Down(_, _, _)
Down(a, n, read) == IF n = 0 THEN read => Assert(TRUE, a) ELSE Down(a, n - 1, read)
Outside(a) == [<<1>> EXCEPT ![2] = a] = <<1>>
OtherKey(a) == [i \in 1..2 |-> IF i = 1 THEN 0 ELSE a][1] = 0
Assign(a) == y' = a /\ x > 7 /\ x' = a
Guarded(a) == x >= 0 /\ Assign(a) /\ a > 0
Init == x = 0 /\ y = 0
Next == (x < LAST /\ x' = x + 1 /\ y' = y) \/ ACTION
Inv == FORMULA"""

FORMULAS = [
    r"FoldSet(LAMBDA e, sum : 10 \div e, 0, {3 - x, 7}) >= 0",
    "FoldLeft(LAMBDA sum, e : IF e = 9 THEN 0 ELSE sum + <<1, 2, 3>>[e + 1], 0, <<x, 9>>) = 0",
    'FoldFunction(LAMBDA e, all : Assert(e < 3, "large"), TRUE, <<x, 0>>)',
    r"FoldBag(LAMBDA sum, e : 10 \div e, 0, SetToBag({3 - x, 7})) >= 0",
    r"\A f \in [Few -> {Bad}] : Len(f) >= 0",
    r"<<1, 2>> \notin {5} \X (1..Odd)",
    r"(3 - x) \in {n \in Nat : 10 \div n > 0} \cup Nat",
    "Contains(<<<<Odd>>, <<1>>>>, <<1>>)",
    "BagAdd(SetToBag({<<1>>}), <<Odd>>) # <<>>",
    r"~ENABLED (y' = SUBSET {Bad} /\ x > 7 /\ x' = x)",
    r"\A j \in {Bad}, i \in Few : i > 0",
    r"\A j \in {Bad}, i \in {} : i > 0",
    r"\A <<j, k>> \in {<<Bad, 1>>}, i \in Few, n \in {1, 2} : i > 0",
    r"{i + j : i \in Few, j \in {Bad}} # {77}",
    r"\A p \in DOMAIN [i \in Few, j \in {Bad} |-> 1] : p[1] > 0",
    "Message(Bad)",
    "Base(Bad)",
    "Lists({Bad})",
    "Maps({Bad})",
    "Stored(Bad)",
    "Inner({Bad})",
    "Apply(LAMBDA v : Assert(TRUE, v), Bad)",
    "Apply(LAMBDA v : Len(ReplaceAll(<<1>>, 1, v)) = 1, Bad)",
    "Down(Bad, x, TRUE)",
    r"\E <<a, b>> \in {<<1, 2>>, IF x = 3 THEN [p |-> 1, q |-> 2, r |-> 3] ELSE <<3, 4>>} : a = 1",
]
ACTIONS = [
    r"y' = SUBSET {Bad} /\ x > 7 /\ x' = x",
    r"y' = Log[x + 1] /\ x > 7 /\ x' = x",
    r"\E i \in Few, j \in {Bad} : UNCHANGED <<x, y>>",
    "Guarded(Bad)",
]


def module_with(folder, action="FALSE", formula="TRUE", last=3, kind="INVARIANT"):
    text = MODULE.replace("ACTION", f"({action})").replace("FORMULA", formula)
    given = f"INIT Init NEXT Next {kind} Inv CHECK_DEADLOCK FALSE"
    return put(folder, text.replace("LAST", str(last)), given)


@pytest.mark.parametrize(
    ("action", "formula"), [("FALSE", x) for x in FORMULAS] + [(x, "TRUE") for x in ACTIONS]
)
def test_both_engines_find_the_error(action, formula, tmp_path):
    with patch.object(TlaSearch, "_cross_check_with_evaluator", return_value=None):
        for engine in ("interpret", "native"):
            with pytest.raises(RuntimeErrorWithTrace):
                checked(module_with(tmp_path, action, formula), engine)
    verdict, search = checked(module_with(tmp_path, action, formula, last=2), "native")
    assert isinstance(verdict, Holds)
    assert (verdict.evidence.states, search.fallback.calls) == (3, 0)


@pytest.mark.parametrize("engine", ["interpret", "native"])
@pytest.mark.parametrize(
    ("first", "second", "functions"),
    [
        ("1", "2", "[1..2 -> {5}]"),
        ("1", "2", "[1..3 -> {5}]"),
        ("1", "2", r"{5} \X {5}"),
        ('"a"', '"b"', "[a : {5}, b : {5}]"),
    ],
)
def test_membership_needs_each_entry_of_a_recursive_function(
    first, second, functions, engine, tmp_path
):
    function = rf"f[i \in {{{first}, {second}}}] == IF i = {first} THEN 0 ELSE f[{first}] + Bad"
    formula = rf"LET {function} IN f \notin {functions}"
    with (
        patch.object(TlaSearch, "_cross_check_with_evaluator", return_value=None),
        pytest.raises(RuntimeErrorWithTrace),
    ):
        checked(module_with(tmp_path, formula=formula), engine)
    verdict, _ = checked(module_with(tmp_path, formula=formula, last=2), engine)
    assert isinstance(verdict, Holds)


@pytest.mark.parametrize("engine", ["interpret", "native"])
def test_an_action_property_is_evaluated_on_a_self_loop(engine, tmp_path):
    stays, formula = r"\E i \in 1..2 : UNCHANGED <<x, y>>", r"[][Bad > 0]_x"
    with (
        patch.object(TlaSearch, "_cross_check_with_evaluator", return_value=None),
        pytest.raises(RuntimeErrorWithTrace),
    ):
        checked(module_with(tmp_path, stays, formula, kind="PROPERTY"), engine)
    verdict, _ = checked(module_with(tmp_path, stays, formula, last=2, kind="PROPERTY"), engine)
    assert isinstance(verdict, Holds)
    assert verdict.evidence.states == 3


@pytest.mark.parametrize("engine", ["interpret", "native"])
@pytest.mark.parametrize(
    "formula",
    [
        "Down(Bad, x, FALSE)",
        r"Apply(LAMBDA v : x = 3 \/ v > 0, Bad)",
        "Apply(Outside, Bad)",
        "OtherKey(Bad)",
        "Apply(LAMBDA v : Remove(<<>>, v) = <<>>, Bad)",
    ],
)
def test_an_argument_that_tlc_does_not_evaluate_needs_no_value(formula, engine, tmp_path):
    verdict, _ = checked(module_with(tmp_path, formula=formula), engine)
    assert isinstance(verdict, Holds)
    assert verdict.evidence.states == 4


@pytest.mark.parametrize("limit", [DeadlineReached, MemoryError])
def test_a_limit_keeps_the_violation_of_a_later_walk(limit, tmp_path):
    """It is held back while earlier walks go on."""
    advance = WalkBatch.advance

    def advance_until_a_walk_is_abandoned(batch):
        size = batch.size
        yield from advance(batch)
        if batch.size < size:
            raise limit

    model, plan = (
        TlaModel(module_with(tmp_path, formula="x < 2")),
        SimulationSettings(seed=1, number=5, steps=9),
    )
    with patch.object(WalkBatch, "advance", advance_until_a_walk_is_abandoned):
        assert set(traces_of(simulate(model, plan, engine=Engine.NATIVE))) == {"Inv"}
