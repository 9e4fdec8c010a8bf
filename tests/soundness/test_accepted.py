"""Unusual Python that the front end accepts, and Python that it refuses for a similar reason.

Each row is the text before a protocol, and members of it. What is accepted must take the same
steps as plain Python, and reach the given number of states.
"""

from __future__ import annotations

from textwrap import indent

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ..agree.two_engines import compare, loaded

TEXT = """
from __future__ import annotations
import dataclasses, enum, typing
from ballotproof.spec import lang
from ballotproof.spec.lang import *
@record
class Ask:
    number: int
@record
class Tell:
    number: int
{before}
class Spec(Protocol):
    n: int
    log: tuple[int, ...]
    up: Set[int]
    def init(self) -> None:
        self.n = 0
        self.log = ()
        self.up = Set()
{members}
MODELS = [Model(name="row", protocol=Spec, sizes=globals().get("SIZES", {{}}))]
"""
STEP = "@action\ndef step(self) -> None:\n "
DRAW = "@action\ndef step(self, i: int) -> None:\n "
SAFE = STEP + "self.n = 1\n@invariant\ndef safe(self) -> bool:\n "
FLAGS = "class Mode(enum.Flag):\n NONE = 0\n R = 1\n W = 2\n BOTH = 3"
PICK = "@action\ndef step(self, m: Mode) -> None:\n self.n = 1 if m == Mode.W else 0"
BOX = "\n@record\nclass Box(Hook):\n k: int"
USES_BOX = SAFE + "return Box(self.n) != Box(2)"
SETS = "class Node(Sort):\n {}\nclass Group(QuorumOf[Node]):\n {}\nSIZES = {{Node: 3}}"
COUNT = "@action\ndef step(self, g: Group) -> None:\n self.n = sum(1 for x in g)"
CLOSED = """
def make(given):
    def safe(self) -> bool:
        return given(len(self.log) > 0, self.log[self.n - 1] > 0)
    return safe
"""

ACCEPTED = {
    "alias of require": ("need = require", DRAW + "need(i in range(3))\n self.n = i", 3),
    "require of a module": ("", DRAW + "lang.require(i in range(3))\n self.n = i", 3),
    "alias of range": ("upto = range", DRAW + "require(i in upto(4))\n self.n = i", 4),
    "swapped builtins": ("min, max = max, min", STEP + "self.n = min(self.n, 5)", 2),
    "alias of implies": ("imp = implies", SAFE + "return imp(self.n > 1, self.log[0] > 0)", 2),
    "implies in a closure": (CLOSED, STEP + "self.n = 1\nsafe = invariant(make(implies))", 2),
    "drawn by another action": (
        "",
        DRAW + "require(i in range(3))\n self.n = i\n"
        "@action\ndef again(self, j: int) -> None:\n self.step(j)\n self.n += 1",
        4,
    ),
    "optional record": (
        "",
        "@action\ndef step(self, m: Ask | None) -> None:\n"
        " require(m in (Ask(1), None))\n self.n = 5 if m is None else m.number",
        3,
    ),
    "truth of a collection": ("", SAFE + "return self.log or self.n < 2", 2),
    "truth in a local": ("", STEP + "x = self.log or self.n < 2\n require(x)\n self.n += 1", 3),
    "truth from a helper": (
        "",
        STEP + "require(self.ok())\n self.n += 1\n"
        "def ok(self) -> bool:\n return self.log or self.n < 2",
        3,
    ),
    "truth as an argument": (
        "",
        STEP + "require(self.no(self.log or self.n > 1))\n self.n += 1\n"
        "def no(self, b: bool) -> bool:\n return not b",
        3,
    ),
    "collection that cannot be the result": (
        "",
        SAFE + "return ((self.log and self.n > 5) or self.n < 2) == True",
        2,
    ),
    "unused combinations of flags": (FLAGS, PICK, 2),
    "enumeration with an order": (
        "class Ranked(enum.Enum):\n def __lt__(self, other): return True\n"
        "class Mode(Ranked):\n R = 1\n W = 2",
        PICK,
        2,
    ),
    "enumeration of a dataclass": (
        "@dataclasses.dataclass(frozen=True)\nclass Cost:\n n: int\n"
        "class Mode(Cost, enum.Enum):\n R = 1\n W = 2",
        PICK,
        2,
    ),
    "record with unused operators": (
        "class Sized:\n def __len__(self): return 0\n def __lt__(self, other): return True\n"
        "@record\nclass Box(Sized):\n k: int",
        SAFE + "return Box(self.n) != Box(2)",
        2,
    ),
    "record with a structural type": (
        "class HasK(typing.Protocol):\n k: int\n@record\nclass Box(HasK):\n k: int",
        SAFE + "return Box(self.n) != Box(2)",
        2,
    ),
    "empty __post_init__": ("class Hook:\n def __post_init__(self): pass" + BOX, USES_BOX, 2),
    "__post_init__ with only a docstring": (
        "class Hook:\n def __post_init__(self):\n  'A hook.'\n  ..." + BOX,
        USES_BOX,
        2,
    ),
    "sort attribute named members": (SETS.format("members = 3", "members = 3"), COUNT, 2),
    "sort attribute named index": (SETS.format("index = 7", "index = 7"), COUNT, 2),
    "protocol with unused special names": (
        "",
        STEP + "self.n = 1\n__test__ = False\ndef __getitem__(self, k): return 0",
        2,
    ),
    "set with one name": ("", STEP + "x = {1}\n x |= {2}\n self.n = len(x)", 2),
    "alias that is not read": ("", STEP + "x = {1}\n y = x\n y |= {2}\n self.n = len(y)", 2),
    "name for a field": ("", SAFE + "up = self.up\n return up == self.up and 1 not in up", 2),
    "frozenset for the next state": ("", STEP + "self.up = frozenset({1})", 2),
}

