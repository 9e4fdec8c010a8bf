"""Measure what a command costs in node code, in the simulator of the recovery test.

Every message between two nodes takes one millisecond, so times are also numbers of message delays.
A command is *committed* when some node gives the output that the contract names (without one, any
output) with its data, or when the node that was asked replies.
The *leader* is the node at which a request is committed soonest; without a leader, the first.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Iterator
from contextlib import redirect_stdout
from copy import deepcopy
from dataclasses import replace
from io import StringIO
from itertools import combinations, count
from math import ceil, inf
from random import Random
from statistics import median_low
from typing import Any, NamedTuple

from ....model_check.answers.cost_table import RETRY_MS, CommandCost, Costs
from ....spec.lang.errors import BallotproofError, UsageError
from ....spec.lang.leniency import as_in_host
from ....spec.lang.mistakes import explained
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.stored_types import alternatives
from ....spec.lang.values import Sort, SubsetOf
from ...core import Receive, Send, SetTimer
from .node_code import Clients, NodeCluster, list_atoms, make_value
from .variant_cluster import Role

__all__ = ["measure_costs"]

FIRST, SECOND, RIVAL = 1_000_001, 1_000_003, 1_000_005
"""The numbers from which requests are made. No term or index gets this high."""
VALUES = 8
"""The elements of a sort such as ``Command``, enough to tell those numbers apart."""
PRIMED_ATTEMPTS = 3
"""A node that a client has made the leader may first have to finish earlier commands."""
SETTLING_TIMEOUTS, PATIENCE_TIMEOUTS, LEAST_TIMEOUT_MS = 6, 20, 50
"""A cluster idles for the first before any request, and a client gives up after the second. A
timeout is the longest delay of any timer, but at least the third."""
COMMANDS, CRASHES = 21, 200
"""The samples of a median, and those of the 99th percentile."""
MOST_STEPS = 500_000
"""This ends code that never stops sending. Raft on five nodes takes about 20,000."""


class _Counted(NamedTuple):
    """A message whose consequences belong to the command."""

    message: Any


class _Client(NamedTuple):
    """The type of a command, and a request without data, such as ``Campaign``, that makes a node
    lead if no timer does."""

    kind: Any
    primer: Any = None


class _MeteredCluster(NodeCluster):
    """Counts the messages and syncs from a request to its commit, and those that they cause."""

    def __init__(self, model: Model) -> None:
        self.steps_taken = count()  # all forks share it
        self.messages = self.syncs = 0
        self.counts = self.is_waiting = self.is_counting = False
        self.committed_at: int | None = None
        roles: Any = [Role(model, x) for x in roles_of(model.protocol)]
        each = tuple(role for role in roles for _ in role.types.id)
        super().__init__(each, Clients("apply", LEAST_TIMEOUT_MS, None), Random(0))

    def step(self, n: int, given: Any) -> tuple[Any, tuple[()]]:
        if next(self.steps_taken) > MOST_STEPS:
            raise UsageError(f"the runs take more than {MOST_STEPS:,} steps")
        self.is_counting = self.counts and self.is_waiting
        if type(given) is Receive and type(given.message) is _Counted:
            given, self.is_counting = Receive(given.sender, *given.message, self.now), True
        if not self.is_counting:
            return super().step(n, given)
        stored = deepcopy(self._read_disk(n))
        result = super().step(n, given)
        self.syncs += stored != self._read_disk(n)
        return result

    def _read_disk(self, n: int) -> list[Any]:
        return [getattr(self.servers[n], name) for name in self.roles[n].durable]

    def emit(self, node: Any, effect: Any) -> None:
        """A message to the sender itself takes no time, and is not counted."""
        n = self.code.places[node]
        if type(effect) is SetTimer:
            self.timeout = max(self.timeout, effect.least)
        if type(effect) is not Send:
            super().emit(node, effect)
            return
        self.messages += self.is_counting and effect.to != n
        message = _Counted(effect.message) if self.is_counting else effect.message
        self.schedule(int(effect.to != n), effect.to, n, message)

    def output(self, node: Any, value: Any) -> None:
        if self.is_waiting and self.commits_new_command(value):
            self.is_waiting, self.committed_at = False, self.now

    def reply(self, node: Any, result: Any) -> None:
        if self.is_waiting and self.code.places[node] in self.asked:
            self.is_waiting, self.committed_at = False, self.now

    # ------------------------------------------------------------------------------------ clients
    def list_data(self, request: Any) -> list[Any]:
        """Return the parts of a request that tell it from others."""
        return [
            x
            for x in list_atoms(request)
            if (x not in self.code.places if isinstance(x, Sort) else str(FIRST)[:-1] in str(x))
        ]

    def ask(self, n: int, client: _Client, number: int) -> None:
        request = make_value(client.kind, number, self.rng)
        self.asked.add(n)
        self.marks += self.list_data(request)
        self.give(n, request)

    def prime(self, n: int, client: _Client) -> None:
        if client.primer is not None:
            self.give(n, client.primer)

    def begin(self) -> int:
        """Forget earlier commands, and return the time."""
        self.asked, self.marks, self.committed_at, self.is_waiting = set(), [], None, True
        return self.now

    def wait(self, ms: int) -> bool:
        """Run until the commit, for at most so long. Return whether it has happened."""
        end = self.now + ms
        while self.is_waiting and self.now < end:
            self.run(min(RETRY_MS, end - self.now))
        return not self.is_waiting

    def insist(self, first: int, client: _Client, number: int, began: int) -> float:
        """Ask each node in turn. Return the milliseconds to the commit, or infinity."""
        order = sorted((n for n in self.askable if n in self.up), key=lambda n: (n < first, n))
        attempts = PATIENCE_TIMEOUTS * self.timeout // RETRY_MS if order else 0
        for attempt in range(attempts):
            turn, repeat = divmod(attempt, 1 if client.primer is None else PRIMED_ATTEMPTS)
            n = order[turn % len(order)]
            if client.primer is not None and not repeat and (turn or n != first):
                self.prime(n, client)
                self.wait(RETRY_MS // 2)
            if self.is_waiting:
                self.ask(n, client, number)
            if self.wait(RETRY_MS) and self.committed_at is not None:
                return self.committed_at - began
        return inf


class _Experiments:
    """Each experiment forks one settled cluster. Use it inside the model's universe."""

    def __init__(self, model: Model) -> None:
        self._rng, self._cluster = Random(0), _MeteredCluster(model)
        self._cluster.run(SETTLING_TIMEOUTS * self._cluster.timeout, steps=100_000)
        self._client, self._leader, self._has_leader = self._find_leader()
        self._cluster = self._prepare(self._client, self._leader)
        self._number = FIRST
        used = self._cluster.fork(Random(0))
        used.insist(self._leader, self._client, FIRST, used.begin())
        used.run(used.timeout)
        if self._time_at(used.fork(Random(0)), self._leader, self._client, SECOND) < inf:
            self._cluster, self._number = used, SECOND  # a log: its first command may cost more

    def _prepare(self, client: _Client, n: int) -> _MeteredCluster:
        cluster = self._cluster.fork(Random(0))
        cluster.prime(n, client)
        cluster.run(RETRY_MS)
        return cluster

    @staticmethod
    def _time_at(cluster: _MeteredCluster, n: int, client: _Client, number: int) -> float:
        began = cluster.begin()
        cluster.ask(n, client, number)
        cluster.wait(2 * cluster.timeout)
        return inf if cluster.committed_at is None else cluster.committed_at - began

    def _find_leader(self) -> tuple[_Client, int, bool]:
        """Also return whether the other nodes are slower. **Errors** UsageError."""
        cluster = self._cluster
        kinds = alternatives(cluster.roles[cluster.askable[0]].types.request)
        samples = {x: make_value(x, FIRST, Random(0)) for x in kinds}
        primers = [None, *(x for x in samples.values() if not cluster.list_data(x))]
        commands = [kind for kind, x in samples.items() if cluster.list_data(x)]
        if cluster.binding is not None and cluster.binding.contract.request in commands:
            commands = [cluster.binding.contract.request]
        for client in (_Client(kind, primer) for primer in primers for kind in commands):
            times = {
                n: self._time_at(self._prepare(client, n), n, client, FIRST)
                for n in cluster.askable
            }
            if times[leader := min(times, key=times.__getitem__)] < inf:
                return client, leader, len({*times.values()}) > 1
        raise UsageError("no node outputs the data of a request, or replies to it")

    def _fork(self, down: Iterable[int] = ()) -> _MeteredCluster:
        """Return the cluster at a random moment between its heartbeats."""
        cluster = self._cluster.fork(Random(self._rng.random()))
        cluster.run(self._rng.randrange(cluster.timeout))
        cluster.up = cluster.up.difference(down)
        return cluster

    def measure_command(self, *, has_rival: bool) -> CommandCost | None:
        samples = [self._sample_command(has_rival=has_rival) for _ in range(COMMANDS)]
        delays, messages, syncs = map(median_low, zip(*samples, strict=True))
        return None if delays == inf else CommandCost(int(delays), int(messages), int(syncs))

    def _sample_command(self, *, has_rival: bool) -> tuple[float, int, int]:
        cluster = self._fork()
        began, cluster.counts = cluster.begin(), True
        if has_rival and (others := [x for x in cluster.askable if x != self._leader]):
            self._start_rival(cluster, self._rng.choice(others))
        delays = cluster.insist(self._leader, self._client, self._number, began)
        cluster.run(RETRY_MS)
        return delays, cluster.messages, cluster.syncs

    def _start_rival(self, cluster: _MeteredCluster, n: int) -> None:
        """A follower's next timer expires early. Without a leader, a second client proposes."""
        timers = {serial: x for (owner, x), serial in cluster.timers.items() if owner == n}
        due = [timers[serial] for _, serial, *_ in sorted(cluster.events) if serial in timers]
        if self._client.primer is not None:
            cluster.prime(n, self._client)
        elif due and self._has_leader:
            cluster.fire(n, due[0])
        else:
            cluster.ask(n, self._client, RIVAL)

    def time_commit(self, down: Iterable[int]) -> float:
        cluster = self._fork(down)
        return cluster.insist(self._leader, self._client, self._number, cluster.begin())

    def time_failovers(self, crashes: int) -> Iterator[float]:
        """If the first few all fail, the others are not tried, since a failure is slow."""
        failures = 0
        for done in range(crashes):
            is_hopeless = failures == done > CRASHES // 100
            ms = inf if is_hopeless else self.time_commit([self._leader])
            failures += ms == inf
            yield ms

    def count_tolerated(self, *, spares_leader: bool) -> int:
        """Return the largest N such that it commits with any N nodes down."""
        nodes = [n for n in self._cluster.nodes if not (spares_leader and n == self._leader)]
        for size in range(1, len(nodes) + 1):
            if any(self.time_commit(x) == inf for x in combinations(nodes, size)):
                return size - 1
        return len(nodes)


