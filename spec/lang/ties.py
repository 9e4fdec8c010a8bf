"""Ties of ``max(..., key=...)`` and ``min`` over a set, as a nondeterministic choice.

Python returns the first of several best elements, and a set has no defined order. So the result
becomes a further parameter of the action, and every best element is tried. Plain Python runs the
user's own call with the chosen element moved to the front.

A handler of node code has no such parameter. There, a tie between different values is a run-time
error, so the result never depends on the order. The same rule covers the other ways to take any
one of several values: ``next(iter(values))``, ``values[0]`` and ``Counter.most_common``. After such
an error, ``check`` starts again with the handlers as plain Python, whose dicts do have an order.
"""

from __future__ import annotations

import ast
import dataclasses
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, MappingView
from contextvars import ContextVar
from enum import Enum
from functools import lru_cache
from itertools import pairwise
from operator import itemgetter
from types import GenericAlias
from typing import Any, NamedTuple, cast, get_args, get_origin

from .best_loops import match_best_loop
from .choice_loops import are_pure, determines_round, list_called_methods, match_choice_loop
from .diagnostics import Diagnostic
from .errors import SpecError
from .leniency import is_strict
from .nodes.description import is_node_class
from .protocol import Disabled, Protocol, persistence
from .resolution import local_names, resolve_expression
from .source import called_from, hints_of, method_ast, written_hints_of
from .values import Bag, Map, Set, Sort, SubsetOf, TotalOrder

__all__ = [
    "CHOSEN",
    "TieChoice",
    "best_elements",
    "chosen_first",
    "defines_node",
    "describe_ties",
    "find_tied_loops",
    "first_match",
    "dict_without_ties",
    "is_pop",
    "is_static",
    "is_values_or_set",
    "is_keyed_choice",
    "sort_without_ties",
    "source_of_sorted",
    "source_of_entries",
    "source_of_matches",
    "is_keyed_call",
    "mark_tied_counts",
    "match_first_of_set",
    "match_most_common",
    "match_most_common_value",
    "only_best",
    "part_used_of_best",
    "refuse_tied",
    "refuse_tied_rounds",
    "require_equal_values",
    "source_of_first_item",
    "source_of_values",
    "tie_choices",
]

Position = tuple[int, int]

SKIPPED_ERRORS = (
    ArithmeticError,
    AssertionError,
    AttributeError,
    LookupError,
    TypeError,
    ValueError,
)
"""What a check for ties may raise in a part that the user's own code would skip."""

CHOSEN: ContextVar[Mapping[Position, Callable[[Any], bool]] | None] = ContextVar(
    "chosen", default=None
)
"""For the position of each call in the running action, a test for its chosen element."""


class TieChoice(NamedTuple):
    """A call whose result is chosen, in statement number ``statement`` of an action."""

    name: str
    annotation: Any
    statement: int
    call: ast.Call

    @property
    def position(self) -> Position:
        return self.call.lineno, self.call.col_offset

    @property
    def key(self) -> ast.expr:
        return next(x.value for x in self.call.keywords if x.arg == "key")

    @property
    def has_default(self) -> bool:
        """Whether the result is None if there is no element."""
        return len(self.call.keywords) > 1


def is_keyed_call(node: ast.AST) -> bool:
    """Return whether a node is spelt ``max(values, key=...)`` or ``min(values, key=...)``, with or
    without ``default=None``."""
    match node:
        case ast.Call(ast.Name("max" | "min"), [values], (
            [ast.keyword("key")]
            | [ast.keyword("key"), ast.keyword("default", ast.Constant(None))]
            | [ast.keyword("default", ast.Constant(None)), ast.keyword("key")]
        )):  # fmt: skip
            return not isinstance(values, ast.Starred)
        case _:
            return False


def is_keyed_choice(node: ast.AST) -> bool:
    """As :func:`is_keyed_call`, but with any default."""
    match node:
        case ast.Call(ast.Name("max" | "min"), [values], given):
            is_keyed = {x.arg for x in given} - {"default"} == {"key"}
            return is_keyed and not isinstance(values, ast.Starred)
        case _:
            return False


