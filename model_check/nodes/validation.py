"""Validate the tables of a search: replay sampled input histories on :mod:`.live_nodes`.

A history is a random walk over the entries that the search has used. It prefers a new step into a
local state that another history has reached, since the tables claim that those two are alike.

**Source** A. Pnueli, M. Siegel and E. Singerman, "Translation Validation" (TACAS 1998).
"""

from __future__ import annotations

import math
from collections import Counter
from contextlib import suppress
from random import Random

from ...spec.lang.errors import SpecError
from .effects import Effects
from .live_nodes import LiveNode
from .local_graph import Label, LocalGraph, NotLocal

__all__ = ["validate_tables"]

LEAST_STEPS, CALLS_PER_STEP = 150, 400
"""A step costs about as much as eight calls of the search, so a long one pays two percent."""
LENGTHS = (6, 12, 40)
MESSAGES_PER_STEP = 12
PATIENCE = 4
"""A small table is done after this many histories of each node without a new step."""


def validate_tables(graph: LocalGraph) -> int:
    """Return how many steps were compared. **Errors** SpecError for a difference."""
    graph.checks.check_outside_state()
    with graph.frozen():
        sampler = _Sampler(graph)
        calls = graph.handlers.calls * graph.handlers.call_weight
        budget, idle = LEAST_STEPS + calls // CALLS_PER_STEP, 0
        while sampler.steps < budget and idle < PATIENCE:
            known = len(sampler.taken)
            for place in range(len(graph.ids)):
                sampler.replay_history(place)
            idle = idle + 1 if len(sampler.taken) == known else 0
    graph.checks.check_outside_state()
    return sampler.steps


class _Sampler:
    def __init__(self, graph: LocalGraph) -> None:
        self._graph, self._rng = graph, Random(0)
        self._searched = len(graph.states) if graph.has_all_states else math.inf
        self._inboxes: list[list[Label]] = [[] for _ in graph.ids]
        for number, message in enumerate(graph.messages):
            self._inboxes[message.to].append(Label("receive", number))
        self.taken = Counter[tuple[int, Label, int]]()
        self._reached: set[int] = set()
        self.steps = 0

    def replay_history(self, place: int) -> None:
        self._graph.checks.reset_outside_state()
        live = LiveNode(self._graph, place)
        for _ in range(self._rng.choice(LENGTHS)):
            if not (steps := self._list_steps(live)):
                break
            weights = [self._weigh(live.local, label, target) for label, _, target in steps]
            ((label, effects, target),) = self._rng.choices(steps, weights)
            self.taken[live.local, label, target] += 1
            self._reached.add(target)
            self.steps += 1
            if label.action == "tick":
                live.pass_time(target)
            else:
                live.take(label, effects, target)
        if rejected := [x for x in self._list_labels(live) if self._graph.rejects(live.local, x)]:
            live.require_rejection(self._rng.choice(rejected))
        self._graph.checks.check_outside_state()

    def _list_labels(self, live: LiveNode) -> list[Label]:
        inbox = self._inboxes[live.place]
        labels = self._rng.sample(inbox, min(len(inbox), MESSAGES_PER_STEP))
        with suppress(SpecError, NotLocal):  # of requests(), in a state that no cluster reaches
            labels += self._graph.list_stimuli(live.local)
        return labels

    def _list_steps(self, live: LiveNode) -> list[tuple[Label, Effects, int]]:
        graph, steps = self._graph, list[tuple[Label, Effects, int]]()
        for label in self._list_labels(live):
            with suppress(NotLocal):
                steps += [(label, x, edge[0]) for x, edge in graph.outcomes(live.local, label)]
        for ms in graph.ticks_ms:
            for advanced in graph.advance(live.local, ms).values():
                target = graph.pass_barrier(graph.pass_barrier(advanced))
                steps.append((Label("tick", ms), Effects(), target))
        return [x for x in steps if x[2] < self._searched and graph.error_of(x[2]) is None]

    def _weigh(self, source: int, label: Label, target: int) -> float:
        """A restart loses what a history has built up, and most messages do nothing."""
        weight = 1.0 if label.action == "restart" or source == target else 6.0
        if count := self.taken[source, label, target]:
            return weight / (4 + count)
        return 2 * weight if target in self._reached else weight
