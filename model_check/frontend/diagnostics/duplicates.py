"""Detect duplicate definitions. Python keeps the last one and silently drops the first."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import ErrorCollector, Span
from ....spec.lang.linearization import LinearizationPoints
from ....spec.lang.nodes.description import is_model_method
from ....spec.lang.protocol import Protocol, field_names
from ....spec.lang.source import class_ast, name_span, span_in, span_of, tree_of
from ....spec.lang.values import Const

__all__ = ["check_class_duplicates", "check_duplicate_definitions"]

Given = tuple[str, Span, str]
"""A defined name, its span, and what is defined: its "type", its "value", or "both"."""

Definitions = Callable[[str, ast.stmt], Iterable[Given]]


def check_duplicate_definitions(protocol: type[Protocol], errors: ErrorCollector) -> None:
    """Record errors for names defined twice in a protocol's class, in two of its bases or in its
    file. **Errors** BP137, BP138, BP139."""
    files: dict[str, None] = {}
    fields = field_names(protocol)
    for cls in protocol.__mro__:
        if cls in (Protocol, object):
            continue
        file, tree = class_ast(cls)
        files[file] = None
        check_class_duplicates(file, tree.body, errors)
        for statement in tree.body:
            match statement:
                case ast.AnnAssign(target=ast.Name(id=name), value=ast.expr() as value):
                    pass
                case ast.Assign(targets=[ast.Name(id=name)], value=value):
                    pass
                case _:
                    continue
            if name in fields and not isinstance(inspect.getattr_static(cls, name, None), Const):
                written = ast.unparse(value)
                span = span_in(file, value)
                errors.add(Diagnostic.FIELD_VALUE.error(span, name=name, value=written))
    _check_shadowing_by_bases(protocol, errors)
    for file in files:
        classes = [x for x in tree_of(file).body if not isinstance(x, ast.AnnAssign)]
        _check_block_for_duplicates(file, classes, {}, _names_defined_by_module_statement, errors)


def check_class_duplicates(file: str, body: Iterable[ast.stmt], errors: ErrorCollector) -> None:
    """Record an error for each name that a class body defines again, by any kind of statement."""
    _check_block_for_duplicates(file, body, {}, _names_defined_by_class_statement, errors)


def _check_block_for_duplicates(
    file: str,
    body: Iterable[ast.stmt],
    first: dict[str, tuple[int, str]],
    defined: Definitions,
    errors: ErrorCollector,
) -> None:
    """Check a block. ``first`` maps each earlier name to its line and what was defined there."""
    for statement in body:
        for name, span, part in defined(file, statement):
            line, before = first.get(name, (0, ""))
            whole = {before, part} == {"type", "value"}
            if before and not whole:
                errors.add(Diagnostic.DEFINED_TWICE.error(span, name=name, line=line))
            first[name] = span.line, "both" if whole else part
        if defined is _names_defined_by_class_statement:
            # Only one branch of a statement runs, so branches do not redefine each other's names.
            branches = [dict(first) for _ in _same_scope_blocks(statement)]
            for block, names in zip(_same_scope_blocks(statement), branches, strict=True):
                _check_block_for_duplicates(file, block, names, defined, errors)
            for names in branches:
                first.update(names)


def _same_scope_blocks(statement: ast.stmt) -> list[list[ast.stmt]]:
    """Return the nested blocks of a statement that are still in the enclosing class's scope."""
    if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return []
    inner = [*getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]
    blocks = [getattr(statement, part, []) for part in ("body", "orelse", "finalbody")]
    return [block for block in (*blocks, *(x.body for x in inner)) if block]


def _names_defined_by_module_statement(file: str, statement: ast.stmt) -> Iterator[Given]:
    """Yield the classes, functions, and MODELS or PROOFS lists that a statement defines."""
    match statement:
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
            yield statement.name, name_span(file, statement), "both"
        case ast.Assign(targets=[ast.Name(id="MODELS" | "PROOFS")]):
            yield from _names_defined_by_class_statement(file, statement)
        case _:
            pass


def _names_defined_by_class_statement(file: str, statement: ast.stmt) -> Iterator[Given]:
    """Yield the names that a statement in a class defines, except from their previous value."""
    match statement:
        case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
            yield statement.name, name_span(file, statement), "both"
        case ast.AnnAssign(target=ast.Name(id=name) as target, value=value):
            yield name, span_in(file, target), "both" if value else "type"
        case ast.Assign(targets=targets, value=value):
            read = {x.id for x in ast.walk(value) if isinstance(x, ast.Name)}
            for target in _target_names(targets, ast.Store):
                if target.id not in read:
                    yield target.id, span_in(file, target), "value"
        case ast.Delete(targets=targets):
            for target in _target_names(targets, ast.Del):
                yield target.id, span_in(file, target), "both"
        case ast.Import(names=names) | ast.ImportFrom(names=names):
            for alias in names:
                name = alias.asname or alias.name.partition(".")[0]
                yield name, span_in(file, alias), "both"
        case _:
            pass


def _target_names(targets: list[ast.expr], use: type[ast.expr_context]) -> Iterator[ast.Name]:
    for part in (x for target in targets for x in ast.walk(target)):
        if isinstance(part, ast.Name) and isinstance(part.ctx, use):
            yield part


def _check_shadowing_by_bases(protocol: type[Protocol], errors: ErrorCollector) -> None:
    """Record an error for each property or action that another base class shadows by accident."""
    taken: dict[str, tuple[type[Any], Any]] = {}
    for cls in protocol.__mro__:
        for name, method in vars(cls).items():
            if not inspect.isfunction(method) or cls is Protocol:
                continue
            owner, used = taken.setdefault(name, (cls, method))
            marked = getattr(method, "__kind__", None) or getattr(used, "__kind__", None)
            if issubclass(owner, cls) or not marked or "super" in used.__code__.co_names:
                continue
            if used is LinearizationPoints.linearizable:
                continue  # it is meant to replace the cluster's
            at = span_of(method)
            if is_model_method(method) and is_model_method(used):
                continue  # a variant's instance of the cluster model replaces that of its base
            errors.add(
                Diagnostic.HIDDEN_BY_BASE.error(
                    span_of(used),
                    name=name,
                    used=owner.__name__,
                    hidden=cls.__name__,
                    place=f"{Path(at.file).name}:{at.line}",
                    protocol=protocol.__name__,
                )
            )
