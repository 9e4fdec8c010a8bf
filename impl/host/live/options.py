"""What the commands have in common: options, and errors that say in a line what to type."""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

import click

from ..transport.address import Address, parse_peers
from ..transport.certificate_validation import InvalidCredentials
from ..transport.cluster_identity import ClusterIdentity, ClusterMismatch, find_certified_clusters
from ..transport.security import Credentials, TlsContexts

__all__ = [
    "DIRECTORY",
    "FILE",
    "CommandFailed",
    "InvalidUsage",
    "OneLineErrorGroup",
    "add_connection_options",
    "load_tls_options",
    "parse_peer_options",
    "resolve_cluster_option",
]

FILE = click.Path(dir_okay=False, path_type=Path)
DIRECTORY = click.Path(file_okay=False, path_type=Path)

F = TypeVar("F", bound=Callable[..., Any])

EXAMPLES = {
    "peers": "--peer s1=HOST:PORT, once for each server of the cluster",
    "name": "a name such as colour",
    "value": "a value; one with spaces stands in quotes",
    "data": "--data DIRECTORY, where this server stores what it must not lose",
    "server": "--id s1, or which of the servers this is",
    "directory": "a directory for the files",
}


class InvalidUsage(click.ClickException):
    """The command cannot be meant so."""

    exit_code = 64


class CommandFailed(click.ClickException):
    """It was begun, and had to be given up."""

    exit_code = 1


class CommandLineError(click.ClickException):
    """There is no such command or option, or it is not written so."""

    exit_code = click.UsageError.exit_code


class OneLineErrorGroup(click.Group):
    """Tells of a wrong command line in one line, and what to type instead."""

    def invoke(self, ctx: click.Context) -> Any:
        try:
            return super().invoke(ctx)
        except click.UsageError as error:
            raise CommandLineError(_format_usage_error(error)) from None


def _format_usage_error(error: click.UsageError) -> str:
    text = " ".join(error.format_message().split())
    match error:
        case click.MissingParameter(param=click.Parameter(name=str() as name)):
            if name in EXAMPLES:
                return f"{text} Add {EXAMPLES[name]}."
        case click.NoSuchOption(option_name=option):
            if option[1:2].isdigit() or len(option) == 2:
                return f"{text} A name or value that begins with - stands behind --: put -- x -5"
        case _ if "unexpected extra argument" in text:
            return f"{text}. A name or value with spaces stands in quotes."
        case _:
            pass
    return text if error.ctx is None else f"{text} See `{error.ctx.command_path} --help`."


def add_connection_options(f: F) -> F:
    """What servers and clients have to know."""
    for option in (
        click.option("--cluster", metavar="NAME", help="Which cluster; refuse servers of others."),
        click.option("--insecure", is_flag=True, help="Plain TCP, and nobody is checked."),
        click.option("--ca", type=FILE, help="The authority that all certificates are from."),
        click.option("--key", type=FILE, help="The key of the certificate."),
        click.option("--cert", type=FILE, help="The certificate of this server or client."),
        click.option(
            "--peer",
            "peers",
            multiple=True,
            required=True,
            metavar="NAME=HOST:PORT",
            help="Each server, this one too: s1, s2, and so on.",
        ),
    ):
        f = option(f)
    return f


def parse_peer_options(peers: tuple[str, ...]) -> tuple[Address, ...]:
    try:
        return parse_peers(peers)
    except ValueError as error:
        raise InvalidUsage(f"--peer: {error}") from None


def load_tls_options(
    cert: Path | None, key: Path | None, ca: Path | None, server: str | None, *, insecure: bool
) -> TlsContexts:
    """For server ``server``, or for a client."""
    if insecure:
        if (cert, key, ca) != (None, None, None):
            raise InvalidUsage("--insecure uses no --cert, --key and --ca")
        return TlsContexts(None)
    if cert is None or key is None or ca is None:
        raise InvalidUsage("--cert, --key and --ca are needed; or --insecure, for plain TCP")

    def prompt_passphrase() -> str:
        answer: str = click.prompt(f"Passphrase of {key}", hide_input=True, err=True)
        return answer

    try:
        return TlsContexts(
            Credentials(cert, key, ca), server, prompt_passphrase if sys.stdin.isatty() else None
        )
    except InvalidCredentials as error:
        raise InvalidUsage(str(error)) from None


def resolve_cluster_option(cluster: str | None, security: TlsContexts) -> ClusterIdentity:
    """To the cluster that is named, or for which the certificate is."""
    certificate = security.certificate
    names = frozenset[str]() if certificate is None else find_certified_clusters(certificate.names)
    try:
        called = ClusterIdentity(cluster)
        called.verify_peer(
            "this certificate", None, [] if certificate is None else certificate.names
        )
    except ValueError as error:
        raise InvalidUsage(f"--cluster: {error}") from None
    except ClusterMismatch as error:
        raise InvalidUsage(
            f"--cluster: {error}; name that one, or have another certificate issued"
        ) from None
    return ClusterIdentity(min(names)) if cluster is None and len(names) == 1 else called
