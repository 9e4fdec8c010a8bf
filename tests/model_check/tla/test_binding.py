"""A name denotes what its scope says, and an argument is evaluated in the state where it is used.

TLC reports a violation of ``Claim`` for each module here, unless a test says otherwise.
"""

import pytest

from ballotproof.model_check.discovery.system_loading import Engine
from benchmarks.oracles.tlc_oracle import our_answer

from ..native.tla.test_native import put

COUNTER = r"""EXTENDS Integers
VARIABLES x, y
Init == x = 0 /\ y = 0
Inc == x < 3 /\ x' = x + 1 /\ y' = y
Ap(F(_), a) == F(a)
En(a) == ENABLED (a' = 5)
Twice(A) == A \cdot A
Second(v) == Inc \cdot (v = 1 /\ Inc)
"""
BARE = "VARIABLE x\nInit == x = 2\nNext == x' = x\n"
LIBRARY = {
    "Plus": "a + b == a",
    "Outer": "N == 2\nJ(a) == INSTANCE Inner WITH c <- a",
    "Inner": "CONSTANT c\nVal == c",
    "Renamed": "VARIABLE p\nAlone(A) == ENABLED A\nJoint(A) == ENABLED (p' = 9 /\\ A)",
    "Apart": "VARIABLE v\nIs(F(_)) == ENABLED (F(0) = 1)\nOp == Is(LAMBDA n : v)",
    "Caller": "CONSTANT F(_)\nCall(a) == F(a)",
    "Hidden": "VARIABLES v, w\nEn(a) == ENABLED (w' = w /\\ a' = 9)\nDirect == En(v)\n"
    "Op(a) == LET G(n) == a' = n IN ENABLED (w' = w /\\ G(9))\n"
    "Indirect == Op(v)\nCapture(a) == LET G(n) == a IN ENABLED (w' = w /\\ G(0)' = 9)\n"
    "Captured == Capture(v)",
}
RECURSION = "RECURSIVE R(_, _)\nR(a, n) == IF n > 0 THEN R(a, n - 1) ELSE "


