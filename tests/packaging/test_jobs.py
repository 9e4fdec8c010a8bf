"""Markers choose the sample, pytest searches every folder with tests, and workflows run the levels.

tests/levels tests what each level runs.
"""

from __future__ import annotations

import re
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


def read(name: str) -> str:
    return (ROOT / name).read_text(encoding="utf-8")


def write_suite(root: Path, folder: str, text: str) -> None:
    (root / folder).mkdir(parents=True)
    (root / folder / "test_sample.py").write_text(text, encoding="utf-8")
    shutil.copy(ROOT / "tests" / "conftest.py", root / "tests")
    shutil.copy(ROOT / "pyproject.toml", root)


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


def test_a_workflow_runs_each_level() -> None:
    assert "- run: .ci/run\n" in read(".github/workflows/ci.yml")
    assert read(".ci/run").endswith("\nmake test\nmake ci-rest\n")
    nightly = read(".github/workflows/nightly.yml")
    assert "schedule:" in nightly
    assert "make test-release\n" in nightly
    assert "make test-arm\n" in nightly
    soak = read(".github/workflows/soak.yml")
    assert ("schedule:" in soak, "target: [soak, soak-text]" in soak) == (True, True)


def test_a_release_has_every_stage_of_ci() -> None:
    stages, parts = (
        set(re.findall(rf"^{name} := (.*)", read("Makefile"), re.MULTILINE)[0].split())
        for name in ("CI_STAGES", "PARTS")
    )
    assert stages == {"docs", "player", "survey", "test-wheel"}
    wanted = {*stages, "lint", "mypy", "pyright", "test-all", "test-nightly"}
    assert wanted - parts == {"test-wheel"}
    assert "test-wheel-versions" in parts  # the same tests and more, on two versions of Python
