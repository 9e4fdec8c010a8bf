"""A breadth-first search of all states of a cluster on tables, in which a state is one int.

It has the counts, limits and verdicts of :mod:`..explore.breadth_first`, and is several times as
fast, but keeps no paths. It therefore serves to decide which search a model gets, and to list the
states of a model that holds.

The low bits of a state have the local state of each node, and each higher bit is a message. The
steps of a node depend only on its local state and its inbox, so they are prepared once for each
such pair, as numbers to add and bits to set.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import cast

from ..explore.engine_takeover import BudgetedSearch
from ..explore.property_checks import PropertyChecker
from ..explore.search import LimitReached, Path, SearchContext, StopReason
from .system import SPONTANEOUS, ClusterState, TabulatedSystem

__all__ = ["PackedSearch"]

LOCAL_BITS = 32
LOCAL_MASK = (1 << LOCAL_BITS) - 1

Change = tuple[int, int]
"""What a step adds to a state, and the bits of its messages."""


class PackedSearch(BudgetedSearch):
    """Checks no step invariant and no deadlock. A finding has a path without steps.

    **Errors** RuntimeErrorFound without a path; NotLocal.
    """

    system: TabulatedSystem

    def __init__(
        self, system: TabulatedSystem, claims: PropertyChecker, context: SearchContext
    ) -> None:
        assert not claims.of_steps
        assert not claims.deadlock
        super().__init__(system, claims, context)
        graph = self._graph = system.graph
        self._shifts = [LOCAL_BITS * node for node in range(len(graph.ids))]
        self._first_message = LOCAL_BITS * len(graph.ids)
        self._all_locals = (1 << self._first_message) - 1
        self._parts = [LOCAL_MASK << x for x in self._shifts]
        """For each node, the bits of its local state and of its inbox."""
        self._known_messages = 0
        self._may_refuse = (graph.max_crashes, graph.max_calls) != (None, None)
        self._of_part: list[dict[int, tuple[int, Counter[Change]]]] = [{} for _ in graph.ids]
        self._of_input: dict[tuple[int, int], list[Change]] = {}
        self._admitted: dict[tuple[int, int], bool] = {}
        self._ticks: dict[int, list[int]] = {}
        self._is_inside: dict[int, bool] = {}
        """By the local states, if those are all that the properties have read."""
        self._networks: dict[int, frozenset[int]] = {}
        self._states: list[int] = []
        self._seen: set[int] = set()
        self._expanded = self._met_outside = 0

    # ------------------------------------------------------------------------------------- states
    def _pack_locals(self, locals_: Iterable[int]) -> int:
        return sum(x << shift for x, shift in zip(locals_, self._shifts, strict=True))

    def _unpack_locals(self, state: int) -> tuple[int, ...]:
        return tuple([state >> x & LOCAL_MASK for x in self._shifts])

    def _unpack(self, state: int) -> ClusterState:
        bits = state >> self._first_message
        if (network := self._networks.get(bits)) is None:
            network = self._networks[bits] = frozenset(_list_bits(bits))
        return ClusterState(self._unpack_locals(state), network)

    def map_successors(self) -> dict[ClusterState, list[ClusterState]]:
        """Return the states that the search has expanded, each with its successors among them."""
        shown = {x: self._unpack(x) for x in self._states[: self._expanded]}
        return {
            state: [shown[x] for x in self._list_targets(packed)[1] if x in shown]
            for packed, state in shown.items()
        }

    # -------------------------------------------------------------------------------------- steps
    def _prepare_input(self, node: int, local: int, message: int) -> list[Change]:
        graph, shift, first = self._graph, self._shifts[node], self._first_message
        changes = self._of_input[local, message] = [
            (target - local << shift, sum(1 << first + x for x in graph.batches[sent]))
            for _, _, (target, sent) in self.system.prepare_steps(local, message)
        ]
        for number in range(self._known_messages, len(graph.messages)):
            self._parts[graph.messages[number].to] |= 1 << first + number
        self._known_messages = len(graph.messages)
        return changes

    def _prepare_part(self, node: int, part: int) -> tuple[int, Counter[Change]]:
        """Return the number of a node's steps, and how many make each change."""
        local, changes = part >> self._shifts[node] & LOCAL_MASK, list[Change]()
        for message in (SPONTANEOUS, *_list_bits(part >> self._first_message)):
            known = self._of_input.get((local, message))
            changes += self._prepare_input(node, local, message) if known is None else known
        found = self._of_part[node][part] = len(changes), Counter(changes)
        return found

    def _admits(self, state: int, node: int, added: int) -> bool:
        key = state & self._all_locals, added
        if (is_admitted := self._admitted.get(key)) is None:
            before, after = self._unpack_locals(state), self._unpack_locals(state + added)
            is_admitted = self._admitted[key] = self._graph.admits(before[node], node, after)
        return is_admitted

    def _list_ticks(self, state: int) -> list[int]:
        """Return what each tick adds to a state."""
        locals_ = state & self._all_locals
        if locals_ not in self._ticks:
            targets = (x.target for x in self.system.list_ticks(self._unpack(locals_)))
            packed = (self._pack_locals(cast("ClusterState", x).locals) for x in targets)
            self._ticks[locals_] = [x - locals_ for x in packed]
        return self._ticks[locals_]

    def _list_targets(self, state: int) -> tuple[int, list[int]]:
        """Return the number of the steps from a state, and their targets in the order of the
        system."""
        steps, targets = 0, list[int]()
        for node, known in enumerate(self._of_part):
            part = state & self._parts[node]
            count, changes = known.get(part) or self._prepare_part(node, part)
            if self._may_refuse:
                admitted = {x: n for x, n in changes.items() if self._admits(state, node, x[0])}
                count, changes = sum(admitted.values()), Counter(admitted)
            steps += count
            targets += [state + added | sent for added, sent in changes]
        if self._graph.ticks_ms:
            steps += len(ticks := self._list_ticks(state))
            targets += [state + x for x in ticks]
        return steps, targets

    # ------------------------------------------------------------------------------------- search
    def explore(self) -> None:
        result, states, seen = self.result, self._states, self._seen
        self._visit(self._pack_locals(self._graph.initial))
        result.initial, result.depth = len(states), len(result.levels)
        while self._expanded < len(states):
            for number in range(self._expanded, len(states)):
                result.frontier = len(states) - number
                self.report_progress()
                steps, targets = self._list_targets(states[number])
                result.transitions += steps
                for target in targets:
                    if target not in seen:
                        self._visit(target)
                self._expanded += 1
            result.depth = len(result.levels)

    def _visit(self, state: int) -> None:
        self._seen.add(state)
        if (is_inside := self._is_inside.get(state & self._all_locals)) is None:
            is_inside = self._check(state)
        if not is_inside:
            self._met_outside += 1
            return
        result = self.result
        if self.limits.states is not None and result.states >= self.limits.states:
            raise LimitReached(StopReason.STATES)
        self._states.append(state)
        result.states += 1
        if result.depth == len(result.levels):  # the first state one deeper
            result.levels.append(0)
        result.levels[-1] += 1

    def _check(self, state: int) -> bool:
        """Check the properties in a new state, and return whether it is within the constraints."""
        system, graph, unpacked = self.system, self._graph, self._unpack(state)
        for local in unpacked.locals if graph.errors else ():
            if (error := graph.error_of(local)) is not None:
                raise error
        is_inside = system.is_within_constraints(unpacked)
        if broken := self.claims.check_state(unpacked):
            self.record_violations(broken, lambda: Path(unpacked))
        if not system.reads_network:
            self._is_inside[state & self._all_locals] = is_inside
        return is_inside

    def current_path(self) -> Path | None:
        return None

    def finish(self) -> None:
        result = self.result
        result.depth, result.outside = len(result.levels), self._met_outside
        result.frontier = result.states - self._expanded


def _list_bits(bits: int) -> Iterator[int]:
    while bits:
        yield (bits & -bits).bit_length() - 1
        bits &= bits - 1
