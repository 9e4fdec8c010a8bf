"""Log connection errors at a limited rate, since a rejected peer keeps retrying."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Hashable

__all__ = ["RateLimitedLog"]

AGAIN_S = 60.0
MOST_KNOWN = 1_000


class RateLimitedLog:
    """Logs each pair of ``whom`` and text at most once a minute, with the number of repetitions."""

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
        self.log.warning("%s%s", text, f" ({left_out} more times since then)" if left_out else "")