def answer(folder, text, engine=Engine.INTERPRET):
    for name, body in LIBRARY.items():
        (folder / f"{name}.tla").write_text(f"---- MODULE {name} ----\n{body}\n====\n")
    text = text if text.startswith(BARE) else COUNTER + text
    step = "Next" if "Next ==" in text else "Inc"
    configuration = f"INIT Init NEXT {step} PROPERTY Claim CHECK_DEADLOCK FALSE"
    return our_answer(put(folder, text, configuration), engine)


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize(
    "text",
    [
        # An operator that is passed as an argument reads its own argument in another state.
        "Claim == [][Ap(', x) = x]_x",
        "Claim == [][Ap(UNCHANGED, x)]_x",
        "Claim == [][~Ap(ENABLED, x' = 77)]_x",
        "Claim == []~Ap(En, x)",
        "Claim == []~Ap(LAMBDA a : ENABLED (a' = 5), x)",
        # So does action composition.
        "Claim == [][Twice(Inc)]_x",
        "Next == x' = 2 /\\ y' = y\nClaim == [][~Second(x)]_x",
        RECURSION + "Second(a)\nNext == R(x, 5)\nClaim == [](x # 2)",
        # A bound name is a constant, whatever its value was computed from.
        "F[i \\in 0..3] == x' = x + 1 /\\ y' = i'\nNext == x < 3 /\\ F[x]\nClaim == [](y = x)",
        "Next == x < 3 /\\ x' = x + 1 /\\ \\A i \\in {x} : y' = i'\nClaim == [](y = x)",
        "Next == \\A i \\in {x} : Inc \\cdot (i = 0 /\\ Inc)\nClaim == [](x = 0)",
        "Op(F(_)) == LET " + RECURSION + "F(a) IN R(x, 5)\n"
        "Next == x < 3 /\\ Op(LAMBDA b : x' = x + 1 /\\ y' = b')\nClaim == [](y < 3)",
        "Op(k) == LET RECURSIVE A(_), B(_) A(n) == IF n = 0 THEN k ELSE B(n - 1)\n"
        "B(n) == A(n) IN A(x)\nClaim == [](\\A k \\in {0, x} : Op(k) < 2)",
        "Op(a) == (ENABLED a)'\nF[n \\in 0..1] == IF n = 0 THEN Ap(Op, x < 2) ELSE F[0]\n"
        "Claim == [][F[1]]_x",
        # A recursive operator is specialised for an argument that it reads in another state.
        RECURSION + "ENABLED a\nClaim == [][~R(x' = 77, 2)]_x",
        "Op(F(_)) == LET " + RECURSION + "F(a) IN R(x, 2)\nClaim == []~Op(En)",
        "Op(F(_)) == LET " + RECURSION + "F(a) IN R(x, 2)\nClaim == []~Op(LAMBDA b : En(b))",
        RECURSION + "ENABLED a\nOp(F(_)) == F(x)\nClaim == [][~R(Op(LAMBDA z : z' = 9), 1)]_x",
        "RECURSIVE A(_), B(_)\nA(a) == IF x = 9 THEN B(a) ELSE ENABLED a\nB(a) == A(a)\n"
        "Claim == [][~B(x' = 77)]_x",
        "RECURSIVE R(_, _, _)\nR(A, B, n) == IF n = 0 THEN ENABLED A ELSE R(B, A, n - 1)\n"
        "Claim == [][R(Inc, Inc /\\ x' = 1, x)]_x",
        RECURSION + "ENABLED a\nClaim == [][\\A i \\in {y} : ~R(x' = i, x)]_x",
        RECURSION + "Twice(a)\nNext == R(Inc, 5 + y)\nClaim == [](x # 2)",
        "Op(F(_)) == LET RECURSIVE R(_) R(n) == IF n > 0 THEN R(n - 1) ELSE F(x) IN R(2)\n"
        "Claim == [][Op(LAMBDA z : z' = z)]_x",
        # A function can be an action.
        "Next == x < 3 /\\ [i \\in 0..3 |-> x' = i + 1 /\\ y' = y][x]\nClaim == [](x < 3)",
        "F[n \\in 0..9] == IF n = 0 THEN Inc ELSE F[n - 1]\nNext == F[x + 5]\nClaim == [](x < 3)",
        # SANY does not see that a LET reads an argument in another state.
        "Op(a) == LET b == a IN ENABLED (Inc /\\ b)\nI == INSTANCE Caller WITH F <- Op\n"
        "Claim == [][I!Call(x' = 1)]_x",
        # Scopes.
        "rest_ == 7\nNext == \\A i \\in {x} : x' = x /\\ y' = rest_\nClaim == [](y # 7)",
        "Op == LET RECURSIVE B(_) a == B(x) B(n) == n IN a\nB(n) == 0\nClaim == [](Op = 0)",
        "N == 1\nI == INSTANCE Outer\nClaim == [](I!J(N)!Val = 2 \\/ x = 9)",
        BARE + "a .. b == {a, b}\nClaim == [](\\A i \\in x .. 1 : FALSE)",
        BARE + "a .. b == {a, b, 9}\nClaim == [](9 \\notin x .. 2)",
    ],
)
def test_the_violation_is_found(text, engine, tmp_path):
    assert answer(tmp_path, text, engine).verdict == "violated"