def chosen_first(values: Iterable[Any], position: Position) -> Iterable[Any]:
    """Reorder the argument of the call at ``position`` so that its chosen element comes first."""
    is_chosen = (CHOSEN.get() or {}).get(position)
    if is_chosen is None:
        return values
    ordered = sorted(values, key=lambda x: not is_chosen(x))
    if not is_chosen(ordered[0] if ordered else None):
        raise Disabled
    return ordered


def best_elements(
    extremum: Callable[..., Any], values: Iterable[Any], key: Any, has_default: bool
) -> list[Any]:
    """Return what ``extremum``, which is ``max`` or ``min``, gives for some order of the values."""
    listed = list(values)
    if has_default and not listed:
        return [None]
    extremum(listed, key=key)  # an error if there is none
    return [x for x in listed if extremum([x, *listed], key=key) is x]


def source_of_values(function: ast.AST, values: ast.expr) -> ast.expr | None:
    """Return the collection whose order the argument of a keyed call has: a view of a dict, or a
    dotted name. Return None if that is not evident."""
    found = _follow_source(function, values)
    if found is None or isinstance(found, ast.Name):
        views = _list_views(function, values, set())
        return min(views, key=lambda x: (x.lineno, x.col_offset), default=found)
    return found


def _is_view(e: ast.AST) -> bool:
    match e:
        case ast.Call(ast.Attribute(_, "keys" | "values" | "items"), [], []) | ast.Call(
            ast.Name("set" | "frozenset"), [_], []
        ):
            return True
        case _:
            return isinstance(e, ast.SetComp)


def _list_views(function: ast.AST, e: ast.expr, seen: set[str]) -> Iterator[ast.expr]:
    """Yield the views and sets from which a list is put together, in any number of steps."""
    parts: list[ast.expr] = []
    match e:
        case _ if _is_view(e):
            yield e
        case ast.List(items):
            parts = [x.value for x in items if isinstance(x, ast.Starred)]
        case ast.BinOp(left, ast.Add(), right):
            parts = [left, right]
        case ast.ListComp(_, each) | ast.GeneratorExp(_, each):
            parts = [x.iter for x in each]
        case ast.Call(ast.Name("list"), [inner], []):
            parts = [inner]
        case ast.Name(name) if name not in seen:
            seen.add(name)
            parts = _list_contributions(function, name)
        case _:
            pass
    for x in parts:
        yield from _list_views(function, x, seen)


def _list_contributions(function: ast.AST, name: str) -> list[ast.expr]:
    """Return the values of a local list, and what decides the order in which it grows. There are
    none unless it is only ever a display or a comprehension, so not if it is sorted."""
    found: list[ast.expr] = []
    for x in ast.walk(function):
        match x:
            case ast.Name(own, ast.Store()) if own == name:
                value = _value_assigned_to(function, x)
                is_copy = isinstance(value, ast.Call) and ast.unparse(value.func) == "list"
                if value is None or not (
                    is_copy or isinstance(value, ast.List | ast.ListComp | ast.BinOp)
                ):
                    return []
                found.append(value)
            case ast.Call(ast.Attribute(ast.Name(own), verb), given) if own == name:
                if verb == "sort":
                    return []
                if verb in ("append", "extend"):
                    loops = (
                        y for y in ast.walk(function) if isinstance(y, ast.For) and x in ast.walk(y)
                    )
                    found += (y.iter for y in loops if name not in _names_stored_in(y))
                    found += given if verb == "extend" else ()
            case _:
                pass
    return found


def _names_stored_in(code: ast.AST) -> set[str]:
    return {x.id for x in ast.walk(code) if isinstance(x, ast.Name) and type(x.ctx) is ast.Store}


def _follow_source(function: ast.AST, values: ast.expr) -> ast.expr | None:
    match values:
        case _ if _is_view(values):
            return values
        case (
            ast.ListComp(_, [ast.comprehension(_, inner)])
            | ast.GeneratorExp(_, [ast.comprehension(_, inner)])
            | ast.Call(ast.Name("list" | "tuple"), [inner], [])
        ):
            return _follow_source(function, inner)
        case ast.Name(name):
            stores = (x for x in ast.walk(function) if isinstance(x, ast.Name) and x.id == name)
            match [x for x in stores if isinstance(x.ctx, ast.Store)]:
                case [store] if (value := _value_assigned_to(function, store)) is not None:
                    if isinstance(value, ast.List) and not value.elts:
                        loop = _find_appending_loop(function, values)
                        return (loop and _follow_source(function, loop.iter)) or values
                    is_view = (
                        isinstance(value, ast.ListComp | ast.Call) and value.lineno < values.lineno
                    )
                    return (is_view and _follow_source(function, value)) or values
                case _:
                    return values
        case ast.Attribute(ast.Name()):
            return values
        case _:
            return None


