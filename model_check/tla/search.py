"""Breadth-first search through the states of a TLA+ model, as it stands."""

from __future__ import annotations

import time
from array import array
from collections.abc import Callable, Iterable, Sequence
from dataclasses import field

from ...spec.lang.classes import dataclass
from ..explore.claims import Kind
from ..explore.search import Limits, Why
from .errors import EvaluationError
from .evaluate.haste import Outgrown, Overdue, hastily, on_time
from .evaluate.machine import Machine, State
from .evaluate.registers import REGISTERS
from .evaluate.steps import Label
from .evaluate.symmetry import Orbits, permuter
from .evaluate.values import ModelValue, contains
from .model import Claim

__all__ = ["Broken", "Enough", "Found", "NO_PARENT", "Search"]

BRIEF_STATES, BRIEF_S = 64, 0.02
"""A brief search ends after so many states, or so much processor time."""

LOOK_EVERY = 8
NO_PARENT = -1


@dataclass(frozen=True, slots=True)
class Broken:
    """A claim that is false of the last state or step of a path; ``loop`` as in a counterexample.
    Without a path, of no single behaviour."""

    kind: Kind
    claim: Claim | None
    path: tuple[State, ...] = ()
    loop: int | None = None


@dataclass(slots=True)
class Found:
    """What a search has seen. Of random walks, ``states`` are those of the last one, number
    ``walk``, and ``met`` is how many there were in all. ``slow`` is what kept it from machine
    code."""

    states: Sequence[State] = ()
    parents: Sequence[int] = ()
    levels: list[int] = field(default_factory=list)
    initial: int = 0
    transitions: int = 0
    outside: int = 0
    labels: list[Label] = field(default_factory=list)
    taken: list[int] = field(default_factory=list)
    enabled: list[int] = field(default_factory=list)
    discovered: list[int] = field(default_factory=list)
    broken: list[Broken] = field(default_factory=list)
    stopped: Why | None = None
    seconds: float = 0.0
    edges: Sequence[Sequence[int]] | None = None
    walk: int | None = None
    met: int = 0
    cut: bool = False  # some step, by an ACTION_CONSTRAINT
    engine: str = "evaluate"
    slow: str = ""
    cross_checked: int = 0  # states of a native search that the evaluator has repeated
    not_cross_checked: list[str] = field(default_factory=list)  # formulas too slow for that

    def count(self, labels: list[Label]) -> None:
        """Begin to count how often each action is taken."""
        self.labels = labels
        self.taken, self.enabled, self.discovered = ([0] * len(labels) for _ in range(3))

    def part(self, numbers: Iterable[int]) -> Found:
        """The graph of some states, with the shortest paths to them."""
        assert self.edges is not None
        kept = {NO_PARENT}
        for number in numbers:
            v = number
            while v not in kept:
                kept.add(v)
                v = self.parents[v]
        new = {v: i for i, v in enumerate(sorted(kept)[1:])}
        return Found(
            [self.states[v] for v in new],
            initial=sum(v < self.initial for v in new),
            edges=[[new[w] for w in self.edges[v] if w in new] for v in new],
        )

    def path(self, number: int) -> tuple[State, ...]:
        """The states of a shortest path from an initial state."""
        found = []
        while number != NO_PARENT:
            found.append(self.states[number])
            number = self.parents[number]
        return tuple(found[::-1])


class Enough(BaseException):
    """A claim is broken and one is enough, or a limit is reached. It is no error."""


