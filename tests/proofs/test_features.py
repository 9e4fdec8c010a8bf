"""Raft's features, members and snapshots are proved by the rules, and no bug of theirs is."""

from dataclasses import replace

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.scenarios import Scenario
from ballotproof.spec.nodes import features
from ballotproof.spec.nodes.raft import Command, Id

from ..docs.command import run_here
from ..model_check.induction.local.attempts import attempt, write
from .production_runs import leave_two_behind, lose_unwritten_entry, read_at_old_leader

PROVED = [
    *(f"nodes.raft_{x}" for x in ("snapshots", "members", "members_snapshots")),
    *(getattr(features, x).__module__.removeprefix("ballotproof.spec.") for x in features.__all__),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    "target",
    [pytest.param(x, marks=() if x.endswith("pre_vote") else pytest.mark.nightly) for x in PROVED],
)
def test_a_feature_is_proved(target, tmp_path):
    code, said = run_here(["prove", target, "--all", "--jobs=1", "--details"], tmp_path)
    assert (code, "each handler obeys the rules" in said) == (0, True), said


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("base", ["Transfer", "ProductionRaft"])
def test_a_lease_is_proved_beside_other_features(base, tmp_path):
    text = f"from ballotproof.spec.nodes.features import LeaseReads, {base}\n"
    is_proved, proof = attempt(write(tmp_path, f"{text}class Mine(LeaseReads, {base}): ..."))
    assert is_proved
    assert not proof.result.lost


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("target", PROVED)
def test_a_feature_is_certified(target, tmp_path):
    code, said = run_here(["prove", target, "--certify=out", "--jobs=1"], tmp_path)
    assert (code, "certified: " in said) == (0, True), said


@pytest.mark.parametrize(
    "line",
    [
        "from ballotproof.proofs.nodes.features.pre_vote import PreVoteLemmas",
        "from ballotproof.proofs.nodes.raft_members import MembersLemmas",
        "from ballotproof.proofs.nodes import raft_snapshots",
    ],
)
def test_a_proof_that_extends_the_lemmas_of_a_feature_gets_the_command_that_renews_it(
    line, tmp_path
):
    (tmp_path / "polls.py").write_text("class Polls: ...\n", "utf-8")
    (tmp_path / "saved.py").write_text(f"{line}\nfrom polls import Polls\n", "utf-8")
    code, said = run_here(["prove", "saved.py"], tmp_path)
    assert code == 65
    assert "`ballotproof prove polls.py --write saved.py --force`" in " ".join(said.split())


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize(
    "bug",
    [
        *("pre_vote_forgets_vote", "pipelining_late_batch", "snapshot_chunks_mixed"),
        *("read_index_too_early", "lease_reads_forgotten_promise"),
        "joint_consensus_left_at_election",
    ],
)
def test_the_solver_alone_refuses_a_bug(bug):
    assert not attempt(f"broken.features.{bug}", samples=False)[0]


PRODUCTION_WITH = """
from ballotproof.spec.nodes.features import ProductionRaft


class Changed(ProductionRaft):
    {method}
"""
PRODUCTION_BUGS = {
    "def has_stored(self, server: Id, index: int) -> bool:\n"
    "        return server == self.me or self.match_index[server] >= index": (
        lose_unwritten_entry, 1, "state_machine_safety",
    ),
    "def may_leave_joint(self) -> bool:\n        return True": (
        leave_two_behind, 3, "state_machine_safety",
    ),
    "def is_confirmed(self, servers: frozenset[Id]) -> bool:\n"
    "        return 2 * len(servers) > len(Id)": (read_at_old_leader, 3, "linearizable"),
}  # fmt: skip
"""For each faulty method: a run, its servers, and what it breaks."""


def list_violated(file, play, servers, claim):
    model = find_models(str(file))[0].model
    with Scenario(replace(model, sizes={Id: servers, Command: 1}, properties=[claim])) as run:
        return {x for _ in play(run) for x in run.violated}


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("method", PRODUCTION_BUGS, ids=lambda x: x[4 : x.index("(")])
def test_a_bug_in_the_production_raft_is_not_proved_and_fails_in_a_run(method, tmp_path):
    file = write(tmp_path, PRODUCTION_WITH.format(method=method))
    assert list_violated(file, *PRODUCTION_BUGS[method]) == {PRODUCTION_BUGS[method][-1]}
    assert not attempt(file)[0]


@pytest.mark.slow
@pytest.mark.nightly
def test_without_a_bug_no_run_fails(tmp_path):
    file = write(tmp_path, PRODUCTION_WITH.format(method="pass"))
    assert not any(list_violated(file, *x) for x in PRODUCTION_BUGS.values())
