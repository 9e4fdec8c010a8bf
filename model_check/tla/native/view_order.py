"""Find out whether the result of a search under a VIEW depends on its order.

Of the states with one view, a breadth-first search explores the first. Every order picks it from
the same level. So all orders agree, TLC's among them, unless two *rivals* meet: states of one level
with one view, which differ in a variable that can influence a guard, a property, the view or
an error.

A variable that is read only by tests of it alone, such as ``last # None``, makes rivals only if a
test tells the two values apart. Otherwise both states have the same properties, and steps to states
that agree in the same way: the variable keeps its value, or gets the same new one in both.

**Source** for the variables, the cone of influence: E. M. Clarke, O. Grumberg, D. Peled, "Model
Checking" (1999), section 13.1. For the tests, predicate abstraction: S. Graf, H. Saidi,
"Construction of Abstract State Graphs with PVS" (CAV 1997).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import reduce
from operator import or_

from ...native.search.batch_shard import Batch, BatchShard
from .kernel import layout as at
from .model_kernel import ModelKernel
from .state_keys import view_components
from .terms import Term, slot_numbers_in_mask

__all__ = ["ViewMergeDetector"]

Place = tuple[Term, ...]
"""A function and an argument."""

MOST_TEST_COST = 200
"""A costlier predicate is no test, since it is evaluated even where a guard would skip it."""
TOTAL = frozenset({
    "slot", "constant", "tuple", "record", "set", "plus", "subtract", "append",
    "concat", "cup", "cap", "minus", "merge", "size", "cardinality", "domain", "except", "let",
})  # fmt: skip
"""These terms evaluate all their operands, and have a value if those are of the right kinds."""


class ViewMergeDetector:
    """Sets ``rival_variables`` of the formulas, to those that the VIEW would have to show."""

    def __init__(self, kernel: ModelKernel, shard: BatchShard) -> None:
        self.kernel, self.shard = kernel, shard
        shown = view_components(kernel.term_of_formula(kernel.formulas.view))
        relevant = [*slot_numbers_in_mask(find_cone_of_influence(kernel))]
        self._hidden = [i for i in relevant if kernel.specialiser.now[i] not in shown]
        others = [i for i in relevant if i not in self._hidden and kernel.formulas.group]
        tests = (
            {} if kernel.formulas.group else find_predicates_reading_variables(kernel, self._hidden)
        )
        compared = [i for i in (*self._hidden, *others) if i not in tests]
        program = kernel.program
        self._checks = {
            "view_merged_distinct_states": program.store_words([len(compared), *compared])
        }
        if tests:
            results = kernel.specialiser.t("tuple", *(x for own in tests.values() for x in own))
            table = [program.compile_operand(results), len(tests), *tests]
            self._checks["view_merged_distinguishable_states"] = program.store_words(table)
        self._first = 0

    @property
    def is_still_checking(self) -> bool:
        return bool(self._hidden) and not self.kernel.formulas.rival_variables

    def begin_level(self) -> None:
        self._first = self.shard.count

    def assume_distinct_states_merged(self) -> None:
        """Give up, where the states of a level cannot be compared."""
        self.kernel.formulas.rival_variables = self._hidden

    def check_inserted_batch(self, batch: Batch) -> None:
        """Look at a batch that has just been inserted."""
        if not self.is_still_checking:
            return
        rows = self.shard.fetch_stored_states_of_batch(batch, self._first)
        given = batch.records, batch.size, rows, self._first
        if any(self.kernel.runner.call(name, *given, x) for name, x in self._checks.items()):
            self.assume_distinct_states_merged()


def find_predicates_reading_variables(
    kernel: ModelKernel, variables: Sequence[int]
) -> dict[int, list[Term]]:
    """Return the tests of each of these variables that nothing but tests reads."""
    width = kernel.width
    tests: dict[int, list[Term]] = {1 << i: [] for i in variables}
    watched = sum(bit | bit << width for bit in tests)  # with the primed ones
    exposed, waiting, visited = 0, _list_action_and_property_terms(kernel), set[Term]()
    while waiting:
        term = waiting.pop()
        if term in visited or not term.slots & watched:
            continue
        visited.add(term)
        is_cheap = not (term.acts or term.calls) and term.cost <= MOST_TEST_COST
        if term.slots in tests and is_cheap and term.is_boolean:
            tests[term.slots].append(term)
        elif term.op in ("slot", "call"):
            exposed |= term.slots
        else:
            waiting += term.args
    exposed |= exposed >> width & (1 << width) - 1
    found = {i: tests[1 << i] for i in variables if not exposed >> i & 1}
    return found if sum(map(len, found.values())) <= at.MOST_OPERANDS else {}


def _list_action_and_property_terms(kernel: ModelKernel) -> list[Term]:
    formulas = kernel.formulas
    checks = formulas.holds, formulas.steps_hold, formulas.within, formulas.allowed, formulas.view
    return [kernel.next_action_term, *map(kernel.term_of_formula, checks)]


def find_cone_of_influence(kernel: ModelKernel) -> int:
    """Return a bit for each variable that can influence a guard, a property, a constraint, the
    VIEW or whether a new value is defined, now or after some steps."""
    width = kernel.width
    sources = [0] * (width + 1)  # of the new value of each variable, and last of all guards
    visited: set[object] = set()

    def variables_read(term: Term, bound: Mapping[int, int]) -> int:
        read = (
            1 << i % width if i < 2 * width else bound.get(i, 0)
            for i in slot_numbers_in_mask(term.slots)
        )
        return reduce(or_, read, 0)

    def visit_value(term: Term, bound: Mapping[int, int], updated: frozenset[Place]) -> None:
        """Treat as guards the parts that can lack a value. TLC skips an EXCEPT of a key outside
        the domain, so the old value of a place that is being ``updated`` is not among them."""
        if (key := (updated, term, *map(bound.get, slot_numbers_in_mask(term.slots)))) in visited:
            return
        visited.add(key)
        if term.op in ("apply", "field") and term.args in updated:
            return
        if term.op not in TOTAL:
            sources[width] |= variables_read(term, bound)
        elif term.op == "let":
            visit_value(term.args[0], bound, updated)
            inner = {**bound, term.data[0]: variables_read(term.args[0], bound)}
            visit_value(term.args[1], inner, updated)
        else:
            for i, part in enumerate(term.args):
                is_new = term.op == "except" and i == 2
                visit_value(part, bound, updated | {term.args[:2]} if is_new else updated)

    def visit(term: Term, bound: Mapping[int, int]) -> None:
        if (key := (term, *map(bound.get, slot_numbers_in_mask(term.slots)))) in visited:
            return
        visited.add(key)
        if not term.acts:
            sources[width] |= variables_read(term, bound)
        elif term.op == "step":
            for variable, value in zip(term.data[1:], term.args[1:], strict=True):
                sources[variable] |= variables_read(value, bound)
                visit_value(value, bound, frozenset())
        elif term.op in ("let", "any"):
            read = variables_read(term.args[0], bound)
            sources[width] |= read * (term.op == "any")
            visit_value(term.args[0], bound, frozenset())
            visit(term.args[1], {**bound, term.data[0]: read})
        else:
            for part in term.args:
                visit(part, bound)

    for term in _list_action_and_property_terms(kernel):
        visit(term, {})
    cone = sources[width]
    for _ in range(width):
        cone = reduce(or_, (sources[i] for i in slot_numbers_in_mask(cone)), cone)
    return cone
