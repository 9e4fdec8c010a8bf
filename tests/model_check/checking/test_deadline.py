"""The time limit and Ctrl-C end every stage of a check, and never leave a green verdict.

A stage is replaced by one that does not end, so that no test depends on how long one takes.
"""

import json
import time
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking import bound, coverage
from ballotproof.model_check.checking import check as checking
from ballotproof.model_check.checking.languages import base
from ballotproof.model_check.commands import run_models
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.search import (
    Exploration,
    Limits,
    SimulationSettings,
    StopReason,
)
from ballotproof.model_check.frontend import read
from ballotproof.model_check.native.tla.search.cross_check import SearchCrossCheck
from ballotproof.model_check.support.time_limit import run_until
from ballotproof.model_check.tla.evaluate import work_budget
from ballotproof.model_check.tla.syntax import parse

COUNTER = """
from ballotproof import *

class Counter(Protocol):
    n: int

    def init(self) -> None:
        self.n = 0

    @action
    def step(self) -> None:
        if self.n > 7:
            self.n = 0
        self.n = (self.n + 1) % 6

    @invariant
    def small(self) -> bool:
        return self.n < 6

MODELS = [Model(name="six", protocol=Counter)]
"""
MODULE = """---- MODULE M ----
EXTENDS Naturals VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 6
===="""
PACKAGE = "ballotproof.model_check"


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("counter.py").write_text(COUNTER)
    Path("M.tla").write_text(MODULE)
    Path("M.cfg").write_text("INIT Init NEXT Next")


def run(words):
    return CliRunner().invoke(main, words.split())


def never_end(*_, **__):
    while True:
        time.sleep(0.001)


def interrupt(*_, **__):
    raise KeyboardInterrupt


def time_out(*_, **__):
    raise TimeoutError


@pytest.mark.parametrize(
    ("target", "stage"),
    [
        ("M.tla", "tla.syntax.parse.run_parser"),
        ("M.tla", "checking.languages.tla.find_false_assumption"),
        ("M.tla", "checking.languages.tla_search.TlaSystem"),
        ("counter.py", "frontend.read._translate_protocol"),
    ],
)
def test_the_time_limit_ends_a_stage_before_the_search(target, stage, monkeypatch):
    monkeypatch.setattr(base, "GRACE_S", 0)
    monkeypatch.setattr(f"{PACKAGE}.{stage}", never_end)
    result = run(f"check {target} --time 0.1 --details")
    assert result.exit_code == 20, result.output
    assert result.stdout.startswith("unknown: stopped at the time limit")


def test_the_time_limit_ends_the_import_of_a_file(monkeypatch):
    monkeypatch.setattr(run_models, "GRACE_S", 0)
    Path("endless.py").write_text(f"{COUNTER}\nwhile True:\n    pass\n")
    said = "unknown: stopped at the time limit in the import of endless.py; raise --time\n"
    assert run("check endless.py --time 0.05").stdout == said
    assert json.loads(run("check endless.py --time 0.05 --json").stdout)["exit_code"] == 20


@pytest.mark.critical
def test_a_search_whose_validation_runs_out_of_time_does_not_hold(monkeypatch):
    validate = checking._validate

    def validate_at_the_limit(loaded, found):
        loaded.plan.deadline.at_s = time.monotonic()
        validate(loaded, found)

    monkeypatch.setattr(base, "GRACE_S", 0.01)
    monkeypatch.setattr(checking, "_validate", validate_at_the_limit)
    monkeypatch.setattr(f"{PACKAGE}.validation.search.validate_search", never_end)
    result = run("check counter.py --time 1h")
    assert result.exit_code == 20
    assert "before the search was validated" in result.stdout
    assert "6 states" in result.stdout


@pytest.mark.critical
def test_nor_does_a_native_search_of_a_module(monkeypatch):
    def run_out_of_time():
        raise work_budget.DeadlineReached

    monkeypatch.setattr(f"{PACKAGE}.native.tla.search.cross_check.check_deadline", run_out_of_time)
    result = run("check M.tla --engine native --time 1h")
    assert result.exit_code == 20
    assert "before the search was validated" in result.stdout
    assert "6 states" in result.stdout


def test_ctrl_c_during_validation_reports_the_search(monkeypatch):
    within = SearchCrossCheck.within_time_limit
    monkeypatch.setattr(SearchCrossCheck, "within_time_limit", lambda x, _: within(x, lambda: True))
    monkeypatch.setattr(f"{PACKAGE}.validation.search.validate_search", interrupt)
    for target in ("counter.py", "M.tla --engine native"):
        result = run(f"check {target}")
        assert result.exit_code == 130
        assert "6 states" in result.stdout


