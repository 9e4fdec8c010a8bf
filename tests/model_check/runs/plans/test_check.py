"""A bug that `check` has found reaches the user, whatever else happens and wherever it is asked."""

import json
import shutil
import subprocess
import sys
from itertools import count
from pathlib import Path
from random import Random

import pytest
from click.testing import CliRunner

from ballotproof import check, verify
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.nodes.history_fields import only_adds_history
from ballotproof.model_check.rounds import campaign
from ballotproof.model_check.runs import compare

DATA = Path(__file__).parents[3] / "data" / "stages"
RUNS = "ballotproof.model_check.runs"
ELECTION = (DATA / "control.py").read_text("utf-8").partition("MODELS =")[0]
RELAY = (DATA / "stall_history.py").read_text("utf-8")
SAFE = ELECTION.replace("len(self.votes) >= 2", "2 * len(self.votes) > len(Id)")
numbers = count()


def model(nodes=2, twice=False, more=""):
    instance = f"sizes={{Id: {nodes}}}, constants={{'votes_twice': {twice}}}"
    return f"Model(name='m{next(numbers)}', protocol=Election, {instance}, {more})"


def write(text, *models):
    listed = f"\nMODELS = [{', '.join(models)}]\n" if models else ""
    (file := Path(f"planned_{next(numbers)}.py")).write_text(text + listed, "utf-8")
    return str(file)


def run(*words):
    result = CliRunner().invoke(main, [*words, "--jobs", "1"])
    return result.exit_code, result.output


def raising(error):
    def stop(*_, **__):
        raise error

    return stop


@pytest.fixture(autouse=True)
def _in_a_new_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


HISTORY = """
    asked: frozenset[Id]

    def init(self) -> None:
        super().init()
        self.asked = frozenset()

    @action
    def request(self, node: Id, request: Ask) -> None:
        super().request(node, request)
        self.asked |= {node}
"""
WITNESS = """
    @invariant
    def some_vote_is_missing(self) -> bool:
        return len(Id) != 3 or any(self.nodes[n].voted_for is None for n in Id)
"""


