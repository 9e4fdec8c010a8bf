"""A random run of a cluster, made of rounds instead of single steps.

A round gives one node a timeout, a request, a restart or some old messages. What it sends, and the
answers, then travel within a group of nodes for some hops. All other messages are held back, and
may arrive in any later round. Bugs of consensus need many messages, but few such rounds.

**Source** C. Dragoi, C. Enea, B. Kulahcioglu Ozkan, R. Majumdar and F. Niksic, "Testing Consensus
Implementations Using Communication Closure" (2020).
"""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import NamedTuple, TypeVar

from ..nodes.system import ClusterState
from .columns import Columns, Kind
from .durations import find_durations, shortest_tick_for
from .habits import draw_habits
from .simulator import ERROR, LocalStep, Simulator, Tick

__all__ = ["Failure", "Runner", "Snapshot"]

T = TypeVar("T")

MOST_IN_FLIGHT = 60
"""Further messages of one hop are held back, since broadcasts may multiply."""


class Failure(Exception):
    """The run has violated the property ``name``, or has raised an error."""

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.name = name


class Snapshot(NamedTuple):
    """A run between two rounds. Its lists only grow, so snapshots share them and keep lengths."""

    locals: tuple[int, ...]
    trail: list[LocalStep | Tick]
    steps: int
    sent: list[int]
    sent_count: int
    held: list[list[int]]
    held_count: int
    actor: int
    rival: int  # the actor before that one
    group: int  # a bit for each node
    turn: int  # which of two values the next request is likely to have
    outputs: frozenset[int]  # the values of all outputs and replies


