"""The way to one other server: packets go, in order or not at all.

A connection that fails is made again, after a time that grows from try to try, and is drawn, so
that servers do not all come at once. What was to be sent meanwhile is lost, but for the last
packet: the protocol sends again what matters, and the last one may be a request for votes, with
which everything goes on a whole timeout sooner.

**How soon** A dead connection is noticed within DEAD_S and a second by the system
(:mod:`.sockets`), and within six seconds in any case (:mod:`.watchdog`). While there is no way, a
try
begins at most MOST_DELAY_S after the last one has failed, and fails after CONNECT_S; so the
connection is there within two seconds after the network is.

Time is limited by ``asyncio.timeout`` throughout: ``asyncio.wait_for`` of Python 3.11 may swallow
that it is cancelled.
"""

from __future__ import annotations

import asyncio
import logging
import random
import ssl
from asyncio import StreamReader, StreamWriter
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext

from msgspec import Struct

from ...core import NodeId
from .address import Address, format_server_name
from .cluster_identity import ClusterIdentity
from .error_messages import describe_error
from .frames import (
    VERSION,
    Beat,
    Hello,
    MalformedFrame,
    Refusal,
    Welcome,
    encode_frame,
    read_control_frame,
)
from .security import TlsContexts, get_peer_dns_names
from .sockets import Dialer
from .streams import close_stream, open_streams
from .watchdog import IdleWatchdog

__all__ = ["Link", "PeerRefused", "send_refusal_on_error"]

log = logging.getLogger(__name__)

MOST_WAITING = 256
"""So many packets may wait for a connection that is there but slow."""

FIRST_DELAY_S, MOST_DELAY_S = 0.05, 0.5
REFUSED_DELAY_S = 2.0
"""Who was refused asks less often: only a person can help."""

TIMEOUT_S = 5.0
"""To be welcomed, and to get rid of packets when too many wait. ``drain`` waits only while more is
in the buffer than its high-water mark (asyncio-stream, StreamWriter.drain), 64 KiB at first, and
the system takes megabytes before that: so it holds back who sends too much to a slow reader, and
does not notice one that is gone."""


class PeerRefused(ConnectionError):
    """The other server does not want this one, and says why."""


class Link:
    """From server ``me`` to server ``to``. ``version`` is what it greets with."""

    version = VERSION

    def __init__(
        self,
        me: NodeId,
        to: NodeId,
        address: Address,
        security: TlsContexts,
        belonging: ClusterIdentity,
    ) -> None:
        self.me, self.to, self.security, self.belonging = me, to, security, belonging
        self.way = Dialer(address)
        self.waiting: asyncio.Queue[Struct] = asyncio.Queue(MOST_WAITING)
        self.connected = False
        self.chance = random.SystemRandom()

    def send(self, packet: Struct) -> None:
        """Lost if too much waits; without a connection the last one alone is kept."""
        if not self.connected:
            while not self.waiting.empty():
                self.waiting.get_nowait()
        if not self.waiting.full():
            self.waiting.put_nowait(packet)

    async def run(self) -> None:
        """For as long as the server runs."""
        delay = FIRST_DELAY_S
        said = ""
        while True:
            most = MOST_DELAY_S
            why = "the other side has closed it"
            try:
                reader, writer = await self.connect()
                try:
                    with send_refusal_on_error(writer):
                        async with asyncio.timeout(TIMEOUT_S):
                            version = await self.handshake(reader, writer)
                        delay, said = FIRST_DELAY_S, ""
                        log.info(
                            "%s reaches %s",
                            format_server_name(self.me),
                            format_server_name(self.to),
                        )
                        await self.exchange_frames(reader, writer, version)
                finally:
                    self.connected = False
                    await close_stream(writer)
            except (OSError, MalformedFrame) as error:
                why = describe_error(error)
                if isinstance(error, (PeerRefused, ssl.SSLError, MalformedFrame)):
                    most = REFUSED_DELAY_S
            if why != said:
                log.warning(
                    "%s to %s: %s", format_server_name(self.me), format_server_name(self.to), why
                )
                said = why
            await asyncio.sleep(delay * self.chance.uniform(0.5, 1.0))
            delay = min(2 * delay, most)

    async def connect(self) -> tuple[StreamReader, StreamWriter]:
        context = self.security.client_context
        return await open_streams(await self.way.connect(), context, format_server_name(self.to))

    async def handshake(self, reader: StreamReader, writer: StreamWriter) -> int:
        """The version that both speak. Only who was welcomed knows that its certificate was
        accepted: in TLS 1.3 the handshake ends here before the other side has looked at it."""
        self.belonging.verify_peer(format_server_name(self.to), None, get_peer_dns_names(writer))
        writer.write(encode_frame(Hello(self.me, self.version, self.belonging.name)))
        match await read_control_frame(reader):
            case Welcome(version, cluster):
                self.belonging.verify_peer(format_server_name(self.to), cluster)
                return min(version, self.version)
            case Refusal(why):
                raise PeerRefused(f"it refuses this server: {why}")
            case None:
                raise PeerRefused("it refuses this server, and its log says why")
            case other:
                raise MalformedFrame(f"{type(other).__name__} in the place of Welcome")

    async def exchange_frames(
        self, reader: StreamReader, writer: StreamWriter, version: int
    ) -> None:
        """Until the other side has closed it. **Errors** OSError, Malformed."""
        self.connected = True

        def send_heartbeat() -> None:
            writer.write(encode_frame(Beat(self.belonging.name)))

        watch = IdleWatchdog(writer, send_heartbeat) if version > 1 else None
        with watch or nullcontext():
            sending = asyncio.ensure_future(self.send_queued(writer))
            hearing = asyncio.ensure_future(self.receive_heartbeats(reader, watch))
            try:
                both = {sending, hearing}
                done, _ = await asyncio.wait(both, return_when=asyncio.FIRST_COMPLETED)
                for task in done:
                    task.result()
            finally:
                for task in (sending, hearing):
                    task.cancel()
                await asyncio.gather(sending, hearing, return_exceptions=True)

    async def receive_heartbeats(self, reader: StreamReader, watch: IdleWatchdog | None) -> None:
        while (frame := await read_control_frame(reader)) is not None:
            match frame:
                case Beat(cluster) if watch is not None:
                    self.belonging.verify_peer(format_server_name(self.to), cluster)
                    watch.reset()
                case Refusal(why):
                    raise PeerRefused(f"it refuses this server: {why}")
                case other:
                    raise MalformedFrame(f"{type(other).__name__} in the place of a beat")

    async def send_queued(self, writer: StreamWriter) -> None:
        while True:
            writer.write(encode_frame(await self.waiting.get()))
            async with asyncio.timeout(TIMEOUT_S):
                await writer.drain()


@contextmanager
def send_refusal_on_error(writer: StreamWriter) -> Iterator[None]:
    """Tell the other side, too, why it is not heard. A server of version 1 knows no such frame, and
    closes the connection because of that."""
    try:
        yield
    except MalformedFrame as error:
        writer.write(encode_frame(Refusal(str(error))))
        raise
