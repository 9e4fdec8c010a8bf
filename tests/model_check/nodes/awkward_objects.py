"""Classes and field types for generated nodes, with state that a comparison by == would miss."""

import threading
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field
from enum import IntEnum
from functools import partial
from typing import NamedTuple

from ballotproof import Sort

__all__ = [
    "LIMITS", "Abort", "Box", "Commit", "Counter", "Doubled", "Engine", "High", "Id", "Key", "Link",
    "Low", "Note", "OrderedDict", "Slot", "defaultdict", "deque", "field", "make_counter",
]  # fmt: skip

LIMITS = {"most": [2]}
Low, High = IntEnum("Low", "A B"), IntEnum("High", "A B")


class Id(Sort): ...


class Commit(NamedTuple):
    n: int


class Abort(NamedTuple):
    n: int


@dataclass
class Slot:
    items: list[int] = field(default_factory=list)
    seen: int = field(default=0, init=False, compare=False)


@dataclass(frozen=True)
class Doubled:
    n: int

    def __post_init__(self):
        object.__setattr__(self, "n", 2 * self.n)


@dataclass
class Note:
    size: Doubled
    rows: list[list[int]]


class Box:
    __slots__ = ("item",)


class Key:
    def __init__(self, name):
        self.name, self.hits = name, 0

    def __hash__(self):
        return hash(self.name)

    def __eq__(self, other):
        return self.name == other.name


class Link:
    def __init__(self, after=None):
        self.n, self.after = 0, after or self


class Engine:
    def __init__(self):
        self.log, self.lock, self.limits = [], threading.RLock(), LIMITS
        self.emit = self.log.append
        self.handlers = [self.add, lambda n: self.add(n + 1), partial(self.log.insert, 0)]

    def add(self, n):
        with self.lock:
            self.log.append(min(n, *self.limits["most"]))

    def __getstate__(self):
        return {}


def make_counter():
    total = 0

    def add(n):
        nonlocal total
        total += n
        return total

    return add


# For each type: a default, an expression that shows the field X, and statements with a number n.
STORABLE = [
    ("list[int]", "[]", "X", "X.append(n)", "X = X[-1:]", "del X[:1]", "X.sort()"),
    ("list[list[int]]", "[[]]", "X", "X.append(X[0])", "X[-1].append(n)", "X = [[n]] * 2",
     "X = rows", "rows = X", "X.reverse()"),
    ("dict[int, int]", "{}", "X", "X[n] = 0", "X[n] = X.pop(n, 1)", "X.pop(n, 0)"),
    ("dict[int, list[int]]", "{}", "X", "X = dict.fromkeys((0, n), [])",
     "X.setdefault(n, []).append(n)", "X[n] = rows[0]"),
    ("Counter[int]", "Counter()", "X.most_common()", "X[n] += 1", "X[n] = 0"),
    ("list[Commit | Abort]", "[]", "X", "X = [Commit(n)]", "X = [Abort(n)]", "X.append(Abort(0))"),
    ("list[Slot]", "[Slot()]", "X", "X.append(X[0])", "X[0].seen += n", "X[-1].items.append(n)",
     "X.append(Slot(X[0].items))"),
    ("Doubled", "Doubled(1)", "X", "X = Doubled(n)"),
    ("set[int]", "set()", "sorted(X)", "X.add(n)", "X -= {n}", "X = X | {n}"),
]  # fmt: skip
VOLATILE = [
    ("object", "(0,)", "X", "X = (n,)", "X = (bool(n),)", "X = (n * -1.0,)", "X = (float(n),)",
     "X = (Low.A,)", "X = (High.A,)"),
    ("dict[int, list[int]]", "defaultdict(list)", "[*X.items()]", "X[n].append(n)", "X[n] = X[0]"),
    ("OrderedDict", "OrderedDict({0: 0, 1: 0, 2: 0})", "[*X]", "X.move_to_end(n)"),
    ("deque[int]", "deque()", "[*X]", "X = deque(X, 2)", "X.append(n)", "X.rotate()"),
    ("Engine", "Engine()", "X.log", "X.emit(n)", "X.handlers[n](n)", "X = Engine()", "X.log = []",
     "X.emit = self.note"),
    ("object", "field(default_factory=make_counter)", "X(0)", "X(n)", "X = make_counter()"),
    ("Link", "Link()", "(X.n, X.after.n)", "X = Link(X)", "X.after.after.n += n",
     "X.after.after = X"),
    ("Box", "Box()", "getattr(X, 'item', 0)", "X.item = rows", "X = Box()", "X.item = n"),
    ("set", "set()", "sorted((k.name, k.hits) for k in X)", "X.add(Key(n))",
     "for k in X: k.hits += n"),
    ("list", "[]", "len(X)", "X.append(lambda: self.note(n))", "if X: X.pop(0)()"),
    ("bytearray", "bytearray()", "X", "X.append(n)", "X.reverse()"),
]  # fmt: skip
