"""Random walks by machine code: those that the interpreter could take, and judged alike.

Method: a walker written here, over the interpreter. It takes the steps out of a state in the order
of the native engine, which it has from the generated program itself, run by CPython, after checking
that they are the interpreter's steps, each as often; it draws the numbers by itself; and judges
with the interpreter. Walk by walk, the counts and findings must be those of the native engine.
"""

from __future__ import annotations

import hashlib
import random
from dataclasses import replace
from typing import Any

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.verdict import Unknown, Violated
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.checking.check import SimulationSettings, simulate
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import find_models, shipped_models
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.random_walk import RandomWalkSearch
from ballotproof.model_check.explore.search import (
    Exploration,
    LimitReached,
    Limits,
    Path,
    RuntimeErrorFound,
    StopReason,
)
from ballotproof.model_check.explore.system import State, Transition
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.lower.adaptive_bounds import Bounds
from ballotproof.model_check.native.lower.int_flow import find_int_flow_groups
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.program.program_cache import build_program
from ballotproof.model_check.native.search import walks as native
from ballotproof.model_check.native.search.bound_estimation import as_cell_tuple, estimate_bounds
from ballotproof.model_check.native.search.walks import WalkPlan, compile_walks, run_native_walks
from ballotproof.model_check.passes.inline import inline
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.model import Model

from ....agree.random_specs import from_seed
from ....agree.settings import quickly
from ....agree.two_engines import loaded

MASK = (1 << 64) - 1


def system_of(model: Model) -> Interpreter:
    return Interpreter(read(model.protocol, model), model)


class Generator:
    """Xorshift64*, as its authors print it, over the numbers that a seed and a walk make."""

    def __init__(self, seed: int, number: int) -> None:
        start = int.from_bytes(hashlib.sha256(str(seed).encode()).digest()[:8], "little")
        x = start ^ ((number + 1) * -7046029254386353131 & MASK)
        for _ in range(2):
            x = x * -6962139563870052059 & MASK
            x ^= x >> 35
        self.x = x or 1

    def below(self, n: int) -> int:
        x = self.x
        x ^= x << 13 & MASK
        x ^= x >> 7
        x ^= x << 17 & MASK
        self.x = x
        return ((x * 2685821657736338717 & MASK) >> 32) * n >> 32


class Order:
    """The steps out of a state as the native engine orders them."""

    def __init__(self, system: Interpreter) -> None:
        self.system = system
        self.bounds = Bounds(find_int_flow_groups(inline(system.spec)))
        estimate_bounds(system, self.bounds)
        self.bounds.equalise_related_int_bounds()
        self.source = build_program(system, PropertyChecker(system), self.bounds, None, walks=True)
        self.code = InterpretedProgram(self.source.text)

    def steps(self, state: State) -> list[Transition]:
        source, memory, layout = self.source, self.code.allocate, self.source.layout
        whole = self.system.cells.cells_to_fields
        out = memory(source.max_successors * source.words)
        tags = memory(source.max_successors, half=True)
        st = memory(source.words)
        for i, word in enumerate(layout.state_to_words(whole(as_cell_tuple(state)))):
            st[i] = word
        end = self.code.function("all_successors")(
            st, 0, out, 0, tags, memory(5 * source.action_count), memory(source.scratch_words)
        )
        left = list(self.system.successors(state))  # which raises a mistake
        assert end >= 0
        packed = [(t.action, layout.state_to_words(whole(as_cell_tuple(t.target)))) for t in left]
        made = []
        for x in range(end):
            words = [out[x * source.words + i] for i in range(source.words)]
            at = packed.index((self.system.actions[tags[x]], words))
            made.append(left.pop(at))
            packed.pop(at)
        assert not left
        return made


class Reference(RandomWalkSearch):
    """The interpreter's walks, with the order and the numbers of the native engine."""

    def __init__(
        self, system: Interpreter, claims: PropertyChecker, plan: WalkPlan, order: Order
    ) -> None:
        super().__init__(system, claims, Limits())
        self.plan, self.order = plan, order
        self.length = plan.steps

    def explore(self) -> None:
        self._start: State | None = None
        self._taken: list[Transition] = []
        self._seen: dict[State, bool] = {}
        self._expanded: dict[State, None] = {}
        self._checked_steps: set[tuple[State, State]] = set()
        self._step_constraint, self._reevaluates = None, False
        initial = self.system.initial()
        self.result.initial = len(initial)
        if not initial:
            raise LimitReached(StopReason.SAMPLED)
        for number in range(self.plan.first, self.plan.first + self.plan.walks):
            self.generator = Generator(self.plan.seed, number)
            self._one(initial[self.generator.below(len(initial))])
            self.result.walks += 1
        raise LimitReached(StopReason.SAMPLED)

    def _one(self, state: State) -> None:
        self._start, self._taken = state, []
        if state not in self._seen:
            self._count_state_and_check_constraint(state)
        self._report_violations(self.claims.check_initial_state(state))
        for _ in range(self.length if self._seen[state] else 0):
            steps = self.order.steps(state)
            if state not in self._expanded:
                self._expanded[state] = None
                for action in {step.action for step in steps}:
                    self.result.actions[action].enabled_in += 1
                self._report_violations(self.claims.check_deadlock(state, len(steps)))
            target = self._picked(state, steps)
            if target is None:
                return
            state = target

    def _picked(self, state: State, steps: list[Transition]) -> State | None:
        while steps:
            at = self.generator.below(len(steps))
            target = self._take_random_step(First(), state, [steps[at]])
            if target is not None:
                return target
            steps[at] = steps[-1]
            steps.pop()
        return None


