"""Random node classes, small enough for the search of all their states."""

import importlib.util
import random
import sys

HEAD = """
import random

from ballotproof import (
    Cluster, Durable, Node, Sort, TotalOrder, constraint, invariant, record, require,
)


class Id({base}, prefix="s"):
    pass


@record
class A:
    k: int


@record
class B:
    who: Id | None


@record
class Go:
    pass


class Peer(Node[Id, A | B, int]):
    a: {a} = 0
    b: {b} = 0
    peer: {peer} = None
    seen: set[Id] = set()
"""

CONSTRAINTS = (
    "all(self.nodes[n].a <= {most} for n in Id)",
    "all(self.nodes[n].a <= {most} for n in Id)",
    "sum(self.nodes[n].a for n in Id) <= {most} + 1",
    "all(self.nodes[n].a <= 2 for n in Id) and any(self.nodes[n].b == 0 for n in Id)",
    "all(self.nodes[n].a <= 2 for n in Id)"
    " and all(self.nodes[n].a <= 1 or any(self.nodes[m].b == 1 for m in Id) for n in Id)",
)
LAYERED = 1_000_000
"""From this seed on, a cluster has a second role, time, or both."""
OBSERVED = ("a", "b", "peer", "seen")


class _Writer:
    def __init__(self, seed, draws):
        self.random = random.Random(seed)
        self.pick = self.random.choice
        self.draws = draws and self.random.random() < 0.2
        self.has_timer = self.random.random() < 0.4
        self.fails = self.random.random() < 0.15

    def number(self, given):
        return self.pick(["0", "1", "self.a", "self.b", *given.get("int", ())])

    def condition(self, given):
        nodes = ["self.me", *given.get("node", ())]
        optional = given.get("optional", ())
        return self.pick([
            f"self.a {self.pick(['==', '<', '>', '!='])} {self.number(given)}",
            f"self.b == {self.number(given)}",
            f"self.peer {self.pick(['==', '!='])} {self.pick([*nodes, *optional])}",
            "self.peer is None",
            f"{self.pick(nodes)} not in self.seen",
            "len(self.seen) >= 2",
        ])  # fmt: skip

    def message(self, given):
        who = self.pick(["None", "self.me", "self.peer"])
        return self.pick([f"A({self.number(given)})", f"A({self.number(given)})", f"B({who})"])

    def statement(self, given):
        to = self.pick(given.get("node", ["self.me"]))
        options = [
            "self.a += 1",
            f"self.a = max(self.a, {self.number(given)})",
            f"self.b = min(1, {self.number(given)})",
            f"self.peer = {self.pick([to, 'None', *given.get('optional', ())])}",
            f"self.seen.add({to})",
            "self.seen = set()",
            f"self.send({to}, {self.message(given)})",
            f"self.send({to}, {self.message(given)})",
            f"self.broadcast({self.message(given)})",
            f"self.output(min(1, {self.number(given)}))",
        ]
        options += ['self.set_timer("t")', 'self.cancel_timer("t")'] * self.has_timer
        options += [f"assert {self.condition(given)}"] * self.fails
        options += ["self.b = random.randint(0, 1)"] * self.draws
        return self.pick(options)

    def block(self, given, indent, *first):
        lines = list(first)
        for _ in range(self.random.randint(1, 2)):
            body = [self.statement(given) for _ in range(self.random.randint(1, 2))]
            if self.random.random() < 0.7:
                body = [f"if {self.condition(given)}:", *(f"    {x}" for x in body)]
            lines += body
        return "".join(f"{' ' * indent}{x}\n" for x in lines)

    def text(self):
        def kept(kind):
            return self.pick([kind, f"Durable[{kind}]"])

        base = self.pick(["Sort", "Sort", "Sort", "TotalOrder"])
        text = HEAD.format(base=base, a="Durable[int]", b=kept("int"), peer=kept("Id | None"))
        text += "\n    def on_request(self, request: Go) -> None:\n"
        first = self.pick(["self.a += 1", "self.a = 1", "self.b = 1"])
        text += self.block({}, 8, first, f"self.broadcast({self.message({})})")
        text += "\n    def on_message(self, sender: Id, m: A | B) -> None:\n"
        text += "        if isinstance(m, A):\n"
        text += self.block({"node": ["sender"], "int": ["m.k", "m.k"]}, 12)
        text += "        else:\n" + self.block({"node": ["sender"], "optional": ["m.who"]}, 12)
        if self.has_timer:
            text += "\n    def on_timeout(self, timer: str) -> None:\n" + self.block({}, 8)
        if self.random.random() < 0.3:
            text += "\n    def on_start(self) -> None:\n" + self.block({}, 8)
        text += "\n\nclass Whole(Cluster[Peer]):\n"
        text += "    restart = None\n" * (self.random.random() < 0.3)
        bound = self.pick(CONSTRAINTS).format(most=self.pick([1, 1, 2]))
        text += f"    @constraint\n    def bounded(self) -> bool:\n        return {bound}\n"
        fields = self.random.sample(OBSERVED, self.pick([1, 1, 2, 4]))
        same = " and ".join(f"self.nodes[n].{x} == self.nodes[n].{x}" for x in fields)
        text += "\n    @invariant\n    def observed(self) -> bool:\n"
        text += f"        return len([n for n in Id if {same}]) > 0"
        text += " and len(self.outputs) >= 0" * (self.random.random() < 0.7)
        asked = "len({m.k for _, _to, m in self.sent if isinstance(m, A)}) >= 0"
        text += f" and {asked}" * (self.random.random() < 0.2)
        text += "\n\n    @invariant\n    def safe(self) -> bool:\n"
        one, other = (self.condition({}).replace("self", f"self.nodes[{x}]") for x in "nm")
        return text + f"        return all(n == m or {one} or {other} for n in Id for m in Id)\n"


