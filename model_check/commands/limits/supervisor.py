"""Run a command in a forked process, and kill it with its workers if it overruns a limit.

A search or a solver watches the limits itself, so that it can spill to disk or report its counts.
But no process can stop its own loop in C, or a handler that catches every exception. So the
guarantee is here, and it does not depend on what is running.
"""

from __future__ import annotations

import faulthandler
import math
import os
import select
import signal
import sys
import time
from contextlib import suppress
from types import FrameType
from typing import Any, NamedTuple

import msgspec

from ...support.supervision import connect_to_supervisor
from ...support.user_code import Call
from .processes import list_family, measure_memory, read_stack_and_kill

__all__ = ["Facts", "Overrun", "fork_and_supervise"]

GRACE_S, MOST_GRACE_S = 1.3, 2.2
"""A command that watches the time has reported within a second after it. On a busy machine it also
gets the time that it waits for a processor."""
TOLERANCE = 1.07
"""A command that watches the memory notices the limit only once it has passed it."""
GROWTH_BYTES_PER_S = 8e9
"""No process grows faster, so far below the limit it is measured less often."""
SAVED_BYTES_PER_S = 5e6
"""A search with a checkpoint gets the time to write all its memory to a disk this slow."""
LEAST_POLL_S, MOST_POLL_S = 0.002, 0.05
MOST_STACKS = 4


class Facts(msgspec.Struct):
    """The limits of a command, and what it has told its supervisor."""

    time_s: float | None
    memory_bytes: int | None
    counts_workers: bool = True
    """False for a Ray cluster, which has its own limits."""
    subject: str = ""
    phase: str = ""
    progress: str = ""
    results: list[tuple[int, str, Any, str]] = []
    draft: tuple[int, str, Any, str] | None = None
    """A result whose report is not ready."""
    conclusion: tuple[int, list[str]] | None = None
    """The exit code and the verdict, once only the rest of the report is missing."""
    unfinished: list[Any] = []
    """The JSON entries that stand for the models without a result."""
    folders: list[str] = []
    """Temporary folders, which a killed command leaves behind."""
    document: dict[str, Any] = {}
    """The JSON document so far, if its results are no list of entries."""
    has_checkpoint: bool = False
    """Whether the time limit waits for a checkpoint to be saved."""
    exit_code: int | None = None
    """Set once the command has printed all."""


class Overrun(NamedTuple):
    """A command was killed. ``stacks`` has the calls of each process, the workers first."""

    is_memory: bool
    seconds: float
    stacks: list[list[Call]]


def fork_and_supervise(facts: Facts) -> Overrun | None:
    """Return None in the process that must do the work. The supervisor exits as that one does, or
    returns after it has killed it."""
    sys.stdout.flush()
    sys.stderr.flush()
    news, stacks, lifeline = os.pipe(), os.pipe(), os.pipe()
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)  # if it is ignored, the exit code is lost
    forwarded = signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT, signal.SIGTSTP
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, forwarded)
    try:
        try:
            child = os.fork()
        except OSError as error:
            print(f"warning: the limits may be exceeded: {error.strerror}", file=sys.stderr)
            return None
        if child == 0:
            for end in (news[0], stacks[0], lifeline[1]):
                os.close(end)
            _become_supervised(news[1], stacks[1], lifeline[0])
            return None
        os.close(news[1])
        os.read(news[0], 1)  # its process group exists
        supervisor = _Supervisor(child, facts, news[0], stacks[0])
        handlers = {x: signal.signal(x, supervisor.forward) for x in forwarded}
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
    overrun = supervisor.watch()
    for number, handler in handlers.items():
        signal.signal(number, handler)
    return overrun


def _become_supervised(news: int, stacks: int, lifeline: int) -> None:
    """In a group of its own, the command gets each signal once, from the supervisor."""
    import fcntl  # noqa: PLC0415  # only on Unix

    if any(map(os.isatty, (0, 1, 2))):
        os.setsid()  # a second group of the terminal's session could not use it
    else:
        os.setpgid(0, 0)
    # If the supervisor is killed, the pipe closes, and SIGIO ends the group. macOS ignores it.
    with suppress(OSError):
        if sys.platform != "linux":
            signal.signal(signal.SIGIO, lambda *_: os.killpg(0, signal.SIGKILL))
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, -os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)
    faulthandler.register(signal.SIGUSR2, stacks, chain=True)
    connect_to_supervisor(news)
    os.write(news, b"\0")


