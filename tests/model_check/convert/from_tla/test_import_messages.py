"""The commands that import a module name the conditions and the errors that concern them."""

import pytest

from ...native.tla.test_native import put
from ...tla.test_command import run

FAIR = r"""EXTENDS Integers  CONSTANT N  VARIABLE x
Back == x = 1 /\ x' = 0
Spec == x = 0 /\ [][x < N /\ x' = 1 - x]_x /\ WF_x(Back)
Small == x \in {0, 1}
Claim == <>(x = 0)"""


@pytest.mark.parametrize("command", ["bound", "prove"])
def test_a_command_that_checks_no_deadlock_needs_no_condition_for_it(command, tmp_path):
    text = FAIR + "\nASSUME N > 1"
    path = put(tmp_path, text, "SPECIFICATION Spec INVARIANT Small PROPERTY Claim CONSTANT N = 2")
    result = run(
        command, str(path), *["--write", str(tmp_path / "proof.py")] * (command == "prove")
    )
    assert result.exit_code in (0, 14), result.output
    assert "adds no step" not in " ".join(result.output.split())
    if command == "prove":
        (written,) = tmp_path.glob("*.py")
        assert "Back_fair adds no step to Next" in written.read_text("utf-8")


def test_prove_leaves_out_a_fair_action_that_adds_steps_with_other_constants(tmp_path):
    path = put(tmp_path, FAIR, "SPECIFICATION Spec INVARIANT Small PROPERTY Claim CONSTANT N = 2")
    result = run("prove", str(path))
    assert result.exit_code == 14, result.output
    assert "leaves out Claim; the rest is proved" in " ".join(result.output.split())


def test_import_names_a_false_assumption(tmp_path):
    path = put(tmp_path, FAIR + "\nASSUME Large == N > 2", "SPECIFICATION Spec CONSTANT N = 2")
    result = run("import", str(path))
    assert result.exit_code == 65
    assert "the assumption Large is false" in " ".join(result.output.split())


@pytest.mark.parametrize(("fairness", "is_declared"), [
    (r"WF_x(9 \div (K - x) >= 0 /\ x < 2 /\ x' = x + 1)", True),
    (r"WF_<<x, 1 \div (K - 2)>>(Step)", True),
    (r"WF_x(Step) /\ WF_x(x \div (K - 2) = 5 /\ UNCHANGED x)", True),
    ("WF_x(Step)", False),
    ("WF_x(Next)", False),
    ("WF_<<x, K + 1>>(Next)", False),
])  # fmt: skip
def test_an_error_that_only_the_fairness_has_is_declared(fairness, is_declared, tmp_path):
    text = rf"""EXTENDS Integers  CONSTANT K  VARIABLE x
Step == x < 2 /\ 9 \div (K - x) >= 0 /\ x' = x + 1
Next == Step \/ (x = 2 /\ UNCHANGED x)
Spec == x = 0 /\ [][Next]_x /\ {fairness}
Claim == <>(x = 2)"""
    result = run(
        "import", str(put(tmp_path, text, "SPECIFICATION Spec PROPERTY Claim CONSTANT K = 3"))
    )
    assert result.exit_code == 0
    assert ("the fairness conditions has a value" in result.output) == is_declared


@pytest.mark.parametrize("is_assumed", [False, True])
@pytest.mark.parametrize(
    ("formula", "value", "condition"),
    [(r"K \in S", "a1", "K is in S"), (r"K \subseteq S", "{a1}", "K is a subset of S")],
)
def test_the_headline_says_that_a_constant_stays_in_a_sort(
    formula, value, condition, is_assumed, tmp_path
):
    text = f"CONSTANT S, K VARIABLE x\nInit == x = TRUE\nNext == x' = ({formula})\nInv == x\n"
    text += rf"ASSUME S # {{}} /\ {formula}" * is_assumed
    path = put(
        tmp_path, text, f"INIT Init NEXT Next INVARIANT Inv CONSTANT S = {{a1, a2}} K = {value}"
    )
    result = run("prove", str(path), "--quiet")
    assert (result.exit_code, condition in result.output) == (0, not is_assumed), result.output


@pytest.mark.parametrize("command", ["import", "bound", "prove"])
def test_a_malformed_symmetry_is_rejected_as_by_check(command, tmp_path):
    configuration = "SPECIFICATION Spec INVARIANT Small CONSTANT N = 2 SYMMETRY Numbers"
    path = put(tmp_path, FAIR + "\nNumbers == {1}", configuration)
    result = run(command, str(path))
    assert result.exit_code == run("check", str(path)).exit_code == 65
    assert "SYMMETRY" in result.output
