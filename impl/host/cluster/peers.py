"""The connections between the servers of a cluster, on :mod:`..transport`.

After the handshake a server announces its address and its disk ID. A server that missed a
membership change can thus answer a leader that it does not know. And a server that has lost its
disk, and its promises with it, is rejected by all who knew the old disk. So is one whose logs end
before what they have seen of it (:mod:`ballotproof.impl.cluster.stale_disk_detection`).
"""

from __future__ import annotations

import asyncio
from asyncio import StreamReader, StreamWriter
from collections.abc import Callable
from functools import partial

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from ...address import Address, format_server_name
from ...cluster.durable_state import LogPosition
from ...cluster.messages import Letter, Pulse
from ...cluster.node import Node
from ...cluster.roster import format_store_id
from ...cluster.state_machine import find_announced_disk_ids
from ...core import NodeId
from ..transport.cluster_identity import ClusterIdentity
from ..transport.frames import (
    PREFIX_BYTES,
    TOO_OLD,
    Beat,
    Hello,
    MalformedFrame,
    Refusal,
    Welcome,
    add_length_prefix,
    decode_payload,
    encode_frame,
    parse_length_prefix,
)
from ..transport.incoming_handshake import (
    authenticate_peer,
    echo_heartbeat,
    read_first_frame_payload,
)
from ..transport.link import OTHER_KIND, Link, PeerRefused, sending_refusal_on_malformed_frame
from ..transport.security import TlsContexts
from ..transport.tls import get_underlying_tcp_transport
from ..transport.watchdog import IdleWatchdog
from .config import Config, parse_address
from .counters import Counters

__all__ = ["DISK_REPLACED", "OUTDATED", "REMOVED", "VERSION", "PeerConnections"]

VERSION = 4
"""The minimal servers of ``ballotproof run`` have a lower one."""

FRAME_BYTES = 16 << 20
UNSENT_BYTES = 32 << 20
"""While this much is buffered for a slow server, further messages to it are dropped."""

# Servers match these texts in a Refusal, so they are part of the wire protocol.
REMOVED = "it was removed from the cluster"
DISK_REPLACED = "it had another disk before; remove it from the cluster, and add a new member"
OUTDATED = "its log lacks what it has acknowledged"
DIVERGED = "their committed entries differ"


class Here(Struct, frozen=True, tag=True):
    """The first frame after the handshake: the sender's address, disk ID and bootstrap origin, and
    the term and last log index of each group."""

    peer: str
    disk: int
    began: str = ""
    ends: dict[int, LogPosition] = {}


def describe_bootstrap_origin(node: Node) -> str:
    """Describe this server's initial state, which Raft assumes to be the same on all initial
    members. The text is empty for a server that joined later."""
    data = (
        f"backup {node.first_group_state.backup}" if node.first_group_state.backup else "no backup"
    )
    return f"one of {len(node.founders)} from {data}" if node.founders else ""


_encode = msgspec.msgpack.Encoder().encode
_decoder = msgspec.msgpack.Decoder(list[Letter] | Here | Beat | Refusal)
_hello_decoder = msgspec.msgpack.Decoder(Hello)


