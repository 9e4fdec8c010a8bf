"""The refinement mapping for Raft with ReadIndex reads, to :mod:`spec.raft.reads`.

A round of leadership confirmation is a number in the implementation's messages, and a separate
message in the specification. So an AppendEntries of a round maps to two messages, and so does its
reply. Each leader gets one read per term, so the round is that of the read. The responses to
clients are history variables of the responding server, and survive a crash as in the specification.

A leader accepts a read before it has committed an entry of its term, and delays it. Reads that
share a round are not covered, because the specification does not model them. For lease reads see
:mod:`.leases`.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar, TypeVar

from msgspec import Struct
from msgspec.structs import asdict, replace

from ....spec.lang import Map, Model, Network, action
from ....spec.raft import reads as text
from ....spec.raft.election import Quorum, Server, Term
from ....spec.raft.replication import Raft, Value
from ...core import Deliver, NodeId, Persist, Receive
from ...raft import log, messages, records, requests, server
from ...raft import step as program
from ..cluster_transition_system import Packet, ServerInputEvent
from ..single_server_steps import server_owning_key
from ..specification_oracle import Action, SpecificationOracle
from .replication import ReplicationCluster

__all__ = ["ReadIndexRefinement", "ReadResponse", "ServerWithReadResponses"]

ROUND = 1
"""The round of a term's only read."""


class ReadResponse(Struct, frozen=True):
    """A leader's response to a read that had to reflect the log up to ``index``. The state machine
    was read at ``commit``, and the servers in ``by`` had confirmed the leadership."""

    term: log.Term
    index: log.Index
    commit: log.Index
    by: tuple[NodeId, ...]


class ServerWithReadResponses(server.Server, frozen=True):
    """A server with the history of its responses to clients."""

    told: tuple[ReadResponse, ...] = ()


C = TypeVar("C", bound=ServerWithReadResponses)


class DiskWithHistoryVariables(records.Durable, frozen=True):
    """A disk with the history variables that survive a crash."""

    beside: tuple[Any, ...] = ()


class RecordWithHistoryVariables(records.Record, frozen=True):
    """A step's changes to the disk and to the history variables."""

    beside: tuple[Any, ...] = ()


class ReadSpecWithoutHistory(text.EarlyReads):
    """The specification without the history variables that only its properties use."""

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        self.acknowledged = 0

    @action
    def read(self, s: Server, x: text.Read) -> None:
        super().read(s, x)
        self.read_after[x] = 0


