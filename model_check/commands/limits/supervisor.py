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
from types import FrameType

from ...runs.limits.processes import list_family, measure_memory
from ...runs.limits.watch import LEAST_POLL_S, MOST_POLL_S, Facts, Overrun, Watch, end_when_closed
from ...support.supervision import connect_to_supervisor

__all__ = ["Facts", "Overrun", "fork_and_supervise"]

TOLERANCE = 1.07
"""A command that watches the memory notices the limit only once it has passed it."""
GROWTH_BYTES_PER_S = 8e9
"""No process grows faster, so far below the limit it is measured less often."""
INTERRUPT_S = 0.3
"""Ctrl-C is a time limit that ends so much later. With the grace, that is below two seconds."""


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
    if any(map(os.isatty, (0, 1, 2))):
        os.setsid()  # a second group of the terminal's session could not use it
    else:
        os.setpgid(0, 0)
    end_when_closed(lifeline, -os.getpid())
    faulthandler.register(signal.SIGUSR2, stacks, chain=True)
    connect_to_supervisor(news)
    os.write(news, b"\0")


class _Supervisor(Watch):
    def forward(self, number: int, frame: FrameType | None) -> None:
        if number == signal.SIGINT:
            self.interrupt_due_s = min(self.interrupt_due_s, time.monotonic() + INTERRUPT_S)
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
                seconds = time.monotonic() - self.start_s
                return Overrun(room < 0, seconds, self.kill(), self.interrupt_due_s < math.inf)
            self.receive(min(max(room / GROWTH_BYTES_PER_S, LEAST_POLL_S), MOST_POLL_S))

    def measure_room(self) -> float:
        if self.facts.memory_bytes is None:
            return math.inf
        limit = int(self.facts.memory_bytes * TOLERANCE)
        family = list_family(self.child) if self.facts.counts_workers else [self.child]
        return limit - measure_memory(family, limit)

    def is_waiting_for_reader(self) -> bool:
        """Whether a pager has not read the report yet. What the user's code prints is no report."""
        return self.facts.is_reporting and not select.select([], [1], [], 0)[1]


def _exit_likewise(code: int) -> None:
    if code < 0:
        if -code != signal.SIGKILL:
            signal.signal(-code, signal.SIG_DFL)
        os.kill(os.getpid(), -code)
    os._exit(code if code >= 0 else 128 - code)
