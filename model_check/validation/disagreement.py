"""The error that ends a run whose translation differs from plain Python."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import InternalError, Span, SpecError
from ...spec.lang.nodes.description import is_in_cluster_model
from ...spec.lang.source import class_span
from ..answers.value_formatting import render

__all__ = ["Disagreement"]

ADVICE = (
    "This is a bug in ballotproof, so there is no verdict. `ballotproof check --engine python` "
    "runs the specification without translating it."
)


class Disagreement(InternalError):
    """An engine and plain Python differ; exit code 70.

    ``span`` is the line of the specification concerned. ``state`` holds the fields of the state in
    which they differ, and is None when they differ on the initial states. ``branch`` is the test
    for which that state was chosen, if any.
    """

    def __init__(self, what: str, span: Span | None, state: Mapping[str, Any] | None) -> None:
        self.what, self.span, self.state = what, span, state
        self.branch: Span | None = None
        head = f"translation validation failed: {what}"
        lines = [head] if span is None or not span.line else [f"{span}: {head}", span.excerpt()]
        if state is not None:
            lines += ["  in the state", *(f"    {x} = {render(v)}" for x, v in state.items())]
        super().__init__("\n".join([*lines, f"  {ADVICE}"]))

    def as_refusal(self, node_class: type[Any]) -> SpecError:
        """Return the error that refuses a proof of node code, at a line of the nodes."""
        own = (x for x in (self.branch, self.span) if x and x.line and not is_in_cluster_model(x))
        message = "the prover cannot read this code, since its formulas differ from plain Python"
        advice = (
            "write the code around this line in another way, and please report it; "
            f"`ballotproof check` runs it as Python. The difference: {self.what}"
        )
        return SpecError(
            Diagnostic.EXPRESSION.code, message, advice, next(own, class_span(node_class))
        )
