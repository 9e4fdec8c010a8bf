"""Accept TCP connections. Each gets its own task, which runs the TLS handshake and then a handler.
The listener does not depend on the protocol that the handler speaks."""

from __future__ import annotations

import asyncio
import errno
import logging
import socket
from asyncio import StreamReader, StreamWriter
from collections.abc import Awaitable, Callable, Sequence

from .error_messages import describe_connection_error
from .frames import MalformedFrame
from .rate_limited_log import RateLimitedLog
from .security import TlsContexts
from .sockets import enable_keepalive
from .streams import close_stream, open_streams

__all__ = ["Listener"]

log = logging.getLogger(__name__)

REST_S = 0.5
"""The pause after accept fails, usually because the process is out of file descriptors."""

GONE = {
    getattr(errno, name, errno.ECONNABORTED)
    for name in (
        "ECONNABORTED", "ENETDOWN", "EPROTO", "ENOPROTOOPT", "EHOSTDOWN", "ENONET", "EHOSTUNREACH",
        "EOPNOTSUPP", "ENETUNREACH",
    )
}  # fmt: skip
"""The errors with which accept(2) on Linux reports that the new connection has already failed. They
are to be treated "like EAGAIN"."""

Handle = Callable[[StreamReader, StreamWriter], Awaitable[None]]


class Listener:
    """Accepts up to ``most`` connections at once; further ones wait in the kernel's backlog.
    ``name`` is the server's name, for the log. ``handle`` raises OSError or MalformedFrame to close
    a connection and log the reason."""

    def __init__(self, name: str, security: TlsContexts, handle: Handle, most: int) -> None:
        self.name, self.security, self.handle, self.most = name, security, handle, most
        self.complaints = RateLimitedLog(log)
        self.loop = asyncio.get_running_loop()
        self.sockets: Sequence[socket.socket] = ()
        self.connections: set[asyncio.Task[None]] = set()

    def start_accepting(self, sockets: Sequence[socket.socket]) -> None:
        """Start accepting connections on these sockets."""
        self.sockets = sockets
        self.resume_accepting()

    async def close(self) -> None:
        """Stop accepting, and close all connections."""
        self.pause_accepting()
        for sock in self.sockets:
            sock.close()
        self.sockets = ()
        await asyncio.sleep(0)  # a task that has not begun yet could not close its connection
        for task in self.connections:
            task.cancel()
        await asyncio.gather(*self.connections, return_exceptions=True)

    def resume_accepting(self) -> None:
        for sock in self.sockets:
            self.loop.add_reader(sock, self.accept, sock)

    def pause_accepting(self) -> None:
        for sock in self.sockets:
            self.loop.remove_reader(sock)

    def accept(self, listening: socket.socket) -> None:
        try:
            sock, peer = listening.accept()
        except BlockingIOError:
            return
        except OSError as error:
            if error.errno in GONE:
                return
            self.complaints.warn(
                "accept",
                f"{self.name} cannot accept connections: {describe_connection_error(error)}",
            )
            self.pause_accepting()
            self.loop.call_later(REST_S, self.resume_accepting)
            return
        sock.setblocking(False)
        task = asyncio.ensure_future(self.handle_connection(sock, peer))
        self.connections.add(task)
        task.add_done_callback(self.on_connection_closed)
        if len(self.connections) == self.most:
            self.pause_accepting()

    def on_connection_closed(self, task: asyncio.Task[None]) -> None:
        self.connections.discard(task)
        if len(self.connections) == self.most - 1:
            self.resume_accepting()

    async def handle_connection(self, sock: socket.socket, peer: tuple[str, int]) -> None:
        """Serve one connection. Its errors are logged, and do not affect other connections."""
        try:
            enable_keepalive(sock)
            reader, writer = await open_streams(sock, self.security.server_context)
        except OSError as error:
            self.log_connection_error(peer[0], error)
            return
        try:
            await self.handle(reader, writer)
        except (MalformedFrame, OSError) as error:
            self.log_connection_error(peer[0], error)
        finally:
            await close_stream(writer)

    def log_connection_error(self, host: str, error: Exception) -> None:
        why = describe_connection_error(error)
        self.complaints.warn(host, f"{self.name} closes the connection from {host}: {why}")
