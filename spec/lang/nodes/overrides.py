"""Find the methods of the cluster model that a cluster replaces with something that no host does.

An override that only observes, as for a history variable, is none of them: it always calls the
model's method with its own arguments, requires nothing, and changes only the cluster's own fields.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from types import FunctionType
from typing import Any

from ..errors import SpecError
from ..protocol import require
from ..source import method_ast
from .description import description_of, is_cluster, is_layer, is_model_method

__all__ = ["declare_abstraction", "describe_overrides", "list_restricting_overrides"]

NAMED_ELSEWHERE = ("init", "requests")
READING_METHODS = frozenset({"get", "items", "keys", "values", "count", "index", "copy", "inbox"})


_ABSTRACTIONS: set[object] = set()


def declare_abstraction(*overrides: object) -> None:
    """Declare that these overrides allow all that a host does, so that no verdict names them."""
    _ABSTRACTIONS.update(overrides)


def describe_overrides(protocol: type[Any]) -> tuple[str, ...]:
    """Return a phrase that can follow "if" for each override of a cluster that restricts it."""
    return tuple(f"a host acts as {x}() says" for x in list_restricting_overrides(protocol))


def list_restricting_overrides(protocol: type[Any]) -> list[str]:
    """Return the names of those overrides, each after that of its class."""
    if not is_cluster(protocol):
        return []
    names = [x for x in description_of(protocol).overrides if x not in NAMED_ELSEWHERE]
    own = [x for x in protocol.__mro__ if not is_layer(x)]
    return [
        f"{cls.__name__}.{name}"
        for name in names
        for cls in own
        if name in vars(cls) and vars(cls)[name] not in _ABSTRACTIONS
        if getattr(vars(cls)[name], "__kind__", "action") == "action"  # a property is no step
        if not _only_observes(protocol, name, vars(cls)[name])
    ]


def _only_observes(cluster: type[Any], name: str, method: object) -> bool:
    if not isinstance(method, FunctionType):
        return False
    try:
        return _always_calls_super(name, method) and not any(_find_effects(cluster, name, method))
    except SpecError:  # it has no source text
        return False


def _always_calls_super(name: str, method: FunctionType) -> bool:
    tree = method_ast(method)
    parameters = [x.arg for x in tree.args.args[1:]]
    call = f"super().{name}({', '.join(parameters)})"
    for statement in tree.body:
        if ast.unparse(statement) in (call, f"return {call}"):
            return True
        for x in ast.walk(statement):
            is_rebinding = isinstance(x, ast.Name) and type(x.ctx) is ast.Store
            if isinstance(x, ast.Return) or (is_rebinding and ast.unparse(x) in parameters):
                return False
    return False


def _find_effects(cluster: type[Any], name: str, method: FunctionType) -> Iterator[ast.AST]:
    """Yield what may disable the step or change the model's state, also in helpers."""
    own_fields, functions = description_of(cluster).own_fields, [method]
    for function in functions:  # the list grows during iteration
        tree = method_ast(function)
        self_name = "".join(x.arg for x in tree.args.args[:1])
        for node in ast.walk(tree):
            if isinstance(node, ast.Attribute | ast.Subscript) and type(node.ctx) is not ast.Load:
                if _field_of(node, self_name) not in own_fields:
                    yield node
            if not isinstance(node, ast.Call):
                continue
            callee: object = None
            match node.func:
                case ast.Name(called):
                    callee = function.__globals__.get(called)
                case ast.Attribute(_, called) if called in READING_METHODS:
                    pass
                case ast.Attribute(ast.Call(ast.Name("super")), called):
                    if called != name:
                        yield node
                case ast.Attribute(ast.Name(owner), called) if owner == self_name:
                    callee = getattr(cluster, called, None)
                case other if _field_of(other, self_name) not in own_fields:
                    yield node
                case _:
                    pass
            if callee is require or is_model_method(callee):
                yield node
            elif isinstance(callee, FunctionType) and callee not in functions:
                if not callee.__module__.startswith("ballotproof.spec.lang."):
                    functions.append(callee)


def _field_of(node: ast.expr, self_name: str) -> str | None:
    """Return ``x`` for an expression such as ``self.x[i].y``."""
    while isinstance(node, ast.Attribute | ast.Subscript):
        if isinstance(node, ast.Attribute) and getattr(node.value, "id", None) == self_name:
            return node.attr
        node = node.value
    return None
