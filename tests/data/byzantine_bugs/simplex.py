"""Simplex, for one value: a block carries the value of the first block of its chain.

The bug: a node votes to finalize a view although it has voted to skip that view.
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
    view: int
    parent: int  # its view; 0 is the genesis
    value: Value


@record
class Skip:
    view: int


@record
class Finalize:
    block: Block


Message = Block | Skip | Finalize


class Replica(Node[Honest, Message, Value]):
    view: Durable[int] = 1
    voted: Durable[bool] = False
    skipped: Durable[bool] = False
    heard: frozenset[tuple[Honest | Faulty, Message]] = frozenset()

    def tell(self, message: Message) -> None:
        for h in Honest:
            self.send(h, message)

    def is_certified(self, message: Message) -> bool:
        return is_quorum(len({s for s, m in self.heard if m == message}))

    def on_start(self) -> None:
        self.set_timer("view")

    def on_timeout(self, timer: str) -> None:
        self.skipped = True
        self.tell(Skip(self.view))

    def on_request(self, request: Block) -> None:
        has_parent = request.parent == 0 or any(
            self.is_certified(Block(request.parent, p, request.value))
            for p in range(request.parent)
        )
        skips = all(self.is_certified(Skip(v)) for v in range(request.parent + 1, request.view))
        if request.view == self.view and not self.voted and has_parent and skips:
            self.voted = True
            self.tell(request)

    def next_view(self) -> None:
        self.view += 1
        self.voted = False
        self.skipped = False
        self.set_timer("view")

    def on_message(self, sender: Honest | Faulty, message: Message) -> None:
        self.heard |= {(sender, message)}
        if not self.is_certified(message):
            return
        if isinstance(message, Finalize):
            self.output(message.block.value)
        elif message.view == self.view:
            if isinstance(message, Block) and (HAS_BUG or not self.skipped):
                self.tell(Finalize(message))
            self.next_view()


class Traitor(Node[Faulty, Message, Value]):
    def on_request(self, request: Block) -> None:
        for h in Honest:
            self.send(h, request)
            self.send(h, Skip(request.view))
            self.send(h, Finalize(request))


class Group(Cluster[Replica, Traitor]):
    max_view = Const[int]()

    def requests(self, node: Honest | Faulty) -> frozenset[Block]:
        return frozenset(
            Block(n, p, v) for n in range(1, self.max_view + 1) for p in range(n) for v in Value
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
        constants={"max_view": 2},
        expect=NoViolationFound(),
    )
]