def _find_appending_loop(function: ast.AST, use: ast.Name) -> ast.For | None:
    """Return the loop with the only method call of a list, if that is over a field or a view."""
    parts = list(ast.walk(function))
    calls = [x for x in parts if isinstance(x, ast.Attribute) and ast.unparse(x.value) == use.id]
    earlier = (x for x in parts if isinstance(x, ast.For) and (x.end_lineno or 0) < use.lineno)
    match [x.attr for x in calls], [x for x in earlier if calls and calls[0] in ast.walk(x)]:
        case ["append"], [
            ast.For(_, ast.Attribute(ast.Name("self")) | ast.Call(ast.Attribute())) as loop
        ]:
            return loop
        case _:
            return None


def _value_assigned_to(function: ast.AST, target: ast.Name) -> ast.expr | None:
    assignments = (x for x in ast.walk(function) if isinstance(x, ast.Assign))
    declared = (x for x in ast.walk(function) if isinstance(x, ast.AnnAssign | ast.NamedExpr))
    annotated = next((x.value for x in declared if x.target is target), None)
    return next((x.value for x in assignments if x.targets == [target]), annotated)


def part_used_of_best(function: ast.AST, call: ast.Call) -> str | None:
    """Return ``value`` for the call in ``max(...).value``, where only a tie in that field matters.
    Return None if the whole result is used."""
    called = [x.func for x in ast.walk(function) if isinstance(x, ast.Call)]
    for x in ast.walk(function) if len(call.keywords) == 1 else ():
        if isinstance(x, ast.Attribute) and x.value is call and isinstance(x.ctx, ast.Load):
            return None if x in called else x.attr
    return None


def _is_unordered_in_node(owner: object, source: object) -> bool:
    is_sort = isinstance(source, type) and issubclass(source, Sort)
    is_unordered = isinstance(source, set | frozenset | dict | MappingView) or (
        is_sort and not issubclass(cast("Any", source), TotalOrder)
    )
    return is_unordered and _refuses_ties_in(owner)


def _refuses_ties_in(owner: object) -> bool:
    """The owner of a module's function is the dict of its globals."""
    is_own = defines_node(owner) if type(owner) is dict else is_node_class(type(owner))
    return is_own and is_strict()


def defines_node(names: Mapping[str, Any]) -> bool:
    """Return whether a module defines a node class. Its functions then refuse ties too."""
    return any(is_node_class(x) and x.__module__ == names.get("__name__") for x in names.values())


def is_static(function: ast.FunctionDef | ast.AsyncFunctionDef) -> bool:
    """Return whether a method takes no instance. It then counts as a function of its module."""
    return any(ast.unparse(x) in ("staticmethod", "classmethod") for x in function.decorator_list)


def _refuse_different(choice: str, values: Iterable[Any], advice: str) -> None:
    listed = list(values)
    if tied := [x for x in listed if x != listed[0]]:
        one, other = sorted(map(repr, (listed[0], tied[0])))
        raise Diagnostic.TIE.error(
            called_from(), choice=choice, one=one, other=other, advice=advice
        )


def only_best(
    extremum: Callable[..., Any],
    owner: object,
    source: object,
    part: str | None,
    values: Any,
    **keywords: Any,
) -> Any:
    """Call ``max`` or ``min`` in a method of ``owner``. ``source`` is the value of
    :func:`source_of_values`, or an empty dict for a view. ``part`` is as in
    :func:`part_used_of_best`.

    **Errors** BP522 for a tie between different values of a node's set or dict.
    """
    if not (_is_unordered_in_node(owner, source) and extremum in (max, min)):
        return extremum(values, **keywords)
    if not (values := list(values)):
        return extremum(values, **keywords)
    best = best_elements(extremum, values, keywords["key"], False)
    name = f"{extremum.__name__}()"
    advice = f"add what tells them apart to the key, or take the {name} of the parts that you use"
    _refuse_different(name, (x if part is None else getattr(x, part) for x in best), advice)
    return best[0]


