"""The connections between the servers of a cluster: those of :mod:`..live`, with other frames.

After the greeting a server says where it listens and which disk it has. So one that has missed a
change of members can answer a leader that it has never heard of, and one that has lost its disk,
and with it what it has promised, is turned away by all who knew the old one.
"""

from __future__ import annotations

import asyncio
from asyncio import StreamReader, StreamWriter
from collections.abc import Callable

import msgspec
from msgspec import Struct

from ...cluster.machine import disks_in
from ...cluster.messages import Letter
from ...cluster.node import Node
from ...core import NodeId
from ..live.address import Address, name_of
from ..live.belonging import Belonging
from ..live.link import Link, Refused, refusing
from ..live.security import Security, names_of
from ..live.watch import Watch
from ..live.wire import Beat, Hello, Malformed, Refusal, Welcome, packed, read_frame
from .config import Config, address_of
from .metrics import Counts

__all__ = ["READY", "REMOVED", "VERSION", "Peers"]

READY, VERSION = 3, 4
"""A server that greets with 3 speaks version 2, and waits until all can speak 4."""

FRAME_BYTES = 16 << 20
UNSENT_BYTES = 32 << 20
"""While so much waits for a slow server, what else is for it is lost."""
FIRST_FRAME_S = 5.0

REMOVED = "it was removed from the cluster"
FORGETFUL = "it had another disk before; remove it from the cluster, and add a new member"


class Here(Struct, frozen=True, tag=True):
    peer: str
    disk: int
    began: str = ""


def beginning(node: Node) -> str:
    """Raft takes for granted that the first servers begin alike. Empty for one that has joined."""
    data = f"backup {node.state.backup}" if node.state.backup else "no backup"
    return f"one of {len(node.founders)} from {data}" if node.founders else ""


_encode = msgspec.msgpack.Encoder().encode
_decode = msgspec.msgpack.Decoder(list[Letter] | Here | Beat | Refusal).decode


