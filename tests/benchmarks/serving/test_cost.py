"""What the specifications say that a request costs is on the page, and is what servers spend."""

import pytest

from ballotproof.impl.cluster.messages import Pulse
from ballotproof.impl.cluster.settings import Tuning
from ballotproof.impl.host.simulator.cluster import SimulatedCluster
from benchmarks.serving.cost import CASES, cost, table
from tests.docs.pages import DOCS


@pytest.mark.parametrize("n", [3, 5])
@pytest.mark.parametrize(
    ("what", "row"), [("a commit", "a commit in Raft"), ("a read", "a read, for")]
)
def test_the_page_has_the_counts_of_the_specification(n, what, row):
    lines = (DOCS / "themes" / "cost.md").read_text(encoding="utf-8").splitlines()
    cells = next(x for x in lines if x.startswith(f"| {row}")).split("|")[2:5]
    values = {"0": 0, "1": 1, "*n*": n, "2(*n* - 1)": 2 * (n - 1)}
    trips, messages, syncs = (values[x.strip()] for x in cells)
    assert f"| {what} | {messages} | {trips} | {syncs} |" in table(n)


@pytest.mark.parametrize("servers", [3, 5])
@pytest.mark.parametrize(
    ("what", "path"),
    [("a commit", "kv/put"), ("a read", "kv/range"), ("a read by lease", "kv/range")],
)
def test_a_cluster_spends_what_its_specification_does(servers, what, path):
    """A frame takes 10 ms and a sync 1 ms. The leader's sync is hidden behind its messages."""
    tuning = Tuning(heartbeat_ms=10_000, election_ms=30_000, lease_reads="lease" in what)
    world, sent = SimulatedCluster(servers, tuning=tuning), []
    leader = world.wait_for_leader()
    world.run(95_000)
    world.call(leader, "kv/range", key=b"a")
    world.run(100)
    world.delay, world.sync = (10, 10), (1, 1)
    world.tap = lambda _, __, letters: sent.extend(
        m for _, m in letters if not isinstance(m, Pulse)
    )
    began, synced = world.now, sum(world.syncs.values())
    world.call(leader, path, key=b"a")
    messages, delays, syncs, _ = cost(next(x for x in CASES if x.what == what), servers)
    assert (len(sent), sum(world.syncs.values()) - synced) == (messages, syncs)
    assert world.now - began == 10 * delays + (syncs > 0)
