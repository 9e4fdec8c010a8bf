"""Formulas and the interpreter agree: step by step in given states, and on verdicts and lengths.

Where a literal stands for those of some states in which it is true, the evaluator that makes
formulas has to do in each of them exactly what the interpreter does. That is compared for every
shipped model. Then whole questions are asked of each: to the depth at which breadth-first search
finds a bug the formula must find it, and not before; where that finds nothing, nothing.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import reduce
from itertools import product
from operator import and_
from typing import Any

import pytest

from ballotproof.model_check.answers.verdict import AssumptionFalse
from ballotproof.model_check.backends.circuit.action_encoder import ActionEncoder
from ballotproof.model_check.backends.circuit.bounded_model_check import (
    BoundedResult,
    bounded_model_check,
)
from ballotproof.model_check.backends.circuit.circuit import FALSE, TRUE, Circuit, Literal
from ballotproof.model_check.backends.circuit.solver import (
    SatAnswer,
    SolverName,
    Z3Solver,
    create_solver,
)
from ballotproof.model_check.backends.circuit.unroll import Unrolling
from ballotproof.model_check.backends.codec import Codec
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.checking.bound import check_bounded
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.discover import FoundModel, shipped_models
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, Path, RuntimeErrorFound
from ballotproof.model_check.explore.system import State
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir.nodes import Expr, Property, PropertyKind, Return
from ballotproof.model_check.native.machine.runtime import CompiledProgram
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.native.search.memory_budget import (
    resident_memory_bytes,
    total_memory_bytes,
)
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects
from ballotproof.spec.lang.model import AssumptionFails, Holds, Model, Violated

from .models import cases, covering
from .test_interpret_plain import chosen, explored
from .two_engines import loaded

EVERY = [f for f in shipped_models() if not hasattr(f.model.protocol, "node_class")]
"""A circuit has a variable for each value of a node, and those of the bases are too many."""
MODELS = [f for f in EVERY if not f.model.slow]
STEPS = 4  # depth of the whole questions about models without a bug
STATES = 1_500  # so many states at most stand for a model that is compared state by state


class OfStates(Circuit):
    """A circuit over given states: a literal stands for those of them in which it is true.

    That of a set is the set as a binary number if the first state is not in it; its negation, the
    other states, is the next odd number, as in every circuit.
    """

    def __init__(self, count: int) -> None:
        super().__init__()
        self.whole = (1 << count) - 1

    def literal(self, states: int) -> Literal:
        return states ^ self.whole | 1 if states & 1 else states

    def numbers(self, literal: Literal) -> Iterator[int]:
        """The numbers of the states in which a literal is true."""
        states = self.states(literal)
        while states:
            yield (states & -states).bit_length() - 1
            states &= states - 1

    def states(self, literal: Literal) -> int:
        return literal ^ 1 ^ self.whole if literal & 1 else literal

    def and_all(self, parts: Iterable[Literal]) -> Literal:
        return self.literal(reduce(and_, map(self.states, parts), self.whole))

    intern_gate = and_all


class InGivenStates:
    """One model, evaluated by both engines in given states: by formulas in all of them at once."""

    def __init__(self, model: Model) -> None:
        spec = read(model.protocol, model)
        self.system = Interpreter(spec, model)
        self.plain = inline(inline_effects(spec))

    def evaluator(self, count: int) -> tuple[OfStates, ActionEncoder]:
        circuit = OfStates(count)
        return circuit, ActionEncoder(self.plain, self.system.codec, circuit)

    def guarded(self, states: Sequence[State], evaluator: ActionEncoder) -> dict[str, object]:
        """The states as one, which is each of them under the condition that it is that one."""
        circuit, values = evaluator.circuit, evaluator.values
        assert isinstance(circuit, OfStates)
        conditions = [circuit.literal(1 << i) for i in range(len(states))]
        columns = zip(
            *(self.system.cells.cells_to_fields(cells_of(s)) for s in states), strict=True
        )
        return {
            f.name: values.mux(
                [(c, values.constant(f.sort, v)) for c, v in zip(conditions, column, strict=True)],
                f.sort,
            )
            for f, column in zip(self.plain.fields, columns, strict=True)
        }

    def compare(self, states: Sequence[State]) -> None:
        circuit, evaluator = self.evaluator(len(states))
        guarded = self.guarded(states, evaluator)
        mine: list[Counter[object]] = [Counter() for _ in states]
        before = [by_state(f, guarded, evaluator) for f in self.plain.fields]
        for a in self.plain.actions:
            for o in evaluator.action_outcomes(a, guarded):
                after = [
                    old if o.state[f.name] is guarded[f.name] else by_state(f, o.state, evaluator)
                    for f, old in zip(self.plain.fields, before, strict=True)
                ]
                for i in circuit.numbers(o.enabled):
                    mine[i][a.name, o.arguments, tuple(column[i] for column in after)] += 1
        steps = [self.system.successors(s) for s in states]
        for found, taken in zip(mine, steps, strict=True):
            assert found == Counter(
                (
                    t.action,
                    t.arguments,
                    tuple(self.system.cells.cells_to_fields(cells_of(t.target))),
                )
                for t in taken
            )
        for p in self.claims(PropertyKind.INVARIANT):
            held = evaluator.encode_property(value_of(p), guarded)
            broken = [p.name in self.system.broken_invariants(s) for s in states]
            assert [i for i, b in enumerate(broken) if not b] == list(circuit.numbers(held))
        for p in self.claims(PropertyKind.REACHABLE):
            held = evaluator.encode_property(value_of(p), guarded)
            reached = [
                bool(self.system.satisfied_reachability_properties(s, [p.name])) for s in states
            ]
            assert [i for i, r in enumerate(reached) if r] == list(circuit.numbers(held))
        assert all(m == FALSE for m in evaluator.mistakes)
        self.compare_steps(
            [(s, t.target) for s, of in zip(states, steps, strict=True) for t in of[:3]]
        )

    def compare_steps(self, steps: Sequence[tuple[State, State]]) -> None:
        circuit, evaluator = self.evaluator(len(steps))
        if steps:
            before, after = (self.guarded(x, evaluator) for x in zip(*steps, strict=True))
            for p in self.claims(PropertyKind.STEP_INVARIANT):
                held = evaluator.encode_property(value_of(p), before, after)
                broken = [p.name in self.system.broken_step_invariants(*step) for step in steps]
                assert [i for i, b in enumerate(broken) if not b] == list(circuit.numbers(held))

    def claims(self, kind: PropertyKind) -> tuple[Property, ...]:
        return self.plain.properties_of_kind(kind)


def by_state(f: Any, state: dict[str, object], evaluator: Any) -> dict[int, object]:
    """The value of a field in each of the states."""
    cases = evaluator.values.expand_to_one_hot_cases(f.sort, state[f.name])
    return {i: value for value, c in cases.items() for i in evaluator.circuit.numbers(c)}


def cells_of(state: State) -> tuple[Any, ...]:
    assert isinstance(state, tuple)
    return state


def value_of(p: Property) -> Expr:
    (body,) = p.body
    assert isinstance(body, Return)
    assert body.value is not None
    return body.value


@pytest.mark.critical
@pytest.mark.parametrize("found", cases(covering(MODELS)))
def test_in_given_states(found: FoundModel) -> None:
    both = InGivenStates(found.model)
    both.compare(chosen(explored(both.system, STATES), 25))


# ------------------------------------------------------------------ whole questions, of all models
LARGE = {
    "broken.smr_unnumbered_commit_notice/3-replicas-2-ballots-1-write-and-1-read": 7,
    "broken.smr_unnumbered_commit_notice/3-replicas-2-ballots-1-write-and-1-read-repaired": 7,
    "broken.raft_command_executed_twice/2-servers-1-term-log-2": 11,
    "broken.raft_ended_session_reopened/2-servers-1-term-log-3": 10,
    "broken.raft_lease_clock_skew/3-servers-2-terms-lease-as-long-as-the-time-out-bound-ignored": 9,
    "broken.raft_read_index_too_early/2-servers-2-terms-log-1-1-read": 10,
    "broken.raft_snapshot_without_sessions/3-servers-1-term-log-1-the-first-difference": 10,
    "broken.raft_transfer_keeps_lease/3-servers-2-terms-elections": 9,
    "broken.raft_vote_for_lower_term/3-servers-2-terms-2-messages-in-flight": 10,
    "broken.raft_single_change_without_commit/4-servers-3-terms-log-1-two-changes": 5,
    "broken.raft_single_change_without_commit/4-servers-3-terms-log-1-two-changes-in-a-hurry": 5,
    "paxos.state_machine_replication/2-replicas-2-ballots-1-write-and-1-read": 8,
    "paxos.state_machine_replication/3-replicas-2-ballots-1-write-and-1-read": 6,
    "primary.in_sync/2-brokers-2-epochs-log-2": 9,
    "primary.viewstamped/2-replicas-2-views-log-2": 8,
    "primary.zab/2-followers-2-epochs-history-2": 12,
    "raft.libraries/2-servers-2-terms-log-2-bootstrap-one-is-added": 6,
    "raft.replication/2-servers-2-terms-log-1-lossy-queues": 5,
    "raft.replication/2-servers-2-terms-log-2-queues": 5,
}
"""So many steps are asked about of these. With each more the question takes about twice the time,
from some seconds, and memory: all of it would take hours."""

LARGE_RAFT = 8
"""The same, of each other bug of Raft that takes more steps than REACHED."""

REACHED = 10
"""Bugs of Raft of at most so many steps are found; so are the longer ones of WHOLE."""

WHOLE = {
    "broken.raft_always_truncate/2-servers-1-term-log-1-the-follower-has-less-than-it-has-committed",
    "broken.raft_always_truncate/2-servers-1-term-log-1-the-leader-is-wrong-about-its-follower",
    "broken.raft_always_truncate/2-servers-1-term-log-1-what-is-committed-has-no-quorum",
    "broken.raft_commit_regress/2-servers-1-term-log-1",
    "broken.raft_match_regress/2-servers-1-term-log-1",
    "broken.raft_session_ends_locally/2-servers-1-term-log-1-what-comes-of-it",
    "broken.raft_term_not_durable/3-servers-1-term-1-restart",
    "broken.raft_vote_not_durable/3-servers-1-term-1-restart",
}

WIDE = (
    "primary.", "paxos.cas", "paxos.disk", "paxos.egalitarian", "commit.paxos_commit",
    "raft.logless", "broken.vr_", "broken.zab_", "broken.zookeeper_", "broken.multi_paxos_wiped",
    "broken.paxos_learner", "byzantine.",
)  # fmt: skip
"""Of the slow models of these, and of guided ones, STEPS are asked about, and the end of a bug."""

SAFE_RAFT = 7
"""So many steps are asked about of a Raft without a bug."""


def deepest(found: FoundModel, steps: int) -> int:
    """How many steps are asked about, of those that breadth-first search has gone."""
    raft = "raft" in found.identity
    if found.identity.endswith("guided") or (found.model.slow and found.module.startswith(WIDE)):
        return min(steps, STEPS)
    if found.identity in LARGE:
        return min(steps, LARGE[found.identity])
    if raft and kind_of(found.model) == "safe":
        return min(steps, SAFE_RAFT)
    if raft and steps > REACHED and found.identity not in WHOLE:
        return LARGE_RAFT
    return steps


def kind_of(model: Model) -> str:
    """What breadth-first search finds of a model, as far as formulas are asked for it."""
    match model.expect:
        case Violated(cycle=None, steps=int()):
            return "bug"
        case Violated():
            return "of the long run"
        case Holds(depth=int()):
            return "safe"
        case AssumptionFails():
            return "assumption"
        case _:
            return "not explored"


def of_kind(kind: str, quick: Callable[[FoundModel], bool], among=EVERY) -> list[object]:
    """The models of a kind; those that take more than a second or so are slow tests."""
    return [
        pytest.param(f, id=f.identity, marks=[] if quick(f) else [pytest.mark.slow])
        for f in among
        if kind_of(f.model) == kind
    ]


def length_of(f: FoundModel) -> int:
    """How many steps a bug takes."""
    expect = f.model.expect
    assert isinstance(expect, Violated)
    assert expect.steps is not None
    return expect.steps


def quick_bug(f: FoundModel) -> bool:
    return not f.model.slow and length_of(f) <= (8 if "raft" in f.identity else 12)


def quick_safe(f: FoundModel) -> bool:
    small = ("consensus", "voting", "commit", "paxos.single_decree")
    return f.identity.startswith(small) and not f.model.slow


QUICK_OR_COVERING = covering(EVERY, *(f.identity for f in EVERY if quick_safe(f)))


def asked(
    found: FoundModel, steps: int, properties: set[str] | None, using: SolverName
) -> BoundedResult:
    spec = read(found.model.protocol, found.model)
    system = Interpreter(spec, found.model)
    result = bounded_model_check(
        spec,
        found.model,
        system,
        steps,
        properties=properties,
        using=using,
        spare=lambda: total_memory_bytes() // 2 - resident_memory_bytes(),
    )
    assert result.unknown is None
    return result


@pytest.mark.critical
@pytest.mark.nightly(
    "broken.fast_paxos_o4_all_ballots/3-acceptors-a-fast-ballot-and-two-classic-ones",
    "broken.logless_no_oplog_commitment/3-servers-2-terms-2-changes-log-1",
    "broken.raft_figure_8/3-servers-4-terms-log-1-1-message-in-flight",
    "broken.raft_joint_leader_outside/2-servers-one-takes-over-from-the-other-1-restart",
    "broken.raft_learner_counted/2-voters-and-2-learners-1-term-log-1",
    "broken.raft_session_ends_locally/2-servers-1-term-log-1-what-comes-of-it",
    "broken.raft_vote_for_lower_term/3-servers-2-terms-2-messages-in-flight",
)
@pytest.mark.parametrize("found", of_kind("bug", quick_bug))
def test_finds_a_shipped_bug_at_its_shortest(found: FoundModel) -> None:
    """At the length that breadth-first search gives, and not before: each is what tests/spec holds
    that search to. Of the largest, so many steps as can be asked about are shown to find nothing.
    """
    expect = found.model.expect
    assert isinstance(expect, Violated)
    assert expect.steps is not None
    steps = deepest(found, expect.steps)
    using = SolverName.Z3 if quick_bug(found) else SolverName.CADICAL
    result = asked(found, steps, {expect.property}, using)
    assert result.steps == steps
    if steps < expect.steps:
        assert result.finding is None
        return
    assert result.finding is not None
    assert result.finding.name == expect.property
    assert result.finding.path is not None
    assert len(result.finding.path.steps) == expect.steps


LAST = 7
"""So many steps are asked about at the end of a bug that is too long to be asked about whole."""

SHORTER_LAST = {"broken.zab_commit_ld_ack_zxid/3-followers-1-epoch-history-2": 6}
"""Five steps take the solver a second, six take half a minute, and seven over ten minutes."""


def quick_end(f: FoundModel) -> bool:
    return "2-servers" in f.identity and not f.model.slow


@pytest.mark.critical
@pytest.mark.nightly(
    "broken.raft_config_at_apply/3-servers-2-terms-log-4-1-restart-guided",
    "broken.raft_early_joint_exit/3-servers-2-terms-log-2-two-are-removed",
    "broken.raft_joint_new_majority/3-servers-2-terms-log-1-two-are-removed",
    "broken.raft_no_prev_check/3-servers-3-terms-log-2-1-message-in-flight",
    "broken.raft_single_change_without_commit/4-servers-3-terms-log-1-two-changes",
    "broken.raft_two_servers_at_once/3-servers-2-terms-log-2-two-are-removed",
    "broken.raft_wiped_identity_reused/4-servers-2-terms-log-4-guided",
    "broken.zab_commit_ld_ack_zxid/3-followers-1-epoch-history-2",
)
@pytest.mark.parametrize(
    "found",
    [
        pytest.param(f, id=f.identity, marks=[] if quick_end(f) else [pytest.mark.slow])
        for f in EVERY
        if kind_of(f.model) == "bug" and deepest(f, length_of(f)) < length_of(f)
    ],
)
def test_finds_the_end_of_a_bug_too_long_to_be_asked_about_whole(found: FoundModel) -> None:
    """From a state on a shortest way to it, that many steps before its end, and not before: else
    the way would not be a shortest one."""
    expect = found.model.expect
    assert isinstance(expect, Violated)
    assert expect.steps is not None
    spec = read(found.model.protocol, found.model)
    system = Interpreter(spec, found.model)
    explored = explore_natively(
        system, PropertyChecker(system, [expect.property]), code=CompiledProgram
    )
    (finding,) = explored.findings
    assert finding.path is not None
    assert len(finding.path.steps) == expect.steps
    last = SHORTER_LAST.get(found.identity, LAST)
    after = Path(finding.path.initial, finding.path.steps[:-last])
    result = bounded_model_check(
        spec,
        found.model,
        system,
        last,
        properties={expect.property},
        using=SolverName.CADICAL,
        after=after,
    )
    assert result.steps == last
    assert result.finding is not None
    assert result.finding.name == expect.property
    assert result.finding.path is not None
    assert len(result.finding.path.steps) == expect.steps


@pytest.mark.critical
@pytest.mark.parametrize("found", of_kind("safe", quick_safe, QUICK_OR_COVERING))
@pytest.mark.nightly
def test_finds_nothing_where_breadth_first_finds_nothing(found: FoundModel) -> None:
    """As far as there are states, or so many steps as can be asked about; the quick ones to a few
    steps, beside a search that goes as far."""
    expect = found.model.expect
    assert isinstance(expect, Holds)
    assert expect.depth is not None
    steps = deepest(found, expect.depth - 1)
    if quick_safe(found):
        steps = min(steps, STEPS)
        system = Interpreter(read(found.model.protocol, found.model), found.model)
        explored = breadth_first(system, PropertyChecker(system), Limits(depth=steps + 1))
        assert not explored.findings
    using = SolverName.Z3 if quick_safe(found) else SolverName.CADICAL
    result = asked(found, steps, set(found.model.properties or ()) or None, using)
    assert result.finding is None
    assert result.steps == steps


@pytest.mark.parametrize("found", of_kind("assumption", lambda _: True))
def test_an_assumption_that_is_false_is_named_by_both(found: FoundModel) -> None:
    expect = found.model.expect
    assert isinstance(expect, AssumptionFails)
    for verdict in (check_bounded(found.model, 0), check(found.model)):
        assert isinstance(verdict, AssumptionFalse)
        assert verdict.assumption == expect.assumption


def test_no_shipped_model_is_left_out() -> None:
    """Claims of the long run are none that formulas are asked about."""
    kinds = Counter(kind_of(f.model) for f in EVERY)
    assert kinds["not explored"] == 0
    assert kinds["of the long run"] == 14
    assert kinds["bug"] > 60
    assert kinds["safe"] > 80
    assert {*LARGE, *WHOLE} <= {f.identity for f in EVERY}


@pytest.mark.parametrize("name", SolverName)
def test_every_gate_has_its_truth_table(name: SolverName) -> None:
    """Every gate over three inputs has the truth table of the Python operator, for each solver."""
    circuit = Circuit()
    x, y, z = circuit.new_input(), circuit.new_input(), circuit.new_input()
    gates: dict[int, Callable[[bool, bool, bool], bool]] = {
        circuit.and_(x, y): lambda a, b, c: a and b,
        circuit.or_(x, circuit.negate(z)): lambda a, b, c: a or not c,
        circuit.ite(x, y, z): lambda a, b, c: b if a else c,
        circuit.iff(y, z): lambda a, b, c: b == c,
        circuit.and_all([x, y, circuit.negate(z)]): lambda a, b, c: a and b and not c,
        circuit.or_all([x, y, z]): lambda a, b, c: a or b or c,
    }
    solver = create_solver(circuit, name)
    for a, b, c in product([False, True], repeat=3):
        inputs = [lit if v else circuit.negate(lit) for lit, v in ((x, a), (y, b), (z, c))]
        assert solver.solve(*inputs) is SatAnswer.SATISFIABLE
        for gate, python in gates.items():
            expected = SatAnswer.SATISFIABLE if python(a, b, c) else SatAnswer.UNSATISFIABLE
            assert solver.solve(*inputs, gate) is expected


@pytest.mark.parametrize("name", SolverName)
def test_a_core_names_assumptions_that_cannot_hold_together(name: SolverName) -> None:
    circuit = Circuit()
    x, y, z = (circuit.new_input() for _ in range(3))
    solver = create_solver(circuit, name)
    solver.add_clauses([[circuit.negate(x), circuit.negate(y)]])
    assert solver.solve(x, y, z) is SatAnswer.UNSATISFIABLE
    assert solver.unsat_core() == {x, y}
    assert solver.solve(x, circuit.negate(y), z) is SatAnswer.SATISFIABLE
    assert [solver.is_true(lit) for lit in (x, y, z)] == [True, False, True]


COUNTED = """
from __future__ import annotations
from ballotproof.spec.lang import *

