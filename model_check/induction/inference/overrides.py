"""Edit the methods of a base's proof so that they fit a variant.

Each edit is an override in the variant's proof. It is only a proposal: the prover checks it like
anything that a user writes.
"""

from __future__ import annotations

import ast
import inspect
import textwrap
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from types import FunctionType
from typing import Any, Literal, NamedTuple, get_origin

from ....spec.lang.protocol import Protocol, methods_of
from ....spec.lang.source import show_type, written_hints_of
from ....spec.lang.stored_types import nested_types

__all__ = [
    "Override", "changed_parameter_sorts", "copy_of", "ghost_updates_for", "homes_of_types",
    "is_call_of_super", "quorum_tests_of", "weakenings_of", "with_other_quorums",
]  # fmt: skip


class Override(NamedTuple):
    """The source of a method, indented for a class, and the module that has each global name."""

    name: str
    lines: tuple[str, ...]
    imports: Mapping[str, str]


class _Source:
    """The text of a method, to be changed at some of its nodes."""

    def __init__(self, method: Callable[..., object]) -> None:
        self.method = method
        self.text = textwrap.dedent(inspect.getsource(method)).encode()
        tree = ast.parse(self.text).body[0]
        assert isinstance(tree, ast.FunctionDef)
        self.tree = tree

    def _offset(self, line: int | None, column: int | None) -> int:
        return sum(map(len, self.text.splitlines(keepends=True)[: (line or 1) - 1])) + (column or 0)

    def edit(
        self, changes: Mapping[ast.expr | ast.stmt | ast.arg, str], others: Mapping[str, str] = {}
    ) -> Override:
        """Replace some nodes. ``others`` has the modules of the names that this introduces."""
        text = self.text
        for x in sorted(changes, key=lambda x: (-x.lineno, -x.col_offset)):
            start = self._offset(x.lineno, x.col_offset)
            text = (
                text[:start]
                + changes[x].encode()
                + text[self._offset(x.end_lineno, x.end_col_offset) :]
            )
        names = {x.id for x in ast.walk(ast.parse(text)) if isinstance(x, ast.Name)}
        imports = dict.fromkeys(
            sorted(names & self.method.__globals__.keys()), self.method.__module__
        )
        lines = (f"    {x}" for x in text.decode().splitlines() if x.strip())
        return Override(self.tree.name, tuple(lines), {**imports, **others})


def copy_of(method: Callable[..., object]) -> Override:
    """Return a method as it is, without its docstring."""
    source = _Source(method)
    has_docstring = ast.get_docstring(source.tree) is not None
    return source.edit({source.tree.body[0]: ""} if has_docstring else {})


def is_call_of_super(node: ast.AST) -> bool:
    match node:
        case ast.Call(ast.Attribute(ast.Call(ast.Name("super")))):
            return True
        case _:
            return False


def ghost_updates_for(
    lemmas: type[Protocol], base: type[Protocol], mine: type[Protocol]
) -> Iterator[Override]:
    """Yield the proof's updates of ghost fields for each action that a variant replaces, with the
    variant's parameters. They are for a class that extends the variant first."""
    own, original = methods_of(mine, "action"), methods_of(base, "action")
    for name, update in methods_of(lemmas, "action").items():
        if update is original.get(name) or own.get(name, original.get(name)) is original.get(name):
            continue
        if any(map(is_call_of_super, ast.walk(_Source(own[name]).tree))):
            continue  # that call reaches the update
        source, hints = _Source(update), written_hints_of(own[name])
        names = list(inspect.signature(own[name]).parameters)[1:]
        first, *rest = source.tree.args.args
        if not {x.arg for x in rest} <= set(names):
            continue
        declared = ", ".join(["self", *(f"{x}: {show_type(hints[x])}" for x in names)])
        whole = ast.copy_location(ast.arg("self"), first)
        last = source.tree.args.args[-1]
        whole.end_lineno, whole.end_col_offset = last.end_lineno, last.end_col_offset
        calls = (
            x for x in ast.walk(source.tree) if isinstance(x, ast.Call) and is_call_of_super(x)
        )
        changes: dict[ast.expr | ast.stmt | ast.arg, str] = {whole: declared}
        changes |= dict.fromkeys(calls, f"super().{name}({', '.join(names)})")
        yield source.edit(changes, homes_of_types(hints.values()))


