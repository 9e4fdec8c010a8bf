"""Claims about the long run that the kernel can show to hold.

Where it finds a fair cycle, or has too few bits to look for one, :mod:`..liveness` decides; it is
told where to look first.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import accumulate, islice
from typing import Any

from ....spec.lang.errors import Span
from ...explore.temporal import Ltl, moves
from ..evaluate.machine import State
from ..evaluate.values import Value, same
from ..model import Fairness
from ..search import Found, Search
from ..temporal import Reader
from .heap import Unfit
from .kernel import layout as at
from .kernel.words import ld, ld32
from .search import MOST_NUMBERS
from .specialise import ANYTHING
from .validated import ValidatedSearch

__all__ = ["Cycles"]

BITS = 63
MOST_MOVES = 20_000
NODE_BYTES = 24
FEW_STATES = 1000
"""Among so many, the evaluator looks for a short counterexample without help."""


class Cycles:
    """The fair cycles among the states of a search that has kept its edges."""

    def __init__(self, search: Search, reader: Reader, fairness: Sequence[Fairness]) -> None:
        assert isinstance(search, ValidatedSearch)
        self.search, self.reader, self.fairness = search, reader, fairness
        self.heap = search.heap
        self.marked: bool | None = None

    def suspects(self, formulas: frozenset[Ltl]) -> Iterator[Found]:
        """Where to look for a fair behaviour that meets all these: nowhere if there is none for
        sure; else in a small part of the graph, if one is known, then in all of it."""
        found = self.search.found
        with suppress(Unfit):
            if self.marked is None:
                self.marked = self.mark()
            if self.marked and self.prepare(formulas):
                if not self.accepted(len(found.states)):
                    return
                if len(found.states) > FEW_STATES:
                    yield found.part(self.near_the_start())
        yield found

    def near_the_start(self) -> Iterator[int]:
        """The states of an accepted behaviour that keeps to as few levels as any."""
        words, ends = self.heap.words, list(accumulate(self.search.found.levels))
        horizon = ends[bisect_left(ends, True, key=lambda end: self.accepted(end) > 0)]
        for i in range(self.accepted(horizon)):
            yield ld32(words[at.OPEN], i) >> words[at.SHIFT]

    def fresh(self, register: int, words: int) -> None:
        self.heap.release(self.heap.words[register])
        self.heap.words[register] = self.heap.allocate(words + 2)

    def mark(self) -> bool:
        search, words = self.search, self.heap.words
        if search.view or search.machine.x.asks_level:
            return False
        self.fresh(at.ENABLED, words[at.STATES])
        self.fresh(at.TAKEN, words[at.EDGES_USED])
        anything, bit = self.heap.number(ANYTHING), 1
        for fair in self.fairness:
            action = search.machine.action(fair)
            enabled = search.runner.call("mark_action", search.action(action), bit, anything)
            if enabled < 0:
                return False
            self.validate_fairness(action, fair.action.at, bit if enabled else 0)
            if enabled:
                words[at.STRONG] |= bit * fair.strong
                bit <<= 1
            if bit >> BITS:
                break  # what is ruled out with less fairness is with more
        return True

    def prepare(self, formulas: frozenset[Ltl]) -> bool:
        """Give the kernel an automaton; whether it can take that."""
        search, words = self.search, self.heap.words
        atoms, first, table = automaton(formulas)
        words[at.SHIFT] = (len(first) - 2).bit_length()
        nodes = words[at.STATES] << words[at.SHIFT]
        if nodes > min(MOST_NUMBERS, self.heap.room // 2 // NODE_BYTES):
            return False
        self.fresh(at.TRUTHS, words[at.EDGES_USED])
        for number, bit in atoms.items():
            formula, of_step = self.reader.atoms[number]
            holds = search.machine.function(formula, steps=of_step)
            if not search.runner.call("mark_atom", search.truth(holds), bit, of_step):
                return False
            self.validate_atom(holds, formula[0].at, bit, of_step=of_step)
        words[at.FIRST_MOVE] = search.program.written(first)
        words[at.MOVES] = search.program.written(table)
        return not search.machine.x.asks_level

    def edges(self, v: int, register: int, bit: int) -> Iterator[tuple[State, bool]]:
        """The target of each edge of a state, and whether the edge has a bit in a list."""
        words, states = self.heap.words, self.search.found.states
        for e in range(ld(words[at.FIRST_EDGE], v), ld(words[at.FIRST_EDGE], v + 1)):
            yield states[ld32(words[at.EDGES], e)], bool(ld(words[register], e) & bit)

    def validate_fairness(self, action: Callable[[State], list[State]], to: Span, bit: int) -> None:
        """**Errors** InternalError if the evaluator sees the action enabled or taken otherwise."""

        def agrees(v: int, state: State) -> bool:
            steps = action(state)  # None stands for any value
            return bool(steps) == bool(ld(self.heap.words[at.ENABLED], v) & bit) and all(
                taken == any(all(map(fits, step, target)) for step in steps)
                for target, taken in islice(self.edges(v, at.TAKEN, bit), 1, None)
            )

        if self.search.cross_check is not None:
            self.search.cross_check.marks("a fair action", to, agrees, len(self.fairness))

    def validate_atom(
        self, holds: Callable[..., Any], to: Span, bit: int, *, of_step: bool
    ) -> None:
        """**Errors** InternalError if the evaluator gives a part of a formula another value."""

        def agrees(v: int, state: State) -> bool:
            edges = self.edges(v, at.TRUTHS, bit)
            if of_step:
                return all(true == (holds(state, target) is True) for target, true in edges)
            return {true for _, true in edges} <= {holds(state) is True}

        if self.search.cross_check is not None:
            what = "a part of a temporal formula"
            self.search.cross_check.marks(what, to, agrees, len(self.reader.atoms))

    def accepted(self, horizon: int) -> int:
        search, words = self.search, self.heap.words
        words[at.HORIZON], nodes = horizon, horizon << words[at.SHIFT]
        for register, size in ((at.RANKS, nodes // 2), (at.OPEN, nodes // 2), (at.PATH, 2 * nodes)):
            self.fresh(register, size)
        return search.runner.call("accepts", search.found.initial)


def fits(wanted: Value, value: Value) -> bool:
    return wanted is None or same(wanted, value)


def automaton(start: frozenset[Ltl]) -> tuple[dict[int, int], list[int], list[int]]:
    """The bit of each atom, the first move of each state, and the words of all moves."""
    atoms: dict[int, int] = {}
    promises: dict[Ltl, int] = {}
    states, numbers = [start], {start: 0}
    first, table = [0], list[int]()
    for obliged in states:  # grows while it is read
        for move in moves(obliged):
            if numbers.setdefault(move.after, len(states)) == len(states):
                states.append(move.after)
            table += [
                sum(atoms.setdefault(a.number, 1 << len(atoms)) for a in move.atoms),
                sum(atoms[a.number] for a in move.atoms if a.true),
                numbers[move.after],
                sum(promises.setdefault(f, 1 << len(promises)) for f in move.postponed),
            ]
        first.append(len(table) // 4)
        if max(len(atoms), len(promises)) > BITS or first[-1] > MOST_MOVES:
            raise Unfit("a claim of too many parts")
    return atoms, first, table
