"""Tell a method that lacks its decorator, or its right name, from a spare helper.

Both may have the same text. Only the rest of the code can show that a method is meant to run.
"""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterator
from typing import Any

from ....spec.lang.nodes.description import is_layer
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.protocol import Protocol, field_names
from ....spec.lang.source import (
    annotated_names,
    class_ast,
    method_ast,
    methods_in_class_body,
    tree_of,
)

__all__ = ["has_result", "is_meant_to_run", "list_unmarked_properties"]

OF_HELPER = ("_", "is_", "has_", "can_", "may_")
"""How the name of a helper usually begins."""


def has_result(method: ast.AST) -> bool:
    return any(isinstance(x, ast.Return) and x.value is not None for x in ast.walk(method))


def is_meant_to_run(
    protocol: type[Any], cls: type[Any], name: str, uncalled: Collection[str]
) -> bool:
    """Whether the code shows that one of the ``uncalled`` methods is no spare helper:

    - its class has nothing but such methods;
    - it extends an inherited method with ``super()``;
    - it has no result, and a guard, or changes a field that no step changes;
    - it returns a bool, and reads a field that the steps only write.
    """
    tree = method_ast(methods_in_class_body(cls)[name])
    called = {ast.unparse(x.func) for x in ast.walk(tree) if isinstance(x, ast.Call)}
    is_step = not has_result(tree) and not name.startswith("_")
    is_test = getattr(tree.returns, "id", "") == "bool"
    members = (x for x in (*vars(cls), *annotated_names(cls)) if not x.startswith(("__", "_abc_")))
    if "super" in called or ((is_step or is_test) and all(x in uncalled for x in members)):
        return True
    running = [
        method_ast(x)
        for base in protocol.__mro__
        if base not in (Protocol, object)
        for other, x in methods_in_class_body(base).items()
        if other != "init" and other not in uncalled
    ]
    fields, changed = set(field_names(protocol)), {y for x in running for y in _list_changed(x)}
    if is_step:
        has_guard = any(x.rpartition(".")[2] == "require" for x in called)
        return has_guard or bool(fields & _list_changed(tree) - changed)
    read = {y for x in running for y in _list_read(x)}
    return is_test and bool(fields & changed & _list_read(tree) - read)


def list_unmarked_properties(protocol: type[Any]) -> Iterator[str]:
    """Yield the methods that may lack ``@invariant``: each has the signature of one, stands next to
    one, and is never called. Only a search can show that this matters."""
    classes = [x for x in protocol.__mro__ if is_users(x) and not is_layer(x)]
    for cls in classes:
        methods = methods_in_class_body(cls)
        kinds = [getattr(x, "__kind__", None) for x in methods.values()]
        for i, (name, method) in enumerate(methods.items()):
            if kinds[i] or "invariant" not in kinds[max(i - 1, 0) : i + 2]:
                continue
            if name.startswith(OF_HELPER) or sum(name in vars(x) for x in protocol.__mro__) > 1:
                continue
            tree = method_ast(method)
            is_test = len(tree.args.args) == 1 and getattr(tree.returns, "id", "") == "bool"
            if is_test and not tree.decorator_list:
                nodes = (x for base in classes for x in ast.walk(tree_of(class_ast(base)[0])))
                if not any(isinstance(x, ast.Attribute) and x.attr == name for x in nodes):
                    yield name


def _list_changed(method: ast.AST) -> set[str]:
    return {x.attr for x in _find_targets(method)}


def _list_read(method: ast.AST) -> set[str]:
    attributes = {x for x in ast.walk(method) if isinstance(x, ast.Attribute)}
    return {x.attr for x in attributes.difference(_find_targets(method))}


def _find_targets(method: ast.AST) -> Iterator[ast.Attribute]:
    """Yield the attributes that a method assigns, in whole or in part, or on which it calls a
    method without using the result, as in ``self.sent.add(m)``."""
    for node in ast.walk(method):
        match node:
            case ast.Attribute(ctx=ast.Store()) | ast.Subscript(ctx=ast.Store() | ast.Del()):
                yield from _follow_path(node)
            case ast.Expr(ast.Call(ast.Attribute(value))):
                yield from _follow_path(value)
            case _:
                pass


def _follow_path(node: ast.expr) -> Iterator[ast.Attribute]:
    while isinstance(node, ast.Attribute | ast.Subscript):
        if isinstance(node, ast.Attribute):
            yield node
        node = node.value
