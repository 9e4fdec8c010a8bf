"""The faulty pasts and the recoveries of a model of progress, on :mod:`.packed_states`.

For a cluster without time whose messages may be lost, and whose properties read no message. A
recovery then starts without messages, so only the local states of a past matter.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import reduce
from operator import or_
from typing import Any, cast

from ...spec.lang.fault_assumptions import Kind
from ..explore.environment import Environment, Nodes
from ..explore.property_checks import PropertyChecker
from ..explore.search import SearchContext
from ..explore.system import State
from .packed_search import PackedSearch
from .packed_states import LOCAL_MASK, Change, PackedStates, list_bits
from .predicates import Predicate
from .system import ClusterState, TabulatedSystem

__all__ = ["PackedRecoverySteps", "PastSearch", "memoise_by_locals"]

MOST_HOPS = 4
"""The steps that only send are taken at once for this many hops, since messages that carry a
counter may answer each other for ever."""


def memoise_by_locals(
    packed: PackedStates, test: Callable[[ClusterState], bool]
) -> Callable[[Any], bool]:
    """Return a test of the local states as one of packed states."""
    known, all_locals = dict[int, bool](), packed.all_locals

    def look_up(state: int) -> bool:
        if (result := known.get(locals_ := state & all_locals)) is None:
            result = known[locals_] = test(packed.unpack(locals_))
        return result

    return look_up


class PastSearch(PackedSearch):
    """Reaches each combination of local states that the search of all states does, in fewer states.

    A message stays in the network, and only adds steps. So a state is skipped if another has the
    same local states and all its messages, and the steps that only send are taken at once.
    """

    def __init__(
        self, system: TabulatedSystem, claims: PropertyChecker, context: SearchContext
    ) -> None:
        super().__init__(system, claims, context)
        self._largest: dict[int, list[int]] = {}
        """For each combination of local states, the states with it that no other covers."""
        self.successors: dict[int, set[int]] = {}
        """The combinations that were expanded, each with those that one step leads to."""

    def _list_targets(self, state: int) -> tuple[int, list[int]]:
        all_locals = self.packed.all_locals
        locals_ = state & all_locals
        successors = self.successors.setdefault(locals_, set())
        if state not in self._largest[locals_]:
            return 0, []
        steps, targets = super()._list_targets(state)
        for _ in range(MOST_HOPS):
            merged = reduce(or_, [x for x in targets if x & all_locals == locals_], state)
            if merged == state:
                break
            state = merged
            steps, targets = super()._list_targets(state)
        self._add_unless_covered(state)
        successors.update([x & all_locals for x in targets])
        return steps, targets

    def _visit(self, state: int) -> None:
        if self._add_unless_covered(state):
            super()._visit(state)

    def _add_unless_covered(self, state: int) -> bool:
        largest = self._largest.setdefault(state & self.packed.all_locals, [])
        for other in largest:
            if state | other == other:
                return False
        largest[:] = [*[x for x in largest if state | x != state], state]
        return True


class PackedRecoverySteps:
    """The steps of :class:`.recovery_steps.TabulatedRecoverySteps`, on packed states.

    **Errors** SpecError, NotLocal.
    """

    def __init__(self, packed: PackedStates, environment: Environment, down: Nodes) -> None:
        self._packed, self._graph = packed, packed.graph
        self._faults = {"restart", *environment.given(Kind.FAULTS_END).methods}
        self._up = [node for node, me in enumerate(self._graph.ids) if me not in down]
        self._down = [node for node, me in enumerate(self._graph.ids) if me in down]
        self._receipts: dict[tuple[int, int], list[Change]] = {}
        self._others: dict[int, list[tuple[str, Change]]] = {}

    def merge_down_nodes(self, states: Iterable[int], readers: Sequence[Predicate]) -> list[int]:
        """Return fewer states with the same recoveries. A node that is down takes no step, so only
        the views of these readers tell its local states apart, until they read further fields."""
        packed, graph = self._packed, self._graph
        examples, merged = dict[Hashable, int](), dict[int, None]()
        for state in states:
            locals_ = [*packed.unpack_locals(state)]
            for node in self._down:
                slots = graph.states[local := locals_[node]]
                counted = slots[graph.crashes], slots[graph.history]
                key = counted, *[x.view(local) for x in readers], node
                locals_[node] = examples.setdefault(key, local)
            merged[packed.pack_locals(locals_)] = None
        return [*merged]

    def _drop_messages_to_down(self, change: Change) -> Change:
        added, sent = change
        for node in self._down:
            sent &= ~self._packed.parts[node]
        return added, sent

    def _list_receipts(self, local: int, message: int) -> list[Change]:
        changes = self._packed.list_changes(local, message)
        found = self._receipts[local, message] = [*map(self._drop_messages_to_down, changes)]
        return found

    def _list_other_steps(self, local: int) -> list[tuple[str, Change]]:
        graph, pack = self._graph, self._packed.pack_edge
        found = self._others[local] = [
            (label.action, self._drop_messages_to_down(pack(local, edge)))
            for label in graph.list_stimuli(local)
            if label.action not in self._faults
            for edge in graph.stimulate(local, label)
        ]
        return found

    def take(self, state: State, *, timers_wait: bool) -> tuple[dict[State, str], bool]:
        now, packed, targets = cast("int", state), self._packed, dict[State, str]()
        messages, shifts, first = self._graph.messages, packed.shifts, packed.first_message
        admits_all = self._graph.max_calls is None
        for message in list_bits(now >> first):
            node = messages[message].to
            local = now >> shifts[node] & LOCAL_MASK
            if (changes := self._receipts.get((local, message))) is None:
                changes = self._list_receipts(local, message)
            for added, sent in changes:
                if admits_all or packed.admits(now, node, added):
                    targets[(now ^ 1 << first + message) + added | sent] = "receive"
        is_busy = bool(targets) and timers_wait
        for node in () if is_busy else self._up:
            local = now >> shifts[node] & LOCAL_MASK
            if (others := self._others.get(local)) is None:
                others = self._list_other_steps(local)
            for action, (added, sent) in others:
                if admits_all or packed.admits(now, node, added):
                    targets[now + added | sent] = action
        for target in targets if self._graph.errors else ():
            packed.raise_if_failed(cast("int", target))
        return targets, is_busy
