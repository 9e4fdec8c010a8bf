"""Rule out liveness violations in native code, by the automata-theoretic method.

The kernel builds the product of the state graph with an automaton for the violation, and the cycle
detection that both languages share looks for a fair cycle in it. Where it finds one, or the model
is beyond its limits, :mod:`....explore.liveness` decides; it is told where to look first.

**Source** M. Y. Vardi and P. Wolper, "An Automata-Theoretic Approach to Automatic Program
Verification" (LICS 1986).
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache, cached_property
from itertools import islice
from typing import Any

from .....spec.lang.errors import Span
from ....explore.ltl_tableau import Ltl
from ....explore.search import NativeLivenessResult
from ....tla.evaluate.evaluator import State
from ....tla.evaluate.values import Value, values_equal
from ...kernels.intrinsics import ld, ld32
from ...machine.interface import ROWS, GraphCounter
from ...machine.runtime import CompiledProgram
from ...search.fair_cycles import FairCycleFinder, compile_cycle_kernel
from ..compile.automaton import BITS, EncodedTableauAutomaton
from ..compile.python_to_terms import ANYTHING
from ..heap import NotCompilable
from ..kernel import layout as at
from ..model_kernel import MOST_NUMBERS, ModelKernel
from .breadth_first import TlaSearch
from .stored_states import LazyStates

__all__ = ["FairCycleProductSearch", "NativeLiveness"]

NODE_BYTES = 64
"""The memory of a node of the product, without its edges."""
WORTH_OPTIMISING = 1 << 14
"""The nodes from which the search for cycles is optimised. Other models reuse that code."""
LEAST_LABELS = 1 << 16
SPARE = 4
"""The address space for a product is this many times its need, so that the next one fits too."""
FEW_STATES = 1000
"""Among this many states, the evaluator looks for a short counterexample without help."""


class FairCycleProductSearch(ABC):
    """Looks for fair cycles in the graph that the kernel holds. A subclass says what its nodes are.

    **Errors** NotCompilable.
    """

    def __init__(self, kernel: ModelKernel) -> None:
        self.kernel, self.system = kernel, kernel.system
        self.heap, self.words = kernel.heap, kernel.words
        self._strong = 0  # the bits of the actions with strong fairness
        self._finder: FairCycleFinder | None = None
        self._compile_fair_action = cache(
            lambda i: kernel.machine.compile_fair_action(self.system.fairness[0][i])
        )
        self._compile_atom = cache(self._compile_atom_uncached)

    @abstractmethod
    def _call_kernel_on_rows(self, name: str, *arguments: int) -> int:
        """Call the kernel with the rows of the nodes, their parents, and these arguments."""

    @abstractmethod
    def _state_of_node(self, node: int) -> State:
        """Return the state of a node."""

    @abstractmethod
    def _cross_check_marks(
        self, what: str, span: Span, agrees: Callable[[int, State], bool], among: int
    ) -> None:
        """Validate the marks of one formula ``among`` several, in a sample of the nodes."""

    def _compile_atom_uncached(self, number: int) -> Callable[..., Any]:
        formula, of_step = self.system.reader.atoms[number]
        compiled: Callable[..., Any] = self.kernel.machine.compile_formula_to_function(
            formula, steps=of_step
        )
        return compiled

    @cached_property
    def _compiled_cycle_finder(self) -> CompiledProgram:
        return compile_cycle_kernel()

    def _allocate_cycle_finder(
        self, nodes: int, arcs: int, poll: Callable[[], None]
    ) -> FairCycleFinder:
        """Return the memories for a product. Those of the last one are used again if they suffice,
        because the system takes as long to provide fresh pages as the kernel takes to fill them."""
        if nodes > WORTH_OPTIMISING:
            self._compiled_cycle_finder.switch_to_best_tier()
        finder, self._finder = self._finder, None
        if finder is not None and not finder.is_usable:
            finder = None
        if finder is None or len(finder.order) < nodes or len(finder.edges) < 2 * arcs + 2:
            del finder
            finder = FairCycleFinder(self._compiled_cycle_finder, SPARE * nodes, SPARE * arcs, poll)
        self._finder = finder
        return finder

    def _replace_kernel_buffer(self, register: int, words: int) -> None:
        self.heap.release(self.words[register])
        self.words[register] = self.heap.allocate(words + 2)

    def _mark_fair_actions(self) -> bool:
        """Note where each fair action is enabled and taken; return whether the kernel could."""
        kernel = self.kernel
        if kernel.formulas.view or kernel.machine.x.asks_level:
            return False
        self._replace_kernel_buffer(at.ENABLED, self.words[at.LINKED])
        self._replace_kernel_buffer(at.TAKEN, self.words[at.EDGES_USED])
        anything, bit = self.heap.encode(ANYTHING), 1
        self._strong = 0
        for i, fair in enumerate(self.system.fairness[0]):
            action = self._compile_fair_action(i)
            node = kernel.program.compile_action(kernel.term_of_formula(action))
            enabled = self._call_kernel_on_rows("mark_fair_action", node, bit, anything)
            if enabled < 0:
                return False
            self._cross_check_fairness_marks(action, fair.action.at, bit if enabled else 0)
            if enabled:
                self._strong |= bit * fair.strong
                bit <<= 1
            if bit >> BITS:
                break  # what is ruled out with less fairness is ruled out with more
        return True

    def _mark_atoms(self, atoms: dict[int, int]) -> None:
        """Note on which edges each atom is true. **Errors** NotCompilable."""
        kernel = self.kernel
        self._replace_kernel_buffer(at.TRUTHS, self.words[at.EDGES_USED])
        for number, bit in atoms.items():
            formula, of_step = self.system.reader.atoms[number]
            holds = self._compile_atom(number)
            node = kernel.program.compile_boolean_operand(kernel.term_of_formula(holds))
            name = "mark_step_atom" if of_step else "mark_state_atom"
            if kernel.machine.x.asks_level or not self._call_kernel_on_rows(name, node, bit):
                raise NotCompilable("this temporal formula")
            self._cross_check_atom_marks(holds, formula[0].at, bit, of_step=of_step)

    def _find_fair_behaviour(
        self, formulas: frozenset[Ltl], initial: int, poll: Callable[[], None]
    ) -> set[int]:
        """Return the nodes of an accepted fair behaviour, if there is one. The ``initial`` nodes
        come first, and it stays near them. **Errors** NotCompilable."""
        automaton = EncodedTableauAutomaton(formulas)
        first_moves = automaton.first_moves
        shift = (len(first_moves) - 2).bit_length()
        nodes = self.words[at.LINKED] << shift
        if nodes > min(MOST_NUMBERS, self.heap.room // 2 // NODE_BYTES):
            raise NotCompilable("so little memory")
        self._mark_atoms(automaton.atoms)
        arcs = min(nodes + self.words[at.EDGES_USED] * first_moves[-1], self.heap.room // 4 // 8)
        finder = self._allocate_cycle_finder(nodes, arcs, poll)
        memory, labels = (
            self._compiled_cycle_finder.allocate,
            max(LEAST_LABELS, 1 << nodes.bit_length()),
        )
        pair_nodes, node_pairs = memory(nodes, half=True), memory(nodes, half=True)
        label_index, finder.concerns = memory(2 * labels, half=True), memory(2 * (ROWS + labels))
        finder.concerns[0], finder.concerns[1] = self._strong, automaton.strong
        finder.meta[GraphCounter.WIDE], finder.meta[GraphCounter.IS_PRODUCT] = 2, 1
        product = {
            at.SHIFT: shift,
            at.MOVES: self.kernel.program.store_words(automaton.moves),
            at.FIRST_MOVE: self.kernel.program.store_words(first_moves),
            at.RECURRENCES: automaton.recurrences,
            at.GOALS: self.kernel.program.store_words([*automaton.goals, 0, 0, 0]),
            at.TRIGGERS: self.kernel.program.store_words([*automaton.triggers, 0, 0, 0]),
            at.PAIR_NODES: pair_nodes.address,
            at.NODE_PAIRS: node_pairs.address,
            at.NODE_ORDER: finder.order.address,
            at.NODE_FIELDS: finder.nodes.address,
            at.FIRST_ARC: finder.first_edge.address,
            at.ARCS: finder.edges.address,
            at.ARCS_ROOM: arcs,
            at.LABEL_INDEX: label_index.address,
            at.LABEL_ROWS: finder.concerns.address + 16 * ROWS,
            at.LABEL_MASK: 2 * labels - 1,
        }
        address = self.kernel.program.store_words([product.get(i, 0) for i in range(at.PRODUCT)])
        roots = self.kernel.runner.call("build_product", address, initial)
        if roots < 0:
            raise NotCompilable("so little memory")
        component = finder.find_nearest_fair_component(ld(address, at.NODE_COUNT))
        return {
            node_pairs[node] >> shift for node in finder.close_under_ancestors(component, roots)
        }

    # ----------------------------------------------------------------- translation validation
    def _edge_targets_and_their_flags(
        self, v: int, register: int, bit: int
    ) -> Iterator[tuple[State, bool]]:
        """Yield the target of each edge of a state, and whether the edge has a bit in a list."""
        first = self.words[at.FIRST_EDGE]
        for edge in range(ld(first, v), ld(first, v + 1)):
            target = self._state_of_node(ld32(self.words[at.EDGES], edge))
            yield target, bool(ld(self.words[register], edge) & bit)

    def _cross_check_fairness_marks(
        self, action: Callable[[State], list[State]], span: Span, bit: int
    ) -> None:
        """**Errors** InternalError if the evaluator sees the action enabled or taken otherwise."""

        def agrees(v: int, state: State) -> bool:
            steps = action(state)  # None stands for any value
            return bool(steps) == bool(ld(self.words[at.ENABLED], v) & bit) and all(
                taken == any(all(map(matches_unless_unassigned, step, target)) for step in steps)
                for target, taken in islice(
                    self._edge_targets_and_their_flags(v, at.TAKEN, bit), 1, None
                )
            )

        self._cross_check_marks("a fair action", span, agrees, len(self.system.fairness[0]))

    def _cross_check_atom_marks(
        self, holds: Callable[..., Any], span: Span, bit: int, *, of_step: bool
    ) -> None:
        """**Errors** InternalError if the evaluator gives a part of a formula another value."""

        def agrees(v: int, state: State) -> bool:
            edges = self._edge_targets_and_their_flags(v, at.TRUTHS, bit)
            if of_step:
                return all(true == (holds(state, target) is True) for target, true in edges)
            return {true for _, true in edges} <= {holds(state) is True}

        what = "a part of a temporal formula"
        self._cross_check_marks(what, span, agrees, len(self.system.reader.atoms))


class NativeLiveness(FairCycleProductSearch):
    """A :data:`....explore.search.NativeLivenessCheck` for a complete search that has kept its
    graph."""

    def __init__(self, search: TlaSearch) -> None:
        assert search.graph is not None
        self.search, self.graph, self.stored = search, search.graph, search.stored
        super().__init__(search.kernel)
        self.states = LazyStates(self.stored)
        self._has_fairness: bool | None = None

    def __call__(self, formulas: frozenset[Ltl], poll: Callable[[], None]) -> NativeLivenessResult:
        """Return where to look for a fair behaviour that satisfies all these formulas: nowhere if
        there is none for sure; else in a small part of the graph, if one is known, then in all."""
        self.kernel.runner.look = poll
        with suppress(NotCompilable):
            if self._has_fairness is None:
                self.graph.finalise_edges()
                self._has_fairness = self._mark_fair_actions()
            if self._has_fairness:
                nodes = self._find_fair_behaviour(formulas, len(self.stored.level_range(1)), poll)
                numbers = sorted({n for node in nodes for n in self.stored.ancestors(node)})
                if not numbers:
                    return NativeLivenessResult(True, ())
                if self.search.result.states > FEW_STATES:
                    return NativeLivenessResult(
                        True, [*map(self.stored.state, numbers)], self.states
                    )
        return NativeLivenessResult(True, self.states, self.states)

    def _call_kernel_on_rows(self, name: str, *arguments: int) -> int:
        shard = self.search.shard
        return self.kernel.runner.call(name, shard.keys.address, shard.parents.address, *arguments)

    def _state_of_node(self, node: int) -> State:
        return self.stored.state(node).values

    def _cross_check_marks(
        self, what: str, span: Span, agrees: Callable[[int, State], bool], among: int
    ) -> None:
        if (check := self.search.cross_check) is not None:
            nodes = check.checked[: 2 + len(check.checked) // among]
            check.compare_liveness_marks(
                what, span, agrees, ((n, self._state_of_node(n)) for n in nodes)
            )


def matches_unless_unassigned(wanted: Value, value: Value) -> bool:
    return wanted is None or values_equal(wanted, value)
