"""Random walks through a TLA+ model, for those that are too large to be searched."""

from __future__ import annotations

import random
from array import array
from typing import Any

from ..explore.search import Walks, Why
from .evaluate.registers import REGISTERS
from .search import NO_PARENT, Search

__all__ = ["Walks", "Wandering"]


class Wandering(Search):
    """A search that only knows the walk that it is on: where that comes round, a counterexample
    leaves the round out, unless the model uses ``TLCGet("level")``."""

    def __init__(self, walks: Walks, *args: Any, **settings: Any) -> None:
        super().__init__(*args, **settings)
        self.walks = walks
        self.met: set[int] = set()  # hashes of all states of all walks
        self.length = 1  # of the current walk, in states

    @property
    def depth(self) -> int:
        return self.length

    def seen(self, state: Any) -> object:
        """A walk ignores the VIEW, as in TLC: every state on it is checked."""
        return state

    def expand(self) -> None:
        found, walks = self.found, self.walks
        initial = found.states[: found.initial]
        successors, _ = self.machine.successors()
        if not initial:
            return
        self.met.update(map(hash, initial))
        for number in range(walks.first, walks.first + walks.number):
            draw = random.Random(f"{walks.seed}/{number}")
            found.walk = number
            self.look()
            self.walk(draw, draw.choice(initial), successors)
        found.stopped = Why.SAMPLED

    def walk(self, draw: random.Random, state: Any, successors: Any) -> None:
        """One walk, from an initial state on."""
        found = self.found
        self.states[:], self.parents[:], found.levels = [state], array("q", [NO_PARENT]), [1]
        self.known, self.beyond = {self.seen(state): 0}, set()
        number = 0
        for length in range(1, self.walks.steps + 1):
            REGISTERS["level"] = self.length = length
            self.place = number, None
            if self.machine.x.asks_level:  # a state that comes again has another level
                self.known, self.beyond = {}, set()
            steps = successors(state)
            if not steps and self.deadlock:
                self.stuck(number)
            for label in {label for label, _ in steps}:
                found.enabled[label] += 1
            draw.shuffle(steps)
            for label, target in steps:
                REGISTERS["level"] = length
                self.step(number, state, target)
                found.transitions += 1
                to = self.known.get(self.seen(target))
                if to is not None:  # within the constraints
                    found.taken[label] += 1
                    found.discovered[label] += hash(target) not in self.met
                    self.met.add(hash(target))
                    found.met = len(self.met)
                    state, number = target, to
                    break
            else:
                return
