"""Run code under several orders of its sets and dicts, to see whether it can observe them.

The functions are recompiled so that each place which may iterate over a collection asks
:class:`Orders` for its elements. Code that is not recompiled gets a copy of a set that does so.
All collections of one size get the same permutation in one run.
Every permutation is tried up to ``EXHAUSTIVE`` elements, and the rotations in both directions
above that.
"""

from __future__ import annotations

import ast
import itertools
import math
import sys
from collections import Counter, deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import deepcopy
from functools import cache
from types import BuiltinFunctionType, FunctionType, MethodType, ModuleType
from typing import Any

from ...spec.lang.errors import Span
from ...spec.lang.model import is_class
from ...spec.lang.nodes.description import is_node_class
from ...spec.lang.nodes.shapes import SHAPES, Instance, rank
from ...spec.lang.values import Sort, TotalOrder
from .foreign_calls import Use, use_of_sets

__all__ = ["ORDERS", "AskForOrder", "Orders", "ask_for_order_at"]

EXHAUSTIVE = 4
LEAST_TABLE = 8
"""CPython's smallest set has this many places, so smaller numbers never collide."""
MOST_REMEMBERED = 4096
"""Code that makes a new closure in each call would otherwise fill the memory."""
ORDERS = "__iteration_orders__"
SETS = set, frozenset
NEVER_ITERATING = frozenset({"len", "isinstance", "range", "super"})
"""Calls of these are so frequent that they are not rewritten."""
EMPTY: dict[object, object] = {}
DICTS: tuple[type, ...] = (dict, type(EMPTY.keys()), type(EMPTY.values()), type(EMPTY.items()))


class _OrderedFrozenset(frozenset[Any]):
    """A copy of a set for code that is not recompiled. It iterates in the current order."""

    __slots__ = ("orders",)
    orders: Orders

    def __iter__(self) -> Iterator[Any]:
        return iter(self.orders.items(frozenset(self)))

    def __repr__(self) -> str:
        return f"frozenset({self.orders.show(frozenset(self))})"

    def __reduce_ex__(self, _: object) -> Any:
        return frozenset, (self.orders.serialise(frozenset(self)),)


class _OrderedSet(set[Any]):
    __slots__ = ("orders",)
    orders: Orders

    def __iter__(self) -> Iterator[Any]:
        return iter(self.orders.items(frozenset(self)))

    def __repr__(self) -> str:
        return self.orders.show(frozenset(self))

    def __reduce_ex__(self, _: object) -> Any:
        return set, (self.orders.serialise(frozenset(self)),)


# If a library puts such a copy into a node, the state has a plain set.
SHAPES[_OrderedFrozenset], SHAPES[_OrderedSet] = SHAPES[frozenset], Instance(set, set)


class Orders:
    """The order of the current run. ``largest`` is the size of the largest collection that it has
    iterated over. Only in the language do dicts have no order."""

    def __init__(self, *, permutes_dicts: bool) -> None:
        self._unordered: Any = (set, frozenset, *(DICTS if permutes_dicts else ()))
        self.turn = self.largest = 0
        self.files: set[str] = set()
        """The files whose code has iterated over such a collection, since this was cleared."""
        self.rank: Callable[[Any], str] = rank
        self._blind: dict[int, object] = {}  # callees that need no order, by `id`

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
        while frame.f_back and _is_between(frame.f_globals.get("__name__", "")):
            frame = frame.f_back
        self.files.add(frame.f_code.co_filename)
        return self._arrange(collection)

    def show(self, members: frozenset[Any]) -> str:
        return "{" + ", ".join(map(repr, self.serialise(members))) + "}"

    def serialise(self, members: frozenset[Any]) -> list[Any]:
        """List a set for a text or a pickle. Each order is a possible outcome and no error, also in
        the user's own file."""
        is_fixed = all(type(x) is int and 0 <= x < LEAST_TABLE for x in members)
        return [*members] if is_fixed else self._arrange(members)

    def ordered(self, value: Any) -> Any:
        """Return a copy of a set that iterates in the current order, and other values unchanged."""
        if not isinstance(value, SETS) or len(value) < 2:
            return value
        made = (_OrderedSet if isinstance(value, set) else _OrderedFrozenset)(value)
        made.orders = self
        return made

    def text(self, value: Any) -> Any:
        """Return a value whose sets, at any depth, are shown in the current order."""
        if type(value) in (int, str):
            return value
        copies: dict[int, Any] = {}
        try:
            for x in _list_inner_sets(value, set()):
                copies[id(x)] = self.ordered(type(x)(deepcopy(y, copies) for y in x))
            return deepcopy(value, copies) if copies else value
        except (TypeError, RecursionError):  # some part cannot be copied
            return self.ordered(value)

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

    def unpack(self, value: Any, nested: tuple[int, ...]) -> Any:
        """Like :meth:`items`, for a target that unpacks the parts at the places ``nested`` again.
        For ``(a, b), c`` that is 0."""
        value = self.items(value)
        if nested and type(value) in (tuple, list):
            places = {x + len(value) * (x < 0) for x in nested}
            return [self.ordered(x) if i in places else x for i, x in enumerate(value)]
        return value

    def rows(self, collection: Any) -> Any:
        """Prepare the elements of a loop whose target unpacks them."""
        return map(self.ordered, collection)

    def builtin(self, function: Any) -> Any:
        """Return a function that gets its sets in the current order, if it may observe that."""
        called = function.__func__ if type(function) is MethodType else function
        if id(called) in self._blind:
            return function
        if (use := use_of_sets(function)) is Use.NONE:
            if _is_lasting(called) and len(self._blind) < MOST_REMEMBERED:
                self._blind[id(called)] = called
            return function

        def call_in_order(*given: Any, **named: Any) -> Any:
            if use is Use.SHOWS:
                texts = {name: self.text(x) for name, x in named.items()}
                return function(*map(self.text, given), **texts)
            if "key" in named and callable(named["key"]):
                named["key"] = self.builtin(named["key"])
            if use is Use.CHOOSES and given[1:]:
                return function(*given, **named)
            arguments = [*map(self.ordered, given)]
            if use is Use.APPLIES:
                arguments = [self.builtin(x) for x in arguments]
            elif use is Use.FOLDS:
                arguments = [*map(self.builtin, arguments[:2]), *given[2:]]
            elif use is Use.ITERATES_FIRST:
                arguments[1:] = given[1:]
            elif use is Use.FLATTENS and given and not hasattr(given[0], "keys"):
                arguments[0] = self.rows(arguments[0])
            return function(*arguments, **named)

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


