"""Gives a test the environment that `make test-wheel` has installed."""

import os
from pathlib import Path

import pytest

from ..docs.pages import ROOT
from .shell import Shell


@pytest.fixture
def shell(tmp_path, tmp_path_factory):
    if not (installed := os.environ.get("INSTALLED_ENVIRONMENT")):
        pytest.skip("`make test-wheel` installs the package for these tests")
    assert not tmp_path.resolve().is_relative_to(ROOT), "pytest would find our settings"
    cache = tmp_path_factory.getbasetemp() / "installed-cache"
    yield (shell := Shell(tmp_path, Path(installed).resolve(), cache))
    shell.stop()
