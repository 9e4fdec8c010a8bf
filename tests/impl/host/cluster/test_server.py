"""Servers over real connections: clients that exist, HTTP, and the life of a cluster."""

import json
import logging
import re
import shutil
import socket
import ssl
import threading
from contextlib import ExitStack, closing, suppress
from dataclasses import replace
from functools import partial
from random import Random
from types import SimpleNamespace

import etcd3gw
import pytest
from click.testing import CliRunner
from etcd3gw.examples import etcd as example
from prometheus_client.parser import text_string_to_metric_families

from ballotproof import cluster_commands
from ballotproof.cluster_commands import read_config
from ballotproof.impl.cluster.backup import encode_backup
from ballotproof.impl.cluster.messages import Pulse
from ballotproof.impl.cluster.request_types_and_json import Put
from ballotproof.impl.cluster.state_machine import StateMachine
from ballotproof.impl.host.cluster import data_directory, node_host
from ballotproof.impl.host.cluster.client import Client, RequestFailed
from ballotproof.impl.host.cluster.peers import encode_message_frames
from ballotproof.impl.host.cluster.server_process import JsonLogFormatter
from ballotproof.impl.host.live import wire
from ballotproof.impl.host.live.stored_state import open_or_create_server_store
from ballotproof.impl.host.storage.failures import StorageFailure
from ballotproof.impl.host.storage.in_memory_files import InMemoryFiles
from ballotproof.impl.host.storage.kept import Kept
from ballotproof.impl.host.transport import frames
from ballotproof.impl.host.transport.demo_certificates import generate_certificates
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.impl.raft.log import Entry
from ballotproof.impl.raft.messages import TimeoutNow
from ballotproof.impl.raft.records import Record, Snapshot
from ballotproof.model_check.cli import main
from benchmarks.serving.servers import Ours, eventually
from tests.docs.pages import DOCS
from tests.impl.host.live.cluster import Cluster as Earlier
from tests.impl.host.live.network import Impossible

from . import faults
from .threads import PATIENT, Threaded


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Threaded(tmp_path_factory.mktemp("cluster")) as running:
        yield running


def typed(cluster, *words, code=0):
    where = [] if words[0] == "restore" else ["--dir", cluster.folder]
    done = CliRunner().invoke(main, ["cluster", *map(str, (*words, *where))])
    assert done.exit_code == code, done.output
    return done.output


def got(cluster, path, n=0):
    with closing(cluster.client(n).connect()) as connection:
        connection.request("GET", path)
        return connection.getresponse().read().decode()


# ---------------------------------------------------------------------------------- clients
@pytest.fixture
def clients(cluster):
    files = [str(cluster.authority.with_name(x)) for x in ("ca.pem", "client.key", "client.pem")]
    made = [
        etcd3gw.client(at.host, at.port, *files, protocol="https") for at, _ in cluster.addresses
    ]
    for client in made:
        client.session.trust_env = False
    yield made
    for client in made:
        client.session.close()


@pytest.mark.parametrize("n", range(3))
def test_etcd3gw_runs_its_own_example(clients, n, monkeypatch, capsys):
    monkeypatch.setattr(example, "Etcd3Client", lambda: clients[n])
    example.main()
    said = capsys.readouterr().out
    assert "Lease Keys : [b'foo2', b'foo3']" in said
    assert "Key get foo : [b'bar']\nKey delete foo : True\nKey delete foo-unknown : False" in said
    assert said.endswith("is_acquired : True\nrelease : True\nis_acquired : False\n")


def test_etcd3gw_watches_at_one_server_what_is_written_at_others(clients):
    events, cancel = clients[0].watch_prefix("w/")
    try:
        assert clients[1].create("w/1", "x" * 1_400_000)
        assert not clients[2].replace("w/1", "y", "z")
        assert clients[2].delete_prefix("w/")
        assert len(next(events)["kv"]["value"]) == 1_400_000
        assert next(events)["type"] == "DELETE"
    finally:
        cancel()


