"""Turn the statements that build a new list into expressions.

Until anything else can refer to a new list, ``xs.append(x)`` means ``xs = [*xs, x]``, a loop that
appends is a comprehension, and ``xs.sort()`` means ``xs = sorted(xs)``. Each of those values has
its own type, so a list may lack an order until it is sorted.

**Keeps the meaning** if nothing mentions the list between its creation and the statement that
changes it, and that statement does not read it.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Sequence
from typing import Any

from ....spec.lang.nodes.draws import is_draw
from ....spec.lang.syntax_trees import locate, names_in, substitute, template
from .library_calls import has_usual_builtins
from .local_functions import bind
from .variables import Function, blocks_in

__all__ = ["can_be_expression", "fold_list_building", "list_appended"]


def fold_list_building(tree: Function, method: Callable[..., Any]) -> bool:
    """Rewrite a method whose webs have been split. Return whether it has a new list."""
    has_list = False
    if not has_usual_builtins(method):
        return False
    for block in blocks_in(tree):
        for i, s in enumerate(block):
            match s:
                case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(
                    ast.Name(name), _, ast.expr() as value
                ) if _is_new_list(value):
                    has_list = True
                    _fold_next_change(tree, block, i, name, value)
                case _:
                    pass
    return has_list


def _is_new_list(e: ast.expr) -> bool:
    match e:
        case ast.List() | ast.ListComp() | ast.Call(ast.Name("list" | "sorted")):
            return True
        case ast.BinOp(left, ast.Add(), right):
            return _is_new_list(left) or _is_new_list(right)
        case _:
            return False


def _fold_next_change(
    tree: Function, block: list[ast.stmt], first: int, name: str, value: ast.expr
) -> None:
    """Rewrite the next statement that mentions a new list, to the assignment of another new one."""
    i = next((i for i in range(first + 1, len(block)) if name in names_in(block[i])), None)
    if i is None or not can_be_expression(tree, s := block[i], name):
        return
    old = locate(ast.Name(name, ast.Load()), s)
    new: ast.expr
    match s:
        case ast.Expr(ast.Call(ast.Attribute(ast.Name(old.id), "sort"), [], keywords)):
            if name in names_in(*keywords):
                return
            new = ast.Call(ast.Name("sorted", ast.Load()), [old], keywords)
        case _:
            added = list_appended([s], name)
            if added is None or name in names_in(added):
                return
            new = template("[*old, *added]", s, old=old, added=added)
            between = (x for other in block[first:i] for x in ast.walk(other))
            has_jump = any(isinstance(x, ast.Break | ast.Continue) for x in between)
            if isinstance(value, ast.List) and not value.elts and not has_jump:
                block[first] = locate(ast.Pass(), value)
                new = added if _is_new_list(added) else template("[*added]", s, added=added)
    block[i] = locate(ast.Assign([ast.Name(name, ast.Store())], new), s)


def can_be_expression(tree: Function, s: ast.stmt, name: str) -> bool:
    """Each other variable that the statement assigns must be assigned once, and only read there."""
    inside = set(ast.walk(s))
    stores = (x for x in inside if isinstance(x, ast.Name) and isinstance(x.ctx, ast.Store))
    own = [x.id for x in stores if x.id != name]
    outside = {x.id for x in ast.walk(tree) if isinstance(x, ast.Name) and x not in inside}
    return outside.isdisjoint(own) and len(own) == len({*own}) and not any(map(is_draw, inside))


def list_appended(block: Sequence[ast.stmt], name: str) -> ast.expr | None:
    """Return the list of what a block appends, if that is all that it does."""
    match block:
        case [ast.Expr(ast.Call(ast.Attribute(ast.Name(of), "append"), [x], []))] if of == name:
            return None if isinstance(x, ast.Starred) else template("[x]", x, x=x)
        case [
            ast.Expr(ast.Call(ast.Attribute(ast.Name(of), "extend"), [xs], []))
            | ast.AugAssign(ast.Name(of), ast.Add(), xs)
        ] if of == name:
            return xs
        case [ast.If(test, body, orelse)]:
            a = list_appended(body, name)
            b = list_appended(orelse, name) if orelse else template("[]", test)
            if (one := _only_item(a)) and (other := _only_item(b)):
                return template("[x if test else y]", test, x=one, test=test, y=other)
            return a and b and template("[*a] if test else [*b]", test, a=a, test=test, b=b)
        case [ast.For(orelse=[]) as loop]:
            return _to_comprehension(loop, name)
        case _:
            return None


def _only_item(e: ast.expr | None) -> ast.expr | None:
    match e:
        case ast.List([x]) if not isinstance(x, ast.Starred):
            return x
        case _:
            return None


def _to_comprehension(loop: ast.For, name: str) -> ast.expr | None:
    clauses: list[ast.comprehension] = []
    values: dict[str, ast.expr] = {}
    block: Sequence[ast.stmt] = [loop]
    while (item := _only_item(None if block[0] is loop else list_appended(block, name))) is None:
        match block:
            case [ast.For(target, domain, block, [])]:
                clauses.append(ast.comprehension(target, substitute(domain, values), [], 0))
            case [ast.If(test, [ast.Continue()], []), _, *_]:
                clauses[-1].ifs.append(template("not x", test, x=substitute(test, values)))
                block = block[1:]
            case [ast.If(test, block, [])]:
                clauses[-1].ifs.append(substitute(test, values))
            case [ast.Expr() | ast.AugAssign()] if more := list_appended(block, name):
                own = f"item {len(clauses)} of {name}"
                clauses.append(
                    ast.comprehension(ast.Name(own, ast.Store()), substitute(more, values), [], 0)
                )
                return locate(ast.ListComp(ast.Name(own, ast.Load()), clauses), loop.iter)
            case [ast.Assign([ast.Name(local)], value), _, *_] if local != name:
                values[local], block = substitute(value, values), block[1:]
                clauses[-1].ifs.append(bind({local: values[local]}, template("True", value)))
            case _:
                return None
    return locate(ast.ListComp(substitute(item, values), clauses), loop.iter)
