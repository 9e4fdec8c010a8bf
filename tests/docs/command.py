"""Running ``ballotproof`` as a reader of the documentation would, at a fixed width."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Sequence
from contextlib import chdir
from pathlib import Path
from unittest.mock import patch

from click.testing import CliRunner

from ballotproof.model_check.cli import main

COLUMNS = 92
"""The width of the terminal that the pages show."""

UPDATE = bool(os.environ.get("UPDATE_GOLDEN"))
"""Whether to rewrite what is shown instead of comparing it."""


def run(arguments: Sequence[str], folder: Path) -> tuple[int, str]:
    """The exit code, and what a terminal would show, without colours and progress."""
    program = Path(sys.executable).with_name("ballotproof")
    result = subprocess.run(
        [program, *arguments],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        check=False,
        cwd=folder,
        env={
            **os.environ,
            "COLUMNS": str(COLUMNS),
            "NO_COLOR": "1",
            "PYTHONIOENCODING": "utf-8",
            "PYTHONDONTWRITEBYTECODE": "1",
        },
    )
    return result.returncode, result.stdout


def run_here(arguments: Sequence[str], folder: Path) -> tuple[int, str]:
    """The same in this process, which has paid for its imports already."""
    environment = {"COLUMNS": str(COLUMNS), "NO_COLOR": "1"}
    namesakes = {x: sys.modules.pop(x) for x in _list_namesakes(folder)}
    with chdir(folder), patch.object(sys, "path", [*sys.path]):
        result = CliRunner().invoke(main, arguments, env=environment, prog_name="ballotproof")
    for name, module in list(sys.modules.items()):  # the next reader's files are others
        if str(getattr(module, "__dict__", {}).get("__file__")).startswith(str(folder)):
            del sys.modules[name]
    sys.modules.update(namesakes)
    return result.exit_code, result.output


def _list_namesakes(folder: Path) -> list[str]:
    """The modules of earlier tests that Python would take for files of this folder."""
    names = {x.stem for x in folder.glob("*.py")} - sys.stdlib_module_names
    files = {x: getattr(sys.modules.get(x), "__file__", None) for x in names}
    own = (str(folder), sys.prefix)
    return [
        x for x, file in files.items() if file and Path(file).stem == x and not file.startswith(own)
    ]
