"""Enumerate small actions that give a mutable value two names, and compare each with plain Python.

A program makes a value ``x``, gives it a second name ``y``, does something in between, changes an
object in place, and reads a name. It must be refused, or agree with plain Python in every state.
``python -m tests.agree.aliasing_programs FAMILY [COUNT]`` runs a family in one fixed random order.
"""

from __future__ import annotations

import math
import re
import sys
from collections import Counter
from collections.abc import Sequence
from contextlib import ExitStack
from textwrap import indent
from typing import Any, NamedTuple

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from .two_engines import Disagreement, compare, loaded


class Kind(NamedTuple):
    """A type of mutable value. ``#`` stands for a number, and ``@`` for an object."""

    annotation: str
    new: str
    copy: str
    size: str
    iterable: str
    changes: tuple[str, str, str]


KINDS = (
    Kind("list[int]", "[#]", "@[:]", "sum(@)", "@", ("@.append(7)", "@ += [7]", "@.clear()")),
    Kind("list[int]", "sorted((#, 9))", "list(@)", "sum(@)", "enumerate(@)",
         ("@[0] = 7", "del @[0]", "@.insert(0, 7)")),
    Kind("set[int]", "{#}", "(@ | {8})", "sum(@)", "@", ("@ |= {7}", "@ &= {7}", "@.add(7)")),
    Kind("set[int]", "{i for i in (#, 9)}", "@.union({8})", "sum(@)", "@",
         ("@ |= {7}", "@ -= {9}", "@.discard(9)")),
    Kind("set[int]", "set((#,))", "@.copy()", "sum(@)", "@",
         ("@.add(7)", "@ |= {7}", "@.clear()")),
    Kind("dict[int, int]", "{0: #}", "dict(@)", "sum(@.values())", "@",
         ("@[7] = 7", "@.pop(0, 0)", "@.update({0: 7})")),
    Kind("dict[int, int]", "{i: # for i in range(2)}", "{**@}", "sum(@.values())", "@.items()",
         ("@.setdefault(7, 7)", "@[0] += 7", "@.clear()")),
    Kind("deque[int]", "deque([#])", "(@ + @)", "sum(@)", "@",
         ("@.appendleft(7)", "@ += [7]", "@.pop()")),
    Kind("Counter[int]", "Counter([#])", "@.copy()", "sum(@.values())", "@.values()",
         ("@[7] += 7", "@[1] = 7", "@.clear()")),
    Kind("Cell", "Cell(#, [#])", "replace(@)", "(@.n + sum(@.log))", "@.log",
         ("@.n += 7", "@.log.append(7)", "@.bump()")),
    Kind("list[list[int]]", "[[#]]", "list(@)", "sum(sum(i) for i in @)", "@",
         ("@[0].append(7)", "@[0] = [7]", "@.append([7])")),
    Kind("Map[Key, int]", "fill(Key, #)", "Map({i: @[i] for i in Key})", "@[Key.A]", "@.values()",
         ("@[Key.A] = 7", "@[Key.A] += 7", "@[Key.B] = 7")),
    Kind("Set[int]", "Set({#})", "Set(@)", "len(@)", "@",
         ("@.add(7)", "@ |= {7}", "@.discard(10)")),
)  # fmt: skip

# A way to make `x`, and the place that then has the same object. NEW is a new object.
SOURCES = (
    ("x = NEW", "x"), ("w = [0]\nx = NEW", "x"), ("x = self.rows[0]", "self.rows[0]"),
    ("x: T = NEW", "x"), ("x = self.make()", "x"), ("x = COPY(self.a)", "self.a"),
    ("x = self.a", "self.a"),
    ("x = self.table[0]", "self.table[0]"), ("x = self.box.item", "self.box.item"),
    ("x = self.rows.pop()", "self.rows[0]"), ("x = self.table.setdefault(1, NEW)", "self.table[1]"),
    ("x = self.first()", "self.rows[0]"), ("x = self.a if c else NEW", "self.a"),
    ("x = SHARED", "SHARED"),
)  # fmt: skip

