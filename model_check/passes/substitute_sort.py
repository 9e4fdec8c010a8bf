"""Replace one sort of subsets by another throughout a piece of IR.

**In** any IR, or a tuple of it. **Out** the same with the other sort. **Keeps** names and spans.
"""

from __future__ import annotations

from dataclasses import fields, is_dataclass, replace
from typing import Any

from ...spec.lang.errors import Span
from ..ir.sorts import SubsetSort

__all__ = ["substitute_sort"]


def substitute_sort(x: Any, old: SubsetSort, new: SubsetSort) -> Any:
    """Replace one sort by another throughout a piece of IR."""
    if x == old:
        return new
    if isinstance(x, tuple):
        return tuple(substitute_sort(y, old, new) for y in x)
    if is_dataclass(x) and not isinstance(x, type | Span):
        before = {f.name: getattr(x, f.name) for f in fields(x)}
        after = {name: substitute_sort(y, old, new) for name, y in before.items()}
        changed = {name: y for name, y in after.items() if y is not before[name]}
        return replace(x, **changed) if changed else x
    return x
