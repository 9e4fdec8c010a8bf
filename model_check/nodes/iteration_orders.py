"""Run code under several orders of its sets and dicts, to see whether it can observe them.

The functions are recompiled so that each place which may iterate over a collection asks
:class:`Orders` for its elements. All collections of one size get the same permutation in one run.
Every permutation is tried up to ``EXHAUSTIVE`` elements, and the rotations in both directions
above that.
"""

from __future__ import annotations

import ast
import itertools
import math
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import cache
from types import FunctionType
from typing import Any, NamedTuple

from ...spec.lang.errors import Span
from ...spec.lang.model import is_class
from ...spec.lang.nodes.shapes import rank
from ...spec.lang.values import Sort, TotalOrder

__all__ = ["ORDERS", "AskForOrder", "Orders", "ask_for_order_at"]

EXHAUSTIVE = 4
LEAST_TABLE = 8
"""CPython's smallest set has this many places, so smaller numbers never collide."""
ORDERS = "__iteration_orders__"
ITERATING = frozenset({
    "list", "tuple", "iter", "enumerate", "zip", "map", "filter", "reversed", "deque", "join",
    "extend", "extendleft", "fromkeys", "reduce", "nlargest", "nsmallest", "chain", "islice",
    "accumulate", "combinations", "permutations", "product", "pairwise", "groupby", "takewhile",
    "dropwhile", "zip_longest", "cycle", "batched", "starmap", "compress", "Counter", "dict",
    "OrderedDict", "from_iterable", "mode", "multimode",
})  # fmt: skip
"""The functions and methods of the standard library whose results depend on an argument's order."""
CHOOSING = frozenset({"min", "max", "sorted", "sum"})
"""Those that iterate over their first argument, and depend on its order for ties or a sum of lists.
"""
EMPTY: dict[object, object] = {}
DICTS: tuple[type, ...] = (dict, type(EMPTY.keys()), type(EMPTY.values()), type(EMPTY.items()))


class _Text(NamedTuple):
    text: str

    def __repr__(self) -> str:
        return self.text


class Orders:
    """The order of the current run. ``largest`` is the size of the largest collection that it has
    iterated over. Only in the language do dicts have no order."""

    def __init__(self, *, permutes_dicts: bool) -> None:
        self._unordered: Any = (set, frozenset, *(DICTS if permutes_dicts else ()))
        self.turn = self.largest = 0
        self.files: set[str] = set()
        """The files whose code has iterated over such a collection, since this was cleared."""
        self.rank: Callable[[Any], str] = rank
        self._wrappers: dict[int, Any] = {}

    def further_turns(self) -> Iterator[int]:
        """After a first run, set each other order that can make a difference."""
        try:
            while self.turn + 1 < _count_orders(self.largest):
                self.turn += 1
                yield self.turn
        finally:
            self.turn = self.largest = 0

    def items(self, collection: Any) -> Any:
        """Return the elements of a set or dict in the current order, and other values unchanged."""
        if not isinstance(collection, self._unordered) or len(collection) < 2:
            return collection
        frame: Any = sys._getframe(1)
        while frame.f_globals is globals():
            frame = frame.f_back
        self.files.add(frame.f_code.co_filename)
        return self._arrange(collection)

    def text(self, value: Any) -> Any:
        """Return what shows a set in the current order, and other values unchanged."""
        if type(value) not in (set, frozenset) or len(value) < 2:
            return value
        if all(type(x) is int and 0 <= x < LEAST_TABLE for x in value):
            return value
        shown = "{" + ", ".join(map(repr, self._arrange(value))) + "}"
        return _Text(shown if type(value) is set else f"frozenset({shown})")

    def _arrange(self, collection: Any) -> list[Any]:
        items, size = sorted(collection, key=self.rank), len(collection)
        self.largest = max(self.largest, size)
        if size <= EXHAUSTIVE:
            return [items[i] for i in _permutations(size)[self.turn % math.factorial(size)]]
        first, backwards = divmod(self.turn, 2)
        items = items[first % size :] + items[: first % size]
        return items[::-1] if backwards else items

    def elements(self, collection: Any) -> Any:
        """Like :meth:`items`, where the language leaves the order of a sort open too."""
        is_sort = is_class(collection, Sort) and not is_class(collection, TotalOrder)
        return self.items(frozenset(collection) if is_sort else collection)

    def loop(self, collection: Any) -> Any:
        """Like :meth:`items`, for a loop that must not change the size of its collection."""
        if not isinstance(collection, self._unordered):
            return collection
        items = self.items(collection)
        return items if items is collection else _while_size_is_constant(items, collection)

    def addend(self, collection: Any) -> Any:
        """Like :meth:`items`, for the right side of ``+=``."""
        return collection if isinstance(collection, Counter) else self.items(collection)

    def builtin(self, function: Any) -> Any:
        """Return a function that gets its arguments in the current order, unless it is the user's
        own function of that name."""
        if (known := self._wrappers.get(id(function))) is not None:
            return known
        if isinstance(getattr(function, "__func__", function), FunctionType):
            if function.__module__ not in ("heapq", "statistics"):
                return function
        unordered = self._unordered

        def call_in_order(*given: Any, **named: Any) -> Any:
            for argument in given:
                if isinstance(argument, unordered):
                    return function(*map(self.items, given), **named)
            return function(*given, **named)

        if getattr(function, "__module__", None) == "builtins":  # and not a bound method
            self._wrappers[id(function)] = call_in_order
        return call_in_order

    def pop(self, collection: Any, method: str) -> Any:
        """Stand for ``collection.pop()`` or ``collection.popitem()``."""
        items = self.items(collection)
        if items is collection or isinstance(collection, set) != (method == "pop"):
            return getattr(collection, method)()
        if isinstance(collection, set):
            collection.remove(items[-1])
            return items[-1]
        return items[-1], collection.pop(items[-1])


