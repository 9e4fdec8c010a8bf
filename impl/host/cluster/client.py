"""A small client of the HTTP gateway, for the operator's commands."""

from __future__ import annotations

import http.client
import json
import ssl
from collections.abc import Iterator, Sequence
from contextlib import closing
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import msgspec

from ...address import parse_host
from .config import InvalidConfiguration

__all__ = ["UNKNOWN_OUTCOME", "Client", "RequestFailed"]

CONNECT_S = 5.0
PROBE_S = (2.0, 15.0)
"""How long each server gets to report its status: at first, and again if none has."""
READ_S = 15.0
"""How long a read waits for a server's answer before it asks the next."""
UNKNOWN_OUTCOME = "; it may have been done"
READS = ("kv/range", "cluster/member/list", "ranges/list", "auth/authenticate")


class RequestFailed(Exception):
    """No server could be reached (``status`` 0), or one answered with an error."""

    def __init__(self, text: str, status: int = 0) -> None:
        super().__init__(text)
        self.status = status


def _describe_connection_failure(error: Exception) -> str:
    if isinstance(error, TimeoutError):
        return "it does not answer"
    return str(getattr(error, "strerror", None) or error)


class Client:
    """Sends each request to the first server that answers and has a leader, or else to the first
    that answers. A read that fails there goes to the next server; a write is never sent twice.

    With a single URL the server is asked for its status first only if ``probes`` is set.
    """

    def __init__(
        self,
        urls: Sequence[str],
        authority: Path | None = None,
        certificate: Path | None = None,
        key: Path | None = None,
        timeout_s: float = 620.0,
    ) -> None:
        """**Errors** Misconfigured."""
        self.urls, self.timeout_s, self.token = list(urls), timeout_s, ""
        self.probes = False
        try:
            self.context = ssl.create_default_context(cafile=authority)
            if certificate is not None:
                self.context.load_cert_chain(certificate, key)
        except OSError as error:
            files = ", ".join(str(x) for x in (authority, certificate, key) if x is not None)
            raise InvalidConfiguration(
                f"{files}: not there, or not in PEM: {error.strerror}"
            ) from None

    def ask(self, path: str, **request: object) -> dict[str, Any]:
        """Send a request and return the answer. ``path`` is relative to ``/v3/``; bytes are sent as
        base64. **Errors** RequestFailed."""
        urls, failure = self.urls, None
        while True:
            try:
                url, connection = self._connect_to_best_server(urls)
            except RequestFailed as error:
                raise failure or error from None
            urls = [x for x in urls if x != url] if path in READS else []
            if urls:
                connection.sock.settimeout(min(READ_S, self.timeout_s))
            try:
                (answer,) = self._send_and_read_response(connection, path, request)
            except RequestFailed as error:
                if not urls or error.status not in (0, HTTPStatus.SERVICE_UNAVAILABLE):
                    raise
                failure = error
            else:
                return answer

    def stream(self, path: str, **request: object) -> Iterator[dict[str, Any]]:
        """Send a request and yield the parts of a streamed answer. **Errors** RequestFailed."""
        yield from self._send_and_read_response(self.connect(), path, request)

    def _send_and_read_response(
        self, connection: http.client.HTTPConnection, path: str, request: object
    ) -> Iterator[dict[str, Any]]:
        headers = {"Authorization": self.token} if self.token else {}
        where = path if path.startswith("/") else f"/v3/{path}"
        with closing(connection):
            try:
                connection.request("POST", where, msgspec.json.encode(request), headers)
                with connection.getresponse() as response:
                    for line in response:
                        said = json.loads(line)
                        if "error" in said:
                            raise RequestFailed(str(said["error"]), response.status)
                        yield said.get("result", said)
            except (OSError, ValueError, http.client.HTTPException) as error:
                text = f"no answer from {connection.host}:{connection.port} ({error})"
                raise RequestFailed(text + UNKNOWN_OUTCOME * (path not in READS)) from None

    def connect(self) -> http.client.HTTPConnection:
        """Connect to the best server. **Errors** RequestFailed, Misconfigured."""
        return self._connect_to_best_server(self.urls)[1]

    def _connect_to_best_server(
        self, urls: Sequence[str]
    ) -> tuple[str, http.client.HTTPConnection]:
        failures: dict[str, str] = {}
        if self.probes or len(urls) > 1:
            urls = self._find_responsive_servers(urls, failures)
        for url in urls:
            connection = self._create_unopened_http_connection(url, CONNECT_S)
            try:
                connection.connect()
            except OSError as error:
                connection.close()
                failures[url] = _describe_connection_failure(error)
            else:
                connection.sock.settimeout(self.timeout_s)
                return url, connection
        reasons = "; ".join(f"{url}: {why}" for url, why in failures.items())
        raise RequestFailed(f"no server is reachable: {reasons}")

    def _find_responsive_servers(self, urls: Sequence[str], failures: dict[str, str]) -> list[str]:
        """Return the first server that has a leader, followed by those before it that answer. The
        kernel accepts connections for a paused process, so only an answer shows that it runs."""
        answering: list[str] = []
        for wait_s in PROBE_S:
            silent: list[str] = []
            for url in urls:
                try:
                    with closing(self._create_unopened_http_connection(url, wait_s)) as connection:
                        connection.request("POST", "/v3/maintenance/status", b"{}")
                        with connection.getresponse() as response:
                            if b'"leader":' in response.read():
                                return [url, *answering]
                    answering.append(url)
                except (OSError, http.client.HTTPException) as error:
                    failures[url] = _describe_connection_failure(error)
                    if isinstance(error, TimeoutError):
                        silent.append(url)
            urls = [] if answering else silent
        return answering

    def _create_unopened_http_connection(
        self, url: str, wait_s: float
    ) -> http.client.HTTPConnection:
        wait = min(wait_s, self.timeout_s)
        try:
            at = urlsplit(url)
            parse_host(url, at.hostname or "")
            if at.scheme == "https" and at.hostname:
                return http.client.HTTPSConnection(
                    at.hostname, at.port, timeout=wait, context=self.context
                )
            if at.scheme == "http" and at.hostname:
                return http.client.HTTPConnection(at.hostname, at.port, timeout=wait)
        except (ValueError, http.client.InvalidURL):
            pass
        raise InvalidConfiguration(f"{url!r} is not https://HOST:PORT")