REFUSED = {
    "truth compared": ("", SAFE + "x = self.log or True\n return x == True", "BP338"),
    "truth of a helper compared": (
        "",
        SAFE + "return self.ok() == False\ndef ok(self) -> bool:\n return self.log and True",
        "BP338",
    ),
    "argument compared": (
        "",
        SAFE + "return self.no(self.log and True)\n"
        "def no(self, b: bool) -> bool:\n return (b or b) == False",
        "BP338",
    ),
    "argument returned and compared": (
        "",
        SAFE + "return self.same(self.log and True) == False\n"
        "def same(self, b: bool) -> bool:\n return b",
        "BP338",
    ),
    "collection that can be the result": (
        "",
        SAFE + "return ((self.n > 0 and self.log) or self.n < 2) == True",
        "BP338",
    ),
    "collection in a bool field": (
        "",
        "busy: bool\n" + STEP + "self.busy = self.log or ()",
        "BP338",
    ),
    "__post_init__ that can raise": (
        "class Hook:\n def __post_init__(self): assert self.k != 1" + BOX,
        USES_BOX,
        "BP134",
    ),
    "__post_init__ that needs an argument": (
        "class Hook:\n def __post_init__(self, k): pass" + BOX,
        USES_BOX,
        "BP134",
    ),
    "property named members": (
        SETS.format("pass", "members = property(lambda _: frozenset(), lambda *_: None)"),
        COUNT,
        "BP134",
    ),
    "property named index": (
        SETS.format("index = property(lambda _: 0, lambda *_: None)", "pass"),
        COUNT,
        "BP134",
    ),
    "combination of flags": (FLAGS, SAFE + "return Mode.R != Mode.BOTH", "BP301"),
    "alias from an earlier round": (
        "",
        STEP + "x = frozenset({1})\n for i in range(2):\n  y = x\n  y |= {2}\n"
        "  self.n = len(x)\n  x = {1}",
        "BP226",
    ),
    "name for a field, unpacked into": (
        "",
        SAFE + "up = self.up\n up, k = frozenset(self.up), 1\n return up == self.up",
        "BP402",
    ),
    "drawn in a branch": (
        "",
        DRAW + "if self.n > 0:\n  require(i in range(2))\n require(i in range(3))",
        "BP109",
    ),
    "None in an enumeration": (
        "class Color(enum.Enum):\n RED = 1",
        SAFE + "return (Color.RED if self.n > 0 else None) in Color",
        "BP301",
    ),
    "local that hides a type": ("", STEP + "x = frozenset[Ask]()\n Ask = 1", "BP105"),
    "yield in dead code": (
        "def step(self) -> None:\n self.n = 1\n return\n yield",
        "step = action(step)",
        "BP123",
    ),
}


def text_of(before: str, members: str) -> str:
    return TEXT.format(before=before, members=indent(members, "    "))


@pytest.mark.parametrize("name", ACCEPTED)
def test_it_agrees_with_python(name: str) -> None:
    before, members, states = ACCEPTED[name]
    with loaded(text_of(before, members)) as (model,):
        explored = compare(model)
    assert (explored.states, explored.codes, explored.broken) == (states, set(), set())


@pytest.mark.parametrize("name", REFUSED)
def test_it_is_refused(name: str) -> None:
    before, members, code = REFUSED[name]
    with loaded(text_of(before, members)) as (model,), pytest.raises(SpecError, match=code):
        read(model.protocol, model)
