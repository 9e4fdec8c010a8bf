"""Mutual TLS, with certificates from the cluster's own certificate authority.

A server's certificate names the server (``s1``), and both sides verify it. The connecting side
checks that it has reached the intended server, and the accepting side that the sender is who it
claims to be. A client needs any certificate from that authority. TLS 1.3 is the minimum version.

**Renewal** ``load_cert_chain`` reads its files only once, so the files are checked for each new
connection and reloaded if they have changed. Open connections are unaffected, because TLS verifies
a certificate only in the handshake.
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
    CertificateNamesAndExpiry,
    InvalidCredentials,
    load_ssl_context,
    validate_certificate,
)

__all__ = ["Credentials", "TlsContexts", "get_peer_dns_names"]

log = logging.getLogger(__name__)

SOON = timedelta(days=14)

Stamp = tuple[tuple[int, int, int] | None, ...]


class Credentials(Struct, frozen=True):
    """The PEM files of a certificate (with its intermediates), its key, and the authority."""

    certificate: Path
    key: Path
    authority: Path


class TlsContexts:
    """The SSL contexts for incoming and outgoing connections. Without credentials, connections are
    plain TCP and unauthenticated.

    ``name`` is the server that owns the certificate, or None for a client, whose certificate has
    fewer requirements. ``passphrase`` is called once, if the key is encrypted.

    **Errors** InvalidCredentials, an OSError, if the files are unusable or peers would reject them.
    """

    def __init__(
        self,
        credentials: Credentials | None,
        name: str | None = None,
        passphrase: Callable[[], str] | None = None,
    ) -> None:
        self.credentials, self.name = credentials, name
        self.passphrase = _memoise_passphrase_prompt(passphrase)
        self.contexts: tuple[ssl.SSLContext, ssl.SSLContext] | None = None
        self.certificate: CertificateNamesAndExpiry | None = None
        if credentials is not None:
            self.stamp = _stat_credentials(credentials)
            self.load_credentials(credentials)

    @property
    def is_enabled(self) -> bool:
        return self.credentials is not None

    @property
    def server_context(self) -> ssl.SSLContext | None:
        """The context for the next incoming connection."""
        self.reload_if_changed()
        return None if self.contexts is None else self.contexts[0]

    @property
    def client_context(self) -> ssl.SSLContext | None:
        """The context for the next outgoing connection."""
        self.reload_if_changed()
        return None if self.contexts is None else self.contexts[1]

    def load_credentials(self, credentials: Credentials) -> None:
        """Validate and load the files. **Errors** InvalidCredentials; nothing changes then."""
        files = credentials.certificate, credentials.key, credentials.authority
        self.certificate = found = validate_certificate(*files, self.name, self.passphrase)
        self.contexts = (
            load_ssl_context(ssl.PROTOCOL_TLS_SERVER, *files, self.passphrase),
            load_ssl_context(ssl.PROTOCOL_TLS_CLIENT, *files, self.passphrase),
        )
        if found.time_to_expiry < SOON:
            log.warning("%s is valid until %s only", files[0], found.until)

    def reload_if_changed(self) -> None:
        """Reload the files if they have changed. They are replaced one at a time and may briefly
        not match; the old certificate stays in use until they do."""
        if self.credentials is None or (stamp := _stat_credentials(self.credentials)) == self.stamp:
            return
        self.stamp = stamp
        try:
            self.load_credentials(self.credentials)
        except InvalidCredentials as error:
            log.warning(
                "the certificate was changed but is unusable, so the old one stays in use: %s",
                error,
            )
        else:
            assert self.certificate is not None
            log.info("loaded a renewed certificate, valid until %s", self.certificate.until)


def _memoise_passphrase_prompt(ask: Callable[[], str] | None) -> Callable[[], str] | None:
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
    """Return the DNS names in the peer's certificate."""
    certificate = writer.get_extra_info("peercert") or {}
    alternatives = certificate.get("subjectAltName", ())
    return frozenset(name.lower() for kind, name in alternatives if kind == "DNS")
