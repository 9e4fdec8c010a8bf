"""The public path of :mod:`ballotproof.impl.address`."""

from ...address import (
    Address,
    format_server_name,
    parse_host,
    parse_peer_addresses,
    parse_server_name,
)

__all__ = [
    "Address",
    "format_server_name",
    "parse_host",
    "parse_peer_addresses",
    "parse_server_name",
]
