"""Z3's answers are kept between runs, by the text of the query."""

import pytest

from ballotproof.model_check.backends.fol import solver
from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.induction.solving.cache import AnswerCache
from ballotproof.model_check.induction.solving.strategies import BY_POSITIONS

X = t.apply_function(t.Function("x", (), t.INT))


@pytest.fixture
def solved(monkeypatch, tmp_path):
    """The queries that reach Z3."""
    asked, run = [], solver._run_z3
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path))
    monkeypatch.setattr(solver, "_run_z3", lambda *given: asked.append(given) or run(*given))
    return asked


def ask_in_new_run(most, *, cache=True, resources=10_000):
    solver._answered.clear()
    problem = [
        ("lemma.small", t.compare("<=", X, t.int_literal(most))),
        ("goal", t.compare("<=", t.int_literal(5), X)),
    ]
    with solver.storing_answers(AnswerCache(enabled=cache)):
        return solver.solve_with_z3(Signature(BY_POSITIONS), problem, resources=resources)


def test_the_same_text_is_solved_once(solved):
    first = ask_in_new_run(4)
    assert (first.answer, first.used) == (solver.SolverAnswer.UNSATISFIABLE, ("small",))
    assert (ask_in_new_run(4), len(solved)) == (first, 1)
    assert (ask_in_new_run(4, cache=False), len(solved)) == (first, 2)


def test_another_text_gets_its_own_answer(solved):
    ask_in_new_run(4)
    assert ask_in_new_run(5).answer is not solver.SolverAnswer.UNSATISFIABLE
    assert len(solved) == 2


def test_an_answer_at_a_low_limit_does_not_stand_for_a_higher_one(solved):
    assert ask_in_new_run(4, resources=1).answer is solver.SolverAnswer.UNKNOWN
    assert ask_in_new_run(4).answer is solver.SolverAnswer.UNSATISFIABLE
