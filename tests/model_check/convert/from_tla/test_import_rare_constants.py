"""An import covers rare constants, without the help of translation validation.

``Rare`` holds only for ``N = 37``, which no literal of the module suggests. Each module holds as
configured, with ``N = 1``, and fails with 37. So its import must fail too, or name a condition.
"""

import re
from typing import NamedTuple
from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla.cross_check import CrossCheckSummary
from ballotproof.model_check.convert.from_tla.module import import_as_text
from ballotproof.model_check.runs import tla_import
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ...native.tla.test_native import put
from ...tla.test_command import run

OTHER = r"""---- MODULE Other ----
EXTENDS Integers
CONSTANT K
Set == K
Span == 1..2
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN K ELSE Down(n - 1)
====
"""
INSTANCE = "I(k) == INSTANCE Other WITH K <- k"
ORDER = "no error depends on the order"


class Case(NamedTuple):
    """``claim`` is required if ``Rare``. ``other`` is another constant that changes with N."""

    claim: str = "TRUE"
    first: str = "0"
    step: str = "x' = x"
    more: str = ""
    constants: tuple[str, ...] = ()
    other: str = ""
    configuration: str = ""

    def write(self, folder):
        given = ["N = 1", "Nil = Nil", "S = {a, b}", *self.constants]
        text = rf"""EXTENDS Integers, FiniteSets, Sequences, SequencesExt, Bags
CONSTANTS {", ".join(x.split()[0] for x in given)}  VARIABLES x, z
Rare == LET twice == N IN twice + twice = 74  {self.more}
Init == z = 0 /\ x = {self.first}
Next == z' = 0 /\ {self.step}
Inv == z = 0 /\ (Rare => {self.claim})"""
        (folder / "Other.tla").write_text(OTHER, encoding="utf-8")
        head = "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE"
        path = put(folder, text, f"{head} CONSTANTS {' '.join(given)} {self.configuration}")
        changes = [x for y in ("N = 37", self.other) if y for x in ("--const", y)]
        assert run("check", str(path), "--engine", "interpret", *changes).exit_code in (12, 65)
        return path


def optional(value):
    return f"IF Rare THEN Nil ELSE {value}"


def imported(path):
    return run_on_large_stack(lambda: import_as_text(load(path)))


def prove_without_validation(path):
    with patch.object(tla_import, "cross_check_import", return_value=CrossCheckSummary(1)):
        return run("prove", str(path), "--jobs", "1")


