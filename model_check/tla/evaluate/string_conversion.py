"""``ToString``, where TLC's text is certain.

TLC prints a value as it happens to store it: ``0..2`` or ``{0, 1, 2}``, and the fields of a record
as they were written until something sorts them. Where the argument does not show which, the call
is refused, unless its result is only displayed.

**Source** the ``toString`` methods of ``tlc2.value.impl``, in tlaplus/tlaplus.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextvars import ContextVar
from enum import Enum, auto
from typing import TypeVar

from ..errors import EvaluationError
from .tlc_order import in_tlc_order
from .values import Function, LazyFunction, Value, show

__all__ = ["Layout", "ValueSyntaxForm", "evaluate_for_display", "to_string"]

T = TypeVar("T")
IS_DISPLAYED = ContextVar("is_displayed", default=False)
FIELD = re.compile(r"(?![WS]F_.)\w*[^\W\d_]\w*")
ESCAPES = str.maketrans({"\t": "\\t", "\n": "\\n", "\f": "\\f", "\r": "\\r"})


class ValueSyntaxForm(Enum):
    """What made a value: ``a..b``, braces, a variable or a constant, or anything else."""

    INTERVAL = auto()
    BRACES = auto()
    STORED = auto()
    UNKNOWN = auto()


Layout = ValueSyntaxForm | dict[Value, "Layout"]
"""For a record or a tuple that is written out, the layout of each part in the written order."""


def evaluate_for_display(evaluate: Callable[[], T]) -> T:
    """Evaluate an expression whose value is only shown, so that any form of a text will do."""
    before = IS_DISPLAYED.set(True)
    try:
        return evaluate()
    finally:
        IS_DISPLAYED.reset(before)


def to_string(value: Value, layout: Layout = ValueSyntaxForm.UNKNOWN) -> str:
    """Evaluate ``ToString(value)``. **Errors** EvaluationError.

    >>> to_string(
    ...     (frozenset({0, 1}), frozenset({0, 1})),
    ...     {1: ValueSyntaxForm.INTERVAL, 2: ValueSyntaxForm.BRACES},
    ... )
    '<<0..1, {0, 1}>>'
    """

    def format_part(key: Value, part: Value) -> str:
        if isinstance(layout, dict):
            return to_string(part, layout[key])
        return to_string(
            part, layout if layout is ValueSyntaxForm.STORED else ValueSyntaxForm.UNKNOWN
        )

    match value:
        case LazyFunction():
            return to_string(value.force())
        case tuple():
            return "<<" + ", ".join(format_part(*item) for item in enumerate(value, 1)) + ">>"
        case Function() if all(isinstance(k, str) and FIELD.fullmatch(k) for k in value):
            if len(value) > 1 and layout is ValueSyntaxForm.UNKNOWN:
                _reject_ambiguous_to_string(value, "may sort its fields or not")
            names = layout if isinstance(layout, dict) else in_tlc_order(value)
            return "[" + ", ".join(f"{k} |-> {format_part(k, value[k])}" for k in names) + "]"
        case Function():
            if len(value) > 1 and layout is ValueSyntaxForm.UNKNOWN:
                _reject_ambiguous_to_string(value, "may sort its domain or not")
            entries = (
                f"{format_part(k, k)} :> {format_part(k, value[k])}" for k in in_tlc_order(value)
            )
            return "(" + " @@ ".join(entries) + ")"
        case frozenset() if value and layout is ValueSyntaxForm.INTERVAL:
            return f"{min(value)}..{max(value)}"
        case frozenset():
            if layout is not ValueSyntaxForm.BRACES and _is_interval(value):
                _reject_ambiguous_to_string(value, f"may write {min(value)}..{max(value)}")
            return "{" + ", ".join(format_part(x, x) for x in in_tlc_order(value)) + "}"
        case _ if hasattr(value, "finite") and repr(value) not in ("Nat", "Int", "STRING"):
            _reject_ambiguous_to_string(value, "may list its elements or not")
        case _:
            pass
    return show(value).translate(ESCAPES)


def _is_interval(s: frozenset[Value]) -> bool:
    return set(map(type, s)) == {int} and max(s) - min(s) == len(s) - 1


def _reject_ambiguous_to_string(value: Value, choice: str) -> None:
    if not IS_DISPLAYED.get():
        raise EvaluationError(
            f"the text of ToString({show(value)}) is not certain: TLC {choice}",
            "apply ToString to the parts of the value, or use it only in Print, Assert and ALIAS",
        )
