"""Which lines were reached: as plain Python runs them, and "never" only of a whole search."""

from __future__ import annotations

import sys
from collections.abc import Callable
from dataclasses import replace
from types import FrameType
from typing import Any

import pytest

from ballotproof.model_check.answers.text_report import format_warnings
from ballotproof.model_check.answers.verdict import Unknown
from ballotproof.model_check.backends.plain_python import PlainPythonSystem
from ballotproof.model_check.checking import coverage as machine
from ballotproof.model_check.checking.bound import check_bounded
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.checking.coverage import (
    format_coverage_table,
    measure_exhaustive_line_coverage,
    measure_sampled_line_coverage,
)
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.native.search import decoded_states
from ballotproof.spec.lang import (
    BagNetwork,
    Const,
    Map,
    Model,
    Network,
    Protocol,
    Sort,
    action,
    constraint,
    fill,
    invariant,
    record,
    require,
)
from ballotproof.spec.lang.source import text_of
from ballotproof.spec.paxos.single_decree import MODELS, Ballot


class Guest(Sort): ...


class Door(Protocol):
    """Opens at three knocks."""

    limit = Const[int]()
    knocks: int
    open: bool
    met: Map[Guest, tuple[int, ...]]

    def init(self) -> None:
        self.knocks = 0
        self.open = False
        self.met = fill(Guest, ())

    def opens(self, count: int) -> bool:
        if count == 3:
            return True
        late = count > 4
        return late

    def greet(self, g: Guest) -> None:
        if self.knocks == 0:
            return
        self.met[g] = (self.knocks,)

    def stay_shut(self) -> bool:
        return not self.open

    @action
    def knock(self) -> None:
        require(self.knocks < self.limit)
        self.knocks += 1
        if self.opens(self.knocks):
            self.open = True

    @action
    def come(self, g: Guest) -> None:
        for count in self.met[g]:
            if count > 9:
                self.open = False
        self.greet(g)

    @action
    def leave(self) -> None:
        require(self.knocks < 0)
        self.knocks = 0

    @invariant
    def shut(self) -> bool:
        return self.stay_shut()


class Glass(Door):
    """A variant: only its own lines are its changes."""

    def greet(self, g: Guest) -> None:
        if self.knocks > 7:
            self.met[g] = ()
        super().greet(g)


TWO = Model(name="two knocks", protocol=Door, sizes={Guest: 1}, constants={"limit": 2})
OPENS = "`self.open = True` is never reached"
THREE = "the smallest instance that reaches it: --const limit=3"


def run_lines(model: Model) -> set[int]:
    """The lines of the actions, and of what they call, that plain Python runs in a whole search."""
    lines: set[int] = set()

    def trace(frame: FrameType, event: str, _: Any) -> Callable[..., Any] | None:
        if frame.f_code.co_filename != __file__:
            return None
        if event == "line":
            lines.add(frame.f_lineno)
        return trace

    system, before = PlainPythonSystem(model), sys.gettrace()
    sys.settrace(trace)
    try:
        states = list(system.initial())
        seen = set(states)
        for state in states:  # grows while it is read
            for step in system.successors(state):
                if step.target not in seen:
                    seen.add(step.target)
                    states.append(step.target)
    finally:
        sys.settrace(before)
    return lines


@pytest.mark.parametrize("limit", [0, 1, 3, 5])
def test_the_lines_are_those_that_python_runs(limit: int) -> None:
    model = replace(TWO, constants={"limit": limit})
    found = measure_exhaustive_line_coverage(model)
    assert found.whole
    assert {p.span.line for p in found.places if p.count} == run_lines(model)


@pytest.mark.parametrize("engine", Engine)
def test_every_engine_tells_what_is_never_reached(engine: Engine) -> None:
    told = check(TWO, engine=engine, coverage=True).evidence.warnings
    assert [(w.message, w.advice) for w in told] == [
        ("`return True` is never reached", THREE),
        (OPENS, THREE),
        ("`self.open = False` is never reached", ""),
    ]


def test_a_variant_is_told_of_its_own_lines_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(machine, "class_ast", lambda _: ("another file", None))
    assert check(replace(TWO, protocol=Glass), coverage=True).evidence.warnings == ()


class Short(Door):
    @constraint
    def one_knock(self) -> bool:
        return self.knocks < 2


def test_states_outside_the_constraint_reach_nothing() -> None:
    within = check(replace(TWO, protocol=Short, constants={"limit": 9}), coverage=True)
    assert OPENS in [w.message for w in within.evidence.warnings]


