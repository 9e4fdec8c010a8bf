"""Remember the handlers whose branches have been compared, so that an edit costs only its own.

A handler is a case of an action. Its key has the statements that it executes, and the text of each
function from which one of those was translated. So an edit changes the key even if the translation
misses it. All other text of the protocol's files is in every key, and so is our own source.
"""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ...backends.fol.execute import SymbolicActionResult, name_case
from ...ir import nodes as n
from ...ir import walk
from ...native.machine.cache import hash_key_parts
from ...native.program.program_cache import package_source_digest
from ..argument.handler_cache import HandlerCache
from ..solving.cache import JsonCache
from ..solving.queries import QueryEncoder
from .branch_goals import Branch
from .earlier_comparisons import model_source_files

__all__ = ["CaseCoverage", "CaseName", "ComparedCases", "list_executed_lines", "name_of"]

CaseName = tuple[str, tuple[str, ...]]
"""The name of an action, and that of its case."""


class CaseCoverage(NamedTuple):
    """The branches of a case that were compared, and the others that a step may enter."""

    compared: tuple[Branch, ...]
    missed: tuple[Branch, ...]


class ComparedCases:
    """The cache entry of one protocol. ``known`` has the cases that are as they were."""

    def __init__(self, encoder: QueryEncoder, *, enabled: bool) -> None:
        self._name = hash_key_parts([encoder.conditions.proof.of.__qualname__, repr(encoder.style)])
        is_enabled = enabled and bool(package_source_digest())
        self._store = JsonCache("cases", dict[str, CaseCoverage], enabled=is_enabled)
        self._keys, stored = dict(_list_keys(encoder)), self._store.get(self._name) or {}
        self.known = {name: stored[key] for name, key in self._keys.items() if key in stored}

    def save(self, found: Mapping[CaseName, CaseCoverage]) -> None:
        every = {**self.known, **found}
        self._store.put(self._name, {x: every[k] for k, x in self._keys.items() if k in every})


def name_of(action: n.Action, case: SymbolicActionResult) -> CaseName:
    return action.name, name_case(case.parameters.values())


def list_executed_lines(case: SymbolicActionResult) -> dict[tuple[str, int], None]:
    """Return the file and the line of all that a case executes, in that order."""
    parts: Any = case.code
    nodes = (x for executed in parts for first in executed[:1] for x in _list_nodes(first))
    return {(x.span.file, x.span.line): None for x in nodes}


def _list_nodes(executed: Any) -> Iterator[Any]:
    if isinstance(executed, n.Expr):
        yield from walk.subexpressions(executed)
    else:
        yield from (*walk.statements_in((executed,)), *walk.subexpressions((executed,)))


def _list_keys(encoder: QueryEncoder) -> Iterator[tuple[CaseName, str]]:
    """A name also stands for the longer ones, since a further draw extends it."""
    conditions = encoder.conditions
    hash_case = HandlerCache(conditions, enabled=False).hash_case
    cases = [(x, case) for x in conditions.spec.actions for case in encoder.action_cases(x)]
    lines = [list_executed_lines(case) for _, case in cases]
    texts, rest = _split_source(model_source_files(conditions.proof.of), set[Any]().union(*lines))
    own = [
        hash_key_parts([hash_case(*pair), *sorted({texts.get(x, "") for x in executed})])
        for pair, executed in zip(cases, lines, strict=True)
    ]
    shared = hash_key_parts([package_source_digest(), *rest])
    names = [name_of(*x) for x in cases]
    for action, name in names:
        rows = zip(names, own, strict=True)
        keys = (key for (x, longer), key in rows if x == action and {*name} <= {*longer})
        yield (action, name), hash_key_parts([shared, action, *name, *keys])


def _split_source(
    files: list[Path], executed: Collection[tuple[str, int]]
) -> tuple[dict[tuple[str, int], str], list[str]]:
    """Return the function of each executed line, with its place, and each file without those."""
    texts, rest = dict[tuple[str, int], str](), list[str]()
    for file in files:
        tree = ast.parse(file.read_bytes())
        for f in (x for x in ast.walk(tree) if isinstance(x, ast.FunctionDef)):
            lines = [(str(file), x) for x in range(f.lineno, (f.end_lineno or 0) + 1)]
            if any(x in executed for x in lines):
                text = hash_key_parts([str(file), ast.dump(f, include_attributes=True)])
                texts = dict.fromkeys(lines, text) | texts  # an outer function comes first
                f.body = []
        rest += (str(file), ast.dump(tree))
    return texts, rest
