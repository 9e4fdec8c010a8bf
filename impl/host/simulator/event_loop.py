"""The discrete-event loop of both simulators: a virtual clock and a priority queue of events.

:class:`~.simulator.Simulator` runs protocol cores on it, and :class:`~.cluster.SimulatedCluster`
the servers of ``ballotproof serve``. Events with the same time run in the order in which they were
scheduled. Recorded seeds depend on this order.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable
from heapq import heappop, heappush
from typing import Generic, TypeVar

__all__ = ["EventLoop"]

Event = TypeVar("Event")


class EventLoop(ABC, Generic[Event]):
    """A subclass chooses the type of its events and the unit of time, and implements
    :meth:`dispatch`, which may schedule further events."""

    def __init__(self) -> None:
        self.time = 0
        self._last_id = 0
        self._queue: list[tuple[int, int, Event]] = []

    @abstractmethod
    def dispatch(self, event_id: int, event: Event) -> None:
        """Handle an event; ``time`` is the time for which it was scheduled."""

    def schedule(self, time: int, event: Event) -> int:
        """Queue an event and return its ID, by which a handler can recognise a stale timer."""
        self._last_id = event_id = self._last_id + 1
        heappush(self._queue, (time, event_id, event))
        return event_id

    def process_events(self, deadline: int, is_done: Callable[[], object] | None = None) -> bool:
        """Dispatch events in order until ``is_done`` holds, and return True; or until no event is
        left at or before ``deadline``, and return False."""
        queue, dispatch = self._queue, self.dispatch
        while is_done is None or not is_done():
            if not queue or queue[0][0] > deadline:
                return False
            self.time, event_id, event = heappop(queue)
            dispatch(event_id, event)
        return True
