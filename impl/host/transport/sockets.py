"""TCP sockets: listening, connecting, and detecting a dead peer.

Host names are resolved for each connection, because a server may move. Resolution runs in a thread,
because getaddrinfo(3) blocks for half a minute if no resolver answers (resolv.conf(5), ``timeout``
and ``attempts``).
"""

from __future__ import annotations

import asyncio
import contextlib
import errno
import os
import socket
import sys
import threading
from typing import Any

from ...address import Address

__all__ = ["DEAD_S", "Dialer", "compute_connection_limit", "enable_keepalive", "listen"]

DEAD_S = 1.5
"""A connection counts as lost when data stays unacknowledged this long. By default TCP waits 15
minutes (tcp(7), ``tcp_retries2``) with exponential backoff, so a connection would stall after an
outage for as long as the outage lasted."""

PROBE_S = 1
"""The interval of keepalive probes on an idle connection."""

CONNECT_S = 1.2
"""The connect timeout for one address. An unanswered SYN is retransmitted after a second (RFC 6298,
section 2) and then with backoff, so a new attempt is quicker than waiting."""

LOOK_UP_S, LOOK_UP_AGAIN_S = 5.0, 0.25
"""How long to wait for the resolver, and how long if an address is already known. A later answer is
used for the next connection."""

MOST_CONNECTIONS = 10_000

BACKLOG = 100


def compute_connection_limit() -> int:
    """Return how many connections a server may accept: half of its file descriptors. The rest are
    for its outgoing links and its store, which fails without one (getrlimit(2), ``RLIMIT_NOFILE``:
    EMFILE)."""
    import resource  # noqa: PLC0415 - "Availability: Unix", as are servers

    soft, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return MOST_CONNECTIONS if soft == resource.RLIM_INFINITY else min(soft // 2, MOST_CONNECTIONS)


Found = tuple[Any, ...]
"""A row of getaddrinfo: family, type, protocol, canonical name, address."""


def enable_keepalive(sock: socket.socket) -> None:
    """Make the kernel close this connection when the other machine stops responding.

    **Linux** tcp(7). ``TCP_USER_TIMEOUT`` bounds how long data may stay unacknowledged, and
    overrides ``TCP_KEEPCNT`` when probes go unanswered.

    **macOS** tcp(4). ``TCP_RXT_CONNDROPTIME``, in seconds, is in <netinet/tcp.h> and has no name in
    Python.

    Options that the system lacks are skipped; :mod:`.watchdog` then detects the failure, later.
    """
    tcp = socket.IPPROTO_TCP
    options = [
        (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1),
        (tcp, getattr(socket, "TCP_KEEPIDLE", getattr(socket, "TCP_KEEPALIVE", None)), PROBE_S),
        (tcp, getattr(socket, "TCP_KEEPINTVL", None), PROBE_S),
        (tcp, getattr(socket, "TCP_KEEPCNT", None), 2),
        (tcp, getattr(socket, "TCP_USER_TIMEOUT", None), int(1000 * DEAD_S)),
        (tcp, 0x80 if sys.platform == "darwin" else None, 2),
    ]
    for level, name, value in options:
        if name is not None:
            with contextlib.suppress(OSError):
                sock.setsockopt(level, name, value)


# ------------------------------------------------------------------------------------- listening
def listen(at: Address) -> list[socket.socket]:
    """Return a listening socket for each address of the host.

    **Errors** OSError, whose message says how to fix the problem.
    """
    try:
        rows = socket.getaddrinfo(
            at.host, at.port, type=socket.SOCK_STREAM, flags=socket.AI_PASSIVE
        )
    except OSError as error:
        raise OSError(f"{at}: {error.strerror}") from None
    made: list[socket.socket] = []
    refused: OSError | None = None
    for family, kind, protocol, _, where in dict.fromkeys(rows):
        try:
            made.append(_create_listening_socket(family, kind, protocol, where))
        except OSError as error:
            refused = error
            if error.errno not in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT):
                break  # those two only mean that this machine lacks one address family
    else:
        if made:
            return made
    for sock in made:
        sock.close()
    assert refused is not None
    raise _explain_bind_error(at, refused)


def _create_listening_socket(family: int, kind: int, protocol: int, where: Any) -> socket.socket:
    sock = socket.socket(family, kind, protocol)
    try:
        if os.name == "posix":  # elsewhere it lets two servers have one port
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if family == socket.AF_INET6:  # the same port for IPv4 is a socket of its own
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        sock.bind(where)
        sock.listen(BACKLOG)
        sock.setblocking(False)
    except BaseException:
        sock.close()
        raise
    return sock


