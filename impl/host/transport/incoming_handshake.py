"""The accepting side of a connection between servers; :mod:`.link` is the connecting side."""

from __future__ import annotations

import asyncio
from asyncio import StreamReader, StreamWriter, WriteTransport

from ...address import format_server_name
from .cluster_identity import ClusterIdentity
from .frames import Beat, Hello, MalformedFrame, encode_frame, read_length_prefixed
from .security import TlsContexts, get_peer_dns_names

__all__ = ["authenticate_peer", "echo_heartbeat", "read_first_frame_payload"]

FIRST_FRAME_S = 5.0
"""How long a peer may take to send its first frame."""


async def read_first_frame_payload(reader: StreamReader) -> bytes | None:
    """Read the payload of a connection's first frame; None if the peer closed it before.

    **Errors** MalformedFrame, OSError.
    """
    try:
        async with asyncio.timeout(FIRST_FRAME_S):
            return await read_length_prefixed(reader)
    except TimeoutError:
        raise TimeoutError("it sent no first frame in time") from None


def authenticate_peer(
    hello: Hello, writer: StreamWriter, security: TlsContexts, cluster: ClusterIdentity
) -> None:
    """Check that the peer's certificate names the server in its Hello, and that both are in our
    cluster. **Errors** MalformedFrame."""
    name, certified = format_server_name(hello.sender), get_peer_dns_names(writer)
    if security.is_enabled and name not in certified:
        names = ", ".join(sorted(certified)) or "nobody"
        raise MalformedFrame(f"it claims to be {name}, but its certificate names {names}")
    cluster.require_same_cluster(name, hello.cluster, certified)


def echo_heartbeat(transport: WriteTransport, cluster: ClusterIdentity, mark: int = 0) -> None:
    """Answer a heartbeat, unless the peer has not yet read what was sent to it before."""
    if not transport.get_write_buffer_size():
        transport.write(encode_frame(Beat(cluster.name, mark=mark)))
