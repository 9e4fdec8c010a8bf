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

from ..affected import find_affected
from ..journeys.edits import BASES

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
    workflow = read(".github/workflows/ci.yml")
    assert "- run: .ci/run ${{ matrix.part }}\n" in workflow
    assert read(".ci/run").endswith('exec make "ci${1:+-$1}"\n')
    (parts,) = re.findall(r"part: \[(.*)\]", workflow)
    for targets in ("ci", f"ci-(?:{parts.replace(', ', '|')})"):
        rules = re.findall(rf"^{targets}:(.*(?:\n\t.*)*)", read("Makefile"), re.MULTILINE)
        stages = {"lint", "player", "docs", "mypy", "pyright", "survey", "pytest", "test-long"}
        assert {*stages, "$(UNSAMPLED)"} <= set(" ".join(rules).split())
    assert "UNSAMPLED := TESTS=--deselect=" in read("Makefile")  # instead of --sample
    assert re.search(r"^test:.*(\n\t.*)* pytest\b", read("Makefile"), re.MULTILINE)
    nightly = read(".github/workflows/nightly.yml")
    assert "schedule:" in nightly
    assert "make test-nightly\n" in nightly
    assert "make test-arm\n" in nightly
    assert "make journeys BASE=${{ matrix.base }}\n" in nightly
    assert all(f"- {x.name}\n" in nightly for x in BASES)


def test_a_change_selects_the_tests_of_its_module_and_of_its_importers(tmp_path: Path) -> None:
    files = {
        "impl/a/log.py": "",
        "impl/b/host.py": "from ..a import (\n    log,\n)",
        "tests/impl/a/test_log.py": "",
        "tests/impl/b/test_host.py": "",
        "tests/impl/c/test_user.py": "from ballotproof.impl.b.host import run",
        "tests/impl/c/test_other.py": "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")

    def select(name: str) -> set[str]:
        return {x.as_posix() for x in find_affected([Path(name)], [*map(Path, files)], tmp_path)}

    assert select("impl/a/log.py") == {"tests/impl/a", "tests/impl/b", "tests/impl/c/test_user.py"}
    assert select("README.md") == {"tests/docs"}
    assert select("Makefile") == {"tests/packaging"}
    assert select("pyproject.toml") == {"tests"}
