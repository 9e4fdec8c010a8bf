"""A violation or an error that validation comes across is reported as the specification's."""

from functools import partial
from unittest.mock import MagicMock

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking.bound import check_bounded
from ballotproof.model_check.checking.check import SimulationSettings, check, simulate
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.induction.bounded.finite_instance import FiniteInstance
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.validation import search
from ballotproof.spec.lang import (
    BagNetwork,
    Map,
    Model,
    Network,
    Proof,
    Protocol,
    Set,
    Sort,
    action,
    always_eventually,
    fill,
    invariant,
    reachable,
    record,
    refines,
    require,
    terminal,
)
from ballotproof.spec.lang.errors import SpecError, Unsupported

COUNTER = """
from ballotproof.spec.lang import *

class Counter(Protocol):
    x: int

    def init(self) -> None:
        self.x = 0

    @action
    def increment(self) -> None:
        require(self.x < 6)
        self.x += 1

    @invariant
    def small(self) -> bool:
        return {claim}

INSTANCE = Model(name="m", protocol=Counter, {limits})
PROOFS = [Proof(name="p", protocol=Counter, of=Counter, instances=[INSTANCE])]
"""


@pytest.mark.parametrize("limits", ["lengths=2", "integers=(0, 3)"])
@pytest.mark.parametrize(
    ("claim", "code", "said"),
    [
        ("self.x < 5", 12, "small is false after 5 steps"),
        ("1 // (5 - self.x) >= 0", 65, "BP515"),
        ("self.x < 7", 0, "inductive on this instance"),
    ],
)
def test_bounded_induction_reports_what_lies_beyond_its_limits(tmp_path, limits, claim, code, said):
    file = tmp_path / "counter.py"
    file.write_text(COUNTER.format(claim=claim, limits=limits))
    result = CliRunner().invoke(main, ["prove", "--bounded", "-j", "1", str(file)])
    assert (result.exit_code, said in result.output) == (code, True), result.output


class Node(Sort): ...


class OneLog(Protocol):
    log: Map[Node, tuple[bool, ...]]

    def init(self) -> None:
        self.log = fill(Node, ())

    @action
    def append(self, n: Node) -> None:
        require(not any(self.log[m] for m in Node))
        self.log[n] = (True,)


class InInvariant(OneLog):
    @invariant
    def begun(self) -> bool:
        return not any(self.log[n] for n in Node) or any(self.log[n][0] for n in Node)


class InGuard(OneLog):
    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        require(any(self.log[n][0] for n in Node))


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize("protocol", [InInvariant, InGuard])
def test_an_error_in_some_states_of_an_orbit_is_no_internal_error(protocol, engine):
    with pytest.raises(SpecError, match="BP504"):
        check(Model(name="m", protocol=protocol, sizes={Node: 3}, symmetry=True), engine=engine)


class InReachable(Protocol):
    """The first behaviour satisfies `begun`; the representative of its end raises an error."""

    chosen: Map[Node, bool]
    log: Map[Node, tuple[bool, ...]]

    def init(self) -> None:
        self.chosen = fill(Node, False)
        self.log = fill(Node, ())

    @action
    def choose(self, n: Node) -> None:
        require(not any(self.chosen[m] for m in Node))
        self.chosen[n] = True

    @action
    def append(self, n: Node) -> None:
        require(self.chosen[n])
        self.log[n] = (True,)

    @reachable
    def begun(self) -> bool:
        return any(self.log[n] for n in Node) and any(self.log[n][0] for n in Node)


def test_an_error_of_a_reachability_property_in_a_representative_is_no_internal_error():
    model = Model(name="m", protocol=InReachable, sizes={Node: 3}, symmetry=True)
    with pytest.raises(SpecError, match="BP504"):
        check(model, engine=Engine.NATIVE)


class LateLog(OneLog):
    """The log is written in the middle of a long behaviour, where no sample looks."""

    clock: int

    def init(self) -> None:
        super().init()
        self.clock = 0

    @action
    def append(self, n: Node) -> None:
        require(self.clock == 3)
        super().append(n)

    @action
    def tick(self) -> None:
        require(self.clock < 6)
        self.clock += 1
        self.log = fill(Node, ())


class LateInInvariant(LateLog, InInvariant): ...


class LateInGuard(LateLog, InGuard): ...


class LateInAll(LateLog):
    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        require(all(not self.log[n][0] for n in Node))


class LateInLoop(LateLog):
    """The node with the log fails the guard, so Python raises only if another comes before it."""

    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        for n in Node:
            require(not self.log[n][0])


class LateInLoopOtherOrder(LateLog):
    """Python raises only if the node with the log comes first."""

    @action
    def read(self) -> None:
        for n in Node:
            require(len(self.log[n]) > 0)
            require(self.log[n][1])


