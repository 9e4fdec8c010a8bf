"""Find the method to which a node's ``on_message`` hands a class of messages."""

from __future__ import annotations

import ast
import inspect
import textwrap
from collections.abc import Iterator, Sequence
from typing import Any

__all__ = ["find_message_handler"]


def find_message_handler(dispatchers: Sequence[Any], message: type) -> str | None:
    """Return the name of the method that handles this class of messages.

    ``dispatchers`` are the definitions of ``on_message``, the overriding ones first. The first
    branch that tests for the class decides. Return None unless that branch is one call of a method.
    """
    names = {cls.__name__ for cls in message.__mro__}
    for dispatcher in dispatchers:
        source = textwrap.dedent(inspect.getsource(dispatcher))
        for tested, body in _list_branches(ast.parse(source)):
            if names & tested:
                match body:
                    case [ast.Expr(ast.Call(ast.Attribute(ast.Name("self"), name)))]:
                        return name
                    case _:
                        return None
        if "super().on_message(" not in source:
            break
    return None


def _list_branches(tree: ast.AST) -> Iterator[tuple[set[str], list[ast.stmt]]]:
    """Yield the names in the test of each ``case`` and ``if`` with its body, in source order."""
    for node in ast.iter_child_nodes(tree):
        if isinstance(node, ast.match_case):
            yield _collect_names(node.pattern), node.body
        elif isinstance(node, ast.If) and _is_positive_test(node.test):
            yield _collect_names(node.test), node.body
        yield from _list_branches(node)


def _is_positive_test(test: ast.expr) -> bool:
    """Whether the test can be true only if some ``isinstance`` in it is."""
    match test:
        case ast.Call(ast.Name("isinstance")):
            return True
        case ast.BoolOp(ast.And(), operands):
            return any(map(_is_positive_test, operands))
        case _:
            return False


def _collect_names(tree: ast.AST) -> set[str]:
    parts = [*ast.walk(tree)]
    plain = {x.id for x in parts if isinstance(x, ast.Name)}
    return plain | {x.attr for x in parts if isinstance(x, ast.Attribute)}
