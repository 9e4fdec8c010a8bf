"""What the levels choose, for a small tree and made-up durations."""

from collections import Counter
from pathlib import Path

import pytest

from ..affected import DIRECT, INDIRECT, MIRRORED, REMOTE, ImportGraph
from .durations import Durations, function_of
from .selection import Case, choose_for_all, choose_for_ci, choose_quick

FILES = {
    "impl/a/log.py": "",
    "impl/b/host.py": "from ..a import (\n    log,\n)",
    "spec/raft/election.py": "",
    "src/ballotproof/lab/grader.py": "",
    "tests/impl/a/test_log.py": "",
    "tests/impl/a/test_beside.py": "",
    "tests/impl/b/test_host.py": 'run("check", "raft.election/3-servers")',
    "tests/impl/c/test_user.py": "from ballotproof.impl.b.host import run",
    "tests/lab/test_stages.py": "from ballotproof.lab import grader",
    "tests/spec/test_models.py": "",
}


@pytest.fixture
def tree(tmp_path):
    for name, text in FILES.items():
        (tmp_path / "tree" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "tree" / name).write_text(text, encoding="utf-8")
    return tmp_path / "tree"


def make_cases(name, *seconds, **marks):
    return [Case(f"tests/{name}[{i}]", x, **marks) for i, x in enumerate(seconds)]


def count_cases(cases):
    return Counter(function_of(x.nodeid).partition("::")[2] for x in cases)


CASES = [
    *make_cases("model_check/frontend/test_a.py::trusted", *[0.16] * 20, 2),
    *make_cases("model_check/frontend/test_a.py::table", *[0.0625] * 100, 2),
    *make_cases("model_check/frontend/test_a.py::ci_table", *[0.125] * 20),
    *make_cases("model_check/tla/test_a.py::edge", *[0.08] * 20),
    *make_cases("model_check/tla/test_a.py::long", 2.2, 1, 2),
    *make_cases("impl/test_a.py::random", 9, 2, is_random=True),
    *make_cases("impl/test_a.py::critical", 1, 1, 1, 1, is_critical=True),
    *make_cases("impl/test_a.py::new", 1, 1, is_new=True),
    *make_cases("soundness/test_a.py::sound", 2, 2, 2, is_critical=True),
]


def test_the_quick_level_has_each_random_and_critical_test_and_favours_the_trusted_code():
    chosen = choose_quick(CASES)
    expected = {"trusted": 2, "edge": 1, "random": 1, "critical": 1, "new": 2, "sound": 1}
    assert count_cases(chosen) == expected | {"table": 96, "ci_table": 2}
    assert choose_quick(CASES[::-1]) == chosen


def test_ci_has_a_case_of_each_test():
    chosen = choose_for_ci(CASES)
    expected = {"trusted": 2, "edge": 4, "long": 1, "random": 1, "critical": 3, "new": 1}
    assert count_cases(chosen) == expected | {"sound": 3, "table": 96, "ci_table": 20}
    assert [x.seconds for x in chosen if "long" in x.nodeid] == [1]
    assert choose_for_ci(CASES[::-1]) == chosen


def test_a_long_test_is_left_to_ci_if_it_is_critical_and_else_to_the_whole_suite():
    table = make_cases("model_check/frontend/test_acceptance.py::table", 9, is_critical=True)
    plain = make_cases("impl/test_a.py::plain", 9, 7)
    critical = make_cases("impl/test_a.py::critical", 9, 7, is_critical=True)
    assert choose_quick(plain + critical + table) == {*table}
    drawn = make_cases("soundness/test_a.py::drawn", 9, is_critical=True, is_random=True)
    assert choose_for_ci(plain + critical + drawn) == {critical[1]}
    assert choose_for_all(plain + critical + drawn) == {plain[1], critical[1], *drawn}


def test_a_change_affects_the_tests_of_its_module_and_of_its_importers(tree):
    graph = ImportGraph([*map(Path, FILES)], tree)

    def select(name):
        found = graph.find_affected(Path(name))
        return {
            x.as_posix(): w for x, w in found.items() if (tree / x).exists() and x != Path(name)
        }

    assert select("impl/a/log.py") == {
        "tests/impl/a/test_log.py": DIRECT,
        "tests/impl/a": MIRRORED,
        "tests/impl/b": INDIRECT,
        "tests/impl/c/test_user.py": INDIRECT,
    }
    assert select("src/ballotproof/lab/grader.py") == {
        "tests/lab/test_stages.py": DIRECT,
        "tests/lab": MIRRORED,
    }
    assert select("spec/raft/election.py")["tests/impl/b/test_host.py"] == DIRECT
    assert Path("tests/docs") in graph.find_affected(Path("README.md"))
    assert Path("tests/packaging") in graph.find_affected(Path("Makefile"))
    assert select("pyproject.toml") == select("tests/data/sample.json") == {"tests": REMOTE}


def test_a_sample_and_a_full_run_are_recorded_apart(tmp_path):
    (file := tmp_path / "durations.txt").touch()
    durations = Durations(file)
    durations.update({"t.py::a[0]": ("quick", 9)})
    durations.update({"t.py::a[0]": ("sample", 0.1)})
    assert [durations.estimate("t.py::a[0]", x) for x in ("quick", "sample")] == [9, 0.1]


def test_an_estimate_comes_from_the_case_its_siblings_or_its_marker(tmp_path):
    (file := tmp_path / "durations.txt").write_text("t.py\n  unmeasured slow ?\n", "utf-8")
    durations = Durations(file)
    durations.update({"t.py::a[long one]": ("slow", 9), "t.py::a[short]": ("slow", 1)})
    durations.write(file)
    durations = Durations(file)
    names = ["t.py::a[long one]", "t.py::a[other]", "t.py::unmeasured", "t.py::new"]
    assert [durations.estimate(x, "slow") for x in names] == [9, 5, 20, 20]
    assert durations.estimate("t.py::a[other]", "quick") == 1
    assert [durations.estimate("t.py::new[0]", "slow", x) for x in (4, 400)] == [10, 2]
    assert [durations.is_new(x) for x in names] == [False, False, False, True]
