"""Coroutines without an event loop: a task runs until it waits, and whoever has what it waits for
resumes it. So a request reads from top to bottom, and a simulation runs it as a server does."""

from __future__ import annotations

import types
from collections.abc import Callable, Coroutine, Generator
from typing import Any, Protocol

from .errors import Failure

__all__ = ["Task", "Waiter", "parked"]


@types.coroutine
def parked(keep: Callable[[Task], object]) -> Generator[Any, Any, Any]:
    """Give the running task to ``keep``; what it is resumed with later."""
    return (yield keep)


class Waiter(Protocol):
    """It is resumed with what it waits for, or ended with a Failure, as at its ``deadline``."""

    deadline: int
    over: bool

    def resume(self, value: Any = None) -> None: ...
    def end(self, result: Any) -> None: ...


class Task:
    """``done`` is told the result, or a Failure, once. The task is in ``running`` until then."""

    __slots__ = ("deadline", "done", "over", "running", "steps")

    def __init__(
        self,
        steps: Coroutine[Any, Any, Any],
        done: Callable[[Any], object],
        deadline: int,
        running: dict[Waiter, None],
    ) -> None:
        self.steps, self.done, self.deadline, self.running = steps, done, deadline, running
        self.over = False
        running[self] = None

    def resume(self, value: object = None) -> None:
        """An exception is raised where the task waits."""
        if self.over:
            return
        steps = self.steps
        try:
            keep = steps.throw(value) if isinstance(value, Exception) else steps.send(value)
        except StopIteration as stop:
            self.end(stop.value)
        except Failure as failure:
            self.end(failure)
        else:
            keep(self)

    def end(self, result: object) -> None:
        if not self.over:
            self.over = True
            del self.running[self]
            self.steps.close()
            self.done(result)
