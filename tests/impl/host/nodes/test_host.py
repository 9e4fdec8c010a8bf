"""Every step of the real host is a step of the cluster model.

Generated node classes run in hosts whose network and disks are in memory, and the model takes the
same steps in plain Python. Power fails before, during and after syncs.
"""

import asyncio
import copy
import json
from functools import partial
from random import Random

import pytest

from ballotproof.impl.core import Receive, TimerExpired
from ballotproof.impl.host.live.core_host import Environment
from ballotproof.impl.host.live.program import HandlerError
from ballotproof.impl.host.live.trace_file_writer import TraceFileWriter
from ballotproof.impl.host.live.wire import Call
from ballotproof.impl.host.nodes import node_class, transactions
from ballotproof.impl.host.nodes.host import NodeHost
from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.impl.host.nodes.stored_fields import FORM
from ballotproof.impl.host.storage.in_memory_files import InMemoryFiles
from ballotproof.impl.host.storage.kept import Kept
from ballotproof.impl.host.transport.cluster_identity import ClusterIdentity
from ballotproof.spec.lang import padding
from ballotproof.spec.lang.mutable_values import call_with_mutable_values, freeze_value
from ballotproof.spec.lang.protocol import Disabled

from .generated import generate


class PowerFailure(Exception): ...


class Lockstep:
    """`states` has the model's states since the last effect that a host has released."""

    def __init__(self, file, seed):
        self.code, self.chance = NodeClass(str(file), 3), Random(seed)
        self.types, self.ids = self.code.types, self.code.ids
        self.hosts, self.files, self.frames, self.errors = {}, {}, [], []
        self.steps = self.crashes = 0

    def successor(self, state, action, **arguments):
        """Return the state after a step of the model, or None if it is not enabled."""
        state, method = copy.deepcopy(state), getattr(type(state), action)
        try:
            call_with_mutable_values(method, method, state, arguments)
        except Disabled:
            return None
        return state

    def agrees(self, state, n):
        host, me = self.hosts[n], self.ids[n]
        timers = {timer for owner, timer in state.timers if owner == me}
        return freeze_value(host.core, self.code.cls) == state.nodes[me] and timers == {
            *host.timers
        }

    def take_step(self, n, step_core, given):
        me, decode = self.ids[n], self.code.json.decode
        if isinstance(given, Receive):
            message = decode(given.message, self.types.message)
            step = "receive", {"sender": self.ids[given.sender], "message": message}
            self.require_sent(given.sender, n, given.message)
        elif isinstance(given, TimerExpired):
            step = "timeout", {"timer": given.timer}
        else:
            step = "request", {"request": decode(given.data, self.types.request)}
        after = self.successor(self.states[-1], step[0], node=me, **step[1])
        self.states.append(after or self.states[-1])
        self.steps += 1
        try:
            step_core(given)
        finally:
            assert self.agrees(self.states[-1], n), step

    def require_sent(self, sender, to, data):
        message = self.code.json.decode(data, self.types.message)
        frozen = freeze_value(message, self.types.message)
        assert (self.ids[sender], self.ids[to], frozen) in self.states[-1].sent

    def release(self):
        del self.states[:-1]
        self.maybe_fail()

    def maybe_fail(self):
        if self.chance.random() < 0.03:
            raise PowerFailure

    def send(self, n, to, frame):
        self.frames.append((n, to, frame))
        if n in self.hosts:  # otherwise the model has not taken this start yet
            self.require_sent(n, to, json.loads(frame.message))
            self.release()

    def output(self, n, data):
        value = self.code.json.decode(data, self.types.output)
        assert (self.ids[n], value) in self.states[-1].outputs
        self.release()

    def start(self, n):
        new = n not in self.files
        image = () if new else self.files[n].sample_crash_image(self.chance)
        files = self.files[n] = InMemoryFiles(image)
        size = self.chance.choice([1, 500, 1 << 20])
        disk = (Kept.create if new else Kept.open)(FORM, files, b"test", snapshot_bytes=size)
        journal, send = TraceFileWriter(None, None, disk.state.stamp), partial(self.send, n)
        self.hosts.pop(n, None)
        identity = ClusterIdentity("test")
        given = Environment(n, 3, disk, journal, send, self.errors.append, 1e6, identity, new)
        host = self.hosts[n] = NodeHost(self.code, given)
        action = "restart" if not new else "start" if hasattr(self.states[0], "start") else None
        if action:
            possible = [self.successor(x, action, node=self.ids[n]) for x in self.states]
            self.states = [x for x in possible if self.agrees(x, n)][-1:]
            assert self.states, f"no {action} of the model gives {host.core}"
        disk.sync()
        host.step_core = partial(self.take_step, n, host.step_core)
        host.handle_core_output = partial(self.output, n)
        files.sync = lambda name, sync=files.sync: self.maybe_fail() or sync(name)

    async def settle(self, n):
        """Let a host finish its turn, and restart it as often as its power fails."""
        for _ in range(1000):
            steps = self.steps
            for _ in range(4):
                if not self.errors:
                    await asyncio.sleep(0)
            if self.errors:
                if not isinstance(self.errors[0], PowerFailure):
                    raise self.errors[0]
                self.errors.clear()
                self.hosts[n].stopped, self.crashes = True, self.crashes + 1
                self.start(n)
            elif steps == self.steps and not self.hosts[n].disk.store._waiting:
                del self.states[:-1]
                return
        pytest.fail("the node does not come to rest")

    async def run(self, turns):
        cluster, chance = self.code.cluster_class, self.chance
        self.states = [self.successor(cluster.__new__(cluster), "init")]
        for n in range(3):
            self.start(n)
            await self.settle(n)
        for _ in range(turns):
            n, dice = chance.randrange(3), chance.random()
            host = self.hosts[n]
            if dice < 0.1:
                self.errors.append(PowerFailure())
            elif dice < 0.2 and host.timers:
                host.on_timer(chance.choice([*host.timers]))
            elif dice < 0.6 and self.frames:
                sender, n, frame = chance.choice(self.frames)
                self.hosts[n].receive(sender, frame)
            else:
                text = f"Note(2, {chance.randrange(4)}, {chance.choice(self.ids)})"
                host.attempt(host.handle_client_call, Call(1, 1, "ask", "typed", text), id)
            await self.settle(n)


