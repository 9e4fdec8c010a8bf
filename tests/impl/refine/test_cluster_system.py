"""Worlds as numbers, and the way back."""

from __future__ import annotations

import pytest

from ballotproof.impl.refine.cluster_transition_system import MOST_CRASHES, ClusterTransitionSystem
from ballotproof.impl.refine.raft.replication import ReplicationCluster


def test_a_world_is_unpacked_as_it_was_packed() -> None:
    worlds = ClusterTransitionSystem(ReplicationCluster(2, 2, 0, 1))
    found = [worlds.initial()]
    for world in found:
        found += [new for _, new in worlds.successors(world)][:40]
        if len(found) > 3_000:
            break
    assert {w[-1] for w in found} == {0, 1}
    assert any(w[-2] for w in found)  # lost in a crash
    packed = [worlds.pack(w) for w in found]
    assert [worlds.unpack(n) for n in packed] == found
    assert len(set(packed)) == len(set(found))


def test_more_crashes_than_can_be_packed_are_refused() -> None:
    ClusterTransitionSystem(ReplicationCluster(2, 1, 0, MOST_CRASHES))
    with pytest.raises(ValueError, match="at most 15 crashes"):
        ClusterTransitionSystem(ReplicationCluster(2, 1, 0, MOST_CRASHES + 1))
