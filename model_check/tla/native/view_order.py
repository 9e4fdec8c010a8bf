"""Find out whether the result of a search under a VIEW depends on its order.

Of the states with one view, a breadth-first search explores the first. Every order picks it from
the same level. So all orders agree, TLC's among them, unless two *rivals* meet: states of one level
with one view, which differ in a variable that can influence a guard, a property or the view.

**Source** for the variables, the cone of influence: E. M. Clarke, O. Grumberg, D. Peled, "Model
Checking" (1999), section 13.1.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import reduce
from operator import or_

from ...native.search.batch_shard import Batch, BatchShard
from .keys import view_components
from .model_kernel import ModelKernel
from .terms import Term, slots_of

__all__ = ["RivalDetector"]


class RivalDetector:
    """Sets ``rival_variables`` of the formulas, to those that the VIEW would have to show."""

    def __init__(self, kernel: ModelKernel, shard: BatchShard) -> None:
        self.kernel, self.shard = kernel, shard
        shown = view_components(kernel.term_of_formula(kernel.formulas.view))
        relevant = [*slots_of(find_cone_of_influence(kernel))]
        self._hidden = [i for i in relevant if kernel.specialiser.now[i] not in shown]
        others = [i for i in relevant if i not in self._hidden and kernel.formulas.group]
        compared = [*self._hidden, *others]
        self._variables = kernel.program.store_words([len(compared), *compared])
        self._first = 0

    @property
    def is_watching(self) -> bool:
        return bool(self._hidden) and not self.kernel.formulas.rival_variables

    def begin_level(self) -> None:
        self._first = self.shard.count

    def assume_rivals(self) -> None:
        """Give up, where the states of a level cannot be compared."""
        self.kernel.formulas.rival_variables = self._hidden

    def inspect(self, batch: Batch) -> None:
        """Look at a batch that has just been inserted."""
        if not self.is_watching:
            return
        rows = self.shard.fetch_stored_rows(batch, self._first)
        given = batch.records, batch.size, rows, self._first, self._variables
        if self.kernel.runner.call("has_rival", *given):
            self.assume_rivals()


def find_cone_of_influence(kernel: ModelKernel) -> int:
    """Return a bit for each variable that can influence a guard, a property, a constraint or the
    VIEW, now or after some steps."""
    width, formulas = kernel.width, kernel.formulas
    sources = [0] * (width + 1)  # of the new value of each variable, and last of all guards
    visited: set[object] = set()

    def variables_read(term: Term, bound: Mapping[int, int]) -> int:
        read = (1 << i % width if i < 2 * width else bound.get(i, 0) for i in slots_of(term.slots))
        return reduce(or_, read, 0)

    def visit(term: Term, bound: Mapping[int, int]) -> None:
        if (key := (term, *map(bound.get, slots_of(term.slots)))) in visited:
            return
        visited.add(key)
        if not term.acts:
            sources[width] |= variables_read(term, bound)
        elif term.op == "step":
            for variable, value in zip(term.data[1:], term.args[1:], strict=True):
                sources[variable] |= variables_read(value, bound)
        elif term.op in ("let", "any"):
            read = variables_read(term.args[0], bound)
            sources[width] |= read * (term.op == "any")
            visit(term.args[1], {**bound, term.data[0]: read})
        else:
            for part in term.args:
                visit(part, bound)

    checks = formulas.holds, formulas.steps_hold, formulas.within, formulas.allowed, formulas.view
    for term in (kernel.next_term, *map(kernel.term_of_formula, checks)):
        visit(term, {})
    cone = sources[width]
    for _ in range(width):
        cone = reduce(or_, (sources[i] for i in slots_of(cone)), cone)
    return cone
