"""The places at which earlier translations were refused, for rewrites that are made only there."""

from __future__ import annotations

import ast
from collections.abc import Callable, Set

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span, SpecError
from ....spec.lang.source import span_in

__all__ = [
    "CHAINS",
    "EFFECTS",
    "OPERANDS",
    "RECURSION",
    "TUPLES",
    "Refusal",
    "Refusals",
    "refused_with",
]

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
CHAINS = (Diagnostic.STATEMENT,)
REPAIRED = (*CHAINS, *EFFECTS, *OPERANDS, *RECURSION, *TUPLES)
TYPE_ERRORS = (Diagnostic.EXPECTED, Diagnostic.BRANCHES_DIFFER)


class Refusals:
    """The refusals that the normal forms of one translation are to repair."""

    def __init__(self) -> None:
        self.active, self._seen = set[Refusal](), set[Refusal]()

    def update(self, errors: SpecError, file: str, lines: range) -> bool:
        """Note the errors of one method, and return whether its normal form may change. If
        respelt operands have no common type, the earlier refusal had the better advice."""
        places = ((e.code, x) for e in errors.each for x in (e.span, *e.again) if x is not None)
        own = {(code, x) for code, x in places if x.file == file and x.line in lines}
        changed = _with_code(own, REPAIRED) - self._seen
        if _with_code(own, TYPE_ERRORS):
            earlier = _with_code(self.active, OPERANDS)
            changed |= {(code, x) for code, x in earlier if x.file == file and x.line in lines}
        self._seen |= changed
        self.active ^= changed
        return bool(changed)


def _with_code(refusals: Set[Refusal], kinds: tuple[Diagnostic, ...]) -> set[Refusal]:
    return {(code, x) for code, x in refusals if code in (y.code for y in kinds)}


def refused_with(
    refusals: Set[Refusal], file: str, *kinds: Diagnostic
) -> Callable[[ast.AST], bool]:
    """Return a test of whether an expression has such a refusal."""
    spans = {x for _, x in _with_code(refusals, kinds) if x.file == file}

    def is_refused(node: ast.AST) -> bool:
        if not spans or not isinstance(node, ast.expr):
            return False
        return hasattr(node, "lineno") and span_in(file, node) in spans

    return is_refused
