"""Inline the local functions and lambdas of a method, if they only compute a value or have none.

A closure reads the variables of its method when it is called, so its body means the same at the
place of the call.

**Keeps the meaning** if the name is bound once, and each use is a call after the definition, with
plain parameters. An argument is substituted only if it is a value: it has no effect, and is no
iterator.
"""

from __future__ import annotations

import ast
import copy
from collections.abc import Mapping, Sequence

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.resolution import local_names
from ....spec.lang.syntax_trees import locate, names_in, rewrite, substitute, template
from .variables import Function, Versions, blocks_in, has_name, rename_bound_variables

__all__ = ["Evaluating", "bind", "inline_local_functions"]

NOT_INLINED = (
    ast.Return, ast.Yield, ast.YieldFrom, ast.Global, ast.FunctionDef, ast.Match,
)  # fmt: skip


class Evaluating(ast.expr):
    """An expression that no source has: evaluate ``first`` for its errors, and then ``value``."""

    _fields = ("first", "value")
    first: ast.expr
    value: ast.expr


def bind(values: Mapping[str, ast.expr], body: ast.expr) -> ast.expr:
    """Substitute for some names, but keep the errors of values that the body may not evaluate.
    A value with a side effect is thereby refused."""
    result = substitute(body, values)
    for x in reversed([*values.values()]):
        if not isinstance(x, ast.Name | ast.Constant | ast.Lambda):
            make: type = Evaluating
            result = locate(make(copy.deepcopy(x), result), body)
    return result


def inline_local_functions(tree: Function, versions: Versions) -> None:
    for s in [x for x in tree.body if isinstance(x, ast.FunctionDef)]:
        _inline_procedure(tree, s, versions)
    for block in blocks_in(tree):
        for i in range(len(block)):
            if (found := _match_definition(block[i], versions)) is None:
                continue
            name, function = found
            later = {x for s in block[i + 1 :] for x in ast.walk(s)}
            own = {block[i], *getattr(block[i], "targets", ())}
            uses = [x for s in tree.body for x in ast.walk(s) if has_name(x, name)]
            if all(x in own or (x in later and _is_read(x)) for x in uses):
                block[i:] = [locate(ast.Pass(), block[i]), *_inline(name, function, block[i + 1 :])]
    tree.body = rewrite(tree.body, _apply_lambda)


def _inline_procedure(tree: Function, s: ast.FunctionDef, versions: Versions) -> None:
    """Put the statements of a function without a value in place of the statements that call it,
    if nothing else mentions it."""
    shared = {name for x in s.body if isinstance(x, ast.Nonlocal) for name in x.names}
    code = [
        x for x in s.body[ast.get_docstring(s) is not None :] if not isinstance(x, ast.Nonlocal)
    ]
    code = _remove_early_returns(code)
    inner = [x for part in code for x in ast.walk(part)]
    later = tree.body[tree.body.index(s) + 1 :]
    match s.args, s.decorator_list:
        case ast.arguments([], given, None, [], [], None, []), [] if not any(
            isinstance(x, NOT_INLINED) or is_draw(x) for x in inner
        ):
            pass
        case _:
            return
    calls = [
        (block, x, x.value.args)
        for block in blocks_in(tree)
        for x in block
        if isinstance(x, ast.Expr) and isinstance(x.value, ast.Call) and not x.value.keywords
        if has_name(x.value.func, s.name) and len(x.value.args) == len(given)
        if any(x in ast.walk(y) for y in later if not isinstance(y, ast.FunctionDef))
    ]
    if sum(has_name(x, s.name) for x in ast.walk(tree)) != len(calls) + 1:
        return
    for block, call, arguments in calls:
        names = {x: versions.fresh(x) for x in sorted(local_names(s) - shared)}
        body = copy.deepcopy(code)
        for x in (y for part in body for y in ast.walk(part) if isinstance(y, ast.Name)):
            x.id = names.get(x.id, x.id)
        targets = (ast.Name(names[x.arg], ast.Store()) for x in given)
        start = (locate(ast.Assign([x], y), y) for x, y in zip(targets, arguments, strict=True))
        block[block.index(call) : block.index(call) + 1] = [*start, *body]
    tree.body[tree.body.index(s)] = locate(ast.Pass(), s)


