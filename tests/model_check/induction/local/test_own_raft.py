"""A Raft that is written from scratch is proved by the rules, with a guessed or a written view."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.induction.replicated_log import runs
from ballotproof.model_check.runs.proving.local_proofs import RUNS
from ballotproof.model_check.runs.proving.refutation import Refuter
from ballotproof.spec.lang.reflection_cache import caching_reflection

from ..replicated_log.subjects import FEW_RUNS, SAVED, copy
from .attempts import begin

BY_RULES = "each handler obeys the rules"
VIEW = (SAVED / "figure_2_view.txt").read_text()
MARKED_VOTE = {
    "voted_for: Durable[Server | None] = None": "voted: Durable[bool] = False",
    "self.voted_for = self.me": "self.voted = True",
    "self.voted_for = None": "self.voted = False",
    "self.voted_for in (None, candidate)": "not self.voted",
    "self.voted_for = candidate": "self.voted = True",
}
NAMED_CANDIDATE = {
    "    last_log_term: int\n": "    last_log_term: int\n    candidate: Server\n",
    "self.term_at(last)))": "self.term_at(last), self.me))",
    "self.send(candidate, ": "self.send(m.candidate, ",
}


def prove(*arguments):
    return CliRunner().invoke(main, ["prove", *map(str, arguments), "--jobs=1", "--details"])


def write_figure_2(folder, edits=(), view=""):
    file = Path(copy("unseen_raft_figure2", folder))
    text = file.read_text() + view
    for old, new in dict(edits).items():
        assert old in text
        text = text.replace(old, new)
    file.write_text(text)
    return file


@pytest.fixture
def few_runs(monkeypatch):
    monkeypatch.setattr(runs, "PLAN", FEW_RUNS)
    monkeypatch.setattr(Refuter, "FIRST_TURNS", 0)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["unseen_raft_broadcast", "unseen_raft_noop", "raft_tla"])
def test_the_rules_prove_it_without_a_written_word(name, tmp_path):
    run = prove(copy(name, tmp_path))
    assert (run.exit_code, BY_RULES in run.stdout) == (0, True), run.output


def test_a_node_may_store_only_that_it_has_voted_and_answer_a_named_candidate(few_runs, tmp_path):
    run = prove(write_figure_2(tmp_path, MARKED_VOTE | NAMED_CANDIDATE))
    assert (run.exit_code, BY_RULES in run.stdout) == (0, True), run.output
    assert "def has_voted(self) -> bool:\n            return self.node.voted\n" in run.stdout


@pytest.mark.slow
def test_the_guessed_view_is_saved_and_certified(few_runs, tmp_path):
    saved = tmp_path / "saved_view.py"
    assert prove(write_figure_2(tmp_path), "--write", saved).exit_code == 0
    assert "class RaftServerView(LogView):" in saved.read_text()
    run = prove(saved, "--certify", tmp_path / "certificate")
    assert (run.exit_code, BY_RULES in run.stdout) == (0, True), run.output
    assert "certified" in run.stdout


@pytest.mark.critical
@pytest.mark.parametrize(
    ("old", "new", "broken"),
    [
        ("self.voted_for in (None, candidate) and ", "", "vote_remembered"),
        (" and up_to_date", "", "quorum_elects"),
        ("copies > len(Server) // 2", "copies >= len(Server) // 2", "quorum_commits"),
    ],
    ids=["two votes", "any log", "half commit"],
)
@caching_reflection()
def test_the_solver_alone_rejects_an_unsafe_edit(old, new, broken, tmp_path):
    """The runs are those of the safe code, so they show nothing of the bug."""
    safe = begin(write_figure_2(tmp_path, view=VIEW))
    refuted = safe.sampler.find_violations([*safe.facts.values()], RUNS)
    proof = begin(file := write_figure_2(tmp_path, {old: new}, VIEW))
    proof.sampler.find_violations = lambda *_: refuted
    assert not proof.prove(lambda _: None, lambda: True)
    assert proof.result.failure.goal == broken
    assert prove(file).exit_code == 12


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("def applies(", "def applied(", "View needs the method `applies`"),
        ("def vote(", "def voted(", "View needs the method `vote` or `has_voted`"),
        ("Sequence[Entry]", "Sequence[VoteResult]", "the class of the node's entries"),
        (" -> Sequence[Entry]", "", "needs an annotation such as `-> Sequence[Entry]`"),
    ],
)
def test_an_incomplete_view_is_refused(old, new, said, tmp_path):
    run = prove(write_figure_2(tmp_path, view=VIEW.replace(old, new)))
    assert (run.exit_code, said in " ".join(run.output.split())) == (64, True), run.output