class First(random.Random):
    """Takes the first, which is the only one."""

    def randrange(self, start: int, stop: int | None = None, step: int = 1) -> int:
        assert (start, stop, step) == (1, None, 1)
        return 0


def walked(path: Path | None) -> object:
    """States and actions. Of two choices of parameters that lead to one state, either will do."""
    if path is None:
        return None
    return path.initial, [(step.action, step.target) for step in path.steps]


def figures(found: Exploration) -> dict[str, Any]:
    return {
        "states": found.states,
        "outside": found.outside,
        "initial": found.initial,
        "walks": found.walks,
        "transitions": found.transitions,
        "actions": {
            a: (c.transitions, c.enabled_in, c.discovered) for a, c in found.actions.items()
        },
        "unreached": set(found.unreached),
        "vacuous": set(found.vacuous),
        "findings": [(f.kind, f.name, walked(f.path)) for f in found.findings],
        "halted": found.halted,
    }


def compare(model: Model, plan: WalkPlan, **settings: Any) -> Exploration | None:
    """**Errors** AssertionError where the walks differ; Unsupported."""
    system = system_of(model)
    claims = PropertyChecker(system, deadlock=model.deadlock)
    mine: Exploration | None
    code = ""
    try:
        mine = run_native_walks(system, claims, plan, **settings)
    except RuntimeErrorFound as mistake:
        code = mistake.error.code
        mine = None
    if mine is None:
        with pytest.raises(RuntimeErrorFound) as caught:
            Reference(system, claims.fresh_copy(), plan, Order(system)).run()
        assert caught.value.error.code == code
        return None
    if mine.again:  # else there is more room than the walker here has
        order = Order(system)
        again = PropertyChecker(system, deadlock=model.deadlock)
        assert figures(mine) == figures(Reference(system, again, plan, order).run())
    return mine


IDENTITIES = (
    "paxos.single_decree/3-acceptors-2-ballots",
    "commit.two_phase/3-resource-managers",
    "paxos.crash/2-acceptors-2-ballots-1-restart",
    "raft.election/3-servers-1-term",
    "raft.election/3-servers-1-term-queues",
    "raft.ongaro/r2a-2-servers-term-2-log-1",
    "broken.paxos_own_value/3-acceptors-2-ballots",
    "broken.twopc_forgotten_decision/3-resource-managers",
)


def by_cpython(source: str) -> InterpretedProgram:
    return InterpretedProgram(source)


@pytest.mark.parametrize("identity", IDENTITIES)
def test_walk_by_walk_as_the_interpreter(identity: str) -> None:
    (found,) = [f for f in shipped_models() if f.identity == identity]
    seen = compare(found.model, WalkPlan(seed=5, walks=4, steps=25, first=2), code=by_cpython)
    assert seen is not None
    assert seen.transitions


def test_machine_code_takes_the_same_walks() -> None:
    model = find_models(IDENTITIES[0])[0].model
    system = system_of(model)
    plan = WalkPlan(seed=1, walks=30, steps=40)
    made = [
        figures(run_native_walks(system, PropertyChecker(system), plan, code=code, checked=checked))
        for code, checked in (
            (by_cpython, True),
            (lambda text: compile_walks(text, checked=True, cache=False), True),
            (compile_walks, False),
        )
    ]
    assert made[0] == made[1] == made[2]


def test_random_specifications(sample) -> None:
    compared = 0
    for seed in range(5 if sample else 17):
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            try:
                plan = WalkPlan(seed=seed, walks=3, steps=12)
                compared += compare(model, plan, code=by_cpython, checked=True) is not None
            except (AssertionError, SpecError) as error:
                raise AssertionError(f"seed {seed}: {error}") from error
    assert compared > (2 if sample else 8)


