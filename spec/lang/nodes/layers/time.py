"""The layers of the cluster model for a node class with ``max_drift_percent``: time passes.

Nodes share no clock. In a tick, each node's time advances at the slowest or at the fastest rate;
several ticks give every rate in between. Handlers take no time, and messages any.

**Source** The action ``tick`` and the timers that count down follow L. Lamport, "Real Time is
Really Simple" (2005).
"""

from __future__ import annotations

from ...choices import all_values, subsets
from ...protocol import Protocol, action, require
from ...values import Const, Set
from .model import Id, Startup, Timer, Timers

# The parameters of the module.
drift_percent = 0
pause_ms = 0


class Time(Startup):
    """A node's time begins when it starts."""

    ticks_ms = Const[frozenset[int]]()  # the steps of a search; a proof covers all

    @action
    def tick(self, ms: int, fast: frozenset[Id]) -> None:
        """Time passes, and the clocks of some nodes gain."""
        require(ms in self._durations())
        require(fast in subsets(all_values(Id)))
        gain = ms * drift_percent // 100
        require(ms > 0 and (gain > 0 or not fast))
        self._advance(ms, ms + gain, fast)

    def _durations(self) -> frozenset[int]:
        return self.ticks_ms

    def _advance(self, slow: int, quick: int, fast: frozenset[Id]) -> None:
        pass


class Horizon(Time):
    """Clocks grow for ever, so a search of nodes that have one ends at some time."""

    max_time_ms = Const[int]()  # a proof covers any time

    time_ms: int  # on the slowest possible clock

    def init(self) -> None:
        super().init()
        self.time_ms = 0

    def _advance(self, slow: int, quick: int, fast: frozenset[Id]) -> None:
        self.time_ms += slow
        require(self.time_ms <= self.max_time_ms)
        super()._advance(slow, quick, fast)


class Clocks(Horizon):
    """The layer for a node class with the field ``now``."""

    def _advance(self, slow: int, quick: int, fast: frozenset[Id]) -> None:
        for node in Id:
            if self.started[node]:
                self.nodes[node].now += quick if node in fast else slow
        super()._advance(slow, quick, fast)


class Delays(Time, Timers):
    """No timer expires before its delay has passed on its node's clock."""

    waits: Set[tuple[Id, Timer, int]]  # each timer that cannot expire yet, and for how long

    def init(self) -> None:
        super().init()
        self.waits = Set()

    def _may_expire(self, node: Id, timer: Timer) -> bool:
        return not any(n == node and t == timer for n, t, _ in self.waits)

    def set_timer(self, node: Id, timer: Timer, delay_ms: int) -> None:
        self.cancel_timer(node, timer)
        super().set_timer(node, timer, delay_ms)
        if delay_ms > 0:
            self.waits.add((node, timer, delay_ms))

    def cancel_timer(self, node: Id, timer: Timer) -> None:
        super().cancel_timer(node, timer)
        self.waits = Set({(n, t, ms) for n, t, ms in self.waits if n != node or t != timer})

    def _crash(self, node: Id) -> None:
        self.waits = Set({(n, t, ms) for n, t, ms in self.waits if n != node})
        super()._crash(node)

    def _advance(self, slow: int, quick: int, fast: frozenset[Id]) -> None:
        self.waits = Set(
            {
                (n, t, ms - (quick if n in fast else slow))
                for n, t, ms in self.waits
                if ms > (quick if n in fast else slow)
            }
        )
        super()._advance(slow, quick, fast)


class Deadlines(Delays):
    """The layer for ``max_pause_ms``: a timer expires within twice its delay and that pause."""

    deadlines: Set[tuple[Id, Timer, int]]  # each timer that is set, and the time that it has left

    def init(self) -> None:
        super().init()
        self.deadlines = Set()

    def set_timer(self, node: Id, timer: Timer, delay_ms: int) -> None:
        super().set_timer(node, timer, delay_ms)
        self.deadlines.add((node, timer, 2 * max(delay_ms, 0) + pause_ms))

    def cancel_timer(self, node: Id, timer: Timer) -> None:
        super().cancel_timer(node, timer)
        self.deadlines = Set({(n, t, ms) for n, t, ms in self.deadlines if n != node or t != timer})

    def _crash(self, node: Id) -> None:
        self.deadlines = Set({(n, t, ms) for n, t, ms in self.deadlines if n != node})
        super()._crash(node)

    def _start_again(self, node: Id) -> None:
        """A node can stay down for longer than its timers would allow, so ``start`` is a step."""
        self._set_started(node, False)

    def _durations(self) -> frozenset[int]:
        """A timer that no tick can bring within its deadline must not stop time."""
        return self.ticks_ms | frozenset(
            wait
            for n, t, wait in self.waits
            for m, u, left in self.deadlines
            if n == m and t == u and all(left < ms for ms in self.ticks_ms)
        )

    def _advance(self, slow: int, quick: int, fast: frozenset[Id]) -> None:
        require(all(ms >= (quick if n in fast else slow) for n, _, ms in self.deadlines))
        self.deadlines = Set(
            {(n, t, ms - (quick if n in fast else slow)) for n, t, ms in self.deadlines}
        )
        super()._advance(slow, quick, fast)


class LocalTicks(Protocol):
    """For the validation of traces, which relate no two nodes' clocks."""

    @action
    def tick(self, node: Id, ms: int) -> None:
        """Time passes at one node."""
        require(ms in self.ticks_ms)  # type: ignore[attr-defined]  # it precedes a Time
        self._advance(0, ms, frozenset({node}))  # type: ignore[attr-defined]  # likewise
