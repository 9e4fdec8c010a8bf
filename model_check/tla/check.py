"""Checks a TLA+ model: its assumptions, every state, then the long run."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import cache
from itertools import chain

from ...spec.lang.classes import dataclass
from ..answers.bounds import Bounds
from ..answers.counterexample import Behaviour, Counterexample
from ..answers.counterexample import Claim as ShownClaim
from ..answers.counterexample import Step as ShownStep
from ..answers.evidence import versions
from ..answers.verdict import (
    ActionCoverage,
    AssumptionFalse,
    Deadlocked,
    Evidence,
    Holds,
    Property,
    Unknown,
    Verdict,
    Violated,
    Violation,
)
from ..explore.claims import Kind
from ..explore.search import NO_LIMITS, Limits, Why
from . import syntax as s
from .engines import AUTO, Engine, MistakeInState, finished
from .errors import TlaError
from .evaluate.haste import Outgrown, Overdue, hastily, within
from .evaluate.machine import Machine
from .evaluate.registers import AT_FIRST, REGISTERS
from .evaluate.values import Function, Value, show
from .model import Claim, Fairness, Formula, Model
from .names import Constant
from .report import Trace, trace_of
from .search import Broken, Enough, Found, Search
from .side_effects import check_temporal, needs_repetition
from .symmetry import doubt
from .temporal import Ltl, Reader, negated, together
from .walks import Walks, Wandering

__all__ = ["Answer", "MistakeInState", "check"]

LONGEST = 60
"""A constant is shown in so many characters."""


@dataclass(frozen=True, slots=True)
class Answer:
    """The verdict, and a behaviour for each claim that is broken, by its name. ``slow`` is what
    kept the search from machine code, ``doubt`` a line that may not respect SYMMETRY, and
    ``unreduced`` how many states a search without it has seen for that reason. ``unused`` are
    constants of the configuration that the module does not have. ``warnings`` say what TLC would
    reject."""

    verdict: Verdict
    traces: Mapping[str, Trace]
    slow: str = ""
    doubt: str = ""
    unreduced: int = 0
    unused: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()


def check(
    model: Model,
    *,
    limits: Limits = NO_LIMITS,
    deadlock: bool | None = None,
    keep_going: bool = False,
    safety: bool = False,
    trusting: bool = False,
    walks: Walks | None = None,
    engine: Engine = AUTO,
    report: Callable[[Found], None] | None = None,
) -> Answer:
    """Visit every state of a model, or those on some random ``walks``, and judge all that is
    claimed of it; with ``safety``, only what is claimed of every state and step. A SYMMETRY
    that cannot be shown sound is followed by a search without it, unless one is ``trusting``.

    **Errors** TlaError, before the search for what is out of reach; MistakeInState from within.
    """
    examination = _Examination(model, limits, keep_going, report)
    examination.walks, examination.engine, examination.trusting = walks, engine, trusting
    examination.deadlock = model.configuration.deadlock if deadlock is None else deadlock
    if safety:
        for parts in examination.parts.values():
            parts.initial, parts.long_run = [], []
    try:
        with examination.machine.explained(), within(limits.seconds):
            answer = examination.answer()
    except Overdue:
        examination.found.stopped = Why.TIME
        answer = examination.judged(long_run=False)
    return replace(answer, unused=model.unused, warnings=tuple(model.root.library.misnamed))


class _Examination:
    def __init__(
        self,
        model: Model,
        limits: Limits,
        keep_going: bool,
        report: Callable[[Found], None] | None,
    ) -> None:
        self.model, self.limits, self.keep_going = model, limits, keep_going
        self.report = report
        self.machine = Machine(model)
        self.reader = Reader(self.machine)
        self.deadlock = True
        self.engine = AUTO
        self.trusting, self.doubt, self.unreduced = False, "", 0
        self.walks: Walks | None = None
        self.parts = {claim.name: self.reader.parts(claim) for claim in model.properties}
        self.found = Found()
        self.not_cross_checked: list[list[str]] = []  # of further searches, which still add to it
        self.assumed: dict[Value, Value] = {}  # the registers after the assumptions

    def answer(self) -> Answer:
        mode = "bfs" if self.walks is None else "simulate"
        config = Function(AT_FIRST["config"], deadlock=self.deadlock, mode=mode)
        if self.walks is not None:
            config.update(depth=self.walks.steps, traces=self.walks.number)
        REGISTERS.clear()
        REGISTERS.update(AT_FIRST, config=config)
        false = self.false_assumption()
        if false is not None:
            return Answer(AssumptionFalse(self.evidence(), *false), {})
        if self.model.next is None:
            model = self.model
            checks = model.invariants or model.properties or model.postcondition
            if model.root.variables or model.initial or checks:
                raise TlaError(
                    f"nothing says which behaviours of {model.root.module.name} to check",
                    "write `SPECIFICATION Spec`, or INIT and NEXT, in a .cfg of the same name, "
                    "or name such a file with --config",
                    code="TLA112",
                )
            return Answer(Holds(self.evidence()), {})
        self.machine.x.impure = ""  # the assumptions are behind
        self.assumed = dict(REGISTERS)
        search = self.search()
        registers = dict(REGISTERS)
        self.found, start = search.found, search.start
        if search.group and self.whole:
            self.doubt = doubt(search)
        if self.doubt and not self.trusting:
            search = self.confirmed()
        found, whole = self.found, self.whole
        judged = False
        try:
            judged = whole and self.long_run(search)
        except (Enough, Overdue):
            found.stopped = Why.TIME
        except MemoryError:
            found.stopped = Why.MEMORY
        found.seconds = time.monotonic() - start
        if whole and self.model.postcondition is not None:
            REGISTERS.update(registers)  # as the first search left them
            self.afterwards(self.model.postcondition)
        return replace(
            self.judged(long_run=judged),
            slow=found.slow,
            doubt=self.doubt,
            unreduced=self.unreduced,
        )

    def confirmed(self) -> Search:
        """A search without SYMMETRY, whose verdict counts. The figures stay those with it, which
        are TLC's, if it finds nothing."""
        search = self.search(symmetry=False)
        self.unreduced = len(search.found.states)
        if search.found.broken:
            self.found = search.found
        self.count_cross_checked(search)
        self.found.stopped = search.found.stopped
        return search

    def count_cross_checked(self, other: Search) -> None:
        """Of several searches of the same model, the largest sample is reported."""
        self.found.cross_checked = max(self.found.cross_checked, other.found.cross_checked)
        self.not_cross_checked.append(other.found.not_cross_checked)

    @property
    def whole(self) -> bool:
        return self.found.stopped is None and not self.halted

    @property
    def halted(self) -> bool:
        return bool(self.found.broken) and not self.keep_going

    def false_assumption(self) -> tuple[str, str] | None:
        for name, e, scope in self.model.root.assumptions:
            if not self.engine.holds(self.machine, self.machine.assumption(e, scope)):
                place = f"{e.at.file.rsplit('/', 1)[-1]}:{e.at.line}"
                return name or f"ASSUME at {place}", f"It is false of these constants ({place})."
        return None

    @property
    def claimed(self) -> list[Claim]:
        """What is claimed of the long run."""
        return [c for c in self.model.properties if self.parts[c.name].long_run]

    def search(self, *, symmetry: bool = True) -> Search:
        invariants, steps = list(self.model.invariants), []
        for claim in self.model.properties:
            parts = self.parts[claim.name]
            invariants += [Claim(claim.name, *f, claim.at) for f in parts.invariants]
            steps += [Claim(claim.name, *f, claim.at) for f in parts.steps]
        repeating = needs_repetition(self.machine, invariants, steps)
        REGISTERS.update(self.assumed)
        if self.walks is not None:
            wandering = Wandering(
                self.walks,
                self.machine,
                self.limits,
                invariants=invariants,
                step_claims=steps,
                deadlock=self.deadlock,
                keep_going=self.keep_going,
                symmetry=False,
                report=self.report,
            )
            return finished(wandering)
        return self.engine.search(
            self.machine,
            repeating=repeating,
            limits=self.limits,
            invariants=invariants,
            step_claims=steps,
            deadlock=self.deadlock,
            keep_going=self.keep_going,
            edges=bool(self.claimed) and not (symmetry and self.model.symmetry),
            symmetry=symmetry,
            report=self.report,
        )

    def graph(self, search: Search) -> Search:
        """All states with the steps between them. Of those that SYMMETRY takes for one, each: a
        cycle of representatives need not be one of states."""
        if search.found.edges is not None:
            return search
        REGISTERS.update(self.assumed)
        return self.engine.search(
            self.machine,
            repeating=search.every_step,
            limits=self.limits,
            invariants=[],
            step_claims=[],
            deadlock=False,
            edges=True,
            symmetry=False,
            report=self.report,
        )

    def suspects(
        self, graph: Search, fairness: list[Fairness]
    ) -> Callable[[frozenset[Ltl]], Iterable[Found]]:
        """What says in which graphs to look for a fair behaviour that meets some formulas."""
        if graph.found.engine != "native":
            return lambda _: [graph.found]
        from .native.liveness import Cycles  # noqa: PLC0415  # brings the kernel

        return Cycles(graph, self.reader, fairness).suspects

    def long_run(self, search: Search) -> bool:
        """Judge what is claimed of initial states and of the long run; whether it was."""
        found = self.found
        for claim in self.model.properties:
            for formula in self.parts[claim.name].initial:
                holds = self.machine.function(formula)
                with self.machine.explained():
                    # Then not all initial states are kept.
                    lost = found.outside or search.view or self.model.symmetry
                    REGISTERS["level"] = 1
                    for state in self.machine.initial() if lost else found.states[: found.initial]:
                        if holds(state) is not True:
                            found.broken.append(Broken(Kind.REFINEMENT, claim, (state,)))
                            break
                if found.broken and not self.keep_going:
                    return False
        if not self.claimed:
            return True
        graph = self.graph(search)
        graph.until = None
        self.count_cross_checked(graph)
        if graph.found.stopped is not None:
            found.stopped = graph.found.stopped
            return False
        fairness, assumed = self.reader.fairness(
            [*((f, scope) for f, scope in self.model.behaviours), *self.fair()]
        )
        machine = self.machine
        if "TLCGet" in self.model.root.facts.used:
            atoms = [machine.function(f, steps=of_step) for f, of_step in self.reader.atoms]
            check_temporal(machine, *atoms, *map(machine.action, fairness))
        from .liveness import LongRun  # noqa: PLC0415  # most checks never need it

        def judge(part: Found) -> LongRun:
            return LongRun(self.machine, self.reader, part, fairness, assumed, graph.look)

        suspects, of_all = self.suspects(graph, fairness), cache(lambda: judge(graph.found))
        for claim in self.claimed:
            for promise in self.parts[claim.name].long_run:
                broken = None
                for part in suspects(together((negated(promise), *assumed))):
                    if broken := (of_all() if part is graph.found else judge(part)).broken(promise):
                        break
                if broken is not None:
                    path, loop = broken
                    found.broken.append(Broken(Kind.LIVENESS, claim, path, loop))
                    if not self.keep_going:
                        return True
                    break
        if self.model.view is not None and not found.broken:
            found.stopped = Why.VIEW  # a behaviour may be missing among those that were looked at
            return False
        if (found.outside or found.cut) and not found.broken:
            found.stopped = Why.CONSTRAINT
        return True

    def afterwards(self, claim: Claim) -> None:
        """POSTCONDITION: mostly whether the search has come far enough. If not, a state that is
        farthest says where it ended."""
        found = self.found
        figures = {"diameter": len(found.levels), "distinct": len(found.states), "queue": 0}
        REGISTERS.update(figures)
        REGISTERS["stats"] = Function(figures)
        if self.machine.value(claim.formula, claim.scope) is not True:
            path = found.path(len(found.states) - 1)
            found.broken.append(Broken(Kind.REACHABLE, claim, path))

    def fair(self) -> list[Formula]:
        """The fairness of the specification, as it stands."""
        return [
            (s.Fair(f.strong, f.subscript, f.action, at=f.action.at), f.scope)
            for f in self.model.fairness
        ]

    # ----------------------------------------------------------------------------- answers
    def judged(self, *, long_run: bool) -> Answer:
        evidence, found = self.evidence(long_run=long_run), self.found
        traces, violations = {}, []
        for broken in found.broken:
            name = "deadlock" if broken.claim is None else broken.claim.name
            trace = trace_of(self.machine, broken.path, broken.loop)
            traces[name] = trace
            violations.append(
                Violation(broken.kind, name, self.counterexample(broken, name, trace))
            )
        if violations and all(v.kind is Kind.DEADLOCK for v in violations):
            return Answer(Deadlocked(evidence, violations[0]), traces)
        if violations:
            return Answer(Violated(evidence, tuple(violations)), traces)
        if found.stopped is not None:
            return Answer(Unknown(evidence, found.stopped), traces)
        if not found.states:
            return Answer(Unknown(evidence, Why.NOTHING), traces)
        return Answer(Holds(evidence), traces)

    def counterexample(self, broken: Broken, name: str, trace: Trace) -> Counterexample:
        claim = broken.claim
        place = None if claim is None else str(claim.at)
        steps = tuple(ShownStep(step.call, {}, step.state) for step in trace.steps)
        behaviour = Behaviour(trace.initial, steps, trace.loop)
        return Counterexample(ShownClaim(broken.kind, name, place=place), behaviour)

    def evidence(self, *, long_run: bool = False) -> Evidence:
        found, model = self.found, self.model
        root = model.root
        walks = self.walks
        return Evidence(
            model=root.module.name,
            protocol=root.module.name,
            bounds=Bounds(
                sizes=(),
                constants=tuple(
                    (c.name, text)
                    for c in root.constants.values()
                    if (text := self.shown(c)) != c.name  # a model value of that name says no more
                )
                + (("SYMMETRY", "trusted"),) * bool(self.doubt and self.trusting),
                constraints=tuple(c.name for c in (*model.constraints, *model.action_constraints)),
            ),
            engine=found.engine,
            search="breadth first" if walks is None else "random walks",
            seed=None if walks is None else walks.seed,
            walks=0 if walks is None or found.walk is None else found.walk - walks.first + 1,
            found_by_walk=found.walk if found.broken else None,
            states=found.met or len(found.states),
            cross_checked=found.cross_checked,
            not_cross_checked=tuple(
                dict.fromkeys(chain(found.not_cross_checked, *self.not_cross_checked))
            ),
            transitions=found.transitions,
            depth=(len(found.levels) or None) if walks is None else None,
            initial=found.initial,
            outside=found.outside,
            seconds=found.seconds,
            complete=found.stopped is None and not self.halted,
            levels=tuple(found.levels),
            properties=self.judged_claims(long_run=long_run),
            unjudged=() if long_run else tuple(c.name for c in self.claimed),
            actions=tuple(
                ActionCoverage(label.name, taken, enabled, new)
                for label, taken, enabled, new in zip(
                    found.labels, found.taken, found.enabled, found.discovered, strict=True
                )
            ),
            versions=versions(),
        )

    def shown(self, constant: Constant) -> str:
        """The value of a constant, if it is short."""
        if constant.arity:
            return "as configured"
        try:
            with hastily():
                text = show(self.machine.value(s.Apply(constant.name), self.model.root.scope))
        except Outgrown:
            return "as configured"
        except TlaError:
            return "without a value"
        return text if len(text) <= LONGEST else f"{text[: LONGEST - 3]}..."

    def judged_claims(self, *, long_run: bool) -> tuple[Property, ...]:
        """What was checked, by kind."""
        said = [Property(Kind.INVARIANT, c.name) for c in self.model.invariants]
        for claim in self.model.properties:
            parts = self.parts[claim.name]
            if parts.invariants:
                said.append(Property(Kind.INVARIANT, claim.name))
            if parts.steps:
                said.append(Property(Kind.STEP_INVARIANT, claim.name))
            if parts.long_run and long_run:
                said.append(Property(Kind.LIVENESS, claim.name))
        if self.model.postcondition is not None:
            said.append(Property(Kind.REACHABLE, self.model.postcondition.name))
        if self.deadlock and self.model.next is not None:
            said.append(Property(Kind.DEADLOCK, "no deadlock"))
        return tuple(said)
