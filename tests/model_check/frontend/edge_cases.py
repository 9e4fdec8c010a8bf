"""Texts at the edge of the language, for the guards that no other test enters.

`edge_cases.txt` has a line for each case. The next line says how it runs, if it is accepted. A case
consists of parts, which ` @@ ` separates. In a part, `; ` starts a new line, and `? ` stands for
`self.out = `.

- `top`, `fields`, `init`, `step`, `methods` and `claim` fill a specification, which is compared
  with plain Python. A part without a name is the step.
- `handler` is the body of a handler of a node. Its formulas are compared too.
- `node` and `cluster` are members of these classes. The next line has their warnings.
"""

import re
from pathlib import Path
from textwrap import indent

from ...agree.paper_programs import write_node
from .idioms import Idiom

FILE = Path(__file__).with_name("edge_cases.txt")
CASES = dict(re.findall(r"(?m)^([^#\s].*)\n(?:  (.*))?", FILE.read_text("utf-8")))

IMPORTS = """\
import copy, dataclasses, enum, functools, os, random, typing
from collections import Counter, defaultdict, deque
"""
CLASSES = {
    "Ping": "@record\nclass Ping:\n    n: int\n@record\nclass Pong:\n    n: int\n"
    "@record\nclass Pang:\n    n: int\n",
    "Pair": "class Pair(NamedTuple):\n    a: int\n    b: int\n",
    "Box": "@dataclass\nclass Box:\n    n: int\n    xs: list[int]\n",
    "Colour": "class Colour(enum.Enum):\n    RED = 1\n    BLUE = 2\n",
    "msgspec": "import msgspec\n",
}
FIELDS = {
    "out": ("int", "0"),
    "xs": ("list[int]", "[2, 1, 2]"),
    "s": ("set[int]", "{1, 2}"),
    "fs": ("frozenset[int]", "frozenset({2, 3})"),
    "d": ("dict[int, int]", "{1: 5, 2: 6}"),
    "k": ("int | None", "None"),
    "j": ("int | None", "3"),
    "e": ("Entry", "Entry(1, 2)"),
    "m": ("Ping | Pong | Pang", "Ping(1)"),
    "box": ("Box", "Box(1, [2])"),
}
"""A specification gets those that its case uses."""

NODE = """\
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): pass
{top}
class N(Node[Id, int, int]):
    count: int = 0
    def on_request(self, request: int) -> None:
        self.count = min(self.count + request, 2)
{node}
class C(Cluster[N]):
    def requests(self, node: Id) -> frozenset[int]:
        return frozenset({{1}})
    @invariant
    def small(self) -> bool:
        return all(self.nodes[x].count < 3 for x in Id)
{cluster}
MODELS = [Model(name="m", protocol=C, sizes={{Id: 2}})]
"""


def split_into_parts(case):
    parts = {}
    for part in case.split(" @@ "):
        name, text = re.fullmatch(
            r"(?:(top|fields|init|methods|claim|handler|node|cluster): )?(.*)", part
        ).groups()
        parts[name or "step"] = text.replace("; ", "\n").replace("? ", "self.out = ")
    return parts


def write_top(parts):
    text = " ".join(parts.values()).replace("self.m", "Ping self.m").replace("self.box", "Box")
    return IMPORTS + "".join(x for k, x in CLASSES.items() if k in text) + parts.get("top", "")


def write_case(case):
    parts = split_into_parts(case)
    if "handler" in parts:
        return write_node(parts["handler"].replace("\n", ";"))
    if parts.keys() & {"node", "cluster"}:
        members = {x: indent(parts.get(x, ""), "    ") for x in ("node", "cluster")}
        return NODE.format(top=write_top(parts), **members)
    used = {k: x for k, x in FIELDS.items() if re.search(rf"self\.{k}\b", str(parts))}
    fields = "".join(f"{k}: {x}\n" for k, (x, _) in used.items()) + parts.get("fields", "")
    init = "".join(f"self.{k} = {x}\n" for k, (_, x) in used.items()) + parts.get("init", "")
    return Idiom(**parts | {"top": write_top(parts), "fields": fields, "init": init}).text
