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
def test_listed(): pass
"""


def read(name: str) -> str:
    return (ROOT / name).read_text(encoding="utf-8")


def find_pytest_arguments(target: str) -> list[str]:
    (line,) = re.findall(rf"^{target}:.*\n\t\$\(BIN\)/pytest (.*)$", read("Makefile"), re.MULTILINE)
    return shlex.split(line.removesuffix("$(TESTS)"))


def test_the_jobs_partition_the_tests(tmp_path: Path) -> None:
    options = tomllib.loads(read("pyproject.toml"))["tool"]["pytest"]["ini_options"]
    assert [marker.partition(":")[0] for marker in options["markers"]] == ["slow", "nightly"]
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests" / "test_sample.py").write_text(SAMPLE, encoding="utf-8")
    shutil.copy(ROOT / "tests" / "conftest.py", tmp_path / "tests")
    (tmp_path / "tests" / "longest.txt").write_text("tests/test_sample.py::test_listed\n")
    shutil.copy(ROOT / "pyproject.toml", tmp_path)
    selected = {}
    for target in ("pytest", "test-long", "test-nightly"):
        command = [sys.executable, "-m", "pytest", *find_pytest_arguments(target), "--collect-only"]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True)
        selected[target] = re.findall(r"::test_(\w+)", done.stdout)
    assert selected == {
        "pytest": ["plain", "nightly"],
        "test-long": ["slow"],
        "test-nightly": ["slow_nightly", "listed"],
    }


def test_a_sample_has_the_listed_number_of_cases(tmp_path: Path) -> None:
    case = "@pytest.mark.parametrize('n', range(5))\ndef test_{}(n): pass\n"
    (tmp_path / "test_x.py").write_text("import pytest\n" + "".join(map(case.format, "abc")))
    (tmp_path / "sampled.txt").write_text("2 test_x.py::test_a\n0 test_x.py::test_b\n    [3]\n")
    (tmp_path / "longest.txt").touch()
    shutil.copy(ROOT / "tests" / "conftest.py", tmp_path)
    command = [sys.executable, "-m", "pytest", "--collect-only", "--quiet", "--sample"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True)
    assert "".join(re.findall(r"::test_(\w)", done.stdout)) == "aabccccc"
    assert "test_b[3]" in done.stdout


@pytest.mark.slow
def test_the_longest_cases_exist_and_are_slow() -> None:
    listed = [line for line in read("tests/longest.txt").splitlines() if not line.startswith("#")]
    files = sorted({line.partition("::")[0] for line in listed})
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "-m", "slow and nightly"]
    done = subprocess.run([*command, *files], cwd=ROOT, capture_output=True, text=True, check=True)
    assert set(listed) - set(done.stdout.splitlines()) == set()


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
