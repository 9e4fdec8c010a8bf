"""Each operator on values of each two sorts is refused, or means the same to all engines."""

import itertools

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from .test_mixed_sorts import by_all_engines
from .test_regressions import module
from .two_engines import loaded

VALUES = {  # two of each sort; `s` is a node and `q` a quorum
    "bool": ("False", "True"),
    "int": ("0", "1"),
    "int | None": ("None", "1"),
    "bool | None": ("None", "False"),
    "Node": ("s", "s"),
    "Node | None": ("None", "s"),
    "Quorum": ("q", "q"),
    "Ping": ("Ping(0)", "Ping(1)"),
    "Vote | None": ("None", "Vote(True, 1)"),
    "tuple[int, int]": ("(0, 0)", "(0, 1)"),
    "tuple[int, ...]": ("()", "(0, 1)"),
    "tuple[int | None, ...]": ("(None,)", "(0, 1)"),
    "tuple[int, ...] | None": ("None", "()"),
    "frozenset[int]": ("frozenset()", "frozenset({1})"),
    "frozenset[Node]": ("frozenset(q)", "frozenset({s})"),
    "frozenset[Node] | None": ("None", "frozenset({s})"),
    "frozenset[Ping]": ("frozenset()", "frozenset({Ping(0)})"),
    "frozenset[Vote | None]": ("frozenset()", "frozenset({None})"),
    "frozenset[frozenset[Node]]": ("frozenset()", "frozenset({frozenset(q)})"),
    "frozenset[tuple[int, ...]]": ("frozenset({()})", "frozenset({(0, 1)})"),
}
USES = [
    *(f"require(a {sign} b)" for sign in ("==", "<=", "in")),
    *(f"require(a == a {sign} b)" for sign in "+-|&"),
    "require(len({a, b}) == 1)",
    "require(a == (a if self.on else b))",
    "require(a == max(a, b))",
    "require(a[b] == a[0])",
    "require(a[:b] == a)",
    "self.a = b",
]


def specification(a, b, use):
    return module(f"""
class Drawn(Protocol):
    on: bool
    a: {a}
    b: {b}
    def init(self, i: bool, j: bool, s: Node, q: Quorum) -> None:
        self.on = False
        self.a = {" if i else ".join(VALUES[a])}
        self.b = {" if j else ".join(VALUES[b])}
    @action
    def use(self) -> None:
        a = self.a
        b = self.b
        {use}
        self.on = True
    @invariant
    def off(self) -> bool:
        return not self.on
MODEL = Model(name="x", protocol=Drawn, sizes={{Node: 2}}, quorums={{Quorum: at_least(2)}})
""")


def agreed(a, b, use):
    """False if the text is refused. **Errors** AssertionError if engines differ on it."""
    text = specification(a, b, use)
    with loaded(text) as (model,):
        try:
            read(model.protocol, model)
        except SpecError:
            return False
    by_all_engines(text)
    return True


@pytest.mark.slow
@pytest.mark.parametrize("use", USES)
def test_every_pair(use):
    assert sum(agreed(a, b, use) for a, b in itertools.product(VALUES, VALUES))


@pytest.mark.parametrize("b", ["tuple[int, ...] | None", "tuple[int, ...]"])
@pytest.mark.parametrize("among", ["b", "b[1:]", "{b[0]}", "range(b[1])"])
def test_a_collection_is_evaluated_though_none_is_never_in_it(b, among):
    assert agreed("int | None", b, f"require(a in {among})")


@pytest.mark.parametrize("use", ["a <= b", "b > a", "a < (1, b[0])"])
def test_a_sequence_that_may_hold_none_has_no_order(use):
    assert not agreed("tuple[int, ...]", "tuple[int | None, ...]", f"require({use})")
    assert agreed("tuple[int, ...]", "tuple[int, ...]", f"require({use})")
