"""``//`` and ``%`` mean what they mean to Python, in every engine and for numbers of all signs."""

from __future__ import annotations

import itertools
from functools import partial

from ballotproof.model_check.backends.circuit.bounded_model_check import bounded_model_check
from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.evaluate import SymbolicEnvironment, SymbolicEvaluator
from ballotproof.model_check.backends.fol.signature import EncodingOptions, Signature
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir.sorts import INT
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram

from .test_native import agree
from .test_regressions import module
from .two_engines import compare, loaded

DIVIDED = """
class Drawn(Protocol):
    left: int
    right: int
    quotient: int
    rest: int
    def init(self) -> None:
        self.left = 0
        self.right = 0
        self.quotient = 0
        self.rest = 0
    @action
    def choose(self, a: int, b: int) -> None:
        require(a in range(-3, 4))
        require(b in range(-2, 3))
        require(self.right == 0 and b != 0)
        self.left = a
        self.right = b
    @action
    def divide(self) -> None:
        require({guard})
        self.quotient = self.left // self.right
        self.rest = self.left % self.right
    @invariant
    def law(self) -> bool:
        return self.rest == 0 or self.left == self.quotient * self.right + self.rest
    @invariant
    def sign(self) -> bool:
        return self.rest * self.right >= 0 and self.rest * self.rest <= self.right * self.right
    @reachable
    def below(self) -> bool:
        return self.quotient == -2 and self.rest == -1
MODEL = Model(name="x", protocol=Drawn, sizes={{}}, integers=(-3, 3))
"""


def test_all_engines_divide_alike() -> None:
    with loaded(module(DIVIDED.format(guard="self.right != 0"))) as (model,):
        assert compare(model).states == 53
        for code in (InterpretedProgram, partial(CompiledProgram, cache=False)):
            agree(model, Limits(), code)
        spec = read(model.protocol, model)
        found = bounded_model_check(spec, model, Interpreter(spec, model), 2)
        assert (found.finding, found.steps) == (None, 2)


def test_a_division_by_zero_is_the_same_mistake_everywhere() -> None:
    with loaded(module(DIVIDED.format(guard="self.rest == 0"))) as (model,):
        assert compare(model).codes == {"BP515"}
        agree(model, Limits(), InterpretedProgram)


def test_proofs_divide_by_numbers() -> None:
    """Solvers are only asked for divisors above 0, where theirs is Python's division."""
    with loaded(module(DIVIDED.format(guard="self.right != 0"))) as (model,):
        spec = read(model.protocol, model)
    evaluator, nothing = (
        SymbolicEvaluator(spec, Signature(EncodingOptions())),
        SymbolicEnvironment({}, {}),
    )
    for a, b in itertools.product(range(-5, 6), (-3, -1, 1, 3)):
        left, right = n.Literal(a, INT), n.Literal(b, INT)
        assert evaluator.evaluate(n.Div(left, right), nothing) is t.int_literal(a // b)
        assert evaluator.evaluate(n.Mod(left, right), nothing) is t.int_literal(a % b)
    evaluator.collecting = True
    evaluator.evaluate(by_zero := n.Div(n.Literal(1, INT), n.Literal(0, INT)), nothing)
    assert evaluator.obligations == [(t.FALSE, by_zero)]
