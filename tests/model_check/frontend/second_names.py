"""Programs in which an object has two names, or the translation copies, merges or retypes it."""

from ...agree.aliasing_programs import KINDS, write_module
from .idioms import NODE_OBJECT, Idiom

OBJECTS = Idiom(
    top=f"from collections import deque\n{NODE_OBJECT}\n@dataclass\nclass One:\n    x: int",
    fields="s: S\nxs: list[S]\none: One",
    init="self.s = S()\nself.xs = [S(), S()]\nself.one = One(0)",
    methods="def grow(self, s: S) -> None:\n    s.term += 1",
)
REPLACED = "s = self.s\nif self.n:\n    self.s = S(5)\n"
LIST_REPLACED = "xs = self.xs\nif self.n:\n    self.xs = [S(5)]\n"

CHANGES = {
    "second name": REPLACED + "t = s\nself.n += t.term",
    "name for a part": REPLACED + "log = s.log\nlog.append(1)",
    "argument": REPLACED + "self.grow(s)",
    "changing loop": LIST_REPLACED + "for s in xs:\n    s.term += 1",
    "clear": LIST_REPLACED + "xs.clear()",
    "only field": "one = self.one\nif self.n:\n    self.one = One(5)\none.x = 1",
    "result of union": "x = {1}.union({2})\ny = x\nx |= {3}\nself.n = len(y)",
    "assignment expression": "x = (y := {1})\nx |= {3}\nself.n = len(y)",
    "its target": "x = (y := {1})\ny |= {3}\nself.n = len(x)",
    "its method": "x = (y := {1})\nx.add(3)\nself.n = len(y)",
    "iterated set": "x = {1}\nfor k in x:\n    x |= {3}",
    "iterated alias": "x = {1}\ny = x\nfor k in y:\n    x -= {1}",
    "inner break": "x = {1}\nfor k in x:\n    for j in range(1):\n        x |= {3}\n        break",
    "set in a set": "self.n = len({{1}.union({2})})",
    "unpacked set": "x = {1}\ny, z = x, 0\nx |= {3}\nself.n = len(y)",
    "set or frozenset": "x = frozenset({1})\nif self.n:\n    x = {1}\n"
    "y: set[int] = x | {2}\ny.add(3)",
    "dict for a Map": "self.acked = dict.fromkeys(Node, 2)",
}

HARMLESS_CHANGES = {
    "name made in time": "s = self.s\nlog = s.log\nlog.append(1)\nself.grow(s)\nself.s = S(s.term)",
    "clear in time": "xs = self.xs\nxs.clear()\nxs.append(S())",
    "loop that ends": "x = {1}\nfor k in x:\n    if k == self.n:\n        x |= {3}\n        break",
    "loop over a copy": "x = {1}\nfor k in frozenset(x):\n    x |= {3}\nrequire(len(x) == 2)",
    "unpacked sets": "x, y = {1}, {2}\nx |= y\nrequire(len(y) == 1)",
    "stored union": "x = {1}\nx |= {2}\ny: set[int] = x | {3}\ny.add(4)\nrequire(len(x) == 2)",
    "sum of deques": "x = deque([1])\ny = x + x\ny.append(2)\nrequire(len(y) == len(x) + 2)",
    "new set": "x = {1}\ny = x.union({2})\ny |= {3}\nrequire(len(x) == 1)",
}

LIST = KINDS[0]
FROZENSETS = "(frozenset({1}), frozenset({3}))"
KEYED = "d = {frozenset({1}): 4, frozenset({2}): 5}\n"

