"""The refinement mapping for Raft with client sessions, to :mod:`spec.raft.sessions`.

A server here is a core with its state machine, which applies what the core delivers. A leader
responds to the client. As in the specification, the state machine remembers its commands and
responds with their number. One session is open from the start. In the specification, a leader's
initial no-op ends another session, which nobody uses.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from msgspec.structs import asdict, replace

from ....spec.lang import Map, Model, Set
from ....spec.raft import sessions as text
from ....spec.raft.election import Server, Term
from ....spec.raft.replication import Entry, Raft, Value
from ...core import Deliver, NodeId, Send
from ...raft import log, records, requests, server, sessions
from ...raft import step as program
from ...raft.sessions import Answered, Close, Closed, Operation, Perform, Session
from ..refinement import CLIENTS, Packet, ServerInputEvent
from ..specification_oracle import Action, SpecificationOracle
from .replication import ReplicationCluster

__all__ = ["SessionRefinement"]

SESSION = 0
"""The name of the session."""
COMMANDS = (b"1", b"2")
OPEN = sessions.Sessions(open=(Session(SESSION, 0),))


class ServerWithStateMachine(server.Server, frozen=True):
    """A server with its state machine: the executed commands and the session table."""

    table: sessions.Sessions = OPEN
    executed: tuple[bytes, ...] = ()
    applied: log.Index = 0


def append_command_and_count(
    state: tuple[bytes, ...], command: bytes
) -> tuple[tuple[bytes, ...], bytes]:
    """The state machine: append a command, and respond with the number of commands."""
    state = (*state, command)
    return state, bytes([len(state)])


class SessionRefinement(ReplicationCluster):
    """Figure 2 with a client that submits two commands in turn, retries each any number of times,
    and may close its session."""

    protocol: ClassVar[type[Raft]] = text.Sessions

    def __init__(
        self, servers: int = 2, terms: int = 1, commands: int = 2, crashes: int = 0
    ) -> None:
        super().__init__(servers, terms, commands, crashes)
        operations: tuple[Operation, ...] = (
            *(Perform(SESSION, n, n, command) for n, command in enumerate(COMMANDS, 1)),
            Close(SESSION),
        )
        self.payloads = tuple(map(sessions.encode, operations))
        spec = SpecificationOracle(self.model)
        self.clients = spec.elements_of_sort(text.Client)

    def instance(self) -> Model:
        servers, terms, commands = len(self.nodes), self.terms, self.commands
        return Model(
            name=f"{servers} servers, {terms} terms, {commands} requests in each",
            protocol=self.protocol,
            sizes={Server: servers, Term: terms + 1, Value: 4, text.Client: 2},
            constants={
                "max_log": terms * (1 + commands),
                "sent_by": {(2, 1), (3, 1)},
                "numbered": {(2, 1), (3, 2)},
                "numbers": 2,
                "ends": {(4, 1), (1, 2)},
            },
            restarts=self.crashes,
        )

    # ----------------------------------------------------------------------------- cluster
    def recovered(self, node: NodeId, disk: records.Durable) -> ServerWithStateMachine:
        """Restart a server with an empty state machine, which executes the entries again."""
        return ServerWithStateMachine(**asdict(super().recovered(node, disk)))

    def step(
        self, core: server.Server, given: server.Input
    ) -> tuple[server.Server, Sequence[server.Effect]]:
        after, effects = program.step(core, given)
        found: list[Any] = []
        for effect in effects:
            found.append(effect)
            match effect:
                case Deliver(requests.Applied(index, entry)):
                    after, answer = self.apply_entry_to_state_machine(after, index, entry)
                    if answer is not None and after.role is server.Role.LEADER:
                        found.append(Send(CLIENTS, answer))
                case _:
                    pass
        return after, found

    def apply_entry_to_state_machine(
        self, core: server.Server, index: log.Index, entry: log.Entry
    ) -> tuple[ServerWithStateMachine, tuple[bytes, int] | None]:
        """Execute one entry. Return the server, and the response together with its command."""
        assert isinstance(core, ServerWithStateMachine)
        core = replace(core, applied=index)
        if not isinstance(entry.payload, bytes):
            return core, None
        operation = sessions.decode(entry.payload)
        table, state, outcome = sessions.apply(
            core.table, core.executed, index, operation, append_command_and_count
        )
        core = replace(core, table=table, executed=state)
        match outcome:
            case Answered(response):
                return core, (entry.payload, response[0])
            case Closed() if isinstance(operation, Perform):
                return core, (entry.payload, 0)
            case _:
                return core, None

    def inputs(self, core: server.Server) -> Iterable[server.Input]:
        first, second, end = self.payloads
        for given in super().inputs(core):
            if isinstance(given, requests.Propose):
                yield requests.Propose(first)
                yield requests.Propose(end)
                if any(e.payload == first for e in core.log.between(0, core.commit)):
                    yield requests.Propose(second)
            else:
                yield given

    # -------------------------------------------------------------------------- refinement
    def value(self, payload: log.Payload) -> Value:
        if not isinstance(payload, bytes):
            return self.nothing
        return self.values[1 + self.payloads.index(payload)]

    def message(self, packet: Packet) -> Any:
        return None if packet.to == CLIENTS else super().message(packet)

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        if packet.to == CLIENTS:
            payload, place = packet.message
            yield text.Answer(self.value(payload), place)

    def local(self, core: server.Server) -> tuple[Any, ...]:
        """Add the state machine's fields. Of a closed session, only its commands are still
        known."""
        assert isinstance(core, ServerWithStateMachine)
        session = core.table.find(SESSION)
        executed = tuple(self.values[1 + COMMANDS.index(x)] for x in core.executed)
        if session is None:
            highest, cached = len(executed), len(executed)
        else:
            highest, answer = max(session.responses, default=(session.answered - 1, b"\0"))
            cached = answer[0]
        ended = session is None, core.applied > 0
        return (*super().local(core), core.applied, executed, highest, cached, ended)

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Any]
    ) -> Mapping[str, Any]:
        sent = list(messages)
        answers = [m for m in sent if isinstance(m, text.Answer)]
        fields = dict(super().abstract(servers, [m for m in sent if m not in answers]))
        both = list(zip(self.server, servers, strict=True))
        for i, name in ((8, "executed_to"), (9, "executed")):
            fields[name] = Map({s: known[i] for s, known in both})
        for i, name in ((10, "highest"), (11, "cached")):
            fields[name] = Map(
                {
                    (s, c): known[i] if c is self.clients[0] else 0
                    for s, known in both
                    for c in self.clients
                }
            )
        ended = {
            (s, c): x for s, known in both for c, x in zip(self.clients, known[12], strict=True)
        }
        return {**fields, "ended": Map(ended), "answers": Set(answers)}

    def undisturbed(
        self, event: ServerInputEvent, s: Server, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterator[list[Action]]:
        """Yield the steps. Newly committed entries are executed last. Of executions before a crash,
        only the responses remain."""
        done = before.executed_to[s]
        for steps in super().undisturbed(event, s, before, after, sent):
            if event.crash is None:
                yield [
                    *steps,
                    *self.spec_actions_executing_entries(
                        s, after.log[s][done : after.executed_to[s]]
                    ),
                ]
            else:
                for n in range(done, len(before.log[s]) + 1):
                    yield [*steps, *self.spec_actions_executing_entries(s, before.log[s][done:n])]

    def spec_actions_executing_entries(
        self, s: Server, entries: Iterable[Entry]
    ) -> Iterator[Action]:
        for entry in entries:
            client = self.clients[1 if entry.value is self.nothing else 0]
            yield "execute", (s, client)

    def committed(self, s: Server, before: Any, after: Any, sent: frozenset[Any]) -> Iterable[int]:
        """Yield the possible commit indices. A response to a client also reveals a commit."""
        if any(isinstance(m, text.Answer) for m in sent):
            return range(before.commit[s] + 1, len(before.log[s]) + 1)
        return super().committed(s, before, after, sent)
