"""Find the fields that a node class uses like an enumeration, as in ``self.phase = 2``."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterator, Mapping
from typing import Any

from ....spec.lang.node import node_types
from ....spec.lang.source import method_ast

__all__ = ["list_fields_set_to_constants"]


def list_fields_set_to_constants(node: type[Any]) -> dict[str, list[object]]:
    """Return the fields to which every assignment gives a literal or a global, with the values."""
    constant, others = dict[str, list[object]](), set[str]()
    for method in (x for cls in node.__mro__ for x in vars(cls).values()):
        if not inspect.isfunction(method) or method.__name__.startswith("__"):
            continue
        if method.__module__ == node_types.__module__:
            continue
        parts = [*ast.walk(method_ast(method))]
        pairs = ((y, x.value) for x in parts if isinstance(x, ast.Assign) for y in x.targets)
        fixed = dict(y for pair in pairs for y in _list_constant_targets(*pair, method.__globals__))
        for x in parts:
            if isinstance(x, ast.Attribute) and isinstance(x.ctx, ast.Store):
                if x in fixed:
                    constant.setdefault(x.attr, []).append(fixed[x])
                else:
                    others.add(x.attr)
    return {k: [*dict.fromkeys(x)] for k, x in constant.items() if k not in others}


def _list_constant_targets(
    target: ast.expr, value: ast.expr, names: Mapping[str, object]
) -> Iterator[tuple[ast.expr, object]]:
    match target, value:
        case ast.Tuple(targets), ast.Tuple(values):
            for pair in zip(targets, values, strict=False):
                yield from _list_constant_targets(*pair, names)
        case _, ast.Constant(constant):
            yield target, constant
        case _, ast.Name(name) if type(names.get(name)) in (int, str):
            yield target, names[name]
        case _:
            pass
