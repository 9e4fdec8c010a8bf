"""The reasons to check translated node code as plain Python, which defines its meaning."""

from __future__ import annotations

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import Span, SpecError
from ...spec.lang.model import Model
from ..frontend.read import find_cross_step_aliases

__all__ = ["LARGE_INT", "LONG_HISTORY", "RECORDED_COUNT", "PreferPython", "find_shared_object"]


class PreferPython(SpecError):
    """Not a refusal: ``message`` is the note of the report."""

    def __init__(self, why: str, span: Span | None = None) -> None:
        super().__init__(Diagnostic.EXPRESSION.code, f"run as plain Python, {why}", "", span)


LONG_HISTORY = PreferPython("which decides long histories sooner")
LARGE_INT = PreferPython("since an int is too large for native code")
RECORDED_COUNT = PreferPython(
    "whose states the model has counted; they keep the order of each dict"
)


def find_shared_object(model: Model) -> PreferPython | None:
    """Return a reason if two fields of a node may share an object that a later step changes. In
    translated code, each field would have its own copy."""
    for x in find_cross_step_aliases(model, ()):
        return PreferPython(
            f"since line {x.stored.line} may share a {x.shown} between fields", x.stored
        )
    return None
