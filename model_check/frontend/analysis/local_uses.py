"""Read from a method's syntax how it uses a local, to choose between a value and a reference."""

from __future__ import annotations

import ast
import inspect

from ..context import MethodContext
from ..diagnostics.error_recovery import nested_blocks, nodes_outside_nested_blocks
from ..python_sorts import (
    CounterSort,
    DequeSort,
    DictSort,
    ListSort,
    MutableSetSort,
    NonFieldSetSort,
)

__all__ = [
    "METHODS",
    "MUTATING",
    "has_single_reaching_definitions",
    "is_bound_once",
    "is_mutated_through_name",
]

METHODS: dict[type, tuple[str, ...]] = {
    ListSort: ("append", "extend", "insert", "pop", "remove", "clear", "sort", "reverse"),
    DequeSort: ("append", "appendleft", "extend", "pop", "popleft", "remove", "clear"),
    MutableSetSort: (
        "add",
        "discard",
        "remove",
        "clear",
        "update",
        "difference_update",
        "intersection_update",
    ),
    NonFieldSetSort: ("add", "discard"),
    CounterSort: ("pop", "clear"),
    DictSort: ("pop", "setdefault", "clear", "update"),
}
MUTATING = frozenset().union(*METHODS.values())


def is_mutated_through_name(m: MethodContext, code: ast.AST, name: str) -> bool:
    """Return whether the code seems to change the object that a local names: by an assignment, a
    method or a helper. Either answer is safe: :mod:`.shared_mutation` checks the result."""
    members = (x for cls in m.declared.annotations.records for x in vars(cls).items())
    methods = MUTATING | {k for k, x in members if inspect.isfunction(x)}
    for node in ast.walk(code):
        match node:
            case ast.Attribute(of, _, ctx) | ast.Subscript(of, _, ctx) if type(ctx) is not ast.Load:
                changed = [of]
            case ast.Call(ast.Attribute(of, method)) if method in methods:
                changed = [of]
            case ast.AugAssign(target):
                changed = [target]
            case ast.Expr(ast.Call(ast.Attribute(ast.Name(), f) | ast.Name(f), given)):
                changed = [] if f in methods or f == "require" else given
            case _:
                continue
        if name in map(_base_name_of_access_chain, changed):
            return True
    return False


def _base_name_of_access_chain(node: ast.expr) -> str | None:
    while isinstance(node, ast.Attribute | ast.Subscript):
        node = node.value
    return node.id if isinstance(node, ast.Name) else None


def _find_binding_nodes(nodes: list[ast.AST], name: str) -> list[ast.AST]:
    updated = [x.target for x in nodes if isinstance(x, ast.AugAssign)]
    return [
        x
        for x in nodes
        if (isinstance(x, ast.Name) and x.id == name and not isinstance(x.ctx, ast.Load))
        or (isinstance(x, ast.arg) and x.arg == name)
        or (isinstance(x, ast.MatchAs | ast.MatchStar) and x.name == name)
        if x not in updated
    ]


def is_bound_once(function: ast.AST, name: str) -> bool:
    """Return whether only one place binds a name."""
    return len(_find_binding_nodes(list(ast.walk(function)), name)) == 1


def has_single_reaching_definitions(
    block: list[ast.stmt], name: str, *, outer: bool = False
) -> bool:
    """Return whether each use of a local is reached by one assignment only, which precedes it in
    its own or an enclosing block. ``outer`` says that an enclosing block has assigned it."""
    is_bound = outer
    for statement in block:
        nodes = nodes_outside_nested_blocks(statement)
        if bindings := _find_binding_nodes(nodes, name):
            match [x for x in nodes if bindings[0] in ast.iter_child_nodes(x)]:
                case [
                    ast.Assign([_], value)
                    | ast.AnnAssign(value=ast.expr() as value)
                    | ast.NamedExpr(_, value)
                ] if len(bindings) == 1 and not outer and not isinstance(statement, ast.While):
                    nodes = list(ast.walk(value))
                case _:
                    return False
        if not is_bound and any(isinstance(x, ast.Name) and x.id == name for x in nodes):
            return False
        is_bound = is_bound or bool(bindings)
        blocks = nested_blocks(statement)
        if not all(has_single_reaching_definitions(x, name, outer=is_bound) for x in blocks):
            return False
    return True
