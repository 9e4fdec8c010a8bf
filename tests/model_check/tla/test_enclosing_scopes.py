"""An inner module or an ENABLED sees the same names and variables as in TLC.

Method: each formula has the value that TLC gives it, which is checked together with its negation.
"""

import pytest

from ballotproof.model_check.discovery.system_loading import Engine
from benchmarks.oracles.tlc_oracle import our_answer

from ..native.tla.test_native import put

LIBRARY = {
    "One": "K == 1",
    "Guarded": "EXTENDS Integers\nVARIABLE v\nOn == ENABLED (v > 5 /\\ v' = 1)\n"
    "With(a) == ENABLED (a /\\ v' = 1)",
    "Outer": "VARIABLES a, b\nBoth == a' = 0 /\\ b' = 1\n"
    "---- MODULE In ----\nOn == ENABLED Both\n====\nINSTANCE In\n"
    "---- MODULE Own ----\nVARIABLE u\nOn2 == ENABLED (a' = 0 /\\ u' = 1)\n====\n"
    "INSTANCE Own WITH u <- a",
}
INSTANCES = """EXTENDS Integers
VARIABLE x
High == INSTANCE Guarded WITH v <- x + 10
Low == INSTANCE Guarded WITH v <- x - 10
On == High!On"""
ALIASED = "I == INSTANCE In WITH u <- x"


def answer(folder, text, formula, engine=Engine.AUTO):
    for name, body in LIBRARY.items():
        (folder / f"{name}.tla").write_text(f"---- MODULE {name} ----\n{body}\n====")
    text += f"\nInit == x = 0\nNext == x' = x\nInv == x = 0 => ({formula})"
    return our_answer(put(folder, text, "INIT Init NEXT Next INVARIANT Inv"), engine)


def with_inner_module(before, inside, after="I == INSTANCE In"):
    return f"VARIABLE x\n{before}\n---- MODULE In ----\n{inside}\n====\n{after}"


@pytest.mark.parametrize(
    ("text", "formula"),
    [
        (with_inner_module("K == 0", "INSTANCE One\nG == K"), "I!G = 0"),
        (with_inner_module("K == 0", "LOCAL INSTANCE One\nG == K"), "I!G = 0"),
        (with_inner_module("K == 0", "EXTENDS One\nG == K"), "I!G = 1"),
        (with_inner_module("", "INSTANCE One\nG == K", "K == 0\nI == INSTANCE In"), "I!G = 1"),
        (with_inner_module("Nat == {7}", "EXTENDS Sequences\nG == Nat"), "x \\notin I!G"),
        (with_inner_module("Max(S) == 0", "EXTENDS SequencesExt\nG == Max({1})"), "I!G = 0"),
        (
            with_inner_module("Max(S) == 0", "EXTENDS SequencesExt\nG == Max({1})", "INSTANCE In"),
            "G = 0",
        ),
        (INSTANCES, "High!On /\\ Low!With(High!On)"),
        (INSTANCES, "Low!With(High!On) /\\ High!On"),
        (INSTANCES, "On /\\ Low!With(On)"),
        (INSTANCES, "Low!With(On) /\\ On"),
        (with_inner_module("", "VARIABLE u\nG == ENABLED (u' = 0 /\\ x' = 1)", ALIASED), "I!G"),
        (
            with_inner_module("A == x' = 1", "VARIABLE u\nG == ENABLED (A /\\ u' = 0)", ALIASED),
            "I!G",
        ),
        ("VARIABLE x\nI == INSTANCE Outer WITH a <- x, b <- x", "I!On"),
        ("VARIABLE x\nI == INSTANCE Outer WITH a <- x, b <- {x}", "I!On /\\ I!On2"),
        ("VARIABLE x\nI(k) == INSTANCE Outer WITH a <- x, b <- k", "\\A k \\in {x} : I(k)!On"),
    ],
)
def test_a_formula_is_true_as_in_tlc(text, formula, tmp_path):
    assert answer(tmp_path, text, formula).verdict == "holds"
    assert answer(tmp_path, text, f"~({formula})").verdict == "violated"


def test_an_inner_module_does_not_get_the_arithmetic_of_the_outer_one(tmp_path):
    text = with_inner_module("a + b == 0", "EXTENDS Naturals\nG == 1 + 1")
    assert "a definition of + around an inner module" in answer(tmp_path, text, "I!G = 0").detail
