"""Runs with combined features are explained. `tests/impl/test_mutants.py` has runs that are not."""

import pytest

from ballotproof.impl.refine.validated_runs import VALIDATED_KINDS, validate_run


@pytest.mark.parametrize(
    ("words", "specification", "actions"),
    [
        ("leases, snapshots", "raft.deployed", {"take_by_lease", "handle_install_snapshot"}),
        ("joint consensus", "AllFeatures", {"leave_joint"}),
        ("a disk is lost", "AllFeatures", {"hear_diskless"}),
        ("entries are compacted", "paxos.reconfiguration", {"reconfigure", "compact", "install"}),
    ],
)
def test_a_run_is_explained(words, specification, actions):
    name, taken = validate_run(next(k for k in VALIDATED_KINDS if words in k.name), seed=9)
    assert name == specification
    assert actions <= set(taken)
