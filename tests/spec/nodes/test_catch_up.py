"""A follower of ``nodes.raft`` catches up with a number of messages that is linear in its lag."""

from collections import deque
from types import SimpleNamespace

import pytest

from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.spec.lang.node import hosted_by
from ballotproof.spec.nodes.raft import Entry, Raft


@pytest.mark.parametrize("lag", [20, 80, 300])
def test_four_messages_for_each_entry_and_two_for_each_heartbeat(lag):
    code, wire = NodeClass("nodes.raft::Raft", 2), deque()
    host = SimpleNamespace(send=lambda *packet: wire.append(packet), set_timer=lambda *_: None)
    with code.universe, hosted_by(host):
        a, b = code.ids
        nodes = {a: Raft(a, current_term=2, log=(Entry(1, None),) * lag), b: Raft(b)}
        nodes[a].become_leader()
        count = 0
        while wire and count < 10 * lag:
            sender, to, message = wire.popleft()
            nodes[to].on_message(sender, message)
            count += 1
            if count % 20 == 0:
                nodes[a].on_timeout("timer")
    assert nodes[b].log == nodes[a].log
    assert count == 4 * lag + 2 * (count // 20)
