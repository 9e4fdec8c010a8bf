"""What a Multi-Paxos server has in flight to one peer, like etcd's ``Inflights``."""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field

from ..paxos.multi.messages import Accept, Accepted, Entry, Execute, Slot, Snapshot
from .messages import Probe

__all__: list[str] = []

ENTRY_BYTES = 64
"""What an entry counts beside its command, so that empty ones fill a window too."""

MOST_VOTES = 1024
"""How many votes of a peer are remembered. The entry of an older one may be sent twice."""

Key = tuple[object, ...]
"""Two messages have the same key if the later one repeats the earlier."""


def size_of(entry: Entry) -> int:
    return ENTRY_BYTES + (len(entry.command) if isinstance(entry, Execute) else 0)


@dataclass
class Link:
    """A message is in flight from :meth:`admit` until its answer (:meth:`release`), or until the
    echo of a later probe (:meth:`release_up_to`). No clock is needed: a probe waits in the same
    queues as the data. If it overtakes a message, that message is merely sent twice."""

    serial: int = 0
    """How many messages were admitted."""
    in_flight: dict[Key, tuple[int, int]] = field(default_factory=dict)
    """The serial number of each, and the bytes that it takes of the window."""
    used_bytes: int = 0
    """The sum of those bytes."""
    held: dict[Slot, Accept] = field(default_factory=dict)
    """The open proposals that wait for room in the window."""
    votes: deque[Accepted] = field(default_factory=lambda: deque(maxlen=MOST_VOTES))
    """The peer's latest votes. It needs no batch for their entries."""
    is_probed: bool = False
    is_offered: bool = False
    """Whether a probe for a repetition, or an offer, was sent since this server's last timer."""
    batch_end: Slot = 0
    """The slot after the last batch of chosen entries that was sent."""
    needs: Slot | None = None
    """While the peer catches up, the first slot that is kept for it."""
    snapshot: Snapshot | None = None
    """The snapshot that it was offered. A later one does not restart the transfer."""
    has_fetched: bool = False
    """Whether it has asked for a chunk since the last compaction."""

    def admit(self, key: Key, size: int = 0) -> bool:
        """Note that a message is sent, unless it is in flight already."""
        if key in self.in_flight:
            return False
        self.serial += 1
        self.in_flight[key] = self.serial, size
        self.used_bytes += size
        return True

    def release(self, key: Key) -> None:
        self.used_bytes -= self.in_flight.pop(key, (0, 0))[1]

    def release_up_to(self, serial: int) -> None:
        if serial <= self.serial:  # a higher one is from before a restart
            for key in [key for key, (n, _) in self.in_flight.items() if n <= serial]:
                self.release(key)

    def probe(self) -> Probe:
        return Probe(self.serial)
