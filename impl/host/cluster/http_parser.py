"""Parse HTTP/1.1 requests from the bytes of a connection, within size limits.

The parser is llhttp. Clients repeat the same few request heads, so parsed heads are cached, and a
request that arrives in one piece with a cached head is not parsed again.
"""

from __future__ import annotations

import re
from collections.abc import Callable

import httptools
from msgspec import Struct

from ...cluster.errors import EtcdError, GrpcCode, RequestError

__all__ = ["HEAD_END", "RequestHead", "RequestParser"]

HEAD_BYTES, HEAD_END = 16 << 10, b"\r\n\r\n"
CACHED_HEADS, CACHED_HEAD_BYTES = 4096, 1024
ABSOLUTE = re.compile(rb"\Ahttps?://[^/]*/?", re.IGNORECASE)
"""The start of a request target in absolute form (RFC 9112, 3.2.2)."""


class RequestHead(Struct, frozen=True, gc=False):
    """The relevant parts of a request line and its headers. ``length`` is that of the body.
    ``origin`` means that a web page sent it, ``last`` that the connection closes after the answer,
    ``chunks`` that the client supports chunked encoding, and ``requires_leader`` that it would
    rather fail than wait for a leader."""

    method: bytes = b""
    path: str = ""
    token: str = ""
    length: int = 0
    origin: bool = False
    last: bool = False
    chunks: bool = True
    requires_leader: bool = False


class RequestParser:
    """The parser of one connection; all connections share the cache ``known``. ``expected`` is
    called for an Expect header. The methods ``on_...`` are llhttp's callbacks."""

    def __init__(
        self, known: dict[bytes, RequestHead], body_bytes: int, expected: Callable[[], None]
    ) -> None:
        self.known, self.body_bytes, self.expected = known, body_bytes, expected
        self.parser = httptools.HttpRequestParser(self)
        self.between = True
        """The next byte begins a request."""
        self.url, self.body = b"", bytearray()
        self.headers: dict[bytes, bytes] = {}
        self.whole: list[tuple[RequestHead, bytes]] = []
        self.head_bytes = self.unparsed = 0

    def feed(self, data: bytes) -> list[tuple[RequestHead, bytes]]:
        """Return the requests that are now complete. **Errors** RequestError; after that, no
        further request can be read."""
        if not self.between:
            return self._parse_without_cache(data)
        text, _, body = data.partition(HEAD_END)
        head = self.known.get(text)
        if head is not None and head.length == len(body):
            return [(head, body)]
        whole = self._parse_without_cache(data)
        if len(whole) == 1 and body and whole[0][1] == body:
            self._cache_parsed_headers(text, whole[0][0])
        return whole

    def _cache_parsed_headers(self, text: bytes, head: RequestHead) -> None:
        if self.between and len(text) <= CACHED_HEAD_BYTES and b"expect" not in self.headers:
            if len(self.known) >= CACHED_HEADS:
                self.known.clear()
            self.known[text] = head

    def _parse_without_cache(self, data: bytes) -> list[tuple[RequestHead, bytes]]:
        self.unparsed += len(data)  # the parser gathers a header until it ends
        try:
            while data:
                data = self._feed_ignoring_upgrade_offer(data)
        except httptools.HttpParserError as error:
            if isinstance(error.__context__, RequestError):
                raise error.__context__ from None
            raise RequestError(
                GrpcCode.INVALID, f"this is not a valid HTTP/1.1 request: {error}"
            ) from None
        if self.unparsed > HEAD_BYTES:
            self._enforce_header_size_limit(self.unparsed)
        whole, self.whole = self.whole, []
        return whole

    def _feed_ignoring_upgrade_offer(self, data: bytes) -> bytes:
        """Parse data, and return what must be parsed again.

        An offer to switch protocols is ignored (RFC 9110, 7.8). The parser stops before the body of
        such a request, so a new one gets the request without the offer.
        """
        try:
            self.parser.feed_data(data)
        except httptools.HttpParserUpgrade as offer:
            method, version = self.parser.get_method(), self.parser.get_http_version().encode()
            if method == b"CONNECT":
                raise RequestError(GrpcCode.UNIMPLEMENTED, "this server is no proxy") from None
            lines = [b"%b %b HTTP/%b" % (method, self.url, version)]
            lines += [b"%b: %b" % x for x in self.headers.items() if x[0] != b"upgrade"]
            self.parser, self.head_bytes = httptools.HttpRequestParser(self), 0
            return b"\r\n".join([*lines, b"", data[offer.args[0] :]])
        return b""

    def _enforce_header_size_limit(self, size: int) -> None:
        self.head_bytes += size
        if self.head_bytes > HEAD_BYTES:
            raise RequestError(GrpcCode.INVALID, f"the headers have more than {HEAD_BYTES} bytes")

    def on_message_begin(self) -> None:
        self.between, self.url, self.headers = False, b"", {}

    def on_url(self, part: bytes) -> None:
        self._enforce_header_size_limit(len(part))
        self.url += part

    def on_header(self, name: bytes, value: bytes) -> None:
        self._enforce_header_size_limit(len(name) + len(value))
        self.headers[name.lower()] = value

    def on_headers_complete(self) -> None:
        if int(self.headers.get(b"content-length", 0)) > self.body_bytes:
            raise EtcdError.TOO_LARGE()
        if b"expect" in self.headers and not self.parser.should_upgrade():
            self.expected()

    def on_body(self, part: bytes) -> None:
        self.unparsed = 0
        self.body += part
        if len(self.body) > self.body_bytes:
            raise EtcdError.TOO_LARGE()

    def on_message_complete(self) -> None:
        parser, headers = self.parser, self.headers
        if parser.should_upgrade():
            return
        chunks = parser.get_http_version() == "1.1"
        head = RequestHead(
            parser.get_method(),
            ABSOLUTE.sub(b"/", self.url.partition(b"?")[0]).decode("latin-1"),
            headers.get(b"authorization", b"").decode("latin-1"),
            len(self.body),
            origin=b"origin" in headers,
            last=not (chunks and parser.should_keep_alive()),
            chunks=chunks,
            requires_leader=headers.get(b"grpc-metadata-hasleader", b"").strip() == b"true",
        )
        self.whole.append((head, bytes(self.body)))
        self.body.clear()
        self.head_bytes = self.unparsed = 0
        self.between = not head.last
