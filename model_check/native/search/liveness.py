"""Check liveness properties in native code, after a search has counted all states and steps.

The state graph is built in a second pass, with the bounds that the search ended with. If a property
is violated, the interpreter is given a few states in which to find the lasso.

**Order and cost** 8 bytes a step, and 56 a state besides its words; one thread, in memory.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from ....spec.lang.errors import InternalError
from ...backends.interpret import Interpreter
from ...explore.fairness import (
    Concern,
    FairnessAssumption,
    fairness_assumptions,
    fairness_conditions_taken_by,
)
from ...explore.search import Exploration, LimitReached, NativeLivenessResult, StopReason
from ...explore.system import LivenessInstance, State, TemporalOperator
from ...validation.disagreement import Disagreement
from ..lower.adaptive_bounds import Bounds
from ..machine.interface import ROWS, GraphCounter, Node
from ..machine.runtime import Code
from ..program.liveness import LivenessProgram
from .bound_estimation import BoundExceeded, values_by_field
from .fair_cycles import FairCycleFinder, assemble_cycle_kernel
from .memory_budget import require_liveness_memory

__all__ = ["NativeCycleSearch"]

ROUND = 1 << 14
"""The number of states between two checks of the clock."""

VALIDATED = 16
"""About this many nodes of the graph are compared with the interpreter."""

Look = Callable[[], None]


class NativeCycleSearch:
    """A :data:`...explore.search.NativeLivenessCheck` for the named properties."""

    def __init__(
        self,
        system: Interpreter,
        bounds: Bounds,
        found: Exploration,
        names: Sequence[str],
        code: Callable[[str], Code],
        memory_bytes: int | None = None,
    ) -> None:
        self._memory_bytes = memory_bytes
        self._system, self._bounds, self._found = system, bounds, found
        self._names, self._demands, self._code = names, fairness_assumptions(system.model), code
        self._graph: _StateGraph | None = None

    def __call__(self, claim: LivenessInstance, look: Look) -> NativeLivenessResult:
        """Check one property. **Errors** Unsupported, LimitReached, MemoryError; what ``look``
        raises."""
        while True:
            try:
                if self._graph is None:
                    program = LivenessProgram(
                        self._system, self._bounds, self._names, self._demands
                    )
                    code, cycles = map(self._code, (program.text, assemble_cycle_kernel().source))
                    self._graph = _StateGraph(self._system, program, code, cycles, look)
                    size = self._found.states, self._found.transitions
                    require_liveness_memory(self._graph.needed_bytes(*size), self._memory_bytes)
                    self._graph.build(*size, self._demands)
                return self._graph.find_liveness_counterexample_states(claim)
            except BoundExceeded as narrow:
                self._graph = None
                self._bounds.widen(narrow.number)
            except TimeoutError:  # while it was compiled
                raise LimitReached(StopReason.TIME) from None


class _StateGraph:
    """The state graph, in the arrays that :mod:`..kernels.cycles` works on."""

    def __init__(
        self, system: Interpreter, program: LivenessProgram, code: Code, cycles: Code, look: Look
    ) -> None:
        self._cycles = cycles
        self.system, self.program, self.code, self.look = system, program, code, look
        self.words = program.layout.words
        self.tmp = code.allocate(program.scratch)

    def call_graph_kernel(self, name: str, *given: Any) -> int:
        result = self.code.function(f"graph_{name}")(*given)
        self.look()
        if result < -1:
            raise BoundExceeded(-2 - result)
        return result

    def copy_to_native(self, data: bytes) -> Any:
        made = self.code.allocate(len(data) // 8)
        self.code.view(made, 0, len(data))[:] = data
        return made

    def read_state_words(self, memory: Any, number: int) -> list[int]:
        return [memory[number * self.words + k] for k in range(self.words)]

    def needed_bytes(self, states: int, steps: int) -> int:
        """Return the memory that :meth:`build` needs, apart from labels, which use very little."""
        return states * (8 * self.words + 4 * len(Node) + 24) + 8 * steps

    def build(self, states: int, steps: int, demands: Sequence[FairnessAssumption]) -> None:
        if states >> 31:
            raise MemoryError
        self.finder = finder = FairCycleFinder(self._cycles, states, steps, self.look)
        self.meta, self.links, self.order = finder.meta, finder.graph_arrays, finder.order
        memory, meta, most = self.code.allocate, self.meta, self.program.labels
        (
            meta[GraphCounter.STATES + 1],
            meta[GraphCounter.EDGES + 1],
            meta[GraphCounter.LABELS + 1],
        ) = states, steps, most
        self.states, labels = memory(states * self.words), memory(most * self.words)
        table, index = memory(2 * states, half=True), memory(2 * most, half=True)
        numbering = self.states, table, labels, index, meta
        initial = self.system.initial()
        roots = self.copy_to_native(
            self.program.layout.state_batch_to_words(values_by_field(self.system, initial))
        )
        failed = self.call_graph_kernel("add_roots", *numbering, roots, len(initial), self.tmp)
        self.initial = meta[GraphCounter.STATES]
        for v in range(0, states, ROUND):
            self.code.set_remaining_work_estimate(2 * states / (v + 1) - 1)
            failed = failed or self.call_graph_kernel(
                "add_edges", *numbering, *self.links, v, v + ROUND, self.tmp
            )
        if failed or meta[GraphCounter.STATES] != states:
            raise InternalError("engines disagree: the graph is not that of the search")
        self.demands, self.validated = demands, set[int]()
        finder.concerns = self.fairness_bits_by_label(labels, demands)

    def fairness_bits_by_label(self, labels: Any, demands: Sequence[FairnessAssumption]) -> Any:
        bits: dict[Concern, int] = {}
        rows = [0] * (ROWS + 1)
        self.met = [frozenset[Concern]()]
        for label in range(1, self.meta[GraphCounter.LABELS]):
            met = list(
                fairness_conditions_taken_by(
                    demands, self.program.transition_for_label(self.read_state_words(labels, label))
                )
            )
            self.met.append(frozenset(met))
            rows.append(sum(bits.setdefault(x, 1 << len(bits)) for x in met))
        rows[0] = sum(bit for (number, _), bit in bits.items() if demands[number].strong)
        wide = self.meta[GraphCounter.WIDE] = len(bits) // 64 + 1
        return self.copy_to_native(b"".join(x.to_bytes(8 * wide, "little") for x in rows))

    def find_liveness_counterexample_states(self, claim: LivenessInstance) -> NativeLivenessResult:
        states, spoken = self.meta[GraphCounter.STATES], 0
        which = (
            self.program.names.index(claim.name),
            self.copy_to_native(self.program.encode_property_arguments(claim)),
        )
        for v in range(0, states, ROUND):
            end = min(states, v + ROUND)
            spoken |= self.call_graph_kernel(
                "evaluate_property",
                self.states,
                self.finder.nodes,
                self.meta,
                *which,
                v,
                end,
                self.tmp,
            )
            if spoken < 0:  # a run-time error, which the interpreter will report
                return NativeLivenessResult(
                    True, self.decode_with_ancestors([self.meta[GraphCounter.AT]])
                )
        self.compare_with_interpreter(claim)
        anywhere = claim.form is TemporalOperator.EVENTUALLY_ALWAYS
        sources = self.initial if anywhere or claim.form is TemporalOperator.EVENTUALLY else states
        listed = self.call_graph_kernel(
            "list_reachable", *self.links, self.order, sources, int(anywhere)
        )
        stop = self.call_graph_kernel("find_stuttering", *self.links, self.order, listed)
        ends = self.finder.find_nearest_fair_component(stop)
        ends += [self.order[stop]] if stop < listed else []
        ways: set[int] = set()
        for end in ends:
            v = end
            while v not in ways:
                ways.add(v)
                v = self.finder.read_node_field(v, Node.BEFORE)
        return NativeLivenessResult(bool(spoken), self.decode_with_ancestors(ways))

    def compare_with_interpreter(self, claim: LivenessInstance) -> None:
        """Compare some nodes with the interpreter. **Errors** InternalError.

        It compares the property's values, and once for each node its edges and the fairness
        conditions that they take.
        """
        system, states = self.system, self.meta[GraphCounter.STATES]
        for v in {*range(0, states, states // VALIDATED + 1), states - 1} if states else ():
            state = self.state(v)
            premise, conclusion = system.evaluate_premise_and_conclusion(claim, state)
            if self.finder.read_node_field(v, Node.TRUTH) != premise + 2 * conclusion:
                raise self.disagreement_error(f"{claim.name} has another value", claim.name, state)
            if v not in self.validated and self.decode_outgoing_edges(
                v
            ) != self.edges_from_interpreter(state):
                raise self.disagreement_error("a state has other steps", claim.name, state)
            self.validated.add(v)

    def decode_outgoing_edges(self, v: int) -> set[tuple[State | None, frozenset[Concern]]]:
        """Return each edge's target (None outside the constraint) and its fairness conditions."""
        _, first, edge = self.links
        pairs = ((edge[2 * e], edge[2 * e + 1]) for e in range(first[v], first[v + 1]))
        return {(None if w < 0 else self.state(w), self.met[label]) for w, label in pairs}

    def edges_from_interpreter(self, state: State) -> set[tuple[State | None, frozenset[Concern]]]:
        within = self.system.is_within_constraints
        return {
            (
                t.target if within(t.target) else None,
                frozenset(fairness_conditions_taken_by(self.demands, t)),
            )
            for t in self.system.successors(state)
            if t.target != state
        }

    def disagreement_error(self, what: str, name: str, state: State) -> InternalError:
        span = next(p.span for p in self.system.spec.properties if p.name == name)
        return Disagreement(f"in native code for liveness, {what}", span, self.system.show(state))

    def state(self, v: int) -> State:
        values = self.program.layout.words_to_state(self.read_state_words(self.states, v))
        return self.system.cells.fields_to_cells(values[: len(self.system.spec.fields)])

    def decode_with_ancestors(self, ends: Iterable[int]) -> list[State]:
        """Return these states, and those on a shortest path to each."""
        return [self.state(v) for v in self.finder.close_under_ancestors(ends, self.initial)]
