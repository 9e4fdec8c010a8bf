"""Every engine supports every construct, and `prove` refuses those that the documentation lists.

Method: each example is made the action of a small protocol. Every engine must give the answers of
the interpreter, and a proof must have its formulas unless the page lists the construct. Together
the examples have every kind of node that the front end makes.
"""

from __future__ import annotations

import re
import textwrap
from pathlib import Path
from typing import get_args

import pytest

from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir.walk import statements_in, subexpressions
from ballotproof.model_check.native.lower import code_writer
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.search import bound_estimation
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects
from ballotproof.spec.lang import Model, Proof
from ballotproof.spec.lang.errors import SpecError, Unsupported

from .test_bounded import InGivenStates
from .test_interpret_plain import chosen, explored
from .test_native import CHECKED, agree
from .two_engines import compare, loaded

PAGE = Path(__file__).resolve().parents[2] / "docs" / "reference" / "limits.md"
REFUSED = dict(re.findall(r"(?m)^\| ([^|]+) \| `(.+)` \|$", PAGE.read_text("utf-8")))
PROVABLE = {
    "logic": "require(implies(self.n > 0, not self.up[a])); self.n = 0",
    "arithmetic": "self.n = max(-3, min(2 * self.n - 1, self.limit))",
    "division": "self.n = self.n // -2 + self.n % 3; self.n *= 2; self.n %= 3",
    "ints that grow": "self.n = 3 * self.n if 0 < self.n < 999 else 1",
    "products that could overflow": "self.n = self.n * 1000000007 * 2000000011 % 5 % 3",
    "orders": "if self.term <= t: self.term = Term.first()",
    "optional values": "if self.vote is not None: self.term = self.vote",
    "tuples": "self.pair = (self.pair[0], not self.pair[1])",
    "records, unions": "if isinstance(self.last, Ping): self.term = self.last.term",
    "maps": "self.up = Map({b: not self.up[b] for b in Node})",
    "sets": "self.group = (frozenset(Node) - self.group) & {a}",
    "subsets": "self.up[a] = a in self.group and self.group <= {a}",
    "proper subsets": "self.up[a] = self.group > {a}",
    "a message as parameter": "require(m in self.sent); self.sent.discard(m)",
    "quantifiers, quorums": "self.up[a] = any(all(self.up[b] for b in q) for q in Quorum)",
    "set comprehensions": "self.group = frozenset(b for b in Node if self.up[b])",
    "a count compared with 0, 1, 2 or 3": (
        "self.up[a] = sum(1 for b in Node if self.up[b]) <= 1 or len(self.group) == 2"
    ),
    "a count compared with its sort's": "self.up[a] = 2 * len(self.group) > len(Node)",
    "a majority of a set": "self.up[a] = 2 * len(self.group & {a}) > len(self.group)",
    "mapped sequences": "self.log = tuple(1 - x for x in self.log)",
    "`the` among sets": (
        "self.group = the(s for s in subsets(self.group) if s == self.group - {a})"
    ),
    "the one value": "if self.up[a]: self.vote = the(self.vote for b in Node if self.up[b])",
    "least, greatest": "self.n = max(x for x in self.log) - min(x for x in self.log)",
    "sequences": "self.log = self.log[1:] + (self.log[0],)",
    "sequences of either length": "x: tuple[int, ...] = () if self.up[a] else (0, 1); self.log = x",
    "sets of sequences": "self.logs -= frozenset(x for x in self.logs if x != self.log)",
    "long sequences": "k = self.n + 12; self.long = self.long[k:] + self.long[:k]",
    "sets of long sequences": "self.copies.add(self.long)",
    "loops over a set": "for c in self.group: self.up[c] = False",
    "helpers": "self.put(self.double(self.n) % 3)",
    "recursion to a stated depth": "self.n = self.total(self.log)",
    "a record with other fields": (
        "if isinstance(self.last, Ping): self.last = replace(self.last, term=t)"
    ),
}
EXAMPLES = PROVABLE | REFUSED

# name: type, first value, how another action changes it
FIELDS = {
    "n": ("int", "0", "self.n = self.n + 1 if self.n < 2 else -1"),
    "term": ("Term", "Term.first()", "self.term = t"),
    "vote": ("Term | None", "None", "self.vote = t"),
    "pair": ("tuple[int, bool]", "(0, False)", "self.pair = (1, True)"),
    "last": ("Ping | Pong", "Pong()", "self.last = Ping(t)"),
    "up": ("Map[Node, bool]", "fill(Node, False)", "self.up[a] = True"),
    "group": ("frozenset[Node]", "frozenset()", "self.group |= {a}"),
    "sent": ("Set[Ping | Pong]", "Set()", "self.sent.add(Ping(t))"),
    "bag": ("Bag[Node]", "Bag()", "if len(self.bag) < 3: self.bag.add(a)"),
    "log": ("tuple[int, ...]", "(0,)", "self.log = (1, *self.log)[:3]"),
    "logs": ("frozenset[tuple[int, ...]]", "frozenset()", "self.logs |= {self.log}"),
    "long": ("tuple[int, ...]", "tuple(i for i in range(30))", "pass"),
    "copies": ("Set[tuple[int, ...]]", "Set()", "self.long = self.long[7:] + self.long[:7]"),
}

