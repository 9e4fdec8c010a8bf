"""A variant that counts is proved for majorities, says so, and only where that is needed."""

from dataclasses import replace
from textwrap import indent

import pytest

from ballotproof import Majorities
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.argument.prover import ArgumentProver
from ballotproof.model_check.induction.inference.starting_proof import (
    build_starting_proof,
    with_overrides,
)
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.proof_scope import compute_proof_scope
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.stages import log_theorem, majorities
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.nodes.raft import Id, Quorum

from ...docs.command import run_here

FRAME = """
from dataclasses import replace
from ballotproof import *
from ballotproof import Cluster
from ballotproof.spec.nodes import raft
from ballotproof.spec.nodes.raft import Id, Quorum, Raft, RaftCluster

class Counting(Raft):
METHOD
"""
COMMIT = "def advance_commit(self, index: int) -> None:\n{}\n    if self.may_commit(n):\n        self.commit(n)"  # noqa: E501
RULES = {
    "median": """
xs = sorted(len(self.log) if s == self.me else self.match_index[s] for s in Id)
n = xs[(len(xs) - 1) // 2]""",
    "length of the dict": """
others = sum(1 for p, m in self.match_index.items() if p != self.me and m >= index)
n = index if others + 1 > len(self.match_index) / 2 else 0""",
    "walk among the peers": """
peers, n = [s for s in Id if s != self.me], self.commit_index
while n < len(self.log):
    if 1 + len([p for p in peers if self.match_index[p] > n]) < (len(peers) + 1) // 2 + 1:
        break
    n += 1""",
    "ayes against noes": """
ayes = {s for s in Id if s == self.me or self.match_index[s] >= index}
noes = {s for s in Id if s not in ayes}
n = index if len(ayes) > len(noes) else 0""",
    "least of the best": """
xs = sorted([len(self.log)] + [self.match_index[s] for s in Id if s != self.me], reverse=True)
n = min(xs[: len(Id) // 2 + 1])""",
}
WRONG = {
    "median": ("(len(xs) - 1) // 2", "len(xs) // 2"),
    "length of the dict": ("others + 1 >", "others + 1 >="),
    "walk among the peers": ("[p] > n", "[p] >= n"),
    "ayes against noes": ("> len(noes)", ">= len(noes)"),
    "least of the best": ("min(xs", "max(xs"),
}
STEERING = """
def on_timeout(self, timer: str) -> None:
    if self.role != raft.Role.LEADER or 2 * len(self.match_index) > len(Id):
        super().on_timeout(timer)"""
DICTATOR = """
class Led(RaftCluster, Cluster[Counting]): ...
MODELS = [replace(raft.MODELS[1], protocol=Led, quorums={Quorum: explicit({1})}, expect=None)]
"""


def write(folder, method, more=""):
    name = f"counting_{abs(hash((method, more)))}.py"
    (folder / name).write_text(FRAME.replace("METHOD", indent(method, "    ")) + more, "utf-8")
    return folder / name


def commit_by(rule):
    return COMMIT.format(indent(rule, "    "))


def start_with_majorities(file):
    models = [x.model for x in find_models(str(file))]
    start = build_starting_proof(models[0].protocol, models)
    return with_overrides(start, [majorities._declare_majorities(Quorum)])


def commits_what_a_quorum_has(file):
    conditions = generate_obligations(
        replace(start_with_majorities(file).proof, triggers="automatic")
    )
    prover = ArgumentProver(conditions, ProverSettings(thorough=False), {})
    results = prover.prove(conditions.select_obligations(["receive/decided_held"]))
    return results["receive/decided_held"].status.holds


@pytest.mark.parametrize("name", RULES)
def test_a_rule_commits_only_what_a_quorum_has(name, tmp_path):
    assert commits_what_a_quorum_has(write(tmp_path, commit_by(RULES[name])))


@pytest.mark.critical
@pytest.mark.parametrize("name", WRONG)
def test_a_rule_that_is_off_by_one_does_not(name, tmp_path):
    rule = RULES[name].replace(*WRONG[name])
    assert rule != RULES[name]
    assert not commits_what_a_quorum_has(write(tmp_path, commit_by(rule)))


@pytest.mark.critical
def test_the_scope_names_the_assumption(tmp_path):
    proof = start_with_majorities(write(tmp_path, commit_by(RULES["median"]))).proof
    assert compute_proof_scope(generate_obligations(proof)).assumptions == (
        "Quorum means a majority",
    )


@pytest.mark.critical
def test_a_model_with_other_quorums_is_refused(tmp_path):
    with pytest.raises(UsageError, match=r"declares `Majorities\(Quorum\)`, but the model"):
        start_with_majorities(write(tmp_path, commit_by(RULES["median"]), DICTATOR))


def test_only_quorums_can_be_majorities():
    with pytest.raises(UsageError, match=r"Majorities\(Id\) needs a subclass of QuorumOf"):
        Majorities(Id)


@pytest.mark.parametrize("case", ["steering", "other quorums"])
def test_the_stage_assumes_nothing_unless_it_may_and_must(case, tmp_path, monkeypatch):
    seen = []

    def stop(subject, _):
        seen.append([x.name for x in subject.start.overrides])
        raise KeyboardInterrupt

    monkeypatch.setattr(log_theorem, "run", stop)
    safe = DICTATOR.replace("explicit({1})", "at_least(3)")
    given = (STEERING,) if case == "steering" else (commit_by(RULES["median"]), safe)
    code, said = run_here(
        ["prove", write(tmp_path, *given).name, "--jobs=1", "--no-lock"], tmp_path
    )
    assert (code, seen) == (130, [[]]), said


@pytest.mark.slow
def test_a_median_is_proved_and_its_saved_proof_too(tmp_path):
    file = write(tmp_path, commit_by(RULES["median"]))
    code, said = run_here(
        ["prove", file.name, "--jobs=1", "--details", "--write", "saved.py"], tmp_path
    )
    assert code == 0, said
    assert "proved for every size if Quorum means a majority" in " ".join(said.split())
    assert "each handler obeys the rules" in said  # so the file has no class of lemmas
    code, said = run_here(["prove", "saved.py", "--jobs=1", "--details"], tmp_path)
    assert (code, "if Quorum means a majority" in " ".join(said.split())) == (0, True), said
