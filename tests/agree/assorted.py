"""Specifications of other fields and in other styles than the shipped ones. They are there to be
compiled, and claim to be no faithful models."""

from __future__ import annotations

from dataclasses import replace

from ballotproof.spec.lang import (
    Bag,
    Const,
    Map,
    Model,
    Protocol,
    Set,
    Sort,
    action,
    always_eventually,
    constraint,
    fill,
    implies,
    invariant,
    leads_to,
    record,
    recursive,
    require,
    subsets,
    weakly_fair,
)  # fmt: skip


class Node(Sort): ...


class Key(Sort): ...


@record
class Block:
    digest: int
    parent: int
    height: int


class HashChain(Protocol):
    """Blocks name their parents by a digest of 31 bits."""

    blocks: Set[Block]
    tip: Map[Node, Block]

    def init(self) -> None:
        self.blocks = Set()
        self.tip = fill(Node, Block(1, 0, 0))

    @action
    def mine(self, a: Node, nonce: bool) -> None:
        require(len(self.blocks) < 7)
        tip = self.tip[a]
        digest = (tip.digest * 1103515245 + (12345 if nonce else 54321)) % 2147483648
        self.tip[a] = Block(digest, tip.digest, tip.height + 1)
        self.blocks.add(self.tip[a])

    @action
    def adopt(self, a: Node, b: Block) -> None:
        require(b in self.blocks)
        require(b.height > self.tip[a].height)
        self.tip[a] = b

    @invariant
    def linked(self) -> bool:
        return all(
            b.height == 1 or any(c.digest == b.parent for c in self.blocks) for b in self.blocks
        )


class Market(Protocol):
    """The product of three reserves never falls."""

    x: int
    y: int
    z: int
    trades: int

    def init(self) -> None:
        self.x = 1_100_000
        self.y = 1_100_000
        self.z = 600_000
        self.trades = 0

    @action
    def trade(self, amount: int, other: bool) -> None:
        require(amount in range(1, 4))
        require(self.trades < 9)
        product = self.x * self.y * self.z
        self.x += 10_000 * amount
        if other:
            self.y = product // (self.x * self.z) + 1
        else:
            self.z = product // (self.x * self.y) + 1
        self.trades += 1

    @invariant
    def solvent(self) -> bool:
        return self.x * self.y * self.z >= 726_000_000_000_000_000


class Clocks(Protocol):
    """Hybrid clocks in nanoseconds since 1970."""

    wall: Map[Node, int]
    stamp: Map[Node, tuple[int, int]]

    def init(self) -> None:
        self.wall = fill(Node, 1_700_000_000_000_000_000)
        self.stamp = fill(Node, (0, 0))

    @action
    def tick(self, a: Node) -> None:
        require(self.wall[a] < 1_700_000_006_000_000_000)
        self.wall[a] += 1_000_000_000

    @action
    def hear(self, a: Node, b: Node) -> None:
        time = max(self.wall[a], self.stamp[a][0], self.stamp[b][0])
        count = max((self.stamp[c][1] + 1 for c in (a, b) if self.stamp[c][0] == time), default=0)
        self.stamp[a] = (time, count)

    @constraint
    def few(self) -> bool:
        return all(self.stamp[a][1] < 4 for a in Node)

    @invariant
    def near(self) -> bool:
        return all(self.stamp[a][0] - max(self.wall[b] for b in Node) <= 0 for a in Node)


@record
class Version:
    writer: Node
    clock: frozenset[tuple[Node, int]]


class Siblings(Protocol):
    """A register that keeps concurrent versions: sets of records of sets of tuples."""

    held: Map[Node, frozenset[Version]]
    count: Map[Node, int]

    def init(self) -> None:
        self.held = fill(Node, frozenset())
        self.count = fill(Node, 0)

    @action
    def write(self, a: Node) -> None:
        require(self.count[a] < 2)
        self.count[a] += 1
        seen = frozenset(d for v in self.held[a] for d in v.clock)
        self.held[a] = frozenset({Version(a, seen | {(a, self.count[a])})})

    @action
    def merge(self, a: Node, b: Node) -> None:
        both = self.held[a] | self.held[b]
        self.held[a] = frozenset(v for v in both if not any(v.clock < w.clock for w in both))

    @invariant
    def concurrent(self) -> bool:
        return all(
            implies(v.writer == w.writer, v == w)
            for a in Node
            for v in self.held[a]
            for w in self.held[a]
        )