POST = b"POST /v3/kv/range HTTP/1.1\r\n"
OFFER = b"Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: \r\n"
READ = b'Content-Length: 14\r\n\r\n{"key":"YQ=="}'


@pytest.mark.parametrize(
    ("sent", "statuses", "text"),
    [
        (POST + READ + b"GET /no HTTP/1.1\r\n\r\n" + POST + READ, [200, 404, 200], b"revision"),
        (
            POST + b'Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\nd\r\n"key":"YQ=="}\r\n0\r\n\r\n',
            [200],
            b"revision",
        ),
        (POST + b"Expect: 100-continue\r\n" + READ, [100, 200], b"revision"),
        (POST + OFFER + READ, [200], b"revision"),
        (
            POST + OFFER + b"Expect: 100-continue\r\n" + READ + POST + READ,
            [100, 200, 200],
            b"revision",
        ),
        (
            b"GET /livez HTTP/1.1\r\n" + OFFER + b"\r\n" + POST + OFFER + READ,
            [200, 200],
            b"revision",
        ),
        (b"CONNECT a:1 HTTP/1.1\r\n\r\n", [501], b"no proxy"),
        (b"POST https://a:1/v3/kv/range?b/c HTTP/1.1\r\n" + READ, [200], b"revision"),
        (b"GET HTTP://a HTTP/1.1\r\n\r\n", [200], b"<title>"),
        (POST + b'Content-Length: 20\r\n\r\n{"key":"YQ\\r\\n==\\n"}', [200], b"revision"),
        (POST + b"Origin: https://example.com\r\n" + READ, [403], b"web pages"),
        (POST + b"Content-Length: 99999999\r\n\r\n", [400], b"too large"),
        (POST + b"A: b\r\n" * 9000, [400], b"headers have more"),
        (POST + b"A: " + b"b" * 400_000, [400], b"headers have more"),
        (b"GET /v3/kv/put HTTP/1.1\r\n\r\n", [405], b"Not Allowed"),
        (b"GET /health?x HTTP/1.0\r\n\r\n", [200], b'"true"'),
        (b"hello\r\n\r\n", [400], b"not a valid HTTP"),
    ],
    ids=range(17),
)
def test_http(cluster, sent, statuses, text):
    with (
        closing(cluster.client(0).connect()) as connection,
        connection.sock.makefile("rb") as file,
    ):
        connection.sock.sendall(sent)
        for status in statuses:
            head = b"".join(iter(file.readline, b"\r\n"))
            assert int(head.split()[1]) == status
            body = b"" if status == 100 else file.read(int(re.search(rb"Length: (\d+)", head)[1]))
        assert text in body


def test_the_dashboard_asks_for_metrics_that_there_are(cluster):
    families = text_string_to_metric_families(got(cluster, "/metrics", cluster.leader()))
    names = {sample.name for family in families for sample in family.samples}
    panels = json.loads((DOCS / "how_to/deploy/dashboard.json").read_text())["panels"]
    used = set(
        re.findall(r"ballotproof_\w+", f"{panels} {(DOCS / 'how_to/operate.md').read_text()}")
    )
    assert len(used) == 15
    assert used <= names


@pytest.mark.parametrize(
    ("certificate", "hello", "why"),
    [
        ("client", frames.Hello(1, 4), "it claims to be s2, but its certificate names client"),
        ("s2", frames.Hello(1, 4, "other"), "s2 is of cluster other"),
        ("s2", frames.Hello(1, 2), "s2 is not upgraded yet"),
        ("s2", frames.Hello(1, 4), "no rolling upgrade starts"),
    ],
)
def test_only_a_server_of_this_cluster_is_heard(cluster, certificate, hello, why):
    certs, at = cluster.folder / "certs", cluster.addresses[0][1]
    context = ssl.create_default_context(cafile=cluster.authority)
    context.load_cert_chain(certs / f"{certificate}.pem", certs / f"{certificate}.key")
    with context.wrap_socket(
        socket.create_connection((at.host, at.port)), server_hostname="s1"
    ) as sock:
        sock.sendall(frames.encode_frame(hello))
        if isinstance(reply := wire.decode_frame(sock.recv(4096)[4:]), frames.Welcome):
            sock.sendall(encode_message_frames([(0, Pulse({}))]))  # as 0.2.0 begins
            reply = wire.decode_frame(sock.recv(4096)[4:])
        assert why in reply.why


