"""From ``impl.host.live`` to a cluster, one server at a time.

A server that finds a store of that program runs that program, and greets with a version that says
it could do more. When all others have said so, or one has gone ahead, it converts its store and
starts anew. Term, vote and log stay what they are, so to Raft that is a restart, safe at any time.
"""

from __future__ import annotations

import socket
from collections.abc import Sequence

from ...core import NodeId
from ..live.disk import Disk
from ..live.journal import Journal
from ..live.server import Server
from ..transport.security import TlsContexts
from .config import Config, parse_address
from .peers import READY, VERSION

__all__ = ["UpgradingServer"]


class UpgradingServer(Server):
    """Ends by itself when it is time to convert; then ``over`` is set."""

    def __init__(
        self, config: Config, disk: Disk, security: TlsContexts, sockets: Sequence[socket.socket]
    ) -> None:
        addresses = [parse_address(at) for at in config.founders.values()]
        journal, tick = Journal(None, None, disk.state.stamp), config.tuning.election_ms / 100_000
        super().__init__(
            config.me, addresses, disk, journal, security, tick, new=False, sockets=sockets
        )
        for link in self.links.values():
            link.version = READY
        self.versions = dict.fromkeys(self.links, 0)
        self.over = False
        self.on_peer_version(config.me, READY)

    def on_peer_version(self, sender: NodeId, version: int) -> None:
        self.versions[sender] = version
        if version >= VERSION or min(self.versions.values()) >= READY:
            self.over = True
            self.stop()
