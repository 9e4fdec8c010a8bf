"""Turn a ``try`` or a ``suppress`` around one lookup into a test of that lookup.

``try: v = d[k]`` with ``except KeyError: ...`` becomes ``if k in d: v = d[k]`` with ``else: ...``.
The lookup must be in the first statement, and nothing else in the block may raise that error.

**Keeps the meaning** if the test is true exactly where the lookup succeeds. That excludes a read of
a ``Counter`` or of anything that may be a ``defaultdict``; the translation of ``Succeeds`` refuses
those.
"""

from __future__ import annotations

import ast
import contextlib
import copy
from collections.abc import Callable, Iterator
from typing import Any

from ....spec.lang.node import EFFECTS
from ....spec.lang.resolution import resolve_expression
from ....spec.lang.syntax_trees import locate, template
from .sequencing import list_operands
from .variables import Function, blocks_in

__all__ = ["Succeeds", "remove_try"]

HARMLESS = frozenset({*EFFECTS, "add", "append", "clear", "discard", "get", "len", "setdefault"})
"""The calls that raise no error of a lookup."""
CONDITIONAL = (ast.BoolOp, ast.IfExp, ast.comprehension, ast.Lambda, ast.NamedExpr)


class Succeeds(ast.expr):
    """An expression that no source has: the test ``by_key`` if ``of`` is a dict or a set, and
    ``by_position`` if it is a sequence. One is None if the handler misses that error.
    ``reads_entry`` says that the lookup is ``of[key]``, which a defaultdict never refuses."""

    _fields = ("of", "by_key", "by_position", "reads_entry")
    of: ast.expr
    by_key: ast.expr | None
    by_position: ast.expr | None
    reads_entry: bool


def remove_try(tree: Function, method: Callable[..., Any], owner: str | None) -> None:
    """``owner`` is the name of the method's instance, if it has one."""
    for block in blocks_in(tree):
        for i, s in enumerate(block):
            match s:
                case ast.Try(body, [ast.ExceptHandler(ast.expr() as kind, None, other)], after, []):
                    kinds = kind.elts if isinstance(kind, ast.Tuple) else [kind]
                case ast.With([ast.withitem(ast.Call(f, kinds, []), None)], body) if (
                    resolve_expression(method, f) is contextlib.suppress
                ):
                    other, after = [], []
                case _:
                    continue
            caught = [resolve_expression(method, x) for x in kinds]
            caught += [KeyError, IndexError] if LookupError in caught else []
            if {*caught} <= {KeyError, IndexError, LookupError, ValueError}:
                if (test := _test_only_lookup(body, caught, method, owner)) is not None:
                    block[i] = locate(ast.If(locate(test, s), [*body, *after], other), s)


def _test_only_lookup(
    body: list[ast.stmt], caught: list[Any], method: Callable[..., Any], owner: str | None
) -> ast.expr | None:
    first = [*ast.walk(body[0])]
    if hasattr(body[0], "body") or any(isinstance(x, CONDITIONAL) for x in first):
        return None
    match [x for s in body for x in _list_failing_parts(s, caught, method)]:
        case [only] if only in first:
            pass
        case _:
            return None
    if not _comes_first(only, body[0], owner):
        return None
    by_position: tuple[type, str]
    match only:
        case ast.Subscript(of, ast.Constant(int(i)) as key):
            by_position = IndexError, f"len(xs) > {i}"
        case ast.Subscript(of, ast.UnaryOp(ast.USub(), ast.Constant(int(i))) as key) if i:
            by_position = IndexError, f"len(xs) >= {i}"
        case ast.Call(ast.Attribute(of, "pop"), [ast.Constant(0) as key], []):
            by_position = IndexError, "len(xs) > 0"
        case ast.Call(ast.Attribute(of, "remove" | "index"), [key], []):
            by_position = ValueError, "k in xs"
        case ast.Subscript(of, key) | ast.Call(ast.Attribute(of, "pop"), [key], []):
            by_position = IndexError, "len(xs) > k"  # with a negative index, Python decides
        case ast.Call(ast.Attribute(of, "pop" | "popleft"), [], []) if IndexError in caught:
            return _make_test(of, None, template("len(xs) > 0", only, xs=of))
        case _:
            return None
    tests = (
        template(x[1], only, xs=of, k=key) if x[0] in caught else None
        for x in ((KeyError, "k in xs"), by_position)
    )
    reads_entry = isinstance(only, ast.Subscript) and not isinstance(only.ctx, ast.Del)
    return _make_test(of, *tests, reads_entry=reads_entry)


def _comes_first(lookup: ast.AST, node: ast.AST, owner: str | None) -> bool:
    """Return whether nothing that could fail or have an effect is evaluated before a lookup."""
    match node:
        case ast.AugAssign(target, _, value):
            operands = [target, value]
        case ast.Delete([target]):
            operands = [target]
        case ast.Assign(_, value):
            operands = [value]
        case _:
            operands = list_operands(node)
    for x in operands:
        if lookup in ast.walk(x):
            return x is lookup or _comes_first(lookup, x, owner)
        is_field = isinstance(x, ast.Attribute) and ast.unparse(x.value) == owner
        if not (is_field or isinstance(x, ast.Name | ast.Constant)):
            return False
    return False


def _make_test(of: ast.expr, *tests: ast.expr | None, reads_entry: bool = False) -> ast.expr:
    make: type = Succeeds
    result: ast.expr = make(copy.deepcopy(of), *tests, reads_entry)
    return result


def _list_failing_parts(
    s: ast.stmt, caught: list[Any], method: Callable[..., Any]
) -> Iterator[ast.AST]:
    updated = [x.target for x in ast.walk(s) if isinstance(x, ast.AugAssign)]
    for x in ast.walk(s):
        match x:
            case ast.Subscript(_, ast.Slice()):
                pass
            case ast.Subscript(ctx=ast.Store()) if IndexError not in caught and x not in updated:
                pass
            case ast.Call(ast.Name(name) | ast.Attribute(_, name)) if name in HARMLESS:
                pass
            case ast.Call(f) if hasattr(resolve_expression(method, f), "__record__"):
                pass
            case ast.Tuple(ctx=ast.Store()) if ValueError in caught:
                yield x
            case ast.Subscript() | ast.Call() | ast.Raise():
                yield x
            case _:
                pass
