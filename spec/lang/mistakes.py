"""Diagnostics for run-time errors, including the conversion of Python exceptions.

Engines that run the IR detect the same errors without an exception. They call these functions with
the IR's spans, so that an error reads the same in every engine.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from types import FrameType
from typing import Any

from .diagnostics import Diagnostic
from .errors import Span, SpecError
from .source import innermost_frame, node_at, span_in, suggest_close_name, text_of, tree_of

__all__ = [
    "UNKNOWN",
    "NegativeBound",
    "bag_lacks",
    "divided_by_zero",
    "evaluate_in_frame",
    "explained",
    "index_outside",
    "innermost_span",
    "negative_bound",
    "none_used",
    "nothing_to_take",
]


class NegativeBound(IndexError):
    """A bound of a slice is below zero."""


# ------------------------------------------------------------------------------ for all engines
def none_used(expression: Span) -> SpecError:
    """Build error BP505: an optional expression is None where its value is needed."""
    text = text_of(expression)
    name, first = text, "test it first"
    if not text.replace(".", "").isidentifier():
        name, first = "x", f"give it a name, `x = {text}`, and test that first"
    tests = f"`{name} is not None and ...` or `{name} is None or ...`"
    advice = f"{first}: {tests}; in an action, `require({name} is not None)`"
    return Diagnostic.NONE_USED.error(expression, expression=text, advice=advice)


def index_outside(
    whole: Span, sequence: Span, position: Span, *, index: int, length: int
) -> SpecError:
    """Build error BP504: the index of ``sequence[position]``, at ``whole``, is out of range."""
    least = "" if text_of(position).isdigit() else "0 <= "
    guard = f"{least}{text_of(position)} < len({text_of(sequence)})"
    if (written := text_of(position)).startswith("-") and written[1:].isdigit():
        guard = f"len({text_of(sequence)}) >= {written[1:]}"
    error = Diagnostic.INDEX_OUT_OF_RANGE.error(whole, index=index, length=length, guard=guard)
    error.counts_from_end = -length <= index < 0
    return error


def negative_bound(position: Span, *, bound: int) -> SpecError:
    """Build error BP509: a bound of a slice is negative."""
    guard = f"0 <= {text_of(position)}"
    error = Diagnostic.NEGATIVE_BOUND.error(position, bound=bound, guard=guard)
    error.counts_from_end = True
    return error


def divided_by_zero(whole: Span, divisor: Span) -> SpecError:
    """Build error BP515: the right operand of ``//`` or ``%`` is 0."""
    return Diagnostic.DIVISION_BY_ZERO.error(whole, divisor=text_of(divisor))


def bag_lacks(call: Span | None, *, element: object) -> SpecError:
    """Build error BP506: the ``bag.remove(element)`` at ``call`` finds no such element."""
    node = node_at(call) if call is not None else None
    guard = "m in self.messages"
    match node:
        case ast.Call(func=ast.Attribute(value=bag), args=[given]):
            guard = f"{ast.unparse(given)} in {ast.unparse(bag)}"
        case _:
            pass
    return Diagnostic.BAG_REMOVE.error(call, element=element, guard=guard)


def nothing_to_take(call: Span, name: str) -> SpecError:
    """Build error BP507: ``min`` or ``max`` has no values and no default."""
    return Diagnostic.MIN_OF_EMPTY.error(call, name=name)


# ----------------------------------------------------------------------------- for plain Python
def innermost_span(error: BaseException) -> Span | None:
    """Return the span of the expression in the user's code that raised an exception."""
    found = innermost_frame(error)
    return found[1] if found is not None else None


def explained(error: Exception | SystemExit) -> SpecError:
    """Convert a Python exception to a diagnostic.

    Details that the exception lacks, such as the offending index, are found by evaluating parts of
    the failing expression again, which is safe because expressions have no side effects.
    """
    from .nodes.handler_advice import fit_to_handler  # noqa: PLC0415  # only for an error

    found = innermost_frame(error)
    if found is not None and isinstance(error, Exception):
        result = _diagnose_exception(error, *found)
        if result is not None:
            return fit_to_handler(result, error)
    message = f"{type(error).__name__}: {error}"
    result = Diagnostic.PYTHON_ERROR.error(found[1] if found else None, error=message)
    return fit_to_handler(result, error)


