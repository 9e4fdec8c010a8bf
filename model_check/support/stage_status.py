"""Tell whoever shows a status line how far the current stage of a command has come."""

from __future__ import annotations

from collections.abc import Callable, Generator
from contextlib import contextmanager
from contextvars import ContextVar

__all__ = [
    "CommandProgress",
    "share_of_command",
    "advance_stage",
    "report_interim_answer",
    "report_stage",
    "showing_interim_answers",
    "showing_stages",
]

_show: ContextVar[Callable[[str], object] | None] = ContextVar("show_stage", default=None)
_tell: ContextVar[Callable[[str], object] | None] = ContextVar("tell_answer", default=None)
_command: ContextVar[CommandProgress | None] = ContextVar("command_progress", default=None)

ALMOST_DONE = 0.99
"""The parts are estimates, so a command that still works never shows more."""


@contextmanager
def showing_stages(show: Callable[[str], object]) -> Generator[None]:
    """Within the block, pass the text of each :func:`report_stage` to ``show``."""
    token = _show.set(show)
    try:
        yield
    finally:
        _show.reset(token)


def report_stage(name: str, share: float) -> None:
    """Report that this share of a stage's work is done, from 0 to 1."""
    advance_stage(share)
    if (show := _show.get()) is not None:
        command = _command.get()
        show(f"{name}, {share:.0%} done" if command is None else command.stage or name)


class CommandProgress:
    """One share for all stages of a command, which never falls. Within :meth:`counting`, it takes
    the place of the share of each stage."""

    def __init__(self) -> None:
        self.share, self.stage = 0.0, ""
        self._done = self._weight = 0.0

    @contextmanager
    def counting(self) -> Generator[None]:
        token = _command.set(self)
        try:
            yield
        finally:
            _command.reset(token)

    def begin(self, stage: str, weight: float) -> None:
        """``weight`` is the stage's part of the whole command."""
        self.stage, self._weight = stage, weight

    def advance(self, share: float) -> None:
        self.share = max(self.share, min(ALMOST_DONE, self._done + share * self._weight))

    def end(self) -> None:
        self._done, self._weight = self._done + self._weight, 0.0
        self.advance(0)


def advance_stage(share: float) -> None:
    """Like :func:`report_stage`, for a stage that writes the status line itself."""
    if (command := _command.get()) is not None:
        command.advance(share)


def share_of_command() -> float | None:
    """Return how much of the whole command is done, if anybody counts that."""
    return None if (command := _command.get()) is None else command.share


@contextmanager
def showing_interim_answers(tell: Callable[[str], object]) -> Generator[None]:
    """Within the block, pass the text of each :func:`report_interim_answer` to ``tell``."""
    token = _tell.set(tell)
    try:
        yield
    finally:
        _tell.reset(token)


def report_interim_answer(text: str) -> None:
    """Say what is known so far, in a line that stays. It is no part of the report."""
    if (tell := _tell.get()) is not None:
        tell(text)