def test_the_time_limit_ends_the_translation_for_bound(monkeypatch):
    monkeypatch.setattr(base, "GRACE_S", 0)
    monkeypatch.setattr(read, "_translate_protocol", never_end)
    result = run("bound counter.py --time 0.1")
    assert result.exit_code == 20
    assert result.stdout.startswith("unknown: stopped at the time limit")


def test_ctrl_c_in_bound_reports_the_validated_depth(monkeypatch):
    solve = bound.bounded_model_check

    def solve_two_steps(*given, report, **settings):
        solve(*given, report=lambda x: report(x) or (x.steps == 2 and interrupt()), **settings)

    monkeypatch.setattr(bound, "bounded_model_check", solve_two_steps)
    result = run("bound counter.py --steps 9")
    assert result.exit_code == 130
    assert result.stdout.startswith("unknown: interrupted")
    assert "at most 2 steps" in result.stdout
    monkeypatch.setattr(bound, "validate_circuit_by_random_walks", time_out)
    result = run("bound counter.py --steps 9")
    assert (result.exit_code, "at most 0 steps" in result.stdout) == (130, True)


@pytest.mark.critical
def test_ctrl_c_before_a_proof_is_validated_reports_it_as_open(monkeypatch):
    monkeypatch.setattr(
        f"{PACKAGE}.runs.proving.prove.cross_check_encodings_with_python", interrupt
    )
    result = run("prove voting raft.election --no-cache")
    assert result.exit_code == 130
    assert "is not proved, and not refuted: interrupted" in result.stdout.splitlines()[0]
    assert "raft.election" not in result.stdout
    answer = json.loads(run("prove voting --json --no-cache").stdout)
    assert [(x["proved"], x["exit_code"]) for x in answer["proofs"]] == [(False, 130)]
    assert run("prove voting --certify certificates").exit_code == 130


def test_short_walks_do_not_depend_on_the_compiler(monkeypatch):
    def run_out_of_time(*_, **__):
        return Exploration(stopped=StopReason.TIME)

    monkeypatch.setattr(f"{PACKAGE}.native.search.simulation.simulate_by_swarm", run_out_of_time)
    walks, limits = SimulationSettings(seed=1, number=SimulationSettings.MANY), Limits(seconds=2)
    evidence = checking.simulate(find_models("counter.py")[0].model, walks, limits=limits).evidence
    assert (evidence.engine, evidence.states) == ("interpret", 6)


def test_work_that_swallows_the_exception_has_still_run_out_of_time():
    def swallow():
        try:
            never_end()
        except BaseException:
            return "done"

    with pytest.raises(TimeoutError):
        run_until(0.01, swallow, TimeoutError)
    assert run_until(1e9, lambda: "done", TimeoutError) == "done"


def test_an_interrupt_stops_tree_sitter_between_chunks(monkeypatch):
    class Source(bytes):
        def __getitem__(self, part):
            return interrupt() if part.start > 20 else bytes(self)[part]

    monkeypatch.setattr(parse, "CHUNK_BYTES", 8)
    with pytest.raises(KeyboardInterrupt):
        parse.run_parser(Source(MODULE.encode()))
    assert not parse.run_parser(MODULE.encode()).root_node.has_error


def test_a_check_translates_its_protocol_once(monkeypatch):
    calls, translate = [], read._translate_with_inference
    monkeypatch.setattr(
        read, "_translate_with_inference", lambda *x, **k: calls.append(x) or translate(*x, **k)
    )
    assert "is never reached" in run("check counter.py").output
    assert len(calls) == 1


def test_the_advice_on_an_unreached_line_has_a_budget(monkeypatch):
    """Every larger instance has endlessly many states, and none reaches the line."""
    text = COUNTER.replace("n: int", "n: int\n    most = Const[int]()").replace("> 7", "< 0")
    text = text.replace("% 6", "% 6 if self.most == 1 else self.n + 1")
    Path("endless.py").write_text(text.replace("=Counter", '=Counter, constants={"most": 1}'))
    states, successors = [], coverage.InstrumentedInterpreter.successors
    monkeypatch.setattr(
        coverage.InstrumentedInterpreter,
        "successors",
        lambda *x: states.append(x) or successors(*x),
    )
    assert "`self.n = 0` is never reached" in run("check endless.py").output
    assert 0 < len(states) <= coverage.ADVICE_STEPS // 2
