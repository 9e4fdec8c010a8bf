"""Define functions of the standard library by comprehensions and ``sorted``."""

from __future__ import annotations

import ast
import builtins
import itertools
import sys
from collections.abc import Callable
from typing import Any

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import resolve_expression, resolve_name
from ....spec.lang.syntax_trees import locate, names_in, rewrite, substitute, template
from .variables import Function, Versions, rename_bound_variables

__all__ = ["expand_library_calls", "has_usual_builtins"]

DEFINITIONS = {
    ("builtins", "divmod", 2): "(a // b, a % b)",
    ("builtins", "filter", 2): "(x for x in b if a(x))",
    ("builtins", "map", 2): "(a(x) for x in b)",
    ("builtins", "sum", 2): "sum(a) + b",
    ("heapq", "nlargest", 2): "sorted(b, reverse=True)[: a if a > 0 else 0]",
    ("heapq", "nsmallest", 2): "sorted(b)[: a if a > 0 else 0]",
    ("itertools", "chain", 2): "(x for x in [*a, *b])",
    ("itertools", "pairwise", 1): "zip(tuple(a), tuple(a)[1:])",
    ("itertools", "product", 2): "[(x, y) for x in a for y in b]",
    ("typing", "cast", 2): "b",
    ("statistics", "median_high", 1): "sorted(a)[len(sorted(a)) // 2]",
    ("statistics", "median_low", 1): "sorted(a)[(len(sorted(a)) - 1) // 2]",
}
"""By the module, the name and the number of arguments, which are called ``a`` and ``b``."""


def has_usual_builtins(method: Callable[..., Any]) -> bool:
    """Return whether the names that the rewrites use mean the built-in functions."""
    names = ("all", "len", "list", "max", "set", "sorted", "sum", "tuple", "zip")
    return all(resolve_name(method, x) is getattr(builtins, x) for x in names)


def _are_collections(a: ast.expr, b: ast.expr) -> bool:
    """Return whether ``a or b`` evidently chooses a list, and may evaluate ``a`` twice."""
    is_plain = not any(is_draw(x) or isinstance(x, ast.NamedExpr) for x in ast.walk(a))
    is_list = isinstance(b, ast.List | ast.ListComp) or isinstance(a, ast.ListComp)
    return is_plain and is_list and isinstance(a, ast.Name | ast.Attribute | ast.ListComp)


def _sort_by_assignment(s: ast.Expr) -> ast.stmt | None:
    """Rewrite ``self.xs.sort(key=...)``, if the key cannot see the list while it is sorted."""
    match s.value:
        case ast.Call(ast.Attribute(ast.Attribute(ast.Name(owner)) as of, "sort"), [], given) if (
            given and owner not in names_in(*given)
        ):
            ordered = ast.Call(
                ast.Name("sorted", ast.Load()), [template("xs[:]", of, xs=of)], given
            )
            return locate(ast.Assign([ast.Subscript(of, ast.Slice(), ast.Store())], ordered), s)
        case _:
            return None


def expand_library_calls(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    operands = set[ast.AST]()  # there, the keys of a dict are a set
    copied = {x.iter for x in ast.walk(tree) if isinstance(x, ast.For)}
    values = {x.value for x in ast.walk(tree) if isinstance(x, ast.Assign)} | copied

    def is_call(node: ast.Call, module: str, name: str) -> bool:
        function = getattr(sys.modules.get(module), name, None)
        return function is not None and resolve_expression(method, node.func) is function

    def find_definition(node: ast.Call) -> str | None:
        match node.args:
            case [ast.Constant(None), _] if is_call(node, "builtins", "filter"):
                return "(x for x in b if x)"
            case [_, ast.List([])] if is_call(node, "builtins", "sum"):
                return "[y for x in a for y in x]"
            case [_] if (
                getattr(node.func, "attr", "") == "from_iterable"
                and resolve_expression(method, getattr(node.func, "value", node)) is itertools.chain
            ):
                return "(y for x in a for y in x)"
            case [ast.Constant(int())] if is_call(node, "operator", "itemgetter"):
                return "lambda x: x[a]"
            case [ast.Constant(str(name))] if is_call(node, "operator", "attrgetter"):
                return f"lambda x: x.{name}" if name.isidentifier() else None
            case _:
                fitting = (x for x in DEFINITIONS if x[2] == len(node.args))
                return next((DEFINITIONS[x] for x in fitting if is_call(node, *x[:2])), None)

    def instead(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.List) and isinstance(node.ctx, ast.Store):
            return locate(ast.Tuple(rewrite(node.elts, instead), ast.Store()), node)
        if isinstance(node, ast.Expr) and (assignment := _sort_by_assignment(node)):
            return assignment
        if isinstance(node, ast.Set) and any(isinstance(x, ast.Starred) for x in node.elts):
            items = locate(ast.List(rewrite(node.elts, instead), ast.Load()), node)
            return expand("{x for x in a}", node, [items])
        if isinstance(node, ast.Compare) and type(node.ops[0]) in (ast.In, ast.NotIn):
            return None
        if isinstance(node, ast.BinOp | ast.Compare):
            operands.update(ast.iter_child_nodes(node))
        match node:
            case ast.Call(_, [ast.Call(ast.Attribute(of, "items"), [], [])], []) if (
                node in copied and is_call(node, "builtins", "list")
            ):
                return expand("{**a}.items()", node, [rewrite(of, instead)])
            case ast.Call(
                ast.Attribute(ast.Name("set"), "union" | "intersection" as verb),
                [ast.Starred(a)],
                [],
            ):
                test = "all(y in z for z in a)" if verb == "intersection" else "True"
                text = f"set(y for _ in [max(0 for x in a)] for x in a for y in x if {test})"
                return expand(text, node, [rewrite(a, instead)])  # the `max` fails if there is none
            case ast.Dict([None, None], [a, b]):
                return expand("{**a} | b", node, rewrite([a, b], instead))
            case ast.BinOp(ast.Constant(2), ast.Pow(), a):
                return expand("1 << a", node, [rewrite(a, instead)])
            case ast.BoolOp(ast.Or(), [a, b]) if node in values and _are_collections(a, b):
                return expand("a if a else b", node, rewrite([a, b], instead))
            case ast.Call(ast.Attribute(_, "keys"), [], []) if node in operands:
                return expand("set(a)", node, [node])
            case ast.Call(f, [a, ast.Starred(b)], []) if resolve_expression(method, f) in (
                min,
                max,
            ):
                return template(
                    "f(a, f(b))", node, f=f, a=rewrite(a, instead), b=rewrite(b, instead)
                )
            case _:
                pass
        if not isinstance(node, ast.Call) or node.keywords:
            return None
        if any(isinstance(x, ast.Starred) for x in node.args) or any(map(is_draw, ast.walk(node))):
            return None  # a definition may evaluate an argument twice
        found = find_definition(node)
        return None if found is None else expand(found, node, rewrite(node.args, instead))

    def expand(text: str, at: ast.AST, given: list[ast.expr]) -> ast.expr:
        rename_bound_variables(definition := template(text, at), versions)
        return substitute(definition, dict(zip("ab", given, strict=False)))

    if has_usual_builtins(method):
        tree.body = rewrite(tree.body, instead)
