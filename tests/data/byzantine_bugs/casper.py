"""Casper FFG, for one value: a checkpoint carries the value of its fork.

The bug: a validator may cast a vote that surrounds one of its earlier votes.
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
class Link:
    source: int  # the epoch of a justified checkpoint; 0 is the genesis
    target: int
    value: Value


class Replica(Node[Honest, Link, Value]):
    source: Durable[int] = 0  # of its last vote
    target: Durable[int] = 0
    votes: frozenset[tuple[Honest | Faulty, Link]] = frozenset()
    justified: frozenset[tuple[int, Value]] = frozenset()

    def has_source(self, link: Link) -> bool:
        return link.source == 0 or (link.source, link.value) in self.justified

    def on_request(self, request: Link) -> None:
        if request.target > self.target and self.has_source(request):
            if HAS_BUG or request.source >= self.source:
                self.source = request.source
                self.target = request.target
                for h in Honest:
                    self.send(h, request)

    def on_message(self, sender: Honest | Faulty, message: Link) -> None:
        self.votes |= {(sender, message)}
        if is_quorum(len({s for s, x in self.votes if x == message})) and self.has_source(message):
            self.justified |= {(message.target, message.value)}
            if message.source > 0 and message.target == message.source + 1:
                self.output(message.value)


class Traitor(Node[Faulty, Link, Value]):
    def on_request(self, request: Link) -> None:
        for h in Honest:
            self.send(h, request)


class Group(Cluster[Replica, Traitor]):
    max_epoch = Const[int]()

    def requests(self, node: Honest | Faulty) -> frozenset[Link]:
        return frozenset(
            Link(s, t, v) for t in range(1, self.max_epoch + 1) for s in range(t) for v in Value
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
        constants={"max_epoch": 2},
        expect=NoViolationFound(),
    )
]
