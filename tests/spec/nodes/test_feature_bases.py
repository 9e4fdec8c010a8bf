"""The bases with members, snapshots and slots: they combine, are proved, and run."""

import re
from pathlib import Path

import pytest

from ballotproof.running import LocalCluster
from ballotproof.spec.nodes import multi_paxos, raft, raft_members

from ...docs.command import run_here
from ...docs.pages import DOCS, saved_files, texts
from .test_bases import assert_conforms, first_answer

GUIDE = DOCS / "how_to" / "variant.md"
BASES = ["multi_paxos", "raft_members", "raft_snapshots", "raft_members_snapshots"]
THESIS, PRE_VOTE = (saved_files(GUIDE)[name] for name in ("thesis.py", "pre_vote.py"))
JOINT = (Path(__file__).parents[2] / "data" / "feature_bases" / "joint.py").read_text("utf-8")
ADDED = re.sub(r"(?m)^\+", "", texts(GUIDE, "diff")[0])
WITH_PRE_VOTE = PRE_VOTE + ADDED


@pytest.fixture(autouse=True)
def the_effort_of_users(monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "1")


def run_on(text, folder, *command):
    (folder / "mine.py").write_text(text, "utf-8")
    return run_here([*command, "mine.py", "--jobs", "1"], folder)


def test_the_bug_of_2015_is_found_beyond_the_models(tmp_path):
    code, said = run_on(THESIS, tmp_path, "check")
    assert (code, "this run goes beyond" in said) == (12, True), said
    assert re.search("(election|state_machine)_safety violated", said), said  # the bug breaks both


@pytest.mark.slow
@pytest.mark.nightly
def test_the_bug_of_2015_is_not_proved(tmp_path):
    code, said = run_on(THESIS, tmp_path, "prove")
    assert code == 12, said


@pytest.mark.slow
@pytest.mark.nightly
def test_joint_consensus_is_safe_and_makes_progress(tmp_path):
    code, said = run_on(JOINT, tmp_path, "check", "--details")
    assert (code, "progress holds" in said, "no stall" in said) == (0, True, True), said


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("text", [PRE_VOTE, WITH_PRE_VOTE], ids=["alone", "with both features"])
def test_the_pre_vote_of_the_manual_is_safe_and_makes_progress(text, tmp_path):
    code, said = run_on(text, tmp_path, "check", "--details")
    assert (code, "no stall" in said, "as plain Python" in said) == (0, True, False), said


def test_pre_vote_stalls_if_a_poll_does_not_spread_its_term(tmp_path):
    text = PRE_VOTE.replace("request.term - 1 > self.current_term", "False")
    code, said = run_on(text, tmp_path, "check")
    assert (code, "The nodes wait in these states" in said) == (13, True), said


def test_a_variant_passes_on_the_messages_of_a_feature_in_translated_code(tmp_path):
    _, said = run_on(WITH_PRE_VOTE, tmp_path, "check", "--no-grow", "--size", "Id=2", "--details")
    assert ("reduced" in said, "as plain Python" in said) == (True, False), said


def ask_until(cluster, request, names, is_wanted):
    """A request is answered by the node's next output, which may be about an earlier one."""
    return next(x for _ in range(50) if is_wanted(x := first_answer(cluster, request, names)))


def is_configuration(output):
    return output.get("entry", {}).get("is") == "Configuration"


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("base", BASES)
def test_three_processes_go_on_after_all_are_killed(base, tmp_path):
    submit = (multi_paxos if base == "multi_paxos" else raft).Submit
    with LocalCluster(f"nodes.{base}", 3, tmp_path / "data", trace=True, timeout=0.5) as cluster:
        ask_until(cluster, submit("c1"), cluster.names, lambda x: "c1" in str(x))
        names = ["s2", "s3"]
        if "members" in base:
            ask_until(cluster, raft_members.RemoveServer("s1"), cluster.names, is_configuration)
            ask_until(cluster, submit("c3"), names, lambda x: "c3" in str(x))
        cluster.kill(*cluster.names)
        cluster.start(*names)
        last = ask_until(cluster, submit("c2"), names, lambda x: "c2" in str(x))
    assert last.get("index", last.get("slot")) > 1
    assert_conforms(cluster, tmp_path)


TRACKED = Path(__file__).parents[2] / "data" / "base_bugs"
STALLS = ("empty_log_term", "learner_vote", "removed_leader")
BUGS = sorted(x.stem.removesuffix("_bug") for x in TRACKED.glob("*_bug.py"))
DEEPEST = ("pending_in_snapshot", "purged_config")


@pytest.mark.nightly(*STALLS, *DEEPEST)
@pytest.mark.slow
@pytest.mark.parametrize("name", BUGS)
def test_a_bug_from_a_tracker_is_found(name, tmp_path):
    text = (TRACKED / f"{name}_bug.py").read_text("utf-8")
    code, said = run_on(text, tmp_path, "check")
    assert code == (13 if name in STALLS else 12), said


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("name", ["late_snapshot", "empty_log_term"])
def test_a_fix_that_reads_the_snapshot_is_proved(name, tmp_path):
    code, said = run_on((TRACKED / f"{name}_fix.py").read_text("utf-8"), tmp_path, "prove")
    assert code == 0, said
