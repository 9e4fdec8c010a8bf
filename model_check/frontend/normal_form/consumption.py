"""Find the iterables that are read only once, for which a list can stand in for an iterator.

A list differs from an iterator in two ways. It can be read again, measured and tested for truth;
and it does not see a later change of its source. This module rewrites nothing.
"""

from __future__ import annotations

import ast
import builtins
from collections.abc import Callable, Iterator
from typing import Any

from ....spec.lang.resolution import resolve_expression
from ..specialisation import CONSUMERS
from .variables import COMPREHENSIONS, Function, has_name

__all__ = ["list_consumed", "list_read_once"]


def list_consumed(tree: Function, method: Callable[..., Any]) -> set[ast.AST]:
    """Return the iterables that are read once, and before any statement can run."""
    found = set[ast.AST]()
    for x in ast.walk(tree):  # parents come first
        match x:
            case ast.Call(ast.Name(name), [first, *others]) if name in {*CONSUMERS, "tuple"}:
                is_operand = bool(others) and name in ("max", "min")
                if resolve_expression(method, x.func) is getattr(builtins, name) and not is_operand:
                    found.add(first)
            case ast.Starred(first):
                found.add(first)
            case (
                ast.ListComp(generators=each)
                | ast.SetComp(generators=each)
                | ast.DictComp(generators=each)
            ):
                found.update(y.iter for y in each)
            case ast.GeneratorExp(generators=each) if x in found:
                found.update(y.iter for y in each)
            case _:
                pass
    return found


def list_read_once(tree: Function, method: Callable[..., Any]) -> set[ast.AST]:
    """Return the iterables that are read once, although statements may run in between."""
    found = list_consumed(tree, method)
    for x in ast.walk(tree):  # parents come first
        match x:
            case ast.For(iter=domain) | ast.comprehension(iter=domain):
                found.add(domain)
            case ast.Compare(_, [ast.In() | ast.NotIn()], [domain]):
                found.add(domain)
            case ast.Call(ast.Name("enumerate" | "zip"), given):
                found.update(given)
            case _:
                pass
    parents = {x: parent for parent in ast.walk(tree) for x in ast.iter_child_nodes(parent)}
    for s in parents:
        match s:
            case ast.Assign([ast.Name(name) as target], value) | ast.AnnAssign(
                ast.Name(name) as target, _, ast.expr() as value
            ):
                uses = [x for x in parents if has_name(x, name) and x is not target]
                if len(uses) == 1 and uses[0] in found:
                    if {*_list_repeaters(uses[0], parents)} <= {*_list_repeaters(s, parents)}:
                        found.add(value)
            case _:
                pass
    return found


def _list_repeaters(node: ast.AST, parents: dict[ast.AST, ast.AST]) -> Iterator[ast.AST]:
    """Yield the loops and functions around a node that may evaluate it more than once."""
    path = {node}
    while (node := parents.get(node, node)) not in path:
        if isinstance(node, (ast.For, *COMPREHENSIONS)):
            first = node if isinstance(node, ast.For) else node.generators[0]
            if first.iter not in path:
                yield node
        elif isinstance(node, ast.While | ast.Lambda | ast.FunctionDef):
            yield node
        path.add(node)
