"""Measure what a command costs in node code, in the simulator of the recovery test.

Every message between two nodes takes one millisecond, so times are also numbers of message delays.
With sites, the latencies and the failover are then measured on their delays.
A command is *committed* when some node gives the output that the contract names (without one, any
output) with its data, or when the node that was asked replies.
The *leader* is the node at which a request is committed soonest; without a leader, the first.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import redirect_stdout, suppress
from copy import deepcopy
from dataclasses import is_dataclass, replace
from io import StringIO
from itertools import combinations, count, product
from math import ceil, inf
from random import Random
from statistics import median_low
from typing import Any, NamedTuple

from ....model_check.answers.cost_table import RETRY_MS, CommandCost, Costs
from ....model_check.answers.value_formatting import render
from ....model_check.rounds.instances import is_admissible
from ....model_check.support.site_table import Sites
from ....spec.lang.errors import BallotproofError, UsageError
from ....spec.lang.leniency import as_in_host
from ....spec.lang.mistakes import explained
from ....spec.lang.model import Model, constants_of
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of, roles_of
from ....spec.lang.source import written_hints_of
from ....spec.lang.stored_types import alternatives, nested_types
from ....spec.lang.values import Sort
from ...core import Receive, Send, SetTimer, TimerExpired
from .node_code import Clients, NodeCluster, list_atoms, make_value
from .refused_steps import StepRefused, uses_require
from .variant_cluster import Role
from .variants import keeping_random_state, list_data_sorts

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
ELECTIONS = 60
"""The most clusters that are started until the first node happens to lead one."""
MOST_STEPS = 500_000
"""This ends code that never stops sending. Raft on five nodes takes about 20,000."""


class _Counted(NamedTuple):
    """A message whose consequences belong to the command."""

    message: Any


class _Client(NamedTuple):
    """The type of a command, and a request without data, such as ``Campaign``, that makes a node
    lead if no timer does. ``alarm`` is a type of request that names a node which is down."""

    kind: Any
    primer: Any = None
    alarm: Any = None


class _MeteredCluster(NodeCluster):
    """Counts the messages and syncs from a request to its commit, and those that they cause."""

    def __init__(self, model: Model, rng: Random) -> None:
        self.steps_taken = count()  # all forks share it
        self.messages = self.syncs = 0
        self.counts = self.is_waiting = self.is_counting = False
        self.committed_at: int | None = None
        self.outputs, self.replies = dict[int, int](), dict[int, int]()
        """When each node has first output the command, and when it has replied."""
        self.delays: dict[tuple[int, int], Any] = {}
        """Those that are not 1 ms. They may have fractions, and then so has ``now``."""
        self.retry_ms = RETRY_MS
        self.last_set: dict[tuple[int, Any], SetTimer[Any]] = {}
        self.may_refuse = any(map(uses_require, roles_of(model.protocol)))
        roles: Any = [Role(model, x) for x in roles_of(model.protocol)]
        each = tuple(role for role in roles for _ in role.types.id)
        super().__init__(each, Clients("apply", LEAST_TIMEOUT_MS, None), rng)

    def step(self, n: int, given: Any) -> tuple[Any, tuple[()]]:
        if next(self.steps_taken) > MOST_STEPS:
            raise UsageError(f"the runs take more than {MOST_STEPS:,} steps")
        self.is_counting = self.counts and self.is_waiting
        if type(given) is Receive and type(given.message) is _Counted:
            given, self.is_counting = Receive(given.sender, *given.message, self.now), True
        stored = deepcopy(self._read_disk(n)) if self.is_counting else None
        before = self.fork(self.rng) if self.may_refuse else self
        try:
            super().step(n, given)
        except StepRefused:  # a host undoes the step, and drops its input
            self.events[:], before.events = before.events, self.events  # `run` holds this list
            vars(self).update(vars(before))
            if type(given) is TimerExpired:
                self.carry_out(n, self.servers[n], [self.last_set[n, given.timer]])
        self.syncs += self.is_counting and stored != self._read_disk(n)
        return self.servers[n], ()

    def _read_disk(self, n: int) -> list[Any]:
        return [getattr(self.servers[n], name) for name in self.roles[n].durable]

    def emit(self, node: Any, effect: Any) -> None:
        """A message to the sender itself takes no time, and is not counted."""
        n = self.code.places[node]
        if type(effect) is SetTimer:
            self.timeout, self.last_set[n, effect.timer] = max(self.timeout, effect.least), effect
        if type(effect) is not Send:
            super().emit(node, effect)
            return
        self.messages += self.is_counting and effect.to != n
        message = _Counted(effect.message) if self.is_counting else effect.message
        self.schedule(
            0 if effect.to == n else self.delays.get((n, effect.to), 1), effect.to, n, message
        )

    def output(self, node: Any, value: Any) -> None:
        if self.marks and self.commits_new_command(value):
            self._note_answer(self.outputs, node)

    def reply(self, node: Any, result: Any) -> None:
        if self.code.places[node] in self.asked:
            self._note_answer(self.replies, node)

    def _note_answer(self, times: dict[int, int], node: Any) -> None:
        times.setdefault(self.code.places[node], self.now)
        if self.is_waiting:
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
        self.outputs, self.replies = {}, {}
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
        attempts = PATIENCE_TIMEOUTS * self.timeout // self.retry_ms if order else 0
        for attempt in range(attempts):
            turn, repeat = divmod(attempt, 1 if client.primer is None else PRIMED_ATTEMPTS)
            n = order[turn % len(order)]
            if client.primer is not None and not repeat and (turn or n != first):
                self.prime(n, client)
                self.wait(self.retry_ms // 2)
            for down in sorted({*self.nodes} - self.up) if client.alarm else ():
                self.give(n, client.alarm(self.code.ids[down]))
            if self.is_waiting:
                self.ask(n, client, number)
            if self.wait(self.retry_ms) and self.committed_at is not None:
                return self.committed_at - began
        return inf


class _Experiments:
    """Each experiment forks one settled cluster. Use it inside the model's universe."""

    def __init__(self, model: Model, elections: int) -> None:
        """Of several ``elections``, the one that the lowest node wins counts."""
        self._rng, self._reader = Random(0), _find_reader(model)
        clusters = []
        for seed in range(elections):
            self._cluster = _MeteredCluster(model, Random(seed))
            self._cluster.run(SETTLING_TIMEOUTS * self._cluster.timeout, steps=100_000)
            self._client, self._leader, self._has_leader = self._find_leader()
            clusters.append((self._leader, seed, self._cluster))
            if self._leader == self._cluster.askable[0]:
                break
        self._leader, _, self._cluster = min(clusters)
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
        samples = _make_samples(cluster.roles[cluster.askable[0]].types.request, FIRST)
        primers = [None, *(x for x in samples.values() if not cluster.list_data(x))]
        commands = [kind for kind, x in samples.items() if cluster.list_data(x)]
        if self._reader is not None:  # the data of a write need not be told from others
            commands = [x for x in commands or samples if x is not self._reader.kind]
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

    def count_messages(self, costs: Costs) -> None:
        costs.stable = costs.read = self._measure_command(self._client, has_rival=False)
        costs.with_rival = self._measure_command(self._client, has_rival=True)
        if self._reader is not None:
            costs.has_reads, costs.read = True, self._measure_command(self._reader, has_rival=False)

    def _measure_command(self, client: _Client, *, has_rival: bool) -> CommandCost | None:
        samples = [self._sample_command(client, has_rival=has_rival) for _ in range(COMMANDS)]
        delays, messages, syncs = map(median_low, zip(*samples, strict=True))
        return None if delays == inf else CommandCost(int(delays), int(messages), int(syncs))

    def _sample_command(self, client: _Client, *, has_rival: bool) -> tuple[float, int, int]:
        cluster = self._fork()
        began, cluster.counts = cluster.begin(), True
        if has_rival and (others := [x for x in cluster.askable if x != self._leader]):
            self._start_rival(cluster, self._rng.choice(others))
        delays = cluster.insist(self._leader, client, self._number, began)
        cluster.run(RETRY_MS)
        if cluster.replies:
            delays = min(cluster.replies.values()) - began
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

    # ------------------------------------------------------------------------------------ crashes
    def _time_commit(self, client: _Client, down: Iterable[int]) -> float:
        cluster = self._fork(down)
        return cluster.insist(self._leader, client, self._number, cluster.begin())

    def count_crashes(self, costs: Costs) -> None:
        """Some protocols leave the detection of failures to their clients. If a request that names
        a node lets more nodes be down, the client sends it from now on."""
        cluster, clients = self._cluster, [self._client]
        for kind, x in _make_samples(cluster.roles[self._leader].types.request, FIRST).items():
            if is_dataclass(x) and [y in cluster.code.places for y in list_atoms(x)] == [True]:
                clients.append(self._client._replace(alarm=kind))
        counts = [self._count_tolerated(x, cluster.nodes) for x in clients]
        costs.most_down, self._client = max(counts), clients[counts.index(max(counts))]
        costs.alarm = self._client.alarm.__name__ if self._client.alarm else ""
        followers = [n for n in cluster.nodes if n != self._leader]
        costs.most_followers_down = self._count_tolerated(self._client, followers)

    def _count_tolerated(self, client: _Client, nodes: Sequence[int]) -> int:
        """Return the largest N such that it commits with any N of these nodes down."""
        for size in range(1, len(nodes) + 1):
            if any(self._time_commit(client, x) == inf for x in combinations(nodes, size)):
                return size - 1
        return len(nodes)

    def time_failovers(self, costs: Costs) -> None:
        """If the first few all fail, the others are not tried, since a failure is slow."""
        times = list[float]()
        for done in range(costs.crashes):
            is_hopeless = times.count(inf) == done > CRASHES // 100
            times.append(inf if is_hopeless else self._time_commit(self._client, [self._leader]))
        median, p99 = (sorted(times)[ceil(x * costs.crashes) - 1] for x in (0.5, 0.99))
        costs.failover_median_ms = None if median == inf else round(median)
        costs.failover_p99_ms = None if p99 == inf else round(p99)

    # -------------------------------------------------------------------------------------- sites
    def spread_over(self, sites: Sites, costs: Costs) -> None:
        """Move the nodes of each role to the sites, in order, and time the clients there. The
        delays grow gradually, since a sudden gap between heartbeats could depose the leader."""
        cluster, ms = self._cluster, sites.one_way_ms
        homes = [sites.of_nodes[cluster.roles[:n].count(x)] for n, x in enumerate(cluster.roles)]
        costs.placement = [f"{render(x)} in {homes[n]}" for x, n in cluster.code.places.items()]
        costs.leader = costs.placement[self._leader] if self._has_leader else ""
        cluster.steps_taken = count()
        cluster.timeout = max(cluster.timeout, ceil(RETRY_MS * max(ms.values())))
        if self._client.primer is not None or not self._has_leader or self._number == FIRST:
            cluster.retry_ms = cluster.timeout  # another attempt would preempt the one before
        for stage in range(1, SETTLING_TIMEOUTS + 1):
            pairs, share = product(cluster.nodes, repeat=2), stage / SETTLING_TIMEOUTS
            cluster.delays = {(a, b): share * ms[homes[a], homes[b]] for a, b in pairs}
            cluster.run(cluster.timeout)
        if self._time_at(self._fork(), self._leader, self._client, self._number) == inf:
            raise UsageError("the leader commits nothing with these delays; lengthen its timeouts")

        def time_clients(client: _Client) -> dict[str, float | None]:
            """A client asks the node with the least median, and hears the first answer."""
            best = dict.fromkeys(sites.names, inf)
            for n in cluster.askable:
                samples = [self._sample_answers(n, client) for _ in range(COMMANDS)]
                for site in best:
                    back = ([t + ms[homes[m], site] for m, t in x.items()] for x in samples)
                    median = median_low(min(x, default=inf) for x in back)
                    best[site] = min(best[site], ms[site, homes[n]] + median)
            return {site: None if x == inf else round(x, 3) for site, x in best.items()}

        costs.write_ms = time_clients(self._client)
        costs.read_ms = time_clients(self._reader) if self._reader else costs.write_ms
        cluster.steps_taken = count()

    def _sample_answers(self, n: int, client: _Client) -> dict[int, float]:
        """Ask a node. Return how long it takes to reply, or else each node to output the data."""
        cluster = self._fork()
        began = cluster.begin()
        cluster.ask(n, client, self._number)
        cluster.run(2 * cluster.timeout)
        answers = cluster.replies if cluster.replies or self._reader else cluster.outputs
        return {m: x - began for m, x in answers.items()}


