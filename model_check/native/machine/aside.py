"""The compiler on another processor, in a copy of this process.

The copy loads LLVM and translates functions while the program is still being written. Better code
is made in a copy of the copy while the search runs, and given up if the search ends first. Threads
would not do: translating is Python, llvmlite has one lock, and LLVM cannot be stopped.

Nothing depends on the copy. Whatever it fails to deliver is compiled by the process itself, which
then also meets the error, if there is one.
"""

from __future__ import annotations

import ctypes
import gc
import marshal
import mmap
import os
import signal
import struct
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any

from . import objects
from .compiler import Order, assembly_of, object_of
from .linking import processor
from .objects import Tier

__all__ = ["ASIDE", "Aside"]

LARGEST_BYTES = 100 << 20
"""A larger process is not copied: each page that it then writes would be there twice."""

NUMBER = struct.Struct("q")
PR_SET_PDEATHSIG = 1  # of linux/prctl.h


def worth_a_copy() -> bool:
    """Whether a processor is to spare, and this process is small and has one thread only."""
    if sys.platform != "linux" or len(os.sched_getaffinity(0)) < 2 or not processor():
        return False
    if signal.getsignal(signal.SIGPIPE) != signal.SIG_IGN:  # a copy that fails would end this too
        return False
    pages = int(Path("/proc/self/statm").read_bytes().split()[1])
    return pages * mmap.PAGESIZE < LARGEST_BYTES and len(os.listdir("/proc/self/task")) == 1