class Waits(Protocol):
    """Locks that are refused where waiting would close a circle."""

    owner: Map[Key, Node | None]
    wants: Map[Node, Key | None]

    def init(self) -> None:
        self.owner = fill(Key, None)
        self.wants = fill(Node, None)

    @recursive(depth=8)
    def leads(self, k: Key | None, a: Node) -> bool:
        if k is None:
            return False
        b = self.owner[k]
        return b is not None and (b == a or self.leads(self.wants[b], a))

    @action
    def ask(self, a: Node, k: Key) -> None:
        require(self.wants[a] is None and not self.leads(k, a))
        self.wants[a] = k

    @action
    def take(self, a: Node, k: Key) -> None:
        require(self.wants[a] == k and self.owner[k] is None)
        self.wants[a] = None
        self.owner[k] = a

    @invariant
    def no_circle(self) -> bool:
        return not any(self.leads(self.wants[a], a) for a in Node)


class Merges(Protocol):
    """Sorted runs, merged by recursion."""

    runs: tuple[tuple[int, ...], ...]

    def init(self) -> None:
        self.runs = ()

    @recursive(depth=10)
    def merged(self, a: tuple[int, ...], b: tuple[int, ...]) -> tuple[int, ...]:
        if not a or not b:
            return a + b
        if a[0] <= b[0]:
            return a[:1] + self.merged(a[1:], b)
        return b[:1] + self.merged(a, b[1:])

    @action
    def put(self, x: int) -> None:
        require(x in range(4))
        require(sum(len(r) for r in self.runs) < 7)
        self.runs = (*self.runs, (x,))

    @action
    def compact(self, i: int) -> None:
        require(i in range(len(self.runs) - 1))
        self.runs = (
            *self.runs[:i],
            self.merged(self.runs[i], self.runs[i + 1]),
            *self.runs[i + 2 :],
        )

    @invariant
    def in_order(self) -> bool:
        return all(r[i] <= r[i + 1] for r in self.runs for i in range(len(r) - 1))


