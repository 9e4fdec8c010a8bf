"""The cores as node code, in the small scenarios in which the book's reader breaks them.

A scenario allows few inputs, so that a browser can search all its runs. The network still loses,
repeats and reorders every message. The models in ``proofs/impl/searches`` are more general.
"""

from __future__ import annotations

from typing import Any

from msgspec import Struct

from ballotproof.impl.core import Persist, Receive
from ballotproof.impl.paxos.multi import server as multi
from ballotproof.impl.raft import sessions
from ballotproof.impl.raft.requests import Applied, ReadReady, Restored
from ballotproof.impl.raft.server import Role
from ballotproof.impl.testing.cores import (
    Adapter,
    MultiPaxosAdapter,
    RaftAdapter,
    SingleDecreeAdapter,
)
from ballotproof.impl.testing.monitors import are_distinct, histories_agree, logs_match, term_of
from ballotproof.impl.testing.node_host import perform_as_node
from ballotproof.spec.lang import Map, Sort, invariant, require
from ballotproof.spec.lang.cluster import Cluster
from ballotproof.spec.lang.node import Node
from ballotproof.spec.lang.nodes.description import roles_of


class Id(Sort, prefix="s"):
    """A server. The cores know ``s1`` as 1."""


class Restart(Struct, frozen=True):
    """The server crashes, and starts again from its disk."""


class FailingWrite(Struct, frozen=True):
    """The server will crash during its next write, which is lost."""


class Limits(Struct, frozen=True):
    """What may happen to one server during the search."""

    inputs: tuple[Any, ...] = ()
    terms: tuple[int, ...] = ()
    """The terms in which it may be a candidate; in Paxos, the rounds of its ballots."""
    entries: int = 1
    """The greatest length of its log."""
    last_term: int = 9
    """Messages of later terms do not reach it."""
    rounds: int = 0
    """How many rounds of confirmation it may begin for reads."""


class Host(Node[Id, Any]):
    """A server with its disk and its state machine."""

    founders: tuple[int, ...] = ()
    settings: Any = None
    server: Any = None
    disk: Any = None
    applied: tuple[Any, ...] = ()
    """The state machine: all that was delivered since the last start."""
    limits: Limits | None = None
    will_crash: bool = False
    fault: tuple[str, str] | None = None
    """A property that this server has violated by itself, and how."""

    def on_message(self, sender: Id, message: Any) -> None:
        self.on_request(Receive(sender.index + 1, message))

    def on_request(self, request: Any) -> None:
        try:
            self.handle(request)
        except Exception as error:  # the reader's edit may raise anything
            self.note_error(error)
        require(self.limits is None or self.fault is not None or self.is_within(self.limits))

    def handle(self, given: Any) -> None:
        if isinstance(given, FailingWrite):
            self.will_crash = True
        elif isinstance(given, Restart):
            self.start_again()
        else:
            self.carry_out(*self.step(given))

    def note_error(self, error: Exception) -> None:
        self.fault = "no_error", f"{type(error).__name__}: {error}"

    def carry_out(self, server: Any, effects: tuple[Any, ...]) -> None:
        self.server = server
        writes = (i for i, x in enumerate(effects) if isinstance(x, Persist))
        crash = next(writes, None) if self.will_crash else None
        perform_as_node(self, effects[:crash], first_number=1, has_timers=False)
        if crash is not None:
            self.start_again()

    def start_again(self) -> None:
        self.will_crash, self.applied = False, ()
        self.carry_out(
            *self.core().recover(self.me.index + 1, self.founders, self.disk, self.settings)
        )

    def start(self, founders: tuple[int, ...], settings: Any) -> None:
        """Start for the first time."""
        self.founders, self.settings, self.disk = (
            founders,
            settings,
            self.core().empty_disk(founders),
        )
        self.start_again()

    def core(self) -> Adapter:
        raise NotImplementedError

    def step(self, given: Any) -> tuple[Any, tuple[Any, ...]]:
        return self.core().step(self.server, given)

    def store(self, record: Any) -> None:
        self.disk = self.core().written(self.disk, record)

    def deliver(self, value: Any) -> None:
        self.applied += (value,)

    def is_within(self, limits: Limits) -> bool:
        return self.server.durable.round in (0, *limits.terms)


