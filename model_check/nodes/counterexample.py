"""Turn the loud steps that the decoupled search has found into a short behaviour of the cluster.

Between its loud steps each node is free, so its cheapest way through them is found on its own. The
result is then shortened: steps are dropped, and the rest is planned again from the messages that
are still received.

The result is replayed in plain Python. It need not be a shortest counterexample.
"""

from __future__ import annotations

import heapq
import itertools
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import cache
from typing import NamedTuple

from ...spec.lang.errors import InternalError, SpecError
from .decoupled import Phase
from .system import ClusterState, Move, TabulatedSystem
from .tables import Bounds

__all__ = ["Goal", "find_behaviour"]


class Goal(NamedTuple):
    """What a behaviour has to reach: a local state of each node, as far as ``view`` tells them
    apart. ``is_met`` is true of that state, and of any other that would do."""

    locals: Sequence[int]
    view: Callable[[int], object]
    is_met: Callable[[ClusterState], bool]


class _Way(NamedTuple):
    """The moves of one node, last first, each with the number of the phase in which it is taken."""

    length: int
    phase: int
    move: Move | None
    before: _Way | None


def find_behaviour(
    system: TabulatedSystem, bounds: Bounds, phases: Sequence[Phase], goal: Goal
) -> list[Move]:
    """Return moves that meet a goal. ``phases`` and the goal are under changing permutations."""
    planner = _Planner(system, bounds)
    phases, locals_ = planner.undo_permutations(phases, goal.locals)
    moves = planner.plan(phases, locals_, goal.view)
    shorter = None if moves is None else planner.drop_moves(moves, goal)
    if shorter is None:
        raise InternalError("the reduced search has found a state that no behaviour reaches")
    known = frozenset().union(*(x.known | x.new for x in phases))
    while True:
        phases, last = planner.needed_phases(shorter, known)
        again = planner.plan(phases, last.locals, goal.view)
        again = None if again is None else planner.drop_moves(again, goal)
        if again is None or len(again) >= len(shorter):
            return shorter
        shorter = again


