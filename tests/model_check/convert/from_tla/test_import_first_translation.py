"""The translation itself is right: the comparison with the module has nothing to correct.

That comparison covers only the first states, so a rule that depends on it is unsound.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla import module
from ballotproof.model_check.convert.from_tla.idioms import recognise_sum
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load
from ballotproof.model_check.tla.syntax.parse import parse_definitions

from ...native.tla.test_native import put

HEAD = "EXTENDS Integers, Bags, TLC  CONSTANTS Nil, Null, Node, A, B  VARIABLES x, y"
CONSTANTS = "CONSTANTS Nil = Nil Null = Null Node = {a, b} A = a B = b"
COUNT = r"x < 3 /\ x' = x + 1 /\ y' = y"
LONG = "LET F(n) == IF " + " + ".join("n" * 15) + " > 0 THEN {} ELSE n IN F(x)"
KEYS = r"""y = [p \in {1, 2, Null} |-> 0]"""
PICK = r"\E p \in DOMAIN y : x' = p /\ y' = y"


def imported(folder, claim="TRUE", first=r"x = 0 /\ y = 0", step=COUNT, more=""):
    text = f"{HEAD}\n{more}\nInit == {first}\nNext == {step}\nInv == {claim}"
    configuration = f"INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE {CONSTANTS}"
    model = load(put(folder, text, configuration))
    with patch.object(
        module._ModuleTranslator, "retract_guess_or_omit_property", side_effect=AssertionError
    ):
        return run_on_large_stack(lambda: module.import_as_text(model))


CASES = {
    "a test of the class from a LET": (
        "Holds(states=2,", "TRUE",
        r'x = 0 /\ y = {[type |-> "a"], [type |-> "b"], [type |-> "c"]}',
        r'\E m \in y : LET d == m.type # "b" IN m.type # "a" /\ d'
        r" /\ x' = x /\ y' = y \ {m}"),
    "a test of the class in one case of Init": (
        "Holds(states=4,", "TRUE",
        r'(x = 1 /\ y = 0) \/ \E m \in {[type |-> "a", v |-> 0], [type |-> "b", v |-> 1]} :'
        r' m.type = "a" /\ x = 0 /\ y = m.v'),
    "the cases of Init add to a bag": (
        "Holds(states=14,", "TRUE",
        r"x \in 0..1 /\ (y = Z (+) SetToBag({1}) (+) SetToBag({1}) \/ y = Z (+) SetToBag({1}))",
        COUNT, "Z == IF x = 0 THEN EmptyBag ELSE SetToBag({2})"),
    "sets of functions on two intervals": (
        'Violated("Inv", steps=2)', "x > 1 => [0..1 -> {x, 7}] = [1..2 -> {x, 7}]"),
    "two local operators with one name": (
        'Violated("Inv", steps=1)', f"({LONG.format('Nil')}) = ({LONG.format('Null')})"),
    "copies of a function on another interval": (
        'Violated("Inv", steps=1)', r"x > 0 => CopiesIn([i \in 0..0 |-> 1], y) > 0",
        r"x = 0 /\ y = EmptyBag", r"x < 2 /\ x' = x + 1 /\ y' = y (+) SetToBag({<<1>>})"),
    "removal of a function on another interval": (
        'Violated("Inv", steps=0)', r"BagCardinality(y (-) SetToBag({[i \in 0..0 |-> 1]})) = 0",
        r"x = 0 /\ y = SetToBag({<<1>>})"),
    "a folded constant is a whole sort": (
        'sizes={"Node": 2}', r"x >= 0 /\ (CHOOSE t \in {<<1, {A, B}>>} : TRUE)[2] = Node"),
    "functions on a product with an empty factor": (
        'Violated("Inv", steps=2)', r"x > 1 => \A f \in [{1, 2} \X {} -> BOOLEAN] : DOMAIN f # {}"),
    "a field that no key can be": (
        'Violated("Inv", steps=2)', r'x > 1 => [k \in {"p"} |-> x] \in [none : Nat]',
        r'x = 0 /\ y = "none"', r"x < 3 /\ x' = x + 1 /\ y' = 1"),
    "a domain of numbers and one of Booleans": (
        "no values of different kinds are compared",
        r"x < 9 /\ (x > 5 => y \in [BOOLEAN -> Nat])",
        r"x = 0 /\ y = [b \in Bit |-> 0]", COUNT, "Bit == {0, 1}"),
    "an optional number in an enumeration": (
        "Inv is left out", r"x \notin Nat",
        KEYS + r" /\ \E k \in 0..0 : x = IF k = 0 THEN Nil ELSE 1", PICK),
    "a number in an enumeration in a box": (
        "Inv is left out", "x # 1", KEYS + r" /\ x = Null",
        PICK.replace("x' = p", "x' = (IF y[p] = 0 THEN p ELSE {1})")),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_the_comparison_corrects_nothing(name, tmp_path):
    expected, *parts = CASES[name]
    assert expected in imported(tmp_path, *parts)


def test_a_recursive_operator_that_is_an_argument_gets_its_own_arguments(tmp_path):
    more = r"""RECURSIVE F(_, _)
