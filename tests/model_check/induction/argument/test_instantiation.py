"""Instances that are chosen by models refute only what is false, and certificates take them."""

import random
from itertools import product

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.backends.fol.solver import SolverAnswer, solve_to_depth
from ballotproof.model_check.induction.argument.instantiation import (
    InstanceSearch,
    hide_quantifiers,
)
from ballotproof.model_check.induction.argument.partial_model import PartialModel
from ballotproof.model_check.induction.argument.search import MODELS, ProofSearch

from ..certificates.helpers import check
from .drafts import BACKED, define, list_failures, prove, read_answer

pytestmark = pytest.mark.critical

EDGE, MARKED = t.Function("edge", ("S", "S"), t.BOOL), t.Function("marked", ("S",), t.BOOL)
NEXT, FIRST = t.Function("next", ("S",), "S"), t.Function("first", (), "S")
SIZE = range(2)


def draw_formula(rng, depth, scope=()):
    def term():
        x = rng.choice([*scope, *scope, t.apply_function(FIRST)])
        return t.apply_function(NEXT, [x]) if rng.random() < 0.2 else x

    def part():
        return draw_formula(rng, depth - 1, scope)

    match rng.randrange(3) if depth == 0 else rng.randrange(3, 10):
        case 0:
            return t.apply_function(EDGE, [term(), term()])
        case 1:
            return t.apply_function(MARKED, [term()])
        case 2:
            return t.equal(term(), term())
        case 3:
            return t.negate(part())
        case 4:
            return rng.choice([t.conjunction, t.disjunction])([part(), part()])
        case 5:
            return rng.choice([t.implies, t.equal])(part(), part())
        case 6:
            return t.ite(part(), part(), part())
        case _:
            own = [t.fresh_variable("x", "S") for _ in range(rng.choice((1, 1, 2)))]
            body = draw_formula(rng, depth - 1, (*scope, *own))
            return rng.choice([t.forall, t.exists])(own, t.TRUE, body)


def draw_structure(rng):
    ranges = {EDGE: (False, True), MARKED: (False, True), NEXT: SIZE, FIRST: SIZE}
    return {
        f: {x: rng.choice(values) for x in product(SIZE, repeat=len(f.domain))}
        for f, values in ranges.items()
    }


def evaluate(f, structure, values):
    if f.binders:
        bindings = (
            dict(zip(f.binders, x, strict=True)) for x in product(SIZE, repeat=len(f.binders))
        )
        results = (evaluate(f.args[0], structure, values | x) for x in bindings)
        return all(results) if f.op == "forall" else any(results)
    if f.op == "var":
        return values[f]
    x = tuple(evaluate(y, structure, values) for y in f.args)
    return {
        "app": lambda: structure[f.function][x],
        "true": lambda: True,
        "false": lambda: False,
        "not": lambda: not x[0],
        "and": lambda: all(x),
        "or": lambda: any(x),
        "implies": lambda: not x[0] or x[1],
        "=": lambda: x[0] == x[1],
        "ite": lambda: x[1] if x[0] else x[2],
    }[f.op]()


def refute(formulas, model):
    """Return the search's answer, which a new solver must share if it is "unsatisfiable"."""
    signature = Signature(MODELS)
    problem = [(f"fact.{i}", f) for i, f in enumerate(formulas)]
    search = InstanceSearch(signature, model, problem, (), 0)
    answer = search.run(100_000)
    if answer is SolverAnswer.UNSATISFIABLE:
        problem = [
            *search.problem,
            *((f"i.{i}", x.formula) for i, x in enumerate(search.instances)),
        ]
        ground = [(name, hide_quantifiers(f)) for name, f in problem]
        reply = solve_to_depth(signature, ground, depth=1, resources=10**7, seed=0)
        assert reply.answer is answer
    return answer, search


def test_renaming_keeps_the_meaning():
    rng = random.Random(0)
    for _ in range(300):
        f, structure = draw_formula(rng, 5), draw_structure(rng)
        assert evaluate(t.rename_by_height(f), structure, {}) == evaluate(f, structure, {})


@pytest.mark.parametrize("seed", range(10))
def test_what_is_true_of_a_structure_is_not_refuted(seed):
    """Each instance must hold there too, for some values of the new constants."""
    rng, model, checked = random.Random(seed), PartialModel(), 0
    for _ in range(10):
        structure = draw_structure(rng)
        drawn = [draw_formula(rng, 4) for _ in range(4)]
        true = [f if evaluate(f, structure, {}) else t.negate(f) for f in drawn]
        answer, search = refute(true, model)
        assert answer is not SolverAnswer.UNSATISFIABLE
        for instance in search.instances:
            new = [x.function for x in instance.chosen if instance.is_witness]
            assert structure.keys().isdisjoint(new)
            extended = (
                structure | {f: {(): x} for f, x in zip(new, values, strict=True)}
                for values in product(SIZE, repeat=len(new))
            )
            structure = next((x for x in extended if evaluate(instance.formula, x, {})), None)
            assert structure is not None
            checked += 1
    assert checked >= 10


def test_an_index_is_found_by_solving_for_the_variable():
    """No term of the query is the value ``k - n`` that the first formula needs."""
    log = t.Function("entries", (t.INT,), t.BOOL)
    k, n = (t.apply_function(t.Function(x, (), t.INT)) for x in "kn")
    i = t.fresh_variable("i", t.INT)
    in_log = t.apply_function(log, [t.add(n, i)])
    formulas = [
        t.forall([i], t.compare("<=", t.int_literal(0), i), in_log),
        t.negate(t.apply_function(log, [k])),
    ]
    assert refute([*formulas, t.compare("<=", n, k)], PartialModel())[0].value == "unsat"
    assert refute(formulas, PartialModel())[0].value == "sat"


@pytest.fixture
def without_triggers(monkeypatch):
    monkeypatch.setattr(ProofSearch, "_attempt", lambda *_: False)


@pytest.mark.usefixtures("without_triggers")
def test_a_proof_by_models_alone_is_certified(tmp_path):
    """Its induction compares stamps, so the certificate needs instances of the axioms of orders."""
    good = define("good", "all(m.is_good for m in self.notes)", "induction=lambda m: m.stamp")
    code, said = prove(tmp_path, BACKED + good, "--no-cache", "--certify", "out")
    assert code == 0, said
    assert check(tmp_path / "out")[0] == 0


@pytest.mark.usefixtures("without_triggers")
def test_a_search_that_lies_proves_nothing(tmp_path, monkeypatch):
    monkeypatch.setattr(InstanceSearch, "run", lambda *_: SolverAnswer.UNSATISFIABLE)
    low = define("low", "all(m.stamp.number < 2 for m in self.notes)")
    _, said = prove(tmp_path, low, "--no-cache", "--json", "--obligation=low")
    assert list_failures(read_answer(said)[1]["low"])["copy(Note)"] == "not inductive"
