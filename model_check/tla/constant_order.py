"""Order the expressions of a configuration, so that each follows those that it uses."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import fields, is_dataclass

from . import syntax as s
from .config import ConstantAssignment

__all__ = ["sort_by_dependency"]

Entry = tuple[ConstantAssignment, s.Expr]


def sort_by_dependency(
    entries: Sequence[Entry],
    replacements: Iterable[tuple[str, s.Expr]],
    modules: Iterable[s.Module],
) -> Sequence[Entry]:
    """Scopes are ignored, which can only add dependencies. A cycle keeps its given order."""
    if len(entries) < 2:
        return entries
    bodies = defaultdict[str, list[object]](list)
    for node in _walk(tuple(modules)):
        if isinstance(node, s.Definition):
            bodies[node.name].append(node.body)
        elif isinstance(node, s.Instance):
            for name, e in node.substitutions:
                bodies[name].append(e)
    for name, e in replacements:
        bodies[name].append(e)
    bodies.update({given.name: [e] for given, e in entries})

    def count_needed_entries(entry: Entry) -> int:
        reached, waiting = {entry[0].name}, list[object]([entry[1]])
        while waiting:
            for node in _walk(waiting.pop()):
                if isinstance(node, s.Apply) and node.name not in reached:
                    reached.add(node.name)
                    waiting += bodies[node.name]
        return sum(given.name in reached for given, _ in entries)

    return sorted(entries, key=count_needed_entries)


def _walk(tree: object) -> Iterator[object]:
    """Yield every node of a syntax tree."""
    waiting = [tree]
    while waiting:
        if isinstance(node := waiting.pop(), tuple):
            waiting += node
        elif is_dataclass(node):
            yield node
            waiting += [getattr(node, each.name) for each in fields(node) if each.compare]
