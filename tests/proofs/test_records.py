"""The lock files of the shipped proofs and of the gallery suffice without a search."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.records.files import find_lock_file, read_own_record
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove

ROOT = Path(__file__).resolve().parents[2]
LARGE_CORES = {x: f"{x}/any-size" for x in ("impl.paxos.multi", "impl.raft")}
"""The other proofs of these modules are small, and have no record."""
SHIPPED = sorted(LARGE_CORES.get(x.stem, x.stem) for x in (ROOT / "proofs/records").glob("*.lock"))
GALLERY = sorted(
    f"docs/how_to/gallery/{x.stem}.py" for x in (ROOT / "docs/how_to/gallery").glob("*.lock")
)
BASES = [
    *("nodes.abd", "nodes.lease", "nodes.multi_paxos", "nodes.paxos", "nodes.raft"),
    *("nodes.raft_register", "impl.paxos.single_decree", *LARGE_CORES.values()),
]
QUICK = ("nodes.lease", "nodes.paxos", "nodes.raft", "two_phase_commit_lemmas.py")


def test_the_bases_and_the_cores_have_records():
    assert {*BASES} <= {*SHIPPED}


@pytest.mark.slow
@pytest.mark.parametrize(
    "target",
    [
        pytest.param(x, marks=() if x.endswith(QUICK) else pytest.mark.nightly)
        for x in (*SHIPPED, *GALLERY)
    ],
)
def test_a_record_is_up_to_date(target):
    """Each has a process, like the command that writes it. Python's cache of generic types takes
    `Set[B | A]` for an earlier `Set[A | B]`, and a record depends on that order."""
    command = [sys.executable, "-m", "tests.proofs.test_records", target]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.returncode, "replayed" in done.stdout) == (0, True), done.stderr


def replay_records(target):
    advice = f"renew the lock file with `ballotproof prove {target} --all --lock`"
    for proof in (x.proof for x in find_proofs(target)):
        assert read_own_record(proof), f"{find_lock_file(proof)} lacks {proof.name}; {advice}"
        result = prove(proof, ProverSettings(), cache=False, locks=True)
        assert not result.unproved
        assert not result.is_lock_stale, advice
        print("replayed", proof.name)


@pytest.mark.slow
@pytest.mark.nightly
def test_minimmit_is_proved_from_its_record_with_five_seeds(tmp_path):
    """Without a record, its `agreement` has been proved with some seeds and not with others."""
    for file in (ROOT / "benchmarks/trials/release/proved").glob("minimmit*"):
        shutil.copy(file, tmp_path)
    (found,) = find_proofs(str(tmp_path / "minimmit_lemmas.py"))
    result = prove(found.proof, ProverSettings(seeds=4), cache=False, locks=True)
    assert (result.code, result.is_lock_stale) == (0, False)
    assert {x.stable for x in result.results.values()} == {None, (4, 4)}


if __name__ == "__main__":
    replay_records(sys.argv[1])
