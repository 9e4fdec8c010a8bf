"""Under load, the leader of each base sends a follower that reads nothing no message twice."""

import asyncio
import json
from collections import Counter
from dataclasses import dataclass

import pytest

from ballotproof.impl.host.live.core_host import Environment
from ballotproof.impl.host.live.trace_file_writer import TimestampedTraceLines, TraceFileWriter
from ballotproof.impl.host.nodes.host import NodeHost
from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.impl.host.nodes.retransmission import tag_if_retransmitted
from ballotproof.impl.host.nodes.stored_fields import FORM
from ballotproof.impl.host.storage.in_memory_files import InMemoryFiles
from ballotproof.impl.host.storage.kept import Kept
from ballotproof.impl.host.transport.cluster_identity import ClusterIdentity
from ballotproof.spec.nodes import raft

REQUESTS, SILENT = 10, 2


async def list_sent_to_silent_node(base):
    """Two real hosts commit, while nothing that is sent to the third is confirmed."""
    code, hosts, frames, errors, in_flight = NodeClass(base, 3), [], [], [], set()

    def admit(to, key):
        is_new = (to, key) not in in_flight
        in_flight.add((to, key))
        return is_new or to != SILENT

    def send(to, frame):
        if to == SILENT:
            frames.append(json.loads(frame.message))
        else:
            asyncio.get_running_loop().call_soon(hosts[to].receive, 1 - to, frame)

    async def settle():
        for _ in range(12):
            for host in hosts:
                host.commit(TimestampedTraceLines())
            await asyncio.sleep(0)

    for n in range(2):
        disk = Kept.create(FORM, InMemoryFiles(), b"test")
        journal, identity = TraceFileWriter(None, None, disk.state.stamp), ClusterIdentity("test")
        given = Environment(n, 3, disk, journal, send, errors.append, 1.0, identity, new=True)
        hosts.append(NodeHost(code, given))
        hosts[n].admit, hosts[n].set_timer = admit, lambda *_: None
        for timer in hosts[n].timers.values():
            timer.cancel()
    timers = list(hosts[0].delays_ms)
    hosts[0].on_timer("timer")
    for _ in range(REQUESTS):
        await settle()
        hosts[0].step_core(hosts[0].parse_request("Submit(c1)", is_json=False))
        for timer in timers:
            hosts[0].on_timer(timer)
    await settle()
    assert (errors, len(hosts[0].outputs)) == ([], REQUESTS)
    return Counter(x["is"] for x in frames)


RAFT = {"RequestVote": 1, "AppendEntries": 2}  # a heartbeat, and the first entry
SENT = {
    "nodes.raft": RAFT,
    "nodes.raft_members": RAFT,
    "nodes.raft_snapshots": RAFT | {"InstallSnapshot": 1},
    "nodes.raft_members_snapshots": RAFT | {"InstallSnapshot": 1},
    "nodes.multi_paxos": {"Prepare": 1, "Heartbeat": 1, "Accept": REQUESTS, "Chosen": REQUESTS},
}


@pytest.mark.parametrize("base", SENT)
def test_neither_requests_nor_timers_repeat_what_is_in_flight(base):
    assert asyncio.run(list_sent_to_silent_node(base)) == SENT[base]


def test_the_subclass_of_a_listed_message_is_never_dropped():
    @dataclass(frozen=True)
    class WithRound(raft.AppendEntries):
        round: int

    data = {"term": 1}
    assert tag_if_retransmitted(WithRound(1, 0, 0, None, 0, 1), data) is data
    assert tag_if_retransmitted(raft.AppendEntries(1, 0, 0, None, 0), data) is not data
