"""Certificates: what is wrong with one is said at the start, and otherwise on both sides; and a
renewed one is taken up."""

from __future__ import annotations

import asyncio
import ssl
import time
from pathlib import Path

import pytest

from ballotproof.impl.host.live.client import NoAnswer
from ballotproof.impl.host.transport.certificate_validation import (
    InvalidCredentials,
    load_ssl_context,
)
from ballotproof.impl.host.transport.error_messages import describe_connection_error
from ballotproof.impl.host.transport.frames import MalformedFrame
from ballotproof.impl.host.transport.security import Credentials, TlsContexts

from .authority import CLIENT, SERVER, Authority
from .cluster import Cluster

DEADLINE_S = 60.0


def files(folder: Path, who: str) -> tuple[Path, Path, Path]:
    return folder / f"{who}.pem", folder / f"{who}.key", folder / "ca.pem"


def refused(folder: Path, who: str, name: str | None) -> str:
    """Why this certificate will not do for this server; for a client's, None."""
    with pytest.raises(InvalidCredentials) as told:
        TlsContexts(Credentials(*files(folder, who)), name)
    assert str(told.value).startswith(str(folder)), "the file is named"
    return str(told.value)


def test_what_a_certificate_must_contain(tmp_path: Path) -> None:
    authority = Authority(tmp_path / "ours")
    folder = authority.folder
    for uses in ((), (SERVER, CLIENT)):
        authority.issue("s1", uses=uses)
        assert TlsContexts(Credentials(*files(folder, "s1")), "s1").is_enabled
    authority.issue("client", [], [CLIENT])
    assert TlsContexts(Credentials(*files(folder, "client"))).is_enabled

    authority.issue("s1", uses=[SERVER])
    assert "lacks clientAuth; have it issued with clientAuth and serverAuth" in refused(
        folder, "s1", "s1"
    )
    authority.issue("s1", uses=[CLIENT])
    assert "lacks serverAuth; have it issued with clientAuth and serverAuth" in refused(
        folder, "s1", "s1"
    )
    authority.issue("client", uses=[SERVER])
    assert "lacks clientAuth; have it issued with clientAuth," in refused(folder, "client", None)
    authority.issue("s1", ["db1.example.org"])
    assert "with the DNS name s1 in its subjectAltName (there now: db1.example.org)" in refused(
        folder, "s1", "s1"
    )
    authority.issue("s1", days=(-9, -1))
    assert "and the clock of this machine says" in refused(folder, "s1", "s1")
    authority.issue("s1", days=(1, 9))
    assert "have it renewed, or set the clock" in refused(folder, "s1", "s1")


def test_files_that_do_not_belong_together(tmp_path: Path) -> None:
    authority, other = Authority(tmp_path / "ours"), Authority(tmp_path / "theirs")
    folder = authority.folder
    authority.issue("s1")
    authority.issue("s2")
    other.issue("s1")
    pem, key, ca = files(folder, "s1")
    for credentials, said in (
        (Credentials(pem, key, folder / "no"), "no: No such file or directory"),
        (Credentials(pem, folder / "s2.key", ca), "s2.key: it is the key of another certificate"),
        (Credentials(pem, key, key), "s1.key: there is no certificate in PEM in it"),
        (Credentials(key, key, ca), "there must be a certificate and its key, both in PEM"),
        (Credentials(pem, key, other.folder / "ca.pem"), "did not issue it"),
    ):
        with pytest.raises(InvalidCredentials, match=said):
            TlsContexts(credentials, "s1")


def test_a_key_with_a_passphrase(tmp_path: Path) -> None:
    """It is asked for once, and nobody is asked where nobody is."""
    authority = Authority(tmp_path / "ours")
    authority.issue("s1", passphrase=b"open sesame")
    credentials = Credentials(*files(authority.folder, "s1"))
    with pytest.raises(InvalidCredentials, match="there is no terminal to ask for it"):
        TlsContexts(credentials, "s1")
    with pytest.raises(InvalidCredentials, match="the passphrase is wrong"):
        TlsContexts(credentials, "s1", lambda: "sesame")
    answers = ["open sesame"]
    assert TlsContexts(credentials, "s1", answers.pop).is_enabled


