"""Remove functions and classes as values, where the text shows which one is called.

**Keeps the meaning** if the helper is the only one of its name that the node can have, and shares
the caller's globals but none of its locals; a local that holds a choice of functions is assigned
once, and only called.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable
from typing import Any

from ....spec.lang.callees import is_user_function
from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import local_names, resolve_name
from ....spec.lang.source import method_ast
from ....spec.lang.syntax_trees import locate, names_in, rewrite, template
from .variables import Function, Versions, blocks_in

__all__ = ["call_chosen_functions", "copy_higher_order_helpers"]


def copy_higher_order_helpers(
    tree: Function,
    method: Callable[..., Any],
    find_method: Callable[[str], Any],
    versions: Versions,
) -> None:
    """Make a local function of each helper that is given a function, so that it is then inlined.
    ``find_method`` gives the method that ``self.name`` always is, or None."""
    owner = tree.args.args[0].arg if tree.args.args else None
    local = {x.name for x in tree.body if isinstance(x, ast.FunctionDef)}

    def is_function(x: ast.expr) -> bool:
        if isinstance(x, ast.Attribute):
            return ast.unparse(x.value) == owner
        if isinstance(x, ast.Name):
            return x.id in local or is_user_function(resolve_name(method, x.id))
        return isinstance(x, ast.Lambda)

    for call in [x for x in ast.walk(tree) if isinstance(x, ast.Call) and not x.keywords]:
        match call.func:
            case ast.Attribute(ast.Name(of), name) if of == owner:
                helper, skipped = find_method(name), 1
            case ast.Name(name):
                helper, skipped = resolve_name(method, name), 0
            case _:
                continue
        if not is_user_function(helper) or helper.__globals__ is not method.__globals__:
            continue
        if helper.__closure__ or hasattr(helper, "__kind__") or helper is method:
            continue
        inner = copy.deepcopy(method_ast(helper))
        own, parameters = inner.args.args[:skipped], inner.args.args[skipped:]
        called = {ast.unparse(x.func) for x in ast.walk(inner) if isinstance(x, ast.Call)}
        given = [y for x, y in zip(parameters, call.args, strict=False) if x.arg in called]
        outer = names_in(*inner.body) - local_names(method_ast(helper))
        if (
            not any(map(is_function, given))
            or inner.decorator_list
            or any(x.arg != owner for x in own)
        ):
            continue
        if len(parameters) != len(call.args) or inner.args.vararg:
            continue
        if not outer.isdisjoint(local_names(method_ast(method))) or not isinstance(
            inner, ast.FunctionDef
        ):
            continue
        for x in given:
            if is_function(x) and not isinstance(x, ast.Lambda) and ast.unparse(x) not in local:
                call.args[call.args.index(x)] = _as_lambda(x, call, inner, versions)
        inner.name, inner.args.args = versions.fresh(name), parameters
        call.func = locate(ast.Name(inner.name, ast.Load()), call.func)
        tree.body.insert(ast.get_docstring(tree) is not None, inner)


def _as_lambda(f: ast.expr, call: ast.Call, helper: Function, versions: Versions) -> ast.expr:
    """Write a method of ``self``, a function or a class as a lambda that calls it."""
    name = helper.args.args[call.args.index(f) - len(call.args)].arg
    calls = (x for x in ast.walk(helper) if isinstance(x, ast.Call) and ast.unparse(x.func) == name)
    counts = {len(x.args) for x in calls}
    if len(counts) != 1:
        return f
    names = [versions.fresh("x") for _ in range(counts.pop())]
    arguments = ast.arguments([], [ast.arg(x) for x in names], None, [], [], None, [])
    return locate(
        ast.Lambda(arguments, ast.Call(f, [ast.Name(x, ast.Load()) for x in names], [])), f
    )


def call_chosen_functions(
    tree: Function, method: Callable[..., Any], owner: str | None, versions: Versions
) -> None:
    """Rewrite ``(f if c else g)(x)`` to ``f(x) if c else g(x)``, also if a local has the choice."""
    assigned = local_names(method_ast(method)) | {
        x.id for x in ast.walk(tree) if isinstance(x, ast.Name) and type(x.ctx) is ast.Store
    }

    def is_fixed(f: ast.expr) -> bool:
        match f:
            case ast.Name(name):
                return name not in assigned
            case _:
                return isinstance(f, ast.Attribute) and ast.unparse(f.value) == owner

    for s in [x for block in blocks_in(tree) for x in block]:
        match s:
            case ast.Assign([ast.Name(name) as target], ast.IfExp(test, f, g)) if is_fixed(
                f
            ) and is_fixed(g):
                uses = [
                    x for x in ast.walk(tree) if getattr(x, "id", "") == name and x is not target
                ]
                calls = [x for x in ast.walk(tree) if isinstance(x, ast.Call) and x.func in uses]
                if uses and len(uses) == len(calls):
                    target.id, s.value = versions.fresh(name), template("not not x", test, x=test)
                    for x in calls:
                        chosen = ast.Name(target.id, ast.Load())
                        x.func = locate(ast.IfExp(chosen, *copy.deepcopy((f, g))), x.func)
            case _:
                pass

    def instead(x: ast.AST) -> ast.AST | None:
        call = x.value if isinstance(x, ast.Expr) else x
        if not isinstance(call, ast.Call) or not isinstance(choice := call.func, ast.IfExp):
            return None
        if any(map(is_draw, ast.walk(call))):
            return None
        a, b = (
            locate(ast.Call(f, *copy.deepcopy((call.args, call.keywords))), f)
            for f in (choice.body, choice.orelse)
        )
        new: ast.AST = ast.IfExp(choice.test, a, b)
        if x is not call:
            new = ast.If(choice.test, [locate(ast.Expr(a), a)], [locate(ast.Expr(b), b)])
        result: ast.AST = rewrite(locate(new, x), instead)
        return result

    tree.body = rewrite(tree.body, instead)
