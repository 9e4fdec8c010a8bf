"""An executor for occasional long tasks, such as writing a snapshot.

``ThreadPoolExecutor`` takes no work once the main thread has returned, although other threads may
run a server for as long as they like (``_python_exit`` in ``concurrent/futures/thread.py``).
"""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Executor, Future
from threading import Thread
from typing import ParamSpec, TypeVar

__all__ = ["SerialExecutor"]

P = ParamSpec("P")
T = TypeVar("T")


class SerialExecutor(Executor):
    """Runs the tasks of one caller in order, each on a thread that Python awaits at its exit."""

    def __init__(self) -> None:
        self._last: Thread | None = None
        self._is_cancelled = False

    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        future, previous = Future[T](), self._last

        def run() -> None:
            if previous is not None:
                previous.join()
            if self._is_cancelled:
                future.cancel()
            if future.set_running_or_notify_cancel():
                try:
                    future.set_result(fn(*args, **kwargs))
                except BaseException as error:
                    future.set_exception(error)

        thread = Thread(target=run, name="background", daemon=False)
        try:
            thread.start()
        except RuntimeError:  # the system has no more threads
            run()
        else:
            self._last = thread
        return future

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        self._is_cancelled = cancel_futures
        if wait and self._last is not None:
            self._last.join()
