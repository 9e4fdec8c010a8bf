"""A snapshot that a Multi-Paxos server fetches in chunks.

The receiver drives the transfer, because it may ask all its peers what it has missed. Each then
offers a snapshot, and only one must send it.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from ..core import NodeId
from ..paxos.multi.messages import Install, Snapshot
from .messages import Chunk, Fetch, Offer

__all__: list[str] = []


@dataclass
class Download:
    """The source and the offer's slot identify the bytes: a server never has two snapshots that end
    in one slot."""

    source: NodeId
    offer: Offer
    chunk_bytes: int
    patience_ticks: int
    """After so much silence of the source, another server's offer is taken."""
    silent_ticks: int = 0
    chunks: dict[int, bytes] = field(default_factory=dict)
    """Those that have arrived, by their offsets."""
    received: int = 0
    """How many bytes have arrived without a gap."""

    def list_wanted(self, window_bytes: int) -> list[Fetch]:
        """Return a request for each missing chunk of the window."""
        end = min(self.offer.size, self.received + window_bytes)
        offsets = range(self.received, end, self.chunk_bytes)
        through = self.offer.through
        return [Fetch(through, at, self.chunk_bytes) for at in offsets if at not in self.chunks]

    def add(self, m: Chunk) -> Install | None:
        """Keep a chunk of the source. With the last one, return the message that it had split."""
        offer, most = self.offer, self.chunk_bytes
        is_placed = m.through == offer.through and m.offset in range(0, offer.size, most)
        if not is_placed or len(m.data) != min(most, offer.size - m.offset):
            return None
        self.chunks[m.offset], self.silent_ticks = m.data, 0
        while self.received in self.chunks:
            self.received += len(self.chunks[self.received])
        if self.received < offer.size:
            return None
        state = b"".join(self.chunks[at] for at in sorted(self.chunks))
        return Install(Snapshot(offer.through, offer.groups, state))
