"""Each base with a log serves again when all nodes restart after a long history."""

import time
from contextlib import suppress
from random import Random

import pytest

from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.impl.refine.recovery.charged_cluster import ChargedCluster, Prices
from ballotproof.impl.refine.recovery.node_code import Clients, NodeCluster
from ballotproof.running import LocalCluster, NoAnswer
from ballotproof.spec.nodes import multi_paxos


class SlowNodes(ChargedCluster, NodeCluster):
    """A step or a send takes 0.4 ms, and so does each slot of a promise: a busy machine's times."""

    def __init__(self, code):
        self.set_prices(Prices(link_rates=(2.5,) * 3, handler=0.4))
        super().__init__(tuple(map(code.of_node, range(3))), Clients("apply", 300, None), Random(1))

    def size_of(self, message):
        return 1 + len(getattr(message, "accepted", ()))


def test_multi_paxos_proposes_its_log_again_and_a_late_node_catches_up():
    code, slots = NodeClass("nodes.multi_paxos", 3), 2000
    with code.universe:
        cluster, ballot = SlowNodes(code), multi_paxos.Ballot(1, code.ids[0])
        for node in cluster.servers.values():
            node.promised = ballot
            node.accepted = dict.fromkeys(range(1, slots + 1), multi_paxos.Proposal(ballot, None))
        for up in ({0, 1}, {0, 1, 2}):
            cluster.up = frozenset(up)
            while any(cluster.servers[n].applied < slots for n in up):
                cluster.run(100)
                assert cluster.now < 30_000
                assert cluster.sent < 10 * slots  # eight for each slot are needed


KEEPER = """
from ballotproof.spec.nodes import multi_paxos as base

class Keeper(base.MultiPaxos):
    def announce(self, m: base.Chosen) -> None:
        {announce}
"""


@pytest.mark.parametrize(
    "announce",
    ["self.learn(m); self.broadcast(m)", "self.broadcast(m)"],
    ids=["at once", "by a message"],
)
def test_a_leader_that_keeps_its_chosen_proposals_goes_on(announce, tmp_path):
    (file := tmp_path / "keeper.py").write_text(KEEPER.format(announce=announce), "utf-8")
    code, slots = NodeClass(str(file), 3), 150
    with code.universe:
        cluster, ballot = SlowNodes(code), multi_paxos.Ballot(1, code.ids[0])
        for node in cluster.servers.values():
            node.promised = ballot
            node.accepted = dict.fromkeys(range(1, slots + 1), multi_paxos.Proposal(ballot, None))
        cluster.up = frozenset({0, 1, 2})
        while any(x.applied < slots for x in cluster.servers.values()):
            cluster.run(100)
            assert cluster.now < 5000


AGED = """
from dataclasses import replace
from ballotproof import Cluster
from ballotproof.spec.nodes import {base} as base, raft

class Aged(base.{node}):
    def on_start(self) -> None:
        super().on_start()
{history}

class AgedCluster(base.{cluster}, Cluster[Aged]): ...

MODELS = [replace(base.MODELS[0], protocol=AgedCluster, expect=None)]
"""
ENTRIES = """
        if self.current_term == 0:
            self.current_term = 1
            self.log = tuple(raft.Entry(1, None) for _ in range(10_000))
"""
VOTES = """
        if self.promised is None:
            self.promised = base.Ballot(1, min(base.Id))
            self.accepted = {i + 1: base.Proposal(self.promised, None) for i in range(10_000)}
"""
BASES = {
    "raft": ("Raft", "RaftCluster", ENTRIES),
    "raft_members": ("RaftMembers", "MembersCluster", ENTRIES),
    "raft_snapshots": ("RaftSnapshots", "SnapshotsCluster", ENTRIES),
    "raft_members_snapshots": ("RaftMembersSnapshots", "MembersSnapshotsCluster", ENTRIES),
    "multi_paxos": ("MultiPaxos", "MultiPaxosCluster", VOTES),
}


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("base", BASES)
def test_three_processes_serve_after_10_000_commands(base, tmp_path):
    (node, protocol, history), file = BASES[base], tmp_path / f"aged_{base}.py"
    file.write_text(AGED.format(base=base, node=node, cluster=protocol, history=history))
    with LocalCluster(file, 3, tmp_path / "data", insecure=True, timeout=2) as cluster:
        cluster.kill(*cluster.names)
        cluster.start(*cluster.names)
        deadline = time.monotonic() + 300
        while not all('"c1"' in cluster.log(x).read_text() for x in cluster.names):
            assert time.monotonic() < deadline
            for name in cluster.names:
                with suppress(NoAnswer):
                    cluster.submit({"is": "Submit", "command": "c1"}, name)
            time.sleep(0.5)
