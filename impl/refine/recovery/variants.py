"""The recovery test as a stage of ``check``: find a stall, shorten its past, and describe it."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from itertools import chain, count, islice, tee
from random import Random
from typing import Any, TypeVar

from ....model_check.rounds.scripts import PlainStep
from ....model_check.rounds.suspects import Suspect
from ....spec.lang.errors import UsageError
from ....spec.lang.leniency import as_in_host
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of
from ....spec.lang.recovery_goal import RecoveryGoal
from ....spec.lang.stored_types import alternatives
from ....spec.lang.values import SubsetOf
from .faults import DOWN, ONE_WAY, list_futures
from .promises import try_promise
from .stall_report import ObservedCluster, Stall, describe_stall
from .variant_cluster import VALUES, Aftermath, VariantCluster

__all__ = [
    "Stall",
    "find_stall",
    "instance_for_recovery",
    "keeping_random_state",
    "list_data_sorts",
    "shorten",
]

C = TypeVar("C", bound=VariantCluster)

MOST_CONFIRMED = 20
"""A suspect that recovers on a clock costs as much as any other recovery."""
FUTURES = 3
"""Of one moment. More pasts find more stalls than all ten majorities of five nodes do."""
PROMISES = 3
"""The number of trials after one recovery."""
REMOVALS = 8
"""The attempts to see a removed voter get the log. In about half of them, no other leader
is elected."""
FURTHER_RECOVERIES, MOST_ATTEMPTS = 60, 300
"""After a stall, so many more recoveries look for one with a shorter past, and so many attempts
shorten that."""


def list_data_sorts(model: Model) -> list[type[Any]]:
    roles = {node_types(x).id for x in description_of(model.protocol).roles}
    return [x for x in model.sizes if x not in roles and not issubclass(x, SubsetOf)]


def instance_for_recovery(model: Model) -> Model:
    """Give each sort of data enough elements."""
    data = {x: max(VALUES, model.sizes[x]) for x in list_data_sorts(model)}
    return replace(model, sizes={**model.sizes, **data})


@contextmanager
def keeping_random_state() -> Iterator[None]:
    """A cluster seeds the module ``random`` for its handlers."""
    state = random.getstate()
    try:
        yield
    finally:
        random.setstate(state)


def _list_recoveries(
    make: Callable[[Random], VariantCluster], seed: int, kept: Counter[object]
) -> Iterator[tuple[VariantCluster, Aftermath]]:
    """After a past, a bare majority or all nodes are healthy. The promises that are tried are those
    with the fewest complete trials."""
    for past in count(seed << 32):
        for future in list_futures(make(Random(past)), FUTURES):
            rng, goal = future.rng, future.goal
            healthy = frozenset(future.nodes) if rng.random() < 1 / 3 else future.healthy
            if (
                goal.term_of
                and goal.list_due_requests
                and len(future.nodes) > 3
                and rng.random() < 0.3
            ):
                future.lose_candidate(goal.term_of)  # beside three voters, a learner may hear it
                healthy = future.healthy
            is_idle = bool(goal.is_behind or goal.promises) and rng.random() < 0.5
            is_one_way = goal.survives_one_way and healthy == future.healthy and rng.random() < 0.4
            ranked = sorted(goal.promises, key=lambda x: kept[x] * rng.random()) * PROMISES
            trials = [partial(try_promise, promise=x, kept=kept) for x in ranked[:PROMISES]]
            others, trials = (ONE_WAY, []) if is_one_way else (DOWN, trials)
            yield future, Aftermath(healthy, is_idle, rng.getrandbits(32), others, trials)


def find_stall(
    model: Model,
    goal: RecoveryGoal,
    client_request: Any,
    recoveries: int,
    seed: int,
    report: Callable[[float], object],
    base_roles: tuple[type, ...] = (),
    *,
    suspects: Iterable[Suspect] = (),
    keep: Callable[[Stall], object] = lambda _: None,
    kept: Counter[object] | None = None,
) -> Stall | None:
    """Run the recoveries, and report the share that is done. After those from random pasts,
    the first ``suspects`` that have a quorum are tried.
    ``keep`` gets each stall at once, before it is shortened. ``kept`` counts the complete trials of
    each promise.

    **Errors** UsageError if the code does not fit the test; HandlerFailed.
    """
    stalls: list[tuple[list[PlainStep], Aftermath, list[str]]] = []
    first = ""  # a shorter stall must miss the same goal, which the user has been told
    with model.universe(), keeping_random_state(), as_in_host():
        if goal.may_return is not None:
            new = partial(VariantCluster, model, goal, client_request, base_roles)
            clusters, tried = tee(new(Random(x)) for x in range(REMOVALS))
            if serving := next((x for x in clusters if x.serves_removed_voter()), None):
                goal = goal._replace(keeps_learners=True)
                if serving.has_permanent_learner():
                    goal = goal._replace(may_return=lambda _node, _other: True)
            else:
                of_base = (x for role in base_roles for x in alternatives(node_types(role).message))
                idle = frozenset(x for cluster in tried for x in cluster.idle_messages)
                goal = goal._replace(idle_messages=idle.difference(of_base))
        make = partial(VariantCluster, model, goal, client_request, base_roles)
        futures = _list_recoveries(make, seed, Counter() if kept is None else kept)
        confirmed = islice(_replay_suspects(make, suspects), MOST_CONFIRMED)
        last, limited = recoveries + MOST_CONFIRMED, list[str]()
        for done, (cluster, recovery) in enumerate(chain(islice(futures, recoveries), confirmed)):
            if done >= last:
                break
            report(min(1, done / recoveries))
            past = [*cluster.steps]
            if stalls and len(past) >= len(stalls[-1][0]):
                continue
            if (missed := cluster.recover_after_faults(recovery)) and first in ("", missed):
                first, last = missed, last if stalls else done + FURTHER_RECOVERIES
                stalls.append((past, recovery, describe_stall(cluster, missed, past).lines))
                keep(Stall(past, stalls[-1][2]))
            limited += filter(None, [cluster.blocking_limit])
        if not stalls and 2 * len(limited) > recoveries:
            raise UsageError(f"the limit in the `require` at {limited[0]} ends most recoveries")
        if not stalls:
            return None
        past, recovery, lines = stalls[-1]

        def replay(steps: list[PlainStep]) -> VariantCluster:
            return make(Random(0)).replay(steps)

        def is_stalled(cluster: VariantCluster) -> bool:
            return cluster.recover_after_faults(recovery) == first

        if not is_stalled(replay(past)):  # as with a clock
            return Stall([], lines)
        past = shorten(past, replay, is_stalled)
        cluster, before = ObservedCluster(*make.args, Random(0)).replay(past), replay(past[:-1])
        is_critical = len(before.steps) < len(past) and not before.recover_after_faults(recovery)
        if not is_stalled(cluster):
            return Stall([], lines)
        return describe_stall(cluster, first, past, is_critical=is_critical)


def _replay_suspects(
    make: Callable[[Random], VariantCluster], suspects: Iterable[Suspect]
) -> Iterator[tuple[VariantCluster, Aftermath]]:
    for number, (past, healthy) in enumerate(suspects):
        cluster = make(Random(0)).replay(past)
        cluster.up = cluster.healthy = healthy
        if cluster.has_healthy_quorum():
            yield cluster, Aftermath(healthy, False, number)


def shorten(
    past: list[PlainStep], replay: Callable[[list[PlainStep]], C], fails: Callable[[C], bool]
) -> list[PlainStep]:
    """Drop ever shorter stretches of a past, as long as the failure remains (delta debugging)."""
    attempts, size = 0, len(past) // 2
    while size and attempts < MOST_ATTEMPTS:
        end, length = len(past), len(past)
        while end > 0 and attempts < MOST_ATTEMPTS:
            cluster = replay([*past[: max(0, end - size)], *past[end:]])
            taken, attempts = [*cluster.steps], attempts + 1
            if len(taken) < len(past) and fails(cluster):
                past = taken
            end = min(end - size, len(past))
        if size > 1 or len(past) == length:
            size = min(size, len(past)) // 2
    return past
