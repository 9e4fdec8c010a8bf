"""Check linearizability by sorting, for a register to which each value is written only once.

**Method** Each read then identifies the write that it saw. A write with its reads is a *cluster*.
Its *zone* extends from the cluster's first response to its last call. If the response comes first
(a forward zone), the value was present throughout the zone. If the call comes first (a backward
zone), the whole cluster may have happened at one instant of the zone. A linearization exists if and
only if no read ends before its write begins, no two forward zones overlap, and no backward zone
lies within a forward zone.

**Cost** O(n log n).

**Source** P. Gibbons and E. Korach, "Testing Shared Memories" (SIAM J. Comput. 26(4), 1997); the
zones are those of W. Golab, X. Li and M. Shah, "Analyzing Consistency Properties for Fun and
Profit" (PODC 2011).
"""

from __future__ import annotations

import itertools
import sys
from bisect import bisect_left
from collections.abc import Hashable, Sequence

from .operation import Operation
from .values import PLAIN, equality_key

__all__ = ["UniqueWriteRegisterChecker"]

FOR_EVER = sys.maxsize

NEVER_WRITTEN = None
"""The initial value of a register."""


class UniqueWriteRegisterChecker:
    """The zone algorithm for one register's operations. ``apply`` says whether it is applicable."""

    def __init__(self, ops: Sequence[Operation]) -> None:
        self.ops = ops
        self.values: list[Hashable] = []
        self.writes: dict[Hashable, Operation | None] = {NEVER_WRITTEN: None}
        self.apply = self._index_unique_writes()

    def _index_unique_writes(self) -> bool:
        for op in self.ops:
            if op.name == "write":
                value = op.argument
            elif op.name == "read":
                value = op.result
            else:
                return False
            if type(value) not in PLAIN:
                value = equality_key(value)
            self.values.append(value)
            if op.name == "write":
                if value in self.writes:
                    return False
                self.writes[value] = op
        return True

    def is_prefix_linearizable(self, until: int) -> bool:
        """Return whether the history up to this position is linearizable."""
        return self.find_linearization(until) is not None

    def find_linearization(self, until: int = FOR_EVER) -> list[Operation] | None:
        """Return a linearization of the history up to this position; None if there is none."""
        ends: dict[Hashable, int] = {}  # the first response of each cluster
        calls: dict[Hashable, int] = {}  # the last call of each cluster
        for op, value in zip(self.ops, self.values, strict=True):
            if op.called > until:
                break
            end = op.returned
            if end is None or end > until:
                continue
            if op.name == "read":
                if value not in self.writes:
                    return None
                write = self.writes[value]
                if write is not None and end < write.called:
                    return None
            if value not in ends:
                ends[value], calls[value] = end, op.called
            else:
                ends[value] = min(ends[value], end)
                calls[value] = max(calls[value], op.called)
        for value in ends:
            write = self.writes[value]
            if write is None:
                ends[value] = -FOR_EVER  # it was there before all calls
            else:
                calls[value] = max(calls[value], write.called)
        return self._order_by_zones(ends, calls, until)

    def _order_by_zones(
        self, ends: dict[Hashable, int], calls: dict[Hashable, int], until: int
    ) -> list[Operation] | None:
        """Order the operations by the instants that their zones allow; None if zones conflict."""
        lasting = sorted((end, calls[value]) for value, end in ends.items() if end < calls[value])
        if any(later[0] < zone[1] for zone, later in itertools.pairwise(lasting)):
            return None
        lows = [low for low, _ in lasting]
        instants: dict[Hashable, int] = {}
        for value, end in ends.items():
            call = calls[value]
            if call < end:
                place = bisect_left(lows, call) - 1
                if place >= 0 and call < lasting[place][1]:
                    call = lasting[place][1]  # after the zone in which it begins
                    if end < call:
                        return None
                instants[value] = call
        found: list[tuple[int, bool, int, bool, int, Operation]] = []
        for number, (op, value) in enumerate(zip(self.ops, self.values, strict=True)):
            if op.called > until or value not in ends:
                continue
            write = self.writes[value]
            read = op.name == "read"
            if read and (op.returned is None or op.returned > until):
                continue
            first = -FOR_EVER if write is None else write.called
            if value in instants:
                found.append((instants[value], True, first, read, number, op))
            else:
                found.append((max(ends[value], op.called), False, first, read, number, op))
        found.sort()
        return [op for *_, op in found]
