"""Hash a user's module as it is in this process: its code without comments, and its values.

The values count because a module may have computed them from anything, such as a data file, the
environment or another program. An object's value is what pickle would store of it.
"""

from __future__ import annotations

import copyreg
import io
import linecache
import os
import sys
import tokenize
from enum import Enum
from functools import cached_property
from types import (
    CodeType,
    FunctionType,
    GetSetDescriptorType,
    MappingProxyType,
    MemberDescriptorType,
    MethodType,
    ModuleType,
)
from typing import Any, NamedTuple

from ...spec.lang.errors import Span, shown_path
from ...spec.lang.values import Sort
from ..discovery.import_effects import LISTS, is_user_module
from ..native.machine.cache import hash_key_parts

__all__ = ["Code", "ModuleDigests", "is_project_module", "read_code"]

ATOMS = type(None), bool, int, float, complex, str, bytes, range, type(...)
LAYOUT = frozenset(
    {tokenize.COMMENT, tokenize.NL, tokenize.INDENT, tokenize.DEDENT, tokenize.ENDMARKER}
)
NO_VALUES = (Span, io.IOBase, type(os.environ), MemberDescriptorType, GetSetDescriptorType)
"""A position follows from the code. What a run reads of the environment is recorded separately."""


class Code(NamedTuple):
    """The lines of a file that have code, without their comments, and their numbers."""

    lines: list[str]
    numbers: list[int]
    comments: list[str]


def read_code(file: str) -> Code:
    """Split a Python file into code and comments. If it cannot be read so, all of it is code."""
    lines = [x.rstrip("\n") for x in linecache.getlines(file)]
    try:
        tokens = list(tokenize.generate_tokens(io.StringIO("\n".join(lines) + "\n").readline))
    except (tokenize.TokenError, SyntaxError):
        return Code(lines, [*range(1, len(lines) + 1)], [])
    comments = [x for x in tokens if x.type == tokenize.COMMENT]
    for x in comments:
        lines[x.start[0] - 1] = lines[x.start[0] - 1][: x.start[1]].rstrip()
    spans = (range(x.start[0], x.end[0] + 1) for x in tokens if x.type not in LAYOUT)
    numbers = sorted({n for span in spans for n in span if n <= len(lines)})
    return Code([lines[n - 1] for n in numbers], numbers, [x.string for x in comments])


def is_project_module(module: object) -> bool:
    """Whether a module is a file of the user's, or an installed one that lists models or proofs."""
    if not isinstance(module, ModuleType) or module.__name__.startswith("ballotproof."):
        return False
    return is_user_module(module) or any(x in vars(module) for x in LISTS)


class ModuleDigests:
    """Hashes each module once, before a search can change it."""

    def __init__(self) -> None:
        self._digests: dict[ModuleType, str | None] = {}
        self.memoised: list[Any] = []
        """The functions with a cache, whose contents a digest cannot read."""

    def of(self, module: ModuleType) -> str | None:
        """Return None if the module holds a value that cannot be read, such as a connection."""
        if module not in self._digests:
            file = vars(module).get("__file__") or ""
            values = {k: x for k, x in vars(module).items() if not _is_special(k)}
            try:
                parts = [
                    shown_path(file),
                    _Values(module, self.memoised).digest(values),
                    *read_code(file).lines,
                ]
                self._digests[module] = hash_key_parts(parts)
            except Exception:  # `__reduce_ex__` may be the user's
                self._digests[module] = None
        return self._digests[module]


class _Values:
    """Hashes the values of one module. The classes of other modules count by their names."""

    def __init__(self, module: ModuleType, memoised: list[Any]) -> None:
        self._module, self._memoised = module, memoised
        self._known: dict[int, tuple[str, object]] = {}  # the object keeps its id in use

    def digest(self, x: object) -> str:
        if type(x) in ATOMS:
            return repr(x)
        if id(x) not in self._known:
            self._known[id(x)] = f"cycle {len(self._known)}", x
            parts = [*map(self.digest, self._parts_of(x))]
            ordered = sorted(parts) if type(x) in (set, frozenset) else parts
            self._known[id(x)] = hash_key_parts([type(x).__qualname__, *ordered]), x
        return self._known[id(x)][0]

    def _parts_of(self, x: Any) -> list[object]:
        kind: type = type(x)
        if kind in (tuple, list, set, frozenset):
            return [*x]
        if kind in (dict, MappingProxyType):
            return [*x, *x.values()]
        if isinstance(x, NO_VALUES):
            return []
        if isinstance(x, ModuleType):
            return [x.__name__]
        if issubclass(kind, type):
            return [x.__module__, x.__qualname__, *self._members_of(x)]
        if isinstance(x, FunctionType):
            cells = [cell.cell_contents for cell in x.__closure__ or ()]
            return [x.__qualname__, x.__code__, x.__defaults__, x.__kwdefaults__, vars(x), cells]
        if isinstance(x, CodeType):
            return [x.co_code, x.co_consts, x.co_names]
        if hasattr(kind, "cache_clear") and is_project_module(sys.modules.get(x.__module__)):
            self._memoised.append(x)
        return [kind, _state_of(x)]

    def _members_of(self, cls: type) -> list[object]:
        home = sys.modules.get(cls.__module__)
        is_global = getattr(home, cls.__qualname__, None) is cls
        if home is not self._module and (is_global or not is_project_module(home)):
            return []
        derived = ("_abc_", "_pool") if issubclass(cls, Sort) else ("_abc_",)
        members = {
            k: x
            for k, x in vars(cls).items()
            if not k.startswith(derived) and (k == "__doc__" or not _is_special(k))
        }
        methods = [x for k, x in vars(cls).items() if k == "__init__"]  # with a record's defaults
        return [cls.__bases__, members, methods, getattr(cls, "__struct_defaults__", ())]


def _state_of(x: Any) -> object:
    """**Errors** TypeError if pickle could not store the object."""
    if isinstance(x, property):
        return x.fget, x.fset
    if isinstance(x, cached_property):
        return x.func
    if isinstance(x, MethodType):
        return x.__func__, x.__self__
    if isinstance(x, staticmethod | classmethod) or hasattr(type(x), "cache_info"):
        return x.__wrapped__
    if isinstance(x, Enum):
        return x.name, x.value
    if isinstance(x, Sort):
        return x.index
    if type(x).__module__ in ("typing", "_collections") and not hasattr(x, "__len__"):
        return repr(x)  # a type, or a field of a named tuple
    reduce = copyreg.dispatch_table.get(type(x))  # pickle looks here first, as for `Ask | Grant`
    state: Any = reduce(x) if reduce else x.__reduce_ex__(4)
    if isinstance(state, str):
        return state
    return state[:3], [[*items] for items in state[3:5] if items]


def _is_special(name: str) -> bool:
    return name.startswith("__") and name.endswith("__")
