"""The search by rounds finds deep bugs, raises no false alarm, and repeats itself."""

import os
import subprocess
import sys
from functools import partial
from random import Random

import pytest

from ballotproof.model_check.answers.replay import replay
from ballotproof.model_check.rounds.campaign import Campaign, search_by_rounds
from ballotproof.model_check.rounds.columns import Columns
from ballotproof.model_check.rounds.confirmation import confirm
from ballotproof.model_check.rounds.instances import Growth
from ballotproof.model_check.rounds.runs import Runner
from ballotproof.model_check.rounds.scripts import format_script, parse_script, play, write_script
from ballotproof.model_check.rounds.simulator import Reading, simulating
from ballotproof.model_check.sweep.sampled_runs import spread_over_processes
from ballotproof.spec.nodes import abd, lease, paxos, raft

from .deep_bugs import MODELS

BUGS = {x.name: x for x in MODELS}
BASES = {
    "raft": raft.MODELS[1], "register": raft.MODELS[3], "paxos": paxos.MODELS[1],
    "abd": abd.MODELS[1], "lease": lease.MODELS[1],
}  # fmt: skip
DEEPEST = [pytest.mark.slow, pytest.mark.nightly]


@pytest.mark.sampled(1, "ShortPromise-one_holder-3")
@pytest.mark.parametrize(
    ("bug", "name", "least_nodes"),
    [
        ("Figure8", "state_machine_safety", 3),
        ("Counting", None, 4),
        ("LastReport", "agreement", 3),
        pytest.param("ReusedBallot", "agreement", 3, marks=DEEPEST),
        ("NoWriteBack", "linearizable", 3),
        ("ShortPromise", "one_holder", 3),
        pytest.param("StaleMatch", "state_machine_safety", 4, marks=DEEPEST),
        pytest.param("StaleReply", "state_machine_safety", 4, marks=DEEPEST),
    ],
)
def test_a_deep_bug_is_found_and_its_run_is_real(bug, name, least_nodes):
    run = search_by_rounds(BUGS[bug], is_translated=True, effort=2).failure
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


@pytest.mark.sampled(1)
@pytest.mark.parametrize("base", BASES)
def test_a_base_raises_no_alarm(base):
    sampling = search_by_rounds(BASES[base], is_translated=True, effort=0.03)
    assert sampling.failure is None
    assert sampling.nodes == {3, 4, 5, 6, 7}


@pytest.mark.parametrize("base", BASES)
def test_the_text_of_a_random_run_gives_the_same_steps(base):
    with simulating(Growth(BASES[base]).for_sampling(4, 2), Reading(True)) as simulator:
        runner, steps = Runner(simulator, Columns(simulator), Random(0)), 0
        for _ in range(10):
            runner.resume(runner.initial)
            for _ in range(10):
                runner.play_round()
            text = format_script(write_script(simulator, runner.trail))
            assert play(simulator, parse_script(text)).trail == runner.trail
            steps += len(runner.trail)
    assert steps > 100


@pytest.mark.costly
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


def test_untranslated_code_gets_as_many_runs():
    translated, plain = (
        search_by_rounds(BASES["paxos"], is_translated=x, effort=0.02).runs for x in (True, False)
    )
    assert plain > 0.9 * translated
