"""Alias analysis for Python's mutable ``set``, which a set display or comprehension creates.

The IR has values only, and reads ``x |= y`` as ``x = x | y``. That is what Python does unless ``x``
is a ``set`` that another local, or a running loop, also refers to.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from itertools import pairwise

from .dispatch import is_mutable_set
from .error_recovery import nested_blocks
from .scope import Scope

__all__ = ["find_live_alias", "record_set_locals"]


def record_set_locals(block: ast.stmt, scope: Scope) -> None:
    """Record every local that a statement may bind to a set, in any iteration of a loop."""
    bindings = list(_find_bindings(block))
    while new := {x for x, value in bindings if is_mutable_set(value, scope)} - scope.names.sets:
        scope.names.sets |= new


def find_live_alias(function: ast.AST, update: ast.AugAssign, scope: Scope) -> str | None:
    """Find another local, or a loop, that may refer to the set which ``update`` mutates and that
    may read it afterwards. Return None if there is none."""
    if not isinstance(update.target, ast.Name) or not is_mutable_set(update.target, scope):
        return None
    loops = [
        x
        for x in ast.walk(function)
        if isinstance(x, ast.For | ast.While) and update in ast.walk(x)
    ]
    region: ast.stmt = loops[0] if loops else update  # the outermost loop
    copies = [
        {name, *_names_of_object(value)}
        for name, value in _find_bindings(function)
        if _start_position(value) < _end_position(region)
    ]
    group = {update.target.id}
    while more := {name for pair in copies if pair & group for name in pair} - group:
        group |= more
    for loop in loops:
        is_iterated = isinstance(loop, ast.For) and group & _names_of_object(loop.iter)
        if is_iterated and not _leaves_after(loop, update, is_innermost=loop is loops[-1]):
            return "the loop"
    others = (group - {update.target.id}) & scope.names.sets
    read = [x for x in ast.walk(function) if isinstance(x, ast.Name) and x.id in others]
    updated = [x.target for x in ast.walk(function) if isinstance(x, ast.AugAssign)]
    after = _start_position(region) if loops else _end_position(region)
    for x in read:
        if _start_position(x) >= after and (isinstance(x.ctx, ast.Load) or x in updated):
            return x.id
    return None


def _names_of_object(value: ast.expr) -> set[str]:
    """Return the names whose object an expression may evaluate to."""
    match value:
        case ast.Name(name):
            return {name}
        case ast.NamedExpr(target, inner):
            return {target.id} | _names_of_object(inner)
        case ast.IfExp(_, body, orelse):
            return _names_of_object(body) | _names_of_object(orelse)
        case _:
            return set()


def _leaves_after(loop: ast.stmt, update: ast.stmt, *, is_innermost: bool) -> bool:
    """Return whether the statement after ``update`` ends the loop."""
    jumps = (ast.Return, ast.Break) if is_innermost else (ast.Return,)
    blocks = (x for s in ast.walk(loop) if isinstance(s, ast.stmt) for x in nested_blocks(s))
    return any(a is update and isinstance(b, jumps) for x in blocks for a, b in pairwise(x))


def _find_bindings(root: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    """Yield each local that an assignment or capture pattern binds to a whole expression."""
    for node in ast.walk(root):
        match node:
            case (
                ast.Assign(targets=[ast.Name(id=name)], value=value)
                | ast.NamedExpr(target=ast.Name(id=name), value=value)
                | ast.AnnAssign(target=ast.Name(id=name), value=ast.expr() as value)
            ):
                yield name, value
            case ast.Match(subject=value, cases=cases):
                for pattern in (case.pattern for case in cases):
                    inner: ast.pattern | None = pattern
                    while isinstance(inner, ast.MatchAs) and inner.name is not None:
                        yield inner.name, value
                        inner = inner.pattern
            case _:
                pass


def _start_position(node: ast.expr | ast.stmt) -> tuple[int, int]:
    return node.lineno, node.col_offset


def _end_position(node: ast.stmt) -> tuple[int, int]:
    return node.end_lineno or node.lineno, node.end_col_offset or 0
