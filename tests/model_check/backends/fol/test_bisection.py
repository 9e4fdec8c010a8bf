"""A loop without a formula gets the invariant of a binary search, or none. Neither proves anything
false. Each test reads the solver's answers, which no sampled run can hide."""

from dataclasses import replace

import pytest

from ballotproof.model_check.backends.fol.assertions import Problem, describe_problem
from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.backends.fol.terms import conjuncts
from ballotproof.model_check.discovery.written_arguments import build_proof_of_lemmas
from ballotproof.model_check.induction.argument.prover import ArgumentProver
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.spec.lang.errors import Unsupported
from ballotproof.spec.lang.reflection_cache import caching_reflection
from tests.agree.two_engines import has_failing_run, loaded
from tests.model_check.induction.argument.drafts import run_here

TEXT = """
from ballotproof import Cluster, Model, Node, Sort, invariant, lemma
class Id(Sort): pass
class N(Node[Id, int, int]):
    log: list[int] = []
    found: int = 0
    delay: int = 1
    def on_request(self, x: int) -> None:
        if len(self.log) < 3:
            self.log.append(x)
        lo, hi = 0, len(self.log)
        while lo < hi:
            mid = (lo + hi + 1) // 2
            if self.log[mid - 1] > 0:
                lo = mid
            else:
                hi = mid - 1
        self.found = lo
        self.delay = 1
        while self.delay < x:
            self.delay *= 2
class C(Cluster[N]):
    def requests(self, node: Id) -> frozenset[int]:
        return frozenset({0, 3})
    @invariant
    def is_positive(self) -> bool:
        return all(
            self.nodes[s].found == 0 or self.nodes[s].log[self.nodes[s].found - 1] > 0 for s in Id
        )
class Argument(C):
    @lemma
    def is_inside(self) -> bool:
        return all(0 <= self.nodes[s].found <= len(self.nodes[s].log) for s in Id)
MODELS = [Model(name="m", protocol=C, sizes={Id: 1})]
"""
INSIDE = "<= len(self.nodes[s].log) for"
DELAY = (INSIDE, "<= len(self.nodes[s].log) and self.nodes[s].delay > 0 for")


def edit(*edits):
    text = TEXT
    for old, new in edits:
        assert text.count(old) == 1
        text = text.replace(old, new)
    return text


def list_open(*edits):
    with (
        loaded(edit(*edits, ("protocol=C", "protocol=Argument"))) as (model,),
        caching_reflection(),
    ):
        conditions = generate_obligations(build_proof_of_lemmas(model.protocol, [model]))
        own = [x for x in conditions.obligations if x.action_name == "request"]
        results = ArgumentProver(conditions, ProverSettings()).prove(own)
    return {x.name.removeprefix("request/") for x in own if not results[x.name].status.holds}


def test_a_binary_search_and_a_loop_that_no_lemma_needs_are_proved(tmp_path):
    assert not has_failing_run(TEXT)
    (tmp_path / "search.py").write_text(TEXT, encoding="utf-8")
    code, said = run_here(["prove", "search.py", "--jobs=1"], tmp_path)
    assert (code, "proved for every size" in said, "forgets" in said) == (0, True, False), said


@pytest.mark.critical
def test_a_search_that_keeps_its_best_middle_is_proved():
    assert not list_open(
        ("lo, hi = 0,", "best, lo, hi = 0, 1,"),
        ("lo < hi", "lo <= hi"),
        ("lo = mid", "best = mid\n                lo = mid + 1"),
        ("found = lo", "found = best"),
    )


@pytest.mark.critical
@pytest.mark.parametrize(
    ("old", "new", "lost"),
    [
        ("self.log[mid - 1] > 0", "self.log[mid - 1] >= 0", "is_positive"),
        ("lo = mid", "lo = mid + 1", "defined"),
        ("hi = mid - 1", "hi = mid + 1", "defined"),
        ("self.found = lo", "self.found = hi + 1", "is_inside"),
        ("self.delay *= 2", "self.delay *= 2\n            self.found = 1", "is_positive"),
        ("self.delay *= 2", "self.delay *= 2 + self.log[self.delay] * 0", "defined"),
    ],
    ids=["test", "lower bound", "upper bound", "result", "forgotten field", "error in a round"],
)
def test_a_wrong_loop_is_not_proved(old, new, lost):
    assert has_failing_run(edit((old, new)))
    assert lost in list_open((old, new))


def test_an_open_proof_names_the_forgotten_loop(tmp_path):
    (tmp_path / "search.py").write_text(edit(DELAY), encoding="utf-8")
    code, said = run_here(["prove", "search.py", "--jobs=1"], tmp_path)
    assert (code, "while self.delay < x" in said, "@loop_invariant" in said) == (14, True, True)
    assert "while lo < hi" not in said


@pytest.mark.critical
def test_a_proof_of_liveness_takes_no_loop_that_may_not_end():
    with loaded(edit(("protocol=C", "protocol=Argument"))) as (model,), caching_reflection():
        conditions = generate_obligations(build_proof_of_lemmas(model.protocol, [model]))
        object.__setattr__(conditions.proof, "rankings", (object(),))
        (action,) = (x for x in conditions.spec.actions if x.name == "request")
        with pytest.raises(Unsupported, match="a loop whose rounds"):
            QueryEncoder(conditions, EncodingOptions()).action_cases(action)


@pytest.mark.critical
def test_a_proof_that_assumes_its_conditions_has_them_as_obligations():
    with loaded(edit(("protocol=C", "protocol=Argument"))) as (model,), caching_reflection():
        conditions = generate_obligations(build_proof_of_lemmas(model.protocol, [model]))
        encoder = QueryEncoder(replace(conditions, excludes_errors=True), EncodingOptions())
        (obligation,) = conditions.select_obligations(["request/defined"])
        (query,), cases = encoder.queries(obligation), encoder.action_cases(obligation.action)
        assert {*conjuncts(query.goal)} <= {x for case in cases for x in conjuncts(case.guard)}
        assert Problem.NO_SEARCH.value in map(
            describe_problem, encoder.partial_expressions.values()
        )
