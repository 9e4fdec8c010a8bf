"""Claims about the long run that the kernel can show to hold.

Where it finds a fair cycle, or has too few bits to look for one, :mod:`..liveness` decides.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..model import Fairness
from ..search import Search
from ..temporal import Ltl, Reader, moves
from .heap import Unfit
from .kernel import layout as at
from .search import MOST_NUMBERS, NativeSearch
from .specialise import ANYTHING

__all__ = ["Cycles"]

BITS = 63
MOST_MOVES = 20_000
NODE_BYTES = 24


class Cycles:
    """The fair cycles among the states of a search that has kept its edges."""

    def __init__(self, search: Search, reader: Reader, fairness: Sequence[Fairness]) -> None:
        assert isinstance(search, NativeSearch)
        self.search, self.reader, self.fairness = search, reader, fairness
        self.heap = search.heap
        self.marked: bool | None = None

    def rule_out(self, formulas: frozenset[Ltl]) -> bool:
        """Whether it is sure that no fair behaviour meets all these."""
        try:
            if self.marked is None:
                self.marked = self.mark()
            return self.marked and not self.may_accept(formulas)
        except Unfit:
            return False

    def fresh(self, register: int, words: int) -> None:
        self.heap.release(self.heap.words[register])
        self.heap.words[register] = self.heap.allocate(words + 2)

    def mark(self) -> bool:
        search, words = self.search, self.heap.words
        if search.view:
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

    def may_accept(self, formulas: frozenset[Ltl]) -> bool:
        search, words = self.search, self.heap.words
        atoms, first, table = automaton(formulas)
        words[at.SHIFT] = (len(first) - 2).bit_length()
        nodes = words[at.STATES] << words[at.SHIFT]
        if nodes > min(MOST_NUMBERS, self.heap.room // 2 // NODE_BYTES):
            return True
        self.fresh(at.TRUTHS, words[at.EDGES_USED])
        for number, bit in atoms.items():
            formula, of_step = self.reader.atoms[number]
            atom = search.truth(search.machine.function(formula, steps=of_step))
            if not search.runner.call("mark_atom", atom, bit, of_step):
                return True
        words[at.FIRST_MOVE] = search.program.written(first)
        words[at.MOVES] = search.program.written(table)
        for register, size in ((at.RANKS, nodes // 2), (at.OPEN, nodes // 2), (at.PATH, 2 * nodes)):
            self.fresh(register, size)
        return bool(search.runner.call("accepts", search.found.initial))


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