def match_first_of_set(node: ast.AST) -> ast.Call | None:
    """Return the inner call of ``next(iter(values))``, or None for any other node."""
    match node:
        case ast.Call(ast.Name("next"), [ast.Call(ast.Name("iter"), [_], []) as inner], []):
            return inner
        case _:
            return None


def source_of_first_item(function: ast.AST, node: ast.AST) -> ast.expr | None:
    """Return :func:`source_of_values` for ``[r.value for r in replies][0]``, also if a local names
    the list. Return None for any other node.

    The first of all keys of a dict is commonly meant to be the oldest, so such code keeps running
    as plain Python, which keeps that order.
    """
    match node:
        case ast.Subscript(values, ast.Constant(0), ast.Load()):
            made: ast.expr | None = values
        case _:
            return None
    if isinstance(values, ast.Name):
        methods = (x for x in ast.walk(function) if isinstance(x, ast.Attribute))
        if any(ast.unparse(x.value) == values.id and x.attr != "count" for x in methods):
            return None  # as `values.sort()`
        store = _only_binding(function, values.id)
        made = store and _value_assigned_to(function, store)
    match made:
        case ast.ListComp(item, [first, *_]) if first.ifs or isinstance(item, ast.Attribute):
            return source_of_values(function, made)
        case ast.ListComp(_, [ast.comprehension(_, inner)]) | ast.Call(ast.Name("list"), [inner]):
            source = source_of_values(function, inner)
            return source if source and is_values_or_set(source) else None
        case _:
            return None


def is_values_or_set(e: ast.expr) -> bool:
    """Return whether an expression makes a set, or is the view of a dict's values."""
    is_keys = isinstance(e, ast.Call) and getattr(e.func, "attr", "") in ("keys", "items")
    return _is_view(e) and not is_keys


def _only_binding(function: ast.AST, name: str) -> ast.Name | None:
    """Return the target that assigns a local, if nothing else binds its name."""
    bindings = [
        x
        for x in ast.walk(function)
        if (isinstance(x, ast.Name) and x.id == name and not isinstance(x.ctx, ast.Load))
        or (isinstance(x, ast.arg) and x.arg == name)
        or (isinstance(x, ast.MatchAs | ast.MatchStar) and x.name == name)
    ]
    return bindings[0] if len(bindings) == 1 and isinstance(bindings[0], ast.Name) else None


def require_equal_values(owner: object, source: object, values: Any) -> Any:
    """Return ``values``, of which a method of ``owner`` takes the first. ``source`` is as for
    :func:`only_best`, or None if only a set has no order.

    **Errors** BP522 if a node's values have no order, and differ.
    """
    if source is None and isinstance(values, set | frozenset):
        source = values
    if _is_unordered_in_node(owner, source):
        advice = "take the min() or max() of the values, or test first that they are all equal"
        _refuse_different("taking the first value", values, advice)
    return values


def match_most_common(
    function: ast.AST, node: ast.AST
) -> tuple[ast.Name, ast.Name, ast.Call] | None:
    """Return the two targets and the call of ``value, count = counts.most_common(1)[0]``, if
    nothing else assigns ``value``. Return None for any other node."""
    match node:
        case ast.Assign(
            [ast.Tuple([ast.Name() as value, ast.Name() as count])],
            ast.Subscript(
                ast.Call(ast.Attribute(_, "most_common"), [] | [ast.Constant(1)], []) as call,
                ast.Constant(0),
            ),
        ) | ast.Assign(
            [
                ast.Tuple([ast.Tuple([ast.Name() as value, ast.Name() as count])])
                | ast.List([ast.Tuple([ast.Name() as value, ast.Name() as count])])
            ],
            ast.Call(ast.Attribute(_, "most_common"), [ast.Constant(1)], []) as call,
        ) if _only_binding(function, value.id):
            return value, count, call
        case _:
            return None


def match_most_common_value(node: ast.AST) -> ast.Attribute | None:
    """Return the method in ``counts.most_common(1)[0][0]``, or None for any other node."""
    match node:
        case ast.Subscript(
            ast.Subscript(
                ast.Call(ast.Attribute(_, "most_common") as method, [] | [ast.Constant(1)], []),
                ast.Constant(0),
            ),
            ast.Constant(0),
        ):
            return method
        case _:
            return None