@pytest.mark.critical
@pytest.mark.parametrize("seed", range(24))
def test_no_harmless_change_turns_a_refuted_file_green(seed, monkeypatch):
    """The election is unsafe from four nodes on. With a majority it is safe, but stalls."""
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.05")
    rng, code = Random(seed), 12 + seed % 2
    text, models = ELECTION if code == 12 else SAFE, [model()]
    changes = rng.sample(["model", "control", "witness", "history", "output", "file"], 3)
    if "model" in changes:
        models.append(model(1))
    if "control" in changes:
        models.append(model(2, True, "expect=Violated('one_leader')"))
    if "witness" in changes:
        text += WITNESS
        models.append(model(3, more="expect=Violated('some_vote_is_missing')"))
    if "history" in changes:
        text += HISTORY
    if "output" in changes:
        text = text.replace("self.output(True)", "self.output(True); self.output(False)")
    if "file" in changes:
        text = f"from {Path(write(text)).stem} import *\n"
    rng.shuffle(models)
    file = write(text + ("\nPROGRESS = 'output'" if code == 13 else ""), *models)
    entry = ["check", "check --json", "ci --no-cache", "api"][seed // 2 % 4]
    if entry == "api":
        assert code in [check(x.model, threads=1).exit_code for x in find_models(file)], changes
    else:
        result, out = run(*entry.split(), file)
        assert result == code, (changes, out)


@pytest.mark.critical
@pytest.mark.parametrize(
    ("error", "code"), [(TimeoutError, 12), (KeyboardInterrupt, 130), (KeyError, 70)]
)
@pytest.mark.parametrize("flags", ["--strict", "--json"])
def test_a_run_is_reported_although_its_shortening_stops(monkeypatch, error, code, flags):
    monkeypatch.setattr(campaign, "shrink", raising(error))
    result, out = run("check", write(ELECTION, model()), flags)
    assert (result, "violated" in out) == (code, True), out


def test_so_is_a_stall(monkeypatch):
    monkeypatch.setattr("ballotproof.impl.refine.recovery.variants.shorten", raising(TimeoutError))
    assert run("check", write(RELAY), "--effort", "0.3")[0] == 13


STUCK = """
import os, signal
from ballotproof.model_check.cli import main
from ballotproof.model_check.rounds import campaign
from ballotproof.model_check.support.supervision import tell_supervisor
signal.signal(signal.SIGINT, signal.default_int_handler)
top = os.getpid()
def loop_in_c(*_):
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    {stop}
    sum(range(10**13))
campaign.shrink = loop_in_c
main()
"""


@pytest.mark.slow
@pytest.mark.parametrize("command", ["check", "ci"])
@pytest.mark.parametrize(
    ("stop", "code"), [("tell_supervisor(time_s=0.1)", 12), ("os.kill(top, signal.SIGINT)", 130)]
)
def test_a_process_that_is_killed_has_told_of_its_bug(command, stop, code):
    words = ["-c", STUCK.format(stop=stop), command, write(ELECTION, model())]
    done = subprocess.run([sys.executable, *words], capture_output=True, text=True, check=False)
    out = done.stdout + done.stderr
    assert (done.returncode, "one_leader violated in a sampled run" in out) == (code, True), out
    assert run(*out.partition("to replay: ballotproof ")[2].splitlines()[0].split())[0] == 12


@pytest.mark.critical
@pytest.mark.parametrize(
    "stage", ["sampling", "recovery", "written_models", "larger_searches", "progress"]
)
def test_a_fault_in_a_stage_fails_at_each_entry_point(monkeypatch, stage):
    file = write(SAFE, model(2, True, "expect=Violated('one_leader')"), model())
    for error in (KeyError, TimeoutError):
        monkeypatch.setattr(f"{RUNS}.stages.{stage}.run", raising(error))
        wanted = 70 if error is KeyError else 14 if stage == "written_models" else 20
        assert [run(x, file)[0] for x in ("check", "ci")] == [wanted] * 2


def test_a_test_that_cannot_run_is_a_gap_in_every_report():
    text = RELAY.replace("super().request(", "require(len(self.asked) < 9); super().request(")
    file, said = write(text), "the stage `recovery` could not run"
    for words in ("check", "check --json", "check --quiet", "ci"):
        result, out = run(*words.split(), file)
        assert (result, said in out) == (15, True), out
    with pytest.raises(AssertionError, match=said):
        verify(find_models(file)[0].model)
    assert run("check", write(f"{text}\nPROGRESS = False"), "--strict")[0] == 0


@pytest.mark.parametrize(
    ("line", "is_history"),
    [
        ("if node in Id: self.asked = frozenset()", True),
        ("require(not self.asked)", False),
        ("if self.asked: return", False),
        ("self.nodes[node].is_ready = True", False),
        ("self.restart(node)", False),
        ("node = min(Id)", False),
        ("super().request(node, request)", False),
    ],
)
def test_an_override_that_does_more_than_record_is_no_history(line, is_history):
    file = write(RELAY.replace("super().request(", f"{line}\n        super().request("))
    assert only_adds_history(find_models(file)[0].model.protocol) == is_history


@pytest.mark.slow
def test_a_clause_that_no_monitor_fits_is_a_warning():
    text = "from ballotproof.spec.nodes.raft import Raft\nPROGRESS = False\n"
    text += "class Mine(Raft):\n    misapplied: bool = False\n"
    code, out = run("check", write(text))
    assert (code, "gap: order was not checked: no monitor fits" in out) == (15, True), out


def test_verify_samples_on_the_given_nodes():
    deep = (
        ELECTION
        + "    @constraint\n    def few(self) -> bool:\n        return len(self.sent) < 2\n"
    )
    (found,) = find_models(write(deep, model()))
    (nodes,) = found.model.sizes
    assert check(found.model, {nodes: 3}, grow=True).counterexample is None
    assert check(found.model, {nodes: 4}).counterexample is None
    with pytest.raises(AssertionError, match="one_leader violated"):
        verify(found.model, {nodes: 4})


@pytest.mark.parametrize(
    "line",
    [
        "if len(self.votes) > {n}:\n                self.votes |= {{sender}}",
        "self.votes = self.votes | {{sender}} if len(self.votes) > {n} else self.votes",
        "if len(self.votes) > {n}:\n                self.output(True)",
    ],
    ids=["statement", "operand", "call"],
)
def test_a_line_is_unused_only_if_no_model_or_sample_reaches_it(line):
    def judge(n, *words, sizes=(2, 2)):
        text = SAFE.replace("if 2 * len", line.format(n=n) + "\n            if 2 * len")
        text += "    @assumption\n    def few(self) -> bool:\n        return len(Id) < 6\n"
        code, out = run(*words, write(text, *map(model, sizes)), "--strict")
        assert ("never reached" in out) == (code == 15), out
        return code

    assert (judge(2, "check"), judge(2, "ci"), judge(9, "check")) == (0, 0, 15)
    assert judge(2, "check", "--no-grow") == 15
    assert judge(2, "check", "--no-grow", sizes=(2, 3)) == 0


def test_a_pass_ends_with_what_it_shows_and_a_failure_with_its_cause():
    _, out = run("check", file := write(SAFE, model(), model(3)))
    said = " ".join(out.split())
    assert said.startswith("No bug found in Election. one_leader holds in every run on 3 nodes")
    assert said.endswith(f"`ballotproof prove {file}` looks for one")
    assert len(out.splitlines()) <= 5
    assert "orbit" not in out
    _, out = run("check", write(ELECTION, model()))
    assert out.startswith("Bug found in Election: one_leader violated in ")
    assert out.count("one_leader violated") == 1


def test_the_first_failure_is_written_after_the_verdict():
    file = write(ELECTION, model(), model(1))
    assert run("check", file, "--html", "run.html")[0] == 12
    assert "one_leader violated" in Path("run.html").read_text("utf-8")
    code, out = run("check", write(ELECTION, model()), "--figure", "run.html/run.svg")
    assert (code, out.index("one_leader violated") < out.index("run.svg")) == (64, True)


def test_an_interrupted_comparison_prints_its_finished_parts(monkeypatch):
    monkeypatch.setattr(compare, "_measure_costs", raising(KeyboardInterrupt))
    text = SAFE.replace("Election", "Base") + "class Election(Base): ...\n"
    code, out = run("compare", write(text, model()), "--no-proof", "--json")
    assert (code, len(json.loads(out)["instances"])) == (130, 1)


@pytest.mark.critical
def test_the_cache_sees_a_file_that_a_memoised_function_has_read(monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.1")  # a hundredth finds the bug only by luck
    shutil.copytree(DATA / "memo", ".", dirs_exist_ok=True)
    words = [sys.executable, "-m", "ballotproof", "ci", "election.py"]
    assert subprocess.run(words, check=False).returncode == 0
    Path("sizes.json").write_text(
        json.dumps(json.loads(Path("sizes.json").read_bytes()) | {"4": 2})
    )
    assert subprocess.run(words, check=False).returncode == 12


@pytest.mark.slow
@pytest.mark.nightly("figure8_control", "follower_commit", "open_dict")
@pytest.mark.parametrize(
    ("command", "name", "code", "said"),
    [
        pytest.param(*x, id=x[1])
        for x in [
            ("check", "figure8_control", 12, "state_machine_safety violated"),
            ("check", "crash_on_clock", 65, "in a run that ends with these steps"),
            ("ci", "stall_history", 13, "fail to output a new command"),
            ("check", "tie_history", 12, "state_machine_safety violated"),
            ("check --no-grow", "follower_commit", 0, "No bug found in "),
            ("prove", "open_dict", 14, "no_vote"),
        ]
    ],
)
def test_a_reported_input(monkeypatch, command, name, code, said):
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "1")
    result, out = run(*command.split(), write((DATA / f"{name}.py").read_text("utf-8")), "--strict")
    assert (result, said in out) == (code, True), out
