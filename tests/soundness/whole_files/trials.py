"""Run the commands on generated files, in this process."""

from itertools import count
from typing import NamedTuple

from ...docs.command import run_here
from .layouts import write_files
from .plain_search import find_faults

COMMANDS = {"check": ["--effort", "0.02"], "prove": ["--time", "30"]}


class Trial(NamedTuple):
    seed: int
    files: dict[str, str]
    faults: dict[str, str]


def list_trials(first, *, is_safe):
    for seed in count(first):
        if bool(faults := find_faults(files := write_files(seed))) is not is_safe:
            yield Trial(seed, files, faults)


def run_commands(trial, folder):
    """Yield each command with its exit code and its output."""
    for name, text in trial.files.items():
        (folder / name).write_text(text, "utf-8")
    for command, options in COMMANDS.items():
        yield command, *run_here([command, "mine.py", "--strict", "--jobs", "1", *options], folder)


def is_wrong(trial, code):
    """Any file may get a warning, or stay open. None may be refused, or crash a command."""
    return code not in (12 if trial.faults else 0, 14, 15, 20)
