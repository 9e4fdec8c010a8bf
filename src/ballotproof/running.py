"""Run node code from Python, and send requests to running nodes: see ``ballotproof run``."""

from .impl.address import Address
from .impl.host.live.blocking_client import ClusterClient, connect
from .impl.host.live.client import NoAnswer
from .impl.host.live.local_nodes import LocalCluster
from .impl.host.live.options import CommandFailed, InvalidUsage
from .impl.host.transport.security import Credentials, TlsContexts

__all__ = [
    "Address",
    "ClusterClient",
    "CommandFailed",
    "Credentials",
    "InvalidUsage",
    "LocalCluster",
    "NoAnswer",
    "TlsContexts",
    "connect",
]
