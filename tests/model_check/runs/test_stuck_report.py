"""A proof that is stopped keeps its counts, and names the lemma and handler that are stuck."""

import math
import re
import shlex
import subprocess
import sys
from itertools import count

import pytest

from ballotproof.model_check.induction.argument.prover import ArgumentProver
from ballotproof.model_check.induction.argument.search import ProofSearch
from ballotproof.model_check.induction.solving.prover import Prover
from ballotproof.model_check.induction.solving.results import ProverSettings
from ballotproof.model_check.runs.proving import tally

from ...docs.command import run_here
from ..induction.argument.drafts import RELAY, define, list_failures, prove, read_answer

LOW = define("low", "all(m.stamp.number >= -1 for m in self.notes)")
GAPLESS = define("never_one", "all(m.stamp.number != 1 for m in self.notes)")
LAST = define("named", "all(any(n.name == m.name for n in self.notes) for m in self.notes)")


def stop_at(monkeypatch, lemma, handler, error):
    """Raise the error in the search for this lemma and handler."""
    answer = ArgumentProver._answer_queries

    def stop(*_, **options):
        raise error

    def answer_or_stop(self, obligation, *others):
        if obligation.name == f"{handler}/{lemma}":
            monkeypatch.setattr(ProofSearch, "run", stop)
        return answer(self, obligation, *others)

    monkeypatch.setattr(ArgumentProver, "_answer_queries", answer_or_stop)


def read_counts(said):
    proved, total, rest = re.search(r"(\d+) of (\d+) proof obligations proved; (.*)", said).groups()
    counts = {"proved": int(proved)} | {k: int(x) for x, k in re.findall(r"(\d+) ([a-z ]+)", rest)}
    assert sum(counts.values()) == int(total)
    return counts


@pytest.mark.parametrize(("error", "code"), [(TimeoutError, 14), (KeyboardInterrupt, 130)])
def test_a_stalled_proof_begins_with_its_lemma_and_a_remedy(tmp_path, monkeypatch, error, code):
    with monkeypatch.context() as patch:
        patch.setattr(tally, "STALL_S", 0)
        patch.setattr(tally, "STALL_SHARE", 0)
        stop_at(patch, "low", "copy", error)
        status, said = prove(tmp_path, LOW + LAST, "--no-cache")
    _, stuck, remedy, *_, command = said.splitlines()
    assert (status, "larger --time" in said, "let it finish" in said) == (code, False, False)
    assert stuck.startswith("  stuck: low is undecided for copy(Note) (")
    assert remedy.startswith("  remedy: look for a missing lemma")
    counts = read_counts(said)
    assert (counts["undecided"], counts["proved"] >= 2, counts["not tried"] >= 3) == (1, True, True)
    assert "1 of 1 proof obligation proved" in run_here(shlex.split(command)[1:], tmp_path)[1]


def test_more_time_is_advised_only_while_a_proof_advances(tmp_path, monkeypatch):
    monkeypatch.setattr(tally, "STALL_S", 1e9)
    stop_at(monkeypatch, "low", "copy", KeyboardInterrupt)
    said = prove(tmp_path, LOW, "--no-cache")[1]
    assert ("stuck" in said, said.splitlines()[-1]) == (
        False,
        "  next: run this again, and let it finish",
    )


