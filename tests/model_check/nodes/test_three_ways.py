"""The tables, a plain object and the real host agree on node classes in untranslatable Python.

Each gets the same random inputs and restarts, and every step outputs the whole state. The plain
object uses nothing of ours: it undoes a step by running its history again, and has its own disk.
"""

import asyncio
import copy
import sys
from dataclasses import is_dataclass
from random import Random

import pytest

from ballotproof.impl.host.live.core_host import Environment
from ballotproof.impl.host.live.trace_file_writer import TraceFileWriter
from ballotproof.impl.host.live.wire import Call
from ballotproof.impl.host.nodes import node_class
from ballotproof.impl.host.nodes.host import NodeHost
from ballotproof.impl.host.nodes.object_fields import ObjectFields
from ballotproof.impl.host.nodes.stored_fields import FORM
from ballotproof.impl.host.storage.in_memory_files import InMemoryFiles
from ballotproof.impl.host.storage.kept import Kept
from ballotproof.impl.host.transport.cluster_identity import ClusterIdentity
from ballotproof.model_check.nodes import validation
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.local_graph import Label
from ballotproof.spec.lang.node import hosted_by
from ballotproof.spec.lang.protocol import Disabled
from tests.levels.rotation import rotate

from . import awkward_objects
from .awkward_objects import STORABLE, VOLATILE

TEXT = """
from ballotproof import Cluster, Durable, Model, Node, require
from {library} import *

class Peer(Node[Id, Note, str]):
    weight: float = 0.0
{fields}
    def note(self, n):
        self.weight = n / 2
    def on_request(self, request: int) -> None:
        n, rows = request, [[request]]
{request}
        self.send(Id.element(1), Note(Doubled(n), rows))
        rows[0].append(n)
        self.output(repr((self.weight, {shown})))
    def on_message(self, sender: Id, message: Note) -> None:
        n, rows = message.size.n % 3, message.rows
{message}
        self.output(repr((self.weight, message, {shown})))

class Peers(Cluster[Peer]):
    def requests(self, node: Id) -> frozenset[int]:
        return frozenset(range(3))

MODELS = [Model(name="m", protocol=Peers, sizes={{Id: 2}})]
"""


def generate(rng):
    kinds = rng.sample(rng.choice([STORABLE, STORABLE + VOLATILE, STORABLE + VOLATILE]), 3)
    fields = {f"self.f{i}": x for i, x in enumerate([*kinds, rng.choice(kinds)])}

    def statement():
        name, dice = rng.choice([*fields]), rng.random()
        if dice < 0.15:
            return f"{name} = {rng.choice([x for x in fields if fields[x] is fields[name]])}"
        return (
            f"require(n != {rng.randrange(3)})"
            if dice < 0.22
            else rng.choice(fields[name][3:]).replace("X", name)
        )

    def body():
        tests = rng.choices(["True", "n", "n == 0", "n < 2"], k=rng.randint(2, 6))
        return "\n".join(f"        if {x}:\n            {statement()}" for x in tests)

    def declare(name, kind):
        marked = f"Durable[{kind[0]}]" if kind in STORABLE and rng.random() < 0.6 else kind[0]
        return f"    {name.removeprefix('self.')}: {marked} = {kind[1]}"

    return TEXT.format(
        library=awkward_objects.__name__,
        fields="\n".join(declare(*x) for x in fields.items()),
        shown=", ".join(kind[2].replace("X", name) for name, kind in fields.items()),
        request=body(),
        message=body(),
    )


def tree(value):
    if isinstance(value, list | set):
        return type(value)(map(tree, value))
    if isinstance(value, dict):
        return type(value)({key: tree(x) for key, x in value.items()})
    if is_dataclass(value) and not isinstance(value, tuple):
        vars(value := copy.copy(value)).update(tree(vars(value)))
    return value


class Plain:
    def __init__(self, code):
        self.code, self.disk, self.history, self.sent = code, {}, [], []
        self.rebuild()

    def send(self, node, to, message):
        self.sending.append(tree(message))

    def output(self, node, value):
        self.outputs.append(value)

    def call(self, handler, *arguments):
        self.sending, self.outputs = [], []
        with hosted_by(self):
            getattr(self.node, handler)(*map(tree, arguments))

    def rebuild(self):
        self.node = self.code.cls(self.code.ids[0], **tree(self.disk))
        for call in self.history:
            self.call(*call)

    async def step(self, action, n):
        if action == "restart":
            self.disk, self.history = {x: getattr(self.node, x) for x in self.code.durable}, []
            self.rebuild()
            return []
        call = (
            ("on_request", n)
            if action == "request"
            else ("on_message", self.code.ids[1], self.sent[n])
        )
        try:
            self.call(*call)
        except Disabled:
            self.rebuild()
            return []
        self.history.append(call)
        self.sent += self.sending
        return self.outputs


class Tabulated:
    def __init__(self, graph):
        self.graph, self.local, self.sent = graph, graph.initial[0], []

    async def step(self, action, n):
        graph = self.graph
        argument = self.sent[n] if action == "receive" else graph.values.number(n)
        for effects, (target, batch) in graph.outcomes(self.local, Label(action, argument)):
            assert effects.error is None, str(effects.error)
            echoes = (graph.messages[x]._replace(source=1, to=0) for x in graph.batches[batch])
            self.local, self.sent = target, [*self.sent, *map(graph._number_message, echoes)]
            return [*map(graph.values.copy, effects.outputs)]
        return []


