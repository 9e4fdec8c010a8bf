"""Check liveness under random timing: from every state, the goal can be reached once faults end.

If steps come in a random order, a finite system reaches a goal with probability 1 exactly if the
goal stays reachable (``AG EF``). So a counterexample is a path to a *dead end*, and has no cycle.
The constraints bound only that path. A *recovery* starts with no message in flight, takes no fault
and no step of a node that is down, and may leave the constraints.

Recoveries share one graph, in which all that leads to a goal is marked. Most are found by a short
random walk to a marked state. Only where walks fail is the graph searched exhaustively. A
recovery may itself run into a dead end, so some states that the walks left aside are searched too.

**Source** S. Hart, M. Sharir, A. Pnueli, "Termination of Probabilistic Concurrent Programs"
(ACM TOPLAS 5(3), 1983). Dead states: C. Killian et al., "Life, Death, and the Critical
Transition" (NSDI 2007).
"""

from __future__ import annotations

import random
from collections import deque
from collections.abc import Callable, Container, Iterator
from contextlib import suppress
from functools import cache, partial
from itertools import pairwise
from operator import itemgetter
from typing import Any, NamedTuple, Protocol

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.fault_assumptions import Kind
from .environment import Event, Events, Nodes, ends_of
from .property_checks import PropertyKind
from .search import (
    DeadEnd,
    Finding,
    LimitReached,
    Path,
    RuntimeErrorFound,
    StopReason,
    path_through_states,
)
from .system import LivenessInstance, State, SystemWithPredicateLiveness, TemporalOperator

__all__ = ["STATES_ASIDE", "DeadEndSearch", "Facts", "Recovery", "RecoverySteps", "SelectedSteps"]

MOST_STATES, MOST_UNBOUNDED_STATES = 300_000, 30_000
"""One recovery is given up after this many states, with a bound and without one."""
STATES_BEYOND = 3_000
"""Before a state is called a dead end, this many states beyond the bound are tried too."""
STATES_ASIDE = 1_000
"""The recoveries of one property are searched for dead ends in this many further states."""
WALKS, WALK_STEPS = 40, 200
WALKS_BEYOND = 24
"""A cluster's terms and logs have no end, so it also gets this many walks without the bound."""
POLL_EVERY_STATES = 256
TARGET = itemgetter(2)
BOUNDS_OF_MODEL = (Diagnostic.SEQUENCE_BOUND.code, Diagnostic.INTEGER_BOUND.code)


class RecoverySteps(Protocol):
    """The steps after faults have ended, while some nodes are down."""

    def take(self, state: State, *, timers_wait: bool) -> tuple[dict[State, str], bool]:
        """Return each target with an action, and whether timers have waited for messages."""
        ...


class SelectedSteps:
    """The steps of a recovery in any system, selected from all its events."""

    def __init__(self, events: Events, down: Nodes) -> None:
        self._events, self._down = events, down

    def take(self, state: State, *, timers_wait: bool) -> tuple[dict[State, str], bool]:
        steps, is_busy = self.list_events(state, timers_wait=timers_wait)
        return {target: event.action for event, target in steps}, is_busy

    def list_events(
        self, state: State, *, timers_wait: bool
    ) -> tuple[list[tuple[Event, State]], bool]:
        listed = self._events.listed
        try:
            steps = [(listed[number], target) for number, target in self._events.of(state)]
        except SpecError as error:
            if error.code in BOUNDS_OF_MODEL:
                raise LimitReached(StopReason.RECOVERY, "`lengths` and `integers`") from error
            raise
        steps = [x for x in steps if not x[0].is_fault and x[0].node not in self._down]
        receipts = [x for x in steps if x[0].received and not x[0].is_loss]
        if is_busy := bool(receipts) and self._events.environment.is_timely and timers_wait:
            steps = receipts
        elif receipts:
            steps = [x for x in steps if not x[0].is_loss]
        return [(event, self._clear(event, target)) for event, target in steps], is_busy

    def _clear(self, event: Event, target: State) -> State:
        """Remove the message that a step has received, and those to nodes that are down."""
        environment = self._events.environment
        is_consumed = environment.is_timely and environment.keeps_messages
        gone = event.received - event.sent if is_consumed else ()
        may_address_down = event.sent or not environment.keeps_messages
        if gone or (self._down and environment.may_lose and may_address_down):
            return self._events.traffic.drop(target, partial(self._is_gone, gone))
        return target

    def _is_gone(self, received: Container[Any], message: Any) -> bool:
        return message in received or ends_of(message)[1] in self._down


