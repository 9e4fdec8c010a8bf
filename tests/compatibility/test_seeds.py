"""A recorded seed still gives the run that it gave in version 2, in both simulators."""

from __future__ import annotations

import pytest

from ballotproof.impl.host.simulator.cluster import SimulatedCluster
from ballotproof.impl.host.simulator.runs import run_of
from ballotproof.impl.refine.cluster.soak import SoakRun

EVENTS_AND_APPLIED_ENTRIES = [
    (1346, 20), (2901, 21), (1401, 23), (1627, 32), (1541, 23), (1437, 16), (1956, 13), (1360, 19),
    (3076, 35), (82, 1), (1462, 26), (1431, 30), (3285, 46), (4252, 87), (120, 1),
]  # fmt: skip

CORRECTED = {3: (1595, 31), 4: (1537, 23), 10: (1454, 25), 11: (1705, 38), 12: (4141, 52)}
"""The runs in which a core now sends other messages, so that it cannot stall."""

CORRECTED_HANDOVER = {11: (1780, 41)}
"""In 0.4.0, a leader of Multi-Paxos steps down twice in this run before any server of the new group
has its last slot. That stalls a cluster for ever if the old servers are then stopped."""

CORRECTED_REPETITIONS = {
    0: (1388, 19), 1: (2803, 18), 3: (1642, 33), 4: (1462, 22), 5: (1496, 17), 6: (1982, 15),
    7: (1336, 19), 13: (4122, 89),
}  # fmt: skip
"""Up to 0.5.0, a leader of Raft sends data again in these runs that is still in flight: entries for
a stale rejection, or a chunk for a commit or a read. That stalls a follower on a slow link."""


def test_a_seed_of_each_kind_of_run() -> None:
    results = [run_of(seed).run() for seed in range(15)]
    corrected = CORRECTED | CORRECTED_HANDOVER | CORRECTED_REPETITIONS
    expected = [corrected.get(seed, x) for seed, x in enumerate(EVENTS_AND_APPLIED_ENTRIES)]
    assert [(r.events, r.applied) for r in results] == expected


def test_a_cluster_that_removes_a_server() -> None:
    """With the repetitions of 0.4.0 and 0.5.0, the values were 4910, 86 and 1."""
    run = SoakRun(7, traced=False)
    counts = run.run_and_check()
    assert (run.world.now, counts["answers"], counts["removals"]) == (4904, 63, 1)


@pytest.mark.parametrize(
    ("seed", "expected"),
    [(0, [1851, 3123, 4499]), (1, [1883, 3518, 4662]), (2, [1870, 3461, 4726])],
)
def test_a_cluster_fails_over_at_the_same_times(seed: int, expected: list[int]) -> None:
    cluster = SimulatedCluster(seed=seed)
    cluster.delay, cluster.sync, cluster.loss = (1, 20), (1, 20), 0.05
    times = []
    for _ in range(3):
        leader = cluster.wait_for_leader()
        cluster.call(leader, "kv/put", key=b"a", value=b"b")
        cluster.crash(leader)
        cluster.run(700)
        cluster.start(leader)
        times.append(cluster.now)
    assert times == expected