def test_certificates_as_users_their_renewal_and_no_secret_in_log_or_page(tmp_path, caplog):
    caplog.set_level(logging.INFO)
    with Threaded(tmp_path, 1) as one:
        known, stranger = one.client(0), Client(one.client(0).urls, one.authority)
        for path in ("kv/range", "kv/put", "kv/txn", "lease/grant", "auth/enable", "ranges/list"):
            with pytest.raises(RequestFailed, match="a client certificate is needed"):
                stranger.ask(path, key=b"a")
        typed(one, "split", "<b>hush名")
        assert "&lt;b&gt;hush名" in got(one, "/")
        known.ask("auth/user/add", name="root", password="hush")
        known.ask("auth/user/add", name="client", options={"no_password": True})
        for name in ("root", "client"):
            known.ask("auth/user/grant", user=name, role="root")
        known.ask("auth/enable")
        user = Client(stranger.urls, one.authority)
        user.token = user.ask("auth/authenticate", name="root", password="hush")["token"]
        user.ask("kv/put", key=b"hush")
        typed(one, "put", "hush", "hush")
        with pytest.raises(RequestFailed, match="user name is empty"):
            stranger.ask("kv/range", key=b"hush")
        with pytest.raises(RequestFailed, match="authentication failed"):
            stranger.ask("auth/authenticate", name="client", password="")
        for new in generate_certificates(tmp_path / "new", ["s1", "client"], None, ["127.0.0.1"]):
            new.replace(tmp_path / "certs" / new.name)
        assert typed(one, "get", "hush") == "hush\n"
        with pytest.raises(RequestFailed, match="certificate verify failed"):
            stranger.ask("/health")
        shown = got(one, "/") + got(one, "/metrics")
        one.kill(0)
        one.files[0].write_text(
            one.files[0].read_text().replace("[clients]", "[clients]\nrequire_certificate = true")
        )
        one.start(0)
        eventually(lambda: one.client(0).ask("/health"))
        with pytest.raises(RequestFailed):
            Client(stranger.urls, one.authority).ask("/health")
    lines = [json.loads(JsonLogFormatter("s1").format(x)) for x in caplog.records]
    assert any(x["message"] == "leader" and x["group"] == 0 for x in lines)
    assert not re.search("hush|aHVza", f"{lines} {shown}")


# ------------------------------------------------------------------------------- life cycle
@pytest.mark.critical
def test_a_lost_disk_is_turned_away_and_its_server_replaced(tmp_path):
    with Threaded(tmp_path, spare=1) as c:
        typed(c, "put", "a", "1")

        def members(n):
            return c.client(n).ask("cluster/member/list")["members"]

        eventually(lambda: all("clientURLs" in x for n in range(3) for x in members(n)))
        c.kill(2)
        shutil.rmtree(tmp_path / "s3")
        c.start(2, "--new")
        with pytest.raises(StorageFailure, match="it had another disk before"):
            c.ended(2)
        assert re.search(r"s3 .* unreachable", typed(c, "status"))
        eventually(lambda: c.client(0).ask("cluster/member/remove", ID=3))
        assert typed(c, "add", c.addresses[3][1]).startswith("s4 is added")
        c.start(3, "--new")
        eventually(lambda: "isLearner" not in members(1)[-1])
        eventually(lambda: c.client(1).ask("cluster/member/remove", ID=1))
        c.ended(0)
        assert c.files[0] not in cluster_commands.find_current_member_configs(tmp_path)
        assert c.client(3).ask("kv/range", key=b"a")["count"] == "1"


