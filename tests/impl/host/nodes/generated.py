"""Random node classes, whose handlers use every kind of field, effect and in-place change."""

from random import Random

HEAD = """
import heapq
from collections import Counter, deque
from dataclasses import dataclass, field
from enum import Enum
from typing import Literal, NamedTuple
from ballotproof import *
from ballotproof import Cluster, Node

class {sort}: ...
Id = {name}
class Role(Enum):
    FOLLOWER = 1
    LEADER = 2
class Ballot(NamedTuple):
    round: int
    leader: {name}
@record
class Entry:
    term: int
    by: {name} | None = None
@dataclass
class Slot:
    count: int = 0
    votes: set[{name}] = field(default_factory=set)
    history: list[int] = field(default_factory=list)
@record
class Sealed:
    term: int
    items: list[int]
@record
class Note:
    hops: int
    number: int
    who: {name}
@record
class Copy:
    hops: int
    value: {payload}
"""

SORTS = [
    ("Server", "Server(TotalOrder)"),
    ("Server", "Server(Sort)"),
    ("Peer", "Peer(TotalOrder)"),
    ("Peer", 'Peer(Sort, prefix="s")'),
    ("Peer", "Peer(Sort)"),
]

# For each type: its default, and statements on the field X, given a number n and a node who.
KINDS = {
    "int": ("0", "X += n", "X = n"),
    "bytes": ("b''", "X = bytes([n * 60 % 256])"),
    "Literal['a', 'is']": ("'a'", "X = 'is'", "X = 'a'"),
    "Role": ("Role.FOLLOWER", "X = Role.LEADER", "X = Role.FOLLOWER"),
    "Id | None": ("None", "X = who", "X = None", "X = self.me"),
    "Ballot | None": ("None", "X = Ballot(n, who)", "X = None"),
    "Entry | Note": ("Entry(0)", "X = Entry(n, who)", "X = Note(0, n, who)"),
    "frozenset[Id]": ("frozenset()", "X |= {who}", "X -= {who}"),
    "tuple[Entry, ...]": ("()", "X += (Entry(n, who),)", "X = X[:n] + (Entry(n),)", "X = X[1:]"),
    "tuple[int, list[int]]": ("(0, [])", "X[1].append(n)", "X = (n, X[1])"),
    "list[int]": (
        "[]", "X.append(n)", "X += [n, n]", "X.insert(n - 2, n)", "X.sort()", "X.reverse()",
        "del X[n:]", "X[1:2] = [n, 7]", "del X[::2]", "X = X[:n] + [n]", "if X: X.pop()",
        "if X: X[-1] = n", "if n in X: X.remove(n)", "X.clear()", "X = X[1:] + [n]",
    ),
    "list[int] | None": ("None", "X = [n]", "X = None", "if X is not None: X.append(n)"),
    "deque[Id]": (
        "deque()", "X.append(who)", "X.appendleft(who)", "if X: X.popleft()", "X.rotate(n)",
        "X.extendleft(Id)", "if X: X[0] = who", "if len(X) > 2: del X[1]",
    ),
    "set[tuple[Id, int]]": (
        "set()", "X.add((who, n))", "X.discard((who, n))", "X |= {(x, n) for x in Id}",
        "X ^= {(who, n)}", "X &= {(who, 1), (who, 2)}", "X.update((x, 0) for x in Id)",
        "X.difference_update([(who, 0)])", "if len(X) == 1: X.pop()", "X = {(who, n)}",
    ),
    "Set[Id]": ("Set()", "X.add(who)", "X.discard(who)"),
    "Map[Id, list[int]]": (
        "field(default_factory=lambda: Map({x: [] for x in Id}))",
        "X[who].append(n)", "X[who] = [n]",
    ),
    "Counter[Id]": (
        "Counter()", "X[who] += n", "X.update([who])", "X.update({who: 2})", "del X[who]",
    ),
    "dict[str, Id]": (
        "{}", "X['is' * n] = who", "X.pop('is', None)", "X = {**X, 'k': who}", "X.update(a=who)",
        "X |= {'b': who}", "X.clear()", "if len(X) == 1: X.popitem()",
    ),
    "dict[Ballot, list[int]]": (
        "{}", "X.setdefault(Ballot(n % 2, who), []).append(n)", "X.pop(Ballot(0, who), None)",
        "X[Ballot(1, who)] = X.get(Ballot(0, who), [n])", "for x in X.values(): x.append(n)",
        "X = {k: x for k, x in X.items() if k.round}",
    ),
    "Slot": ("Slot()", "X.count += 1", "X.votes.add(who)", "X.history = [n]",
             "X = Slot(n, X.votes)"),
    "Sealed": ("Sealed(0, [])", "X.items.append(n)", "X = Sealed(n, X.items)"),
    "list[Slot]": (
        "[]", "X.append(Slot(n))", "X.insert(0, Slot(n))", "if X: X[n % len(X)].votes.add(who)",
        "if X: X[-1].history.append(n)", "if X: X.append(X[0])", "if X: X.pop(0)", "X.reverse()",
        "X = X[:n] + [Slot(n)]", "if X: X[0] = X[-1]", "for slot in X: slot.count += 1",
    ),
    "deque[list[int]]": ("deque()", "X.append([n])", "if X: X.popleft()", "if X: X[-1].append(n)"),
    "dict[Id, Slot]": ("{}", "X.setdefault(who, Slot()).history.append(n)", "X.pop(who, None)"),
}  # fmt: skip

