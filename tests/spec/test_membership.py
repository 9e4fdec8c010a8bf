"""Properties of the membership changes in instances that no shipped model covers."""

from dataclasses import replace

from ballotproof import check
from ballotproof.spec.raft.election import Server, Term
from ballotproof.spec.raft.membership_single import MODELS, SingleServerChange
from ballotproof.spec.raft.replication import Value


def test_a_restarted_leader_may_find_two_changes_above_its_commit_index():
    model = replace(
        MODELS[1],
        protocol=SingleServerChange,
        sizes={Server: 2, Term: 3, Value: 3},
        constants={"max_log": 3, "founders": {1, 2}, "members": {(2, 1), (3, 1), (3, 2)}},
        restarts=1,
        expect=None,
    )
    result = check(model)
    assert (result.ok, result.states) == (True, 24_575)
