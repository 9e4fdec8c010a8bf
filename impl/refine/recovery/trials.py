"""Draw faulty pasts, and let each bare majority recover from several moments of each."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import combinations, count, permutations
from random import Random
from typing import Any, TypeVar

from ...core import Receive
from .timed_cluster import Limits, Stalled, TimedCluster

__all__ = ["DOWN", "Recovery", "end_faults", "list_futures", "run_trials"]

C = TypeVar("C", bound=TimedCluster)

MOMENTS, EPISODES = 8, 7
"""A past is forked at so many moments, which are so many episodes apart."""

THOROUGH = 0.1
"""The share of recoveries that go on to the goals that take many timeouts."""

DOWN, ONE_WAY, SOME_LINKS = "are down", "keep one-way links", "keep some links"


@dataclass(frozen=True)
class Recovery:
    """The result of a recovery test. It is true if nothing stalled."""

    recoveries: int
    """How many succeeded."""
    timeouts: float
    """The most timeouts that one of their goals took."""
    messages: int
    """The most messages that one took, for each server."""
    stall: str | None = None
    """The first stall, with the seed that repeats it."""
    copies: float = 0
    """Under load, the most bytes that a server was sent, over those that it was missing."""

    def __bool__(self) -> bool:
        return self.stall is None

    def __repr__(self) -> str:
        sent = f", and {self.copies:.2f} times the missing bytes" if self.copies else ""
        return self.stall or (
            f"no stall in {self.recoveries:,} recoveries; a goal took at most "
            f"{self.timeouts:.1f} timeouts and {self.messages:,} messages a server{sent}"
        )


def run_trials(
    make: Callable[[Random], TimedCluster],
    recoveries: int,
    seed: int,
    limits: Limits,
    one_way: bool,
) -> Recovery:
    """Run recoveries from the pasts ``seed``, ``seed + 1`` and so on, until one stalls."""
    timeouts, messages = 0.0, 0
    futures = ((x, future) for x in count(seed) for future in list_futures(make(Random(x))))
    for done, (past, cluster) in zip(range(recoveries), futures, strict=False):
        others = DOWN
        if one_way and cluster.is_defended:
            others = cluster.rng.choice((DOWN, DOWN, ONE_WAY, SOME_LINKS))
        cluster.limits = limits
        end_faults(cluster, others)
        try:
            cluster.serve()
            if others != SOME_LINKS:
                cluster.converge(is_thorough=cluster.rng.random() < THOROUGH)
        except Stalled as error:
            servers = ", ".join(map(str, sorted(cluster.healthy)))
            lines = [
                f"stall: servers {servers} {error}",
                f"the others {others} when the faults end; repeat it with seed={past}",
                *(f"  {n}: {cluster.describe(n)[:400]}" for n in sorted(cluster.up)),
            ]
            return Recovery(done, timeouts, messages, "\n".join(lines))
        timeouts = max(timeouts, cluster.costs.timeouts)
        messages = max(messages, cluster.costs.messages)
    return Recovery(recoveries, timeouts, messages)


def list_futures(cluster: C) -> Iterator[C]:
    rng = cluster.rng
    may_lose_disk = cluster.survives_lost_disks and rng.random() < 0.25
    haste = rng.choice((0.05, 0.3))
    cluster.run(rng.choice((0, 3 * cluster.timeout)))
    for _ in range(MOMENTS):
        if may_lose_disk and rng.random() < 0.3:
            may_lose_disk = False
            cluster.restart(rng.choice(cluster.nodes), lost=True)
        for _ in range(EPISODES):
            _run_episode(cluster, haste)
        for majority in cluster.list_bare_majorities():
            future = cluster.fork(Random(rng.getrandbits(32)))
            future.healthy = majority
            yield future


def _run_episode(cluster: TimedCluster, haste: float) -> None:
    """Cause a few faults and requests, and run on, often only into the middle of an exchange.
    ``haste`` is the probability that a timer fires early."""
    rng = cluster.rng
    if rng.random() < 0.35:
        _damage_network(cluster)
    if rng.random() < 0.1:
        for n in rng.sample(cluster.nodes, rng.choice((1, 1, 1, len(cluster.nodes)))):
            cluster.restart(n)
    while cluster.timers and rng.random() < haste:
        cluster.fire(*rng.choice(list(cluster.timers)))
    while cluster.dropped and rng.random() < 0.4:
        sender, to, message = rng.choice(cluster.dropped[-rng.choice((6, 60)) :])
        cluster.give(to, Receive(sender, message, cluster.now))
    while rng.random() < 0.6:
        cluster.request_at_random()
    cluster.run(3 * cluster.timeout, steps=rng.choice((1, 3, 6, 12, 25, 60)))


def _damage_network(cluster: TimedCluster) -> None:
    """Cut some links, lose some messages, and perhaps all of some classes."""
    rng, links = cluster.rng, list(permutations(cluster.nodes, 2))
    side = rng.sample(cluster.nodes, rng.randint(1, max(1, len(cluster.nodes) // 2)))
    partition = [(a, b) for a, b in links if (a in side) != (b in side)]
    cut = set(rng.choice(([], partition, partition, rng.sample(links, len(links) // 3))))
    loss, class_loss = rng.choice((0, 0, 0.1, 0.4)), rng.choice((0, 0, 0.3))
    is_lost: dict[tuple[int, type], bool] = {}

    def passes(a: int, b: int, message: Any) -> bool:
        if is_lost.setdefault((b, type(message)), rng.random() < class_loss):
            return False
        return (a, b) not in cut and rng.random() >= loss

    cluster.passes = passes
    cluster.longest_delay = rng.choice((1, 3, cluster.timeout // 5))


def end_faults(cluster: TimedCluster, others: str) -> None:
    """Connect the healthy servers. The messages in flight may all be lost."""
    rng, healthy = cluster.rng, cluster.healthy
    links = set(permutations(healthy, 2))
    if others == DOWN:
        cluster.up = healthy
    else:
        are_deaf = rng.random() < 0.4 and others == ONE_WAY
        for a, b in combinations(cluster.nodes, 2):
            if are_deaf:
                links.add((b, a) if a in healthy else (a, b))
            elif others == SOME_LINKS and rng.random() < 0.5:
                links |= {(a, b), (b, a)}
            else:
                links.add(rng.choice(((a, b), (b, a))))
    if rng.random() < 0.6:
        cluster.lose_messages()
    cluster.passes = lambda a, b, _: (a, b) in links
    cluster.longest_delay = rng.choice((1, 3, cluster.timeout // 10))
