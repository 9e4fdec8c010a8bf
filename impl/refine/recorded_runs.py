"""Record a simulated run as whole steps and starts, and compare each server's disk with its memory.

The comparison follows every step. So a record that lacks something, or a recovery that drops
something, shows at once, whether or not a crash happens to come next.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from random import Random
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ..core import NodeId, Persist
from ..host.observed import Observed
from ..host.simulator.faults import Crash, Cut, Pause
from ..host.simulator.random_decisions import RandomDecisions
from ..host.simulator.results import Violation
from ..host.simulator.runs import Run
from ..host.simulator.simulator import MESSAGE, SimulatedHost, Simulator
from ..paxos.multi.messages import Chosen, Heartbeat, Missing
from ..paxos.multi.server import Server as MultiPaxosServer
from ..raft.server import Role
from ..raft.server import Server as RaftServer

__all__ = ["RecordingSimulator", "Started"]

STRAGGLERS = 30
"""The n-th message of a class has stragglers with probability ``STRAGGLERS / n``."""

RECOVERED: dict[type, tuple[str, ...]] = {
    RaftServer: ("term", "voted_for", "log", "snapshot", "counts", "configurations"),
    MultiPaxosServer: ("durable", "groups"),
}
"""The fields that a restart must not change; for any other core, ``durable``."""


class Started(Struct, frozen=True):
    """A server starts, at ``now`` by its own clock. ``lost`` means that its disk is gone."""

    node: NodeId
    now: int
    core: Any
    lost: bool = False


class RecordingSimulator(Simulator):
    """``recorded`` holds the starts and the steps. A step that a crash interrupted counts in full
    if its record survived, because the rest of its messages may as well have been lost.

    In a run with an odd seed, two faults in three are aimed at the leader of the moment. Messages
    of the rarer classes then also have stragglers: copies that cross partitions, and may be late by
    many terms. In every run, a leader of Multi-Paxos now and then asks what is chosen, as any
    server may, and learns it even across a partition.
    """

    def __init__(self, run: Run) -> None:
        dose = run.kind.dose
        chance = RandomDecisions(run.seed, dose)
        super().__init__(run.kind.program(), run.plan, chance, dose, self.record_step)
        self.recorded: list[Observed | Started] = []
        self.disks: dict[NodeId, Any] = {}
        self.aims = run.seed % 2 == 1
        self.stragglers = Random(run.seed)
        self.sent: Counter[type] = Counter()

    def send(self, sender: NodeId, to: NodeId, message: Any) -> None:
        super().send(sender, to, message)
        self.sent[type(message)] += 1
        if self.aims and self.stragglers.random() * self.sent[type(message)] < STRAGGLERS:
            for _ in range(2):
                delay = int(2 ** self.stragglers.uniform(1, 9))
                self.push(self.time + delay, MESSAGE, to, sender, message)
        if isinstance(message, Chosen) and (sender, to) in self.cuts:
            self.push(self.time + 1, MESSAGE, to, sender, message)
        if isinstance(message, Heartbeat) and self.stragglers.random() < 0.1:
            self.push(self.time + 1, MESSAGE, to, sender, Missing(message.through + 1))

    def fault(self, item: Any) -> None:
        if self.aims and isinstance(item, Crash | Pause | Cut) and item.at % 3:
            leaders = [n for n, host in self.hosts.items() if _is_leader(host.core)]
            item = _aim(item, leaders[item.at % len(leaders)]) if leaders else item
        super().fault(item)

    def begin(self) -> None:
        super().begin()
        for host in self.hosts.values():
            self.record_start(host, ())

    def restart(self, host: SimulatedHost, effects: Sequence[Any]) -> None:
        self.record_start(host, effects)
        super().restart(host, effects)

    def record_start(self, host: SimulatedHost, effects: Sequence[Any]) -> None:
        self.recorded.append(Started(host.node, host.now(), host.core, host.lost))
        self.disks[host.node] = host.disk
        self.compare_disk_with_memory(host.node, host.core, effects, "its start")

    def record_step(self, x: Observed) -> None:
        if x.crashed == 0:
            return
        if x.crashed is not None:
            after, effects = self.program.step(x.before, x.given)
            x = Observed(x.time, x.node, x.given, x.before, after, tuple(effects))
        self.recorded.append(x)
        if any(isinstance(e, Persist) for e in x.effects[1:]):
            raise Violation(f"server {x.node} acts on {x.given} before it persists")
        fields = RECOVERED.get(type(x.after), ("durable",))
        changed = any(getattr(x.before, f) is not getattr(x.after, f) for f in fields)
        if changed or any(isinstance(e, Persist) for e in x.effects[:1]):
            self.compare_disk_with_memory(x.node, x.after, x.effects, x.given)

    def compare_disk_with_memory(
        self, node: NodeId, core: Any, effects: Sequence[Any], cause: object
    ) -> None:
        """Write the records among the effects, and recover from them. **Errors** Violation."""
        for effect in effects:
            if isinstance(effect, Persist):
                self.disks[node] = self.program.written(self.disks[node], effect.record)
        recovered, _ = self.program.recovered(node, self.disks[node], False)
        for name in RECOVERED.get(type(core), ("durable",)):
            if getattr(recovered, name) != getattr(core, name):
                raise Violation(
                    f"after {cause}, `{name}` of server {node} is {getattr(core, name)} in memory, "
                    f"but {getattr(recovered, name)} when recovered from its disk"
                )


def _is_leader(core: object) -> bool:
    if isinstance(core, RaftServer):
        return core.role is Role.LEADER
    return isinstance(core, MultiPaxosServer) and core.is_leader


def _aim(fault: Crash | Pause | Cut, leader: NodeId) -> Crash | Pause | Cut:
    """Move a fault to the leader; in a partition, put the leader on the smaller side."""
    if not isinstance(fault, Cut):
        return replace(fault, node=leader)
    other = (*min(fault.senders, fault.receivers, key=len), leader)[0]
    swap = {leader: other, other: leader}
    sides = (tuple(swap.get(n, n) for n in side) for side in (fault.senders, fault.receivers))
    return Cut(fault.at, fault.until, *sides)
