"""Let a generator function build a list, and flatten the clauses of comprehensions.

A list is made at once, and a generator item by item. :mod:`..analysis.lazy_calls` refuses the calls
that could tell the difference.

**Keeps the meaning** if the result of a generator function is read once, while nothing that it
depends on changes. A value that is substituted for a variable is still evaluated for its errors.
"""

from __future__ import annotations

import ast
import itertools
from collections.abc import Callable
from typing import Any

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import resolve_expression
from ....spec.lang.source import method_ast, statements_in, valid_hints_and_errors
from ....spec.lang.syntax_trees import locate, rewrite, substitute, template
from ..specialisation import is_abstract_collection, is_view
from .local_functions import bind
from .variables import COMPREHENSIONS, Function, Versions, blocks_in

__all__ = ["flatten_comprehensions", "is_lazy_function", "return_list"]


def is_lazy_function(method: Callable[..., Any]) -> bool:
    """Return whether a function yields, or returns a generator, a product or the view of a dict."""
    own = _list_own_statements(method_ast(method))
    return any(_is_yield(x) or _returns_lazy_value(x, method) for x in own)


def _list_own_statements(tree: Function) -> list[ast.AST]:
    every = list(statements_in(tree))
    inner = {y for x in every if isinstance(x, ast.FunctionDef) for y in statements_in(x)}
    return [x for x in every if x not in inner]


def _is_yield(s: ast.AST) -> bool:
    return isinstance(s, ast.Expr) and isinstance(s.value, ast.Yield | ast.YieldFrom)


def _returns_lazy_value(s: ast.AST, method: Callable[..., Any]) -> bool:
    value = s.value if isinstance(s, ast.Return) else None
    if isinstance(value, ast.Call) and resolve_expression(method, value.func) is itertools.product:
        return True
    return value is not None and (isinstance(value, ast.GeneratorExp) or is_view(value))


def return_list(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    """The type of the result is then inferred, as it is for any abstract annotation."""
    if is_abstract_collection(valid_hints_and_errors(method)[0].get("return")):
        tree.returns = None
    own = _list_own_statements(tree)
    for s in (x for x in own if _returns_lazy_value(x, method)):
        assert isinstance(s, ast.Return)
        assert s.value is not None
        s.value = template("[*xs]", s.value, xs=s.value)
    if not any(map(_is_yield, own)) or any(isinstance(x, ast.Return) and x.value for x in own):
        return
    items = locate(ast.Name(versions.fresh("items"), ast.Load()), tree)
    for block in blocks_in(tree):
        for i, s in enumerate(block):
            match s if s in own else None:
                case ast.Expr(ast.Yield(ast.expr() as x)):
                    block[i] = locate(ast.Expr(template("xs.append(x)", s, xs=items, x=x)), s)
                case ast.Expr(ast.YieldFrom(x)):
                    block[i] = locate(ast.Expr(template("xs.extend(x)", s, xs=items, x=x)), s)
                case ast.Return():
                    block[i] = locate(ast.Return(template("xs", s, xs=items)), s)
                case _:
                    pass
    first, last = tree.body[0], tree.body[-1]
    start = locate(ast.Assign([ast.Name(items.id, ast.Store())], ast.List([], ast.Load())), first)
    tree.body.insert(ast.get_docstring(tree) is not None, start)
    tree.body.append(locate(ast.Return(template("xs", last, xs=items)), last))


def flatten_comprehensions(tree: Function) -> None:
    """Substitute for a variable that ranges over a generator, or that ``:=`` binds at the start of
    a filter. Call :func:`.variables.rename_bound_variables` first."""

    def flatten(node: ast.AST) -> ast.AST | None:
        if not isinstance(node, COMPREHENSIONS) or any(map(is_draw, ast.walk(node))):
            return None
        for i, clause in enumerate(node.generators):
            match clause:
                case ast.comprehension(ast.Name(name), ast.GeneratorExp(value, inner), tests):
                    pass
                case _ if found := _split_at_walrus(tree, node, clause):
                    name, value, inner, tests = found
                case _:
                    continue
            given = {name: value}
            inner[-1].ifs += [bind(given, template("True", value))]
            inner[-1].ifs += [substitute(x, given) for x in tests]
            later = node.generators[i + 1 :]
            done, node.generators = [*node.generators[:i], *inner], later
            new = substitute(node, given)
            assert isinstance(new, COMPREHENSIONS)
            new.generators[:0] = done
            result: ast.AST = rewrite(new, flatten)
            return result
        return None

    tree.body = rewrite(tree.body, flatten)


def _split_at_walrus(
    tree: Function, whole: ast.expr, clause: ast.comprehension
) -> tuple[str, ast.expr, list[ast.comprehension], list[ast.expr]] | None:
    """Return the name and the value of ``:=``, the clause before it, and the later filters."""
    tests = [
        y
        for x in clause.ifs
        for y in (x.values if isinstance(x, ast.BoolOp) and isinstance(x.op, ast.And) else [x])
    ]
    for i, test in enumerate(tests):
        first = test
        while isinstance(first, ast.Compare | ast.Attribute | ast.UnaryOp):
            first = next(x for x in ast.iter_child_nodes(first) if isinstance(x, ast.expr))
        if not isinstance(first, ast.NamedExpr):
            continue
        name = first.target.id

        def count(*nodes: ast.AST, name: str = name) -> int:
            return sum(getattr(x, "id", "") == name for node in nodes for x in ast.walk(node))

        stores = [x for x in ast.walk(whole) if isinstance(x, ast.NamedExpr) and count(x.target)]
        if stores[1:] or count(tree) != count(whole) or count(first.value, clause.iter, *tests[:i]):
            return None
        read = locate(ast.Name(name, ast.Load()), first)
        later = rewrite(tests[i:], dict[ast.AST, ast.AST]({first: read}).get)
        return (
            name,
            first.value,
            [ast.comprehension(clause.target, clause.iter, tests[:i], 0)],
            later,
        )
    return None
