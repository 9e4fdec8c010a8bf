"""The options that the commands of ``ballotproof live`` share, and their one-line error
messages."""

from __future__ import annotations

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

import click

from ...address import Address, parse_peer_addresses
from ..transport.certificate_validation import InvalidCredentials
from ..transport.cluster_identity import (
    ClusterIdentity,
    ClusterMismatch,
    find_cluster_names_in_certificate,
)
from ..transport.security import Credentials, TlsContexts

__all__ = [
    "DIRECTORY",
    "FILE",
    "CommandFailed",
    "InvalidUsage",
    "OneLineErrorGroup",
    "add_connection_options",
    "add_optional_connection_options",
    "build_tls_contexts_from_options",
    "parse_peer_options",
    "resolve_cluster_option",
]

FILE = click.Path(dir_okay=False, path_type=Path)
DIRECTORY = click.Path(file_okay=False, path_type=Path)

F = TypeVar("F", bound=Callable[..., Any])

EXAMPLES = {
    "peers": "--peer s1=HOST:PORT, once for each server of the cluster",
    "name": "a name such as colour",
    "value": "a value; one with spaces needs quotes",
    "data": "--data DIRECTORY, the data directory of this server",
    "server": "--id s1, or which of the servers this is",
    "directory": "a directory for the files",
}


class InvalidUsage(click.ClickException):
    """The options are invalid or contradict each other."""

    exit_code = 64


class CommandFailed(click.ClickException):
    """The command started, but could not finish."""

    exit_code = 1


class CommandLineError(click.ClickException):
    """The command line has an unknown or malformed command or option."""

    exit_code = click.UsageError.exit_code


class OneLineErrorGroup(click.Group):
    """Reports a usage error in one line, with a hint on what to type."""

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
                return f"{text} A name or value that begins with - goes after --: put -- x -5"
        case _ if "unexpected extra argument" in text:
            return f"{text}. A name or value with spaces needs quotes."
        case _:
            pass
    return text if error.ctx is None else f"{text} See `{error.ctx.command_path} --help`."


def add_optional_connection_options(f: F) -> F:
    """Add the connection options to a command that can do without ``--peer``."""
    return add_connection_options(f, required=False)


def add_connection_options(f: F, *, required: bool = True) -> F:
    """Add the options that both servers and clients need in order to connect."""
    for option in (
        click.option("--cluster", metavar="NAME", help="The cluster; reject all others."),
        click.option("--insecure", is_flag=True, help="Plain TCP, without authentication."),
        click.option("--ca", type=FILE, help="The CA that issued all certificates."),
        click.option("--key", type=FILE, help="The key of the certificate."),
        click.option("--cert", type=FILE, help="The certificate of this server or client."),
        click.option(
            "--peer",
            "peers",
            multiple=True,
            required=required,
            metavar="NAME=HOST:PORT",
            help="Repeat for each server, including this one: s1, s2, and so on.",
        ),
    ):
        f = option(f)
    return f


def parse_peer_options(peers: tuple[str, ...]) -> tuple[Address, ...]:
    try:
        return parse_peer_addresses(peers)
    except ValueError as error:
        raise InvalidUsage(f"--peer: {error}") from None


def build_tls_contexts_from_options(
    cert: Path | None, key: Path | None, ca: Path | None, server: str | None, *, insecure: bool
) -> TlsContexts:
    """Load the credentials of ``server``, or of a client if that is None."""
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
    """Return the cluster that ``--cluster`` names, or else the one that the certificate names."""
    certificate = security.certificate
    names = (
        frozenset[str]()
        if certificate is None
        else find_cluster_names_in_certificate(certificate.names)
    )
    try:
        called = ClusterIdentity(cluster)
        called.require_same_cluster(
            "this certificate", None, [] if certificate is None else certificate.names
        )
    except ValueError as error:
        raise InvalidUsage(f"--cluster: {error}") from None
    except ClusterMismatch as error:
        raise InvalidUsage(
            f"--cluster: {error}; name that one, or have another certificate issued"
        ) from None
    return ClusterIdentity(min(names)) if cluster is None and len(names) == 1 else called
