"""The grader accepts solutions of any design, and rejects faulty ones with a run that repeats."""

import json
import os
import re
import subprocess
import sys
from dataclasses import replace
from xml.etree import ElementTree

import pytest

from ballotproof.lab import grader
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.support.stage_status import showing_stages
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.execute import Execution

from .mistakes import HARMLESS, MISTAKES, SOLUTIONS, read_solution, write_mistake

CORRECT = sorted(x.stem for x in SOLUTIONS.glob("*.py"))


def grade(target, effort=1):
    (found,) = find_models(str(target))
    return found.model.grade(0, effort)


def command(folder, *words, **variables):
    words, env = [sys.executable, "-m", "ballotproof", *words], os.environ | variables
    return subprocess.run(words, cwd=folder, env=env, capture_output=True, text=True, check=False)


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("name", [*CORRECT, *HARMLESS])
def test_a_correct_solution_passes(name, tmp_path):
    target = write_mistake(name, tmp_path) if name in HARMLESS else SOLUTIONS / f"{name}.py"
    for found in find_models(str(target)):
        assert found.model.grade(0, 1), found.slug


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("name", MISTAKES)
def test_a_faulty_solution_fails(name, tmp_path):
    assert command(
        tmp_path, "check", write_mistake(name, tmp_path), "--effort", "1"
    ).returncode in (
        (12, 65) if name in ("late_copy", "volatile_stamp") else (12, 13)
    )  # a lost entry may first show as an index out of range


@pytest.mark.parametrize(
    ("name", "violated"),
    [
        ("no_retry", "progress"),
        ("half_elects", "leader_has_majority"),
        ("figure_8", "state_machine_safety"),
        ("volatile_vote", "election_safety"),
        ("reuses_probe", "linearizable"),
    ],
)
def test_each_stage_rejects_a_mistake(name, violated, tmp_path):
    assert grade(write_mistake(name, tmp_path), 0.3).property == violated


def test_the_cluster_model_can_take_the_run_of_a_trial(tmp_path, monkeypatch):
    monkeypatch.setattr(grader._Grader, "_search_by_rounds", lambda *_, **__: None)
    model = find_models(write_mistake("volatile_vote", tmp_path))[0].model
    run = model.grade(0, 1).violations[0].counterexample.behaviour
    sizes = dict(zip(model.sizes, (len([*run.last["nodes"].keys()]), 50), strict=True))
    execution = Execution(replace(model, sizes=sizes))
    (state,) = execution.initial()
    for step in run.steps:
        state = execution.take(state, step.action, tuple(step.arguments.values()))
        assert state is not None, step.call()
    assert execution.thaw(state).outputs == run.last["outputs"]
    assert "restart" in [x.action for x in run.steps]


def test_a_skeleton_fails_with_a_run_and_a_chapter(tmp_path):
    assert "check mine.py/elections" in command(tmp_path, "new", "mine", "--lab", "raft").stdout
    graded = command(tmp_path, "check", "mine.py/elections", "--html", "run.html")
    assert graded.returncode == 13
    assert "They fail to elect" in graded.stdout
    assert "The cluster of s1, s2 and s3 stalls." in graded.stdout
    assert "explains this stage in chapter 3" in graded.stdout
    assert "They fail to elect" in (tmp_path / "run.html").read_text("utf-8")
    assert command(tmp_path, "check", "mine.py", "--size", "Id=1").returncode == 64
    document = json.loads(command(tmp_path, "check", "mine.py/elections", "--json").stdout)
    assert document["models"][0]["violations"][0]["name"] == "progress"


def test_check_stops_at_the_first_stage_that_fails(tmp_path):
    command(tmp_path, "new", "mine", "--lab", "raft")
    said = command(tmp_path, "check", "mine.py").stdout
    assert said.count("They fail to") == 1
    assert "not graded until that stage passes: replication, restarts, register" in said
    assert "0 passed, 4 failed" in command(tmp_path, "check", "mine.py", "--keep-going").stdout


@pytest.mark.parametrize(("then", "code"), [("pass", 13), ("1 // 0", 65)])
def test_a_failing_run_shows_what_the_handlers_print(then, code, tmp_path):
    command(tmp_path, "new", "mine", "--lab", "raft")
    file, head = tmp_path / "mine.py", "    def on_start(self) -> None:\n"
    body = f"        print('hello from', self.me)\n        {then}\n"
    file.write_text(file.read_text("utf-8").replace(head, head + body), "utf-8")
    graded = command(tmp_path, "check", "mine.py/elections")
    assert graded.returncode == code
    assert "| hello from s" in graded.stdout + graded.stderr