class Hosted:
    def __init__(self, code):
        self.code, self.sent, self.outputs, self.errors = code, [], [], []
        self.start(Kept.create, ())

    def start(self, open_store, image):
        self.files = InMemoryFiles(image)
        disk = open_store(FORM, self.files, b"test", snapshot_bytes=2000)
        journal, identity = TraceFileWriter(None, None, disk.state.stamp), ClusterIdentity("test")
        given = Environment(
            0,
            2,
            disk,
            journal,
            lambda _, x: self.sent.append(x),
            self.errors.append,
            1.0,
            identity,
            not image,
        )
        self.host = NodeHost(self.code, given)
        self.host.handle_core_output = self.outputs.append

    async def step(self, action, n):
        self.outputs.clear()
        if action == "restart":
            self.host.stopped = True
            self.start(Kept.open, self.files.sample_crash_image(Random(n)))
        elif action == "receive":
            self.host.receive(1, self.sent[n])
        else:
            self.host.attempt(self.host.handle_client_call, Call(1, 1, "ask", "typed", str(n)), id)
        for _ in range(4):
            await asyncio.sleep(0)
        assert not self.errors
        return [*self.outputs]


async def compare(seed, folder, generate=generate):
    """Return whether the host ends with a graph of objects, and not with a tree."""
    rng = Random(seed)
    (file := folder / f"three_ways_{seed}_{folder.name}.py").write_text(generate(rng))
    code = node_class.NodeClass(str(file), 2)
    model, steps = code.find_model(), []
    with model.universe() as universe:
        plain, hosted = Plain(code), Hosted(code)
        for _ in range(20):
            (action,) = rng.choices(
                ["request", "receive", "restart"], [5, min(4, len(plain.sent)), 1]
            )
            given = action, rng.randrange(len(plain.sent) if action == "receive" else 3)
            steps.append((given, await plain.step(*given)))
            assert await hosted.step(*given) == steps[-1][1], (seed, "host")
        hosted.host.stopped = True
        graph = tabulate(model, universe, is_translated=False).graph
        with graph.checks.applying():
            tables = Tabulated(graph)
            for given, outputs in steps:
                assert await tables.step(*given) == outputs, (seed, "tables")
            validation.validate_tables(graph)
    del sys.modules[code.cls.__module__]  # defining a node class scans all modules of users
    return isinstance(hosted.host.fields, ObjectFields)


@pytest.mark.critical
@pytest.mark.parametrize(
    "seeds",
    [range(30), pytest.param(range(30, 2000), marks=[pytest.mark.slow, pytest.mark.nightly])],
    ids=["few", "many"],
)
def test_the_tables_a_plain_object_and_the_host_agree(seeds, tmp_path, monkeypatch):
    monkeypatch.setattr(node_class, "SORT_SIZE", 1)
    monkeypatch.setattr(validation, "LEAST_STEPS", 10)
    if seeds.start:  # the nightly case
        seeds = rotate(seeds)
    assert {asyncio.run(compare(seed, tmp_path)) for seed in seeds} == {False, True}


SHARES = """
from collections import Counter
from ballotproof import Cluster, Durable, Model, Node, Sort, record

class Id(Sort): ...
@record
class Note:
    n: int

class Peer(Node[Id, Note, int]):
    a: Durable[{kind}] = {empty}
    b: {second} = {empty}
    def on_request(self, request: int) -> None:
        if request == 0:
            self.a = self.b{copy}
        else:
            {change}
        self.output(100 * len(self.a) + len(self.b))
    def on_message(self, sender: Id, message: Note) -> None:
        pass

class Peers(Cluster[Peer]):
    def requests(self, node: Id) -> frozenset[int]:
        return frozenset(range(3))

MODELS = [Model(name="m", protocol=Peers, sizes={{Id: 2}})]
"""
CONTAINERS = {
    "list[int]": ("[]", "self.b.append(request)"),
    "set[int]": ("set()", "self.b.add(len(self.b))"),
    "dict[int, int]": ("{}", "self.b[len(self.b)] = request"),
    "Counter[int]": ("Counter()", "self.b[len(self.b)] += 1"),
}


@pytest.mark.critical
@pytest.mark.parametrize("copy", ["", ".copy()"], ids=["shared", "copied"])
@pytest.mark.parametrize("second", ["{}", "Durable[{}]"], ids=["volatile", "durable"])
@pytest.mark.parametrize("kind", CONTAINERS)
def test_translated_code_shares_an_object_on_the_host_as_it_does_in_check(
    kind, second, copy, tmp_path, monkeypatch
):
    monkeypatch.setattr(node_class, "SORT_SIZE", 1)
    monkeypatch.setattr(validation, "LEAST_STEPS", 10)
    empty, change = CONTAINERS[kind]
    text = SHARES.format(
        kind=kind, second=second.format(kind), empty=empty, change=change, copy=copy
    )
    ends = {asyncio.run(compare(seed, tmp_path, lambda _: text)) for seed in range(3)}
    assert (True in ends) == (not copy)
    code = node_class.NodeClass(str(next(tmp_path.glob("*.py"))), 2)
    assert (code.refusal, code.may_share_objects) == (None, not copy)
