"""Closing what several formulas say: less follows from the closed formulas, never more."""

from __future__ import annotations

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.opaque_subformulas import abstract_shared_subformulas
from ballotproof.model_check.backends.fol.signature import EncodingOptions, Signature
from ballotproof.model_check.backends.fol.solver import SolverAnswer, solve_with_z3

NODE, QUORUM = "Node", "Quorum"
member = t.Function("member", (NODE, QUORUM), t.BOOL)
voted = t.Function("voted", (NODE,), t.BOOL)
good = t.Function("good", (NODE,), t.BOOL)


def everybody(quorum: t.Term, relation: t.Function, name: str = "a") -> t.Term:
    """All members of a quorum are in a relation."""
    a = t.variable(name, NODE)
    return t.forall([a], t.apply_function(member, (a, quorum)), t.apply_function(relation, (a,)))


def asked(problem: list[tuple[str, t.Term]]) -> SolverAnswer:
    return solve_with_z3(Signature(EncodingOptions()), problem, resources=200_000).answer


def constant(name: str) -> t.Term:
    return t.apply_function(t.Function(name, (), QUORUM))


def test_the_same_claim_of_different_quorums_becomes_one_relation() -> None:
    q, r = constant("q"), t.variable("r", QUORUM)
    lemma = t.forall([r], t.TRUE, t.negate(everybody(r, voted, "b")))
    made = abstract_shared_subformulas(
        [("lemma.x", lemma), ("goal", t.disjunction((everybody(q, voted), t.FALSE)))]
    )
    assert made is None, "a formula that is nothing but the claim is left as it is"
    goal = t.conjunction(
        (
            everybody(q, voted),
            t.apply_function(good, (t.apply_function(t.Function("n", (), NODE)),)),
        )
    )
    made = abstract_shared_subformulas([("lemma.x", lemma), ("goal", goal)])
    assert made is not None
    functions = [{f.name for f in t.function_symbols_in(f)} for _, f in made]
    assert functions == [{"closed.0"}, {"closed.0", "q", "good", "n"}]
    assert asked(made) is SolverAnswer.UNSATISFIABLE


def test_what_needs_the_inside_does_not_follow_any_more() -> None:
    q = constant("q")
    n = t.apply_function(t.Function("n", (), NODE))
    fact = t.conjunction((everybody(q, voted), t.apply_function(member, (n, q))))
    goal = t.conjunction(
        (
            t.negate(t.apply_function(voted, (n,))),
            t.disjunction((everybody(q, voted), t.apply_function(good, (n,)))),
        )
    )
    problem = [("fact.0", fact), ("goal", goal)]
    assert asked(problem) is SolverAnswer.UNSATISFIABLE
    made = abstract_shared_subformulas(problem)
    assert made is not None
    assert asked(made) is SolverAnswer.UNKNOWN


def test_only_what_quantifies_over_the_sorts_named() -> None:
    q = constant("q")
    one = t.conjunction(
        (
            everybody(q, voted),
            t.apply_function(voted, (t.apply_function(t.Function("n", (), NODE)),)),
        )
    )
    problem = [("lemma.x", one), ("goal", t.negate(one))]
    assert abstract_shared_subformulas(problem, frozenset({QUORUM})) is None
    assert abstract_shared_subformulas(problem, frozenset({NODE})) is not None


def test_renamed_tells_apart_what_differs_in_more_than_names() -> None:
    a, b, c = (t.variable(x, NODE) for x in "abc")
    q = constant("q")
    assert t.alpha_normalise(everybody(q, voted, "a")) is t.alpha_normalise(
        everybody(q, voted, "b")
    )
    assert t.alpha_normalise(everybody(q, voted)) is not t.alpha_normalise(everybody(q, good))
    order = t.Function("<=", (NODE, NODE), t.BOOL)
    up = t.forall([a, b], t.TRUE, t.apply_function(order, (a, b)))
    down = t.forall([a, c], t.TRUE, t.apply_function(order, (c, a)))
    assert t.alpha_normalise(up) is not t.alpha_normalise(down)
    free = t.forall([a], t.TRUE, t.apply_function(order, (a, c)))
    assert t.alpha_normalise(free).free == {c}


def test_patterns_make_no_difference() -> None:
    a = t.variable("a", NODE)
    plain = t.forall([a], t.TRUE, t.apply_function(voted, (a,)))
    hinted = t.forall(
        [a], t.TRUE, t.apply_function(voted, (a,)), [(t.apply_function(voted, (a,)),)]
    )
    assert plain is not hinted
    assert t.alpha_normalise(plain) is t.alpha_normalise(hinted)
