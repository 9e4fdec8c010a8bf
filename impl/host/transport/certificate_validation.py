"""Validate our own certificate at start-up, before a peer rejects it.

The ssl module cannot parse certificates; it only verifies them during a handshake. So this module
runs an in-memory handshake with itself, once for each role in which the certificate will be
presented, and reports any problem with advice on how to fix it.
"""

from __future__ import annotations

import ssl
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from msgspec import Struct

__all__ = [
    "CertificateNamesAndExpiry",
    "InvalidCredentials",
    "load_ssl_context",
    "validate_certificate",
]

NOT_YET, EXPIRED, PURPOSE = 9, 10, 26
"""OpenSSL's X509_V_ERR_... codes: openssl/x509_vfy.h, X509_STORE_CTX_get_error(3)."""

NO_CHECK_TIME = 0x200000
"""X509_V_FLAG_NO_CHECK_TIME of the same header; the ssl module has no name for it."""

Passphrase = Callable[[], str] | None


class InvalidCredentials(OSError):
    """The files are unusable, or peers would reject the certificate. The message names the file and
    says how to fix it."""


class CertificateNamesAndExpiry(Struct, frozen=True):
    """The DNS names and the expiry time of a valid certificate."""

    names: frozenset[str]
    until: datetime

    @property
    def time_to_expiry(self) -> timedelta:
        return self.until - datetime.now(UTC)


def load_ssl_context(
    protocol: int, certificate: Path, key: Path, authority: Path, passphrase: Passphrase = None
) -> ssl.SSLContext:
    """Create a TLS 1.3 context that requires the peer's certificate. **Errors**
    InvalidCredentials."""
    for path in (certificate, key, authority):
        try:
            path.open("rb").close()
        except OSError as error:
            raise InvalidCredentials(f"{path}: {error.strerror}") from None
    context = ssl.SSLContext(protocol)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.verify_mode = ssl.CERT_REQUIRED
    try:
        context.load_verify_locations(authority)
    except ssl.SSLError:
        raise InvalidCredentials(f"{authority}: there is no certificate in PEM in it") from None

    encrypted = False

    def supply_passphrase() -> str:
        nonlocal encrypted
        encrypted = True
        if passphrase is None:
            raise InvalidCredentials(
                f"{key}: it has a passphrase, and there is no terminal to ask for it; "
                "take it off with `openssl pkey -in OLD -out NEW`"
            )
        return passphrase()

    try:
        # Without a callback OpenSSL would prompt on the terminal, even if it is unattended.
        context.load_cert_chain(certificate, key, supply_passphrase)
    except ssl.SSLError as error:
        if error.reason == "KEY_VALUES_MISMATCH":
            raise InvalidCredentials(
                f"{key}: it is the key of another certificate than {certificate}"
            ) from None
        if encrypted:
            raise InvalidCredentials(f"{key}: the passphrase is wrong") from None
        raise InvalidCredentials(
            f"{certificate}, {key}: there must be a certificate and its key, both in PEM"
        ) from None
    return context


def validate_certificate(
    certificate: Path,
    key: Path,
    authority: Path,
    name: str | None,
    passphrase: Passphrase = None,
) -> CertificateNamesAndExpiry:
    """Verify a certificate as peers will: for server ``name``, or for a client if that is None.

    **Errors** InvalidCredentials.
    """
    server = load_ssl_context(ssl.PROTOCOL_TLS_SERVER, certificate, key, authority, passphrase)
    client = load_ssl_context(ssl.PROTOCOL_TLS_CLIENT, certificate, key, authority, passphrase)
    client.check_hostname = False  # the check below gives a better message
    client.set_ecdh_curve("prime256v1")  # a quick one: these handshakes never leave the process

    def present_certificate(*, by_client: bool) -> dict[str, Any]:
        """Return the certificate as the other role sees it; only that role verifies."""
        server.verify_mode = ssl.CERT_REQUIRED if by_client else ssl.CERT_NONE
        client.verify_mode = ssl.CERT_NONE if by_client else ssl.CERT_REQUIRED
        try:
            return _handshake_in_memory(server, client, by_client=by_client)
        except ssl.SSLCertVerificationError as error:
            if error.verify_code in (NOT_YET, EXPIRED):
                for context in (server, client):
                    context.verify_flags |= NO_CHECK_TIME
                found = _handshake_in_memory(server, client, by_client=by_client)
                raise InvalidCredentials(
                    f"{certificate}: {_describe_invalid_dates(found)}"
                ) from None
            if error.verify_code == PURPOSE:
                use = "clientAuth" if by_client else "serverAuth"
                also = "clientAuth and serverAuth" if name is not None else use
                why = ", as a server both listens and connects" if name is not None else ""
                raise InvalidCredentials(
                    f"{certificate}: its extendedKeyUsage lacks {use}; have it issued with {also}"
                    f"{why}, or without an extendedKeyUsage (a keyUsage needs digitalSignature)"
                ) from None
            raise InvalidCredentials(
                f"{certificate}: {authority} did not issue it: {error.verify_message}; have "
                "it issued by that authority, and put all certificates between them into its file"
            ) from None

    found = present_certificate(by_client=True)
    kinds = found.get("subjectAltName", ())
    names = frozenset(text.lower() for kind, text in kinds if kind == "DNS")
    if name is not None:
        present_certificate(by_client=False)
        if name not in names:
            there = ", ".join(sorted(names)) or "none"
            raise InvalidCredentials(
                f"{certificate}: it is not that of {name}; have it issued with the DNS name {name} "
                f"in its subjectAltName (there now: {there})"
            )
    until = datetime.fromtimestamp(ssl.cert_time_to_seconds(found["notAfter"]), UTC)
    return CertificateNamesAndExpiry(names, until)


def _describe_invalid_dates(found: dict[str, Any]) -> str:
    now = datetime.now(UTC).strftime("%Y-%m-%d %H:%M")
    begin, end = (ssl.cert_time_to_seconds(found[x]) for x in ("notBefore", "notAfter"))
    if not begin <= time.time() <= end:
        return (
            f"it is valid from {found['notBefore']} to {found['notAfter']}, and the clock of this "
            f"machine says {now} GMT; have it renewed, or set the clock"
        )
    return (
        f"a certificate between it and the authority, or the authority's own, is not valid at "
        f"{now} GMT; have that one renewed"
    )


def _handshake_in_memory(
    server: ssl.SSLContext, client: ssl.SSLContext, *, by_client: bool
) -> dict[str, Any]:
    """Run a handshake, and return the peer certificate that the verifying side received."""
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    listens = server.wrap_bio(to_server, to_client, server_side=True)
    connects = client.wrap_bio(to_client, to_server)
    sides = [connects, listens]
    while sides:
        for side in list(sides):
            try:
                side.do_handshake()
            except ssl.SSLWantReadError:
                continue
            sides.remove(side)
    return (listens if by_client else connects).getpeercert() or {}
