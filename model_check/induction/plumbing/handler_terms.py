"""Read from a node's handlers the terms that its routine lemmas are likely to need."""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator
from contextlib import suppress
from types import FunctionType
from typing import Any, NamedTuple

from ....spec.lang.errors import SpecError
from ....spec.lang.node import node_types
from ....spec.lang.source import hints_of, method_ast
from ...ir import sorts as ir

__all__ = ["HandlerTerms", "Owner", "read_handler_terms"]

Owner = tuple[Callable[..., Any], ...]
"""Functions that lead from an int to a node, the outermost first: ``coordinator(phase_of(r))``."""


class HandlerTerms(NamedTuple):
    """``tested`` are the attributes that some condition reads. ``built`` has each record that a
    handler makes of the node's own fields, such as its ballot, with those fields."""

    tested: frozenset[str]
    built: tuple[tuple[ir.RecordSort, tuple[str, ...]], ...]
    owners: tuple[Owner, ...]


def read_handler_terms(role: type[Any], records: dict[str, ir.RecordSort]) -> HandlerTerms:
    """Collect the terms of a node class. Only the given ``records`` count as built."""
    tested, built = set[str](), dict[tuple[ir.RecordSort, tuple[str, ...]], None]()
    owners = dict[Owner, None]()
    for method, tree in _list_methods(role):
        for x in ast.walk(tree):
            if isinstance(x, ast.If | ast.IfExp | ast.While | ast.Match | ast.Return):
                test = getattr(x, "test", None) or getattr(x, "subject", None) or x
                tested.update(y.attr for y in ast.walk(test) if isinstance(y, ast.Attribute))
            elif isinstance(x, ast.Call) and isinstance(x.func, ast.Name):
                fields = (*filter(None, map(_name_own_field, x.args)),)
                if (record := records.get(x.func.id)) and len(fields) == len(record.fields) > 0:
                    built[record, fields] = None
                if owner := _read_owner(x, method.__globals__, node_types(role).id):
                    owners[owner] = None
    return HandlerTerms(frozenset(tested), (*built,), (*owners,))


def _list_methods(role: type[Any]) -> Iterator[tuple[FunctionType, ast.AST]]:
    for member in (x for cls in role.__mro__ for x in vars(cls).values()):
        method = member.fget if isinstance(member, property) else member
        if isinstance(method, FunctionType) and ".spec.lang." not in method.__module__:
            with suppress(SpecError):  # a generated method has no source
                yield method, method_ast(method)


def _name_own_field(e: ast.expr) -> str | None:
    match e:
        case ast.Attribute(ast.Name("self"), name):
            return name
        case _:
            return None


def _read_owner(e: ast.expr, names: dict[str, Any], result: type) -> Owner:
    """Return the functions of a call that has this type and one int as its argument."""
    match e:
        case ast.Call(ast.Name(name), [argument], []):
            function = names.get(name)
            if isinstance(function, FunctionType) and function.__name__ == name:
                with suppress(SpecError):
                    if [*hints_of(function).values()] == [int, result]:
                        return (function, *_read_owner(argument, names, int))
        case _:
            pass
    return ()