# A way to give `x` a second name, and that name. The rest of the program replaces REST.
SECOND_NAMES = (
    ("pass", "x"), ("y = x", "y"), ("y: T = x", "y"), ("y = PLACE", "y"), ("y = COPY(x)", "y"),
    ("y = z = x", "y"), ("z = (y := x)", "y"), ("y = (z := x)", "y"), ("y, z = x, 0", "y"),
    ("z, y = NEW, x", "y"), ("y, x = x, NEW", "y"), ("y, *z = [x]", "y"), ("z = (x, 0)", "z[0]"),
    ("y = x if c else NEW", "y"), ("y = NEW\nif c:\n    y = x", "y"), ("y = x or NEW", "y"),
    ("y = x and x", "y"), ("y = {0: x}.get(0, NEW)", "y"), ("y = self.table.get(5, x)", "y"),
    ("y = max([x], key=lambda v: 0)", "y"), ("y = max(x, x, key=lambda v: 0)", "y"),
    ("y = min(self.rows[:0], key=lambda v: 0, default=x)", "y"),
    ("y = next(v for v in [x])", "y"), ("y = next((v for v in self.rows if c), x)", "y"),
    ("y = sorted([x], key=lambda v: 0)[0]", "y"), ("y = deepcopy(x)", "y"),
    ("for y in [x]:\n    REST", "y"), ("for y in (x, x):\n    REST", "y"),
    ("for y in self.rows:\n    REST", "y"), ("for j, y in enumerate(self.rows):\n    REST", "y"),
    ("for y in self.table.values():\n    REST", "y"),
    ("y = NEW\nfor j in range(2):\n    REST\n    y = x", "y"),
    ("z = [x for j in range(2)]", "z[0]"), ("z = {j: x for j in range(2)}", "z[0]"),
    ("z = [x, x]\nx = z[1]", "z[0]"), ("z = deepcopy([x, x])\nx = z[1]", "z[0]"),
    ("z = [x] + [NEW]", "z[0]"), ("z = list(zip([x], [0]))", "z[0][0]"),
    ("match x:\n    case y:\n        REST", "y"),
    ("match (x, 0):\n    case (y, _):\n        REST", "y"),
    ("match Box(x):\n    case Box(y):\n        REST", "y"),
    ("match (y := x):\n    case z:\n        REST", "y"), ("(y, z), j = (x, 0), 0", "y"),
    ("y = self.same(x)", "y"), ("y = untyped(x)", "y"), ("y = self.counted(x)", "y"),
    ("y: T | None = x\nif y is not None:\n    REST", "y"), ("z = Box(x)", "z.item"),
    ("self.b = x", "self.b"), ("self.rows.append(x)", "self.rows[-1]"),
    ("self.table[2] = x", "self.table[2]"), ("self.box.item = x", "self.box.item"),
    ("self.table.update({2: x})", "self.table[2]"), ("self.keep(x)", "self.b"),
    ("y = self.table.setdefault(3, x)", "y"),
)  # fmt: skip

BETWEEN = (
    "", "if c:\n    PLACE = NEW", "PLACE = NEW", "if c:\n    SECOND = NEW",
    "PLACE, self.b = self.b, PLACE", "self.rows.reverse()", "if c:\n    self.renew()",
)  # fmt: skip

# A way to run the change of an object, which is `@`.
CONTEXTS = (
    "CHANGE", "self.change(@)",
    "for k in ITERABLE(x):\n    self.out += 1\n    if self.out < 3:\n        CHANGE",
    "if c:\n    CHANGE", "size = self.change_and_size(@)",
)  # fmt: skip

# The name through which the object is changed, and the one that is read at the end.
USES = (
    ("x", "SECOND"), ("SECOND", "x"), ("PLACE", "x"), ("x", None), ("SECOND", None),
    ("PLACE", "SECOND"), ("SECOND", "SECOND"),
)  # fmt: skip

