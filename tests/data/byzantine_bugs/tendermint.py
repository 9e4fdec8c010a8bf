"""One height of Tendermint. Proposals are requests, so any of them may reach any validator.

The bug: a locked validator accepts the polka of a round before that of its lock.
"""

from ballotproof import (
    Cluster,
    Const,
    Durable,
    Model,
    Node,
    NoViolationFound,
    Sort,
    assumption,
    invariant,
    record,
)

HAS_BUG = True


class Honest(Sort, prefix="h"): ...


class Faulty(Sort, prefix="f"): ...


class Value(Sort): ...


def is_quorum(count: int) -> bool:
    return 3 * count > 2 * (len(Honest) + len(Faulty))


@record
class Proposal:
    round: int
    valid_round: int  # 0 for none
    value: Value


@record
class Prevote:
    round: int
    value: Value


@record
class Precommit:
    round: int
    value: Value


Message = Prevote | Precommit


class Replica(Node[Honest, Message, Value]):
    round: Durable[int] = 1
    prevoted: Durable[bool] = False
    lock: Durable[Prevote | None] = None
    heard: frozenset[tuple[Honest | Faulty, Message]] = frozenset()

    def tell(self, message: Message) -> None:
        for h in Honest:
            self.send(h, message)

    def has_quorum(self, message: Message) -> bool:
        return is_quorum(len({s for s, m in self.heard if m == message}))

    def on_start(self) -> None:
        self.set_timer("round")

    def on_timeout(self, timer: str) -> None:
        self.round += 1
        self.prevoted = False
        self.set_timer("round")

    def on_request(self, request: Proposal) -> None:
        if request.round != self.round or self.prevoted:
            return
        if self.lock is not None and self.lock.value != request.value:
            if not self.has_quorum(Prevote(request.valid_round, request.value)):
                return
            if not HAS_BUG and request.valid_round < self.lock.round:
                return
        self.prevoted = True
        self.tell(Prevote(request.round, request.value))

    def on_message(self, sender: Honest | Faulty, message: Message) -> None:
        self.heard |= {(sender, message)}
        if not self.has_quorum(message):
            return
        if isinstance(message, Precommit):
            self.output(message.value)
        elif message.round == self.round:
            self.lock = message
            self.tell(Precommit(message.round, message.value))


class Traitor(Node[Faulty, Message, Value]):
    def on_request(self, request: Proposal) -> None:
        for h in Honest:
            self.send(h, Prevote(request.round, request.value))
            self.send(h, Precommit(request.round, request.value))


class Group(Cluster[Replica, Traitor]):
    max_round = Const[int]()

    def requests(self, node: Honest | Faulty) -> frozenset[Proposal]:
        return frozenset(
            Proposal(r, p, v) for r in range(1, self.max_round + 1) for p in range(r) for v in Value
        )

    @assumption
    def few_traitors(self) -> bool:
        return len(Honest) >= 2 * len(Faulty) + 1

    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)


MODELS = [
    Model(
        name="4 nodes",
        protocol=Group,
        sizes={Honest: 3, Faulty: 1, Value: 2},
        constants={"max_round": 2},
        expect=NoViolationFound(),
    )
]
