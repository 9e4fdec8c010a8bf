"""The refinement mapping from the Raft implementation to the specification of Figure 2.

One input of the implementation is often several steps of the specification: a new candidate also
requests votes, and a new leader appends its first entry and sends it. In the specification the
no-op entry is an ordinary command.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from ....spec.lang import Map, Model, Network
from ....spec.raft import election
from ....spec.raft import replication as text
from ....spec.raft.election import Quorum, Server, Term
from ....spec.raft.replication import Value
from ...core import NodeId, Receive, TimerExpired
from ...raft import log, messages, records, requests, server
from ...raft import step as program
from ...raft.config import FIGURE_2
from ...raft.configuration import Configuration
from ...raft.restart import recovered
from ..refinement import Packet, ServerInputEvent
from ..specification_oracle import Action, SpecificationOracle

__all__ = ["ReplicationCluster"]

ROLES = {
    server.Role.FOLLOWER: election.Role.FOLLOWER,
    server.Role.PRE_CANDIDATE: election.Role.FOLLOWER,
    server.Role.CANDIDATE: election.Role.CANDIDATE,
    server.Role.LEADER: election.Role.LEADER,
}

Message = text.RequestVote | election.Vote | text.AppendEntries | text.AppendReply


class ReplicationCluster:
    """A Raft cluster with a bound on terms, and its refinement mapping.

    ``commands`` limits the client commands per term. Entries are sent one at a time, as in the
    specification.
    """

    protocol: ClassVar[type[text.Raft]] = text.Raft

    def __init__(
        self, servers: int = 3, terms: int = 1, commands: int = 0, crashes: int = 0
    ) -> None:
        self.nodes: tuple[NodeId, ...] = tuple(range(servers))
        self.terms, self.commands, self.crashes = terms, commands, crashes
        self.config = FIGURE_2
        self.initial = Configuration(self.nodes)
        self.model = self.instance()
        spec = SpecificationOracle(self.model)
        self.server = spec.elements_of_sort(Server)
        self.term = spec.elements_of_sort(Term)
        self.values: tuple[Value, ...] = spec.elements_of_sort(Value)
        self.nothing, self.command = self.values[:2]
        self.quorums = spec.elements_of_sort(Quorum)

    def instance(self) -> Model:
        """Build the instance of the specification that matches this cluster."""
        servers, terms, commands = len(self.nodes), self.terms, self.commands
        return Model(
            name=f"{servers} servers, {terms} terms, {commands} commands in each",
            protocol=self.protocol,
            sizes={Server: servers, Term: terms + 1, Value: 2},
            constants={"max_log": terms * (1 + commands)},
            restarts=self.crashes,
        )

    # ----------------------------------------------------------------------------- cluster
    def blank(self) -> records.Durable:
        """Return the disk of a server that has never run."""
        return records.Durable()

    def written(self, disk: records.Durable, record: records.Record) -> records.Durable:
        """Return the disk after a record is persisted."""
        return records.written(disk, record)

    def recovered(self, node: NodeId, disk: records.Durable) -> server.Server:
        """Return the core of a server that starts from this disk."""
        s, _ = recovered(node, self.initial, disk, self.config)
        return s

    def step(
        self, core: server.Server, given: server.Input
    ) -> tuple[server.Server, Sequence[server.Effect]]:
        return program.step(core, given)

    def inputs(self, core: server.Server) -> Iterable[server.Input]:
        """Yield timeouts within the bound on terms, and client commands within the limit per
        term."""
        if core.role is server.Role.LEADER:
            yield TimerExpired(server.Timer.HEARTBEAT)
            mine = sum(e.term == core.term and e.payload is not None for e in self.entries(core))
            if mine < self.commands:
                yield requests.Propose(b"command")
        elif core.term < self.terms:
            yield TimerExpired(server.Timer.ELECTION)

    # -------------------------------------------------------------------------- refinement
    def entries(self, core: server.Server) -> tuple[log.Entry, ...]:
        """Return the whole log."""
        return core.log.entries

    def entry(self, entry: log.Entry) -> text.Entry:
        return text.Entry(self.term[entry.term], self.value(entry.payload))

    def value(self, payload: log.Payload) -> Value:
        """Map a payload to a command of the specification."""
        return self.nothing if payload is None else self.command

    def message(self, packet: Packet) -> Message:
        source, dest = self.server[packet.sender], self.server[packet.to]
        term = self.term[packet.message.term]
        match packet.message:
            case messages.RequestVote(_, last_index, last_term):
                return text.RequestVote(source, dest, term, last_index, self.term[last_term])
            case messages.VoteReply(_, granted):
                return election.Vote(source, dest, term, granted)
            case messages.AppendEntries(_, prev_index, prev_term, entries, commit):
                prev = self.term[prev_term]
                entry = self.entry(entries[0]) if entries else None
                return text.AppendEntries(source, dest, term, prev_index, prev, entry, commit)
            case messages.AppendReply(_, success, match):
                return text.AppendReply(source, dest, term, success, match)
            case other:
                raise TypeError(f"{other!r} is not a message")

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        return ()

    def local(self, core: server.Server) -> tuple[Any, ...]:
        """Return the fields of Figure 2, in the order of the specification."""
        progress = [core.progress_of(n) for n in self.nodes]
        return (
            self.term[core.term],
            None if core.voted_for is None else self.server[core.voted_for],
            tuple(map(self.entry, self.entries(core))),
            ROLES[core.role],
            core.commit,
            frozenset(self.server[n] for n in core.votes),
            tuple(p.next for p in progress),
            tuple(p.match for p in progress),
        )

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Message]
    ) -> Mapping[str, Any]:
        names = ("term", "voted_for", "log", "role", "commit", "votes")
        both = list(zip(self.server, servers, strict=True))
        fields: dict[str, Any] = {
            name: Map({s: known[i] for s, known in both}) for i, name in enumerate(names)
        }
        for i, name in ((6, "next_index"), (7, "match_index")):
            fields[name] = Map(
                {(s, r): n for s, known in both for r, n in zip(self.server, known[i], strict=True)}
            )
        network: Network[Message] = Network()
        for m in messages:
            network.send(m)
        fields["network"] = network
        return fields

    def explanations(
        self, event: ServerInputEvent, before: text.Raft, after: text.Raft, sent: frozenset[Any]
    ) -> Iterable[Sequence[Action]]:
        """Yield the sequences of steps that an event may be. A crash may come after them or
        before."""
        s = self.server[event.node]
        for steps in self.undisturbed(event, s, before, after, sent):
            yield [*steps, ("restart", (s,))] if event.crash is not None else steps
        if event.crash is not None:
            yield [("restart", (s,))]

    def undisturbed(
        self,
        event: ServerInputEvent,
        s: Server,
        before: text.Raft,
        after: text.Raft,
        sent: frozenset[Any],
    ) -> Iterator[list[Action]]:
        """Yield the sequences of steps that an event may be if there is no crash: the input's own
        step, and then, in the only possible order, winning an election, a commit, and the leader's
        messages."""
        if event.given is None:
            return
        new = sorted(sent, key=repr)
        first = self.first(event, s, before)
        asks: list[Action] = [
            ("request_vote", (s, m.dest)) for m in new if isinstance(m, text.RequestVote)
        ]
        sends: list[Action] = [
            ("append_entries", (s, m.dest)) for m in new if isinstance(m, text.AppendEntries)
        ]
        wins: list[list[Action]] = [[]]
        commits: list[list[Action]] = [[]]
        if isinstance(event.given, Receive):
            begin: Action = ("client_request", (s, self.nothing))
            wins += [[("become_leader", (s, q)), begin] for q in self.quorums]
            for n in self.committed(s, before, after, sent):
                commits += [[("advance_commit", (s, q, n))] for q in self.quorums]
        for won in wins:
            for commit_step in commits:
                yield [*first, *asks, *won, *commit_step, *sends]

    def committed(
        self, s: Server, before: text.Raft, after: text.Raft, sent: frozenset[Any]
    ) -> Iterable[int]:
        """Yield the index up to which a leader may have committed in this step. The next state
        shows it, or a message sent before a crash."""
        commits = (m.commit for m in sent if isinstance(m, text.AppendEntries))
        highest = max(commits, default=0)
        highest = max(highest, after.commit[s])
        return [highest] if highest > before.commit[s] else []

    def first(self, event: ServerInputEvent, s: Server, before: text.Raft) -> list[Action]:
        """Return the step that corresponds to the event's input itself."""
        match event.given:
            case TimerExpired(server.Timer.ELECTION):
                term = self.term[self.term.index(before.term[s]) + 1]
                return [("timeout", (s, term))]
            case requests.Propose(command):
                return [("client_request", (s, self.value(command)))]
            case Receive(sender, m):
                heard = self.message(Packet(sender, event.node, m))
                match heard:
                    case text.RequestVote():
                        return [("handle_request_vote", (heard,))]
                    case election.Vote():
                        return [("handle_vote", (heard,))]
                    case text.AppendEntries():
                        return [("handle_append_entries", (heard,))]
                    case text.AppendReply():
                        return [("handle_append_reply", (heard,))]
            case _:
                return []