class ReadIndexRefinement(ReplicationCluster):
    """Figure 2 with one read per leader, at any time."""

    protocol: ClassVar[type[Raft]] = ReadSpecWithoutHistory
    constants: ClassVar[Mapping[str, Any]] = {"acknowledged": 0}

    def __init__(
        self, servers: int = 3, terms: int = 1, commands: int = 0, crashes: int = 0
    ) -> None:
        super().__init__(servers, terms, commands, crashes)
        self.reads: tuple[text.Read, ...] = SpecificationOracle(self.model).elements_of_sort(
            text.Read
        )
        """The read of each server and term."""
        self.owners = {x: self.server[i // terms] for i, x in enumerate(self.reads)}

    def instance(self) -> Model:
        servers, terms, commands = len(self.nodes), self.terms, self.commands
        return Model(
            name=f"{servers} servers, {terms} terms, {commands} commands and a read in each",
            protocol=self.protocol,
            sizes=self.sort_sizes(),
            constants={"max_log": terms * (1 + commands)},
            restarts=self.crashes,
        )

    def sort_sizes(self) -> dict[type[Any], int]:
        servers, terms = len(self.nodes), self.terms
        return {Server: servers, Term: terms + 1, Value: 2, text.Read: servers * terms}

    # ----------------------------------------------------------------------------- cluster
    def blank(self) -> records.Durable:
        return DiskWithHistoryVariables()

    def written(self, disk: records.Durable, record: records.Record) -> records.Durable:
        assert isinstance(record, RecordWithHistoryVariables)
        return DiskWithHistoryVariables(
            **asdict(records.written(disk, record)), beside=record.beside
        )

    def recovered(self, node: NodeId, disk: records.Durable) -> server.Server:
        assert isinstance(disk, DiskWithHistoryVariables)
        return ServerWithReadResponses(**asdict(super().recovered(node, disk)), told=disk.beside)

    def inputs(self, core: server.Server) -> Iterable[server.Input]:
        yield from super().inputs(core)
        if core.role is server.Role.LEADER and core.reads.round == 0:
            yield requests.Read(core.term)

    def step(
        self, core: server.Server, given: server.Input
    ) -> tuple[server.Server, Sequence[server.Effect]]:
        """Run a step, and record at which entry the state machine was read."""
        after, effects = program.step(core, given)
        assert isinstance(after, ServerWithReadResponses)
        after = record_read_responses(after, effects, ROUND)
        return after, self.persist_history_variables(core, after, effects)

    def get_history_variables(self, core: server.Server) -> tuple[Any, ...]:
        """Return a server's history variables, which survive a crash without being on its disk."""
        assert isinstance(core, ServerWithReadResponses)
        return core.told

    def persist_history_variables(
        self, before: server.Server, after: server.Server, effects: Iterable[server.Effect]
    ) -> list[server.Effect]:
        """Add the history variables to the step's record, or to a new one if they changed."""
        kept = self.get_history_variables(after)
        found: list[server.Effect] = []
        for effect in effects:
            match effect:
                case Persist(record):
                    found.append(Persist(RecordWithHistoryVariables(**asdict(record), beside=kept)))
                case _:
                    found.append(effect)
        if kept != self.get_history_variables(before) and not any(
            isinstance(x, Persist) for x in found
        ):
            alone = RecordWithHistoryVariables(
                after.term, after.voted_for, counts=after.counts, beside=kept
            )
            found.insert(0, Persist(alone))
        return found

    # -------------------------------------------------------------------------- refinement
    def server_owning_entry(self, key: Any) -> Any:
        """Return the server that owns an entry. Reads belong to servers too."""
        if isinstance(key, text.Read):
            return self.owners[key]
        return server_owning_key(key)

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        source, dest = self.server[packet.sender], self.server[packet.to]
        match packet.message:
            case messages.AppendEntries(term=term, round=1):
                x = self.get_spec_reads_of_server(packet.sender)[term - 1]
                yield text.Heartbeat(source, dest, self.term[term], x)
            case messages.AppendReply(term=term, round=1):
                x = self.get_spec_reads_of_server(packet.to)[term - 1]
                yield text.HeartbeatReply(source, dest, self.term[term], x)
            case _:
                pass

    def get_spec_reads_of_server(self, node: NodeId) -> Sequence[text.Read]:
        """Return a server's reads, by term."""
        i = self.nodes.index(node)
        return self.reads[i * self.terms : (i + 1) * self.terms]

    def local(self, core: server.Server) -> tuple[Any, ...]:
        """Add the state of each read: its read index, who confirmed it, and where it was
        answered."""
        return (*super().local(core), self.to_spec_read_states(core, ROUND))

    def to_spec_read_states(self, core: server.Server, asked: int) -> tuple[Any, ...]:
        assert isinstance(core, ServerWithReadResponses)
        found: list[Any] = [None] * self.terms
        for x in core.told:
            found[x.term - 1] = (x.index, self.to_spec_server_set(x.by), x.commit)
        for p in core.reads.pending:
            found[core.term - 1] = (
                p.index,
                self.to_spec_server_set(servers_confirming_leadership(core, asked)),
                None,
            )
        return tuple(found)

    def to_spec_server_set(self, nodes: Iterable[NodeId]) -> frozenset[Server]:
        return frozenset(self.server[n] for n in nodes)

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Any]
    ) -> Mapping[str, Any]:
        sent = list(messages)
        rounds: Network[Any] = Network()
        for m in sent:
            if isinstance(m, text.Heartbeat | text.HeartbeatReply):
                rounds.send(m)
        reads = [x for known in servers for x in known[8]]
        unasked = (None, 0, self.term[0], frozenset[Server](), None)
        fields: list[tuple[Any, ...]] = []
        for i, known in enumerate(reads):
            if known is None:
                fields.append(unasked)
            else:
                index, by, answered = known
                term = self.term[i % self.terms + 1]
                fields.append((self.owners[self.reads[i]], index, term, by, answered))
        names = ("reader", "read_index", "read_term", "confirmed", "answered")
        return {
            **super().abstract(servers, [m for m in sent if m not in rounds]),
            **{
                name: Map({x: f[n] for x, f in zip(self.reads, fields, strict=True)})
                for n, name in enumerate(names)
            },
            **self.constants,
            "read_after": Map(dict.fromkeys(self.reads, 0)),
            "heartbeats": rounds,
        }

    def explanations(
        self, event: ServerInputEvent, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterable[Sequence[Action]]:
        """Yield the steps. A server that loses its leadership abandons its term's read."""
        read = self.get_spec_read_for_term(event.node, before.term[self.server[event.node]])
        for steps in super().explanations(event, before, after, sent):
            yield steps
            if read is not None:
                yield [*steps, ("abandon", (read,))]

    def undisturbed(
        self, event: ServerInputEvent, s: Server, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterator[list[Action]]:
        """Yield the steps. A message of a round is two messages, and finally the read may
        complete."""
        ends: list[list[Action]] = [[]]
        read = self.get_spec_read_for_term(event.node, before.term[s])
        if read is not None:
            asks: list[Action] = [
                ("heartbeat", (s, m.dest, read)) for m in sent if isinstance(m, text.Heartbeat)
            ]
            ends = [asks, [*asks, ("answer", (read,))]]
        heard = self.spec_actions_for_received_heartbeat(event)
        for steps in super().undisturbed(event, s, before, after, sent):
            for end in ends:
                yield [*steps[:1], *heard, *steps[1:], *end]
                if heard:
                    yield [*steps, *end]

    def spec_actions_for_received_heartbeat(self, event: ServerInputEvent) -> list[Action]:
        """Return the additional steps for receiving a message that belongs to a round."""
        if not isinstance(event.given, Receive):
            return []
        found: list[Action] = []
        for m in self.signs(Packet(event.given.sender, event.node, event.given.message)):
            asked = isinstance(m, text.Heartbeat)
            found.append(("handle_heartbeat" if asked else "handle_heartbeat_reply", (m,)))
        return found

    def get_spec_read_for_term(self, node: NodeId, term: Term) -> text.Read | None:
        """Return a server's read in a term. The first term has none, because nobody leads in it."""
        n = self.term.index(term)
        return self.get_spec_reads_of_server(node)[n - 1] if n > 0 else None

    def first(self, event: ServerInputEvent, s: Server, before: Any) -> list[Action]:
        match event.given:
            case requests.Read(term):
                return [("read", (s, self.get_spec_reads_of_server(event.node)[term - 1]))]
            case _:
                return super().first(event, s, before)


def record_read_responses(after: C, effects: Iterable[server.Effect], asked: int) -> C:
    """Record the response to the read for which the round ``asked`` was begun."""
    for effect in effects:
        match effect:
            case Deliver(requests.ReadReady(term, index)):
                answer = ReadResponse(
                    term, index, after.commit, tuple(servers_confirming_leadership(after, asked))
                )
                after = replace(after, told=(*after.told, answer))
            case _:
                pass
    return after


def servers_confirming_leadership(core: server.Server, asked: int) -> Iterator[NodeId]:
    """Yield the leader, and the servers that acknowledged this round or a later one, if any
    began."""
    for node, p in core.progress:
        if node == core.me or 0 < asked <= p.round:
            yield node
