"""Heads that are known give what the parser gives."""

from collections import Counter
from random import Random

from ballotproof.impl.cluster.errors import RequestError
from ballotproof.impl.host.cluster.http_parser import RequestParser

HEADERS = [
    *[b""] * 4,
    b"Authorization: a\r\n",
    b"Origin: b\r\n",
    b"Connection: Upgrade\r\nUpgrade: h2c\r\n",
    b"Grpc-Metadata-hasleader: true\r\n",
    b"Connection: close\r\n",
    b"Expect: 100-continue\r\n",
    b"Content-Length: 2\r\n",
    b"A: b\n\n",
]
BODIES = [b"", b"{}", b"ab", b"\r\n", b"a\r\n\r\n", b"0\r\n\r\n", b"GET / HTTP/1.1\r\n\r\n"]


class Forgetful(dict):
    def __setitem__(self, *_):
        pass


def drawn(chance):
    """Some requests as they arrive: whole, cut, joined, or with a wrong length."""
    parts = []
    for _ in range(4):
        body = chance.choice(BODIES)
        framing = b"Content-Length: %d" % (len(body) if chance.random() < 0.9 else 2)
        if chance.random() < 0.1:
            framing, body = b"Transfer-Encoding: chunked", b"2\r\n{}\r\n0\r\n\r\n"
        line = chance.choice(
            [b"POST /a?b HTTP/1.1"] * 6 + [b"GET / HTTP/1.0", b"\r\nPUT / HTTP/1.1"]
        )
        data = b"%b\r\n%b%b\r\n\r\n%b" % (line, chance.choice(HEADERS), framing, body)
        if parts and chance.random() < 0.15:
            data = parts.pop() + data
        cut = chance.randrange(4 * len(data))
        parts += filter(None, (data[:cut], data[cut:]))
    return parts


def read(known, parts):
    found = []
    requests = RequestParser(known, 100, lambda: found.append("continue"))
    try:
        for part in parts:
            found += requests.feed(part)
    except RequestError as failure:
        found.append(failure.text)
    return found


def test_an_offer_to_upgrade_changes_nothing_wherever_the_request_is_cut():
    head = b"POST /a HTTP/1.1\r\nGrpc-Metadata-hasleader: true\r\nTransfer-Encoding: chunked\r\n"
    rest = b"\r\n2\r\n{}\r\n0\r\n\r\nGET / HTTP/1.1\r\n\r\n"
    plain, data = read({}, [head + rest]), head + b"Connection: Upgrade\r\nUpgrade: h2c\r\n" + rest
    assert [(x.requires_leader, body) for x, body in plain] == [(True, b"{}"), (False, b"")]
    for cut in range(1, len(data)):
        assert read({}, [data[:cut], data[cut:]]) == plain


def test_known_heads_change_nothing(monkeypatch):
    chance, known, parsings, parse = Random(0), {}, Counter(), RequestParser._parse_without_cache

    def counted(self, data):
        parsings[type(self.known)] += 1
        return parse(self, data)

    monkeypatch.setattr(RequestParser, "_parse_without_cache", counted)
    for _ in range(2000):
        parts = drawn(chance)
        assert read(known, parts) == read(Forgetful(), parts), parts
    assert parsings[Forgetful] - parsings[dict] > 500