@pytest.mark.critical
def test_a_lost_disk_is_turned_away_by_a_server_that_has_just_restarted(tmp_path):
    """Together they would be a majority that lacks the write."""
    with Threaded(tmp_path) as c:
        eventually(lambda: "clientURLs" in c.client(1).ask("cluster/member/list")["members"][2])
        c.kill(1)
        typed(c, "put", "a", "1")
        c.kill(0)
        c.kill(2)
        shutil.rmtree(tmp_path / "s3")
        c.start(1)
        c.start(2, "--new")
        with pytest.raises(StorageFailure, match="it had another disk before"):
            c.ended(2)
        c.start(0)
        assert c.client(1).ask("kv/range", key=b"a").get("count") == "1"


@pytest.mark.parametrize("mistake", ["another backup", "no backup", "other peers"])
def test_servers_that_began_differently_refuse_each_other(tmp_path, caplog, mistake):
    def restore(config, value):
        machine = StateMachine(0)
        machine.execute_request(Put(b"a", value))
        (tmp_path / "backup").write_bytes(encode_backup("old", [machine]))
        data_directory.restore_backup(config, tmp_path / "backup")

    c = Threaded(tmp_path / "new")
    with ExitStack() as stack:
        stack.push(c)
        restore(c.config(0), b"1")
        odd = c.config(1)
        if mistake == "another backup":
            restore(odd, b"2")
        elif mistake == "no backup":
            data_directory.create_store(odd, [])
        else:
            restore(replace(odd, founders={n: odd.founders[n] for n in (0, 1)}), b"1")
        c.start(0)
        c.start(1)
        eventually(lambda: "s2 began as one of" in caplog.text)
        assert not c.processes[0][0].server.node.detectors


def test_a_leader_hands_over_before_it_stops(tmp_path):
    """An election takes ten minutes here, so only a transfer can make a leader."""
    c = Threaded(tmp_path, tables=PATIENT.replace("election_ms = 300", "election_ms = 600000"))
    with ExitStack() as stack:
        stack.push(c)
        for n in range(3):
            c.start(n, "--new")
        node = eventually(lambda: c.processes[0][0].server).node
        node.is_peer_probably_alive = lambda _: True  # also on a busy machine
        eventually(
            lambda: (
                len(node.detectors) == 2
                and all(x.transport for x in c.processes[0][0].server.peers.links.values())
            )
        )
        eventually(lambda: all(x.server.node.roster.has_met for x, _ in c.processes.values()))
        c.loop.call_soon_threadsafe(node.inbox.append, (1, [(0, TimeoutNow(0))]))
        c.client(0).ask("/health")
        assert c.leader() == 0
        c.kill(0)
        new = c.leader()
        c.client(new).ask("kv/put", key=b"a")
        c.kill(3 - new)


def test_a_backup_becomes_a_new_cluster(tmp_path):
    file = tmp_path / "backup"
    with Threaded(tmp_path / "old", 1) as old:
        for words in (
            ("put", "a", "1"),
            ("put", "z", "é" * 200_000),
            ("split", "m"),
            ("move", "m", 1),
        ):
            typed(old, *words)
        typed(old, "backup", file)
        assert file.stat().st_mode & 0o77 == 0
        assert "already exists" in typed(old, "backup", file, code=64)
    assert "another name" in typed(old, "restore", file, "--config", old.files[0], code=64)
    new = Threaded(tmp_path / "new")
    with ExitStack() as stack:
        stack.push(new)
        (tmp_path / "cut").write_bytes(file.read_bytes()[:-1])
        assert "cut off" in typed(
            new, "restore", tmp_path / "cut", "--config", new.files[0], code=64
        )
        for n in range(3):
            typed(new, "restore", file, "--config", new.files[n])
            new.start(n)
        new.ready(0)
        typed(new, "merge", "m")
        assert (typed(new, "get", "a"), typed(new, "get", "z")) == ("1\n", "é" * 200_000 + "\n")
    assert "a store already" in typed(new, "restore", file, "--config", new.files[0], code=1)


