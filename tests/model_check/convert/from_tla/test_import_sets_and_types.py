"""Rules for sets and types declare what they assume, also where no compared state reaches them."""

import pytest

from ballotproof.model_check.convert.from_tla.module import import_as_text
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ...native.tla.test_native import put
from .test_import_first_translation import COUNT, imported

KINDS, OPERANDS = "no values of different kinds are compared", "each use of the operands at"
ILL_TYPED = "the ill-typed part of"
DIVIDES = r"6 \div n > 0"
MIXED = r"[p \in {1, Null} |-> 0]"
# The expected condition, an expression that TLC can reject, and the value of y.
DECLARED = {
    "a model value in SUBSET": (KINDS, r"y \in SUBSET Node", "A"),
    "None in SUBSET": (KINDS, r"y \in SUBSET Node", "IF A = B THEN Nil ELSE {A}"),
    "a function of names in Seq": (KINDS, r"y \in Seq(Nat)", r"[n \in Node |-> 0]"),
    "a function of 0..1 in Seq": (KINDS, r"y \in Seq(Nat)", r"[n \in 0..1 |-> 0]"),
    "a function of names in a product": (KINDS, r"y \in Nat \X Nat", r"[n \in Node |-> 0]"),
    "a function of names in a record set": (KINDS, r"y \in [a : Nat]", r"[n \in Node |-> 0]"),
    "a number in STRING": (KINDS, r"\E p \in DOMAIN y : p \in STRING", MIXED),
    "a union that the type decides": (KINDS, r"y \in Int \cup {TRUE}", "0"),
    "a union with a variable set": (KINDS, r"y \in BOOLEAN \cup {x}", "TRUE"),
    "listed elements in a symbolic set": (KINDS, r"y \in {TRUE} \cap Nat", "A"),
    "None for a string, with a number": (KINDS, r'y # "none" /\ {"none", x} # {}', "A"),
    "a record with a tuple": (KINDS, r"{[a |-> 1]} = {<<x>>}", "0"),
    "a filter of a listed set": (OPERANDS, rf"x \in {{n \in {{0, 1}} \cap Nat : {DIVIDES}}}", "0"),
    "a filter of a listed difference": (
        OPERANDS, rf"x \in {{n \in (Int \cap {{0, 1}}) : {DIVIDES}}}", "0"),
    "a filter that meets a listed set": (
        OPERANDS, rf"x \in {{n \in Int : {DIVIDES}}} \cap {{0, 1}}", "0"),
    "a skipped factor in an inner quantifier": (
        OPERANDS, r"\A i \in {x} : \A p \in {} \X {6 \div y} : FALSE", "0"),
    "a skipped range in an inner quantifier": (
        OPERANDS, r"\A i \in {x} : \A f \in [{} -> {1, 6 \div y}] : i > 0", "0"),
    "a skipped field that is not a set": (ILL_TYPED, r"\A m \in [a : {}, b : y] : FALSE", "0"),
}  # fmt: skip


def imported_behind_guard(folder, claim, value):
    first = rf"x = 0 /\ y = {value}"
    return imported(folder, f"x > 5 => ({claim})", first, COUNT, "INSTANCE Sequences")


@pytest.mark.parametrize("name", DECLARED)
def test_an_error_of_tlc_is_declared(name, tmp_path):
    expected, claim, value = DECLARED[name]
    assert expected in imported_behind_guard(tmp_path, claim, value)


def test_a_filter_that_tlc_does_not_list_needs_no_condition(tmp_path):
    text = imported_behind_guard(tmp_path, rf"x \in {{n \in Int : {DIVIDES}}}", "0")
    assert "6 // self.x" in text
    assert "restrict(" not in text


def test_the_range_of_empty_functions_may_be_infinite(tmp_path):
    text = imported_behind_guard(tmp_path, r"\E f \in [{} -> Nat] : Len(f) = x", "0")
    assert "restrict(" not in text


def test_subsets_evaluate_every_element_of_their_set(tmp_path):
    claim = r"{S \in SUBSET {A, <<A, B>>[y]} : S = {}} # {}"
    assert "in frozenset({self.A, " in imported_behind_guard(tmp_path, claim, "0")


def test_a_box_that_contains_itself_is_refused(tmp_path):
    step = r"x > 5 /\ x' = x /\ y' = [m \in Node, n \in Node |-> 1]"
    claim = r"x > 5 => y \in [BOOLEAN -> Nat]"
    assert "nest ever deeper" in imported(tmp_path, claim, r"x = 0 /\ y = {TRUE}", step)


FIXES_BOTH = r"(CHOOSE t \in {<<1, S, c>>} : TRUE)[1] = 1"
# The expected condition, further definitions, the invariant, and the constants.
CONDITIONS = {
    "a replaced set as the range of functions": (
        "S is One", "One == {c}", r"\A v \in S : \A f \in [S -> S] : f[v] = v", "S <- One c = c"),
    "a replaced set that is tested by its parts": (
        "S is Two", r"Two == {c} \cup {d}", r"\A v \in S : v \in S => v \in {c, d}",
        "S <- Two c = c"),
    "a bounded set of numbers in a folded constant": (
        "Nat is Small",
        'INSTANCE Naturals  Small == 0..3  Kind == IF 500 \\in Nat THEN "big" ELSE "small"',
        r'x \in Nat /\ Kind = "small"', "S = {b} c = c Nat <- Small"),
    "a fixed set of numbers": ("S is {1, 2}", "", FIXES_BOTH, "S = {1, 2} c = 0"),
    "a fixed set with a string of the module": (
        r'S is {\"p\", \"q\"}', "", r'"p" \in S', 'S = {"p", "q"} c = 0'),
    "a fixed constant in a fixed set": ("S is {b, c}", "", FIXES_BOTH, "S = {b, c} c = c"),
    "a choice from a set that gets a model value": (
        "Pick is Pick", r"Pick == CHOOSE v : v \in S", r"Pick \notin S",
        "S = {b} c = c Pick = Pick"),
    "a choice outside a set that gets one of its elements": (
        "Pick is b", r"Pick == CHOOSE v : v \notin S", r"Pick \in S", "S = {b} c = c Pick = b"),
}  # fmt: skip


@pytest.mark.parametrize("name", CONDITIONS)
def test_what_is_taken_from_the_configuration_is_declared(name, tmp_path):
    expected, definitions, claim, constants = CONDITIONS[name]
    module = f"""CONSTANTS S, c, d  VARIABLE x
{definitions}
Init == x = 0
Next == x' = x
Inv == x = 0 /\\ {claim}"""
    configuration = f"INIT Init NEXT Next INVARIANT Inv CONSTANTS d = d {constants}"
    model = load(put(tmp_path, module, configuration))
    assert f'"{expected}"' in run_on_large_stack(lambda: import_as_text(model))