class _Supervisor:
    def __init__(self, child: int, facts: Facts, news: int, stacks: int) -> None:
        self.child, self.facts, self.news, self.stacks = child, facts, news, stacks
        self.start_s = self.resumed_s = time.monotonic()
        self.waited_s: float | None = None
        self.unread = b""
        os.set_blocking(stacks, False)

    def signal_group(self, number: int) -> None:
        with suppress(ProcessLookupError, PermissionError):  # the latter of zombies, on macOS
            os.killpg(self.child, number)

    def forward(self, number: int, frame: FrameType | None) -> None:
        if number != signal.SIGTSTP:
            self.signal_group(number)
            return
        self.signal_group(signal.SIGSTOP)
        os.kill(os.getpid(), signal.SIGSTOP)
        self.resumed_s = time.monotonic()
        self.signal_group(signal.SIGCONT)

    def watch(self) -> Overrun:
        while True:
            ended, status = os.waitpid(self.child, os.WNOHANG)
            if ended:
                _exit_likewise(os.waitstatus_to_exitcode(status))
            room = self.measure_room()
            if room < 0 or self.is_late():
                return Overrun(room < 0, time.monotonic() - self.start_s, self.kill())
            self.receive(min(max(room / GROWTH_BYTES_PER_S, LEAST_POLL_S), MOST_POLL_S))

    def measure_room(self) -> float:
        if self.facts.memory_bytes is None:
            return math.inf
        limit = int(self.facts.memory_bytes * TOLERANCE)
        family = list_family(self.child) if self.facts.counts_workers else [self.child]
        return limit - measure_memory(family, limit)

    def is_late(self) -> bool:
        if self.facts.time_s is None:
            return False
        late_s = time.monotonic() - max(self.start_s + self.facts.time_s, self.resumed_s)
        if late_s > 0 and self.facts.has_checkpoint:
            late_s -= measure_memory([self.child], 0) / SAVED_BYTES_PER_S
        if late_s < 0:
            return False
        if not select.select([], [1], [], 0)[1]:  # a pager has not read the report yet
            self.resumed_s = time.monotonic()
            return False
        waited_s = _read_time_in_run_queue_s(self.child)
        if self.waited_s is None:
            self.waited_s = waited_s
        return late_s > min(GRACE_S + waited_s - self.waited_s, MOST_GRACE_S)

    def receive(self, seconds: float) -> bool:
        """Wait for facts, and return whether some have come."""
        if not select.select([self.news], [], [], seconds)[0]:
            return False
        if not (data := os.read(self.news, 1 << 20)):
            time.sleep(LEAST_POLL_S)  # it is exiting
            return False
        *messages, self.unread = (self.unread + data).split(b"\0")
        for message in messages:
            with suppress(msgspec.DecodeError):
                for name, value in msgspec.json.decode(message).items():
                    if name in ("results", "folders"):
                        getattr(self.facts, name).extend(value)
                    else:
                        setattr(self.facts, name, value)
        return True

    def kill(self) -> list[list[Call]]:
        self.signal_group(signal.SIGSTOP)
        workers = list_family(self.child)[1:]
        asked = [*workers[: MOST_STACKS - 1], self.child]
        stacks = [read_stack_and_kill(x, self.stacks) for x in asked]
        self.signal_group(signal.SIGKILL)
        for worker in workers:  # one may have left the group
            with suppress(OSError):
                os.kill(worker, signal.SIGKILL)
        os.waitpid(self.child, 0)
        while self.receive(0):
            pass
        return stacks


def _read_time_in_run_queue_s(process: int) -> float:
    try:
        with open(f"/proc/{process}/schedstat", "rb") as file:
            return int(file.read().split()[1]) / 1e9
    except (OSError, IndexError):  # only Linux tells
        return 0.0


def _exit_likewise(code: int) -> None:
    if code < 0:
        if -code != signal.SIGKILL:
            signal.signal(-code, signal.SIG_DFL)
        os.kill(os.getpid(), -code)
    os._exit(code if code >= 0 else 128 - code)
