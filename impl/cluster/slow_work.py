"""Run work that grows with the store on another thread, while Raft goes on.

etcd applies entries apart from its Raft loop for the same reason. Here only slow work leaves the
first thread, and it has the state machines to itself: until it ends, a node exchanges and stores
Raft's messages, but applies no entry and runs no task. So the work needs no locks. Between two jobs
the node does everything else, so that a series of jobs starves nothing.
"""

from __future__ import annotations

import heapq
from collections import deque
from collections.abc import Callable, Iterable
from itertools import islice
from typing import Any, NamedTuple, TypeVar

__all__ = ["SLOW_KEYS", "BackgroundJobQueue", "sort_releasing_gil", "unwrap_job_result_or_raise"]

SLOW_KEYS = 4096
"""Work on more keys than this is slow: it takes some milliseconds."""
SORTED_AT_ONCE = 1 << 15

T = TypeVar("T", bytes, int)
R = TypeVar("R")


def sort_releasing_gil(items: Iterable[T]) -> list[T]:
    """Like ``sorted``, which would hold the interpreter's lock until it ends."""
    rest = iter(items)
    runs: list[list[T]] = []
    while run := sorted(islice(rest, SORTED_AT_ONCE)):
        runs.append(run)
    return runs[0] if len(runs) == 1 else list(heapq.merge(*runs))


class BackgroundJob(NamedTuple):
    work: Callable[[], object]
    done: Callable[[Any], object]
    on_all_servers: bool


class BackgroundJobQueue:
    """The queue of one node's slow jobs.

    A host that has threads sets ``start_thread``, which must call its argument on another thread
    and then wake the node. The node calls :meth:`start_next` when it has stopped using the state
    machines, and :meth:`finish_first_job` in a turn after ``outcome`` is set.
    """

    def __init__(self) -> None:
        self.start_thread: Callable[[Callable[[], None]], None] | None = None
        self.jobs: deque[BackgroundJob] = deque()
        """While there are any, no entry may be applied."""
        self.is_running = False
        """While this is true, nothing else may use the state machines."""
        self.started_at = 0
        self.outcome: list[object] = []
        """The result or the exception of the first job, once it has ended."""

    def submit(
        self,
        work: Callable[[], object],
        done: Callable[[Any], object],
        *,
        on_all_servers: bool = False,
    ) -> None:
        """Queue a job. ``done`` gets its result or its exception, on the node's thread."""
        self.jobs.append(BackgroundJob(work, done, on_all_servers))

    def start_next(self, now: int) -> None:
        assert self.start_thread is not None
        self.is_running, self.started_at = True, now
        self.start_thread(self._run_first_job)

    def _run_first_job(self) -> None:
        try:
            self.outcome.append(self.jobs[0].work())
        except Exception as error:
            self.outcome.append(error)
        except BaseException as error:  # without an outcome, the node would wait for ever
            self.outcome.append(RuntimeError(f"slow work raised {type(error).__name__}"))

    def finish_first_job(self) -> BackgroundJob:
        """Report the outcome of the first job, and return that job."""
        job, self.is_running = self.jobs.popleft(), False
        job.done(self.outcome.pop())
        return job


def unwrap_job_result_or_raise(outcome: R | Exception) -> R:
    """Return the result of a job, or raise its exception."""
    if isinstance(outcome, Exception):
        raise outcome
    return outcome
