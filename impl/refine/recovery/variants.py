"""The recovery test as a stage of ``check``: for a model's cluster, with the goal of its base.

It differs from ``check_recovery`` in three ways. The requests of the past are those that the
cluster allows. The nodes say themselves who is a member. And an idle cluster has to catch up too.
"""

from __future__ import annotations

import random
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from itertools import combinations, count, product
from random import Random
from typing import Any, NamedTuple, Self

from ....model_check.answers.node_steps import render_abridged
from ....model_check.answers.value_formatting import render, sort_key
from ....model_check.rounds.scripts import PlainStep
from ....spec.lang.errors import UsageError
from ....spec.lang.leniency import as_in_host
from ....spec.lang.model import Model
from ....spec.lang.node import durable_fields, node_types
from ....spec.lang.nodes.description import description_of
from ....spec.lang.nodes.roles import split_nodes
from ....spec.lang.recovery_goal import RecoveryGoal
from ....spec.lang.stored_types import alternatives
from ....spec.lang.values import Sort, SubsetOf
from ...core import Receive, SetTimer, TimerExpired
from .node_code import Clients, NodeCluster, list_atoms
from .timed_cluster import Limits, Stalled
from .trials import DOWN, end_faults, list_futures

__all__ = ["Role", "Stall", "find_stall", "instance_for_recovery"]

VALUES = 4
"""The elements of a sort such as ``Command``. Only the request after the faults has the last."""
IDLE_TIMEOUTS = 4
"""An idle cluster first gets this long, in which it has usually elected a leader."""
OBSERVED_TIMEOUTS = 5
"""The number of further timeouts that the report of a stall describes."""
FURTHER_RECOVERIES, MOST_ATTEMPTS = 60, 300
"""After a stall, so many more recoveries look for one with a shorter past, and so many attempts
shorten that."""


class Stall(NamedTuple):
    """A faulty past, and lines that say what does not happen after it."""

    past: list[PlainStep]
    lines: list[str]


class Role:
    """What :class:`NodeCluster` reads of a ``NodeClass``. Use it inside the model's universe."""

    def __init__(self, model: Model, cls: Any) -> None:
        description = description_of(model.protocol)
        self.cls, self.classes, self.timing = cls, description.roles, description.timing
        self.types, self.durable = node_types(cls), durable_fields(cls)
        self.ids = [x for role in self.classes for x in node_types(role).id]
        self.places = {x: i for i, x in enumerate(self.ids)}


class _Recovery(NamedTuple):
    """What happens when the faults end. The seed decides all delays."""

    healthy: frozenset[int]
    is_idle: bool
    seed: int


