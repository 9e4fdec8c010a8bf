"""The levels leave no test out: the Makefile's command lines run a test of each kind."""

import re
import shlex
import shutil
import subprocess
import sys

import pytest

from ..affected import ROOT
from .selection import EVIDENCE, GOLDEN_TABLES, OTHER_S, THEOREMS, WHOLE_IN_ALL

pytestmark = pytest.mark.skipif(
    not (ROOT / "Makefile").exists(), reason="a source distribution has no levels"
)

SUITE = """
import pytest
def test_plain(): pass
def test_new(): pass
def test_long(): pass
@pytest.mark.critical
@pytest.mark.parametrize("n", [1, 2])
def test_critical(n): pass
def test_draws(sample): pass
@pytest.mark.parametrize("n", [1, 2])
def test_cases(n): pass
@pytest.mark.nightly
def test_only_nightly(): pass
@pytest.mark.slow
@pytest.mark.nightly("2")
@pytest.mark.parametrize("n", [1, 2])
def test_slow(n): pass
"""
DURATIONS = f"""tests/test_a.py
  test_plain quick 0.01
  test_long quick 1
  test_critical quick 2
  test_draws quick 1
  test_draws sample 2
  test_cases quick {OTHER_S}
  test_slow slow 20
  test_gone quick 1
"""
QUICK = {"plain", "new", "draws", "cases[1]", "critical[2]", "only_nightly"}
CI = {"long", "draws", "cases[2]"}
ALL = QUICK | CI | {"slow[1]", "critical[1]"}


@pytest.fixture
def suite(tmp_path):
    shutil.copytree(ROOT / "tests/levels", tmp_path / "tests/levels", ignore=ignore_tests)
    for name in ("pyproject.toml", "tests/conftest.py", "tests/affected.py"):
        shutil.copy(ROOT / name, tmp_path / name)
    (tmp_path / "tests/test_a.py").write_text(SUITE, "utf-8")
    (tmp_path / "tests/levels/durations.txt").write_text(DURATIONS, "utf-8")
    return tmp_path


def ignore_tests(_, names):
    return [x for x in names if x.startswith("test_")]


def run(suite, target, *more, **variables):
    """Run the recipe of a target, and return the tests that pass and the output."""
    makefile = (ROOT / "Makefile").read_text("utf-8").replace("\\\n", "")
    (line,) = re.findall(rf"^{target}:.*\n\t(\$\(PYTEST\).*)$", makefile, re.MULTILINE)
    variables = {**dict(re.findall(r"^(\w+) := (.*)", makefile, re.MULTILINE)), **variables}
    line = re.sub(r"\$\((\w+)\)", lambda x: variables.get(x[1], ""), line)
    command = [sys.executable, "-m", "pytest", *shlex.split(line)[1:], "-rp", *more, "tests"]
    done = subprocess.run(command, cwd=suite, capture_output=True, text=True, check=False)
    return set(re.findall(r"^PASSED \S+::test_(\S+)", done.stdout, re.MULTILINE)), done.stdout


def test_each_test_has_its_level(suite):
    assert run(suite, "pytest", "-n0", TESTS="--level quick")[0] == QUICK
    assert run(suite, "test-chosen", "-n0")[0] == CI
    assert run(suite, "test-all-cases", "-n0")[0] == ALL
    assert run(suite, "test-rest", "-n0")[0] == {"slow[2]"}


def test_a_marker_that_names_no_case_fails_its_test(suite):
    (suite / "tests/test_a.py").write_text(SUITE.replace('("2")', '("renamed")'), "utf-8")
    passed, said = run(suite, "test-all-cases", "-n0")
    assert passed == ALL - {"slow[1]"}
    assert "`nightly` names 'renamed', which is no case here" in said


def test_the_time_of_a_new_test_is_recorded(suite):
    run(suite, "pytest", "-n0", TESTS="--level quick")
    subprocess.run([sys.executable, "-m", "tests.levels.durations"], cwd=suite, check=True)
    assert "  test_new quick" in (suite / "tests/levels/durations.txt").read_text()


@pytest.mark.parametrize("start", [*EVIDENCE, *GOLDEN_TABLES, THEOREMS, *WHOLE_IN_ALL[1:]])
def test_a_level_names_tests_that_exist(start):
    file, _, name = start.partition("::")
    assert f"def {name}" in (ROOT / file).read_text("utf-8")
