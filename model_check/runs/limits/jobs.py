"""Run each job in a forked process of its own, and kill the one that overruns its time limit.

The jobs are the models of ``ci`` and of pytest. A job that loops or crashes has
no effect on the others, and none inherits what another has read.
"""

from __future__ import annotations

import faulthandler
import importlib
import os
import select
import shutil
import signal
import sys
import time
import warnings
from collections import deque
from collections.abc import Callable, Generator, Sequence
from contextlib import suppress
from typing import Any, NamedTuple, NoReturn, TypeVar

import msgspec

from ...answers.verdict import ExitCode, worst_exit_code
from ...support.supervision import connect_to_supervisor, tell_supervisor
from ...support.worker_pool import note_several_jobs
from .overrun_text import describe_overrun
from .processes import list_family
from .watch import MOST_POLL_S, Facts, Overrun, Watch, end_when_closed

__all__ = ["Job", "Stopped", "run_supervised_jobs"]

T = TypeVar("T")

CHECKER = __name__.partition(".runs.")[0] + "."


class Job(NamedTuple):
    """``limit_s`` is asked when the job starts, and ``work`` gets its answer. ``setting`` is what
    the user changes to give the job more time."""

    work: Callable[[float | None], Any]
    limit_s: Callable[[], float | None]
    setting: str


class Stopped(NamedTuple):
    """The end of a job that has no result."""

    code: ExitCode
    lines: list[str]
    seconds: float


def run_supervised_jobs(
    jobs: Sequence[Job], processes: int, kind: type[T]
) -> Generator[T | Stopped]:
    """Run ``processes`` jobs at a time, and yield their results in order. A result passes as JSON
    of the type ``kind``. A platform that cannot fork runs them here, without the guarantee."""
    waiting, started = deque(jobs), deque[_JobProcess]()
    try:
        while waiting or started:
            running = [x for x in started if x.end is None]
            if started and started[0].end is not None:
                first = started.popleft()
                is_stopped = isinstance(first.end, Stopped)
                yield first.end if is_stopped else msgspec.convert(first.end, kind)
            elif waiting and len(running) < processes and (new := _start(waiting[0], processes)):
                waiting.popleft()
                started.append(new)
            elif running:
                select.select([x.news for x in running], [], [], MOST_POLL_S)
                for one in running:
                    one.poll()
            else:
                job = waiting.popleft()
                yield job.work(job.limit_s())
    finally:
        for one in started:
            one.abandon()


def _start(job: Job, processes: int) -> _JobProcess | None:
    if not hasattr(os, "fork") or sys.platform == "emscripten":
        return None
    sys.stdout.flush()
    sys.stderr.flush()
    limit_s = job.limit_s()
    news, stacks, lifeline = os.pipe(), os.pipe(), os.pipe()
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
    try:
        with warnings.catch_warnings(action="ignore"):  # of the threads of pytest-xdist
            child = os.fork()
        if child == 0:
            os.close(lifeline[1])
            end_when_closed(lifeline[0], os.getpid())
            signal.signal(signal.SIGINT, lambda *_: None)  # the parent ends the job
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)
            faulthandler.register(signal.SIGUSR1, stacks[1])
            connect_to_supervisor(news[1])
            if processes > 1:
                note_several_jobs()
            _work_and_exit(job, limit_s)
    except OSError as error:
        print(f"warning: the limits may be exceeded: {error.strerror}", file=sys.stderr)
        for end in (news[0], stacks[0], lifeline[1]):
            os.close(end)
        return None
    finally:
        for end in (news[1], stacks[1], lifeline[0]):
            os.close(end)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
    return _JobProcess(job, child, Facts(limit_s, None), (news[0], stacks[0], lifeline[1]))


def _work_and_exit(job: Job, limit_s: float | None) -> NoReturn:
    try:
        try:
            answer = job.work(limit_s)
        except BaseException as error:
            from ...answers.failures import describe_failure  # noqa: PLC0415  # only after an error

            code, text = describe_failure(error)
            tell_supervisor(conclusion=(code, text.splitlines()))
        else:
            tell_supervisor(
                answer=answer, modules=[x for x in sys.modules if x.startswith(CHECKER)]
            )
        sys.stdout.flush()
        sys.stderr.flush()
    finally:
        os._exit(0)


class _JobProcess(Watch):
    """It stays in its parent's process group, which gets the signals of the terminal."""

    stack_signal = "SIGUSR1"

    def __init__(self, job: Job, child: int, facts: Facts, pipes: tuple[int, int, int]) -> None:
        super().__init__(child, facts, pipes[0], pipes[1])
        self._job, self._pipes = job, pipes
        self.end: Any = None

    def signal_group(self, number: int) -> None:
        for process in list_family(self.child):
            with suppress(ProcessLookupError, PermissionError):
                os.kill(process, number)

    def poll(self) -> None:
        folders, failures = len(self.facts.folders), len(self.facts.failures)
        if self.receive(0):  # the command's own limit may end this job first
            facts = self.facts
            tell_supervisor(subject=facts.subject, progress=facts.progress, is_proof=facts.is_proof)
        if new := self.facts.folders[folders:]:
            tell_supervisor(folders=new)
        if found := self.facts.failures[failures:]:
            tell_supervisor(failures=found)
        seconds = time.monotonic() - self.start_s
        try:
            ended, status = os.waitpid(self.child, os.WNOHANG)
        except ChildProcessError:  # SIGCHLD is ignored
            ended, status = self.child, 0
        if ended:
            while self.receive(0):
                pass
            code, lines = self.facts.conclusion or (ExitCode.INTERNAL, _describe_crash(status))
            self._finish(Stopped(ExitCode(code), lines, seconds))
        elif self.is_late():
            overrun = Overrun(False, seconds, self.kill())
            lines = list(describe_overrun(self.facts, overrun, self._job.setting))
            self._finish(Stopped(ExitCode.LIMIT, lines, seconds))

    def abandon(self) -> None:
        if self.end is None:
            self.signal_group(signal.SIGKILL)
            with suppress(ChildProcessError):
                os.waitpid(self.child, 0)
            self._finish(Stopped(ExitCode.INTERRUPTED, [], 0.0))
        for _, text in self.facts.failures:  # nobody asks for its result any more
            print(text, file=sys.stderr)

    def _finish(self, otherwise: Stopped) -> None:
        if failures := self.facts.failures:
            code = worst_exit_code([otherwise.code, *(ExitCode(x) for x, _ in failures)])
            lines = [line for _, text in failures for line in text.splitlines()]
            otherwise = Stopped(code, [*lines, *otherwise.lines], otherwise.seconds)
        tell_supervisor(subject="", progress="", is_proof=False)
        self.end = otherwise if self.facts.answer is None else self.facts.answer
        for end in self._pipes:
            os.close(end)
        for folder in self.facts.folders:
            shutil.rmtree(folder, ignore_errors=True)
        for name in self.facts.modules:  # or every job would load the engines again
            with suppress(ImportError):
                importlib.import_module(name)


def _describe_crash(status: int) -> list[str]:
    code = os.waitstatus_to_exitcode(status)
    how = f"by the signal {-code}" if code < 0 else f"with the exit code {code}"
    return [
        f"error: its process ended {how}, without a result",
        "  if it ran out of memory, try --jobs 1",
    ]
