"""Where a value of a wider sort meets one of a narrower, all engines do what Python does.

Goal: ``voters - {leader}`` means the same everywhere when there is no leader. Method: every use of
two values, for every way in which one sort can be wider than another.
"""

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.spec.lang.errors import SpecError

from .formulas import by_formulas
from .test_native import agree
from .test_regressions import module
from .two_engines import compare, loaded

SORTS = {  # narrow, wide, a value of both, a value of the wide one alone
    "option": ("Term", "Term | None", "Term.first()", "None"),
    "optional int": ("int", "int | None", "0", "None"),
    "union": ("Ping", "Ping | Vote", "Ping(0)", "Vote(False, 0)"),
    "optional union": ("Ping", "Ping | Vote | None", "Ping(0)", "None"),
    "pair": ("tuple[int, bool]", "tuple[int | None, bool]", "(0, True)", "(None, True)"),
    "optional pair": (
        "tuple[int, bool] | None",
        "tuple[int | None, bool] | None",
        "(0, True)",
        "(None, True)",
    ),
    "options of records": ("Ping | None", "Ping | Vote | None", "None", "Vote(False, 0)"),
    "unions that overlap": ("Ping | Held", "Ping | Vote", "Ping(0)", "Vote(False, 0)"),
    "sets": ("frozenset[bool]", "frozenset[bool | None]", "frozenset({True})", "frozenset({None})"),
}

WIDE_SETS = ("frozenset({self.y})", "self.ys", "frozenset(self.y for _ in self.xs)")
USES = [
    *(
        use.replace("WIDE", wide)
        for wide in WIDE_SETS
        for use in (
            "self.n = len(self.xs | WIDE)",
            "self.n = len(self.xs - WIDE)",
            "self.n = len(self.xs & WIDE)",
            "self.n = len(WIDE - self.xs)",
            "self.ys = self.xs | WIDE",
            "self.xs -= WIDE",
            "self.xs &= WIDE",
            "self.xs = frozenset() - WIDE",
            "require(WIDE <= self.xs)",
            "require(self.xs != WIDE)",
            "require(self.x in WIDE)",
        )
    ),
    "require(self.y not in self.xs)",
    "require(self.y not in self.row)",
    "require(self.y not in self.held)",
    "require(self.y not in self.pile)",
    "require(self.y not in (self.x, self.x))",
    "require(self.x != self.y)",
    "require(self.row != (self.y,))",
    "self.n = len(self.row + (self.y,))",
    "self.n = len((*self.row, self.y))",
    "self.n = self.pile.count(self.y)",
    "self.held.discard(self.y)",
]
STORES = [
    "self.x = self.y",
    "self.xs |= {self.y}",
    "self.row = self.row[:0] + (self.y,)",
    "self.held.add(self.y)",
    "z = self.xs | {self.y}; self.xs = z",
]


def specification(kind, uses):
    narrow, wide, both, other = SORTS[kind]
    actions = "".join(
        f"""
    @action
    def use{i}(self) -> None:
        require(self.n == 3)
        self.n = 0
        {use}"""
        for i, use in enumerate(uses)
    )
    return module(f"""
class Drawn(Protocol):
    n: int
    x: {narrow}
    y: {wide}
    xs: frozenset[{narrow}]
    ys: frozenset[{wide}]
    row: tuple[{narrow}, ...]
    held: Set[{narrow}]
    pile: Bag[{narrow}]
    def init(self, same: bool) -> None:
        self.n = 3
        self.x = {both}
        self.y = {both} if same else {other}
        self.xs = frozenset({{self.x}})
        self.ys = frozenset({{self.y}})
        self.row = (self.x,)
        self.held = Set(self.xs)
        self.pile = Bag()
        self.pile.add(self.x)
    @invariant
    def never_two(self) -> bool:
        return self.n != 2{actions}
""")


def by_all_engines(text):
    with loaded(text) as (model,):
        spec = read(model.protocol, model)
        system = Interpreter(spec, model)
        explored = compare(model, lambda *_: system, spec=spec)
        agree(model, Limits(), InterpretedProgram, (), checked=True, system=system)
        assert by_formulas(spec, model, system) != "no formula"
    return explored


@pytest.mark.critical
@pytest.mark.parametrize("kind", SORTS)
def test_a_wider_value_may_be_compared_looked_for_and_taken_out(kind):
    uses = [u for u in USES if not ("overlap" in kind and u.startswith("self.ys"))]
    explored = by_all_engines(specification(kind, uses))
    assert not explored.codes
    assert len(explored.fired) == len(uses)


@pytest.mark.critical
@pytest.mark.parametrize("use", STORES)
@pytest.mark.parametrize("kind", ["option", "pair"])
def test_none_is_not_stored_where_the_type_has_none(kind, use):
    assert by_all_engines(specification(kind, [use])).codes == {"BP505"}


def test_the_mistake_names_the_value_that_is_none():
    with loaded(specification("option", ["self.held.add(self.y)"])) as (model,):
        system = Interpreter(read(model.protocol, model), model)
        with pytest.raises(SpecError, match=r"`self\.y` is None here"):
            [system.successors(state) for state in system.initial()]
