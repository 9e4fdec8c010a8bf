"""The files that `prove --write` of an earlier release wrote are imported and proved, unedited."""

import subprocess
import sys

import pytest

from .samples import DATA
from .test_names import lost

FOLDER = DATA / "version_6" / "saved_proofs"
NAMES = ("election_copy", "abd_copy", "own_paxos", "own_raft")


def run_python(*words):
    done = subprocess.run(
        [sys.executable, "-B", *words], cwd=FOLDER, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_their_imports_work():
    run_python("-c", f"import {', '.join(f'{x}_proof' for x in NAMES)}")


@pytest.mark.parametrize(
    "file",
    [
        "library_names/5cf30045_proof_imports.txt",
        "version_6/proof_imports.txt",
        "version_7/proof_imports.txt",
        "version_8/proof_imports.txt",
    ],
)
def test_every_name_that_a_saved_proof_may_import_is_there(file):
    assert list(lost((DATA / file).read_text(encoding="utf-8"))) == []


@pytest.mark.slow
@pytest.mark.nightly("abd_copy", "own_raft")
@pytest.mark.parametrize("name", NAMES)
def test_it_is_proved(name):
    said = run_python("-m", "ballotproof", "prove", f"{name}_proof.py", "--no-cache", "--jobs", "1")
    assert "proved for every size" in said