def test_each_refusal_is_told_on_both_sides(
    tmp_path: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Whatever the start could not see: a certificate that has expired since, or another cluster's
    authority at the other end."""
    authority, other = Authority(tmp_path / "ours"), Authority(tmp_path / "theirs")
    for who in ("s1", "s2"):
        authority.issue(who)
        other.issue(who)
    authority.issue("expired", ["s2"], days=(-9, -1))
    authority.issue("serves", ["s2"], [SERVER])

    def unchecked(certificate: tuple[Path, Path, Path], ca: Path) -> TlsContexts:
        made = TlsContexts(None)
        made.contexts = tuple(  # type: ignore[assignment]  # both
            load_ssl_context(x, *certificate[:2], ca)
            for x in (ssl.PROTOCOL_TLS_SERVER, ssl.PROTOCOL_TLS_CLIENT)
        )
        return made

    def said() -> str:
        return "\n".join(record.getMessage() for record in caplog.records)

    async def run(stranger: TlsContexts, mine: str, theirs: str) -> None:
        """Server s2 is the stranger: what s1 says of it, and what it says."""
        caplog.clear()
        folder = tmp_path / str(time.monotonic_ns())
        folder.mkdir()
        cluster = Cluster(folder, authority.folder, count=2)
        await cluster.start(0, new=True)
        monkeypatch.setattr(cluster, "security", lambda _: stranger)
        await cluster.start(1, new=True)
        async with asyncio.timeout(DEADLINE_S):
            while not (mine in said() and theirs in said()):
                await asyncio.sleep(0.01)
        await cluster.stop_all()

    ours = authority.folder / "ca.pem"
    for stranger, mine, theirs in (
        (
            unchecked(files(authority.folder, "expired"), ours),
            "s1 closes the connection from 127.0.0.1: its certificate is refused: "
            "certificate has expired",
            "s2 to s1: the other side refuses our certificate: certificate expired",
        ),
        (
            unchecked(files(authority.folder, "serves"), ours),
            "s1 closes the connection from 127.0.0.1: its certificate is refused: uns",
            "s2 to s1: the other side refuses our certificate: unsupported certificate (its "
            "extendedKeyUsage does not allow this use",
        ),
        (
            unchecked(files(other.folder, "s2"), ours),
            "s1 closes the connection from 127.0.0.1: its certificate is refused: unable to get",
            "s2 to s1: the other side refuses our certificate: unknown ca",
        ),
        (
            unchecked(files(authority.folder, "s2"), other.folder / "ca.pem"),
            "s1 closes the connection from 127.0.0.1: the other side refuses our certificate: "
            "unknown ca",
            "s2 to s1: its certificate is refused: ",
        ),
        (
            TlsContexts(None),
            "s1 closes the connection from 127.0.0.1: the other side speaks no TLS",
            "s2 closes the connection from 127.0.0.1: this is TLS, but this side uses plain TCP",
        ),
    ):
        asyncio.run(run(stranger, mine, theirs))


def test_what_others_say_stays_in_its_line() -> None:
    said = describe_connection_error(MalformedFrame("no\x1b[31m\ns1 is well" + "." * 10_000))
    assert said.startswith("no?[31m?s1 is well...")
    assert len(said) == 500


def test_renewed_files_are_taken_up(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    """Also if the new certificate is there before its key, and if they are no good at first."""
    caplog.set_level("INFO")
    authority = Authority(tmp_path / "ours")
    authority.issue("s1")
    authority.issue("client")
    folder = authority.folder

    async def run() -> None:
        cluster = Cluster(tmp_path, folder, count=1)
        await cluster.start(0, new=True)

        async def number() -> str:
            client = cluster.client()
            await client.write("x", "1")
            assert client.connection is not None
            shown = client.connection[1].get_extra_info("peercert")["serialNumber"]
            await client.close()
            return str(shown)

        first = await number()
        assert await number() == first
        old = (folder / "s1.key").read_bytes()
        authority.issue("s1")
        new = (folder / "s1.key").read_bytes()
        authority.write("s1.key", old)
        assert await number() == first
        assert "is unusable, so the old one stays" in caplog.text
        authority.write("s1.key", new)
        second = await number()
        assert second != first
        assert "loaded a renewed certificate, valid until " in caplog.text
        authority.issue("s1", ["s2"])
        assert await number() == second
        await cluster.stop_all()

    asyncio.run(run())


def test_a_client_that_everybody_refuses_gives_up(tmp_path: Path) -> None:
    """At once, and not after all the time that it was given."""
    authority, other = Authority(tmp_path / "ours"), Authority(tmp_path / "theirs")
    authority.issue("s1")
    other.issue("client")

    async def run() -> None:
        cluster = Cluster(tmp_path, authority.folder, count=1)
        await cluster.start(0, new=True)
        cluster.certs = other.folder
        client = cluster.client()
        client.deadline_s = 1_000_000
        with pytest.raises(NoAnswer, match="s1: its certificate is refused"):
            await client.read("x")
        await cluster.stop_all()

    asyncio.run(run())
