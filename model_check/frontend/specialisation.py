"""Specialise a helper to the collections that a call passes, since Python ignores annotations.

A helper whose parameter is a ``Collection[Id]``, or has no annotation, may get a set from one call
and a dict from another. It is then translated once for each. So is a helper that a call gives
another kind of collection than it declares, if it only reads that parameter. A node's own ``send``
is translated once for each class of message, if its parameter has a type variable.
"""

from __future__ import annotations

import ast
import typing
from collections import abc
from collections.abc import Callable, Mapping
from contextlib import suppress
from types import UnionType
from typing import Any

from ...spec.lang.errors import SpecError
from ...spec.lang.source import method_ast, valid_hints_and_errors
from ...spec.lang.syntax_trees import template
from ..ir import nodes as n
from ..ir import sorts as ir
from .analysis.aliasing import is_mutable_set
from .coercion import has_unknown_element_sort, strip_optional
from .context import Callee, MethodContext, is_generic_send, is_sort_or_enum
from .dispatch import sort_supports_len, translate_expression
from .scope import Scope

__all__ = [
    "is_abstract_collection",
    "is_lazy",
    "is_only_inspected",
    "is_view",
    "specialise",
    "translate_collection_argument",
]

ABSTRACT = (
    abc.Collection, abc.Container, abc.Generator, abc.Iterable, abc.Iterator, abc.Mapping,
    abc.MutableMapping, abc.MutableSequence, abc.MutableSet, abc.Sequence, abc.Set, abc.Sized,
    abc.ItemsView, abc.KeysView, abc.ValuesView,
)  # fmt: skip
CONSUMERS = frozenset({"all", "any", "frozenset", "list", "max", "min", "set", "sorted", "sum"})
"""The functions that read any iterable once, and do not keep it."""
READERS = frozenset({"count", "get", "index", "items", "keys", "values"})


def is_abstract_collection(hint: object) -> bool:
    """Return whether an annotation allows several kinds of collection."""
    origin = typing.get_origin(hint) or hint
    if origin in (typing.Union, UnionType):
        kinds = [typing.get_origin(x) for x in typing.get_args(hint) if x is not type(None)]
        return len({*kinds}) > 1 and {*kinds} <= {dict, frozenset, list, set, tuple}
    return any(origin is x for x in ABSTRACT)


def is_view(node: ast.AST) -> bool:
    """Return whether an expression is spelt as a view of a dict."""
    match node:
        case ast.Call(ast.Attribute(_, "items" | "keys" | "values"), [], []):
            return True
        case _:
            return False


def specialise(
    m: MethodContext, callee: Callee, given: Mapping[str, ast.expr], scope: Scope
) -> Callee:
    """Add the sorts of those arguments to a callee that its own signature does not describe."""
    hints = valid_hints_and_errors(callee.function)[0]
    has_failed = m.method in m.declared.annotations.normal_forms
    sorts, views = list[tuple[str, ir.Sort]](), list[str]()
    for name, argument in given.items():
        hint = hints.get(name)
        if is_generic_send(callee) and isinstance(hint, typing.TypeVar):
            sorts.append((name, translate_expression(m, argument, scope).sort))
            continue
        if not (
            is_abstract_collection(hint) or (has_failed and not _fits(m, hint, argument, scope))
        ):
            continue
        is_mismatch = hint is not None and not is_abstract_collection(hint)
        if not _is_used_as_its_copy(m, callee.function, name, argument, scope, is_mismatch):
            continue
        try:
            sort = translate_collection_argument(m, argument, scope).sort
        except SpecError:
            if is_abstract_collection(hint):
                raise
            continue
        if sort_supports_len(strip_optional(sort)) and not has_unknown_element_sort(sort):
            sorts.append((name, sort))
            views += [name] if is_view(argument) else []
    return callee._replace(sorts=tuple(sorts), views=tuple(views))


