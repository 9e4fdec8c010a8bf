"""Check that the source text of a function is what Python runs.

The two differ when a file is edited after it was imported, when stale bytecode was loaded, or when
a function was compiled from other text under the name of the file.
"""

from __future__ import annotations

import ast
import dis
import warnings
from functools import lru_cache
from types import CodeType

__all__ = ["compiled_functions", "same_code"]

_CALL_PROTOCOL = frozenset({"PUSH_NULL", "EXTENDED_ARG", "NOP"})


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
