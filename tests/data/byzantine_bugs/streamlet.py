"""Streamlet, for one value: a block carries the value of the first block of its chain.

The bug: two notarized blocks of consecutive epochs finalize, where the protocol needs three.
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
class Block:
    epoch: int
    parent: int  # its epoch; 0 is the genesis
    height: int
    value: Value


class Replica(Node[Honest, Block, Value]):
    epoch: Durable[int] = 0  # of its last vote
    longest: Durable[int] = 0
    votes: frozenset[tuple[Honest | Faulty, Block]] = frozenset()
    notarized: frozenset[Block] = frozenset()

    def has_parent(self, block: Block) -> bool:
        return (block.parent == 0 and block.height == 1) or any(
            b.epoch == block.parent and b.height + 1 == block.height and b.value == block.value
            for b in self.notarized
        )

    def on_request(self, request: Block) -> None:
        if request.epoch > self.epoch and request.height > self.longest:
            if self.has_parent(request):
                self.epoch = request.epoch
                for h in Honest:
                    self.send(h, request)

    def on_message(self, sender: Honest | Faulty, message: Block) -> None:
        self.votes |= {(sender, message)}
        voters = len({s for s, b in self.votes if b == message})
        if is_quorum(voters) and self.has_parent(message):
            self.notarized |= {message}
            self.longest = max(self.longest, message.height)
            if message.parent > 0 and message.parent + 1 == message.epoch:
                is_third = any(
                    b.epoch == message.parent and b.parent + 1 == b.epoch for b in self.notarized
                )
                if HAS_BUG or is_third:
                    self.output(message.value)


class Traitor(Node[Faulty, Block, Value]):
    def on_request(self, request: Block) -> None:
        for h in Honest:
            self.send(h, request)


class Group(Cluster[Replica, Traitor]):
    epochs = Const[int]()

    def requests(self, node: Honest | Faulty) -> frozenset[Block]:
        return frozenset(
            Block(e, p, h, v)
            for e in range(1, self.epochs + 1)
            for p in range(e)
            for h in range(1, p + 2)
            for v in Value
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
        constants={"epochs": 2},
        expect=NoViolationFound(),
    )
]
