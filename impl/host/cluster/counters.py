"""The counters that a host keeps while it runs. :mod:`.metrics` publishes them."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict

from ...cluster.gateway.request_dispatch import PATHS
from ...cluster.messages import Letter
from ...raft.messages import AppendEntries

__all__ = ["BOUNDS_S", "Counters", "DurationHistogram"]

BOUNDS_S = [0.00025 * 2**n for n in range(16)]


class DurationHistogram:
    def __init__(self) -> None:
        self.counts, self.total = [0] * (len(BOUNDS_S) + 1), 0.0

    def add(self, seconds: float) -> None:
        self.counts[bisect_left(BOUNDS_S, seconds)] += 1
        self.total += seconds


class Counters:
    def __init__(self) -> None:
        self.requests: defaultdict[tuple[str, int], int] = defaultdict(int)
        self.messages: defaultdict[str, int] = defaultdict(int)
        self.answers, self.syncs = DurationHistogram(), DurationHistogram()
        self.sent_bytes = self.elections = 0

    def record_response(self, path: str, status: int, seconds: float) -> None:
        self.requests[path if path in PATHS else "other", status] += 1
        self.answers.counts[bisect_left(BOUNDS_S, seconds)] += 1  # `add`, without a call
        self.answers.total += seconds

    def record_sent_messages(self, letters: list[Letter], size: int) -> None:
        self.sent_bytes += size
        for _, note in letters:
            empty = isinstance(note, AppendEntries) and not note.entries
            self.messages["Heartbeat" if empty else type(note).__name__] += 1
