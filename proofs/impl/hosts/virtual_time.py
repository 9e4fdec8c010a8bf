"""An event loop whose clock jumps to the next timer, so that a run is quick and repeatable."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from concurrent.futures import ThreadPoolExecutor
from selectors import SelectSelector
from typing import Any


class JumpingSelector(SelectSelector):
    now = 0.0

    def select(self, timeout: float | None = None) -> list[Any]:
        assert timeout is not None, "all tasks wait for ever"
        self.now += timeout
        return []


class VirtualLoop(asyncio.SelectorEventLoop):
    def __init__(self) -> None:
        self.clock = JumpingSelector()
        super().__init__(self.clock)

    def time(self) -> float:
        return self.clock.now


def run_in_virtual_time(main: Callable[[], Coroutine[Any, Any, None]]) -> None:
    """Use a thread, because the caller may have a running loop, as in a notebook."""

    def run() -> None:
        with asyncio.Runner(loop_factory=VirtualLoop) as runner:
            runner.run(main())

    with ThreadPoolExecutor(1) as thread:
        thread.submit(run).result()
