"""Calls on hollow records, against calls on whole ones: each step of each local state is the same."""

# ruff: noqa: E501  # one case in each row

import random
import textwrap

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.nodes.kernel import load_kernel
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.quotient import Completion
from ballotproof.model_check.nodes.record_parts import PartialHandlers, splitting_records
from ballotproof.model_check.nodes.step_table import StepTable
from ballotproof.model_check.nodes.tables import Tables

pytestmark = pytest.mark.critical

TEXT = """
import copy, dataclasses, functools, operator, msgspec
from msgspec.structs import astuple as spread, replace
from ballotproof import Cluster, Durable, Model, Node, Sort, require
class Id(Sort): ...
class State(msgspec.Struct, frozen=True, order=True):
    a: int = 0
    b: object = None
    c: int = 0
    d: object = 0
    e: int = 0
    f: int = 0
class Wider(State, frozen=True):
    g: object = 0
@dataclasses.dataclass(frozen=True)
class Strict:
    def __eq__(self, other): return type(other) is int
@functools.cache
def is_set(s): return s.b is not None
class Peer(Node[Id, int]):
    s: {kind} = State()
    x: object = None
    def on_start(self) -> None:
        for n in range(4): self.send(self.me, n)
    def on_message(self, sender: Id, message: int) -> None:
        s = self.s or State()
        if s.a == 9 or message == 0: self.s = replace(s, a=1 - s.a)
        elif message == 1: self.s = replace(s, b=1)
        elif message == 2: self.s = replace(s, c=1)
        else:
{body}
class Whole(Cluster[Peer]): ...
MODELS = [Model(name="one", protocol=Whole, sizes={{Id: 1}})]
"""
SPLIT = [
    "self.x = s.b is None",
    "self.s = replace(s, d=s.b, b=s.c)",
    "self.s = replace(s, b=None, d=True if s.c else 1)",
    "self.s = State(c=s.c)",
    "self.s = None",
    "self.s = Wider(b=s.b, g=s.c)",
    "self.x = Wider(c=s.c, g=[self.x and self.x.c, Wider() == s])",
    "self.s = replace(s, d=[s.b])",
    "self.x = s",
    "self.x = {1: (s,)}",
    "self.x = s == State()",
    "self.x = replace(s, b=Strict()) == s",
    "self.x = replace(s, b=0) < State(0, 0, 1)",
    "self.x = s in {State()}",
    "self.x = is_set(s)",
    "self.x = f'{s}'",
    "self.x = copy.deepcopy(s).b, copy.copy(s).c",
    "self.x = s.__reduce__()[1][1] is None",
    "self.x = type(s) is State and operator.attrgetter('b')(s)",
    "self.x = object.__getattribute__(s, 'b') is None",
    "try: self.x = repr(s)\nexcept BaseException: self.x = 0",
    "match s:\n    case State(_, None): self.x = 1",
    "assert s.b is None",
    "require(s.c == 1)\nself.x = 1",
]
NOT_SPLIT = [
    "self.x = spread(s)[1] is None",
    "self.x = msgspec.structs.asdict(s)['b'] is None",
    "self.x = msgspec.json.encode(s)",
    "from msgspec import to_builtins\nself.x = to_builtins(s)",
]


def list_steps(graph, local, messages):
    return [
        [edge for _, edge in graph.spontaneous(local)],
        *(graph.receive(local, x) for x in messages),
    ]


def compare(model, count, *, completes=False):
    """Return whether any record was split."""
    with model.universe() as universe:
        graph = tabulate(model, universe, is_translated=False).graph
        whole, rng, found = graph.handlers, random.Random(0), {}
        with graph.checks.applying():
            with splitting_records(graph):
                while len(found) < count and (
                    left := sorted({*range(len(graph.states))} - {*found})
                ):
                    local = rng.choice(left)
                    inbox = [
                        i for i, x in enumerate(graph.messages) if x.to == graph.node_of[local]
                    ]
                    found[local] = inbox, list_steps(graph, local, inbox)
                if completes:
                    compare_completed_table(graph)
            graph.checks.check_outside_state()
            partial, graph.handlers = graph.handlers, whole
            for local, (inbox, steps) in found.items():
                assert list_steps(graph, local, inbox) == steps
    return isinstance(partial, PartialHandlers)


def compare_completed_table(graph):
    tables = Tables(graph, [])
    for message in range(len(graph.messages)):
        tables.admit(message)
    completion = Completion(StepTable(load_kernel(), tables))
    while not completion.advance(1 << 20):
        pass
    completion.table.compare_with_graph(500)


@pytest.mark.parametrize("body", [*SPLIT, *NOT_SPLIT])
def test_a_handler_cannot_tell_a_hollow_record_from_a_whole_one(body, tmp_path):
    kind = "Durable[State]" if body in SPLIT[:4:3] else "State | None"
    (file := tmp_path / "hollow.py").write_text(
        TEXT.format(kind=kind, body=textwrap.indent(body, " " * 12))
    )
    (found,) = find_models(str(file))
    before = dict(vars(cls := found.model.protocol.node_class.on_start.__globals__["State"]))
    assert compare(found.model, 200, completes=True) == (body in SPLIT)
    assert before.items() <= vars(cls).items()
    assert "__eq__" not in vars(cls)


@pytest.mark.parametrize(
    "target",
    ["impl.raft.real/snapshots-3-servers", "impl.paxos.real/multi-paxos-3-servers-2-ballots"],
)
def test_a_core_takes_the_same_steps(target):
    assert compare(find_models(target)[0].model, 100)