def find_tied_loops(function: ast.AST) -> dict[ast.AST, ast.expr]:
    """Return the outermost loops of :mod:`.choice_loops`, each with the source of its values."""
    found, inner = dict[ast.AST, ast.expr](), set[ast.AST]()
    for x in ast.walk(function):
        if not isinstance(x, ast.For) or x in inner:
            continue
        loop = match_choice_loop(x)
        if (loop or match_best_loop(x)) and (source := source_of_values(function, x.iter)):
            inner.update(ast.walk(x))
            results = (y.id for y in (loop.targets if loop else ()) if isinstance(y, ast.Name))
            others = (y for y in ast.walk(function) if isinstance(y, ast.Name) and y not in inner)
            if loop and {y.id for y in others}.issuperset(results):
                found[x] = source
    return found


def source_of_matches(function: ast.AST, node: ast.AST) -> ast.expr | None:
    """Return :func:`source_of_values` for ``next(x for x in values if ...)``; else None."""
    match node:
        case ast.Call(ast.Name("next"), [ast.GeneratorExp() as values, *_], []):
            is_plain = list_called_methods(values) is not None
            return source_of_values(function, values) if is_plain else None
        case _:
            return None


def first_match(owner: object, source: object, methods: tuple[str, ...], values: Any) -> Any:
    """Return the iterator ``values``, which calls these methods of ``owner``, for ``next``.
    **Errors** BP522 if a node's values have no order, and differ; BP519 if one is an error."""
    if not (_is_unordered_in_node(owner, source) and are_pure(type(owner), methods)):
        return values
    try:
        listed = list(values)
    except SKIPPED_ERRORS:
        raise Diagnostic.ERROR_IN_SOME_ORDER.error(called_from(), others="") from None
    return iter(require_equal_values(owner, source, listed))


def source_of_sorted(function: ast.AST, node: ast.AST) -> ast.expr | None:
    """Return :func:`source_of_values` for ``sorted(values, key=...)``; else None."""
    match node:
        case ast.Call(ast.Name("sorted"), [values], given) if "key" in (x.arg for x in given):
            return source_of_values(function, values)
        case _:
            return None


def sort_without_ties(
    sort: Callable[..., Any], owner: object, source: object, values: Any, **keywords: Any
) -> Any:
    """Call ``sorted`` in a method of ``owner``. ``source`` is as for :func:`only_best`.
    **Errors** BP522 if different values of a node's set or dict have the same key."""
    result, key = sort(values, **keywords), keywords["key"]
    if sort is sorted and key is not None and _is_unordered_in_node(owner, source):
        for pair in pairwise(result):
            if key(pair[0]) == key(pair[1]):
                _refuse_different("sorted()", pair, "add what tells them apart to the key")
    return result


def is_pop(node: ast.AST) -> bool:
    """Return whether a node is ``xs.pop()``, which takes any element if ``xs`` is a set."""
    match node:
        case ast.Call(ast.Attribute(_, "pop"), [], []):
            return True
        case _:
            return False


def source_of_entries(function: ast.AST, node: ast.AST) -> ast.expr | None:
    """Return :func:`source_of_values` for a new dict whose keys may repeat; else None."""
    match node:
        case ast.DictComp(key, _, each):
            return None if determines_round(key, each) else source_of_values(function, each[0].iter)
        case ast.Call(ast.Name("dict"), [values], []):
            return source_of_values(function, values)
        case _:
            return None


def dict_without_ties(owner: object, source: object, pairs: Any) -> Any:
    """Return ``pairs``, of which a method of ``owner`` makes a dict.
    **Errors** BP522 if they have no order, and give a key different values."""
    if isinstance(pairs, Mapping) or not _is_unordered_in_node(owner, source):
        return pairs
    listed, seen = list(pairs), dict[Any, Any]()
    for key, value in listed:
        if (first := seen.setdefault(key, value)) != value:
            _refuse_different("this dict", (first, value), "add what tells them apart to the key")
    return listed


