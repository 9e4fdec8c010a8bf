"""Validate a replica's settings, and open or create its store."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any, cast

from msgspec.structs import replace

from ...address import Address, format_server_name, parse_server_name
from ...cluster.settings import Limits, Tuning
from ...core import NodeId
from ...embedded.errors import InvalidSettings
from ...embedded.first_start import refuse_wrong_start
from ...embedded.replicated_class import ReplicatedClass
from ...raft.configuration import Configuration
from ...raft.records import Durable
from ..cluster.config import EVERYWHERE, Config, is_loopback, parse_address
from ..cluster.data_directory import OBJECT_IDENTITY, Disk, create_store, open_store
from ..transport.cluster_identity import ClusterIdentity
from ..transport.security import Credentials

__all__ = ["build_config", "open_or_create_store", "parse_member_address", "parse_member_name"]


def parse_member_name(name: str) -> NodeId:
    """Return the node ID of a name such as ``s1``. **Errors** InvalidSettings."""
    try:
        return parse_server_name(str(name))
    except ValueError as error:
        raise InvalidSettings(str(error)) from None


def parse_member_address(text: str) -> Address:
    """Parse the ``HOST:PORT`` at which others reach a member. **Errors** InvalidSettings."""
    try:
        address = parse_address(str(text))
    except ValueError as error:
        raise InvalidSettings(str(error)) from None
    if address.host in EVERYWHERE or not re.fullmatch(r"[\w.:%-]+", address.host):
        raise InvalidSettings(f"other replicas cannot reach {text!r}; to bind it, pass listen=")
    return address


def build_config(
    definition: ReplicatedClass[Any],
    name: str,
    peers: Mapping[str, str],
    data: str | os.PathLike[str],
    *,
    tls: str | os.PathLike[str] | Credentials | None,
    insecure: bool,
    cluster: str | None,
    join: bool,
    listen: str | None,
    tuning: Tuning,
    throwaway: bool = False,
    allow_anonymous: bool = False,
) -> Config:
    """Convert a replica's arguments to the host's configuration. **Errors** InvalidSettings."""
    if not isinstance(cast("object", peers), Mapping):
        raise InvalidSettings('peers maps names to addresses: {"s1": "HOST:PORT", "s2": ...}')
    me = parse_member_name(name)
    addresses = {parse_member_name(n): parse_member_address(at) for n, at in peers.items()}
    if me not in addresses:
        raise InvalidSettings(f'peers lacks this replica; add "{name}": "HOST:PORT"')
    if len(set(addresses.values())) < len(addresses):
        raise InvalidSettings("two replicas in peers have the same address")
    if (tls is None) != insecure:
        raise InvalidSettings(
            f"pass either tls=DIRECTORY, which holds {name}.pem, {name}.key and ca.pem, or "
            "insecure=True for plain TCP on 127.0.0.1"
        )
    if tls is not None and not isinstance(tls, Credentials):
        tls = Credentials(Path(tls, f"{name}.pem"), Path(tls, f"{name}.key"), Path(tls, "ca.pem"))
    if not os.fspath(data):
        raise InvalidSettings("data is empty; name a directory for this replica")
    if cluster is None:
        cluster = "-".join(re.findall(r"[a-z0-9]+", definition.name.lower()[:63])) or "object"
    try:
        ClusterIdentity(cluster)
        bound = addresses[me] if listen is None else parse_address(listen)
    except ValueError as error:
        raise InvalidSettings(str(error)) from None
    if allow_anonymous and not insecure:
        raise InvalidSettings("with tls, each replica needs a certificate; drop allow_anonymous")
    if insecure and not (allow_anonymous or is_loopback(bound)):
        raise InvalidSettings(
            f"with insecure=True, anyone who reaches {bound} could read and change all data. "
            "Use tls= or 127.0.0.1, or accept that with allow_anonymous=True"
        )
    return Config(
        me=me,
        cluster=cluster,
        data=Path(data).absolute(),
        founders={} if join else {n: str(at) for n, at in sorted(addresses.items())},
        peer=addresses[me],
        listen=bound,
        clients=bound,  # unused: the clients are in this process
        url="",
        credentials=tls,
        require_certificate=False,
        trace=None,
        tuning=replace(tuning, balance_ms=0, split_requests=0),
        limits=Limits(),
        throwaway=throwaway,
    )


def open_or_create_store(config: Config, *, create: bool) -> Disk:
    """Open the replica's store. **Errors** InvalidSettings, StorageFailure, Damaged."""
    if config.removal_marker_path.exists():
        raise InvalidSettings(
            f"{config.name} was removed from its cluster; to return, it needs add_member, the "
            "name that this gives it, join=True, create=True and an empty directory"
        )
    has_store = (config.data / "identity").exists()
    refuse_wrong_start(config.name, str(config.data), has_store=has_store, create=create)
    if create:
        if sorted(config.founders) != list(range(len(config.founders))):
            raise InvalidSettings(
                "the first replicas are s1, s2 and so on, without gaps; a later one has join=True"
            )
        create_store(config, [], OBJECT_IDENTITY)
    disk = open_store(config, OBJECT_IDENTITY)
    known = [
        *disk.state.founders,
        *_list_members_in_stored_log(disk.state.groups.get(0, Durable())),
    ]
    if unknown := [n for n in config.founders if n > max(known, default=config.me)]:
        disk.close()
        raise InvalidSettings(
            f"peers lists {', '.join(map(format_server_name, unknown))}, but {config.data} knows "
            "of no such member. Start without it: add_member adds a member, and tells all replicas"
        )
    return disk


def _list_members_in_stored_log(stored: Durable) -> list[NodeId]:
    found = [x.payload for x in stored.log.entries if isinstance(x.payload, Configuration)]
    if stored.snapshot is not None:
        found.append(stored.snapshot.configuration)
    return [n for configuration in found for n in configuration.members]