@pytest.mark.parametrize(
    "text",
    [
        "RECURSIVE R(_, _)\nR(A, n) == IF n = 0 THEN ENABLED A ELSE R(A /\\ y' = n, n - 1)\n"
        "Claim == [][R(Inc, x)]_x",
        "RECURSIVE R(_)\nR(n) == IF n = 0 THEN <>(x = 0) ELSE R(n - 1)\nClaim == R(1)",
        BARE + "---- MODULE In ----\nEXTENDS Naturals\nSum(a) == a + 1\n====\n"
        "I == INSTANCE In\na + b == a\nClaim == [](I!Sum(x) = 2)",
    ],
)
def test_what_cannot_be_evaluated_exactly_is_refused(text, tmp_path):
    assert "is not supported" in answer(tmp_path, text).detail


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("Claim == [](LET a == 1 IN x' # x)", "is an action"),
        (
            "I == INSTANCE Outer\n---- MODULE Outer ----\n====\nClaim == [](x < 9)",
            "already a module",
        ),
        (
            "F[<<i, j>> \\in {<<1, 1>>}, k \\in {1}] == Inc\nNext == F[1]\nClaim == [](x < 9)",
            "TLA300",
        ),
        ("Always(a) == []a\nClaim == Always(x' # x)", "is an action"),
        ("Both == x > 0 /\\ y > 0\nUnused == Both!2!3\nClaim == [](x < 9)", "has no part 3"),
        ("Op(a) == a' = 1 /\\ TRUE\nUnused == Op(x')!1\nClaim == [](x < 9)", "is an action"),
        (
            "INSTANCE Sequences\nOp == SelectSeq(<<x'>>, LAMBDA a : a' = 1)\nClaim == [](x < 9)",
            "is an action",
        ),
        ("Leads(a) == a ~> (x = 0)\nClaim == Leads(x' = 9)", "is an action"),
        (
            "I == INSTANCE Caller WITH F <- LAMBDA a : ENABLED a\nClaim == [](x < 9)",
            "another state",
        ),
        ("I == INSTANCE Caller WITH F <- Twice\nClaim == [](x < 9)", "another state"),
        ("Next == ~(Inc \\cdot Inc) /\\ Inc\nClaim == [](x = 0)", "before it has a value"),
        (
            "I(a) == INSTANCE Inner WITH c <- a\nNext == I(x)!Val' = 1 /\\ y' = y\n"
            "Claim == [](x < 9)",
            "before it has a value",
        ),
        ("Next == x' = x /\\ y' = Nat\nClaim == [](x < 9)", "y holds Nat"),
        ("Next == x' = x /\\ y' = [a |-> <<{Nat}>>]\nClaim == [](x < 9)", "y holds Nat"),
        (
            "I == INSTANCE Hidden WITH v <- x + 1, w <- x\nClaim == []I!Captured",
            "before it has a value",
        ),
        ("Next == Inc /\\ UNCHANGED (1 \\div 0)\nClaim == [](x < 9)", "division by zero"),
    ],
)
def test_an_error_in_tlc_is_an_error(text, why, tmp_path):
    assert why in answer(tmp_path, text).detail


@pytest.mark.parametrize(
    "text",
    [
        "I == INSTANCE Hidden WITH v <- x + 1, w <- x\nClaim == []I!Direct",
        "I == INSTANCE Hidden WITH v <- x + 1, w <- x\nClaim == []I!Indirect",
        "I == INSTANCE Renamed WITH p <- x\nClaim == []~I!Joint(x' = x)",
    ],
)
def test_enabled_of_an_argument_with_a_substituted_variable_is_refused(text, tmp_path):
    assert "TLC may keep" in answer(tmp_path, text).detail


@pytest.mark.parametrize("quantifier", ["\\EE", "\\AA"])
def test_a_temporal_quantifier_in_a_specification_is_refused(quantifier, tmp_path):
    text = COUNTER + f"Spec == Init /\\ [][Inc]_<<x, y>> /\\ {quantifier} h : [](h = x)"
    found = our_answer(put(tmp_path, text, "SPECIFICATION Spec CHECK_DEADLOCK FALSE"))
    assert f"`{quantifier}` in a SPECIFICATION" in found.detail


def test_an_import_does_not_hide_standard_arithmetic(tmp_path):
    found = answer(tmp_path, "INSTANCE Plus\nClaim == [](x + 1 = x)")
    assert "defined by the module Naturals" in found.detail


@pytest.mark.parametrize(
    "text",
    [
        RECURSION + "a < 3 <=> ENABLED Inc\nClaim == []R(x, 2)",
        "I == INSTANCE Renamed WITH p <- x\nClaim == []I!Joint(x' = 9)",
        "I == INSTANCE Renamed WITH p <- x\nClaim == []I!Alone(x' = x)",
        "Both == x > 0 /\\ y > 0\nUnused == Both!2!1\nClaim == [](x < 9)",
        "Next == x' = x /\\ y' = IF {Nat} = {} THEN 1 ELSE 2\nClaim == [](y # 1)",
        "I == INSTANCE Outer\nClaim == [](I!J(x)!Val = x)",
        RECURSION + "ENABLED a\nClaim == [][R(x' = 77, x) /\\ ~R(Inc /\\ x' = 77, x)]_x",
        "I(a) == INSTANCE Apart WITH v <- a\nClaim == [](\\A i \\in {x} : I(i)!Op = (x = 1))",
        "Op == LET RECURSIVE B(_) a == B(x) B(n) == n IN a\nClaim == [](Op = x)",
    ],
)
def test_a_true_claim_holds(text, tmp_path):
    assert answer(tmp_path, text).verdict == "holds"
