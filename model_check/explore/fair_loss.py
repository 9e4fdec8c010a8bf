"""Find a lasso that is fair under fair loss and faults that end.

These assumptions speak of steps and not of states: to send a message again changes no state of the
set network. So each step that lies on a cycle becomes a node of its own in the graph, and what it
*demands* is a strong fairness condition that is enabled in that node. :mod:`.lasso` does the rest.

| a cycle with a step that | must also have |
|---|---|
| sends m between nodes that are up | a step that receives m, or a state where m has no effect |
| receives m | a step that sends m |
| is a fault | what no step gives |

A timer that is set again and again need not expire.
"""

from __future__ import annotations

from array import array
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

from ...spec.lang.fault_assumptions import Kind
from .environment import Event, Events, Nodes, ends_of
from .fairness import fairness_assumptions_of
from .graph import Graph, compute_depths
from .lasso import Lasso
from .search import Path, path_through_states
from .strongly_connected import strongly_connected_components
from .system import State, TemporalOperator, Transition

__all__ = ["Condition", "EventGraph", "StepFairness", "judge_lasso"]

POLL_EVERY_STATES = 256


class Condition(NamedTuple):
    """A fairness condition: the number of an assumption and its arguments, or one of the kinds
    below and its message."""

    kind: int | str
    subject: Hashable = None


ARRIVES, IS_SENT, IS_OVER, EXPIRES = "arrives", "is sent", "is over", "expires"


class Bearing(NamedTuple):
    """The conditions that an event enables in its source state, takes, and demands of a cycle."""

    enables: frozenset[Condition]
    takes: frozenset[Condition]
    demands: frozenset[Condition]


class StepFairness:
    """The fairness conditions of a model, if the nodes ``down`` need take no step."""

    def __init__(self, events: Events, down: Nodes) -> None:
        self.events, self.down = events, down
        environment = self._environment = events.environment
        listed = [*environment.fairness, *environment.of_host]
        self.assumptions = fairness_assumptions_of(listed, environment.model)
        self._is_fair_loss = environment.has(Kind.FAIR_LOSS)
        self._counts_sends = self._is_fair_loss and environment.keeps_messages
        self._bearings: dict[int, Bearing] = {}

    def is_strong(self, condition: Condition) -> bool:
        kind = condition.kind
        return self.assumptions[kind].strong if isinstance(kind, int) else kind != EXPIRES

    def name_assumption(self, condition: Condition) -> str:
        if isinstance(condition.kind, int):
            return self.assumptions[condition.kind].text
        return {IS_OVER: "faults end", EXPIRES: "timers expire"}.get(condition.kind, "fair loss")

    def is_idle(self, event: Event) -> bool:
        """Whether an event that changes no state has no other effect."""
        return not (event.sent and self._counts_sends) and event.timers <= {event.expired}

    def steps(self, state: State) -> list[tuple[int, State]]:
        listed = self.events.listed
        return [x for x in self.events.of(state) if x[1] != state or not self.is_idle(listed[x[0]])]

    def is_connected(self, message: Any) -> bool:
        return self.down.isdisjoint(ends_of(message))

    def bearing(self, number: int) -> Bearing:
        if number not in self._bearings:
            self._bearings[number] = self._find_bearing(self.events.listed[number])
        return self._bearings[number]

    def _find_bearing(self, event: Event) -> Bearing:
        is_connected = all(map(self.is_connected, event.received))
        if event.is_loss:
            ends = (
                is_connected and not self._is_fair_loss and self._environment.has(Kind.FAULTS_END)
            )
            return Bearing(frozenset(), frozenset(), frozenset([Condition(IS_OVER)] * ends))
        is_owed = event.node not in self.down and is_connected and not event.is_fault
        fair = set[Condition]()
        if is_owed and not (event.received and self._counts_sends):
            fair.update(self._conditions_by_name(event))
        arrivals = {Condition(ARRIVES, m) for m in event.received if is_owed and self._is_fair_loss}
        takes = fair | arrivals | {Condition(EXPIRES, x) for x in event.timers}
        demands = {Condition(IS_OVER)} if event.is_fault else set[Condition]()
        if self._counts_sends:
            takes |= {Condition(IS_SENT, m) for m in event.sent}
            demands |= {Condition(IS_SENT, m) for m in event.received}
            demands |= {Condition(ARRIVES, m) for m in event.sent if self.is_connected(m)}
        else:
            fair |= arrivals
        return Bearing(frozenset(fair), frozenset(takes), frozenset(demands))

    def _conditions_by_name(self, event: Event) -> Iterator[Condition]:
        for number, assumption in enumerate(self.assumptions):
            if (places := assumption.places.get(event.action)) is not None:
                if event.expired is not None and number >= len(self._environment.fairness):
                    yield Condition(EXPIRES, event.expired)
                else:
                    yield Condition(number, tuple(event.arguments[i] for i in places))

    def is_owed(self, number: int) -> bool:
        """Whether fairness may require an event."""
        return bool(self.bearing(number).enables or any(True for _ in self._receipts(number)))

    def ignored(self, demanded: set[Condition], offered: Sequence[int]) -> set[Condition]:
        """Return the arrivals that have no effect in a state from which these events lead."""
        received = {m for x in offered for m in self._receipts(x)}
        return {x for x in demanded if x.kind == ARRIVES and x.subject not in received}

    def _receipts(self, number: int) -> Iterator[Hashable]:
        return (x.subject for x in self.bearing(number).takes if x.kind == ARRIVES)

    def unmet(self, path: Path, loop: int) -> set[Condition]:
        """Return the conditions that a lasso violates."""
        states, listed = path.states(), self.events.listed
        offered = [self.steps(state) for state in states[loop:-1] or states[loop:]]
        taken = [
            self.bearing(number)
            for step, steps in zip(path.steps[loop:], offered, strict=False)
            for number, target in steps
            if step == (*listed[number][:2], target)
        ]
        enabled = [{c for x, _ in steps for c in self.bearing(x).enables} for steps in offered]
        owed = {c for x in taken for c in x.demands}
        for steps in offered:
            owed -= self.ignored(owed, [x for x, _ in steps])
        owed |= set.intersection(*enabled) | set(filter(self.is_strong, set.union(*enabled)))
        return owed.difference(*(x.takes for x in taken))