def _remove_early_returns(block: list[ast.stmt]) -> list[ast.stmt]:
    """Move what follows ``if ...: return`` into its ``else``."""
    for i, s in enumerate(block):
        match s:
            case ast.If(test, [*body, ast.Return(None)], []):
                rest = _remove_early_returns(block[i + 1 :])
                return [*block[:i], locate(ast.If(test, body or [ast.Pass()], rest), s)]
            case _:
                pass
    return block


def _is_read(node: ast.AST) -> bool:
    return isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)


def _inline(name: str, function: ast.Lambda, block: list[ast.stmt]) -> list[ast.stmt]:
    """Put the lambda for each use of its name, except where another function would capture one of
    its variables. That use is then refused."""

    def instead(x: ast.AST) -> ast.AST | None:
        if isinstance(x, ast.FunctionDef) and local_names(x) & names_in(function):
            return x
        return copy.deepcopy(function) if isinstance(x, ast.Name) and x.id == name else None

    return list(rewrite(block, instead))


def _apply_lambda(node: ast.AST) -> ast.expr | None:
    match node:
        case ast.Call(
            ast.Lambda(ast.arguments([], names, None, [], [], None, []), body), given, []
        ):
            if len(names) != len(given):
                return None
            values = {x.arg: rewrite(y, _apply_lambda) for x, y in zip(names, given, strict=True)}
            result = bind(values, rewrite(body, _apply_lambda))
            has_function = any(isinstance(x, ast.Lambda) for x in given)
            return rewrite(result, _apply_lambda) if has_function else result
        case _:
            return None


def _match_definition(s: ast.stmt, versions: Versions) -> tuple[str, ast.Lambda] | None:
    if not isinstance(s, ast.Assign | ast.FunctionDef):
        return None
    if any(is_draw(x) or isinstance(x, ast.NamedExpr) for x in ast.walk(s)):
        return None
    match s:
        case ast.Assign([ast.Name(name)], ast.Lambda() as function):
            return name, function
        case ast.FunctionDef(name, ast.arguments([], given, None, [], [], None, []), body, []):
            value = _to_expression(body[ast.get_docstring(s) is not None :])
            names = {x.arg: locate(ast.Name(versions.fresh(x.arg), ast.Load()), x) for x in given}
            if value is not None and any(isinstance(x, ast.For) for x in ast.walk(s)):
                rename_bound_variables(value := copy.deepcopy(value), versions)
            if value is None or (local_names(s) - names.keys()) & names_in(value):
                return None
            arguments = ast.arguments(
                [], [ast.arg(x.id) for x in names.values()], None, [], [], None, []
            )
            return name, locate(ast.Lambda(arguments, substitute(value, names)), s)
        case _:
            return None


def _to_search(each: ast.comprehension, found: ast.expr, other: ast.expr | None) -> ast.expr | None:
    """Return the value of a loop that returns in the first round that passes a test."""
    if not isinstance(other, ast.Constant):
        return None
    if isinstance(found, ast.Constant):
        test = ast.GeneratorExp(each.ifs.pop(), [each])
        result = template("x if any(xs) else y", each.iter, x=found, xs=test, y=other)
    else:
        result = template("next(xs, y)", each.iter, xs=ast.GeneratorExp(found, [each]), y=other)
    return locate(result, each.iter)


def _to_expression(block: Sequence[ast.stmt]) -> ast.expr | None:
    match block:
        case [ast.Return(value), *_]:
            return value
        case [ast.Assign([ast.Name(name)], value), *rest]:
            result = _to_expression(rest)
            loops = (x for s in rest for x in ast.walk(s) if isinstance(x, ast.For))
            if names_in(*(x.target for x in loops)) & {name, *names_in(value)}:
                return None  # the variable of a search would capture it
            return result and bind({name: value}, result)
        case [
            ast.For(target, domain, [ast.If(test, [ast.Return(ast.expr() as x)], [])], []),
            *rest,
        ]:
            return _to_search(ast.comprehension(target, domain, [test], 0), x, _to_expression(rest))
        case [ast.If(test, body, orelse), *rest]:
            a, b = _to_expression([*body, *rest]), _to_expression([*orelse, *rest])
            return a and b and locate(ast.IfExp(test, a, b), test)
        case _:
            return None
