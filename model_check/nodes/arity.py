"""Find how many nodes it takes to violate an invariant.

``all(p(a, b) for a in Id for b in Id)`` is false only if it is for some pair of nodes, whatever the
others do. The search then tries all pairs of local states, and not all combinations.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from inspect import getattr_static
from typing import Any

from ...spec.lang.callees import is_user_function
from ...spec.lang.errors import SpecError
from ...spec.lang.resolution import resolve_expression
from ...spec.lang.source import method_ast
from ...spec.lang.values import Const

__all__ = ["find_arity"]

ALL = ast.Name("all", ast.Load())


class _ReadsAllNodes(Exception):
    """The text is not of a form that tells."""


def find_arity(method: Callable[..., Any], cluster: type[Any]) -> int | None:
    """Return the most nodes that one conjunct of a predicate reads; None if that is not evident."""
    try:
        tree = method_ast(method)
        match tree.body[ast.get_docstring(tree) is not None :]:
            case [ast.Return(ast.expr() as value)] if resolve_expression(method, ALL) is all:
                return _Conjuncts(cluster, tree).count(value, set(), set())
            case _:
                return None
    except (SpecError, _ReadsAllNodes):
        return None


class _Conjuncts:
    def __init__(self, cluster: type[Any], tree: Any, depth: int = 0) -> None:
        self.cluster, self.tree, self.depth = cluster, tree, depth
        self.own = tree.args.args[0].arg

    def count(self, e: ast.expr, bound: set[str], read: set[object]) -> int:
        """``bound`` are the variables of the enclosing loops, and ``read`` the nodes that those
        read: each a variable, or a loop over the parts of all nodes."""
        match e:
            case ast.BoolOp(ast.And(), parts):
                return max(self.count(x, bound, read) for x in parts)
            case ast.Call(ast.Name("all"), [ast.GeneratorExp(body, loops)], []):
                for loop in loops:
                    is_whole = self._has_parts_of_nodes(loop.iter)
                    read = read | (
                        {loop} if is_whole else self.nodes_read(loop.iter, bound - {"_"})
                    )
                    names = {x.id for x in ast.walk(loop.target) if isinstance(x, ast.Name)}
                    if names & bound - {"_"}:
                        raise _ReadsAllNodes
                    bound = bound | names
                    read = read.union(*(self.nodes_read(x, bound - {"_"}) for x in loop.ifs))
                return self.count(body, bound, read)
            case _:
                return len(read | self.nodes_read(e, bound - {"_"}))

    def _has_parts_of_nodes(self, e: ast.expr) -> bool:
        fields = ("nodes.values()", "nodes.items()", "outputs", "timers", "sent")
        return ast.unparse(e) in [f"{self.own}.{x}" for x in fields]

    def nodes_read(self, e: ast.AST, bound: set[str]) -> set[object]:
        """Return the variables by which some code selects nodes."""
        stored = {getattr(x, "id", None) or getattr(x, "arg", None) for x in _bindings(e)}
        return self._visit(e, {x for x in bound if x not in stored})

    def _visit(self, e: ast.AST, bound: set[str]) -> set[object]:
        match e:
            case ast.Subscript(ast.Attribute(ast.Name(own), "nodes"), ast.Name(name)) if (
                own == self.own and name in bound
            ):
                return {name}
            case ast.Call(ast.Attribute(ast.Name(own), name), arguments, []) if own == self.own:
                inner = set[object]().union(*(self._visit(x, bound) for x in arguments))
                return inner | self._visit_helper(name, arguments, bound)
            case ast.Attribute(ast.Name(own), name) if own == self.own:
                if not isinstance(getattr_static(self.cluster, name, None), Const):
                    raise _ReadsAllNodes
                return set()
            case ast.Name(name) if name in (self.own, "super"):
                raise _ReadsAllNodes
            case _:
                return set[object]().union(
                    *(self._visit(x, bound) for x in ast.iter_child_nodes(e))
                )

    def _visit_helper(self, name: str, arguments: list[ast.expr], bound: set[str]) -> set[object]:
        helper = getattr_static(self.cluster, name, None)
        if not is_user_function(helper) or self.depth > 8:
            raise _ReadsAllNodes
        tree = method_ast(helper)
        pairs = zip(tree.args.args[1:], arguments, strict=False)
        given = {p.arg: x.id for p, x in pairs if isinstance(x, ast.Name) and x.id in bound}
        if tree.decorator_list or any(isinstance(x, ast.Starred) for x in arguments):
            raise _ReadsAllNodes
        body = ast.Module(tree.body, [])
        read = _Conjuncts(self.cluster, tree, self.depth + 1).nodes_read(body, set(given))
        return {given[str(x)] for x in read}


def _bindings(e: ast.AST) -> list[ast.AST]:
    """Return the places in some code that give a variable a value."""
    if any(isinstance(x, ast.Match) for x in ast.walk(e)):
        raise _ReadsAllNodes
    stores = (x for x in ast.walk(e) if isinstance(getattr(x, "ctx", None), ast.Store))
    return [*stores, *(x for x in ast.walk(e) if isinstance(x, ast.arg))]
