"""The `time` of a project ends whatever a file does, in `ci` and in pytest; the others go on."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from ballotproof.model_check.runs.limits.jobs import Job, run_supervised_jobs
from benchmarks.checking.limits import FILES, NODE

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="needs fork")

SOLUTIONS = {
    "a_counts.py": FILES["counts.py"],
    "b_total.py": FILES["total.py"],
    "c_retries.py": NODE.replace("BODY", "spin()").replace(
        "class Id",
        "def spin():\n while True:\n  try:\n   while True: re.escape('')\n  except: pass\nclass Id",
    ),
    "d_exits.py": FILES["flags.py"] + "import os; os._exit(0)",
    "e_right.py": FILES["flags.py"],
}


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("pyproject.toml").write_text('[tool.ballotproof]\ntime = "4s"\n', encoding="utf-8")
    Path("solutions").mkdir()
    for name, text in SOLUTIONS.items():
        Path("solutions", name).write_text(text, encoding="utf-8")


def run(*words):
    command = [sys.executable, "-m", *words]
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=600)


@pytest.mark.slow
@pytest.mark.nightly
def test_ci_grades_the_others(course):
    results = json.loads(run("ballotproof", "ci", "solutions", "-j1", "--json").stdout)["results"]
    results.sort(key=lambda x: x["name"])
    assert [x["exit_code"] for x in results] == [20, 20, 20, 70, 0]
    assert "a_counts.py:8: on_request() had not returned" in results[0]["report"]
    assert "b_total.py:16: the import had not returned" in results[1]["report"]


@pytest.mark.slow
@pytest.mark.nightly
def test_pytest_runs_the_others(course):
    said = run("pytest", "solutions", "-p", "no:cacheprovider").stdout
    assert "4 failed, 1 passed" in said
    assert "a_counts.py:8: on_request() had not returned" in said


def test_a_job_that_loops_or_fails_stops_no_other():
    works = [
        (lambda _: sum(range(10**14)), 0.01),
        (lambda _: sys.exit(), None),
        (lambda _: 7, None),
    ]
    jobs = [Job(work, lambda x=limit_s: x, "--time") for work, limit_s in works]
    late, failed, answer = run_supervised_jobs(jobs, 1, int)
    assert (late.code, failed.code, answer) == (20, 65, 7)