def translate_collection_argument(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate an argument by itself. What can only be iterated over becomes a list."""
    if is_sort_or_enum(m.resolve_class(node, scope)) or is_lazy(node):
        node = template("[*xs]", node, xs=node)
    return m.require_immutable(translate_expression(m, node, scope), node)


def is_lazy(node: ast.expr) -> bool:
    """Return whether an expression is spelt as a view, a generator or a range."""
    is_range = isinstance(node, ast.Call) and ast.unparse(node.func) == "range"
    return is_range or is_view(node) or isinstance(node, ast.GeneratorExp)


def _fits(m: MethodContext, hint: Any, argument: ast.expr, scope: Scope) -> bool:
    if hint is not None and typing.get_origin(hint) not in (dict, frozenset, list, set, tuple):
        return True
    with suppress(SpecError):
        if hint is not None:
            sort = m.declared.annotations.translate_value_type(hint, m.error_factory(argument))
            translate_expression(m, argument, scope, sort)
            return True
    return False


def _is_used_as_its_copy(
    m: MethodContext,
    function: Callable[..., Any],
    name: str,
    argument: ast.expr,
    scope: Scope,
    is_mismatch: bool,
) -> bool:
    """Return whether the helper cannot tell an argument from its translation."""
    is_iterable = is_lazy(argument) or m.resolve_class(argument, scope) is not None
    if not (is_iterable or is_mismatch or is_mutable_set(argument, scope)):
        return True
    tree = method_ast(function)
    parents = {x: parent for parent in ast.walk(tree) for x in ast.iter_child_nodes(parent)}
    uses = [x for x in parents if isinstance(x, ast.Name) and x.id == name]
    if isinstance(argument, ast.GeneratorExp):  # it can be read only once
        is_once = len(uses) == 1 and not _is_repeated(uses[0], parents)
        return is_once and _is_iterated(uses[0], parents[uses[0]])
    return all(
        _is_iterated(x, parents[x])
        or _is_measured(x, parents[x])
        or (not is_iterable and _is_read(x, parents[x], parents))
        for x in uses
    )


def is_only_inspected(tree: ast.AST, name: str, definition: ast.Assign) -> bool:
    """Return whether a function only iterates over a local, measures it or tests for an item."""
    return all(
        _is_iterated(x, parent) or _is_measured(x, parent)
        for parent in ast.walk(tree)
        for x in ast.iter_child_nodes(parent)
        if isinstance(x, ast.Name) and x.id == name and x not in definition.targets
    )


def _is_repeated(node: ast.AST, parents: Mapping[ast.AST, ast.AST]) -> bool:
    while (parent := parents.get(node)) is not None:
        match parent:
            case ast.For(iter=first) | ast.comprehension(iter=first) if node is not first:
                return True
            case ast.While() | ast.Lambda():
                return True
            case ast.ListComp() | ast.SetComp() | ast.DictComp() | ast.GeneratorExp() if (
                node is not parent.generators[0]
            ):
                return True
            case _:
                node = parent
    return False


def _is_iterated(use: ast.expr, parent: ast.AST) -> bool:
    match parent:
        case ast.For(iter=domain) | ast.comprehension(iter=domain):
            return use is domain
        case ast.Call(ast.Name(function), [only]):
            return use is only and function in CONSUMERS
        case _:
            return False


def _is_measured(use: ast.expr, parent: ast.AST) -> bool:
    match parent:
        case ast.If(test) | ast.IfExp(test) | ast.UnaryOp(ast.Not(), test):
            return use is test
        case ast.Call(ast.Name("len"), [of]) | ast.Compare(_, [ast.In() | ast.NotIn()], [of]):
            return use is of
        case _:
            return False


def _is_read(use: ast.expr, parent: ast.AST, parents: Mapping[ast.AST, ast.AST]) -> bool:
    """The result of an operator has the class of an operand, so only a reader may get it."""
    match parent:
        case ast.Subscript(of, ast.Slice()) | ast.BinOp(of) | ast.BinOp(right=of) if use is of:
            return any(x(parent, parents[parent]) for x in (_is_iterated, _is_measured))
        case ast.Subscript(of, _, ast.Load()):
            return use is of
        case ast.Attribute(_, method):
            return method in READERS or method.startswith("is")
        case ast.Call(ast.Name("contains_quorum" | "enumerate" | "reversed" | "tuple" | "zip")):
            return True
        case _:
            return isinstance(parent, ast.Compare)
