"""Bounded checking of one model: all behaviours of so many steps, as questions to Z3.

The answer has the form of any other verdict. What was not looked at, refinements, deadlock and
what must be reachable, is not among the properties that it names.
"""

from __future__ import annotations

import time
from dataclasses import replace

from ..spec.lang.errors import UsageError
from ..spec.lang.model import AssumptionFails, Deadlocks, Expectation, Model, Violated
from ..spec.lang.model import Holds as ExpectHolds
from ..spec.lang.protocol import methods_of
from .answers.verdict import AssumptionFalse, Holds, Unknown, Verdict
from .answers.verdict import Violated as IsViolated
from .answers.words import count
from .backends.interpret import Interpreter
from .backends.z3.bounded import BoundedResult, bounded
from .check import Examination, versions
from .engine import Engine
from .explore.breadth_first import breadth_first
from .explore.claims import Claims
from .explore.search import Exploration, Limits, MistakeFound, Report, Why
from .explore.system import Form, System
from .frontend.read import read
from .native.search.memory import machine_bytes, process_bytes
from .validation.circuit import simulate_circuit

__all__ = ["bound", "expected_within", "only_for_check"]


def bound(
    model: Model,
    steps: int,
    *,
    solver: str = "z3",
    resources: int | None = None,
    seconds: float | None = None,
    memory_bytes: int | None = None,
    report: Report | None = None,
) -> Verdict:
    """Judge the invariants and step invariants in every behaviour of at most ``steps`` steps.

    ``solver`` is z3 or cadical. ``resources`` bounds Z3's work for each question, in its own unit;
    CaDiCaL knows no such bound. Past ``seconds``, no further
    question is asked, and the verdict speaks of the steps that were looked at. Likewise when the
    process has ``memory_bytes``, by default three quarters of what the machine has.

    **Errors** SpecError when the specification cannot be read, or makes a mistake at run time;
    Unsupported when no formula stands for it.
    """
    if model.properties and (wanted := only_for_check(model)):
        raise UsageError(f"{wanted[0]} is not among what bound can ask about; `check` can")
    from .backends.z3.solver import Name, version  # noqa: PLC0415  # importing Z3 takes a while

    using = Name(solver)
    shown = {Name.Z3: "Z3", Name.CADICAL: "CaDiCaL"}[using]
    spec = read(model.protocol, model)
    system = Interpreter(spec, model)
    made: list[BoundedResult] = []
    most = machine_bytes() * 3 // 4 if memory_bytes is None else memory_bytes

    def tell(result: BoundedResult) -> None:
        made[0] = result
        if report is not None:
            report(Exploration(depth=result.steps + 1, seconds=result.seconds))

    def explore(_: System, claims: Claims) -> Exploration:
        names = {*claims.invariants, *claims.step_invariants}
        exploration = Exploration()
        made.append(BoundedResult(claims=list(names)))
        start_s = time.monotonic()
        try:
            result = made[0] = bounded(
                spec,
                model,
                system,
                steps,
                properties=names,
                using=using,
                resources=resources,
                seconds=seconds,
                spare=lambda: most - process_bytes(),
                report=tell,
            )
        except MemoryError:
            by = (
                f"the formula of {count(made[0].steps + 1, 'step')} needs more than "
                f"{most >> 20:,} MiB; give more --memory, or ask for less --depth"
            )
            return Exploration(
                stopped=Why.MEMORY, stopped_by=by, seconds=time.monotonic() - start_s
            )
        exploration.seconds = result.seconds
        if result.finding is not None:
            exploration.findings.append(result.finding)
            exploration.halted = True
        elif result.unknown is not None:
            exploration.stopped = Why.SOLVER
        elif result.steps < steps:
            exploration.stopped = Why.TIME
        if result.finding is None and result.unrolling is not None:
            asked = Claims(system, names)
            simulated = simulate_circuit(system, asked, result.unrolling, result.refuted)
            examination.cross_check(system, asked, simulated)
        return exploration

    search = f"bounded, {shown} {version(using)}"
    examination = Examination(model, Engine.INTERPRET, search)
    verdict = examination.verdict(explore, shortest=True)
    if not made:
        return verdict
    verdict = _within(verdict, made[0], {solver: version(using)})
    if isinstance(verdict, Holds) and not verdict.evidence.properties:
        return Unknown(verdict.evidence, Why.NOTHING)  # of nothing that it was asked about
    return _earned(verdict, examination, system) if isinstance(verdict, Holds) else verdict


def only_for_check(model: Model) -> tuple[str, ...]:
    """The claims of a model, if a bounded check can judge none of them; else nothing."""
    kinds = ("refines", "reachable", *(form.value for form in Form))
    elsewhere = [name for kind in kinds for name in methods_of(model.protocol, kind)]
    safety = [
        name for k in ("invariant", "step_invariant") for name in methods_of(model.protocol, k)
    ]
    wanted = tuple(model.properties or (*elsewhere, *safety))
    return wanted if all(name in elsewhere for name in wanted) else ()


def _earned(verdict: Holds, examination: Examination, system: System) -> Verdict:
    """A formula also has no counterexample where there is no state, or a constraint allows no
    step. That is told as a search tells it."""
    try:
        first = breadth_first(system, Claims(system, ()), Limits(depth=1))
    except MistakeFound:  # of a step beyond those that were asked about
        return verdict
    evidence, cuts = verdict.evidence, tuple(examination.cut_off(first))
    evidence = replace(evidence, warnings=evidence.warnings + cuts, cut_off=bool(cuts))
    return Holds(evidence) if first.initial else Unknown(evidence, Why.NOTHING)


def _within(verdict: Verdict, result: BoundedResult, solver: dict[str, str]) -> Verdict:
    """The verdict, no wider than what was looked at."""
    evidence = verdict.evidence
    looked_at = set(result.claims)
    only = evidence.bounds.only
    evidence = replace(
        evidence,
        bounds=replace(
            evidence.bounds,
            steps=max(result.steps, 0),
            fairness=(),
            deadlock=False,
            only=None if only is None else tuple(name for name in only if name in looked_at),
        ),
        gates=result.gates,
        actions=(),
        dead=(),
        vacuous=(),
        unreached=(),
        unjudged=tuple(p.name for p in evidence.properties if p.name not in looked_at)
        + evidence.unjudged,
        complete=False,
        properties=tuple(p for p in evidence.properties if p.name in looked_at),
        versions={**versions(), **solver},
    )
    match verdict:
        case Holds():
            return Holds(evidence)
        case IsViolated(_, violations):
            return IsViolated(evidence, violations)
        case Unknown(_, why):
            return Unknown(evidence, why)
        case _:
            return verdict


def expected_within(expect: Expectation | None, steps: int, verdict: Verdict) -> Expectation | None:
    """What can be told of a model's expectation from its behaviours of at most so many steps; None
    if that is nothing."""
    checked = {p.name for p in verdict.evidence.properties}
    match expect:
        case _ if isinstance(verdict, AssumptionFalse):
            return expect
        case AssumptionFails():  # assumptions do not depend on the number of steps
            return expect
        case Violated(name, length, _) if (
            name in checked and length is not None and length <= steps
        ):
            return expect
        case Violated(_, None, _) | ExpectHolds() | Deadlocks() if isinstance(verdict, IsViolated):
            return expect
        case Violated() if isinstance(verdict, IsViolated):
            return ExpectHolds()  # it is broken before it should be, or something else is
        case _:
            return None
