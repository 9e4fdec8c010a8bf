"""The refinement mapping from the single-decree Paxos implementation to its specification.

A server is an acceptor, and its durable state is that acceptor's state. Every packet that a step
asks to send counts as sent; one lost in a crash is a message that nobody received. The
specification does not model refusals or timers. It derives the chosen value from the votes, so it
is extended here with learners, which may learn a chosen value.

The implementation's ballots are pairs of a round and a leader, which the specification numbers in
order.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping, Sequence
from typing import Any

from ....spec.consensus import Value
from ....spec.lang import Map, Model, Set, action, require
from ....spec.paxos import single_decree as text
from ....spec.voting import Acceptor, Ballot, Vote
from ...core import Deliver, NodeId, Send, TimerExpired
from ...paxos import single_decree as program
from ..refinement import CLIENTS, Packet, ServerInputEvent
from ..specification_oracle import Action, SpecificationOracle
from .value_mapping import ValueToSpecMapping

__all__ = [
    "RefinementWithNonMember",
    "SingleDecreeRefinement",
    "SingleDecreeSimulationRefinement",
]


class SpecWithLearners(text.SingleDecree):
    """The specification, extended with the set of learned values."""

    learned: Set[Value]

    def init(self) -> None:
        super().init()
        self.learned = Set()

    @action
    def learn(self, b: Ballot, v: Value) -> None:
        """2.3. A value is learned when a majority of acceptors have accepted it, in one ballot."""
        require(self.chosen_at(b, v))
        self.learned.add(v)


class SingleDecreeRefinement:
    """A cluster in which the first few servers each propose a value of their own.

    **Units** ``rounds`` is the highest round that a proposer may start by itself.
    """

    value: Mapping[program.Value, Value]

    def __init__(
        self, servers: int = 3, proposers: int = 2, rounds: int = 1, crashes: int = 0
    ) -> None:
        self.nodes: tuple[NodeId, ...] = tuple(range(servers))
        self.proposers = proposers
        self.rounds = rounds
        self.crashes = crashes
        self.values = tuple(bytes([ord("a") + i]) for i in range(proposers))
        self.ballots = tuple(
            program.Ballot(r + 1, node) for r in range(rounds) for node in range(proposers)
        )
        self.model = Model(
            name=f"{servers} servers, {proposers} proposers, {rounds} rounds each",
            protocol=SpecWithLearners,
            sizes=self.sort_sizes(),
        )
        spec = SpecificationOracle(self.model)
        self.acceptor = spec.elements_of_sort(Acceptor)
        self.ballot = dict(zip(self.ballots, spec.elements_of_sort(Ballot), strict=True))
        self.value = dict(zip(self.values, spec.elements_of_sort(Value), strict=False))

    def sort_sizes(self) -> dict[type, int]:
        return {
            Acceptor: len(self.nodes),
            Ballot: len(self.ballots),
            Value: self.proposers,
        }

    # ----------------------------------------------------------------------------- cluster
    def blank(self) -> program.Durable:
        return program.Durable()

    def written(self, disk: program.Durable, record: program.Durable) -> program.Durable:
        return record

    def recovered(self, node: NodeId, disk: program.Durable) -> program.Server:
        return program.recover(node, self.nodes, disk)

    def step(
        self, core: program.Server, given: program.Input
    ) -> tuple[program.Server, Sequence[program.Effect]]:
        """Run a step, and report learned values to the clients."""
        after, effects = program.step(core, given)
        return after, [*effects, *self.client_response_sends(effects)]

    def client_response_sends(self, effects: Sequence[Any]) -> Sequence[Send[Any]]:
        return [Send(CLIENTS, e.value) for e in effects if isinstance(e, Deliver)]

    def inputs(self, core: program.Server) -> Iterable[program.Input]:
        """Yield one client proposal, and then timeouts while a higher round is available."""
        promised = core.durable.promised
        above = max(core.durable.round, core.seen, 0 if promised is None else promised.round)
        if core.me >= self.proposers or above >= self.rounds:
            return
        if core.wanted is None:
            yield program.Propose(self.values[core.me])
        else:
            yield TimerExpired(program.Retry())

    # -------------------------------------------------------------------------- refinement
    def to_spec_vote(self, vote: program.Vote | None) -> Vote | None:
        return None if vote is None else Vote(self.ballot[vote.ballot], self.value[vote.value])

    def message(self, packet: Packet) -> text.Message | None:
        if packet.to == CLIENTS:
            return None
        acceptor = self.acceptor[packet.sender]
        match packet.message:
            case program.Prepare(ballot):
                return text.Prepare(self.ballot[ballot])
            case program.Promise(ballot, vote):
                return text.Promise(acceptor, self.ballot[ballot], self.to_spec_vote(vote))
            case program.Accept(ballot, value):
                return text.Accept(self.ballot[ballot], self.value[value])
            case program.Accepted(ballot, value):
                return text.Accepted(acceptor, self.ballot[ballot], self.value[value])
            case _:
                return None

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        if packet.to == CLIENTS:
            yield self.value[packet.message]

    def local(self, core: program.Server) -> tuple[Ballot | None, Vote | None]:
        promised = core.durable.promised
        joined = None if promised is None else self.ballot[promised]
        return joined, self.to_spec_vote(core.durable.vote)

    def abstract(
        self,
        servers: Sequence[tuple[Ballot | None, Vote | None]],
        messages: Iterable[text.Message | Value],
    ) -> Mapping[str, Any]:
        known = list(messages)
        learned: list[Value] = [m for m in known if isinstance(m, Value)]
        both = dict(zip(self.acceptor, servers, strict=True))
        return {
            "promised": Map({a: promised for a, (promised, _) in both.items()}),
            "vote": Map({a: vote for a, (_, vote) in both.items()}),
            "sent": Set(m for m in known if not isinstance(m, Value)),
            "learned": Set(learned),
        }

    def explanations(
        self,
        event: ServerInputEvent,
        before: SpecWithLearners,
        after: SpecWithLearners,
        sent: frozenset[Any],
    ) -> Iterable[Sequence[Action]]:
        """Derive the steps from the new messages, which are kept in a set rather than a network."""
        found: list[Action] = []
        for m in after.sent:
            if m in before.sent:
                continue
            match m:
                case text.Prepare(ballot):
                    found.append(("prepare", (ballot,)))
                case text.Promise(acceptor, ballot):
                    found.append(("promise", (acceptor, text.Prepare(ballot))))
                case text.Accept(ballot, value):
                    found.append(("propose", (ballot, value)))
                case text.Accepted(acceptor, ballot, value):
                    found.append(("accept", (acceptor, text.Accept(ballot, value))))
        new = [v for v in after.learned if v not in before.learned]
        for b in self.ballot.values():
            yield [*found, *(("learn", (b, v)) for v in new)]


class RefinementWithNonMember(SingleDecreeRefinement):
    """A cluster plus a non-member that also receives the leaders' requests, and answers them. The
    specification ignores its promises and votes."""

    def __init__(
        self, servers: int = 2, proposers: int = 1, rounds: int = 1, crashes: int = 0
    ) -> None:
        self.members = tuple(range(servers))
        super().__init__(servers, proposers, rounds, crashes)
        self.nodes = (*self.members, servers)

    def recovered(self, node: NodeId, disk: program.Durable) -> program.Server:
        return program.recover(node, self.members, disk)

    def step(
        self, core: program.Server, given: program.Input
    ) -> tuple[program.Server, Sequence[program.Effect]]:
        after, effects = super().step(core, given)
        asked = [
            Send(len(self.members), e.message)
            for e in effects
            if isinstance(e, Send)
            and e.to == self.members[0]
            and isinstance(e.message, program.Prepare | program.Accept)
        ]
        return after, [*effects, *asked]

    def message(self, packet: Packet) -> text.Message | None:
        return super().message(packet) if packet.sender in self.members else None

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        return super().signs(packet) if packet.sender in self.members else ()

    def abstract(
        self,
        servers: Sequence[tuple[Ballot | None, Vote | None]],
        messages: Iterable[text.Message | Value],
    ) -> Mapping[str, Any]:
        return super().abstract(servers[: len(self.members)], messages)


class SingleDecreeSimulationRefinement(SingleDecreeRefinement):
    """The servers of a simulated run, which may all propose up to ``values`` arbitrary values.
    Check it with all messages."""

    def __init__(self, servers: int = 3, rounds: int = 40, values: int = 60) -> None:
        self.most = values
        super().__init__(servers, servers, rounds)
        self.value = ValueToSpecMapping(SpecificationOracle(self.model).elements_of_sort(Value))

    def sort_sizes(self) -> dict[type, int]:
        return {**super().sort_sizes(), Value: self.most}