def _diagnose_exception(error: Exception, frame: FrameType, span: Span) -> SpecError | None:
    text = str(error)
    node = _expression_at(span)
    missing = _find_none_operand(node, frame) if node is not None else None
    match error:
        case AssertionError():
            return Diagnostic.ASSERTION_FAILS.error(span)
        case KeyError():
            if missing is not None:
                return none_used(span_in(span.file, missing))
            return Diagnostic.KEY_MISSING.error(span, key=error.args[0])
        case AttributeError() | TypeError() if "NoneType" in text and missing is not None:
            return none_used(span_in(span.file, missing))
        case AttributeError() if getattr(error.obj, "__record__", False):
            found = type(error.obj).__name__
            wrong = Diagnostic.WRONG_RECORD.error(span, found=found, name=error.name)
            known = (x for x in dir(error.obj) if not x.startswith("_"))
            guess = suggest_close_name(error.name or "", known, "did you mean `{}`? If not, ")
            return wrong.advised(f"{guess or ''}{wrong.advice}")
        case ZeroDivisionError() if isinstance(node, ast.BinOp):
            return divided_by_zero(span, span_in(span.file, node.right))
        case ValueError() if text.startswith(("min()", "max()")):
            return nothing_to_take(span, text[:3])
        case NegativeBound() if isinstance(node, ast.Subscript):
            if isinstance(node.slice, ast.Slice):
                for position in (node.slice.lower, node.slice.upper):
                    if position is not None and evaluate_in_frame(position, frame) == error.args[0]:
                        return negative_bound(span_in(span.file, position), bound=error.args[0])
        case IndexError() if isinstance(node, ast.Subscript):
            sequence, index = (
                evaluate_in_frame(node.value, frame),
                evaluate_in_frame(node.slice, frame),
            )
            if isinstance(sequence, tuple | list) and isinstance(index, int):
                return index_outside(
                    span,
                    span_in(span.file, node.value),
                    span_in(span.file, node.slice),
                    index=index,
                    length=len(sequence),
                )
    return None


def _expression_at(span: Span) -> ast.expr | None:
    """Return the expression at a span. For a chain over several lines, Python reports only the span
    of the last part."""
    exact = node_at(span)
    if exact is not None:
        return exact
    ends = [
        (found.line, found.column, node)
        for node in ast.walk(tree_of(span.file))
        if isinstance(node, ast.expr)
        and (found := span_in(span.file, node)).end_line == span.end_line
        and found.end_column == span.end_column
        and (found.line, found.column) <= (span.line, span.column)
    ]
    return max(ends, key=lambda e: e[:2])[2] if ends else None


UNKNOWN = object()


def evaluate_in_frame(node: ast.expr, frame: FrameType) -> Any:
    """Return the value of an expression in a frame, or ``UNKNOWN``."""
    try:
        if not isinstance(getattr(node, "ctx", ast.Load()), ast.Load):
            return UNKNOWN
        code = compile(ast.Expression(node), "<explained>", "eval")
        return eval(code, {**frame.f_globals, **frame.f_locals})  # the specification's own code
    except Exception:
        return UNKNOWN


def _find_none_operand(node: ast.expr, frame: FrameType) -> ast.expr | None:
    """Find the operand whose value None made an operation fail."""
    match node:
        case ast.Call(func=ast.Name("min" | "max"), args=[ast.GeneratorExp() as all_]):
            found = evaluate_in_frame(
                ast.copy_location(ast.ListComp(all_.elt, all_.generators), all_), frame
            )
            return all_.elt if isinstance(found, list) and None in found else None
        case _:
            pass
    for part in (*_operands(node), node):
        written = isinstance(part, ast.Constant | ast.Slice)
        if not written and evaluate_in_frame(part, frame) is None:
            return part
    return None


def _operands(node: ast.expr) -> Iterator[ast.expr]:
    match node:
        case ast.Attribute(value=value):
            yield value
        case ast.Subscript(value=value, slice=ast.Tuple(elts=keys)):
            yield value
            yield from keys
        case ast.Subscript(value=value, slice=key):
            yield value
            yield key
        case ast.Compare(left=left, comparators=rest):
            yield left
            yield from rest
        case ast.BinOp(left=left, right=right):
            yield left
            yield right
        case ast.UnaryOp(operand=operand):
            yield operand
        case ast.Call(func=func, args=args, keywords=keywords):
            yield from _operands(func) if isinstance(func, ast.Attribute) else ()
            yield from args
            yield from (k.value for k in keywords)
        case ast.GeneratorExp(generators=[first, *_]) | ast.SetComp(generators=[first, *_]):
            yield first.iter
        case _:
            pass
