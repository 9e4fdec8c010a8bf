"""Ordinary files get a verdict, and no internal error."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from ..docs.command import run_here

DATA = Path(__file__).parents[1] / "data" / "internal_errors"


@pytest.mark.parametrize(
    ("line", "code", "said"),
    [
        ("check other_languages.py --engine native --no-grow --details", 0, "समूह/दो: holds"),
        ("check other_languages.py --effort 0.02 --details", 0, "sampled: "),
        ("prove other_languages.py", 0, "all 2 proofs hold"),
        ("prove unused_helper.py", 0, "proved for every size"),
        ("prove nested_tally.py", 14, "request/never_two: undecided: plain Python has not"),
        pytest.param(  # its assumption excludes the instances with which inference begins
            "prove ../byzantine_bugs/hotstuff.py", 12, "agreement", marks=pytest.mark.slow
        ),
    ],
)
def test_a_verdict(line, code, said):
    found, out = run_here([*line.split(), "--jobs=1"], DATA)
    assert (found, said in out) == (code, True), out


@pytest.mark.skipif(not hasattr(os, "fork"), reason="needs fork")
def test_a_second_pool_is_forked_without_a_warning():
    """Python warns from 3.12 on, and ``-W error`` raises that warning from 3.15 on."""
    program = """if True:
        from ballotproof.model_check.support.worker_pool import forked_pool_calling
        with forked_pool_calling(abs, 1) as first, forked_pool_calling(abs, 1) as second:
            print(first(-1).result(), second(-2).result())
    """
    words = [sys.executable, "-W", "always::DeprecationWarning", "-c", program]
    done = subprocess.run(words, capture_output=True, text=True, check=True)
    assert (done.stdout, done.stderr) == ("1 2\n", "")
