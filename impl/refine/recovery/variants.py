"""The recovery test as a stage of ``check``: find a stall, shorten its past, and describe it."""

from __future__ import annotations

import random
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from itertools import chain, count, islice
from random import Random
from typing import Any, NamedTuple

from ....model_check.rounds.scripts import PlainStep
from ....model_check.rounds.suspects import Suspect
from ....spec.lang.errors import UsageError
from ....spec.lang.leniency import as_in_host
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of
from ....spec.lang.recovery_goal import RecoveryGoal
from ....spec.lang.values import SubsetOf
from .promises import try_promise
from .stall_report import ObservedCluster, describe_stall
from .trials import list_futures
from .variant_cluster import VALUES, Aftermath, VariantCluster

__all__ = ["Stall", "find_stall", "instance_for_recovery", "keeping_random_state"]

MOST_CONFIRMED = 20
"""A suspect that recovers on a clock costs as much as any other recovery."""
FURTHER_RECOVERIES, MOST_ATTEMPTS = 60, 300
"""After a stall, so many more recoveries look for one with a shorter past, and so many attempts
shorten that."""


class Stall(NamedTuple):
    """A faulty past, and lines that say what does not happen after it."""

    past: list[PlainStep]
    lines: list[str]


def instance_for_recovery(model: Model) -> Model:
    """Give each sort of data enough elements."""
    roles = {node_types(x).id for x in description_of(model.protocol).roles}
    data = (x for x in model.sizes if x not in roles and not issubclass(x, SubsetOf))
    return replace(model, sizes={**model.sizes, **{x: max(VALUES, model.sizes[x]) for x in data}})


@contextmanager
def keeping_random_state() -> Iterator[None]:
    """A cluster seeds the module ``random`` for its handlers."""
    state = random.getstate()
    try:
        yield
    finally:
        random.setstate(state)


def _list_recoveries(
    make: Callable[[Random], VariantCluster], seed: int
) -> Iterator[tuple[VariantCluster, Aftermath]]:
    """Each moment of a past gets a bare majority in turn, and all nodes."""
    for past in count(seed << 32):
        cluster = make(Random(past))
        majorities = len(cluster.list_bare_majorities())
        has_idle_goal = cluster.goal.is_behind or cluster.goal.promises
        for i, future in enumerate(list_futures(cluster)):
            moment, turn = divmod(i, majorities)
            healthy = frozenset(future.nodes) if turn == moment % majorities else future.healthy
            is_idle = bool(has_idle_goal) and future.rng.random() < 0.5
            yield future, Aftermath(healthy, is_idle, future.rng.getrandbits(32))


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
    kept: set[object] | None = None,
) -> Stall | None:
    """Run the recoveries, and report the share that is done. After those from random pasts,
    the first ``suspects`` that have a quorum are tried.
    ``keep`` gets each stall at once, before it is shortened. ``kept`` gets each promise that a
    trial has confirmed; the recoveries then end as soon as it has all.

    **Errors** UsageError if the code does not fit the test; HandlerFailed.
    """
    promises, confirm = goal.promises, partial(try_promise, kept=set() if kept is None else kept)
    goal = goal._replace(promises=tuple(partial(confirm, promise=x) for x in promises))
    make = partial(VariantCluster, model, goal, client_request, base_roles)
    stalls: list[tuple[list[PlainStep], Aftermath, list[str]]] = []
    with model.universe(), keeping_random_state(), as_in_host():
        futures = islice(_list_recoveries(make, seed), recoveries)
        confirmed = islice(_replay_suspects(make, suspects), MOST_CONFIRMED)
        last, limited = recoveries + MOST_CONFIRMED, list[str]()
        for done, (cluster, recovery) in enumerate(chain(futures, confirmed)):
            if done >= last or (kept is not None and kept.issuperset(promises) and not stalls):
                break
            report(min(1, done / recoveries))
            past = [*cluster.steps]
            if stalls and len(past) >= len(stalls[-1][0]):
                continue
            if missed := cluster.recover_after_faults(recovery):
                last = last if stalls else done + FURTHER_RECOVERIES
                stalls.append((past, recovery, describe_stall(cluster, missed, len(past))))
                keep(Stall(past, stalls[-1][2]))
            limited += filter(None, [cluster.blocking_limit])
        if not stalls and 2 * len(limited) > recoveries:
            raise UsageError(f"the limit in the `require` at {limited[0]} ends most recoveries")
        if not stalls:
            return None
        past, recovery, lines = stalls[-1]
        if not make(Random(0)).replay(past).recover_after_faults(recovery):  # as with a clock
            return Stall([], lines)
        past = _shorten(past, lambda x: make(Random(0)).replay(x), recovery)
        cluster = ObservedCluster(*make.args, Random(0)).replay(past)
        before = make(Random(0)).replay(past[:-1])
        is_critical = len(before.steps) < len(past) and not before.recover_after_faults(recovery)
        if not (missed := cluster.recover_after_faults(recovery)):
            return Stall([], lines)
        return Stall(past, describe_stall(cluster, missed, len(past), is_critical=is_critical))


def _replay_suspects(
    make: Callable[[Random], VariantCluster], suspects: Iterable[Suspect]
) -> Iterator[tuple[VariantCluster, Aftermath]]:
    for number, (past, healthy) in enumerate(suspects):
        cluster = make(Random(0)).replay(past)
        cluster.healthy = healthy
        if cluster.has_healthy_quorum():
            yield cluster, Aftermath(healthy, False, number)


def _shorten(
    past: list[PlainStep],
    replay: Callable[[list[PlainStep]], VariantCluster],
    recovery: Aftermath,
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
