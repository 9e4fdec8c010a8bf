"""Validate random walks of small clusters of real cores, step by step.

Unlike a simulation, a walk has no clock: any timer may fire, and any message that was ever sent may
arrive again. A server may crash between any two effects. Each walk draws its own rate of loss
for each class of messages (swarm testing).
"""

from __future__ import annotations

import traceback
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from random import Random
from typing import Any

from ..core import NodeId, Receive
from ..host.observed import Observed
from ..testing.world import UntimedWorld
from .paxos.multi import MultiPaxosRefinement
from .paxos.single_decree import RefinementWithNonMember, SingleDecreeRefinement
from .raft.replication import ReplicationCluster
from .raft.sessions import SessionRefinement
from .refinement import CLIENTS, Refinement
from .specification_oracle import SpecificationOracle
from .stepwise import Deviates, Stepwise

__all__ = ["build_walked_clusters", "validate_walks"]

STEPS = 100


def build_walked_clusters() -> Iterator[tuple[str, Refinement]]:
    """Yield each cluster after the name of its specification."""
    yield "raft.replication", ReplicationCluster(2, 4, 1, 2)
    yield "raft.replication", ReplicationCluster(3, 4, 1, 2)
    yield "raft.sessions", SessionRefinement(2, 2, 4, 1)
    yield "paxos.single_decree", RefinementWithNonMember(2, 2, 2, 1)
    yield "paxos.single_decree", SingleDecreeRefinement(3, 3, 8, 3)
    changing = MultiPaxosRefinement(
        founders=(0,), groups=((1,), (0, 1)), rounds=3, slots=4, window=2, commands=2, crashes=2
    )
    yield "paxos.reconfiguration", changing


def validate_walks(cluster: Refinement, seeds: Iterable[int]) -> Counter[str]:
    """Take one walk for each seed, and count the specification's actions. **Errors** Deviates."""
    spec, taken = SpecificationOracle(cluster.model), Counter[str]()
    for seed in seeds:
        checker = Stepwise(cluster, spec, whole=not spec.network_field_names)
        try:
            for step in _walk(cluster, Random(seed)):
                checker(step)
        except Deviates:
            raise
        except Exception as error:  # of a core, or of a mapping that has no image for its state
            at = traceback.extract_tb(error.__traceback__)[-1]
            checker.deviates((), None, (f"{at.filename}:{at.lineno}: {error!r}",))
        taken += checker.taken
    return taken


class _LossyWorld(UntimedWorld):
    """``sent`` has every message, and ``waiting`` those that were neither lost nor delivered."""

    def __init__(self, cluster: Refinement, rng: Random) -> None:
        self.cluster, self.rng = cluster, rng
        self.disks = {n: cluster.blank() for n in cluster.nodes}
        self.sent: list[tuple[NodeId, Any]] = []
        self.waiting: list[tuple[NodeId, Any]] = []
        self.loss: dict[type, float] = defaultdict(lambda: rng.choice((0, 0, 0.2, 0.7)))

    def written(self, disk: Any, record: Any) -> Any:
        return self.cluster.written(disk, record)

    def _transmit(self, a: int, to: int, message: Any) -> None:
        if to != CLIENTS:
            self.sent.append((to, Receive(a, message)))
            if self.rng.random() >= self.loss[type(message)]:
                self.waiting.append(self.sent[-1])


def _walk(cluster: Refinement, chance: Random) -> Iterator[Observed]:
    world = _LossyWorld(cluster, chance)
    disks, sent, waiting = world.disks, world.sent, world.waiting
    cores = {n: cluster.recovered(n, disks[n]) for n in cluster.nodes}
    crashes, repeats = cluster.crashes, chance.choice((0.1, 0.7))
    for time in range(STEPS):
        inputs = [(n, x) for n in cluster.nodes for x in cluster.inputs(cores[n])]
        if waiting and chance.random() < 0.85:
            node, given = waiting.pop(chance.randrange(len(waiting)))
        else:
            is_repeated = not inputs or (sent and chance.random() < repeats)
            if is_repeated and not sent:
                return
            node, given = chance.choice(sent if is_repeated else inputs)
        before, crashed = cores[node], None
        after, effects = cluster.step(before, given)
        if crashes and chance.random() < 0.03:
            crashes, crashed = crashes - 1, chance.randint(0, len(effects))
        world.perform(node, effects[:crashed])
        cores[node] = after if crashed is None else cluster.recovered(node, disks[node])
        yield Observed(time, node, given, before, cores[node], tuple(effects), crashed)