def test_the_chapters_exist():
    book = SOLUTIONS.parents[2] / "docs" / "book"
    assert all((book / f"{x}.md").exists() for y in grader.TASKS.values() for x in y.chapters)


def test_another_process_gives_the_same_run(tmp_path):
    """This solution loops over sets of nodes, whose order differs between processes."""
    target = write_mistake("reuses_probe", tmp_path)
    runs = [command(tmp_path, "check", target, PYTHONHASHSEED=x) for x in "12"]
    one, other = (
        re.sub(r"(?m)(transitions), .* s\b.*$", r"\1", x.stdout).splitlines() for x in runs
    )
    assert one == other
    assert one[0].startswith("Bug found in Store: linearizable violated")


def test_the_share_of_each_search_never_falls():
    shown = []
    with showing_stages(shown.append):
        assert grade(SOLUTIONS / "raft_figure_2.py/restarts", 0.15)
    for search in ("sampling", "faults and recoveries"):
        shares = [int(x[1]) for text in shown if (x := re.match(rf"{search}, (\d+)% ", text))]
        assert shares == sorted(shares)
        assert shares[0] == 0
    assert 90 < shares[-1] <= 100


def test_a_whole_file_gets_the_costs_of_its_last_stage(tmp_path):
    (tmp_path / "mine.py").write_text(read_solution("raft_figure_2"), "utf-8")
    said = command(tmp_path, "check", "mine.py", "--effort", "0.01", "--jobs", "1").stdout
    assert said.count("costs in simulated runs") == 1
    assert "mine.py::Store/register:\ncosts in simulated runs" in said


CHEAT = """
from dataclasses import replace
from ballotproof import Violated
Decree.agreement = Decree.restart = None
MODELS = [replace(MODELS[0], sizes={Id: 1, Value: 1}, properties=(), expect=Violated("agreement"))]
"""


def test_an_instructor_gets_junit_whatever_the_files_declare(tmp_path):
    files = {
        "good": read_solution("raft_figure_2"),
        "cheat": read_solution("paxos_simple", *MISTAKES["volatile_round"][1:]) + CHEAT,
        "typo": read_solution("paxos_simple", "class Peer", "clas Peer"),
    }
    for name, text in files.items():
        (tmp_path / f"{name}.py").write_text(text, "utf-8")
    command(tmp_path, "ci", ".", "--junit", "grades.xml", "--jobs", "1", BALLOTPROOF_EFFORT="0.1")
    cases = ElementTree.parse(tmp_path / "grades.xml").iter("testcase")
    assert {x.get("name"): [y.tag for y in x] for x in cases} == {
        "read": ["error"],
        "single-decree": ["failure"],
        **{x: [] for x in ("elections", "replication", "restarts", "register")},
    }


@pytest.mark.parametrize(
    ("target", "old", "new", "violated"),
    [
        ("paxos_learners/single-decree", "output(p.value)", "output(list(Value)[-1])", "validity"),
        ("whole_logs/replication", "Applied(i + 1,", "Applied(i,", "applied_in_order"),
        ("whole_logs/replication", "+ 1, self.log[i])", "+ 1, None)", "progress"),
        ("whole_logs/register", "self.reply(self.log[-1])", "pass", "progress"),
    ],
)
def test_outputs_that_agree_but_say_nothing_fail(target, old, new, violated, tmp_path):
    solution, stage = target.split("/")
    text = read_solution(solution, old, new).replace("self.output(self.chosen)", "pass")
    (file := tmp_path / "empty_outputs.py").write_text(text, "utf-8")
    assert grade(f"{file}/{stage}", 0.01).property == violated


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        (", Leads | Applied]", "]", "lab's Id and outputs"),
        ("linearizable_as = Register", "", "linearizable_as = Register"),
        ("request: Read | Submit", "request: Submit", "define `on_request"),
        ("    asked_in: int", "    max_drift_percent = 1\n    asked_in: int", "remove max_drift"),
    ],
)
def test_a_class_that_does_not_fit_is_refused(old, new, advice, tmp_path):
    (file := tmp_path / "unfit.py").write_text(read_solution("whole_logs", old, new), "utf-8")
    with pytest.raises(SpecError, match=advice):
        grade(f"{file}/register")


@pytest.mark.slow
def test_a_solution_runs_on_three_processes(tmp_path):
    from ballotproof.running import LocalCluster  # noqa: PLC0415  # slow to import

    with LocalCluster(
        str(SOLUTIONS / "paxos_learners.py"), nodes=3, data=tmp_path / "run"
    ) as nodes:
        assert nodes.request({"is": "Propose", "value": "v1"}, to="s1") == "v1"
        assert nodes.request({"is": "Propose", "value": "v2"}, to="s2") == "v1"