class Ring(Protocol):
    """A token ring that stabilises from any state."""

    size = Const[int]()
    values: tuple[int, ...]

    def init(self, code: int) -> None:
        require(code in range(self.power(self.size)))
        self.values = tuple(code // self.power(i) % self.size for i in range(self.size))

    def power(self, k: int) -> int:
        made = 1
        for _ in range(k):
            made *= self.size
        return made

    def has_token(self, i: int) -> bool:
        return (self.values[i] == self.values[(i - 1) % self.size]) == (i == 0)

    @action
    def move(self, i: int) -> None:
        require(i in range(self.size))
        require(self.has_token(i))
        new = (self.values[0] + 1) % self.size if i == 0 else self.values[i - 1]
        self.values = (*self.values[:i], new, *self.values[i + 1 :])

    @always_eventually
    def one_token(self) -> bool:
        return sum(1 for i in range(self.size) if self.has_token(i)) == 1


class Queue(Protocol):
    """A lock that serves in the order of asking."""

    line: tuple[Node, ...]
    inside: frozenset[Node]

    def init(self) -> None:
        self.line = ()
        self.inside = frozenset()

    @action
    def ask(self, a: Node) -> None:
        require(a not in self.line)
        self.line = (*self.line, a)

    @action
    def enter(self, a: Node) -> None:
        require(self.line[:1] == (a,))
        self.inside |= {a}

    @action
    def leave(self, a: Node) -> None:
        require(a in self.inside)
        self.inside -= {a}
        self.line = self.line[1:]

    @leads_to
    def served(self, a: Node) -> tuple[bool, bool]:
        return a in self.line, a in self.inside


class Window(Protocol):
    """Go back N over bags, in a model that bounds its ints."""

    base: int
    got: tuple[int, ...]
    data: Bag[int]
    acks: Bag[int]

    def init(self) -> None:
        self.base = 0
        self.got = ()
        self.data = Bag()
        self.acks = Bag()

    @action
    def send(self, i: int) -> None:
        require(i in range(self.base, min(self.base + 3, 8)))
        require(len(self.data) < 4)
        self.data.add(i)

    @action
    def receive(self, i: int) -> None:
        require(i in self.data)
        require(len(self.acks) < 3)
        self.data.remove(i)
        if i == len(self.got):
            self.got = (*self.got, i)
        self.acks.add(len(self.got))

    @action
    def acknowledge(self, i: int) -> None:
        require(i in self.acks)
        self.acks.remove(i)
        self.base = max(self.base, i)

    @invariant
    def prefix(self) -> bool:
        return self.got == tuple(i for i in range(len(self.got)))


class Counter(Protocol):
    """A sequence number that wraps late: few states in each of many levels."""

    sent: int
    seen: int

    def init(self) -> None:
        self.sent = 0
        self.seen = 0

    @action
    def send(self) -> None:
        require((self.sent - self.seen) % 65536 < 8)
        self.sent = (self.sent + 1) % 65536

    @action
    def see(self) -> None:
        require(self.seen != self.sent)
        self.seen = (self.seen + 1) % 65536


@record
class Transaction:
    start: int
    reads: frozenset[Key]
    writes: frozenset[Key]


class Snapshots(Protocol):
    """The first to commit wins."""

    running: Map[Node, Transaction | None]
    history: tuple[Transaction, ...]

    def init(self) -> None:
        self.running = fill(Node, None)
        self.history = ()

    @action
    def begin(self, a: Node, reads: frozenset[Key]) -> None:
        require(reads in subsets(frozenset(Key)))
        require(self.running[a] is None and len(self.history) < 2)
        self.running[a] = Transaction(len(self.history), reads, frozenset())

    @action
    def write(self, a: Node, k: Key) -> None:
        mine = self.running[a]
        if mine is not None and k in mine.reads:
            self.running[a] = replace(mine, writes=mine.writes | {k})

    @action
    def end(self, a: Node) -> None:
        mine = self.running[a]
        if mine is not None and all(not t.writes & mine.writes for t in self.history[mine.start :]):
            self.history = (*self.history, mine)
        self.running[a] = None


class Crowd(Protocol):
    """A token among very many nodes, each with a table of the others."""

    heard: Map[tuple[Node, Node], bool]
    holder: Node
    hops: int

    def init(self, a: Node) -> None:
        self.heard = Map({(b, c): False for b in Node for c in Node})
        self.holder = a
        self.hops = 0

    @action
    def hand(self, b: Node) -> None:
        require(self.hops < 3)
        self.heard[b, self.holder] = True
        self.holder = b
        self.hops += 1

    @invariant
    def counted(self) -> bool:
        return sum(1 for a in Node for b in Node if self.heard[a, b]) <= self.hops


class Journal(Protocol):
    """A log and a set that grow long."""

    log: tuple[int, ...]
    applied: frozenset[int]

    def init(self) -> None:
        self.log = ()
        self.applied = frozenset()

    @action
    def append(self) -> None:
        require(len(self.log) < 400)
        self.log = (*self.log, len(self.log))

    @action
    def apply(self) -> None:
        require(len(self.applied) < len(self.log))
        self.applied |= {self.log[len(self.applied)]}

    @invariant
    def nothing_invented(self) -> bool:
        return self.applied <= frozenset(x for x in self.log)


class Bank(Protocol):
    """Any amount may be moved."""

    balance: Map[Node, int]

    def init(self) -> None:
        self.balance = fill(Node, 100)

    @action
    def pay(self, a: Node, b: Node, amount: int) -> None:
        require(amount in range(1, self.balance[a] + 1))
        self.balance[a] -= amount
        self.balance[b] += amount

    @invariant
    def plausible(self) -> bool:
        return all(self.balance[a] in frozenset(x for x in range(5000)) for a in Node)


def model(protocol, sizes=None, **more):
    return Model(
        name=protocol.__name__, protocol=protocol, sizes=sizes or {}, deadlock=False, **more
    )


MODELS = [
    model(HashChain, {Node: 3}),
    model(Market),
    model(Clocks, {Node: 3}),
    model(Siblings, {Node: 3}),
    model(Waits, {Node: 5, Key: 4}),
    model(Merges),
    model(Ring, constants={"size": 6}, fairness=[weakly_fair(Ring.move)]),
    model(Queue, {Node: 8}, fairness=[weakly_fair(Queue.enter, Queue.leave, each="a")]),
    model(Window, integers=(0, 8), lengths=8),
    model(Counter),
    model(Snapshots, {Node: 3, Key: 2}),
    model(Crowd, {Node: 24}),
    model(Journal),
    model(Bank, {Node: 3}),
]
