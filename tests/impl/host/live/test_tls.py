"""Two ends of TLS, and a wire between them that the test cuts into pieces."""

import asyncio
import ssl
from random import Random
from unittest.mock import Mock

import pytest
import trustme

from ballotproof.impl.host.transport.tls import TlsTransport


class End:
    def __init__(self, context, to):
        self.sent, self.got = bytearray(), bytearray()
        self.plain = Mock(write=self.sent.extend, is_closing=bool)
        self.tls = TlsTransport(Mock(data_received=self.got.extend), context, to)
        self.tls.connection_made(self.plain)


def carry(a, b, chance):
    while a.sent or b.sent:
        for source, target in ((a, b), (b, a)):
            data = bytes(source.sent[: chance.choice((1, 4, 100, 20_000, 70_000))])
            del source.sent[: len(data)]
            target.tls.data_received(data)


@pytest.mark.parametrize("end", ["closed", "damaged"])
def test_all_arrives_however_it_is_cut_and_nothing_behind_its_end(end):
    authority, chance = trustme.CA(), Random(0)
    listening, connecting = map(ssl.SSLContext, (ssl.PROTOCOL_TLS_SERVER, ssl.PROTOCOL_TLS_CLIENT))
    authority.issue_cert("s1").configure_cert(listening)
    authority.configure_trust(connecting)

    async def run():
        a, b, said = End(connecting, "s1"), End(listening, None), b""
        carry(a, b, chance)
        for _ in range(20):
            for size in chance.choices((0, 1, 300, 16_384, 16_385, 140_000), k=3):
                a.tls.write(data := chance.randbytes(size))
                said += data
            carry(a, b, chance)
            assert b.got == said
        a.tls.write(b"last")
        if end == "closed":
            a.tls.close()
        else:
            a.tls.write(b"wrong")
            a.sent[-1] ^= 1
        a.tls.write(b"late")
        carry(a, b, chance)
        assert (b.got, a.tls.is_closing(), b.tls.is_closing()) == (said + b"last", True, True)
        assert ("BAD_RECORD_MAC" in str(a.tls.error)) == (end == "damaged")

    asyncio.run(run())
