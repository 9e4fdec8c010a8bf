"""The import keeps the meaning of definitions and names, and keeps or declares each error.

The comparison with the module is not allowed to correct the translation.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla import definitions
from ballotproof.model_check.convert.from_tla.context import unused_name

from .test_import_first_translation import COUNT, imported

START = r"x = 0 /\ y = 1"
SUM = r"""RECURSIVE Sum(_)
Sum(S) == IF S = {} THEN 0 ELSE LET e == CHOOSE e \in S : TRUE IN e + Sum(S \ {e})"""

VALUES = {
    "recursion reads a primed variable": (
        'Violated("Inv", steps=1)', "y = 0", r"x = 2 /\ y = 0",
        r"x > 0 /\ \E k \in 0..1 : x' = k /\ y' = F(2)",
        "RECURSIVE F(_)  F(k) == IF k = 0 THEN x' ELSE F(k - 1)"),
    "a later definition of the module has the name of a local one": (
        "Holds(states=4,", "F = x + 1", START, COUNT,
        "F == LET RECURSIVE G(_)  a == G(x)  G(n) == n + 1 IN a\nG(n) == n + 2"),
    "bags with elements of two types": (
        'Violated("Inv", steps=1)', "x = y", r"x = EmptyBag /\ y = EmptyBag",
        r"y = EmptyBag /\ y' = y (+) SetToBag({<<1>>}) /\ x' = x (+) SetToBag({<<1, 2>>})"),
    "a number in an enumeration depends on a constant": (
        "len(Node) > 2", "(IF Cardinality(Node) > 2 THEN K(2) ELSE K(1)) = 1",
        r"x = 0 /\ y = [p \in {1, 2, Null} |-> 0]", COUNT,
        "INSTANCE FiniteSets\nK(n) == IF n > 5 THEN Null ELSE n"),
    "a guard from a LET has a later disjunct": (
        "require(6 // self.y > 0)", "TRUE", START,
        rf"LET g == TRUE \/ 6 \div y > 0 IN g /\ {COUNT}"),
    "names that are special in Python": (
        "def x__eq__(", "__eq__([__a |-> x])", START, COUNT, "__eq__(__r) == __r.__a < 9"),
    "strings that are one name, or none, in Python": (
        "Holds(states=8,", 'y # "A"', 'x = 0 /\\ y \\in {"\uff21", "\u00bd"}'),
    "infix operators of an instance of Naturals": (
        'Violated("Inv", steps=2)', "N!>(4, N!*(x, 2))", START, COUNT, "N == INSTANCE Naturals"),
    "a built-in operator is the argument of a library operator": (
        "Holds(states=4,", "FoldFunction(+, 0, <<x, 1>>) = x + 1", START, COUNT,
        "INSTANCE Functions"),
    "a defined operator is the argument of a library operator": (
        "Holds(states=4,", "FoldFunction(Add, 0, <<x, 1>>) = x + 1", START, COUNT,
        "INSTANCE Functions  Add(a, b) == a + b"),
    "the operator of a fold primes an entry": (
        "Holds(states=4,", "y # x", START,
        r"x' = (x + 1) % 3 /\ y' = FoldFunction(LAMBDA a, b : a' + b, 0, <<x>>)",
        "INSTANCE Functions"),
    "a recursive call is primed": (
        "Inv is left out", "ENABLED (x' = x + 1 /\\ y' = y /\\ F(1) = x)", START, COUNT,
        "RECURSIVE F(_)  F(k) == IF k = 0 THEN x ELSE F(0)'"),
}  # fmt: skip


@pytest.mark.parametrize("name", VALUES)
def test_a_definition_keeps_its_value(name, tmp_path):
    expected, *parts = VALUES[name]
    assert expected in imported(tmp_path, *parts)


BAD = r"6 \div y"
LATE = rf"(IF x > 1 THEN {BAD} ELSE 0)"
TABLES = rf"IF {BAD} > 0 THEN [i \in 1..x |-> 0] ELSE [i \in 1..x |-> 1]"
MAPS = r"x = 1 /\ y = [n \in Node |-> 0]"
OPTIONAL = r"x = 0 /\ y = 1", r"x < 3 /\ x' = x + 1 /\ y' = IF x > 7 THEN Nil ELSE y"
LOST = {
    "the test between two functions, in a helper": (
        "F(x) # <<7>>", START, COUNT, f"F(n) == {TABLES}"),
    "the test between two functions, in an arm": (f"(IF x < 9 THEN {TABLES} ELSE <<>>) # <<7>>",),
    "the test between two functions, in a set": (rf"<<7>> \notin {{{TABLES} : z \in 0..1}}",),
    "a new value of another entry": (
        r"[y EXCEPT ![A] = 6 \div x][B] >= 0", MAPS, "UNCHANGED <<x, y>>"),
    "a new value that another key may overwrite": (
        "TRUE", MAPS, r"x' = x /\ y' = [[n \in Node |-> 0] EXCEPT ![A] = 6 \div x, ![B] = 0]"),
    "a test moves into the entries of a part of a sort": (
        "TRUE", r"x = 1 /\ y = [n \in {A} |-> 0]",
        r"x' = x /\ y' = IF 6 \div x > 0 THEN [n \in {A} |-> 0] ELSE [n \in {A} |-> 1]"),
    "an assignment under ENABLED has a namesake": (
        rf"x >= 0 \/ ENABLED (x' = {BAD} /\ x > 1 /\ {BAD} > 0)",),
    "a namesake in a loop that stops earlier": (
        r"<<\E i \in 1..2 : 6 \div (i + y) > 9, \E i \in 1..2 : 6 \div (i + y) > 0>>[2]",),
    "the set of a sum": ("Sum(<<{}>>[y]) <= x", START, COUNT, SUM),
    "a second use of a definition": (
        rf"x \in (S(0) \cup S(y)) \cap (Int \cup S({BAD})) \/ x > 0", START, COUNT,
        "S(a) == {a}"),
    "a skipped operand of the wrong type": (r"x \in Int \cup {y + 1}", *OPTIONAL),
    "a skipped test of the wrong type": (
        r"x \in Int \cup (IF y THEN {1} ELSE {})", r"x = 0 /\ y = TRUE", OPTIONAL[1]),
    "the set of an inner quantifier": (
        rf"\A a \in 0..1 : \A b \in {{}} \X {{{BAD}}} : a > x",),
    "a new value in a comparison, which may stop early": (
        r"y # [y EXCEPT ![A] = 6 \div x]", MAPS, "UNCHANGED <<x, y>>"),
    "an operand of a library operator": (
        f"Len(Remove(<<>>, {BAD})) <= x", START, COUNT, "INSTANCE SequencesExt"),
    "a set is translated only under a guard": (
        r"x \in (IF x < 9 THEN 0..9 ELSE S) \cap (Int \cup S)", START, COUNT, rf"S == 0..({BAD})"),
    "a test of the type comes before the cast of the set": (
        r"x \in y \/ TRUE = (x = Nil)", r"x = 1 /\ y = {1}",
        r"IF x = 7 THEN x' = Nil /\ y' = Nil ELSE UNCHANGED <<x, y>>"),
    "a skipped test that is a number": (r"x < 9 \/ {} \in SUBSET (IF y THEN {1} ELSE {})",),
    "a key of EXCEPT on an empty function": (f"[<<>> EXCEPT ![x][{BAD}] = 0] = <<>>",),
}  # fmt: skip


@pytest.mark.parametrize("name", LOST)
def test_a_lost_error_is_declared(name, tmp_path):
    claim, *parts = LOST[name]
    assert "the operands at" in imported(tmp_path, claim, *(parts or [START]))


KEPT = {
    "a new value in an action": ("TRUE", MAPS, r"x' = x /\ y' = [y EXCEPT ![A] = 6 \div x]"),
    "entries of a whole function": ("TRUE", MAPS, r"x' = x /\ y' = [n \in Node |-> 6 \div x]"),
    "both arms": (f"(IF x > 0 THEN {BAD} ELSE {LATE}) < 9",),
    "a key in a key": (r"LET f == (x :> x) @@ (7 :> 7) IN f[f[x]] = x",),
    "the terms of a sum": (f"Sum({{{BAD}, x}}) > 0", START, COUNT, SUM),
    "a skipped operand of the right type": (r"x \in Int \cup 0..(y + 1)",),
}  # fmt: skip


@pytest.mark.parametrize("name", KEPT)
def test_a_kept_error_is_not_declared(name, tmp_path):
    claim, *parts = KEPT[name]
    assert "the operands at" not in imported(tmp_path, claim, *(parts or [START]))


def test_an_argument_that_is_translated_once_is_still_tracked(tmp_path):
    more = r"F(a) == 0..<<a, 9>>[2]"
    with patch.object(definitions, "MANY_PARTS", 0):
        text = imported(tmp_path, rf"\A i \in F({BAD}) : i + x >= 0", START, COUNT, more)
    assert "the operands at" in text


def test_a_second_name_is_not_that_of_a_temporary():
    assert unused_name("new_x1", {"new_x1"}) == "new_x1_2_"
