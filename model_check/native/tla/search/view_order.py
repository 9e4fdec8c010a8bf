"""Find out whether the result of a search under a VIEW depends on its order.

Of the states with one view, a breadth-first search explores the first. Every order picks it from
the same level. So all orders agree, TLC's among them, unless two *rivals* meet: states of one level
with one view, which differ in a variable that can influence a guard, a property, the view or
an error. A type error counts unless :mod:`..compile.type_inference` rules it out.

Under SYMMETRY, TLC takes the view of the least permuted state. If a hidden variable can decide
which that is, TLC may explore one view again later, so states of different levels are rivals too.

A variable that is read only by tests of it alone, such as ``last # None``, makes rivals only if a
test tells the two values apart. Otherwise both states have the same properties, and steps to states
that agree in the same way: the variable keeps its value, or gets the same new one in both.

Once rivals have met, a second search shows the variables in which they differ. Running both over
one store would save little more than the first, which takes an eighth of the time for KIP-966 at
depth 9. If the second outgrows its budget, the evaluator searches in TLC's order.

**Source** for the variables, the cone of influence: E. M. Clarke, O. Grumberg, D. Peled, "Model
Checking" (1999), section 13.1. For the tests, predicate abstraction: S. Graf, H. Saidi,
"Construction of Abstract State Graphs with PVS" (CAV 1997).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import reduce
from operator import or_

from ....tla.evaluate.values import ModelValue
from ....tla.tlc_compat.side_effects import find_tlc_helper_call
from ...search.batch_shard import Batch, BatchShard
from ..compile.state_keys import view_components
from ..compile.terms import Term, slot_numbers_in_mask
from ..compile.type_inference import TypeInference, Types, find_unproved_operands, has_unknown_part
from ..kernel import layout as at
from ..model_kernel import ModelKernel

__all__ = ["ViewMergeDetector"]

Places = frozenset[tuple[Term, ...]]
"""Pairs of a function and an argument."""
Bound = Mapping[int, int]
"""For each bound slot, the variables from which its value is computed."""

MOST_TEST_COST = 200
"""A costlier predicate is no test, since it is evaluated even where a guard would skip it."""
STRICT = frozenset({
    "tuple", "record", "set", "plus", "subtract", "append", "concat", "cup", "cap", "minus",
    "merge", "size", "cardinality", "domain", "except",
})  # fmt: skip
"""These terms evaluate all their operands, and have a value if those are of the right types."""


class ViewMergeDetector:
    """Sets ``rival_variables`` of the formulas, to those that the VIEW would have to show."""

    def __init__(self, kernel: ModelKernel, shard: BatchShard) -> None:
        self.kernel, self.shard = kernel, shard
        shown = view_components(kernel.term_of_formula(kernel.formulas.view))
        actions = kernel.machine.compile_initial(), kernel.machine.compile_successor_function()[0]
        # The terms of a recursive action end after a few calls, so it may read any variable.
        is_opaque = find_tlc_helper_call(kernel.machine, ["enter_recursive_action"], *actions)
        everything = (1 << kernel.width) - 1
        unshown = sum(x.slots for x in kernel.specialiser.now if x not in shown)
        in_doubt = everything if unshown and kernel.formulas.group else unshown
        takes_all = is_opaque or _guards_read_all_of(kernel, in_doubt)
        cone = everything if takes_all else find_cone_of_influence(kernel)
        relevant = [*slot_numbers_in_mask(cone)]
        self._hidden = [i for i in relevant if kernel.specialiser.now[i] not in shown]
        kernel.formulas.hidden_variables = self._hidden
        others = [i for i in relevant if i not in self._hidden and kernel.formulas.group]
        has_tests = not (kernel.formulas.group or is_opaque)
        tests = find_tests_of_test_only_variables(kernel, self._hidden) if has_tests else {}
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
        self._compares_all_levels = bool(self._hidden and kernel.formulas.group) and bool(
            is_opaque or _hidden_variable_may_permute_view(kernel)
        )

    @property
    def is_still_checking(self) -> bool:
        return bool(self._hidden) and not self.kernel.formulas.rival_variables

    def begin_level(self) -> None:
        self._first = 0 if self._compares_all_levels else self.shard.count

    def assume_distinct_states_merged(self) -> None:
        """Give up, where the states of a level cannot be compared."""
        self.kernel.formulas.rival_variables = self._hidden

    def check_inserted_batch(self, batch: Batch) -> None:
        """Look at a batch that has just been inserted."""
        if not self.is_still_checking:
            return
        rows = self.shard.copy_stored_rows_for_batch(batch, self._first)
        given = batch.records, batch.size, rows, self._first
        if any(self.kernel.runner.call(name, *given, x) for name, x in self._checks.items()):
            self.assume_distinct_states_merged()


def _infer_types(
    kernel: ModelKernel, tracked: frozenset[ModelValue] = frozenset()
) -> TypeInference:
    initial = kernel.term_of_formula(kernel.machine.compile_initial())
    return TypeInference([initial, kernel.next_action_term], kernel.width, tracked)


def _hidden_variable_may_permute_view(kernel: ModelKernel) -> bool:
    """Whether the view reads permuted values in or after the first variable that hides some. TLC
    compares permuted states variable by variable."""
    view = kernel.term_of_formula(kernel.formulas.view)
    types = _infer_types(kernel, frozenset[ModelValue]().union(*kernel.formulas.group)).variables
    shown = view_components(view)
    permuted = [i for i in range(kernel.width) if has_unknown_part(types[i])]
    first = next((i for i in permuted if kernel.specialiser.now[i] not in shown), kernel.width)
    return any(view.slots >> i & 1 for i in permuted if i >= first)


def find_tests_of_test_only_variables(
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


def _guards_read_all_of(kernel: ModelKernel, variables: int) -> bool:
    """Whether these variables are plainly in the cone of influence, so that no types are needed."""
    waiting, visited = _list_action_and_property_terms(kernel), set[Term]()
    while waiting and variables:
        term = waiting.pop()
        if not term.acts:
            variables &= ~term.slots
        elif term not in visited and term.op != "step":
            visited.add(term)
            waiting += term.args[term.op == "let" :]
    return not variables


def find_cone_of_influence(kernel: ModelKernel) -> int:
    """Return a bit for each variable that can influence a guard, a property, a constraint, the
    VIEW or whether a new value is defined, now or after some steps."""
    width = kernel.width
    sources = [0] * (width + 1)  # of the new value of each variable, and last of all guards
    may_fail, visited, error_sources = 1 << width, set[object](), dict[object, int]()
    inference = _infer_types(kernel)

    def identify(term: Term, bound: Bound, types: Types) -> tuple[object, ...]:
        slots = slot_numbers_in_mask(term.slots)
        return term, *map(bound.get, slots), *map(types.get, slots)

    def bind(term: Term, bound: Bound, types: Types) -> tuple[Bound, Types]:
        read = variables_read(term.args[0], bound)
        return {**bound, term.data[0]: read}, inference.slot_types_in_body(term, types)

    def variables_read(term: Term, bound: Bound) -> int:
        read = (
            1 << i % width if i < 2 * width else bound.get(i, 0)
            for i in slot_numbers_in_mask(term.slots)
        )
        return reduce(or_, read, 0)

    def find_error_sources(term: Term, bound: Bound, types: Types, updated: Places) -> int:
        """Return the variables that decide whether a term has a value, and the bit ``may_fail``
        unless it always has one. TLC skips an EXCEPT of a key outside the domain, so the old value
        of a place that is being ``updated`` is always there."""
        if (key := (updated, *identify(term, bound, types))) in error_sources:
            return error_sources[key]
        found, deciding = 0, list[Term]()
        if term.op == "let":
            found = find_error_sources(term.args[0], bound, types, updated)
            rebound = 1 << term.data[0]  # an inlined definition uses the slots of its caller again
            kept = frozenset(x for x in updated if not any(part.slots & rebound for part in x))
            found |= find_error_sources(term.args[1], *bind(term, bound, types), kept)
        elif term.op in STRICT:
            operands = [inference.type_of(part, types) for part in term.args]
            deciding += find_unproved_operands(term, operands)
            for i, part in enumerate(term.args):
                is_new = term.op == "except" and i == 2
                places = updated | {term.args[:2]} if is_new else updated
                found |= (own := find_error_sources(part, bound, types, places))
                if is_new and own:  # it is evaluated only if the key is in the domain
                    deciding += term.args[operands[0].has_fixed_domain : 2]
        elif term.op in ("apply", "field"):
            deciding += [] if term.args in updated else [term]
        elif term.op not in ("slot", "constant"):
            deciding.append(term)
        for part in deciding:
            found |= may_fail | variables_read(part, bound)
        error_sources[key] = found
        return found

    def visit(term: Term, bound: Bound, types: Types) -> None:
        if (key := identify(term, bound, types)) in visited:
            return
        visited.add(key)
        if not term.acts:
            sources[width] |= variables_read(term, bound)
        elif term.op == "step":
            for variable, value in zip(term.data[1:], term.args[1:], strict=True):
                sources[variable] |= variables_read(value, bound)
                sources[width] |= find_error_sources(value, bound, types, frozenset())
        elif term.op in ("let", "any"):
            sources[width] |= variables_read(term.args[0], bound) * (term.op == "any")
            sources[width] |= find_error_sources(term.args[0], bound, types, frozenset())
            visit(term.args[1], *bind(term, bound, types))
        else:
            for part in term.args:
                visit(part, bound, types)

    for term in _list_action_and_property_terms(kernel):
        visit(term, {}, inference.variables)
    cone = sources[width] & ~may_fail
    for _ in range(width):
        cone = reduce(or_, (sources[i] for i in slot_numbers_in_mask(cone)), cone)
    return cone
