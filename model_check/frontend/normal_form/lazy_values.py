"""Move a generator, a range or a view of a dict from a local to the statement that consumes it."""

from __future__ import annotations

import ast

from ....spec.lang.syntax_trees import locate, rewrite
from .variables import Function, blocks_in

__all__ = ["inline_lazy_values"]


def inline_lazy_values(tree: Function) -> None:
    """Rewrite a method whose webs have been split."""
    for block in blocks_in(tree):
        for i in range(len(block) - 1):
            match block[i]:
                case ast.Assign([ast.Name(name) as target], value) if _is_lazy(value):
                    names = (x for x in ast.walk(tree) if isinstance(x, ast.Name) and x.id == name)
                    uses = [x for x in names if x is not target]
                    if len(uses) == 1 and _is_evaluated_first(uses[0], block[i + 1]):
                        moved = rewrite(block[i + 1], dict[ast.AST, ast.AST]({uses[0]: value}).get)
                        block[i : i + 2] = locate(ast.Pass(), value), moved
                case _:
                    pass


def _is_lazy(e: ast.expr) -> bool:
    match e:
        case ast.Call(ast.Name("range") | ast.Attribute(_, "keys" | "values" | "items")):
            return True
        case _:
            return isinstance(e, ast.GeneratorExp)


def _is_evaluated_first(use: ast.AST, node: ast.AST | None) -> bool:
    """Return whether a statement evaluates a part exactly once, after nothing but names."""
    match node:
        case (
            ast.Expr(first) | ast.Assign(_, first) | ast.Return(first) | ast.If(first)
            | ast.For(_, first) | ast.Compare(first) | ast.BinOp(first) | ast.Subscript(first)
            | ast.Attribute(first) | ast.UnaryOp(_, first)
            | ast.Call(ast.Name() | ast.Attribute(ast.Name()), [first, *_])
        ):  # fmt: skip
            return _is_evaluated_first(use, first)
        case ast.GeneratorExp() | ast.ListComp() | ast.SetComp() | ast.DictComp():
            return _is_evaluated_first(use, node.generators[0].iter)
        case _:
            return node is use
