"""What ``import`` fixes or leaves out is declared, and stands in a proof's headline."""

import json
import re

import pytest

from ballotproof.model_check.convert.from_tla.module import import_as_text
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ..native.tla.test_native import put
from .test_command import run

LOCK = r"""EXTENDS Naturals, FiniteSets
CONSTANTS Node, Other
VARIABLE held  Limit == 0
Init == held = {}
Take(n) == held = {} /\ held' = {n}
Steal(n) == held' = held \cup {n}
Next == (\E n \in Node : Take(n)) \/ (STEP)
Safe == \A a, b \in held : a = b
Calm == Cardinality(held') < 2"""
STEAL = r"\E n \in Other : Steal(n)"
IDLE = "UNCHANGED held"
NODES = "Node = {a, b} "
PROOFS = """
from ballotproof import Proof
PROOFS = [Proof(name="any size", protocol=It, of=It, instances=MODELS)]
"""


def imported(folder, step, constants):
    configuration = f"INIT Init NEXT Next INVARIANT Safe CHECK_DEADLOCK FALSE CONSTANT {constants}"
    path = put(folder, LOCK.replace("STEP", step), configuration)
    return run_on_large_stack(lambda: import_as_text(load(path)))


@pytest.mark.parametrize(("step", "constants", "covers"), [
    (IDLE, NODES + "Other = {}", "every size"),
    (IDLE, 'Node = {"s1", "s2", "s3"} Other = {}', "the 3 of Node"),
    (STEAL, NODES + "Other = {}", "every size if Other is empty and no step gets past It.tla:8"),
])  # fmt: skip
def test_the_headline_of_a_proof(step, constants, covers, tmp_path):
    path = tmp_path / f"lock_{len(covers)}.py"
    path.write_text(imported(tmp_path, step, constants) + PROOFS, encoding="utf-8")
    output = " ".join(run("prove", str(path)).output.split())  # wrapped to the terminal's width
    sizes, _, assumed = covers.partition(" if ")
    assert f"It is proved for {sizes}:" in output
    assert all(f" that {x}" in output for x in assumed.split(" and ") if x)
    assert ("The proof assumes" in output) == bool(assumed)
    assert json.loads(run("prove", str(path), "--json").stdout)["proofs"][0]["covers"] == covers


@pytest.mark.parametrize(("step", "constants", "declared"), [
    (r'Other = "on" /\ \E n \in Node : Steal(n)', NODES + 'Other = "off"', r"Other is \"off\""),
    (r"\E n \in Other : Take(n)", NODES + "Other = {a, b}", "Other is Node"),
    (r"Other[1] > 0 /\ " + IDLE, NODES + "Other = <<0, 1>>", "Other is <<0, 1>>"),
    (r"Limit > 0 /\ " + IDLE, NODES + "Other = 1 Limit = 2", "Limit is 2"),
    (r"Other > 0 /\ " + IDLE, NODES + "Other <- Limit", "Other is Limit"),
    (r"\E n \in Node : Steal(n)", NODES + "Other = 1 ACTION_CONSTRAINT Calm", "satisfies Calm"),
])  # fmt: skip
def test_what_is_declared(step, constants, declared, tmp_path):
    assert declared in imported(tmp_path, step, constants).partition("restrict(\n")[2]


def test_a_constant_that_stays_general_is_no_restriction(tmp_path):
    text = imported(tmp_path, r"Other > 0 /\ " + IDLE, NODES + "Other = 1")
    assert "Other = Const[int]()" in text
    assert "restrict" not in text


@pytest.mark.parametrize(("more", "said"), [
    ("PROPERTY Moves", "Moves is left out"),
    ("POSTCONDITION Never", "Never is left out"),
    ("ACTION_CONSTRAINT Low", "every step satisfies Low and deadlock is left out"),
])  # fmt: skip
def test_the_headline_of_a_check(more, said, tmp_path):
    text = """EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 4
Small == n < 4
Moves == []<><<Next>>_n
Never == FALSE
Low == n' < 3"""
    module = put(tmp_path, text, f"INIT Init NEXT Next INVARIANT Small {more}")
    path = tmp_path / f"counter_{more.split()[1]}.py"
    path.write_text(run_on_large_stack(lambda: import_as_text(load(module))), encoding="utf-8")
    output = " ".join(run("check", str(path)).output.split())  # wrapped to the terminal's width
    assert re.search(rf"No bug found in It\. .* on this model, where {re.escape(said)} \(", output)


def with_larger_constant(folder, name, step, invariant):
    """The output of ``check`` for a module imported with N = 2, after N is changed to 3."""
    text = f"""EXTENDS Integers, Sequences
CONSTANT N
VARIABLE x
Init == x = {{}}
Next == x' = {{{step}}}
Inv == {invariant}"""
    module = put(folder, text, "INIT Init NEXT Next INVARIANT Inv CONSTANT N = 2")
    path = folder / f"larger_{name}.py"
    made = run_on_large_stack(lambda: import_as_text(load(module)))
    path.write_text(made.replace('"N": 2', '"N": 3'), encoding="utf-8")
    return " ".join(run("check", str(path)).output.split())


@pytest.mark.parametrize(("name", "step", "invariant"), [
    ("product", r"[i \in 1..N |-> 0]", r"x \subseteq Nat \X Nat"),
    ("from_zero", r"[i \in 0..(N - 3) |-> 0]", r"x \subseteq Seq(Nat)"),
    ("with_gaps", r"[i \in {2 * k - 1 : k \in 2..N} \ {3} |-> 0]", r"x \subseteq Seq(Nat)"),
    ("of_strings", r'[k \in {j \in {"a"} : N > 2} |-> 0]', r"x \subseteq Seq(Nat)"),
    ("record", r'[k \in {j \in {"a"} : N > 2} |-> 0]', r"x \cap [a : Nat] = {}"),
])  # fmt: skip
def test_membership_checks_the_domain(name, step, invariant, tmp_path):
    assert "Inv violated in 1 step" in with_larger_constant(tmp_path, name, step, invariant)


@pytest.mark.parametrize(("name", "step", "operator"), [
    ("slice", "Len(SubSeq(<<1, 2>>, 1, N))", "SubSeq"),
    ("case", "CASE N = 1 -> 1 [] N = 2 -> 2", "CASE"),
    ("function", r"LET F == [i \in 1..(4 - N) |-> N] IN F[2]", "F"),
    ("inline", r"[i \in 1..(4 - N) |-> N][2]", "the function at It.tla:6"),
    ("head", r"Head([i \in 1..(3 - N) |-> N])", "Head"),
    ("modulus", "7 % (5 - 2 * N)", "%"),
])  # fmt: skip
def test_an_operator_that_gains_a_value_is_named(name, step, operator, tmp_path):
    output = with_larger_constant(tmp_path, name, step, r"\A i \in x : i < 9")
    assert f"every run on this model with N=3, where each use of {operator} has a value" in output
