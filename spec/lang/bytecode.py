"""Inspect compiled code, and check that the source text of a function is what Python runs.

The two differ when a file is edited after it was imported, when stale bytecode was loaded, or when
a function was compiled from other text under the name of the file, as pytest does with ``assert``.
"""

from __future__ import annotations

import ast
import dis
import warnings
from collections.abc import Mapping
from functools import lru_cache
from inspect import CO_ITERABLE_COROUTINE
from types import CodeType, FunctionType

__all__ = [
    "compiled_functions",
    "find_replacement",
    "has_rewritten_assert",
    "list_named_operations",
    "same_code",
]

_CALL_PROTOCOL = frozenset({"PUSH_NULL", "EXTENDED_ARG", "NOP"})
PYTEST_HELPERS = "@pytest_ar"
"""The global through which pytest's form of an ``assert`` explains its failure."""


@lru_cache(maxsize=16)
def compiled_functions(tree: ast.Module, file: str, flags: int) -> dict[tuple[str, int], CodeType]:
    """Compile a module with these compiler flags, and index its functions by name and first
    line."""
    flags |= ast.PyCF_ALLOW_TOP_LEVEL_AWAIT  # allowed in a notebook cell
    try:
        with warnings.catch_warnings(action="ignore"):  # Python has already shown them
            codes = [compile(tree, file, "exec", flags=flags, dont_inherit=True)]
    except SyntaxError:  # edited since it was imported
        return {}
    for code in codes:  # the list grows during iteration
        codes += [x for x in code.co_consts if isinstance(x, CodeType)]
    return {(code.co_name, code.co_firstlineno): code for code in codes}


def find_replacement(old: CodeType, codes: Mapping[tuple[str, int], CodeType]) -> CodeType | None:
    """Return the code among :func:`compiled_functions` that a function can run in place of its own.
    It keeps the mark that ``types.coroutine`` has put on the old code."""
    new = codes.get((old.co_name, old.co_firstlineno))
    if new is None or new.co_freevars != old.co_freevars:
        return None
    if old.co_flags & CO_ITERABLE_COROUTINE:
        return new.replace(co_flags=new.co_flags | CO_ITERABLE_COROUTINE)
    return new


def has_rewritten_assert(function: FunctionType) -> bool:
    """Return whether pytest has rewritten an ``assert`` in a function, or in one inside it."""
    codes = [function.__code__] if PYTEST_HELPERS in function.__globals__ else []
    for code in codes:  # the list grows during iteration
        codes += [x for x in code.co_consts if isinstance(x, CodeType)]
    return any(PYTEST_HELPERS in x.co_names for x in codes)


@lru_cache(maxsize=8192)
def list_named_operations(code: CodeType) -> tuple[tuple[str, str], ...]:
    """Return each instruction that names a global, an attribute or a module, also in nested code.

    >>> list_named_operations((lambda x: len(x.log)).__code__)
    (('LOAD_GLOBAL', 'len'), ('LOAD_ATTR', 'log'))
    """
    found = [(x.opname, x.argval) for x in dis.get_instructions(code) if x.opcode in dis.hasname]
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            found += list_named_operations(constant)
    return tuple(found)


def same_code(a: CodeType, b: CodeType) -> bool:
    """Return whether two code objects are equivalent.

    A notebook compiles each statement separately, and Python then calls the attributes of imported
    names with other instructions. That difference is ignored.
    """
    return a == b or _normal_form(a) == _normal_form(b)


def _normal_form(code: CodeType) -> list[object]:
    kept = [x for x in dis.get_instructions(code) if x.opname not in _CALL_PROTOCOL]
    form: list[object] = [code.co_argcount, code.co_kwonlyargcount, code.co_varnames]
    for x in kept:
        if isinstance(x.argval, CodeType):
            form.append(_normal_form(x.argval))
        elif x.opcode in dis.hasjrel:
            form.append((x.opname, sum(y.offset < x.argval for y in kept)))
        else:
            form.append((x.opname.replace("LOAD_METHOD", "LOAD_ATTR"), type(x.argval), x.argval))
    return form