class Runner:
    """Continues runs of one instance. ``trail`` has the steps of the current one."""

    def __init__(self, simulator: Simulator, columns: Columns, rng: Random) -> None:
        self._simulator, self._graph, self._columns = simulator, simulator.graph, columns
        self._random = rng.random  # the one method whose results Python keeps between versions
        graph = self._graph
        self._nodes = range(len(graph.ids))
        sorts = dict.fromkeys(map(type, graph.ids))
        self._roles = [[i for i in self._nodes if type(graph.ids[i]) is x] for x in sorts]
        self.durations = find_durations(simulator.model) if graph.ticks_ms else []
        self._judged = set[tuple[int, ...]]()
        self._classes: dict[tuple[int, ...], list[list[int]]] = {}
        self.attempts = 0
        """How many events have been tried, with or without an effect."""
        self.initial = Snapshot(
            tuple(graph.initial), [], 0, [], 0, [], 0, -1, -1, 0, 0, frozenset()
        )
        self.resume(self.initial)

    def _pick(self, options: Sequence[T]) -> T:
        return options[int(self._random() * len(options))]

    def resume(self, snapshot: Snapshot) -> None:
        """Go back to a snapshot, and draw the habits of the new run."""
        self.locals = list(snapshot.locals)
        self.trail = snapshot.trail[: snapshot.steps]
        self.sent = snapshot.sent[: snapshot.sent_count]
        self._held = snapshot.held[: snapshot.held_count]
        self._actor, self._group, self.outputs = snapshot.actor, snapshot.group, snapshot.outputs
        self._rival, self._habits = snapshot.rival, draw_habits(self._pick)
        self.has_won = self._was_request = False
        self._turn, self._has_asked = snapshot.turn, False
        self._ranked: list[int] = []

    def snapshot(self) -> Snapshot:
        trail, sent, held = self.trail, self.sent, self._held
        lists = trail, len(trail), sent, len(sent), held, len(held)
        return Snapshot(
            tuple(self.locals),
            *lists,
            self._actor,
            self._rival,
            self._group,
            self._turn,
            self.outputs,
        )

    # ----------------------------------------------------------------------------------- steps
    def _take(self, node: int, event: int) -> Sequence[int]:
        """Give a node an event, and return what it sends. **Errors** Failure."""
        self.attempts += 1
        simulator, local = self._simulator, self.locals[node]
        steps: Sequence[LocalStep] | None = simulator.known.get((local, event))
        if steps is None:
            steps = simulator.steps(local, event)
        if not steps:
            return ()
        step = steps[0]
        if len(steps) > 1 or not step.is_plain:
            if not (steps := simulator.admitted(steps, self.locals, self.sent)):
                return ()
            self._judge(step := self._pick(steps))
        self.locals[node] = step.target
        self.trail.append(step)
        self.sent += step.sends
        return step.sends

    def _judge(self, step: LocalStep) -> None:
        """Step invariants need whole states, so each change of a node is judged only once."""
        simulator = self._simulator
        name = ERROR if self._graph.error_of(step.target) else None
        if simulator.step_invariants and name is None:
            ends = step.source, step.target
            views = tuple([x.view(y) for x in simulator.step_invariants for y in ends])
            if views not in self._judged:
                self._judged.add(views)
                before = ClusterState(tuple(self.locals), frozenset(self.sent))
                locals_ = (*self.locals[: step.node], step.target, *self.locals[step.node + 1 :])
                after = ClusterState(locals_, before.sent.union(step.sends))
                name = simulator.judge_step(before, after)
        if name is not None:
            self.trail.append(step)
            raise Failure(name)

    def _act(self, node: int, action: str) -> Sequence[int] | None:
        """Give a node a stimulus of one kind. Return None if that would have no effect."""
        local = self.locals[node]
        if not (events := self._simulator.stimuli(local).get(action)):
            return None
        count = len(self.trail)
        if len(events) > 1 and self._random() < (
            0.8 if len(events) < 4 else 0.4
        ):  # a class with one value gets a fair share
            events = self._pick(self._split_by_class(tuple(events)))
            if action == "request" and len(events) == 2:  # a conflict needs different values
                events, self._has_asked = [events[self._turn]], True
        event = self._pick(events)
        if self._graph.max_calls and action == "request":  # calls are scarce
            if all(map(self._ignores_call, self._simulator.steps(local, event))):
                return None
        sends = self._take(node, event)
        return sends if len(self.trail) > count else None

    def _split_by_class(self, events: tuple[int, ...]) -> list[list[int]]:
        if events not in self._classes:
            classes: dict[type, list[int]] = {}
            for x in events:
                value = self._graph.values.copy(self._simulator.label_of(x).argument)
                classes.setdefault(type(value), []).append(x)
            self._classes[events] = [*classes.values()]
        return self._classes[events]

    def _ignores_call(self, step: LocalStep) -> bool:
        graph = self._graph
        before, after = graph.states[step.source], graph.states[step.target]
        is_pending = graph.values.packed[after[graph.history]].pending is not None
        return is_pending and not step.sends and before[: graph.history] == after[: graph.history]

    def _stimulate(self, node: int) -> Sequence[int] | None:
        asks = self._random() < self._habits.requests
        for action in ("request", "timeout", "start") if asks else ("timeout", "request", "start"):
            if (sends := self._act(node, action)) is not None:
                self._was_request = action == "request"
                return sends
        return None

    def _tick(self) -> None:
        """Let time pass until something is due on some clock, or for a duration of the protocol."""
        graph, node = self._graph, self._pick(self._nodes)
        assert graph.timing is not None
        packed, state = graph.values.packed, graph.states[self.locals[node]]
        due = [ms for _, ms in packed[state[graph.waits]]]
        if (clock := graph.nodes.slots[graph.nodes.classes[state[0]]].get("now")) is not None:
            parts = (x for i in self._columns.slots for x in self._columns.parts(i, state[i]))
            times = [int(y) for x in parts for y in x.numbers if 2 * y >= self.durations[0]]
            due += [x - packed[state[clock]] for x in times if x > packed[state[clock]]]
        ms = self._pick(sorted(due) if due and self._random() < 0.7 else self.durations)
        early = shortest_tick_for(ms, graph.timing.drift_percent)
        everyone = (1 << len(self._nodes)) - 1
        fast = self._pick((self._pick(range(everyone)), everyone ^ 1 << self._pick(self._nodes)))
        ms, fast = self._pick(
            (
                (ms, 0),
                (ms, 0),
                (ms + 1, 0),
                (ms // 2, 0),
                (ms - 1, fast),
                (early, fast | 1 << node),
                (early, fast | 1 << node),
            )
        )
        left = [x for y in self.locals for _, x in packed[graph.states[y][graph.deadlines]]]
        tick = Tick(min([ms, *left]), fast)
        self.attempts += len(self._nodes)
        if tick.ms > 0 and (after := self._simulator.after_tick(tick, self.locals, self.sent)):
            self.locals = after
            self.trail.append(tick)
        for other in self._nodes if left else ():
            if any(not x for _, x in packed[graph.states[self.locals[other]][graph.deadlines]]):
                self._hold(self._act(other, "timeout"))

    # ---------------------------------------------------------------------------------- rounds
    def _rank_nodes(self) -> list[int]:
        """Order the nodes at random, or put first those outside the last group, or those that are
        furthest behind or ahead in some durable field. Quorums that barely meet are the hardest."""
        random, states, group = self._random, self._graph.states, self._group
        nodes, kind = sorted(self._nodes, key=lambda _: random()), random()
        if kind < 0.3:
            nodes.sort(key=lambda x: group >> x & 1)
        elif kind < 0.75 and self._columns.stored:
            slot, progress = self._pick(self._columns.stored), self._columns.progress
            nodes.sort(
                key=lambda x: progress(slot, states[self.locals[x]][slot]), reverse=kind > 0.6
            )
        return nodes

    def _draw_group(self, flying: Sequence[int] = (), *, is_any_size: bool = False) -> bool:
        """Choose the actor and some nodes of each role, most often a bare majority. Nodes that
        would answer a message in flight come first. Return whether all of the group would."""
        messages, actor = self._graph.messages, self._actor
        inbox = {messages[x].to: x for x in flying}
        ranked = self._ranked or self._rank_nodes()
        self._group, self._ranked, all_answer = 1 << actor, [], True
        for role in self._roles:
            most, some = len(role) // 2 + 1, 1 + int(self._random() * len(role))
            sizes = (
                (1, most - 1, most - 1, most, most, some) if is_any_size else (*[most] * 5, some)
            )
            size = len(role) if self._random() < self._habits.everyone else self._pick(sizes)
            wanted, silent = max(1, size) - (actor in role), list[int]()
            for node in ranked:
                if wanted and node != actor and node in role:
                    if node in inbox and not self._would_follow(node, inbox[node]):
                        silent.append(node)
                    else:
                        self._group |= 1 << node
                        wanted -= 1
            for node in silent[:wanted]:
                self._group |= 1 << node
                all_answer = False
        return all_answer

    def _would_follow(self, node: int, message: int) -> bool:
        steps = self._simulator.steps(self.locals[node], message)
        return bool(steps and steps[0].sends)

    def _choose_actor(self) -> int:
        """Bugs tend to need two nodes that take turns, or one that has missed the last round."""
        if self._random() < 0.35 and self._rival >= 0:
            return self._rival
        self._ranked = self._rank_nodes()
        return self._ranked[0]

    def _catch_up(self) -> None:
        """Give the actor the latest message that changes it, but none of its stored data. An old
        leader then learns of the new term, and keeps the log that makes it dangerous."""
        messages, local = self._graph.messages, self.locals[self._actor]
        for message in [x for x in self.sent if messages[x].to == self._actor][:-6:-1]:
            for step in self._simulator.steps(local, message)[:1]:
                if step.target != local and not self._changes_data(step):
                    self._hold(self._take(self._actor, message))
                    return

    def _changes_data(self, step: LocalStep) -> bool:
        before, after = self._graph.states[step.source], self._graph.states[step.target]
        parts = self._columns.parts
        return any(
            x.kind is Kind.DATA and x not in parts(slot, before[slot])
            for slot in self._columns.stored
            if before[slot] != after[slot]
            for x in parts(slot, after[slot])
        )

    def _flood(self, node: int) -> list[int]:
        """Give a node its old messages that would change it, and return its answers. It may get
        only a stretch of them, since the later ones tend to repair what the earlier ones do."""
        messages, answers = self._graph.messages, list[int]()
        inbox = [x for x in dict.fromkeys(self.sent) if messages[x].to == node][-24:]
        if self._random() < 0.5:
            first, last = sorted([self._pick(range(len(inbox) + 1)) for _ in range(2)])
            inbox = inbox[first : last + 1]
        for message in inbox:
            steps = self._simulator.steps(self.locals[node], message)
            if steps and steps[0].target != steps[0].source:
                answers += self._take(node, message)
                if node != self._actor and self._random() < 0.2:
                    break
        return answers

    def _hold(self, messages: Sequence[int] | None) -> None:
        if messages:
            self._held.append(list(messages))

    def _recall(self) -> Sequence[int]:
        """Return some old messages, or deliver some and return the answers."""
        random, messages, kind = self._random, self._graph.messages, self._random()
        if kind < 0.5 and self._held:  # a hop that was held back, more likely a recent one
            late = self._held[~int(random() ** 2 * len(self._held))]
            one = messages[self._pick(late)]
            self._group |= 1 << one.to | 1 << one.source
            return late
        node = self._actor if kind < 0.8 else messages[self._pick(self.sent)].to
        inbox = [x for x in dict.fromkeys(self.sent) if messages[x].to == node]
        inbox.sort(key=lambda _: random())
        answers: Sequence[int] = ()
        wanted = self._pick((1, 1, 2, 4))
        for message in inbox[:12]:
            local = self.locals[node]
            steps = self._simulator.steps(local, message)
            if steps and (steps[0].target != local or random() < 0.2):
                answers = [*answers, *self._take(node, message)]
                if not (wanted := wanted - 1):
                    break
        return answers

    def _begin_round(self) -> Sequence[int]:
        random = self._random
        if self._actor < 0:
            self._actor = self._pick(self._nodes)
            self._draw_group()
            early = [x for x in self._nodes if random() >= self._habits.noise]
            return [x for node in early for x in self._act(node, "start") or ()]
        if self.durations and random() < self._habits.ticks:
            self._tick()
        last, sends = self._actor, None
        if random() < self._habits.restarts:
            node = self._pick([last, *self._nodes])
            if sends := self._act(node, "restart") or None:
                self._actor = node
        if sends is None and random() > (
            self._habits.persists if self.has_won else self._habits.stays
        ):
            self._actor = self._choose_actor()
            if self._actor != last and random() < self._habits.catches_up:
                self._catch_up()
        if sends is None and (not self.sent or random() >= self._habits.late):
            for _ in self._nodes:
                if (sends := self._stimulate(self._actor)) is not None:
                    break
                self._actor = self._pick(self._nodes)
        if last != self._actor:
            self._rival = last
        if (
            sends
            and not self.has_won
            and random() < self._habits.persists
            and (last != self._actor or not self._was_request)
        ):
            sends = self._insist(sends)
        elif last != self._actor or random() < self._habits.regroups:
            self._draw_group(sends or (), is_any_size=last == self._actor)
        self.has_won = bool(sends) and not self._was_request and not self.has_won
        if sends is None and self.sent:
            return self._recall()
        return sends or ()

    def _insist(self, sends: Sequence[int]) -> Sequence[int]:
        """Repeat the actor's stimulus until a group answers, as a candidate does."""
        group = self._group
        for _ in range(2):
            step = self.trail[-1]
            if self._draw_group(sends) or isinstance(step, Tick) or self._changes_data(step):
                return sends
            self._hold(sends)
            self._group = group
            sends = self._stimulate(self._actor) or ()
        self._draw_group(sends)
        return sends

    def play_round(self) -> None:
        """Play one round, and judge the state after it. **Errors** Failure."""
        count, known = len(self.trail), len(self.sent)
        flying = self._begin_round()
        if self._has_asked and self._was_request:
            self._turn = 1 - self._turn
        self._has_asked = False
        is_repeated = bool(flying) and len(self.sent) > known > self.sent.index(flying[0])
        self._travel(flying)
        if is_repeated and self._was_request:  # as if a ballot is used again: old answers may fit
            self._travel(self._flood(self._actor))
        elif self._random() < self._habits.floods:
            answers = self._flood(self._pick([*[self._actor] * len(self._nodes), *self._nodes]))
            if self._random() < 0.5:
                self._travel(answers)
            else:
                self._hold(answers)
        if len(self.trail) > count and (
            name := self._simulator.judge_state(self.locals, self.sent)
        ):
            raise Failure(name)

    def _travel(self, flying: Sequence[int]) -> None:
        """Deliver some messages and their answers within the group, for some hops."""
        random, messages, take = self._random, self._graph.messages, self._take
        noise = self._habits.noise
        for hop in range(self._pick(self._habits.hops)):
            if not flying:
                break
            is_new_phase = hop and messages[flying[0]].to != messages[flying[-1]].to
            if is_new_phase and random() < self._habits.shifts:
                self._draw_group(is_any_size=True)
            if noise:
                flying = self._disturb(flying)
            elif random() < 0.5:
                flying = flying[::-1]
            group, held, answers = self._group, [*flying[MOST_IN_FLIGHT:]], list[int]()
            for message in flying[:MOST_IN_FLIGHT]:
                to = messages[message].to
                if group >> to & 1 and not (noise and random() < noise):
                    answers += take(to, message)
                else:
                    held.append(message)
            if held:
                self._held.append(held)
            flying = [*dict.fromkeys(answers)]
        self._hold(flying)

    def deliver(self, message: int) -> None:
        """Play a round of one message. **Errors** Failure."""
        self._hold(self._take(self._graph.messages[message].to, message))
        if name := self._simulator.judge_state(self.locals, self.sent):
            raise Failure(name)

    def _disturb(self, flying: Sequence[int]) -> list[int]:
        """Shuffle the messages of a hop. Perhaps repeat one, or let something happen before it."""
        random, more = self._random, list(flying)
        if random() < self._habits.noise:
            more.append(self._pick(flying))
        if random() < self._habits.noise:
            more += self._stimulate(self._pick(self._nodes)) or ()
        if random() < self._habits.restarts:
            more += self._act(self._pick(self._nodes), "restart") or ()
        if self.durations and random() < self._habits.ticks:
            self._tick()
        return sorted(more, key=lambda _: random())
