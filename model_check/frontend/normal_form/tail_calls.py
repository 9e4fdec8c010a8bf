"""Turn a function whose last act is to call itself into a ``while`` loop.

**Keeps the meaning** if nothing follows the call, and no subclass overrides the function.
"""

from __future__ import annotations

import ast

from ....spec.lang.syntax_trees import locate
from .variables import Function

__all__ = ["remove_tail_calls"]


def remove_tail_calls(tree: Function, *, is_method: bool) -> None:
    """The caller has made sure that the function's own name calls this function."""
    names = [x.arg for x in tree.args.args]
    callee = f"{names.pop(0)}.{tree.name}" if is_method else tree.name
    has_value = any(isinstance(x, ast.Return) and x.value for x in ast.walk(tree))
    calls = list[ast.Call]()

    def repeat(call: ast.Call) -> list[ast.stmt] | None:
        given = dict(zip(names, call.args, strict=False)) | {x.arg: x.value for x in call.keywords}
        is_plain = len(call.args) + len(call.keywords) == len(names) and given.keys() == {*names}
        if ast.unparse(call.func) != callee or not is_plain:
            return None
        calls.append(call)
        new = {k: x for k, x in given.items() if k is not None and ast.unparse(x) != k}
        targets: list[ast.expr] = [ast.Name(x, ast.Store()) for x in new]
        match targets, [*new.values()]:
            case [], _:
                return [ast.Pass()]
            case [_], [value]:
                return [ast.Assign(targets, value)]
            case _, values:
                return [
                    ast.Assign([ast.Tuple(targets, ast.Store())], ast.Tuple(values, ast.Load()))
                ]

    def end(block: list[ast.stmt], at: ast.stmt) -> list[ast.stmt]:
        """Rewrite a block that ends the function, so that only a tail call gets to its end."""
        for i, s in enumerate(block):
            match s:
                case ast.Return(ast.expr() as value) if callee in ast.unparse(value) and (
                    choice := _as_branch(value)
                ):
                    return end([*block[:i], locate(choice, s)], at)
                case ast.If(test, [*_, ast.Return()] as body, []):
                    rest = end(block[i + 1 :], s)
                    return [*block[:i], locate(ast.If(test, end(body, s), rest), s)]
                case ast.If(test, body, orelse) if s is block[-1]:
                    return [*block[:i], locate(ast.If(test, end(body, s), end(orelse, s)), s)]
                case ast.Expr(ast.Call() as call) if (
                    not has_value and all(isinstance(x, ast.Return) for x in block[i + 1 : i + 2])
                ) and (again := repeat(call)):
                    return [*block[:i], *(locate(x, s) for x in again)]
                case ast.Return(ast.Call() as call) if again := repeat(call):
                    return [*block[:i], *(locate(x, s) for x in again)]
                case ast.Return(value):
                    return [*block[:i], s if value else locate(ast.Break(), s)]
                case _:
                    pass
        return [*block, locate(ast.Return(None) if has_value else ast.Break(), at)]

    start = int(ast.get_docstring(tree) is not None)
    body = end(tree.body[start:], tree.body[-1])
    if calls:
        tree.body[start:] = [locate(ast.While(ast.Constant(True), body, []), calls[0])]


def _as_branch(result: ast.expr) -> ast.If | None:
    """Return an ``if`` that returns the same as an expression which chooses between two values."""
    match result:
        case ast.IfExp(test, a, b):
            pass
        case ast.BoolOp(op, [*tests, last]) if all(map(_is_boolean, tests)):
            test = ast.BoolOp(op, tests) if tests[1:] else tests[0]
            is_or = isinstance(op, ast.Or)
            a, b = (ast.Constant(True), last) if is_or else (last, ast.Constant(False))
        case _:
            return None
    return ast.If(test, [ast.Return(a)], [ast.Return(b)])


def _is_boolean(e: ast.expr) -> bool:
    """Return whether the text of an expression shows that it gives a bool."""
    if isinstance(e, ast.BoolOp):
        return all(map(_is_boolean, e.values))
    return isinstance(e, ast.Compare) or isinstance(getattr(e, "op", None), ast.Not)
