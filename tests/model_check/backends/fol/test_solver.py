"""A solver's answer is passed on as it is, and an interruption or a refusal is no answer."""

from unittest.mock import Mock

import pytest
import z3

from ballotproof.model_check.backends.fol import solver
from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.signature import EncodingOptions, Signature
from ballotproof.model_check.backends.fol.solver import SolverAnswer, SolverResult
from ballotproof.spec.lang.errors import InternalError

pytestmark = pytest.mark.critical

needs_cvc5 = pytest.mark.skipif(solver.cvc5_version() is None, reason="cvc5 is not installed")


def ask(solve, low, high):
    x = t.apply_function(t.Function("x", (), t.INT))
    bounds = t.compare("<=", t.int_literal(low), x), t.compare("<=", x, t.int_literal(high))
    problem = [("goal", t.conjunction(bounds))]
    return solve(Signature(EncodingOptions()), problem, resources=10_000).answer


@pytest.fixture(autouse=True)
def no_earlier_answers(monkeypatch):
    monkeypatch.setattr(solver, "_answered", {})


def test_an_interrupted_query_is_asked_again(monkeypatch):
    with monkeypatch.context() as patch:
        stopped = SolverResult(SolverAnswer.UNKNOWN, reason="canceled", work=1)
        patch.setattr(solver, "_run_z3", lambda *_: stopped)
        assert ask(solver.solve_with_z3, 2, 1) is SolverAnswer.UNKNOWN
    assert ask(solver.solve_with_z3, 2, 1) is SolverAnswer.UNSATISFIABLE


def test_the_answers_in_memory_are_limited(monkeypatch):
    monkeypatch.setattr(solver, "MAX_CACHED_ANSWERS", 2)
    for low in range(2, 7):
        ask(solver.solve_with_z3, low, 1)
        assert 0 < len(solver._answered) <= 2


def test_ctrl_c_that_z3_has_caught_is_raised_again(monkeypatch):
    monkeypatch.setattr(z3.Solver, "check", lambda *_: z3.unknown)
    monkeypatch.setattr(z3.Solver, "reason_unknown", lambda _: "interrupted from keyboard")
    with pytest.raises(KeyboardInterrupt):
        ask(solver.solve_with_z3, 2, 1)


@needs_cvc5
def test_cvc5_tells_a_model_from_a_contradiction():
    assert ask(solver.solve_with_cvc5, 1, 2) is SolverAnswer.SATISFIABLE
    assert ask(solver.solve_with_cvc5, 2, 1) is SolverAnswer.UNSATISFIABLE


@needs_cvc5
def test_cvc5_does_not_answer_a_query_of_which_it_has_dropped_a_part():
    signature = Mock(to_smtlib=lambda _: "(get-model)")
    with pytest.raises(InternalError, match="cvc5 refuses a part of a query"):
        solver.solve_with_cvc5(signature, [], resources=10_000)
