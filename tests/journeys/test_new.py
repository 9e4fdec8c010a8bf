"""`new --base` writes a file that a new process can check, for every base that it accepts."""

import pytest

from ballotproof.model_check.discovery.discover import CORES, example_modules, shipped_modules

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
