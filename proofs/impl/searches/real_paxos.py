"""The two Paxos cores as the hosts import them, with their real integers and bytes, as node code.

The network loses, repeats and reorders every message, and servers restart without limit.
"""

from __future__ import annotations

from typing import Any

from ....impl.core import Receive, TimerExpired
from ....impl.paxos import single_decree
from ....impl.paxos.multi import server, step
from ....impl.testing.node_host import assert_record_first, perform_as_node
from ....spec.lang import Const, Durable, Holds, Model, Sort, invariant, reachable, require
from ....spec.lang.cluster import Cluster
from ....spec.lang.node import Node

__all__ = ["MODELS", "RealMultiPaxos", "RealSingleDecree"]


class Id(Sort, prefix="s"):
    """A server. The cores know ``s1`` as 0."""


class PaxosNode(Node[Id, Any, object]):
    """A server with its host. Its outputs are what the core delivers."""

    proposers = Const[int]()
    """How many ballots may start, by the servers in turn. Each proposes a value of its own."""

    disk: Durable[Any] = None
    server: Any = None

    def on_message(self, sender: Id, message: Any) -> None:
        self.handle(Receive(sender.index, message))

    def on_timeout(self, timer: Any) -> None:
        self.handle(TimerExpired(timer))

    def on_request(self, request: Any) -> None:
        self.handle(request)

    def handle(self, given: Any) -> None:
        raise NotImplementedError

    def store(self, record: Any) -> None:
        self.disk = record

    def deliver(self, value: Any) -> None:
        self.output(value)

    def carry_out(self, s: Any, effects: tuple[Any, ...]) -> None:
        """Do what ``impl.core`` requires of a host."""
        require((s.durable.round - 1) * len(Id) + self.me.index < self.proposers)
        self.server = s
        assert_record_first(effects)
        perform_as_node(self, effects)
        assert self.disk == s.durable, "the disk differs from the memory"


class SingleDecreeNode(PaxosNode):
    def on_start(self) -> None:
        self.disk = self.disk or single_decree.Durable()
        self.server = single_decree.recover(self.me.index, tuple(range(len(Id))), self.disk)

    def handle(self, given: Any) -> None:
        self.carry_out(*single_decree.step(self.server, given))


class MultiPaxosNode(PaxosNode):
    max_slots = Const[int]()

    executed: int = 0

    def on_start(self) -> None:
        self.disk = self.disk or server.initial_durable_state(tuple(range(len(Id))))
        options = server.Options(
            window=1, most_entries=1, most_waiting=1, pre_vote=False, check_quorum=False
        )
        self.carry_out(*server.recover(self.me.index, self.disk, options))

    def handle(self, given: Any) -> None:
        s, effects = step.step(self.server, given)
        leading = s.leading
        open_slots = 0 if leading is None else len(leading.proposals) + len(leading.waiting)
        require(s.last_executed_slot + open_slots <= self.max_slots)
        self.carry_out(s, effects)

    def store(self, record: Any) -> None:
        self.disk = server.apply_record(self.disk, record)

    def deliver(self, value: Any) -> None:
        if isinstance(value, server.SlotChosen):
            assert value.slot == self.executed + 1, "a slot is skipped or repeated"
            self.executed = value.slot
            self.output(value)


class RealSingleDecree(Cluster[SingleDecreeNode]):
    """Servers that run the single-decree core."""

    def requests(self, node: Id) -> frozenset[Any]:
        return frozenset({single_decree.Propose(bytes(node.index))})

    @invariant
    def agreement(self) -> bool:
        """No two servers deliver different values, before or after a restart."""
        return len({value for _, value in self.outputs}) <= 1

    @reachable
    def all_learn(self) -> bool:
        """Every server delivers a value."""
        return len(self.outputs) == len(Id)


class RealMultiPaxos(Cluster[MultiPaxosNode]):
    """Servers that run the Multi-Paxos core."""

    def requests(self, node: Id) -> frozenset[Any]:
        return frozenset({server.Propose(bytes(node.index))})

    @invariant
    def agreement(self) -> bool:
        """No two servers execute different entries in one slot, before or after a restart."""
        return all(a == b for _, a in self.outputs for _n, b in self.outputs if a.slot == b.slot)

    @reachable
    def all_execute(self) -> bool:
        """Every server executes an entry."""
        return len({node for node, _ in self.outputs}) == len(Id)


MODELS = [
    Model(
        name="single decree, 3 servers, 2 ballots",
        protocol=RealSingleDecree,
        sizes={Id: 3},
        constants={"proposers": 2},
        expect=Holds(),
    ),
    Model(
        name="Multi-Paxos, 3 servers, 2 ballots",
        protocol=RealMultiPaxos,
        sizes={Id: 3},
        constants={"proposers": 2, "max_slots": 1},
        expect=Holds(),
    ),
]