# Each family is a product, and only the last is too large to run completely. The last two factors
# are the position of the change in its kind, and whether the program is a helper with a value.
FAMILIES: dict[str, tuple[Sequence[Any], ...]] = {
    "names": (KINDS, SOURCES[:3], SECOND_NAMES, BETWEEN[:1], CONTEXTS[:1], USES[:2], (0, 1), [0]),
    "places": (KINDS, SOURCES[2:], SECOND_NAMES[:1], BETWEEN, CONTEXTS[:3], USES[2:4], (0, 2), [0]),
    "helpers": (KINDS, SOURCES, SECOND_NAMES[:2], BETWEEN[:2], CONTEXTS[:2], USES[:4], [0], [1]),
    "all": (KINDS, SOURCES, SECOND_NAMES, BETWEEN, CONTEXTS, USES, (0, 1, 2), (0, 1)),
}  # fmt: skip
SAMPLE = 100
"""How many programs of each family the tests take."""
STRIDE = 2_654_435_761
"""A prime above the size of each family, so that its multiples visit every program once."""

# A program has only the definitions that it uses: one mutable field changes how all is translated.
METHODS = {
    "make": "def make(self) -> T:\n    return NEW",
    "first": "def first(self) -> T:\n    return self.rows[0]",
    "same": "def same(self, v: T) -> T:\n    return v",
    "counted": "def counted(self, v: T) -> T:\n    self.out += 1\n    return v",
    "keep": "def keep(self, v: T) -> None:\n    self.b = v",
    "renew": "def renew(self) -> None:\n    PLACE = NEW",
    "both": "def both(self, v: T) -> tuple[T, T]:\n    return v, v",
    "wrapped": "def wrapped(self, v: T) -> list[T]:\n    return [v, NEW]",
    "put": "def put(self, vs: list[T], v: T) -> None:\n    vs.insert(0, v)",
    "take": "def take(self, vs: list[T]) -> T:\n    return vs.pop()",
    "swap": "def swap(self, vs: list[T], v: T) -> int:\n    vs.reverse()\n    CHANGE\n    return 1",
    "sneak": "def sneak(self, w: T) -> int:\n    v = w\n    CHANGE\n    return SIZE(v)",
    "change": "def change(self, v: T) -> None:\n    CHANGE",
    "change_and_size": "def change_and_size(self, v: T) -> int:\n    CHANGE\n    return SIZE(v)",
}
FIELDS = {
    "a": ("T", "NEW"), "b": ("T", "NEW"), "rows": ("list[T]", "[NEW, NEW]"),
    "table": ("dict[int, T]", "{0: NEW}"), "box": ("Box", "Box(NEW)"),
    "maybe": ("T | None", "NEW"), "queue": ("deque[T]", "deque([NEW, NEW])"),
    "pair": ("tuple[T, T]", "(NEW, NEW)"), "frozen": ("Frozen", "Frozen(NEW)"),
    "total": ("dict[Key, T]", "{i: NEW for i in Key}"),
    "fixed_keys": ("Map[Key, T]", "Map({i: NEW for i in Key})"),
}  # fmt: skip
GLOBALS = {
    "Cell": "@dataclass\nclass Cell:\n    n: int\n    log: list[int]\n"
    "    def bump(self) -> None:\n        self.n += 7",
    "Key": "class Key(Enum):\n    A = 1\n    B = 2",
    "Box": "@dataclass\nclass Box:\n    item: T",
    "Frozen": "@dataclass(frozen=True)\nclass Frozen:\n    item: T",
    "untyped": "def untyped(v):\n    return v",
    "SHARED": "SHARED = NEW",
}
FRAME = """\
from collections import Counter, deque
from copy import deepcopy
from dataclasses import dataclass, replace
from enum import Enum
from itertools import combinations
from ballotproof.spec.lang import Const, Map, Model, Protocol, Set, action, fill, require
{top}
class P(Protocol):
    out: int
{fields}
    def init(self) -> None:
        self.out = 0
{init}
    @action
    def step(self, c: bool) -> None:
        require(self.out == 0)
        self.out = 1
{body}
{methods}
MODELS = [Model(name="m", protocol=P, constants={{{constants}}})]
"""