def test_ctrl_c_after_the_last_obligation_keeps_the_counts(tmp_path, monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(
        "ballotproof.model_check.runs.stages.proof.warn_of_vacuous_proof", interrupt
    )
    code, said = prove(tmp_path, LOW)
    assert (code, bool(re.search(r" (\d+) of \1 proof obligations proved", said))) == (130, True)


def test_a_counterexample_comes_before_what_was_running(tmp_path, monkeypatch):
    stop_at(monkeypatch, "low", "copy", TimeoutError)
    said = prove(tmp_path, GAPLESS + LOW, "--no-cache")[1]
    assert said.splitlines()[1].startswith("  stuck: never_one is not inductive for copy(Note)")
    assert [read_counts(said)[x] for x in ("refuted", "undecided")] == [1, 1]


@pytest.mark.critical
def test_a_proof_that_is_late_at_any_point_is_no_pass_and_counts_all(tmp_path, monkeypatch, sample):
    seen = set()
    for last in range(0, 40, 13 if sample else 3):
        looks = count()
        is_late = property(lambda _, looks=looks, last=last: next(looks) >= last)
        monkeypatch.setattr(ProverSettings, "is_late", is_late)
        code, said = prove(tmp_path, LOW + LAST, "--no-cache")
        counts = read_counts(said)
        assert (code, "refuted" in counts) == (14, False), said
        seen.add(counts["proved"])
    assert len(seen) > 2


@pytest.mark.parametrize("error", [TimeoutError, KeyboardInterrupt])
def test_a_proof_without_lemmas_keeps_its_counts(tmp_path, monkeypatch, error):
    attempt = Prover.prove_obligation

    def stop_at_copy(self, obligation, among=None):
        if obligation.name == "copy/goal":
            raise error
        return attempt(self, obligation, among)

    monkeypatch.setattr(Prover, "prove_obligation", stop_at_copy)
    (tmp_path / "bare.py").write_text(RELAY, "utf-8")
    counts = read_counts(run_here(["prove", "bare.py", "--jobs=1", "--no-cache"], tmp_path)[1])
    assert (counts["proved"] >= 2, counts["undecided"]) == (True, 1)


@pytest.mark.skipif(sys.platform == "win32", reason="needs fork")
def test_a_solver_that_has_to_be_killed_loses_no_counts(tmp_path):
    stuck = """
from ballotproof.model_check.cli import main
from ballotproof.model_check.induction.argument.search import ProofSearch
from ballotproof.model_check.runs.proving import tally
from ballotproof.model_check.support.supervision import tell_supervisor
tally.STALL_S, tally.STALL_SHARE, run = 0, 0, ProofSearch.run
def run_or_hang(self, **options):
    if self._own == "named":
        tell_supervisor(time_s=0.1)
        sum(range(10**12))
    return run(self, **options)
ProofSearch.run = run_or_hang
main()
"""
    prove(tmp_path, LOW + LAST, "--obligation", "init/low")
    words = [sys.executable, "-c", stuck, "prove", "relay.py", "--jobs=1", "--no-cache"]
    done = subprocess.run(words, capture_output=True, text=True, check=False, cwd=tmp_path)
    assert (done.returncode, read_counts(done.stdout)["proved"] >= 3) == (14, True)
    assert "  stuck: named is undecided for " in done.stdout
    assert "larger --time" not in done.stdout


@pytest.mark.critical
def test_each_obligation_gets_a_short_try_and_then_the_same_answer(tmp_path, monkeypatch):
    """With one unit of resources nothing is decided, so each obligation uses up a share of -1."""
    answer, order, answers = ArgumentProver._answer_queries, [], []

    def note(self, obligation, *others):
        order.append((self._share, not self._is_brief))
        return answer(self, obligation, *others)

    monkeypatch.setattr(ArgumentProver, "_answer_queries", note)
    for share in (math.inf, -1):
        order.clear()
        monkeypatch.setattr(ArgumentProver, "SHARE", share)
        code, said = prove(tmp_path, LOW + LAST, "--no-cache", "--json", "--resources=1")
        answers.append((code, {k: list_failures(x) for k, x in read_answer(said)[1].items()}))
    assert (order == sorted(order), len(set(order))) == (True, 3)
    assert (answers[0], answers[1][0]) == (answers[1], 14)


@pytest.mark.critical
def test_a_search_that_has_raised_an_error_starts_again(tmp_path, monkeypatch):
    """It must not take the subgoals that it has never seen for proved."""
    run, subgoals = ProofSearch.run, ProofSearch._list_hard_subgoals

    def fail_once(self):
        monkeypatch.setattr(ProofSearch, "_list_hard_subgoals", subgoals)
        raise TimeoutError

    def run_twice(self, **options):
        monkeypatch.setattr(ProofSearch, "_list_hard_subgoals", fail_once)
        try:
            return run(self, **options)
        except TimeoutError:
            return run(self, **options)

    monkeypatch.setattr(ProofSearch, "run", run_twice)
    rows = read_answer(prove(tmp_path, GAPLESS, "--no-cache", "--json")[1])[1]
    assert list_failures(rows["never_one"]) == {"copy(Note)": "not inductive"}


@pytest.mark.parametrize(
    ("name", "tried"),
    [
        ("copy(Note)/low", "copy/low"),
        ("copy(Note)", "copy/low"),
        ("any state/same", "any state/same"),
        ("any state", "any state/same"),
    ],
)
def test_each_name_in_a_report_selects_its_obligation(tmp_path, name, tried):
    same = define("same", "all(m.stamp.number > -2 for m in self.notes)", 'follows_from=["low"]')
    proof = read_answer(
        prove(tmp_path, LOW + same, "--no-cache", "--json", "--obligation", name)[1]
    )[0]
    assert {x["name"]: x["status"] for x in proof["conditions"]}[tried] == "proved"


def test_an_obligation_of_a_protocol_without_a_proof_can_be_selected(tmp_path):
    (tmp_path / "bare.py").write_text(RELAY, "utf-8")
    code, said = run_here(["prove", "bare.py", "--obligation", "copy/goal"], tmp_path)
    assert (code, "1 of 1 proof obligation proved" in said) == (14, True)
