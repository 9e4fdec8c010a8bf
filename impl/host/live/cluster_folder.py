"""The folder of a local cluster: ``cluster.json``, certificates, and each node's store and logs."""

from __future__ import annotations

import random
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Annotated

import msgspec
from msgspec import Meta, Struct

from ...address import Address, format_server_name
from ..storage.owner import new_cluster
from ..transport.demo_certificates import CLIENT, generate_certificates
from ..transport.security import TlsContexts
from ..transport.sockets import listen
from .options import InvalidUsage, build_tls_contexts_from_options

__all__ = ["DEFAULT_FOLDER", "ClusterFile", "create_cluster_folder", "read_cluster_file"]

DEFAULT_FOLDER = Path("ballotproof-run")
FILE_NAME = "cluster.json"
HOST = "127.0.0.1"
PORTS = range(20_000, 32_000)
"""Below the ports that Linux and macOS give to outgoing connections, one of which could otherwise
take the port of a node while it is down."""


class ClusterFile(Struct, frozen=True, omit_defaults=True):
    """The settings that a cluster keeps for life. ``program`` is the identity of what it runs."""

    program: str
    cluster: Annotated[str, Meta(pattern="^[0-9a-f]{16}$")]
    ports: Annotated[tuple[Annotated[int, Meta(gt=0, lt=65536)], ...], Meta(min_length=1)]
    insecure: bool
    trace: bool
    constants: tuple[str, ...] = ()
    quorums: tuple[str, ...] = ()
    sizes: tuple[str, ...] = ()

    @property
    def addresses(self) -> tuple[Address, ...]:
        return tuple(Address(HOST, port) for port in self.ports)

    @property
    def names(self) -> list[str]:
        return [format_server_name(n) for n in range(len(self.ports))]

    def refuse_other_options(
        self, constants: Sequence[str], quorums: Sequence[str], sizes: Sequence[str] = ()
    ) -> None:
        """Refuse options that do not repeat the cluster's. **Errors** InvalidUsage."""
        if other := {*constants, *quorums, *(sizes if self.sizes else ())} - {
            *self.constants,
            *self.quorums,
            *self.sizes,
        }:
            raise InvalidUsage(
                f"the cluster was not started with {min(other)}; leave it out, or name a new "
                "folder with --data"
            )

    def load_credentials(self, folder: Path, server: str | None) -> TlsContexts:
        """Load the credentials of a node, or of a client if ``server`` is None."""
        if self.insecure:
            return TlsContexts(None)
        stem = folder / "certs" / (server or CLIENT)
        files = stem.with_suffix(".pem"), stem.with_suffix(".key"), stem.with_name("ca.pem")
        return build_tls_contexts_from_options(*files, server, insecure=False)


def read_cluster_file(folder: Path) -> ClusterFile:
    """**Errors** InvalidUsage."""
    file = folder / FILE_NAME
    try:
        return msgspec.json.decode(file.read_bytes(), type=ClusterFile)
    except FileNotFoundError:
        raise InvalidUsage(
            f"{folder} holds no cluster; name its folder with --data, or start one in a new "
            "folder with `ballotproof run TARGET --nodes 3`"
        ) from None
    except (OSError, ValueError) as error:
        raise InvalidUsage(f"{file} cannot be read: {error}") from None


def create_cluster_folder(
    folder: Path,
    program: str,
    nodes: int,
    port: int | None,
    *,
    insecure: bool,
    trace: bool,
    constants: tuple[str, ...] = (),
    quorums: tuple[str, ...] = (),
    sizes: tuple[str, ...] = (),
) -> None:
    """Create the folder. ``NAME.new`` marks a node that may still create its store; one that has
    lost its store must not start afresh. **Errors** InvalidUsage."""
    ports = _choose_ports(nodes, port)
    made = ClusterFile(program, new_cluster(), ports, insecure, trace, constants, quorums, sizes)
    try:
        if not insecure:
            generate_certificates(folder / "certs", [*made.names, CLIENT], made.cluster)
        folder.mkdir(parents=True, exist_ok=True)
        for name in made.names:
            (folder / f"{name}.new").touch()
        (folder / FILE_NAME).write_bytes(msgspec.json.format(msgspec.json.encode(made)))
    except ImportError:
        raise InvalidUsage(
            "certificates need trustme: pip install 'ballotproof[live]', or add --insecure"
        ) from None
    except OSError as error:
        raise InvalidUsage(f"cannot write to {folder}: {error.strerror}") from None


def _choose_ports(count: int, first: int | None) -> tuple[int, ...]:
    candidates = random.SystemRandom().sample(PORTS, 1000)
    free: list[int] = []
    for port in candidates if first is None else range(first, min(first + count, 65536)):
        with suppress(OSError):
            listen(Address(HOST, port))[0].close()
            free.append(port)
        if len(free) == count:
            return tuple(free)
    raise InvalidUsage(f"{count} free ports from {first or PORTS[0]} are needed; change --port")
