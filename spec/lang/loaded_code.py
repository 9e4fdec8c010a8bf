"""Refuse a protocol whose instantiated modules have been changed at run time.

An instance is made from a module's file. A program that has replaced a function of that module runs
other code, about which a verdict would say nothing. So the file is executed once more, unchanged,
and the result is compared with the module as it is loaded.
"""

from __future__ import annotations

import builtins
import inspect
from collections.abc import Iterator, Mapping
from functools import cache
from types import CodeType, FunctionType, ModuleType
from typing import Any

from .diagnostics import Diagnostic
from .errors import Span
from .instantiation import instantiations_of
from .source import restore_asserts

__all__ = ["require_loaded_code"]


def require_loaded_code(protocol: type) -> None:
    """**Errors** BP141 if a module that the protocol instantiates differs from its file."""
    modules = {k: m for x in instantiations_of(protocol) for k, m in x.originals.items()}
    for name, module in modules.items():
        loaded = vars(module)
        written = {k: loaded[k] for k in ("__name__", "__package__", "__file__")}
        exec(_compile(inspect.getsource(module), inspect.getfile(module)), written)
        for member, value in _find_differences(written, loaded, module):
            code = getattr(value, "__code__", None)
            line = code.co_firstlineno if code else 1
            at = Span(code.co_filename if code else inspect.getfile(module), line, 0, line, 1)
            error = Diagnostic.SOURCE_DIFFERS.error(at, name=f"{name}.{member}")
            raise error.advised(
                f"it was replaced after the import, and only the file is read: edit "
                f"{module.__file__} instead, in a copy of the repository"
            )


@cache
def _compile(text: str, file: str) -> CodeType:
    return compile(text, file, "exec", dont_inherit=True)


def _find_differences(
    written: Mapping[str, Any], loaded: Mapping[str, Any], module: ModuleType
) -> Iterator[tuple[str, Any]]:
    """Yield the names that differ, with their loaded values."""
    for name in (*written, *(x for x in loaded if hasattr(builtins, x))):
        old, new = written.get(name), loaded.get(name)
        if name.startswith("__") or old is new:
            continue
        if not (isinstance(old, type) and isinstance(new, type)):
            if not _is_same(old, new, module):
                yield name, new
        elif not old.__module__ == new.__module__ == module.__name__ or repr(old) != repr(new):
            yield name, new
        else:
            added = (x for x in vars(new) if x.startswith("__"))  # the text calls no other
            for member in dict.fromkeys((*vars(old), *added)):
                a, b = vars(old).get(member), vars(new).get(member)
                is_code = any(isinstance(x, FunctionType | property) for x in (a, b))
                if (is_code or not member.startswith("_")) and not _is_same(a, b, module):
                    yield f"{name}.{member}", getattr(b, "fget", b)


def _without_positions(code: CodeType) -> CodeType:
    """Stored bytecode may lack columns, as under PYTHONNODEBUGRANGES and in the playground."""
    constants = (_without_positions(x) if isinstance(x, CodeType) else x for x in code.co_consts)
    return code.replace(co_linetable=b"", co_consts=tuple(constants))


def _is_same(old: Any, new: Any, module: ModuleType) -> bool:
    """Whether two executions of one text can have made these two objects."""
    if isinstance(old, property) and isinstance(new, property):
        old, new = old.fget, new.fget
    if old is new:
        return True
    if isinstance(old, FunctionType) and isinstance(new, FunctionType):
        restore_asserts(new)
        is_own = old.__code__.co_filename == module.__file__
        return (
            _without_positions(old.__code__) == _without_positions(new.__code__)
            and (new.__globals__ is vars(module) or not is_own)
            and repr((old.__defaults__, old.__kwdefaults__))
            == repr((new.__defaults__, new.__kwdefaults__))
        )
    return not isinstance(old, FunctionType | type) and repr(old) == repr(new)
