"""The parameters that Raft leaves open, and the extensions that a server uses.

**Book** ``docs/book/01_state.md``. **Proof** ``proofs/impl/raft.py``.
"""

from __future__ import annotations

from msgspec import Struct

__all__ = ["FIGURE_2", "Config"]


class Config(Struct, frozen=True):
    """A server's settings. By default all but lease reads are enabled.

    **Units** ``*_ticks`` in ticks of the hosts' clocks, ``*_bytes`` in bytes.

    **Clock bound** With ``lease_ticks`` above 0, reads depend on clocks: while the fastest clock in
    the cluster counts ``election_ticks - 2``, the slowest must count at least ``lease_ticks``. The
    two ticks allow for rounding. Clocks need not be synchronised, but all servers then need the
    same ``election_ticks`` and ``lease_ticks``.

    **Errors** ValueError if the values contradict each other.
    """

    heartbeat_ticks: int = 10
    """The interval between a leader's heartbeats (5.2)."""
    election_ticks: int = 100
    """The minimum election timeout (5.2); the maximum is twice that."""
    most_entries: int = 64
    """How many entries one message may carry."""
    most_bytes: int = 1 << 20
    """How many bytes of commands one message may carry, unless a single one is larger."""
    window: int = 16
    """How many unacknowledged messages with entries may be in flight to one server. With 0 there is
    no flow control: missing entries are sent at every opportunity, as in Figure 2."""
    backtrack: bool = True
    """A rejection hints where the logs may diverge (5.3), so that the leader need not go back one
    entry at a time."""
    pre_vote: bool = True
    """Poll the voters before starting an election (thesis, 9.6)."""
    check_quorum: bool = True
    """A leader that hears from no quorum steps down, and a server that hears from a leader takes
    part in no election (thesis, 6.2 and 4.2.3)."""
    lease_ticks: int = 0
    """How long a leader may answer reads after a quorum has heard from it (thesis, 6.4.1). With 0
    it asks a quorum each time (6.4). Needs ``check_quorum``."""
    chunk_bytes: int = 1 << 16
    """How much of a snapshot one message carries (7)."""
    keep_entries: int = 1024
    """How many entries covered by a snapshot stay in the log, for slightly lagging followers."""
    most_uncommitted: int = 0
    """How many entries may wait to be committed before a leader refuses more; 0: no limit."""

    def __post_init__(self) -> None:
        if not 0 < self.heartbeat_ticks < self.election_ticks:
            raise ValueError("heartbeats must come before elections, and time must pass")
        if self.most_entries < 1 or self.most_bytes < 1:
            raise ValueError("a message that may hold no entry replicates nothing")
        if self.chunk_bytes < 1:
            raise ValueError("a snapshot sent in chunks of no bytes never arrives")
        if min(self.window, self.keep_entries, self.most_uncommitted, self.lease_ticks) < 0:
            raise ValueError("window, keep_entries, most_uncommitted and lease_ticks count from 0")
        if self.lease_ticks:
            if not self.check_quorum:
                raise ValueError(
                    "a lease holds only if its voters wait: lease_ticks needs check_quorum"
                )
            if self.lease_ticks >= self.election_ticks:
                raise ValueError(
                    "a lease must end before an election: lease_ticks < election_ticks"
                )


FIGURE_2 = Config(
    most_entries=1,
    window=0,
    backtrack=False,
    pre_vote=False,
    check_quorum=False,
    keep_entries=0,
)
"""Only the algorithm of the paper's Figure 2, with one entry per message."""
