"""A node takes the best reply, and two different ones are equally good."""

from __future__ import annotations

from ballotproof import Cluster, Model, Node, Sort


class Id(Sort): ...


class Peer(Node[Id, int]):
    ballots: dict[int, int] = {}
    best: int = 0

    def on_start(self) -> None:
        self.ballots = {1: 7, 2: 7}
        self.best = max(self.ballots, key=lambda k: self.ballots[k])


class Peers(Cluster[Peer]): ...


MODEL = Model(name="a node", protocol=Peers, sizes={Id: 1})
