"""Record what a user's module imports, changes and lists while Python executes it.

The files of one command share a process, and with it ``sys.modules``. The record shows when a file
would be checked with another meaning than it has alone. The source text cannot show that, because
imports, ``sys.path`` and the lists of models can all be computed.
"""

from __future__ import annotations

import builtins
import importlib
import sys
from collections import Counter
from collections.abc import Generator, Iterator, Mapping, Sequence
from contextlib import contextmanager
from importlib.util import resolve_name
from pathlib import Path
from types import ModuleType
from typing import Any
from weakref import WeakKeyDictionary

from ...spec.lang.values import Sort

__all__ = ["ImportEffects", "effects_of", "imported_modules", "recording_effects"]

LISTS = ("MODELS", "PROOFS")


class ImportEffects:
    """The effects of executing one module."""

    def __init__(self) -> None:
        self.imports: set[ModuleType] = set()
        self.expected_files: dict[str, Path] = {}
        """The file that each imported name denotes if no other target has been imported."""
        self.changes: dict[ModuleType, str] = {}
        """The other modules in which it has assigned a global or class attribute, with one name."""
        self.received: dict[int, tuple[object, ...]] = {}
        """What the ``MODELS`` of each imported module held at first, by the id of that list."""
        self.lists: dict[str, tuple[object, ...]] = {}
        """Its ``MODELS`` and ``PROOFS`` at its end; a later ``import *`` may share the lists."""


_effects: WeakKeyDictionary[ModuleType, ImportEffects] = WeakKeyDictionary()


def effects_of(module: ModuleType) -> ImportEffects:
    """Return the effects of a user's module. Those of any other module are empty."""
    return _effects.get(module) or ImportEffects()


def imported_modules(module: ModuleType) -> list[ModuleType]:
    """Return a module and those that it has imported, transitively."""
    found = [module]
    for one in found:  # grows while it is read
        found += effects_of(one).imports.difference(found)
    return found


class _Recorder:
    """Observes the import of one target, and of the user's modules that it imports."""

    active: _Recorder | None = None

    def __init__(self) -> None:
        self.executing: list[ModuleType] = []
        self._other_folders = Counter(sys.path[1:])  # the target's own folder is the first
        self._bindings: dict[ModuleType, dict[str, object]] = {}
        self._import, self._import_module = builtins.__import__, importlib.import_module

    @contextmanager
    def installed(self) -> Generator[_Recorder]:
        """Intercept imports; a finder would not see those of modules that are already loaded."""
        builtins.__dict__["__import__"] = self._run_import_statement
        importlib.__dict__["import_module"] = self._run_import_module
        _Recorder.active = self
        try:
            yield self
        finally:
            _Recorder.active = None
            builtins.__dict__["__import__"] = self._import
            importlib.__dict__["import_module"] = self._import_module

    @contextmanager
    def recording(self, module: ModuleType) -> Generator[None]:
        self._record_changes()
        effects = _effects[module] = ImportEffects()
        self.executing.append(module)
        try:
            yield
        finally:
            self._record_changes()
            self.executing.pop()
        effects.lists = {x: tuple(_list_in(module, x)) for x in LISTS}

    def _run_import_statement(
        self,
        name: str,
        globals: Mapping[str, Any] | None = None,
        locals: Mapping[str, Any] | None = None,
        fromlist: Sequence[str] | None = (),
        level: int = 0,
    ) -> ModuleType:
        result = self._import(name, globals, locals, fromlist or (), level)
        if globals is None or any(globals is vars(x) for x in list(_effects)):
            whole = result.__name__ if level else name
            for x in (whole, *(f"{whole}.{part}" for part in fromlist or ())):
                self._record_import(x)
        return result

    def _run_import_module(self, name: str, package: str | None = None) -> ModuleType:
        result = self._import_module(name, package)
        self._record_import(resolve_name(name, package))
        return result

    def _record_import(self, name: str) -> None:
        module, parts = sys.modules.get(name), name.split(".")
        if not self.executing or module is None or parts[0] in sys.stdlib_module_names:
            return
        effects = _effects[self.executing[-1]]
        effects.imports.add(module)
        models = _list_in(module, "MODELS")
        effects.received.setdefault(id(models), tuple(models))
        for x in imported_modules(module):
            if x not in self._bindings and x not in self.executing and _is_specification_code(x):
                self._bindings[x] = dict(_bindings_of(x))
        added = Counter(sys.path) - self._other_folders
        places = (Path(folder, *parts) for folder in sys.path if folder in added)
        files = (x for place in places for x in (place / "__init__.py", Path(f"{place}.py")))
        if file := next(filter(Path.is_file, files), None):
            effects.expected_files.setdefault(name, file)

    def _record_changes(self) -> None:
        """Attribute the changes since the last call to the module that is being executed."""
        for module, before in self._bindings.items():
            after = self._bindings[module] = dict(_bindings_of(module))
            changed = [x for x in {**before, **after} if before.get(x) is not after.get(x)]
            if changed and self.executing:
                _effects[self.executing[-1]].changes.setdefault(module, changed[0])


@contextmanager
def recording_effects(module: ModuleType) -> Generator[None]:
    """Record the effects of a user's module, which is executed inside this block."""
    if _Recorder.active is not None:
        with _Recorder.active.recording(module):
            yield
    else:
        with _Recorder().installed() as recorder, recorder.recording(module):
            yield


def _is_specification_code(module: ModuleType) -> bool:
    """Whether a module is the user's or has models. Libraries assign their own globals."""
    return module in _effects or any(x in vars(module) for x in LISTS)


def _list_in(module: ModuleType, name: str) -> Sequence[object]:
    found: Sequence[object] = vars(module).get(name, ())
    return found if type(found) in (list, tuple) else ()


def _bindings_of(module: ModuleType) -> Iterator[tuple[str, object]]:
    """Yield the globals of a module, and the attributes of its classes. Sorts are left out, since
    ballotproof itself assigns theirs."""
    for name, value in list(vars(module).items()):
        if name.startswith("__") or name in LISTS or isinstance(value, ModuleType):
            continue
        yield name, value
        if isinstance(value, type) and not issubclass(value, Sort):
            members = vars(value).items()
            yield from ((f"{name}.{x}", member) for x, member in members if x[:1] != "_")