LOST_IDENTITIES = {
    "a search loop copies the sequence": "for j in range(2):\n"
    "    if any(self.sneak(v) == len(v) + 6 for i, v in enumerate([[j]])):\n"
    "        self.out = 5\n        break",
    "a comprehension hides a set": "x = {1}\n"
    f"ys: list[set[int]] = [x | {{2}} for x in {FROZENSETS}]\nys[0].add(4)",
    "a loop hides a set": f"for j in range(1):\n    for x in {FROZENSETS}:\n"
    "        y: set[int] = x | {2}\n        y.add(4)\n    x = {1}",
    "frozen on one path": KEYED + "x = {1}\nif c:\n    x = frozenset(x)\nself.out = d[x]",
    "frozen in the first iteration": KEYED + "x = {1}\nx = frozenset(x)\n"
    "for j in range(2):\n    self.out = d[x]\n    x = {2}",
    "its alias in a later iteration": KEYED + "x = {1}\nx = frozenset(x)\ny = x\n"
    "for j in range(3):\n    self.out = d[y]\n    y = x\n    x = {2}",
    "a set again": KEYED + "x = {1}\nx = frozenset(x)\nx = {2} & x\nself.out = d[x]",
    "a declared set that is one": "x: set[int] = frozenset()\nx = {1}\ny = x\nx |= {2}\n"
    "self.out = len(y)",
}
KEPT_IDENTITIES = {
    "one name twice": "x, x = 2, 3\nself.out = x",
    "one name twice, from a pair": "pair = 2, 3\nx, x = pair\nself.out = x",
    "an unused name twice": "_, _, x = 1, 2, 3\nself.out = x",
    "frozen later": KEYED + "x = {1}\nx = frozenset(x)\nself.out = d[x]",
    "frozen on both paths": KEYED + "x = {1}\nif c:\n    x = frozenset(x)\nelse:\n"
    "    x = frozenset({2})\nself.out = d[x]",
    "frozen with an alias": "x = {1}\ny = x\nx = frozenset(x)\nx |= {2}\nself.out = len(y) + 1",
    "a frozenset declared as a set": "x: set[int] = frozenset()\ny = x\nx |= {1}\n"
    "self.out += len(x) + 2 * len(y)",
    "a declared set that is frozen": KEYED + "x: set[int] = {1}\nx = frozenset(x)\nself.out = d[x]",
}

CHOSEN_BY_CALLEE = """
from dataclasses import dataclass
from ballotproof.spec.lang import Model, Protocol, action, require
@dataclass(frozen=True)
class Batch:
    log: list[int]
class Base(Protocol):
    out: int
    def init(self) -> None:
        self.out = 0
    @action
    def step(self, m: Batch) -> None:
        require(m in (Batch([1]), Batch([2])))
        log = m.log
        {base}
class Variant(Base):
    @action
    def step(self, m: Batch) -> None:
        super().step(m)
        log = m.log
        {variant}
        self.out = len(m.log)
MODELS = [Model(name="m", protocol=Variant)]
"""
(MAP,) = (x for x in KINDS if x.annotation.startswith("Map"))


def write_for_list(body):
    return write_module(LIST, body, "x", "@.append(7)", is_helper=False)


def write_for_map(body, is_helper=False):
    return write_module(MAP, body, "x", "pass", is_helper=is_helper)


ACCEPTED = {
    **{name: write_for_list(x) for name, x in KEPT_IDENTITIES.items()},
    "a Map read in a helper": write_for_map("x = self.a\nself.out += x[Key.A]", is_helper=True),
    "a Map replaced by a constant": write_for_map("self.a[Key.A] = 7\nself.a = SHARED"),
    "a constant Map's values hashed": write_for_map("self.out += len(frozenset(SHARED.values()))"),
    "a copy of a callee's choice": CHOSEN_BY_CALLEE.format(
        base="pass", variant="copy = list(log); copy.append(1)"
    ),
}
NEAR_MISSES = {
    **{name: OBJECTS._replace(step=x).text for name, x in CHANGES.items()},
    **{name: write_for_list(x) for name, x in LOST_IDENTITIES.items()},
    "a Map changed in a helper": write_for_map("x = self.a\nx[Key.A] = 7", is_helper=True),
    "a constant Map changed": write_for_map("x = SHARED\nx[Key.A] = 7"),
    "a stored constant Map changed": write_for_map("self.a = SHARED\nself.a[Key.A] = 7"),
    **{
        f"a constant Map hashed in {x}": write_for_map(f"self.out += len({x})")
        for x in ("{SHARED}", "{(SHARED, 0): 1}", "frozenset(SHARED for j in range(2))")
    },
    "a callee changes its choice": CHOSEN_BY_CALLEE.format(base="log.append(1)", variant="pass"),
    "a callee's choice changed": CHOSEN_BY_CALLEE.format(base="pass", variant="log.append(1)"),
}