class LateInNestedLoops(LateLog):
    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        for n in Node:
            for i in range(2):
                if i == 0:
                    require(self.clock > 0)
                    first = self.log[n][0]
                else:
                    first = True
                for m in Node:
                    if m == n:
                        require(not first)


@pytest.fixture
def _without_a_sample(monkeypatch):
    """Leave only the search to find the error, whichever states validation would sample."""
    monkeypatch.setattr(search, "InterpreterValidator", MagicMock())
    monkeypatch.setattr(search, "compare_permuted_state", MagicMock())
    monkeypatch.setattr(search, "compare_native_with_interpreter", MagicMock())
    monkeypatch.setattr(search, "_shuffle_lazily", MagicMock(return_value=()))


@pytest.mark.usefixtures("_without_a_sample")
@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize(
    "protocol",
    [LateInInvariant, LateInGuard, LateInAll, LateInLoop, LateInLoopOtherOrder, LateInNestedLoops],
)
def test_an_error_in_an_orbit_is_found_without_a_sample(protocol, engine):
    with pytest.raises(SpecError, match="BP504"):
        check(Model(name="m", protocol=protocol, sizes={Node: 3}, symmetry=True), engine=engine)


class GuardedLoop(LateLog):
    """Each guard protects what follows it in its iteration, and in the ordered loop."""

    @action
    def shorten(self) -> None:
        for n in Node:
            if self.log[n]:
                for i in range(2):
                    require(i > 0 or self.clock < 0 or len(self.log[n]) > 1)
                    require(self.log[n][1])
            require(self.clock == 4 or len(self.log[n]) > 0)
            self.log[n] = self.log[n][1:]

    @action
    def copy(self) -> None:
        require(any(self.log[n] for n in Node))
        for n in Node:
            require(len(self.log[n]) < 2)
            self.log[n] = (not self.log[n][0],) if self.log[n] else (True,)


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
def test_a_strict_loop_keeps_the_steps_and_raises_no_new_error(engine):
    verdict = check(
        Model(name="m", protocol=GuardedLoop, sizes={Node: 3}, symmetry=True), engine=engine
    )
    assert verdict.orbits == 10


class FirstIsSafe(OneLog):
    """The first pair is a node and itself in every state, so Python never reads a log."""

    @action
    def read(self) -> None:
        require(any(a == b or self.log[b][0] for a in Node for b in Node))


def test_an_error_that_no_order_reaches_is_not_reported():
    model = Model(name="m", protocol=FirstIsSafe, sizes={Node: 3}, symmetry=True)
    assert check(model, engine=Engine.INTERPRET).orbits == 2
    with pytest.raises(Unsupported, match="--no-symmetry"):
        check(model, engine=Engine.NATIVE)


class Abstract(Protocol):
    x: int

    def init(self) -> None:
        self.x = 0

    @action
    def increment(self) -> None:
        self.x += 1

    @action
    def look_up(self) -> None:
        require(self.x == 2)
        self.x = (1,)[self.x]


class Concrete(Protocol):
    x: int

    def init(self) -> None:
        self.x = 0

    @action
    def increment(self) -> None:
        require(self.x < 3)
        self.x += 1

    @refines(Abstract)
    def counts(self) -> Abstract:
        return Abstract(x=self.x)


@pytest.mark.parametrize("engine", [Engine.PYTHON, Engine.INTERPRET, Engine.NATIVE])
def test_an_error_in_an_abstract_action_that_does_not_fit_the_step(engine):
    with pytest.raises(SpecError, match="BP504"):
        check(Model(name="m", protocol=Concrete), engine=engine)


class TwoEnds(Concrete):
    @terminal
    def counted(self) -> bool:
        return self.x == 3

    @terminal
    def undefined(self) -> bool:
        return (True,)[self.x]


@pytest.mark.parametrize("engine", [Engine.PYTHON, Engine.INTERPRET, Engine.NATIVE])
def test_terminal_conditions_are_evaluated_until_one_is_true(engine):
    assert check(Model(name="m", protocol=TwoEnds, properties=[], deadlock=True), engine=engine)


def test_the_command_validates_the_circuit_of_bounded_induction(tmp_path):
    file = tmp_path / "validated_counter.py"
    file.write_text(COUNTER.format(claim="self.x < 7", limits="integers=(0, 3)"))
    result = CliRunner().invoke(main, ["prove", "--bounded", "-j", "1", str(file)])
    assert "4 states cross-checked against plain Python" in result.output


@record
class Ping:
    to: Node


