"""Resolve calls of the static methods and class methods of nodes and records."""

from __future__ import annotations

import ast

from ....spec.lang.callees import is_user_function
from ....spec.lang.early_domains import rebinds_name
from ....spec.lang.source import method_ast
from ..context import Callee, MethodContext, getattr_static, is_record_class
from ..dispatch import translate_expression
from ..scope import Scope

__all__ = ["resolve_static_call"]


def resolve_static_call(
    m: MethodContext, node: ast.Call, scope: Scope
) -> tuple[Callee, ast.Call] | None:
    """Return the function that ``self.f(...)`` or ``Record.f(...)`` calls without an instance, and
    that call with the class as its first argument if it takes one. Return None for other calls."""
    if not isinstance(func := node.func, ast.Attribute):
        return None
    cls = m.resolve_class(func.value, scope)
    if isinstance(func.value, ast.Name) and func.value.id in scope.locals:
        known = m.declared.annotations
        if not any(_is_static(getattr_static(x, func.attr)) for x in known.records):
            return None
        cls = known.python_class_of_sort(translate_expression(m, func.value, scope).sort)
    if not is_record_class(cls) or not _is_static(member := getattr_static(cls, func.attr)):
        return None
    if isinstance(member, staticmethod):
        return Callee(member.__func__, is_method=False), node
    tree = method_ast(member.__func__)
    if not tree.args.args or any(rebinds_name(x, tree.args.args[0].arg) for x in ast.walk(tree)):
        return None
    unread = ast.copy_location(ast.Constant(None), func)
    call = ast.copy_location(ast.Call(func, [unread, *node.args], node.keywords), node)
    return Callee(member.__func__, False, classes=((tree.args.args[0].arg, cls),)), call


def _is_static(member: object) -> bool:
    return isinstance(member, staticmethod | classmethod) and is_user_function(member.__func__)
