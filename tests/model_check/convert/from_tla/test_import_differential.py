"""The raw translation agrees with the evaluator, on random cases and on reduced ones."""

import pytest

from ballotproof.model_check.tla.large_stack import run_on_large_stack

from ...tla.import_differential import FAULTS, compare_module, compare_seeds, result_of
from ...tla.typed_modules import Node

RECURSION = "LET RECURSIVE F(_, _) F(n, a) == IF n <= 0 THEN {} ELSE F(n - 1, {}) IN F(z, {}) = 1"
PREDICATES = {
    "an unused argument": RECURSION.format("z", "a", "Head(y)"),
    "an unused first argument": RECURSION.format("a", "z", "Head(y)"),
    "an unused later argument": RECURSION.format("z", "Head(y)", "0"),
    "an argument that is unused at every other depth": """LET RECURSIVE F(_, _, _)
        F(n, a, b) == IF n <= 0 THEN a ELSE F(n - 1, b, a) IN F(z, Head(y), z) = 2""",
    "an argument that is Nil or fails": RECURSION.format("a", "z", "<<Nil>>[z]"),
    "EXCEPT of Nil at 0": "[(IF z = 0 THEN Nil ELSE <<z>>) EXCEPT ![z] = 1] = <<1>>",
    "a field of a bag": 'SetToBag({IF z = 0 THEN "a" ELSE "b"}).b = z',
    "the length of a bag": "Len(x) = 1",
    "IsABag of no function": "IsABag(z) \\/ z = 1",
    "IsABag of other entries": "IsABag(<<IF z = 0 THEN Nil ELSE z>>) /\\ ~IsABag([a |-> {z}])",
    "FoldSeq of a function": r"FoldSeq(+, 0, [p \in Proc |-> z]) = 0",
    "a part of a union that is no set": r"z \in UNION {Nil, Int}",
    "a range that is no set": r"\E f \in [1..z -> Nil] : f = <<>>",
    "FlattenSeq of one set": "FlattenSeq(<<{z}>>) = {1}",
    "the difference of no bag": "EmptyBag (-) {z} = <<>>",
    "a subbag of Nil": r"EmptyBag \sqsubseteq (IF z = 0 THEN <<>> ELSE Nil)",
    "a subset of no set": r"{} \subseteq z",
    "subsets of the size Nil": "kSubset(IF z = 0 THEN Nil ELSE z, {z}) = {}",
    "the length of a string or a pair": 'Len(IF z = 0 THEN "none" ELSE <<z, z>>) = 2',
}


def compare(
    folder, predicate="TRUE", step="UNCHANGED <<x, y, z>>", first="y = <<>>", steps="[pc' = pc]_pc"
):
    text = rf"""Init == pc = 0 /\ x = EmptyBag /\ z \in 0..2 /\ {first}
Next == pc' = pc /\ IF pc = 0 THEN {step}
        ELSE x' = x (+) SetToBag({{1}}) (+) SetToBag({{1}}) /\ UNCHANGED <<y, z>>
Inv == pc < 3 /\ ({predicate})
Steps == []{steps}"""
    return run_on_large_stack(lambda: result_of(compare_module, folder, 1, Node("", (text,))))


@pytest.mark.parametrize("name", PREDICATES)
def test_a_predicate_has_the_value_of_the_module(tmp_path, name):
    result = compare(tmp_path, PREDICATES[name])
    assert (result.kind, result.detail) == ("agrees", "")
    assert result.values


@pytest.mark.parametrize("operator", ["Len", "Front", "Reverse"])
def test_a_string_among_numbers_is_refused_as_a_sequence(tmp_path, operator):
    step = rf"""y' = {operator}(IF z = 0 THEN "none" ELSE z) /\ UNCHANGED <<x, z>>"""
    assert compare(tmp_path, step=step).detail == "a string as a sequence of letters"


def test_a_subscript_needs_the_value_of_every_item(tmp_path):
    step = r"z' = z + 1 /\ UNCHANGED <<x, y>>"
    assert compare(tmp_path, "TRUE", step, "y = <<1>>", "[z > 5]_<<z, y[z]>>").kind == "agrees"


def test_a_variable_that_is_always_none_stands_for_no_boolean(tmp_path):
    predicate = "(IF z = 0 THEN y ELSE z) # Nil"
    assert compare(tmp_path, predicate, first="y = Nil").kind == "agrees"


@pytest.mark.parametrize(("mode", "seeds", "agreeing"), [("modules", 8, 8), ("expressions", 3, 98)])
def test_random_cases_agree(tmp_path, mode, seeds, agreeing):
    counts = run_on_large_stack(lambda: compare_seeds(tmp_path, mode, range(seeds)))
    assert not any(counts[kind] for kind in FAULTS)
    assert counts["agrees"] == agreeing
    assert counts["values"] > 2 * agreeing
