"""One decision of HotStuff. Proposals are requests, and the first node may forge any vote.

The bug: a replica locks only when it sees the last certificate, and not when it casts its last vote.
"""

from ballotproof import (
    Cluster,
    Const,
    Durable,
    Model,
    Node,
    NoViolationFound,
    Sort,
    TotalOrder,
    action,
    all_values,
    assumption,
    invariant,
    record,
    require,
)

HAS_BUG = True
PREPARE, PRECOMMIT, COMMIT = 0, 1, 2


class Id(TotalOrder, prefix="n"): ...


class Value(Sort): ...


@record
class Proposal:
    view: int
    value: Value


@record
class Vote:
    phase: int
    view: int
    value: Value


class Replica(Node[Id, Vote, Value]):
    view: Durable[int] = 0  # of its last vote to prepare
    lock: Durable[Proposal | None] = None
    votes: frozenset[tuple[Id, Vote]] = frozenset()

    def is_certified(self, vote: Vote) -> bool:
        return 3 * len({s for s, v in self.votes if v == vote}) > 2 * len(Id)

    def is_safe(self, proposal: Proposal) -> bool:
        if self.lock is None or self.lock.value == proposal.value:
            return True
        newer = range(self.lock.view + 1, proposal.view)
        return any(self.is_certified(Vote(PREPARE, v, proposal.value)) for v in newer)

    def on_request(self, request: Proposal) -> None:
        if self.me != min(Id) and request.view > self.view and self.is_safe(request):
            self.view = request.view
            self.broadcast(Vote(PREPARE, request.view, request.value))

    def on_message(self, sender: Id, message: Vote) -> None:
        if self.me == min(Id):
            return
        self.votes |= {(sender, message)}
        if not self.is_certified(message):
            return
        if message.phase == COMMIT:
            self.output(message.value)
        if message.view == self.view:
            if message.phase == (COMMIT if HAS_BUG else PRECOMMIT):
                self.lock = Proposal(message.view, message.value)
            if message.phase < COMMIT:
                self.broadcast(Vote(message.phase + 1, message.view, message.value))


class Group(Cluster[Replica]):
    max_view = Const[int]()

    def requests(self, node: Id) -> frozenset[Proposal]:
        return frozenset(Proposal(n, v) for n in range(1, self.max_view + 1) for v in Value)

    @action
    def lie(self, to: Id, vote: Vote) -> None:
        require(vote in all_values(Vote, ints=range(self.max_view + 1)))
        require(to != min(Id))
        self.sent.add((min(Id), to, vote))

    @assumption
    def enough_nodes(self) -> bool:
        return len(Id) >= 4

    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)


MODELS = [
    Model(
        name="4 nodes",
        protocol=Group,
        sizes={Id: 4, Value: 2},
        constants={"max_view": 2},
        expect=NoViolationFound(),
    )
]
