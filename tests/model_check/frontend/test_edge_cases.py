"""Each text at the edge of the language is refused with its own reason, or agrees with Python.

`edge_cases.txt` has a line for each case, and its outcome on the next. A case consists of parts,
which ` @@ ` separates. In a part, `; ` starts a new line, and `? ` stands for `self.out = `.

- `top`, `fields`, `init`, `step`, `methods` and `claim` fill a specification, which is compared
  with plain Python. A part without a name is the step.
- `handler` is the body of a handler of a node. Its formulas are compared too.
- `node` and `cluster` are members of these classes. The outcome includes the warnings.

The cases were written for guards that no other test entered (`python -m tests.guards unentered`).
`UPDATE_GOLDEN=1` records the outcomes; a difference from Python is never recorded.
"""

import os
import re
from pathlib import Path
from textwrap import indent
from unittest.mock import Mock

import pytest

from ballotproof.model_check.frontend.constructs import call_statements
from ballotproof.model_check.frontend.diagnostics.unused_code_warnings import warn_of_unused_code
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ...agree.paper_programs import check_handler, write_node
from ...agree.two_engines import compare, loaded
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


def describe(error):
    text = error.message + (f"; {error.advice}" if error.advice else "")
    return " ".join(re.sub(r"(\S*/)?drawn_\d+(\.py[:\d]*)?", "FILE", text).split())


def try_specification(parts):
    used = {k: x for k, x in FIELDS.items() if re.search(rf"self\.{k}\b", str(parts))}
    fields = "".join(f"{k}: {x}\n" for k, (x, _) in used.items()) + parts.get("fields", "")
    init = "".join(f"self.{k} = {x}\n" for k, (_, x) in used.items()) + parts.get("init", "")
    idiom = Idiom(**parts | {"top": write_top(parts), "fields": fields, "init": init})
    with loaded(idiom.text) as (model,):
        found = compare(model, spec=read(model.protocol, model), states=10)
    return " ".join(["agrees", *sorted(found.codes), *sorted(found.broken)])


def try_handler(handler):
    handler = handler.replace("\n", ";")
    if (outcome := check_handler(handler)) == "refused":
        with loaded(write_node(handler)) as (model,):
            read(model.protocol, model)
    return outcome


def try_node(parts):
    members = {x: indent(parts.get(x, ""), "    ") for x in ("node", "cluster")}
    with loaded(NODE.format(top=write_top(parts), **members)) as (model,):
        try:
            read(model.protocol, model)
            said = ["is read"]
        except SpecError as error:
            said = [f"{error.code} {describe(error)}"]
        return " | ".join([*said, *map(describe, warn_of_unused_code(model))])


def outcome_of(case):
    parts = split_into_parts(case)
    try:
        if "handler" in parts:
            return try_handler(parts["handler"])
        return try_node(parts) if parts.keys() & {"node", "cluster"} else try_specification(parts)
    except SpecError as error:
        return f"{error.code} {describe(error)}"


@pytest.mark.parametrize("case", CASES)
def test_a_text_has_its_outcome(case):
    outcome = outcome_of(case)
    if os.environ.get("UPDATE_GOLDEN"):
        entry = rf"(?m)^{re.escape(case)}\n(  .*\n)?"
        text = re.sub(entry, lambda _: f"{case}\n  {outcome}\n", FILE.read_text("utf-8"))
        FILE.write_text(text, "utf-8")
    else:
        assert outcome == CASES[case]


def test_an_assertion_is_refused_if_python_would_skip_it(monkeypatch):
    monkeypatch.setattr(call_statements, "sys", Mock(flags=Mock(optimize=1)))
    assert "run Python without -O" in outcome_of("assert self.n > 0")


def test_a_struct_with_a_base_is_refused():
    top = "class A(msgspec.Struct, frozen=True):;   a: int; class B(A):;   b: int"
    assert outcome_of(f"top: {top} @@ ? B(1, 2).a").startswith("BP134")
