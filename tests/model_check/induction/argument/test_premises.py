"""The author's citations reach the solver as they are, and the advice changes when it is taken."""

import pytest

from ballotproof.model_check.induction.argument.search import FULL, ProofSearch
from ballotproof.model_check.runs.proving import early_answers

from .drafts import RELAY, define, list_failures, prove, read_answer

LEMMAS = (
    define("high", "all(m.stamp.number >= -1 for m in self.notes)")
    + define("spare", "all(m.stamp.number >= -5 for m in self.notes)")
    + define("needless", "all(m.stamp.number != -7 for m in self.notes)")
)
NOT_MINUS_TWO = "all(m.stamp.number != -2 for m in self.notes)"
CITED = {"x", "high", "high'", "needless", "needless'"}


def allow_only(monkeypatch, query, is_allowed):
    """Make every attempt on one query fail, but the searches for instances that are allowed."""
    attempt, by_instances = ProofSearch._attempt, ProofSearch.try_instances

    def try_instances(search, subgoal, names, effort, opaque=""):
        is_free = not search.query.name.startswith(query)
        names = {*names}
        return (is_free or is_allowed(names, effort, opaque)) and by_instances(
            search, subgoal, names, effort, opaque
        )

    monkeypatch.setattr(ProofSearch, "try_instances", try_instances)
    monkeypatch.setattr(
        ProofSearch, "_attempt", lambda x, *y: not x.query.name.startswith(query) and attempt(x, *y)
    )


@pytest.mark.parametrize(
    "is_allowed",
    [
        lambda names, effort, _: effort == FULL and names == CITED,
        lambda names, *_: names == {"x", "high"},
    ],
    ids=["alone with the full effort", "without one of them"],
)  # fmt: skip
def test_the_cited_lemmas_are_tried(tmp_path, monkeypatch, is_allowed):
    allow_only(monkeypatch, "copy/x", is_allowed)
    code, said = prove(
        tmp_path, LEMMAS + define("x", NOT_MINUS_TWO, "uses=[high, needless]"), "--no-cache"
    )
    assert code == 0, said


PARTIAL = RELAY.replace(
    "m.name, m.is_good))", "m.name, m.is_good or 1 // (m.stamp.number + 2) > 9))"
)


@pytest.mark.parametrize(("query", "name"), [("copy/defined", "defined"), ("copy/goal", "goal")])
def test_what_has_no_decorator_takes_citations(tmp_path, monkeypatch, query, name):
    allow_only(monkeypatch, query, lambda names, *_: names - {"", "goal"} == {"high", "needless"})
    codes = [
        prove(
            tmp_path, LEMMAS + x, "--no-cache", f"--obligation={query}", "--json", protocol=PARTIAL
        )[1]
        for x in ("", f"\ncitations = Citations({name}=[high, 'needless'])\n")
    ]
    failures = [list_failures(read_answer(x)[1][name]) for x in codes]
    assert [{*x.values()} - {"not inductive"} for x in failures] == [{"undecided"}, set()]


@pytest.mark.parametrize(
    ("line", "problem"),
    [
        ("Citations(gaol=[high])", "gaol, which `Citations` names, does not exist"),
        ("Citations(goal=['hihg'])", "did you mean high?"),
        ("Citations(goal=high)", "is not a list of lemmas"),
    ],
)
def test_a_wrong_citation_is_refused(tmp_path, line, problem):
    assert problem in " ".join(prove(tmp_path, f"{LEMMAS}\ncitations = {line}\n")[1].split())


@pytest.mark.critical
def test_citations_allow_no_circle(tmp_path):
    false = "all(m.stamp.number < 0 for m in self.notes)"
    lemmas = define("a", false, "follows_from=[]") + define("b", false, "follows_from=[a]")
    code, said = prove(tmp_path, f"{lemmas}\ncitations = Citations(a=[b])\n")
    assert (code != 0, "a circle" in " ".join(said.split())) == (True, True), said


def test_advice_can_be_pasted_and_is_not_given_twice(tmp_path, monkeypatch):
    allow_only(monkeypatch, "copy/x", lambda *_: False)
    lemmas = define("high", "all(m.stamp.number != 1 or m.is_good for m in self.notes)")
    x = "all(m.stamp.number != 2 or m.is_good for m in self.notes)"
    protocol = RELAY.replace("return all(m.is_good for m in self.notes)", "return True")
    options = "--no-cache", "--obligation=copy/x"
    _, said = prove(tmp_path, lemmas + define("x", x), *options, protocol=protocol)
    assert "reason: it holds in small instances" in said
    assert said.splitlines()[-1] == '    @lemma(uses=["high"])'
    _, said = prove(tmp_path, lemmas + define("x", x, 'uses=["high"]'), *options, protocol=protocol)
    assert "uses=" not in said
    assert "divide it with `cases=`" in " ".join(said.split())
    assert said.splitlines()[-1].endswith(
        "relay.py::Lemmas --obligation copy/x --resources 50000000"
    )


SHARED = """
def is_backed(self, number: int) -> bool:
    return any(n.stamp.number == number and n.is_good for n in self.notes)
"""


@pytest.mark.parametrize(
    ("number", "code"), [("m.stamp.number + 1", 0), ("m.stamp.number + 2", 12)]
)
def test_a_shared_helper_is_tried_opaquely(tmp_path, monkeypatch, number, code):
    allow_only(monkeypatch, "any state/again", lambda _, __, opaque: opaque != "")
    lemmas = SHARED + define("once", "all(self.is_backed(m.stamp.number) for m in self.notes)")
    pairs = "for m in self.notes for n in self.notes if n.stamp.number == m.stamp.number + 1"
    again = f"all(self.is_backed({number}) {pairs})"
    lemmas += define("again", again, "follows_from=[once]")
    found, said = prove(tmp_path, lemmas, "--no-cache", "--certify=out")
    assert found == code, said


def test_a_long_proof_prints_each_answer_when_it_is_known(tmp_path, monkeypatch):
    monkeypatch.setattr(early_answers, "QUIET_S", 0)
    low = define("low", "all(m.stamp.number < 2 for m in self.notes)")
    lines = prove(tmp_path, low + LEMMAS, "--no-cache")[1].splitlines()
    report = next(i for i, x in enumerate(lines) if not x.startswith(" "))
    assert lines[0] == "  low is not inductive for copy(Note)"
    assert "  spare holds, if the other lemmas do" in lines[:report]
