"""Compare a verdict with the result that the model expects.

A known bug is a model too: it passes if it is refuted by a shortest counterexample of the expected
length. A violation counts as success only where the model expects it.
"""

from __future__ import annotations

from typing import assert_never

from ...spec.lang import model as expected
from ...spec.lang.classes import dataclass
from .verdict import (
    AssumptionFalse,
    Deadlocked,
    Evidence,
    ExitCode,
    Holds,
    Unknown,
    Verdict,
    Violated,
    exit_code_of_remarks,
    exit_code_of_verdict,
    has_spent_budget,
    warnings_of,
)

__all__ = [
    "Outcome",
    "advise_on_expectation",
    "format_expectation",
    "has_other_counts",
    "outcome_of",
]


@dataclass(frozen=True, slots=True)
class Outcome:
    """A verdict compared with the expectation.

    ``as_expected`` is None if nothing was expected, or if the verdict cannot tell: it is unknown,
    or it counts states where only a number of orbits was expected. If it is False, ``differences``
    say why.
    """

    verdict: Verdict
    expect: expected.Expectation | None
    as_expected: bool | None
    differences: tuple[str, ...]
    code: ExitCode


def outcome_of(
    verdict: Verdict,
    expect: expected.Expectation | None,
    *,
    shortest: bool = True,
    strict: bool = False,
) -> Outcome:
    """Compare a verdict with the expectation, and choose the exit code.

    ``shortest`` means that the search measures depths and finds shortest counterexamples, so that
    these figures can be compared. An unexpected violation has the exit code of that violation. A
    model that unexpectedly holds, or has other figures, has ``UNEXPECTED``.
    """
    passed = exit_code_of_remarks(warnings_of(verdict), strict=strict)
    code = exit_code_of_verdict(verdict) or passed
    if isinstance(expect, expected.NoViolationFound) and has_spent_budget(verdict):
        return Outcome(verdict, expect, True, (), passed)
    if expect is None or isinstance(verdict, Unknown):
        return Outcome(verdict, expect, None, (), code)
    same, differences = _compare_with_expectation(verdict, expect, shortest)
    if same and not differences:
        code = passed
        if _is_expected_orbit_count_unavailable(verdict, expect):
            return Outcome(verdict, expect, None, (), code)
    elif same or code in (ExitCode.HOLDS, ExitCode.VACUOUS):
        code = ExitCode.UNEXPECTED
    return Outcome(verdict, expect, same and not differences, tuple(differences), code)


def has_other_counts(expect: expected.Expectation | None, verdict: Verdict) -> bool:
    """Return whether a model holds as expected, but not with its number of states."""
    if not (isinstance(expect, expected.Holds) and isinstance(verdict, Holds)):
        return False
    return bool(_describe_state_count_mismatch(expect, verdict.evidence))


def advise_on_expectation(outcome: Outcome) -> list[str]:
    """Say what to write if a model holds, but not as its ``expect`` says."""
    if outcome.as_expected is not False or not isinstance(outcome.verdict, Holds):
        return []
    if isinstance(outcome.expect, expected.Holds):
        return ["= if you have changed the protocol on purpose, write `expect=Holds()`"]
    if isinstance(outcome.expect, expected.Violated):
        return ["= to look for that violation in larger instances too, leave out `expect`"]
    return []


def _compare_with_expectation(
    verdict: Verdict, expect: expected.Expectation, shortest: bool
) -> tuple[bool, list[str]]:
    """Return whether the verdict is of the expected kind, and a sentence for each difference."""
    other = [f"should be: {format_expectation(expect)}"]
    match expect:
        case expected.NoViolationFound():
            return (True, []) if isinstance(verdict, Holds) else (False, other)
        case expected.Holds(_, depth):
            if not isinstance(verdict, Holds):
                return False, other
            differences = _describe_state_count_mismatch(expect, verdict.evidence)
            if shortest:
                differences += _describe_mismatch("depth", depth, verdict.evidence.depth)
            return True, differences
        case expected.Violated(name, steps, cycle):
            if not isinstance(verdict, Violated):
                return False, other
            found = next((v for v in verdict.violations if v.name == name), None)
            if found is None:
                return False, other
            counterexample = found.counterexample
            if cycle is not None and counterexample.cycle is None:
                return True, [f"should be: {format_expectation(expect)}, but it has no cycle"]
            if not shortest:
                return True, []
            differences = _describe_mismatch("number of steps", steps, counterexample.steps)
            return True, differences + _describe_mismatch(
                "length of the cycle", cycle, counterexample.cycle
            )
        case expected.Deadlocks(steps):
            if not isinstance(verdict, Deadlocked):
                return False, other
            found = verdict.violation
            return True, _describe_mismatch(
                "number of steps", steps, found.counterexample.steps
            ) if shortest else []
        case expected.AssumptionFails(name):
            same = isinstance(verdict, AssumptionFalse) and verdict.assumption == name
            return same, [] if same else other
        case _:
            assert_never(expect)


def _is_expected_orbit_count_unavailable(verdict: Verdict, expect: expected.Expectation) -> bool:
    """Whether the only expected count is of orbits, and the search did not count them."""
    if not isinstance(expect, expected.Holds) or verdict.evidence.permutations is not None:
        return False
    return expect.orbits is not None and expect.states is None


def _describe_state_count_mismatch(expect: expected.Holds, evidence: Evidence) -> list[str]:
    """Describe a difference in the number of states, or of orbits if those were counted."""
    if evidence.permutations is None:
        return _describe_mismatch("number of states", expect.states, evidence.states)
    wanted = expect.states if expect.orbits is None else expect.orbits
    return _describe_mismatch("number of orbits", wanted, evidence.states)


def _describe_mismatch(what: str, wanted: int | None, found: int | None) -> list[str]:
    if wanted is None or found is None or wanted == found:
        return []
    return [f"{what} should be {wanted:,} and is {found:,}"]


def format_expectation(expect: expected.Expectation) -> str:
    """Format an expectation: ``agreement violated in 7 steps``."""

    def format_steps(count: int | None) -> str:
        return "" if count is None else f" in {count} step{'s' * (count != 1)}"

    match expect:
        case expected.NoViolationFound():
            return "no violation found"
        case expected.Holds(states, depth, orbits):
            figures = [] if states is None else [f"{states:,} states"]
            figures += [] if orbits is None else [f"{orbits:,} orbits"]
            figures += [] if depth is None else [f"depth {depth}"]
            return "holds" + (f" ({', '.join(figures)})" if figures else "")
        case expected.Violated(name, count, None):
            return f"{name} violated{format_steps(count)}"
        case expected.Violated(name, count, 0):
            return f"{name} violated{format_steps(count)} and then stuttering"
        case expected.Violated(name, count, cycle):
            return f"{name} violated{format_steps(count)} and a cycle of {cycle}"
        case expected.Deadlocks(count):
            return f"deadlock{format_steps(count)}"
        case expected.AssumptionFails(name):
            return f"assumption {name} false"
        case _:
            assert_never(expect)