def framed(what: list[Letter] | Here) -> bytes:
    data = _encode(what)
    if len(data) > FRAME_BYTES and isinstance(what, list) and (half := len(what) // 2):
        return framed(what[:half]) + framed(what[half:])
    return len(data).to_bytes(4) + data


class Line(Link):
    """A link that is written to at once, so that entries travel while the sender syncs."""

    version = VERSION

    def __init__(self, peers: Peers, to: NodeId, address: Address) -> None:
        super().__init__(peers.node.me, to, address, peers.security, peers.belonging)
        self.peers = peers
        self.writer: StreamWriter | None = None
        self.task = asyncio.ensure_future(self.run())

    async def serve(self, reader: StreamReader, writer: StreamWriter, version: int) -> None:
        if version < VERSION:
            raise ConnectionError("it is not upgraded yet")
        writer.write(framed(self.peers.here))
        self.writer = writer
        try:
            await super().serve(reader, writer, version)
        except Refused as error:
            for why in (REMOVED, FORGETFUL):
                if str(error).endswith(why):
                    self.peers.dismissed(why)
            raise
        finally:
            self.writer = None


class Peers:
    """``wake`` asks for a turn. ``dismissed`` is told why the others do not want this server."""

    def __init__(
        self,
        node: Node,
        config: Config,
        security: Security,
        counts: Counts,
        wake: Callable[[], None],
        dismissed: Callable[[str], None],
    ) -> None:
        self.node, self.security, self.counts = node, security, counts
        self.wake, self.dismissed = wake, dismissed
        self.belonging = Belonging(config.cluster)
        self.here = Here(str(config.peer), node.disk, beginning(node))
        self.logged = disks_in(node.first.core.log.entries)
        """After a restart the directory lacks these until there is a leader, which is too late."""
        self.configured = config.founders
        self.lines: dict[NodeId, Line] = {}
        self.said: dict[NodeId, str] = {}
        self._wanted: dict[NodeId, str] = {}

    def connect(self) -> None:
        """Have a line to each member, and to nobody else. What a server says of itself counts
        most, and then what the configuration says."""
        node = self.node
        known = (node.peers | self.configured | self.said).items()
        wanted = {n: at for n, at in known if n != node.me and not node.directory.removed(n)}
        for n in [n for n in self.lines if wanted.get(n) != self._wanted[n]]:
            self.lines.pop(n).task.cancel()
        for n in wanted.keys() - self.lines.keys():
            self.lines[n] = Line(self, n, address_of(wanted[n]))
        self._wanted = wanted

    async def close(self) -> None:
        for line in self.lines.values():
            line.task.cancel()
        await asyncio.gather(*(x.task for x in self.lines.values()), return_exceptions=True)

    def send(self, letters: dict[NodeId, list[Letter]]) -> None:
        for to, some in letters.items():
            writer = self.lines[to].writer if to in self.lines else None
            if writer is not None and not (transport := writer.transport).is_closing():
                if transport.get_write_buffer_size() < UNSENT_BYTES:
                    data = framed(some)
                    transport.write(data)
                    self.counts.sent(some, len(data))

    async def connected(self, reader: StreamReader, writer: StreamWriter) -> None:
        """Another server has. **Errors** OSError, Malformed: the connection is closed."""
        with refusing(writer):
            async with asyncio.timeout(FIRST_FRAME_S):
                hello = await read_frame(reader)
            if hello is None:
                return
            if not isinstance(hello, Hello):
                raise Malformed("this port is for the servers of a cluster; clients speak HTTP")
            name, names = name_of(hello.sender), names_of(writer)
            if self.security.on and name not in names:
                raise Malformed(
                    f"{name}, it says; its certificate names {', '.join(sorted(names))}"
                )
            self.belonging.meets(name, hello.cluster, names)
            if hello.sender == self.node.me:
                raise Malformed(f"there is no other server {name}")
            if hello.version < VERSION:
                raise Malformed(f"{name} is not upgraded yet")
            writer.write(packed(Welcome(VERSION, self.belonging.name)))
            with Watch(writer) as watch:
                hearing = Hearing(self, hello.sender, reader, writer, watch)
                try:
                    if await reader.read(1):
                        raise Malformed("it does not wait for its welcome")
                finally:
                    hearing.over = True
                    if hello.sender in self.node.peers:
                        self.said.pop(hello.sender, None)


class Hearing(asyncio.Protocol):
    """The frames of another server. It takes the transport over from the streams, which would wake
    a task for each, and tells the ``reader`` only of the end and of what is Malformed."""

    def __init__(
        self, peers: Peers, sender: NodeId, reader: StreamReader, writer: StreamWriter, watch: Watch
    ) -> None:
        self.peers, self.sender, self.reader, self.watch = peers, sender, reader, watch
        self.transport = writer.transport
        self.streams = self.transport.get_protocol()
        self.transport.set_protocol(self)
        self.unread, self.over = bytearray(), False
        self.here: Here | None = None

    def connection_lost(self, exc: Exception | None) -> None:
        self.streams.connection_lost(exc)

    def data_received(self, data: bytes) -> None:
        if self.over:
            return
        self.watch.heard()
        unread = self.unread
        unread += data
        try:
            while len(unread) >= 4:
                size = int.from_bytes(unread[:4])
                if size > FRAME_BYTES:
                    raise Malformed(f"a frame of {size} bytes; {FRAME_BYTES} are the most")
                if len(unread) < 4 + size:
                    break
                self._hear(_decode(unread[4 : 4 + size]))
                del unread[: 4 + size]
        except Malformed as error:
            self._end(error)
        except (msgspec.DecodeError, ValueError, RecursionError) as error:
            self._end(Malformed(f"this is no frame: {error}"))

    def _end(self, error: Malformed) -> None:
        self.over = True
        self.reader.set_exception(error)

    def _hear(self, frame: list[Letter] | Here | Beat | Refusal) -> None:
        peers, node, sender = self.peers, self.peers.node, self.sender
        if type(frame) is Refusal:
            raise Malformed(f"it refuses this server: {frame.why}")
        if type(frame) is Here:
            self.here = Here(str(address_of(frame.peer)), frame.disk)
            if frame.began and peers.here.began not in ("", frame.began):
                raise Malformed(
                    f"{name_of(sender)} began as {frame.began}, {name_of(node.me)} as "
                    f"{peers.here.began}; the first servers need the same [peers] and backup"
                )
        if self.here is None:
            raise Malformed("it does not say where it is")
        member = node.directory.members.get(sender)
        if member is None and node.directory.removed(sender):
            raise Malformed(REMOVED)
        disk = 0 if member is None else member.disk
        if (disk or peers.logged.get(sender, 0)) not in (0, self.here.disk):
            raise Malformed(FORGETFUL)
        peers.said[sender] = self.here.peer
        if isinstance(frame, list):
            node.inbox.append((sender, frame))
            peers.wake()
        elif isinstance(frame, Beat) and not self.transport.get_write_buffer_size():
            self.transport.write(packed(Beat(peers.belonging.name)))
