"""The shell commands of the guides run as they are written, but for how long they go on.

Those of the lessons and the servers have tests of their own. Left out are commands that install
packages or need a Ray cluster.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from .pages import DOCS, blocks

SHORTER = {
    r"--runs \d+": "--runs 1",
    r"--time \w+": "--time 1",
    r"--checkpoint run": "--checkpoint run --max-states 1000",
    r"--fingerprint": "--fingerprint --max-states 1000",
}

STOPPED = (14, 20)
"""The exit codes of a search that a limit ends."""


@pytest.mark.sampled(1, "conform")
@pytest.mark.parametrize("page", ["conform", "simulate", "slow"])
def test_the_commands_of_a_guide(page, tmp_path):
    run_commands(page, tmp_path)


@pytest.mark.slow
@pytest.mark.nightly
def test_the_commands_of_the_guide_to_variants(tmp_path):
    """Two of them prove Raft."""
    run_commands("variant", tmp_path)


def run_commands(page, tmp_path):
    found = [b.text for b in blocks(DOCS / "how_to" / f"{page}.md") if b.language == "sh"]
    commands = [x for text in found for x in text.replace("\\\n", "").splitlines()]
    assert commands
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    for written in (x for x in commands if "--cluster" not in x):
        command = written
        for long, short in SHORTER.items():
            command = re.sub(long, short, command)
        run = subprocess.run(
            command,
            shell=True,
            cwd=tmp_path,
            env={**os.environ, "PATH": path},
            capture_output=True,
            text=True,
            check=False,
        )
        stopped = command != written and run.returncode in STOPPED
        assert run.returncode == 0 or stopped, f"{command}\n{run.stdout}{run.stderr}"
