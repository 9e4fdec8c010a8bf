"""The answer to a check: Holds | Violated | Deadlocked | AssumptionFalse | Unknown, with evidence.

A violated property is not an error of the program, and neither is a search that met a limit: both
are verdicts, and each has its exit code.

A verdict is the expectation of a model that it meets, with its evidence: ``Holds`` and ``Violated``
of the language are true of it by ``isinstance``, and have its figures.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from copy import copy
from dataclasses import field
from enum import IntEnum
from typing import ClassVar, Literal, Self, assert_never

from ...spec.lang import model as expected
from ...spec.lang.classes import dataclass
from ..explore.claims import Kind
from ..explore.search import Why
from .counterexample import Counterexample
from .evidence import ActionCoverage, DeadAction, Evidence, Property
from .words import count, how_long, why_text

__all__ = [
    "ActionCoverage",
    "AssumptionFalse",
    "DeadAction",
    "Deadlocked",
    "Evidence",
    "ExitCode",
    "Holds",
    "Property",
    "Unknown",
    "Verdict",
    "Violated",
    "Violation",
    "code_of",
    "code_of_kind",
    "headline",
    "unearned",
    "violations_of",
    "word_of",
    "worst",
]


class ExitCode(IntEnum):
    """What the program ends with. The codes of TLC where TLC has one; below 10 is ours."""

    HOLDS = 0
    """Every model holds within its bounds, or yields exactly what it is expected to."""
    UNEXPECTED = 1
    """A model yields another verdict than it is expected to, or other counts, and nothing worse."""
    ASSUMPTION = 10
    """An assumption is false of the instance; nothing was checked."""
    DEADLOCK = 11
    SAFETY = 12
    """An invariant or step invariant is broken, or what must be reachable is not."""
    REFINEMENT = 13
    """A refinement is broken, or a claim about the long run."""
    LIVENESS = 13
    INCONCLUSIVE = 14
    """Nothing broken was found, but not everything was to be looked at: depth limit, sampling.
    Also when there was no state to look at."""
    VACUOUS = 15
    """Under ``--strict``: it holds, but something that is written had no effect: an action is dead,
    an invariant says nothing, a line was never reached. Also when nothing is claimed."""
    LIMIT = 20
    """Nothing broken was found before a limit of states, time or memory."""
    USAGE = 64
    """The command was asked for something that does not exist."""
    SPEC = 65
    """The specification, or a model of it, contains a mistake."""
    INTERNAL = 70
    """A mistake of ours, or two engines that disagree. Please report it."""
    INTERRUPTED = 130
    """Stopped by Ctrl-C."""


SEVERITY = (
    ExitCode.INTERNAL,
    ExitCode.SPEC,
    ExitCode.USAGE,
    ExitCode.INTERRUPTED,
    ExitCode.SAFETY,
    ExitCode.REFINEMENT,
    ExitCode.DEADLOCK,
    ExitCode.ASSUMPTION,
    ExitCode.UNEXPECTED,
    ExitCode.LIMIT,
    ExitCode.INCONCLUSIVE,
    ExitCode.VACUOUS,
    ExitCode.HOLDS,
)
"""From worst to best: with several models the worst decides. What makes the other answers
worthless comes first, then what was refuted, then what was left open."""


def worst(codes: Iterable[ExitCode]) -> ExitCode:
    """The code that decides; HOLDS of none.

    >>> worst([ExitCode.LIMIT, ExitCode.SAFETY, ExitCode.HOLDS]).name
    'SAFETY'
    """
    return min(codes, key=SEVERITY.index, default=ExitCode.HOLDS)


# ----------------------------------------------------------------------------------- verdicts
@dataclass(frozen=True, slots=True)
class Violation:
    """One broken claim, with the behaviour that breaks it, if a behaviour can show that."""

    kind: Kind
    name: str
    counterexample: Counterexample


class Judged:
    """What all verdicts have in common. One is true if everything that was claimed holds, and false
    otherwise, so that ``assert check(model)`` means what it says."""

    evidence: Evidence

    def __bool__(self) -> bool:
        return False

    def resting_on(self, evidence: Evidence) -> Self:
        """The same verdict, with other evidence of the same counts."""
        made = copy(self)
        for name, value in {**vars(self), "evidence": evidence}.items():
            object.__setattr__(made, name, value)
        return made

    def __str__(self) -> str:
        return f"{headline(self)} for {self.evidence.bounds}"  # type: ignore[arg-type]  # only verdicts inherit this


@dataclass(frozen=True, init=False)
class Holds(Judged, expected.Holds):
    """Every claim is true of every reachable state and step of the instance."""

    # Patterns begin with the evidence.
    __match_args__: ClassVar[tuple[Literal["evidence"]]] = (  # pyright: ignore[reportIncompatibleVariableOverride]
        "evidence",
    )
    evidence: Evidence = field(kw_only=True)

    def __init__(self, evidence: Evidence) -> None:
        whole = evidence.permutations is None
        seen = evidence.states if evidence.gates is None else None
        super().__init__(seen if whole else None, evidence.depth, None if whole else seen)
        object.__setattr__(self, "evidence", evidence)

    def __bool__(self) -> bool:
        return not self.evidence.claims_nothing


@dataclass(frozen=True, init=False)
class Violated(Judged, expected.Violated):
    """At least one claim is false. The first is the one found first, with a shortest behaviour if
    the search was breadth first; ``property``, ``steps`` and ``cycle`` are its."""

    # Patterns begin with the evidence.
    __match_args__: ClassVar[tuple[Literal["evidence"], Literal["violations"]]] = (  # pyright: ignore[reportIncompatibleVariableOverride]
        "evidence",
        "violations",
    )
    evidence: Evidence = field(kw_only=True)
    violations: tuple[Violation, ...] = field(kw_only=True)

    def __init__(self, evidence: Evidence, violations: tuple[Violation, ...]) -> None:
        first = violations[0]
        super().__init__(first.name, first.counterexample.steps, first.counterexample.cycle)
        object.__setattr__(self, "evidence", evidence)
        object.__setattr__(self, "violations", violations)


@dataclass(frozen=True, init=False)
class Deadlocked(Judged, expected.Deadlocks):
    """A state was reached that nothing leads out of, and that is not terminal."""

    # Patterns begin with the evidence.
    __match_args__: ClassVar[tuple[Literal["evidence"], Literal["violation"]]] = (  # pyright: ignore[reportIncompatibleVariableOverride]
        "evidence",
        "violation",
    )
    evidence: Evidence = field(kw_only=True)
    violation: Violation = field(kw_only=True)

    def __init__(self, evidence: Evidence, violation: Violation) -> None:
        super().__init__(violation.counterexample.steps)
        object.__setattr__(self, "evidence", evidence)
        object.__setattr__(self, "violation", violation)


@dataclass(frozen=True, init=False)
class AssumptionFalse(Judged, expected.AssumptionFails):
    """What the protocol assumes of every instance is false of this one; nothing was explored."""

    # Patterns begin with the evidence.
    __match_args__: ClassVar[tuple[Literal["evidence"], Literal["assumption"], Literal["doc"]]] = (  # pyright: ignore[reportIncompatibleVariableOverride]
        "evidence",
        "assumption",
        "doc",
    )
    evidence: Evidence = field(kw_only=True)
    doc: str = field(kw_only=True)

    def __init__(self, evidence: Evidence, assumption: str, doc: str = "") -> None:
        super().__init__(assumption)
        object.__setattr__(self, "evidence", evidence)
        object.__setattr__(self, "doc", doc)


@dataclass(frozen=True)
class Unknown(Judged):
    """Nothing broken was found, and the search did not see everything."""

    evidence: Evidence
    why: Why


Verdict = Holds | Violated | Deadlocked | AssumptionFalse | Unknown


def unearned(verdict: Verdict | None) -> bool:
    """Whether nothing is broken only because nothing is claimed, or no step is allowed."""
    return isinstance(verdict, Holds) and (
        verdict.evidence.claims_nothing or verdict.evidence.cut_off
    )


def headline(verdict: Verdict) -> str:
    """The verdict in a few words, without its bounds."""
    match verdict:
        case Holds(evidence):
            if evidence.claims_nothing:
                return "nothing is claimed"
            return "only initial states were explored" if evidence.cut_off else "holds"
        case Violated(_, violations):
            first = violations[0]
            more = f" (and {len(violations) - 1} more)" if len(violations) > 1 else ""
            if first.kind is Kind.REACHABLE:
                return f"{first.name} never reached{more}"
            return f"{first.name} violated in {how_long(first.counterexample)}{more}"
        case Deadlocked(_, violation):
            return f"deadlock in {count(violation.counterexample.steps, 'step')}"
        case AssumptionFalse(_, assumption):
            return f"assumption {assumption} is false"
        case Unknown(evidence, why):
            return f"unknown: {why_text(why, evidence)}"
        case _:
            assert_never(verdict)


def code_of(verdict: Verdict, *, strict: bool = False) -> ExitCode:
    """The exit code of a verdict by itself, whatever was expected."""
    match verdict:
        case Holds(evidence):
            return ExitCode.VACUOUS if strict and evidence.is_vacuous else ExitCode.HOLDS
        case Violated(_, violations):
            return worst(code_of_kind(v.kind) for v in violations)
        case Deadlocked():
            return ExitCode.DEADLOCK
        case AssumptionFalse():
            return ExitCode.ASSUMPTION
        case Unknown(_, why):
            match why:
                case Why.STATES | Why.TIME | Why.MEMORY | Why.DISK | Why.WORKERS:
                    return ExitCode.LIMIT
                case Why.DEPTH | Why.SAMPLED | Why.SOLVER | Why.CONSTRAINT | Why.VIEW | Why.NOTHING:
                    return ExitCode.INCONCLUSIVE
                case Why.INTERRUPTED:
                    return ExitCode.INTERRUPTED


def code_of_kind(kind: Kind) -> ExitCode:
    """The exit code of a broken claim."""
    match kind:
        case Kind.INVARIANT | Kind.STEP_INVARIANT | Kind.REACHABLE:
            return ExitCode.SAFETY
        case Kind.REFINEMENT | Kind.LIVENESS:
            return ExitCode.REFINEMENT
        case Kind.DEADLOCK:
            return ExitCode.DEADLOCK


def word_of(verdict: Verdict) -> str:
    """The kind of a verdict in a word or two."""
    match verdict:
        case Holds():
            return "holds"
        case Violated():
            return "violated"
        case Deadlocked():
            return "deadlock"
        case AssumptionFalse():
            return "assumption false"
        case Unknown():
            return "unknown"


def violations_of(verdict: Verdict) -> Sequence[Violation]:
    match verdict:
        case Violated(_, violations):
            return violations
        case Deadlocked(_, violation):
            return (violation,)
        case Holds() | AssumptionFalse() | Unknown():
            return ()
