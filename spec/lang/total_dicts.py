"""Find the ``dict`` fields that always have every key, and can therefore be stored as a ``Map``.

This only selects the representation, from the spelling of the methods. The front end then refuses
whatever could leave such a field without a key.
"""

from __future__ import annotations

import ast
from enum import Enum
from typing import Any, get_args, get_origin

from .errors import SpecError
from .source import method_ast, methods_in_class_body
from .values import Sort

__all__ = ["is_total_dict"]


def is_total_dict(protocol: type[Any], name: str, annotation: Any) -> bool:
    """Return whether a field is a dict over sorts or enumerations that is only ever assigned a
    value for all of them, and from which nothing is removed."""
    if get_origin(annotation) is not dict or len(get_args(annotation)) != 2:
        return False
    key = get_args(annotation)[0]
    parts = get_args(key) if get_origin(key) is tuple else (key,)
    if not all(isinstance(x, type) and issubclass(x, Sort | Enum) for x in parts):
        return False
    methods = (x for cls in protocol.__mro__[:-1] for x in methods_in_class_body(cls).values())
    try:
        trees = [method_ast(x) for x in methods if not x.__module__.startswith(f"{__package__}.")]
    except SpecError:
        return False
    sorts = sorted(x.__name__ for x in parts)
    return not any(_may_lose_keys(node, name, sorts) for tree in trees for node in ast.walk(tree))


def _may_lose_keys(node: ast.AST, field: str, sorts: list[str]) -> bool:
    match node:
        case (
            ast.Assign(targets=[ast.Attribute(attr=name)], value=value)
            | ast.AnnAssign(target=ast.Attribute(attr=name), value=value)
        ):
            return name == field and not _has_every_key(value, sorts)
        case (
            ast.Attribute(value=ast.Attribute(attr=name), attr="pop" | "clear" | "update")
            | ast.Subscript(value=ast.Attribute(attr=name), ctx=ast.Del())
            | ast.AugAssign(target=ast.Attribute(attr=name))
        ):
            return name == field
        case ast.Tuple(elts=targets, ctx=ast.Store()):
            return any(isinstance(x, ast.Attribute) and x.attr == field for x in targets)
        case _:
            return False


def _has_every_key(value: ast.expr | None, sorts: list[str]) -> bool:
    match value:
        case ast.DictComp(key=key, generators=generators) if not any(g.ifs for g in generators):
            keys = map(ast.unparse, key.elts if isinstance(key, ast.Tuple) else [key])
            each_once = sorted(keys) == sorted(ast.unparse(g.target) for g in generators)
            return each_once and sorted(ast.unparse(g.iter) for g in generators) == sorts
        case ast.Call(func=ast.Attribute(attr="fromkeys"), args=[keys_, _]):
            return [ast.unparse(keys_)] == sorts
        case _:
            return False
