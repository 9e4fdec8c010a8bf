"""The one loop that gives drafts of a proof to the prover.

A *source of lemmas* is a generator. It yields a :class:`Draft`, and gets the prover's result back
if that does not finish the proof. When it has no further draft, it returns its stage's outcome.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import closing
from functools import wraps
from typing import NamedTuple, TypeAlias, TypeVar

from ...answers.verdict import ExitCode
from ...induction.inference.proof_source import ProofSource
from ...induction.solving.cache import CachedProof
from ...induction.solving.prover import ProverSettings
from ..plans.stage import Outcome, Turn
from .inference_result import InferenceResult
from .proof_subject import ProofSubject
from .prove import ProofResult

__all__ = ["Draft", "Drafts", "source_of_lemmas"]

T = TypeVar("T")


class Draft(NamedTuple):
    """Lemmas for the prover. ``selection``, ``is_refuted`` and ``closed`` are as for
    :func:`.prove.prove`."""

    source: ProofSource
    settings: ProverSettings
    selection: Sequence[str] = ()
    is_refuted: Callable[[Sequence[str]], bool] | None = None
    closed: Mapping[str, CachedProof] | None = None
    is_shortcut: bool = False
    """Whether a later draft says more, so that this one counts only if it holds without vacuity."""
    finish: Callable[[InferenceResult], InferenceResult] = lambda made: made
    """Adds what the source has to report, if this draft is the answer."""


Drafts: TypeAlias = Generator[Draft, ProofResult, T]
"""A source of lemmas, or a part of one, that returns a ``T``."""


def source_of_lemmas(
    source: Callable[[ProofSubject, Turn], Drafts[Outcome]],
) -> Callable[[ProofSubject, Turn], Outcome]:
    """Make a stage of a source. An error of the prover is raised where the draft was yielded."""

    @wraps(source)
    def run(subject: ProofSubject, turn: Turn) -> Outcome:
        with closing(source(subject, turn)) as drafts:
            try:
                answer = _prove_until_answer(subject, drafts)
            except StopIteration as end:
                outcome: Outcome = end.value
                return outcome
        return subject.conclude(answer)

    return run


def _prove_until_answer(subject: ProofSubject, drafts: Drafts[Outcome]) -> InferenceResult:
    """**Errors** StopIteration, with the outcome of a source that has no further draft."""
    draft = next(drafts)
    while True:
        try:
            result = _prove(subject, draft)
        except (Exception, KeyboardInterrupt) as error:
            draft = drafts.throw(error)
        else:
            if _is_answer(draft, result):
                return draft.finish(subject.build_inference_result(draft.source, result))
            draft = drafts.send(result)


def _prove(subject: ProofSubject, draft: Draft) -> ProofResult:
    """Keep an open result for the report. **Errors** TimeoutError."""
    settings = draft.settings
    result = subject.prove(
        draft.source, settings, draft.selection, is_refuted=draft.is_refuted, closed=draft.closed
    )
    if not draft.is_shortcut:
        is_open = bool(result.unproved) and not result.witnesses.broken
        subject.open_draft = (draft.source, result) if is_open else None
    if result.unproved and settings.is_late:
        raise TimeoutError
    return result


def _is_answer(draft: Draft, result: ProofResult) -> bool:
    if draft.is_shortcut:
        return result.code is ExitCode.HOLDS
    return not (draft.selection or result.unproved or result.witnesses.broken)