def measure_costs(model: Model, effort: float = 1) -> Costs:
    """Return the figures, or the reason why there are none. A model always gives the same.
    An ``effort`` below 1 reduces the number of crashes."""
    ids = {node_types(x).id for x in roles_of(model.protocol)}
    costs = Costs(protocol=model.protocol.__name__, nodes=max(model.sizes[x] for x in ids))
    costs.crashes = max(COMMANDS, ceil(CRASHES * min(1, effort)))
    data = (x for x in model.sizes if x not in ids and not issubclass(x, SubsetOf))
    model = replace(model, sizes={**model.sizes, **dict.fromkeys(data, VALUES)})
    state = random.getstate()  # a cluster seeds it for its handlers
    try:
        with model.universe(), redirect_stdout(StringIO()), as_in_host():
            _run_experiments(model, costs)
    except TimeoutError:
        raise
    except Exception as error:  # the simulator runs less code than the checker does
        cause = error if isinstance(error, BallotproofError) else explained(error)
        costs.reason = str(getattr(cause, "message", cause))
    finally:
        random.setstate(state)
    return costs


def _run_experiments(model: Model, costs: Costs) -> None:
    experiments = _Experiments(model)
    costs.stable = experiments.measure_command(has_rival=False)
    costs.with_rival = experiments.measure_command(has_rival=True)
    failovers = sorted(experiments.time_failovers(costs.crashes))
    median, p99 = (failovers[ceil(x * costs.crashes) - 1] for x in (0.5, 0.99))
    costs.failover_median_ms = None if median == inf else int(median)
    costs.failover_p99_ms = None if p99 == inf else int(p99)
    costs.most_down = experiments.count_tolerated(spares_leader=False)
    costs.most_followers_down = experiments.count_tolerated(spares_leader=True)
