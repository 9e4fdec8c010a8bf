"""Detect a dead peer with application-level heartbeats.

The kernel detects a machine that is gone (:mod:`.sockets`). It does not detect a stalled process or
a middlebox, for which acknowledgements continue, and not every system has the socket options. So
the connecting side sends a :class:`~.frames.Beat` every second, and the other side echoes it.

Time is counted in timer ticks of this process, not by a clock. A process that was itself stalled,
by a slow disk or a debugger, has unread input and must not mistake that for silence.
"""

from __future__ import annotations

import asyncio
from asyncio import StreamWriter
from collections.abc import Callable

__all__ = ["BEAT_S", "SILENT_BEATS", "IdleWatchdog"]

BEAT_S = 1.0
SILENT_BEATS = 5


class IdleWatchdog:
    """Aborts a connection unless :meth:`reset` is called regularly; ``over`` tells that it did. It
    calls ``beat`` every second."""

    def __init__(self, writer: StreamWriter, beat: Callable[[], None] | None = None) -> None:
        self.writer, self.beat = writer, beat
        self.silent = 0
        self.over = False
        self.timer = asyncio.get_running_loop().call_later(
            BEAT_S, self.count_silence_and_send_heartbeat
        )

    def reset(self) -> None:
        self.silent = 0

    def count_silence_and_send_heartbeat(self) -> None:
        self.silent += 1
        if self.silent > SILENT_BEATS:
            self.over = True
            self.writer.transport.abort()
            return
        if self.beat is not None:
            self.beat()
        self.timer = asyncio.get_running_loop().call_later(
            BEAT_S, self.count_silence_and_send_heartbeat
        )

    def __enter__(self) -> IdleWatchdog:
        return self

    def __exit__(self, *_: object) -> None:
        """**Errors** TimeoutError if the watchdog aborted the connection; it replaces any other
        error."""
        self.timer.cancel()
        if self.over:
            raise TimeoutError(f"nothing was received for {SILENT_BEATS * BEAT_S:g} s") from None
