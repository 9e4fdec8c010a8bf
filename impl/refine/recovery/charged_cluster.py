"""A simulated cluster in which work takes time: sending bytes, running handlers, and syncing."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from math import ceil, inf
from typing import Any, NamedTuple

from msgspec import msgpack

from ...core import Persist
from .timed_cluster import TimedCluster

__all__: list[str] = []


class Prices(NamedTuple):
    """What work costs. **Units** ticks, and bytes a tick for a rate."""

    link_rates: tuple[float, ...]
    """For each server. A link has the lower rate of its two ends, in each direction."""
    queue_bytes: float = inf
    """While this much waits for a link, further messages are dropped."""
    latency: int = 1
    handler: float = 0
    sync: float = 0


class ChargedCluster(TimedCluster):
    """Each server and each link is a first-in, first-out queue.

    A step is computed when its input arrives, but its messages leave and its timers start only when
    the server has worked off that step and all earlier ones.
    """

    def set_prices(self, prices: Prices) -> None:
        """Call this before the servers start."""
        self.prices = prices
        self.busy_until: dict[int, float] = {}
        self.link_busy_until: dict[tuple[int, int], float] = {}
        self.carried_bytes: Counter[int] = Counter()
        """What the links have taken for each receiver."""

    def size_of(self, message: Any) -> int:
        return len(msgpack.encode(message))

    def carry_out(self, n: int, server: Any, effects: Iterable[Any]) -> None:
        effects = tuple(effects)
        ticks = self.prices.handler + self.prices.sync * any(type(e) is Persist for e in effects)
        self.busy_until[n] = max(self.now, self.busy_until.get(n, 0)) + ticks
        super().carry_out(n, server, effects)

    def start_timer(self, n: int, timer: Any, least: int, most: int) -> None:
        backlog = int(self.busy_until[n] - self.now)
        super().start_timer(n, timer, least + backlog, most + backlog)

    def transmit(self, n: int, to: int, message: Any) -> None:
        self.sent += 1
        prices, ready = self.prices, self.busy_until[n]
        if to == n:
            self.schedule(ceil(ready - self.now), to, n, message)
            return
        rate = min(prices.link_rates[n], prices.link_rates[to])
        begins = max(ready, self.link_busy_until.get((n, to), 0))
        if to in self.up and (begins - ready) * rate < prices.queue_bytes:
            size = self.size_of(message)
            self.carried_bytes[to] += size
            ends = self.link_busy_until[n, to] = begins + size / rate
            self.schedule(ceil(ends - self.now) + prices.latency, to, n, message)

    def lose_messages(self) -> None:
        """Break all connections. What has waited in a queue was never carried."""
        super().lose_messages()
        for (n, to), ends in self.link_busy_until.items():
            rate = min(self.prices.link_rates[n], self.prices.link_rates[to])
            self.carried_bytes[to] -= int(max(0, ends - max(self.now, self.busy_until[n])) * rate)
        self.link_busy_until.clear()
