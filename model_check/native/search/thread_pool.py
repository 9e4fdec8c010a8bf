"""A thread pool that runs the same task for each shard.

ctypes releases the interpreter lock while native code runs, so the threads work in parallel.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TypeVar

__all__ = ["ShardThreads"]

T = TypeVar("T")
R = TypeVar("R")


class ShardThreads:
    """A pool of ``threads`` threads, of which the caller is the first."""

    def __init__(self, threads: int) -> None:
        self._pool = None
        if threads > 1:
            from ...support.thread_executor import ThreadExecutor  # noqa: PLC0415  # brings logging

            self._pool = ThreadExecutor(threads - 1)

    def run_each(self, task: Callable[[T], R], items: Sequence[T]) -> list[R]:
        """Run the task for all items in parallel, and return the results in order.

        The caller takes the first item. **Errors** the first that a task has raised.
        """
        if self._pool is None or len(items) < 2:
            return [task(item) for item in items]
        others = [self._pool.submit(task, item) for item in items[1:]]
        try:
            first = task(items[0])
        finally:
            for other in others:
                other.exception()  # waits
        return [first, *(x.result() for x in others)]

    def close(self) -> None:
        if self._pool is not None:
            self._pool.shutdown()
            self._pool = None