class Facts(NamedTuple):
    """Functions of a state, whose results all recoveries share."""

    is_goal: Callable[[State], bool]
    is_within: Callable[[State], bool]
    without_messages: Callable[[State], State]


class DeadEndSearch:
    """Searches for dead ends of one property. ``make_steps`` may give a faster equivalent of
    :class:`SelectedSteps`. **Errors** RuntimeErrorFound, LimitReached."""

    def __init__(
        self,
        system: SystemWithPredicateLiveness,
        events: Events,
        claim: LivenessInstance,
        make_steps: Callable[[Nodes], RecoverySteps] | None = None,
    ) -> None:
        make_steps = make_steps or partial(SelectedSteps, events)
        self._system, self._claim = system, claim
        self._drops_nothing = not (events.environment.networks or events.environment.is_cluster)
        evaluate, satisfies = system.evaluate_premise_and_conclusion, events.traffic.satisfies
        self._truth = cache(partial(evaluate, claim))
        within = events.environment.given(Kind.RANDOM_TIMING).methods

        def is_within(state: State) -> bool:
            for name in within:  # noqa: SIM110  # a generator takes as long as the test
                if not satisfies(state, name):
                    return False
            return True

        facts = Facts(
            cache(lambda state: evaluate(claim, state)[1]),
            cache(is_within),
            cache(lambda state: events.traffic.drop(state, _always)),
        )
        self._recoveries = [
            Recovery(events, x, make_steps(x), facts) for x in events.all_choices_of_down()
        ]
        # Without messages that delay or vanish, further nodes that are up only add ways to a goal.
        hardest = len(events.choices_of_down()) if self._drops_nothing else None
        self._from_past = self._recoveries[:hardest]

    def run(
        self,
        states: Container[State],
        poll: Callable[[], None],
        is_used_up: Callable[[State], bool] | None = None,
    ) -> Finding | None:
        """Return a shortest path within ``states`` to a dead end, if there is one. With
        ``is_used_up``, also look for one in the recoveries, but not where that is true."""
        before: dict[tuple[State, bool], tuple[State, bool] | None] = {}
        pending = list[State]()
        for number, (state, is_pending) in enumerate(self._reachable(states, before)):
            if number % POLL_EVERY_STATES == 0:
                poll()
            pending += [state] * is_pending

        def path_to(state: State) -> Path:
            way = [(state, True)]
            while (earlier := before[way[-1]]) is not None:
                way.append(earlier)
            return path_through_states(self._system, [x for x, _ in reversed(way)])

        def report(path: Path, dead_end: DeadEnd) -> Finding:
            return Finding(
                PropertyKind.LIVENESS, self._claim.name, path, None, self._claim, dead_end
            )

        # Where no message is dropped, a recovery leads through deeper states, so those come first.
        if not self._drops_nothing or any(self._find_dead_end(x, poll) for x in reversed(pending)):
            for state in pending:
                if (dead_end := self._find_dead_end(state, poll)) is not None:
                    return report(path_to(state), dead_end)
        if is_used_up is None:
            return None
        budget = STATES_ASIDE // len(self._recoveries)
        for recovery in reversed(self._recoveries):
            try:
                found = recovery.find_later_dead_end(pending, budget, is_used_up, poll)
            except SpecError as error:
                raise RuntimeErrorFound(error, None) from error
            if found is not None:
                origin, way, dead_end = found
                whole = recovery.extend(past := path_to(origin), way)
                return report(
                    whole or past, dead_end._replace(steps=len(way) - 1, is_shown=whole is not None)
                )
        return None

    def _find_dead_end(self, state: State, poll: Callable[[], None]) -> DeadEnd | None:
        try:
            return next(filter(None, (x.find_dead_end(state, poll) for x in self._from_past)), None)
        except SpecError as error:
            raise RuntimeErrorFound(error, None) from error

    def _reachable(
        self, states: Container[State], before: dict[tuple[State, bool], Any]
    ) -> Iterator[tuple[State, bool]]:
        """Yield the states breadth first, each with whether the property waits for its goal."""
        system, is_once = self._system, self._claim.form is TemporalOperator.EVENTUALLY
        successors = getattr(system, "successor_tuples", system.successors)
        list_targets = getattr(system, "list_targets", lambda x: map(TARGET, successors(x)))
        waiting = deque[tuple[State, bool]]()

        def visit(state: State, source: tuple[State, bool] | None) -> None:
            try:
                premise, goal = self._truth(state)
            except SpecError as error:
                raise RuntimeErrorFound(error, None) from error
            pair = state, not goal and (premise or (source is not None and source[1]))
            if pair not in before and not (goal and is_once):
                before[pair] = source
                waiting.append(pair)

        for state in system.initial():
            if state in states:
                visit(state, None)
        while waiting:
            yield (pair := waiting.popleft())
            for target in list_targets(pair[0]):
                if target in states:
                    visit(target, pair)