def judge_lasso(events: Events, path: Path, loop: int) -> tuple[StepFairness, set[Condition]]:
    """Return the choice of nodes that stay down under which a lasso violates the fewest fairness
    conditions, and these conditions."""
    choices = [StepFairness(events, down) for down in events.choices_of_down()]
    return min(((x, x.unmet(path, loop)) for x in choices), key=lambda pair: len(pair[1]))


class EventGraph:
    """The events between some states that are reachable from the initial states among them."""

    def __init__(
        self, fairness: StepFairness, states: Sequence[State], poll: Callable[[], None]
    ) -> None:
        self.events, self.states, self._poll = fairness.events, states, poll
        numbers = {state: v for v, state in enumerate(states)}
        plain = self.plain = Graph(states)
        self._labels = array("i")
        self.leaving: list[list[int]] = []
        """For each state, the events that lead to none of the states."""
        for v, state in enumerate(states):
            if v % POLL_EVERY_STATES == 0:
                poll()
            self.leaving.append([])
            for number, target in fairness.steps(state):
                if (w := numbers.get(target)) is None:
                    self.leaving[-1].append(number)
                else:
                    plain.targets.append(w)
                    self._labels.append(number)
            plain.first.append(len(plain.targets))
        plain.initial = [numbers[x] for x in self.events.system.initial() if x in numbers]
        compute_depths(plain, plain.initial)
        self._component = array("i", bytes(4 * len(states)))
        everywhere = array("i", self._component)
        components = strongly_connected_components(plain, range(len(states)), everywhere, 0)
        for number, members in enumerate(components):
            for v in members:
                self._component[v] = number
        self._steps = [
            (v, e)
            for v in range(len(states))
            for e in plain.outgoing_edges(v)
            if self._component[plain.targets[e]] == self._component[v]
        ]
        self._cyclic: dict[int, set[int]] = {}  # the events within each component
        for v, e in self._steps:
            self._cyclic.setdefault(self._component[v], set()).add(self._labels[e])

    def path_to(self, v: int) -> Path:
        return path_through_states(
            self.events.system, (self.states[w] for w in self.plain.path_to(v))
        )

    def waiting(self, form: TemporalOperator, bad: bytearray, premise: bytearray) -> Iterable[int]:
        """Return the states in which a property may still be violated by what follows."""
        plain = self.plain
        if form is TemporalOperator.EVENTUALLY_ALWAYS:
            return range(len(plain))
        starts = plain.initial if form is TemporalOperator.EVENTUALLY else range(len(plain))
        found = [v for v in starts if premise[v] and bad[v]]
        seen = set(found)
        for v in found:  # grows while it is read
            new = {w for e in plain.outgoing_edges(v) if bad[w := plain.targets[e]]} - seen
            seen |= new
            found += new
        return found

    def sources(self) -> Iterator[int]:
        """Yield the state that each node of :meth:`subdivided` stands for."""
        yield from range(len(self.states))
        yield from (v for v, _ in self._steps)

    def subdivided(self, fairness: StepFairness) -> Graph:
        """Return the graph in which each step on a cycle is a node, numbered after the states."""
        plain, count = self.plain, len(self.states)
        graph = Graph(range(count + len(self._steps)))
        graph.initial, graph.depth, graph.parent = plain.initial, plain.depth, plain.parent
        numbers: dict[Condition, int] = {}

        def intern(conditions: Any) -> int:
            numbered = frozenset(numbers.setdefault(x, len(numbers)) for x in conditions)
            return graph.intern_fairness_condition_set(numbered)

        of_steps, bearing = array("i"), fairness.bearing
        for v in range(count):
            if v % POLL_EVERY_STATES == 0:
                self._poll()
            offered = [self._labels[e] for e in plain.outgoing_edges(v)] + self.leaving[v]
            enabled = {c for x in offered for c in bearing(x).enables}
            cyclic = self._cyclic.get(self._component[v], ())
            demanded = {c for x in cyclic for c in bearing(x).demands}
            ignored = fairness.ignored(demanded, offered) if demanded else demanded
            for e in plain.outgoing_edges(v):
                if self._component[w := plain.targets[e]] == self._component[v]:
                    own = bearing(self._labels[e])
                    graph.targets.append(count + len(of_steps))
                    graph.taken.append(intern(own.takes | ignored))
                    of_steps.append(intern(own.demands | enabled))
                else:
                    graph.targets.append(w)
                    graph.taken.append(0)
            graph.enabled.append(intern(enabled))
            graph.first.append(len(graph.targets))
        for _, e in self._steps:
            graph.targets.append(plain.targets[e])
            graph.taken.append(0)
            graph.first.append(len(graph.targets))
        graph.enabled += of_steps
        graph.strong = frozenset(i for x, i in numbers.items() if fairness.is_strong(x))
        return graph

    def path_of(self, lasso: Lasso) -> tuple[Path, int]:
        """Convert a lasso of :meth:`subdivided` to a path and the start of its cycle."""
        plain, count, listed = self.plain, len(self.states), self.events.listed
        stem, cycle = lasso.path, lasso.cycle
        if stem[-1] >= count:
            stem, cycle = stem[:-1], (stem[-1], *cycle[:-1])
        steps, nodes = list[Transition](), (*stem, *cycle)
        for v, w in pairwise(nodes):
            if w >= count:
                e = self._steps[w - count][1]
            elif v < count:
                e = next(e for e in plain.outgoing_edges(v) if plain.targets[e] == w)
            else:
                continue
            steps.append(Transition(*listed[self._labels[e]][:2], self.states[plain.targets[e]]))
        return Path(self.states[stem[0]], tuple(steps)), sum(v < count for v in stem) - 1
