"""What an import takes from the configuration is named in the headline of a proof.

Each module holds as configured, and fails in TLC with the ``other`` constants.
"""

import ast
from pathlib import Path

import pytest

from ballotproof.model_check.convert import from_tla

from ...native.tla.test_native import put
from ...tla.test_command import run
from .test_import_rare_constants import prove_without_validation

MODULES = {
    "Base": r"CONSTANT S  IsFirst(y) == y = CHOOSE v \in S : TRUE",
    "Left": r"Set == {0}  Has(y) == y \in Set",
    "Right": r"Set == {0}  Has(y) == y \in Set",
}
NAMES = "names keep their configured spelling and order"
CASES = {
    "an operator given by a table": (
        'CONSTANT F(_)  Init == x = F(1)  Inv == x = "a"',
        'F(1) = "a"', 'F(1) = "b"', "F is as configured",
    ),
    "the order of model values in a constant": (
        r"CONSTANTS a, b  Init == x = (CHOOSE v \in {a, b} : TRUE)  Inv == x = a",
        "a = a b = b", "b = b a = a", NAMES,
    ),
    "the order of strings in a constant": (
        r'CONSTANT S  Init == x = (CHOOSE v \in S : TRUE)  Inv == x = "p"',
        'S = {"p", "q"}', 'S = {"q", "p"}', NAMES,
    ),
    "the spelling of a model value": (
        'CONSTANT a  Init == x = ToString(a)  Inv == x = "a"', "a = a", "a = z", NAMES,
    ),
    "a model value in a fixed set": (
        r"CONSTANTS S, a  Init == x = (CHOOSE v \in S : v = v)  Inv == x = a",
        "S = {a, b} a = a", "S = {a, b} a = b", "a is the model value a",
    ),
    "the first element, chosen in another module": (
        r"CONSTANTS S, a  B == INSTANCE Base  Init == x = 0  Inv == x = 0 /\ B!IsFirst(a)",
        "S = {a, b} a = a", "S = {a, b} a = b", "a is the model value a",
    ),
    "one name replaced in two modules": (
        r"""L == INSTANCE Left  R == INSTANCE Right  One == 0..3  Other == {77}
Init == x = 0  Inv == x = 0 /\ (L!Has(x) \/ ~L!Has(x)) /\ ~R!Has(x)""",
        "Set <- [Left] One Set <- [Right] Other", "Set <- [Left] One Set <- [Right] One",
        "Set is Other in Right",
    ),
    "strings in an evaluated definition": (
        r"""CONSTANT S  D == IF "c" \in S THEN "x" ELSE "y"  Init == x = D  Inv == x = "y" """,
        'S = {"a", "b"}', 'S = {"a", "c"}', 'S is {"a", "b"}',
    ),
    "strings that are field names": (
        r"CONSTANT S  Init == x = 0  Inv == x = 0 /\ DOMAIN [a |-> x, b |-> 2] = S",
        'S = {"a", "b"}', 'S = {"p", "q"}', 'S is {"a", "b"}',
    ),
    "strings beside the one that stands for None": (
        r"""CONSTANT S  Init == x = 0  F(y) == IF y = 0 THEN "nil" ELSE y
Inv == x = 0 /\ \A v \in S : v # F(x)""",
        'S = {"a", "b"}', 'S = {"a", "nil"}', 'S is {"a", "b"}',
    ),
    "a set that is partly in a sort": (
        r"CONSTANTS A, B  Init == x = 0  Inv == x = 0 /\ ~(B \subseteq A)",
        "A = {a, b, d} B = {b, c}", "A = {a, b, d} B = {a, b}", "B is {b, c}",
    ),
    "a set with elements of two sorts": (
        r"CONSTANTS A, B, C  D == CHOOSE v \in B : TRUE  Init == x = 0  Inv == x = 0 /\ D \in A",
        "A = {a, b, d} C = {e, f, g} B = {a, e}", "A = {a, b, d} C = {e, f, g} B = {e, f}",
        "B is {a, e}",
    ),
    "an element that overrides a definition": (
        r"""CONSTANT S  D == 1  E == IF D \in S THEN "x" ELSE "y"
Init == x = E  Inv == x = "x" """,
        "S = {a, b} D = a", "S = {b, c} D = a", "S is {a, b}",
    ),
    "a Boolean in the domain of a function": (
        r"""CONSTANT Flag  Init == x = 0
Inv == x = 0 /\ [b \in BOOLEAN |-> [k \in {b} |-> x] \in [{TRUE} -> Nat]][Flag]""",
        "Flag = TRUE", "Flag = FALSE", "Flag is TRUE",
    ),
}  # fmt: skip


def write_module(folder, text, constants, step="x' = x"):
    for name, body in MODULES.items():
        module = f"---- MODULE {name} ----\n{body}\n====\n"
        (folder / f"{name}.tla").write_text(module, encoding="utf-8")
    text = f"EXTENDS Integers, TLC  VARIABLE x\n{text}\nNext == {step}"
    return put(folder, text, f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {constants}")


def check_exit_code(path):
    return run("check", str(path), "--engine", "interpret").exit_code


@pytest.mark.parametrize("name", CASES)
def test_the_headline_excludes_the_other_constants(name, tmp_path):
    text, configured, other, condition = CASES[name]
    assert check_exit_code(write_module(tmp_path, text, other)) == 12
    result = prove_without_validation(write_module(tmp_path, text, configured))
    assert result.exit_code == 0
    assert condition in result.output


def test_a_tag_is_not_compared_with_a_configured_value(tmp_path):
    text = r"""CONSTANTS N, Req, Ack  Init == x = [type |-> Req, n |-> 0]
Inv == x.n = 0 /\ x.type \in {Req, Ack} /\ x.type # IF N + N = 74 THEN Req ELSE 0"""
    step, tags = "x' = [type |-> Ack, n |-> 0]", "Req = Req Ack = Ack"
    assert check_exit_code(write_module(tmp_path, text, f"N = 37 {tags}", step)) == 12
    result = prove_without_validation(write_module(tmp_path, text, f"N = 1 {tags}", step))
    assert result.exit_code in (12, 14)


def test_no_rule_reads_a_configured_value_without_declaring_it():
    """A new rule calls ``assume_configured_value`` instead of being added here."""
    readers = {
        function.name
        for file in Path(from_tla.__file__).parent.glob("*.py")
        for function in ast.walk(ast.parse(file.read_text(encoding="utf-8")))
        if isinstance(function, ast.FunctionDef)
        and any(getattr(x, "attr", "") == "configured_value" for x in ast.walk(function))
    }
    declaring = {"assume_configured_value", "assume_equal_constant_sets"}
    of_typed_code = {"value", "is_constant", "has_configured_elements", "derive_configured_value"}
    for_models_and_names = {"build_settings", "build_python_model", "field_declarations"}
    assert readers == declaring | of_typed_code | for_models_and_names
