"""Parse generated code, which several threads may compile at once."""

from __future__ import annotations

import ast
from threading import RLock

__all__ = ["ascii_name", "parse_generated"]

_PARSING = RLock()
"""Early releases of CPython 3.11 raise SystemError if a garbage collection lets another thread
start a parse during one: https://github.com/python/cpython/issues/106905."""


def parse_generated(text: str) -> ast.Module:
    with _PARSING:
        return ast.parse(text)


def ascii_name(name: str) -> str:
    """Spell a user's name as a part of a generated one. LLVM's names are ASCII.

    >>> ascii_name("safe"), ascii_name("sûr")
    ('safe', 's_ufb_r')
    """
    return "".join(x if x.isascii() else f"_u{ord(x):x}_" for x in name)
