"""Agree on a name for a cluster that was started without one.

The first leader generates a name and commits it like any other command, so all servers learn the
same name, however often the leader changes.
"""

from __future__ import annotations

from ..key_value_store import KeyValueStore, encode_command
from ..storage.owner import new_cluster
from ..transport.cluster_identity import ClusterIdentity
from .wire import NAME_LENGTH

__all__ = ["get_replicated_cluster_name", "make_cluster_name_command"]

NAMER = -1
"""The client ID of the naming command. Real clients have IDs from 0 up, so it is unique, and its
first command is applied once, however often and by whomever it is proposed."""

KEY = "cluster".ljust(NAME_LENGTH + 1, ".")
"""The key that holds the name. It is too long for any client to read or write."""


def make_cluster_name_command(belonging: ClusterIdentity) -> bytes:
    """Return the command that stores the cluster's name, generating one if none is known."""
    name = belonging.name or belonging.heard or new_cluster()
    return encode_command(NAMER, 1, "write", KEY, name)


def get_replicated_cluster_name(app: KeyValueStore) -> str | None:
    name = app.values.get(KEY)
    return name if isinstance(name, str) else None
