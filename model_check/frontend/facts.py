"""Flow-sensitive type narrowing of names and attributes after tests, as in mypy."""

from __future__ import annotations

import ast

from ...spec.lang.errors import SpecError
from ..ir import sorts as ir
from .coercion import NOTHING, Facts, joined, some, union_of
from .method import Method, is_record_class
from .reading import expr
from .scope import Scope, path_of

__all__ = ["facts_of", "known_if"]


def facts_of(m: Method, test: ast.expr, scope: Scope, truth: bool) -> Facts | None:
    """Return the narrowed sorts that follow if ``test`` has the value ``truth``, or None if earlier
    tests make that impossible."""
    match test:
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return facts_of(m, operand, scope, not truth)
        case ast.BoolOp(op=op, values=values):
            if isinstance(op, ast.And) == truth:
                return _of_all(m, values, scope, truth)
            return _of_first(m, values, scope, truth)
        case ast.Compare(
            left=left,
            ops=[ast.Is() | ast.IsNot() | ast.Eq() | ast.NotEq() as op],
            comparators=[ast.Constant(value=None)],
        ) if (path := path_of(left)) is not None:
            sort = _sort_of(m, left, scope)
            present = isinstance(op, ast.IsNot | ast.NotEq) == truth
            if sort is None:
                return {}
            if not isinstance(sort, ir.OptionSort):
                return {} if present else None
            if scope.narrowed.get(path) == NOTHING:
                return None if present else {}
            return {path: sort.of if present else NOTHING}
        case ast.Call(func=func, args=[value, cls_node]) if (
            m.denotes(func, scope) is isinstance and (path := path_of(value)) is not None
        ):
            cls = m.class_of(cls_node, scope)
            sort = _sort_of(m, value, scope)
            if not is_record_class(cls) or sort is None:
                return {}
            record = m.declared.annotations.record(cls, m.failing_at(cls_node))
            inner = some(sort)
            if truth:
                return {path: record} if record in ir.records_of(inner) else None
            rest = tuple(r for r in ir.records_of(inner) if r != record)
            if inner != sort:
                return {path: ir.OptionSort(union_of(rest)) if rest else NOTHING}
            return {path: union_of(rest)} if rest else None
        case _:
            return {}


def known_if(m: Method, test: ast.expr, scope: Scope) -> Facts:
    """Return the narrowed sorts that follow if ``test`` is true. If earlier tests make that
    impossible, ignore them, so that the dependent code can still be translated."""
    facts = facts_of(m, test, scope, True)
    if facts is None:
        anew = scope.fork()
        anew.narrowed.clear()
        facts = facts_of(m, test, anew, True)
    return facts or {}


def _of_all(m: Method, values: list[ast.expr], scope: Scope, truth: bool) -> Facts | None:
    """Return the narrowed sorts that follow if all ``values`` have the value ``truth``."""
    found: Facts = {}
    for value in values:
        facts = facts_of(m, value, scope, truth)
        if facts is None:
            return None
        found.update(facts)
        scope = scope.with_narrowed(facts)
    return found


def _of_first(m: Method, values: list[ast.expr], scope: Scope, truth: bool) -> Facts | None:
    """Return the narrowed sorts that follow if some operand is the first with the value
    ``truth``."""
    ways: list[Facts] = []
    before: Facts = {}
    for value in values:
        facts = facts_of(m, value, scope, truth)
        if facts is not None:
            ways.append({**before, **facts})
        other = facts_of(m, value, scope, not truth)
        if other is None:
            break
        before.update(other)
        scope = scope.with_narrowed(other)
    return joined(ways) if ways else None


def _sort_of(m: Method, node: ast.expr, scope: Scope) -> ir.Sort | None:
    """Return the sort of a name or attribute chain, or None if it is not a value."""
    if isinstance(node, ast.Name) and node.id not in scope.locals:
        return None
    try:
        return expr(m, node, scope).sort
    except SpecError:
        return None
