"""No steps make a satisfiable problem unsatisfiable, and those of a search rebuild its proof."""

import random

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.backends.fol.solver import SolverAnswer, solve_to_depth
from ballotproof.model_check.induction.argument.goals import Subgoal
from ballotproof.model_check.induction.argument.instantiation import (
    InstanceSearch,
    hide_quantifiers,
)
from ballotproof.model_check.induction.argument.partial_model import PartialModel
from ballotproof.model_check.induction.argument.search import MODELS
from ballotproof.model_check.induction.records.instances import MOST_DEPTH, Scope
from ballotproof.model_check.induction.records.steps import write_steps

pytestmark = pytest.mark.critical

X, Y, Z = (t.variable(x, "%Node") for x in "xyz")
KNOWS = t.Function("$knows", ("%Node", "%Node"), t.BOOL)
AGE = t.Function("$age", ("%Node",), t.INT)


def knows(x, y):
    return t.apply_function(KNOWS, (x, y))


def age(x):
    return t.apply_function(AGE, (x,))


EACH_KNOWS_ONE = t.forall([X], t.TRUE, t.exists([Y], t.TRUE, knows(X, Y)))
ONE_IS_KNOWN_BY_ALL = t.exists([Y], t.TRUE, t.forall([X], t.TRUE, knows(X, Y)))
OLDER = t.forall([X, Y], knows(X, Y), t.compare("<", age(X), age(Y)))


def make_scope(premise, conclusion, *more):
    problem = [("lemma.premise", premise), *more, ("goal", t.negate(conclusion))]
    return Scope(Signature(MODELS), Subgoal(conclusion), problem, ())


def is_refuted(scope):
    facts = [(f"instance.{i}", x.formula) for i, x in enumerate(scope.instances)]
    ground = [(name, hide_quantifiers(f)) for name, f in (*scope.problem, *facts)]
    reply = solve_to_depth(Signature(MODELS), ground, depth=2, resources=1_000_000, seed=0)
    return reply.answer is SolverAnswer.UNSATISFIABLE


def take(scope, *steps):
    for step in steps:
        scope.take(step)
    return scope


def test_the_steps_of_a_search_rebuild_its_proof():
    scope = make_scope(ONE_IS_KNOWN_BY_ALL, EACH_KNOWS_ONE)
    search = InstanceSearch(Signature(MODELS), PartialModel(), scope.given, (), 0)
    assert search.run(1_000_000) is SolverAnswer.UNSATISFIABLE
    steps = write_steps(scope, [(x, True) for x in search.instances])
    assert steps[:2] == ("witness goal:AN0", "witness premise:EN0")
    assert {"instance #0:EN0 #1.0", "instance #1:AN0 #0.0"} <= {*steps}
    assert not is_refuted(take(make_scope(ONE_IS_KNOWN_BY_ALL, EACH_KNOWS_ONE), *steps[:3]))
    assert is_refuted(take(make_scope(ONE_IS_KNOWN_BY_ALL, EACH_KNOWS_ONE), *steps))


@pytest.mark.parametrize(
    "steps",
    [
        ["instance premise:AN0 #3.0", "witness #0:EN0", "instance goal:EN0 #1.0", "witness #2:AN0"],
        [
            *("any %Node", "instance premise:AN0 #0", "witness #1:EN0", "instance goal:EN0 #2.0"),
            "witness #3:AN0 #0",
        ],
    ],
    ids=["a witness is used before it is made", "a witness is said to be an old term"],
)
def test_quantifiers_cannot_be_swapped(steps):
    """Either forgery would show that one node is known by all, if each knows some node."""
    assert not is_refuted(take(make_scope(EACH_KNOWS_ONE, ONE_IS_KNOWN_BY_ALL), *steps))


def test_random_steps_refute_only_a_valid_implication(sample):
    """The steps are drawn from the names that exist, so most of them fit."""

    def draw(scope, rng):
        for _ in range(60):
            quantifiers = [k for k, x in scope.terms.items() if x.binders]
            nodes = [k for k, x in scope.terms.items() if x.sort == "%Node"] or ["0"]
            name, anything = rng.choice(quantifiers), [*scope.terms, "0", "-1", "#99.0"]
            own = [rng.choice(nodes) for _ in scope.terms[name].binders]
            head = rng.choice([*scope.functions, "ite", "=", "+", "*", "div", "not", "and", "any"])
            other = [head, *rng.choices(anything, k=rng.randrange(4))]
            words = rng.choice([["witness", name, *own], ["instance", name, *own], other])
            scope.take(" ".join(words))
        return scope

    seeds, older = range(15 if sample else 150), ("lemma.older", OLDER)
    invalid = (make_scope(EACH_KNOWS_ONE, ONE_IS_KNOWN_BY_ALL, older) for _ in seeds)
    assert not [i for i, x in enumerate(invalid) if is_refuted(draw(x, random.Random(i)))]
    valid = (make_scope(ONE_IS_KNOWN_BY_ALL, EACH_KNOWS_ONE) for _ in seeds)
    assert any(is_refuted(draw(x, random.Random(i))) for i, x in enumerate(valid))


@pytest.mark.parametrize(
    "step",
    [
        "",
        "instance",
        "instance #0 #0",
        "instance premise:ANN0 #0",
        "instance premise:ANN0 #0 1",
        "$age 1",
        "$age #0 #0",
        "$other #0",
        "any %Other",
        "any %Node) (assert false",
        "div #1 0",
        "* #1 #1",
        "ite #1 #0 #0",
        "= #0 #1",
        "and true",
        "+ #1 " + "9" * 40,
        "+ #1 \N{ARABIC-INDIC DIGIT ONE}",
    ],
)
def test_a_step_that_does_not_fit_makes_nothing(step):
    scope = take(make_scope(OLDER, EACH_KNOWS_ONE), "any %Node", "$age #0", step, "+ #1 1")
    assert [x for x in scope.terms if x.startswith("#")] == ["#0", "#1", "#3"]
    assert not scope.instances


@pytest.mark.parametrize(("step", "most"), [("+ #{0} 1", MOST_DEPTH), ("+ #{0} #{0}", 14)])
def test_a_term_cannot_grow_without_limit(step, most):
    scope = take(make_scope(OLDER, EACH_KNOWS_ONE), "any %Node", "$age #0")
    take(scope, *(step.format(i) for i in range(1, 500)))
    assert sum(x.startswith("#") for x in scope.terms) == most
