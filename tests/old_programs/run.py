"""Run the programs of earlier releases on today's package: ``python -m tests.old_programs.run``.

A program that does not pass is run on its own release too, and so is each check. If the outcomes
differ, ``corrected.toml`` must say why today's is the right one.
"""

import fnmatch
import os
import shutil
import subprocess
import sys
import tempfile
import tomllib
from functools import partial
from pathlib import Path
from xml.etree import ElementTree

import click

from ..old_data.releases import RELEASES, ROOT, check_out
from .cases import HERE, list_cases

PASSED, LIMIT_S, SHOWN_LINES, EFFORT = "passed", 900, 12, "0.05"
ATTEMPTS = 3
"""A variant runs on a real clock, and some have a bug that only some runs meet."""
MOST_STATES = 1_000_000
"""The search of some examples never ends. Unlike a time limit, this one gives the same outcome on
every machine."""
FOLDERS = ("tests", "docs", "benchmarks", "src/ballotproof/examples")
CONFTEST = """
import pytest
from hypothesis import settings

settings.register_profile("same", derandomize=True, database=None, deadline=None)
settings.load_profile("same")


@pytest.fixture(scope="session")
def sample():
    return True
"""
"""Replaces the release's own, which uses internal names."""


def extract_programs(release, tree):
    """The tree has no package, so only ``PYTHONPATH`` decides which one runs."""
    archive = subprocess.check_output(["git", "archive", RELEASES[release], *FOLDERS], cwd=ROOT)
    tree.mkdir()
    subprocess.run(["tar", "x"], input=archive, cwd=tree, check=True)
    (tree / "tests" / "conftest.py").write_text(CONFTEST, "utf-8")
    (tree / "pytest.ini").write_text("[pytest]\naddopts = --import-mode=importlib\n", "utf-8")


def run_python(words, folder, environment):
    """Return an outcome, and the output."""
    command = [sys.executable, *map(str, words)]
    try:
        done = subprocess.run(
            command, cwd=folder, env=environment, capture_output=True, timeout=LIMIT_S, check=False
        )
    except subprocess.TimeoutExpired:
        return "no end", ""
    output = (done.stdout + done.stderr).decode(errors="replace")
    return f"exit code {done.returncode}" if done.returncode else PASSED, output


def run_case(case, tree, environment, own):
    """Map the names of the case's parts to their outcomes and outputs. ``own`` is the environment
    of the case's release, which writes its project."""
    file = tree / case.file
    match case.kind:
        case "host":
            return {case.name: run_python([file], tree, environment)}
        case "variant":
            return {case.name: run_python([HERE / "commands.py", file], file.parent, environment)}
        case "example":
            words = ["-m", "ballotproof", "check", file.name, f"--max-states={MOST_STATES}"]
            with tempfile.TemporaryDirectory() as folder:  # an example is not in its package there
                shutil.copytree(
                    file.parent, folder, dirs_exist_ok=True, ignore=lambda *_: ["__init__.py"]
                )
                return {case.name: run_python(words, folder, environment)}
        case "project":
            with tempfile.TemporaryDirectory() as folder:
                if case.file.endswith("/"):
                    shutil.copytree(file, folder, dirs_exist_ok=True)
                else:
                    run_python(
                        ["-m", "ballotproof", "new", "mine", *case.file.split()], folder, own
                    )
                words = ["-m", "ballotproof", "ci", ".", "--jobs=1"]
                return {case.name: run_python(words, folder, environment)}
    return run_tests(case, tree, environment)


def run_tests(case, tree, environment):
    (report := tree / "report.xml").unlink(missing_ok=True)
    words = [
        "-m",
        "pytest",
        case.file,
        "-m",
        "not slow",
        "-p",
        "no:ballotproof",
        "--junitxml",
        report,
    ]
    whole = run_python(words, tree, environment)
    if whole[0] == PASSED or not report.exists():
        return {case.name: whole}
    return {
        f"{case.name}::{x.get('name')}": ("failed", problem.text or "")
        for x in ElementTree.parse(report).iter("testcase")
        for problem in (*x.iter("failure"), *x.iter("error"))
    }


def list_differences(case, run_today, run_then):
    """Return the name, both outcomes and today's output of each part whose outcome has changed."""
    is_check = case.kind in ("example", "project")
    for _ in range(ATTEMPTS if case.kind == "variant" else 1):
        today = run_today()
        if not is_check and all(x == PASSED for x, _ in today.values()):
            return []
        then = {} if case.must_pass else run_then()
        found = [
            (name, before, outcome, output)
            for name, (outcome, output) in today.items()
            if (before := then.get(name, (PASSED,))[0]) != outcome
        ]
        if not found:
            if failed := [name for name, (outcome, _) in today.items() if outcome != PASSED]:
                print(f"  as in its release: {today[failed[0]][0]}", flush=True)
            break
    return found


def find_reason(name, outcome, corrected):
    """Return why an outcome is a corrected result, or None."""
    matches = (x for x in corrected if any(fnmatch.fnmatch(name, y) for y in x["cases"]))
    return next((x["reason"] for x in matches if x["outcome"] == outcome), None)


@click.command()
@click.option("--release", "releases", multiple=True, type=click.Choice([*RELEASES]))
@click.option("--only", default="*", help="A pattern for the cases, such as 'variant *'.")
@click.option(
    "--on", type=click.Choice([*RELEASES]), help="Test a release in place of today's code."
)
@click.option("--list", "lists", is_flag=True, help="Only name the cases.")
def main(releases, only, on, lists):
    corrected = tomllib.loads((HERE / "corrected.toml").read_text("utf-8")).get("corrected", [])
    seen, failures = set(), 0
    with tempfile.TemporaryDirectory(prefix="ballotproof-") as folder:
        work = Path(folder)

        def choose(release, tree):
            own = work / (release or "today")
            found = (
                check_out(release, own) if release else os.environ | {"BALLOTPROOF_CACHE": str(own)}
            )
            paths = [(own if release else ROOT) / "src", tree]
            return found | {
                "PYTHONPATH": os.pathsep.join(map(str, paths)),
                "BALLOTPROOF_EFFORT": EFFORT,
            }

        for release in reversed(releases or RELEASES):
            extract_programs(release, tree := work / f"programs of {release}")
            today, then = choose(on, tree), choose(release, tree)
            for case in list_cases(tree, release):
                if case in seen or not fnmatch.fnmatch(case.name, only):
                    continue
                seen.add(case)
                print(f"{release} {case.name}", flush=True)
                runs = (partial(run_case, case, tree, x, then) for x in (today, then))
                for name, before, outcome, output in [] if lists else list_differences(case, *runs):
                    if reason := find_reason(name, outcome, corrected):
                        print(f"  corrected: {reason}")
                    else:
                        failures += 1
                        print(f"FAILED: {release} {name}: {before}, and now {outcome}")
                        print("\n".join(output.splitlines()[-SHOWN_LINES:]), flush=True)
    print(f"{len(seen)} programs, {failures} unlisted differences")
    sys.exit(failures > 0 or not seen)


if __name__ == "__main__":
    main()
