"""Translate what a node inherits from ``Node``: its effects, its empty handlers, and recovery."""

from __future__ import annotations

import ast
import inspect
from typing import Any

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.node import EFFECTS, HANDLERS, Node, durable_fields, node_types
from ....spec.lang.nodes.description import is_cluster, roles_of
from ...ir import nodes as n
from ..context import Callee, MethodContext, getattr_static
from ..dispatch import translate_expression
from ..functions import match_arguments
from ..python_sorts import CounterSort, mutable_part_sorts
from ..roles import may_arrive
from ..scope import Scope
from .containers import translate_deep_copy
from .dicts import make_dict_or_set_copy

__all__ = ["is_node_method", "recovery_as_constructor", "translate_node_method"]


def is_node_method(function: object) -> bool:
    """Return whether this is an effect or a default handler of ``Node``."""
    return any(function is vars(Node)[name] for name in (*EFFECTS, *HANDLERS))


def translate_node_method(
    m: MethodContext, function: Any, receiver: ast.expr, call: ast.Call, scope: Scope
) -> list[n.Stmt] | tuple[Callee, ast.Call]:
    """Rewrite ``node.send(...)`` to ``cluster.send(node.me, ...)``, and so each effect. A default
    handler, and an output that the cluster does not record, only evaluate their arguments."""
    name, protocol = function.__name__, m.declared.protocol
    names = list(inspect.signature(function).parameters)
    given = match_arguments(m, Callee(function, False), names, call, receiver)
    me = ast.copy_location(ast.Attribute(receiver, "me", ast.Load()), receiver)
    arguments = [me, *(given[x] for x in names[1:])]
    target = getattr_static(protocol, name)
    if len(classes := roles_of(protocol)) > 1:
        sort = translate_expression(m, receiver, scope).sort
        role: Any = m.declared.annotations.python_class_of_sort(sort)
        if name == "output" and node_types(role).output is None:
            target = None
        elif name in ("send", "broadcast") and not may_arrive(m, role, classes, given, scope):
            raise m.make_error(
                Diagnostic.NODE_CLASS,
                call,
                cls=protocol.__name__,
                problem=f"cannot carry out {name}(): no recipient takes it from a {role.__name__}",
                advice="add the sender's sort and the message's class to the types of on_message()",
            )
    if name in HANDLERS or (name == "output" and target is None):
        values = [translate_expression(m, x, scope) for x in arguments]
        return [n.Let(scope.names.fresh("ignored"), x, span=x.span) for x in values]
    if not inspect.isfunction(target):
        is_node_code = is_cluster(protocol)
        needed = "define `on_timeout(self, timer: str)`"
        if name == "reply":
            needed = "write `linearizable_as = ...`"
        raise m.make_error(
            Diagnostic.NODE_CLASS,
            call,
            cls=protocol.__name__,
            problem=f"cannot carry out {name}()",
            advice=f"{needed} in the node class"
            if is_node_code
            else "derive it from `Cluster[...]`",
        )
    m.check_may_write(call)
    return Callee(target), ast.copy_location(ast.Call(call.func, arguments, []), call)


def recovery_as_constructor(
    m: MethodContext, call: ast.Call, scope: Scope
) -> tuple[type[Any], ast.Call]:
    """Rewrite ``recovered(node)`` to a call of the node's class with its durable fields."""
    (node,) = m.expect_arguments(call, 1, "recovered")
    sort = translate_expression(m, node, scope).sort
    cls = m.declared.annotations.python_class_of_sort(sort)
    if cls is None or not issubclass(cls, Node):
        raise m.make_error(Diagnostic.EXPECTED, node, expected="a node", found=sort)
    kept = []
    for name in ("me", *durable_fields(cls)):
        field: ast.expr = ast.copy_location(ast.Attribute(node, name, ast.Load()), node)
        if isinstance((e := translate_expression(m, field, scope)).sort, CounterSort):
            field = m.wrap_ir_in_ast_node(make_dict_or_set_copy(e), node)
        elif mutable_part_sorts(e.sort):
            copying = ast.copy_location(ast.Call(call.func, [field], []), call)
            field = m.wrap_ir_in_ast_node(translate_deep_copy(m, copying, scope), node)
        kept.append(ast.keyword(name, field))
    return cls, ast.copy_location(ast.Call(call.func, [], kept), call)
