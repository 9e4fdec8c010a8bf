"""A user's shell: the environment that `make test-wheel` has installed, in an empty folder."""

import os
import subprocess
from pathlib import Path

import pytest

from ..docs.pages import ROOT

OURS = ("PYTHON", "PYTEST", "BALLOTPROOF", "COVERAGE", "VIRTUAL_ENV", "GITHUB_")
"""The prefixes of the variables that a user's shell does not have."""


class Shell:
    def __init__(self, folder, environment):
        self.folder, self.environment = folder, environment

    def run(self, line, code=0):
        """Run a command line, which must end with this exit code, and return what it prints."""
        done = subprocess.run(
            line,
            shell=True,
            cwd=self.folder,
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            check=False,
        )
        assert done.returncode == code, f"{line}\n{done.stdout}"
        assert "Traceback (most recent call last)" not in done.stdout, f"{line}\n{done.stdout}"
        return done.stdout

    def write(self, name, text):
        (self.folder / name).write_text(text, encoding="utf-8")

    def read(self, name):
        return (self.folder / name).read_text(encoding="utf-8")

    def sample_less(self):
        """For a test whose verdict does not come from the sampling of larger instances."""
        self.environment["BALLOTPROOF_EFFORT"] = "0.01"


@pytest.fixture
def shell(tmp_path, tmp_path_factory):
    if not (installed := os.environ.get("INSTALLED_ENVIRONMENT")):
        pytest.skip("`make test-wheel` installs the package for these tests")
    assert not tmp_path.resolve().is_relative_to(ROOT), "pytest would find our settings"
    environment = {k: x for k, x in os.environ.items() if not k.startswith(OURS)}
    environment |= {
        "PATH": os.pathsep.join([str(Path(installed, "bin").resolve()), os.defpath]),
        "BALLOTPROOF_CACHE": str(tmp_path_factory.getbasetemp() / "installed-cache"),
        "COLUMNS": "92",
    }
    return Shell(tmp_path, environment)
