"""What the changelog tells users of 0.3.0 to change in their programs does work."""

import pytest

from ballotproof import Cluster, Node, Sort
from ballotproof.impl.core import Receive, Send, TimerExpired
from ballotproof.impl.paxos.multi.server import Options, Timer, initial_durable_state, recover
from ballotproof.impl.paxos.multi.step import step


@pytest.mark.parametrize("pre_vote", [False, True])
def test_one_timer_replaces_the_leader_only_without_pre_vote(pre_vote):
    options, group = Options(pre_vote=pre_vote), (1, 2, 3)
    servers = {n: recover(n, initial_durable_state(group), options)[0] for n in group}

    def expire(first, timer):
        inputs = [(first, TimerExpired(timer))]
        for n, given in inputs:
            if n in servers:
                servers[n], effects = step(servers[n], given)
                inputs += [(x.to, Receive(n, x.message)) for x in effects if isinstance(x, Send)]

    expire(1, Timer.ELECTION)
    expire(1, Timer.HEARTBEAT)
    assert servers.pop(1).is_leader
    for _ in range(5):
        expire(2, Timer.ELECTION)
    assert servers[2].is_leader != pre_vote
    if pre_vote:
        expire(3, Timer.ELECTION)
        assert servers[2].is_leader or servers[3].is_leader


def test_a_metaclass_extends_that_of_cluster():
    class Meta(type(Cluster)): ...

    class Id(Sort): ...

    class Peer(Node[Id, bool]): ...

    class Peers(Cluster[Peer], metaclass=Meta): ...

    assert isinstance(Peers, Meta)
