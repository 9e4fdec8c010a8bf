"""Hash all code and data that a Python function can reach, as they are in this process.

The walk follows the global names in bytecode, annotations, closures, classes and the state of
objects. It shares nothing with the translation, so it also sees what that wrongly leaves out. A
module that is used as a value counts as a whole. Each definition adds its file too, since a test
may read source. Libraries count by their versions, and the language by its files.
"""

from __future__ import annotations

import dis
import inspect
import re
import sys
from collections.abc import Iterator
from enum import Enum
from functools import cache, cached_property
from hashlib import sha256
from pathlib import Path
from types import (
    CodeType,
    FunctionType,
    GetSetDescriptorType,
    MappingProxyType,
    MemberDescriptorType,
    MethodType,
    ModuleType,
    SimpleNamespace,
    UnionType,
)
from typing import Any, ForwardRef

import msgspec

from ....spec import lang
from ....spec.lang.source import annotations_of

__all__ = ["hash_reachable_code"]

ATOMS = type(None), bool, int, float, str, bytes, range, type(...)
LIBRARIES = sys.stdlib_module_names | {"msgspec"}
DERIVED = frozenset(
    {"__builtins__", "__loader__", "__spec__", "__slotnames__", "_abc_impl", "__msgspec_cache__"}
    | {"__annotate__", "__annotate_func__", "__annotations_cache__"}  # Python 3.14
)
"""What Python and msgspec add to modules and classes."""
REFLECTION = frozenset({"__import__", "import_module", "eval", "exec", "globals", "modules"})
"""Names with which code can reach what the walk does not see."""


def hash_reachable_code(root: object) -> str | None:
    """Return None if something cannot be followed, such as an import in a function."""
    walk = _Walk()
    try:
        rows = [sys.version, msgspec.__version__, walk.describe(root)]
        rows += [walk.describe([*walk.parts_of(x)]) for x in walk.objects]  # the list grows
        files = [Path(__file__), *Path(lang.__file__).parent.rglob("*.py"), *map(Path, walk.files)]
        rows += [sha256(x.read_bytes()).hexdigest() for x in sorted(files)]
    except (TypeError, ValueError, OSError, RecursionError):
        return None
    return sha256("\n".join(rows).encode()).hexdigest()


class _Walk:
    """Numbers the objects that it meets, and notes the files of the definitions."""

    def __init__(self) -> None:
        self.objects: list[object] = []
        self.files: set[str] = set()
        self._numbers: dict[int, int] = {}

    def describe(self, x: Any) -> str:
        kind: type = type(x)
        if kind in ATOMS:
            return repr(x)
        if kind in (dict, MappingProxyType):
            return f"dict{self.describe([*x.items()])}"
        if kind in (tuple, list, set, frozenset):
            items = x if kind in (tuple, list) else sorted(x, key=repr)
            return f"{kind.__name__}({','.join(map(self.describe, items))})"
        if self._numbers.setdefault(id(x), len(self.objects)) == len(self.objects):
            self.objects.append(x)
        return f"#{self._numbers[id(x)]}"

    def parts_of(self, x: Any) -> Iterator[object]:
        """**Errors** TypeError for what cannot be followed."""
        yield type(x)
        if isinstance(x, FunctionType):
            cells = [cell.cell_contents for cell in x.__closure__ or ()]
            yield from (x.__code__, x.__defaults__, x.__kwdefaults__, vars(x), cells)
            if self._enter(x.__globals__):
                yield from (
                    self._look_up(path, x.__globals__) for path in _global_paths(x.__code__)
                )
                yield from self._annotated(annotations_of(x), x.__globals__)
        elif isinstance(x, CodeType):
            yield from (x.co_code, x.co_consts, x.co_names, x.co_varnames, x.co_exceptiontable)
        elif isinstance(x, type):
            yield from (x.__module__, x.__qualname__, x.__bases__)
            if self._enter(scope := vars(sys.modules.get(x.__module__))):
                derived = DERIVED | {"_pool"} if issubclass(x, lang.Sort) else DERIVED  # interning
                yield from (item for item in vars(x).items() if item[0] not in derived)
                yield from self._annotated(annotations_of(x), scope)
                yield getattr(x, "__struct_defaults__", ())
        elif isinstance(x, ModuleType):
            yield x.__name__
            if self._enter(vars(x)):
                yield from (item for item in vars(x).items() if item[0] not in DERIVED)
        else:
            yield _state_of(x)

    def _annotated(self, annotations: dict[str, Any], scope: dict[str, Any]) -> Iterator[object]:
        yield annotations
        for name in re.findall(r"[\w.]+", repr([*annotations.values()])):
            yield self._look_up(name.split("."), scope)

    def _look_up(self, path: list[str], scope: dict[str, Any]) -> object:
        """Follow a dotted name through modules. A built-in name gives an empty list."""
        if path[0] not in scope:
            return []
        x = scope[path[0]]
        if isinstance(x, ModuleType | SimpleNamespace) and path[1:] and path[1] in vars(x):
            self._enter(vars(x))
            return self._look_up(path[1:], vars(x))
        return [x]

    def _enter(self, scope: dict[str, Any]) -> bool:
        """Return whether to follow the definitions of a module."""
        name = scope.get("__name__", "")
        if name.partition(".")[0] in LIBRARIES or f"{name}.".startswith(f"{lang.__name__}."):
            return False
        if "__file__" in scope:
            self.files.add(scope["__file__"])
        if (kind := type(sys.modules.get(name))).__module__ != "builtins":  # it may redirect names
            self.files.add(inspect.getfile(kind))
        return True


def _state_of(x: Any) -> object:
    """Return what pickle would store, but no definition by its name alone."""
    if isinstance(x, property):
        return x.fget, x.fset
    if isinstance(x, cached_property):
        return x.func
    if isinstance(x, MethodType):
        return x.__func__, x.__self__
    if isinstance(x, MemberDescriptorType | GetSetDescriptorType | ForwardRef):
        return repr(x)
    if isinstance(x, UnionType):
        return x.__args__
    if isinstance(x, Enum):
        return vars(x)
    if isinstance(x, staticmethod | classmethod) or hasattr(type(x), "cache_info"):
        return x.__wrapped__
    if isinstance(state := x.__reduce_ex__(4), str):
        return state, getattr(x, "__module__", ""), getattr(x, "__dict__", None)
    return state[:3], [[*items] for items in state[3:5] if items]


@cache
def _global_paths(code: CodeType) -> list[list[str]]:
    """Return each global name that some code loads, with the attributes that follow it."""
    if not REFLECTION.isdisjoint(code.co_names):
        raise TypeError(f"{code.co_name} uses reflection")
    paths = [x for c in code.co_consts if isinstance(c, CodeType) for x in _global_paths(c)]
    path: list[str] = []
    for x in dis.get_instructions(code):
        if x.opname in ("IMPORT_NAME", "STORE_GLOBAL"):
            raise TypeError(f"{code.co_name} has {x.opname}")
        if x.opname in ("LOAD_GLOBAL", "LOAD_NAME"):
            paths.append(path := [x.argval])
        elif x.opname in ("LOAD_ATTR", "LOAD_METHOD"):
            path.append(x.argval)
        elif x.opname != "EXTENDED_ARG":
            path = []
    return paths
