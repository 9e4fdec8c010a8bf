"""Emit conditions as statements: the guards of actions, and the results of properties.

A quantifier is normally an expression, ``all(...)`` or ``any(...)``. For a property that consists
of nested quantifiers, loops with an early return take a third less time, and most properties have
that form.
"""

from __future__ import annotations

from ...ir import nodes as n
from ...ir.sorts import BOOL
from .collections import conjuncts, emit_iterable, hoist_filters, is_emptiness_test
from .function_builder import CONTINUE, FunctionBuilder, GuardFailureCode, emit_expression
from .source_text import format_connective
from .value_expressions import push_negation

__all__ = ["emit_guard", "emit_return"]

FALSE = GuardFailureCode(("return False",), leaves=True)


def emit_guard(e: n.Expr, f: FunctionBuilder, fail: GuardFailureCode) -> None:
    """Emit code that continues if ``e`` holds, and otherwise executes ``fail``."""
    match e:
        case n.Literal(value=True):
            pass
        case n.Literal(value=False):
            for line in fail.lines:
                f.write_line(line)
        case n.And():
            _emit_conjunction_guard(conjuncts(e), f, fail)
        case _ if not (fail.leaves and _has_quantifier_loop(e)):
            f.emit_failure_unless_true(emit_expression(e, f), fail)
        case n.Not():
            _emit_negated_guard(e.of, f, fail)
        case n.Or():
            _emit_disjunction_guard(list(e.parts), f, fail)
        case n.Implies():
            _emit_disjunction_guard([n.Not(e.left, span=e.span), e.right], f, fail)
        case n.LetIn():
            f.write_line(f"{f.allocate_local_name(e.name)} = {emit_expression(e.value, f)}")
            emit_guard(e.body, f, fail)
        case n.Fold(op=n.FoldOp.ALL):
            _emit_forall_guard(e, f, fail)
        case n.Fold():
            _emit_exists_guard(e, f, fail)
        case _:
            f.emit_failure_unless_true(emit_expression(e, f), fail)


def emit_return(e: n.Expr, f: FunctionBuilder) -> None:
    """Emit ``return e``."""
    while isinstance(e, n.LetIn):
        f.write_line(f"{f.allocate_local_name(e.name)} = {emit_expression(e.value, f)}")
        e = e.body
    if e.sort == BOOL and _has_quantifier_loop(e):
        emit_guard(e, f, FALSE)
        f.write_line("return True")
    else:
        f.write_line(f"return {emit_expression(e, f)}")


def _has_quantifier_loop(e: n.Expr) -> bool:
    """Return whether a condition contains a quantifier that can be emitted as a loop."""
    match e:
        case n.Fold(op=n.FoldOp.ALL):
            return not is_emptiness_test(e)
        case n.Fold(op=n.FoldOp.ANY):
            return not is_emptiness_test(e) and len(e.generators) == 1  # ``break`` leaves one loop
        case n.And() | n.Or():
            return any(map(_has_quantifier_loop, e.parts))
        case n.Implies():
            return _has_quantifier_loop(e.left) or _has_quantifier_loop(e.right)
        case n.Not():
            return _has_quantifier_loop(e.of)
        case n.LetIn():
            return _has_quantifier_loop(e.body)
        case _:
            return False


def _emit_conjunction_guard(
    parts: list[n.Expr], f: FunctionBuilder, fail: GuardFailureCode
) -> None:
    """Emit a conjunction in order, combining adjacent parts without loops into one test."""
    simple: list[str] = []
    for p in [*parts, None]:
        if p is not None and not _has_quantifier_loop(p):
            simple.append(emit_expression(p, f))
            continue
        if simple:
            f.emit_failure_unless_true(format_connective("and", simple), fail)
            simple = []
        if p is not None:
            emit_guard(p, f, fail)


def _emit_disjunction_guard(
    parts: list[n.Expr], f: FunctionBuilder, fail: GuardFailureCode
) -> None:
    """Emit a disjunction: the last part is a guard if no earlier part holds."""
    *first, last = parts
    if not first:
        emit_guard(last, f, fail)
        return
    f.write_line(f"if (not {format_connective('or', [emit_expression(p, f) for p in first])}):")
    with f.indented():
        emit_guard(last, f, fail)


def _emit_negated_guard(e: n.Expr, f: FunctionBuilder, fail: GuardFailureCode) -> None:
    match e:
        case n.Or():
            _emit_conjunction_guard([push_negation(p) for p in e.parts], f, fail)
        case n.And():
            _emit_disjunction_guard([push_negation(p) for p in e.parts], f, fail)
        case n.Implies():
            _emit_conjunction_guard([e.left, push_negation(e.right)], f, fail)
        case n.Fold():
            emit_guard(push_negation(e), f, fail)
        case _:
            f.emit_failure_unless_true(emit_expression(n.Not(e, span=e.span), f), fail)


def _emit_forall_guard(e: n.Fold, f: FunctionBuilder, fail: GuardFailureCode) -> None:
    depth = f.depth
    with f.scope():
        _emit_loop_headers(e, f)
        start = len(f.lines)
        emit_guard(e.body, f, fail)
        if len(f.lines) == start:
            f.write_line("pass")
    f.depth = depth


def _emit_exists_guard(e: n.Fold, f: FunctionBuilder, fail: GuardFailureCode) -> None:
    """Emit a loop that breaks at the first witness; its ``else`` handles the failure."""
    depth = f.depth
    with f.scope():
        _emit_loop_headers(e, f)
        f.write_line(f"if {emit_expression(e.body, f)}:")
        f.emit_guard_failure(GuardFailureCode(("break",)))
    f.depth = depth
    f.write_line("else:")
    f.emit_guard_failure(fail)


def _emit_loop_headers(e: n.Fold, f: FunctionBuilder) -> None:
    """Emit the loop headers for the generators of a quantifier."""
    for g in hoist_filters(e.generators):
        domain = emit_iterable(g.domain, f)
        f.write_line(f"for {domain.loop_target(f.allocate_local_name(g.name))} in {domain.text}:")
        f.depth += 1
        if g.where is not None:
            emit_guard(g.where, f, CONTINUE)
