"""The host keeps the contract of the cluster model, whatever it runs.

Hosts run on real stores, while the test is the network and the clock: it loses, repeats and
reorders messages, fires timers, and crashes a host in the middle of its sends or before its sync.
"""

import asyncio
from functools import partial
from pathlib import Path
from random import Random

import pytest
from click.testing import CliRunner
from msgspec import msgpack
from msgspec.structs import replace

from ballotproof.impl.core import Persist, ProtocolError
from ballotproof.impl.host.live import compaction
from ballotproof.impl.host.live.core_host import Environment
from ballotproof.impl.host.live.program import HandlerError
from ballotproof.impl.host.live.stored_state import open_or_create_server_store
from ballotproof.impl.host.live.targets import load_program
from ballotproof.impl.host.live.trace_file_writer import TraceFileWriter
from ballotproof.impl.host.live.wire import Call, Packet, decode_frame
from ballotproof.impl.host.nodes import host as node_host
from ballotproof.impl.host.transport.cluster_identity import ClusterIdentity
from ballotproof.impl.host.transport.frames import MalformedFrame
from ballotproof.impl.paxos.ballot import Ballot
from ballotproof.impl.paxos.multi.messages import Accept, Execute
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.impl.raft.messages import InstallSnapshot, VoteReply
from ballotproof.impl.raft.server import Timer
from ballotproof.model_check.commands.group import main

NODES = Path(__file__).with_name("nodes.py")
VOTER, MIRROR = f"{NODES}::Voter", f"{NODES}::Mirror"
CALLS = {
    VOTER: ("ask", "v{}"),
    MIRROR: ("request", "Put(key=k{0}, value={0})"),
    "impl.paxos.single_decree": ("ask", "value {}"),
    "impl.paxos.multi": ("write", "{}"),
    "impl.raft": ("write", "{}"),
}


class Crash(Exception): ...


class Bench:
    def __init__(self, target, folder, *, trace=False, crashes=0.0):
        self.target, self.folder, self.trace, self.crashes = target, folder, trace, crashes
        self.program, self.chance = load_program(target, 3), Random(2)
        self.hosts, self.sent, self.answers, self.errors = {}, [], [], []

    def start(self, n):
        data, program = self.folder / f"s{n}", self.program
        new = not data.exists()
        disk = open_or_create_server_store(data, "test", new=new, form=program.form)
        trace = (data.with_suffix(".ndjson"), program.trace()) if self.trace else (None, None)
        journal, sync = TraceFileWriter(*trace, disk.state.stamp), disk.sync
        send, failed = partial(self.send, n), partial(self.fail, n)
        self.hosts[n] = program.make_host(
            Environment(n, 3, disk, journal, send, failed, 1e6, ClusterIdentity("test"), new)
        )
        disk.sync = lambda: self.maybe_crash() or sync()

    def maybe_crash(self):
        if self.chance.random() < self.crashes:
            raise Crash

    def require_synced(self, n):
        host = self.hosts[n]
        assert not host.disk.store._waiting
        if hasattr(host.core, "durable"):
            assert host.disk.state.durable == host.core.durable

    def send(self, n, to, frame):
        self.require_synced(n)
        self.maybe_crash()
        self.sent.append((n, to, frame))

    def reply(self, n, answer):
        self.require_synced(n)
        self.answers.append(answer)

    def fail(self, n, error):
        self.errors.append(error)
        self.hosts[n].stop()

    def call(self, n, number):
        name, text = CALLS[self.target]
        call = Call(number, 1, name, "typed", text.format(number))
        self.hosts[n].attempt(self.hosts[n].handle_client_call, call, partial(self.reply, n))

    async def shake(self):
        arrived = 0
        for _ in range(1200 if self.target in ("impl.raft", "impl.paxos.multi") else 300):
            n, dice = self.chance.randrange(3), self.chance.random()
            host = self.hosts[n]
            if host.stopped:
                self.start(n)
            elif dice < 0.1:
                self.call(n, self.chance.randint(1, 9))
            elif dice < 0.16 and host.timers and (self.trace or len(self.sent) - arrived < 9):
                host.on_timer(self.chance.choice([*host.timers][: 1 if self.trace else None]))
            elif self.sent:
                due = self.sent[arrived : arrived + 1] if dice < 0.9 else []
                arrived += arrived < len(self.sent)
                sender, to, frame = self.chance.choice(due or self.sent)
                self.hosts[to].receive(sender, frame)
            await asyncio.sleep(0)
        assert {type(x) for x in self.errors} == {Crash}, self.errors

    def run(self, act):
        async def within():
            try:
                for n in range(3):
                    self.start(n)
                await act()
            finally:
                for host in self.hosts.values():
                    host.stop()

        asyncio.run(within())

    def conform(self):
        return CliRunner().invoke(main, ["conform", *map(str, self.folder.glob("*.ndjson"))])


@pytest.mark.critical
@pytest.mark.parametrize("target", CALLS, ids=lambda x: x.rpartition(":")[2])
def test_nothing_leaves_before_the_sync(target, tmp_path):
    bench = Bench(target, tmp_path, crashes=0.02)
    bench.run(bench.shake)
    assert any(x.refused is None and not x.invalid for x in bench.answers)


@pytest.mark.critical
@pytest.mark.parametrize("target", [VOTER, MIRROR], ids=["Voter", "Mirror"])
def test_a_run_with_crashes_is_a_behaviour_of_the_cluster_model(target, tmp_path):
    bench = Bench(target, tmp_path, trace=True, crashes=0.02)
    bench.run(bench.shake)
    result = bench.conform()
    assert result.exit_code == 0, result.output
    assert " 0  " not in result.output  # every action was taken


