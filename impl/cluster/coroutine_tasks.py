"""Coroutines without an event loop. A task runs until it waits, and the code that produces the
awaited value resumes it. So a handler reads sequentially, and runs the same in a simulation."""

from __future__ import annotations

import types
from collections.abc import Callable, Coroutine, Generator
from typing import Any, Protocol

from .errors import RequestError

__all__ = ["Task", "Waiter", "suspend"]


@types.coroutine
def suspend(keep: Callable[[Task], object]) -> Generator[Any, Any, Any]:
    """Suspend the running task and pass it to ``keep``. Return the value it is resumed with."""
    return (yield keep)


class Waiter(Protocol):
    """Something that waits. It is resumed with a value, or ended with a RequestError at its
    ``deadline``."""

    deadline: int
    over: bool

    def resume(self, value: Any = None) -> None: ...
    def end_with_result(self, result: Any) -> None: ...


class Task:
    """A running coroutine. It stays in ``running`` until ``done`` gets its result or a
    RequestError."""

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
        """Resume the task with a value. An exception is raised at the point where it waits."""
        if self.over:
            return
        steps = self.steps
        try:
            keep = steps.throw(value) if isinstance(value, Exception) else steps.send(value)
        except StopIteration as stop:
            self.end_with_result(stop.value)
        except RequestError as failure:
            self.end_with_result(failure)
        else:
            keep(self)

    def end_with_result(self, result: object) -> None:
        if not self.over:
            self.over = True
            del self.running[self]
            self.steps.close()
            self.done(result)
