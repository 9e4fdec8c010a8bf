"""The deep search of `bound`: its rounds are behaviours, and what is reported of its findings.

No test depends on timing: the deep search gets all its turns before the exact search goes on.
"""

import json
import random

import pytest
from click.testing import CliRunner

from ballotproof.model_check.backends.circuit import deep_search
from ballotproof.model_check.backends.circuit.action_encoder import ActionEncoder
from ballotproof.model_check.backends.circuit.circuit import Circuit
from ballotproof.model_check.backends.circuit.serial_unroll import SerialUnrolling
from ballotproof.model_check.backends.circuit.solver import SatAnswer, Z3Solver
from ballotproof.model_check.backends.circuit.step_sample import StepSample
from ballotproof.model_check.backends.circuit.unroll import Unrolling
from ballotproof.model_check.checking import deep_search_schedule
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.discovery.system_loading import load_system_and_properties
from ballotproof.model_check.explore.search import Path
from ballotproof.model_check.passes.inline import inline

BUG = "broken.paxos_own_value/3-acceptors-2-ballots"  # 12 steps


@pytest.fixture(autouse=True)
def deep_search_goes_first(monkeypatch):
    monkeypatch.setattr(deep_search, "ATTEMPTS", 1)
    monkeypatch.setattr(deep_search, "SHORTENING_S", 1e6)
    for name in "HEAD_START_S", "QUICK_S":
        monkeypatch.setattr(deep_search_schedule, name, -1e6)


def bound(*arguments):
    result = CliRunner().invoke(main, ["bound", *arguments])
    return result.exit_code, " ".join(result.output.split())


@pytest.mark.parametrize(
    "name", ["paxos_forgotten_vote", "raft_no_step_down", "logless_no_overlap"]
)
def test_every_solution_is_a_behaviour(name):
    system, _ = load_system_and_properties(find_models(f"broken.{name}")[0].model)
    spec, solver = inline(system.spec), Z3Solver(Circuit())
    sample = StepSample(system, ActionEncoder(spec, system.codec, Circuit()), system.initial(), 12)
    sample.extend(100)
    unrolling = SerialUnrolling(spec, system.codec, solver, ())
    for _ in range(2):
        unrolling.unroll_round(sample.causal_order(), sample.domains)
    length = unrolling.takes_at_most(7), unrolling.takes_at_most(6) ^ 1
    replayed = 0
    for wanted in random.Random(0).sample(unrolling.choices, 15):
        if solver.solve(wanted.selector, *length) is SatAnswer.SATISFIABLE:
            paths = [Path(state) for state in system.initial()]
            for x in (x for x in unrolling.choices if solver.is_true(x.selector)):
                longer = (p.extended_by_action(system, x.action, x.arguments) for p in paths)
                paths = [p for p in longer if p and system.is_within_constraints(p.last)]
            assert {len(p.steps) for p in paths} == {7}
            replayed += 1
    assert replayed >= 5


def test_any_reports_a_counterexample_within_the_bound():
    code, output = bound(BUG, "--steps", "12", "--any", "--json")
    (answer,) = json.loads(output)["models"]
    assert (code, answer["violations"][0]["steps"]) == (0, 12)
    assert answer["search"].endswith("not proved shortest")


def test_a_counterexample_beyond_the_bound_is_not_reported():
    code, output = bound(BUG, "--steps", "11", "--any")
    assert code == 0
    assert output.startswith("holds")


def test_the_first_counterexample_is_announced_and_a_shortest_one_reported():
    _, output = bound(BUG, "--steps", "20")
    notice, report = output.split("; looking for a shorter counterexample (Ctrl-C shows this one)")
    assert notice.startswith("agreement violated in ")
    assert "violated in 12 steps" in report
    assert "shorter" not in report


@pytest.mark.parametrize("limit", [TimeoutError, MemoryError, KeyboardInterrupt])
def test_a_limit_keeps_the_counterexample(limit, monkeypatch):
    unroll_step = Unrolling.unroll_step

    def stop_at_the_fourth_step(self):
        if len(self.layers) == 4:
            raise limit
        return unroll_step(self)

    monkeypatch.setattr(Unrolling, "unroll_step", stop_at_the_fourth_step)
    _, output = bound(BUG, "--steps", "20", "--time", "1h")
    assert "Bug found in OwnValue: agreement violated in 12 steps" in output
    assert "a shorter counterexample may exist, but none within 3 steps" in output