ELEMENTS = {"constants": ("A = a", "B = a"), "other": "B = b"}
NUMBERS = {"constants": ("A = {1, 2}", "B = {1, 2}"), "other": "B = {1}"}
RECORD_OR_EMPTY = "IF Rare THEN <<>> ELSE [f |-> 1]"
FUNCTION_OR_ELEMENT = r'IF Rare THEN [k \in {"f"} |-> 1] ELSE A'
NOT_PROVED = {
    "two elements with one name": Case("(LET e == A IN e) = (LET e == B IN e)", **ELEMENTS),
    "a CHOOSE and a constant with one name": Case(
        r"(LET e == CHOOSE s \in S : TRUE IN e) = (LET e == B IN e)", **ELEMENTS),
    "two sets with one name": Case(r"(LET T == A IN T) \subseteq (LET T == B IN T)", **NUMBERS),
    "a constant is named like the bound of Nat": Case(
        r"\A n \in Nat : n <= MaxNat", more="Few == 0..2", constants=("MaxNat = 2",),
        other="MaxNat = 1", configuration="Nat <- Few"),
    "a bound name is that of a class": Case(
        r"\A Node \in {{1}} : \A m, n \in node : m = n", constants=("node = {c, d}",)),
    "recursion captures an argument of its instance": Case(
        r"\A n \in {1} : I(n)!Down(1) = 0", more=INSTANCE),
    "DOMAIN of a record or a sequence": Case("DOMAIN x # {}", RECORD_OR_EMPTY),
    "EXCEPT of a record or a sequence": Case("[x EXCEPT !.f = 2] # <<>>", RECORD_OR_EMPTY),
    "a record or a sequence is a function": Case(r"x \notin [{} -> {1}]", RECORD_OR_EMPTY),
    "None is no function": Case(
        r'x \in [{"f"} -> BOOLEAN]', optional("[f |-> TRUE]")),
    "a function in a box is a record": Case("x # [f |-> 1]", FUNCTION_OR_ELEMENT, **ELEMENTS),
    "a function in a box is in a set of records": Case(
        r"x \notin [f : {1}]", FUNCTION_OR_ELEMENT, **ELEMENTS),
    "Len of None": Case("Len(x) > z", optional("<<1, 2>>")),
    "DOMAIN of None": Case("DOMAIN x # {}", optional("[f |-> 1]")),
    "EXCEPT of None": Case(
        first=optional("[f |-> 1]"), step="x' = IF Rare THEN [x EXCEPT !.f = 2] ELSE x"),
    "an equivalence with None": Case(r"(x <=> TRUE) \/ z = 0", optional("TRUE")),
    "None stands for two values": Case(
        "<<Nil, z>> = <<Void, z>>",
        "[f |-> IF N = 2 THEN Nil ELSE 1, g |-> IF N = 2 THEN Void ELSE S]",
        constants=("Void = Void",)),
    "a one-name pattern filters a set of functions": Case(
        r"\A k \in S : <<k>> \in {<<e>> \in [1..1 -> S] : e # k /\ z = 0}"),
    "a one-name pattern in a function definition": Case(
        r"\A k \in S : F[<<k>>] # k", more=r"F[<<e>> \in [1..1 -> S]] == e"),
    "fields that are Python keywords": Case("x.from = x.from_", "[from |-> 1, from_ |-> 0]"),
}  # fmt: skip


@pytest.mark.critical
@pytest.mark.parametrize("name", NOT_PROVED)
def test_a_module_that_fails_is_not_proved(name, tmp_path):
    done = prove_without_validation(NOT_PROVED[name].write(tmp_path))
    assert done.exit_code == 14, done.output


@pytest.mark.parametrize("case", [
    Case(r"x \in Seq({2})", "SetToBag({2})"),
    Case(r"x \notin [f : {1}]", 'SetToBag({"f"})'),
    Case(r"x \notin Seq({0})", r"[k \in IF Rare THEN {1} ELSE {Nil} |-> 0]"),
    Case(first=optional("[f |-> 1]"), step=r"(\E s \in {z} : z = 0 \/ x.f > 0) /\ x' = x"),
])  # fmt: skip
def test_the_import_fails_as_the_module_does(case, tmp_path):
    text = imported(case.write(tmp_path)).replace('"N": 1', '"N": 37')
    (file := tmp_path / "rare.py").write_text(re.sub("expect=.*", "", text), encoding="utf-8")
    done = run("check", str(file), "--engine", "interpret")
    assert done.exit_code == 12 or "BP504" in done.output, done.output


LOST_OPERAND = "each use of the operands at"
UNDEFINED_FOR = "<<1>>[IF Rare /\\ {} THEN 2 ELSE 1] > 0".format


