"""Which store each server of a cluster has, so that two clusters without names stay apart.

Each store has a random ID. A server records the first ID that it learns for each other server, and
compares its *roster* with each peer's before it handles a message. Two groups that have each
decided something have each met a majority, so their rosters differ in a common server. The roster
also exposes a server that has lost its store and started as a new one.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...address import format_server_name
from ...core import NodeId
from ..storage.failures import Damaged
from ..storage.files import Files, replace_file
from ..storage.owner import new_cluster
from ..transport.cluster_identity import ClusterMismatch

__all__ = ["Roster"]

FILE = "roster"
UNKNOWN = "-"


class Roster:
    """``ids`` has the ID of each server's store, or UNKNOWN. **Errors** StorageFailure, Damaged."""

    def __init__(self, files: Files, me: NodeId, servers: int, *, new: bool) -> None:
        self.files, self.me = files, me
        self._is_saved = not new and FILE in files.names()
        self.ids = tuple(new_cluster() if n == me else UNKNOWN for n in range(servers))
        if self._is_saved:
            self.ids = tuple(files.read(FILE).decode(errors="replace").split())
            if len(self.ids) != servers or not all(map(_is_valid, self.ids)):
                raise Damaged(FILE, 0, f"these are not the IDs of {servers} stores")

    @property
    def is_complete(self) -> bool:
        return UNKNOWN not in self.ids

    def knows(self, server: NodeId) -> bool:
        return self.ids[server] != UNKNOWN

    def save(self) -> None:
        """Make the roster durable. Call this before a peer sees it."""
        if not self._is_saved:
            replace_file(self.files, FILE, "".join(f"{x}\n" for x in self.ids).encode())
            self._is_saved = True

    def merge(self, peer: NodeId, theirs: Sequence[str]) -> None:
        """Learn what a peer knows. **Errors** ClusterMismatch if that contradicts this roster."""
        who = format_server_name(peer)
        if len(theirs) != len(self.ids) or not all(map(_is_valid, theirs)):
            raise ClusterMismatch(
                f"{who} is one of {len(theirs)} servers, not of {len(self.ids)}; give all the "
                "same --peer options"
            )
        pairs = list(zip(self.ids, theirs, strict=True))
        for n, pair in enumerate(pairs):
            if UNKNOWN not in pair and pair[0] != pair[1]:
                me, other = format_server_name(self.me), format_server_name(n)
                raise ClusterMismatch(
                    f"{who} and {me} know different stores as {other}. Either an address leads to "
                    f"another cluster, or {other} has lost its store and must not rejoin"
                )
        merged = tuple(new if known == UNKNOWN else known for known, new in pairs)
        if merged != self.ids:
            self.ids, self._is_saved = merged, False
            self.save()


def _is_valid(text: str) -> bool:
    return text == UNKNOWN or (len(text) == 16 and not text.strip("0123456789abcdef"))
