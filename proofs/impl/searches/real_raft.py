"""The Raft core as the hosts import it, with its real log, integers and bytes, as node code.

The network loses, repeats and reorders every message, and servers restart without limit. Leases
need a clock that all servers share, so :mod:`.raft` has their model.
"""

from __future__ import annotations

from functools import cache
from typing import Any

from msgspec.structs import replace

from ....impl.core import Receive, TimerExpired
from ....impl.raft import config, records
from ....impl.raft.log import Entry, Log
from ....impl.raft.requests import Applied, ChangeMembership, Compact, Propose, Remove, Restored
from ....impl.raft.server import Effects, Input, Role, Server
from ....impl.testing.cores import RaftAdapter
from ....impl.testing.monitors import (
    agree,
    are_distinct,
    histories_agree,
    is_same,
    logs_match,
    term_of,
)
from ....impl.testing.node_host import assert_record_first, perform_as_node
from ....spec.lang import Const, Durable, Holds, Model, Sort, invariant, reachable, require
from ....spec.lang.cluster import Cluster
from ....spec.lang.node import Node

__all__ = ["MODELS", "RaftNode", "RealRaft"]


class Id(Sort, prefix="s"):
    """A server. The core knows ``s1`` as 0."""


@cache
def settings(*, pre_vote: bool, window: int) -> config.Config:
    return replace(config.FIGURE_2, pre_vote=pre_vote, window=window)


class RaftNode(Node[Id, Any]):
    """A server with its host. The state machine is the terms of the applied entries, as bytes."""

    max_term = Const[int]()
    max_entries = Const[int]()
    """The length of a log, in which each leader's first entry is empty."""
    pre_vote = Const[bool]()
    window = Const[int]()
    """If above 0, how many messages with entries a leader sends before it waits for a reply."""

    disk: Durable[records.Durable] = records.Durable()
    server: Any = None
    machine: bytes = b""
    # What the properties read.
    leads: int | None = None
    log: Durable[Log] = Log()
    applied: Durable[tuple[Entry | int, ...]] = ()
    """All that it has ever applied; of an entry in a snapshot, the term."""

    def on_start(self) -> None:
        chosen = settings(pre_vote=self.pre_vote, window=self.window)
        founders = tuple(range(len(Id)))
        self.carry_out(*RaftAdapter.recover(self.me.index, founders, self.disk, chosen))

    def on_message(self, sender: Id, message: Any) -> None:
        self.handle(Receive(sender.index, message))

    def on_timeout(self, timer: Any) -> None:
        self.handle(TimerExpired(timer))

    def on_request(self, request: Any) -> None:
        if request is Compact:
            request = Compact(len(self.machine), self.machine)
        self.handle(request)

    def handle(self, given: Input) -> None:
        before: Server = self.server
        after, effects = RaftAdapter.step(before, given)
        require(after.term <= self.max_term and after.log.last_index <= self.max_entries)
        if after.log is not before.log and before.role is after.role is Role.LEADER:
            is_kept = agree(before.log, after.log, before.log.last_index)
            assert is_kept, "a leader overwrites or deletes an entry"
        self.carry_out(after, effects)

    def carry_out(self, s: Server, effects: Effects) -> None:
        """Do what ``impl.core`` requires of a host."""
        self.server, self.log = s, s.log
        self.leads = s.term if s.role is Role.LEADER else None
        assert_record_first(effects)
        perform_as_node(self, effects)
        assert s.commit == len(self.machine), "the commit index differs from what is applied"
        in_memory = records.Durable(s.term, s.voted_for, s.log, s.snapshot, s.counts)
        assert self.disk == in_memory, "the disk differs from the memory"

    def store(self, record: Any) -> None:
        self.disk = RaftAdapter.written(self.disk, record)

    def deliver(self, value: Any) -> None:
        match value:
            case Applied(index, entry):
                assert index == len(self.machine) + 1, "an entry is skipped or repeated"
                self.apply(entry)
            case Restored(snapshot):
                assert len(snapshot.data) >= len(self.machine), "the state machine goes back"
                self.machine = b""
                for term in snapshot.data:
                    self.apply(term)
            case _:
                pass

    def apply(self, entry: Entry | int) -> None:
        earlier = self.applied[len(self.machine) :]
        assert not earlier or is_same(earlier[0], entry), "a restart has changed an applied entry"
        self.applied += () if earlier else (entry,)
        self.machine += bytes([term_of(entry)])


class RealRaft(Cluster[RaftNode]):
    """Servers that run the Raft core."""

    snapshots = Const[bool]()
    """Whether a server may compact all that it has applied."""
    removal = Const[bool]()
    """Whether a leader may remove the last server; of more than three, any but the first."""

    def requests(self, node: Id) -> frozenset[Any]:
        leaving = range(1, len(Id)) if len(Id) > 3 else [len(Id) - 1]
        changes: list[Any] = [ChangeMembership((Remove(x),)) for x in leaving]
        asked = changes if self.removal else [Propose(b"")]
        return frozenset([*asked, Compact] if self.snapshots else asked)

    @invariant
    def election_safety(self) -> bool:
        """No two servers lead one term."""
        return are_distinct([n.leads for n in self.nodes.values() if n.leads is not None])

    @invariant
    def log_matching(self) -> bool:
        """Two logs with the same term at an index have the same entries up to there."""
        return logs_match([n.log for n in self.nodes.values()])

    @invariant
    def state_machine_safety(self) -> bool:
        """All servers apply the same entry at an index, directly or through a snapshot."""
        return histories_agree([n.applied for n in self.nodes.values()])

    @reachable
    def all_entries_applied(self) -> bool:
        """Some server applies as many entries as the model allows."""
        return any(len(n.applied) == n.max_entries for n in self.nodes.values())


FIGURE_2 = {
    "max_term": 2, "max_entries": 2, "pre_vote": False, "window": 0, "snapshots": False,
    "removal": False,
}  # fmt: skip
CHANGES: dict[str, dict[str, int]] = {
    "Figure 2": {},
    "three terms": {"max_term": 3},
    "pre-vote": {"pre_vote": True},
    "pipelining": {"window": 2},
    "snapshots": {"snapshots": True},
    "membership": {"removal": True},
}

MODELS = [
    Model(
        name=f"{name}, 3 servers",
        protocol=RealRaft,
        sizes={Id: 3},
        constants=FIGURE_2 | change,
        expect=Holds(),
        slow=bool(change),
    )
    for name, change in CHANGES.items()
]