class Search:
    """One search. ``edges`` keeps the steps between states, for claims about the long run."""

    every_step = False
    """Whether a step to a known state is checked again."""

    def __init__(
        self,
        machine: Machine,
        limits: Limits,
        *,
        invariants: Sequence[Claim],
        step_claims: Sequence[Claim],
        deadlock: bool,
        keep_going: bool = False,
        edges: bool = False,
        symmetry: bool = True,
        brief: bool = False,
        report: Callable[[Found], None] | None = None,
    ) -> None:
        model = machine.model
        self.machine = machine
        self.limits = limits
        self.invariants = invariants
        self.step_claims = step_claims
        self.deadlock = deadlock
        self.keep_going = keep_going
        self.report = report
        self.holds = machine.claims(invariants)
        self.steps_hold = machine.claims(step_claims, steps=True)
        self.within = machine.claims(model.constraints)
        self.allowed = machine.claims(model.action_constraints, steps=True)
        self.view = machine.function((model.view.formula, model.view.scope)) if model.view else None
        self.group = machine.exchanges() if symmetry else []
        # States that a VIEW looks at are exchanged one by one.
        self.orbits = Orbits.of(self.group) if self.group and not self.view else None
        self.exchanges = [] if self.orbits else [permuter(exchange) for exchange in self.group]
        self.states: list[State] = []
        self.parents = array("q")
        self.edges: list[list[int]] = []
        self.found = Found(self.states, self.parents, edges=self.edges if edges else None)
        self.found.count(machine.successors()[1])
        machine.starts()
        self.until = time.thread_time() + BRIEF_S if brief and not machine.x.impure else None
        if machine.x.impure and brief:
            self.found.slow = machine.x.impure
        self.known: dict[object, int] = {}
        self.beyond: set[object] = set()
        self.start = time.monotonic()
        self.place: tuple[int, State | None] = NO_PARENT, None

    @property
    def depth(self) -> int:
        """The level of the state that is being expanded; initial states have level 1."""
        return len(self.found.levels)

    def here(self) -> tuple[State, ...]:
        """The path to what is being looked at: a state, or a step out of it."""
        number, target = self.place
        return self.found.path(number) + (() if target is None else (target,))

    def run(self) -> Found:
        """Visit all states. **Errors** EvaluationError; ``here`` then leads to the place."""
        found = self.found
        try:
            with self.machine.explained(), hastily(self.until is not None):
                self.begin()
                self.expand()
        except Enough:
            pass
        except Overdue:
            found.stopped = Why.TIME
        except KeyboardInterrupt:
            found.stopped = Why.INTERRUPTED
        except MemoryError:
            found.stopped = Why.MEMORY
        begun = len(found.states) - sum(found.levels)
        if begun and found.stopped is None and found.walk is None:  # the level of a violation
            found.levels.append(begun)
        found.seconds = time.monotonic() - self.start
        return found

    def begin(self) -> None:
        def add(state: State) -> None:
            self.place = NO_PARENT, state
            if self.meet(state, NO_PARENT) is not None:
                self.found.initial += 1
                if not self.found.initial % LOOK_EVERY:
                    self.look()
            self.place = NO_PARENT, None

        REGISTERS["level"] = 1
        self.machine.starts()(add)
        self.found.levels.append(self.found.initial)

    def was_met(self, key: object) -> bool:
        """To Python TRUE is 1, so a new state may look like a known one. Machine code knows better.

        **Errors** Outgrown if that can take over, else EvaluationError.
        """
        if key not in self.known and key not in self.beyond:
            return False
        if contains(self.known, key) or contains(self.beyond, key):
            return True
        if self.until is not None:
            raise Outgrown
        raise EvaluationError(
            "two states differ only in that one has a boolean where the other has a number",
            "write a model value for what is no number, or check with --engine native",
        )

    def meet(self, state: State, parent: int) -> int | None:
        """Judge a state; its number, if it is new and within the constraints."""
        key = self.seen(state)
        if self.was_met(key):
            return None
        if self.orbits is not None:
            key = self.orbits.first(state)
            if self.was_met(key):
                return None
        found = self.found
        if self.within is not None and self.within(state) is not True:
            found.outside += 1
            self.beyond.add(key)
            self.judge(state, parent)
            return None
        number = len(found.states)
        if self.limits.states is not None and number >= self.limits.states:
            found.stopped = Why.STATES
            raise Enough
        self.known[key] = number
        if self.orbits is not None:
            self.known.update(dict.fromkeys(self.orbits.alike(state), number))
        for exchange in self.exchanges:
            self.known.setdefault(exchange(key), number)
        self.states.append(state)
        self.parents.append(parent)
        self.judge(state, parent)
        return number

    def judge(self, state: State, parent: int) -> None:
        if self.holds is None or self.holds(state) is True:
            return
        for claim in self.invariants:
            if self.machine.claims([claim])(state) is not True:
                path = (*self.found.path(parent), state)
                self.breaks(Broken(Kind.INVARIANT, claim, path))

    def judge_step(self, number: int, state: State, target: State) -> None:
        if self.steps_hold is None or self.steps_hold(state, target) is True:
            return
        for claim in self.step_claims:
            if self.machine.claims([claim], steps=True)(state, target) is not True:
                self.breaks(Broken(Kind.STEP_INVARIANT, claim, (*self.found.path(number), target)))

    def breaks(self, broken: Broken) -> None:
        """Note what is broken; a search that goes on does not look at that claim again."""
        known = {(b.kind, b.claim and b.claim.name) for b in self.found.broken}
        if (broken.kind, broken.claim and broken.claim.name) not in known:
            self.found.broken.append(broken)
        if not self.keep_going:
            raise Enough
        self.invariants = [c for c in self.invariants if c is not broken.claim]
        self.step_claims = [c for c in self.step_claims if c is not broken.claim]
        self.holds = self.machine.claims(self.invariants)
        self.steps_hold = self.machine.claims(self.step_claims, steps=True)

    def arbitrary(self) -> set[int]:
        """The lines at which the order of values that SYMMETRY exchanges has decided something."""
        choices, moved = self.machine.x.choices, set[ModelValue]().union(*self.group)
        assert choices is not None
        return {line for line, among in choices.among.items() if among & moved}

    def stuck(self, number: int) -> None:
        self.breaks(Broken(Kind.DEADLOCK, None, self.found.path(number)))

    def seen(self, state: State) -> object:
        """What tells a state from others. One outside the constraints stands for no other."""
        if self.view is None:
            return state
        return self.view(state) if not self.within or self.within(state) is True else (None, state)

    def expand(self) -> None:
        """Take every step out of every state, level by level."""
        found, first = self.found, 0
        while first < (end := len(found.states)):
            if self.limits.depth is not None and len(found.levels) >= self.limits.depth:
                found.stopped = Why.DEPTH
                return
            self.level(first, end)
            self.passed(first, end)
            first = end
            if len(found.states) > end:
                found.levels.append(len(found.states) - end)

    def passed(self, first: int, end: int) -> None:
        """Called when all steps out of the states of a level have been taken."""

    def level(self, first: int, end: int) -> None:
        found, known, states = self.found, self.known, self.states
        successors, _ = self.machine.successors()
        plain = not (self.view or self.allowed or self.steps_hold or found.edges is not None)
        finders: dict[int, int] = {}
        for number in range(first, end):
            if self.until is not None or not number % LOOK_EVERY:
                self.look()
            state = states[number]
            self.place = number, None
            REGISTERS["level"] = len(found.levels)
            steps = successors(state)
            found.transitions += len(steps)
            if not steps and self.deadlock:
                self.stuck(number)
            # A step that changes nothing breaks nothing, but a VIEW may look at more.
            met: dict[object, int] = {state: number} if self.view is None else {}
            reached = known if plain else met
            for label in {label for label, _ in steps}:
                found.enabled[label] += 1
            for label, target in steps:
                found.taken[label] += 1
                if contains(reached, target) and not self.every_step:
                    to = reached[target]
                else:
                    REGISTERS["level"] = len(found.levels)
                    to = met[target] = self.step(number, state, target)
                # A new state counts for the first action that leads there, in any order of steps.
                if to >= end and label < finders.get(to, label + 1):
                    if to in finders:
                        found.discovered[finders[to]] -= 1
                    finders[to] = label
                    found.discovered[label] += 1

    def step(self, number: int, state: State, target: State) -> int:
        """Judge one step, and where it leads; the number of that, or ``number`` if it has none."""
        self.place = number, target
        if self.until is not None:
            self.look()
        self.judge_step(number, state, target)
        allowed = self.allowed is None or self.allowed(state, target) is True
        REGISTERS["level"] = self.depth + 1
        if not allowed:
            self.found.cut |= target != state
            self.judge(target, number)
            return number
        self.meet(target, number)
        to = self.known.get(self.seen(target))
        if to is None and self.orbits is not None:
            to = self.known.get(self.orbits.first(target))
        if self.found.edges is not None:
            while len(self.edges) <= number:
                self.edges.append([])
            if to is not None:
                self.edges[number].append(to)
        return number if to is None else to

    def look(self) -> None:
        """Keep the time limit, and tell how far it is."""
        found = self.found
        found.seconds = time.monotonic() - self.start
        if self.until is not None and (
            len(self.states) > BRIEF_STATES or time.thread_time() > self.until
        ):
            raise Outgrown
        if self.report is not None:
            self.report(found)
        on_time()
        if self.limits.seconds is not None and found.seconds >= self.limits.seconds:
            found.stopped = Why.TIME
            raise Enough
