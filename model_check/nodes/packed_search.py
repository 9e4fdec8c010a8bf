"""A breadth-first search of all states of a cluster on tables, in which a state is one int.

It has the counts, limits and verdicts of :mod:`..explore.breadth_first`, and is several times as
fast, but keeps no paths. It therefore serves to decide which search a model gets, and to list the
pasts of a model of progress (:mod:`.packed_recovery`).

The steps of a node depend only on its local state and its inbox, so they are prepared once for each
such pair (:mod:`.packed_states`).
"""

from __future__ import annotations

from typing import cast

from ..explore.engine_takeover import BudgetedSearch
from ..explore.property_checks import PropertyChecker
from ..explore.search import LimitReached, Path, SearchContext, StopReason
from .packed_states import LOCAL_MASK, Change, PackedStates, list_bits
from .system import SPONTANEOUS, ClusterState, TabulatedSystem

__all__ = ["PackedSearch"]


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
        self._graph, self.packed = system.graph, PackedStates(system)
        self._of_part: list[dict[int, tuple[int, dict[Change, int]]]] = [
            {} for _ in system.graph.ids
        ]
        self._ticks: dict[int, list[int]] = {}
        self._is_inside: dict[int, bool] = {}
        """By the local states, if those are all that the properties have read."""
        self._states: list[int] = []
        self._seen: set[int] = set()
        self._expanded = self._met_outside = 0

    # -------------------------------------------------------------------------------------- steps
    def _prepare_part(self, node: int, part: int) -> tuple[int, dict[Change, int]]:
        """Return the number of a node's steps, and how many make each change."""
        packed, changes = self.packed, dict[Change, int]()
        local = part >> packed.shifts[node] & LOCAL_MASK
        for message in (SPONTANEOUS, *list_bits(part >> packed.first_message)):
            for change in packed.list_changes(local, message):
                changes[change] = changes.get(change, 0) + 1
        found = self._of_part[node][part] = sum(changes.values()), changes
        return found

    def _list_ticks(self, state: int) -> list[int]:
        """Return what each tick adds to a state."""
        locals_ = state & self.packed.all_locals
        if locals_ not in self._ticks:
            targets = (x.target for x in self.system.list_ticks(self.packed.unpack(locals_)))
            packed = (self.packed.pack_locals(cast("ClusterState", x).locals) for x in targets)
            self._ticks[locals_] = [x - locals_ for x in packed]
        return self._ticks[locals_]

    def _list_targets(self, state: int) -> tuple[int, list[int]]:
        """Return the number of the steps from a state, and their targets in the order of the
        system."""
        steps, targets = 0, list[int]()
        for node, known in enumerate(self._of_part):
            part = state & self.packed.parts[node]
            count, changes = known.get(part) or self._prepare_part(node, part)
            if self.packed.may_refuse:
                admits = self.packed.admits
                changes = {x: n for x, n in changes.items() if admits(state, node, x[0])}
                count = sum(changes.values())
            steps += count
            targets += [state + added | sent for added, sent in changes]
        if self._graph.ticks_ms:
            steps += len(ticks := self._list_ticks(state))
            targets += [state + x for x in ticks]
        return steps, targets

    # ------------------------------------------------------------------------------------- search
    def explore(self) -> None:
        result, states, seen = self.result, self._states, self._seen
        self._visit(self.packed.pack_locals(self._graph.initial))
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
        if (is_inside := self._is_inside.get(state & self.packed.all_locals)) is None:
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
        system, unpacked = self.system, self.packed.unpack(state)
        self.packed.raise_if_failed(state)
        is_inside = system.is_within_constraints(unpacked)
        if broken := self.claims.check_state(unpacked):
            self.record_violations(broken, lambda: Path(unpacked))
        if not system.reads_network:
            self._is_inside[state & self.packed.all_locals] = is_inside
        return is_inside

    def current_path(self) -> Path | None:
        return None

    def finish(self) -> None:
        result = self.result
        result.depth, result.outside = len(result.levels), self._met_outside
        result.frontier = result.states - self._expanded