def test_the_stores_of_stopped_nodes_are_served(tmp_path):
    new = Threaded(tmp_path)
    old = Earlier(tmp_path, tmp_path / "certs", name=new.config(0).cluster)
    old.addresses, old.logs = [peer for _, peer in new.addresses], False

    async def write(key):
        client = old.client()
        await client.write(key, "é")
        await client.close()

    with ExitStack() as stack:
        stack.push(new)
        for n in range(3):
            new.run(old.start(n, new=True)).result(120)
        for n in range(3):
            new.run(write(f"k{n}")).result(120)
        new.run(old.stop_all()).result(120)
        for n in range(3):
            new.start(n)
        for n in range(3):
            new.ready(n)
        new.kill(0)
        new.start(0)
        kvs = eventually(lambda: new.client(0).ask("kv/range", key=b"\0", range_end=b"\0"))["kvs"]
        assert [(kv["value"], kv["version"]) for kv in kvs] == [("w6k=", "1")] * 3


@pytest.mark.parametrize("name", ["fresh", "entries", "killed", "snapshot"])
def test_a_store_of_version_1_is_converted(tmp_path, name):
    data = shutil.copytree(DOCS.parent / "tests/data/version_1/stores" / name, tmp_path / "data")
    me, count = map(
        int, re.search(rb"raft, s(\d) of (\d)", (data / "identity").read_bytes()).groups()
    )
    config = replace(read_config(Ours(tmp_path, count).files[me - 1]), data=data)
    with closing(open_or_create_server_store(data, f"raft, s{me} of {count}", new=False)) as old:
        durable = old.state.durable
    with closing(data_directory.open_store(config)) as converted:
        assert converted.state.groups == {0: durable}


def test_a_large_snapshot_is_stored_whole_or_not_at_all_whenever_power_fails(monkeypatch):
    monkeypatch.setattr(data_directory, "LARGE_BYTES", 10)
    files, images, chance = InMemoryFiles(), [], Random(0)
    kept = Kept.create(data_directory.FORM, files, b"")
    data_directory.persist_records(kept, [(0, Record(1, 0))])
    before = kept.state
    files.before_change = lambda _: images.extend(
        files.sample_crash_image(chance) for _ in range(5)
    )
    data_directory.persist_records(
        kept, [(0, Record(2, 1, snapshot=Snapshot(5, 1, Configuration((0,)), bytes(2000))))]
    )
    images.append(files.sample_crash_image(chance))
    found = [Kept.open(data_directory.FORM, InMemoryFiles(x), b"").state for x in images]
    assert all(x in (before, kept.state) for x in found)
    assert found[-1] == kept.state != before
    assert any(name.endswith(".snapshot") for name in files.names())


@pytest.mark.parametrize(("index", "waits"), [(1, False), (5, True)])
def test_only_a_snapshot_of_what_the_log_has_is_stored_later(monkeypatch, index, waits):
    def sample_crash_image():
        return Kept.open(
            data_directory.FORM, InMemoryFiles(files.sample_crash_image(Random(0))), b""
        ).state

    monkeypatch.setattr(data_directory, "LARGE_BYTES", 10)
    files, entry = InMemoryFiles(), Entry(1, b"x")
    kept = Kept.create(data_directory.FORM, files, b"")
    kept.aside = SimpleNamespace(submit=lambda *work: SimpleNamespace(result=partial(*work)))
    data_directory.persist_records(kept, [(0, Record(1, 0, 0, (entry,)))])
    snapshot = Snapshot(index, 1, Configuration((0,)), bytes(2000))
    data_directory.persist_records(
        kept, [(0, Record(2, 1, snapshot=snapshot, base=index)), (1, Record(7, 2))]
    )
    data_directory.persist_records(kept, [(0, Record(2, 1, index, (entry,)))])
    first, second = sample_crash_image().groups.values()
    assert (first.log.last_index, first.snapshot is not None, second.term) == (index + 1, waits, 7)
    kept.wait()
    assert sample_crash_image() == kept.state


