"""The search by rounds finds deep bugs, raises no false alarm, and repeats itself."""

import os
import subprocess
import sys
from functools import partial

import pytest

from ballotproof import Cluster, Durable, Model, Node, TotalOrder, invariant
from ballotproof.model_check.answers.replay import replay
from ballotproof.model_check.native.step.compiled_node import compile_steps
from ballotproof.model_check.rounds.campaign import Campaign, Shard, search_by_rounds
from ballotproof.model_check.rounds.confirmation import confirm
from ballotproof.model_check.rounds.instances import Growth
from ballotproof.model_check.rounds.scripts import format_script, parse_script, play, write_script
from ballotproof.model_check.rounds.search import RoundSearch
from ballotproof.model_check.rounds.simulator import Reading, simulating
from ballotproof.model_check.sweep.sampled_runs import spread_over_processes
from ballotproof.spec.nodes import abd, lease, paxos, raft

from .deep_bugs import MODELS

BUGS = {x.name: x for x in MODELS}
BASES = {
    "raft": raft.MODELS[1], "register": raft.MODELS[3], "paxos": paxos.MODELS[1],
    "abd": abd.MODELS[1], "lease": lease.MODELS[1],
}  # fmt: skip


@pytest.mark.parametrize(
    ("bug", "name", "least_nodes"),
    [
        ("Figure8", "state_machine_safety", 3),
        ("Counting", None, 4),
        ("LastReport", "agreement", 3),
        ("ReusedBallot", "agreement", 3),
        ("NoWriteBack", "linearizable", 3),
        ("ShortPromise", "one_holder", 3),
        ("StaleMatch", "state_machine_safety", 3),
        ("StaleReply", "state_machine_safety", 3),
    ],
)
def test_a_deep_bug_is_found_and_its_run_is_real(bug, name, least_nodes):
    run = search_by_rounds(BUGS[bug], is_translated=True).failure
    assert name in (None, run.violation.name)
    assert max(run.model.sizes.values()) >= least_nodes
    assert run.exceeded == []
    replayed = replay(run.model, run.behaviour)
    assert replayed.is_valid
    assert run.violation.name in [x.name for x in replayed.violations]
    script = parse_script(run.script)
    assert confirm(run.model, Reading(True), script).behaviour == run.behaviour
    with simulating(run.model, Reading(True)) as simulator:
        assert play(simulator, script[:-1], thorough=True).failure is None


@pytest.mark.parametrize("base", BASES)
def test_a_base_raises_no_alarm(base):
    sampling = search_by_rounds(BASES[base], is_translated=True, effort=0.03)
    assert sampling.failure is None
    assert sampling.nodes == {3, 4, 5, 6, 7}
    assert (sampling.fallback, sampling.validated > 0) == ("", True)


@pytest.mark.parametrize("base", BASES)
def test_the_text_of_a_random_run_gives_the_same_steps(base):
    with simulating(Growth(BASES[base]).for_sampling(4, 2), Reading(True)) as simulator:
        search, steps = RoundSearch(simulator, 0, compile_steps(BASES[base])), 0
        assert search.run(2_000) is None
        for trail in search.continue_rare_runs(10, 5):
            text = format_script(write_script(simulator, trail))
            assert play(simulator, parse_script(text)).trail == trail
            steps += len(trail)
    assert steps > 100


def test_a_seed_gives_the_same_search_in_any_process():
    code = (
        "from ballotproof.model_check.rounds.campaign import search_by_rounds as s;"
        "from ballotproof.spec.nodes.raft import MODELS;"
        "print(s(MODELS[1], is_translated=True, seed=7, effort=0.05).steps)"
    )
    environment = os.environ | {"PYTHONHASHSEED": "5"}
    other = subprocess.check_output([sys.executable, "-c", code], env=environment)
    campaign = Campaign([BASES["raft"]], is_translated=True, seed=7)
    assert campaign.run(0.05, partial(spread_over_processes, 2)).steps == int(other)


def test_untranslated_code_is_sampled_on_tables():
    sampling = search_by_rounds(BUGS["LastReport"], is_translated=False)
    assert (sampling.failure.violation.name, sampling.validated) == ("agreement", 0)


class Replica(TotalOrder): ...


class Rotating(Node[Replica, int, int]):
    view: Durable[int] = 0

    def on_request(self, request: bool) -> None:
        self.view += 1
        self.send(sorted(Replica)[self.view % len(Replica)], self.view)

    def on_message(self, sender: Replica, message: int) -> None:
        self.output(message)


class Views(Cluster[Rotating]):
    @invariant
    def one_leader_per_view(self) -> bool:
        return all(a == b for a, v in self.outputs for b, w in self.outputs if v == w)


def test_takeovers_end_although_a_node_outputs_a_counter():
    model = Model(name="views", protocol=Views, sizes={Replica: 3})
    shard = Shard(0, 3, 0, 800_000, 0, tries_takeovers=True)
    result = Campaign([model], is_translated=True).search_shard(shard)
    assert (result.script, result.fallback) == (None, "")
    assert 16 < result.longest < 300
