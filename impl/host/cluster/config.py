"""Parse and validate a server's TOML configuration. Paths are relative to the file's directory."""

from __future__ import annotations

import difflib
import ipaddress
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import msgspec
from msgspec import Struct

from ...address import Address, format_server_name, parse_peer_addresses, parse_server_name
from ...cluster.settings import Limits, Tuning
from ...core import NodeId
from ..transport.cluster_identity import ClusterIdentity
from ..transport.security import Credentials

__all__ = ["Config", "InvalidConfiguration", "is_loopback", "parse_address", "parse_config"]

EVERYWHERE = ("0.0.0.0", "::")
PATH_SETTINGS = {
    "data": "/var/lib/ballotproof",
    "tls.certificate": "s1.pem",
    "tls.key": "s1.key",
    "tls.authority": "ca.pem",
}
"""The required paths, each with an example. An empty one would mean the configuration's folder."""


class InvalidConfiguration(Exception):
    """The configuration is invalid, and nothing was started. The message says what to change."""


class TlsSettings(Struct, frozen=True):
    certificate: str
    key: str
    authority: str


class ClientSettings(Struct, frozen=True):
    listen: str = "127.0.0.1:2379"
    url: str = ""
    require_certificate: bool = False
    allow_anonymous: bool = False


class ConfigFile(Struct, frozen=True):
    name: str
    cluster: str
    data: str
    peers: dict[str, str]
    listen: str = ""
    join: bool = False
    insecure: bool = False
    throwaway: bool = False
    trace: str = ""
    tls: TlsSettings | None = None
    clients: ClientSettings = ClientSettings()
    raft: Tuning = Tuning()
    limits: Limits = Limits()


TABLES: dict[str, type[Struct]] = {
    "tls": TlsSettings,
    "clients": ClientSettings,
    "raft": Tuning,
    "limits": Limits,
}


@dataclass(frozen=True, slots=True)
class Config:
    """A validated configuration. Other servers connect to ``peer``; this one binds ``listen``."""

    me: NodeId
    cluster: str
    data: Path
    founders: dict[NodeId, str]
    peer: Address
    listen: Address
    clients: Address
    url: str
    credentials: Credentials | None
    require_certificate: bool
    trace: Path | None
    tuning: Tuning
    limits: Limits
    serves_anonymous_clients: bool = False
    throwaway: bool = False

    @property
    def name(self) -> str:
        return format_server_name(self.me)

    @property
    def removal_marker_path(self) -> Path:
        """The empty file that a server creates when it learns that it was removed."""
        return self.data / "removed"

    @property
    def stale_data_marker_path(self) -> Path:
        """The file in which a server notes why its data directory must not be served again: it is
        an older copy, or its log has diverged from the cluster's."""
        return self.data / "outdated"


def parse_address(text: str) -> Address:
    """Parse ``HOST:PORT``. **Errors** ValueError."""
    try:
        if "/" not in text:
            return parse_peer_addresses([f"s1={text}"])[0]
    except ValueError:
        pass
    raise ValueError(f"{text!r} is not HOST:PORT")


def parse_config(text: str, path: Path) -> Config:
    """Parse the text of the configuration file at ``path``. **Errors** Misconfigured."""
    try:
        said = tomllib.loads(text)
        _validate_setting_names(said, ConfigFile, "")
        return _build_config(msgspec.convert(said, ConfigFile), path.parent)
    except (ValueError, msgspec.ValidationError, RecursionError) as error:
        raise InvalidConfiguration(f"{path}: {str(error).replace('`$.', '`')}") from None


def _validate_setting_names(said: dict[str, Any], kind: type[Struct], table: str) -> None:
    known = kind.__struct_fields__
    for name, value in said.items():
        if name not in known:
            near = difflib.get_close_matches(name.lower(), known, 1)
            hint = f"did you mean {near[0]}?" if near else f"there are {', '.join(known)}"
            if table and name in ConfigFile.__struct_fields__:
                hint = f"{name} belongs above the first [table]"
            raise ValueError(f"there is no setting {table}{name}; {hint}")
        if isinstance(value, str) and any(x < " " for x in value):
            raise ValueError(f"{table}{name} has a control character; in a path, write / for \\")
        if value == "" and table + name in PATH_SETTINGS:
            example = f'{name} = "{PATH_SETTINGS[table + name]}"'
            raise ValueError(f"{table}{name} is empty; give a path, such as {example}")
        if name in TABLES and isinstance(value, dict):
            _validate_setting_names(value, TABLES[name], f"{name}.")


def is_loopback(at: Address) -> bool:
    try:
        return ipaddress.ip_address(at.host).is_loopback
    except ValueError:
        return at.host == "localhost"


def _build_config(x: ConfigFile, folder: Path) -> Config:
    me, peers = (
        parse_server_name(x.name),
        {parse_server_name(n): parse_address(at) for n, at in x.peers.items()},
    )
    ClusterIdentity(x.cluster)
    if me not in peers:
        raise ValueError(f'[peers] lacks this server; add {x.name} = "HOST:PORT"')
    if len(set(peers.values())) < len(peers):
        raise ValueError("two servers in [peers] have the same address")
    if any(at.host in EVERYWHERE for at in peers.values()):
        raise ValueError("[peers] says where servers are reached; 0.0.0.0 belongs in `listen`")
    if not x.join and sorted(peers) != list(range(len(peers))):
        raise ValueError("the first [peers] are s1, s2 and so on; a later one has `join = true`")
    if (x.tls is None) != x.insecure:
        raise ValueError("give either [tls] or, for plain TCP and HTTP, `insecure = true`")
    if x.insecure and x.clients.require_certificate:
        raise ValueError("clients.require_certificate needs [tls]")
    clients, scheme = parse_address(x.clients.listen), "http" if x.insecure else "https"
    url = urlsplit(x.clients.url or f"{scheme}://{clients}")
    if url.scheme != scheme or url.hostname in (None, *EVERYWHERE):
        raise ValueError(
            f'say where clients reach this server: clients.url = "{scheme}://HOST:PORT"'
        )
    tls, listen = x.tls, parse_address(x.listen) if x.listen else peers[me]
    if x.clients.require_certificate and x.clients.allow_anonymous:
        raise ValueError("give either clients.require_certificate or clients.allow_anonymous")
    for at in (clients, listen):
        if x.insecure and not (x.clients.allow_anonymous or is_loopback(at)):
            raise ValueError(
                f"with `insecure = true`, anyone who reaches {at} could read and change all data. "
                "Use [tls] or 127.0.0.1, or accept that with `allow_anonymous = true` in [clients]"
            )
    return Config(
        me=me,
        cluster=x.cluster,
        data=folder / x.data,
        founders={} if x.join else {n: str(at) for n, at in sorted(peers.items())},
        peer=peers[me],
        listen=listen,
        clients=clients,
        url=url.geturl(),
        credentials=None
        if tls is None
        else Credentials(folder / tls.certificate, folder / tls.key, folder / tls.authority),
        require_certificate=x.clients.require_certificate,
        trace=folder / x.trace if x.trace else None,
        tuning=x.raft,
        limits=x.limits,
        throwaway=x.throwaway,
        serves_anonymous_clients=x.insecure or x.clients.allow_anonymous,
    )
