"""`new --base` writes a file that a new process can check, for every base that it accepts."""

import inspect

import pytest

from ballotproof.model_check.discovery.discover import CORES, example_modules, shipped_modules
from ballotproof.spec.paxos import multi

from ..docs.command import run, run_here

NIGHTLY = [pytest.mark.slow, pytest.mark.nightly]
OTHERS = [pytest.param(x, marks=NIGHTLY) for x in (*shipped_modules(), *example_modules())]


@pytest.mark.costly
@pytest.mark.parametrize("base", [*CORES, *OTHERS])
def test_the_written_file_is_checked(base, tmp_path):
    code, said = run_here(["new", "mine", "--base", base], tmp_path)
    if code != 0:
        assert (code in (64, 65), list(tmp_path.glob("*.py"))) == (True, []), said
        return
    code, said = run(["check", "mine.py", "--max-states=5", "--no-grow"], tmp_path)
    assert code in (0, 20), said


def test_a_copy_checks_its_abstract_protocol_in_the_sizes_of_the_first_model(tmp_path):
    (tmp_path / "copied.py").write_text(inspect.getsource(multi), "utf-8")
    code, said = run_here(["check", "copied.py::ReplicatedLog"], tmp_path)
    assert (code, "Slot=2, Command=1" in said) == (0, True), said
