"""Turn an iteration over ``itertools.count`` into a ``while`` loop.

**Keeps the meaning** if the iterator is the domain of that one loop or ``next``, and so has no
other reader.
"""

from __future__ import annotations

import ast
import builtins
import itertools
from collections.abc import Callable
from typing import Any

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import resolve_expression
from ....spec.lang.syntax_trees import locate, template
from .variables import Function, Versions, blocks_in

__all__ = ["count_by_while"]


def count_by_while(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    """Rewrite a ``for``, and a ``next`` that is all that a statement evaluates. Call
    :func:`.variables.rename_bound_variables` first."""

    def start_of(domain: ast.expr) -> ast.expr | None:
        match domain:
            case ast.Call(f, [] | [_] as given, []) if (
                resolve_expression(method, f) is itertools.count
            ):
                return None if any(map(is_draw, ast.walk(domain))) else [*given, ast.Constant(0)][0]
            case _:
                return None

    def respell(s: ast.stmt) -> list[ast.stmt]:
        match s:
            case ast.For(target, domain, body, []) if start := start_of(domain):
                i = versions.fresh("count")
                rounds = [ast.Assign([target], _load(i)), _increment(i), *body]
                return [_assign(i, start), ast.While(ast.Constant(True), rounds, [])]
            case ast.Assign(_, ast.Call(f, [ast.GeneratorExp(value, [clause])], [])) | ast.Return(
                ast.Call(f, [ast.GeneratorExp(value, [clause])], [])
            ) if resolve_expression(method, f) is builtins.next and (
                start := start_of(clause.iter)
            ):
                is_plain = isinstance(clause.target, ast.Name) and len(clause.ifs) == 1
                if not is_plain or any(map(is_draw, ast.walk(s))):
                    return [s]
                i, s.value = ast.unparse(clause.target), value
                goes_on = template("not x", clause.ifs[0], x=clause.ifs[0])
                return [_assign(i, start), ast.While(goes_on, [_increment(i)], []), s]
            case _:
                return [s]

    for block in blocks_in(tree):
        block[:] = [x if x is s else locate(x, s) for s in block for x in respell(s)]


def _load(name: str) -> ast.expr:
    return ast.Name(name, ast.Load())


def _assign(name: str, value: ast.expr) -> ast.stmt:
    return ast.Assign([ast.Name(name, ast.Store())], value)


def _increment(name: str) -> ast.stmt:
    return _assign(name, ast.BinOp(_load(name), ast.Add(), ast.Constant(1)))
