"""Keep lease reads safe while the servers' election timeouts differ, as during a rolling change.

A server that acknowledges a leader promises to vote for nobody else for its own ``election_ms``,
but the leader computes its lease from the leader's. Two rules close that gap:

- Each server announces its timeout. A leader uses no lease that could rest on a shorter promise,
  or on one that was not announced. It asks a quorum instead.
- A server that restarts with a shorter timeout first waits for the longer one.
"""

from __future__ import annotations

from ..core import NodeId
from . import decisions

__all__ = ["LeaseGuard"]


class LeaseGuard:
    """**Units** milliseconds of the node's clock."""

    def __init__(self, election_ms: int) -> None:
        self.election_ms = election_ms
        self.loyal_until = 0
        """No election timer expires before this time, because of a promise of an earlier run."""
        self._earlier_ms = 0
        self._announced_ms: dict[NodeId, int] = {}
        self._suspended_until = 0

    def keep_earlier_promise(self, promised_ms: int, now: int) -> None:
        if promised_ms > self.election_ms:
            self._earlier_ms, self.loyal_until = promised_ms, now + promised_ms

    def promised_ms(self, now: int) -> int:
        """Return how long a restart must wait. The host stores this before the first turn."""
        return self._earlier_ms if now < self.loyal_until else self.election_ms

    def record_announcement(self, peer: NodeId, election_ms: int) -> None:
        self._announced_ms[peer] = election_ms

    def record_acknowledgement(self, peer: NodeId, now: int) -> None:
        self._suspended_until = decisions.suspension_after_reply(
            self._suspended_until, now, self.election_ms, self._announced_ms.get(peer, 0)
        )

    def allows_lease(self, now: int) -> bool:
        return decisions.may_use_lease(self._suspended_until, now)