class _VariantCluster(NodeCluster):
    """``steps`` records each input of a node. ``client_request`` is the type of the base's, and
    ``base_roles`` are its node classes, or none to mean all."""

    def __init__(
        self,
        model: Model,
        goal: RecoveryGoal,
        client_request: Any,
        base_roles: tuple[type, ...],
        rng: Random,
    ) -> None:
        self.model, self.goal, self.client_request = model, goal, client_request
        self.steps: list[PlainStep] = []
        self.allowed: dict[int, list[Any]] = {}
        self.posted: list[tuple[Any, Any, Any]] = []
        self.delays: dict[tuple[int, Any], SetTimer[Any]] = {}
        description = description_of(model.protocol)
        self.actions, self.lists_requests = description.actions, "requests" in description.overrides
        roles: Any = [Role(model, x) for x in description.roles]
        each = tuple(role for role in roles for _ in role.types.id)
        self.of_base = {n for n, x in enumerate(each) if issubclass(x.cls, base_roles or object)}
        """The nodes that the goal's functions can read. A variant may add other roles."""
        super().__init__(each, Clients(goal.goal, goal.timeout_ms, None), rng)

    # -------------------------------------------------------------------------------------- steps
    def restart(self, n: int, lost: bool = False) -> None:
        action = "restart" if n in self.servers else "start"
        if action == "start" or action in self.actions:
            if action in self.actions:
                self.steps.append(PlainStep(action, (self.code.ids[n],)))
            super().restart(n)

    def step(self, n: int, given: Any) -> tuple[Any, tuple[()]]:
        me = self.code.ids[n]
        if type(given) is Receive:
            taken = PlainStep("receive", (me, self.code.ids[given.sender], given.message))
        elif type(given) is TimerExpired:
            taken = PlainStep("timeout", (me, given.timer))
        else:
            taken = PlainStep("request", (me, given))
        if taken.action not in self.actions:
            return self.servers[n], ()
        self.steps.append(taken)
        return super().step(n, given)

    def send(self, node: Any, to: Any, message: Any) -> None:
        self.posted.append((node, to, message))
        super().send(node, to, message)

    def emit(self, node: Any, effect: Any) -> None:
        if type(effect) is SetTimer:  # a variant may wait for longer than its base
            self.timeout = max(self.timeout, effect.least)
            self.delays[self.code.places[node], effect.timer] = effect
        super().emit(node, effect)

    def replay(self, steps: Sequence[PlainStep]) -> Self:
        """Take those steps that are possible. In place of a message that has not been sent, take
        the latest of its class, so that a past stays meaningful when its terms fall."""
        for action, (me, *rest) in steps:
            n = self.code.places[me]
            if action == "restart":
                self.restart(n)
            elif action == "timeout" and (n, *rest) in self.timers:
                self.fire(n, *rest)
            elif action == "request" and rest[0] in self._allowed(n):
                self.give(n, *rest)
            elif action == "receive":
                sent = [x for a, b, x in self.posted if a is rest[0] and b is me]
                alike = (
                    [rest[1]] if rest[1] in sent else [x for x in sent if type(x) is type(rest[1])]
                )
                if alike:
                    self.give(n, Receive(self.code.places[rest[0]], alike[-1], self.now))
        return self

    # ------------------------------------------------------------------------------------ clients
    def _allowed(self, n: int) -> list[Any]:
        """Return the requests that the cluster allows a node now."""
        if self.lists_requests or n not in self.allowed:
            whole: Any = object.__new__(self.model.protocol)
            nodes = {self.code.ids[i]: x for i, x in self.servers.items()}
            vars(whole).update(split_nodes(self.code.classes, nodes))
            kinds = alternatives(self.roles[n].types.request)
            listed = (x for x in whole.requests(self.code.ids[n]) if _has_kind(x, kinds))
            self.allowed[n] = sorted(listed, key=sort_key)
        return self.allowed[n]

    def _is_new(self, atom: Any) -> bool:
        return isinstance(atom, Sort) and atom not in self.code.places and atom.index == VALUES - 1

    def request_at_random(self) -> None:
        n = self.rng.choice(self.askable)
        by_class = defaultdict[type, list[Any]](list)  # so that a class with few values is not rare
        for request in self._allowed(n):
            if not any(map(self._is_new, list_atoms(request))):
                by_class[type(request)].append(request)
        if by_class:
            self.give(n, self.rng.choice(self.rng.choice([*by_class.values()])))

    def _new_request(self, n: int) -> Any:
        """Return a request of the base's kind with data that no earlier one had, if possible."""
        kind = self.client_request or self.roles[n].types.request
        options = [x for x in self._allowed(n) if _has_kind(x, alternatives(kind))]
        new = [x for x in options if any(map(self._is_new, list_atoms(x)))]
        if self.goal.goal == "apply" and options and not new:
            raise UsageError("no request has data that could tell it from the earlier ones")
        return self.rng.choice(new or options) if options else None

    def retry(self) -> None:
        for n in self.askable:
            if n in self.up and (request := self._new_request(n)) is not None:
                self.asked.add(n)
                self.marks += filter(self._is_new, list_atoms(request))
                self.give(n, request)
                self.run(4 * self.longest_delay)

    # -------------------------------------------------------------------------------------- goals
    def _is_quorum_for(self, n: int, servers: frozenset[int]) -> bool:
        if self.goal.is_quorum is None:
            return self.suffices(servers)
        return self.goal.is_quorum(self.servers[n], frozenset(self.code.ids[x] for x in servers))

    def has_healthy_quorum(self) -> bool:
        """Whether the healthy nodes may decide in the view of each, or are all nodes."""
        is_everyone = len(self.healthy) == len(self.nodes)
        viewers = self.healthy & self.of_base
        return is_everyone or all(self._is_quorum_for(n, self.healthy) for n in viewers)

    def list_members(self) -> set[int]:
        """Return the healthy nodes on which some quorum depends, in the view of each of them."""
        sizes = range(1, len(self.nodes) + 1)
        groups = [frozenset(x) for size in sizes for x in combinations(self.nodes, size)]

        def is_member(n: int, viewer: int) -> bool:
            quorums = (x for x in groups if self._is_quorum_for(viewer, x))
            return any(not self._is_quorum_for(viewer, x - {n}) for x in quorums)

        viewers = self.healthy & self.of_base
        return {n for n in self.healthy if all(is_member(n, x) for x in viewers)}

    def _has_caught_up(self) -> bool:
        is_behind, servers = self.goal.is_behind, self.servers
        assert is_behind is not None
        pairs = product(self.healthy & self.of_base, repeat=2)
        behind = {a for a, b in pairs if is_behind(servers[a], servers[b])}
        return not behind or behind.isdisjoint(self.list_members())

    def _is_applied_everywhere(self) -> bool:
        kinds = {self.roles[n].cls for n in self.served}
        waiting = {n for n in self.healthy - self.served if self.roles[n].cls in kinds}
        return not waiting or waiting.isdisjoint(self.list_members())

    def recover_after_faults(self, recovery: _Recovery) -> str | None:
        """End the faults, and return the goal that a quorum then misses, if any."""
        self.rng, self.healthy, self.limits = Random(recovery.seed), recovery.healthy, Limits()
        end_faults(self, DOWN)
        self.events = []
        for key in [*self.timers]:  # so the stall depends on nothing but the recorded steps
            self.emit(self.code.ids[key[0]], self.delays[key])
        try:
            if recovery.is_idle:
                self.run(IDLE_TIMEOUTS * self.timeout)
                self.reach("catch up while no client asks for anything", self._has_caught_up)
            elif self.goal.goal == "apply":
                self.reach("output a new command", lambda: self.served, self.retry)
                self.reach("all output a new command", self._is_applied_everywhere, self.retry)
            else:
                self.serve()
        except Stalled as stall:
            return str(stall) if self.has_healthy_quorum() else None
        return None