class _Planner:
    def __init__(self, system: TabulatedSystem, bounds: Bounds) -> None:
        self.system, self.graph = system, system.graph
        self.zone = cache(bounds.zone)

    def undo_permutations(
        self, phases: Sequence[Phase], locals_: Sequence[int]
    ) -> tuple[list[Phase], list[int]]:
        graph, back, found = self.graph, 0, list[Phase]()
        turns = graph.permutations

        def messages(numbers: frozenset[int]) -> frozenset[int]:
            return frozenset(graph.message_images(x)[back] for x in numbers)

        for node, new, target, known, turn in phases:
            if turn:
                wanted = {y: turns[back][x] for x, y in turns[turn].items()}
                back = turns.index(wanted)
            elif node >= 0:
                real = graph.node_image(node, back), messages(new), graph.images(target)[back]
                found.append(Phase(*real, messages(known)))
            else:
                found.append(Phase(-1, new, -1, messages(known)))
        return found, sorted(
            (graph.images(x)[back] for x in locals_), key=graph.node_of.__getitem__
        )

    # -------------------------------------------------------------------------------- planning
    def plan(
        self, phases: Sequence[Phase], goal: Sequence[int], view: Callable[[int], object]
    ) -> list[Move] | None:
        """Return the fewest moves of each node that send the messages of its phases in time."""
        ways = [{x: _Way(0, -1, None, None)} for x in self.graph.initial]
        sent, known, has_ended = set[int](), set[int](), False
        for number, phase in enumerate([*phases, Phase(-1, frozenset(), -1, frozenset())]):
            known |= phase.known
            is_last = phase.node < 0 and not has_ended  # only a step out of the bounds may follow
            for node in range(len(ways)) if is_last else [phase.node] * (phase.node >= 0):
                self._close(ways[node], node, number, sent, known)
            has_ended |= is_last
            if phase.node >= 0:
                known |= phase.new
                ways[phase.node] = self._send(ways[phase.node], phase, number, sent, known)
                sent |= phase.new
        moves: list[tuple[int, int, Move]] = []
        for node, wanted in enumerate(goal):
            fitting = [w for x, w in ways[node].items() if view(x) == view(wanted)]
            way = min(fitting, key=lambda x: x.length, default=None)
            if way is None:
                return None
            while way.move is not None and way.before is not None:
                moves.append((way.phase, way.length, way.move))
                way = way.before
        return [move for *_, move in sorted(moves)]

    def _steps(self, local: int, node: int, sent: set[int]) -> Iterator[tuple[Move, int, int]]:
        inbox = sorted(x for x in sent if self.graph.messages[x].to == node)
        for label, edges in self.system.steps_of(local, inbox):
            for outcome, (target, batch) in enumerate(edges):
                if batch or target != local:
                    yield Move(node, label, outcome), target, batch

    def _close(
        self, ways: dict[int, _Way], node: int, number: int, sent: set[int], known: set[int]
    ) -> None:
        """Add the shortest ways by steps that send only known messages (Dijkstra's algorithm)."""
        queue = sorted((way.length, local) for local, way in ways.items())
        while queue:
            length, local = heapq.heappop(queue)
            for move, target, batch in self._steps(local, node, sent):
                if target not in ways or length + 1 < ways[target].length:
                    is_silent = known.issuperset(self.graph.batches[batch])
                    if is_silent and self.zone(target) == self.zone(local):
                        ways[target] = _Way(length + 1, number, move, ways[local])
                        heapq.heappush(queue, (length + 1, target))

    def _send(
        self, ways: dict[int, _Way], phase: Phase, number: int, sent: set[int], known: set[int]
    ) -> dict[int, _Way]:
        found: dict[int, _Way] = {}
        zone = self.zone(phase.target)
        for local, way in sorted(ways.items(), key=lambda x: x[1].length):
            for move, target, batch in self._steps(local, phase.node, sent):
                messages = self.graph.batches[batch]
                fits = zone & 1 or (phase.new.issubset(messages) and known.issuperset(messages))
                if fits and self.zone(target) == zone:
                    found.setdefault(target, _Way(way.length + 1, number, move, way))
        return found

    def needed_phases(
        self, moves: Sequence[Move], known: frozenset[int]
    ) -> tuple[list[Phase], ClusterState]:
        """Return the moves that change a zone or first send a message which is received."""
        received = {x.label.argument for x in moves if x.label.action == "receive"}
        (state,), phases = self.system.initial(), list[Phase]()
        for move in moves:
            after = self.system.take(state, move)
            assert after is not None
            source, target = state.locals[move.node], after.locals[move.node]
            if (new := after.sent - state.sent & received) or self.zone(source) != self.zone(
                target
            ):
                if self.zone(target) & 1:
                    phases.append(Phase(-1, frozenset(), -1, known))
                phases.append(Phase(move.node, new, target, known))
            state = after
        return phases, state

    # ------------------------------------------------------------------------------ shortening
    def _replay(self, moves: Sequence[Move], goal: Goal) -> list[Move] | None:
        """Return the enabled moves up to the goal; None if they do not meet it."""
        system, taken = self.system, list[Move]()
        (state,) = system.initial()

        def is_met(state: ClusterState) -> bool:
            return not self.graph.is_in_tick(state.locals) and goal.is_met(state)

        with suppress(SpecError):  # of a predicate that is not the goal
            for move in moves:
                if is_met(state) or self.graph.error_of(
                    state.locals[taken[-1].node if taken else 0]
                ):
                    break
                after = system.take(state, move)
                if after is not None and after != state:
                    if not system.is_within_constraints(state):
                        return None
                    state = after
                    taken.append(move)
            return taken if is_met(state) else None
        return None

    def drop_moves(self, moves: list[Move], goal: Goal) -> list[Move] | None:
        """Drop single moves, and then pairs, with all that depend on them."""
        best = self._replay(moves, goal)
        for size in (1, 2):
            while best is not None and (size == 1 or len(best) <= MOST_FOR_PAIRS):
                places = itertools.combinations(reversed(range(len(best))), size)
                tries = ([x for i, x in enumerate(best) if i not in left] for left in places)
                shorter = next((y for x in tries if (y := self._replay(x, goal)) is not None), None)
                if shorter is None:
                    break
                best = shorter
        return best


MOST_FOR_PAIRS = 50
