"""Small proofs that between them need every rule of the checker and every kind of obligation."""

from __future__ import annotations

from enum import Enum

from ballotproof.spec.lang import (
    Map,
    Model,
    Proof,
    Protocol,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    record,
    require,
    step_invariant,
)


class Node(Sort):
    """A machine."""


class Turn(TotalOrder):
    """A point in time."""


class Phase(Enum):
    IDLE = 0
    WAITING = 1
    INSIDE = 2


class Mutex(Protocol):
    """An enumeration, an optional value, a step invariant and an implied invariant."""

    phase: Map[Node, Phase]
    owner: Node | None

    def init(self) -> None:
        self.phase = fill(Node, Phase.IDLE)
        self.owner = None

    @action
    def ask(self, n: Node) -> None:
        require(self.phase[n] != Phase.WAITING and self.phase[n] != Phase.INSIDE)
        self.phase[n] = Phase.WAITING

    @action
    def enter(self, n: Node) -> None:
        require(self.phase[n] == Phase.WAITING and self.owner is None)
        self.phase[n] = Phase.INSIDE
        self.owner = n

    @action
    def leave(self, n: Node) -> None:
        require(self.phase[n] == Phase.INSIDE)
        self.phase[n] = Phase.IDLE
        self.owner = None

    @invariant
    def inside_owns(self) -> bool:
        return all(self.owner == n for n in Node if self.phase[n] == Phase.INSIDE)

    @invariant
    def exclusion(self) -> bool:
        inside = Phase.INSIDE
        return all(a == b for a in Node for b in Node if self.phase[a] == inside == self.phase[b])

    @step_invariant
    def waits_when_idle(self, after: Mutex) -> bool:
        return all(
            self.phase[n] == Phase.IDLE
            for n in Node
            if self.phase[n] != Phase.WAITING and after.phase[n] == Phase.WAITING
        )


class Accounts(Protocol):
    """Linear arithmetic beyond differences, division, remainders and slices."""

    left: int
    right: int
    even: int
    log: tuple[int, ...]

    def init(self) -> None:
        self.left = 2
        self.right = 0
        self.even = 0
        self.log = ()

    @action
    def move(self) -> None:
        require(self.left > 0)
        self.left = self.left - 1
        self.right = self.right + 2
        self.even = self.even + 2
        self.log = (*self.log, self.right // 2)

    @action
    def forget(self) -> None:
        require(len(self.log) > 0 and self.log[0] > 0)
        self.log = self.log[1:]

    @invariant
    def conserved(self) -> bool:
        return 2 * self.left + self.right == 4 and self.left >= 0 and self.right >= 0

    @invariant
    def parity(self) -> bool:
        return self.even % 2 == 0

    @invariant
    def never_three(self) -> bool:
        return self.right != 3 and self.even != 2 * self.left + 1

    @invariant
    def logged_positive(self) -> bool:
        return all(1 <= x <= 2 for x in self.log)


@record
class Report:
    """A record with a sequence is encoded as an object."""

    turn: Turn
    urgent: bool
    path: tuple[Node, ...]


class Reports(Protocol):
    """An order, a parameter of the initial states, and a set of objects."""

    now: Turn
    sent: Set[Report]

    def init(self, start: Turn) -> None:
        self.now = start
        self.sent = Set()

    @action
    def tick(self, later: Turn) -> None:
        require(later > self.now)
        self.now = later

    @action
    def send(self, n: Node, urgent: bool) -> None:
        self.sent.add(Report(self.now, urgent, (n,)))

    @invariant
    def from_the_past(self) -> bool:
        return all(Turn.first() <= m.turn <= self.now and len(m.path) == 1 for m in self.sent)


class Squares(Protocol):
    """Z3 proves this by nonlinear arithmetic, for which the checker has no rule."""

    x: int
    square: int

    def init(self) -> None:
        self.x = 0
        self.square = 0

    @action
    def grow(self) -> None:
        require(self.x < 2)
        self.square = self.square + 2 * self.x + 1
        self.x = self.x + 1

    @invariant
    def is_square(self) -> bool:
        return self.square == self.x * self.x


class Crowded(Mutex):
    """False as soon as there are two nodes, which the instance does not show."""

    @invariant
    def alone(self) -> bool:
        return all(self.phase[a] == self.phase[b] for a in Node for b in Node)


class Slot(TotalOrder):
    """A place in a log."""


class Copies(Protocol):
    """A step that puts a conditional into the pattern of an existential quantifier."""

    offers: Set[tuple[Turn, Slot, Node]]
    backers: Set[tuple[Node, Turn, Node]]
    elected: Map[tuple[Node, Slot], Node | None]

    def init(self) -> None:
        self.offers = Set()
        self.backers = Set()
        self.elected = fill((Node, Slot), None)

    @action
    def offer(self, t: Turn, s: Slot, n: Node) -> None:
        self.offers.add((t, s, n))
        self.backers.add((n, t, n))
        self.elected[n, s] = n

    @action
    def copy(self, n: Node, source: Node, last: Slot) -> None:
        self.elected = Map(
            {
                (m, s): self.elected[source, s] if m == n and s <= last else self.elected[m, s]
                for m in Node
                for s in Slot
            }
        )

    @invariant
    def offered(self) -> bool:
        return all(
            any(
                at == s and x == self.elected[n, s] and any((b, t, x) in self.backers for b in Node)
                for t, at, x in self.offers
            )
            for n in Node
            for s in Slot
            if self.elected[n, s] is not None
        )


def _proof(protocol: type[Protocol], model: Model, name: str = "any size") -> Proof:
    order = "int" if name == "integers" else "axioms"
    return Proof(name=name, protocol=protocol, of=protocol, instances=[model], order=order)


REPORTS = Model(name="small", protocol=Reports, sizes={Node: 1, Turn: 2}, lengths=1)
PROOFS = [
    _proof(Mutex, Model(name="small", protocol=Mutex, sizes={Node: 2}), "mutex"),
    _proof(Accounts, Model(name="small", protocol=Accounts, lengths=2, integers=(0, 4)), "sums"),
    _proof(Reports, REPORTS, "axioms"),
    _proof(Reports, REPORTS, "integers"),
    _proof(Squares, Model(name="small", protocol=Squares, integers=(0, 4)), "squares"),
    _proof(Crowded, Model(name="small", protocol=Crowded, sizes={Node: 1}), "crowded"),
    _proof(Copies, Model(name="small", protocol=Copies, sizes={Node: 2, Turn: 1, Slot: 1}), "copy"),
]