def _count_orders(size: int) -> int:
    return math.factorial(size) if size <= EXHAUSTIVE else max(24, 2 * size)


@cache
def _permutations(size: int) -> list[tuple[int, ...]]:
    return list(itertools.permutations(range(size)))


def _while_size_is_constant(items: list[Any], collection: Any) -> Iterator[Any]:
    for item in items:
        yield item
        if len(collection) != len(items):
            raise RuntimeError(f"{type(collection).__name__} changed size during iteration")


def _ask(method: str, collection: ast.expr, *more: ast.expr) -> ast.expr:
    function = ast.Attribute(ast.Name(ORDERS, ast.Load()), method, ast.Load())
    call = ast.copy_location(ast.Call(function, [collection, *more], []), collection)
    return ast.fix_missing_locations(call)


def ask_for_order_at(places: Sequence[Span], tree: ast.Module) -> None:
    """Rewrite only the loops and comprehensions in the lines of some places."""
    for node in ast.walk(tree):
        if isinstance(node, ast.For | ast.comprehension):
            if any(x.line <= node.iter.lineno <= x.end_line for x in places):
                node.iter = _ask("elements", node.iter)


class AskForOrder(ast.NodeTransformer):
    """Rewrites each place that may iterate over a collection."""

    def visit_For(self, node: ast.For) -> ast.AST:
        self.generic_visit(node)
        node.iter = _ask("loop", node.iter)
        return node

    def visit_comprehension(self, node: ast.comprehension) -> ast.AST:
        self.generic_visit(node)
        node.iter = _ask("items", node.iter)
        return node

    def visit_Starred(self, node: ast.Starred) -> ast.AST:
        self.generic_visit(node)
        if isinstance(node.ctx, ast.Load):
            node.value = _ask("items", node.value)
        return node

    def visit_FormattedValue(self, node: ast.FormattedValue) -> ast.AST:
        self.generic_visit(node)
        node.value = _ask("text", node.value)
        return node

    def visit_YieldFrom(self, node: ast.YieldFrom) -> ast.AST:
        self.generic_visit(node)
        node.value = _ask("items", node.value)
        return node

    def visit_Assign(self, node: ast.Assign) -> ast.AST:
        self.generic_visit(node)
        if all(isinstance(x, ast.Tuple | ast.List) or _is_slice(x) for x in node.targets):
            node.value = _ask("items", node.value)
        return node

    def visit_AugAssign(self, node: ast.AugAssign) -> ast.AST:
        self.generic_visit(node)
        if isinstance(node.op, ast.Add):  # a list takes any iterable, and a Counter a Counter
            node.value = _ask("addend", node.value)
        return node

    def visit_Call(self, node: ast.Call) -> ast.AST:
        self.generic_visit(node)
        name = getattr(node.func, "id", None) or getattr(node.func, "attr", None)
        if isinstance(node.func, ast.Attribute) and name in ("pop", "popitem") and not node.args:
            if not node.keywords:
                return ast.copy_location(_ask("pop", node.func.value, ast.Constant(name)), node)
        if name in ("str", "repr") and isinstance(node.func, ast.Name) and len(node.args) == 1:
            node.args = [_ask("text", *node.args)]
        is_single = name in CHOOSING and (len(node.args) == 1 or name == "sum")
        if name in ITERATING or is_single:
            node.func = _ask("builtin", node.func)
        return node


def _is_slice(target: ast.expr) -> bool:
    return isinstance(target, ast.Subscript) and isinstance(target.slice, ast.Slice)
