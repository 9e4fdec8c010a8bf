"""The bit vectors of a small world compute as Python's integers do."""

import operator
from types import SimpleNamespace

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.evaluate import SymbolicEvaluator
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.backends.fol.solver import SolverAnswer
from ballotproof.model_check.induction.argument.counterexamples import TINY
from ballotproof.model_check.induction.argument.search import MODELS
from ballotproof.model_check.induction.argument.small_world import SmallWorld

X, Y = (t.apply_function(t.Function(f"const.{x}", (), t.INT)) for x in "xy")


def solve(*problem):
    evaluator = SymbolicEvaluator(
        SimpleNamespace(properties_of_kind=lambda _: ()), Signature(MODELS)
    )
    thresholds = evaluator.counts.thresholds
    encoder = SimpleNamespace(
        signature=evaluator.signature, thresholds=thresholds, evaluator=evaluator
    )
    world = SmallWorld(encoder, problem, TINY)
    return world.solve(10**7)[0], world


@pytest.mark.parametrize(("x", "y"), [(-7, 2), (7, 3), (1000, 999), (-1, 1)])
def test_arithmetic_does_not_overflow_and_division_rounds_down(x, y):
    for build, compute in (
        (lambda: t.add(X, Y), operator.add),
        (lambda: t.add(X, Y, -1), operator.sub),
        (lambda: t.multiply(X, Y), operator.mul),
        (lambda: t.quotient(X, t.int_literal(y)), operator.floordiv),
        (lambda: t.remainder(X, t.int_literal(y)), operator.mod),
    ):
        given = t.equal(X, t.int_literal(x)), t.equal(Y, t.int_literal(y))
        _, world = solve(
            ("fact", t.conjunction((*given, t.negate(t.equal(build(), t.add(build(), Y))))))
        )
        assert world.evaluate(build()).value == compute(x, y)


def test_a_counterexample_satisfies_each_lemma_and_a_core_has_only_the_needed_ones():
    zero, one = t.int_literal(0), t.int_literal(1)
    lemmas = {
        "x": t.equal(X, one),
        "sum": t.equal(t.add(X, Y), zero),
        "low": t.compare("<", Y, one),
    }
    problem = [(f"lemma.{name}", f) for name, f in lemmas.items()]
    answer, world = solve(*problem)
    assert (answer, world.evaluate(X).value, world.evaluate(Y).value) == (
        SolverAnswer.SATISFIABLE, 1, -1,
    )  # fmt: skip
    answer, world = solve(*problem, ("goal", t.equal(Y, zero)))
    assert (answer, sorted(world.find_needed_lemmas(10**6))) == (
        SolverAnswer.UNSATISFIABLE, ["sum", "x"],
    )  # fmt: skip