def test_never_is_not_said_of_a_part(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(machine, "MOST_STATES", 2)
    monkeypatch.setattr(decoded_states, "SHOWN", 2)
    verdict = check(TWO, coverage=True, engine=Engine.NATIVE)
    assert verdict.evidence.warnings == ()
    assert verdict.evidence.not_seen == 3
    assert format_warnings(verdict)[-1] == (
        "note: 3 blocks not reached in a sample of the states; --coverage checks all"
    )
    for engine in Engine.INTERPRET, Engine.PYTHON:  # these examine all states of their run
        evidence = check(TWO, coverage=True, engine=engine).evidence
        assert (len(evidence.warnings), evidence.not_seen) == (3, 0)


def test_a_few_states_reach_every_line_of_paxos() -> None:
    model = replace(MODELS[0], sizes={**MODELS[0].sizes, Ballot: 2}, expect=None)
    found = measure_sampled_line_coverage(model)
    assert (found.whole, found.uncovered_locations) == (True, [])
    assert 0 < found.states < 1_000


def test_the_table_has_each_line_once() -> None:
    lines = format_coverage_table(measure_exhaustive_line_coverage(TWO))
    assert lines[0].startswith("times that each line was reached, from ")
    (opened,) = [x for x in lines if x.endswith("            self.open = True")]
    assert opened.split()[0] == "never"


@record
class Ping:
    guest: Guest


class Bell(Protocol):
    rings: Network[Ping]

    def init(self) -> None:
        self.rings = Network()

    @action
    def ring(self, g: Guest) -> None:
        self.rings.send(Ping(g))


def test_a_fault_that_cannot_happen_is_told_of_the_model() -> None:
    for capacity, said in (1, ["no message is repeated: the network holds 1 at most"]), (2, []):
        network = BagNetwork(capacity, duplicates=True)
        evidence = check(Model(name="bell", protocol=Bell, sizes={Guest: 1}, network=network))
        assert [w.message for w in evidence.evidence.warnings] == said
        assert evidence.evidence.dead == ()


class Shut(Door):
    @constraint
    def nobody(self) -> bool:
        return self.knocks == 0


def test_a_constraint_that_leaves_nothing_is_told() -> None:
    evidence = check(replace(TWO, protocol=Shut)).evidence
    said = "nobody cuts off every step: only initial states were explored"
    assert (evidence.states, [w.message for w in evidence.warnings]) == (1, [said])
    assert evidence.is_vacuous


class Dial(Protocol):
    """Turns up to a limit, and jumps from 3."""

    limit = Const[int]()
    at: int

    def init(self) -> None:
        self.at = 0

    @action
    def turn(self) -> None:
        require(0 <= self.at < self.limit)
        require(self.at < 9 or self.at == 10 or self.at > 11)
        self.at = (7 if self.at > 0 else 8) if self.at == 3 else self.at + 1

    @invariant
    def positive(self) -> bool:
        return self.at >= 0


def test_the_parts_of_an_expression_that_are_never_evaluated() -> None:
    model = Model(name="dial", protocol=Dial, constants={"limit": 3})
    coverage = measure_exhaustive_line_coverage(model)
    told = machine.unreached_line_warnings(model, coverage, seconds=60)
    assert [(text_of(x.place), x.advice) for x in told] == [
        ("self.at == 10", ""),
        ("7 if self.at > 0 else 8", "the smallest instance that reaches it: --const limit=4"),
    ]
    assert format_coverage_table(coverage)[-1].endswith("the part `7 if self.at > 0 else 8`")


class Stuck(Dial):
    """May not go anywhere."""

    @constraint
    def near(self) -> bool:
        return self.at + 1 < self.limit


def test_bound_tells_of_a_constraint_that_cuts_off_all() -> None:
    none, one, two = (
        check_bounded(Model(name="stuck", protocol=Stuck, constants={"limit": k}), 3)
        for k in (1, 2, 3)
    )
    assert isinstance(none, Unknown)
    assert "near cuts off every step" in str(one.evidence.warnings)
    assert not two.evidence.warnings


class Drain(Protocol):
    queues: dict[int, list[int]]

    def init(self) -> None:
        self.queues = {0: [1, 2]}

    @action
    def take(self) -> None:
        require(len(self.queues[0]) > 0)
        first = self.queues[0].pop(0)
        require(first > 0)


def test_a_line_that_is_lowered_to_several_statements_counts_once() -> None:
    table = format_coverage_table(
        measure_exhaustive_line_coverage(Model(name="drain", protocol=Drain))
    )
    assert [row.split()[0] for row in table[-3:]] == ["3", "2", "2"]


class Search(Protocol):
    """The `else` block is copied into branches, and the names resemble those of the counters."""

    reached: bool

    def init(self) -> None:
        self.reached = False

    @action
    def look(self, found: bool) -> None:
        for _ in range(2):
            mark_70 = True
            self.reached = not mark_70
            if found:
                break
        else:
            self.reached = True

    @invariant
    def decided(self) -> bool:
        return self.reached or not self.reached


def test_counters_do_not_interfere_with_the_specification() -> None:
    model = Model(name="search", protocol=Search)
    assert check(model).evidence.states == 2
    table = "\n".join(format_coverage_table(measure_exhaustive_line_coverage(model)))
    counts = [int(line.split()[0]) for line in table.splitlines() if "self.reached =" in line]
    assert counts == [1, 6, 2]
