"""An inferred type or a ``Const`` guarantees no more than the module does.

Each claim is required only in a state that no comparison reaches, and fails there, as configured or
with the given other constant.
"""

import pytest

from ...native.tla.test_native import put
from ...tla.test_command import run
from .test_import_rare_constants import imported, prove_without_validation

MIXED = r"[p \in {1, 2, Null} |-> 0]"
NUMBER_OR_NAME = "(IF x > 0 THEN x ELSE Null)"


def write_module(folder, claim, definitions="", last=22222):
    text = rf"""EXTENDS Integers, FiniteSets
CONSTANTS S, a, One, Extra, N, Null  VARIABLES x, pc
{definitions}
Init == x = 0 /\ pc = {MIXED}
Next == x < {last} /\ x' = x + 1 /\ UNCHANGED pc
Inv == x >= 0 /\ (x + x = {2 * last} => {claim})"""
    constants = "S = {a, b} a = a One = a Extra = {} N = 1 Null = Null"
    head = "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE"
    return put(folder, text, f"{head} CONSTANTS {constants}")


def require_failure(folder, claim, definitions, constant):
    path = write_module(folder, claim, definitions, last=3)
    assert run("check", str(path), "--const", constant).exit_code not in (0, 2, 14)


NOT_PROVED = {
    "a number in a mixed set": (r"x \in DOMAIN pc", "N = 1"),
    "a converted number in a mixed set": (rf"{NUMBER_OR_NAME} \in DOMAIN pc", "N = 1"),
    "a subset of a mixed set": (r"{x, Null} \subseteq DOMAIN pc", "N = 1"),
}  # fmt: skip


@pytest.mark.critical
@pytest.mark.parametrize("name", NOT_PROVED)
def test_a_false_claim_is_not_proved(name, tmp_path):
    claim, constant = NOT_PROVED[name]
    require_failure(tmp_path, claim, "", constant)
    assert prove_without_validation(write_module(tmp_path, claim)).exit_code == 14


def test_a_number_is_tested_by_its_value(tmp_path):
    path = write_module(tmp_path, r"(x - 22221 \in DOMAIN pc /\ x \notin DOMAIN pc)")
    assert prove_without_validation(path).exit_code == 0


# The expected condition, further definitions, the claim, and a constant with which it fails.
CONDITIONS = {
    "a converted number as an unused key": (
        "each use of the function at", "", f"{MIXED}[{NUMBER_OR_NAME}] = 0", "N = 1"),
    "a folded value with the name of a constant": (
        "S is {a, b}", "", r"(CHOOSE s \in S : Cardinality({s}) = 1) = a", "a = b"),
    "subsets of a sort and of an empty constant": (
        "Qs is a set of subsets of S", r"Qs == {Q \in SUBSET (S \cup Extra) : Q # {}}",
        r"\A Q \in Qs : Q \subseteq S", "Extra = {e}"),
}  # fmt: skip


@pytest.mark.parametrize("name", CONDITIONS)
def test_a_guarantee_that_can_fail_is_declared(name, tmp_path):
    expected, definitions, claim, constant = CONDITIONS[name]
    require_failure(tmp_path, claim, definitions, constant)
    proof = prove_without_validation(write_module(tmp_path, claim, definitions))
    assert expected in " ".join(proof.output.split())


def test_subsets_of_one_sort_need_no_condition(tmp_path):
    definitions = r"Qs == {Q \in SUBSET S : Cardinality(Q) > N /\ a \in Q}"
    text = imported(write_module(tmp_path, r"\A Q \in Qs : Q \subseteq S", definitions, last=3))
    assert "is a set of subsets" not in text


def test_a_folded_value_fixes_the_sort_whose_first_element_it_is(tmp_path):
    text = r"""CONSTANTS S, One, Flag  VARIABLE x
Init == x = LET d == CHOOSE s \in S : TRUE IN d
Next == x' = x
Inv == x = LET d == IF Flag THEN One ELSE One IN d"""
    constants = "S = {s1, s2} One = s1 Flag = TRUE"
    path = put(tmp_path, text, f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {constants}")
    assert run("check", str(path), "--const", "S = {s2}").exit_code == 12
    assert "S is {s1, s2}" in imported(path)
