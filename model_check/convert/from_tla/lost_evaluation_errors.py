"""Find the evaluation errors that a translation rule loses, without knowing the rule.

TLC evaluates every operand of a *strict* operator. So each operand that may be undefined must be
translated, its text must be in the result, and the result must not put it behind another guard.
The translator checks this after every rule, and declares each exception as a restriction. What is
lazy, and what cannot fail, are allow-lists.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple, Protocol

from ...tla import syntax as s
from ...tla.evaluate.levels import LevelAnalysis, children
from ...tla.model import Formula
from ...tla.names import BuiltInOperator, DefinedOperator, LocalBinding, Scope

__all__ = [
    "PossiblyUndefinedOperand",
    "count_conditions_guarding_operand",
    "evaluates_all_operands",
    "find_operand_occurrences",
    "is_operand_replaced_by_namesake",
    "operands_always_evaluated_by_tlc",
    "untranslated_part_may_be_undefined",
]

LAZY_NODES = (
    *(s.Case, s.If, s.Let, s.Subexpression, s.SubscriptedAction),
    *(s.Choose, s.Quantified, s.SetFilter, s.SetMap),
)
LAZY_OPERATORS = {"/\\", "\\/", "=>", "ENABLED", "SelectSeq", "FoldLeft", "FoldSet"}
DECLARED_OPERATORS = {"Assert", "Print", "PrintT"}
"""Their rules declare the operands that they drop."""
TOTAL_OPERATORS = {
    *("TRUE", "FALSE", "BOOLEAN", "STRING", "Nat", "Int", "Seq", "SUBSET", "UNION", "DOMAIN"),
    *("\\cup", "\\cap", "\\", "\\X", "..", "+", "-", "-.", "*", "Cardinality", "Len", "'"),
    *("=", "#", "<", "<=", ">", ">=", "\\in", "\\notin", "\\subseteq", "~", "/\\", "\\/", "=>"),
}
"""These have a value for all operands of the right types."""


class NameResolver(Protocol):
    """What this module needs of the translator."""

    levels: LevelAnalysis

    def expand_call(self, e: s.Apply, scope: Scope) -> Formula | None: ...


class PossiblyUndefinedOperand(NamedTuple):
    """Text that may be undefined, and the number of guards before it in the enclosing text.
    ``context`` is the text of the lazy expression around it, if any."""

    text: str
    guards: int = 0
    context: str = ""


def evaluates_all_operands(t: NameResolver, e: s.Expr, scope: Scope) -> bool:
    """Whether TLC evaluates all operands. A definition is checked where its body is translated."""
    if not isinstance(e, s.Apply):
        return not isinstance(e, LAZY_NODES)
    meaning = t.levels.resolve_name(e, scope)[0]
    return isinstance(meaning, BuiltInOperator | None) and e.name not in LAZY_OPERATORS


def operands_always_evaluated_by_tlc(t: NameResolver, e: s.Expr, scope: Scope) -> Iterator[s.Expr]:
    """Yield the operands that TLC always evaluates, and that a rule may take apart or skip."""
    is_operator = isinstance(e, s.Apply) and e.name not in DECLARED_OPERATORS
    if (is_operator and evaluates_all_operands(t, e, scope)) or isinstance(
        e, s.Quantified | s.SetFilter | s.SetMap | s.FunctionLiteral | s.FunctionSet | s.RecordSet
    ):
        yield from (x for x, is_bound in children(e) if not is_bound)


def untranslated_part_may_be_undefined(
    t: NameResolver, e: s.Expr, scope: Scope, is_translated: Callable[[s.Expr], bool]
) -> bool:
    """Whether a part of an expression that was not translated may be undefined."""
    inside = scope
    match e:
        case _ if is_translated(e):
            return False
        case s.Number() | s.String() | s.Lambda() | s.Choose(s.QuantifierBound(_, None)):
            return False
        case s.Let(definitions, body):
            return untranslated_part_may_be_undefined(
                t, body, t.levels.let_scope(definitions, scope), is_translated
            )
        case s.Apply():
            meaning = t.levels.resolve_name(e, scope)[0]
            if e.name not in TOTAL_OPERATORS or not isinstance(meaning, BuiltInOperator | None):
                if found := t.expand_call(e, scope):
                    return untranslated_part_may_be_undefined(t, *found, is_translated)
                if isinstance(meaning, DefinedOperator | BuiltInOperator | None):
                    return True
        case s.Quantified() | s.SetFilter() | s.SetMap() | s.FunctionLiteral():
            bounds = (e.bound,) if isinstance(e, s.SetFilter) else e.bounds
            inside = scope.child_scope({n: LocalBinding(n) for b in bounds for n in b.names})
        case s.SetLiteral() | s.TupleLiteral() | s.RecordLiteral() | s.If():
            pass
        case s.FunctionSet() | s.RecordSet():
            pass
        case _:
            return True
    return any(
        untranslated_part_may_be_undefined(t, x, inside if is_bound else scope, is_translated)
        for x, is_bound in children(e)
    )


def find_operand_occurrences(operand: str, text: str) -> list[int]:
    """List the byte offsets at which an operand occurs, other than as part of a longer name.

    >>> find_operand_occurrences("6 // x", "6 // xs + 6 // x + 16 // x")
    [10]
    """
    start = rb"(?<![\w.])" * bool(re.match(r"\w", operand))
    end = rb"(?!\w)" * bool(re.match(r"\w", operand[-1:]))
    pattern = start + re.escape(operand.encode()) + end
    return [x.start() for x in re.finditer(pattern, text.encode())]


def is_operand_replaced_by_namesake(
    operands: Sequence[PossiblyUndefinedOperand], text: str
) -> bool:
    """Whether an operand of a strict operator may occur only as another one with the same text,
    which has other guards or other bound names."""
    return any(
        x.context
        and any(y.text == x.text and y.context != x.context for y in operands)
        and count_conditions_guarding_operand(x.text, text) != 0
        and count_conditions_guarding_operand(x.context, text) != 0
        for x in operands
    )


def count_conditions_guarding_operand(operand: str, text: str) -> int | None:
    """Count the tests and loops that can keep Python from evaluating the least guarded occurrence
    of an operand. Return None if it does not occur.

    >>> [
    ...     count_conditions_guarding_operand("q[0]", x)
    ...     for x in ("q[0] or p", "p or q[0]", "1 <= x <= q[0]", "p")
    ... ]
    [0, 1, 1, None]
    """
    places = find_operand_occurrences(operand, text)
    size, spans = len(operand.encode()), _find_conditionally_evaluated_spans(text) if places else []
    return min((sum(a <= i and i + size <= b for a, b in spans) for i in places), default=None)


@lru_cache(maxsize=16)
def _find_conditionally_evaluated_spans(text: str) -> list[tuple[int, int]]:
    """List the byte ranges of the parts that are evaluated conditionally."""
    # The placeholders of a recursive helper are its name and its additional arguments.
    plain = re.sub("\2\\d+\2", lambda x: " " * len(x[0]), text).replace("\1", "_")
    nodes = list(ast.walk(ast.parse(plain, mode="eval")))
    never_empty = [
        x.args[0] for x in nodes if isinstance(x, ast.Call) and ast.unparse(x.func) == "the"
    ]
    guarded: list[ast.expr] = []
    for node in nodes:
        match node:
            case ast.BoolOp(values=[_, *later]) | ast.Compare(comparators=[_, *later]):
                guarded += later
            case ast.IfExp():
                guarded += [node.body, node.orelse]
            case ast.GeneratorExp(item, loops) if node not in never_empty:
                guarded += [item, *(x.iter for x in loops[1:]), *(y for x in loops for y in x.ifs)]
            case _:
                pass
    return [(x.col_offset, x.end_col_offset or 0) for x in guarded]
