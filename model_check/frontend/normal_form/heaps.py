"""Expand ``heappush`` and ``heappop`` to the loops of ``heapq``, which give the same list.

**Keeps the meaning** if the heap is a dotted name, and the pushed value has no effect.
"""

from __future__ import annotations

import ast
import heapq
from collections.abc import Callable
from typing import Any

from ....spec.lang.resolution import resolve_expression
from ....spec.lang.syntax_trees import locate, rewrite, substitute
from ..scope import dotted_path
from .sequencing import sequence_effects
from .variables import Function, Versions, blocks_in

__all__ = ["expand_heap_operations"]

RISE = """
while i > 0 and item < heap[(i - 1) // 2]:
    heap[i] = heap[(i - 1) // 2]
    i = (i - 1) // 2
heap[i] = item
"""
PUSH = f"""
item = given
heap.append(item)
i = len(heap) - 1
{RISE}"""
POP = """
least = heap[0]
item = heap.pop()
if heap:
    i = 0
    while 2 * i + 1 < len(heap):
        child = 2 * i + 1
        if child + 1 < len(heap) and not heap[child] < heap[child + 1]:
            child += 1
        heap[i] = heap[child]
        i = child
""" + RISE.replace("\n", "\n    ")
LOCALS = ("child", "i", "item", "least")


def expand_heap_operations(tree: Function, method: Callable[..., Any], versions: Versions) -> None:
    def is_call(node: ast.AST, function: object, count: int) -> bool:
        match node:
            case ast.Call(f, [heap, *others], []) if len(others) == count and dotted_path(heap):
                return resolve_expression(method, f) is function
            case _:
                return False

    def expand(s: ast.stmt) -> list[ast.stmt]:
        call = s.value if isinstance(s, ast.Expr | ast.Assign) else s
        is_push = isinstance(s, ast.Expr) and is_call(call, heapq.heappush, 1)
        if not isinstance(call, ast.Call) or not (is_push or is_call(call, heapq.heappop, 0)):
            return [s]
        if is_push and any(_may_have_effect(x, method) for x in ast.walk(call.args[1])):
            return [s]
        code, names = ast.parse(PUSH if is_push else POP), {x: versions.fresh(x) for x in LOCALS}
        for x in ast.walk(code):
            ast.copy_location(x, call)
            if isinstance(x, ast.Name):
                x.id = names.get(x.id, x.id)
        given: dict[str, ast.expr] = dict(zip(("heap", "given"), call.args, strict=False))
        body = rewrite(
            code.body, lambda x: substitute(x, given) if isinstance(x, ast.Name) else None
        )
        if isinstance(s, ast.Assign):
            body.append(locate(ast.Assign(s.targets, ast.Name(names["least"], ast.Load())), s))
        return list(body)

    sequence_effects(tree, lambda x: is_call(x, heapq.heappop, 0), versions)
    for block in blocks_in(tree):
        block[:] = [x for s in block for x in expand(s)]


def _may_have_effect(node: ast.AST, method: Callable[..., Any]) -> bool:
    if isinstance(node, ast.Call):
        function = resolve_expression(method, node.func)
        return not hasattr(function, "__record__") and function not in (len, max, min)
    return isinstance(node, ast.NamedExpr)
