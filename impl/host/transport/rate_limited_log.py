"""What goes wrong with others is told, and not again and again: who is refused asks again."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Hashable

__all__ = ["RateLimitedLog"]

AGAIN_S = 60.0
MOST_KNOWN = 1_000


class RateLimitedLog:
    """Tells each complaint of each ``whom`` once a minute at most, with how often it was due."""

    def __init__(self, log: logging.Logger) -> None:
        self.log = log
        self.told: dict[tuple[Hashable, str], tuple[float, int]] = {}

    def warn(self, whom: Hashable, text: str) -> None:
        now = asyncio.get_running_loop().time()
        at, left_out = self.told.get((whom, text), (now - AGAIN_S, 0))
        if now - at < AGAIN_S:
            self.told[whom, text] = at, left_out + 1
            return
        if len(self.told) >= MOST_KNOWN:
            self.told.clear()
        self.told[whom, text] = now, 0
        self.log.warning("%s%s", text, f" ({left_out} times more since then)" if left_out else "")
