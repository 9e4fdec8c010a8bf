"""Server names and network addresses. The names ``s1``, ``s2``, ... are those of the specification;
the cores number the same servers from 0."""

from __future__ import annotations

import re
from collections.abc import Iterable
from ipaddress import IPv6Address

from msgspec import Struct

from .core import NodeId

__all__ = [
    "Address",
    "format_server_name",
    "parse_host",
    "parse_peer_addresses",
    "parse_server_name",
]


class Address(Struct, frozen=True):
    """Where a server listens: a host name or an IP address, and a TCP port."""

    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def format_server_name(node: NodeId) -> str:
    return f"s{node + 1}"


def parse_server_name(name: str) -> NodeId:
    """Return the node ID of a name such as ``s1``. **Errors** ValueError."""
    if not re.fullmatch(r"s[1-9][0-9]{0,2}", name, re.ASCII):
        raise ValueError(f"{name!r} is not a server name; use s1, s2, and so on")
    return int(name[1:]) - 1


def parse_peer_addresses(peers: Iterable[str]) -> tuple[Address, ...]:
    """Return the addresses of all servers in order, given ``NAME=HOST:PORT`` for each. **Errors**
    ValueError."""
    found: dict[NodeId, Address] = {}
    for peer in peers:
        name, equals, where = peer.partition("=")
        host, _, port = where.rpartition(":")
        if not (
            equals
            and host.strip("[]")
            and port.isascii()
            and port.isdigit()
            and 0 < int(port) < 65536
        ):
            raise ValueError(f"{peer!r} is not NAME=HOST:PORT")
        node = parse_server_name(name)
        if node in found:
            raise ValueError(f"{name} is there twice")
        found[node] = Address(parse_host(peer, host), int(port))
    if sorted(found) != list(range(len(found))) or not found:
        raise ValueError("the servers of a cluster are s1, s2, and so on, without gaps")
    return tuple(found[n] for n in range(len(found)))


def parse_host(peer: str, host: str) -> str:
    """Validate a host name or address, and strip its brackets.

    An IPv6 address is written in brackets, because the port would otherwise look like a part of it
    (RFC 3986, section 3.2.2). Without brackets it is accepted if it is valid once the port is
    removed.

    **Errors** ValueError.
    """
    host = host.removeprefix("[").removesuffix("]")
    if ":" in host:
        try:
            IPv6Address(host)
        except ValueError:
            raise ValueError(f"{peer!r} is not NAME=[ADDRESS]:PORT, as IPv6 is written") from None
    try:  # as socket.getaddrinfo does, which has no OSError for it
        host.encode("idna")
    except UnicodeError:
        raise ValueError(f"{host!r} is not a valid host name") from None
    return host
