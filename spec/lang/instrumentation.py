"""Instrument a protocol's methods so that plain Python follows the language's semantics.

In Python, ``log[-1]`` is the last entry. In a specification a negative index is an error, like one
past the end, because in protocols it comes from ``log[i - 1]`` at the first entry. So the methods
are recompiled from their source with a check on each index and slice. Recompilation also makes
``implies(p, q)`` short-circuit like ``and``, and makes a ``@recursive`` helper count its depth.
"""

from __future__ import annotations
import __future__

import ast
import copy
from collections.abc import Callable
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any, TypeVar
from weakref import WeakSet

from .bytecode import compiled_functions
from .errors import SpecError
from .protocol import Protocol, implies
from .recursion import enter_recursive_call
from .resolution import resolve_name
from .source import methods_in_class_body, module_text

__all__ = ["NegativeBound", "instrument_class", "instrument_statements", "instrumented_globals"]

CHECKED_INDEX, CHECKED_SLICE = "__item_from_start__", "__part_from_start__"
ENTER_RECURSION = "__one_call_deeper__"

Limit = tuple[int, int, int]
Namespace = TypeVar("Namespace", ast.Module, ast.ClassDef)

_prepared: WeakSet[FunctionType] = WeakSet()


class NegativeBound(IndexError):
    """A bound of a slice is below zero."""


def checked_index(of: Any, index: Any) -> Any:
    """Return ``of[index]``, refusing a negative index into a sequence."""
    if type(index) is int and index < 0 and isinstance(of, tuple):
        raise IndexError(index)
    return of[index]


def checked_slice(of: Any, low: int | None, high: int | None) -> Any:
    """Return ``of[low:high]``, refusing negative bounds."""
    for bound in (low, high):
        if bound is not None and bound < 0:
            raise NegativeBound(bound)
    return of[low:high]


class _Instrumenter(ast.NodeTransformer):
    """Rewrites subscripts and slices to checked calls, and implications to ``or``.

    ``implications`` are the names that denote ``implies``. ``limit`` describes a recursive helper:
    its first line, its identity and its depth.
    """

    def __init__(self, implications: frozenset[str], limit: Limit | None = None) -> None:
        self.implications = implications
        self.limit = limit

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return node

    def visit_Constant(self, node: ast.Constant) -> ast.expr:
        return node

    def visit_Module(self, node: ast.Module) -> ast.Module:
        return self._keep_functions(node)

    def visit_ClassDef(self, node: ast.ClassDef) -> ast.ClassDef:
        return self._keep_functions(node)

    def _keep_functions(self, node: Namespace) -> Namespace:
        """Drop the statements that cannot define a function: only functions are ever run."""
        body: list[ast.stmt] = node.body
        kept = [self.visit(x) for x in body if hasattr(x, "body") or isinstance(x, ast.Match)]
        body[:] = kept or [ast.Pass(lineno=1, col_offset=0)]
        return node

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.stmt:
        node.body = list(map(self.visit, node.body))
        first = node.decorator_list[0].lineno if node.decorator_list else node.lineno
        if self.limit is not None and self.limit[0] == first:
            given: list[ast.expr] = [ast.Constant(x) for x in (node.name, *self.limit[1:])]
            call = ast.Call(ast.Name(ENTER_RECURSION, ast.Load()), given, [])
            mark = node.decorator_list[-1] if node.decorator_list else node
            whole = ast.copy_location(ast.With([ast.withitem(call)], node.body), mark)
            node.body = [ast.fix_missing_locations(whole)]
        return node

    def visit_Call(self, node: ast.Call) -> ast.expr:
        self.generic_visit(node)
        match node:
            case ast.Call(ast.Name(name), [premise, conclusion], []) if (
                name in self.implications and not any(isinstance(x, ast.Starred) for x in node.args)
            ):
                # The name is still loaded, so that a closure keeps its cell.
                refuted = ast.UnaryOp(ast.Not(), ast.BoolOp(ast.And(), [node.func, premise]))
                result = ast.copy_location(ast.BoolOp(ast.Or(), [refuted, conclusion]), node)
                return ast.fix_missing_locations(result)
            case _:
                return node

    def visit_Subscript(self, node: ast.Subscript) -> ast.expr:
        self.generic_visit(node)
        match node:
            case ast.Subscript(ctx=ast.Store() | ast.Del()) | ast.Subscript(slice=ast.Constant()):
                return node
            case ast.Subscript(slice=ast.Slice(step=None) as cut):
                none = ast.copy_location(ast.Constant(None), node)
                name, given = CHECKED_SLICE, [cut.lower or none, cut.upper or none]
            case _:
                name, given = CHECKED_INDEX, [node.slice]
        called = ast.copy_location(ast.Name(name, ast.Load()), node)
        return ast.copy_location(ast.Call(called, [node.value, *given], []), node)


def instrument_statements(body: list[ast.stmt], method: Callable[..., Any]) -> list[ast.stmt]:
    """Return an instrumented copy of some statements of a method."""
    return [_Instrumenter(_aliases_of_implies(method)).visit(s) for s in copy.deepcopy(body)]


def _aliases_of_implies(method: Callable[..., Any]) -> frozenset[str]:
    """Return the names that denote ``implies`` in a method."""
    aliases = [name for name, value in method.__globals__.items() if value is implies]
    names = (*aliases, *method.__code__.co_freevars)
    return frozenset(name for name in names if resolve_name(method, name) is implies)


def instrumented_globals(method: Callable[..., Any]) -> dict[str, Any]:
    """Add the run-time support of instrumented code to a method's globals, and return them."""
    names: dict[str, Any] = method.__globals__
    names.update(
        {
            CHECKED_INDEX: checked_index,
            CHECKED_SLICE: checked_slice,
            ENTER_RECURSION: enter_recursive_call,
        }
    )
    return names


def instrument_class(cls: type[Any]) -> None:
    """Instrument all methods of a class and of its bases, in place."""
    for base in (base for base in cls.__mro__ if base is not Protocol):
        for method in methods_in_class_body(base).values():
            if method not in _prepared:
                _prepared.add(method)
                _instrument_method(method)


def _instrument_method(method: FunctionType) -> None:
    try:
        text = module_text(method)
    except SpecError:  # run it unchanged; the front end refuses it if it is used
        return
    old, depth = method.__code__, getattr(method, "__depth__", None)
    flags = old.co_flags & __future__.annotations.compiler_flag
    limit = None if depth is None else (old.co_firstlineno, id(method), depth)
    functions = _compile_instrumented(
        old.co_filename, text, flags, _aliases_of_implies(method), limit
    )
    new = functions.get((old.co_name, old.co_firstlineno))
    if new is not None and new.co_freevars == old.co_freevars:
        instrumented_globals(method)
        method.__code__ = new


@lru_cache(maxsize=128)
def _compile_instrumented(
    file: str, text: str, flags: int, implications: frozenset[str], limit: Limit | None
) -> dict[tuple[str, int], CodeType]:
    """Instrument and compile a file, and index its functions by name and first line."""
    return compiled_functions(
        _Instrumenter(implications, limit).visit(ast.parse(text)), file, flags
    )