def encode_message_frames(what: list[Letter] | Here) -> bytes:
    data = _encode(what)
    if len(data) > FRAME_BYTES and isinstance(what, list) and (half := len(what) // 2):
        return encode_message_frames(what[:half]) + encode_message_frames(what[half:])
    return add_length_prefix(data)


class PeerLink(Link):
    """A link without a send queue, so that entries are in transit while the sender syncs."""

    version = VERSION

    def __init__(self, peers: PeerConnections, to: NodeId, address: Address) -> None:
        super().__init__(peers.node.me, to, address, peers.security, peers.belonging)
        self.peers = peers
        self.transport: asyncio.WriteTransport | None = None
        self.plain: asyncio.WriteTransport
        self.task = asyncio.ensure_future(self.run())

    async def exchange_frames(self, reader: StreamReader, writer: StreamWriter) -> None:
        logs = self.peers.node.durable_raft_state_by_group()
        ends = {group: LogPosition(x.term, x.log.last_index) for group, x in logs.items()}
        writer.write(encode_message_frames(replace(self.peers.here, ends=ends)))
        writer.write(
            encode_message_frames([(0, self.peers.node.make_divergence_check_heartbeat())])
        )
        self.transport, self.plain = (
            writer.transport,
            get_underlying_tcp_transport(writer.transport),
        )
        try:
            await super().exchange_frames(reader, writer)
        except PeerRefused as error:
            for why in (REMOVED, DISK_REPLACED):
                if str(error).endswith(why):
                    self.peers.on_rejected(why)
            if OUTDATED in str(error):
                self.peers.on_rejected(OUTDATED + str(error).partition(OUTDATED)[2])
            if str(error).endswith(DIVERGED):
                self.peers.node.health.diverged_peers.add(self.to)
            raise
        finally:
            self.transport = None


class PeerConnections:
    """All connections of one server. ``wake`` schedules a batch of work. ``on_rejected`` is called
    with the reason when the other servers reject this one."""

    def __init__(
        self,
        node: Node,
        config: Config,
        security: TlsContexts,
        counts: Counters,
        wake: Callable[[], None],
        on_rejected: Callable[[str], None],
    ) -> None:
        self.node, self.security, self.counts = node, security, counts
        self.wake, self.on_rejected = wake, on_rejected
        self.belonging = ClusterIdentity(config.cluster)
        self.here = Here(str(config.peer), node.disk, describe_bootstrap_origin(node))
        self.logged_disks = find_announced_disk_ids(node.first.core.log.entries)
        """The disk IDs in the log. After a restart the directory lacks them until a leader is
        elected, which is too late."""
        self.configured = config.founders
        self.links: dict[NodeId, PeerLink] = {}
        self.announced_addresses: dict[NodeId, str] = {}
        self._wanted: dict[NodeId, str] = {}
        self._receivers: set[PeerReceiver] = set()

    def sync_links_with_members(self) -> None:
        """Keep exactly one link to each other member. An address that a server announced takes
        precedence, then the one in the configuration."""
        node = self.node
        known = (node.peer_addresses | self.configured | self.announced_addresses).items()
        wanted = {n: at for n, at in known if n != node.me and not node.directory.is_removed(n)}
        for n in [n for n in self.links if wanted.get(n) != self._wanted[n]]:
            self.links.pop(n).task.cancel()
        for n in wanted.keys() - self.links.keys():
            self.links[n] = PeerLink(self, n, parse_address(wanted[n]))
        self._wanted = wanted

    def notify_peer_of_divergence(self, peer: NodeId) -> None:
        """Tell a peer that this server stops because their logs differ. It uses the peer's
        connection, since ours may not be open yet."""
        for receiver in self._receivers:
            if receiver.sender == peer and not receiver.transport.is_closing():
                receiver.transport.write(encode_frame(Refusal(DIVERGED)))

    def close_earlier_connections(self, latest: PeerReceiver) -> None:
        """Keep one connection from a peer, so that no frame from before its restart follows what it
        has announced since (:mod:`ballotproof.impl.cluster.lease_guard`)."""
        for x in self._receivers:
            if x.sender == latest.sender and x is not latest and x.here is not None and not x.over:
                x.fail_connection(ConnectionAbortedError("it has connected again"))

    async def close(self) -> None:
        for link in self.links.values():
            link.task.cancel()
        await asyncio.gather(*(x.task for x in self.links.values()), return_exceptions=True)

    def send(self, letters: dict[NodeId, list[Letter]]) -> None:
        for to, some in letters.items():
            if (link := self.links.get(to)) is not None and link.transport is not None:
                if (
                    not link.plain.is_closing()
                    and link.plain.get_write_buffer_size() < UNSENT_BYTES
                ):
                    data = encode_message_frames(some)
                    link.transport.write(data)
                    self.counts.record_sent_messages(some, len(data))

    async def handle_connection(self, reader: StreamReader, writer: StreamWriter) -> None:
        """Serve an incoming peer. **Errors** OSError, MalformedFrame: the connection is closed."""
        with sending_refusal_on_malformed_frame(writer):
            payload = await read_first_frame_payload(reader)
            if payload is None:
                return
            try:
                hello = decode_payload(_hello_decoder, payload)
            except MalformedFrame:
                why = "this port is for the servers of a cluster; clients speak HTTP"
                raise MalformedFrame(why) from None
            authenticate_peer(hello, writer, self.security, self.belonging)
            name = format_server_name(hello.sender)
            if hello.sender == self.node.me:
                raise MalformedFrame(f"there is no other server {name}")
            if hello.version < VERSION:
                raise MalformedFrame(f"{name} is not upgraded yet: {OTHER_KIND}")
            writer.write(encode_frame(Welcome(VERSION, self.belonging.name)))
            # On a slow link the peer's heartbeats wait behind its data, and it must not give up.
            beat = partial(echo_heartbeat, writer.transport, self.belonging)
            with IdleWatchdog(writer, beat) as watch:
                receiver = PeerReceiver(self, hello.sender, reader, writer, watch)
                self._receivers.add(receiver)
                try:
                    if await reader.read(1):
                        raise MalformedFrame("it does not wait for its welcome")
                finally:
                    receiver.over = True
                    self._receivers.discard(receiver)
                    if hello.sender in self.node.peer_addresses:
                        self.announced_addresses.pop(hello.sender, None)


class PeerReceiver(asyncio.Protocol):
    """Receives the frames of another server. It takes over the transport from the streams, which
    would wake a task for each frame, and passes only the end and errors to ``reader``."""

    def __init__(
        self,
        peers: PeerConnections,
        sender: NodeId,
        reader: StreamReader,
        writer: StreamWriter,
        watch: IdleWatchdog,
    ) -> None:
        self.peers, self.sender, self.reader, self.watch = peers, sender, reader, watch
        self.transport = writer.transport
        self.streams = self.transport.get_protocol()
        self.transport.set_protocol(self)
        self.unread, self.over = bytearray(), False
        self.here: Here | None = None
        self.has_heard = False

    def connection_lost(self, exc: Exception | None) -> None:
        self.streams.connection_lost(exc)

    def data_received(self, data: bytes) -> None:
        if self.over:
            return
        self.watch.reset()
        unread, size = self.unread, len(data) - PREFIX_BYTES
        try:
            if not unread and size == int.from_bytes(data[:PREFIX_BYTES]) <= FRAME_BYTES:
                self._handle_frame(decode_payload(_decoder, data[PREFIX_BYTES:]))
                return
            unread += data
            while len(unread) >= PREFIX_BYTES:
                end = PREFIX_BYTES + parse_length_prefix(bytes(unread[:PREFIX_BYTES]), FRAME_BYTES)
                if len(unread) < end:
                    break
                self._handle_frame(decode_payload(_decoder, unread[PREFIX_BYTES:end]))
                del unread[:end]
        except MalformedFrame as error:
            self.fail_connection(error)
        except ValueError as error:  # the address in a Here frame
            self.fail_connection(MalformedFrame(f"invalid frame: {error}"))

    def fail_connection(self, error: Exception) -> None:
        self.over = True
        self.reader.set_exception(error)

    def _handle_frame(self, frame: list[Letter] | Here | Beat | Refusal) -> None:
        peers = self.peers
        if isinstance(frame, list):
            if not (
                self.has_heard or any(isinstance(x, Pulse) and x.election_ms for _, x in frame)
            ):
                raise MalformedFrame(TOO_OLD)  # later releases begin with such a pulse
            self.has_heard = True
            peers.announced_addresses[self.sender] = self._verify_sender_membership_and_disk().peer
            peers.node.inbox.append((self.sender, frame))
            peers.wake()
        elif isinstance(frame, Beat):
            peers.announced_addresses[self.sender] = self._verify_sender_membership_and_disk().peer
            echo_heartbeat(self.transport, peers.belonging)
        elif isinstance(frame, Here):
            self._handle_peer_announcement(frame)
        else:
            raise MalformedFrame(f"it refuses this server: {frame.why}")

    def _verify_sender_membership_and_disk(self) -> Here:
        """Return what the sender announced. **Errors** MalformedFrame if it was removed since, or
        is known to have had another disk."""
        here, directory = self.here, self.peers.node.directory
        if here is None:
            raise MalformedFrame("it does not say where it is")
        member = directory.members.get(self.sender)
        if member is None and directory.is_removed(self.sender):
            raise MalformedFrame(REMOVED)
        disk = (member and member.disk) or self.peers.logged_disks.get(self.sender)
        if disk and disk != here.disk:
            raise MalformedFrame(DISK_REPLACED)
        return here

    def _handle_peer_announcement(self, frame: Here) -> None:
        peers, node = self.peers, self.peers.node
        name, me = format_server_name(self.sender), format_server_name(node.me)
        self.here = Here(str(parse_address(frame.peer)), frame.disk)
        if frame.began and peers.here.began not in ("", frame.began):
            raise MalformedFrame(
                f"{name} began as {frame.began}, {me} as {peers.here.began}; "
                "the first servers need the same [peers] and backup"
            )
        here = self._verify_sender_membership_and_disk()
        if node.roster.knows_other_store(self.sender, format_store_id(here.disk)):
            raise MalformedFrame(DISK_REPLACED)
        cores = {group: replica.core for group, replica in node.replicas.items()}
        if (loss := node.witness.describe_lost_data(self.sender, frame.ends, cores)) is not None:
            raise MalformedFrame(f"{OUTDATED}: {me} says of {name} that {loss}")
        peers.announced_addresses[self.sender] = here.peer
        peers.close_earlier_connections(self)
