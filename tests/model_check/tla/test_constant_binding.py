"""Entries of CONSTANTS that affect each other, or that TLC does not apply."""

import pytest

from ballotproof.model_check.system_loading import Engine
from ballotproof.model_check.tla.model import load
from benchmarks.tlc_oracle import our_answer

from .test_native import put

BASE = "---- MODULE Base ----\nA == 1\nF(a) == 1\n====\n"
HEAD = """EXTENDS Integers, Base
CONSTANT C
VARIABLE x
Init == x = 0
Next == x' = x
---- MODULE Inner ----
B == 1
====
I == INSTANCE Base
J == INSTANCE Inner
THEOREM Claim == TRUE
ASSUME Given == TRUE
Y == 9
Z == 8
G(a) == 9
H(a) == 8
"""


def answer(folder, entries, formula="TRUE"):
    (folder / "Base.tla").write_text(BASE)
    (folder / "Derived.tla").write_text("---- MODULE Derived ----\nEXTENDS Base\n====\n")
    module = put(
        folder,
        f"{HEAD}K == INSTANCE Derived\nInv == x = 0 /\\ {formula}",
        f"INIT Init NEXT Next INVARIANT Inv CONSTANTS C = 0 {entries}",
    )
    return our_answer(module, Engine.AUTO)


@pytest.mark.parametrize(
    ("entries", "formula"),
    [
        ("A <- [Base]Y  Y <- Z", "I!A = 8"),
        ("F <- [Base]G  G <- H", "I!F(0) = 8"),
        ("A <- [Base]C  C <- Y", "I!A = 9"),
        ("A <- [Base]Y  A <- [Derived]Y  Y <- Z", "A = 8"),
    ],
)
def test_a_replacement_in_a_module_follows_those_of_the_root(entries, formula, tmp_path):
    assert answer(tmp_path, entries, formula).verdict == "holds"


@pytest.mark.parametrize(
    ("entries", "message"),
    [
        ("I!A = 3", "in one instance alone"),
        ("Claim = FALSE", "TLC does not replace Claim"),
        ("Given <- Y", "TLC does not replace Given"),
        ("I <- J", "TLC does not replace I"),
        ("BOOLEAN = {TRUE}", "TLC does not replace BOOLEAN"),
        ('STRING = {"a"}', "TLC does not replace STRING"),
        ("Nat = [Naturals]{1}", "TLC does not replace Nat"),
        ("B = [Inner]3", "TLC does not replace B"),
        ("C <- A  A = [Base]3", "replaced itself"),
        ("Y <- A  A <- [Base]Z", "replaced itself"),
        ("A <- [Derived]Z  A <- [Base]Y", "share one A"),
        ("A = [Derived]1  A = [Base]2", "share one A"),
        ("Y = Z + 1  Z = Y + 1", "depends on itself: Y -> Z -> Y"),
    ],
)
def test_an_entry_that_tlc_reads_otherwise_is_refused(entries, message, tmp_path):
    assert message in answer(tmp_path, entries).detail


COMPUTED = """EXTENDS Integers, TLC
CONSTANTS A, B
VARIABLE x
Init == x = 0
Next == x' = x
D == 1
E == D + 1
R == RandomElement(1..10000)
Inv == x = 0 /\\ A = """


@pytest.mark.parametrize(
    ("entries", "value"),
    [
        ("A = [i \\in 1..2 |-> TRUE]  B = 0", "<<TRUE, TRUE>>"),
        ("A = [up |-> FALSE]  B = 0", "[up |-> FALSE]"),
        ("A = [n |-> BOOLEAN]  B = 0", "[n |-> {TRUE, FALSE}]"),
        ("A = [n |-> B]  B <- E", "[n |-> 2]"),
        ("A = [n |-> B]  B = 2 * 3", "[n |-> 6]"),
        ("A = 10 - E  B = 0  D = 2 * 3", "3"),
        ("A = 10 - B  B <- E  D = 2 * 3", "3"),
        ("A = <<B, E>>  B = 3", "<<3, 2>>"),
        ("A = {<<E>>}  B = 3  D = 5", "{<<6>>}"),
        ("A = <<x>>  B = x", "<<B>>"),
        ("A = [n |-> m]  B = m", "[n |-> B]"),
        ("A <- D  B = 0  D = 2 * 3", "6"),
        ("A = E + 0  B = 0  E <- D  D = 2 * 3", "6"),
        ("A = D + 0  B = 0  D = D + 1", "2"),
        ("A = 1 + 1  A = 3  B = 0", "3"),
        ("A = 3  A = 1 + 1  B = 0", "2"),
        ("A = R + 1  B = 0", "R + 1"),
        ("A = {(B)}  B = 3", "{3}"),
        ("A = {D (* (1) *)}  B = D", "{B}"),
    ],
)
def test_a_name_in_a_configured_expression_has_its_final_value(entries, value, tmp_path):
    given = f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {entries}"
    assert our_answer(put(tmp_path, COMPUTED + value, given), Engine.AUTO).verdict == "holds"


def test_an_equal_name_in_an_instance_is_no_dependency(tmp_path):
    assert answer(tmp_path, "A = Y + 0  Y = I!A + 1", "A = 2").verdict == "holds"


@pytest.mark.parametrize(
    ("overrides", "count"),
    [("A=B", 1), ("A={B,E,m}", 2), ("A=(B)", 0), ("A=A", 0), ("A={B} B=B", 0), ("A=TRUE", 0)],
)
def test_an_override_that_reads_a_constant_as_a_model_value_warns(overrides, count, tmp_path):
    module = put(tmp_path, COMPUTED + "0", "INIT Init NEXT Next CONSTANTS B = 3")
    warnings = load(module, constants=tuple(overrides.split())).root.library.warnings
    assert sum("is a model value" in warning for warning in warnings) == count
