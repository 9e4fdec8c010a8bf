"""A model that is too large to finish, and the short turn of the written models."""

import json
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from ballotproof import verify
from ballotproof.model_check.answers.progress import Progress
from ballotproof.model_check.cli import main
from ballotproof.model_check.commands import run_models
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.cpu_limit import CpuLimit
from ballotproof.model_check.explore.search import LimitReached, SearchProgress
from ballotproof.model_check.rounds.campaign import Campaign, ShardResult
from ballotproof.model_check.runs import budgets, models
from ballotproof.model_check.runs.variant_checks.long_searches import LongSearchNotice
from ballotproof.model_check.support.stage_status import share_of_command
from ballotproof.spec.nodes import raft

COUNTERS = """
from ballotproof import *

class Node(Sort): ...

class Counters(Protocol):
    count: Map[Node, int]

    def init(self) -> None:
        self.count = fill(Node, 0)

    @action
    def add(self, n: Node) -> None:
        self.count[n] += 1

    @invariant
    def small(self) -> bool:
        return {claim}
{more}
MODELS = [Model(name="m", protocol=Counters, sizes={{Node: 4}}, expect={expect})]
"""
RAFT = """
from ballotproof import Model, NoViolationFound
from ballotproof.spec.nodes.raft import Command, Id, Raft, RequestVote

class Mine(Raft):
    def is_up_to_date(self, m: RequestVote) -> bool:
        return {rule}

MODELS = [
    Model(name="m", protocol=Mine, sizes={{Id: {nodes}, Command: 1}},
          constants={{"max_term": {terms}, "max_log": 1}}, expect={expect})
]
PROGRESS = False
"""
SAFE = "super().is_up_to_date(m) and m.term > 0"
ALWAYS = "all(self.count[n] >= 0 for n in Node)"
numbers = count()


def write(text):
    (file := Path(f"budget_{next(numbers)}.py")).write_text(text, "utf-8")
    return str(file)


def counters(claim=ALWAYS, expect="NoViolationFound()", more=""):
    return write(COUNTERS.format(claim=claim, expect=expect, more=more))


def run(*words):
    return CliRunner().invoke(main, [*words, "--jobs", "1"] if words[0] == "check" else words)


@pytest.fixture(autouse=True)
def _in_a_new_folder_with_little_effort(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.001")


def test_a_model_without_an_end_passes_and_is_not_said_to_hold():
    result = run("check", file := counters(), "--strict", "--details")
    assert result.exit_code == 0, result.output
    assert result.stdout.startswith("no violation found in a partial search for Node=4")
    assert "sampled: 2 random walks" in result.stdout
    assert "hold" not in result.stdout
    [entry] = json.loads(run("check", file, "--json").stdout)["models"]
    said = [entry[x] for x in ("verdict", "why", "as_expected", "complete", "states")]
    assert said == ["unknown", "budget of work", True, False, 2000]


def test_verify_and_other_sizes_keep_the_budget():
    assert verify(find_models(file := counters())[0].model).exit_code == 0
    assert run("check", file, "--size", "Node=5").exit_code == 0


@pytest.mark.critical
@pytest.mark.parametrize("most", [3, 60], ids=["by the search", "by a walk"])
def test_a_violation_still_fails(most):
    result = run("check", counters(f"sum(self.count[n] for n in Node) < {most}"))
    assert (result.exit_code, f"small violated in {most} steps" in result.stdout) == (12, True)


@pytest.mark.critical
@pytest.mark.parametrize("flags", [("--max-states", "50"), ("--steps", "2")])
def test_a_limit_of_the_user_is_no_pass(flags):
    assert run("check", counters(), *flags).exit_code in (14, 20)


@pytest.mark.critical
@pytest.mark.parametrize("kind", ["reachable", "eventually"])
def test_a_property_that_was_not_decided_fails_under_strict(kind):
    more = f"""
    @{kind}
    def far(self) -> bool:
        return all(self.count[n] > 999 for n in Node)
"""
    fair = 'NoViolationFound(), fairness=[weakly_fair(Counters.add, each="n")]'
    lax, strict = (run("check", counters(expect=fair, more=more), *x) for x in ((), ("--strict",)))
    assert (lax.exit_code, strict.exit_code) == (15 * (kind == "eventually"), 15)
    assert "far was not" in lax.output


def test_a_search_that_runs_out_of_time_names_the_line_that_accepts_it(monkeypatch):
    def stop(_, so_far):
        if so_far.states:
            raise KeyboardInterrupt

    monkeypatch.setattr(LongSearchNotice, "__call__", stop)
    result = run("check", counters(expect="None"))
    assert (result.exit_code, "expect=NoViolationFound()," in result.stdout) == (130, True)


def test_the_report_so_far_comes_once_when_the_budget_is_spent():
    reports = []
    notice = LongSearchNotice(
        raft.MODELS[1], reports.append, budgets.Budget(100, 10), ["sampled: 5 runs"]
    )
    for work in (99, 100, 101):
        notice(SearchProgress(states=77, work=work))
    before, given, after = (x.notice for x in reports)
    assert (before, after) == ("", "")
    assert all(x in given for x in ("77 states", "sampled: 5 runs", *budgets.TO_ACCEPT))


@pytest.mark.slow
def test_node_code_stops_at_the_same_state_each_time():
    file = write(RAFT.format(rule=SAFE, nodes=4, terms=3, expect="NoViolationFound()"))
    flags = "--json", "--effort", "0.02"
    first, second = (json.loads(run("check", file, *flags).stdout) for _ in range(2))
    assert (first["exit_code"], first["models"][0]["why"]) == (0, "budget of work")
    assert first["models"][0]["states"] == second["models"][0]["states"]
    assert "searched completely" not in json.dumps(first)


@pytest.fixture
def shards(monkeypatch):
    """The samples find nothing, and are only listed."""

    searched = []
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "1")
    monkeypatch.setattr(
        Campaign, "search_shard", lambda _, x: searched.append(x) or ShardResult(runs=1)
    )
    return searched


