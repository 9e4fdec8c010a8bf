"""An error in a condition or a set around a temporal formula is named in a proof's headline."""

import pytest

from ...native.tla.test_native import put
from ...tla.test_command import run
from .test_import_rare_constants import prove_without_validation

MODULE = r"""EXTENDS Integers
CONSTANT N  VARIABLE x
One == <<1>>[IF N = 37 THEN 2 ELSE 1]
Typed == [](x \in Int)
Spec == x = 0 /\ [][x' = 1]_x
Property == [](x >= 0) /\ """


@pytest.mark.parametrize(
    "formula",
    [
        "(One = 1 => Typed)",
        "(One = x + 1 => Typed)",
        "IF One = x + 1 THEN Typed ELSE Typed",
        r"\A i \in {One} : Typed",
        r"~\E i \in 1..One : <>(x \notin Int)",
    ],
)
def test_the_headline_says_that_the_context_has_a_value(tmp_path, formula):
    path = put(tmp_path, MODULE + formula, "SPECIFICATION Spec PROPERTY Property CONSTANT N = 1")
    failed = run("check", str(path), "--engine", "interpret", "--const", "N = 37")
    assert (failed.exit_code, "2 is not in the domain" in failed.output) == (65, True)
    assert "for every size if each use of the operands" in prove_without_validation(path).output


@pytest.mark.parametrize(
    "formula",
    [
        "IF N # 37 THEN [](One = 1) ELSE [](x >= 0)",
        r"IF N \notin Int THEN [](One = 1) ELSE [](x >= 0)",
        r"(x = 0 \/ (One = x + 1 /\ Typed))",
        "LET P == <<1>>[IF N = 37 THEN x + 1 ELSE 1] = 2 IN [](P => []P)",
    ],
)
def test_a_condition_does_not_guard_the_predicates_of_a_temporal_formula(tmp_path, formula):
    text = MODULE.replace("x' = 1", r"x = 0 /\ x' = 1") + formula
    path = put(tmp_path, text, "SPECIFICATION Spec PROPERTY Property CONSTANT N = 1")
    assert "for every size if each use of the operands" in prove_without_validation(path).output


@pytest.mark.parametrize(
    ("formula", "said"),
    [("(N > 0 => Typed)", " if each use of the fairness conditions has a value;"), ("Typed", ";")],
)
def test_tlc_evaluates_fairness_for_a_conditional_property(tmp_path, formula, said):
    text = MODULE.replace("]_x", r"]_x /\ \A i \in 1..2 : WF_x(x' = <<1>>[N])") + formula
    path = put(tmp_path, text, "SPECIFICATION Spec PROPERTY Property CONSTANT N = 1")
    assert f"proved for every size{said}" in prove_without_validation(path).output
