"""Every test belongs to exactly one of the three test jobs, and a workflow runs each job.

A job selects tests by their markers alone. So it is enough to give the jobs' real command lines a
test with each combination of markers, and to see that pytest searches every folder that has tests.
"""

from __future__ import annotations

import re
import shlex
import shutil
import subprocess
import sys
import tomllib
from fnmatch import fnmatch
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]

pytestmark = pytest.mark.skipif(
    not (ROOT / "Makefile").exists(), reason="a source distribution has no jobs"
)

SAMPLE = """
import pytest
def test_plain(): pass
@pytest.mark.nightly
def test_nightly(): pass
@pytest.mark.slow
def test_slow(): pass
@pytest.mark.slow
@pytest.mark.nightly
def test_slow_nightly(): pass
@pytest.mark.slow
@pytest.mark.nightly_cases("2")
@pytest.mark.parametrize("n", [1, 2])
def test_listed(n): pass
@pytest.mark.costly
def test_costly(): pass
"""


def read(name: str) -> str:
    return (ROOT / name).read_text(encoding="utf-8")


def find_pytest_arguments(target: str) -> list[str]:
    (line,) = re.findall(rf"^{target}:.*\n\t\$\(BIN\)/pytest (.*)$", read("Makefile"), re.MULTILINE)
    return shlex.split(line.removesuffix("$(TESTS)"))


def write_suite(root: Path, folder: str, text: str) -> None:
    (root / folder).mkdir(parents=True)
    (root / folder / "test_sample.py").write_text(text, encoding="utf-8")
    shutil.copy(ROOT / "tests" / "conftest.py", root / "tests")
    shutil.copy(ROOT / "pyproject.toml", root)


@pytest.mark.costly
def test_the_jobs_partition_the_tests(tmp_path: Path) -> None:
    write_suite(tmp_path, "tests", SAMPLE)
    selected = {}
    for target in ("pytest", "test-long", "test-nightly"):
        command = [sys.executable, "-m", "pytest", *find_pytest_arguments(target), "--collect-only"]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True)
        selected[target] = re.findall(r"::test_(\S+)", done.stdout)
    assert selected == {
        "pytest": ["plain", "nightly", "costly"],
        "test-long": ["slow", "listed[1]"],
        "test-nightly": ["slow_nightly", "listed[2]"],
    }


def test_markers_choose_the_sample_and_wrong_ones_fail(tmp_path: Path) -> None:
    markers = {
        "a": "sampled(2)",
        "b": "sampled(1, '3')",
        "c": "critical",
        "d": "costly",
        "e": "sampled(1, 'renamed')",
        "f": "sampled(0)",
        "g": "costly\n@pytest.mark.critical",
    }
    test = "@pytest.mark.{1}\n@pytest.mark.parametrize('n', range(4))\ndef test_{0}(n): pass\n"
    tests = "".join(test.format(*pair) for pair in markers.items())
    write_suite(tmp_path, "tests/plain", f"import pytest\n{tests}")
    write_suite(tmp_path, "tests/soundness", "import pytest\n" + test.format("h", "costly"))
    command = [sys.executable, "-m", "pytest", "--sample", "-rpE", "tests"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    passed, failed = (
        "".join(re.findall(rf"^{x} \S+::test_(\w)", done.stdout, re.MULTILINE))
        for x in ("PASSED", "ERROR")
    )
    assert (passed, failed) == ("aabcccc", "efgggghhhh")
    assert "test_b[3]" in done.stdout


def test_pytest_searches_every_folder_with_tests() -> None:
    options = tomllib.loads(read("pyproject.toml"))["tool"]["pytest"]["ini_options"]
    assert "tests" in options["testpaths"]
    files = [path.relative_to(ROOT) for path in (ROOT / "tests").rglob("test_*.py")]
    hidden = [
        file
        for file in files
        if "node_modules" not in file.parts
        and any(fnmatch(part, x) for part in file.parts[:-1] for x in options["norecursedirs"])
    ]
    assert hidden == []


def test_a_workflow_runs_each_job() -> None:
    assert "- run: .ci/run\n" in read(".github/workflows/ci.yml")
    assert read(".ci/run").endswith("exec make ci\n")
    (recipe,) = re.findall(r"^ci:.*((?:\n\t.*)*)", read("Makefile"), re.MULTILINE)
    assert {"docs", "mypy", "pyright", "check", "pytest", "test-long"} <= set(recipe.split())
    assert "TESTS=--deselect=" in recipe  # instead of --sample
    assert re.search(r"^test:.*(\n\t.*)* pytest\b", read("Makefile"), re.MULTILINE)
    nightly = read(".github/workflows/nightly.yml")
    assert "schedule:" in nightly
    assert "make test-nightly\n" in nightly
    assert "make test-arm\n" in nightly
