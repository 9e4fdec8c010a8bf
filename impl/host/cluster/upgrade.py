"""Rolling upgrade from ``impl.host.live`` to a cluster.

A server that finds a store of the old program runs that program, but announces a version that means
"ready to upgrade". When all others have announced it, or one has already upgraded, it converts its
store and restarts. Term, vote and log are unchanged, so for Raft this is an ordinary restart, which
is safe at any time.
"""

from __future__ import annotations

import socket
from collections.abc import Sequence

from ...core import NodeId
from ..live.server import Server
from ..live.stored_state import Disk
from ..live.trace_file_writer import TraceFileWriter
from ..transport.security import TlsContexts
from .config import Config, parse_address
from .peers import READY, VERSION

__all__ = ["LegacyServerAwaitingUpgrade"]


class LegacyServerAwaitingUpgrade(Server):
    """A minimal server that stops by itself, and sets ``over``, when it is time to convert the
    store."""

    def __init__(
        self, config: Config, disk: Disk, security: TlsContexts, sockets: Sequence[socket.socket]
    ) -> None:
        addresses = [parse_address(at) for at in config.founders.values()]
        journal, tick = (
            TraceFileWriter(None, None, disk.state.stamp),
            config.tuning.election_ms / 100_000,
        )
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
