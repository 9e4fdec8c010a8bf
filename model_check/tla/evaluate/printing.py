"""``Print`` and ``PrintT`` in formulas that are evaluated once: ASSUME and POSTCONDITION.

In the search they are silent, pure functions, whose calls may be folded, cached or repeated. Here a
formula is compiled with levels in which they have an effect, so that only a call that is reached
prints.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from .. import syntax as s
from ..errors import EvaluationError
from ..names import BuiltInOperator, DefinedOperator, Meaning, Scope
from .expressions import ExpressionCompiler
from .levels import DRAWN, LOCAL, LevelAnalysis
from .registers import CounterUnavailable
from .string_conversion import evaluate_for_display, to_string
from .values import Value, show

__all__ = ["enable_print_operators"]

PRINTS = 512
"""The level flag of an expression that may print."""


class _PrintTrackingLevelAnalysis(LevelAnalysis):
    def __init__(self, silent: LevelAnalysis) -> None:
        super().__init__(silent.root)
        self.silent = silent

    def level_of_resolved_name(self, meaning: Meaning) -> int:
        match meaning:
            case BuiltInOperator("Print" | "PrintT"):
                return LOCAL | PRINTS
            case _:
                return super().level_of_resolved_name(meaning)

    def definition_level(self, defined: DefinedOperator) -> int:
        level = super().definition_level(defined)
        body = defined.definition.body
        if level & PRINTS and not isinstance(body, s.Instance):
            is_constant = not self.silent.definition_level(defined)
            if is_constant and self.silent.level_of(body, defined.scope) & DRAWN:
                return 0  # a random constant is drawn once, and the search must see the same value
        return level


@contextmanager
def enable_print_operators(x: ExpressionCompiler, e: s.Expr, scope: Scope) -> Iterator[bool]:
    """Let a formula that is compiled and evaluated in this context print on standard error. Yields
    whether it may print."""
    levels = _PrintTrackingLevelAnalysis(x.levels)
    if not x.root.facts.used & {"Print", "PrintT"} or not levels.level_of(e, scope) & PRINTS:
        yield False
        return
    lines: list[str] = []

    def record(shown: Value, result: Value = True) -> Value:
        lines.append(_format_line(shown))
        return result

    silent = x.levels, x.functions
    x.kept.append(levels)
    x.levels, x.functions, x.print_value = levels, {}, record
    try:
        yield True
    except CounterUnavailable:
        lines.clear()  # the formula is evaluated again after a search that keeps the counter
        raise
    finally:
        (x.levels, x.functions), x.print_value = silent, None
        sys.stderr.writelines(lines)


def _format_line(value: Value) -> str:
    text = None
    with suppress(EvaluationError):
        text = evaluate_for_display(lambda: to_string(value))
    escaped = (c if c.isprintable() else ascii(c)[1:-1] for c in text or show(value))
    return "".join(escaped) + "\n"
