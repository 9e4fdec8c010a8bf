"""Induction within a state proves what it should, and nothing false.

The tests of false claims read the solver's answer, so a sampled run cannot hide an unsound rule.
"""

import pytest

from ballotproof.model_check.backends.fol.signature import Signature

from ..certificates.helpers import check
from .drafts import BACKED, RELAY, define, list_failures, prove, read_answer

pytestmark = pytest.mark.critical

GOOD = "all(m.is_good for m in self.notes)"
BAD = "all(not m.is_good for m in self.notes)"


def test_a_lemma_by_induction_is_proved_and_certified(tmp_path):
    lemmas = define("good", GOOD, 'induction=lambda m: m.stamp, follows_from=["backed"]') + BACKED
    code, said = prove(tmp_path, lemmas, "--certify", "out")
    assert code == 0, said
    code, said = check(tmp_path / "out")
    assert (code, "induction for good, its order verified" in said) == (0, True), said


@pytest.mark.parametrize(
    "key", ["m.stamp", "m.stamp.number", "-m.stamp.number", "0", "m.stamp.site", "(m.is_good, 1)"]
)
def test_no_key_proves_a_false_lemma(key, tmp_path):
    _, said = prove(tmp_path, define("bad", BAD, f"induction=lambda m: {key}"), "--json")
    assert list_failures(read_answer(said)[1]["bad"]) == {"any state": "not inductive"}


@pytest.mark.parametrize(
    "claim",
    [
        "all(m.stamp.number >= 0 for m in self.notes)",
        "all(any(n.stamp < m.stamp for n in self.notes) for m in self.notes)",
        "all(m.stamp == n.stamp for n in self.notes for m in self.notes)",
    ],
    ids=["no negative key", "an endless descent", "a second variable"],
)
def test_the_least_key_gets_no_hypothesis(claim, tmp_path):
    _, said = prove(tmp_path, define("bad", claim, "induction=lambda m: m.stamp.number"), "--json")
    assert list_failures(read_answer(said)[1]["bad"]) == {"any state": "not inductive"}


@pytest.mark.parametrize("how", ["induction=lambda m: m.stamp.number", "follows_from=[]"])
def test_a_cached_induction_does_not_serve_another_key(how, tmp_path):
    """Without the right key, only an infinite chain refutes the lemma."""
    for given, answer in (("induction=lambda m: m.stamp", "holds"), (how, "undecided")):
        _, said = prove(
            tmp_path,
            BACKED + define("good", GOOD, given),
            "--json",
            "--obligation=good",
            "--resources=500000",
        )
        assert read_answer(said)[1]["good"]["answer"] == answer


OWN_ORDER = RELAY.replace("    site: Site\n", """    site: Site

    def __lt__(self, other: "Stamp") -> bool:
        return True
""").replace(", order=True", "")  # fmt: skip

REFUSED = {
    "a partial order": (BAD, "induction=lambda m: frozenset({m.name})", "no total order"),
    "no order": (BAD, "induction=lambda m: m.name", "no total order"),
    "a record": (BAD, "induction=lambda m: m", "no total order"),
    "any": ("any(m.is_good for m in self.notes)", "induction=lambda m: 0", "not one `all`"),
    "a negation": (f"not {BAD}", "induction=lambda m: 0", "not one `all`"),
    "a conjunct": (f"{GOOD} and False", "induction=lambda m: 0", "not one `all`"),
    "another variable": (BAD, "induction=lambda x: x.stamp", "has no variable x"),
    "a string": (BAD, 'induction="m.stamp"', "not a lambda"),
    "itself": (BAD, 'follows_from=["bad"]', "a circle"),
    "a typo": (BAD, 'uses=["gaol"]', "did you mean goal?"),
    "no list": (BAD, 'uses="goal"', "not a list of lemmas"),
    "both": (BAD, "uses=[], follows_from=[]", "which is for steps"),
}


@pytest.mark.parametrize("name", REFUSED)
def test_a_wrong_justification_is_refused_at_its_line(name, tmp_path):
    claim, how, message = REFUSED[name]
    _, said = prove(tmp_path, define("bad", claim, how))
    assert said.startswith("relay.py:"), said
    assert "error[BP817]" in said
    assert message in " ".join(said.split())


def test_a_circle_through_a_later_citation_is_refused(tmp_path):
    _, said = prove(tmp_path, define("bad", BAD, 'follows_from=["goal", "bad"]'))
    assert "a circle" in said


def test_an_order_of_the_users_own_is_refused(tmp_path):
    lemma = define("bad", BAD, "induction=lambda m: m.stamp")
    assert "error[BP" in prove(tmp_path, lemma, protocol=OWN_ORDER)[1]


def test_another_function_called_all_is_refused(tmp_path):
    lemma = define("bad", BAD, "induction=lambda m: 0")
    assert "error[BP" in prove(tmp_path, lemma, protocol=f"{RELAY}\nall = any\n")[1]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("follows_from=[]", "follows_from=[]"),
        ("induction=lambda m: 0", "follows_from=[one]"),
        ('uses=["two"]', "uses=[one]"),
        ('follows_from=["two"]', "uses=[one]"),
        ('follows_from=["goal"]', "uses=[one]"),
    ],
)
def test_equal_false_claims_do_not_prove_each_other(first, second, tmp_path):
    lemmas = define("one", BAD, first) + define("two", BAD, second)
    _, said = prove(tmp_path, lemmas, "--json", protocol=RELAY.replace(GOOD, BAD))
    assert any(map(list_failures, read_answer(said)[1].values()))


def test_the_checker_notices_if_the_prover_takes_an_order_that_is_not_strict(tmp_path, monkeypatch):
    """The claim is true but does not follow, and the planted fault lets it assume itself."""
    monkeypatch.setattr(Signature, "less_than", Signature.less_or_equal)
    lemma = define("good", GOOD, "induction=lambda m: m.stamp.number")
    protocol = RELAY.replace("len(self.notes) <= 2", "len(self.notes) != 3")
    code, said = prove(tmp_path, lemma, "--no-cache", "--certify", "out", protocol=protocol)
    assert (code, "not certified" in said, "implication good" in said) == (14, True, True), said
    assert check(tmp_path / "out")[0] == 1
