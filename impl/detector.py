"""The φ accrual failure detector, which rates how unusual a peer's current silence is.

Gaps between heartbeats are assumed to be normally distributed. φ is the negative decimal logarithm
of the probability that a gap is longer than the current silence: at 8, that is one gap in a hundred
million.

The detector reads no clock. Its answer is only a hint for routing work and for status displays;
safety must never depend on it (:mod:`ballotproof.spec.detector`).

**Source** N. Hayashibara, X. Défago, R. Yared and T. Katayama, "The φ Accrual Failure Detector"
(SRDS 2004).

>>> peer = Detector(interval=1.0, now=0.0)
>>> for second in range(1, 10):
...     peer.record_heartbeat(second)
>>> peer.suspects(11.0), peer.suspects(13.0)
(False, True)
"""

from __future__ import annotations

from collections import deque
from math import erfc, log10, sqrt
from statistics import fmean
from sys import float_info

__all__ = ["Detector"]

WINDOW = 100
"""The number of gaps that are remembered."""

LEAST_DEVIATION = 0.5
"""In intervals. Without it, one lost heartbeat after perfectly regular ones would mean failure."""

LONGEST_GAP = 10
"""In intervals. A longer gap is an outage and is capped, so that the next one is noticed soon."""


class Detector:
    """A failure detector for one peer, which should be heard at least once per ``interval``.

    **Units** Any unit of time, the same throughout, of a clock that does not go back.

    **Errors** ValueError unless the interval is above 0, and the threshold between 1 and 300.
    """

    def __init__(self, interval: float, now: float, threshold: float = 8.0) -> None:
        if not (interval > 0 and 1 <= threshold <= 300):
            raise ValueError("a detector needs an interval above 0 and a threshold from 1 to 300")
        self.interval = interval
        self.threshold = threshold
        self._last = now
        self._gaps = deque([1.0], maxlen=WINDOW)

    def record_heartbeat(self, now: float) -> None:
        """Record that a message from the peer arrived. Bursts do not shorten the expected gap."""
        self._gaps.append(min(max((now - self._last) / self.interval, 1.0), LONGEST_GAP))
        self._last = now

    def phi(self, now: float) -> float:
        """Return the suspicion level, which grows with the silence from 0 to about 308."""
        mean = fmean(self._gaps)
        deviation = max(sqrt(fmean((gap - mean) ** 2 for gap in self._gaps)), LEAST_DEVIATION)
        late = (now - self._last) / self.interval - mean
        return abs(log10(max(erfc(late / deviation / sqrt(2)) / 2, float_info.min)))

    def suspects(self, now: float) -> bool:
        """Whether the suspicion level is above the threshold."""
        # Within one interval φ is at most 0.3, and computing it takes longer than a write does.
        return now - self._last > self.interval and self.phi(now) > self.threshold
