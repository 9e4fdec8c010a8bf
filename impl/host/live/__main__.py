"""``ballotproof live``, also ``python -m ballotproof.impl.host.live``: minimal servers and a
client.

The client runs wherever Python does. The server (:mod:`.server_process`) is imported only when one
is started, after checking that the platform supports it.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable
from pathlib import Path
from typing import Any

import click

from ...address import format_server_name, parse_server_name
from ..storage.owner import Owner
from ..storage.system_calls import explain_unsupported_platform
from ..transport.cluster_identity import ClusterIdentity
from ..transport.demo_certificates import CLIENT, generate_certificates
from .client import Client, InvalidKeyOrValue, NoAnswer
from .options import (
    DIRECTORY,
    FILE,
    CommandFailed,
    InvalidUsage,
    OneLineErrorGroup,
    add_connection_options,
    build_tls_contexts_from_options,
    parse_peer_options,
    resolve_cluster_option,
)

DEADLINE = click.option(
    "--time",
    "--deadline-s",
    "deadline_s",
    type=click.FloatRange(0.1),
    default=30.0,
    show_default=True,
)


@click.group(cls=OneLineErrorGroup)
def main() -> None:
    """Run minimal Raft servers, and write and read values."""


@main.command()
@click.option("--id", "server", required=True, help="Which of the servers this is.")
@add_connection_options
@click.option("--data", type=DIRECTORY, required=True, help="The server's data directory.")
@click.option("--new", is_flag=True, help="First start: create the store in --data.")
@click.option("--log", "file", type=FILE, help="Write a trace here, for `conform`.")
@click.option(
    "--tick-ms",
    type=click.FloatRange(1, 1000),
    default=10.0,
    show_default=True,
    help="Heartbeats are 10 ticks apart; the election timeout is 100 to 200 ticks.",
)
def serve(
    server: str,
    peers: tuple[str, ...],
    cert: Path | None,
    key: Path | None,
    ca: Path | None,
    insecure: bool,
    cluster: str | None,
    data: Path,
    new: bool,
    file: Path | None,
    tick_ms: float,
) -> None:
    """Run one server until SIGTERM or SIGINT. Needs Linux or macOS."""
    servers = parse_peer_options(peers)
    try:
        me = parse_server_name(server)
    except ValueError as error:
        raise InvalidUsage(f"--id: {error}") from None
    if me >= len(servers):
        raise InvalidUsage(f"--id: there is no --peer {server}")
    if len(set(servers)) < len(servers):
        raise InvalidUsage(
            "--peer: two servers have the same address; each needs a port of its own"
        )
    if math.isnan(tick_ms):
        raise InvalidUsage("--tick-ms: a number from 1 to 1000 is needed")
    security = build_tls_contexts_from_options(cert, key, ca, server, insecure=insecure)
    owner = Owner(server, resolve_cluster_option(cluster, security).name)
    why = explain_unsupported_platform()
    if why is not None:
        raise InvalidUsage(f"{why}. put, get and certificates work here")
    from .server_process import serve_until_signal  # noqa: PLC0415 - it cannot be imported everywhere

    serve_until_signal(me, servers, security, data, owner, file, tick_ms / 1000, new=new)


@main.command()
@add_connection_options
@DEADLINE
@click.argument("name")
@click.argument("value")
def put(
    peers: tuple[str, ...],
    cert: Path | None,
    key: Path | None,
    ca: Path | None,
    insecure: bool,
    cluster: str | None,
    deadline_s: float,
    name: str,
    value: str,
) -> None:
    """Write a value. If the command succeeds, the value is committed."""
    security = build_tls_contexts_from_options(cert, key, ca, None, insecure=insecure)
    client = Client(
        parse_peer_options(peers), security, deadline_s, resolve_cluster_option(cluster, security)
    )

    async def write_value() -> None:
        await client.write(name, value)
        await client.close()

    run_client_request(write_value)


@main.command()
@add_connection_options
@DEADLINE
@click.argument("name")
def get(
    peers: tuple[str, ...],
    cert: Path | None,
    key: Path | None,
    ca: Path | None,
    insecure: bool,
    cluster: str | None,
    deadline_s: float,
    name: str,
) -> None:
    """Print the current value of a name; exit code 1 if it has none."""
    security = build_tls_contexts_from_options(cert, key, ca, None, insecure=insecure)
    client = Client(
        parse_peer_options(peers), security, deadline_s, resolve_cluster_option(cluster, security)
    )

    async def print_value() -> None:
        found = await client.read(name)
        await client.close()
        if found is None:
            raise CommandFailed(f"there is no {name}")
        click.echo(found)

    run_client_request(print_value)


def run_client_request(ask: Callable[[], Any]) -> None:
    try:
        asyncio.run(ask())
    except InvalidKeyOrValue as error:
        raise InvalidUsage(str(error)) from None
    except NoAnswer as error:
        raise CommandFailed(str(error)) from None


@main.command()
@click.argument("directory", type=DIRECTORY)
@click.option(
    "--nodes", "--servers", "servers", type=click.IntRange(1, 99), default=3, show_default=True
)
@click.option("--cluster", metavar="NAME", help="Restrict the certificates to this cluster.")
def certificates(directory: Path, servers: int, cluster: str | None) -> None:
    """Create a test CA, and certificates for s1, s2 and so on and for a client. Needs trustme (`pip
    install 'ballotproof[live]'`). In production, use your own CA."""
    names = [format_server_name(n) for n in range(servers)] + [CLIENT]
    try:
        made = generate_certificates(directory, names, ClusterIdentity(cluster).name)
    except ValueError as error:
        raise InvalidUsage(f"--cluster: {error}") from None
    except ImportError:
        raise InvalidUsage("trustme is needed: pip install 'ballotproof[live]'") from None
    except OSError as error:
        raise InvalidUsage(str(error)) from None
    for path in made:
        click.echo(str(path))


if __name__ == "__main__":
    main()