class Node(Sort): pass

class Counted(Protocol):
    there: Set[Node]
    number: int

    def init(self) -> None:
        self.there = Set()
        self.number = 0

    @action
    def come(self, x: Node) -> None:
        self.there.add(x)

{claims}

MODELS = [Model(name="m", protocol=Counted, sizes={{Node: {nodes}}}, integers=(-1, 9))]
"""
COMPARED = [
    f"{left} {op} {right}"
    for op in ("<", "<=", "==", "!=")
    for k in ("-1", "0", "1", "3", "self.number")
    for left, right in (("len(self.there)", k), (k, "len(self.there)"))
] + ["len(self.there) < len(self.there)", "len(self.there) + 1 <= 2"]


def counted(nodes: int, compared: Sequence[str]) -> str:
    claims = [
        f"    @invariant\n    def claim_{i}(self) -> bool:\n        return {text}\n"
        for i, text in enumerate(compared)
    ]
    return COUNTED.format(claims="\n".join(claims), nodes=nodes)


def test_a_set_is_counted_as_far_as_it_is_compared() -> None:
    """Against Python, for each set of three nodes and some numbers."""
    with loaded(counted(3, COMPARED)) as (model,):
        plain = inline(inline_effects(read(model.protocol, model)))
        circuit = Circuit()
        evaluator = ActionEncoder(plain, Codec(plain, model), circuit)
        solver = Z3Solver(circuit)
        bits = [circuit.new_input() for _ in range(3)]
        for number in (-1, 0, 2, 4):
            state = {"there": dict(enumerate(bits)), "number": {number: TRUE}}
            truth = []
            for p in plain.properties:
                (returned,) = p.body
                assert isinstance(returned, Return)
                assert returned.value is not None
                truth.append(evaluator.encode_property(returned.value, state))
            for chosen_bits in product([False, True], repeat=3):
                given = [
                    b if x else circuit.negate(b) for b, x in zip(bits, chosen_bits, strict=True)
                ]
                size = sum(chosen_bits)
                for text, lit in zip(COMPARED, truth, strict=True):
                    said = text.replace("len(self.there)", str(size))
                    expected = eval(said.replace("self.number", str(number)))
                    asked_for = lit if expected else circuit.negate(lit)
                    assert solver.solve(*given, asked_for) is SatAnswer.SATISFIABLE, (text, size)
                    assert (
                        solver.solve(*given, circuit.negate(asked_for)) is SatAnswer.UNSATISFIABLE
                    )


@pytest.mark.parametrize("nodes", [20, 40])
def test_to_compare_with_a_small_number_takes_few_gates(nodes: int) -> None:
    """As many for each element; counting them all takes a square of that."""
    with loaded(counted(nodes, ["len(self.there) <= 1"])) as (model,):
        plain = inline(inline_effects(read(model.protocol, model)))
        circuit = Circuit()
        evaluator = ActionEncoder(plain, Codec(plain, model), circuit)
        (returned,) = plain.properties[0].body
        assert isinstance(returned, Return)
        assert returned.value is not None
        there = {i: circuit.new_input() for i in range(nodes)}
        before = len(circuit)
        evaluator.encode_property(returned.value, {"there": there, "number": {0: TRUE}})
        assert len(circuit) - before <= 8 * nodes


@pytest.mark.critical
def test_solvers_agree_on_a_bug() -> None:
    found = next(f for f in MODELS if f.identity.startswith("broken.paxos_own_value"))
    spec = read(found.model.protocol, found.model)
    system = Interpreter(spec, found.model)
    results = [
        bounded_model_check(spec, found.model, system, 12, properties={"agreement"}, using=name)
        for name in SolverName
    ]
    assert [(r.steps, r.finding and r.finding.name) for r in results] == [(12, "agreement")] * 2


def test_a_limit_of_work_gives_unknown_with_a_reason() -> None:
    model = next(f.model for f in MODELS if f.identity.startswith("paxos.single_decree"))
    spec = read(model.protocol, model)
    result = bounded_model_check(spec, model, Interpreter(spec, model), 15, resources=1)
    assert result.finding is None
    assert result.unknown
    assert result.steps < 15


def test_every_initial_state_is_considered() -> None:
    model = next(f.model for f in MODELS if f.identity.startswith("consensus"))
    plain = inline(inline_effects(read(model.protocol, model)))
    unrolling = Unrolling(plain, Codec(plain, model), Z3Solver(Circuit()))
    assert unrolling.solver.solve() is SatAnswer.SATISFIABLE
    assert [c.action for c in unrolling.step_choices_in_solver_model()] == ["init"]


BEYOND = """
from __future__ import annotations
from ballotproof.spec.lang import *