def _has_kind(value: Any, kinds: Sequence[Any]) -> bool:
    return any(not isinstance(x, type) or isinstance(value, x) for x in kinds)


def instance_for_recovery(model: Model) -> Model:
    """Give each sort of data enough elements."""
    roles = {node_types(x).id for x in description_of(model.protocol).roles}
    data = (x for x in model.sizes if x not in roles and not issubclass(x, SubsetOf))
    return replace(model, sizes={**model.sizes, **{x: max(VALUES, model.sizes[x]) for x in data}})


@contextmanager
def _keeping_random_state() -> Iterator[None]:
    """A cluster seeds the module ``random`` for its handlers."""
    state = random.getstate()
    try:
        yield
    finally:
        random.setstate(state)


def _list_recoveries(
    make: Callable[[Random], _VariantCluster], seed: int
) -> Iterator[tuple[_VariantCluster, _Recovery]]:
    """Each moment of a past gets a bare majority in turn, and all nodes."""
    for past in count(seed << 32):
        cluster = make(Random(past))
        majorities, has_idle_goal = len(cluster.list_bare_majorities()), cluster.goal.is_behind
        for i, future in enumerate(list_futures(cluster)):
            assert isinstance(future, _VariantCluster)
            moment, turn = divmod(i, majorities)
            healthy = frozenset(future.nodes) if turn == moment % majorities else future.healthy
            is_idle = bool(has_idle_goal) and future.rng.random() < 0.5
            yield future, _Recovery(healthy, is_idle, future.rng.getrandbits(32))