def homes_of_types(kinds: Iterable[object]) -> dict[str, str]:
    """Return the module of each class that is needed to write these types."""
    parts = (get_origin(x) or x for kind in kinds for x in nested_types(kind))
    named: list[Any] = [x for x in parts if isinstance(x, type) or x is Literal]
    return {x.__name__: x.__module__ for x in named if x.__module__ not in ("builtins", "types")}


def changed_parameter_sorts(
    base: type[Protocol], mine: type[Protocol]
) -> Iterator[tuple[str, type, type]]:
    """Yield each action in which a variant gives a parameter another class, with both classes."""
    own = methods_of(mine, "action")
    for name, action in methods_of(base, "action").items():
        old, new = written_hints_of(action), written_hints_of(own.get(name, action))
        for a, b in ((old[x], new[x]) for x in old if x in new):
            if a is not b and isinstance(a, type) and isinstance(b, type):
                yield name, a, b


def _loops_over(source: _Source, sort: type) -> Iterator[tuple[ast.expr, set[str]]]:
    """Yield each domain that is a sort, with the fields that its comprehension counts."""
    for node in ast.walk(source.tree):
        for at, loop in enumerate(node.generators if isinstance(node, ast.GeneratorExp) else ()):
            if isinstance(loop.iter, ast.Name) and loop.iter.id == sort.__name__:
                assert isinstance(node, ast.GeneratorExp)
                parts = [node.elt, *(x for later in node.generators[at:] for x in later.ifs)]
                counts = (x for y in parts for x in ast.walk(y) if isinstance(x, ast.GeneratorExp))
                yield loop.iter, {x for y in counts for x in _fields_in(y)}


def _fields_in(tree: ast.AST) -> Iterator[str]:
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(ast.Name("self"), name):
                yield name
            case _:
                pass


def quorum_tests_of(
    lemmas: type[Protocol], base: type[Protocol], sort: type
) -> dict[str, set[str]]:
    """Return the methods of a proof that quantify over a sort of quorums, each with the fields
    that it reads of the members."""
    methods = sorted({*dir(lemmas)} - {*dir(base)})
    sources = {
        x: _Source(f)
        for x in methods
        if isinstance(f := inspect.getattr_static(lemmas, x), FunctionType)
    }
    found = {name: list(_loops_over(x, sort)) for name, x in sources.items()}
    return {name: {x for _, read in loops for x in read} for name, loops in found.items() if loops}


def with_other_quorums(
    method: Callable[..., object], old: type, new: type, fields: Collection[str]
) -> Override:
    """Replace a sort of quorums where a method counts any of some fields."""
    source = _Source(method)
    domains = (x for x, read in _loops_over(source, old) if not read.isdisjoint(fields))
    return source.edit(dict.fromkeys(domains, new.__name__), {new.__name__: new.__module__})


def weakenings_of(lemma: Callable[..., object]) -> Iterator[Override]:
    """Yield a lemma without each one of the conjuncts that it claims."""
    source = _Source(lemma)

    def claimed(e: ast.expr | None) -> Iterator[ast.expr]:
        match e:
            case ast.BoolOp(op, parts):
                yield from parts if isinstance(op, ast.And) else ()
                yield from (x for part in parts for x in claimed(part))
            case ast.Call(ast.Name("all" | "any"), [ast.GeneratorExp(body)]):
                yield from claimed(body)
            case _:
                pass

    for statement in (x for x in source.tree.body if isinstance(x, ast.Return)):
        yield from (source.edit({x: "True"}) for x in claimed(statement.value))
