"""What a new user has: a fresh installation of this checkout, and an empty cache."""

from __future__ import annotations

import atexit
import os
import sys
import tempfile
from collections.abc import Mapping
from functools import cache
from pathlib import Path

from .process import ROOT, Took, run

__all__ = ["first_run", "install"]


@cache
def install() -> Path:
    """Build and install the package into a temporary folder, as pip does for a user, and return the
    folder. Its dependencies are those of this environment. **Errors** Failed."""
    folder = tempfile.TemporaryDirectory(prefix="ballotproof-installed-")
    atexit.register(folder.cleanup)
    pip = [sys.executable, "-m", "pip", "install", "--no-deps", "--no-build-isolation"]
    run([*pip, "--no-index", "--target", folder.name, ROOT])
    return Path(folder.name)


def first_run(
    *arguments: str | Path,
    folder: Path = ROOT,
    variables: Mapping[str, str] | None = None,
    accepted: tuple[int, ...] = (0,),
    interrupt_s: float | None = None,
) -> Took:
    """Run a command of that installation. Its cache is empty, unless ``variables`` name one."""
    installed = install()
    with tempfile.TemporaryDirectory(prefix="ballotproof-cache-") as empty:
        path = os.pathsep.join(map(str, (installed, ROOT)))  # models import `benchmarks`
        given = {"BALLOTPROOF_CACHE": empty, "PYTHONPATH": path, **(variables or {})}
        command = [installed / "bin" / "ballotproof", *arguments]
        return run(
            command, folder=folder, variables=given, accepted=accepted, interrupt_s=interrupt_s
        )
