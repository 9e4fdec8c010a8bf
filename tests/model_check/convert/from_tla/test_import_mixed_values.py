"""The import keeps the values of expressions whose operands have mixed or disjoint types, and the
initial states of a case that does not make another case's choice."""

import pytest

from ballotproof.model_check.convert.from_tla import module
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ...native.tla.test_native import put
from ...tla.test_command import run

CONFIGURATION = """INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE
CONSTANTS S = {s1, s2} Nil = Nil N = 3"""
ONES = r"[i \in S |-> 1]"
MEMBER = r"CHOOSE s \in S : TRUE"

# The value of x, another value that widens its type, and a false predicate.
FALSE_PREDICATES = {
    "the domain of a function among names": (ONES, MEMBER, r"\A k \in DOMAIN x : k \notin S"),
    "the size of a bag among sets": ("SetToBag(S)", "S", "BagCardinality(x (-) EmptyBag) = 0"),
    "a field of a function among names": (r'[k \in {"a", "b"} |-> 0]', MEMBER, "x.a = 1"),
    "a numbered process among sets": (
        r"CHOOSE p \in DOMAIN [i \in {1, 2, Nil} |-> y] : p = 1", "{1}", "x > 1"),
    "EXCEPT at a key of another type": (ONES, "x", "[x EXCEPT ![Nil] = 2] # x"),
    "EXCEPT at a key of another type, in a path": (
        f"<<{ONES}>>", "x", "[x EXCEPT ![1][Nil] = @ + 1] # x"),
    "EXCEPT at a field that an optional record lacks": (
        "<<[a |-> 1]>>", "<<Nil>>", "[x[1] EXCEPT !.b = 1] # x[1]"),
    "EXCEPT with a new value that suits no record": (
        "[a |-> 1]", '[b |-> "s"]', "[x EXCEPT !.b = @ + 1] # x"),
    "functions with keys of different types": (ONES, "x", r"[i \in {Nil} |-> 1] = x"),
}  # fmt: skip

INITIAL_STATE_COUNTS = {
    r"x \in 0..N /\ IF x > 1 THEN y \in 2..x ELSE y = 0": 5,
    r"x \in SUBSET {1, 2} /\ IF x # {} THEN y \in x ELSE y = 0": 5,
    r"x = 0 /\ IF N > 5 THEN y \in 6..N ELSE y = 0": 1,
}


def write(folder, initial, step, invariant, more=""):
    text = f"""EXTENDS Integers, Bags, Sequences  CONSTANTS S, Nil, N  VARIABLES x, y
Init == {initial}
Next == {step}
Inv == {invariant}"""
    return put(folder, text, f"{CONFIGURATION} {more}")


def imported(*parts):
    model = load(write(*parts))
    return run_on_large_stack(lambda: module.import_as_text(model))


@pytest.mark.parametrize("name", FALSE_PREDICATES)
def test_a_false_predicate_is_violated(tmp_path, name):
    value, other, predicate = FALSE_PREDICATES[name]
    step = rf"y' = y /\ x' = IF y = 0 THEN x ELSE {other}"
    text = imported(tmp_path, rf"y = 0 /\ x = {value}", step, rf"y = 0 /\ ({predicate})")
    assert 'Violated("Inv", steps=0)' in text


def test_a_step_may_update_a_map_outside_its_domain(tmp_path):
    step = rf"y' = 1 /\ x' = [{ONES} EXCEPT ![Nil] = 2]"
    text = imported(tmp_path, rf"y = 0 /\ x = {ONES}", step, "y = 0")
    assert 'Violated("Inv", steps=1)' in text


@pytest.mark.parametrize(("initial", "count"), INITIAL_STATE_COUNTS.items())
def test_an_empty_choice_disables_only_its_own_case(tmp_path, initial, count):
    text = imported(tmp_path, initial, "UNCHANGED <<x, y>>", "y >= 0")
    assert (f"Holds(states={count}," in text, "empty set" in text) == (True, False)


def test_an_omitted_invariant_that_is_also_the_view_is_inconclusive(tmp_path):
    path = write(tmp_path, r'x = "ab" /\ y = 0', r"x' = x /\ y' = 1 - y", "Len(x) > y", "VIEW Inv")
    done = run("bound", str(path), "--depth", "2")
    assert done.exit_code == 14, done.output