def test_a_crowd_is_synced_on_another_thread_whose_failure_ends_the_server(tmp_path, monkeypatch):
    def fails(*_):
        raise StorageFailure(threading.current_thread().name)

    monkeypatch.setattr(node_host, "CROWD", 0)
    monkeypatch.setattr(node_host, "SLOW_SYNC_S", 0)
    monkeypatch.setattr(node_host, "PROBE_SYNCS", 10**6)
    with Threaded(tmp_path, 1) as one:
        one.client(0).ask("/health")
        one.client(0).ask("kv/put", key=b"a", value=b"1")
        eventually(lambda: "clientURLs" in one.client(0).ask("cluster/member/list")["members"][0])
        monkeypatch.setattr(node_host, "persist_records", fails)
        with pytest.raises(RequestFailed, match="server stopped"):
            one.client(0).ask("kv/put", key=b"a", value=b"2")
        with pytest.raises(StorageFailure, match=r"^sync$"):
            one.ended(0)


def test_a_full_store_gets_room_and_clients_that_hold_too_much_are_let_go(tmp_path, caplog):
    tables = PATIENT + "store_bytes = 1000000\nbuffer_bytes = 1000000\n"
    with Threaded(tmp_path, 1, tables) as one, ExitStack() as stack:
        for key in ("a/1", "a0"):
            typed(one, "put", key, "x" * 400_000)
        assert "space exceeded" in typed(one, "put", "b", "x" * 400_000, code=1)
        assert "key is not provided" in typed(one, "delete", "--prefix", "", code=1)
        assert typed(one, "delete", "--prefix", "a/") == "1\n"
        for _ in range(2):
            assert typed(one, "compact") == "group 0: nothing is kept from before revision 4\n"
        typed(one, "put", "a", "x" * 400_000)
        old, *slow = (stack.enter_context(closing(one.client(0).connect())) for _ in range(3))
        old.sock.sendall(POST.replace(b"1.1", b"1.0") + READ)  # it knows no chunks
        said = b"".join(iter(partial(old.sock.recv, 1 << 16), b""))
        assert json.loads(said.partition(b"\r\n\r\n")[2])["count"] == "1"
        web = one.processes[0][0].server.web
        for connection, size in zip(slow, (700_000, 400_000), strict=True):
            connection.sock.sendall(POST + b"Content-Length: 800000\r\n\r\n" + bytes(size))
            eventually(lambda size=size: web.held == size)
        assert "limits.buffer_bytes is used up" in caplog.text


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("disasters", [False, True])
def test_real_servers_under_faults(disasters):
    try:
        assert faults.main(10, disasters=disasters) == 0
    except Impossible as error:
        pytest.skip(str(error))


@pytest.mark.parametrize("ending", ["FIN", "close_notify"])
def test_a_client_that_has_finished_sending_gets_every_answer(cluster, ending):
    body = b'{"key": "-_8", "value": "YQ"}'
    put = b"POST /v3/kv/put HTTP/1.1\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body)
    for count in (1, 2, 3) * 3:
        with closing(cluster.client(0).connect()) as connection:
            tls, context = connection.sock, connection._context
            address, name = tls.getpeername(), tls.server_hostname
        incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        session = context.wrap_bio(incoming, outgoing, server_hostname=name)
        with socket.create_connection(address[:2], 60) as plain:
            while True:
                with suppress(ssl.SSLWantReadError):
                    session.do_handshake()
                    break
                plain.sendall(outgoing.read())
                incoming.write(plain.recv(1 << 16))
            session.write(put * count)
            if ending == "close_notify":
                with suppress(ssl.SSLWantReadError):
                    session.unwrap()
            plain.sendall(outgoing.read())
            plain.shutdown(socket.SHUT_WR)
            while data := plain.recv(1 << 16):
                incoming.write(data)
        answers = b""
        with suppress(ssl.SSLZeroReturnError):
            while data := session.read():
                answers += data
        assert answers.count(b"200 OK") == count
