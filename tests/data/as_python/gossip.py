"""Nodes without an order pass on a random one of the numbers that they have, to a random peer."""

import random

from ballotproof import Cluster, Model, Node, Sort, constraint, invariant, lemma


class Id(Sort):
    pass


class Gossip(Node[Id, int, int]):
    heard: dict[Id, int] = {}
    peers: set[Id] = set()

    def on_request(self, number: int) -> None:
        others = [p for p in Id if p != self.me]
        if others and number > 0:
            self.send(random.choice(others), number)

    def on_message(self, sender: Id, message: int) -> None:
        self.heard[sender] = message
        self.peers.add(sender)
        self.set_timer("pass on")

    def on_timeout(self, timer: str) -> None:
        if self.heard:
            self.output(random.choice(list(self.heard.values())))
        if self.peers:
            self.send(random.choice(list(self.peers)), 1)


class Gossips(Cluster[Gossip]):
    max_outcomes = 36

    def requests(self, node: Id) -> frozenset[int]:
        return frozenset({2})

    @invariant
    def outputs_are_positive(self) -> bool:
        return all(x > 0 for _, x in self.outputs)

    @invariant
    def nobody_talks_to_itself(self) -> bool:
        return all(sender != receiver for sender, receiver, _ in self.sent)

    @constraint
    def small(self) -> bool:
        return len(self.sent) <= 3


class Argument(Gossips):
    @lemma
    def messages_are_positive(self) -> bool:
        return all(x > 0 for _, _, x in self.sent)

    @lemma
    def heard_from_others(self) -> bool:
        return all(
            s not in self.nodes[s].peers and all(x > 0 for x in self.nodes[s].heard.values())
            for s in Id
        )


MODELS = [Model(name="m", protocol=Gossips, sizes={Id: 3})]
