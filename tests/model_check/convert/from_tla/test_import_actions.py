"""An import keeps or declares the errors that TLC finds in initial predicates and actions.

Each module holds as configured, with ``N = 1``, where the comparison with it notices nothing. With
``N = 0`` it fails, and so must its import, unless that names a condition.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.json_output import violations_of
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.convert.from_tla import module
from ballotproof.model_check.convert.from_tla.comparison import (
    TranslationRejected,
    load_models_from_generated_text,
)
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ...native.tla.test_native import put
from ...tla.test_command import run

ABSTRACT = r"""---- MODULE Abstract ----
EXTENDS Integers
CONSTANT K  VARIABLE z
Hook == TRUE
Spec == z = K /\ [][z' = z]_z
SpecWithHook == z = K /\ [][Hook /\ z' = z + 1]_z
====
"""
STEP = r"x > 0 /\ x' = x /\ y' = y"
FAILS, VIOLATED = "division by zero", "violated"


def write(folder, first=r"x = N /\ y = 0", step=STEP, claim="TRUE", more="", configuration=""):
    text = rf"""EXTENDS Integers, TLC  CONSTANTS N, a  VARIABLES x, y  {more}
Init == {first}
Next == {step}
Claim == {claim}"""
    (folder / "Abstract.tla").write_text(ABSTRACT, encoding="utf-8")
    kind = "PROPERTY" if "!Spec" in claim + more or "[]" in claim else "INVARIANT"
    head = f"INIT Init NEXT Next {kind} Claim CHECK_DEADLOCK FALSE CONSTANTS N = 1 a = a"
    return put(folder, text, f"{head} {configuration}")


def first_translation(path):
    with patch.object(
        module._ModuleTranslator, "retract_guess_or_omit_property", side_effect=AssertionError
    ):
        return run_on_large_stack(lambda: module.import_as_text(load(path)))


def outcome_with_zero(text):
    """Return the error or violation of an import with ``N = 0``, or else its conditions."""
    try:
        with load_models_from_generated_text(text.replace('"N": 1', '"N": 0')) as (model,):
            verdict = check(model, engine=Engine.INTERPRET)
    except TranslationRejected as error:
        return error.reason
    return VIOLATED if violations_of(verdict) else text.partition("restrict(")[2]


def guard(formula, more=""):
    return {"step": rf"({formula}) /\ {STEP}", "more": more}


SECOND_FAILS = r"6 \div (2 - k + x) > 0"
TYPED = r"x >= 0 /\ (x \in Int \/ 6 \div x > 0)"
BOTH = r"""I == INSTANCE Abstract WITH z <- x, K <- N  J == INSTANCE Abstract WITH z <- x, K <- 1
Both(P) == P /\ TRUE"""
CASES = {
    "a guard after the cases of Init": (
        "the assignments of init", {"first": r"x = N /\ (y = 0 \/ y = 6 \div x) /\ x > 0"}),
    "a guard before a choice and the cases of Init": (
        FAILS, {"first": r"x = N /\ 6 \div x > 0 /\ \E j \in 1..x : y = 0 \/ y = j"}),
    "a local of one case of Init is a choice of another": (VIOLATED, {
        "first": r"x = 1 /\ ((LET c == N - 1  d == c * 2 IN y = d)"
        r" \/ \E c \in 0..1 : LET d == c * 2 IN y = d)",
        "claim": "y >= 0"}),
    "primed disjuncts under a universal quantifier": ("the disjuncts at", {
        "step": r"x' = x /\ (\A i \in 1..2 : x' = 0 \/ 6 \div x' > 0) /\ y' = y"}),
    "the same in Init": ("the disjuncts at", {
        "first": r"x = N /\ (\A i \in 1..2 : x = 0 \/ 6 \div x > 0) /\ y = 0"}),
    "disjuncts in a recursion": ("the disjuncts at", guard(
        "G(x)", r"RECURSIVE G(_) G(n) == (n = 0 /\ x >= 0) \/ (6 \div x > 0 /\ n > 0 /\ G(0))")),
    "disjuncts in a subexpression": (
        FAILS, guard("G!2", r"G == x >= 0 /\ (x = 0 \/ 6 \div x > 0)")),
    "a disjunct after one that the types make true": (FAILS, guard("G", f"G == {TYPED}")),
    "the same in a LET": (FAILS, {"step": rf"LET G == {TYPED} IN G /\ {STEP}"}),
    "an interval from an operator": (
        FAILS, guard(rf"\E k \in R(x) : {SECOND_FAILS}", "R(n) == 1..2")),
    "an interval in a set of records": (
        FAILS, guard(r"\E r \in [k : 1..2] : 6 \div (2 - r.k + x) > 0")),
    "a set of functions on the empty set": (
        "the operands at", {"step": rf"\E f \in [{{}} -> {{6 \div x}}] : {STEP}"}),
    "the same as a value": ("the operands at", {
        "first": r"x = N /\ y = <<>>", "step": r"x' = x /\ y' \in [{} -> {6 \div x}]"}),
    "the same around a property": (
        "the operands at", {"claim": r"\A f \in [{} -> {6 \div N}] : [](x >= 0)"}),
    "a test between equal assertions": ("the operands at", guard(
        r"IF 6 \div x > 0 THEN Assert(y = 0, 1) ELSE Assert(y = 0, 1)")),
    "an assignment under ENABLED": (
        "the action at", {"claim": r"~ENABLED (y' = 6 \div x /\ x > 0 /\ 6 \div x > 9)"}),
    "a test between assignments under ENABLED": ("the action at", {
        "claim": r"~ENABLED ((IF 6 \div x > 0 THEN y' = 1 ELSE y' = 2) /\ x > 0 /\ 6 \div x > 9)"}),
    "cases under a choice under ENABLED": ("the action at", {
        "claim": r"ENABLED (\E k \in 1..2 : (k = 2 /\ y' = 1) \/ (6 \div x > 9 /\ y' = 2))"}),
    "two choices under ENABLED": ("depends on the order", {
        "claim": r"ENABLED (\E k \in 1..2, j \in 1..2 :"
        rf" {SECOND_FAILS} /\ j = 2 /\ y' = 1)"}),
    "an assignment in a composition": (
        "the first action at", {"step": rf"(x' = x /\ y' = 6 \div x) \cdot ({STEP})"}),
    "a case that no step gets past": ("the conjuncts before", {
        "first": r"x = N /\ y = {1}",
        "step": r"((6 \div x > 0 /\ y' = {}) \/ (x > 0 /\ 6 \div x > 0 /\ y' = {1}))"
        r" /\ (\E k \in y' : x > 0) /\ x' = x"}),
    "two refinements with one spelling": (
        VIOLATED, {"more": BOTH, "claim": r"Both(I!Spec) /\ Both(J!Spec)"}),
    "a refined module that reads a concrete variable": (VIOLATED, {
        "more": BOTH + " Mine == x > y", "claim": "I!SpecWithHook",
        "step": r"x < 2 /\ x' = x + 1 /\ y' = y", "configuration": "Hook <- [Abstract]Mine"}),
    "a test in a refinement mapping": ("the operands at", {
        "first": r'x = N /\ y = [k \in {"p", "q"} |-> 0]', "claim": "I!Spec",
        "more": r'I == INSTANCE Abstract WITH K <- [k \in {"p", "q"} |-> 0],'
        r" z <- IF 6 \div x > 0 THEN y ELSE y"}),
    "a string and a model value with one spelling": (VIOLATED, {
        "first": r'x = N /\ y = IF N = 1 THEN "a" ELSE IF N = 2 THEN "b" ELSE a',
        "claim": 'y = "a"'}),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_an_import_fails_where_the_module_does_or_names_a_condition(name, tmp_path):
    expected, parts = CASES[name]
    path = write(tmp_path, **parts)
    assert run("check", str(path), "--engine", "interpret", "--const", "N=0").exit_code not in (
        0,
        64,
    )
    assert expected in outcome_with_zero(first_translation(path))


def test_the_test_of_a_case_stops_at_its_first_true_disjunct(tmp_path):
    step = r"x' = x /\ CASE y = 0 \/ 6 \div y > 0 -> y' = 1 [] OTHER -> y' = 2"
    assert "Holds(states=2," in first_translation(write(tmp_path, step=step))


def test_a_possibility_that_is_left_out_is_a_condition(tmp_path):
    path = write(tmp_path, more="Zero == y = 0", configuration="_POSSIBLE Zero")
    assert '"Zero is left out"' in first_translation(path)
