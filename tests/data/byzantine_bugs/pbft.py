"""One decision of PBFT. A faulty node equivocates by going back to an earlier state.

The bug: a new leader takes the first lock that is reported, and not the highest.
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
    assumption,
    constraint,
    invariant,
    record,
)

HAS_BUG = True


class Id(TotalOrder, prefix="n"): ...


class Value(Sort): ...


@record
class Proposal:
    view: int
    value: Value


@record
class Prepare:
    view: int
    value: Value


@record
class Commit:
    view: int
    value: Value


@record
class ViewChange:
    view: int
    lock: Prepare | None  # stands for a quorum of signed prepares


Message = Proposal | Prepare | Commit | ViewChange


def leader_of(view: int) -> Id:
    return sorted(Id)[view % len(Id)]


class Validator(Node[Id, Message, Value]):
    max_faulty_nodes = 1

    view: Durable[int] = 0
    proposed: Durable[bool] = False  # in this view
    voted: Durable[bool] = False  # in this view
    lock: Durable[Prepare | None] = None
    wanted: Value | None = None
    prepares: frozenset[tuple[Id, Value]] = frozenset()
    commits: frozenset[tuple[Id, Value]] = frozenset()
    reports: frozenset[Id] = frozenset()
    best: Prepare | None = None

    def is_quorum(self, count: int) -> bool:
        return 3 * count > 2 * len(Id)

    def on_start(self) -> None:
        self.set_timer("view")

    def on_timeout(self, timer: str) -> None:
        self.enter(self.view + 1)

    def enter(self, view: int) -> None:
        self.view = view
        self.proposed = False
        self.voted = False
        self.prepares = frozenset()
        self.commits = frozenset()
        self.reports = frozenset()
        self.best = None
        self.set_timer("view")
        self.broadcast(ViewChange(view, self.lock))

    def on_request(self, value: Value) -> None:
        self.wanted = value
        self.propose()

    def propose(self) -> None:
        value = self.wanted if self.best is None else self.best.value
        ready = self.view == 0 or self.is_quorum(len(self.reports))
        if ready and not self.proposed and value is not None:
            if leader_of(self.view) == self.me:
                self.proposed = True
                self.broadcast(Proposal(self.view, value))

    def on_message(self, sender: Id, m: Message) -> None:
        if m.view > self.view:
            self.enter(m.view)
        if m.view < self.view:
            return
        if isinstance(m, ViewChange):
            if leader_of(m.view) == self.me:
                self.reports |= {sender}
                if m.lock is not None:
                    if self.best is None or (not HAS_BUG and m.lock.view > self.best.view):
                        self.best = m.lock
                self.propose()
        elif isinstance(m, Proposal):
            if not self.voted:
                self.voted = True
                self.broadcast(Prepare(m.view, m.value))
        elif isinstance(m, Prepare):
            self.prepares |= {(sender, m.value)}
            if self.is_quorum(sum(1 for _, v in self.prepares if v == m.value)):
                self.lock = m
                self.broadcast(Commit(m.view, m.value))
        else:
            self.commits |= {(sender, m.value)}
            if self.is_quorum(sum(1 for _, v in self.commits if v == m.value)):
                self.output(m.value)


class Group(Cluster[Validator]):
    max_view = Const[int]()

    @assumption
    def enough_nodes(self) -> bool:
        return len(Id) >= 4

    @invariant
    def agreement(self) -> bool:
        return all(
            v == w or a in self.faulty_nodes or b in self.faulty_nodes
            for a, v in self.outputs
            for b, w in self.outputs
        )

    @constraint
    def few_views(self) -> bool:
        return all(self.nodes[n].view <= self.max_view for n in Id)


MODELS = [
    Model(
        name="4 nodes",
        protocol=Group,
        sizes={Id: 4, Value: 2},
        constants={"max_view": 1},
        expect=NoViolationFound(),
    )
]
