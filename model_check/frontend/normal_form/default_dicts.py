"""Write a ``defaultdict`` in a local or in a field of a node as a plain dict.

``d[k]`` becomes ``d.setdefault(k, empty)``. A comprehension or a lambda cannot have that effect, so
there a missing key stays an error, which plain Python then overrules.

**Keeps the meaning** if the dict is reached by its own name, and a local one is never stored.
``d[k] += x`` adds the key before it evaluates ``x``, so it becomes one assignment only if ``x``
cannot see the dict.
"""

from __future__ import annotations

import ast
import collections
from collections.abc import Callable, Collection, Mapping
from typing import Any

from ....spec.lang.nodes.default_dicts import write_empty_value
from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import resolve_expression, resolve_name
from ....spec.lang.syntax_trees import locate, rewrite, template
from .variables import COMPREHENSIONS, Function, Versions, blocks_in, note_stricter

__all__ = ["remove_default_dicts"]


def _make_empty_value(method: Callable[..., Any], factory: Any, at: ast.AST) -> ast.expr | None:
    text = write_empty_value(factory)
    return (
        template(text, at) if text and resolve_name(method, factory.__name__) is factory else None
    )


def _find_empty_value(method: Callable[..., Any], value: ast.expr | None) -> ast.expr | None:
    """Return what a new, empty defaultdict gives for a missing key, if that is always the same."""
    match value:
        case ast.Call(f, [factory], []) if resolve_expression(method, f) is collections.defaultdict:
            pass
        case _:
            return None
    match factory:
        case ast.Lambda(ast.arguments([], [], None, [], [], None, []), body):
            is_number = isinstance(getattr(body, "operand", body), ast.Constant)
            return body if is_number else None
        case _:
            return _make_empty_value(method, resolve_expression(method, factory), factory)


def remove_default_dicts(
    tree: Function,
    method: Callable[..., Any],
    fields: Mapping[str, type],
    properties: Collection[str],
    versions: Versions,
) -> bool:
    """Rewrite a method whose webs have been split, and return whether it had a defaultdict.
    ``fields`` has the factory of each such field by its text, such as ``self.votes``, and
    ``properties`` the names of the node's computed attributes. A local that is stored is left
    alone, since a later step would get a plain dict."""
    empty = {name: e for name, x in fields.items() if (e := _make_empty_value(method, x, tree))}
    stores = [x.id for x in ast.walk(tree) if isinstance(x, ast.Name) and type(x.ctx) is ast.Store]
    kept = (x for x in ast.walk(tree) if isinstance(x, ast.Assign))
    stores += (ast.unparse(x.value) for x in kept if not isinstance(x.targets[0], ast.Name))
    for s in (x for block in blocks_in(tree) for x in block):
        match s:
            case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value) if (
                stores.count(name) == 1 and (found := _find_empty_value(method, value))
            ):
                empty[name], s.value = found, template("{}", value or s)
                if isinstance(s, ast.AnnAssign) and isinstance(s.annotation, ast.Subscript):
                    s.annotation.value = template("dict", s.annotation)
            case _:
                pass
    if not empty:
        return False

    def fill(text: str, x: ast.Subscript) -> ast.expr:
        default = template(ast.unparse(empty[ast.unparse(x.value)]), x.value)  # not at the effect
        return template(text, x, d=x.value, k=rewrite(x.slice, instead), empty=default)

    def instead(x: ast.AST) -> ast.AST | None:
        match x:
            case ast.Subscript(of, _, ast.Load()) if ast.unparse(of) in empty:
                return fill("d.setdefault(k, empty)", x)
            case ast.AugAssign(ast.Subscript(of, key) as item, op, value) if (
                ast.unparse(of) in empty
            ):
                first: list[ast.stmt] = []
                if _has_call(key):
                    name = versions.fresh("key")
                    first.append(ast.Assign([ast.Name(name, ast.Store())], rewrite(key, instead)))
                    item = locate(ast.Subscript(of, ast.Name(name, ast.Load()), ast.Store()), item)
                value = rewrite(value, instead)
                if isinstance(empty[ast.unparse(of)], ast.Constant | ast.UnaryOp) and (
                    not first and _is_arithmetic(value, properties)
                ):
                    return locate(
                        ast.Assign([item], ast.BinOp(fill("d.get(k, empty)", item), op, value)), x
                    )
                first += (
                    ast.Expr(fill("d.setdefault(k, empty)", item)),
                    ast.AugAssign(item, op, value),
                )
                return locate(ast.If(ast.Constant(True), first, []), x)
            case _:
                return x if isinstance(x, (*COMPREHENSIONS, ast.Lambda)) or is_draw(x) else None

    tree.body = rewrite(tree.body, instead)
    note_stricter(tree)
    return True


def _is_arithmetic(e: ast.expr, properties: Collection[str]) -> bool:
    """Return whether an operand of ``d[k] += ...`` cannot see that ``d`` has just got the key."""
    match e:
        case ast.Name() | ast.Constant():
            return True
        case ast.Attribute(of, name):
            return name not in properties and _is_arithmetic(of, properties)
        case ast.BinOp() | ast.UnaryOp(ast.USub()) | ast.IfExp(ast.Compare()):
            pass
        case ast.Compare(_, [ast.Lt() | ast.LtE() | ast.Gt() | ast.GtE() | ast.Is() | ast.IsNot()]):
            pass
        case _:
            return False
    parts = (x for x in ast.iter_child_nodes(e) if isinstance(x, ast.expr))
    return all(_is_arithmetic(x, properties) for x in parts)


def _has_call(node: ast.expr) -> bool:
    """Return whether an expression may have an effect, as a read of a defaultdict has."""
    return any(isinstance(x, ast.Call | ast.NamedExpr | ast.Subscript) for x in ast.walk(node))
