"""Find the classes of messages that the properties of a cluster look for in ``sent``.

A local state then remembers which of these its node has sent, as it does its outputs. So the
properties see exactly what they would see in the whole network, and need not be monotone in it.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator
from typing import Any, get_args

from ...spec.lang.callees import is_user_function, names_in
from ...spec.lang.errors import SpecError
from ...spec.lang.resolution import resolve_expression
from ...spec.lang.source import method_ast

__all__ = ["find_observed_classes"]


def find_observed_classes(method: Callable[..., Any], cluster: type[Any]) -> set[type] | None:
    """Return the classes outside of which no message can affect a method of a cluster, or its
    helpers. Return None if it uses ``sent`` in any other way than these two::

        (a, b, Accept(...)) in self.sent
        ... for a, b, m in self.sent if isinstance(m, Accept)
    """
    work, found = [method], set[type]()
    for function in work:  # the list grows during iteration
        for name in names_in(function.__code__):
            members = (vars(x).get(name) for x in cluster.__mro__)
            for member in (function.__globals__.get(name), *members):
                called = getattr(member, "fget", member)
                work += [called] if is_user_function(called) and called not in work else []
        if "sent" in names_in(function.__code__):
            try:
                tree = method_ast(function)
            except SpecError:
                return None
            filters = dict(_find_filters(tree))
            for use in (x for x in ast.walk(tree) if getattr(x, "attr", None) == "sent"):
                if use not in filters:
                    return None
                classes = _resolve_classes(function, filters[use])
                if not all(isinstance(x, type) for x in classes):
                    return None
                found.update(classes)
    return found


def _find_filters(tree: ast.AST) -> Iterator[tuple[ast.AST, ast.expr]]:
    """Yield each collection of triples of which only one class is read, with that class."""
    for node in ast.walk(tree):
        match node:
            case ast.Compare(ast.Tuple([_, _, ast.Call(cls)]), [ast.In() | ast.NotIn()], [sent]):
                yield sent, cls
            case ast.GeneratorExp(_, loops) | ast.SetComp(_, loops) | ast.ListComp(_, loops):
                for i, loop in enumerate(loops):
                    yield from _find_filter_of_loop(loop, loops[i:])
            case _:
                pass


def _find_filter_of_loop(
    loop: ast.comprehension, rest: list[ast.comprehension]
) -> Iterator[tuple[ast.AST, ast.expr]]:
    match loop.target:
        case ast.Tuple([_, _, ast.Name(message)]):
            rebound = (x for later in rest[1:] for x in ast.walk(later.target))
            if any(getattr(x, "id", None) == message for x in rebound):
                return
        case _:
            return
    for test in (x for each in rest for x in each.ifs):
        is_conjunction = isinstance(test, ast.BoolOp) and isinstance(test.op, ast.And)
        for part in getattr(test, "values", ()) if is_conjunction else [test]:
            match part:
                case ast.Call(ast.Name("isinstance"), [ast.Name(name), cls]) if name == message:
                    yield loop.iter, cls
                case _:
                    pass


def _resolve_classes(function: Callable[..., Any], expression: ast.expr) -> list[Any]:
    match expression:
        case ast.Tuple(parts):
            return [x for part in parts for x in _resolve_classes(function, part)]
        case ast.BinOp(left, ast.BitOr(), right):
            return [*_resolve_classes(function, left), *_resolve_classes(function, right)]
        case _:
            resolved = resolve_expression(function, expression)
            return list(get_args(resolved)) or [resolved]
