"""Calls, patterns and reads of fields that were once translated wrongly.

Each program is compared with plain Python step by step, before and after inlining, or is refused.
"""

from __future__ import annotations

from textwrap import dedent, indent

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects
from ballotproof.spec.lang.errors import SpecError

from ..agree.two_engines import Plain, compare, loaded

SOURCE = """
from dataclasses import dataclass
from enum import Enum
from types import ModuleType
from ballotproof.spec.lang import *

class Node(Sort): ...
class Color(Enum):
    RED = 0
    GREEN = 1
@record
class Ask:
    count: int
@record
class Tell:
    count: int
{module}
class Base(Protocol):
    ticks: int
    answer: int
    numbers: set[int]
    empty: tuple[int, ...]
    last: Ask | Tell
    sent: Set[Ask]
    def init(self) -> None:
        self.ticks = 0
        self.answer = 0
        self.numbers = set()
        self.empty = ()
        self.last = Ask(0)
        self.sent = Set()
    @action
    def tick(self) -> None:
        require(self.ticks < 2)
        self.ticks += 1
        self.last = Tell(1)

class Tested(Base):
{members}
    @action
    def step(self) -> None:
        require(self.answer == 0)
{step}

MODELS = [Model(name="tested", protocol=Tested, {options})]
"""


def program(step: str = "pass", members: str = "", module: str = "", options: str = "") -> str:
    return SOURCE.format(
        step=indent(dedent(step), " " * 8),
        members=indent(dedent(members), " " * 4),
        module=dedent(module),
        options=options,
    )


ALWAYS_ASKS = """
    def first(self) -> Ask | Tell:
        return Ask(1)
"""

# The program, and the codes of the run-time errors that it reaches.
AGREEING = {
    "a called action runs up to its guard": (program("self.take(Ask(0))", """
        @action
        def take(self, m: Ask) -> None:
            share = 1 // m.count
            require(m in self.sent)
    """), {"BP515"}),
    "a docstring precedes an early use of a parameter": (program(members="""
        @action
        def take(self, m: Ask) -> None:
            '''Take one.'''
            count = m.count
            require(m in self.sent)
    """), set()),
    "the last case evaluates its value pattern": (program("""
        match Color.GREEN:
            case Color.RED:
                self.answer = 1
            case self.favourite | Color.GREEN:
                self.answer = 2
    """, """
        @property
        def favourite(self) -> Color:
            return Color.RED if self.empty[0] else Color.GREEN
    """), {"BP504"}),
    "a guard is never true": (program("""
        match self.last:
            case Ask() if self.ticks is None:
                pass
            case _:
                answer = 1
        self.answer = answer
    """), set()),
    "a recursion goes through a property": (program("self.answer = self.walk(self.ticks)", """
        @property
        def start(self) -> int:
            return self.walk(0)
        def restart_walk(self) -> int:
            return self.start
        @recursive(depth=2)
        def walk(self, n: int) -> int:
            return 1 if n == 0 else self.walk(0) if n == 1 else self.restart_walk()
    """), set()),
    "two records share a recursive method": (program(
        "self.answer = Leaf(0).size() + Tree(Leaf(0)).size()", module="""
        class Sized:
            @recursive(depth=1)
            def size(self) -> int:
                return self.below()
        @dataclass(frozen=True)
        class Leaf(Sized):
            label: int
            def below(self) -> int:
                return 1
        @dataclass(frozen=True)
        class Tree(Sized):
            leaf: Leaf
            def below(self) -> int:
                return self.leaf.size()
    """), {"BP518"}),
    "a function of the module recurses": (program("self.answer = walk(self.ticks)", module="""
        @recursive(depth=2)
        def walk(n: int) -> int:
            return 1 if n == 0 else walk(n - 1)
    """), {"BP518"}),
    "a loop assigns a local that a helper made None": (program("self.answer = self.find()", """
        def nothing(self, x: int) -> None:
            return None
        def first(self) -> int | None:
            return self.nothing(self.ticks // 1)
        def find(self) -> int:
            found = self.first()
            for i in range(2):
                found = i
            return 1 if found is None else 2
    """), set()),
    "a local has the name of a channel's end": (program("""
        _source = 1
        self.answer = _source + sum(1 for m in self.network)
    """, """
        network: Network[Ping]
        def init(self) -> None:
            super().init()
            self.network = Network()
    """, """
        @record
        class Ping:
            source: Node
            dest: Node
    """, "sizes={Node: 1}, network=FifoNetwork()"), set()),
    "an action gives a local another class": (program("""
        m = self.first()
        if self.ticks:
            m = self.last
        self.answer = 1 if isinstance(m, Ask) else 2
    """, ALWAYS_ASKS), set()),
    "a helper gives a local another class": (program("self.answer = self.kind()", ALWAYS_ASKS + """
    def kind(self) -> int:
        m = self.first()
        if self.ticks:
            m = self.last
        return 1 if isinstance(m, Ask) else 2
    """), set()),
}  # fmt: skip