class RaftHost(Host):
    """A snapshot has one byte for each applied entry: its term."""

    applied_in: tuple[int, ...] = ()
    """The server's term when it applied each entry."""

    def core(self) -> Adapter:
        return RaftAdapter

    def start_again(self) -> None:
        self.applied_in = ()
        super().start_again()

    def deliver(self, value: Any) -> None:
        """A read is named after the last index that was applied anywhere before it arrived."""
        count = len(self.applied)
        match value:
            case Applied(index, _) if index != count + 1:
                self.fault = "applied_in_order", f"It delivers entry {index} after entry {count}."
            case Applied(_, entry):
                self.applied += (entry,)
            case Restored(snapshot):
                self.applied = tuple(snapshot.data)
            case ReadReady(name, _) if count < name:
                self.fault = "reads_fresh", f"It answers the read without entry {name}."
            case _:
                pass
        terms = self.applied_in + (self.server.term,) * len(self.applied)
        self.applied_in = terms[: len(self.applied)]

    def is_within(self, limits: Limits) -> bool:
        s = self.server
        term = s.term + (s.role is Role.PRE_CANDIDATE)
        return (
            (s.role is Role.FOLLOWER or term in limits.terms)
            and s.term <= limits.last_term
            and s.log.last_index <= limits.entries
            and s.reads.round <= limits.rounds
            and len(s.reads.pending) <= 1
        )


class SessionHost(RaftHost):
    """Its application is the list of the commands that it has run."""

    table: Any = sessions.Sessions()
    commands: tuple[bytes, ...] = ()

    def deliver(self, value: Any) -> None:
        super().deliver(value)
        if isinstance(value, Applied) and isinstance(value.entry.payload, bytes):
            operation = sessions.decode(value.entry.payload)
            self.table, self.commands, _ = sessions.apply(
                self.table, self.commands, value.index, operation, run_command
            )


def run_command(commands: tuple[bytes, ...], command: bytes) -> tuple[tuple[bytes, ...], bytes]:
    return (*commands, command), command


class PaxosHost(Host):
    def core(self) -> Adapter:
        return SingleDecreeAdapter

    def deliver(self, value: Any) -> None:
        self.applied = (value,)


class MultiPaxosHost(Host):
    def core(self) -> Adapter:
        return MultiPaxosAdapter

    def deliver(self, value: Any) -> None:
        if isinstance(value, multi.SlotChosen):
            self.applied += (value.entry,)

    def is_within(self, limits: Limits) -> bool:
        leading = self.server.leading
        pending = 0 if leading is None else len(leading.proposals) + len(leading.waiting)
        return super().is_within(limits) and len(self.applied) + pending <= limits.entries


INITIAL_FIELDS: list[dict[str, Any]] = []
"""The fields of each host when the next search begins. A constant of a model cannot hold them."""


class Servers(Cluster[Host]):
    """Servers that run a core, from the end of a scenario's opening on."""

    restart = None  # type: ignore[assignment]  # it is a request, which a scenario may allow

    def init(self) -> None:
        super().init()
        (host,) = roles_of(type(self))
        self.nodes = Map({x: host(x, **INITIAL_FIELDS[x.index]) for x in Id})

    def requests(self, node: Id) -> frozenset[Any]:
        limits = self.nodes[node].limits
        return frozenset(() if limits is None else limits.inputs)

    def has_fault(self, name: str) -> bool:
        return any(n.fault is not None and n.fault[0] == name for n in self.nodes.values())

    @invariant
    def no_error(self) -> bool:
        """No step raises an error."""
        return not self.has_fault("no_error")

    @invariant
    def agreement(self) -> bool:
        """All servers deliver the same values, in the same order."""
        return histories_agree([n.applied for n in self.nodes.values()])


class PaxosServers(Servers, Cluster[PaxosHost]):
    """Servers that run the single-decree core."""


class MultiPaxosServers(Servers, Cluster[MultiPaxosHost]):
    """Servers that run the Multi-Paxos core."""


class RaftServers(Servers, Cluster[RaftHost]):
    """Servers that run the Raft core."""

    def leaders(self) -> list[Any]:
        return [n.server for n in self.nodes.values() if n.server.role is Role.LEADER]

    @invariant
    def election_safety(self) -> bool:
        """No two servers lead one term."""
        return are_distinct([s.term for s in self.leaders()])

    @invariant
    def log_matching(self) -> bool:
        """Two logs with the same term at an index have the same entries up to there."""
        return logs_match([n.server.log for n in self.nodes.values()])

    @invariant
    def leader_completeness(self) -> bool:
        """An entry that is applied in a term is in the log of each leader from that term on."""
        hosts: list[Any] = list(self.nodes.values())
        return all(
            s.log.holds(i + 1, term_of(n.applied[i]))
            for s in self.leaders()
            for n in hosts
            for i, term in enumerate(n.applied_in)
            if s.term >= term
        )

    @invariant
    def applied_in_order(self) -> bool:
        """A state machine gets each entry once, in the order of the log."""
        return not self.has_fault("applied_in_order")

    @invariant
    def reads_fresh(self) -> bool:
        """A read sees all that any server had applied when it arrived."""
        return not self.has_fault("reads_fresh")


class SessionServers(RaftServers, Cluster[SessionHost]):
    """Raft servers with sessions. A client's commands are all different."""

    @invariant
    def at_most_once(self) -> bool:
        """No command takes effect twice."""
        hosts: list[Any] = list(self.nodes.values())
        return all(len(set(n.commands)) == len(n.commands) for n in hosts)
