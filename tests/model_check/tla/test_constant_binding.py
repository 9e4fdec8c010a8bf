"""Entries of CONSTANTS that affect each other, or that TLC does not apply."""

import pytest

from ballotproof.model_check.system_loading import Engine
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
    ],
)
def test_an_entry_that_tlc_reads_otherwise_is_refused(entries, message, tmp_path):
    assert message in answer(tmp_path, entries).detail


COMPUTED = """EXTENDS Integers
CONSTANTS A, B
VARIABLE x
Init == x = 0
Next == x' = x
D == 1
E == D + 1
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
    ],
)
def test_a_name_in_a_configured_expression_has_its_final_value(entries, value, tmp_path):
    given = f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {entries}"
    assert our_answer(put(tmp_path, COMPUTED + value, given), Engine.AUTO).verdict == "holds"
