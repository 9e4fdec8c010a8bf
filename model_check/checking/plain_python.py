"""The reasons to check translated node code as plain Python, which defines its meaning.

:func:`choose_fallback` is the one place that decides whether a failure of translated code starts
the check again. To add a cause, give its error a class or a field, and return a
:class:`PreferPython` for it there, whose text becomes the note of the report. Mark a run-time error
that plain Python lacks as ``is_stricter`` instead, since the sampling must recognise it too
(:mod:`ballotproof.spec.lang.leniency`).
"""

from __future__ import annotations

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import (
    BallotproofError,
    IntTooLarge,
    Span,
    SpecError,
    TooLargeForNativeCode,
)
from ...spec.lang.leniency import is_error_of_translation
from ...spec.lang.model import Model
from ..frontend.read import find_cross_step_aliases
from ..validation.disagreement import Disagreement
from .languages.base import RuntimeErrorWithTrace

__all__ = [
    "LONG_HISTORY",
    "RECORDED_COUNT",
    "PreferPython",
    "choose_fallback",
    "find_shared_object",
]


class PreferPython(SpecError):
    """Not a refusal: ``message`` is the note of the report."""

    def __init__(self, why: str, span: Span | None = None) -> None:
        super().__init__(Diagnostic.EXPRESSION.code, f"run as plain Python, {why}", "", span)


LONG_HISTORY = PreferPython("which decides long histories sooner")
RECORDED_COUNT = PreferPython(
    "whose states the model has counted; they keep the order of each dict"
)


def choose_fallback(error: BallotproofError) -> SpecError | None:
    """Return the reason to check node code again as plain Python, after its translation has failed
    with this error. Return None if plain Python would do no better."""
    match error:
        case RuntimeErrorWithTrace() if is_error_of_translation(error):
            return error
        case IntTooLarge():
            return PreferPython("since an int is too large for native code")
        case TooLargeForNativeCode():
            return PreferPython("since a value or a handler is too large for native code")
        case Disagreement():
            return PreferPython("since its translation differs from Python", error.span)
        case _:
            return None


def find_shared_object(model: Model) -> PreferPython | None:
    """Return a reason if two fields of a node may share an object that a later step changes. In
    translated code, each field would have its own copy."""
    for x in find_cross_step_aliases(model, ()):
        return PreferPython(
            f"since line {x.stored.line} may share a {x.shown} between fields", x.stored
        )
    return None