def refuse_tied_rounds(
    owner: object,
    source: object,
    is_greatest: bool,
    list_rows: Callable[[], list[Any]],
    methods: tuple[str, ...] = (),
) -> None:
    """Check a loop of :mod:`.best_loops` or :mod:`.choice_loops` before it runs. The first
    arguments are as for :func:`only_best`, and ``list_rows`` calls these methods of ``owner``.

    **Errors** BP522 for a tie; BP519 if a round has no rank.
    """
    if not (_is_unordered_in_node(owner, source) and are_pure(type(owner), methods)):
        return
    extremum, rounds = max if is_greatest else min, dict[Any, list[Any]]()
    try:
        for key, *row in list_rows():
            rounds.setdefault(key, []).append(row)
        ties = [best_elements(extremum, x, itemgetter(0), False) for x in rounds.values()]
    except SKIPPED_ERRORS:
        raise Diagnostic.ERROR_IN_SOME_ORDER.error(called_from(), others="") from None
    for rows in ties:
        values = (tuple(x[1:]) if x[2:] else x[1] for x in rows)
        _refuse_different("this loop", values, "add what tells them apart to a test of the loop")


def describe_ties(function: ast.AST) -> set[tuple[object, ...]]:
    """Return, by positions in the source, all that decides where a method refuses a tie."""

    def position(x: ast.AST | None) -> object:
        return x and tuple(getattr(x, name, None) for name in x._attributes)

    inner = (x for x in ast.walk(function) if isinstance(x, ast.FunctionDef) and x is not function)
    nested, found = {y for x in inner for y in ast.walk(x)}, set[tuple[object, ...]]()
    loops = find_tied_loops(function)
    for x in ast.walk(function):
        source, part = loops.get(x) or source_of_first_item(function, x), None
        source = source or source_of_matches(function, x) or source_of_entries(function, x)
        source = source or source_of_sorted(function, x)
        if isinstance(x, ast.Call) and is_keyed_choice(x):
            source, part = source_of_values(function, x.args[0]), part_used_of_best(function, x)
        elif isinstance(x, ast.For) and match_best_loop(x):
            source = source_of_values(function, x.iter)
        is_choice = match_first_of_set(x) or match_most_common_value(x) or is_pop(x)
        if source or is_choice or match_most_common(function, x):
            found.add((position(x), position(source), part, x in nested))
    return found


class _Tied(NamedTuple):
    """Stands for the most common value if there are several. Only reading it is an error."""

    values: tuple[Any, ...]


def mark_tied_counts(owner: object, counts: Any) -> Any:
    """Return a counter whose most common value is a marker if ``counts`` has a tie."""
    if not (type(counts) is Counter and counts and _refuses_ties_in(owner)):
        return counts
    top = max(counts.values())
    best = tuple(x for x, count in counts.items() if count == top)
    return Counter({_Tied(best): top}) if best[1:] else counts


def refuse_tied(value: Any) -> Any:
    """Return the value of a local that ``most_common`` has given. **Errors** BP522 for a tie."""
    if type(value) is _Tied:
        advice = "use the value only if its count excludes a tie, or take the min() of the ties"
        _refuse_different("most_common()", value.values, advice)
    return value


def tie_choices(protocol: type[Protocol], action: Callable[..., Any]) -> tuple[TieChoice, ...]:
    """Find the statements ``x = max(values, key=...)`` at the top level of an action whose values
    are the elements of a set or dict, a sort or a quorum, or some of them."""
    is_action = getattr(action, "__kind__", None) == "action"
    if not is_action or {"max", "min"}.isdisjoint(action.__code__.co_names):
        return ()
    try:
        return _find_choices(cast("Any", protocol), action)
    except SpecError:  # there is no source text, which the front end refuses
        return ()


@lru_cache(maxsize=1024)
def _find_choices(protocol: type[Protocol], action: Callable[..., Any]) -> tuple[TieChoice, ...]:
    found: list[TieChoice] = []
    tree = method_ast(action)
    for i, statement in enumerate(tree.body):
        match statement:
            case ast.Assign([target], ast.Attribute(ast.Call() as call) | (ast.Call() as call)) if (
                is_keyed_call(call) and resolve_expression(action, call.func) in (max, min)
            ):
                annotation = _element_type(protocol, action, call.args[0], tree.body[:i])
                name = target.id if isinstance(target, ast.Name) else "chosen"
                taken = {*hints_of(action), *(x.name for x in found)}
                while name in taken or (call is not statement.value and name in local_names(tree)):
                    name += "_"
                if annotation is not None and not any(map(_has_return, tree.body[:i])):
                    result = annotation | None if call.keywords[1:] else annotation
                    found.append(TieChoice(name, result, i, call))
            case _:
                pass
    return tuple(found)


