"""`prove` tries the rules first, saves its guesses, and trusts no earlier answer after an edit."""

import json
import math
import re

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.induction.local.examples import find_example
from ballotproof.model_check.induction.local.facts import Fact, Subject
from ballotproof.model_check.induction.local.obligations import DEFINED
from ballotproof.model_check.induction.local.solver import Solver
from ballotproof.model_check.induction.validation import branches
from ballotproof.model_check.runs.proving.local_report import describe_failure
from ballotproof.model_check.runs.proving.refutation import MOST_CONTINUED_S, Refuter
from ballotproof.spec.lang.reflection_cache import caching_reflection
from ballotproof.spec.nodes import raft

from ....docs.command import run_here
from .attempts import COMMIT_RULES, attempt, begin, write

NOTICE = """
@record
class Notice:
    term: int
    stored: int


class Notices(Raft):
    def on_append_entries(self, sender: Id, m: AppendEntries) -> None:
        super().on_append_entries(sender, m)
        if m.term == self.current_term:
            self.send(sender, Notice(m.term, self.commit_index))

    def on_message(self, sender: Id, message: Message | Notice) -> None:
        if not isinstance(message, Notice):
            super().on_message(sender, message)
        elif message.term == self.current_term:
            self.highest = max(self.highest, message.stored)

    highest: int = 0


class Mine(RaftCluster, Cluster[Notices]):
    @invariant
    def highest_is_natural(self) -> bool:
        return all(self.nodes[s].highest >= LEAST for s in Id)
"""
SAVED = """
class Saved(Raft):
    saved: Durable[int] = 0

    def commit(self, index: int) -> None:
        super().commit(index)
        self.saved = max(self.saved, INDEX)

    def on_start(self) -> None:
        super().on_start()
        self.commit(min(self.saved, len(self.log)))
"""


def test_the_guesses_are_saved_and_prove_the_variant_again(tmp_path):
    file = write(tmp_path, SAVED.replace("INDEX", "self.commit_index"))
    code, said = run_here(["prove", file.name, "--write", "saved_facts.py", "--details"], tmp_path)
    assert code == 0, said
    assert "each handler obeys the rules" in said
    assert "of the contract: order, validity" in said
    assert "node.saved <= h." in (tmp_path / "saved_facts.py").read_text("utf-8")
    code, said = run_here(["prove", "saved_facts.py", "--lock", "--details"], tmp_path)
    assert code == 0, said
    assert " written" in said
    assert "a proof by the rules needs none" in said
    assert "--write" not in said


def test_an_invariant_of_the_variant_is_proved_with_the_others(tmp_path):
    file = write(tmp_path, NOTICE.replace("LEAST", "0"))
    code, said = run_here(["prove", file.name, "--json"], tmp_path)
    assert code == 0, said
    assert "highest_is_natural" in json.dumps(json.loads(said))


@pytest.mark.critical
def test_a_false_invariant_of_the_variant_is_not_proved(tmp_path):
    file = write(tmp_path, NOTICE.replace(">= LEAST", "<= 0"))
    is_proved, proof = attempt(file, samples=False)
    assert not is_proved
    assert proof.result.failure.goal == "highest_is_natural"
    assert run_here(["check", file.name], tmp_path)[0] == 12


@pytest.mark.critical
def test_the_cache_spares_the_solver_and_hides_no_edit(tmp_path_factory, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path_factory.mktemp("cache")))
    solved, solve = [], Solver._solve
    monkeypatch.setattr(Solver, "_solve", lambda *a: solved.append(1) or solve(*a))

    def prove(index):
        solved.clear()
        file = write(tmp_path_factory.mktemp("saved"), SAVED.replace("INDEX", index))
        return attempt(file, samples=False, cache=True)[0], len(solved)

    is_proved, cold = prove("self.commit_index")
    assert is_proved
    assert cold > 0
    assert prove("self.commit_index") == (True, 0)
    assert not prove("len(self.log)")[0]


def compare_branches(file, index, *, cache=True):
    write(file.parent, SAVED.replace("INDEX", index))
    with caching_reflection():
        return branches.compare_changed_branches(begin(file).subject.encoder, cache=cache)


