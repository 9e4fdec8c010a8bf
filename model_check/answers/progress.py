"""Progress reports of a long search: a changing line on a terminal, periodic lines elsewhere.

They go to stderr, so that stdout has only the result.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager, suppress
from threading import Event, Thread
from typing import TextIO

from ..explore.search import SearchProgress
from ..support.stage_status import share_of_command
from ..support.supervision import is_supervised, tell_supervisor
from .terminal import fit_to_terminal

__all__ = ["Progress", "estimate_remaining_states", "format_duration"]

EVERY_S = 0.5
TELL_S = 0.05
"""How often the supervisor of the limits learns the progress."""
EVERY_IN_CI_S = 30.0
STILL_GROWING = 1.1
NO_END_IN_SIGHT = 0.95
MORE_LEVELS = 10_000
"""An estimate looks at most this many levels ahead."""


class Progress:
    """Reports on one check after another. Nothing is written when ``quiet``.

    On a terminal the line is rewritten twice a second and removed at the end; elsewhere, as in
    continuous integration, a line is written every thirty seconds.
    """

    def __init__(
        self,
        stream: TextIO,
        *,
        quiet: bool = False,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._stream = stream
        self._terminal = stream.isatty()
        self._quiet = quiet
        self._clock = clock
        self._every_s = EVERY_S if self._terminal else EVERY_IN_CI_S
        self._last_s = self._told_s = 0.0
        self._phase = self._waiting = ""
        self._shown = False
        self._answer = ""  # what is known so far
        self._has_answer_line = False
        self._warned: tuple[str, ...] = ()  # the last warning of unbounded growth
        self._has_notified = False

    def start_phase(self, name: str) -> None:
        """Start a new phase, which a terminal shows at once."""
        self._phase, self._has_notified = name, False
        tell_supervisor(subject=name, progress="")
        self._last_s = self._clock()
        if self._terminal and not self._quiet:
            self._write_status_line(name, "reading the specification")

    def report(self, so_far: SearchProgress) -> None:
        """Write the progress if it is due. Call this often."""
        if so_far.waiting != self._waiting:  # the next change may not come within the limits
            self._waiting, self._told_s = so_far.waiting, 0.0
        if so_far.growing and not self._quiet and so_far.growing != self._warned:
            self._warned = so_far.growing
            self.clear()
            self._stream.write(
                "\n  ".join(["note: " + so_far.growing[0], *so_far.growing[1:]]) + "\n"
            )
        if so_far.notice and not (self._quiet or self._has_notified):
            self._has_notified = True
            self.clear()
            print(so_far.notice, file=self._stream, flush=True)
        self.report_lazy_text_if_due(lambda: format_progress(so_far))

    def report_lazy_text_if_due(self, figures: Callable[[], str]) -> None:
        """Like :meth:`report`, with a text that ``figures`` computes only when it is due."""
        now = self._clock()
        if now - self._told_s > TELL_S and is_supervised():
            self._told_s = now
            tell_supervisor(progress=figures())
        if self._quiet or now - self._last_s < self._every_s:
            return
        self._last_s = now
        self._write_status_line(self._phase, figures())

    def show_answer(self, text: str) -> None:
        """Show what is known so far above the status line, until the report replaces both."""
        self._answer = text
        if self._terminal and not self._quiet:
            self._write_status_line(self._phase, "")

    def print_notes(self, lines: Sequence[str]) -> None:
        """Write lines that stay."""
        if not self._quiet:
            self.clear()
            print(fit_to_terminal("\n".join(lines), self._stream), file=self._stream, flush=True)

    @contextmanager
    def during(self, work: str) -> Generator[None]:
        """Show the elapsed time of work that does not report by itself, and that does not fork."""
        done, start_s = Event(), self._clock()

        def report_until_done() -> None:
            while not done.wait(EVERY_S):
                self.report_lazy_text_if_due(
                    lambda: f"{work}, {format_duration(self._clock() - start_s)}"
                )

        tell_supervisor(phase=work)
        reporter = Thread(target=report_until_done, daemon=True)
        if not self._quiet:
            with suppress(RuntimeError):  # no thread can be started
                reporter.start()
        try:
            yield
        finally:
            done.set()
            tell_supervisor(phase="")
            if reporter.is_alive():
                reporter.join()
            self.clear()

    def clear(self) -> None:
        """Remove the line from the terminal, before something else is written."""
        if self._shown and self._terminal:
            self._stream.write("\r\x1b[K" + "\x1b[A\x1b[K" * self._has_answer_line)
            self._stream.flush()
        self._shown = self._has_answer_line = False

    def _write_status_line(self, phase: str, figures: str) -> None:
        total = "" if (share := share_of_command()) is None else f"[{share:3.0%}] "
        if self._terminal:
            import shutil  # noqa: PLC0415  # only on a terminal

            width = shutil.get_terminal_size().columns - 1 - len(total)
            if self._answer:
                self.clear()
                self._stream.write(f"\r\x1b[K{self._answer[:width]}\n")
                self._has_answer_line = True
            # A long name is cut at the front, since its end distinguishes models.
            room = max(12, width - len(figures) - 2)
            name = phase if len(phase) <= room else "…" + phase[-room + 1 :]
            self._stream.write("\r\x1b[K" + total + f"{name}: {figures}"[:width])
        else:
            self._stream.write(
                f"{total}{phase}: {figures}{'; ' * bool(self._answer)}{self._answer}\n"
            )
        self._stream.flush()
        self._shown = True


def format_progress(so_far: SearchProgress) -> str:
    """Format the counts, the speed and the estimated time left as one line."""
    if so_far.waiting:
        return so_far.waiting
    rate = so_far.states / so_far.seconds if so_far.seconds > 0 else 0.0
    said = [f"{so_far.states:,} states", f"{so_far.transitions:,} transitions"]
    if so_far.walks:
        rate = so_far.transitions / so_far.seconds if so_far.seconds > 0 else 0.0
        said += [f"{rate:,.0f} steps/s", f"{so_far.walks:,} walks"]
    else:
        said.append(f"{rate:,.0f} states/s")
    if so_far.levels and not so_far.walks:
        said += [f"depth {len(so_far.levels)}", f"frontier {so_far.frontier:,}"]
    said.append(format_duration(so_far.seconds))
    if so_far.levels:
        said.append(f"left: {format_time_left(so_far)}")
    return ", ".join(said)


def format_time_left(so_far: SearchProgress) -> str:
    """Format the time left as a range, or "unknown" while the frontier grows."""
    states = estimate_remaining_states(so_far.levels, so_far.frontier)
    expanded = so_far.states - so_far.frontier
    if states is None or expanded <= 0 or so_far.seconds <= 0:
        return "unknown"
    low, high = (format_duration(n * so_far.seconds / expanded) for n in states)
    return low if low == high else f"{low} to {high}"


def estimate_remaining_states(levels: Sequence[int], frontier: int) -> tuple[int, int] | None:
    """Estimate a range for the number of states still to be expanded, in the frontier and in later
    levels. None while the levels still grow, or if there are too few.

    Level sizes roughly follow a bell curve: from one level to the next they change by a factor
    ``r``, and ``r`` itself changes by a factor ``c`` below 1. The low estimate continues both as
    over the last levels, and the high one lets ``r`` fall half as fast. Estimates begin just before
    the peak.
    """
    sizes = [float(size) for size in levels[-6:]]
    if len(sizes) < 6 or frontier < len(levels) / 10:  # deep and thin: no bell
        return None
    # The last level is still being filled while the one before it is being expanded.
    unexpanded = frontier - sizes[-1]
    done = 1 - unexpanded / sizes[-2]
    if done >= 0.2:
        sizes[-1] /= done
        waiting = unexpanded + sizes[-1]
    else:
        sizes.pop()
        waiting = unexpanded
    r = sizes[-1] / sizes[-2]
    c = min(1.0, (r * sizes[-5] / sizes[-4]) ** (1 / 3))
    if r > STILL_GROWING or (r >= 1 and c > NO_END_IN_SIGHT):
        return None
    low, high = (
        waiting + _estimate_total_of_shrinking_levels(sizes[-1], r, pace)
        for pace in (c, math.sqrt(c))
    )
    return round(low), round(high)


def _estimate_total_of_shrinking_levels(size: float, r: float, c: float) -> float:
    """Sum the sizes after ``size``; each is ``r`` times the last, and ``r`` shrinks by ``c``."""
    total = 0.0
    for _ in range(MORE_LEVELS):
        r *= c
        size *= r
        total += size
        if size < 0.5:
            break
    return total


def format_duration(seconds: float) -> str:
    """Format a duration: ``0.4 s``, ``12 s``, ``3 min 20 s``, ``2 h 5 min``.

    >>> [format_duration(s) for s in (0.42, 12.3, 200, 7500)]
    ['0.4 s', '12 s', '3 min 20 s', '2 h 5 min']
    """
    if seconds < 10:
        return f"{seconds:.1f} s"
    whole = round(seconds)
    if whole < 60:
        return f"{whole} s"
    if whole < 3600:
        return f"{whole // 60} min {whole % 60} s"
    return f"{whole // 3600} h {whole % 3600 // 60} min"
