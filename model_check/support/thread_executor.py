"""A pool of threads for a search, which may itself run in a thread that outlives the main one.
``ThreadPoolExecutor`` takes no work once the main thread has returned."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Executor, Future
from functools import partial
from queue import SimpleQueue
from threading import Thread
from typing import Any, ParamSpec, TypeVar

__all__ = ["ThreadExecutor"]

P = ParamSpec("P")
T = TypeVar("T")


class ThreadExecutor(Executor):
    """Starts up to ``count`` threads as tasks arrive. Its owner must shut it down."""

    def __init__(self, count: int) -> None:
        self._count, self._threads = count, list[Thread]()
        self._tasks = SimpleQueue[tuple[Future[Any], Callable[[], Any]] | None]()

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        if len(self._threads) < self._count:
            thread = Thread(target=self._serve, daemon=True)
            thread.start()
            self._threads.append(thread)
        future = Future[T]()
        self._tasks.put((future, partial(fn, *args, **kwargs)))
        return future

    def _serve(self) -> None:
        for future, work in iter(self._tasks.get, None):
            if future.set_running_or_notify_cancel():
                try:
                    future.set_result(work())
                except BaseException as error:
                    future.set_exception(error)
            del future, work  # and with them the memory of the arguments

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        for _ in self._threads:
            self._tasks.put(None)
        while wait and self._threads:
            self._threads.pop().join()
