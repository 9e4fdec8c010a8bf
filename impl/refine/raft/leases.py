"""The refinement mapping for Raft with lease reads, to :mod:`spec.raft.lease_reads`.

A server here is a core together with its host. The host has a clock, and honours the election timer
whenever the core relies on it, which is while a leader is recent. Clocks advance one at a time, and
differ by no more than the specification allows. In a new cluster the first wait is already over.

Only the leader knows when a round began; its messages do not say. So requests are annotated with
that time, and replies with their request's annotation (:class:`AppendWithRoundStart` and
:class:`ReplyWithRoundStart`), which no core reads. The annotation determines the messages of the
specification: a heartbeat that asks for a promise, and one on behalf of a read.

Rounds that began at the same tick are one round in the specification. A message asks for nothing if
its receiver has already answered that round.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from msgspec import Struct
from msgspec.structs import asdict, replace

from ....spec.lang import Map, Model, Network, action
from ....spec.raft import lease_reads as text
from ....spec.raft import reads
from ....spec.raft.election import Quorum, Server
from ....spec.raft.replication import Raft
from ...core import NodeId, Receive, Send, SetTimer, TimerExpired
from ...raft import messages, records, requests, restart, server
from ...raft import step as program
from ...raft.config import FIGURE_2
from ..cluster_transition_system import Packet, ServerInputEvent
from ..specification_oracle import Action
from .reads import (
    DiskWithHistoryVariables,
    ReadIndexRefinement,
    ServerWithReadResponses,
    record_read_responses,
)

__all__ = ["CheckQuorumLeaseRefinement", "LeaseReadRefinement", "ServerWithClock", "Tick"]


class Tick(Struct, frozen=True):
    """The host's clock advances by one tick."""


class AppendWithRoundStart(messages.AppendEntries, frozen=True):
    """A message of a round. ``sent`` is the round's start time, if the message is to bind its
    receiver. ``reads`` is true if it is on behalf of the term's read."""

    sent: int | None = None
    reads: bool = False


class ReplyWithRoundStart(messages.AppendReply, frozen=True):
    """A reply, with the annotation of its request."""

    sent: int | None = None
    reads: bool = False


class ServerWithClock(ServerWithReadResponses, frozen=True):
    """A server and its host. ``clock`` counts ticks, and the election timer cannot fire before
    ``waits``.

    The other fields are history variables for the specification: until when the server has
    ``promised`` to wait, when the rounds of its leadership ``began``, the ``latest`` start of any
    round, and the round in which its read was ``asked``.
    """

    clock: int = 0
    waits: int = 0
    promised: int = 0
    began: tuple[int, ...] = ()
    latest: int = 0
    asked: int = 0


class LeaseSpecWithoutHistory(text.EarlyLeaseReads):
    """The specification without the history variables that only its properties use."""

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        self.acknowledged = 0

    @action
    def read(self, s: Server, x: reads.Read) -> None:
        super().read(s, x)
        self.read_after[x] = 0


class CheckQuorumLeaseSpec(LeaseSpecWithoutHistory, text.LoyalLeaseReads):
    """The lease specification with CheckQuorum."""


