"""Find what makes a command differ between replicas, in its source text and that of its helpers.

A class with such a command is refused before its first write. Later, the replicas would only notice
that they have diverged, and a single one could not replay its own log.
"""

from __future__ import annotations

import ast
import builtins
import dataclasses
import inspect
import pkgutil
import sys
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from datetime import datetime
from functools import lru_cache, partial
from random import Random, SystemRandom
from types import FunctionType
from typing import Any

from msgspec import Struct

from .codec import list_fields
from .source_analysis import (
    is_application_code,
    is_nondeterministic,
    parse_function,
    parse_reachable_functions,
    resolve_global,
)

__all__ = [
    "differs_between_replicas",
    "list_nondeterminism",
    "name_constant_sets",
    "parse_helpers",
    "shows_order",
]

PASS_IT = (
    "which differs on each replica; use command_time() or command_random() of ballotproof.raft, or "
    "pass the value as an argument"
)
SORT_IT = "but the order of a set differs on each replica; use sorted()"
ADVICE = {
    "hash": "which differs on each replica for a string; use zlib.crc32 or hashlib",
    "fromtimestamp": "whose time zone may differ on each replica; add `tz=datetime.UTC`",
}
ID_ADVICE = "which differs on each replica; number the objects with a counter in the state"
INPUTS_NEEDED = (
    (Random, 1), (time.localtime, 1), (time.gmtime, 1), (time.ctime, 1), (time.asctime, 1),
    (time.strftime, 2), (datetime.fromtimestamp, 2),
)  # fmt: skip
"""With fewer arguments, these read the clock or the time zone, or take a random seed."""
ORDER_READERS = ("list", "tuple", "iter", "enumerate", "deque", "zip", "str", "repr")
ORDER_IGNORERS = ("sorted", "set", "frozenset", "len", "min", "max", "startswith", "endswith")
SET_METHODS = ("copy", "difference", "intersection", "symmetric_difference", "union")
VIEWS = (".keys()", ".items()")
"""An operator on these views of a dict gives a set."""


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


@lru_cache(1024)
def _list_locals(tree: ast.AST) -> dict[str, ast.expr | None]:
    """Return each name that a function binds, with its value if it is assigned exactly once."""
    counts, values = Counter[str](), dict[str, ast.expr | None]()
    for x in ast.walk(tree):
        match x:
            case ast.Name(name, ast.Store()) | ast.arg(name):
                counts[name] += 1
            case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value):
                values[name] = value
            case _:
                pass
    return {name: values.get(name) if n == 1 else None for name, n in counts.items()}


def _resolve(kind: type, function: FunctionType, tree: ast.AST, x: ast.expr) -> object:
    """Return what a dotted name refers to: a global, a built-in, an attribute of the class, or what
    the function imports from the standard library."""
    if isinstance(x, ast.Name):
        x = _list_locals(tree).get(x.id) or x
    first, *rest = ast.unparse(x).split(".")
    if first == "self" and len(rest) == 1:
        found = inspect.getattr_static(kind, rest[0], None)
        return getattr(found, "__wrapped__", found)
    for node in (x for x in ast.walk(tree) if isinstance(x, ast.Import | ast.ImportFrom)):
        for alias in (x for x in node.names if (x.asname or x.name) == first):
            module = [str(node.module)] if isinstance(node, ast.ImportFrom) else []
            dotted = ".".join([*module, alias.name, *rest])
            if dotted.partition(".")[0] in sys.stdlib_module_names:
                with suppress(ImportError, AttributeError, ValueError):
                    return pkgutil.resolve_name(dotted)
    code = function.__code__
    if first in (*code.co_varnames, *code.co_cellvars, *code.co_freevars, *_list_locals(tree)):
        return None
    if isinstance(x, ast.Attribute) and isinstance(resolve_global(function, x.value), Random):
        return getattr(Random(), x.attr, None)  # a global generator is not replicated
    return resolve_global(function, x) or vars(builtins).get(ast.unparse(x))


