"""The Python that people write from papers, as the bodies of a node's handler."""

# ruff: noqa: E501  # a text stays on one line

from textwrap import indent

FRAME = """\
from __future__ import annotations
from collections import Counter
from dataclasses import dataclass, field
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): ...
@record
class Reply:
    at: tuple[int, int] | None
    value: int
    deps: frozenset[int]
@dataclass
class Slot:
    count: int = 0
    last: int | None = 0
    acks: set[int] = field(default_factory=set)
class Peer(Node[Id, bool]):
    n: int = 0
    out: int = 0
    slots: dict[int, Slot] = {{}}
    replies: dict[int, Reply] = {{}}
{fields}
    def slot(self, k: int) -> Slot:
        return self.slots.setdefault(k, Slot())
    def ensure(self, k: int) -> Slot:
        if k not in self.slots:
            self.slots[k] = Slot(self.n)
        return self.slots[k]
    def existing(self, k: int) -> Slot:
        return self.slots[k]
    def either(self, k: int) -> Slot:
        if k in self.slots:
            return self.slots[k]
        return Slot()
    def on_request(self, request: bool) -> None:
        if self.n == 3:
            return
        self.n += 1
        k = 1 if request else 0
        self.replies[self.n] = Reply((k, 0) if request else None, k, frozenset({{self.n}}))
{body}
class Peers(Cluster[Peer]):
    restart = None
    @invariant
    def small(self) -> bool:
        return all(self.nodes[s].n <= 3 for s in Id)
MODELS = [Model(name="m", protocol=Peers, sizes={{Id: {size}}})]
"""
VOTED = "voted = [r for r in self.replies.values() if r.at is not None]\n"
COUNTED = "v, c = Counter(r.value for r in self.replies.values()).most_common(1)[0]\n"

ACCEPTED = {
    "a name for what a helper returns": "s = self.slot(k)\ns.count += 1\ns.acks.add(self.n)",
    "several fields at once": "s = self.ensure(k)\ns.count, s.last = self.n, s.count",
    "a helper without an effect": "self.slot(k).count = 1\ns = self.existing(k)\ns.last = None",
    "a field of the result": "self.slot(k).count = len(self.slots)\nself.slot(0).last = None",
    "an update of the result": "self.slot(k).count += len(self.slots)\nself.slot(k).acks.add(k)",
    "a field of setdefault": "self.slots.setdefault(k, Slot()).count += 2",
    "a key that changes later": "s = self.slot(k)\nk = 1 - k\ns.count += k + 1",
    "union of a list": "ds = [r.deps for r in self.replies.values()]\n"
    "self.out = sum(frozenset().union(*ds))",
    "union of a generator": "self.out = sum({7}.union({8}, *(r.deps for r in self.replies.values())))",
    "difference": "self.out = len({1, 2}.difference(*[r.deps for r in self.replies.values()]))",
    "a tie in an unused field": f"{VOTED}if voted:\n    self.out = max(voted, key=lambda r: r.at).value",
    "the best of a generator": "if request:\n    self.out = max((r for r in self.replies.values() if r.value), key=lambda r: r.value).value",
    "the best of a generator, whole": "self.out = min((i for i in self.replies.keys()), key=lambda i: -i)",
    "the highest count": "self.out = Counter(r.value for r in self.replies.values()).most_common(1)[0][1]",
    "the value of a majority": f"{COUNTED}if 2 * c > self.n:\n    self.out = v + c",
    "a loop over counts": "counts = Counter(r.value for r in self.replies.values())\n"
    "self.out = sum(v * c for v, c in counts.most_common())",
    "one of equal values": "vs = [r.value for r in self.replies.values() if r.at is not None]\n"
    "if vs:\n    self.out = vs[0]",
    "the only element": "vs = {r.value for r in self.replies.values()}\n"
    "if len(vs) == 1:\n    self.out = next(iter(vs))",
}  # fmt: skip
FAILING = {
    "a tie in the used field": (
        "BP522",
        f"{VOTED}if voted:\n    self.out = len(max(voted, key=lambda r: r.at).deps)",
    ),
    "a tied value that is read": ("BP522", f"{COUNTED}self.out = v"),
    "a tied most common value": ("BP522", "self.out = Counter([0, 1]).most_common(1)[0][0]"),
    "a tie in a loop": ("BP522", "top = -1\nfor i, r in self.replies.items():\n    if r.value > top:\n        top, self.out = r.value, i"),
    "one of different values": ("BP522", "self.out = [r.value for r in self.replies.values()][0]"),
    "one of two elements": ("BP522", "vs = {k, 0}\nself.out = next(iter(vs))"),
    "a key that is None": ("BP512", "self.out = max(self.replies.values(), key=lambda r: r.at).value"),
    "a missing entry": ("BP503", "s = self.existing(k)\ns.count = 1"),
}  # fmt: skip
REFUSED = {
    "a replaced entry": "s = self.slot(k)\nself.slots[0] = Slot()\ns.count = 1",
    "a copy or an entry": "s = self.either(k)\ns.count = 1",
    "the oldest entry": "self.out = list(self.replies)[0]",
    "the second most common value": "self.out = Counter([k]).most_common(2)[1][0]",
}


def write(body, fields="", size=1):
    return FRAME.format(body=indent(body, " " * 8), fields=indent(fields, " " * 4), size=size)
