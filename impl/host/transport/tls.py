"""A TLS layer between an asyncio transport and a protocol. It only moves bytes to and from OpenSSL.

The event loops have such a layer, with two drawbacks. When a handshake fails they drop the alert
that tells the peer why (python/cpython#98078). And they read until OpenSSL raises an exception,
which is a third of the cost of a small request.
"""

from __future__ import annotations

import asyncio
import ssl
from contextlib import suppress
from typing import Any, cast

__all__ = ["TlsTransport", "get_underlying_tcp_transport"]

RECORD_BYTES = 1 << 14
"""The maximum size of a TLS record (RFC 8446, section 5.1), so one read consumes a whole record."""
SMALL_BYTES = 448
"""A read allocates its whole buffer, and up to this size Python does so without ``malloc``."""
PIECE_BYTES = 1 << 16
"""The most that is encrypted at once, because OpenSSL's buffer never shrinks."""

LINGER_S, CLOSE_S = 1.0, 30.0
"""How long the peer may take to read an alert, and to read all data before a normal close."""


class TlsTransport(asyncio.Protocol, asyncio.Transport):
    """The protocol of a plain transport, and the transport of ``protocol`` after the handshake.

    ``to`` is the name that the peer's certificate must have, or None for an incoming connection.
    ``settled`` is set once the connection is ``secure`` or has ended with an ``error``.
    """

    def __init__(self, protocol: asyncio.Protocol, context: ssl.SSLContext, to: str | None) -> None:
        super().__init__()
        self.protocol = protocol
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.session = context.wrap_bio(self.incoming, self.outgoing, to is None, to)
        self.settled = asyncio.Event()
        self.secure = self.closing = self.has_peer_ended = False
        self.error: Exception | None = None
        self.known: dict[str, object] = {"sslcontext": context, "ssl_object": self.session}
        self.timer: asyncio.TimerHandle | None = None
        self.plain: asyncio.Transport

    # ------------------------------------------------------------------------ as a protocol
    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.plain = cast("asyncio.Transport", transport)
        self.data_received(b"")

    def data_received(self, data: bytes) -> None:
        if self.closing or self.has_peer_ended:
            return
        incoming, part, parts, ended = self.incoming, b"", [], False
        incoming.write(data)
        size = SMALL_BYTES if len(data) < SMALL_BYTES else RECORD_BYTES
        try:
            if not self.secure:
                self._do_handshake()
            while incoming.pending or len(part) == SMALL_BYTES:  # the record may have more
                if not (part := self.session.read(size)):
                    ended = True
                    break
                parts.append(part)
        except ssl.SSLWantReadError:
            pass
        except ssl.SSLError as error:
            self.error = error
        if self.outgoing.pending:
            self.plain.write(self.outgoing.read())
        if parts:
            self.protocol.data_received(b"".join(parts))
        if ended:
            if not self.eof_received():
                self.close()
                self.plain.close()
        elif self.error is not None:
            self._drain_until_peer_closes(LINGER_S)

    def eof_received(self) -> bool:
        """Return whether we go on sending, as a server may (RFC 8446, section 6.1)."""
        if self.closing or not (self.secure and self.session.server_side):
            return False
        self.has_peer_ended = True
        # Streams decline only because asyncio's own TLS cannot stay half open.
        has_streams = isinstance(self.protocol, asyncio.StreamReaderProtocol)
        return self.protocol.eof_received() is True or has_streams

    def _do_handshake(self) -> None:
        self.session.do_handshake()
        self.secure, self.known["peercert"] = True, self.session.getpeercert()
        self.protocol.connection_made(self)
        self.settled.set()

    def connection_lost(self, exc: Exception | None) -> None:
        self.closing, self.error = True, self.error or exc
        if self.timer is not None:
            self.timer.cancel()
        if self.secure:
            self.protocol.connection_lost(self.error)
        self.protocol = asyncio.Protocol()  # no cycle keeps OpenSSL's buffers
        self.settled.set()

    def pause_writing(self) -> None:
        self.protocol.pause_writing()

    def resume_writing(self) -> None:
        self.protocol.resume_writing()

    # ----------------------------------------------------------------------- as a transport
    def write(self, data: bytes | bytearray | memoryview[Any]) -> None:
        """Encrypt and send data. Data written to a closed connection is dropped."""
        if len(data) > PIECE_BYTES:
            for at in range(0, len(data), PIECE_BYTES):
                self.write(memoryview(data)[at : at + PIECE_BYTES])
        elif not (self.closing or self.error or self.plain.is_closing()):
            try:
                self.session.write(data)
            except ssl.SSLError as error:  # for example during the peer's key update
                self.error = error
                self.abort()
            else:
                self.plain.write(self.outgoing.read())

    def close(self) -> None:
        if not self.is_closing():
            with suppress(ssl.SSLError):  # it would wait for the peer's close_notify
                self.session.unwrap()
            self.plain.write(self.outgoing.read())
            self._drain_until_peer_closes(CLOSE_S)

    def _drain_until_peer_closes(self, seconds: float) -> None:
        """Keep reading until the peer closes. Closing a socket with unread data resets the
        connection, and the peer may then lose what we sent (RFC 2525, section 2.17)."""
        if not self.is_closing():
            self.closing = True
            self.timer = asyncio.get_running_loop().call_later(seconds, self.abort)
            if self.has_peer_ended:
                self.plain.close()
                return
            self.plain.resume_reading()
            with suppress(OSError):
                self.plain.write_eof()

    def abort(self) -> None:
        self.closing = True
        self.plain.abort()

    def is_closing(self) -> bool:
        return self.closing or self.plain.is_closing()

    def get_extra_info(self, name: str, default: Any = None) -> Any:
        return self.known[name] if name in self.known else self.plain.get_extra_info(name, default)

    def get_protocol(self) -> asyncio.BaseProtocol:
        return self.protocol

    def set_protocol(self, protocol: asyncio.BaseProtocol) -> None:
        self.protocol = cast("asyncio.Protocol", protocol)

    def get_write_buffer_size(self) -> int:
        return self.plain.get_write_buffer_size()

    def pause_reading(self) -> None:
        if not self.is_closing():
            self.plain.pause_reading()

    def resume_reading(self) -> None:
        if not self.is_closing():
            self.plain.resume_reading()


def get_underlying_tcp_transport(transport: asyncio.WriteTransport) -> asyncio.WriteTransport:
    """Return the transport below TLS, if there is one. It has the same write buffer, and is
    cheaper to ask."""
    return transport.plain if isinstance(transport, TlsTransport) else transport
