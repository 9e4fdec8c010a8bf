"""Who may speak: TLS with certificates on both sides, from an authority of the cluster's own.

A server's certificate names the server (``s1``), and it is looked at on both sides: who connects
checks that the one it reaches is the one it wants, who is connected to checks that the sender of
packets is the one it says. A client needs some certificate of that authority. Nothing older than
TLS 1.3 is spoken.

**Renewal** ``load_cert_chain`` reads files when it is called, and never again, so the files are
looked at for each new connection, and read again when they have changed. Connections that are open
stay: TLS looks at a certificate in the handshake only.
"""

from __future__ import annotations

import logging
import ssl
from asyncio import StreamWriter
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

from msgspec import Struct

from .certificate_validation import (
    Certificate,
    InvalidCredentials,
    load_ssl_context,
    validate_certificate,
)

__all__ = ["Credentials", "TlsContexts", "get_peer_dns_names"]

log = logging.getLogger(__name__)

SOON = timedelta(days=14)

Stamp = tuple[tuple[int, int, int] | None, ...]


class Credentials(Struct, frozen=True):
    """Files in PEM: the certificate (with those between it and the authority), its key, and the
    authority."""

    certificate: Path
    key: Path
    authority: Path


class TlsContexts:
    """How connections are made. Without credentials they are plain, and nobody is checked.

    ``name``: of the server whose certificate it is; None for a client's, of which less is asked.
    ``passphrase`` is asked for once, if the key has one.

    **Errors** Unfit, an OSError, if the files cannot be used or others would refuse them.
    """

    def __init__(
        self,
        credentials: Credentials | None,
        name: str | None = None,
        passphrase: Callable[[], str] | None = None,
    ) -> None:
        self.credentials, self.name = credentials, name
        self.passphrase = _cache_passphrase(passphrase)
        self.contexts: tuple[ssl.SSLContext, ssl.SSLContext] | None = None
        self.certificate: Certificate | None = None
        if credentials is not None:
            self.stamp = _stat_credentials(credentials)
            self.load_credentials(credentials)

    @property
    def is_enabled(self) -> bool:
        return self.credentials is not None

    @property
    def server_context(self) -> ssl.SSLContext | None:
        """For the next connection of somebody else."""
        self.reload_if_changed()
        return None if self.contexts is None else self.contexts[0]

    @property
    def client_context(self) -> ssl.SSLContext | None:
        """For the next connection to somebody else."""
        self.reload_if_changed()
        return None if self.contexts is None else self.contexts[1]

    def load_credentials(self, credentials: Credentials) -> None:
        """**Errors** Unfit; then all is as it was."""
        files = credentials.certificate, credentials.key, credentials.authority
        self.certificate = found = validate_certificate(*files, self.name, self.passphrase)
        self.contexts = (
            load_ssl_context(ssl.PROTOCOL_TLS_SERVER, *files, self.passphrase),
            load_ssl_context(ssl.PROTOCOL_TLS_CLIENT, *files, self.passphrase),
        )
        if found.time_to_expiry < SOON:
            log.warning("%s is valid until %s only", files[0], found.until)

    def reload_if_changed(self) -> None:
        """Take what is in the files now. Whoever replaces them does so one by one, so that they may
        not fit together for a moment."""
        if self.credentials is None or (stamp := _stat_credentials(self.credentials)) == self.stamp:
            return
        self.stamp = stamp
        try:
            self.load_credentials(self.credentials)
        except InvalidCredentials as error:
            log.warning(
                "the certificate was changed and is not taken, the old one stays: %s", error
            )
        else:
            assert self.certificate is not None
            log.info("a renewed certificate is taken, valid until %s", self.certificate.until)


def _cache_passphrase(ask: Callable[[], str] | None) -> Callable[[], str] | None:
    known: list[str] = []

    def get_passphrase() -> str:
        if not known:
            assert ask is not None
            known.append(ask())
        return known[0]

    return None if ask is None else get_passphrase


def _stat_credentials(credentials: Credentials) -> Stamp:
    found: list[tuple[int, int, int] | None] = []
    for path in (credentials.certificate, credentials.key, credentials.authority):
        try:
            stat = path.stat()
        except OSError:
            found.append(None)
        else:
            found.append((stat.st_mtime_ns, stat.st_size, stat.st_ino))
    return tuple(found)


def get_peer_dns_names(writer: StreamWriter) -> frozenset[str]:
    """Whom the certificate of the other side names."""
    certificate = writer.get_extra_info("peercert") or {}
    alternatives = certificate.get("subjectAltName", ())
    return frozenset(name.lower() for kind, name in alternatives if kind == "DNS")
