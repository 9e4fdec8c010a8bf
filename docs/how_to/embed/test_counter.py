import pytest
from counter import Counter

from ballotproof.raft import Simulation


@pytest.mark.parametrize("seed", range(5))
def test_each_addition_counts_once(seed: int) -> None:
    with Simulation(Counter, seed=seed) as cluster:
        cluster.inject_faults()
        calls = []
        for _ in range(100):
            calls.append(cluster.submit(cluster.random.choice(cluster.names), Counter.add, 1))
            cluster.run(0.1)
        cluster.settle()
        counts = [call.result() for call in calls if call.succeeded]
        in_doubt = sum(call.is_in_doubt for call in calls)
        assert len(set(counts)) == len(counts) > 0
        assert len(counts) <= cluster.call("s1", Counter.get) <= len(counts) + in_doubt
