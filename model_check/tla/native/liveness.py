"""Claims about the long run that the kernel can show to hold.

Where it finds a fair cycle, or has too few bits to look for one, :mod:`..liveness` decides; it is
told where to look first.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import accumulate

from ..model import Fairness
from ..search import Found, Search
from ..temporal import Ltl, Reader, moves
from .heap import Unfit
from .kernel import layout as at
from .kernel.words import ld32
from .search import MOST_NUMBERS, NativeSearch
from .specialise import ANYTHING

__all__ = ["Cycles"]

BITS = 63
MOST_MOVES = 20_000
NODE_BYTES = 24
FEW_STATES = 1000
"""Among so many, the evaluator looks for a short counterexample without help."""


class Cycles:
    """The fair cycles among the states of a search that has kept its edges."""

    def __init__(self, search: Search, reader: Reader, fairness: Sequence[Fairness]) -> None:
        assert isinstance(search, NativeSearch)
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
            enabled = search.runner.call(
                "mark_action", search.action(search.machine.action(fair)), bit, anything
            )
            if enabled < 0:
                return False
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
            atom = search.truth(search.machine.function(formula, steps=of_step))
            if not search.runner.call("mark_atom", atom, bit, of_step):
                return False
        words[at.FIRST_MOVE] = search.program.written(first)
        words[at.MOVES] = search.program.written(table)
        return not search.machine.x.asks_level

    def accepted(self, horizon: int) -> int:
        search, words = self.search, self.heap.words
        words[at.HORIZON], nodes = horizon, horizon << words[at.SHIFT]
        for register, size in ((at.RANKS, nodes // 2), (at.OPEN, nodes // 2), (at.PATH, 2 * nodes)):
            self.fresh(register, size)
        return search.runner.call("accepts", search.found.initial)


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
