"""A run that breaks an intermediate property is followed up, and is no fault by itself."""

import inspect
import itertools
import re
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof import Cluster
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds import campaign as plans
from ballotproof.model_check.rounds.campaign import Campaign, Shard
from ballotproof.model_check.rounds.confirmation import confirm
from ballotproof.model_check.rounds.intermediate import add_intermediate_properties
from ballotproof.model_check.rounds.simulator import Reading
from ballotproof.model_check.runs.variant_checks.near_misses import follow_near_misses
from ballotproof.spec.nodes import multi_paxos, paxos, raft, raft_members_snapshots

LATE_SNAPSHOT = Path(__file__).parents[2] / "data" / "stages" / "late_snapshot.py"
HEADER = "from ballotproof.spec.nodes import raft\nPROGRESS = False\n"


class Hasty(raft.Raft):
    """The leader commits alone. That is safe, since only the first term has an election."""

    def start_election(self) -> None:
        if self.current_term == 0:
            super().start_election()

    def is_commit_quorum(self, servers: frozenset[raft.Id]) -> bool:
        return True


class HastyCluster(raft.RaftCluster, Cluster[Hasty]): ...


class Fragile(Hasty):
    def is_election_quorum(self, servers: frozenset[raft.Id]) -> bool:
        """Only the intermediate properties ask a follower."""
        return 1 // len(self.votes) >= 0 and super().is_election_quorum(servers)


class FragileCluster(raft.RaftCluster, Cluster[Fragile]): ...


class ClashingCluster(raft.RaftCluster):
    def holds_entry(self) -> bool:
        return True


def sample(model, work=30_000):
    campaign = Campaign([model], is_translated=True, watches=True)
    shard = Shard(0, 3, 0, work, 0, tries_takeovers=True)
    campaign.take_result(shard, campaign.search_shard(shard))
    assert (campaign.failing, campaign.sampling.fallback) == (None, "")
    assert campaign.program_of(0).watched
    return campaign


@pytest.mark.parametrize("base", [raft, raft_members_snapshots, paxos, multi_paxos])
def test_a_base_has_no_near_miss(base):
    assert sample(base.MODELS[1]).near_miss is None


def test_plain_python_confirms_a_near_miss():
    run = sample(replace(raft.MODELS[1], protocol=HastyCluster)).near_miss
    confirmed = confirm(add_intermediate_properties(run.model), Reading(True), run.script)
    assert confirmed.violation.name == run.violated == "committed_entry_stays_on_quorum"


def test_a_property_that_cannot_be_evaluated_is_no_error_of_the_variant():
    assert sample(replace(raft.MODELS[1], protocol=FragileCluster)).near_miss is None


def test_a_variant_keeps_its_own_names():
    assert add_intermediate_properties(replace(raft.MODELS[1], protocol=ClashingCluster)) is None


def test_a_complete_search_leads_to_the_late_snapshot():
    model = find_models(str(LATE_SNAPSHOT))[1].model
    campaign = Campaign([model], is_translated=True, watches=True)
    follow_near_misses(campaign, [0], 1)
    assert campaign.confirm_failure().failure.violation.name == "state_machine_safety"


def test_a_pass_answers_early_and_mentions_its_near_miss(tmp_path, monkeypatch):
    monkeypatch.setattr(plans, "FIRST_ANSWER", 0.2)
    (file := tmp_path / "one_term.py").write_text(HEADER + inspect.getsource(Hasty), "utf-8")
    result = CliRunner().invoke(
        main, ["check", str(file), "--jobs", "1", "--effort", "0.05", "--details"]
    )
    first, *rest = result.output.splitlines()
    assert result.exit_code == 0, result.output
    assert re.fullmatch(r"so far: no bug was found in [\d,]+ sampled runs .*goes on", first)
    replay = next(
        b for a, b in itertools.pairwise(rest) if "a run breaks the helper invariant" in a
    )
    assert "violate nothing" in CliRunner().invoke(main, replay.split()[3:]).output
