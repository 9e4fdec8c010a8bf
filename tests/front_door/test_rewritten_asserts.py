"""pytest rewrites `assert` in test files, in conftest.py and in the packages of its plugins.

Goal: a verdict under pytest is that of `check`. Method: a plain pytest, which loads our plugin by
its entry point, runs node code and a protocol that have `assert` in each of those places.
"""

import os
import subprocess
import sys

import pytest

from .rewritten_asserts import FILES

pytestmark = pytest.mark.critical


@pytest.mark.parametrize(
    ("options", "count"), [([], 10), (["-p", "no:ballotproof"], 7)], ids=["plugin", "no plugin"]
)
def test_code_with_asserts_gets_its_verdicts(options, count, tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-p", "no:hypothesispytest", *options],
        cwd=tmp_path,
        env=os.environ | {"BALLOTPROOF_EFFORT": "0.001"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, f"{count} passed" in done.stdout) == (0, True), done.stdout