def differs_between_replicas(called: object, call: ast.Call) -> bool:
    if isinstance(called, partial):
        return _is_random_factory(called.func)
    if isinstance(called, FunctionType) and called.__name__ == "<lambda>":
        return _is_random_factory(called)
    given = len(call.args) + len(call.keywords)
    lacks_input = any(
        callable(called) and called == x and given < least for x, least in INPUTS_NEEDED
    )
    return lacks_input or called is hash or called is SystemRandom or is_nondeterministic(called)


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
        case ast.Call(ast.Attribute(x, "pop"), []):
            return ast.unparse(x) in sets
        case ast.Call(ast.Attribute(ast.Constant(), "join"), [x]):
            return ast.unparse(x) in sets
        case ast.Call(ast.Name("min" | "max"), [x], [*options]):  # a tuple is taken to break ties
            keys = (getattr(y.value, "body", y.value) for y in options if y.arg == "key")
            return ast.unparse(x) in sets and any(not isinstance(y, ast.Tuple) for y in keys)
        case ast.Call(ast.Name(reader), given):
            return reader in ORDER_READERS and any(ast.unparse(x) in sets for x in given)
        case _:
            return False


def _is_set(x: ast.expr, sets: Collection[str]) -> bool:
    match x:
        case ast.SetComp() | ast.Set([_, _, *_]) | ast.Call(ast.Name("set" | "frozenset"), [_]):
            return True
        case ast.BinOp(left, ast.BitOr() | ast.BitAnd() | ast.BitXor() | ast.Sub(), right):
            return any(_is_set(y, sets) or ast.unparse(y).endswith(VIEWS) for y in (left, right))
        case ast.Call(ast.Attribute(owner, method)):
            return method in SET_METHODS and _is_set(owner, sets)
        case _:
            return ast.unparse(x) in sets


def name_constant_sets(tree: ast.AST, evaluate: Callable[[ast.expr], object]) -> set[str]:
    """Return how some code names the sets of modules and classes. Integers keep their order."""
    names = (x for x in ast.walk(tree) if isinstance(x, ast.Name | ast.Attribute))
    values: dict[str, Any] = {ast.unparse(x): evaluate(x) for x in names}
    return {
        name
        for name, x in values.items()
        if isinstance(x, set | frozenset) and len(x) > 1 and not all(type(y) is int for y in x)
    }


def shows_order(statement: ast.AST, sets: Collection[str]) -> bool:
    """Whether a statement makes a sequence in the order of a set."""
    if isinstance(statement, ast.For):
        return _is_set(statement.iter, sets) and any(_list_extended(statement))
    unordered, parts = {*_list_unordered_uses(statement)}, [*ast.walk(statement)]
    made = (x for x in parts if x not in unordered and not isinstance(x, ast.DictComp))
    return any(
        any(_is_set(over, sets) for over in _list_ordered_sources(x))
        or (isinstance(x, ast.Call) and _reads_order(x, sets))
        for x in made
    )


def _list_extended(loop: ast.For) -> Iterator[str]:
    for x in ast.walk(loop):
        match x:
            case ast.Call(ast.Attribute(ast.Name(name), "append" | "extend" | "insert")):
                yield name
            case _:
                pass


def _list_ordered_locals(tree: ast.AST, sets: Collection[str]) -> Iterator[ast.expr]:
    """Yield the sets in whose order a local list is made, if it is returned or stored unsorted."""
    nodes = [*ast.walk(tree)]
    made = [(n, x.iter) for x in nodes if isinstance(x, ast.For) for n in _list_extended(x)]
    made += ((n, y) for n, x in _list_locals(tree).items() for y in _list_ordered_sources(x))
    called = {ast.unparse(x.func) for x in nodes if isinstance(x, ast.Call)}
    kept = (x.value for x in nodes if isinstance(x, ast.Return | ast.Assign))
    names = {x.id for x in kept if isinstance(x, ast.Name) and _list_locals(tree).get(x.id)}
    yield from (x for n, x in made if n in names and f"{n}.sort" not in called and _is_set(x, sets))


def _name_sets(tree: ast.AST, known: Collection[str]) -> set[str]:
    """Return how a function names sets: the known ones, and its variables that hold one."""
    sets = set(known)
    for name, value in _list_locals(tree).items():
        if value is not None and _is_set(value, sets):
            sets.add(name)
    return sets


