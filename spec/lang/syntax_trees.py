"""Substitution in Python's syntax trees, for code that rewrites a method."""

from __future__ import annotations

import ast
import copy
from collections.abc import Callable, Mapping
from typing import Any, TypeVar

__all__ = ["locate", "names_in", "rewrite", "substitute", "template"]

T = TypeVar("T", bound=ast.AST)


def names_in(*nodes: ast.AST) -> set[str]:
    return {x.id for node in nodes for x in ast.walk(node) if isinstance(x, ast.Name)}


def locate(node: T, at: ast.AST) -> T:
    """Give a new node, and its new parts, the position of another."""
    return ast.fix_missing_locations(ast.copy_location(node, at))


def rewrite(node: Any, instead: Callable[[ast.AST], ast.AST | None]) -> Any:
    """Copy a tree or a list of trees. Where ``instead`` returns a node, that replaces the part."""
    if isinstance(node, list):
        return [rewrite(x, instead) for x in node]
    if not isinstance(node, ast.AST):
        return node
    if (new := instead(node)) is None:
        new = copy.copy(node)
        for name, part in ast.iter_fields(node):
            setattr(new, name, rewrite(part, instead))
    return new


def substitute(node: ast.expr, values: Mapping[str, ast.expr]) -> ast.expr:
    """Copy an expression, with values for some names. The caller has to avoid capture."""
    result: ast.expr = rewrite(
        node, lambda x: copy.deepcopy(values.get(x.id)) if isinstance(x, ast.Name) else None
    )
    return result


def template(text: str, at: ast.AST, **parts: ast.expr) -> ast.expr:
    """Parse an expression, give it the position of ``at``, and put parts in place of some names.

    >>> log = ast.parse("self.log", mode="eval").body
    >>> ast.unparse(template("xs[:1]", log, xs=log))
    'self.log[:1]'
    """
    tree = ast.parse(text, mode="eval").body
    for x in ast.walk(tree):
        ast.copy_location(x, at)
    return substitute(tree, parts)
