"""Statements that count, select and look up, and the specification around them."""

from textwrap import indent

TEXT = """
from ballotproof.spec.lang import *

class Node(Sort): ...
class Value(Sort): ...
class Rank(TotalOrder): ...

@record
class Vote:
    sender: Node
    term: int
    value: Value

@record
class Report:
    term: int
    values: tuple[Value, ...]

class Idioms(Protocol):
    f = Const[int]()
    faulty = Const[frozenset[Node]]()
    weight = Const[Map[Node, int]]()
    sent: Set[Vote]
    group: frozenset[Node]
    acks: Map[Node, frozenset[Node]]
    term: Map[Node, int]
    heard: dict[Node, Value]
    tally: dict[int, frozenset[Node]]
    ages: dict[tuple[Node, Value], int]
    log: tuple[Vote, ...]
    best: Vote | None
    number: int
    flag: bool
FIELDS
    @assumption
    def resilience(self) -> bool:
        n = len(Node)
        return n > 3 * self.f and len(self.faulty) <= self.f

    @assumption
    def weights(self) -> bool:
        return all(self.weight[b] >= 0 for b in Node)

    def init(self) -> None:
        self.sent = Set()
        self.group = frozenset()
        self.acks = fill(Node, frozenset())
        self.term = fill(Node, 0)
        self.heard = {}
        self.tally = {}
        self.ages = {}
        self.log = ()
        self.best = None
        self.number = 0
        self.flag = False
STARTS
    def is_enough(self, count: int) -> bool:
        return count >= len(Node) - self.f

    def latest(self) -> Vote | None:
        best: Vote | None = None
        for m in self.log:
            if best is None or m.term >= best.term:
                best = m
        return best

    def position(self, v: Value) -> int:
        for i, m in enumerate(self.log):
            if m.value == v:
                return i
        return -1

    @action
    def step(self, a: Node, v: ValueMORE) -> None:
BODY

    @invariant
    def claim(self) -> bool:
        return self.number >= 0

CONSTANTS = {"f": 1, "faulty": {2}, "weight": {1: 2, 2: 0, 3: 1, 4: 1}}
SMALL = Model(name="small", protocol=Idioms, sizes={Node: 4, Value: 2RANKS}, constants=CONSTANTS)
PROOFS = [Proof(name="idioms", protocol=Idioms, of=Idioms, instances=[SMALL])]
"""
ACCEPTED = """
? self.is_enough(len(self.acks[a]))
? self.is_enough(len(self.heard))
? len(self.acks[a]) + 1 > len(Node) // 2
? len([b for b in self.group if b != a]) + 1 > len(Node) / 2
? len(self.acks[a]) == self.f + 1
? len(self.acks[a]) >= 5 * self.f or len(self.group) < 1 - self.f
? len(self.group) > 2 * ((len(Node) - 1) // 3)
? len(self.group) > (self.f if self.flag else len(Node) // 2)
? len(self.group) // 2 >= self.f
? len(self.group - self.faulty) + len(self.faulty) >= len(Node) - self.f
peers = {b for b in Node if b != a}; ? len(self.group) > (len(peers) + 1) // 2
k = len(self.group); self.group = frozenset(); ? 2 * k > len(Node)
? sum(x == v for x in self.heard.values()) > self.f
votes = [m for m in self.sent if m.value == v]; ? len(votes) > self.f
? len({m.sender for m in self.sent if m.value == v}) > self.f
? 2 * sum(self.weight[b] for b in self.group) > sum(self.weight.values())
? sum(self.weight[b] if b in self.group else 0 for b in Node) >= 2
? 2 * len(self.group & self.acks[a]) > len(self.group)
? 2 * len(self.group & self.acks[a]) < len(self.group)
? 3 * sum(1 for b in self.group if self.term[b] > 0) > 2 * len(self.group)
? len(self.acks[a]) > len(self.group) // 2
require(s in subsets(self.group)); require(len(s) > self.f); self.acks[a] = s
? any(len(q) > self.f and q <= self.acks[a] for q in subsets(Node))
xs = [self.term[b] for b in self.group]; ? len(xs) == len(set(xs))
xs = [m.sender for m in self.log if m.term > 0]; ? len(set(xs)) < len(xs)
xs = [self.term[b] for b in self.group | {a}]; ? len(xs) == len(set(xs))
? len(set(self.log)) != len(self.log)
? len({m.sender for m in self.sent}) == len(self.sent)
? len(set(self.heard.values())) == len(self.heard)
? len([m for m in self.log if m.value == v]) <= 1
? all(w == v for w in Value for b in self.group for m in self.log if m.value == w and m.sender == b)
? self.heard.get(a) == v
self.heard[a] = v; ? all(self.heard[b] == v for b in self.heard)
self.tally[self.number] = self.tally.get(self.number, frozenset()) | {a}
self.ages[a, v] = self.ages.get((a, v), 0) + 1
require(a in self.heard); del self.heard[a]
? self.is_enough(len(self.tally.get(1, frozenset())))
d = {b: x for b, x in self.heard.items() if b in self.group}; ? d.get(a) == v
items = set(self.heard.items()) | {(a, v)}; ? self.is_enough(len(items))
self.best = max(self.sent, key=lambda m: m.term, default=None)
best = max(self.sent, key=lambda m: m.term, default=None); self.best = best
self.best = max(self.log, key=lambda m: m.term, default=None)
self.best = self.latest()
self.number = max((self.term[b], self.weight[b]) for b in Node)[1]
require(len(self.sent) == 1); self.best = the(self.sent)
self.number = min([self.number] + sorted([self.term[b] for b in self.group]))
self.log = tuple(Vote(a, m.term, v) for m in self.log)
self.best = next((m for m in self.log if m.value == v), None)
k = 0; for b in Node:;   if b in self.group:;     k += 1; ? self.is_enough(k)
k = 1; for b in self.group:;   k = max(k, self.term[b]); self.number = k
k = 1; w = v; for m in self.log:;   if m.term > k:;     k = m.term;     w = m.value; ? w == v
self.number = sorted(self.term.values())[(len(Node) - 1) // 2]
xs = sorted((self.term[b] for b in Node), reverse=True); self.number = xs[len(xs) // 2]
self.number = sorted([self.term[b] for b in self.group], reverse=True)[self.f]
self.number = min(sorted((self.term[b] for b in Node), reverse=True)[: len(Node) // 2 + 1])
xs = sorted(self.term.values()); self.number = min(xs[self.f :]) + 2 * max(xs[self.f : 3])
for b in self.group:;   if b != a:;     self.heard[b] = v
for m in self.log:;   if m.term > self.number:;     self.number = m.term;     break
for i in range(len(self.log), 0, -1):;   if self.log[i - 1].term:;     self.number = i;     break
self.number = self.position(v)
xs = [m.value for m in self.sent if m.term == 1]; ? sum(1 for x in xs if x == v) >= self.f
? len({self.term[b] for b in Node}) == len(Node)
ok = True; for b in self.group:;   if self.term[b] > 1:;     ok = False; ? ok
self.maybe = min((r for r in Rank if r > self.rank), default=None)
self.maybe = max((r for r in Rank if r < self.rank), default=self.maybe)
k = max((m.term for m in self.log), default=None); ? k is None or k > 1
best = max(self.reports.values(), key=lambda r: (r.term, len(r.values))); self.values = best.values
x = min(self.reports.values(), key=lambda r: r.term, default=None); ? not x or v in x.values
self.values = the(r.values for r in self.reports.values() if r.term > 0)
self.rank = sorted(Rank)[self.number % len(Rank)]
self.rank = sorted(Rank, reverse=True)[self.number % len(Rank)]
order = list(Rank); self.rank = order[(self.number + 1) % len(order)]
self.rank = tuple(Rank)[-1]
k = 1; for i in range(1, self.number):;   k += 2; self.number = k
self.group = the(x for x in subsets(self.group) if x == self.group - {a})
self.group = the(self.acks[b] for b in self.group if self.term[b] > 1)
self.number = self.number // self.term[a] + (self.number - 3) % self.term[a]
self.number = (self.number - 2) // (-1 - self.f) + self.number % (-1 - self.f)
yes = [b for b, x in self.heard.items() if x == v]; ? 2 * (len(self.heard) - len(yes)) >= len(Node)
self.group |= {a}; ? len(self.group) - len(self.group & self.acks[a]) > self.f
? len(self.group - self.acks[a]) + len(self.acks[a]) >= len(Node) - self.f
? len(self.group) - len(self.acks[a]) > self.f
? len(self.group) + len(self.acks[a]) == len(Node)
self.group -= {a}; ? len(self.group) > len(self.heard) + self.number
? sum(self.term[b] for b in Node) > 2
self.term[a] += 2; self.number = sum(self.term.values())
self.group |= {a}; self.number = sum(self.term[b] - 1 for b in self.group if self.flag or b != a)
self.stock[a] = self.stock.get(a, 0) + 1; self.number = sum(self.stock.values())
if self.flag:;   self.stock.pop(a, 0); self.number = sum(2 * k for b, k in self.stock.items())
self.number = sum(m.term for m in self.log if m.value == v)
self.number = sum(self.term[c] for b in self.group for c in self.acks[b] | {a})
self.number = sum(k for k in self.tally) + sum(self.number for x in (True, False) if x)
self.number = sum(self.number for r in Rank if r != self.rank)
"""
RARE_FIELDS = {
    "rank": ("Rank", "Rank.first()"),
    "maybe": ("Rank | None", "None"),
    "reports": ("dict[Node, Report]", "{}"),
    "values": ("tuple[Value, ...]", "()"),
    "stock": ("dict[Node, int]", "{}"),
}
"""The type and first value of the fields that are declared only where a statement uses them."""
REFUSED = {
    "self.log = tuple(m for m in self.log if m.term > 0)": "a parameter of the action",
    "k = 0; for m in self.log:;   d = self.term[m.sender];   if m.term - d > k - d:;"
    "     k = m.term; self.number = k": "make it a parameter",
    "self.number = len(self.group)": "keep the set",
    "? len(self.group) > self.number": "compare one count with constants",
    "? sum(m.term for m in self.sent) > 2": "sum over a sort",
    "? sum(self.weight[b] - 1 for b in self.group) > 2": "add an @assumption",
    "self.best = [m for m in self.log if m.term > 0][1]": "a parameter of the action",
    "k = 0; for m in self.log:;   k = 2 * k + m.term; self.number = k": "make it a parameter",
}


def write_statement(statement):
    body = indent(statement.replace("; ", "\n").replace("?", "self.flag ="), " " * 8)
    more = ", s: frozenset[Node]" * ("(s in" in body)
    rare = [(x, *y) for x, y in RARE_FIELDS.items() if f"self.{x}" in body]
    text = TEXT.replace("BODY", body).replace("MORE", more)
    text = text.replace("FIELDS", "".join(f"    {x}: {y}\n" for x, y, _ in rare))
    text = text.replace("STARTS", "".join(f"        self.{x} = {y}\n" for x, _, y in rare))
    return text.replace("RANKS", ", Rank: 3" * ("Rank" in body))
