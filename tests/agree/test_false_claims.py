"""What a search refutes, no proof shows and no formula of so many steps lets pass.

Each row is a small action on two fields, ``a`` and ``b``, that leaves a bool in ``self.out``. Eight
claims say that it is never true, or never false, for one of four pairs of values. The interpreter
tells which are false, and the solver must fail on each: where the values are written out, and where
they are those of an unknown state. A mistake at run time must leave definedness open.
"""

import itertools
import textwrap
from collections import Counter
from dataclasses import replace
from functools import partial

import pytest

from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.backends.fol.solver import SolverAnswer, solve_with_z3
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.induction.solving.strategies import first_attempt_encoding
from ballotproof.spec.lang.errors import SpecError, Unsupported
from ballotproof.spec.lang.proof import Proof

from .formulas import by_formulas
from .test_regressions import module
from .two_engines import loaded

VALUES = {  # two of each sort; `s` and `r` are different nodes, `t` is a later term, `q` a quorum
    "bool": ("False", "True"),
    "int": ("-1", "1"),
    "int | None": ("None", "1"),
    "Node": ("s", "r"),
    "Node | None": ("None", "s"),
    "Term": ("Term.first()", "t"),
    "Term | None": ("None", "t"),
    "Quorum": ("q", "q"),
    "Ping": ("Ping(0)", "Ping(1)"),
    "Ping | Vote": ("Ping(1)", "Vote(True, 1)"),
    "Ping | Many": ("Ping(1)", "Many((1,))"),
    "Ping | Maybe": ("Ping(1)", "Maybe(None)"),
    "Ping | Vote | None": ("None", "Vote(True, 1)"),
    "Many": ("Many((0,))", "Many((1,))"),
    "tuple[int, int]": ("(0, 0)", "(0, 1)"),
    "tuple[int, ...]": ("()", "(0, 1)"),
    "tuple[int | None, ...]": ("(None, 1)", "(0, 1)"),
    "frozenset[Node]": ("frozenset()", "frozenset({s})"),
}
KIN = [
    ("int", "int | None"),
    ("Node", "Node | None"),
    ("Ping", "Ping | Vote", "Ping | Vote | None"),
    ("Many", "Ping | Many"),
    ("tuple[int, int]", "tuple[int, ...]"),
    ("Quorum", "frozenset[Node]"),
]
PAIRS = list(
    dict.fromkeys(
        [*((x, x) for x in VALUES), *(p for kin in KIN for p in itertools.permutations(kin, 2))]
    )
)

USES = [  # `self.all` is a Set that holds `a`, `self.map` has `a` at each node, `m` is drawn
    "out = a == b",
    "out = a < b",
    "out = b in self.all",
    "out = b in (a, a)",
    "out = b in self.all.of(Ping)",
    "out = len({a, b}) == 1",
    "out = not ({b} - frozenset(self.all))",
    "out = any(x == a for x in {b} & frozenset(self.all))",
    "out = not frozenset({a}) <= frozenset(x for x in self.all if x != b)",
    "out = sum(1 for _ in {a, b} for _ in self.all) < 2",
    "out = a in (frozenset({a}) if self.i else frozenset({b}))",
    "out = a.number == b.number",
    "out = isinstance(a, Ping) and a.number + 1 > 1",
    "out = a // 2 == b % -2",
    "out = (a + b)[1:3] == b[1:]",
    "out = all(a[k:] == b[k:] for k in range(2))",
    "out = max(a, b) == min(b, a)",
    "out = a[0] in b",
    "out = (s in a) == any(x != s for x in b)",
    "out = len(frozenset(a) - frozenset(b)) == 1",
    "out = sum(x == b for x in self.all) >= 1",
    "out = frozenset({a}) in {frozenset({b}), frozenset(self.all) - {a}}",
    "out = any(x.number == 1 for x in self.all.of(Ping) | {b})",
    "out = any(x == b for x in self.all if any(x != b for x in (b, a)))",
    "self.map = Map({n: a if n == s else b for n in Node})\nout = self.map[r] == a",
    "match a:\n case Ping(number=k):\n  out = k == 1\n case _:\n  out = a == b",
    "for x in self.all:\n require(x != b)\nout = True",
    "for x in (s, s):\n if a[0] == 0:\n  pass\nout = True",
    "self.all.discard(b)\nout = not self.all",
    "if self.j:\n self.all.add(a)\nelse:\n self.all.add(b)\nout = b in self.all",
    "x = a\nif self.i:\n x = b\nout = x in self.all",
    "for n in {s}:\n self.map[n] = b\nout = self.map[s] == self.map[r]",
    "for x in {a, b}:\n if x != a:\n  self.all.add(x)\nout = len(self.all) > 1",
    "for n in Node:\n x = a[0]\nout = True",
    "require(m in self.all)\nout = m == b",
]
PROVES = "proves something true"
CLAIMS = "".join(
    f"""
    @invariant
    def never_{k}(self) -> bool:
        return not (self.out == {out} and self.i == {i} and self.j == {j})"""
    for k, (out, i, j) in enumerate(itertools.product((False, True), repeat=3))
)


