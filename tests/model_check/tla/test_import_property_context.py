"""An error in a condition or a set around a temporal formula is named in a proof's headline."""

import pytest

from .test_command import run
from .test_import_rare_constants import prove_without_validation
from .test_native import put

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
