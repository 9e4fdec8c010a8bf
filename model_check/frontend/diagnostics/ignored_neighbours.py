"""Warn if a copy of a shipped file imports a shipped module in place of the user's edit of it.

A copy lies in no package, so ``discovery.importing`` resolves its relative imports in the shipped
package that it came from. A file of the same name beside the copy is then never read.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterator
from importlib.util import resolve_name
from pathlib import Path
from types import ModuleType

from ....spec.lang.errors import shown_path
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.protocol import Protocol
from ....spec.lang.source import span_in, tree_of
from ...discovery.import_effects import imported_modules, is_user_module
from ...explore.system import UnusedCodeWarning

__all__ = ["warn_of_ignored_neighbours"]


def warn_of_ignored_neighbours(protocol: type[Protocol]) -> Iterator[UnusedCodeWarning]:
    classes = (x for cls in (protocol, *roles_of(protocol)) for x in cls.__mro__)
    homes = filter(None, (sys.modules.get(x.__module__) for x in classes))
    modules = dict.fromkeys(x for home in homes for x in imported_modules(home))
    waiting = [(Path(str(x.__file__)), str(x.__package__)) for x in modules if _is_copy(x)]
    seen: set[Path] = set()
    for file, package in waiting:  # grows: an unedited neighbour may import an edited one
        for statement, neighbour, shipped in _list_neighbours(file, package):
            if neighbour in seen:
                continue
            seen.add(neighbour)
            if ast.dump(tree_of(str(neighbour))) == ast.dump(tree_of(str(shipped.__file__))):
                waiting.append((neighbour, str(shipped.__package__)))
            else:
                yield UnusedCodeWarning(
                    f"{shown_path(str(neighbour))} is not checked here: a relative import in a "
                    "copy takes the shipped module",
                    span_in(str(file), statement),
                    f"import yours as `{neighbour.stem}`, without dots, or the shipped one as "
                    f"`{shipped.__name__}`",
                    urgent=True,
                )


def _is_copy(module: ModuleType) -> bool:
    return is_user_module(module) and module.__spec__ is None and bool(module.__package__)


def _list_neighbours(file: Path, package: str) -> Iterator[tuple[ast.stmt, Path, ModuleType]]:
    """Yield each relative import that names a file of the user's, that file, and the shipped
    module that is imported."""
    for statement in tree_of(str(file)).body:
        if isinstance(statement, ast.ImportFrom) and 0 < statement.level <= len(file.parents):
            names = [statement.module] if statement.module else [x.name for x in statement.names]
            for name in names:
                neighbour = file.parents[statement.level - 1] / f"{name.replace('.', '/')}.py"
                shipped = sys.modules.get(resolve_name("." * statement.level + name, package))
                if shipped is not None and neighbour != file and neighbour.is_file():
                    yield statement, neighbour, shipped
