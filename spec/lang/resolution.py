"""Name resolution: the object that a name in a method denotes, by Python's own rules.

The front end and the Python engine both recognise ``require``, ``range`` and the like by identity,
so an alias works and a function that merely has the same name is not mistaken for them.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable
from contextlib import suppress
from functools import lru_cache
from typing import Any

from .source import method_ast

__all__ = [
    "Missing",
    "closure_of",
    "is_private_name",
    "local_names",
    "resolve_expression",
    "resolve_name",
]


class Missing:
    """The result of looking up a name that is not defined."""


def resolve_name(method: Callable[..., Any], name: str) -> Any:
    """Resolve a name in a method: to a closure cell, a module global or a builtin, in that order.

    The result is ``Missing`` for a local, for an undefined name, and for a private name such as
    ``__limit``, which Python would mangle.
    """
    if name in local_names(method_ast(method)) or is_private_name(name):
        return Missing
    if name in method.__code__.co_freevars:
        return closure_of(method).get(name, Missing)
    if name in method.__globals__:
        return method.__globals__[name]
    return getattr(method, "__builtins__", {}).get(name, Missing)


def resolve_expression(method: Callable[..., Any], node: ast.expr) -> Any:
    """Resolve ``name`` or ``module.name`` in a method. Other expressions give ``Missing``."""
    match node:
        case ast.Name(id=name):
            return resolve_name(method, name)
        case ast.Attribute(value=of, attr=name) if inspect.ismodule(
            module := resolve_expression(method, of)
        ):
            return Missing if is_private_name(name) else getattr(module, name, Missing)
        case _:
            return Missing


def is_private_name(name: str) -> bool:
    """Return whether Python mangles this name inside a class."""
    return name[:2] == "__" and name[-2:] != "__"


def closure_of(method: Callable[..., Any]) -> dict[str, Any]:
    """Return the closure cells of a method that have a value, ``__class__`` included."""
    found = {}
    for name, cell in zip(method.__code__.co_freevars, method.__closure__ or (), strict=True):
        with suppress(ValueError):  # the cell is empty
            found[name] = cell.cell_contents
    return found


@lru_cache(maxsize=2048)
def local_names(function: ast.FunctionDef | ast.AsyncFunctionDef) -> frozenset[str]:
    """Return the names that a function binds anywhere, even in dead code; not those of
    comprehensions.

    **Source** The Python Language Reference, section 4.2.1, "Binding of names".
    """
    found = {x.arg for x in ast.walk(function.args) if isinstance(x, ast.arg)}
    work: list[ast.AST] = [*function.body]
    while work:
        match node := work.pop():
            case ast.Name(id=name, ctx=ast.Store() | ast.Del()):
                found.add(name)
            case (
                ast.MatchAs(name=str(name)) | ast.MatchStar(name=str(name))
                | ast.MatchMapping(rest=str(name)) | ast.ExceptHandler(name=str(name))
                | ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name)
                | ast.ClassDef(name=name)
            ):  # fmt: skip
                found.add(name)
            case ast.alias(name=name, asname=other):
                found.add(other or name.partition(".")[0])
            case ast.comprehension(iter=domain, ifs=tests):
                work += [domain, *tests]
                continue
            case _:
                pass
        work.extend(ast.iter_child_nodes(node))
    return frozenset(found)