class Recovery:
    """The steps after faults have ended, while the nodes ``down`` do nothing."""

    def __init__(self, events: Events, down: Nodes, steps: RecoverySteps, facts: Facts) -> None:
        self._events, self._down, self._steps = events, down, steps
        self._is_goal, self._is_within, self._without_messages = facts
        self._environment = events.environment
        self._within = self._environment.given(Kind.RANDOM_TIMING).methods
        self._random = random.Random(0)
        self._weights: dict[str, float] = {}  # of the actions; kept as long as walks succeed
        self._successors: dict[State, dict[State, str]] = {}  # each with an action
        self._predecessors: dict[State, list[State]] = {}
        self._recovers: set[State] = set()
        self._busy: set[State] = set()  # the states in which timers wait for messages
        self._restless: set[State] = set()  # and those from which they would wait for ever
        self._is_cut = False
        self._starts: dict[State, State] = {}  # each state of the past without its messages

    def find_dead_end(self, state: State, poll: Callable[[], None]) -> DeadEnd | None:
        if self._environment.may_lose:
            state = self._starts.setdefault(state, self._without_messages(state))
            if state not in self._recovers and self._is_goal(state):  # it may read the network
                return None
        for attempt in range(WALKS):
            if state in self._recovers:
                return None
            poll()
            if self._walk(state, is_orderly=attempt < WALKS // 2):
                return None
            self._weights.clear()
        return self._search_exhaustively(state, poll)

    def _search_exhaustively(self, state: State, poll: Callable[[], None]) -> DeadEnd | None:
        while state not in self._recovers:
            region = self._search(state, poll)
            if state not in self._recovers and not self._let_timers_interrupt(region):
                return DeadEnd(self._down, region, self._within[0] if self._is_cut else "")
        return None

    def find_later_dead_end(
        self,
        past: list[State],
        budget: int,
        is_used_up: Callable[[State], bool],
        poll: Callable[[], None],
    ) -> tuple[State, list[State], DeadEnd] | None:
        """Return a state of the past, a recovery from it, and the dead end at which that arrives.
        Near the bound there is no room to recover, so only a region that nothing leaves counts."""
        origins = {self._starts.get(x, x): x for x in reversed(past)}
        parents: dict[State, State | None] = dict.fromkeys(self._starts.get(x, x) for x in past)
        known, unknown, closed = deque(parents), deque[State](), list[State]()
        while known or (unknown and budget):
            if not known:  # in turn breadth first, and depth first
                state = unknown.popleft() if budget % 2 else unknown.pop()
                if self._is_goal(state) or not self._is_within(state):
                    continue
                budget -= 1
                poll()
                try:
                    self._expand(state)
                except LimitReached:
                    continue
            elif (state := known.popleft()) not in self._successors:
                unknown.append(state)
                continue
            elif self._is_goal(state) or not self._is_within(state):
                continue
            closed.append(state)
            new = [x for x in self._successors[state] if x not in parents]
            parents |= dict.fromkeys(new, state)
            known += new
        hopeful = set(self._recovers)
        _mark_backwards([*parents.keys() - closed], self._predecessors, hopeful)
        for state in closed:
            if state not in hopeful and is_used_up(state):
                _mark_backwards([state], self._predecessors, hopeful)
        for state in (x for x in closed if x not in hopeful):
            if (dead_end := self._search_exhaustively(state, poll)) and not dead_end.bound:
                way = [state]
                while (parent := parents[way[-1]]) is not None:
                    way.append(parent)
                return origins[way[-1]], way[::-1], dead_end
        return None

    def extend(self, path: Path, way: list[State]) -> Path | None:
        """Add the steps of a recovery to a path; None if they need the loss of its messages."""
        events, selected = self._events, SelectedSteps(self._events, self._down)
        for source, target in pairwise(way):
            taken, _ = selected.list_events(source, timers_wait=source not in self._restless)
            event = next(x for x, y in taken if y == target)
            steps = (x for x in events.system.successors(path.last) if x[:2] == event[:2])
            quiet = events.traffic.drop(target, _always)
            step = next((x for x in steps if events.traffic.drop(x.target, _always) == quiet), None)
            if step is None:
                return None
            path = path.extended_by(step)
        return path

    def _walk(self, start: State, *, is_orderly: bool, is_bounded: bool = True) -> bool:
        """Walk without repeating a state, and return whether that has marked the start. Actions get
        very unequal weights, since one that undoes progress must be rare (swarm testing).
        Walks that deliver messages in order meet each other sooner."""
        state, seen, weights = start, {start}, self._weights
        for _ in range(WALK_STEPS):
            targets, steps = self._expand(state), list[tuple[State, str]]()
            if start in self._recovers:
                return True
            takes_first = is_orderly and state in self._busy
            for step in targets.items():
                if step[0] not in seen and (not is_bounded or self._is_within(step[0])):
                    steps.append(step)
                    if takes_first:
                        break
            if not steps:
                break
            for _, action in steps:
                if action not in weights:
                    weights[action] = 1000 ** self._random.random()
            if len(steps) > 1:
                steps = self._random.choices(steps, [weights[x] for _, x in steps])
            state = steps[0][0]
            seen.add(state)
        return False

    def _search(self, start: State, poll: Callable[[], None]) -> list[State]:
        """Search until ``start`` is marked. Return the states that were met within the bound."""
        seen, region, beyond = {start}, [start], list[State]()
        most = MOST_STATES if self._within else MOST_UNBOUNDED_STATES
        for number, state in enumerate(region):  # grows while it is read
            if number % POLL_EVERY_STATES == POLL_EVERY_STATES - 1:
                poll()
            if number > most:
                raise LimitReached(StopReason.RECOVERY, f"{most:,} states")
            for target in self._expand(state):
                if target not in seen:
                    seen.add(target)
                    (region if self._is_within(target) else beyond).append(target)
            if start in self._recovers:
                return region
        self._is_cut = bool(beyond)
        for number, state in enumerate(beyond):  # likewise
            if number > STATES_BEYOND or start in self._recovers:
                break
            new = [x for x in self._expand(state) if x not in seen]
            seen.update(new)
            beyond += new
        if beyond and self._environment.is_cluster:
            self._walk_beyond(start, poll)
        return region

    def _walk_beyond(self, start: State, poll: Callable[[], None]) -> None:
        """Look for a recovery that needs much more room than the bound leaves. Most walks prefer
        a request to a timeout, which would depose the leader that can serve it."""
        for attempt in range(WALKS_BEYOND):
            if start in self._recovers:
                return
            poll()
            self._weights = {"request": 1000.0, "timeout": 1.0} if attempt % 3 else {}
            with suppress(LimitReached, SpecError):  # the model was not written for such states
                self._walk(start, is_orderly=attempt % 2 == 0, is_bounded=False)

    def _expand(self, state: State) -> dict[State, str]:
        if (targets := self._successors.get(state)) is None:
            targets, is_busy = self._steps.take(state, timers_wait=state not in self._restless)
            self._successors[state] = targets
            if is_busy:
                self._busy.add(state)
            for target in targets:
                self._predecessors.setdefault(target, []).append(state)
            if not self._recovers.isdisjoint(targets) or any(map(self._is_goal, targets)):
                _mark_backwards([state], self._predecessors, self._recovers)
        return targets

    def _let_timers_interrupt(self, region: list[State]) -> bool:
        """Let timers expire where messages answer each other for ever. Return whether any do."""
        calm = set[State]()
        _mark_backwards(
            [x for x in self._predecessors if x not in self._busy], self._predecessors, calm
        )
        restless = [x for x in region if x in self._busy and x not in calm]
        for state in restless:
            self._busy.remove(state)
            del self._successors[state]
        self._restless.update(restless)
        return bool(restless)


def _always(_: Any) -> bool:
    return True


def _mark_backwards(
    states: list[State], predecessors: dict[State, list[State]], marked: set[State]
) -> None:
    marked.update(states)
    for state in states:  # grows while it is read
        for earlier in predecessors.get(state, ()):
            if earlier not in marked:
                marked.add(earlier)
                states.append(earlier)