class FullBag(LateLog):
    """The bag has room for one iteration, which raises only if the node with the log is first."""

    net: Network[Ping]

    def init(self) -> None:
        super().init()
        self.net = Network()

    @action
    def read(self) -> None:
        for n in Node:
            self.net.send(Ping(n))
            require(not self.log[n] or self.log[n][1])


class FullBagOtherOrder(FullBag):
    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        for n in Node:
            self.net.send(Ping(n))
            require(self.log[n][0])


@pytest.mark.usefixtures("_without_a_sample")
@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize("protocol", [FullBag, FullBagOtherOrder])
def test_an_error_behind_a_full_network_is_found_without_a_sample(protocol, engine):
    model = Model(
        name="m", protocol=protocol, sizes={Node: 3}, symmetry=True, network=BagNetwork(capacity=1)
    )
    with pytest.raises(SpecError, match="BP504"):
        check(model, engine=engine)


class SkipsItself(OneLog):
    """Python raises only if another node comes before the argument."""

    @action
    def read(self, p: Node) -> None:
        for n in Node:
            require(n != p)
            require(self.log[n][0])

    @invariant
    def short(self) -> bool:
        return all(len(self.log[n]) < 2 for n in Node)


def test_bounded_induction_tries_every_argument_of_an_action_with_such_a_loop():
    model = Model(name="m", protocol=SkipsItself, sizes={Node: 3}, lengths=1)
    conditions = generate_obligations(Proof(name="p", protocol=SkipsItself, of=SkipsItself))
    finite = FiniteInstance(conditions, model)
    failed = [c for c in conditions.obligations if finite.check_obligation(c).value == "fails"]
    assert [c.name for c in failed] == ["read/defined"]


class LateSet(LateLog):
    """Python raises unless it takes the node with the log first."""

    nodes: Set[Node]

    def init(self) -> None:
        super().init()
        self.nodes = Set(Node)


class AnyOfASet(LateSet):
    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        require(any(self.log[n][0] for n in self.nodes))


class LoopOverASet(LateSet):
    @action
    def read(self) -> None:
        require(any(self.log[n] for n in Node))
        for n in self.nodes:
            require(not self.log[n][0])


class Divisors(Protocol):
    """A small set of integers is iterated in rising order, in which 1 decides before 2 raises."""

    numbers: Set[int]

    def init(self) -> None:
        self.numbers = Set({1})

    @action
    def grow(self) -> None:
        self.numbers.add(2)


class InOneOrder(Divisors):
    @invariant
    def divides(self) -> bool:
        return any(6 // (2 - i) > 0 for i in self.numbers)


class InOneOrderEventually(Divisors):
    @always_eventually
    def divides(self) -> bool:
        return any(6 // (2 - i) > 0 for i in self.numbers)


class SortAsASet(LateSet):
    @invariant
    def begun(self) -> bool:
        return all(not self.log[n] for n in Node) or any(self.log[n][0] for n in frozenset(Node))


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize("symmetry", [False, True])
@pytest.mark.parametrize("protocol", [AnyOfASet, LoopOverASet, SortAsASet])
def test_an_error_in_some_orders_of_a_set_is_found(protocol, symmetry, engine):
    with pytest.raises(SpecError, match=r"BP504|BP519"):
        check(Model(name="m", protocol=protocol, sizes={Node: 3}, symmetry=symmetry), engine=engine)


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])
@pytest.mark.parametrize("protocol", [InOneOrder, InOneOrderEventually])
def test_walks_and_liveness_find_an_error_that_their_own_order_avoids(protocol, engine):
    model = Model(name="m", protocol=protocol, sizes={Node: 2}, deadlock=False)
    walks = SimulationSettings(seed=1, number=5, steps=3)
    run = partial(simulate, walks=walks) if protocol is InOneOrder else check
    with pytest.raises(SpecError, match=r"BP519"):
        run(model, engine=engine)


class FirstOfASetDecides(Protocol):
    """Every engine takes 0 first, and so does CPython, but the language promises no order."""

    log: tuple[bool, ...]
    asked: frozenset[int]

    def init(self) -> None:
        self.log = (True,)
        self.asked = frozenset()

    @action
    def ask(self) -> None:
        self.asked = frozenset({0, 1})

    @action
    def answer(self) -> None:
        require(any(self.log[i] for i in self.asked))

    @invariant
    def short(self) -> bool:
        return len(self.log) == 1


@pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE, None])
def test_an_error_that_the_order_of_this_run_hides_is_found(engine):
    model = Model(name="m", protocol=FirstOfASetDecides, lengths=1, integers=(0, 1))
    with pytest.raises(SpecError, match="BP519"):
        check(model, engine=engine) if engine else check_bounded(model, 3)
