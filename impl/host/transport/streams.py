"""Wrap a connected socket in asyncio streams, with or without TLS.

asyncio's own server does not report failed handshakes, so we accept the sockets ourselves.
"""

from __future__ import annotations

import asyncio
import socket
import ssl
from asyncio import StreamReader, StreamWriter
from contextlib import suppress

from .tls import TlsTransport

__all__ = ["HANDSHAKE_S", "close_stream", "open_streams"]

HANDSHAKE_S = 5.0


async def open_streams(
    sock: socket.socket, context: ssl.SSLContext | None, to: str | None = None
) -> tuple[StreamReader, StreamWriter]:
    """Return streams that take ownership of a connected socket. ``to`` is the name that the peer's
    certificate must have, or None for an incoming connection.

    **Errors** OSError; on both sides an SSLError says why the handshake failed.
    """
    loop = asyncio.get_running_loop()
    reader = StreamReader(loop=loop)
    protocol = asyncio.StreamReaderProtocol(reader, loop=loop)
    if context is None:
        transport, _ = await loop.connect_accepted_socket(lambda: protocol, sock)
        return reader, StreamWriter(transport, protocol, reader, loop)
    tls = TlsTransport(protocol, context, to)
    await loop.connect_accepted_socket(lambda: tls, sock)
    try:
        async with asyncio.timeout(HANDSHAKE_S):
            await tls.settled.wait()
    except TimeoutError:
        tls.abort()
        raise TimeoutError(f"the TLS handshake takes longer than {HANDSHAKE_S:g} s") from None
    except asyncio.CancelledError:
        tls.abort()
        raise
    if not tls.secure:
        raise tls.error or ConnectionResetError()
    return reader, StreamWriter(tls, protocol, reader, loop)


async def close_stream(writer: StreamWriter) -> None:
    """Close a stream, and abort it if the peer does not respond within a second."""
    writer.close()
    with suppress(OSError):
        try:
            async with asyncio.timeout(1.0):
                await writer.wait_closed()
        except (TimeoutError, asyncio.CancelledError):
            writer.transport.abort()
            raise
