"""The refinement mapping from the Multi-Paxos implementation to the reconfigurable specification.

A server's state there is its executed entries and its open votes. Entries in a snapshot can no
longer be distinguished, so this mapping is only for clusters that do not compact.

A reply to a leader is one packet here, and one message per slot in the specification. Chosen
entries are announced in packets that the specification does not model; there, a server looks at the
votes to find out what is chosen.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping, Sequence
from itertools import combinations, product
from typing import Any

from ....spec import voting
from ....spec.lang import Map, Model, Set, action, any_set, explicit, require
from ....spec.paxos import multi, single_decree
from ....spec.paxos import reconfiguration as text
from ...core import NodeId, Receive, TimerExpired
from ...paxos.ballot import Ballot
from ...paxos.multi import messages, server
from ...paxos.multi import step as program
from ..refinement import Packet, ServerInputEvent
from ..specification_oracle import Action, SpecificationOracle
from .value_mapping import ValueToSpecMapping

__all__ = ["MultiPaxosRefinement", "MultiPaxosSimulationRefinement"]


class CompletingChanges(text.Reconfigurable):
    """The specification, whose leader may also propose the no-op wherever it may propose any
    command, once it has executed a change of the group."""

    @action
    def fill_gap(self, b: voting.Ballot, s: multi.Slot) -> None:
        """Phase 2a in a slot without votes, below one with votes or before a new group's first."""
        if self.precedes_handover(b, s) and self.is_free(b, s):
            require(self.is_next(b, s))
            self.sent.add(text.Accept(b, s, text.Noop()))
        else:
            super().fill_gap(b, s)

    def precedes_handover(self, b: voting.Ballot, s: multi.Slot) -> bool:
        return any(
            self.leader[b] == n and self.is_change(n, t) and not self.takes_effect(t, s)
            for n in text.Server
            for t in multi.Slot
        )


