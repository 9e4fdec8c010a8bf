"""The error that ends a run whose translation differs from plain Python."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...spec.lang.errors import InternalError, Span
from ..answers.value_formatting import render

__all__ = ["Disagreement"]

ADVICE = (
    "This is a bug in ballotproof, so there is no verdict. `ballotproof check --engine python` "
    "runs the specification without translating it."
)


class Disagreement(InternalError):
    """An engine and plain Python differ; exit code 70.

    ``span`` is the line of the specification concerned. ``state`` holds the fields of the state in
    which they differ, and is None when they differ on the initial states.
    """

    def __init__(self, what: str, span: Span | None, state: Mapping[str, Any] | None) -> None:
        self.span, self.state = span, state
        head = f"translation validation failed: {what}"
        lines = [head] if span is None or not span.line else [f"{span}: {head}", span.excerpt()]
        if state is not None:
            lines += ["  in the state", *(f"    {x} = {render(v)}" for x, v in state.items())]
        super().__init__("\n".join([*lines, f"  {ADVICE}"]))
