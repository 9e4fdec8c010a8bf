"""The threads of a search, as Python starts and ends them; see :mod:`.kernel.threads`."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from ctypes import PYFUNCTYPE, c_void_p, cast, memmove, pythonapi
from threading import Thread

from ...explore.resources import processors
from .kernel import layout as at
from .kernel.words import invoke
from .library import address, function
from .program import WORK
from .runner import Runner

__all__ = ["Crew"]

USUAL_THREADS = 4
"""More would wait: adding states, which they do in turn, is about a quarter of the work."""
WORTH_THREADS = 1 << 22
PYTHON_WORK = 4 * WORK["python"]
"""Python computes for one thread at a time; with less work for each such call, one is enough."""
FEWEST, MOST = 256, at.LANES
"""The states for which a thread is woken, and those of a batch."""
SPINS = 10_000

NEW_LOCK = PYFUNCTYPE(c_void_p)(("PyThread_allocate_lock", pythonapi))
FREE_LOCK = PYFUNCTYPE(None, c_void_p)(("PyThread_free_lock", pythonapi))


class Crew:
    """``equip`` gives a thread's registers buffers that are a part of so many bytes."""

    def __init__(
        self, runner: Runner, threads: int | None, equip: Callable[[memoryview, int], None]
    ) -> None:
        self.runner, self.equip, self.words = runner, equip, runner.heap.words
        self.wanted = min(threads or min(processors(), USUAL_THREADS), at.MOST_THREADS)
        self.helpers: list[Thread] = []
        self.busy: list[memoryview] = []
        self.locks: list[int] = []

    def lock(self) -> int:
        """A new one, which is held."""
        if not (made := NEW_LOCK()):
            raise MemoryError
        self.locks.append(made)
        invoke(self.words[at.ACQUIRE], made, 0)
        return int(made)

    def hire(self) -> None:
        """As many as are wanted, or as the system gives."""
        runner, words = self.runner, self.words
        if self.locks or self.wanted == 1:
            return
        words[at.ACQUIRE] = cast(pythonapi.PyThread_acquire_lock, c_void_p).value or 0
        words[at.UNLOCK] = cast(pythonapi.PyThread_release_lock, c_void_p).value or 0
        words[at.SPINS] = SPINS if self.wanted <= processors() else 0
        words[at.MAKING], words[at.TURN] = self.lock(), self.lock()
        invoke(words[at.UNLOCK], words[at.MAKING], 0)
        with suppress(MemoryError, RuntimeError):
            for i in range(1, self.wanted):
                own = words[i * at.SLOTS_END :]
                runner.program.equip(own, runner.heap.room // self.wanted)
                self.equip(own, runner.heap.room // self.wanted)
                own[at.START], own[at.TURN], own[at.FINISH] = self.lock(), self.lock(), self.lock()
                own[at.ACQUIRE], own[at.THREADS] = words[at.ACQUIRE], self.wanted
                args = function("serve"), runner.heap.m + i * at.THREAD
                helper = Thread(target=copy_context().run, args=args, daemon=True)
                helper.start()
                self.helpers.append(helper)
                runner.threads.append(own)

    def brief(self, task: int, threads: int) -> None:
        words = self.words
        words[at.TASK], words[at.THREADS], words[at.DOUBT] = task, threads, False
        constants = slice(at.CONSTANTS, at.CONSTANTS + len(self.runner.program.constants))
        copied = slice(at.COPIED.start, at.COPIED.stop)
        packing = slice(at.PACKING.start, at.PACKING.stop)
        for own in self.runner.threads[1:threads]:
            own[packing] = words[packing]
            own[copied], own[constants], own[at.DOUBT] = words[copied], words[constants], False

    def doubts(self, task: str, first: int, end: int, *, alone: bool) -> bool:
        """Do a task for some states; whether an invariant is in doubt."""
        return self.run(task, self.deal(first, end, alone=alone))

    def deal(self, first: int, end: int, *, alone: bool) -> int:
        """Set some states before the threads; for how many they are enough."""
        runner, words = self.runner, self.words
        alone |= runner.work < max(WORTH_THREADS, PYTHON_WORK * runner.computed)
        if not alone:
            self.hire()
        threads = 1 if alone else max(1, min(len(runner.threads), (end - first) // FEWEST))
        batch = min(-((first - end) // threads), MOST)
        words[at.FIRST], words[at.END], words[at.BATCH] = first, end, batch
        words[at.DEALT], words[at.HALTED] = min(first + threads * batch, end), False
        return threads

    def run(self, task: str, threads: int) -> bool:
        """Whether a thread is in DOUBT afterwards."""
        self.busy = self.runner.threads[:threads]
        self.brief(address(task), threads)
        try:
            self.runner.call("together")
        finally:
            self.words[at.THREADS] = 1
        return any(own[at.DOUBT] for own in self.busy)

    def started(self) -> bool:
        """Fill the first thread's buffer with the initial states; whether that could be done."""
        words, threads = self.words, self.runner.threads
        self.hire()
        words[at.BATCH] = FEWEST
        if self.run("start", len(threads)):
            return False
        if sum(own[at.STEPS_USED] for own in threads) > words[at.STEPS_ROOM]:
            return False
        size = 4 * (words[at.RECORD] + at.STEP_HEAD)
        for own in threads[1:]:
            end = words[at.STEPS] + size * words[at.STEPS_USED]
            memmove(end, own[at.STEPS], size * own[at.STEPS_USED])
            words[at.STEPS_USED] += own[at.STEPS_USED]
        return True

    def left(self) -> list[tuple[int, int]]:
        """The ranges of states that ``rush`` has not expanded, in order."""
        ranges = [(own[at.LEFT], own[at.LEFT_END]) for own in self.busy]
        ranges.append((self.words[at.DEALT], self.words[at.END]))
        return sorted((first, end) for first, end in ranges if first < end)

    def dismiss(self) -> None:
        self.brief(0, len(self.helpers) + 1)
        function("together")(self.runner.heap.m)
        self.words[at.THREADS] = 1
        while self.helpers:
            self.helpers.pop().join()
        while self.locks:
            FREE_LOCK(self.locks.pop())