@pytest.mark.parametrize(("case", "condition"), [
    (Case(r"A \subseteq I(B)!Set", more=INSTANCE, constants=("Set = {c, d}", "A = {c, d}",
        "B = {c, d}"), other="B = {c}"), "B is Set"),
    (Case(r"\A n \in Span : n \in I(0)!Span", more=INSTANCE, constants=("Span = {1, 2}",),
        other="Span = {3}"), "all sets called Span are equal"),
    (Case(r"\A t \in T : t = t", more="T == {1, <<2>>[IF Rare THEN 2 ELSE 1]}"), "each use of T"),
    (Case(r"0 \in DOMAIN x", r"[i \in {<<F(0), z>>[1]} |-> z]",
        more="F(n) == n + IF Rare THEN 1 ELSE 0"), "N is 1"),
    (Case("[x EXCEPT !.f = 2] # <<>>", RECORD_OR_EMPTY), "ill-typed part"),
    (Case(r"(CHOOSE i \in x : TRUE).f = 1", "{1}"), "ill-typed part"),
    (Case("UNION x = {1}", "{<<1>>}"), "ill-typed part"),
    (Case("(x => FALSE)", "{}"), "ill-typed part"),
    (Case(r"\A i \in x, j \in z : FALSE", "{}"), "ill-typed part"),
    (Case(r"\A i \in {}, j \in x : FALSE", optional("{1}")), LOST_OPERAND),
    (Case("IsFiniteSet(x)", optional("{1}")), LOST_OPERAND),
    (Case("z = IF x THEN 0 ELSE 0", optional("TRUE")), LOST_OPERAND),
    (Case("[x EXCEPT !.f = z].f = 0", optional("[f |-> 1, g |-> 1]")), LOST_OPERAND),
    (Case(first=optional("TRUE"), step="IF x THEN x' = x ELSE x' = x"), LOST_OPERAND),
    (Case("[x EXCEPT !.f = z].f = 0", r'[k \in {IF Rare THEN "g" ELSE "f"} |-> z]'),
        "each use of the function at"),
    (Case("F(z) = 0", more="RECURSIVE F(_)  F(n) == F(n + 1)"), "ill-typed part"),
    (Case(r'\A t \in T : t # "none"', constants=("T = {t_1, t_2}",)), "different kinds"),
    (Case(first=optional("[f |-> 1]"), more="Small == x.f < 2", configuration="CONSTRAINT Small"),
        "each use of Small"),
    (Case(step=rf"""(\E k \in {{"p", "q"}} : {UNDEFINED_FOR('k = "q"')}) /\ x' = x"""), ORDER),
    (Case(rf"\E i, j \in 1..2 : i # j /\ {UNDEFINED_FOR('i = 2')}"), ORDER),
])  # fmt: skip
def test_what_the_import_does_not_cover_is_declared(case, condition, tmp_path):
    assert condition in imported(case.write(tmp_path))


def test_a_proof_needs_no_condition_on_the_order_of_elements(tmp_path):
    text = r"""EXTENDS Naturals  CONSTANTS S, Nil  VARIABLE x
Init == x = [s \in S |-> Nil]
Next == \E s \in S : x' = [x EXCEPT ![s] = [f |-> 1]]
Inv == \A s \in S : x[s] # Nil => x[s].f > 0"""
    path = put(tmp_path, text, "INIT Init NEXT Next INVARIANT Inv CONSTANTS S = {a, b} Nil = Nil")
    done = run("prove", str(path), "--jobs", "1", "--write", str(tmp_path / "written.py"))
    assert ORDER not in (tmp_path / "written.py").read_text("utf-8")
    assert (done.exit_code, ORDER in " ".join(done.output.split())) == (0, False), done.output
    assert ORDER in imported(path)


def test_a_written_proof_has_the_condition_on_order_while_it_is_open(tmp_path):
    text = r"""EXTENDS Integers  CONSTANTS N, M  VARIABLE x
Init == x = 0
Next == UNCHANGED x
Index == IF 7 * N + 3 * M = 5444 /\ 2 * N - 5 * M = -723 THEN x ELSE 1
Inv == \E i, j \in 0..1 : i < j \/ (i = 1 /\ <<5, 6>>[Index] > 100)"""
    path = put(tmp_path, text, "INIT Init NEXT Next INVARIANT Inv CONSTANTS N = 1 M = 1")
    file = tmp_path / "written.py"
    assert run("prove", str(path), "--jobs", "1", "--write", str(file)).exit_code == 14
    assert ORDER in file.read_text("utf-8")


def test_a_built_in_operator_cannot_replace_another(tmp_path):
    path = Case("Head(x) = 0", "<<0, 1>>", configuration="Head <- Last").write(tmp_path)
    assert "replaced by a built-in one" in " ".join(run("prove", str(path)).output.split())


