"""Calls of ``random`` in node code, as a nondeterministic choice.

A host calls the real function. In the cluster model, each statement first draws a number for each
of its calls (:class:`~.layers.model.Choices`), and the call returns the option with that number.
The instrumented Python and the front end both find the calls here, so they draw in the same order.
Options that come from a set or a dict are numbered in the order of its elements or keys.
"""

from __future__ import annotations

import ast
import random
from collections.abc import Callable, Iterator, Mapping, Sequence, Set
from typing import Any

from ..diagnostics import Diagnostic
from ..mutable_values import current_host
from ..source import called_from
from ..values import Sort

__all__ = [
    "COMPUTED_OPTIONS",
    "DRAWS",
    "count_options",
    "delay_calls",
    "draws_in",
    "in_key_order",
    "is_draw",
    "prepare_draw",
    "source_of_choice",
]

DRAWS: dict[str, Callable[..., Any]] = {
    "choice": random.choice,
    "randint": random.randint,
    "randrange": random.randrange,
}

COMPUTED_OPTIONS = 6
"""The most options of a call whose arguments are not literals. Each multiplies the steps tried."""

Function = ast.FunctionDef | ast.AsyncFunctionDef


def is_draw(node: ast.AST) -> bool:
    """Return whether a node is spelt as a call of one of the ``DRAWS``."""
    match node:
        case ast.Call(ast.Attribute(ast.Name("random"), name) | ast.Name(name), [_, *_], []):
            return name in DRAWS
        case _:
            return False


def delay_calls(function: Function) -> set[ast.AST]:
    """Return the calls whose result only becomes the delay of a timer, which the model ignores."""
    parts: set[ast.AST] = set()
    for node in ast.walk(function):
        if isinstance(node, ast.Call) and getattr(node.func, "attr", "") == "set_timer":
            for delay in (*node.args[1:], *(k.value for k in node.keywords if k.arg == "delay_ms")):
                parts.update(_terms(delay))
    loaded = (x for x in ast.walk(function) if isinstance(x, ast.Name) and x not in parts)
    used_otherwise = {x.id for x in loaded if isinstance(x.ctx, ast.Load)}
    for node in ast.walk(function):
        match node:
            case ast.Assign([ast.Name(name)], value) if name not in used_otherwise:
                parts.update(_terms(value))
            case _:
                pass
    return {x for x in parts if isinstance(x, ast.Call)}


def _terms(node: ast.expr) -> Iterator[ast.expr]:
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Add | ast.Mult):
        yield from (*_terms(node.left), *_terms(node.right))
    else:
        yield node


def draws_in(statement: ast.stmt, function: Function) -> list[ast.Call]:
    """Return the calls for which a statement draws: those that it evaluates at most once, outside
    its nested blocks."""
    repeated = (ast.stmt, ast.Lambda, ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)
    work: list[ast.AST] = [] if isinstance(statement, ast.While) else [statement]
    for node in work:  # the list grows during iteration
        work += (x for x in ast.iter_child_nodes(node) if not isinstance(x, repeated))
    calls = [x for x in work if isinstance(x, ast.Call) and is_draw(x)]
    return [x for x in calls if x not in delay_calls(function)]


def source_of_choice(call: ast.AST, function: ast.AST) -> ast.expr | None:
    """Return the collection from which the options of ``random.choice`` are listed, one for each
    element, if nothing else sees the order of that list. Of ``d.values()``, it is ``d``."""
    if not (isinstance(call, ast.Call) and is_draw(call)):
        return None
    found, is_listed = call.args[0], False
    if isinstance(found, ast.Name):
        found = _only_value(found.id, function) or found
    while True:
        match found:
            case (
                ast.Call(ast.Name("list" | "tuple"), [found], [])
                | ast.List([ast.Starred(found)])
                | ast.ListComp(_, [ast.comprehension(_, found)])
                | ast.GeneratorExp(_, [ast.comprehension(_, found)])
            ):
                is_listed = True
            case ast.Call(ast.Attribute(entries, "keys" | "values" | "items"), [], []):
                return entries if is_listed else None
            case _:
                return found if is_listed else None


def _only_value(name: str, function: ast.AST) -> ast.expr | None:
    """Return the value of a local that is assigned once, and only drawn from, counted or tested."""
    values, harmless = list[ast.expr](), set[ast.AST]()
    for node in ast.walk(function):
        match node:
            case ast.Assign([ast.Name(own) as x], ast.expr() as value) | ast.AnnAssign(
                ast.Name(own) as x, _, ast.expr() as value
            ) if own == name:
                values.append(value)
                harmless.add(x)
            case ast.Call(callee, [x]) if is_draw(node) or getattr(callee, "id", "") == "len":
                harmless.add(x)
            case ast.If(x) | ast.IfExp(x):
                harmless.update(x.values if isinstance(x, ast.BoolOp) else [x])
            case ast.UnaryOp(ast.Not(), x):
                harmless.add(x)
            case _:
                pass
    uses = {x for x in ast.walk(function) if isinstance(x, ast.Name) and x.id == name}
    return values[0] if len(values) == 1 and uses <= harmless else None


def in_key_order(source: Any) -> Any:
    """Sort a set or dict of ints or of the elements of a sort. Return anything else as it is."""
    if not isinstance(source, Set | Mapping) or not all(isinstance(x, int | Sort) for x in source):
        return source
    keys = sorted(source, key=lambda x: getattr(x, "index", x))
    return {k: source[k] for k in keys} if isinstance(source, Mapping) else keys


def count_options(call: ast.Call) -> int:
    """Return an upper bound of the number of results of a call."""
    match call.args:
        case [ast.List(items) | ast.Tuple(items)] if not any(
            isinstance(x, ast.Starred) for x in items
        ):
            return max(1, len(items))
        case _:
            try:
                name = ast.unparse(call.func).rpartition(".")[2]
                return max(1, len(_options(name, *map(ast.literal_eval, call.args))))
            except (ValueError, TypeError, OverflowError):
                return COMPUTED_OPTIONS


def _options(name: str, *arguments: Any) -> Sequence[Any]:
    if name == "choice":
        (options,) = arguments
        return list(options)
    if name == "randint":
        low, high = arguments
        return range(low, high + 1)
    return range(*arguments)


def prepare_draw(function: Callable[..., Any], count: int) -> Callable[..., Any]:
    """Return what a statement calls in place of ``function``, which has at most ``count`` results.
    In the cluster model, this draws the number of the result."""
    name = next((name for name, x in DRAWS.items() if x is function), None)
    cluster: Any = current_host.get(None)
    if name is None or not hasattr(cluster, "draw_below"):
        return function
    if count > getattr(cluster, "outcomes_left", count):  # the tables of a search have no limit
        raise Diagnostic.TOO_MANY_OUTCOMES.error(
            called_from(),
            problem=f"the step has more than {cluster.max_outcomes} outcomes",
            advice=f"write `max_outcomes = {cluster.max_outcomes * count}` in the cluster",
        )
    number: int = cluster.draw_below(count)

    def drawn(*arguments: Any) -> Any:
        options = _options(name, *arguments)
        if len(options) > count:
            raise Diagnostic.TOO_MANY_OUTCOMES.error(
                called_from(),
                problem=f"it has {len(options)} options",
                advice=f"give it at most {count}, or write its arguments as literals",
            )
        if not options:
            return function(*arguments)  # raises the error
        return options[min(number, len(options) - 1)]

    return drawn
