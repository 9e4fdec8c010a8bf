"""One height of Tendermint (Buchman, Kwon and Milosevic 2018, Algorithm 1).

Up to f validators lie: they may send any message at any time.
"""

from enum import Enum, auto

from ballotproof import (
    Cluster,
    Const,
    Durable,
    Holds,
    Model,
    Node,
    Sort,
    TotalOrder,
    action,
    all_values,
    assumption,
    constraint,
    invariant,
    record,
    require,
)


class Id(TotalOrder, prefix="p"): ...


class Value(Sort): ...


class Step(Enum):
    PROPOSE = auto()
    PREVOTE = auto()
    PRECOMMIT = auto()


@record
class Proposal:
    round: int
    value: Value
    valid_round: int | None


@record
class Prevote:
    round: int
    value: Value | None


@record
class Precommit:
    round: int
    value: Value | None


@record
class Submit:
    value: Value


Message = Proposal | Prevote | Precommit


class Tendermint(Node[Id, Message, Value]):
    f = Const[int]()
    faulty = Const[frozenset[Id]]()

    round: Durable[int] = 0
    step: Durable[Step] = Step.PROPOSE
    locked_value: Durable[Value | None] = None
    locked_round: Durable[int] = -1
    proposed: Durable[int] = -1
    received: frozenset[tuple[Id, Message]] = frozenset()

    def proposer(self, round: int) -> Id:
        return sorted(Id)[round % len(Id)]

    def has_quorum(self, message: Message) -> bool:
        return sum(1 for p in Id if (p, message) in self.received) >= len(Id) - self.f

    def on_start(self) -> None:
        self.set_timer("step")

    def on_request(self, request: Submit) -> None:
        if self.proposer(self.round) == self.me and self.proposed < self.round:
            self.proposed = self.round
            if self.locked_value is None:
                self.broadcast(Proposal(self.round, request.value, None))
            else:
                self.broadcast(Proposal(self.round, self.locked_value, self.locked_round))

    def on_timeout(self, timer: str) -> None:
        if self.step == Step.PROPOSE:
            self.prevote(None)
        elif self.step == Step.PREVOTE:
            self.precommit(None)
        else:
            self.round += 1
            self.step = Step.PROPOSE
        self.set_timer("step")

    def prevote(self, value: Value | None) -> None:
        self.step = Step.PREVOTE
        self.broadcast(Prevote(self.round, value))

    def precommit(self, value: Value | None) -> None:
        self.step = Step.PRECOMMIT
        self.broadcast(Precommit(self.round, value))

    def on_message(self, sender: Id, message: Message) -> None:
        if isinstance(message, Proposal):
            if (
                sender == self.proposer(self.round)
                and message.round == self.round
                and self.step == Step.PROPOSE
            ):
                self.on_proposal(message)
            return
        self.received |= {(sender, message)}
        if message.value is None or not self.has_quorum(message):
            return
        if isinstance(message, Precommit):
            self.output(message.value)
        elif message.round == self.round and self.step == Step.PREVOTE:
            self.locked_value, self.locked_round = message.value, self.round
            self.precommit(message.value)

    def on_proposal(self, m: Proposal) -> None:
        if m.valid_round is None:  # line 22
            self.prevote(m.value if self.locked_value in (None, m.value) else None)
        elif m.valid_round < self.round and self.has_quorum(
            Prevote(m.valid_round, m.value)
        ):  # line 28
            free = self.locked_round <= m.valid_round
            self.prevote(m.value if free or self.locked_value == m.value else None)


class TendermintCluster(Cluster[Tendermint]):
    max_round = Const[int]()

    @assumption
    def few_liars(self) -> bool:
        return len(Id) > 3 * self.f and len(self.faulty) <= self.f

    @action
    def lie(self, liar: Id, to: Id, m: Message) -> None:
        require(m in all_values(Message, ints=range(self.max_round + 1)))
        require(liar in self.faulty)
        self.sent.add((liar, to, m))

    @invariant
    def agreement(self) -> bool:
        return all(
            v == w
            for a, v in self.outputs
            for b, w in self.outputs
            if a not in self.faulty and b not in self.faulty
        )

    @constraint
    def few_rounds(self) -> bool:
        return all(self.nodes[n].round <= self.max_round for n in Id)


MODELS = [
    Model(
        name="4 validators, 1 liar",
        protocol=TendermintCluster,
        sizes={Id: 4, Value: 2},
        constants={"f": 1, "faulty": {2}, "max_round": 2},
        expect=Holds(),
    )
]
