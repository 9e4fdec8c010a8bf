"""Find the lines of a handler that change what an open fact is about.

This reads the syntax of the node class, and may miss a line. It only serves reports, and the order
in which proofs are tried.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterator
from typing import Any, get_origin

from ....spec.lang.errors import Span
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of, roles_of
from ....spec.lang.protocol import persistence
from ....spec.lang.source import method_ast, span_in, written_hints_of
from ....spec.lang.stored_types import alternatives
from ...frontend.analysis.local_uses import MUTATING
from .history import History, Member

__all__ = [
    "fields_read_by",
    "find_changes",
    "find_deciding_fields",
    "find_handler_of_node",
    "has_new_message_for_log",
]

HANDLERS = {
    "receive": "on_message",
    "timeout": "on_timeout",
    "request": "on_request",
    "start": "on_start",
    "restart": "on_start",
}
"""The method of a node that each action of its cluster calls."""
EFFECTS = {"output": "outputs", "send": "sent", "broadcast": "sent"}


def fields_read_by(history: History, lemma: Member) -> set[str]:
    """Return the fields of a node that a lemma reads, also through the methods of the history."""
    return history.list_used(lemma.attributes) & {*written_hints_of(history.subject.node)}


def find_changes(node: type[Any], action: str, message: str, fields: set[str]) -> list[Span]:
    """Return the statements by which a handler changes these fields. If it has a branch for the
    class ``message``, only that branch counts. The names ``outputs`` and ``sent`` stand for the
    calls that add to these fields of the cluster."""
    changes = _list_changes(node, action, message, fields)
    return [*dict.fromkeys(span for span, _ in changes)]


def find_deciding_fields(node: type[Any], action: str, message: str, fields: set[str]) -> set[str]:
    """Return the fields that are read by the innermost test around each of those statements."""
    tests = filter(None, (test for _, test in _list_changes(node, action, message, fields)))
    reads = (x for test in tests for x in ast.walk(test) if isinstance(x, ast.Attribute))
    return {x.attr for x in reads if ast.unparse(x.value) == "self"} & {*written_hints_of(node)}


def _list_changes(
    node: type[Any], action: str, message: str, fields: set[str]
) -> Iterator[tuple[Span, ast.expr | None]]:
    handlers = [*_definitions(node, HANDLERS.get(action, ""))]
    branches = [(file, x) for file, tree in handlers for x in _branches_for(tree, message)]
    kinds = alternatives(node_types(node).message) if message else ()
    own = next((x for x in kinds if getattr(x, "__name__", "") == message), None)
    others = {x.__name__ for x in kinds if own and isinstance(x, type) and not issubclass(own, x)}
    work, seen = branches or handlers, {HANDLERS.get(action)}
    for file, tree in work:  # the list grows during iteration
        for part, test in _walk_without(tree, others, None):
            if _changed_field(part) in fields:
                yield span_in(file, part), test
            if isinstance(part, ast.Call) and isinstance(part.func, ast.Attribute):
                if ast.unparse(part.func.value) == "self" and part.func.attr not in seen:
                    seen.add(part.func.attr)
                    work += _definitions(node, part.func.attr)


def _walk_without(
    tree: ast.AST, others: set[str], test: ast.expr | None
) -> Iterator[tuple[ast.AST, ast.expr | None]]:
    """Yield each part with the innermost test around it, but skip the branches that are only for
    the ``others`` among the classes of messages."""
    yield tree, test
    parts = [*ast.iter_child_nodes(tree)]
    match tree:
        case ast.If(ast.Call(ast.Name("isinstance"), [_, ast.Name(kind)])) if kind in others:
            parts = [*tree.orelse]
        case ast.match_case(ast.MatchClass(ast.Name(kind))) if kind in others:
            parts = []
        case ast.If() | ast.While():
            test = tree.test
        case _:
            pass
    for x in parts:
        yield from _walk_without(x, others, test)


def find_handler_of_node(node: type[Any], action: str, message: str) -> tuple[str, Span] | None:
    """Return the method that an action calls, and where it begins to handle this message."""
    for file, tree in _definitions(node, HANDLERS.get(action, "")):
        return HANDLERS[action], span_in(file, next(_branches_for(tree, message), tree))
    return None


def has_new_message_for_log(variant: type[Any], base: type[Any]) -> bool:
    """Return whether a cluster adds a message whose handler changes a sequence, or outputs."""
    own, old = (
        {x.__name__ for x in alternatives(description_of(cluster).types.message)}
        for cluster in (variant, base)
    )
    for node in roles_of(variant):
        kinds = {name: persistence(x)[0] for name, x in written_hints_of(node).items()}
        logs = {name for name, x in kinds.items() if get_origin(x) in (list, tuple)}
        if any(find_changes(node, "receive", x, {*logs, "outputs"}) for x in own - old):
            return True
    return False


def _definitions(node: type[Any], name: str) -> Iterator[tuple[str, ast.AST]]:
    """Yield the file and the syntax of a method, and of those that it reaches by ``super()``."""
    for cls in node.__mro__:
        if inspect.isfunction(method := vars(cls).get(name)):
            yield method.__code__.co_filename, method_ast(method)
            if "super" not in method.__code__.co_names:
                return


def _branches_for(handler: ast.AST, message: str) -> Iterator[ast.AST]:
    for part in ast.walk(handler):
        match part:
            case ast.match_case(test, _, body) | ast.If(test, body):
                if any(isinstance(x, ast.Name) and x.id == message for x in ast.walk(test)):
                    yield from body
            case _:
                pass


def _changed_field(part: ast.AST) -> str | None:
    match part:
        case ast.Attribute(ctx=ast.Store()) | ast.Subscript(ctx=ast.Store() | ast.Del()):
            target: ast.expr = part
        case ast.Call(ast.Attribute(target, method)) if method in MUTATING:
            pass
        case ast.Call(ast.Attribute(ast.Name("self"), method)):
            return EFFECTS.get(method)
        case _:
            return None
    while isinstance(target, ast.Attribute | ast.Subscript):
        match target:
            case ast.Attribute(ast.Name("self"), field):
                return field
            case _:
                target = target.value
    return None
