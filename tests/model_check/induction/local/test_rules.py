"""Safe variants obey the rules. An unsafe one breaks a rule or a fact, for the solver alone too."""

import pytest

from ballotproof.model_check.runs.proving.local_report import describe_failure, describe_proof

from ....docs.command import run_here
from .attempts import COMMIT_RULES, TRIALS, VARIANTS, attempt, write

SIX = {
    "saved_commit": "restart",
    "light_heartbeat": "Heartbeat",
    "snapshot_offer": "",
    "early_read": "",
    "endorsed_transfer": "",
    "auto_joint": "",
}
UNSAFE = {
    "old terms are counted": (
        "def may_commit(self, index: int) -> bool:\n        return True",
        "quorum_commits",
    ),
    "logs are not compared": (
        "def is_up_to_date(self, m: RequestVote) -> bool:\n        return True",
        "",
    ),
    "a leader commits alone": (
        "def is_commit_quorum(self, servers: frozenset[Id]) -> bool:\n        return True",
        "sound quorums",
    ),
    "a vote is forgotten": (
        "def on_start(self) -> None:\n        super().on_start()\n        self.voted_for = None",
        "",
    ),
    "a term is forgotten": (
        "def on_start(self) -> None:\n        super().on_start()\n        self.current_term = 0",
        "terms_rise",
    ),
    "an entry is forgotten": (
        "def on_start(self) -> None:\n        super().on_start()\n        self.log = self.log[:-1]",
        "stored_entries_stay",
    ),
}


@pytest.mark.critical
@pytest.mark.parametrize("name", UNSAFE)
def test_the_solver_alone_refuses_an_unsafe_variant(name, tmp_path):
    method, rule = UNSAFE[name]
    file = write(tmp_path, f"class Unsafe(Raft):\n    {method}\n")
    is_proved, proof = attempt(file, samples=False)
    assert not is_proved
    assert rule in ("", *(x.goal for x in proof.result.failure.list_chain()))
    assert run_here(["check", file.name], tmp_path)[0] == 12


COUNTS = """
from ballotproof import Majorities

class Counts(Raft):
    def advance_commit(self, index: int) -> None:
        if ({count}) * 2 {test} len(Id) and self.may_commit(index):
            self.commit(index)

class Mine(RaftCluster, Cluster[Counts]):
    assumed_quorums = Majorities(Quorum)
"""
OTHERS = "sum(1 for s in Id if s != self.me and self.match_index[s] >= index)"


@pytest.mark.critical
@pytest.mark.parametrize(
    ("count", "test", "is_safe"),
    [
        (f"1 + {OTHERS}", ">", True),
        (f"1 + {OTHERS}", ">=", False),
        (f"2 + {OTHERS}", ">", False),
        ("1 + sum(self.match_index[s] >= index for s in Id)", ">", False),
    ],
    ids=["majority", "half", "one too many", "the leader twice"],
)
def test_a_count_must_be_a_majority(count, test, is_safe, tmp_path):
    file = write(tmp_path, COUNTS.format(count=count, test=test))
    is_proved, proof = attempt(file, samples=False)
    assert is_proved == is_safe
    assert is_safe or proof.result.failure.goal == "quorum_commits"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "is_safe"),
    [
        ("raft_variants/resume_leader_facts", True),
        ("raft_variants/resume_leader_bug", False),
        ("paxos_variants/consecutive", True),
        ("paxos_variants/consecutive_bug", False),
    ],
)
def test_a_rule_has_its_exception_and_no_more(name, is_safe):
    """`make trials` shows a failing run of each bug."""
    assert attempt(TRIALS / f"{name}.py", samples=False)[0] == is_safe


@pytest.mark.slow
@pytest.mark.parametrize("number", range(2, 11))
def test_a_commit_rule_in_another_style_obeys_the_rules(number, tmp_path):
    code, said = run_here(
        ["prove", str(COMMIT_RULES / f"rule_{number:02}.py"), "--details"], tmp_path
    )
    assert (code, "each handler obeys the rules" in said) == (0, True), said


@pytest.mark.slow
@pytest.mark.parametrize("name", SIX)
def test_a_variant_of_the_features_needs_no_written_fact(name):
    is_proved, proof = attempt(VARIANTS / f"{name}.py")
    assert is_proved, describe_failure(proof).failure
    assert describe_proof(proof).written == ()


@pytest.mark.slow
@pytest.mark.critical
@pytest.mark.parametrize("name", SIX)
def test_its_twin_is_not_proved(name):
    """`make trials` shows a failing run of each."""
    is_proved, proof = attempt(VARIANTS / f"{name}_bug.py", samples=False)
    assert not is_proved
    assert SIX[name] in proof.result.failure.list_chain()[0].context.name


@pytest.mark.slow
@pytest.mark.nightly("ProductionRaft")
@pytest.mark.parametrize("base", ["LeaseReads", "ProductionRaft"])
def test_the_calls_of_a_feature_are_linearizable(base, tmp_path):
    text = f"from ballotproof.spec.nodes.features import {base}\nclass Mine({base}): ..."
    is_proved, proof = attempt(write(tmp_path, text))
    assert is_proved, describe_failure(proof).failure
    assert ("any state", "linearizable") in proof.result.cores