def init_with(statement: str) -> str:
    """A program whose ``init`` may run a statement before the field ``late`` has a value."""
    return program(members=f"""
        late: list[int]
        def init(self, early: bool) -> None:
            super().init()
            if early:
                {statement}
            self.late = []
    """)  # fmt: skip


# The program, in which plain Python raises an error, and the code of its refusal.
REFUSED = {
    "a function is also a method": (program(
        "self.answer = double(1) + self.twice(3)", "twice = double", """
        def double(x: int) -> int:
            return 2 * x
    """), "BP337"),
    "a private name of a module": (program("self.answer = limits.__most", module="""
        limits = ModuleType("limits")
        limits.__most = 1
    """), "BP303"),
    "a private name of a base class": (
        program("self.answer = self.__most").replace("MODELS", "Base.__most = 1\nMODELS"), "BP301"
    ),
    "a Set for a set": (program("self.numbers = Set(); self.numbers.update({1})"), "BP404"),
    "a frozenset is cleared": (
        program("self.numbers = frozenset(); self.numbers.clear()"), "BP404"
    ),
    "on_restart changes a frozenset": (program(members="""
        memory: Volatile[Map[Node, int]]
        def init(self) -> None:
            super().init()
            self.memory = fill(Node, 0)
        def on_restart(self, n: Node) -> None:
            self.sent = frozenset({Ask(1)})
            self.sent.add(Ask(2))
    """, options="sizes={Node: 1}, restarts=1"), "BP404"),
    "init clears a field too early": (init_with("self.late.clear()"), "BP142"),
    "init names a field too early": (init_with("alias = self.late"), "BP142"),
    "init tests a field too early": (init_with("self.ticks = 1 - (self.late is None)"), "BP142"),
    "two exits differ in what they change in place": (program("""
        items = [0]
        alias = items
        for i in range(2):
            if i == 5:
                items = items + [1]
                break
            if i == 1:
                items += [1]
                break
        self.answer = 1 // (len(alias) - 2)
    """), "BP227"),
}  # fmt: skip


@pytest.mark.parametrize(("narrow", "wide", "element"), [
    ("tuple[Ask, int]", "tuple[Ask | Tell, int]", "(self.last, 1)"),
    ("frozenset[Ask]", "frozenset[Ask | Tell]", "frozenset({self.last})"),
    ("Ask | None", "Ask | Tell | None", "self.last if self.ticks else None"),
    ("Tell", "Ask | Tell", "Ask(0)"),
])  # fmt: skip
@pytest.mark.parametrize("callee", ["take", "relay"])
def test_a_callee_draws_only_values_of_the_type_of_its_argument(
    narrow: str, wide: str, element: str, callee: str
) -> None:
    members = f"""
        @action
        def take(self, m: {wide}) -> None:
            require(m in ({element},))
        @action
        def relay(self, m: {wide}) -> None:
            self.take(m)
        @action
        def forward(self, m: {narrow}) -> None:
            self.{callee}(m)
    """
    with loaded(program(members=members)) as (model,), pytest.raises(SpecError) as raised:
        read(model.protocol, model)
    assert raised.value.code == "BP109"


@pytest.mark.parametrize("name", AGREEING)
def test_the_translation_agrees_with_python(name: str) -> None:
    text, codes = AGREEING[name]
    with loaded(text) as (model,):
        spec = read(model.protocol, model)
        for lowered in (spec, inline(inline_effects(spec))):
            assert compare(model, spec=lowered).codes == codes


@pytest.mark.parametrize("name", REFUSED)
def test_what_python_cannot_run_is_refused(name: str) -> None:
    text, code = REFUSED[name]
    with loaded(text) as (model,):
        with pytest.raises(SpecError) as raised:
            read(model.protocol, model)
        assert raised.value.code == code
        plain = Plain(model)
        states, errors = plain.initial()
        assert errors or plain.successors(states[0])[1]
