"""The stage of `check` that tests progress on a clock."""

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.runs.options import Options
from ballotproof.model_check.runs.plans.stage import Passed, Refuted, Turn
from ballotproof.model_check.runs.stages.recovery import run
from ballotproof.model_check.runs.variant_checks import recovery
from ballotproof.model_check.runs.variant_checks.subject import Subject
from ballotproof.model_check.support.time_limit import Deadline

WITH_OBSERVER = """from dataclasses import replace
from ballotproof import Cluster, Node, Sort
from ballotproof.spec.nodes import raft

class ObserverId(Sort, prefix="o"): ...

class Observer(Node[ObserverId, int, raft.Applied]):
    def on_message(self, sender: ObserverId, message: int) -> None:
        pass

class Server(raft.Raft):
    def on_append_reply(self, sender: raft.Id, m: raft.AppendReply) -> None:
        if {condition}:
            super().on_append_reply(sender, m)

class Group(raft.RaftCluster, Cluster[Server, Observer]): ...

MODELS = [replace(m := raft.MODELS[1], protocol=Group, sizes={{**m.sizes, ObserverId: 1}})]
"""


@pytest.mark.parametrize(("condition", "stalls"), [("True", False), ("m.success", True)])
def test_the_goal_of_a_base_is_tested_beside_a_further_role(tmp_path, condition, stalls):
    file = tmp_path / f"observed_{stalls}.py"
    file.write_text(WITH_OBSERVER.format(condition=condition), "utf-8")
    found = Turn(Deadline(None), {})
    outcome = run(Subject(find_models(str(file)), Options(effort=0.5)), found)
    assert type(outcome) is (Refuted if stalls else Passed)
    said = "no stall in a timed simulation after faults, in 192 runs of 3, 4 and 5 nodes"
    assert found.covered == [said] * (not stalls)


@pytest.mark.parametrize("jobs", [1, 2])
@pytest.mark.parametrize("stalling", [(), (0,), (3, 1)])
def test_the_first_shard_that_stalls_decides_with_any_number_of_processes(jobs, stalling):
    def search(count, seed, _report):
        shard, given = divmod(seed, 1 << recovery.SEED_BITS)
        return (shard, given, count) if shard in stalling else None

    found = recovery.find_first_stall(search, 4 * recovery.RECOVERIES, 7, jobs)
    assert found == ((min(stalling), 7, recovery.RECOVERIES) if stalling else None)


def test_the_shards_have_all_recoveries_together():
    counts = []
    recovery.find_first_stall(lambda count, *_: counts.append(count), 601, 0, 1)
    assert counts == [200, 200, 201]