class LeaseReadRefinement(ReadIndexRefinement):
    """Servers with clocks up to ``horizon``, and one read per leader at any time. A leader runs
    ``rounds`` heartbeat rounds, plus those that the read needs."""

    protocol: ClassVar[type[Raft]] = LeaseSpecWithoutHistory
    clocks = "clock"

    def __init__(
        self,
        servers: int = 2,
        terms: int = 1,
        commands: int = 0,
        crashes: int = 0,
        *,
        lease: int = 1,
        skew: int = 1,
        horizon: int = 3,
        rounds: int = 1,
    ) -> None:
        self.lease, self.skew, self.horizon, self.rounds = lease, skew, horizon, rounds
        self.wait = lease + 2 * skew
        super().__init__(servers, terms, commands, crashes)
        self.config = replace(
            FIGURE_2,
            check_quorum=True,
            heartbeat_ticks=1,
            election_ticks=self.wait,
            lease_ticks=lease,
        )

    def instance(self) -> Model:
        model = super().instance()
        return Model(
            name=f"{model.name}, lease {self.lease}, skew {self.skew}, {self.horizon} ticks",
            protocol=self.protocol,
            sizes=self.sort_sizes(),
            constants={
                **model.constants,
                "lease": self.lease,
                "min_timeout": self.wait,
                "skew": self.skew,
                "horizon": self.horizon,
            },
            restarts=self.crashes,
        )

    # ----------------------------------------------------------------------------- cluster
    def clock(self, core: ServerWithClock) -> int:
        return core.clock

    def get_history_variables(self, core: server.Server) -> tuple[Any, ...]:
        assert isinstance(core, ServerWithClock)
        return core.told, core.clock, core.promised

    def recovered(self, node: NodeId, disk: records.Durable) -> server.Server:
        """Restart a server. The host honours its first timer, which in a new cluster has
        expired."""
        assert isinstance(disk, DiskWithHistoryVariables)
        core, effects = restart.recovered(node, self.initial, disk, self.config)
        if disk == self.blank():
            return ServerWithClock(**{**asdict(core), "recent": False})
        told, clock, promised = disk.beside
        s = ServerWithClock(**asdict(core), told=told, clock=clock, promised=promised)
        return record_election_deadline(s, effects)

    def inputs(self, core: server.Server) -> Iterable[Any]:
        assert isinstance(core, ServerWithClock)
        if core.clock < self.horizon:
            yield Tick()
        leads = core.role is server.Role.LEADER
        for given in super(ReadIndexRefinement, self).inputs(core):
            match given:
                case TimerExpired(server.Timer.HEARTBEAT as timer):
                    if core.reads.round < self.rounds:
                        yield TimerExpired(timer, core.clock)
                case TimerExpired(server.Timer.ELECTION):
                    if not core.recent:
                        yield given
                case _:
                    yield given
        if core.recent and not leads and core.clock >= core.waits:
            yield TimerExpired(server.Timer.ELECTION)
        if leads and not core.reads.pending and all(x.term != core.term for x in core.told):
            yield requests.Read(core.term, core.clock)

    def step(self, core: server.Server, given: Any) -> tuple[server.Server, Sequence[Any]]:
        assert isinstance(core, ServerWithClock)
        if isinstance(given, Tick):
            after = replace(core, clock=core.clock + 1)
            return after, self.persist_history_variables(core, after, ())
        if isinstance(given, Receive):
            given = replace(given, now=core.clock)
        s, effects = program.step(core, given)
        assert isinstance(s, ServerWithClock)
        after = self.update_history_variables(core, record_election_deadline(s, effects), given)
        after = record_read_responses(after, effects, after.asked)
        written = [self.attach_round_start_to_message(after, given, effect) for effect in effects]
        return after, self.persist_history_variables(core, after, written)

    def update_history_variables(
        self, before: ServerWithClock, after: ServerWithClock, given: Any
    ) -> ServerWithClock:
        """Update the history variables after a step."""
        leads = server.Role.LEADER
        if after.role is leads and (before.role is not leads or before.term != after.term):
            after = replace(after, began=(), asked=0)
        new = after.reads.round - len(after.began)
        if after.role is leads and new > 0:
            began = (*after.began, *[after.clock] * new)
            after = replace(after, began=began, latest=after.clock)
        if after.reads.pending:
            after = replace(after, asked=after.reads.pending[0].round)
        match given:
            case Receive(_, AppendWithRoundStart(term=term, sent=int())) if term == after.term:
                promised = max(after.promised, after.clock + self.wait)
                after = replace(after, promised=promised)
            case _:
                pass
        return after

    def attach_round_start_to_message(
        self, s: ServerWithClock, given: Any, effect: server.Effect
    ) -> server.Effect:
        """Annotate an effect that sends a message of a round."""
        match effect:
            case Send(to, messages.AppendEntries(round=round_) as m) if round_ > 0:
                answered = s.progress_of(to).round
                new = self.acknowledged_round_start(s, to) != s.latest
                asks = 0 < s.asked <= round_ and answered < s.asked
                if new or asks:
                    sent = s.began[round_ - 1] if new else None
                    return Send(to, AppendWithRoundStart(**asdict(m), sent=sent, reads=asks))
            case Send(to, messages.AppendReply(round=round_) as m) if round_ > 0:
                if isinstance(given, Receive) and isinstance(given.message, AppendWithRoundStart):
                    asked = given.message
                    return Send(
                        to, ReplyWithRoundStart(**asdict(m), sent=asked.sent, reads=asked.reads)
                    )
            case _:
                pass
        return effect

    # -------------------------------------------------------------------------- refinement
    def signs(self, packet: Packet) -> Iterable[Hashable]:
        source, dest = self.server[packet.sender], self.server[packet.to]
        match packet.message:
            case AppendWithRoundStart(term=term, sent=sent, reads=on_behalf):
                if sent is not None:
                    yield text.LeaseHeartbeat(source, dest, self.term[term], sent)
                if on_behalf:
                    x = self.get_spec_reads_of_server(packet.sender)[term - 1]
                    yield reads.Heartbeat(source, dest, self.term[term], x)
            case ReplyWithRoundStart(term=term, sent=sent, reads=on_behalf):
                if sent is not None:
                    yield text.LeaseHeartbeatReply(source, dest, self.term[term], sent)
                if on_behalf:
                    x = self.get_spec_reads_of_server(packet.to)[term - 1]
                    yield reads.HeartbeatReply(source, dest, self.term[term], x)
            case _:
                pass

    def acknowledged_round_start(self, core: ServerWithClock, node: NodeId) -> int | None:
        """Return the start time of the latest round that this server has acknowledged."""
        round_ = min(core.progress_of(node).round, len(core.began))
        return core.began[round_ - 1] if round_ else None

    def local(self, core: server.Server) -> tuple[Any, ...]:
        assert isinstance(core, ServerWithClock)
        since = [self.acknowledged_round_start(core, n) for n in self.nodes]
        answers = [
            n
            for n, t in zip(self.nodes, since, strict=True)
            if core.began and (n == core.me or t == core.latest)
        ]
        return (
            *super(ReadIndexRefinement, self).local(core),
            self.to_spec_read_states(core, core.asked),
            core.clock,
            core.promised,
            core.latest,
            self.to_spec_server_set(answers),
            tuple(since),
        )

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Any]
    ) -> Mapping[str, Any]:
        sent = list(messages)
        leases: Network[Any] = Network()
        for m in sent:
            if isinstance(m, text.LeaseHeartbeat | text.LeaseHeartbeatReply):
                leases.send(m)
        fields = dict(super().abstract(servers, [m for m in sent if m not in leases]))
        both = list(zip(self.server, servers, strict=True))
        for i, name in ((9, "clock"), (10, "promised"), (11, "round_sent"), (12, "round_answers")):
            fields[name] = Map({s: known[i] for s, known in both})
        since = {
            (s, r): t for s, known in both for r, t in zip(self.server, known[13], strict=True)
        }
        return {**fields, "bound_since": Map(since), "leases": leases}

    def undisturbed(
        self, event: ServerInputEvent, s: Server, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterator[list[Action]]:
        """Yield the steps for both cases: heartbeats may start a new round or continue one."""
        asks: list[Action] = [
            ("lease_heartbeat", (s, m.dest)) for m in sent if isinstance(m, text.LeaseHeartbeat)
        ]
        for steps in super().undisturbed(event, s, before, after, sent):
            yield [*steps, *asks]
            if asks:
                yield [*steps, ("begin_round", (s,)), *asks]

    def spec_actions_for_received_heartbeat(self, event: ServerInputEvent) -> list[Action]:
        if not isinstance(event.given, Receive):
            return []
        packet = Packet(event.given.sender, event.node, event.given.message)
        return [(HANDLERS[type(m)], (m,)) for m in self.signs(packet)]

    def first(self, event: ServerInputEvent, s: Server, before: Any) -> list[Action]:
        return [("tick", (s,))] if event.given == Tick() else super().first(event, s, before)


class CheckQuorumLeaseRefinement(LeaseReadRefinement):
    """A lease cluster whose leaders may check their quorum at any time."""

    protocol: ClassVar[type[Raft]] = CheckQuorumLeaseSpec

    def inputs(self, core: server.Server) -> Iterable[Any]:
        yield from super().inputs(core)
        if core.role is server.Role.LEADER:
            yield TimerExpired(server.Timer.QUORUM)

    def local(self, core: server.Server) -> tuple[Any, ...]:
        leads = core.role is server.Role.LEADER
        active = self.to_spec_server_set(n for n, p in core.progress if p.active and leads)
        return (*super().local(core), core.recent and core.leader is not None, active)

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Any]
    ) -> Mapping[str, Any]:
        fields = dict(super().abstract(servers, messages))
        for i, name in ((14, "hears"), (15, "active")):
            both = zip(self.server, servers, strict=True)
            fields[name] = Map({s: known[i] for s, known in both})
        return fields

    def first(self, event: ServerInputEvent, s: Server, before: Any) -> list[Action]:
        match event.given:
            case TimerExpired(server.Timer.ELECTION) if before.hears[s]:
                return [("lose_touch", (s,))]
            case TimerExpired(server.Timer.QUORUM):
                return [("check_quorum", (s,))]
            case _:
                return super().first(event, s, before)


HANDLERS: Mapping[type[Any], str] = {
    text.LeaseHeartbeat: "handle_lease_heartbeat",
    text.LeaseHeartbeatReply: "handle_lease_heartbeat_reply",
    reads.Heartbeat: "handle_heartbeat",
    reads.HeartbeatReply: "handle_heartbeat_reply",
}


def record_election_deadline(
    s: ServerWithClock, effects: Iterable[server.Effect]
) -> ServerWithClock:
    """Record the election timer's deadline, so that it cannot fire early while the core relies on
    it."""
    for effect in effects:
        match effect:
            case SetTimer(server.Timer.ELECTION, least, _):
                s = replace(s, waits=s.clock + least)
            case _:
                pass
    return s if s.recent or not s.waits else replace(s, waits=0)
