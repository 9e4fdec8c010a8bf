"""Tell whoever shows a status line how far the current stage of a command has come."""

from __future__ import annotations

from collections.abc import Callable, Generator
from contextlib import contextmanager
from contextvars import ContextVar

__all__ = ["report_interim_answer", "report_stage", "showing_interim_answers", "showing_stages"]

_show: ContextVar[Callable[[str], object] | None] = ContextVar("show_stage", default=None)
_tell: ContextVar[Callable[[str], object] | None] = ContextVar("tell_answer", default=None)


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
    if (show := _show.get()) is not None:
        show(f"{name}, {share:.0%} done")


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
