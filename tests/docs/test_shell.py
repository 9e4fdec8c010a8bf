"""The shell commands of the guides run as they are written, but for how long they go on.

Those of the lessons and the servers have tests of their own. Left out are commands that install
packages or need a Ray cluster. Outputs whose numbers vary, such as ports, are compared here too.
"""

import os
import re
import shlex
import signal
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest

from ..impl.host.cluster.test_command import served
from .command import run_here
from .pages import DOCS, agrees_but_for_numbers, apply_diff, blocks, texts

SHORTER = {
    r"--runs \d+": "--runs 1",
    r"--time \w+": "--time 1",
    r"--checkpoint run": "--checkpoint run --max-states 1000",
    r"--fingerprint": "--fingerprint --max-states 1000",
}

STOPPED = (14, 20)
"""The exit codes of a search that a limit ends."""


@pytest.mark.parametrize("page", ["conform", "slow"])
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


def read_guide(name):
    """The arguments of each shell command of a guide, and each output that it shows."""
    page = DOCS / "how_to" / f"{name}.md"
    lines = "".join(texts(page, "sh")).replace("\\\n", "").splitlines()
    return [shlex.split(x, comments=True)[1:] for x in lines], texts(page, "text")


@contextmanager
def running(arguments, shown, folder):
    """Start a command that runs until Ctrl-C, and compare the first lines that it prints."""
    command = [sys.executable, "-m", "ballotproof", *arguments]
    with subprocess.Popen(
        command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        try:
            for line in shown.splitlines():
                said = process.stdout.readline()
                assert agrees_but_for_numbers(line, said), said
            yield process
        finally:
            process.send_signal(signal.SIGINT)
            process.communicate()


def test_explore_prints_its_address(tmp_path):
    (explore,), (shown,) = read_guide("explore")
    with running(explore, shown, tmp_path) as process:
        assert process.poll() is None


def test_a_running_node_wins_its_election(tmp_path):
    (new, start, request, *_), (started, answer) = read_guide("run")
    assert run_here(new, tmp_path)[0] == 0
    with running(start, started, tmp_path):
        assert run_here([*request, "--time", "60"], tmp_path) == (0, answer)


def test_the_ranges_after_a_move(tmp_path):
    (split, move, ranges, _), (shown,) = read_guide("shard")
    process, _, _ = served(tmp_path)
    try:
        assert "is ready" in process.stdout.readline()
        codes, said = zip(*(run_here(x, tmp_path) for x in (split, move, ranges)), strict=True)
    finally:
        process.terminate()
        process.communicate()
    assert codes == (0, 0, 0), said
    real, expected = ([row.split() for row in x.splitlines()] for x in (said[-1], shown))
    assert real[0] == expected[0]
    assert [x[:2] for x in real] == [x[:2] for x in expected]  # the leaders depend on timing


@pytest.mark.slow
def test_hypothesis_finds_the_second_vote(tmp_path):
    page = DOCS / "how_to" / "hypothesis.md"
    (arguments,), (shown,) = read_guide("hypothesis")
    (correct,), (diff,) = texts(page, "python"), texts(page, "diff")
    command = [sys.executable, "-B", "-m", "pytest", *arguments]
    for text, code in ((correct, 0), (apply_diff(diff, correct), 1)):
        (tmp_path / "test_voter.py").write_text(text, encoding="utf-8")
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stdout
    assert agrees_but_for_numbers(shown, done.stdout), done.stdout