def _has_return(statement: ast.stmt) -> bool:
    return any(isinstance(x, ast.Return) for x in ast.walk(statement))


def _element_type(
    protocol: type[Protocol], action: Callable[..., Any], values: ast.expr, before: list[ast.stmt]
) -> Any:
    """Return the type of the elements of an unordered collection, or None if it is not evident."""
    match values:
        case (
            ast.ListComp(ast.Name(name), [ast.comprehension(target, source)])
            | ast.SetComp(ast.Name(name), [ast.comprehension(target, source)])
            | ast.GeneratorExp(ast.Name(name), [ast.comprehension(target, source)])
        ):
            element = _element_type(protocol, action, source, before)
            if isinstance(target, ast.Tuple) and get_origin(element) is tuple:
                names = map(ast.unparse, target.elts)
                return dict(zip(names, get_args(element), strict=False)).get(name)
            return element if ast.unparse(target) == name else None
        case ast.Call(ast.Name("list"), [source], []):
            return _element_type(protocol, action, source, before)
        case ast.Call(ast.Attribute(attr="of"), [cls]):
            found = resolve_expression(action, cls)
            return found if hasattr(found, "__record__") else None
        case ast.Call(ast.Attribute(of, "keys" | "values" | "items" as part), [], []):
            return _entry_type(_declared_type(protocol, action, of, before), part)
        case ast.Name(name) if assigned := _last_assignment(name, before):
            return _element_type(protocol, action, *assigned)
        case _:
            pass
    cls, declared = (
        resolve_expression(action, values),
        _declared_type(protocol, action, values, before),
    )
    if isinstance(cls, type) and issubclass(cls, Sort):
        return None if issubclass(cls, TotalOrder) else cls
    if get_origin(declared) in (set, frozenset, Set, Bag):
        return get_args(declared)[0]
    if isinstance(declared, type) and issubclass(declared, SubsetOf):
        return cast("Any", declared).base()
    return _entry_type(declared, "keys")


def _entry_type(mapping: Any, part: str) -> Any:
    """Return the type of the keys, values or items of a mapping whose keys have no order."""
    if get_origin(mapping) not in (dict, Map) or len(get_args(mapping)) != 2:
        return None
    key, value = get_args(mapping)
    if isinstance(key, type) and issubclass(key, TotalOrder | Enum | bool):
        return None
    return {"keys": key, "values": value, "items": GenericAlias(tuple, (key, value))}[part]


def _declared_type(
    protocol: type[Protocol], action: Callable[..., Any], node: ast.expr, before: list[ast.stmt]
) -> Any:
    """Return the annotation of a field, a parameter or a part of one, or None."""
    match node:
        case ast.Attribute(ast.Name("self"), name):
            return persistence(written_hints_of(protocol).get(name))[0]
        case ast.Attribute(of, name):
            cls = _declared_type(protocol, action, of, before)
            is_record = isinstance(cls, type) and dataclasses.is_dataclass(cls)
            return written_hints_of(cls).get(name) if is_record else None
        case ast.Subscript(of) | ast.Call(ast.Attribute(of, "get" | "setdefault")):
            mapping = _declared_type(protocol, action, of, before)
            return get_args(mapping)[-1] if get_origin(mapping) in (dict, Map) else None
        case ast.Name(name) if assigned := _last_assignment(name, before):
            return _declared_type(protocol, action, *assigned)
        case ast.Name(name):
            return hints_of(action).get(name)
        case _:
            return None


def _last_assignment(name: str, before: list[ast.stmt]) -> tuple[ast.expr, list[ast.stmt]] | None:
    """Return the value that these statements last assign to a local, and those that precede it."""
    for i, statement in reversed(list(enumerate(before))):
        match statement:
            case ast.Assign([ast.Name(local)], value) if local == name:
                return value, before[:i]
            case _:
                pass
    return None
