"""Alias analysis for Python's mutable ``set``, which a set display or comprehension creates.

Unless it is declared, such a set has the sort of a frozenset, so :mod:`.shared_mutation` does not
see it. The invariant is that it is only ever an operand or the value of a local. Each expression is
checked with :func:`may_be_untracked_mutable_set`, and each assignment of a local with
:func:`are_aliases_of_binding_tracked`; both accept listed forms only. Then ``x |= y`` means
``x = x | y`` unless :func:`find_live_alias` finds another local, or a running loop, that refers to
the same set.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from itertools import pairwise

from ...ir import sorts as ir
from ..diagnostics.error_recovery import nested_blocks
from ..normal_form.local_functions import Evaluating
from ..python_sorts import MutableSetSort
from ..scope import Scope

__all__ = [
    "are_aliases_of_binding_tracked",
    "find_bindings",
    "find_live_alias",
    "is_certainly_set",
    "is_mutable_set",
    "may_be_untracked_mutable_set",
    "note_local_bound_to_frozenset",
    "note_locals_bound_to_sets",
]

FROZEN = "is frozen"
"""``x.is frozen`` is in ``Scope.narrowed`` where ``x`` has a frozenset, if elsewhere it may not."""


def _operands_deciding_set_type(node: ast.expr) -> list[ast.expr]:
    """Return the operands that make an expression a ``set`` if they are one."""
    match node:
        case (
            ast.BinOp(left=source)
            | ast.NamedExpr(value=source)
            | Evaluating(value=source)
            | ast.Call(ast.Attribute(source, "union" | "intersection" | "difference"))
        ):
            return [source]
        case ast.IfExp(_, body, orelse):
            return [body, orelse]
        case _:
            return []


def is_mutable_set(node: ast.expr, scope: Scope) -> bool:
    """Return whether an expression may evaluate to a ``set`` whose type is not declared."""
    if isinstance(node, ast.Name):
        local = scope.locals.get(node.id)
        is_declared = local is not None and type(local.expr.sort) is MutableSetSort
        is_frozen = f"{node.id}.{FROZEN}" in scope.narrowed
        return node.id in scope.names.sets and not (is_declared or is_frozen)
    is_display = isinstance(node, ast.Set | ast.SetComp)
    return is_display or any(is_mutable_set(x, scope) for x in _operands_deciding_set_type(node))


def is_certainly_set(function: ast.AST, node: ast.expr) -> bool:
    """Return whether an expression of a function is a ``set``, not a frozenset, on every path."""
    pending, seen = [node], set[str]()
    for x in pending:  # the list grows during iteration
        if isinstance(x, ast.Name) and _is_loop_variable(function, x):
            return False
        if isinstance(x, ast.Set | ast.SetComp) or (isinstance(x, ast.Name) and x.id in seen):
            continue
        sources = _operands_deciding_set_type(x)
        if isinstance(x, ast.Name):
            seen.add(x.id)
            sources = [value for name, value in find_bindings(function) if name == x.id]
        if not sources:
            return False
        pending += sources
    return True


def _is_loop_variable(function: ast.AST, name: ast.Name) -> bool:
    """Return whether a loop or comprehension around a name binds it."""
    for node in ast.walk(function):
        loops = [node] if isinstance(node, ast.For) else getattr(node, "generators", [])
        targets = (x for loop in loops for x in ast.walk(loop.target) if isinstance(x, ast.Name))
        if any(x.id == name.id for x in targets) and name in ast.walk(node):
            return True
    return False


def may_be_untracked_mutable_set(node: ast.expr, scope: Scope) -> bool:
    """Return whether an expression with the sort of a frozenset has a ``set`` as an operand, and no
    rule says whether its value is one too."""
    match node:
        case _ if _operands_deciding_set_type(node) or isinstance(node, ast.Set | ast.SetComp):
            return False
        case ast.Call(ast.Attribute(receiver)):
            operands = [receiver]
        case ast.Call():  # a function that may return an argument requires an immutable one
            return False
        case _:
            operands = [x for x in ast.iter_child_nodes(node) if isinstance(x, ast.expr)]
    return any(is_mutable_set(x, scope) for x in operands)


def are_aliases_of_binding_tracked(function: ast.AST, name: str, value: ast.expr) -> bool:
    """Return whether :func:`find_live_alias` knows each second name that this binding creates."""
    return not _possibly_aliased_names(value) or (name, value) in find_bindings(function)


def note_local_bound_to_frozenset(name: str, sort: ir.Sort, scope: Scope) -> None:
    """Record that a local has just been assigned something other than a ``set``. Like a narrowed
    sort, that is forgotten at the next assignment and where other paths join."""
    if name in scope.names.sets:
        scope.narrowed[f"{name}.{FROZEN}"] = sort


def note_locals_bound_to_sets(block: ast.stmt, scope: Scope) -> None:
    """Record every local that a statement may bind to a set, in any iteration of a loop."""
    bindings = list(find_bindings(block))
    scope = scope.fork()
    for name, _ in bindings:
        scope.forget_narrowing(name)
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
        {name, *_possibly_aliased_names(value)}
        for name, value in find_bindings(function)
        if _start_position(value) < _end_position(region)
    ]
    group = {update.target.id}
    while more := {name for pair in copies if pair & group for name in pair} - group:
        group |= more
    for loop in loops:
        is_iterated = isinstance(loop, ast.For) and group & _possibly_aliased_names(loop.iter)
        if is_iterated and not _exits_loop_after(loop, update, is_innermost=loop is loops[-1]):
            return "the loop"
    others = (group - {update.target.id}) & scope.names.sets
    read = [x for x in ast.walk(function) if isinstance(x, ast.Name) and x.id in others]
    updated = [x.target for x in ast.walk(function) if isinstance(x, ast.AugAssign)]
    after = _start_position(region) if loops else _end_position(region)
    for x in read:
        if _start_position(x) >= after and (isinstance(x.ctx, ast.Load) or x in updated):
            return x.id
    return None


def _possibly_aliased_names(value: ast.expr) -> set[str]:
    """Return the names whose object an expression may evaluate to."""
    match value:
        case ast.Name(name):
            return {name}
        case Evaluating(value=inner):
            return _possibly_aliased_names(inner)
        case ast.NamedExpr(target, inner):
            return {target.id} | _possibly_aliased_names(inner)
        case ast.IfExp(_, body, orelse):
            return _possibly_aliased_names(body) | _possibly_aliased_names(orelse)
        case _:
            return set()


def _exits_loop_after(loop: ast.stmt, update: ast.stmt, *, is_innermost: bool) -> bool:
    """Return whether the statement after ``update`` ends the loop."""
    jumps = (ast.Return, ast.Break) if is_innermost else (ast.Return,)
    blocks = (x for s in ast.walk(loop) if isinstance(s, ast.stmt) for x in nested_blocks(s))
    return any(a is update and isinstance(b, jumps) for x in blocks for a, b in pairwise(x))


def find_bindings(root: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    """Yield each local that an assignment or capture pattern binds, and the expression that has
    its value, as a whole or as a part."""
    for node in ast.walk(root):
        match node:
            case ast.Assign(targets, value):
                for target in targets:
                    yield from _pair_targets_with_values(target, value)
            case ast.NamedExpr(target, value) | ast.AnnAssign(target, _, ast.expr() as value):
                yield from _pair_targets_with_values(target, value)
            case ast.Match(value, cases):
                patterns = (x for case in cases for x in ast.walk(case.pattern))
                yield from (
                    (x.name, value) for x in patterns if isinstance(x, ast.MatchAs) and x.name
                )
            case _:
                pass


def _pair_targets_with_values(target: ast.expr, value: ast.expr) -> Iterator[tuple[str, ast.expr]]:
    match target, value:
        case ast.Tuple(targets), ast.Tuple(values) if len(targets) == len(values):
            for x, item in zip(targets, values, strict=True):
                yield from _pair_targets_with_values(x, item)
        case _:
            names = (x for x in ast.walk(target) if isinstance(x, ast.Name))
            yield from ((x.id, value) for x in names if isinstance(x.ctx, ast.Store))


def _start_position(node: ast.expr | ast.stmt) -> tuple[int, int]:
    return node.lineno, node.col_offset


def _end_position(node: ast.stmt) -> tuple[int, int]:
    return node.end_lineno or node.lineno, node.end_col_offset or 0
