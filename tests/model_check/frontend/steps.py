"""Bodies of one action: some that the front end accepts, and some close to them."""

import textwrap

PROTOCOL = """
from __future__ import annotations

from enum import Enum

from ballotproof.spec.lang import *


class Server(Sort): ...


class Term(TotalOrder): ...


class Role(Enum):
    A = 0
    B = 1


@record
class Ping:
    source: Server
    term: Term


@record
class Pong:
    source: Server
    vote: Ping | None


class Steps(Protocol):
    term: Map[Server, Term | None]
    count: Map[tuple[Server, Server], int]
    sent: Set[Ping | Pong]
    bag: Bag[Ping]
    log: tuple[Term, ...]
    one: Server | None
    n: int
    group: frozenset[Server]

    def init(self) -> None:
        self.term = fill(Server, None)
        self.count = fill((Server, Server), 0)
        self.sent = Set()
        self.bag = Bag()
        self.log = ()
        self.one = None
        self.n = 0
        self.group = frozenset()

    def effect(self, s: Server) -> None:
        self.one = s

    @action
    def step(self, s: Server, t: Term, r: Role) -> None:
BODY

    @action
    def send(self, s: Server, t: Term) -> None:
        require(len(self.sent) < 2)
        self.sent.add(Ping(s, t))
        self.bag.add(Ping(s, t))


MODELS = [Model(name="2 servers", protocol=Steps, sizes={Server: 2, Term: 2})]
"""

ACCEPTED = """
for x in Server: self.term[x] = t
for x in Server: self.term[s] = t
for x in Server: self.n = 1
for x in Server: self.group |= {x}
for x in Server: self.group -= {x}
for x in Server: self.log = (*self.log, t)
x = 1$for x in Server: pass
for m in self.sent: self.n += 1$self.n = 0
for m in self.sent.of(Ping): self.count[m.source, s] += 1$self.count[s, s] = 0
for m in self.bag: self.bag.remove(m)
for x, y in frozenset((a, b) for a in Server for b in Server): self.count[x, y] = 1
for x in Term: self.log = (*self.log, x)$self.log = self.log[:1]
y = 0$for i in range(3): y += i$self.n = y
x = max((m.term for m in self.sent.of(Ping)), default=None)$self.term[s] = x
self.log = tuple(Term)$self.log = ()
x = (t, t)$self.log = x$self.log = ()
self.group = frozenset() | {s}
require(s in () or s in frozenset({s}))
require(self.log == (t,) or self.log == ())
require(self.term[s] in (t, None))
require(self.one in self.group or self.one is None)
require(all(not isinstance(m, Pong) or isinstance(m, Ping) for m in self.sent))
x: int$x = 1$self.n = x
match self.one:$  case None: x = s$  case y: x = y$self.one = x
match r:$  case Role.A: x = 1$  case Role.B: x = 2$self.n = x
self.count = Map({(x, y): 1 for y in Server for x in Server})
if self.one is not None:$  self.one = None$require(self.one is None)
require(self.one is None)$self.effect(s)$require(self.one == s)
""".strip().split("\n")

NEAR_MISSES = """
for x in Server:$  y = x$  self.one = y
for x in Server: self.term[s] = self.term[x]
for x in Server:$  self.count[x, s] = 1$  self.count[s, x] = 2
for x in Server: self.count[x, s] = self.count[s, s] + 1
for x in Server: self.count[s, s] += self.count[x, s]
for x in Server:$  self.sent.add(Ping(x, t))$  self.n += len(self.sent)
for x in Server: self.effect(x)
for x in Server: self.log = (*self.log, self.term[x])
for x in Server: y = x$self.one = y
for x in Server: pass$self.one = x
require(r == Role.A)$Role = r
y: Server | None = s$match self.one:$  case y if self.n == 0: pass$  case _: pass$self.one = y
for s in Server: self.term[s] = t
x = 1$for x in Server: pass$self.n = x
match self.one:$  case s: self.n = 1
x = self.sent$self.sent.add(Ping(s, t))
x = self.term$self.term[s] = t
require(len(self.sent | frozenset()) > 0)
require(self.sent == frozenset())
require(None in self.sent)
self.log = self.log[: self.one]
self.n = None
self.group = {s}
require(self.group == Server)
""".strip().split("\n")
"""A dollar ends a line."""


def write_step(body):
    return PROTOCOL.replace("BODY", textwrap.indent(body.replace("$", "\n"), " " * 8))
