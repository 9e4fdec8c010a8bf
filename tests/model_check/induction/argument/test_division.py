"""Cases and witnesses divide a goal, are never trusted, and are covered by certificates."""

import pytest

from ballotproof.model_check.induction.argument import search
from ballotproof.model_check.induction.argument.search import ProofSearch

from .drafts import RELAY, define, list_failures, prove, read_answer

FROM_MINUS_ONE = "all(m.stamp.number >= -1 for m in self.notes)"
HAS_EARLIER = (
    "all(any(k < m.stamp.number and any(n.stamp.number == k for n in self.notes) "
    "for k in range(-1, m.stamp.number)) for m in self.notes if m.stamp.number >= 0)"
)
HAS_LATER = HAS_EARLIER.replace("k < m.stamp.number and", "k < m.stamp.number - 1 and")
HIGH = define("high", FROM_MINUS_ONE)
CASES = "cases=lambda m: [m.stamp.number == 0, m.is_good]"
PREVIOUS = 'witness=lambda m: {"k": m.stamp.number - 1}'


@pytest.fixture
def divided(monkeypatch):
    """The number of parts of each divided subgoal. A goal with hints is never proved whole."""
    counts, parts = [], set()
    divide, briefly = search.divide_by_hints, ProofSearch._try_briefly
    attempts = ProofSearch._list_first_attempts

    def record(*arguments):
        parts.update(found := divide(*arguments))
        counts.append(len(found))
        return found

    monkeypatch.setattr(search, "divide_by_hints", record)
    monkeypatch.setattr(search, "BATCH", 1)
    monkeypatch.setattr(
        ProofSearch, "_list_first_attempts", lambda x: [] if x._division else attempts(x)
    )
    monkeypatch.setattr(
        ProofSearch, "_try_briefly", lambda x, y: (not x._division or y in parts) and briefly(x, y)
    )
    return counts


@pytest.mark.parametrize(
    ("how", "most"),
    [
        (CASES, 3),
        (PREVIOUS, 2),
        (f"{CASES}, {PREVIOUS}", 6),
        ('witness=lambda m: {"k": m.stamp.number + 7}', 2),  # a wrong one
        ("cases=lambda self, m: [max(n.stamp.number for n in self.notes) > m.stamp.number]", 2),
    ],
)
def test_a_proof_with_hints_is_certified(tmp_path, divided, how, most):
    lemmas = HIGH + define("earlier", HAS_EARLIER, how)
    code, said = prove(tmp_path, lemmas, "--no-cache", "--certify=out")
    assert (code, max(divided)) == (0, most), said


@pytest.mark.critical
@pytest.mark.parametrize(
    "how",
    [
        "cases=lambda m: [m.stamp.number > 5]",  # they leave out the case that fails
        "cases=lambda m: [False]",
        "cases=lambda m: [m.is_good, not m.is_good]",
        PREVIOUS,
        'witness=lambda m: {"k": -2}',  # it satisfies the claim, but is not in the range
        f'{CASES}, witness=lambda m: {{"k": m.stamp.number - 2}}',
    ],
)
def test_no_hint_proves_a_false_lemma(tmp_path, divided, how):
    lemmas = HIGH + define("later", HAS_LATER, how)
    _, said = prove(tmp_path, lemmas, "--no-cache", "--json", "--obligation=later")
    assert list_failures(read_answer(said)[1]["later"]) == {"copy(Note)": "not inductive"}
    assert divided


def test_the_cases_of_an_induction_are_certified(tmp_path, divided):
    how = "induction=lambda m: m.stamp, cases=lambda m: [m.stamp.number < 0]"
    backed = "m.is_good or any(n.stamp < m.stamp and not n.is_good for n in self.notes)"
    lemmas = define("backed", f"all({backed} for m in self.notes)")
    lemmas += define("good", "all(m.is_good for m in self.notes)", how)
    code, said = prove(tmp_path, lemmas, "--no-cache", "--certify=out")
    assert (code, max(divided)) == (0, 2), said


@pytest.mark.parametrize(
    ("claim", "how", "problem"),
    [
        (HAS_EARLIER, "cases=[True]", "has a `cases` that is not a lambda"),
        (HAS_EARLIER, "cases=lambda m: m.is_good", "has `cases` that are no list of conditions"),
        (HAS_EARLIER, "cases=lambda x: [x.is_good]", "has no variable x in its outermost `all`"),
        (HAS_EARLIER, "witness=lambda m: m.stamp", "has a `witness` that is no dict"),
        (HAS_EARLIER, 'witness=lambda m: {"j": 1}', 'use as its keys some of: "k", "n"'),
        (HAS_EARLIER, 'witness=lambda m: {"k": m.site}', "site"),
        (FROM_MINUS_ONE, PREVIOUS, "write the `any` in the lemma itself"),
        ("True", CASES, "has `cases` or a `witness`, but is not one `all`"),
    ],
)
def test_a_malformed_hint_is_refused(tmp_path, claim, how, problem):
    code, said = prove(tmp_path, define("wrong", claim, how), protocol=RELAY)
    assert (code not in (0, 12, 14), problem in " ".join(said.split())) == (True, True), said
