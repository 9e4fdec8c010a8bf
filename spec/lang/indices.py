"""Indices that count from the start, also where Python runs the text.

To Python ``log[-1]`` is the last entry. In a specification an index below zero is a mistake, as
one past the end is: in protocols it comes from ``log[i - 1]`` at the first entry. So the methods of
a protocol are compiled once more from their text, with each lookup and slice asking first. And what
stands behind ``implies(p, ...)`` is evaluated only if ``p`` holds, as behind ``and``: a call would
evaluate it first. A helper marked ``@recursive`` counts its open calls.
"""

from __future__ import annotations
import __future__

import ast
import copy
import linecache
from collections.abc import Callable
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any
from weakref import WeakSet

from .recursion import deeper
from .source import written_methods

__all__ = ["NegativeBound", "count_from_start", "counting", "known_to"]

ITEM, PART = "__item_from_start__", "__part_from_start__"
DEEPER = "__one_call_deeper__"

_prepared: WeakSet[FunctionType] = WeakSet()


class NegativeBound(IndexError):
    """A bound of a slice is below zero."""


def item(of: Any, index: Any) -> Any:
    """``of[index]``."""
    if type(index) is int and index < 0 and isinstance(of, tuple):
        raise IndexError(index)
    return of[index]


def part(of: Any, low: int | None, high: int | None) -> Any:
    """``of[low:high]``."""
    for bound in (low, high):
        if bound is not None and bound < 0:
            raise NegativeBound(bound)
    return of[low:high]


class _Counting(ast.NodeTransformer):
    """Lookups and slices as calls, at the place of what they replace; implications as ``or``."""

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return node

    def visit_Constant(self, node: ast.Constant) -> ast.expr:
        return node

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.stmt:
        self.generic_visit(node)
        for mark in node.decorator_list:
            if isinstance(mark, ast.Call) and ast.unparse(mark.func).split(".")[-1] == "recursive":
                given = [ast.Constant(node.name), ast.Constant(node.lineno), *mark.args]
                call = ast.Call(ast.Name(DEEPER, ast.Load()), given, mark.keywords)
                whole = ast.copy_location(ast.With([ast.withitem(call)], node.body), mark)
                node.body = [ast.fix_missing_locations(whole)]
        return node

    def visit_Call(self, node: ast.Call) -> ast.expr:
        self.generic_visit(node)
        match node:
            case ast.Call(ast.Name("implies"), [premise, conclusion], []):
                refuted = ast.UnaryOp(ast.Not(), premise)
                made = ast.copy_location(ast.BoolOp(ast.Or(), [refuted, conclusion]), node)
                return ast.fix_missing_locations(made)
            case _:
                return node

    def visit_Subscript(self, node: ast.Subscript) -> ast.expr:
        self.generic_visit(node)
        match node:
            case ast.Subscript(ctx=ast.Store() | ast.Del()) | ast.Subscript(slice=ast.Constant()):
                return node
            case ast.Subscript(slice=ast.Slice(step=None) as cut):
                none = ast.copy_location(ast.Constant(None), node)
                name, given = PART, [cut.lower or none, cut.upper or none]
            case _:
                name, given = ITEM, [node.slice]
        called = ast.copy_location(ast.Name(name, ast.Load()), node)
        return ast.copy_location(ast.Call(called, [node.value, *given], []), node)


def counting(body: list[ast.stmt]) -> list[ast.stmt]:
    """The statements, with indices that count from the start. Those that are given stay."""
    return [_Counting().visit(s) for s in copy.deepcopy(body)]


def known_to(method: Callable[..., Any]) -> dict[str, Any]:
    """The names that a method can use, with those that a counting text calls."""
    names: dict[str, Any] = method.__globals__
    names.update({ITEM: item, PART: part, DEEPER: deeper})
    return names


def count_from_start(cls: type[Any]) -> None:
    """Let the indices of all methods of a class, and of its bases, count from the start."""
    for base in cls.__mro__:
        for method in written_methods(base).values():
            if method not in _prepared:
                _prepared.add(method)
                _prepare(method)


def _prepare(method: FunctionType) -> None:
    old = method.__code__
    linecache.checkcache(old.co_filename)  # it may have been read before an edit
    text = "".join(linecache.getlines(old.co_filename))
    flags = old.co_flags & __future__.annotations.compiler_flag
    new = _counted(old.co_filename, text, flags).get((old.co_qualname, old.co_firstlineno))
    if new is not None and new.co_freevars == old.co_freevars:
        known_to(method)
        method.__code__ = new


@lru_cache(maxsize=128)
def _counted(file: str, text: str, flags: int) -> dict[tuple[str, int], CodeType]:
    """The functions of a file, compiled anew, by name and first line."""
    try:
        tree = ast.parse(text)
        flags |= ast.PyCF_ALLOW_TOP_LEVEL_AWAIT  # in the cell of a notebook
        whole = compile(_Counting().visit(tree), file, "exec", flags=flags, dont_inherit=True)
    except SyntaxError:  # edited since it was imported
        return {}
    found = {}
    work = [whole]
    while work:
        code = work.pop()
        found[code.co_qualname, code.co_firstlineno] = code
        work += [x for x in code.co_consts if isinstance(x, CodeType)]
    return found
