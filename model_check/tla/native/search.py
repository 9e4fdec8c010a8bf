"""The search of :mod:`..search`, with the kernel in its inner loop.

The evaluator is asked about each state of which the kernel cannot compute something, and about each
claim that seems broken. So every error and every counterexample is the evaluator's.
"""

from __future__ import annotations

from array import array
from bisect import bisect_right
from collections.abc import Callable, Sequence
from contextlib import suppress
from ctypes import memmove
from dataclasses import replace
from functools import cached_property
from itertools import accumulate
from typing import Any, TypeVar

from ....spec.lang.errors import InternalError
from ...explore.claims import Kind
from ...explore.search import Why
from ..evaluate.machine import State
from ..evaluate.registers import REGISTERS
from ..evaluate.values import function as function_of
from ..evaluate.values import same
from ..search import NO_PARENT, Broken, Enough, Found, Search
from ..symmetry import doubt
from .crew import Crew
from .heap import Heap, Unfit
from .kernel import layout as at
from .kernel.words import ld, ld32, sto32
from .keys import key_of, parts_of
from .library import function
from .runner import Runner
from .terms import Term

__all__ = ["NativeSearch"]

T = TypeVar("T")
MOST_NUMBERS = (1 << 31) - 2
LONG_WORK = 1 << 32
LONG_INIT = 1 << 17
"""The cost of some five choices within each other, as where Init is an inductive invariant."""
WIDE = 512
"""A level of so many states is for :mod:`.kernel.wide`; but what a VIEW finds depends on the order
of steps, so there it stays that of TLC."""


class Column(Sequence[T]):
    """Something of each state in the store, read when it is asked for."""

    def __init__(self, heap: Heap, of: Callable[[int], T]) -> None:
        self.heap, self.of = heap, of

    def __len__(self) -> int:
        return self.heap.words[at.STATES]

    def __getitem__(self, index: Any) -> Any:
        chosen = range(len(self))[index]
        return [*map(self.of, chosen)] if isinstance(chosen, range) else self.of(chosen)


