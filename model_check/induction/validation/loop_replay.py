"""Find the values that a real run gives to the arbitrary state of a loop with an invariant.

The formula of such a loop has one round, from a state of which only the invariant is known. A run
is allowed by it if the state before its last round satisfies the formula. That state is found by
evaluating the formula's own round again and again, from the values at the loop's entry. So the step
that results is plain Python's only if the entry, every round and the exit are translated correctly,
and if the formula forgets all that the loop changes.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....spec.lang.errors import Unsupported
from ....spec.lang.instrumentation import MAX_ITERATIONS
from ...backends.codec import Value
from ...backends.fol import values as v
from ...backends.fol.evaluate import SymbolicEnvironment, SymbolicEvaluator
from ...backends.fol.invariant_rule import EncodedLoop
from ...ir import nodes as n
from ...ir.sorts import Sort
from .finite_structure import Assignment, FormulaNotEvaluableError
from .state_encoding import StateEncoding

__all__ = ["LoopReplay", "Order"]

Order = tuple[int, ...]
"""Which of the remaining elements each round over a set takes; after its end, always the first."""


class LoopReplay:
    """Interprets the symbols of loops in the state that ``encoding`` has loaded."""

    def __init__(self, evaluator: SymbolicEvaluator, encoding: StateEncoding) -> None:
        self._evaluator, self._encoding = evaluator, encoding
        self.order: Order = ()
        self.widths: list[int] = []
        """From how many elements each round of the last run has taken one."""
        self._stored: dict[int, tuple[v.Value, Sort, Value]] = {}
        self._symbolic: dict[tuple[int, n.Expr], tuple[SymbolicEnvironment, v.Value]] = {}

    def follow(self, loops: Sequence[EncodedLoop], given: Assignment) -> Iterator[None]:
        """Run the loops of a step, and pause before each round and at each exit. Each loop keeps
        its last values. **Errors** FormulaNotEvaluableError, InconsistentEncoding."""
        self._stored.clear()
        self.widths.clear()
        self._encoding.load_loop_state(())
        return self._follow(loops, given)

    def find_next_order(self) -> Order | None:
        """Return the order after that of the last run, as an odometer does; None after the last."""
        digits = [*self.order, *[0] * len(self.widths)][: len(self.widths)]
        while digits and digits[-1] + 1 == self.widths[len(digits) - 1]:
            digits.pop()
        return (*digits[:-1], digits[-1] + 1) if digits else None

    def _follow(self, loops: Sequence[EncodedLoop], given: Assignment) -> Iterator[None]:
        holds = self._encoding.structure.evaluate
        for loop in loops:
            if not holds(loop.entry.condition, given):
                continue
            self._begin_round(loop, given, is_first=True)
            for _ in range(MAX_ITERATIONS):  # beyond that, only plain Python has an error
                yield
                yield from self._follow(loop.inner, given)
                if loop.again is None or not holds(loop.again.condition, given):
                    break
                self._begin_round(loop, given, is_first=False)
            else:
                raise FormulaNotEvaluableError

    def _begin_round(self, loop: EncodedLoop, given: Assignment, *, is_first: bool) -> None:
        cut, point = loop.cut, loop.entry if is_first else loop.again
        assert point is not None
        values = {
            x.variable: self._read(x.first if is_first else x.next, point.env, given)
            for x in cut.arbitrary
        }
        if cut.element is not None:
            left = self._read(cut.domain, loop.entry.env, given) - values[cut.progress]
            if left:
                chosen = self.order[len(self.widths) : len(self.widths) + 1] or (0,)
                values[cut.element] = sorted(left, key=repr)[chosen[0]]
                self.widths.append(len(left))
        for x, value in values.items():
            symbolic = loop.entry.env.names[x.name]
            self._stored[id(symbolic)] = symbolic, x.sort, value
        self._encoding.load_loop_state(self._stored.values())

    def _read(self, e: n.Expr, env: SymbolicEnvironment, given: Assignment) -> Value:
        if (id(env), e) not in self._symbolic:
            try:
                self._symbolic[id(env), e] = env, self._evaluator.evaluate(e, env)
            except Unsupported:
                raise FormulaNotEvaluableError from None
        return self._encoding.evaluate_symbolic_value(self._symbolic[id(env), e][1], e.sort, given)
