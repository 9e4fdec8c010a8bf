"""Whether the other side of a connection is still there, asked above TCP.

The system notices a machine that is gone (:mod:`.sockets`). It does not notice a process that
stands still, because the system goes on to acknowledge for it, nor a machine on the way that does,
and not every system can be told to look. So who has connected says :class:`~..live.wire.Beat` every
second, and is answered.

Time is counted in turns of this process, and not by a clock: whoever was stopped itself, by a slow
disk or a debugger, finds all that came meanwhile unread, and must not take that for silence.
"""

from __future__ import annotations

import asyncio
from asyncio import StreamWriter
from collections.abc import Callable

__all__ = ["BEAT_S", "SILENT_BEATS", "IdleWatchdog"]

BEAT_S = 1.0
SILENT_BEATS = 5


class IdleWatchdog:
    """Ends a connection on which nothing is ``heard`` for a while; ``over`` says that it has.
    ``beat`` is done every second."""

    def __init__(self, writer: StreamWriter, beat: Callable[[], None] | None = None) -> None:
        self.writer, self.beat = writer, beat
        self.silent = 0
        self.over = False
        self.timer = asyncio.get_running_loop().call_later(BEAT_S, self.tick)

    def reset(self) -> None:
        self.silent = 0

    def tick(self) -> None:
        self.silent += 1
        if self.silent > SILENT_BEATS:
            self.over = True
            self.writer.transport.abort()
            return
        if self.beat is not None:
            self.beat()
        self.timer = asyncio.get_running_loop().call_later(BEAT_S, self.tick)

    def __enter__(self) -> IdleWatchdog:
        return self

    def __exit__(self, *_: object) -> None:
        """**Errors** TimeoutError, in the place of what comes of a connection that was ended."""
        self.timer.cancel()
        if self.over:
            raise TimeoutError(f"nothing was heard for {SILENT_BEATS * BEAT_S:g} s") from None
