"""Move an iterator, a range or a view of a dict from a local to the statement that consumes it.

**Keeps the meaning** if an iterator has one use, which the next statement evaluates first and once.
A view may have several, if its dict keeps its name until the last.
"""

from __future__ import annotations

import ast
import copy
import itertools
from collections.abc import Callable
from typing import Any

from ....spec.lang.node import EFFECTS
from ....spec.lang.resolution import resolve_expression
from ....spec.lang.syntax_trees import locate, rewrite
from ..scope import dotted_path
from ..specialisation import CONSUMERS, READERS, is_view
from .variables import Function, blocks_in

__all__ = ["inline_lazy_values"]

ITERATORS = (enumerate, itertools.combinations, itertools.product, reversed, zip)


def inline_lazy_values(tree: Function, method: Callable[..., Any]) -> None:
    """Rewrite a method whose webs have been split."""
    for block in blocks_in(tree):
        for i in range(len(block) - 1):
            match block[i]:
                case ast.Assign([ast.Name(name) as target], value) if _is_lazy(value, method):
                    names = (x for x in ast.walk(tree) if isinstance(x, ast.Name) and x.id == name)
                    uses = [x for x in names if x is not target]
                    if len(uses) == 1 and _is_evaluated_first(uses[0], block[i + 1]):
                        moved = rewrite(block[i + 1], dict[ast.AST, ast.AST]({uses[0]: value}).get)
                        block[i : i + 2] = locate(ast.Pass(), value), moved
                    elif _is_repeatable(value) and _is_constant_until(value, uses, block[i + 1 :]):
                        copies: dict[ast.AST, ast.AST] = {x: copy.deepcopy(value) for x in uses}
                        rest = rewrite(block[i + 1 :], copies.get)
                        block[i:] = locate(ast.Pass(), value), *rest
                case _:
                    pass


def _is_lazy(e: ast.expr, method: Callable[..., Any]) -> bool:
    match e:
        case ast.Call(ast.Name("range") | ast.Attribute(_, "keys" | "values" | "items")):
            return True
        case ast.Call(f):
            return any(resolve_expression(method, f) is x for x in ITERATORS)
        case _:
            return isinstance(e, ast.GeneratorExp)


def _is_repeatable(e: ast.expr) -> bool:
    """Return whether this is the view of a dict that a dotted name has."""
    return isinstance(e, ast.Call) and is_view(e) and dotted_path(e.func) is not None


def _is_constant_until(view: ast.expr, uses: list[ast.Name], block: list[ast.stmt]) -> bool:
    """Return whether a block has all the uses of a view, and the name of its dict cannot get
    another one before any of them. The first is evaluated at once, so that no error is lost."""
    parts = [x for s in block for x in ast.walk(s)]
    if not uses or any(x not in parts or type(x.ctx) is not ast.Load for x in uses):
        return False
    last = max(i for i, s in enumerate(block) if any(x in uses for x in ast.walk(s)))
    words = set(ast.unparse(view).split("."))
    for x in (y for s in block[: last + 1] for y in ast.walk(s)):
        match x:
            case ast.Name(word, ast.Store()) | ast.Attribute(_, word, ast.Store()) if word in words:
                return False
            case ast.Call(ast.Name(name)) if name in (*CONSUMERS, "len"):
                pass
            case ast.Call(ast.Attribute(of, name)) if name in (
                EFFECTS if ast.unparse(of) == "self" else READERS
            ):
                pass
            case ast.Call():
                return False
            case _:
                pass
    return any(_is_evaluated_first(x, block[0]) for x in uses)


def _is_evaluated_first(use: ast.AST, node: ast.AST | None) -> bool:
    """Return whether a statement evaluates a part exactly once, after nothing but names."""
    match node:
        case (
            ast.Expr(first) | ast.Assign(_, first) | ast.Return(first) | ast.If(first)
            | ast.For(_, first) | ast.Compare(first) | ast.BinOp(first) | ast.Subscript(first)
            | ast.Attribute(first) | ast.UnaryOp(_, first) | ast.BoolOp(_, [first, *_])
            | ast.Call(ast.Name() | ast.Attribute(ast.Name()), [first, *_])
        ):  # fmt: skip
            return _is_evaluated_first(use, first)
        case ast.GeneratorExp() | ast.ListComp() | ast.SetComp() | ast.DictComp():
            return _is_evaluated_first(use, node.generators[0].iter)
        case _:
            return node is use
