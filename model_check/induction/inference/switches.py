"""Propose lemmas for a variant that switches a handler off, for all nodes or for some.

A *switch* is the test of an ``if`` that reads only constants and the node's name, so it never
changes. On one side of it, some fields may keep their initial values for ever. A base's proof
whose lemmas need every handler can weaken them where its method ``_has_switch`` returns True.
"""

from __future__ import annotations

import ast
import dataclasses
import sys
from collections.abc import Collection, Iterator
from copy import deepcopy
from itertools import product
from typing import Any

from ....spec.lang.model import constants_of
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import is_node_class, roles_of
from ....spec.lang.source import class_ast, show_type
from .overrides import Override, homes_of_types

__all__ = ["HAS_SWITCH", "propose_switch_lemmas"]

MAX_SWITCHES = 3
HAS_SWITCH = Override(
    "_has_switch", ("    def _has_switch(self) -> bool:", "        return True"), {}
)


def propose_switch_lemmas(mine: type[Any], base: type[Any]) -> Iterator[Override]:
    """Yield a lemma for each side of a switch that a variant adds, and each plain field."""
    inherited = {x for role in roles_of(base) for x in role.__mro__}
    switches = {
        (role, text): homes
        for role in roles_of(mine)
        for cls in role.__mro__
        if is_node_class(cls) and cls not in inherited
        for text, homes in _find_switches(cls, constants_of(mine))
    }
    for number, (role, text) in enumerate([*switches][:MAX_SWITCHES], 1):
        sort = node_types(role).id
        homes = {**switches[role, text], **homes_of_types([sort])}
        sides = ("if", text), ("unless", f"not ({text})")
        for (word, test), (field, claim) in product(sides, _describe_initial_values(role)):
            name = f"{field}_stays_{word}_switch_{number}"
            lines = (
                "    @invariant",
                f"    def {name}(self) -> bool:",
                f"        return all({claim} for me in {show_type(sort)} if ({test}))",
            )
            yield Override(name, lines, {**homes, "invariant": "ballotproof.spec.lang"})


def _find_switches(
    cls: type[Any], constants: Collection[str]
) -> Iterator[tuple[str, dict[str, str]]]:
    """Yield each switch as the cluster states it for a node ``me``, with its global names."""
    known = vars(sys.modules[cls.__module__])
    for statement in ast.walk(class_ast(cls)[1]):
        if isinstance(statement, ast.If):
            test = _NameTheNode().visit(deepcopy(statement.test))
            parts = [*ast.walk(test)]
            names = {x.id for x in parts if isinstance(x, ast.Name)} - {"self", "me"}
            attributes = (x for x in parts if isinstance(x, ast.Attribute))
            read = {x.attr for x in attributes if ast.unparse(x.value) == "self"}
            if read <= {*constants} and names <= known.keys():
                yield ast.unparse(test), dict.fromkeys(sorted(names), cls.__module__)


class _NameTheNode(ast.NodeTransformer):
    def visit_Attribute(self, node: ast.Attribute) -> ast.AST:
        return ast.Name("me") if ast.unparse(node) == "self.me" else self.generic_visit(node)


def _describe_initial_values(role: type[Any]) -> Iterator[tuple[str, str]]:
    for field in dataclasses.fields(role):
        if isinstance(field.default, int | None):
            relation = "is" if field.default is None else "=="
            yield field.name, f"self.nodes[me].{field.name} {relation} {field.default}"
