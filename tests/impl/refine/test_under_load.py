"""Both cores recover where work takes time, and do not without their rules of flow control."""

from random import Random

import pytest

from ballotproof.impl.raft import replication, snapshots
from ballotproof.impl.refine.recovery.charged_cluster import Prices
from ballotproof.impl.refine.recovery.paxos import MultiPaxosCluster
from ballotproof.impl.refine.recovery.under_load import LoadedMultiPaxos, LoadedRaft
from ballotproof.recovery import check_recovery
from ballotproof.spec.lang.errors import UsageError

CORES = ["impl.raft", "impl.paxos.multi"]


@pytest.mark.parametrize("core", CORES)
def test_a_laggard_catches_up(core, sample):
    found = check_recovery(core, load=True, recoveries=8 if sample else 40)
    assert found, found
    assert 1 < found.copies < 2


@pytest.mark.parametrize("seed", [160, 381, 739])
def test_proposals_do_not_compete_with_the_batches_of_a_laggard(seed):
    assert check_recovery("impl.paxos.multi", load=True, seed=seed, recoveries=1).stall is None


def test_a_window_that_is_never_full_shrinks_to_a_queue_of_two_large_entries():
    assert check_recovery("impl.raft", load=True, seed=7301322, recoveries=1).stall is None


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("core", CORES)
def test_2000_laggards_catch_up(core):
    assert check_recovery(core, load=True, recoveries=2000).stall is None


FAULTS = {
    "a heartbeat repeats a whole chunk": ("impl.raft", snapshots, "PROBE_BYTES", 1 << 16),
    "a loss keeps the window": ("impl.raft", replication, "after_loss", lambda p, _: p),
    "the bare core": (CORES[1], LoadedMultiPaxos, "step_server", MultiPaxosCluster.step_server),
}


@pytest.mark.parametrize("fault", FAULTS)
def test_a_missing_rule_is_found_and_its_seed_repeats_it(fault, monkeypatch):
    core, *edit = FAULTS[fault]
    monkeypatch.setattr(*edit)
    found = check_recovery(core, load=True, recoveries=200)
    assert not found
    assert check_recovery(core, load=True, seed=found.recoveries).stall == found.stall


def test_a_link_delays_by_size_and_drops_when_its_queue_is_full():
    cluster = LoadedRaft(Random(0))
    cluster.set_prices(Prices((1000, 10), queue_bytes=250, latency=2, handler=5))
    cluster.carry_out(0, cluster.servers[0], ())
    for _ in range(5):
        cluster.transmit(0, 1, bytes(98))
    assert sorted(x[0] for x in cluster.events if x[3] == 0) == [17, 27, 37]
    assert cluster.carried_bytes == {1: 300}


def test_node_code_is_refused():
    with pytest.raises(UsageError, match="load is for"):
        check_recovery("nodes.abd", load=True)


@pytest.mark.xfail(reason="after a broken connection, Raft repairs one lost chunk per heartbeat")
def test_a_broken_connection_costs_at_most_a_second_copy():
    assert check_recovery("impl.raft", load=True, seed=7300177, recoveries=1).stall is None