@pytest.fixture(autouse=True)
def small_sorts(monkeypatch):
    """A universe has every sort of the process, and each generated file adds one."""
    monkeypatch.setattr(node_class, "SORT_SIZE", 1)


@pytest.fixture(autouse=True)
def values_of_the_language(monkeypatch):
    """The cluster model copies what two places share, and so does a host that keeps a tree.
    `test_three_ways.py` compares the host that keeps shared objects with plain Python."""
    monkeypatch.setattr(NodeClass, "_refusal_and_sharing", (None, False))
    monkeypatch.setattr(NodeClass, "has_other_dicts", False)


def run_generated(seed, folder):
    (file := folder / f"generated_{seed}_{folder.name}.py").write_text(generate(seed))
    both = Lockstep(file, seed)
    with both.code.universe:
        asyncio.run(both.run(40))
    return both


@pytest.mark.critical
@pytest.mark.parametrize(
    "seeds",
    [range(40), pytest.param(range(40, 1000), marks=[pytest.mark.slow, pytest.mark.nightly])],
    ids=["few", "many"],
)
def test_every_hosted_step_is_a_step_of_the_model(seeds, tmp_path):
    crashes = 0
    for seed in seeds:
        print("seed", seed)
        both = run_generated(seed, tmp_path)
        crashes += both.crashes
        assert both.steps > 20
    assert crashes > 3 * len(seeds)


@pytest.mark.critical
@pytest.mark.parametrize("skipped", ["undo", "_edits", "_adopt_new_parts"])
def test_a_host_that_skips_part_of_a_transaction_is_found_out(skipped, tmp_path, monkeypatch):
    monkeypatch.setattr(transactions.NodeFields, skipped, lambda *_: ())
    with pytest.raises((AssertionError, HandlerError)):  # noqa: PT012  # at the first such class
        for seed in range(60):
            run_generated(seed, tmp_path)


COMPACTS = """
from ballotproof import Cluster, Durable, Node, Sort, record
from ballotproof.spec.lang.padding import padded
class Id(Sort, prefix="s"): ...
@record
class Note:
    a: int
    b: int
    to: Id
class Compacts(Node[Id, Note, int]):
    log: Durable[tuple[int, ...]] = ()
    def on_start(self) -> None:
        self.set_timer("compact")
    def on_timeout(self, timer: str) -> None:
        self.set_timer("compact")
        self.log = padded(len(self.log), len(self.log) // 2, self.log[len(self.log) // 2 :])
    def on_request(self, request: Note) -> None:
        self.send(request.to, request)
    def on_message(self, sender: Id, message: Note) -> None:
        self.log = self.log[:-1] if message.b == 0 else self.log + (message.b,)
        self.output(len(self.log))
class Nodes(Cluster[Compacts]):
    def requests(self, node: Id) -> frozenset[Note]:
        return frozenset(Note(2, b, to) for b in range(4) for to in Id)
"""


@pytest.mark.critical
def test_a_padded_log_is_stored_with_its_padding_and_survives_crashes(tmp_path, monkeypatch):
    monkeypatch.setattr(padding, "LONGEST_PLAIN", 1)
    (file := tmp_path / "compacts.py").write_text(COMPACTS)
    both = Lockstep(file, 0)
    with both.code.universe:
        asyncio.run(both.run(200))
    stored = [json.loads(x.disk.state.merge())["log"] for x in both.hosts.values()]
    assert both.crashes > 10
    assert any(isinstance(x, dict) and x["padding"] > 1 for x in stored)
