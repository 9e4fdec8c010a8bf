"""Infer the type of a local that starts as ``[]``, ``{}``, ``set()`` or ``None`` from its use.

The first translation fails at such a local, and notes what later statements put into it. The
protocol is then translated again as if the local were annotated, so a wrong guess is a type error.
In the same way, a local that is given values of several types gets their union.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterable
from contextlib import suppress

from ....spec.lang.errors import SpecError
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import widen_to_sort
from ..coercion import has_unknown_element_sort, join_sorts, try_coerce
from ..context import MethodContext
from ..python_sorts import (
    CounterSort,
    DictSort,
    ListSort,
    MutableSetSort,
    UnorderedListSort,
    is_hashable,
)
from ..scope import Scope
from .signature_inference import record_possible_sort

__all__ = ["fit_to_local", "infer_from_assignment", "infer_from_insertions", "widen_local"]

GROUPS: dict[str, Callable[[ir.Sort], ir.Sort]] = {"add": MutableSetSort, "append": ListSort}


def widen_local(m: MethodContext, name: str, old: ir.Sort, new: ir.Sort) -> None:
    """Note the sort that a local needs for a further value. An annotation is never widened."""
    joined = m.declared.annotations.join(old, new)
    if ir.is_subsort(new, old) or joined in (old, None) or name in m.parameters:
        return
    assert joined is not None
    for x in ast.walk(m.node):
        if isinstance(x, ast.AnnAssign) and ast.unparse(x.target) == name:
            if not ir.is_subsort(joined, m.evaluate_annotation(x.annotation)):
                return
    record_possible_sort(m.declared.annotations, m.method, name, joined)


def fit_to_local(m: MethodContext, name: str, e: n.Expr, scope: Scope) -> n.Expr:
    """Give a value exactly the sort of the local that it is assigned to, if that includes it."""
    known = scope.names.variables.get(name)
    sort = known.sort if known else m.declared.annotations.local_sorts.get((m.method, name))
    if sort is None or sort == e.sort or join_sorts(e.sort, sort) != sort:
        return e
    fitted = try_coerce(e, sort)
    return e if fitted is None else widen_to_sort(scope, fitted, sort)


def infer_from_assignment(m: MethodContext, name: str, sort: ir.Sort) -> None:
    """Note that a local is given a value of this sort."""
    if name in m.untyped_locals:
        joined = join_sorts(m.untyped_locals[name], sort)
        if joined is not None and not has_unknown_element_sort(joined):
            _record_inferred_sort(m, name, joined)


def infer_from_insertions(
    m: MethodContext, nodes: Iterable[ast.AST], sort_of: Callable[[ast.expr], ir.Sort]
) -> None:
    """Note what these nodes, of a statement that could not be translated, put into locals."""
    for node in nodes if m.untyped_locals else ():
        match node:
            case ast.AugAssign(ast.Name(name), ast.BitOr() | ast.Add(), more) | ast.Call(
                ast.Attribute(ast.Name(name), "update" | "extend"), [more]
            ) if name in m.untyped_locals:
                with suppress(SpecError):
                    _infer_from_added_collection(m, name, sort_of(_as_collection(more)))
                continue
            case ast.Call(
                ast.Attribute(ast.Call(ast.Attribute(ast.Name(name), "setdefault"), [key, _]), how),
                [member],
            ) if how in GROUPS and name in m.untyped_locals:
                if m.method in m.declared.annotations.normal_forms:  # which may fold the loop
                    with suppress(SpecError):
                        group = GROUPS[how](sort_of(member))
                        if not has_unknown_element_sort(group):
                            _infer_from_inserted_elements(m, name, [sort_of(key), group])
                continue
            case ast.Call(
                ast.Attribute(ast.Name(name), "append" | "add" | "setdefault" | "get"), given
            ):
                pass
            case ast.Assign([ast.Subscript(ast.Name(name), key)], value) | ast.AugAssign(
                ast.Subscript(ast.Name(name), key), _, value
            ):
                given = [key, value]
            case _:
                continue
        with suppress(SpecError):
            parts = [sort_of(x) for x in given] if name in m.untyped_locals else []
            if not any(has_unknown_element_sort(x) or type(x) is UnorderedListSort for x in parts):
                _infer_from_inserted_elements(m, name, parts)


def _as_collection(node: ast.expr) -> ast.expr:
    if isinstance(node, ast.GeneratorExp):
        return ast.copy_location(ast.ListComp(node.elt, node.generators), node)
    return node


def _infer_from_added_collection(m: MethodContext, name: str, sort: ir.Sort) -> None:
    if has_unknown_element_sort(sort):
        return
    if isinstance(sort, DictSort):
        _infer_from_inserted_elements(m, name, [sort.key, sort.value])
    elif isinstance(sort, ir.SetSort | ir.SeqSort | UnorderedListSort):
        _infer_from_inserted_elements(m, name, [sort.of])


def _infer_from_inserted_elements(m: MethodContext, name: str, parts: list[ir.Sort]) -> None:
    match m.untyped_locals.get(name), parts:
        case ListSort(ir.NeverSort()) as empty, [of]:
            _record_inferred_sort(m, name, type(empty)(of))
        case MutableSetSort(ir.NeverSort()), [of] if is_hashable(of):
            _record_inferred_sort(m, name, MutableSetSort(of))
        case CounterSort(ir.NeverSort()), [key, _] if is_hashable(key):
            _record_inferred_sort(m, name, CounterSort(key, ir.INT))
        case DictSort(ir.NeverSort()), [key, value] if is_hashable(key):
            _record_inferred_sort(m, name, DictSort(key, value))
        case _:
            pass


def _record_inferred_sort(m: MethodContext, name: str, sort: ir.Sort) -> None:
    m.untyped_locals[name] = sort
    if (m.method, name) not in m.declared.annotations.local_sorts:
        m.declared.annotations.new_locals[m.method, name] = sort
