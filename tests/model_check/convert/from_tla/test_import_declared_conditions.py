"""A verdict on an import names the comparisons, random values and properties that it skips."""

import pytest

from ...native.tla.test_native import put
from ...tla.test_command import run

MODULE = r"""EXTENDS Integers, TLC, IOUtils
CONSTANTS N, S  VARIABLE x
Names == [early |-> 0, mtype |-> 0, late |-> 0]
{definition}
Spec == x = 0 /\ [][x' = 1]_x
Inv == x >= 0 /\ (N = 37 => {formula})"""
CONFIGURATION = "SPECIFICATION Spec INVARIANT Inv CONSTANTS N = 1 S = {s1, s2}"
SAME_KINDS = "no values of different kinds are compared"


def import_text(folder, formula, definition=""):
    path = put(folder, MODULE.format(formula=formula, definition=definition), CONFIGURATION)
    result = run("import", str(path))
    assert (result.exit_code, "Left out" in result.output) == (0, False)
    return result.output


@pytest.mark.parametrize("form", ["{} # {}", r"\A f \in {{{}, {}}} : x < 2"])
@pytest.mark.parametrize(
    ("one", "other", "is_error_in_tlc"),
    [
        ("[early |-> x]", r"[s \in S |-> x]", True),
        ('[mtype |-> "u", early |-> x]', '[mtype |-> "v", early |-> TRUE]', True),
        ('[mtype |-> "u", early |-> {<<x>>}]', '[mtype |-> "v", early |-> {<<TRUE>>}]', True),
        ('[mtype |-> "u", early |-> x]', '[mtype |-> "v", early |-> 1]', False),
        ('[mtype |-> "u", late |-> x]', '[mtype |-> "v", late |-> TRUE]', False),
        ('[mtype |-> "u", early |-> x, late |-> x]', '[mtype |-> "v", early |-> TRUE]', False),
    ],
)
def test_records_that_tlc_cannot_compare_are_declared(tmp_path, form, one, other, is_error_in_tlc):
    assert (SAME_KINDS in import_text(tmp_path, form.format(one, other))) is is_error_in_tlc


@pytest.mark.parametrize(
    ("field", "of", "is_error_in_tlc"),
    [("early", "SUBSET S", True), ("early", "Nat", False), ("late", "SUBSET S", False)],
)
def test_the_fields_of_a_set_of_records_are_tested_in_tlc_order(
    tmp_path, field, of, is_error_in_tlc
):
    formula = rf'[mtype |-> "u", {field} |-> x] \notin [mtype : {{"v"}}, {field} : {of}]'
    assert (SAME_KINDS in import_text(tmp_path, formula)) is is_error_in_tlc


def test_a_field_that_only_tlc_tests_leaves_a_sort_general(tmp_path):
    formula = (
        r'\A s \in S : [mtype |-> "u", early |-> s] \notin [mtype : {"v"}, early : {"a", "b"}]'
    )
    assert 'sizes={"S"' not in import_text(tmp_path, formula)


@pytest.mark.parametrize(
    ("name", "value"),
    [("RandomElement", "RandomElement(1..4)"), ("IOEnv", r'IF "X" \in DOMAIN IOEnv THEN 4 ELSE 1')],
)
def test_a_value_that_differs_between_runs_is_declared(tmp_path, name, value):
    text = import_text(tmp_path, "R < 4", f"R == {value}")
    assert f"{name} is as it was during the import" in text


def test_a_function_with_an_empty_domain_ignores_the_kind_of_its_other_domain(tmp_path):
    function = r"[u \in {}, w \in [s \in S |-> x] |-> 1]"
    text = import_text(tmp_path, f"IF {function} = <<>> THEN x < 55 ELSE FALSE")
    assert "self.x < 55" in text


def test_bound_is_inconclusive_if_it_skips_a_configured_refinement(tmp_path):
    (tmp_path / "Still.tla").write_text(
        "---- MODULE Still ----\nVARIABLE x\nSpec == x = 0 /\\ [][x' = 0]_x\n===="
    )
    text = MODULE.format(formula="TRUE", definition="A == INSTANCE Still  Refines == A!Spec")
    path = str(put(tmp_path, text, f"{CONFIGURATION} PROPERTY Refines"))
    assert run("bound", path, "--depth", "2").exit_code == 14
    assert run("bound", path, "--depth", "2", "--property", "Inv").exit_code == 0