def find_stall(
    model: Model,
    goal: RecoveryGoal,
    client_request: Any,
    recoveries: int,
    seed: int,
    report: Callable[[float], object],
    base_roles: tuple[type, ...] = (),
) -> Stall | None:
    """Run so many recoveries, and report the share that is done.

    **Errors** UsageError if the code does not fit the test; whatever a handler raises.
    """
    make = partial(_VariantCluster, model, goal, client_request, base_roles)
    stalls: list[tuple[list[PlainStep], _Recovery, list[str]]] = []
    with model.universe(), _keeping_random_state(), as_in_host():
        for done, (cluster, recovery) in enumerate(_list_recoveries(make, seed)):
            if done >= recoveries:
                break
            report(done / recoveries)
            past = [*cluster.steps]
            if stalls and len(past) >= len(stalls[-1][0]):
                continue
            if missed := cluster.recover_after_faults(recovery):
                recoveries = recoveries if stalls else done + FURTHER_RECOVERIES
                stalls.append((past, recovery, _describe(cluster, missed)))
        if not stalls:
            return None
        past, recovery, lines = stalls[-1]
        if not make(Random(0)).replay(past).recover_after_faults(recovery):  # as with a clock
            return Stall([], lines)
        past = _shorten(past, lambda x: make(Random(0)).replay(x), recovery)
        cluster = make(Random(0)).replay(past)
        missed = cluster.recover_after_faults(recovery)
        return Stall(past, _describe(cluster, missed)) if missed else Stall([], lines)


def _shorten(
    past: list[PlainStep],
    replay: Callable[[list[PlainStep]], _VariantCluster],
    recovery: _Recovery,
) -> list[PlainStep]:
    """Drop ever shorter stretches of a past, as long as the stall remains (delta debugging)."""
    attempts, size = 0, len(past) // 2
    while size and attempts < MOST_ATTEMPTS:
        end, length = len(past), len(past)
        while end > 0 and attempts < MOST_ATTEMPTS:
            cluster = replay([*past[: max(0, end - size)], *past[end:]])
            taken, attempts = [*cluster.steps], attempts + 1
            if len(taken) < len(past) and cluster.recover_after_faults(recovery):
                past = taken
            end = min(end - size, len(past))
        if size > 1 or len(past) == length:
            size = min(size, len(past)) // 2
    return past


def _describe(cluster: _VariantCluster, missed: str) -> list[str]:
    """Say who misses which goal, what repeats meanwhile, and in which states the nodes wait."""
    ids, first, kinds = cluster.code.ids, len(cluster.steps), Counter[str]()
    cluster.run(OBSERVED_TIMEOUTS * cluster.timeout)
    for action, (me, *rest) in cluster.steps[first:]:
        if action == "receive":
            kinds[f"{rest[0]} -> {me}: {type(rest[1]).__name__}"] += 1
        else:
            kinds[f"{me}: timer {render(rest[0])} expires"] += 1
    healthy = ", ".join(str(ids[n]) for n in sorted(cluster.healthy))
    down = ", ".join(str(x) for n, x in enumerate(ids) if n not in cluster.healthy)
    return [
        "Then the faults end, and the messages in flight are lost."
        + f" {down} stays down." * bool(down),
        f"{healthy} {missed}.",
        "Only these steps repeat:" if kinds else "No timer is set, so nothing happens any more.",
        *(f"  {x}" for x in kinds),
        "The nodes wait in these states:",
        *(f"  {render_abridged(cluster.servers[n])}" for n in sorted(cluster.healthy)),
    ]
