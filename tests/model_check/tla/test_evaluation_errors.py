"""Both engines fail where TLC fails, and only there.

Method: each formula or action is evaluated where x is 3. TLC's answer for it is in the name of its
table. Validation is turned off.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import RuntimeErrorWithTrace
from ballotproof.model_check.native.tla.search.breadth_first import TlaSearch

from ..native.tla.test_native import checked, put

MODULE = r"""EXTENDS Integers, Sequences, FiniteSets, TLC, Bags, BagsExt, Folds, Functions
CONSTANT m
VARIABLES x, y
Bad == 10 \div (3 - x)
Odd == IF x = 3 THEN "a" ELSE 2
Pair(a) == [i \in 1..2 |-> IF i = 1 THEN 0 ELSE a]
Many(e) == {<<i>> : i \in 1..(x + 9)} \cup {e}
Reads == y'
Discards == <<y', 1>>[2]
Indirect == Discards
Unprimed == <<y, 1>>[2]
Skips == IF x = 3 THEN 1 ELSE y'
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN Len(<<y'>>) ELSE Down(n - 1)
Check(a) == x = 3 => FORMULA
Init == x = 0 /\ y = 0
Next == (x < 3 /\ x' = x + 1 /\ y' = y) \/ (x = 3 /\ ACTION)
Inv == Check(Bad)"""

FAILING_FORMULAS = [
    # An argument without a value in a function.
    "Len(Pair(a)) = 2",
    "DOMAIN Pair(Bad) = 1..2",
    r"<<[i \in 1..2 |-> a][1], 1>>[2] = 1",
    r"""[i \in {"p", "q"} |-> IF i = "p" THEN 0 ELSE a].p = 0""",
    # A set that cannot be sorted.
    r"\E e \in {<<1>>, [f |-> x]} : TRUE",
    r"\E e \in {<<1, 2>>, [f |-> x]} : TRUE",
    r"\E e \in {<<1>>, [f |-> 1]} : x = 3",
    r"\E e \in Many([f |-> x]) : TRUE",
    r"\E e \in SUBSET {<<1>>, [f |-> x]} : TRUE",
    r"""\E e \in [f : {x}] \cup [f : {"s"}] : TRUE""",
    r"\A e \in Many(<<Odd>>) : x = 3",
    r"\A e \in {<<1, 2>>, <<Odd, 3>>} : x = 3",
    r"\A e \in {{1}, {Odd}} : x = 3",
    r"\A e \in {[f |-> 1], [f |-> m], [f |-> Odd]} : x = 3",
    r"(CHOOSE e \in {<<1>>, [f |-> x]} : TRUE) # m",
    r"(CHOOSE e \in {<<1>>, [f |-> 1]} : x = 3) # m",
    r"{1 : e \in {<<1>>, [f |-> x]}} = {1}",
    "Cardinality({<<1, 2>>, [f |-> x]}) = 2",
    # Sets and functions that are not listed.
    r"x \in {n \in Nat : n}",
    r"<<>> \in UNION {[1..n -> {10 \div (x - n)}] : n \in 0..3}",
    r"{} \in UNION {SUBSET {10 \div (x - n)} : n \in 0..3}",
    r"[[i \in Nat |-> 1 \div i] EXCEPT ![0] = x][2] = 0",
    # ENABLED tries the next branch of a guard, even if all variables have a value.
    r"~ENABLED (x' = 1 /\ y' = 1 /\ (x = 3 \/ Bad > 0) /\ FALSE)",
    r"~ENABLED (x' = 1 /\ y' = 1 /\ (\E i \in 1..2 : 1 \div (2 - i) = 1) /\ FALSE)",
]
FAILING_ACTIONS = [
    *(
        rf"x' = x /\ {reading} = 1 /\ y' = y"
        for reading in ("Discards", "Indirect", "Len(<<Reads>>)", "Unprimed'", "Down(2)")
    ),
    r"ENABLED (Discards = 1 /\ y' = y) /\ UNCHANGED <<x, y>>",
    r"\E e \in {<<1>>, [f |-> x]} : UNCHANGED <<x, y>>",
    r"\A e \in {<<1>>, [f |-> 1]} : UNCHANGED <<x, y>>",
    r"y' \in {<<1>>, [f |-> 1]} /\ x' = 4",
]
TRUE_FORMULAS = [
    "Pair(a)[1] = 0",
    "Pair(Bad)[1] = 0",
    r"LET f == [i \in 1..2 |-> IF i = 1 THEN 0 ELSE a] IN f[1] = 0 /\ f[1] < 1",
    r"LET f[i \in 1..2] == IF i = 1 THEN 0 ELSE a IN f[1] = 0 /\ f[1] < 1",
    r"\A e \in {[f |-> x], <<>>, m} : x = 3",
    r"\A e \in {<<1, 2>>, <<2, Odd>>, <<Odd>>} : x = 3",
    r"\A e \in {[f |-> 1], [g |-> Odd], [f |-> m]} : x = 3",
    r"<<1>> \in UNION {[1..n -> 0..x] : n \in 0..x}",
    r"ENABLED (x' = 1 /\ y' = 1 /\ (x = 3 \/ Bad > 0))",
]
TRUE_ACTIONS = [r"x' = x /\ Skips = 1 /\ y' = y", r"x' = x /\ y' = y /\ Indirect = 1"]
UNUSED_OPERANDS = [
    "Inverse(a, a, {}) = <<>>",
    "Pointwise(<<1>>, a, LAMBDA p, q : p) = <<1>>",
    "MapThenFoldSet(LAMBDA p, q : p, a, LAMBDA p : p, LAMBDA s : 1, {1}) = 1",
    "MapThenFoldBag(LAMBDA p, q : 1, a, LAMBDA p : p, LAMBDA s : 1, SetToBag({1})) = 1",
]


def check_with(folder, engine, formula="TRUE", action="FALSE"):
    text = MODULE.replace("FORMULA", f"({formula})").replace("ACTION", f"({action})")
    path = put(
        folder, text, "INIT Init NEXT Next CONSTANT m = m INVARIANT Inv CHECK_DEADLOCK FALSE"
    )
    with patch.object(TlaSearch, "_cross_check_with_evaluator", return_value=None):
        return checked(path, engine)


@pytest.mark.parametrize("engine", ["interpret", "native"])
@pytest.mark.parametrize(
    ("formula", "action"),
    [(x, "FALSE") for x in FAILING_FORMULAS] + [("TRUE", x) for x in FAILING_ACTIONS],
)
def test_an_error_of_tlc_is_found(formula, action, engine, tmp_path):
    with pytest.raises(RuntimeErrorWithTrace):
        check_with(tmp_path, engine, formula, action)


@pytest.mark.parametrize(
    ("formula", "action"),
    [(x, "FALSE") for x in TRUE_FORMULAS] + [("TRUE", x) for x in TRUE_ACTIONS],
)
def test_a_similar_formula_holds_and_stays_in_the_kernel(formula, action, tmp_path):
    assert isinstance(check_with(tmp_path, "interpret", formula, action)[0], Holds)
    verdict, search = check_with(tmp_path, "native", formula, action)
    assert isinstance(verdict, Holds)
    assert (verdict.evidence.states, search.fallback.calls) == (4, 0)


@pytest.mark.parametrize("engine", ["interpret", "native"])
@pytest.mark.parametrize("formula", UNUSED_OPERANDS)
def test_an_operand_that_a_library_definition_skips_needs_no_value(formula, engine, tmp_path):
    assert isinstance(check_with(tmp_path, engine, formula)[0], Holds)
