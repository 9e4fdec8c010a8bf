"""A connection that was made becomes a pair of streams, with TLS or without.

A listener of asyncio's own tells its program nothing of a handshake that failed. So sockets are
accepted by us.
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
    """Streams over a connected socket, which is theirs from now on. ``to``: whose certificate the
    other side must show; None if the other side has connected.

    **Errors** OSError; an SSLError says why the handshake failed, on both sides.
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
    """Close it, and do not wait for a farewell that does not come."""
    writer.close()
    with suppress(OSError):
        try:
            async with asyncio.timeout(1.0):
                await writer.wait_closed()
        except (TimeoutError, asyncio.CancelledError):
            writer.transport.abort()
            raise
