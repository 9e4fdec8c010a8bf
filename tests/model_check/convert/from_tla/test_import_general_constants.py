"""The headline of ``prove Foo.tla`` names each constant and definition that is not general.

Each invariant holds as configured, and fails with other constants that validation does not try.
"""

import pytest

from ...tla.test_command import run
from .test_import_validation import write

HEAD = """CONSTANT N  VARIABLE x
Init == x = 0
Next == x' = x
Rare == N = 123456
"""


def prove(folder, text, invariant, constants):
    path = write(folder, f"{HEAD}{text}\nInv == x = 0 /\\ ({invariant})", f"N = 1 {constants}")
    done = run("prove", path, "--jobs", "1")
    assert done.exit_code == 0, done.output
    return path, " ".join(done.output.split())


@pytest.mark.parametrize(("text", "invariant", "constants", "other", "condition"), [
    ("CONSTANTS A, B", 'A = "a"', 'B = "a" A <- B', 'B = "b"', 'B is "a"'),
    ("CONSTANT B  D == {}", "1 \\notin D", "B = {} D <- B", "B = {1}", "B is empty"),
    ("CONSTANTS S, SSet  Two == 2", r"(Rare => SSet < 5) /\ \A q \in SUBSET S : q = {} \/ x = 0",
        "S = {a} SSet <- Two", "SSet = 7", "SSet is Two"),
    (r"CONSTANTS S, T, U  RECURSIVE F(_)  F(n) == IF n = 0 THEN T \cap U = {} ELSE F(n - 1)",
        "Rare => F(1)", "S = {a, b, c} T = {a} U = {b}", "U = {a}", "T is {a} and U is {b}"),
    (r"CONSTANTS More, Nil  D == {1, 2} \cup More", r"\A d \in D : d # Nil",
        "More = {} Nil = Nil", "More = {Nil}", "D is a finite set of numbers"),
    ("CONSTANT Nil  D == {IF Rare THEN Nil ELSE 1}", r"\A d \in D : d # Nil",
        "Nil = Nil", "", "D is a finite set of numbers"),
    ("D == IF Rare THEN Nat ELSE {1}", "IsFiniteSet(D)", "", "", "D is a finite set of numbers"),
    ('CONSTANT S  D == IF Rare THEN {{"z"}} ELSE {S}', r"\A d \in D : d \subseteq S",
        "S = {a}", "", "D is a set of subsets of S"),
    (r"CONSTANTS a, b  D == {s \in {a, b} : Rare \/ s = a}", r"\A d \in D : d # b",
        "a = a b = b", "", "D is {a}"),
    ("CONSTANTS a, b  D == IF Rare THEN {b} ELSE {a}", r"\A d \in D : a \in D",
        "a = a b = b", "", "D is {a}"),
])  # fmt: skip
def test_what_is_not_general_is_named(text, invariant, constants, other, condition, tmp_path):
    path, output = prove(tmp_path, text, invariant, constants)
    assert condition in output
    changes = [word for x in ("N = 123456", other) if x for word in ("--const", x)]
    assert run("check", path, *changes).exit_code == 12


@pytest.mark.parametrize(("definition", "constants"), [
    (r"{2 * i : i \in 1..N} \cup {N}", ""),
    (r"{i \in 0..N : i > 0} \ {7}", ""),
    (r"{q \in SUBSET S : Cardinality(q) * 2 > Cardinality(S)}", ""),
    (r"{S \ {s} : s \in S} \cup {{s} : s \in S}", ""),
    ("UNION Q", "Q = {{p, q}, {q, r}}"),
])  # fmt: skip
def test_a_definition_whose_form_shows_its_type_needs_no_condition(definition, constants, tmp_path):
    text = f"CONSTANT S{', Q' * bool(constants)}  D == {definition}"
    _, output = prove(tmp_path, text, r"\E d \in D : x = 0", f"S = {{a, b, c}} {constants}")
    verdict, _, closing = " ".join(output.split()).partition("It is proved that")
    for said in (verdict, closing):
        assert said.count(" D is ") == said.count(" D is not empty") == 1