BYPASSES = ("heapq.heappush(X, n)", "heapq.heapify(X)", "list.append(X, n)")


def generate(seed):
    """Return the text of a file with the node class `Random` and its cluster `Randoms`."""
    chance = Random(seed)
    name, sort = chance.choice(SORTS)
    kinds = chance.sample([*KINDS], 3)
    fields = {f"self.f{i}": x for i, x in enumerate([*kinds, *chance.choices(kinds, k=2)])}
    changes = {x: KINDS[x][1:] + BYPASSES * (x == "list[int]" and seed % 3 == 0) for x in kinds}
    first = fields["self.f0"]

    def statement(may_refuse):
        field, dice = chance.choice([*fields]), chance.random()
        twin = chance.choice([x for x in fields if fields[x] == fields[field]])
        if dice < 0.62:
            return chance.choice(changes[fields[field]]).replace("X", field)
        if dice < 0.7:
            return chance.choice([f"{field} = {twin}", f"{field}, {twin} = {twin}, {field}"])
        if dice < 0.78 and may_refuse:
            return f"require({chance.choice(['n != 1', 'who != self.me', f'{field} == {twin}'])})"
        return chance.choice([
            "if hops: self.send(who, Note(hops - 1, n + 1, self.me))",
            "if hops: self.broadcast(Note(hops - 1, n, who))",
            "if hops: self.send(who, Copy(hops - 1, deepcopy(self.f0)))",
            "self.set_timer(Role.LEADER, 10**8)",
            "self.set_timer(Role.FOLLOWER, 10**8)",
            "self.cancel_timer(Role.LEADER)",
            "self.output(Ballot(n, who))",
        ])  # fmt: skip

    def body(start, *, may_refuse=True):
        lines = [*start, *(statement(may_refuse) for _ in range(chance.randint(1, 7)))]
        return "".join(f"        {x}\n" for x in lines)

    text = "from copy import deepcopy" + HEAD.format(
        name=name, sort=sort, payload=first.replace("Id", name)
    )
    text += "class Random(Node[Id, Note | Copy, Ballot]):\n"
    for field, kind in fields.items():
        marked = f"Durable[{kind}]" if chance.random() < 0.7 else kind
        text += f"    {field.removeprefix('self.')}: {marked} = {KINDS[kind][0]}\n"
    text += "    def on_request(self, request: Note) -> None:\n"
    text += body(["hops, n, who = request.hops, request.number, request.who"])
    text += "    def on_message(self, sender: Id, message: Note | Copy) -> None:\n"
    text += body([
        "hops, n, who = message.hops, 2, sender",
        "if isinstance(message, Note): n, who = message.number % 4, message.who",
        "else: self.f0 = message.value",
    ])  # fmt: skip
    text += "    def on_timeout(self, timer: Role) -> None:\n"
    text += body(["hops, n, who = 1, timer.value, self.me"])
    if chance.random() < 0.5:
        text += "    def on_start(self) -> None:\n"
        text += body(["hops, n, who = 1, 3, self.me"], may_refuse=False)
    return text + (
        "class Randoms(Cluster[Random]):\n"
        "    def requests(self, node: Id) -> frozenset[Note]:\n"
        "        return frozenset(Note(2, n, who) for n in range(4) for who in Id)\n"
    )
