"""On nodes with timers, `may_stop` without `change` is false of a server that was added again."""

from collections import deque
from random import Random

import pytest

from ballotproof import paxos, raft

ALL = (1, 2, 3, 4, 5)


class Group:
    def __init__(self, api, seed):
        self.api, self.rng, self.cut = api, Random(seed), set()
        self.nodes = {n: api.Node(n, voters=ALL) for n in ALL}
        self.packets, self.timers = deque(), {}
        for n, node in self.nodes.items():
            self.carry_out(n, node.start())
        self.run()

    def carry_out(self, me, effects):
        for e in effects:
            if isinstance(e, raft.Send):
                self.packets.append((me, e.to, e.message))
            elif isinstance(e, raft.SetTimer):
                self.timers[me, e.timer] = self.rng.randint(e.least, e.most)

    def run(self):
        for _ in range(7 * self.api.Config().election_ticks):
            for key in list(self.timers):
                self.timers[key] -= 1
                if self.timers[key] <= 0:
                    del self.timers[key]
                    self.carry_out(key[0], self.nodes[key[0]].timeout(key[1]))
            while self.packets:
                sender, to, message = self.packets.popleft()
                if (sender in self.cut) == (to in self.cut):
                    self.carry_out(to, self.nodes[to].receive(sender, message))

    @property
    def leader(self):
        return next(n for n, x in self.nodes.items() if x.leads and n not in self.cut)

    def ask(self, server, *, stays):
        if self.api is raft:
            change = (raft.AddVoter if stays else raft.Remove)(server)
            request = raft.ChangeMembership((change,))
        else:
            request = paxos.ChangeMembership(tuple(n for n in ALL if stays or n != server))
        self.carry_out(self.leader, self.nodes[self.leader].give(request))

    def list_saying_yes(self, server):
        return {n for n, x in self.nodes.items() if x.may_stop(server)}


@pytest.mark.critical
@pytest.mark.parametrize("companion", [None, "follower", "leader"])
@pytest.mark.parametrize("removed", ["follower", "leader"])
@pytest.mark.parametrize("api", [raft, paxos], ids=["raft", "paxos"])
def test_a_node_that_is_cut_off_does_not_answer_for_an_earlier_removal(api, removed, companion):
    group = Group(api, 1)
    server = group.leader if removed == "leader" else group.leader % 5 + 1
    group.ask(server, stays=False)
    for _ in range(2):
        group.run()
        assert {server, group.leader} <= group.list_saying_yes(server)
    follower = min(set(ALL) - {server, group.leader})
    group.cut = {server, {"follower": follower, "leader": group.leader}.get(companion, server)}
    group.run()
    group.ask(server, stays=True)
    group.run()
    assert group.list_saying_yes(server) == set()
    group.ask(server, stays=False)
    assert group.list_saying_yes(server) == set()
    group.run()
    group.cut = set()
    group.run()
    assert {server, group.leader} <= group.list_saying_yes(server)
