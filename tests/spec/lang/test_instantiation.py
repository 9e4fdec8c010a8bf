"""A substitution is exact: it replaces one definition, of the code that is loaded, and the front
end accepts only the operations that mean the same on a stand-in as on the real type."""

import importlib
import sys
from itertools import count

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instantiation import instantiate

NUMBERS = count()


@pytest.fixture
def package(tmp_path, monkeypatch):
    """Write modules into a new package, and import them in this order."""
    name = f"generic_{next(NUMBERS)}"
    monkeypatch.syspath_prepend(tmp_path)

    def load(**texts):
        (tmp_path / name).mkdir()
        for module, text in {"__init__": "", **texts}.items():
            (tmp_path / name / f"{module}.py").write_text(text, encoding="utf-8")
        importlib.invalidate_caches()
        return [importlib.import_module(f"{name}.{module}") for module in texts]

    yield load
    for module in [x for x in sys.modules if x.partition(".")[0] == name]:
        del sys.modules[module]


HOME = "def size():\n    return 1\n"


def test_a_definition_is_replaced_under_each_name_that_imports_it(package):
    home, middle, user = package(
        home=HOME,
        middle="from .home import size as length\n",
        user="from .home import size\nfrom .middle import length\nBOTH = size(), length()\n",
    )
    assert instantiate(user, replacing={home: {"size": lambda: 7}})[0].BOTH == (7, 7)
    assert instantiate(home, middle, user, size=lambda: 7)[2].BOTH == (7, 7)
    assert user.BOTH == (1, 1)


@pytest.mark.parametrize(
    "text",
    [
        "def size():\n    return 2\n",
        "from .home import size\n\n\ndef size():\n    return 2\n",
        "from .home import size\n\nif True:\n    size = len\n",
        "from .home import size as length\n\nlength = len\n",
        "from .other import size\n",
        "from .other import *\n",
        "from .other import width as size\n",
        "import math as size\n",
    ],
)
def test_a_second_definition_is_refused(package, text):
    home, _, user = package(home=HOME, other=f"{HOME}width = size\n", user=text)
    with pytest.raises(SpecError, match="a second definition") as raised:
        instantiate(home, user, replacing={home: {"size": len}})
    assert "user.py" in str(raised.value)
    with pytest.raises(SpecError, match="a second definition"):
        instantiate(home, user, size=len)


def test_a_module_cannot_define_a_replaced_name_twice(package):
    (home,) = package(home=HOME + HOME)
    with pytest.raises(SpecError, match=r"home\.py:3.*a second definition"):
        instantiate(home, size=len)


def test_a_substitution_that_matches_nothing_is_refused(package):
    home, user = package(home=HOME, user="class A:\n    x: int\n\n\nclass B:\n    x: int\n")
    for arguments in (
        {"size": len},
        {"replacing": {home: {"size": len}}},
        {"without": ("y",)},
        {"without": ("C.x",)},
        {"adding": {"C.y": 0}},
    ):
        with pytest.raises(SpecError, match="neither defines nor imports"):
            instantiate(user, **arguments)
    with pytest.raises(SpecError, match="has 2 definitions"):
        instantiate(user, without=("x",))


def test_a_field_is_added_unless_the_code_could_read_it(package):
    text = "from msgspec import Struct\n\n\nclass A(Struct):\n    x: int\n\n\nf = lambda a: a.z\n"
    (user,) = package(user=text)
    (made,) = instantiate(user, adding={"A.y": 7})
    assert (made.A(1).y, made.A(1, 2).y, hasattr(user.A(1), "y")) == (7, 2, False)
    for name in ("A.x", "A.z"):
        with pytest.raises(SpecError, match="the code uses that name itself"):
            instantiate(user, adding={name: 0})


CORE = """
from __future__ import annotations
from collections.abc import Iterator
from msgspec import Struct
from msgspec.structs import replace

NodeId = int
Command = bytes
Data = bytes
Members = tuple[NodeId, ...]
LIMIT = 3

class Log(Struct, frozen=True):
    terms: tuple[int, ...] = ()

    def after(self, n: int) -> Iterator[int]:
        return iter(self.terms[n:])

class Server(Struct, frozen=True):
    me: NodeId
    members: Members
    voted_for: NodeId | None = None
    command: Command | None = None
    data: Data | None = None
    log: Log = Log()

    def is_alone(self) -> bool:
        return len(self.members) == 1

def count(of: Members) -> int:
    return len(of)

def covers(of: frozenset[NodeId], me: NodeId) -> bool:
    return of >= frozenset({{me}})

def decide(s: Server, other: Server) -> bool:
    {}
"""

