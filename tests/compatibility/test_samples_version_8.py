"""The certificates of the contract's clauses that version 8 wrote are still accepted."""

import shutil
import subprocess
import sys

import pytest

from ballotproof.model_check.induction.certificates import checker

from .samples import DATA


@pytest.mark.parametrize("has_current_checker", [False, True])
def test_the_certificates_of_order_and_validity_are_accepted(has_current_checker, tmp_path):
    shutil.copytree(DATA / "version_8" / "clause_certificates", tmp_path, dirs_exist_ok=True)
    if has_current_checker:
        shutil.copy(checker.__file__, tmp_path / "check.py")
    command = [sys.executable, "-I", "-S", str(tmp_path / "check.py")]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "order: verified" in done.stdout
    assert "validity: verified" in done.stdout
