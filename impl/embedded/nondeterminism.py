"""Warn of what usually makes a command differ between replicas, before it stops them.

These are guesses from the source text: a helper may read the clock only for a log line. So unlike
a call in the command itself, none is a reason to refuse the class.
"""

from __future__ import annotations

import ast
import dataclasses
import inspect
from collections.abc import Collection, Iterator
from types import FunctionType

from msgspec import Struct

from .codec import list_fields
from .source_analysis import is_nondeterministic, parse_reachable_functions, resolve_global

__all__ = ["PASS_IT", "list_nondeterminism_warnings"]

PASS_IT = (
    "which differs on each replica; use command_time() or command_random() of ballotproof.raft, or "
    "pass the value as an argument"
)
ORDER_READERS = ("list", "tuple", "iter", "enumerate", "deque")
ORDER_IGNORERS = ("sorted", "set", "frozenset", "len", "min", "max")


def _is_random_factory(factory: object) -> bool:
    """Return whether a factory is, or names, a clock or a source of randomness. A lambda has no
    source text of its own, so its names are looked up."""
    if is_nondeterministic(factory):
        return True
    if not isinstance(factory, FunctionType):
        return False
    names = factory.__code__.co_names
    found = [factory.__globals__.get(n) for n in names]
    for _ in range(2):  # as in datetime.datetime.now
        owners = [x for x in found if inspect.ismodule(x) or isinstance(x, type)]
        found += [getattr(x, n, None) for x in owners for n in names]
    return any(map(is_nondeterministic, found))


def _list_random_defaults(called: object, call: ast.Call) -> Iterator[str]:
    given = {x.arg for x in call.keywords}
    if None in given or any(isinstance(x, ast.Starred) for x in call.args):
        return
    if isinstance(called, type) and (
        issubclass(called, Struct) or dataclasses.is_dataclass(called)
    ):
        for name, _, factory in list_fields(called)[len(call.args) :]:
            if name not in given and _is_random_factory(factory):
                yield f"{called.__name__}.{name}"


def _reads_order(call: ast.Call, sets: Collection[str]) -> bool:
    match call:
        case ast.Call(ast.Attribute(ast.Attribute(ast.Name("self"), name), "pop"), []):
            return name in sets
        case ast.Call(ast.Name(reader), [ast.Attribute(ast.Name("self"), name)]):
            return name in sets and reader in ORDER_READERS
        case _:
            return False


def _list_unordered_uses(tree: ast.AST) -> Iterator[ast.expr]:
    """Yield the operands whose order does not matter, or which a loop may only have copied."""
    for x in ast.walk(tree):
        if isinstance(x, ast.For):
            yield x.iter
        elif isinstance(x, ast.Call) and ast.unparse(x.func) in ORDER_IGNORERS:
            yield from x.args


def list_nondeterminism_warnings(
    kind: type, name: str, records: Collection[type], sets: Collection[str]
) -> Iterator[str]:
    """Yield the warnings for a command. ``sets`` are the attributes that start as sets."""
    for function, tree in parse_reachable_functions(kind, [name], records).items():
        code, unordered = function.__code__, set(_list_unordered_uses(tree))
        for x in (x for x in ast.walk(tree) if isinstance(x, ast.Call)):
            start = (
                f"{code.co_filename}:{code.co_firstlineno + x.lineno - 1}: {kind.__name__}.{name}"
            )
            called = resolve_global(function, x.func)
            if is_nondeterministic(called):
                yield f"{start} calls {ast.unparse(x)}, {PASS_IT}"
            for field in _list_random_defaults(called, x):
                yield f"{start} uses the default of {field}, {PASS_IT}"
            if x not in unordered and _reads_order(x, sets):
                yield (
                    f"{start} calls {ast.unparse(x)}, but the order of a set differs on each "
                    "replica; use min() or sorted()"
                )
