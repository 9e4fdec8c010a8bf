"""Measure the condition coverage of the code that a proof does not read.

A contract test says nothing about a case that it never meets, such as ``if len(voters) > 9``. So
while the tests run, each unread function of an instantiated module runs a copy of its code that
notes the outcome of every condition. Unlike tracing, that slows no other code.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple, TypeVar

from ....spec.lang.callees import reachable_functions
from ....spec.lang.errors import Span
from ....spec.lang.instantiation import instantiations_of
from ....spec.lang.source import span_in

__all__ = ["Condition", "observe_conditions", "unread_functions"]

T = TypeVar("T")
NOTE = "__note_outcome__"


class Condition(NamedTuple):
    """A comparison or a tested value in ``function``, and the outcomes that it has had."""

    function: str
    text: str
    span: Span
    outcomes: set[bool]


def unread_functions(protocol: type) -> Iterator[tuple[ModuleType, FunctionType]]:
    """Yield the functions of the instantiated modules that the prover does not reach, and all
    methods of a replaced class: its contract may use one on other values."""
    made = instantiations_of(protocol)
    read = {_place_of(f) for f in reachable_functions(protocol)} if made else set[Any]()
    replaced = {id(x.original) for one in made for x in one.substitutions}
    for module in {k: m for one in made for k, m in one.originals.items()}.values():
        own = [x for x in vars(module).values() if isinstance(x, type)]
        found: dict[FunctionType, bool] = {}
        for owner in (module, *own):
            for x in (getattr(x, "fget", x) for x in vars(owner).values()):
                if isinstance(x, FunctionType) and x.__code__.co_filename == module.__file__:
                    found[x] = id(owner) in replaced or _place_of(x) not in read
        yield from ((module, x) for x, is_unread in found.items() if is_unread)


def _place_of(function: FunctionType) -> tuple[str, int]:
    return function.__code__.co_filename, function.__code__.co_firstlineno


@contextmanager
def observe_conditions(protocol: type) -> Iterator[list[Condition]]:
    """Give the conditions of the unread functions, whose outcomes are noted inside the block.
    A function gets its own code back as soon as each of its conditions has had both."""
    conditions: list[Condition] = []
    owners: list[tuple[FunctionType, CodeType, list[Condition]]] = []

    def note(number: int, value: T) -> T:
        if (outcome := bool(value)) not in (seen := conditions[number].outcomes):
            seen.add(outcome)
            function, code, own = owners[number]
            if all(len(x.outcomes) == 2 for x in own):
                function.__code__ = code
        return value

    unread = [(m, f, f.__code__) for m, f in unread_functions(protocol) if not f.__closure__]
    try:
        for module, function, code in unread:
            vars(module)[NOTE] = note
            function.__code__ = _compile_with_notes(function, conditions)
            added = conditions[len(owners) :]
            owners += [(function, code, added)] * len(added)
        yield conditions
    finally:
        for module, function, code in unread:
            function.__code__ = code
            vars(module).pop(NOTE, None)


def _compile_with_notes(function: FunctionType, conditions: list[Condition]) -> CodeType:
    file, (lines, first) = function.__code__.co_filename, inspect.getsourcelines(function)
    header = "if 1:\n" if lines[0][0].isspace() else "\n"  # keeps the lines and columns
    tree = ast.parse("\n" * (first - 2) + header + "".join(lines))
    definition = next(x for x in ast.walk(tree) if isinstance(x, ast.FunctionDef))
    atoms = set(_find_conditions(definition))

    class AddNotes(ast.NodeTransformer):
        def visit(self, node: ast.AST) -> Any:
            if node not in atoms or not isinstance(node, ast.expr):
                return self.generic_visit(node)
            number = ast.Constant(len(conditions))
            conditions.append(
                Condition(function.__qualname__, ast.unparse(node), span_in(file, node), set())
            )
            self.generic_visit(node)
            return ast.copy_location(ast.Call(ast.Name(NOTE, ast.Load()), [number, node], []), node)

    module = ast.fix_missing_locations(ast.Module([AddNotes().visit(definition)], []))
    codes = compile(module, file, "exec").co_consts
    return next(x for x in codes if isinstance(x, CodeType) and x.co_name == definition.name)


def _find_conditions(definition: ast.FunctionDef) -> Iterator[ast.expr]:
    """Yield the comparisons, and the other values whose truth is tested, outside assertions."""
    nodes: list[tuple[ast.AST, bool]] = [(x, False) for x in definition.body]
    for node, is_tested in nodes:  # the list grows during iteration
        match node:
            case ast.Assert():
                pass
            case ast.BoolOp(_, [*first, last]):
                nodes += [*((x, True) for x in first), (last, is_tested)]
            case ast.UnaryOp(ast.Not(), operand):
                nodes.append((operand, True))
            case _:
                if isinstance(node, ast.expr) and (is_tested or isinstance(node, ast.Compare)):
                    yield node
                tests = [getattr(node, x, None) for x in ("test", "guard")]
                tests += getattr(node, "ifs", ())
                nodes += [(x, x in tests) for x in ast.iter_child_nodes(node)]