def _explain_bind_error(at: Address, error: OSError) -> OSError:
    match error.errno:
        case errno.EADDRINUSE:
            what = "another program listens there; end it, or choose another port"
        case errno.EADDRNOTAVAIL | errno.EAFNOSUPPORT:
            what = "this machine has no such address; 0.0.0.0 stands for all that it has"
        case errno.EACCES:
            what = "this port needs more rights; choose one above 1023"
        case _:
            what = error.strerror or str(error)
    return OSError(f"{at}: {what}")


# ------------------------------------------------------------------------------------ connecting
class Dialer:
    """Opens TCP connections to one server, resolving its name each time."""

    def __init__(self, at: Address) -> None:
        self.at = at
        self.known: list[Found] = []
        self.asked: asyncio.Future[list[Found] | OSError] | None = None
        self.turn = 0

    async def connect(self) -> socket.socket:
        """Try the addresses in the order of getaddrinfo(3), best first (RFC 6724). If this is
        cancelled, the next call continues with the next address. An address that worked is tried
        first the next time.

        **Errors** The OSError of the last address tried.
        """
        failure = OSError(f"{self.at}: it has no address")
        found = await self.resolve()
        for _ in found:
            row = found[self.turn % len(found)]
            self.turn += 1
            try:
                sock = await _connect_to_address(row)
            except OSError as error:  # TimeoutError is one
                late = isinstance(error, TimeoutError)
                why = "no answer" if late else os.strerror(error.errno or 0)
                failure = OSError(error.errno, f"{self.at}: {why}")
            else:
                self.turn -= 1
                return sock
        raise failure

    async def resolve(self) -> list[Found]:
        """Resolve the name; if that fails, return the addresses that it had before."""
        with contextlib.suppress(socket.gaierror):
            return _resolve_addresses(self.at, socket.AI_NUMERICHOST)
        self.collect_finished_dns_lookup()
        if self.asked is None:
            loop = asyncio.get_running_loop()
            self.asked = loop.create_future()
            # A daemon thread does not delay the exit, unlike those of the loop's executor.
            threading.Thread(
                target=_resolve_in_thread, args=(self.at, loop, self.asked), daemon=True
            ).start()
        await asyncio.wait({self.asked}, timeout=LOOK_UP_AGAIN_S if self.known else LOOK_UP_S)
        why = self.collect_finished_dns_lookup()
        if not self.known:
            raise OSError(f"{self.at}: {why}")
        return self.known

    def collect_finished_dns_lookup(self) -> str:
        """Store the resolver's answer and return "", or return why there is no answer."""
        if self.asked is None or not self.asked.done():
            return "the resolver does not answer"
        answer, self.asked = self.asked.result(), None
        if isinstance(answer, OSError):
            return answer.strerror or str(answer)
        self.known = answer
        return ""


async def _connect_to_address(row: Found) -> socket.socket:
    """Connect to one address, rejecting a connection to ourselves. If nothing listens on a local
    port, the kernel may assign that same port to the connecting socket (RFC 9293, section 3.5,
    simultaneous initiation).

    **Errors** OSError, also if the address family is not supported (EAFNOSUPPORT).
    """
    family, kind, protocol, _, where = row
    sock = socket.socket(family, kind, protocol)
    try:
        sock.setblocking(False)
        enable_keepalive(sock)
        async with asyncio.timeout(CONNECT_S):
            await asyncio.get_running_loop().sock_connect(sock, where)
        if sock.getsockname() == sock.getpeername():
            raise ConnectionRefusedError(errno.ECONNREFUSED, "nobody else is there")
    except BaseException:
        sock.close()
        raise
    return sock


def _resolve_addresses(at: Address, flags: int = 0) -> list[Found]:
    return [*socket.getaddrinfo(at.host, at.port, type=socket.SOCK_STREAM, flags=flags)]


def _resolve_in_thread(
    at: Address, loop: asyncio.AbstractEventLoop, asked: asyncio.Future[list[Found] | OSError]
) -> None:
    found: list[Found] | OSError
    try:
        found = _resolve_addresses(at)
    except OSError as error:
        found = error
    with contextlib.suppress(RuntimeError):  # the loop is already closed
        loop.call_soon_threadsafe(asked.set_result, found)