TEXT = """
from __future__ import annotations
from dataclasses import replace
from ballotproof.spec.lang import *

class Node(Sort): pass
class Term(TotalOrder): pass
class Quorum(QuorumOf[Node]): pass

@record
class Ping:
    term: Term

@record
class Pong: pass

class Example(Protocol):
    limit = Const[int]()
{fields}

    def init(self) -> None:
{first}

    def double(self, x: int) -> int:
        return x + x

    def put(self, x: int) -> None:
        self.n = x

    @recursive(depth=4)
    def total(self, log: tuple[int, ...]) -> int:
        return log[0] + self.total(log[1:]) if log else 0

    def checksum(self, log: tuple[int, ...]) -> int:
        made = 0
        for x in log:
            made = 2 * made + x
        return made

    @action
    def example(self, a: Node, t: Term{drawn}) -> None:
{example}
{others}

    @step_invariant
    def claim(self, after: Example) -> bool:
        return {claim}

MODELS = [Model(name="m", protocol=Example, sizes={{Node: 2, Term: 2}}, constants={{"limit": 2}})]
"""


def text_of(example: str) -> str:
    used = {x: field for x, field in FIELDS.items() if re.search(rf"self\.{x}\b", example)}
    return TEXT.format(
        fields="\n".join(f"    {x}: {kind}" for x, (kind, _, _) in used.items()),
        first="\n".join(f"        self.{x} = {first}" for x, (_, first, _) in used.items()),
        drawn=", m: Ping" * ("require(m in" in example),
        example=textwrap.indent(example, " " * 8),
        others="".join(
            f"    @action\n    def change_{x}(self, a: Node, t: Term) -> None:\n        {change}\n"
            for x, (_, _, change) in used.items()
        ),
        claim=" and ".join(f"(after.{x} == self.{x} or self.limit > 0)" for x in used),
    )


def has_formulas(model: Model) -> bool:
    conditions = generate_obligations(Proof(name="p", protocol=model.protocol, of=model.protocol))
    try:
        lowering = QueryEncoder(conditions, EncodingOptions())
        for cell in conditions.select_obligations(["example"]):
            lowering.queries(cell)
    except Unsupported:
        return False
    return True


@pytest.mark.critical
@pytest.mark.parametrize("name", EXAMPLES)
def test_a_construct(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    example = EXAMPLES[name]
    monkeypatch.setattr(bound_estimation, "WALKS", 0)
    monkeypatch.setattr(bound_estimation, "SAMPLE", 10)
    with loaded(text_of(example)) as (model,):
        formulas = InGivenStates(model)
        system = formulas.system
        compare(model, lambda *_: system, spec=system.read, states=20)
        formulas.compare(chosen(explored(system, 30), 10))
        code = CHECKED if "self.long" in example else InterpretedProgram
        agree(model, Limits(states=40), code, checked=True, system=system)
        monkeypatch.setattr(code_writer, "WRITTEN_OUT", 0)
        agree(model, Limits(states=40), InterpretedProgram, checked=True, system=system)
        assert has_formulas(model) == (name in PROVABLE)


@pytest.mark.critical
@pytest.mark.parametrize("engine", [Engine.PYTHON, Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize(("example", "code"), [
    ("self.group = frozenset({the(self.group | {a})})", "BP516"),
    ("self.group = frozenset({the(self.group & {a})})", "BP516"),
    ("self.n = self.total(self.log + self.log)", "BP518"),
])  # fmt: skip
def test_no_one_value_and_too_deep_are_mistakes(example: str, code: str, engine: Engine) -> None:
    with loaded(text_of(example)) as (model,), pytest.raises(SpecError, match=code):
        check(model, engine=engine)


def test_a_step_without_room_after_others_leaves_no_state_behind() -> None:
    text = text_of("self.n = 1").replace("self.n = 0", "self.n = 2")
    text = text.replace(
        FIELDS["n"][2], "self.n = tuple(self.n + i for i in range(9))[self.n] % 2 + 1"
    )
    with loaded(text.replace("@step_invariant", POSITIVE)) as (model,):
        assert check(model, engine=Engine.NATIVE).evidence.states == 2


POSITIVE = "@invariant\n    def positive(self) -> bool: return self.n > 0\n    @step_invariant"


def test_the_examples_leave_nothing_out() -> None:
    assert len(REFUSED) == 8
    with loaded(text_of("\n".join(EXAMPLES.values()))) as (model,):
        spec = read(model.protocol, model)
    met: set[object] = set()
    for one in (spec, inline(inline_effects(spec))):
        for part in (one.init, *one.actions, *one.properties):
            nodes = [*statements_in(part.body), *subexpressions(part.body)]
            met |= {*map(type, nodes), *(x.op for x in nodes if isinstance(x, n.Fold))}
    assert {*get_args(n.AnyExpr), *get_args(n.Stmt), *n.FoldOp} - met == set()
