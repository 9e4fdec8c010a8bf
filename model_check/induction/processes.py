"""Copies of this process that work beside it, and end with it.

A copy starts from all that has been computed. When the process that asked is killed, its copies
would go on, or wait for work for ever: each looks now and then whether it still has a parent.
Ctrl-C reaches copies too. They pay no heed to it, and the process that asked ends them.
"""

from __future__ import annotations

import multiprocessing
import os
import signal
import time
from collections.abc import Callable, Generator, Iterator, Sequence
from concurrent.futures import Future, ProcessPoolExecutor, as_completed
from contextlib import contextmanager
from threading import Thread
from types import FrameType, TracebackType
from typing import Any, ParamSpec, TypeVar

from ..explore.resources import processors

__all__ = ["begun", "can_copy", "copies", "side_by_side"]

P = ParamSpec("P")
T = TypeVar("T")

LOOK_S = 1.0


def can_copy() -> bool:
    """Whether the system can make copies of a process."""
    return "fork" in multiprocessing.get_all_start_methods()


def copies(number: int, *, patient: bool = False) -> ProcessPoolExecutor:
    """So many copies of this process, as they are first needed; requires :func:`can_copy`.

    When the work is interrupted or given up, they are ended at once; if ``patient``, they are
    waited for, as they clean up after themselves.
    """
    context = multiprocessing.get_context("fork")
    kind = _Patient if patient else _Copies
    return kind(number, mp_context=context, initializer=_end_with, initargs=(os.getpid(),))


class _Patient(ProcessPoolExecutor):
    def submit(self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> Future[T]:
        """Copies are made here, and Ctrl-C has to wait until they know to pay it no heed."""
        before = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
        try:
            return super().submit(fn, *args, **kwargs)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)


class _Copies(_Patient):
    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> bool | None:
        if kind is not None and issubclass(kind, KeyboardInterrupt | GeneratorExit):
            # In this order: what waits has to be dropped before the pool finds its copies dead.
            working = list(self._processes.values())
            self.shutdown(wait=False, cancel_futures=True)
            for process in working:
                process.kill()
        return super().__exit__(kind, error, traceback)


def _end_with(parent: int) -> None:
    # No SIG_IGN: programs that a copy starts would inherit it.
    signal.signal(signal.SIGINT, _pass_over)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGINT})
    Thread(target=_watch, args=(parent,), daemon=True).start()


def _pass_over(signal_number: int, frame: FrameType | None) -> None:
    """Ctrl-C is for the process that asked."""


def _watch(parent: int) -> None:
    while os.getppid() == parent:
        time.sleep(LOOK_S)
    os._exit(1)


def side_by_side(
    tasks: Sequence[Callable[[], T]], jobs: int, *, in_order: bool = True
) -> Iterator[T]:
    """The results of tasks, in their order or as they are done. ``jobs`` of them run at a time; 0
    means one for each processor. Tasks may hold anything; results are plain data, since they pass
    from one process to another."""
    jobs = min(jobs or processors(), len(tasks))
    if jobs < 2 or not can_copy():
        yield from (task() for task in tasks)
        return
    with begun(tasks, jobs) as waiting:
        yield from (done.result() for done in (waiting if in_order else as_completed(waiting)))


@contextmanager
def begun(
    tasks: Sequence[Callable[[], T]], jobs: int, *, patient: bool = False
) -> Generator[list[Future[T]]]:
    """The tasks, handed to so many :func:`copies`. After an error no further one is begun."""
    _tasks[:] = tasks
    with copies(jobs, patient=patient) as pool:
        waiting = [pool.submit(_run, number) for number in range(len(tasks))]
        try:
            yield waiting
        except Exception:
            pool.shutdown(cancel_futures=True)
            raise


_tasks: list[Callable[[], Any]] = []
"""What the copies start from."""


def _run(number: int) -> Any:
    return _tasks[number]()
