"""A node tosses its coin twice in one step."""

from __future__ import annotations

import random

from ballotproof import Cluster, Model, Node, Sort


class Id(Sort): ...


class Peer(Node[Id, int]):
    heads: int = 0

    def on_start(self) -> None:
        for _ in range(2):
            self.heads += random.choice([0, 1])


class Peers(Cluster[Peer]): ...


MODEL = Model(name="a node", protocol=Peers, sizes={Id: 1})
