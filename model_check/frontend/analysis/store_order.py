"""Detect a tuple target that CPython does not assign from left to right.

CPython 3.11.2 compiles ``x, x = a, b``, and ``for x, x in [(a, b)]`` in a comprehension, so that
``x`` is ``a``. Later releases follow the language reference, as the translation does.
"""

from __future__ import annotations

import ast
import dis
from types import CodeType

from ..context import MethodContext
from ..scope import without_versions

__all__ = ["reads_name", "refuse_reordered_stores"]


def refuse_reordered_stores(m: MethodContext, target: ast.Tuple) -> None:
    """Refuse a name that occurs twice in a target and may not keep its last value."""
    names = [x for x in target.elts if isinstance(x, ast.Name)]
    for name in dict.fromkeys(without_versions(x.id) for x in names):
        same = [x for x in names if without_versions(x.id) == name]
        if len(same) > 1 and reads_name(m, same[-1].id) and _are_reordered(m.method.__code__, same):
            advice = f"replace all but the last `{name}` by `_`: this Python keeps an earlier one"
            raise m.unsupported_error(target, "assigning one name twice at once", advice)


def _are_reordered(code: CodeType, targets: list[ast.Name]) -> bool:
    """Return whether some bytecode stores to these targets in another order, or has no columns."""
    written: list[object] = [(x.lineno, x.col_offset) for x in targets]
    stores = [
        (x.positions.lineno, x.positions.col_offset)
        for x in dis.get_instructions(code)
        if (x.opname, x.argval) == ("STORE_FAST", without_versions(targets[0].id))
        and x.positions is not None
    ]
    order = [written.index(x) for x in stores if x in written]
    return (
        order != sorted(order)
        or any(column is None for _, column in stores)
        or any(_are_reordered(x, targets) for x in code.co_consts if isinstance(x, CodeType))
    )


def reads_name(m: MethodContext, name: str) -> bool:
    """Return whether a method reads a name anywhere."""
    names = [x for x in ast.walk(m.node) if isinstance(x, ast.Name) and x.id == name]
    updated = (x.target for x in ast.walk(m.node) if isinstance(x, ast.AugAssign))
    return any(isinstance(x.ctx, ast.Load) for x in names) or any(x in names for x in updated)
