"""What comes of looking at one model: its assumptions, then what a search has found as a verdict.

Whoever searches, by whatever engine, hands over what was found; here it gets its words, its
evidence and its behaviour.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, cast

from ..spec.lang.diagnostics import Diagnostic
from ..spec.lang.errors import InternalError, SpecError
from ..spec.lang.model import Model, laws_of
from ..spec.lang.network import BagNetwork
from ..spec.lang.protocol import methods_of
from ..spec.lang.source import class_span, span_of
from ..spec.lang.stack import with_deep_stack
from ..spec.lang.values import Universe
from .answers.bounds import Bounds, bounds_of
from .answers.counterexample import Behaviour, Claim, Counterexample, behaviour_of
from .answers.evidence import versions
from .answers.explanation import claim_of, first_sentences
from .answers.rendering import render, render_call
from .answers.verdict import (
    ActionCoverage,
    AssumptionFalse,
    DeadAction,
    Deadlocked,
    Evidence,
    Holds,
    Property,
    Unknown,
    Verdict,
    Violated,
    Violation,
)
from .engine import Engine, system_of, universe_of
from .explore.claims import Claims, Kind
from .explore.search import Exploration, Finding, MistakeFound, Path, Report, Walks, Why
from .explore.system import Form, LongRun, NoEffect, State, System
from .frontend.unused import unused

if TYPE_CHECKING:
    from ..spec.lang.execute import Snapshot
    from .coverage import Coverage
    from .explore.fairness import Account

__all__ = ["Examination", "Mistake", "Walks", "versions"]

STATES_FOR_GUARDS = 20_000
STATES_FOR_GUARDS_IN_HASTE = 2_000
"""Over how many states, evenly spread, the guards of a dead action are counted at most; fewer when
a limit has ended the search."""


class Mistake(SpecError):
    """A mistake that the specification makes at run time, with the behaviour that leads to it."""

    def __init__(self, error: SpecError, behaviour: Behaviour | None) -> None:
        super().__init__(error.code, error.message, error.advice, error.span)
        self.behaviour = behaviour

    def __str__(self) -> str:
        if self.behaviour is None:
            return super().__str__()
        return "\n".join([super().__str__(), "", "in the state reached by", *self.behaviour.text()])


class Examination:
    """One model under one engine and search."""

    def __init__(
        self, model: Model, engine: Engine, search: str, walks: Walks | None = None
    ) -> None:
        self.model = model
        self.engine = engine
        self.engines = engine.value  # those that have done the work
        self.note = ""
        if engine is Engine.AUTO:
            self.engines = Engine.INTERPRET.value
        self.search = search
        self.walks = walks
        self.permutations: int | None = None
        self.covers = False  # whether to tell which lines were reached
        self.cross_checked = 0
        self._coverage: Coverage | None = None
        self.universe: Universe = universe_of(model)
        laws = laws_of(model.protocol, self.universe)
        self.growing: tuple[str, ...] | None = None  # nobody has looked yet
        self.false = [name for name, true in laws.items() if not true]
        self.bounds: Bounds = bounds_of(model, self.universe, () if model.assume else self.false)

    def verdict(
        self, explore: Callable[[System, Claims], Exploration], *, shortest: bool
    ) -> Verdict:
        if self.false and self.model.assume:
            name = self.false[0]
            method = methods_of(self.model.protocol, "assumption").get(name)
            doc = first_sentences(method) if method is not None else LAW_OF_QUORUMS
            return AssumptionFalse(self.evidence(), name, doc)
        system = system_of(self.model, self.engine)
        claims = Claims(system, self.model.properties, deadlock=self.model.deadlock)
        try:
            found = with_deep_stack(explore, system, claims)
        except MistakeFound as mistake:
            behaviour = None if mistake.path is None else behaviour_of(system, mistake.path)
            raise Mistake(mistake.error, behaviour) from mistake
        if found.expanded and not found.halted and found.stopped not in ABORTED:
            with_deep_stack(self.cross_check, system, claims, found)
        evidence = self.evidence(system, claims, found)
        if found.findings:
            findings = found.findings
            if not shortest:
                from .explore.shorten import shorten  # noqa: PLC0415  # seldom needed

                findings = [shorten(system, f, deadlock=self.model.deadlock) for f in findings]
            violations = tuple(self.violation(system, f) for f in findings)
            if all(v.kind is Kind.DEADLOCK for v in violations):
                return Deadlocked(evidence, violations[0])
            return Violated(evidence, violations)
        if found.stopped is not None:
            return Unknown(evidence, found.stopped)
        return Holds(evidence)

    def cross_check(self, system: System, claims: Claims, found: Exploration) -> None:
        """Compare states of the run with plain Python, unless that was the engine.
        **Errors** InternalError when they disagree."""
        if self.engine is Engine.PYTHON:
            return
        from .backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for
        from .validation.search import validate_search  # noqa: PLC0415  # likewise

        assert isinstance(system, Interpreter)
        coverage = self.coverage(system, found)
        witnesses = {} if coverage is None else coverage.witnesses
        symmetry = None if self.permutations is None else system.symmetry()
        self.cross_checked = validate_search(system, claims, found, witnesses, symmetry)

    def coverage(self, system: System, found: Exploration) -> Coverage | None:
        """The lines that the run reaches; None if the text, with its marks, nests too deeply."""
        from .coverage import coverage_of  # noqa: PLC0415  # brings the interpreter

        if self._coverage is None:
            states = spread(found.expanded, STATES_FOR_GUARDS)
            whole = self.covers and found.complete and found.states > 0
            try:
                self._coverage = coverage_of(
                    self.model, system, states, total=found.states, search=whole
                )
            except (RecursionError, SpecError) as error:
                if isinstance(error, SpecError) and error.code != Diagnostic.TOO_DEEP.code:
                    raise
        return self._coverage

    def watched(self, system: System, report: Report | None) -> Report | None:
        """The report, which says after some seconds what seems to have no bound."""
        if report is None:
            return None

        def told(so_far: Exploration) -> None:
            if self.growing is None and so_far.seconds >= LOOK_S:
                from .explore.growth import growing  # noqa: PLC0415  # seldom needed

                self.growing = growing(system)
            so_far.growing = self.growing or ()
            report(so_far)

        return told

    def grown(self, system: System, found: Exploration) -> tuple[str, ...]:
        """What seems to have no bound, if a limit has ended a search that went deep."""
        if found.stopped in (None, Why.SAMPLED) or 0 < found.depth < LOOK_DEPTH:
            return ()
        from .explore.growth import growing  # noqa: PLC0415  # seldom needed

        return growing(system) if self.growing is None else self.growing

    def reduced(self) -> str:
        """How the search makes do with fewer states."""
        if self.permutations is None:
            return ""
        digits = int(math.log10(self.permutations))
        many = f"{self.permutations:,}" if digits < 24 else f"over 10^{digits}"
        return f", one state of each orbit of {many} permutations"

    def violation(self, system: System, finding: Finding) -> Violation:
        behaviour = None
        if finding.path is not None:
            behaviour = behaviour_of(system, finding.path, finding.loop)
        claim = claim_of(self.model, self.universe, finding.kind, finding.name, behaviour)
        if finding.claim is not None:
            claim = self.of_long_run(system, finding, claim)
        if finding.kind is Kind.REFINEMENT and finding.path is not None:
            states = finding.path.states()
            images = [system.image(finding.name, state) for state in states[-2:]]
            claim = claim.with_images(*images)
        return Violation(finding.kind, finding.name, Counterexample(claim, behaviour))

    def of_long_run(self, system: System, finding: Finding, claim: Claim) -> Claim:
        """The claim with what breaks it in the long run, and why the behaviour is fair."""
        assert finding.path is not None
        assert finding.loop is not None
        assert finding.claim is not None
        chosen = system.show_choice(finding.claim)
        reasons = []
        if chosen:
            reasons.append("for " + ", ".join(f"{n} = {render(v)}" for n, v in chosen.items()))
        reasons += self.told(system, finding.claim, finding.path, finding.loop)
        from .explore.fairness import account_of, demands_of  # noqa: PLC0415  # for the long run

        accounts = account_of(system, demands_of(self.model), finding.path, finding.loop)
        if not all(account.fair for account in accounts):
            raise InternalError(f"the behaviour that breaks {finding.name} is not fair")
        self.confirm(system, finding)
        reasons += [self.kept(system, account) for account in accounts[:MOST_REASONS]]
        if len(accounts) > MOST_REASONS:
            reasons.append(f"and fair to {len(accounts) - MOST_REASONS} more")
        if finding.loop == len(finding.path.steps):
            calls = dict.fromkeys(
                render_call(t.action, system.show_arguments(t).values())
                for t in system.successors(finding.path.last)
                if t.target != finding.path.last
            )
            shown = [*calls][:MOST_CALLS]
            more = f" and {len(calls) - MOST_CALLS} more" if len(calls) > MOST_CALLS else ""
            reasons.append(
                f"no fairness asks for what is enabled: {', '.join(shown)}{more}"
                if calls
                else "nothing is enabled"
            )
        return claim.with_reasons(*reasons)

    def told(self, system: System, claim: LongRun, path: Path, loop: int) -> list[str]:
        """Where in the behaviour it shows."""
        from .explore.liveness import telling_state  # noqa: PLC0415  # for the long run

        number = telling_state(system, claim, path, loop)
        if number is None:
            return []
        where = f"after step {number}" if number else "in the initial state"
        if claim.form is Form.LEADS_TO:
            return [f"its premise is true {where}, and its conclusion never from then on"]
        again = "for ever" if loop == len(path.steps) else "again and again"
        return [f"it is false {where}, {again}"]

    def confirm(self, system: System, finding: Finding) -> None:
        """Take a behaviour that goes on for ever again in plain Python, fairness and all.
        **Errors** InternalError when Python disagrees."""
        from .answers.replay import replay  # noqa: PLC0415  # only when there is something to replay

        assert finding.path is not None
        taken = replay(self.model, behaviour_of(system, finding.path, finding.loop))
        if not taken.real or finding.name not in {b.name for b in taken.long_run}:
            raise InternalError(
                f"engines disagree: in plain Python the behaviour that breaks {finding.name} "
                f"{'does not break it' if taken.real else 'is none'}"
            )

    def kept(self, system: System, account: Account) -> str:
        """Why a behaviour is fair to one concern."""
        number, _ = account.concern
        assumed = tuple(self.model.fairness)[number]
        arguments = system.show_arguments(account.step)
        named = ", ".join(f"{name} = {render(arguments[name])}" for name in assumed.each)
        head = f"fair to {' or '.join(assumed.actions)}{' for ' * bool(named)}{named}"
        if account.taken is not None:
            return f"{head}: taken in step {account.taken}"
        if account.disabled == 0:
            return f"{head}: not enabled in the initial state"
        return f"{head}: not enabled after step {account.disabled}"

    def evidence(
        self,
        system: System | None = None,
        claims: Claims | None = None,
        found: Exploration | None = None,
    ) -> Evidence:
        protocol = self.model.protocol
        evidence = Evidence(
            model=self.model.name,
            protocol=f"{protocol.__module__}.{protocol.__qualname__}",
            bounds=self.bounds,
            engine=self.engines,
            engine_note=self.note,
            search=self.search + self.reduced(),
            permutations=self.permutations,
            seed=None if self.walks is None else self.walks.seed,
            versions=versions(),
        )
        if system is None or claims is None or found is None:
            return evidence
        counts = found.actions
        not_seen, lines = self.lines(system, found)
        dead = () if found.halted else dead_actions(system, found)
        written = methods_of(protocol, "action")
        return replace(
            evidence,
            states=found.states,
            cross_checked=self.cross_checked,
            transitions=found.transitions,
            depth=found.depth or None,
            initial=found.initial,
            outside=found.outside,
            walks=found.walks,
            at_least=found.at_least,
            outside_at_least=found.outside_at_least,
            found_by_walk=(
                self.walks.first + found.walks
                if self.walks is not None and found.halted and found.again
                else None
            ),
            seconds=found.seconds,
            memory_bytes=found.memory_bytes,
            disk_bytes=found.disk_bytes,
            fingerprint=found.fingerprint,
            checkpoint=found.checkpoint,
            stopped_by=found.stopped_by,
            complete=found.complete,
            levels=tuple(found.levels),
            properties=properties_of(claims, long_run=found.long_run),
            actions=tuple(
                ActionCoverage(name, c.transitions, c.enabled_in, c.discovered)
                for name, c in counts.items()
            ),
            dead=tuple(a for a in dead if a.name in written),
            vacuous=() if found.halted else found.vacuous,
            unreached=() if found.halted else found.unreached,
            unjudged=() if found.long_run else claims.liveness,
            not_seen=not_seen,
            warnings=(
                *unused(self.model),
                *lines,
                *self.cut_off(found),
                *self.blind_spots(system, claims, found),
                *(self.impossible(a) for a in dead if found.complete and a.name not in written),
            ),
            cut_off=any(self.cut_off(found)),
            growing=self.grown(system, found),
        )

    def cut_off(self, found: Exploration) -> Iterator[NoEffect]:
        """Constraints that leave nothing but the initial states, from which steps do lead away."""
        if found.complete and found.outside and found.states == found.initial:
            for name, method in methods_of(self.model.protocol, "constraint").items():
                said = f"{name} cuts off every step: only initial states were explored"
                yield NoEffect(
                    said, span_of(method), "widen it, or the claims say nothing of steps"
                )

    def blind_spots(self, system: System, claims: Claims, found: Exploration) -> list[NoEffect]:
        """Where "holds" covers less than it seems to; looked for along with unreached lines."""
        if not self.covers or not found.complete or found.findings or not found.states:
            return []
        from .backends.interpret import Interpreter  # noqa: PLC0415  # only when it is asked for
        from .blind_spots import find_blind_spots  # noqa: PLC0415  # likewise

        if not isinstance(system, Interpreter):  # plain Python, whose states are snapshots
            system = system_of(self.model, Engine.INTERPRET)
            assert isinstance(system, Interpreter)
            states = cast("Sequence[Snapshot]", found.expanded)
            found = replace(found, expanded=[system.encode(state) for state in states])
        return list(find_blind_spots(system, claims, found))

    def impossible(self, fault: DeadAction) -> NoEffect:
        """A fault that the model allows and that never happens."""
        network, at = self.model.network, self.model.at("network")
        small = isinstance(network, BagNetwork) and network.capacity == 1
        if small and fault.name.startswith("duplicate"):
            said = "no message is repeated: the network holds 1 at most"
            return NoEffect(said, at, "let it hold 2")
        return NoEffect(f"{fault.name} never happens", at)

    def lines(self, system: System, found: Exploration) -> tuple[int, list[NoEffect]]:
        """The lines of the protocol that are never reached; or how many were not, where not every
        state was looked at."""
        if not self.covers or not found.complete or found.halted or not found.states:
            return 0, []
        from .coverage import never_reached, own_places  # noqa: PLC0415  # brings the interpreter

        coverage = self.coverage(system, found)
        if coverage is None:
            said = "the text nests too deeply to tell which lines are reached"
            return 0, [NoEffect(said, class_span(self.model.protocol))]
        if coverage.whole:
            return 0, never_reached(self.model, coverage)
        return len(own_places(self.model, coverage)), []


ABORTED = (Why.INTERRUPTED, Why.MEMORY, Why.DISK, Why.WORKERS)
"""After these a run reports at once: its verdict is unknown, and resources are short."""

LOOK_S = 3.0
"""After so many seconds a search looks for what has no bound."""

LOOK_DEPTH = 20
"""One that a limit has ended looks for it from this depth on."""

MOST_REASONS = 12
"""To so many assumptions, a behaviour is said to be fair one by one."""

MOST_CALLS = 4
"""So many steps are named of those that a behaviour need not take."""

LAW_OF_QUORUMS = "Any two quorums have a node in common."


def properties_of(claims: Claims, *, long_run: bool) -> tuple[Property, ...]:
    """What was checked, in the order of the specification within each kind; claims about the long
    run only if they were judged."""
    kinds = {
        Kind.INVARIANT: claims.invariants,
        Kind.STEP_INVARIANT: claims.step_invariants,
        Kind.REACHABLE: claims.reachables,
        Kind.REFINEMENT: claims.refinements,
        Kind.LIVENESS: claims.liveness if long_run else (),
        Kind.DEADLOCK: ("no deadlock",) if claims.deadlock else (),
    }
    return tuple(Property(kind, name) for kind, names in kinds.items() for name in names)


def dead_actions(system: System, found: Exploration) -> tuple[DeadAction, ...]:
    """The actions that were enabled in no expanded state, with how far their guards got."""
    if found.stopped in ABORTED:
        return tuple(DeadAction(n, 0, ()) for n, c in found.actions.items() if not c.enabled_in)
    most = STATES_FOR_GUARDS if found.complete else STATES_FOR_GUARDS_IN_HASTE
    states = spread(found.expanded, most)
    return tuple(
        DeadAction(name, len(states), tuple(system.explain_disabled(name, states)))
        for name, count in found.actions.items()
        if not count.enabled_in
    )


def spread(states: Sequence[State], most: int) -> Sequence[State]:
    """At most so many of the states, evenly spread over the order in which they were found.

    >>> list(spread(range(10), 4))
    [0, 3, 6, 9]
    """
    return states[:: max(1, -(-len(states) // most))]