def specification(a, b, use, network=None):
    first, second = " if self.i else ".join(VALUES[a]), " if self.j else ".join(VALUES[b])
    drawn = f", m: {b}" if "(m in" in use else ""
    return module(f"""
@record
class Many:
    number: tuple[int, ...]
@record
class Maybe:
    number: int | None
@record
class Post:
    source: Node
    dest: Node
    load: {a}
class Drawn(Protocol):
    {"net: Network[Post]" if network else ""}
    out: bool | None
    i: bool
    j: bool
    a: {a}
    b: {b}
    all: Set[{a}]
    map: Map[Node, {a}]
    def init(self, i: bool, j: bool, s: Node, r: Node, t: Term, q: Quorum) -> None:
        require(s != r and t > Term.first())
        {"self.net = Network()" if network else ""}
        self.out = None
        self.i = i
        self.j = j
        self.a = {first}
        self.b = {second}
        self.all = Set({{self.a}})
        self.map = fill(Node, self.a)
    @action
    def written(self, s: Node, r: Node, t: Term, q: Quorum{drawn}) -> None:
        require(s != r and t > Term.first() and self.out is None)
        self.a = {first}
        self.b = {second}
        self.all = Set({{self.a}})
        self.map = fill(Node, self.a)
        a = self.a
        b = self.b
{textwrap.indent(use, " " * 8)}
        self.out = out
    @action
    def unknown(self, s: Node, r: Node, t: Term, q: Quorum{drawn}) -> None:
        require(s != r and t > Term.first() and self.out is None)
        a = self.a
        b = self.b
        self.a = {first}
        self.b = {second}
        require(a == self.a and b == self.b and frozenset(self.all) == {{a}})
        require(all(self.map[node] == a for node in Node))
{textwrap.indent(use, " " * 8)}
        self.out = out{CLAIMS}
MODEL = Model(name="x", protocol=Drawn, sizes={{Node: 2, Term: 2}},
              quorums={{Quorum: at_least(2)}}, network={network})
""")


def refuted(system):
    """The claims that a step breaks; ``defined`` among them if one makes a mistake."""
    found = set()
    for state in system.initial():
        try:
            steps = system.successors(state)
        except SpecError:
            found.add("defined")
        else:
            found.update(x for step in steps for x in system.broken_invariants(step.target))
    return found


def proved(lowering, cell):
    """By patterns; without tags by a search for models, which finds more instances."""
    models = not lowering.style.tags
    problems = map(lowering.query_to_named_assertions, lowering.queries(cell, ()))
    replies = (
        solve_with_z3(lowering.signature, p, resources=20_000, models=models) for p in problems
    )
    return all(reply.answer is SolverAnswer.UNSATISFIABLE for reply in replies)


def judged(a, b, use, network=None):
    """How far a row comes. **Errors** AssertionError if what is false passes."""
    with loaded(specification(a, b, use, network)) as (model,):
        try:
            spec = read(model.protocol, model)
        except SpecError:
            return "refused"
        system = Interpreter(spec, model)
        false = refuted(system)
        assert by_formulas(spec, model, system) != "no formula"
        proof = Proof(name="p", protocol=model.protocol, of=model.protocol, network=model.network)
        conditions = generate_obligations(proof)
        cells = conditions.select_obligations(["written", "unknown"])
        try:
            for style in (
                replace(first_attempt_encoding(conditions), order="int"),
                EncodingOptions(tags=False),
            ):
                shown = partial(proved, QueryEncoder(conditions, style))
                assert not [c.name for c in cells if c.property_label in false and shown(c)], (a, b)
            true = (c for c in cells if c.goal is not None and c.property_label not in false)
            return PROVES if any(map(shown, true)) else "proves nothing"
        except Unsupported:
            return "no first-order form"


@pytest.mark.slow
@pytest.mark.parametrize("use", USES)
def test_every_use_of_kindred_sorts(use):
    found = Counter(judged(a, b, use) for a, b in PAIRS)
    assert not found["no first-order form"]
    assert found[PROVES]


POSTED = """require(not any(True for _ in self.net))
self.net.send(Post(s, r, a))
self.net.send(Post(s, r, b))
self.net.receive(Post(s, r, a))
out = Post(s, r, a) in self.net and all(p.load == b for p in self.net.of(Post))"""


@pytest.mark.slow
@pytest.mark.parametrize("network", ["SetNetwork()", "FifoNetwork()", "BagNetwork()"])
def test_every_sort_in_a_message(network):
    found = Counter(judged(a, a, POSTED, network) for a in VALUES)
    assert found == {"no first-order form" if "Bag" in network else PROVES: len(VALUES)}


@pytest.mark.critical
@pytest.mark.parametrize(
    ("sort", "use"),
    [
        ("tuple[int, ...]", "for n in Node:\n x = a[0]\nout = True"),
        ("tuple[int, ...]", "for n in Node:\n if a[0] == 0:\n  pass\nout = True"),
        ("Ping | Maybe", "out = isinstance(a, Ping) and a.number + 1 > 1"),
    ],
)
def test_rows_that_once_failed(sort, use):
    assert judged(sort, sort, use) == PROVES
