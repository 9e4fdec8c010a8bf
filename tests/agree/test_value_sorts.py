"""A value that is known to have a narrower or wider sort than its expression changes no result.

Method: the interpreter against plain Python, and native code, both unrolled and with run-time
loops, against the interpreter. Counting up from the result makes each result a different search.
"""

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import sorts as s
from ballotproof.model_check.native.lower import code_writer
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.search import bound_estimation

from .test_native import agree
from .test_regressions import module
from .two_engines import compare, loaded

SPECIFICATION = """
@record
class Always:
    number: int
    to: Node

@record
class Maybe:
    number: int
    to: Node | None

class Drawn(Protocol):
    out: int
    log: tuple[int, ...]
    who: Node | None
    other: Always | Ping
    sent: frozenset[Always | Maybe]
    ints: frozenset[int]
    def init(self, a: Node, full: bool) -> None:
        self.out = -1
        self.log = (1, 0) if full else ()
        self.who = a if full else None
        self.other = Always(0, a) if full else Ping(0)
        self.sent = frozenset({Always(0, a)})
        self.ints = frozenset({len(self.log), 1})
    @action
    def count(self) -> None:
        require(0 <= self.out < 4)
        self.out += 1
    @action
    def run(self, m: Always | Maybe, a: Node) -> None:
        require(m in self.sent and self.out == -1)
        BODY
"""

BODIES = {
    "a field that another class makes optional, changed in a loop": """
        x = m.to
        for i in self.log:
            x = None
        self.out = int(x is None)
    """,
    "the same field in a list": "self.out = int([m.to, self.who][len(self.log) // 2] is None)",
    "a union with an untyped empty set": "self.out = len((frozenset(), self.out)[0] | self.ints)",
    "a choice of an untyped empty set": """
        self.out = len((frozenset(), self.out)[0] if self.who is None else self.ints)
    """,
    "an intersection with other classes": """
        self.out = sum(1 for x in self.sent & frozenset({self.other}) if x.to is not None)
    """,
    "a local of one branch, and again after a parameter": """
        if self.who is not None:
            x = 1
            self.out = x
        require(a != self.who)
        if self.who is None:
            x = 2
            self.out = x
    """,
}


@pytest.mark.critical
@pytest.mark.parametrize("unrolled_lines", [code_writer.WRITTEN_OUT, 0])
@pytest.mark.parametrize("name", BODIES)
def test_engines_agree(name, unrolled_lines, monkeypatch):
    monkeypatch.setattr(bound_estimation, "WALKS", 0)
    monkeypatch.setattr(code_writer, "WRITTEN_OUT", unrolled_lines)
    with loaded(module(SPECIFICATION.replace("BODY", BODIES[name].strip()))) as (model,):
        spec = read(model.protocol, model)
        system = Interpreter(spec, model)
        assert not compare(model, lambda *_: system, spec=spec).codes
        agree(model, Limits(), InterpretedProgram, (), checked=True, system=system)


ONE, OTHER = s.RecordSort("One", ()), s.RecordSort("Other", ())


@pytest.mark.parametrize(
    "container", [s.OptionSort, s.SeqSort, s.SetSort, s.BagSort, lambda of: s.MapSort(s.BOOL, of)]
)
@pytest.mark.parametrize(("narrow", "wide"), [(s.NEVER, s.INT), (ONE, s.UnionSort((ONE, OTHER)))])
def test_a_subsort_has_a_common_sort_with_its_supersort(container, narrow, wide):
    a, b = container(narrow), container(wide)
    assert s.is_subsort(a, b)
    assert s.common_sort(a, b) == s.common_sort(b, a) == b