Call(G(_, _), f, n) == G(f, n)
F(f, n) == IF n = 0 THEN f[1] ELSE IF n = 1 THEN F(f, 0) ELSE Call(F, [i \in 1..1 |-> 5], n - 2)"""
    assert "Inv is left out" in imported(tmp_path, r"F([i \in 1..1 |-> 0], x) = 0", more=more)


@pytest.mark.parametrize(
    ("bound", "term", "is_sum"),
    [
        ("p", "e", True),
        ("<<p, q>>", "1", False),
        ("p", "(LET I == INSTANCE Other WITH c <- S IN I!c)", False),
    ],
)
def test_a_recursion_is_a_sum_only_if_its_terms_depend_on_the_element_alone(bound, term, is_sum):
    chosen = rf"LET e == CHOOSE {bound} \in S : TRUE"
    text = rf"F(S) == IF S = {{}} THEN 0 ELSE {chosen} IN {term} + F(S \ {{e}})"
    (definition,) = parse_definitions(text, "<test>")
    assert (recognise_sum(definition) is not None) == is_sum


EARLY, LATE = (rf"IF x {sign} 1 THEN 6 \div y ELSE 0" for sign in "<>")
DIVISORS = r"\E d \in {1, y} : \E dd \in {2, 3} : "
OVERWRITE = r"x' = x /\ y' = [y EXCEPT ![A] = 6 \div x, ![A] = {}]"
MAP, RECORD = r"x = 1 /\ y = [n \in Node |-> 0]", r"x = 1 /\ y = [a |-> 0]"
OPERANDS = {
    "a longer name": (True, DIVISORS + r"<<6 \div d, 6 \div dd>>[2] > 0"),
    "a longer name in front": (True, DIVISORS + r"<<6 \div d, 16 \div d>>[2] > 0"),
    "the test of equal arms": (True, rf"(IF 6 \div y > 0 THEN ({LATE}) ELSE ({LATE})) < 9"),
    "the guard of equal cases": (
        True, rf"(CASE 6 \div y > 0 -> ({LATE}) [] OTHER -> ({LATE})) < 9"),
    "equal arms that evaluate the test's operand": (
        False, r"(IF 6 \div y > 0 THEN 6 \div y ELSE 6 \div y) < 9"),
    "other guards": (True, f"[a |-> {LATE}, b |-> {EARLY}].b < 9"),
    "other guards, and both are evaluated": (False, f"({LATE}) + ({EARLY}) < 9"),
    "an overwritten entry": (
        True, "x > 0", MAP, OVERWRITE.format(r"IF x > 1 THEN 6 \div x ELSE 0")),
    "an entry that is read under a guard": (
        True, "x > 0", MAP, OVERWRITE.format("IF x > 1 THEN @ ELSE 0")),
    "an entry that is always read": (False, "x > 0", MAP, OVERWRITE.format("@ + 1")),
    "an overwritten field": (
        True, "x > 0", RECORD,
        OVERWRITE.replace("[A]", ".a").format(r"IF x > 1 THEN 6 \div x ELSE 0")),
}  # fmt: skip


@pytest.mark.parametrize("name", OPERANDS)
def test_a_dropped_operand_is_declared_although_its_text_remains(name, tmp_path):
    is_dropped, claim, *parts = OPERANDS[name]
    text = imported(tmp_path, claim, *(parts or [r"x = 0 /\ y = 1"]))
    assert ("each use of the operands at" in text) == is_dropped


def test_a_recursion_with_a_plus_of_its_own_is_no_sum(tmp_path):
    library = """LOCAL INSTANCE Naturals
Inc(a) == a + 1  Twice(a) == 2 * a  Mix(G(_), a, b) == G(a) + b"""
    (tmp_path / "Lib.tla").write_text(f"---- MODULE Lib ----\n{library}\n====")
    text = r"""EXTENDS Lib  VARIABLES x
a + b == Mix(Twice, a, b)
RECURSIVE F(_)
F(S) == IF S = {} THEN 0 ELSE LET e == CHOOSE e \in S : TRUE IN F(S \ {e}) + e
Init == x = 0
Next == x # 3 /\ x' = Inc(x)
Inv == F({x}) # 3"""
    model = load(put(tmp_path, text, "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE"))
    assert 'Violated("Inv", steps=3)' in run_on_large_stack(lambda: module.import_as_text(model))
