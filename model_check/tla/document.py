"""What was found of a TLA+ module as a part of the one JSON document that ``--json`` answers."""

from __future__ import annotations

from pathlib import Path

import msgspec

from ...spec.lang.errors import BallotproofError
from ..answers.document import (
    ModelAnswer,
    ViolationAnswer,
    error_of,
    violation_answer,
    violations_of,
    why_of,
    word_of,
)
from ..answers.verdict import ExitCode, Violation, code_of
from .check import Answer
from .report import itf

__all__ = ["broken_answer", "module_answer"]


def module_answer(module: Path, answer: Answer) -> ModelAnswer:
    """A module that was checked."""
    verdict = answer.verdict
    evidence = verdict.evidence
    return ModelAnswer(
        module=str(module),
        model=module.stem,
        slug=module.stem,
        protocol=evidence.protocol,
        verdict=word_of(verdict),
        exit_code=int(code_of(verdict)),
        why=why_of(verdict),
        evidence=evidence,
        violations=[_with_trace(v, module, answer) for v in violations_of(verdict)],
    )


def _with_trace(violation: Violation, module: Path, answer: Answer) -> ViolationAnswer:
    trace = answer.traces.get(violation.name)
    document = None if trace is None else msgspec.Raw(msgspec.json.encode(itf(trace, module.name)))
    return violation_answer(violation.counterexample, document)


def broken_answer(module: Path, error: BallotproofError, code: ExitCode) -> ModelAnswer:
    """A module that could not be checked."""
    return ModelAnswer(
        module=str(module),
        model=module.stem,
        slug=module.stem,
        protocol=module.stem,
        verdict="error",
        exit_code=int(code),
        error=error_of(error),
    )
