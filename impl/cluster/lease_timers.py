"""One server's timers for the leases, in a heap, so that a lease at rest costs nothing.

A timer starts when this server first sees a grant or a renewal. A new term restarts all timers,
because no lease can be renewed without a leader. For the same reason, the timers stand still while
the server stalls for so long that there would otherwise have been an election.
"""

from __future__ import annotations

from heapq import heapify, heappop, heappush
from itertools import islice

from .replica import Replica

__all__ = ["LeaseTimers"]

SLACK = 1000
"""The heap is rebuilt when it has this many entries more than twice the number of leases."""


class LeaseTimers:
    """The deadlines of the leases in the first group's state. **Units** milliseconds."""

    def __init__(self, first: Replica) -> None:
        self._first, self._machine, self._term = first, first.machine, -1
        self._timers: dict[int, tuple[int, int]] = {}
        """For each lease: the log index of its last renewal, and its deadline."""
        self._heap: list[tuple[int, int]] = []
        """Deadlines with their leases. Those of renewed and ended leases are skipped later."""
        self._overdue: dict[int, None] = {}

    def remaining_ms(self, name: int, now: int) -> int:
        """Return the time that an existing lease has left, which is negative if it is overdue."""
        now -= self._first.stalled_ms
        self._refresh_deadlines(now)
        return self._timers[name][1] - now

    def find_overdue(self, now: int, most: int) -> list[int]:
        """Return up to ``most`` leases whose time has run out, the earliest first."""
        now -= self._first.stalled_ms
        self._refresh_deadlines(now)
        leases, heap, overdue = self._machine.state.leases, self._heap, self._overdue
        while heap and heap[0][0] <= now:
            deadline, name = heappop(heap)
            if self._timers[name][1] == deadline:
                overdue[name] = None
        while ended := [name for name in islice(overdue, most) if name not in leases]:
            for name in ended:
                del overdue[name]
        return list(islice(overdue, most))

    def _refresh_deadlines(self, now: int) -> None:
        machine, term = self._first.machine, self._first.core.term
        leases = machine.state.leases
        if term != self._term:
            self._timers.clear()
        rebuild = term != self._term or machine is not self._machine
        for name in leases.keys() if rebuild else machine.renewed_leases & leases.keys():
            lease = leases[name]
            if name not in self._timers or self._timers[name][0] != lease.index:
                self._timers[name] = lease.index, now + 1000 * lease.ttl
                self._overdue.pop(name, None)
                heappush(self._heap, (self._timers[name][1], name))
        machine.renewed_leases.clear()
        self._machine, self._term = machine, term
        if rebuild or max(len(self._heap), len(self._timers)) > 2 * len(leases) + SLACK:
            self._timers = {name: self._timers[name] for name in leases}
            self._heap = [(deadline, name) for name, (_, deadline) in self._timers.items()]
            heapify(self._heap)
            self._overdue.clear()