def _list_ordered_sources(x: ast.AST | None) -> list[ast.expr]:
    """Return the collections whose order shows in the value of an expression."""
    match x:
        case ast.ListComp(_, loops) | ast.DictComp(_, _, loops):
            return [loop.iter for loop in loops]
        case ast.JoinedStr(parts):
            return [x.value for x in parts if isinstance(x, ast.FormattedValue)]
        case ast.List(items) | ast.Tuple(items):
            return [item.value for item in items if isinstance(item, ast.Starred)]
        case ast.Call(ast.Name("list" | "tuple"), [ast.GeneratorExp(_, loops)]):
            return [loop.iter for loop in loops]
        case (
            ast.Call(ast.Name("list" | "tuple") | ast.Attribute(ast.Constant(), "join"), [source])
            | ast.Call(ast.Name("next"), [ast.Call(ast.Name("iter"), [source]), *_])
            | ast.Call(ast.Attribute(source, "pop"), [])
            | ast.Call(ast.Attribute(_, "fromkeys"), [source, *_])
        ):
            return [source]
        case ast.Call(ast.Name("next"), [ast.GeneratorExp(_, [loop]), *_]):
            return [] if any(" == " in ast.unparse(test) for test in loop.ifs) else [loop.iter]
        case _:
            return []


def _keeps_order(x: ast.AST) -> bool:
    """Whether a statement in a loop returns an element, or adds one to a sequence of the state."""
    match x:
        case ast.Return(value):
            return not isinstance(value, ast.Constant | None)
        case ast.Call(ast.Attribute(owner, "append" | "appendleft" | "extend" | "insert")):
            return isinstance(owner, ast.Attribute) and ast.unparse(owner).startswith("self.")
        case ast.AugAssign(ast.Attribute(), ast.Add(), ast.Tuple() | ast.List()):
            return True
        case _:
            return False


def _list_ordered_loops(tree: ast.AST, sets: Collection[str]) -> Iterator[ast.expr]:
    """Yield the sets whose order a loop or an expression stores or returns."""
    yield from _list_ordered_locals(tree, sets)
    for x in ast.walk(tree):
        match x:
            case ast.For(iter=over) if _is_set(over, sets) and any(map(_keeps_order, ast.walk(x))):
                yield over
            case ast.For(iter=over, body=[*_, ast.Break()]) | ast.Assign(
                [ast.Tuple([*_, ast.Starred()])], over
            ) if _is_set(over, sets):
                yield over  # it takes the first element
            case ast.Return(value) | ast.Assign([ast.Attribute()], value):
                yield from (over for over in _list_ordered_sources(value) if _is_set(over, sets))
            case ast.Call(ast.Attribute(_, "extend"), [over]) if _keeps_order(x):
                yield from (s for s in (over, *_list_ordered_sources(over)) if _is_set(s, sets))
            case _:
                pass


def _list_unordered_uses(tree: ast.AST) -> Iterator[ast.expr]:
    """Yield the operands whose order does not matter, or which a loop may only have copied."""
    text = ast.unparse(tree)
    for x in ast.walk(tree):
        if isinstance(x, ast.For):
            yield x.iter
        elif isinstance(x, ast.Assign) and f"{ast.unparse(x.targets[0])}.sort(" in text:
            yield x.value
        elif isinstance(x, ast.Call) and ast.unparse(x.func).split(".")[-1] in ORDER_IGNORERS:
            yield from x.args


def _list_kept_values(tree: ast.AST) -> set[ast.AST]:
    """Return all parts of what a function returns or puts into the state, except in comparisons."""
    kept: set[ast.AST] = set()
    compared: set[ast.AST] = set()
    for x in ast.walk(tree):
        match x:
            case ast.Compare() | ast.Call(ast.Name("len")):
                compared.update(ast.walk(x))
            case ast.Return() | ast.Call(ast.Name("id"), [ast.Name("self")]):
                kept.update(ast.walk(x))
            case ast.Assign() | ast.AugAssign() | ast.AnnAssign() | ast.Expr():
                if ast.unparse(x).startswith("self."):
                    kept.update(ast.walk(x))
            case _:
                pass
    return kept - compared


