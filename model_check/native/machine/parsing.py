"""Parse generated code, which several threads may compile at once."""

from __future__ import annotations

import ast
from threading import RLock

__all__ = ["parse_generated"]

_PARSING = RLock()
"""Early releases of CPython 3.11 raise SystemError if a garbage collection lets another thread
start a parse during one: https://github.com/python/cpython/issues/106905."""


def parse_generated(text: str) -> ast.Module:
    with _PARSING:
        return ast.parse(text)
