"""The interned lowering gives the interpreter's answers. It is forced on small specifications."""

from functools import partial

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.lower.interned import memo_table, suitability
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.native.search.swarm import SwarmSearch
from ballotproof.model_check.support.resources import Resources
from ballotproof.spec.lang import (
    Map,
    Model,
    Protocol,
    Set,
    Sort,
    action,
    fill,
    invariant,
    record,
    require,
)

from ....agree.soak import compare
from ....agree.test_native import counted


@pytest.fixture(autouse=True)
def _interned(monkeypatch):
    monkeypatch.setattr(suitability, "is_large_node_code", lambda spec: True)
    monkeypatch.setattr(memo_table, "FIRST_ENTRIES", 4)
    monkeypatch.setattr(memo_table, "DIRECT_ENTRIES", 1 << 16)


class Id(Sort):
    pass


@record
class Ping:
    origin: Id


class Gossip(Protocol):
    """Both sets are partitioned."""

    sent: Set[tuple[Id, Id, Ping]]
    seen: Set[tuple[Id, Ping]]

    def init(self) -> None:
        self.sent = Set()
        self.seen = Set()

    @action
    def send(self, a: Id, b: Id) -> None:
        require(len(self.sent) < 2 and a != b and (b, Ping(a)) not in self.seen)
        self.sent.add((a, b, Ping(a)))

    @action
    def receive(self, a: Id, m: Ping) -> None:
        require(m in {x for _, to, x in self.sent if to == a})
        self.sent.discard((m.origin, a, m))
        self.seen.add((a, m))

    @action
    def forget(self, a: Id) -> None:
        self.seen = Set({(b, m) for b, m in self.seen if b != a})

    @invariant
    def incomplete(self) -> bool:
        return sum(1 for _ in self.seen) < 6


class Wide(Protocol):
    """It has more successors than fit at first, and ints that are not their own identifiers."""

    n: int

    def init(self) -> None:
        self.n = 0

    @action
    def pick(self, n: int) -> None:
        require(self.n == 0)
        require(n in range(-5, 1100))
        self.n = n


class Folds(Protocol):
    """Each quantifier reads a whole map, so it becomes a loop and not one lookup."""

    asked: Set[Id]
    heard: Map[Id, bool]

    def init(self) -> None:
        self.asked = Set()
        self.heard = fill(Id, False)

    @action
    def ask(self, a: Id) -> None:
        require(all(self.heard[b] for b in self.asked))
        self.asked.add(a)

    @action
    def hear(self, a: Id) -> None:
        require(any(not self.heard[b] for b in self.asked))
        self.heard[a] = True


def load(protocol, sizes):
    model = Model(name="m", protocol=protocol, sizes=sizes)
    return Interpreter(read(protocol, model), model)


@pytest.mark.parametrize("seed", range(1, 13))
def test_random_specifications_agree(seed):
    compare(seed, states=40, expanded=seed % 3 == 0)


def test_a_whole_map_is_assigned_in_flattened_blocks():
    compare(70054, states=40)


@pytest.mark.parametrize("symmetric", [False, True])
def test_partitioned_sets_with_threads_and_checked_code(symmetric):
    system = load(Gossip, {Id: 3})
    group = system.symmetry() if symmetric else None
    found = explore_natively(
        system,
        PropertyChecker(system, ()),
        code=partial(CompiledProgram, checked=True),
        checked=True,
        symmetry=group,
        resources=Resources(threads=2),
    )
    expected = breadth_first(system, PropertyChecker(system, ()), orbit=group and group.orbit)
    assert counted(found) == counted(expected)


@pytest.mark.critical
def test_quantifiers_over_a_map_agree():
    system = load(Folds, {Id: 3})
    found = explore_natively(system, PropertyChecker(system, ()), code=InterpretedProgram)
    assert counted(found) == counted(breadth_first(system, PropertyChecker(system, ())))


def test_the_room_for_successors_grows():
    system = load(Wide, {})
    found = explore_natively(system, PropertyChecker(system), code=InterpretedProgram)
    assert (found.states, found.transitions) == (1105, 1105)


def test_a_swarm_finds_a_violation():
    system = load(Gossip, {Id: 3})
    found = SwarmSearch(system, PropertyChecker(system), 0, InterpretedProgram).run(5000, 5000)
    assert [x.name for x in found.findings] == ["incomplete"]


@pytest.mark.parametrize(
    ("method", "stop", "why"),
    [("_evaluate", KeyboardInterrupt, "INTERRUPTED"), ("intern", MemoryError, "MEMORY")],
)
def test_an_exception_in_a_callback_stops_the_search(method, stop, why, monkeypatch):
    """The first is raised outside of any `try`, as by the signal handler of a time limit."""
    original = getattr(memo_table.MemoTable, method)

    def call_or_stop(table, *args):
        if len(table.values) > 1050:
            raise stop
        return original(table, *args)

    monkeypatch.setattr(memo_table.MemoTable, method, call_or_stop)
    system = load(Wide, {})
    found = explore_natively(system, PropertyChecker(system), code=InterpretedProgram)
    assert found.stopped.name == why
