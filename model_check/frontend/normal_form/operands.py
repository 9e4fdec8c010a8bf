"""Respell the values that a translation has refused: those of ``and`` and ``or``, and a tuple in a
local that has no order.

**Keeps the meaning** if the first operand has no effect, since it is evaluated twice.
"""

from __future__ import annotations

import ast
from collections.abc import Callable

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.syntax_trees import locate, rewrite, template
from ..specialisation import is_only_inspected
from .variables import Function

__all__ = ["choose_operands", "list_unordered_tuples"]

IsRefused = Callable[[ast.AST], bool]


def choose_operands(tree: Function, is_refused: IsRefused) -> None:
    """Write ``a or b`` as ``a if a else b``. An operand with a side effect is thereby refused."""
    lines = {x.lineno for x in ast.walk(tree) if isinstance(x, ast.Name) and is_refused(x)}
    named = {x.id for x in ast.walk(tree) if isinstance(x, ast.Name) and x.lineno in lines}
    values = {
        x.value
        for x in ast.walk(tree)
        if isinstance(x, ast.Assign) and any(getattr(y, "id", "") in named for y in x.targets)
    }

    def choose(e: ast.expr) -> ast.expr:
        if not isinstance(e, ast.BoolOp):
            result: ast.expr = rewrite(e, instead)
            return result
        first, *rest = e.values
        later = choose(locate(ast.BoolOp(e.op, rest), e) if rest[1:] else rest[0])
        match e.op, first:
            case ast.And(), _:
                return template("b if a else a", e, a=first, b=later)
            case _, ast.BoolOp(ast.And(), [*_, last]):
                return template("x if a else b", e, x=last, a=first, b=later)
            case _, ast.Call(ast.Attribute(of, "get"), [key], []):
                return template("d[k] if a else b", e, d=of, k=key, a=first, b=later)
            case _:
                return template("a if a else b", e, a=first, b=later)

    def instead(x: ast.AST) -> ast.AST | None:
        is_meant = isinstance(x, ast.BoolOp) and (is_refused(x) or x in values)
        if not is_meant or any(is_draw(y) or isinstance(y, ast.NamedExpr) for y in ast.walk(x)):
            return None
        assert isinstance(x, ast.BoolOp)
        return choose(x)

    tree.body = rewrite(tree.body, instead)


def list_unordered_tuples(tree: Function, is_refused: IsRefused) -> None:
    """Only a list can lack an order, so take one for a tuple that is only searched or counted."""
    for x in ast.walk(tree):
        match x:
            case ast.Assign([ast.Name(name)], whole) if is_only_inspected(tree, name, x):
                pass
            case ast.For(_, whole) | ast.comprehension(_, whole):
                pass
            case _:
                continue
        match whole:
            case ast.Call(ast.Name("tuple") as f, [of], []) if is_refused(whole) or is_refused(of):
                f.id = "list"
            case _:
                pass