def _add_time(text, pick):
    """Give the class a clock or timers with delays, on which its steps depend."""
    limits = f"    max_drift_percent = {pick([0, 50])}\n" + pick(["", "    max_pause_ms = 0\n"])
    if pick([True, False]):
        limits += "    now: int = 0\n"
        text = text.replace("if self.a ==", "if self.now <").replace(
            "if self.b ==", "if self.now >"
        )
        text = text.replace("[n for n in Id if ", "[n for n in Id if self.nodes[n].now >= 0 and ")
    text = text.replace('set_timer("t")', f'set_timer("t", {pick([2, 3])})')
    if "on_timeout" in text:
        text = text.replace("]) > 0", "]) > 0 and len(self.waits) >= 0")
        text = text.replace("Go) -> None:\n", 'Go) -> None:\n        self.set_timer("t", 2)\n')
    return text.replace("    seen: set[Id] = set()\n", f"    seen: set[Id] = set()\n{limits}")


OTHER_ROLE = """
class Guest(Sort):
    pass


class Visitor(Node[Guest, A | B{output}]):
    b: {b} = False

    def on_message(self, sender: Id, m: {message}) -> None:
        if not self.b:
            self.send(sender, A({number}))
        self.b = True
        self.output(0)


class Whole(Cluster[{roles}]):
"""


def _add_role(text, pick):
    role = OTHER_ROLE.format(
        output=pick(["", ", int"]),
        b=pick(["bool", "Durable[bool]"]),
        message=pick(["A", "B", "A | B"]),
        number=pick([0, 1]),
        roles=pick(["Peer, Visitor", "Visitor, Peer"]),
    )
    guest = "        if isinstance(sender, Guest):\n            self.b = 1\n            return\n"
    text = text.replace("Id, m: A | B) -> None:\n", f"Id | Guest, m: A | B) -> None:\n{guest}")
    text = text.replace("class Whole(Cluster[Peer]):\n", role)
    text = text.replace("]) > 0", "]) > 0 and len([g for g in Guest if self.nodes[g].b]) >= 0")
    return f"from __future__ import annotations\n{text}"


def load_generated(seed, folder, *, draws=True):
    """Write the class of a seed into a folder, and return its module."""
    path = folder / f"generated_node_{seed}.py"
    text, pick = _Writer(seed, draws).text(), random.Random(seed).choice
    if seed >= LAYERED:
        text = _add_time(text, pick) if seed % 3 else text
        text = _add_role(text, pick) if seed % 3 < 2 else text
    path.write_text(text, encoding="utf-8")
    spec = importlib.util.spec_from_file_location(path.stem, path)
    module = sys.modules[path.stem] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