class MultiPaxosRefinement:
    """Servers 0, 1, ..., of which the ``founders`` form the first group, and any of ``groups`` a
    later one.

    **Bounds** Each of the ``leaders`` may start ballots up to round ``rounds``. The log has
    ``slots`` slots. Each leader has its own command, of which at most ``commands`` are pending at a
    time.
    """

    def __init__(
        self,
        servers: int = 2,
        *,
        founders: Sequence[NodeId] | None = None,
        groups: Sequence[Sequence[NodeId]] = (),
        leaders: Sequence[NodeId] = (0, 1),
        rounds: int = 1,
        slots: int = 2,
        window: int = 1,
        commands: int = 1,
        crashes: int = 0,
    ) -> None:
        self.nodes: tuple[NodeId, ...] = tuple(range(servers))
        self.founders = tuple(self.nodes if founders is None else founders)
        self.groups = tuple(tuple(g) for g in groups)
        self.leaders = tuple(leaders)
        self.rounds, self.slots, self.commands, self.crashes = rounds, slots, commands, crashes
        self.options = server.Options(window=window)
        self.command: Mapping[bytes, multi.Command]
        self.ballots = tuple(Ballot(r + 1, n) for r in range(rounds) for n in sorted(leaders))
        self.model = Model(
            name=f"{servers} servers, {len(self.ballots)} ballots, {slots} slots",
            protocol=CompletingChanges,
            sizes=self.sort_sizes(),
            quorums={
                text.Founders: explicit({n + 1 for n in self.founders}),
                text.Heard: any_set,
                text.Group: explicit(
                    *({n + 1 for n in g} for g in self.groups or (self.founders,))
                ),
            },
            constants={"window": window},
        )
        spec = self.spec = SpecificationOracle(self.model)
        self.server = spec.elements_of_sort(text.Server)
        self.ballot = dict(zip(self.ballots, spec.elements_of_sort(voting.Ballot), strict=True))
        self.slot = dict(enumerate(spec.elements_of_sort(multi.Slot), 1))
        self.commands_of = {n: bytes([ord("a") + i]) for i, n in enumerate(self.leaders)}
        self.command = dict(
            zip(self.commands_of.values(), spec.elements_of_sort(multi.Command), strict=False)
        )
        self.group = dict(
            zip(
                (tuple(sorted(g)) for g in self.groups or (self.founders,)),
                spec.elements_of_sort(text.Group),
                strict=True,
            )
        )

    def sort_sizes(self) -> dict[type, int]:
        return {
            text.Server: len(self.nodes),
            voting.Ballot: len(self.ballots),
            multi.Slot: self.slots,
            multi.Command: len(self.leaders),
        }

    # ----------------------------------------------------------------------------- cluster
    def blank(self) -> server.Durable:
        return server.initial_durable_state(self.founders)

    def written(self, disk: server.Durable, record: server.DurableStateUpdate) -> server.Durable:
        return server.apply_record(disk, record)

    def recovered(self, node: NodeId, disk: server.Durable) -> server.Server:
        s, _ = server.recover(node, disk, self.options)
        return s

    def step(
        self, core: server.Server, given: server.Input
    ) -> tuple[server.Server, Sequence[server.Effect]]:
        return program.step(core, given)

    def inputs(self, core: server.Server) -> Iterable[server.Input]:
        """Yield timeouts while a slot is undecided and a higher round is available, and client
        requests while a slot is free and the leader is below its limit."""
        if core.last_executed_slot >= self.slots or core.me not in self.leaders:
            return
        leading = core.leading
        if leading is not None:
            yield TimerExpired(server.Timer.HEARTBEAT)
        promised = core.durable.promised
        above = max(core.durable.round, core.seen, 0 if promised is None else promised.round)
        if above < self.rounds:  # while it polls, only a message that ends the poll raises this
            yield TimerExpired(server.Timer.ELECTION)
        if leading is None or not core.is_leader:
            return
        mine = [p.entry for p in leading.proposals] + list(leading.waiting)
        if core.last_executed_slot + len(mine) >= self.slots:
            return
        command = self.commands_of[core.me]
        if mine.count(messages.Execute(command)) < self.commands:
            yield server.Propose(command)
        if core.last_executed_slot + len(mine) + self.options.window > self.slots:
            return  # the no-ops after a change would not fit
        for group in self.groups:
            if messages.Reconfigure(group) not in mine:
                yield server.ChangeMembership(group)

    # -------------------------------------------------------------------------- refinement
    def to_spec_entry(self, entry: messages.Entry) -> text.Entry:
        match entry:
            case messages.Execute(command):
                return text.Execute(self.command[command])
            case messages.Noop():
                return text.Noop()
            case messages.Reconfigure(members):
                return text.Reconfigure(self.group[tuple(sorted(members))])

    def to_spec_vote(self, vote: messages.Vote | None) -> text.Vote | None:
        return (
            None
            if vote is None
            else text.Vote(self.ballot[vote.ballot], self.to_spec_entry(vote.entry))
        )

    def message(self, packet: Packet) -> tuple[Any, ...] | None:
        """Map a packet to messages. The entry of a vote is left open: it is the leader's
        proposal."""
        sender = self.server[packet.sender]
        match packet.message:
            case messages.Prepare(ballot):
                return (single_decree.Prepare(self.ballot[ballot]),)
            case messages.Promise(ballot, through, _, votes):
                known = dict(votes)
                return tuple(
                    text.Promise(sender, self.ballot[ballot], slot, self.to_spec_vote(known.get(n)))
                    for n, slot in self.slot.items()
                    if n > through and (n not in known or known[n].ballot < ballot)
                )
            case messages.Accept(ballot, slot, entry):
                return (
                    text.Accept(self.ballot[ballot], self.slot[slot], self.to_spec_entry(entry)),
                )
            case messages.Accepted(ballot, slot):
                return ((sender, self.ballot[ballot], self.slot[slot]),)
            case _:
                return None

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        return ()

    def local(self, core: server.Server) -> tuple[Any, ...]:
        durable = core.durable
        promised = None if durable.promised is None else self.ballot[durable.promised]
        votes = tuple((self.slot[n], self.to_spec_vote(vote)) for n, vote in durable.votes)
        return promised, votes, tuple(self.to_spec_entry(e) for e in durable.chosen)

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Any]
    ) -> Mapping[str, Any]:
        sent = [m for packet in messages if packet is not None for m in packet]
        proposed = {(m.ballot, m.slot): m.entry for m in sent if isinstance(m, text.Accept)}
        started = {m.ballot for m in sent if isinstance(m, single_decree.Prepare)}
        slots = tuple(self.slot.values())
        votes, executed = {}, {}
        for n, (_, open_votes, entries) in zip(self.server, servers, strict=True):
            known = dict(open_votes)
            for place, slot in enumerate(slots):
                votes[n, slot] = known.get(slot)
                executed[n, slot] = entries[place] if place < len(entries) else None
        return {
            "promised": Map({n: x[0] for n, x in zip(self.server, servers, strict=True)}),
            "vote": Map(votes),
            "executed": Map(executed),
            "leader": Map(
                {
                    b: self.server[ballot.leader] if b in started else None
                    for ballot, b in self.ballot.items()
                }
            ),
            "sent": Set(
                text.Accepted(m[0], m[1], m[2], proposed[m[1:]]) if isinstance(m, tuple) else m
                for m in sent
            ),
        }

    def explanations(
        self,
        event: ServerInputEvent,
        before: text.Reconfigurable,
        after: text.Reconfigurable,
        sent: frozenset[Any],
    ) -> Iterable[Sequence[Action]]:
        """Yield the steps in the server's order: vote, execute, start a ballot, promise,
        propose."""
        new = [m for m in after.sent if m not in before.sent]
        n = self.server[event.node]
        votes: list[Action] = []
        proposals: list[text.Accept] = []
        starts: list[Action] = []
        for m in new:
            match m:
                case text.Accepted(who, ballot, slot, entry):
                    votes.append(("accept", (who, text.Accept(ballot, slot, entry))))
                case single_decree.Prepare(ballot):
                    starts.append(("prepare", (n, ballot)))
                case text.Accept():
                    proposals.append(m)
                case text.Promise():
                    pass
        joins: list[Action] = []
        match event.given:
            case Receive(message=messages.Prepare(asked)):
                joins.append(("promise", (n, single_decree.Prepare(self.ballot[asked]))))
            case _:
                pass
        executions: list[Action] = []
        for slot in self.slot.values():
            executed = after.executed[n, slot]
            if executed is not None and before.executed[n, slot] is None:
                executions.append(
                    ("execute", (n, self.find_chosen_proposal(after, slot, executed)))
                )
        proposals.sort(key=lambda m: [*self.slot.values()].index(m.slot))
        for claimed in product(*(self.candidate_actions_for_proposal(m, after) for m in proposals)):
            yield [*votes, *executions, *starts, *joins, *claimed]

    def candidate_actions_for_proposal(
        self, m: text.Accept, after: text.Reconfigurable
    ) -> Iterable[Action]:
        """Yield the actions that a proposal may be, which depends on the reported votes."""
        everybody = max(text.Heard, key=len)
        if any(m.entry == w.entry for w in after.reported(everybody, m.ballot, m.slot)):
            yield "repropose", (m.ballot, m.slot, m.entry)
        match m.entry:
            case text.Noop():
                yield "fill_gap", (m.ballot, m.slot)
            case text.Execute(command):
                yield "propose", (m.ballot, m.slot, command)
            case text.Reconfigure(group):
                yield "reconfigure", (m.ballot, m.slot, group)

    def find_chosen_proposal(
        self, after: text.Reconfigurable, slot: multi.Slot, entry: text.Entry
    ) -> text.Accept:
        """Return the proposal by which an entry was chosen, or else any proposal of that entry."""
        proposals = [m for m in after.sent.of(text.Accept) if m.slot == slot and m.entry == entry]
        found = [m for m in proposals if after.is_chosen(m)]
        return (found or proposals)[0]


class MultiPaxosSimulationRefinement(MultiPaxosRefinement):
    """The servers of a simulated run without compaction. All may lead and propose up to
    ``commands`` arbitrary commands, and any subset may be a group. Check it with all messages."""

    def __init__(
        self,
        servers: int = 3,
        *,
        founders: Sequence[NodeId] | None = None,
        rounds: int = 40,
        slots: int = 100,
        window: int = 16,
        commands: int = 100,
    ) -> None:
        self.most = commands
        nodes = range(servers)
        groups = [g for n in nodes for g in combinations(nodes, n + 1)]
        super().__init__(
            servers,
            founders=founders,
            groups=groups,
            leaders=nodes,
            rounds=rounds,
            slots=slots,
            window=window,
        )
        self.command = ValueToSpecMapping(
            SpecificationOracle(self.model).elements_of_sort(multi.Command)
        )

    def sort_sizes(self) -> dict[type, int]:
        return {**super().sort_sizes(), multi.Command: self.most}