def test_a_walk_can_be_taken_alone() -> None:
    model = find_models("broken.paxos_own_value")[0].model
    system = system_of(model)
    found = run_native_walks(
        system, PropertyChecker(system), WalkPlan(seed=1, walks=1_000, steps=100)
    )
    assert found.halted
    plan = WalkPlan(seed=1, walks=1, steps=100, first=found.walks)
    alone = run_native_walks(system, PropertyChecker(system), plan)
    assert [f.path for f in alone.findings] == [f.path for f in found.findings]


def test_states_that_are_not_kept_are_judged_all_the_same(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    model = find_models("paxos.single_decree/3-acceptors-2-ballots")[0].model
    system = system_of(model)
    plan = WalkPlan(seed=1, walks=2_000, steps=60)
    everything = run_native_walks(system, PropertyChecker(system), plan)
    assert not everything.at_least
    monkeypatch.setattr(native, "FIRST_KEPT", 1)  # still room for some batches
    few = run_native_walks(system, PropertyChecker(system), plan, most_kept=1)
    assert few.at_least
    assert few.states < everything.states
    assert few.transitions == everything.transitions == 120_000
    assert [c.transitions for c in few.actions.values()] == [
        c.transitions for c in everything.actions.values()
    ]
    broken = find_models("broken.paxos_own_value")[0].model
    system = system_of(broken)
    plan = WalkPlan(seed=3, walks=500, steps=100)
    named = {f.name for f in run_native_walks(system, PropertyChecker(system), plan).findings}
    again = run_native_walks(system, PropertyChecker(system), plan, most_kept=1).findings
    assert named
    assert {f.name for f in again} == named


def test_limits() -> None:
    model = find_models("paxos.single_decree/3-acceptors-2-ballots")[0].model
    system = system_of(model)
    plan = WalkPlan(seed=1, walks=10, steps=100)
    found = run_native_walks(system, PropertyChecker(system), plan, Limits(states=50))
    assert (found.stopped, found.states) == (StopReason.STATES, 51)
    endless = WalkPlan(seed=1, walks=SimulationSettings.MANY, steps=100)
    found = run_native_walks(system, PropertyChecker(system), endless, Limits(seconds=0.2))
    assert found.stopped is StopReason.TIME


def test_many_steps_are_taken_natively_and_each_broken_claim_is_found() -> None:
    model = find_models("broken.paxos_own_value")[0].model
    few = simulate(model, SimulationSettings(seed=1, number=2, steps=5))
    assert few.evidence.engine == "interpret"
    sound = find_models("paxos.single_decree/3-acceptors-2-ballots")[0].model
    many = simulate(sound, SimulationSettings(seed=1, number=5_000, steps=100))
    assert isinstance(many, Unknown)
    assert many.evidence.engine == "native"
    model = replace(model, properties=None, expect=None)
    plan = SimulationSettings(seed=1, number=2_000, steps=60)
    mine = simulate(model, plan, engine=Engine.NATIVE, keep_going=True)
    assert isinstance(mine, Violated)
    assert {"agreement", "proposals_safe", "choice_binds"} <= {v.name for v in mine.violations}
    for violation in mine.violations:
        assert violation.counterexample.behaviour is not None


def test_the_command() -> None:
    arguments = ["simulate", "broken.paxos_own_value", "--engine", "native", "--seed", "3"]
    first = CliRunner().invoke(main, [*arguments, "--walks", "500", "--depth", "60", "--json"])
    assert first.exit_code == 0, first.output  # as expected
    told = CliRunner().invoke(main, [*arguments, "--walks", "500", "--no-diagram", "--details"])
    assert " steps/s)" in told.output
    assert "--engine native takes it again" in told.output
    assert CliRunner().invoke(main, ["simulate", "voting", "--checked"]).exit_code == 64


LATE_START = """
from ballotproof import *

class Abstract(Protocol):
    on: bool

    def init(self) -> None:
        self.on = False

    @action
    def flip(self) -> None:
        self.on = not self.on

class Concrete(Protocol):
    on: bool

    def init(self, on: bool) -> None:
        self.on = on

    @action
    def flip(self) -> None:
        self.on = not self.on

    @refines(Abstract)
    def abstract(self) -> Abstract:
        return Abstract(on=self.on)

MODELS = [Model(name="late", protocol=Concrete)]
"""


@pytest.mark.parametrize("seed", range(4))
def test_an_initial_state_is_checked_as_one_although_a_step_has_led_to_it(seed: int) -> None:
    with loaded(LATE_START) as (model,):
        found = compare(model, WalkPlan(seed=seed, walks=20, steps=2), code=InterpretedProgram)
    assert found is not None
    assert [finding.name for finding in found.findings] == ["abstract"]
