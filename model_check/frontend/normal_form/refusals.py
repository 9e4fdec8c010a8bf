"""The places at which earlier translations were refused, for rewrites that are made only there."""

from __future__ import annotations

import ast
from collections.abc import Callable, Set

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span, SpecError
from ....spec.lang.source import span_in

__all__ = ["EFFECTS", "OPERANDS", "RECURSION", "TUPLES", "Refusal", "list_refusals", "refused_with"]

Refusal = tuple[str, Span]

EFFECTS = (
    Diagnostic.HELPER_WRITES_AND_RETURNS,
    Diagnostic.METHOD_ON_NON_FIELD,
    Diagnostic.NO_VALUE,
    Diagnostic.SET_METHOD,
    Diagnostic.WALRUS,
)
"""Those of a side effect inside an expression."""
OPERANDS = (Diagnostic.NOT_A_TRUTH_VALUE,)
RECURSION = (Diagnostic.RECURSIVE_HELPER,)
TUPLES = (Diagnostic.TUPLE_FROM_SET,)
REPAIRED = (*EFFECTS, *OPERANDS, *RECURSION, *TUPLES)


def list_refusals(errors: SpecError) -> set[Refusal]:
    codes = [x.code for x in REPAIRED]
    places = ((e.code, x) for e in errors.each for x in (e.span, *e.again))
    return {(code, x) for code, x in places if x is not None and code in codes}


def refused_with(
    refusals: Set[Refusal], file: str, *kinds: Diagnostic
) -> Callable[[ast.AST], bool]:
    """Return a test of whether an expression has such a refusal."""
    spans = {x for code, x in refusals if x.file == file and code in (y.code for y in kinds)}

    def is_refused(node: ast.AST) -> bool:
        if not spans or not isinstance(node, ast.expr):
            return False
        return hasattr(node, "lineno") and span_in(file, node) in spans

    return is_refused
