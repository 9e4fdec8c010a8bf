"""Search one instance by rounds: play a few from a rare state, and keep the rare states on the way.

Several guides say what is rare, and take turns, because each is blind to some bugs.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Hashable
from random import Random
from typing import NamedTuple

from .archive import OutlineArchive, TraitArchive
from .columns import Columns, Kind, Part
from .copies import Copies
from .outlines import Outliner
from .runs import Failure, Runner, Snapshot
from .simulator import ERROR, LocalStep, Simulator, Tick
from .traits import Traits

__all__ = ["FailingRun", "RoundSearch"]

GUIDES = (0, 0, 0, 1, 2, 3, 3, 4, 4)
"""Whose turn it is: the outlines of stored data, of that with modes and ballots, and of all fields;
rare traits; the states with the fewest copies of an output."""
RARE, PROBES = 12, 0.15
"""At a new outline each old message is tried, and kept if it has a trait that has occurred fewer
times. That gets this part of the work."""
ROUNDS = (1, 2, 2, 3, 5)
"""A run continues for this many rounds, not counting those that only win an election."""
MOST_GROWTH = (2, 2, 3, 5)
"""It ends sooner if it makes a sequence longer than this, not counting the initial length."""
CONFLICT = 5
"""A state whose nodes store conflicting data is chosen up to this many times as often."""
PATIENCE = 1000
"""A search ends if no outline was new for this many rounds, nor for half of all."""
ROUND, ENTRY, LOCAL, WHOLE_STATE = 30, 15, 40, 300
"""The work of a round, of a new entry and a new local state in the tables, and of evaluating a
property on a copy of the whole state. The unit is a step that is only looked up."""
AFTER_ERROR = 400_000
LIBRARY = 3
"""A call into a library copies a graph of objects, and costs this much more."""


class FailingRun(NamedTuple):
    """The name of a violated property or ``ERROR``, and the steps that lead to it."""

    name: str
    trail: list[LocalStep | Tick]


class RoundSearch:
    """One search. Its course depends only on the instance and the seed."""

    def __init__(self, simulator: Simulator, seed: int) -> None:
        self._simulator, self._graph = simulator, simulator.graph
        rng, columns = Random(seed), Columns(simulator)
        self._runner = Runner(simulator, columns, rng)
        self._traits, self._copies = Traits(simulator, columns), Copies(columns)

        def is_stored(part: Part, kind: Kind = Kind.DATA) -> bool:
            return part.kind is kind and (part.column[0] in columns.durable or not columns.durable)

        def is_lasting(part: Part) -> bool:
            return part.kind is Kind.MODE or is_stored(part) or is_stored(part, Kind.BALLOT)

        selections: list[Callable[[Part], bool]] = [is_stored, is_lasting, lambda _: True]
        least_time = min(self._runner.durations, default=0) / 2
        self._outliners = [Outliner(columns, x, least_time) for x in selections]
        self._archives = [OutlineArchive(rng.random) for _ in selections]
        self._random, self._rare = rng.random, TraitArchive(rng.random)
        self._by_copies: dict[int, OutlineArchive] = {}
        self._unprobed: list[tuple[int, int, Snapshot]] = []
        self._probing = self._order = 0
        self._described = set[tuple[LocalStep, bool]]()
        self.rounds = self.runs = self.steps = self.longest = self._last_new = self._length = 0
        self._record(self._runner.initial)
        self._first_length = self._length

    @property
    def work(self) -> int:
        """An estimate of the time so far, which is the same on every machine."""
        simulator = self._simulator
        tables = ENTRY * len(simulator.known) + LOCAL * len(self._graph.states)
        if self._graph.checks.wraps_library:
            tables *= LIBRARY
        return (
            self._runner.attempts
            + ROUND * self.rounds
            + tables
            + WHOLE_STATE * simulator.evaluations
        )

    def run(self, work: float) -> FailingRun | None:
        """Search until this much work is done. After a run-time error the search goes on for a
        while, since the violation that causes it explains more."""
        error: FailingRun | None = None
        while self.work < work and self.rounds < max(2 * self._last_new, self._last_new + PATIENCE):
            try:
                if self._unprobed and self._probing < PROBES * (before := self.work):
                    self._probe(heapq.heappop(self._unprobed)[-1])
                    self._probing += self.work - before
                else:
                    self.runs += 1
                    self._continue(self._choose(GUIDES[self.runs % len(GUIDES)]))
            except Failure as failure:
                found = FailingRun(failure.name, self._runner.trail)
                if found.name != ERROR:
                    return found
                error, work = error or found, min(work, self.work + AFTER_ERROR)
        return error

    def _choose(self, guide: int) -> Snapshot:
        counts = sorted(self._by_copies)[:2]
        fragile = self._by_copies[counts[0 if self._random() < 0.7 else -1]]
        guides: list[OutlineArchive | TraitArchive] = [*self._archives, self._rare, fragile]
        chosen = (x.choose() for x in (guides[guide], *self._archives))
        return next(filter(None, chosen), self._runner.initial)

    def _probe(self, snapshot: Snapshot) -> None:
        """Try each old message in a state, since a random run seldom picks the one that matters."""
        runner, graph, counts = self._runner, self._graph, self._rare.counts
        runner.attempts += snapshot.sent_count
        for message in dict.fromkeys(snapshot.sent[: snapshot.sent_count]):
            local = snapshot.locals[graph.messages[message].to]
            for step in self._simulator.steps(local, message)[:1]:
                if step.target == local:
                    continue
                traits = [
                    (x, bool(snapshot.outputs)) for x in self._traits.of_step(step, snapshot.locals)
                ]
                is_news = self._copies.with_outputs(snapshot.outputs, step) != snapshot.outputs
                if is_news or any(counts.get(x, 0) < RARE for x in traits):
                    self.rounds += 1
                    runner.resume(snapshot)
                    runner.deliver(message)
                    self._record(snapshot)

    def _continue(self, snapshot: Snapshot) -> None:
        runner = self._runner
        runner.resume(snapshot)
        left = ROUNDS[self.runs % len(ROUNDS)]
        most = self._first_length + MOST_GROWTH[self.runs % len(MOST_GROWTH)]
        most = max(most, self._outliners[0].outline(snapshot.locals).length + self.runs % 2)
        while left:
            self.rounds += 1
            runner.play_round()
            if not runner.has_won:
                left -= 1
            if len(runner.trail) > snapshot.steps:
                snapshot = self._record(snapshot)
                if self._length > most:
                    break
        self.longest = max(self.longest, snapshot.steps)

    def _record(self, before: Snapshot) -> Snapshot:
        """Show the guides the state after a round."""
        runner, traits = self._runner, list[Hashable]()
        for step in runner.trail[before.steps :]:
            if isinstance(step, LocalStep) and step.source != step.target:
                has_outputs = bool(runner.outputs)
                runner.outputs = self._copies.with_outputs(runner.outputs, step)
                if (step, has_outputs) not in self._described:
                    self._described.add((step, has_outputs))
                    traits += [(x, has_outputs) for x in self._traits.of_step(step, runner.locals)]
        self.steps += len(runner.trail) - before.steps
        if news := runner.outputs - before.outputs:
            traits.append(self._copies.least(news, runner.locals))
        snapshot, public = runner.snapshot(), self._outline_outputs()
        self._rare.add(traits, snapshot)
        calls = public[1] if self._graph.max_calls else 0
        outlines = [x.outline(runner.locals) for x in self._outliners]
        pairs = zip(outlines, self._archives, strict=True)
        outline, self._length, conflicts = outlines[0]
        weight = CONFLICT if conflicts else 1
        are_new = [
            x.add(max(y.length, calls), (y.number, public), snapshot, weight) for y, x in pairs
        ]
        if any(are_new):
            self._last_new = self.rounds
        if are_new[0] or are_new[1]:
            self._order += 1
            cost = snapshot.steps * max(2, self._length) * (1 if are_new[0] else 2) // weight
            heapq.heappush(self._unprobed, (cost, self._order, snapshot))
        if (copies := self._copies.least(runner.outputs, runner.locals)) not in self._by_copies:
            self._by_copies[copies] = OutlineArchive(self._random)
        self._by_copies[copies].add(max(self._length, calls), (outline, public), snapshot, weight)
        return snapshot

    def _outline_outputs(self) -> tuple[int, ...]:
        """Count the distinct outputs, and the calls that have begun, returned and are pending."""
        graph, runner = self._graph, self._runner
        if not graph.max_calls:
            return (len(runner.outputs),)
        histories = [graph.values.packed[graph.states[x][graph.history]] for x in runner.locals]
        counts = [(len(x.calls), len(x.returns), x.pending is not None) for x in histories]
        return len(runner.outputs), *map(sum, zip(*counts, strict=True))