class Aside:
    """One copy at most, for the first search that compiles. A process that runs many searches is
    better off with LLVM and its translations at hand."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._owner = 0  # the process that may make a copy, or use it
        self._copy = 0
        self._tried = False
        self._orders = self._answers = self._shelf = -1
        self._ticket = 0

    @contextmanager
    def allowed(self) -> Iterator[None]:
        """There may be a copy in here, and there is none afterwards."""
        self._owner = os.getpid()
        try:
            yield
        except BaseException:
            self.close(at_once=True)
            raise
        self.close()

    def prepare(self) -> bool:
        """Something will be compiled; whether there is a copy to do it."""
        if self._owner != os.getpid():
            return False
        if not self._tried:
            self._tried = True
            with suppress(OSError, AttributeError):  # no /proc, no memfd, too many processes
                if worth_a_copy():
                    self._start()
        return bool(self._copy)

    def _start(self) -> None:
        with ExitStack() as theirs, ExitStack() as ours, _signals_blocked():
            orders, self._orders = os.pipe()
            theirs.callback(os.close, orders)
            ours.callback(os.close, self._orders)
            self._answers, answers = os.pipe()
            theirs.callback(os.close, answers)
            ours.callback(os.close, self._answers)
            self._shelf = os.memfd_create("ballotproof")
            ours.callback(os.close, self._shelf)
            every, here = os.sched_getaffinity(0), {ctypes.CDLL(None).sched_getcpu()}
            self._copy = _copy(partial(_serve, orders, answers, self._shelf, here, every))
            ours.pop_all()
            _place(self._copy, every - here)

    def foresee(self, text: str) -> None:
        """These functions are likely to be part of the next program."""
        self._tell("foresee", text)

    def compiled(self, order: Order) -> bytes:
        """The object file, by the copy if there is one. **Errors** Unsupported."""
        code: bytes | None = None
        if self.prepare():
            with self._lock:
                try:
                    if self._tell("compile", *order[:3], order.tier.value):
                        code = _received(self._answers)
                finally:
                    if code is None:
                        self.close(at_once=True)
        return code or object_of(order)

    def begin(self, order: Order) -> int | None:
        """Compile meanwhile, in the place of what was begun before; a ticket, if that can be."""
        if not self.prepare():
            return None
        with self._lock:
            self._ticket += 1
            told = self._tell("begin", *order[:3], order.tier.value, self._ticket)
            return self._ticket if told else None

    def finished(self, ticket: int) -> bytes | None:
        """The object file for a ticket, once it is there."""
        if self.prepare():
            with self._lock:
                if self._copy and ticket == self._ticket:
                    if os.pread(self._shelf, NUMBER.size, 0) == NUMBER.pack(ticket):
                        return os.pread(self._shelf, os.fstat(self._shelf).st_size, NUMBER.size)
        return None

    def _tell(self, *message: Any) -> bool:
        if not self.prepare():
            return False
        with self._lock:
            try:
                _send(self._orders, message)
            except OSError:
                self.close(at_once=True)
            return bool(self._copy)

    def close(self, *, at_once: bool = False) -> None:
        """End the copy. Unless that is to be ``at_once``, it ends its own copy first."""
        if self._copy and self._owner == os.getpid():
            if at_once:  # without the lock: another thread may be waiting for an answer
                self._kill()
            with self._lock, _signals_blocked():
                if self._copy:
                    with suppress(OSError):
                        if not at_once:
                            _send(self._orders, None)
                    with suppress(ChildProcessError):  # SIGCHLD is ignored
                        os.waitpid(self._copy, 0)
                    for file in (self._orders, self._answers, self._shelf):
                        os.close(file)
                    self._copy, self._orders = 0, -1
        self._owner = 0

    def _kill(self) -> None:
        if copy := self._copy:
            with suppress(ProcessLookupError):
                os.kill(copy, signal.SIGKILL)


ASIDE = Aside()


def _send(file: int, message: Any) -> None:
    data = marshal.dumps(message)
    left = memoryview(NUMBER.pack(len(data)) + data)
    while left:
        left = left[os.write(file, left) :]


def _received(file: int) -> Any:
    """The next message; None if the other side has ended."""

    def read(size: int) -> bytearray:
        data = bytearray()
        while len(data) < size:
            if not (more := os.read(file, size - len(data))):
                raise EOFError
            data += more
        return data

    try:
        return marshal.loads(read(*NUMBER.unpack(read(NUMBER.size))))
    except EOFError:
        return None


@contextmanager
def _signals_blocked() -> Iterator[None]:
    """In a copy they stay so: Ctrl-C and all handlers are for the process that asked."""
    before = signal.pthread_sigmask(signal.SIG_BLOCK, signal.Signals)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, before)


# -------------------------------------------------------------------------------- in the copies
def _copy(work: Callable[[], None]) -> int:
    """A process that does nothing else, and ends with this one at the latest."""
    parent = os.getpid()
    if pid := os.fork():
        return pid
    try:
        gc.freeze()  # what it has inherited is not for it to clean up
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, ctypes.c_ulong(signal.SIGKILL))
        if os.getppid() == parent:
            work()
    finally:
        os._exit(0)


def _serve(orders: int, answers: int, shelf: int, here: set[int], every: set[int]) -> None:
    """It keeps away from the processor of its parent, ``here``, until that waits for it."""
    nothing = os.open(os.devnull, os.O_RDWR)
    for file in {*map(int, os.listdir("/proc/self/fd"))} - {orders, answers, shelf}:
        os.dup2(nothing, file)  # so that no lock, pipe or socket stays open here
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    from .emit import foresee  # noqa: PLC0415  # loads LLVM

    objects.target_machine()
    worker = 0
    while message := _received(orders):
        kind, *given = message
        if kind == "foresee":
            foresee(*given)
            continue
        order = Order(given[0], given[1], given[2], Tier(given[3]))
        if kind == "compile":
            _place(0, here, every)
            here = every
            _send(answers, object_of(order))
        else:
            _end(worker)
            worker = _copy(partial(_shelve, assembly_of(order), order.tier, given[4], shelf))
            _place(worker, every)
    _end(worker)


def _shelve(assembly: str, tier: Tier, ticket: int, shelf: int) -> None:
    """The ticket is written last, and says that the code behind it is whole."""
    code = objects.object_code(assembly, tier)
    os.ftruncate(shelf, 0)
    if os.pwrite(shelf, code, NUMBER.size) == len(code):
        os.pwrite(shelf, NUMBER.pack(ticket), 0)


def _place(pid: int, *processors: set[int]) -> None:
    """Let a process run on these, then on those. Linux would wake the reader of a pipe on the
    processor of its writer, which it expects to sleep."""
    for some in processors:
        with suppress(OSError):
            os.sched_setaffinity(pid, some)


def _end(pid: int) -> None:
    if pid:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)