def _make_samples(requests: Any, number: int) -> dict[Any, Any]:
    """Return a value of each type of request, except those such as a new set of members."""
    samples = {}
    for kind in alternatives(requests):
        with suppress(UsageError):
            samples[kind] = make_value(kind, number, Random(0))
    return samples


def _find_reader(model: Model) -> _Client | None:
    """A read is the simplest operation of ``linearizable_as`` that leaves the object as it is, both
    when that is new and after each other operation."""
    if (caller := description_of(model.protocol).types.caller) is None:
        return None
    operation, _ = written_hints_of(caller.linearizable_as.apply).values()
    samples = _make_samples(operation, FIRST)

    def apply_in_turn(*requests: Any) -> Any:
        state = caller.linearizable_as()
        for x in requests:
            state.apply(x)
        return vars(state)

    pasts = [[], *([x] for x in samples.values())]
    for kind, x in sorted(samples.items(), key=lambda x: len([*list_atoms(x[1])])):
        if all(apply_in_turn(*past, x) == apply_in_turn(*past) for past in pasts):
            return _Client(kind)
    return None


def _with_enough_values(model: Model) -> Model:
    """Enlarge each sort of data, unless the constants or assumptions depend on its size."""
    constants = constants_of(model.protocol).values()
    fixed = {kind for x in constants for kind in nested_types(x.annotation())}
    for sort in list_data_sorts(model):
        larger = replace(model, sizes={**model.sizes, sort: VALUES})
        model = larger if sort not in fixed and is_admissible(larger) else model
    return model


def measure_costs(model: Model, effort: float = 1, sites: Sites | None = None) -> Costs:
    """Return the figures, or the reason why there are none. A model always gives the same.
    An ``effort`` below 1 reduces the number of crashes."""
    ids = {node_types(x).id for x in roles_of(model.protocol)}
    costs = Costs(protocol=model.protocol.__name__, nodes=max(model.sizes[x] for x in ids))
    costs.crashes = max(COMMANDS, ceil(CRASHES * min(1, effort)))
    try:
        model = _with_enough_values(model)
        with model.universe(), keeping_random_state(), redirect_stdout(StringIO()), as_in_host():
            experiments = _Experiments(model, ELECTIONS if sites else 1)
            experiments.count_messages(costs)
            experiments.count_crashes(costs)
            if sites is not None:
                experiments.spread_over(sites, costs)
            experiments.time_failovers(costs)
    except TimeoutError:
        raise
    except Exception as error:  # the simulator runs less code than the checker does
        cause = error if isinstance(error, BallotproofError) else explained(error)
        costs.reason = str(getattr(cause, "message", cause))
    return costs
