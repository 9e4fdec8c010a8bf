"""Each kind of file that `new` writes, with its test, under the installed package and pytest."""

import re
from pathlib import Path

import pytest

from ..compatibility.samples import DATA
from ..docs.pages import DOCS, ROOT
from ..front_door.rewritten_asserts import FILES


@pytest.fixture(autouse=True)
def with_pytest(shell):
    shell.install("pytest")


@pytest.mark.parametrize(
    "options",
    [
        "",
        "--node",
        "--base paxos.single_decree --change accept",
        "--base raft.election",
        "--base nodes.raft",
        pytest.param("--base nodes.paxos", marks=pytest.mark.slow),
        pytest.param("--base nodes.abd", marks=pytest.mark.slow),
        "--base nodes.lease",
    ],
)
def test_a_new_file_passes_its_test(options, shell):
    shell.sample_less()
    assert "pytest test_mine.py" in shell.run(f"ballotproof new mine {options}")
    assert re.search(r"\b\d+ passed", shell.run("pytest test_mine.py"))


@pytest.mark.slow
def test_pytest_passes_an_unedited_variant_of_raft_at_the_full_effort(shell):
    shell.run("ballotproof new my_raft --base nodes.raft --change is_up_to_date")
    assert "1 passed" in shell.run("pytest test_my_raft.py")


def test_pytest_refutes_figure_8(shell):
    shell.run("ballotproof new my_raft --base nodes.raft --change may_commit")
    head, name, rest = shell.read("my_raft.py").partition("def may_commit")
    rest, count = re.subn(r"(?m)^        return .*", "        return True", rest, count=1)
    shell.write("my_raft.py", head + name + rest)
    assert count == 1
    for file in ("test_my_raft.py", "my_raft.py"):  # by `verify`, and by the plugin
        assert "state_machine_safety violated" in shell.run(f"pytest -x {file}", code=1)


@pytest.mark.parametrize("lab", ["paxos", "raft"])
def test_the_skeleton_of_a_lab_is_graded(lab, shell):
    page = re.search(r"hints are in (.*)", shell.run(f"ballotproof new solution --lab {lab}"))[1]
    assert Path(page).read_text("utf-8") == (DOCS / "lab" / f"{lab}.md").read_text("utf-8")
    for line, code in (("ballotproof check solution.py", 13), ("pytest -x solution.py", 1)):
        assert "the goal of progress is out of reach" in shell.run(line, code)


def test_a_solution_of_the_lab_passes(shell):
    shell.write(
        "solution.py", (ROOT / "tests/lab/solutions/paxos_simple.py").read_text(encoding="utf-8")
    )
    assert "1 passed" in shell.run("pytest solution.py")


def test_node_code_that_runs_as_plain_python(shell):
    shell.sample_less()
    halves = DATA / "version_6" / "specifications" / "halves.py"
    for file in (halves, DOCS / "how_to" / "library" / "election_asyncio.py"):
        shell.write(file.name, file.read_text(encoding="utf-8"))
        assert "run as plain Python" in shell.run(f"ballotproof check {file.name} --no-grow")
        assert "1 passed" in shell.run(f"pytest {file.name}")


def test_code_whose_asserts_pytest_rewrites(shell):
    shell.sample_less()
    for name, text in FILES.items():
        shell.write(name, text)
    assert "10 passed" in shell.run("pytest")