@pytest.mark.critical
@pytest.mark.parametrize("fault", ["stores nothing", "cancels no timer"])
def test_a_host_that_breaks_the_contract_is_found_out(fault, tmp_path, monkeypatch):
    if fault == "stores nothing":
        monkeypatch.setattr(node_host, "Persist", lambda _: Persist("[]"))
    else:
        monkeypatch.setattr(node_host._Effects, "cancel_timer", lambda *_: None)
    bench = Bench(MIRROR, tmp_path, trace=True, crashes=0.02)
    bench.run(bench.shake)
    result = bench.conform()
    assert result.exit_code == 12, result.output


@pytest.mark.parametrize("target", [*CALLS][:-1], ids=lambda x: x.rpartition(":")[2])
def test_a_malformed_message_reaches_no_core(target, tmp_path):
    bench = Bench(target, tmp_path, crashes=0.02)
    wrong = [b"", b"[" * 9999, b'{"is": "Put", "key": 1, "value": 1}', b'{"is": "Vote"}']
    wrong += map(msgpack.encode, [("Learned", {}), Accept(Ballot(9, 1), 1, Execute(b"?"), 1)])

    async def act():
        await bench.shake()
        sender, to, good = bench.sent[-1]
        bench.hosts[to].step_core = pytest.fail
        for frame in (
            replace(good, protocol="other", layout=""),
            *(replace(good, message=x) for x in wrong),
        ):
            with pytest.raises(MalformedFrame):
                bench.hosts[to].receive(sender, frame)

    bench.run(act)


def test_a_handler_that_raises_has_no_effect_and_is_reported_at_its_line(tmp_path):
    bench = Bench(MIRROR, tmp_path)

    async def act():
        bench.call(0, 0)

    bench.run(act)
    line = next(n for n, x in enumerate(NODES.read_text().splitlines(), 1) if "100 //" in x)
    assert ([type(x) for x in bench.errors], bench.sent) == ([HandlerError], [])
    assert f"nodes.py:{line}: ZeroDivisionError in on_request()" in str(bench.errors[0])


@pytest.mark.parametrize(("polls", "asked"), [(True, "PreVote"), (False, "RequestVote")])
def test_raft_does_not_wait_for_a_server_that_answers_no_poll(polls, asked, tmp_path):
    """A server of 0.3.0 leaves ``polls`` out of its packets."""
    bench = Bench("impl.raft", tmp_path)

    async def act():
        bench.hosts[0].receive(1, Packet(0, VoteReply(0, False), polls))
        for _ in range(2):
            bench.hosts[0].on_timer(Timer.ELECTION)
        for _ in range(9):
            await asyncio.sleep(0)

    bench.run(act)
    assert [type(x.message).__name__ for _, to, x in bench.sent if to == 1] == [asked]


async def exchange(bench, up, change=lambda _sender, frame: frame):
    """Deliver the frames among these hosts, through their encoding, until there are no more."""
    while True:
        for _ in range(9):
            await asyncio.sleep(0)
        sent, bench.sent = bench.sent, []
        if not sent:
            return
        for sender, to, frame in sent:
            if to in up:
                bench.hosts[to].receive(sender, decode_frame(msgpack.encode(change(sender, frame))))


@pytest.mark.critical
@pytest.mark.parametrize("is_mixed", [False, True])
def test_raft_compacts_once_all_servers_install_snapshots(is_mixed, tmp_path, monkeypatch):
    """A server of 0.4.0 leaves ``snapshots`` out of its packets. Server 2 misses all writes."""
    monkeypatch.setattr(compaction, "SNAPSHOT_ENTRIES", 150)
    bench = Bench("impl.raft", tmp_path)

    def as_sent(sender, frame):
        return replace(frame, snapshots=False) if is_mixed and sender == 2 else frame

    async def act():
        for n in (1, 2, 0, 0):
            bench.hosts[n].on_timer(Timer.ELECTION)
        await exchange(bench, {0, 1, 2}, as_sent)
        for number in range(1, 401):
            bench.call(0, number)
            if number % 50 == 0:
                await exchange(bench, {0, 1}, as_sent)
        assert [x.core.log.base > 0 for x in bench.hosts.values()] == [not is_mixed] * 2 + [False]
        bench.hosts[0].on_timer(Timer.HEARTBEAT)
        await exchange(bench, {0, 1, 2}, as_sent)
        for n in (1, 2):
            bench.hosts[n].stop()
            bench.start(n)
        bench.hosts[0].on_timer(Timer.HEARTBEAT)
        await exchange(bench, {0, 1, 2}, as_sent)
        assert len({x.app.snapshot() for x in bench.hosts.values()}) == 1

    bench.run(act)
    assert (bench.errors, bench.hosts[2].app.values["typed"]) == ([], "400")
    assert (bench.hosts[2].core.snapshot is None) == is_mixed


def test_raft_stores_no_snapshot_that_it_could_not_restore(tmp_path):
    bench = Bench("impl.raft", tmp_path)
    chunk = InstallSnapshot(1, 9, 1, Configuration((0, 1, 2)), 3, 0, b"bad")

    async def act():
        with pytest.raises(MalformedFrame, match="outside its snapshot"):
            decode_frame(msgpack.encode(Packet(0, replace(chunk, offset=1), snapshots=True)))
        with pytest.raises(MalformedFrame, match="other members"):
            bench.hosts[0].receive(1, Packet(0, replace(chunk, configuration=Configuration((0,)))))
        bench.hosts[0].receive(1, Packet(0, chunk))
        bench.start(0)

    bench.run(act)
    assert ([*map(type, bench.errors)], bench.hosts[0].core.snapshot) == ([ProtocolError], None)