class NativeSearch(Search):
    """``room`` is its memory in bytes. **Errors** Unfit, also from ``run``."""

    def __init__(self, room: int, threads: int | None, *args: Any, **settings: Any) -> None:
        super().__init__(*args, **settings)
        self.asked = 0  # how often the evaluator had to stand in
        self.begun, self.expanded = False, 0  # all initial states are stored; states with all steps
        self.first_enabled: dict[int, tuple[int, int]] = {}  # for each action, the level's states
        self.ends: list[int] = []  # of the levels
        self.runner = runner = Runner(self.machine.x, room, self.look, self.answer)
        self.heap, self.program, self.specialiser = runner.heap, runner.program, runner.specialiser
        self.width, heap = len(self.machine.names), runner.heap
        self.lay_out()
        self.crew = Crew(runner, threads, self.equip)
        self.found.engine = "native"
        self.found.states = Column(heap, lambda v: self.state_at(self.row(v)))
        self.found.parents = Column(heap, lambda v: ld32(self.row(v), -1))
        if self.found.edges is not None:
            self.found.edges = Column(heap, self.targets)

    def term(self, of: Callable[..., Any] | None, *, labelled: bool = False) -> Term:
        if self.machine.x.impure:
            raise Unfit(self.machine.x.impure)
        return self.specialiser.root(of, labelled=labelled)

    def truth(self, of: Callable[..., Any] | None) -> int:
        return self.program.truth(self.term(of))

    def action(self, of: Callable[..., Any], *, labelled: bool = False) -> int:
        return self.program.action(self.term(of, labelled=labelled))

    def lay_out_terms(self) -> None:
        words = self.heap.words
        words[at.NEXT] = self.action(self.machine.successors()[0], labelled=True)
        words[at.HOLDS] = self.program.invariant(self.term(self.holds))
        words[at.WITHIN] = self.truth(self.within)
        if self.allowed or self.steps_hold:
            words[at.ALLOWED] = self.truth(self.allowed)
            words[at.STEP_HOLDS] = self.truth(self.steps_hold)

    def lay_out(self) -> None:
        heap, words = self.heap, self.heap.words
        self.lay_out_terms()
        words[at.EXCHANGES] = heap.number(((), *map(function_of, self.group)))
        words[at.DEADLOCK], words[at.WIDTH] = self.deadlock, self.width
        words[at.STUTTERS] = bool(self.view) and self.machine.x.asks_level
        words[at.KEY] = self.width if self.view or self.group else 0
        words[at.KEY_WIDTH] = len(self.told_by())
        record = words[at.RECORD] = words[at.KEY] + words[at.KEY_WIDTH]
        most = MOST_NUMBERS if self.limits.states is None else self.limits.states
        words[at.MOST_STATES] = min(most, MOST_NUMBERS)
        words[at.COUNTS] = heap.allocate(4 * len(self.found.labels) + 4)
        self.share(at.STORE, at.STORE_ROOM, record + 1, 4)
        words[at.ACTIONS] = len(self.found.labels)
        words[at.FINDERS] = heap.allocate(words[at.STORE_ROOM] // 2 + at.SLACK)
        self.equip(words, heap.room)
        if self.found.edges is not None:
            self.share(at.EDGES, at.EDGES_ROOM, 1, 16)
            words[at.FIRST_EDGE] = heap.allocate(
                min(words[at.STORE_ROOM], words[at.EDGES_ROOM]) + 2
            )

    def equip(self, words: memoryview, room: int) -> None:
        """Give a thread its buffer of steps."""
        heap, halves = self.heap, self.heap.words[at.RECORD] + at.STEP_HEAD
        steps = words[at.STEPS_ROOM] = min(room // 16 // (4 * halves), MOST_NUMBERS)
        words[at.STEPS] = heap.allocate(steps * halves // 2 + at.SLACK)
        for register in (at.ORDER, at.HASHES, at.PLACES):
            words[register] = heap.allocate(steps // 2 + at.SLACK)
        words[at.TALLY] = heap.allocate(at.TALLIED * len(self.found.labels) + at.SLACK)

    def share(self, register: int, room: int, halves: int, part: int) -> None:
        """Set a part of the memory aside for things of so many half words each."""
        heap = self.heap
        heap.words[room] = min(heap.room // part // (4 * halves), MOST_NUMBERS)
        heap.words[register] = heap.allocate(heap.words[room] * halves // 2 + at.SLACK)

    def told_by(self) -> Sequence[Term]:
        """The parts of a key, before SYMMETRY."""
        return parts_of(self.term(self.view)) if self.view else self.specialiser.now

    def lay_out_keys(self) -> None:
        """The first step in the buffer is an initial state."""
        heap, t, now = self.heap, self.specialiser.t, self.specialiser.now
        first = dict(zip(now, self.state_at(self.buffered(0)), strict=True))
        exchanges = heap.value(heap.words[at.EXCHANGES])
        key = key_of(t, self.told_by(), exchanges, first)
        if self.view and self.within:
            # A state outside stands for no other: its key is of a kind that no view has.
            alone = [t("built", *now, data=(at.NONE,))] + [t.true] * (heap.words[at.KEY_WIDTH] - 1)
            key = t("if", self.term(self.within), key, t("key", *alone))
        heap.words[at.KEYS] = self.program.operand(key)

    def row(self, number: int) -> int:
        """The address of the values of a state; its parent stands before them."""
        words = self.heap.words
        return words[at.STORE] + 4 * (number * (words[at.RECORD] + 1) + 1)

    def buffered(self, number: int) -> int:
        words = self.heap.words
        return words[at.STEPS] + 4 * (number * (words[at.RECORD] + at.STEP_HEAD) + at.STEP_HEAD)

    def state_at(self, place: int) -> State:
        return tuple([self.heap.value(ld32(place, i)) for i in range(self.width)])

    def targets(self, v: int) -> list[int]:
        first, edges = self.heap.words[at.FIRST_EDGE], self.heap.words[at.EDGES]
        return [ld32(edges, e) for e in range(ld(first, v), ld(first, v + 1))]

    # ------------------------------------------------------------------------------ search
    def run(self) -> Found:
        try:
            found = super().run()
            self.tally()
            self.conclude()
            return found
        finally:
            self.crew.dismiss()
            self.tally()

    def conclude(self) -> None:
        """Called when the search has ended, while the kernel can still be asked about it."""

    def passed(self, first: int, end: int) -> None:
        self.expanded = end
        if len(self.first_enabled) < len(self.found.labels):
            self.tally()
            for action, taken in enumerate(self.found.taken):
                if taken:
                    self.first_enabled.setdefault(action, (first, end))

    def level_of(self, number: int) -> int:
        """The level of a stored state; initial states have level 1."""
        if len(self.ends) != len(self.found.levels):
            self.ends = list(accumulate(self.found.levels))
        return bisect_right(self.ends, number) + 1

    @property
    def cost(self) -> int:
        """An estimate of the work for one state, from the text of the model."""
        parts = self.holds, self.within, self.allowed, self.steps_hold
        steps = self.term(self.machine.successors()[0], labelled=True)
        return steps.cost + sum(self.term(part).cost for part in parts)

    def begin(self) -> None:
        words = self.heap.words
        self.set_levels(1, 1)
        init = self.term(self.machine.starts())
        words[at.INIT] = self.program.action(init)
        alone = self.crew.wanted == 1 or self.view or self.group or self.program.python
        started = not alone and init.cost >= LONG_INIT and self.crew.started()
        if not started and not self.runner.call("acted", words[at.INIT], 0, 1):
            self.asked += 1
            steps: list[tuple[int, State]] = []
            self.machine.starts()(lambda state: steps.append((0, state)))
            self.buffer(steps)
        if words[at.STEPS_USED] and (self.view or self.group):
            self.lay_out_keys()
        try:
            if words[at.STEPS_USED] < WIDE or self.view or not self.runner.call("begun"):
                self.through("emptied", NO_PARENT, 1)
            else:
                amiss = self.crew.doubts("survey", 0, words[at.STATES], alone=False)
                self.audit(0 if amiss else words[at.STATES], 0)
        finally:
            self.found.initial = words[at.STATES]
        self.found.levels.append(self.found.initial)
        self.begun = True

    def level(self, first: int, end: int) -> None:
        self.look()
        if self.runner.work > LONG_WORK and self.specialiser.unroll_more():
            with suppress(Unfit):  # the terms so far will do
                self.lay_out_terms()
        self.set_levels(len(self.found.levels), len(self.found.levels) + 1)
        words = self.heap.words
        words[at.LEVEL_END], outside = end, words[at.OUTSIDE]
        left = [(first, end)]
        try:
            if end - first >= WIDE and not self.view:
                if self.crew.doubts("rush", first, end, alone=self.ordered()):
                    self.audit(end, outside)
                left = self.crew.left()
            for part in left:
                self.through("expand", *part)
        finally:
            function("credited")(self.heap.m)

    def ordered(self) -> bool:
        """What an unsound SYMMETRY finds depends on the order, which threads change."""
        return bool(self.group and (self.arbitrary() or self.suspect))

    @cached_property
    def suspect(self) -> bool:
        """Whether a constant or an operator in use may tell the values of SYMMETRY apart."""
        return bool(doubt(self))

    def audit(self, inside: int, outside: int) -> None:
        """Judge all states but so many first ones within the constraints, and beyond them."""
        words, last = self.heap.words, self.heap.words[at.STORE_ROOM]
        self.runner.call("audit", inside, words[at.STATES], True)
        self.runner.call("audit", last - words[at.OUTSIDE], last - outside, True)

    def set_levels(self, of_parents: int, of_steps: int) -> None:
        """What ``TLCGet("level")`` says."""
        REGISTERS["level"] = of_parents
        for i, level in enumerate((of_parents, of_steps) if self.machine.x.asks_level else ()):
            column = array("i", [self.heap.number(level)]).tobytes() * at.LANES
            memmove(self.heap.words[at.LEVELS] + i * at.COLUMN, column, len(column))

    def through(self, name: str, *args: int) -> None:
        why = self.runner.call(name, *args)
        if why == at.NO_ROOM:
            raise MemoryError
        if why == at.TOO_MANY:
            self.found.stopped = Why.STATES
            raise Enough

    def look(self) -> None:
        self.tally()
        super().look()

    def arbitrary(self) -> set[int]:
        noted = {line for line, word in self.program.watched.items() if ld(word, 0)}
        return super().arbitrary() | noted

    def tally(self) -> None:
        found, words = self.found, self.heap.words
        counts = self.heap.held[words[at.COUNTS]].view(0, 32 * len(found.labels)).cast("q").tolist()
        found.taken, found.enabled, found.discovered = counts[::4], counts[1::4], counts[2::4]
        found.cut = bool(words[at.CUT])
        found.transitions, found.outside = sum(found.taken), words[at.OUTSIDE]

    # --------------------------------------------------------------- what the kernel asks
    def answer(self, what: int, of: int) -> int:
        heap = self.heap
        REGISTERS["level"] = len(self.found.levels) + (what in (at.WITHIN, at.KEYS, at.HOLDS))
        match what:
            case at.NEXT | at.DEADLOCK:
                self.place = of, None
                steps = self.machine.successors()[0](self.found.states[of])
                if what == at.NEXT:
                    self.asked += 1
                    self.buffer(steps)
                elif steps:
                    raise disagreement("whether a state has a successor")
                if not steps and heap.words[at.DEADLOCK]:
                    heap.words[at.DEADLOCK] = False
                    self.stuck(of)
            case _:
                return self.of_step(what, of, self.state_at(heap.words[at.TARGET]))
        return 1

    def of_step(self, what: int, parent: int, target: State) -> int:
        heap = self.heap
        self.asked += 1
        self.place = parent, target
        match what:
            case at.WITHIN:
                return heap.number(self.within(target) is True)
            case at.ALLOWED:
                return heap.number(self.allowed(self.found.states[parent], target) is True)
            case at.KEYS:
                self.seen(target)  # if that is a mistake, it is raised
                raise Unfit("this VIEW")
            case at.HOLDS:
                self.judge(target, parent)
            case _:
                self.judge_step(parent, self.found.states[parent], target)
        return 1

    def buffer(self, steps: Sequence[tuple[int, State]]) -> None:
        heap = self.heap
        if len(steps) > heap.words[at.STEPS_ROOM]:
            raise MemoryError
        for i, (label, state) in enumerate(steps):
            place = self.buffered(i)
            sto32(place, -2, 0)
            sto32(place, -1, label)
            for j, value in enumerate(state):
                sto32(place, j, heap.number(value))
        heap.words[at.STEPS_USED] = len(steps)

    def breaks(self, broken: Broken) -> None:
        """The evaluator takes the steps again; the kernel goes on with the other claims."""
        path = [broken.path[0]]
        level = REGISTERS["level"]
        for wanted in broken.path[1:]:
            REGISTERS["level"] = len(path)
            steps = self.machine.successors()[0](path[-1])
            found = [target for _, target in steps if same(target, wanted)]
            if not found:
                raise disagreement("a step of a counterexample")
            path.append(found[0])
        REGISTERS["level"] = level
        super().breaks(replace(broken, path=tuple(path)))
        if broken.kind is Kind.INVARIANT:
            self.heap.words[at.HOLDS] = self.truth(self.holds)
        elif broken.kind is Kind.STEP_INVARIANT:
            self.heap.words[at.STEP_HOLDS] = self.truth(self.steps_hold)


def disagreement(about: str) -> InternalError:
    return InternalError(f"the engines disagree on {about}; `--engine interpret` uses only one")