def _list_indirect_helpers(kind: type, function: FunctionType, tree: ast.AST) -> Iterator[object]:
    """Yield the functions in a closure, and the methods of global objects whose results are used.
    A call that is a statement of its own, as for a metric, passes nothing to the command."""
    for cell in function.__closure__ or ():
        with suppress(ValueError):  # the cell is empty
            if isinstance(cell.cell_contents, FunctionType):
                yield cell.cell_contents
    statements = {x.value for x in ast.walk(tree) if isinstance(x, ast.Expr)}
    for x in ast.walk(tree):
        if isinstance(x, ast.Call) and isinstance(x.func, ast.Attribute) and x not in statements:
            owner = type(_resolve(kind, function, tree, x.func.value))
            if is_application_code(owner, kind):
                yield from parse_reachable_functions(owner, [x.func.attr])


def parse_helpers(
    kind: type, name: str, records: Collection[type]
) -> dict[FunctionType, ast.FunctionDef]:
    """Parse a command and its helpers, also those that its stored fingerprint leaves out."""
    also: list[object] = []
    while True:
        found = parse_reachable_functions(kind, [name], records, also)
        indirect = (x for f, tree in found.items() for x in _list_indirect_helpers(kind, f, tree))
        if not (more := [x for x in indirect if x not in also]):
            return found
        also += more


def _list_causes_in_decorators(kind: type, name: str) -> Iterator[str]:
    """Yield the values that a decorator stores or passes on. One that only times a call is fine."""
    wrapper = inspect.getattr_static(kind, name)
    while inner := getattr(wrapper, "__wrapped__", None):
        if isinstance(wrapper, FunctionType) and (tree := parse_function(code := wrapper.__code__)):
            kept = _list_kept_values(tree)
            values = [_list_locals(tree).get(x.id) for x in kept if isinstance(x, ast.Name)]
            kept.update(x for value in values if value for x in ast.walk(value))
            for x in (x for x in ast.walk(tree) if isinstance(x, ast.Call) and x in kept):
                if differs_between_replicas(_resolve(kind, wrapper, tree, x.func), x):
                    place = f"{code.co_filename}:{code.co_firstlineno + x.lineno - 1}"
                    yield f"{place}: {kind.__name__}.{name} calls {ast.unparse(x)}, {PASS_IT}"
        wrapper = inner


def list_nondeterminism(
    kind: type, name: str, records: Collection[type], sets: Collection[str]
) -> Iterator[str]:
    """Yield each cause in a command. ``sets`` are the attributes that start as sets."""
    yield from _list_causes_in_decorators(kind, name)
    for function, tree in parse_helpers(kind, name, records).items():
        code, unordered = function.__code__, set(_list_unordered_uses(tree))
        known = {f"self.{x}" for x in sets}
        known |= name_constant_sets(tree, partial(_resolve, kind, function, tree))
        for parameter in inspect.signature(function).parameters.values():
            if _is_random_factory(parameter.default):
                place = f"{code.co_filename}:{code.co_firstlineno}: {kind.__name__}.{name}"
                yield f"{place} uses the default of {parameter.name}, {PASS_IT}"
        for x in (x for x in ast.walk(tree) if isinstance(x, ast.Call)):
            start = (
                f"{code.co_filename}:{code.co_firstlineno + x.lineno - 1}: {kind.__name__}.{name}"
            )
            called = _resolve(kind, function, tree, x.func)
            if differs_between_replicas(called, x) and function.__name__ != "__hash__":
                advice = ADVICE.get(getattr(called, "__name__", ""), PASS_IT)
                yield f"{start} calls {ast.unparse(x)}, {advice}"
            if called is id and x in _list_kept_values(tree) and function.__name__ != "__hash__":
                yield f"{start} calls {ast.unparse(x)}, {ID_ADVICE}"
            for field in _list_random_defaults(called, x):
                yield f"{start} uses the default of {field}, {PASS_IT}"
            if x not in unordered and _reads_order(x, known):
                yield f"{start} calls {ast.unparse(x)}, {SORT_IT}"
            for given in (*x.args, *(keyword.value for keyword in x.keywords)):
                passed = _resolve(kind, function, tree, given)
                if passed is hash or is_nondeterministic(passed):
                    advice = ADVICE.get(getattr(passed, "__name__", ""), PASS_IT)
                    yield f"{start} uses {ast.unparse(given)}, {advice}"
        for over in _list_ordered_loops(tree, _name_sets(tree, known)):
            place = f"{code.co_filename}:{code.co_firstlineno + over.lineno - 1}"
            yield f"{place}: {kind.__name__}.{name} loops over {ast.unparse(over)}, {SORT_IT}"