MODEL = """
from __future__ import annotations
from msgspec import Struct
from ballotproof import Model, Protocol, Sort, TotalOrder, action
from ballotproof.spec.lang.instantiation import instantiate
from . import core as real

class Id(TotalOrder): ...
class Value(Sort): ...

class Command(Struct, frozen=True):
    value: Value

class Data(Struct, frozen=True):
    size: int

class Log(Struct, frozen=True):
    terms: tuple[int, ...] = ()

    def after(self, n: int) -> tuple[int, ...]:
        return self.terms[n:]

(core,) = instantiate(real, NodeId=Id, Command=Command, Data=Data, Members=frozenset[Id], Log=Log)

class Servers(Protocol):
    server: core.Server
    decided: bool

    def init(self, me: Id) -> None:
        self.server = core.Server(me, frozenset(Id))
        self.decided = False

    @action
    def decide(self) -> None:
        self.decided = core.decide(self.server, self.server) and not self.server.voted_for

MODEL = Model(name="two", protocol=Servers, sizes={Id: 2, Value: 1})
"""


def translate(package, body):
    core, model = package(core=CORE.format(body.replace("; ", "\n    ")), model=MODEL)
    return core, lambda: read(model.Servers, model.MODEL)


INEXACT = {
    "return not s.voted_for": "0 is false",
    "return (s.voted_for or s.me) == s.me": "0 is false",
    "return bool(s.command)": "b'' is false",
    "return any(x.data for x in (s, other))": "b'' is false",
    "return s.command == s.data": "Command and Data",
    "return s.command in (None, s.data)": "Command and Data",
    "return (1, s.data) == (1, other.data)": "another equality",
    "return s.log == other.log": "another equality",
    "return [s.data].count(other.data) == 1": "another equality",
    "return [s.data].index(other.data) == 0": "another equality",
    "seen = [s.data]; seen.remove(other.data); return not seen": "another equality",
    "return len(frozenset({s.data, other.data})) == 1": "another equality",
    "return len({x.data for x in (s, other)}) == 1": "another equality",
    "return len(set([s.data, other.data])) == 1": "another equality",
    "return len(frozenset({s.command, s.data})) == 1": "Command and Data",
    "seen = {s.data: 1}; return seen.get(other.data, 0) == 1": "another equality",
    "seen = {x.data: 1 for x in (s, other)}; return len(seen) == 1": "another equality",
    "seen = set(); seen.add(s.data); seen.add(other.data); return len(seen) == 1": "equality",
    "seen = {}; seen[s.data] = 1; seen[other.data] = 1; return len(seen) == 1": "equality",
    "return isinstance(s.command, Command)": "only in annotations",
    "return any(n == s.me for n in NodeId)": "only in annotations",
    "return s.members <= other.members": "another container",
    "return s.members == other.members": "another container",
    "mine = s.members; return len(mine - other.members) == 0": "another container",
    "return covers(s.members, s.me)": "another container",
    "return (s.members if s.is_alone() else other.members) < frozenset({s.me})": "container",
    "rest = s.log.after(1); return sum(rest) == sum(rest)": "iterator is replaced",
    "return not s.log.after(1)": "iterator is replaced",
    "match s:;     case Server(_, group):;         return group < group; return True": "matching",
    "return s.me == 0": "BP402",
    "return s.me + 1 > s.me": "BP3",
    "return s.command < other.command": "BP401",
    "return isinstance(s.command, bytes)": "BP",
    "return tuple(s.members)[0] == s.me": "BP3",
}


@pytest.mark.parametrize("body", INEXACT)
def test_an_operation_with_another_meaning_is_refused(package, body):
    with pytest.raises(SpecError, match=INEXACT[body]) as raised:
        translate(package, body)[1]()
    assert "core.py" in str(raised.value)


@pytest.mark.parametrize(
    "body",
    [
        "return s.voted_for in (None, s.me) and s.data is not None and s.me <= other.me",
        "return s.command == other.command",
        "return [s.command].count(other.command) == len({s.me, other.me})",
        "group = s.members; return s.me in group and count(group) > 1 and not s.is_alone()",
        "return frozenset(s.members) <= frozenset(replace(s, members=other.members).members)",
        "rest = tuple(s.log.after(1)); return sum(rest) == sum(x for x in s.log.after(1))",
    ],
)
def test_an_operation_with_the_same_meaning_is_read(package, body):
    assert [x.name for x in translate(package, body)[1]().actions] == ["decide"]


@pytest.mark.parametrize(
    ("name", "patch"),
    [
        ("count", lambda core: setattr(core, "count", lambda of: 0)),
        ("count", lambda core: setattr(core, "count", core.covers)),
        ("count", lambda core: setattr(core.count, "__code__", (lambda of: 0).__code__)),
        ("replace", lambda core: setattr(core, "replace", lambda x, **_: x)),
        ("len", lambda core: setattr(core, "len", lambda _: 1)),
        ("LIMIT", lambda core: setattr(core, "LIMIT", 4)),
        ("Server.is_alone", lambda core: setattr(core.Server, "is_alone", lambda _: True)),
        ("Server.__bool__", lambda core: setattr(core.Server, "__bool__", lambda _: False)),
        ("Log", lambda core: setattr(core, "Log", core.Server)),
    ],
)
def test_code_that_was_replaced_at_run_time_is_refused(package, name, patch):
    core, translate_again = translate(package, "return s.is_alone()")
    translate_again()
    patch(core)
    with pytest.raises(SpecError, match=rf"BP141.*core\.{name}\b"):
        translate_again()