def _is_lasting(called: Any) -> bool:
    """A bound method of a built-in value is a new object each time, and not worth remembering."""
    if type(called) is BuiltinFunctionType:
        return type(called.__self__) is ModuleType
    return type(called) is FunctionType or isinstance(called, type)


def _is_between(module: str) -> bool:
    """Whether code of this module runs on behalf of recompiled code."""
    return module == __name__ or module.partition(".")[0] in sys.stdlib_module_names


def _list_inner_sets(value: Any, seen: set[int]) -> Iterator[Any]:
    """Yield the sets of several elements within containers and records, the innermost first."""
    if id(value) in seen or is_node_class(type(value)):
        return
    seen.add(id(value))
    parts: Iterable[Any] = ()
    if isinstance(value, dict):
        parts = (*value, *value.values())
    elif isinstance(value, tuple | list | deque | set | frozenset):
        parts = value
    elif not isinstance(value, type):
        names: Iterable[str] = getattr(type(value), "__dataclass_fields__", ())
        names = names or getattr(type(value), "__struct_fields__", ())
        parts = [getattr(value, x, None) for x in names]
    inner = [x for part in parts for x in _list_inner_sets(part, seen)]
    yield from inner
    if isinstance(value, set | frozenset) and type(value) in SETS and (inner or len(value) > 1):
        yield value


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


def _ask_for_rows(target: ast.expr, collection: ast.expr) -> ast.expr:
    return _ask("rows", collection) if isinstance(target, ast.Tuple | ast.List) else collection


def _list_nested_places(target: ast.expr) -> Iterator[int]:
    """Yield the indices of the parts that a target unpacks again; after a star, from the end."""
    parts, offset = getattr(target, "elts", ()), 0
    for i, part in enumerate(parts):
        if isinstance(part, ast.Starred):
            offset = len(parts)
        elif isinstance(part, ast.Tuple | ast.List):
            yield i - offset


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
        node.iter = _ask_for_rows(node.target, _ask("loop", node.iter))
        return node

    def visit_comprehension(self, node: ast.comprehension) -> ast.AST:
        self.generic_visit(node)
        if not node.is_async:
            node.iter = _ask_for_rows(node.target, _ask("items", node.iter))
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
            nested = [ast.Constant(i) for x in node.targets for i in _list_nested_places(x)]
            node.value = _ask("unpack", node.value, ast.Tuple([*nested], ast.Load()))
        return node

    def visit_BinOp(self, node: ast.BinOp) -> ast.AST:
        self.generic_visit(node)
        if isinstance(node.op, ast.Mod) and not isinstance(node.right, ast.Constant):
            node.right = _ask("text", node.right)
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
        is_known = isinstance(node.func, ast.Name) and name in NEVER_ITERATING
        if (node.args or node.keywords) and not is_known:
            node.func = _ask("builtin", node.func)
        return node


def _is_slice(target: ast.expr) -> bool:
    return isinstance(target, ast.Subscript) and isinstance(target.slice, ast.Slice)
