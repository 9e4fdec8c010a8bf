"""Each result that the manual reports for the inputs of a trial is repeated.

`make trials` runs this, and `results.txt` has the results. A command runs in a new process, on a
copy of the input's folder, at the default effort.
"""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.affected import ROOT
from tests.docs.command import run

TRIALS = Path(__file__).parent
ROWS = [
    line.split()
    for line in (TRIALS / "results.txt").read_text("utf-8").splitlines()
    if line and not line.startswith("#")
]
COMMANDS = {
    "refuted": (["check", "--threads=1"], 12),
    "stalls": (["check", "--threads=1"], 13),
    "passes": (["check", "--threads=1"], 0),
    "proved": (["prove", "--jobs=1"], 0),
    "in-part": (["prove", "--jobs=1"], 15),  # safety is proved, and `order` is a gap
    "inferred": (["prove", "--jobs=1", "--auto", "--time=240"], 0),  # twice the time of the trials
}


def list_targets(pattern):
    files, colons, name = pattern.partition("::")
    return [f"{x.relative_to(TRIALS).as_posix()}{colons}{name}" for x in sorted(TRIALS.glob(files))]


@pytest.fixture
def answer(tmp_path, monkeypatch):
    """Run the command of a result on a target, and return its exit code and output."""
    monkeypatch.delenv("BALLOTPROOF_EFFORT", raising=False)

    def run_command(target, result):
        folder, _, name = target.rpartition("/")
        shutil.copytree(TRIALS / folder, tmp_path, dirs_exist_ok=True)
        return run([*COMMANDS[result][0], name], tmp_path)

    return run_command


@pytest.mark.parametrize(
    ("target", "result"),
    [pytest.param(x, row[1], id=x) for row in ROWS if len(row) == 2 for x in list_targets(row[0])],
)
def test_a_file_has_its_result(target, result, answer):
    code, said = answer(target, result)
    assert code == COMMANDS[result][1], said


@pytest.mark.parametrize(
    ("pattern", "least"), [(x[0], int(x[2])) for x in ROWS if x[1] == "inferred"]
)
def test_enough_files_are_proved_without_their_lemmas(pattern, least, answer):
    """The manual does not say which. The test stops when it has enough."""
    codes = {}
    for target in list_targets(pattern):
        if [*codes.values()].count(0) < least:
            codes[target] = answer(target, "inferred")[0]
    assert [*codes.values()].count(0) == least, codes


def test_enough_files_are_compiled_and_read():
    compiled, read = ([x for x in ROWS if x[1] == y] for y in ("compiled", "read"))
    for (pattern, _, least_compiled), (_, _, least_read) in zip(compiled, read, strict=True):
        command = [sys.executable, "-m", "benchmarks.census", *TRIALS.glob(pattern)]
        said = subprocess.check_output(command, cwd=ROOT, encoding="utf-8")
        _, found_compiled, found_read = (int(x) for x in said.split("\n")[0].split() if x.isdigit())
        assert found_compiled >= int(least_compiled), said
        assert found_read >= int(least_read), said


def test_the_table_has_each_finished_proof_and_each_bug():
    assert [x for x in ROWS if not list_targets(x[0])] == []
    listed = {TRIALS / x for row in ROWS for x in list_targets(row[0])}
    proofs = {x for x in TRIALS.rglob("*_lemmas.py") if "_bug" not in x.name}
    bugs = {x for x in TRIALS.rglob("*_bug*.py") if "_lemmas" not in x.name}
    bugs -= {*TRIALS.glob("later_variants/*/*")}  # `check` was not run on these twins
    assert {x.relative_to(TRIALS) for x in (proofs | bugs) - listed} == {
        Path("lemmas/newalg_bug.py"),  # `check` misses it
        Path("lemmas/swmr_bug.py"),  # it is probably safe
        Path("release/first/witness_raft_bug.py"),  # it is refused; `edited_bugs` has it
    }
