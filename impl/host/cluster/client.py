"""A small client of the HTTP gateway, for the operator's commands."""

from __future__ import annotations

import http.client
import json
import ssl
from collections.abc import Iterator, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import msgspec

from ..transport.address import parse_host
from .config import Misconfigured

__all__ = ["Client", "RequestFailed"]

CONNECT_S = 5.0


class RequestFailed(Exception):
    """No server could be reached (``status`` 0), or one answered with an error."""

    def __init__(self, text: str, status: int = 0) -> None:
        super().__init__(text)
        self.status = status


class Client:
    """Sends each request to the first server that it can reach, and never resends it."""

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
        try:
            self.context = ssl.create_default_context(cafile=authority)
            if certificate is not None:
                self.context.load_cert_chain(certificate, key)
        except OSError as error:
            files = ", ".join(str(x) for x in (authority, certificate, key) if x is not None)
            raise Misconfigured(f"{files}: not there, or not in PEM: {error.strerror}") from None

    def ask(self, path: str, **request: object) -> dict[str, Any]:
        """Send a request and return the answer. ``path`` is relative to ``/v3/``; bytes are sent as
        base64. **Errors** RequestFailed."""
        (answer,) = self.stream(path, **request)
        return answer

    def stream(self, path: str, **request: object) -> Iterator[dict[str, Any]]:
        """Send a request and yield the parts of a streamed answer. **Errors** RequestFailed."""
        headers = {"Authorization": self.token} if self.token else {}
        where = path if path.startswith("/") else f"/v3/{path}"
        with closing(self.connect()) as connection:
            try:
                connection.request("POST", where, msgspec.json.encode(request), headers)
                with connection.getresponse() as response:
                    for line in response:
                        said = json.loads(line)
                        if "error" in said:
                            raise RequestFailed(str(said["error"]), response.status)
                        yield said.get("result", said)
            except (OSError, ValueError, http.client.HTTPException) as error:
                at = f"{connection.host}:{connection.port}"
                raise RequestFailed(
                    f"no answer from {at} ({error}); it may have been done"
                ) from None

    def connect(self) -> http.client.HTTPConnection:
        """Connect to the first reachable server. **Errors** RequestFailed, Misconfigured."""
        failures = []
        for url in self.urls:
            connection = self._make_connection(url)
            try:
                connection.connect()
            except OSError as error:
                connection.close()
                failures.append(f"{url}: {error.strerror or error}")
            else:
                connection.sock.settimeout(self.timeout_s)
                return connection
        raise RequestFailed("no server is reachable: " + "; ".join(failures))

    def _make_connection(self, url: str) -> http.client.HTTPConnection:
        wait = min(CONNECT_S, self.timeout_s)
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
        raise Misconfigured(f"{url!r} is not https://HOST:PORT")