def write_module(folder, text, other="", configuration=""):
    """Write a module that holds with ``N = 1`` and fails with 37, and the ``other`` one."""
    other = f"---- MODULE Other ----\nEXTENDS Integers, TLC  VARIABLES v, w\n{other}\n====\n"
    (folder / "Other.tla").write_text(other, encoding="utf-8")
    head = "EXTENDS Integers  CONSTANTS N, S  VARIABLES x, y\nRare == N + N = 74\n"
    head += "Init == x = 0 /\\ y = [k \\in S |-> 0]\n"
    given = "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE CONSTANTS N = 1 S = {a, b}"
    path = put(folder, head + text, f"{given} {configuration}")
    assert run("check", str(path), "--engine", "interpret", "--const", "N=37").exit_code in (12, 65)
    return path


@pytest.mark.parametrize(("step", "exit_code"), [
    (r"(x' = 1 /\ y' = [k \in S |-> x']) \cdot Reset", 14),
    (r"((x' = 1 /\ y' = y) \cdot (x' = 0 /\ y' = [k \in S |-> x])) \cdot Reset", 14),
    (r"TRUE \cdot Reset", 65),
])  # fmt: skip
def test_each_composed_action_reads_its_own_states(step, exit_code, tmp_path):
    text = rf"""Reset == x' = 0 /\ y' = y
Next == UNCHANGED <<x, y>> \/ (Rare /\ ({step}))
Inv == x = 0 /\ \A k \in S : y[k] = 0"""
    done = prove_without_validation(write_module(tmp_path, text))
    assert done.exit_code == exit_code, done.output


@pytest.mark.parametrize(("substitute", "action", "is_left_out"), [
    ("0", "v' = 1 /\\ w' = 2", True),
    ("x", "v' = 1 /\\ w' = 2", True),
    ("x + 1", "v' = 1 /\\ w' = 7", True),
    ("0", "v' = 1", False),
])  # fmt: skip
def test_enabled_is_not_substituted_into(substitute, action, is_left_out, tmp_path):
    text = f"""I == INSTANCE Other WITH v <- x, w <- {substitute}
Next == UNCHANGED <<x, y>>
Inv == Rare => ~I!Possible"""
    path = write_module(tmp_path, text, f"Step == {action}\nPossible == ENABLED Step")
    assert ("Inv is left out" in imported(path)) == is_left_out
    assert prove_without_validation(path).exit_code == 14


@pytest.mark.parametrize(
    "step", ["Assert(v = 5, 0) /\\ v' = 1", "v' = (IF Assert(v = 5, 0) THEN 1 ELSE 2)"]
)
def test_an_assertion_of_a_refined_specification_is_declared(step, tmp_path):
    text = r"""I == INSTANCE Other WITH v <- x, w <- 0
Next == Rare /\ x' = 1 /\ y' = y
Inv == x >= 0
Refines == I!Spec"""
    other = rf"Spec == v = 0 /\ w = 0 /\ [][{step} /\ w' = w]_<<v, w>>"
    assert "an Assert is left out" in imported(
        write_module(tmp_path, text, other, "PROPERTY Refines")
    )


@pytest.mark.parametrize(("definition", "conjunct", "configuration"), [
    ("Assert(c, m) == <<1, 2>>[m] = 1", "Assert(TRUE, 3)", ""),
    ("INSTANCE TLC  Mine(c, m) == <<1, 2>>[m] = 1", "Assert(TRUE, 3)", "Assert <- Mine"),
])  # fmt: skip
def test_a_definition_with_a_standard_name_keeps_its_errors(
    definition, conjunct, configuration, tmp_path
):
    text = rf"""{definition}
Next == UNCHANGED <<x, y>> /\ (Rare => {conjunct})
Inv == x = 0"""
    path = write_module(tmp_path, text, configuration=configuration)
    assert prove_without_validation(path).exit_code == 14


def test_a_definition_with_a_standard_name_is_not_assumed_to_have_a_value(tmp_path):
    text = r"""INSTANCE TLC  Len(q) == q[x + 3]
Next == UNCHANGED <<x, y>> /\ (Rare => Assert(TRUE, Len(<<x>>)))
Inv == x = 0"""
    assert "the message at" in imported(write_module(tmp_path, text))