def test_a_written_model_that_fails_at_once_ends_the_sampling(shards, monkeypatch):
    searches, search = [], models.check
    monkeypatch.setattr(models, "check", lambda x, **k: searches.append(x) or search(x, **k))
    result = run(
        "check", write(RAFT.format(rule="True", nodes=3, terms=2, expect="None")), "--details"
    )
    assert (result.exit_code, len(shards), len(searches)) == (12, 2, 1)
    assert "\nfound: state_machine_safety violated in 16 steps in `m`" in result.stderr
    assert "  16  " in result.stdout


def test_a_short_turn_gives_the_result_of_an_ordinary_search(shards):
    file = write(RAFT.format(rule="True", nodes=3, terms=2, expect="None"))
    early, plain = (
        json.loads(run("check", file, "--json", *x).stdout) for x in ((), ["--no-grow"])
    )
    names = "verdict", "states", "transitions", "search", "violations", "exit_code"
    assert [early["models"][0][x] for x in names] == [plain["models"][0][x] for x in names]


def test_one_share_covers_all_stages_and_never_falls(monkeypatch):
    shown = []
    monkeypatch.setattr(
        Progress, "report_lazy_text_if_due", lambda _, x: shown.append((share_of_command(), x()))
    )
    run("check", write(RAFT.format(rule=SAFE, nodes=2, terms=1, expect="None")))
    shares = [x for x, _ in shown]
    assert (shares == sorted(shares), shares[0], shares[-1] > 0.35) == (True, 0, True)
    assert {"sampling", "contract"} <= {x for _, x in shown}


def test_without_a_target_the_protocols_of_the_folder_are_named(monkeypatch):
    """The shipped models are still checked, since a script may rely on that."""
    file, asked = counters(), []
    runner = SimpleNamespace(run=lambda: 0)
    monkeypatch.setattr(run_models, "ModelCommandRunner", lambda _, x: asked.append(x) or runner)
    result = run("check")
    assert (result.exit_code, [[*x.targets] for x in asked], result.stdout) == (0, [[]], "")
    assert f"to check yours: ballotproof check {file}" in result.stderr


def test_junit_tells_a_partial_search_from_a_complete_one():
    assert run("ci", counters(), "--junit", "out.xml", "--jobs", "1").exit_code == 0
    said = "<system-out>no violation found in a partial search</system-out>"
    assert said in Path("out.xml").read_text("utf-8")


def test_the_wait_after_a_failure_also_ends_within_the_first_state():
    CpuLimit(0)(SearchProgress())  # the model is still being read
    with pytest.raises(LimitReached):
        CpuLimit(0)(SearchProgress(states=0, work=5.0))


def test_a_subclass_of_the_library_for_programs_is_pointed_to_the_base():
    result = run("check", write("from ballotproof.paxos import Node\nclass Mine(Node): ...\n"))
    assert (result.exit_code, "ballotproof.spec.nodes.paxos" in result.stderr) == (65, True)
