"""A fact that a variant breaks is guessed again with an exception."""

import re
import shutil

import pytest

from ballotproof.model_check.runs.proving.local_report import describe_failure, describe_proof

from ....affected import ROOT
from ....docs.command import run_here
from .attempts import TRIALS, attempt, write

LATER = TRIALS / "later_variants"
ERASES = LATER / "seen_paxos" / "commit_erases_vote.py"


def test_an_exception_is_saved_and_proves_the_variant_again(tmp_path):
    shutil.copy(ERASES, tmp_path)
    code, said = run_here(["prove", ERASES.name, "--write", "erases_facts.py"], tmp_path)
    assert code == 0, said
    saved = (tmp_path / "erases_facts.py").read_text("utf-8")
    assert "if node.committed is not None:\n        return True\n" in saved
    code, said = run_here(["prove", "erases_facts.py", "--certify", "out", "--details"], tmp_path)
    assert (code, "guessed" in said) == (0, False), said


@pytest.mark.critical
def test_an_exception_does_not_excuse_a_forgotten_vote(tmp_path):
    """This acceptor goes on answering after it has erased its vote."""
    old = "elif self.committed is not None and isinstance(message, (Prepare, Accept)):"
    text = ERASES.read_text("utf-8")
    assert old in text
    (file := tmp_path / "erases_early.py").write_text(text.replace(old, "elif False:"), "utf-8")
    is_proved, proof = attempt(file, samples=False)
    assert not is_proved
    assert "vote_is_remembered_unless_committed" in proof.facts
    assert proof.result.failure.list_chain()[0].goal == "vote_is_remembered"
    assert run_here(["check", file.name], tmp_path)[0] == 12


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "guess"),
    [
        ("seen_raft/unstored_vote", "vote_remembered_unless_boot_term_reaches_current_term"),
        ("seen_raft/pending_conf_index", "pending_conf_index_is_after_changes"),
        ("seen_paxos/all_learn", "latest_key_latest_item_ballot_has_voted"),
        ("unseen_paxos/fetched_value", "best_binds_own_ballot_unless_not_is_fetching"),
        ("seen_paxos/decisions_in_promise", "promises_are_counted_outside_chosen"),
    ],
)
def test_a_variant_needs_no_written_fact(name, guess):
    is_proved, proof = attempt(LATER / f"{name}.py")
    assert is_proved, describe_failure(proof).failure
    assert guess in describe_proof(proof).guessed


def test_the_report_names_the_step_that_breaks_an_exception(tmp_path):
    text = ERASES.read_text("utf-8") + "\n    def on_start(self) -> None:\n"
    text += "        if self.round == 400:\n            self.committed = None\n"
    (file := tmp_path / "erases_twice.py").write_text(text, "utf-8")
    is_proved, proof = attempt(file)
    assert not is_proved
    assert (
        "that step keeps `node.committed is not None or vote_is_remembered(h, node)`, "
        "but a restart may break it"
    ) in describe_failure(proof).failure


@pytest.mark.parametrize(
    ("name", "guess"),
    [
        ("fetched_value", "promise_is_never_sent of Promise"),
        ("local_promise_first", "ballot_is_new_unless_no_round"),  # a fact reads all ballots
    ],
)
def test_a_guess_completes_the_written_facts(name, guess):
    is_proved, proof = attempt(LATER / "unseen_paxos" / f"{name}_facts.py")
    assert is_proved, describe_failure(proof).failure
    assert guess in describe_proof(proof).guessed


@pytest.mark.slow
def test_a_follower_may_commit_by_the_term_of_its_last_entry():
    is_proved, proof = attempt(LATER / "unseen_raft" / "commit_point_gossip_facts.py")
    assert is_proved, describe_failure(proof).failure


def test_the_fact_of_the_manual_about_a_cluster_is_proved(tmp_path):
    page = (ROOT / "docs" / "reference" / "raft_rules.md").read_text("utf-8")
    (fact,) = (x for x in re.findall(r"(?s)```python\n(.*?)```", page) if "@fact" in x)
    is_proved, proof = attempt(write(tmp_path, f"class Mine(Raft): ...\n{fact}"))
    assert is_proved
    assert "answers_are_not_ahead" in proof.result.alive


@pytest.mark.slow
def test_a_loop_without_a_formula_is_named():
    is_proved, proof = attempt(LATER / "seen_paxos" / "ranged_acks_facts.py")
    assert not is_proved
    assert "has no formula, so the proof forgets" in "\n".join(describe_failure(proof).failure)


@pytest.mark.slow
def test_a_part_of_a_false_fact_is_kept():
    """The handler of the batch also has a loop that calls another handler."""
    is_proved, proof = attempt(LATER / "seen_paxos" / "batched_accepts_facts.py")
    assert is_proved, describe_failure(proof).failure
    assert "waiting_batch_is_proposed_part_2" in describe_proof(proof).guessed


@pytest.mark.slow
def test_a_fact_that_the_rules_do_not_keep_is_proved_of_the_cluster_and_saved(tmp_path):
    shutil.copy(TRIALS / "paxos_variants" / "commit_index_facts.py", tmp_path / "commits.py")
    code, said = run_here(["prove", "commits.py", "--write", "saved_commits.py"], tmp_path)
    assert code == 0, said
    assert "in cluster.sent if isinstance(m, Commit)" in (tmp_path / "saved_commits.py").read_text(
        "utf-8"
    )
    code, said = run_here(["prove", "saved_commits.py", "--details"], tmp_path)
    assert (code, "guessed" in said) == (0, False), said


@pytest.mark.slow
@pytest.mark.critical
def test_a_guess_does_not_replace_a_written_fact_of_its_name(tmp_path):
    """The proofs of the written one would then count for the guess."""
    text = (TRIALS / "paxos_variants" / "commit_index_facts.py").read_text("utf-8")
    name = "committed_proposals_have_won_of_commit_in_cluster"
    text += f"@fact\ndef {name}(h: History, cluster: MultiPaxosCluster) -> bool:\n    return True\n"
    (file := tmp_path / "namesake.py").write_text(text, "utf-8")
    is_proved, proof = attempt(file)
    assert (is_proved, proof.facts[name].is_guess) == (False, False)