@pytest.mark.critical
@pytest.mark.slow
def test_only_edited_handlers_are_compared_again_and_the_result_is_the_same(tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    file, labels, run = write(tmp_path, ""), [], branches._BranchSearch.run

    def note_labels(search, skipped):
        found = run(search, skipped)
        labels.append({x for action, name in search.branches for x in (action, *name)})
        return found

    monkeypatch.setattr(branches._BranchSearch, "run", note_labels)
    rare = "self.commit_index if len(Id) < 50 else 0"
    first = compare_branches(file, rare)
    assert len(first.missed) == 1
    assert compare_branches(file, rare) == first
    assert "RequestVote" in labels[0]
    assert not labels[1]
    compare_branches(file, f"({rare})")  # the same statements from another text
    assert "AppendEntries" in labels[2]
    assert "RequestVote" not in labels[2]
    edited = "self.commit_index if index > 1 else 0"
    assert compare_branches(file, edited) == compare_branches(file, edited, cache=False)


@pytest.mark.slow
def test_a_feature_that_the_rules_do_not_prove_ends_after_a_search(tmp_path, monkeypatch):
    monkeypatch.setattr(Refuter, "LAST_TURNS", 1)
    monkeypatch.setattr(Refuter, "check_models_briefly", lambda _: None)
    safe = SAVED.replace("(Raft)", "(Transfer)").replace("INDEX", "self.commit_index + 1")
    safe = safe.replace("min(self.saved, len(self.log))", "self.saved - 1")
    file = write(tmp_path, f"from ballotproof.spec.nodes.features import Transfer\n{safe}")
    code, said = run_here(["prove", file.name], tmp_path)
    assert code == ExitCode.INCONCLUSIVE, said
    assert "a restart may raise an error" in said
    assert "a short search has found no bug" in " ".join(said.split())


@pytest.mark.slow
def test_a_failure_names_the_rule_and_the_line(tmp_path):
    text = "class Eager(Raft):\n    def may_commit(self, index: int) -> bool:\n        return True"
    file = write(tmp_path, text)
    code, said = run_here(["prove", file.name], tmp_path)
    assert code == 12, said
    assert "the handler of AppendReply may break the rule quorum_commits" in said
    assert f"may_commit ({file.name}:" in said


@pytest.mark.slow
def test_the_search_goes_on_from_a_run_that_breaks_a_rule(tmp_path, monkeypatch):
    monkeypatch.delattr(Refuter, "continue_swarm_search")
    method = "def on_start(self) -> None:\n        super().on_start()\n        self.log = ()"
    file = write(tmp_path, f"class Forgets(Raft):\n    {method}")
    code, said = run_here(["prove", file.name], tmp_path)
    assert (code, "a restart may break the rule stored_entries_stay" in said) == (12, True), said


@pytest.mark.slow
@pytest.mark.parametrize("has_bug", [True, False])
def test_a_known_bug_ends_the_proof_at_the_first_fact_that_it_breaks(tmp_path, has_bug):
    file = write(tmp_path, "class Fickle(Raft):\n    voted_for: Id | None = None")
    with caching_reflection():
        proof = begin(file)
        assert not proof.prove(lambda _: None, lambda: has_bug)
        assert "a restart may break the fact vote_remembered" in describe_failure(proof).failure[0]
    assert ("vote_remembered" in proof.result.lost) != has_bug


@pytest.mark.slow
def test_a_commit_by_counting_is_proved_for_majorities(tmp_path):
    code, said = run_here(["prove", str(COMMIT_RULES / "rule_09.py"), "--details"], tmp_path)
    assert (code, "each handler obeys the rules" in said) == (0, True), said
    assert "Quorum means a majority" in " ".join(said.split())


@pytest.mark.slow
def test_other_seeds_are_tried(tmp_path):
    file = write(tmp_path, "class Mine(Raft): ...")
    code, said = run_here(["prove", file.name, "--seeds", "1", "--details"], tmp_path)
    assert (code, "each handler obeys the rules" in said) == (0, True), said
    assert re.search(r"with 1 other seeds: (\d+) of \1 obligations", said)


@pytest.mark.slow
def test_a_missing_fact_is_shown_by_a_value_that_only_it_excludes(tmp_path):
    text = SAVED.replace("INDEX", "self.commit_index + 1").replace("int] = 0", "int] = 1")
    text = text.replace("min(self.saved, len(self.log))", "self.saved - 1")
    is_proved, proof = attempt(write(tmp_path, text))
    assert not is_proved
    alive = [x for name, x in proof.facts.items() if name in proof.result.alive]
    found = find_example(proof.sampler, "restart, for errors", DEFINED, alive)
    node = found.step.before.nodes[found.step.arguments["node"]]
    assert (found.field, found.value) == ("saved", node.saved)
    assert node.saved - 1 > len(node.log)
    in_log = Fact(lambda _, x: x.saved - 1 <= len(x.log), Subject.NODE, proof.node)
    assert find_example(proof.sampler, "restart, for errors", DEFINED, [*alive, in_log]) is None


def test_a_continued_search_that_takes_too_long_leaves_the_failure_as_it_is(monkeypatch):
    limits = []

    def search(_, campaign, turns, most_s):
        limits.append(most_s)
        raise TimeoutError

    monkeypatch.setattr(Refuter, "_search_by_rounds", search)
    refuter = Refuter([], ("election_safety",), lambda _: math.inf, restarts=True, may_grow=True)
    assert refuter.continue_run(raft.MODELS[0], []) is None
    assert limits == [MOST_CONTINUED_S]