class Node(Sort): pass

class Counter(Protocol):
    count: Map[Node, int]
    seen: Set[int]
    turns: tuple[Node, ...]

    def init(self) -> None:
        self.count = fill(Node, 0)
        self.seen = Set()
        self.turns = ()

    @action
    def step(self, n: Node) -> None:
        self.count[n] += 1
        self.seen.add(self.count[n])

    @action
    def note(self, n: Node) -> None:
        self.turns = (*self.turns, n)

    @invariant
    def small(self) -> bool:
        return all(self.count[n] < 9 for n in Node)

MODELS = [Model(name="m", protocol=Counter, sizes={Node: 2}, integers=(0, 9), lengths=9)]
"""


@pytest.mark.parametrize("limits", [{"integers": (0, 2)}, {"lengths": 2}], ids=str)
def test_a_step_beyond_the_bounds_of_the_model_is_a_mistake(limits: dict[str, Any]) -> None:
    """As it is for engines that visit states; once formulas went on."""
    with loaded(BEYOND) as (drawn,):
        model = replace(drawn, **limits)
        spec = read(model.protocol, model)
        system = Interpreter(spec, model)
        assert bounded_model_check(spec, model, system, 2).finding is None
        for ask in (
            lambda: bounded_model_check(spec, model, system, 3),
            lambda: breadth_first(system, PropertyChecker(system)),
        ):
            with pytest.raises(RuntimeErrorFound, match="holds") as caught:
                ask()
            assert caught.value.path is not None
            assert len(caught.value.path.steps) == 2


KEPT = """
from __future__ import annotations
from ballotproof.spec.lang import *

