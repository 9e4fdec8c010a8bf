"""What the levels choose, for small repositories and made-up durations."""

import shutil
import subprocess
from collections import Counter
from pathlib import Path

import pytest

from ..affected import DIRECT, INDIRECT, MIRRORED, REMOTE, ImportGraph
from .durations import Durations, function_of
from .selection import Case, Changes, choose, fit_each_test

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
needs_git = pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")


def git(root, *arguments):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"]
    command = ["git", *identity, "-c", "commit.gpgsign=false", *arguments]
    subprocess.run(command, cwd=root, check=True, capture_output=True)


def commit(root, *changed, day="2001-01-01"):
    for name in changed:
        with (root / name).open("a", encoding="utf-8") as file:
            file.write("\n")
    git(root, "add", ".")
    git(root, "commit", "--message", "edit", "--date", f"{day}T12:00:00Z")


@pytest.fixture
def tree(tmp_path):
    for name, text in FILES.items():
        (tmp_path / "tree" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "tree" / name).write_text(text, encoding="utf-8")
    return tmp_path / "tree"


@pytest.fixture
def repository(tree):
    git(tree, "init")
    commit(tree)
    return tree


def make_cases(file, count=100, seconds=1.0):
    return [Case(f"tests/{file}::test_it[{i}]", seconds) for i in range(count)]


def test_each_test_gets_the_cases_that_fit_its_time():
    seconds = {f"t.py::many[{i}]": 0.25 for i in range(20)} | {"t.py::many[long]": 2}
    seconds |= {"t.py::short": 1, "t.py::long[0]": 2, "t.py::long[1]": 2}
    kept = fit_each_test(seconds, 1)
    assert Counter(map(function_of, kept)) == {"t.py::many": 4, "t.py::short": 1}
    assert fit_each_test(dict(reversed(seconds.items())), 1) == kept
    assert len([x for x in fit_each_test(seconds, 1, at_least_one=True) if "::long" in x]) == 1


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


@needs_git
def test_the_newest_change_comes_first_and_the_rotation_keeps_its_share(repository):
    commit(repository, "src/ballotproof/lab/grader.py")
    commit(repository, "impl/b/host.py")
    host, lab = make_cases("impl/b/test_host.py", 3), make_cases("lab/test_stages.py")
    chosen = choose([*lab, *host, *make_cases("spec/test_models.py")], Changes(repository), 10)
    assert list(chosen.values()) == ["changed"] * 8 + ["rotation"] * 2
    assert set(list(chosen)[:3]) == set(host)


@needs_git
def test_an_uncommitted_edit_of_a_protocol_chooses_its_cases(repository):
    (repository / "spec/raft/election.py").write_text("edited", encoding="utf-8")
    own = Case("tests/spec/test_models.py::test_it[raft.election/3-servers]", 30)
    chosen = choose([*make_cases("spec/test_models.py"), own], Changes(repository), 40)
    assert chosen[own] == "changed"


@needs_git
def test_the_budget_holds_and_the_rotation_moves_each_day(repository):
    commit(repository, *FILES)
    cases = [x for name in FILES if "test_" in name for x in make_cases(name[6:], seconds=2)]
    chosen = choose(cases, Changes(repository), 61)
    assert len(chosen) == 30
    assert choose(cases[::-1], Changes(repository), 61) == chosen
    commit(repository, *FILES)
    assert choose(cases, Changes(repository), 61) == chosen
    commit(repository, *FILES, day="2001-01-02")
    assert choose(cases, Changes(repository), 61) != chosen


@needs_git
@pytest.mark.parametrize(("depth", "changed"), [(1, []), (2, [Path("impl/a/log.py")])])
def test_a_shallow_clone_knows_only_the_changes_that_it_has(repository, depth, changed):
    commit(repository, "impl/b/host.py")
    commit(repository, "impl/a/log.py")
    git(repository.parent, "clone", f"--depth={depth}", repository.as_uri(), "clone")
    assert list(Changes(repository.parent / "clone").ages) == changed


def test_without_git_or_budget_the_required_and_the_new_tests_run(tree, monkeypatch):
    monkeypatch.setenv("PATH", "")
    required = make_cases("soundness/test_a.py", 2) + make_cases("compatibility/test_a.py", 2)
    new = Case("tests/spec/test_models.py::test_new", 20, is_new=True)
    chosen = choose([*required, *make_cases("spec/test_models.py"), new], Changes(tree), 0)
    assert chosen == {**dict.fromkeys(required, "always"), new: "new"}


def test_a_new_test_has_a_limit_and_takes_nothing_from_the_others(tree):
    new = [Case(f"tests/test_new.py::test_it[{i}]", 1, is_new=True) for i in range(100)]
    chosen = choose([*new, *make_cases("spec/test_models.py")], Changes(tree), 10)
    assert list(chosen.values()) == ["new"] * 6 + ["rotation"] * 10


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
