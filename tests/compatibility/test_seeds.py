"""A recorded seed still gives the run that it gave in version 2, in both simulators."""

from __future__ import annotations

import pytest

from ballotproof.impl.host.simulator.cluster import SimulatedCluster
from ballotproof.impl.host.simulator.runs import run_of

EVENTS_AND_APPLIED_ENTRIES = [
    (1346, 20), (2901, 21), (1401, 23), (1627, 32), (1541, 23), (1437, 16), (1956, 13), (1360, 19),
    (3076, 35), (82, 1), (1462, 26), (1431, 30), (3285, 46), (4252, 87), (120, 1),
]  # fmt: skip

CORRECTED = {3: (1595, 31), 4: (1612, 24), 10: (1454, 25), 11: (1780, 41), 12: (4141, 52)}
"""The runs in which a core now sends other messages, so that it cannot stall, or so that a
removed server learns that it may stop."""


def test_a_seed_of_each_kind_of_run() -> None:
    results = [run_of(seed).run() for seed in range(15)]
    expected = [CORRECTED.get(seed, x) for seed, x in enumerate(EVENTS_AND_APPLIED_ENTRIES)]
    assert [(r.events, r.applied) for r in results] == expected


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