class Node(Sort): pass

class Noted(Protocol):
    turns: Map[Node, tuple[bool, ...]]
    last: Map[Node, int]
    count: int

    def init(self) -> None:
        self.turns = fill(Node, ())
        self.last = fill(Node, 0)
        self.count = 0

    @action
    def note(self, n: Node, x: bool) -> None:
        self.turns[n] = (*self.turns[n], x)
        self.last[n] = len(self.turns[n])
        self.count = self.count + 1

    @constraint
    def few(self) -> bool:
        return all(len(self.turns[n]) <= 1 for n in Node) and self.count < 3

    def is_bool(self, x: bool) -> bool:
        return x or not x

    @constraint
    def last_is_there(self) -> bool:
        return all(self.last[n] == 0 or self.is_bool(self.turns[n][self.last[n] - 1]) for n in Node)

    @invariant
    def claim(self) -> bool:
        return {claim}

MODELS = [Model(name="m", protocol=Noted, sizes={{Node: 2}})]
"""


@pytest.mark.parametrize(
    ("claim", "length"),
    [
        ("all(len(self.turns[n]) <= 1 for n in Node)", 2),  # one step beyond is looked at
        ("all(len(self.turns[n]) <= 2 for n in Node)", None),  # and no more
        ("not all(len(self.turns[n]) == 1 and self.turns[n][0] for n in Node)", 2),
        ("self.count < 3", 3),
        ("self.count < 4", None),
    ],
)
def test_a_constraint_bounds_formulas_as_it_bounds_a_search(claim: str, length: int | None) -> None:
    """What it rules out is no case of the next steps; what it would read of it is no mistake."""
    with loaded(KEPT.format(claim=claim)) as (model,):
        spec = read(model.protocol, model)
        system = Interpreter(spec, model)
        for found in (
            breadth_first(system, PropertyChecker(system)).findings[:1],
            [f for f in [bounded_model_check(spec, model, system, 5).finding] if f is not None],
        ):
            lengths = [len(f.path.steps) for f in found if f.path is not None]
            assert lengths == ([] if length is None else [length])


def test_what_a_constraint_rules_out_is_no_case_of_later_steps() -> None:
    """Once the cases of a log doubled with each step."""
    with loaded(KEPT.format(claim="True")) as (model,):
        plain = inline(inline_effects(read(model.protocol, model)))
        unrolling = Unrolling(plain, Codec(plain, model), Z3Solver(Circuit()))
        for _ in range(5):
            unrolling.unroll_step()
        assert [len(cases) for cases in unrolling.state["turns"]] == [7, 7]
        assert len(unrolling.state["count"]) == 4


BEGUN = """
from __future__ import annotations
from ballotproof.spec.lang import *

class Begun(Protocol):
    count: int
    done: bool

    def init(self, number: int) -> None:
        require(number in range(4))
        self.count = number
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def never_with_three(self) -> bool:
        return not (self.done and self.count == 3)

MODELS = [Model(name="m", protocol=Begun)]
"""


def test_a_counterexample_begins_where_the_claim_falls() -> None:
    """The step can be taken from four initial states; once the first of them was shown."""
    with loaded(BEGUN) as (model,):
        spec = read(model.protocol, model)
        system = Interpreter(spec, model)
        finding = bounded_model_check(spec, model, system, 2).finding
        assert finding is not None
        assert finding.path is not None
        assert dict(system.show(finding.path.last)) == {"count": 3, "done": True}


def test_a_mistake_before_there_is_an_initial_state_is_one() -> None:
    """A guard of init that is false says nothing of what was read before it."""
    text = BEGUN.replace(
        "self.done = False", "self.done = False\n        require(min(x for x in range(0)) > number)"
    )
    with loaded(text) as (model,):
        spec = read(model.protocol, model)
        system = Interpreter(spec, model)
        with pytest.raises(RuntimeErrorFound):
            bounded_model_check(spec, model, system, 2)
