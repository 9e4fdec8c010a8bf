"""Run work that grows with the store on another thread, while Raft goes on.

etcd applies entries apart from its Raft loop for the same reason. Here only slow work leaves the
first thread, and it has the state machines to itself: until it ends, a node exchanges and stores
Raft's messages, but applies no entry and runs no task. So the work needs no locks.
"""

from __future__ import annotations

import heapq
from collections import deque
from collections.abc import Callable, Iterable
from itertools import islice
from typing import Any, TypeVar

__all__ = ["SLOW_KEYS", "SlowWork", "sort_in_slices"]

SLOW_KEYS = 4096
"""Work on more keys than this is slow: it takes some milliseconds."""
SORTED_AT_ONCE = 1 << 15

T = TypeVar("T", bytes, int)


def sort_in_slices(items: Iterable[T]) -> list[T]:
    """Like ``sorted``, which would hold the interpreter's lock until it ends."""
    rest = iter(items)
    runs: list[list[T]] = []
    while run := sorted(islice(rest, SORTED_AT_ONCE)):
        runs.append(run)
    return runs[0] if len(runs) == 1 else list(heapq.merge(*runs))


class SlowWork:
    """The queue of one node's slow jobs.

    A host that has threads sets ``start_thread``, which must call its argument on another thread
    and then wake the node. The node calls :meth:`start_next` when it has stopped using the state
    machines, and :meth:`finish` in a turn after ``outcome`` is set.
    """

    def __init__(self) -> None:
        self.start_thread: Callable[[Callable[[], None]], None] | None = None
        self.jobs: deque[tuple[Callable[[], object], Callable[[Any], object]]] = deque()
        """While there are any, nothing else may use the state machines."""
        self.outcome: list[object] = []
        """The result or the exception of the first job, once it has ended."""
        self.started_at: int | None = None

    def submit(self, work: Callable[[], object], done: Callable[[Any], object]) -> None:
        """Queue a job. ``done`` gets its result or its exception, on the node's thread."""
        self.jobs.append((work, done))

    def start_next(self, now: int) -> None:
        if self.started_at is None and self.start_thread is not None:
            self.started_at = now
            self.start_thread(self._run_first_job)

    def _run_first_job(self) -> None:
        try:
            self.outcome.append(self.jobs[0][0]())
        except Exception as error:
            self.outcome.append(error)

    def finish(self, now: int) -> int:
        """Report the outcome of the first job, and return how many milliseconds it took."""
        assert self.started_at is not None
        elapsed, self.started_at = now - self.started_at, None
        self.jobs.popleft()[1](self.outcome.pop())
        return elapsed