def family_size(family: str) -> int:
    return math.prod(map(len, FAMILIES[family]))


def write_program(family: str, number: int) -> str:
    """Return the text of the program at this position of a family."""
    rest, picks = number * STRIDE % family_size(family), []
    for options in FAMILIES[family]:
        rest, i = divmod(rest, len(options))
        picks.append(options[i])
    kind, (source, place), (naming, second), between, context, (changed, shown) = picks[:6]
    change = kind.changes[picks[6]]
    changing = context.replace("CHANGE", change).replace("@", changed)
    tail = "\n".join(filter(None, (between, changing, shown and f"self.out += SIZE({shown})")))
    naming = naming if "REST" in naming else f"{naming}\nREST"
    body = re.sub(r"( *)REST", lambda x: indent(tail, x[1]), f"{source}\n{naming}")
    return write_module(kind, body.replace("SECOND", second), place, change, is_helper=picks[7])


def write_module(kind: Kind, body: str, place: str, change: str, *, is_helper: bool) -> str:
    """Return a specification whose action, or a helper of it, has this body."""
    methods = "\n".join(x for name, x in METHODS.items() if f"self.{name}(" in body)
    methods = methods.replace("CHANGE", change.replace("@", "v"))
    body, methods = (x.replace("PLACE", place) for x in (body, methods))
    if is_helper:
        inner = indent(f"out = 1\n{body.replace('self.out', 'out')}\nreturn out", " " * 4)
        body = "size = self.helper(c)\nself.out = size"
        methods += f"\ndef helper(self, c: bool) -> int:\n{inner}"
    constants = ""
    if kind.annotation.startswith("Map") and "SHARED" in body + methods:  # a model can bind a Map
        body, methods = (x.replace("SHARED", "self.fixed") for x in (body, methods))
        methods += "\nfixed = Const[T]()"
        constants = '"fixed": {Key.A: 1, Key.B: 2}'
    fields = {k: x for k, x in FIELDS.items() if re.search(rf"self\.{k}\b", body + methods)}
    used = f"{body} {methods} {fields} {kind.annotation}"
    text = FRAME.format(
        top="\n".join(x for name, x in GLOBALS.items() if name in used),
        fields="\n".join(f"    {k}: {x}" for k, (x, _) in fields.items()),
        init="\n".join(f"        self.{k} = {x}" for k, (_, x) in fields.items()),
        constants=constants,
        body=indent(body, " " * 8),
        methods=indent(methods, " " * 4),
    )
    forms = {"COPY": kind.copy, "SIZE": kind.size, "ITERABLE": kind.iterable}
    text = re.sub(r"(COPY|SIZE|ITERABLE)\((.*?)\)", lambda x: forms[x[1]].replace("@", x[2]), text)
    numbers = iter(range(10, 1000, 10))
    text = re.sub("NEW", lambda _: kind.new.replace("#", str(next(numbers))), text)
    return re.sub(r"\bT\b", kind.annotation, text)


def check_program(text: str) -> str:
    """Return "refused", "agrees", or how the translation differs from plain Python."""
    with ExitStack() as stack:
        try:
            (model,) = stack.enter_context(loaded(text))
            spec = read(model.protocol, model)
        except SpecError:
            return "refused"
        try:
            compare(model, spec=spec)
        except Disagreement as error:
            return f"{error}\n{text}"
    return "agrees"


def check_family(family: str, count: int) -> Counter[str]:
    """Count the outcomes of the first programs of a family."""
    return Counter(check_program(write_program(family, i)) for i in range(count))


if __name__ == "__main__":
    chosen, *limit = sys.argv[1:]
    outcomes = check_family(chosen, int(limit[0]) if limit else family_size(chosen))
    sys.stdout.writelines(f"{times} {outcome}\n" for outcome, times in outcomes.items())
    sys.exit(bool(outcomes.keys() - {"refused", "agrees"}))
