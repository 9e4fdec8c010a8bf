"""The threads that run the kernel. Each has its own registers, and all share the values.

They read values and states without a lock, and add batches under one, in the order of the frontier.
A batch that is ready before its turn waits in a buffer while its thread expands the next.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from ctypes import PYFUNCTYPE, c_void_p, cast, pythonapi

from ...support.resources import count_processors
from ...tla.large_stack import request_large_stacks
from ..search.thread_pool import ShardThreads
from .compile.program import WORK
from .kernel import layout as at
from .kernel_calls import KernelRunner
from .kernel_loader import native_function

__all__ = ["ThreadPool"]

USUAL_THREADS = 4
"""More would wait: inserting states, which they do in turn, is about a quarter of the work."""
WORTH_THREADS = 1 << 22
"""Threads are started after this much work."""
PYTHON_WORK = 4 * WORK["python"]
"""Python computes for one thread at a time; with less work for each such call, one is enough."""
FEWEST = 256
"""The states for which a thread is woken."""
SPINS = 10_000

NEW_LOCK = PYFUNCTYPE(c_void_p)(("PyThread_allocate_lock", pythonapi))
FREE_LOCK = PYFUNCTYPE(None, c_void_p)(("PyThread_free_lock", pythonapi))


class ThreadPool:
    """``equip`` gives a thread's registers their buffers, as a share of the given bytes."""

    def __init__(
        self, runner: KernelRunner, threads: int | None, equip: Callable[[memoryview, int], None]
    ) -> None:
        self._runner, self._equip, self._words = runner, equip, runner.heap.words
        self.wanted = min(threads or min(count_processors(), USUAL_THREADS), at.MOST_THREADS)
        self._words[at.THREADS] = 1
        self._team = ShardThreads(1)
        self._locks: list[int] = []

    def start(self) -> None:
        """Set up the wanted threads, or as many as there is address space for."""
        runner, words = self._runner, self._words
        if self._locks or self.wanted == 1:
            return
        words[at.ACQUIRE] = cast(pythonapi.PyThread_acquire_lock, c_void_p).value or 0
        words[at.UNLOCK] = cast(pythonapi.PyThread_release_lock, c_void_p).value or 0
        words[at.SPINS] = SPINS if self.wanted <= count_processors() else 0
        words[at.INTERN_LOCK], words[at.TURN] = self._new_lock(), self._new_lock()
        with suppress(MemoryError):
            for i in range(1, self.wanted):
                own = words[i * at.SLOTS_END :]
                runner.program.initialise_thread(own, runner.heap.room // self.wanted)
                self._equip(own, runner.heap.room // self.wanted)
                runner.threads.append(own)
        self._team = ShardThreads(len(runner.threads))

    def _new_lock(self) -> int:
        if not (lock := NEW_LOCK()):
            raise MemoryError
        self._locks.append(lock)
        return int(lock)

    def is_worth_using(self, states: int) -> bool:
        """Whether more than one thread is worth waking for this many states."""
        runner = self._runner
        if self.wanted == 1 or states < 2 * FEWEST:
            return False
        return runner.total_work_units >= max(WORTH_THREADS, PYTHON_WORK * runner.computed)

    def choose_thread_count(self, states: int) -> int:
        """Start the threads, and return how many of them this many states can keep busy."""
        self.start()
        return min(len(self._runner.threads), states // FEWEST)

    def run(self, task: Callable[[int], object], threads: int) -> None:
        """Call a task with the number of each thread, in parallel.

        **Errors** what the task raises, or what was raised while the kernel called Python.
        """
        with self._runner.deferring_interrupts():
            if threads == 1:
                task(0)
            else:
                self._run_on_several_threads(task, threads)
        self._runner.raise_deferred_exception()

    def _run_on_several_threads(self, task: Callable[[int], object], threads: int) -> None:
        self._copy_registers_to_threads(threads)
        contexts = [copy_context() for _ in range(threads)]  # for the time limit
        stack_bytes = request_large_stacks()[0]
        try:
            self._team.run_each(lambda i: contexts[i].run(task, i), range(threads))
        finally:
            threading.stack_size(stack_bytes)
            self._words[at.THREADS] = 1

    def run_kernel_function_on_threads(self, name: str, threads: int) -> None:
        """Call a function of the kernel on each thread."""
        task, first = native_function(name), self._runner.heap.m
        self.run(lambda i: task(first + i * at.THREAD, 0), threads)

    def _copy_registers_to_threads(self, threads: int) -> None:
        words = self._words
        words[at.THREADS] = threads
        constants = range(at.CONSTANTS, at.CONSTANTS + len(self._runner.program.constants))
        for own in self._runner.threads[1:threads]:
            for shared in (at.COPIED, at.PACKING, constants):
                own[shared.start : shared.stop] = words[shared.start : shared.stop]

    def close(self) -> None:
        """Stop the threads. The kernel can still be called on the first one."""
        self.wanted = 1
        self._team.close()
        while self._locks:
            FREE_LOCK(self._locks.pop())
