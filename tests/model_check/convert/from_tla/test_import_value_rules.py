"""The rules for equality, EXCEPT, CHOOSE and recognised definitions keep TLC's values and errors.

An error stands behind a guard that no state satisfies, so the comparison with the module does not
see it: the text must raise it or declare it.
"""

import pytest

from ballotproof.model_check.convert.from_tla import module
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ...native.tla.test_native import put
from .test_import_first_translation import COUNT, imported

START = r"x = 0 /\ y = 0"
EXCEPT, OPERANDS = "each use of EXCEPT has a value", "each use of the operands at"
PAIR = r"x = 0 /\ \E k \in 0..1 : y = IF k = 0 THEN <<>> ELSE <<A, 1>>"
OPTIONAL = r"x = 0 /\ y \in {Nil, 1}"
KEY = r'x = 0 /\ y \in {"a", "b"}'
PICK = r"Pick(S) == CHOOSE e \in S : TRUE"
SETS = r"""{[type |-> "p", s |-> {<<1, x>>}], [type |-> "p", s |-> {<<1, 2>>}],
            [type |-> "q", s |-> {<<y, 1>>}]}"""

CASES = {
    "None that stands for <<>> is equal to it": (
        'Violated("Inv", steps=0)', "y = <<>> => y # <<>>", PAIR),
    "EXCEPT of a field that the record lacks": (
        "Holds(", "x > 0 => [[a |-> x] EXCEPT !.b = 1] = [a |-> x]"),
    "a key of a record is a model value": (
        EXCEPT, "x > 5 => [[f |-> x] EXCEPT ![A] = 1].f = 1"),
    "a key of <<>> is a model value": (EXCEPT, "x > 5 => [<<>> EXCEPT ![A] = 1] = <<>>"),
    "a key of a function that may be <<>>": (
        EXCEPT, "x > 5 => [y EXCEPT ![A] = 1] = y", r"x = 0 /\ y \in {<<>>, A :> 0}"),
    "a key of an interval is None": (
        EXCEPT, r"x > 5 => [[i \in 1..2 |-> 0] EXCEPT ![y] = 1] # <<x>>", OPTIONAL),
    "EXCEPT of None with a value that may not read it": (
        ")[1]", "x > 5 => [y EXCEPT !.a = IF x > 6 THEN 1 ELSE @] = [a |-> x]",
        r"x = 0 /\ y \in {Nil, [a |-> 1]}"),
    "another field than a computed one is read": (
        ").b", r"x > 5 => [[a |-> 0, b |-> x] EXCEPT ![y] = 6 \div x].b > 0", KEY),
    "a computed field is overwritten": (
        OPERANDS, r"x > 5 => [[a |-> x] EXCEPT ![y] = 6 \div x, ![y] = 0] = [a |-> 0]", KEY),
    "a model value is a bound of an interval": ("the ill-typed part", r"x > 5 => x \in A..1"),
    "Contains of a function that is no sequence": (
        "the ill-typed part", r"x > 5 => Contains([i \in 0..x |-> i], 1)", START, COUNT,
        "INSTANCE SequencesExt"),
    "an infinite set on the left of an intersection": (
        'Violated("Inv", steps=2)', r"Nat \cap {x - 2} = {}"),
    "any element of a set of strings": (
        'Violated("Inv", steps=1)', 'Pick({IF x = 0 THEN "p" ELSE "q"}) = "p"', START, COUNT, PICK),
    "a maximum that is FALSE for the empty set": (
        'Violated("Inv", steps=0)', "Top(1..x) # FALSE", START, COUNT,
        r"Top(S) == IF S = {} THEN FALSE ELSE CHOOSE e \in S : \A d \in S : e >= d"),
    "a maximum with a part of a definition that reads a constant": (
        "len(Node)", "Top(0..x) = x", START, COUNT,
        "INSTANCE FiniteSets\nFew == TRUE /\\ Cardinality(Node) < 9\n"
        r"Top(S) == CHOOSE e \in S : Few!2 => \A d \in S : e >= d"),
    "the order of sets in fields of two types": (
        "Holds(", rf"(CHOOSE m \in {SETS} : TRUE) = "
        '[type |-> "p", s |-> {<<1, IF x < 2 THEN x ELSE 2>>}]', OPTIONAL),
    "the order of None and a sort": (
        'sizes={"Node": 2}', r"\A n \in Node : (CHOOSE p \in {<<y, x>>, <<n, x>>} : TRUE)[2] = x",
        r"x = 0 /\ y \in {Nil} \cup Node"),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_a_rule_keeps_the_value_and_the_errors(name, tmp_path):
    expected, *parts = CASES[name]
    assert expected in imported(tmp_path, *parts)


def test_a_recursion_with_an_inlined_plus_of_its_own_is_no_sum(tmp_path):
    library = """LOCAL INSTANCE Naturals
Inc(a) == a + 1  Twice(a) == 2 * a  Mix(G(_), a, b) == G(a) + b"""
    (tmp_path / "Lib.tla").write_text(f"---- MODULE Lib ----\n{library}\n====")
    text = r"""EXTENDS Lib  VARIABLES x
Init == x = 0
Next == x # 3 /\ x' = Inc(x)
Inv == LET a + b == Mix(Twice, a, b)
           RECURSIVE F(_)
           F(S) == IF S = {} THEN 0 ELSE LET e == CHOOSE e \in S : TRUE IN F(S \ {e}) + e
       IN F({x}) # 3"""
    model = load(put(tmp_path, text, "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE"))
    assert 'Violated("Inv", steps=3)' in run_on_large_stack(lambda: module.import_as_text(model))


def test_an_instance_has_its_undirected_graphs_although_the_root_replaces_them(tmp_path):
    text = """EXTENDS Naturals, UndirectedGraphs  VARIABLES x
U == INSTANCE UndirectedGraphs
Never(G) == FALSE
Init == x = 1
Next == x' = 2
Inv == ~U!IsStronglyConnected([node |-> {1, 2}, edge |-> {{1, x}}])"""
    configuration = "INIT Init NEXT Next INVARIANT Inv CONSTANT IsStronglyConnected <- Never"
    model = load(put(tmp_path, text, configuration))
    assert 'Violated("Inv", steps=1)' in run_on_large_stack(lambda: module.import_as_text(model))
